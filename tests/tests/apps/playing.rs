//! What a real decoder gets from the URLs that an app is given.

use serde_json::{Value, json};
use vs_tests::{
    line::text,
    media::{
        Clip,
        ffmpeg::{ffmpeg, streams},
        numbered,
    },
    secured::token_of,
};

use super::{app::pick, household::Household};

/// The source that a device gets which plays only H.264 and AAC in MP4.
fn source_for(household: &Household, id: &str, query: &str) -> Value {
    let playable =
        json!([{ "Type": "Video", "Container": "mp4", "VideoCodec": "h264", "AudioCodec": "aac" }]);
    let profile = json!({ "DirectPlayProfiles": playable, "TranscodingProfiles": playable });
    let path = format!("/Items/{id}/PlaybackInfo?{query}");
    household.app.post(&path, &json!({ "DeviceProfile": profile }))["MediaSources"][0].clone()
}

/// Has ffmpeg read all of a source's HLS, and returns the streams that it has got.
fn played(household: &Household, source: &Value) -> Value {
    let url = format!("http://{}{}", household.app.addr, text(&source["TranscodingUrl"]));
    let copy = household.eva.home().join("played.mkv");
    ffmpeg(&[
        "-xerror",
        "-i",
        &url,
        "-map",
        "0:v:0",
        "-map",
        "0:a",
        "-c",
        "copy",
        &copy.display().to_string(),
    ]);
    streams(&copy).into()
}

#[test]
fn a_device_that_cannot_play_the_file_gets_hls_with_the_chosen_audio() {
    let household = &Household::with_film_and(&[], &[]);
    let Household { library, eva, app, .. } = household;
    let admin = library.admin();
    let film = app.id_of("Harbour");

    // The German audio has another sample rate.
    let german = source_for(household, &film, "AudioStreamIndex=3");
    assert_eq!(pick(&played(household, &german), "/*/sample_rate"), "-, 44100");
    assert_eq!(
        pick(&played(household, &source_for(household, &film, "")), "/*/sample_rate"),
        "-, 48000"
    );
    assert!(
        app.fetch(&pick(&german, "/MediaStreams/5/DeliveryUrl")).text().contains("zwei & drei")
    );

    let bearer = format!("Bearer {}", token_of(eva));
    let languages = r#"{"audio": "de", "subtitles": "fr"}"#;
    assert_eq!(
        library.ask("PATCH", "/languages", &[("authorization", &bearer)], languages).status,
        200
    );
    let preferred = source_for(household, &film, "");
    assert_eq!(
        [&preferred["DefaultAudioStreamIndex"], &preferred["DefaultSubtitleStreamIndex"]],
        [3, 0]
    );

    // Both tracks are converted while they are played.
    admin.configure(&[("renditions.background", "off")]);
    let hevc = admin.home().join("hevc.mp4");
    let [from, to] = &[Clip::Tiny.path(), hevc.clone()].map(|path| path.display().to_string());
    ffmpeg(&[
        "-i",
        from,
        "-t",
        "2",
        "-c:v",
        "libx265",
        "-x265-params",
        "log-level=none",
        "-c:a",
        "ac3",
        to,
    ]);
    let converted = source_for(household, &admin.upload(&hevc, &[]).id, "");
    assert_eq!(pick(&played(household, &converted), "/*/codec_name"), "h264, aac");

    check_encodes_only_for_apps(household);

    let id = admin.upload(&numbered(Clip::Tiny, 1, admin.home()), &["--keep-original=false"]).id;
    assert_eq!(app.get(&format!("/Items/{id}"))["CanDownload"], false);
    assert_eq!(
        pick(&played(household, &source_for(household, &id, "")), "/*/codec_name"),
        "h264, aac"
    );

    let download = format!("/Items/{film}/Download?api_key={}", app.token);
    let part = app.send("GET", &download, &[("range", "bytes=100-199")], "");
    assert_eq!(part.body, std::fs::read(&household.film).expect("it is read")[100..200]);
}

/// Browsers play VP9 and Opus, so nothing but the app asks for their renditions.
fn check_encodes_only_for_apps(household: &Household) {
    let admin = household.library.admin();
    let file = admin.home().join("site.webm");
    let [from, to] = &[Clip::Tiny.path(), file.clone()].map(|path| path.display().to_string());
    ffmpeg(&["-i", from, "-t", "2", "-c:v", "libvpx-vp9", "-c:a", "libopus", to]);
    let id = admin.upload(&file, &[]).id;

    let for_browsers = household
        .library
        .ask_with(&token_of(admin), "GET", &format!("/videos/{id}/master.m3u8"))
        .text();
    assert!(for_browsers.contains("vp09") && !for_browsers.contains("avc1"), "{for_browsers}");
    assert_eq!(
        pick(&played(household, &source_for(household, &id, "")), "/*/codec_name"),
        "h264, aac"
    );

    // JellyCon builds this address itself.
    let url = format!(
        "/Videos/{id}/master.m3u8?VideoCodec=h264&AudioCodec=ac3&ApiKey={}",
        household.app.token
    );
    assert_eq!(
        pick(&played(household, &json!({ "TranscodingUrl": url })), "/*/codec_name"),
        "h264, aac"
    );
}
