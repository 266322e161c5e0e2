//! The requests that the add-ons of Kodi, jftui, JellyPlex-Watched, Roku and Streamyfin depend on.

use serde_json::{Value, json};
use vs_tests::line::text;

use super::{
    app::{App, pick},
    household::Household,
};

#[test]
fn further_clients_get_what_jellyfin_would_send() {
    let Household { app, .. } = &Household::with_film_and(
        &["Hidden/Coast (2019) [tvdbid-7]/Coast S01E01.mp4", "Birthday.mp4"],
        &[],
    );
    let film = &app.id_of("Harbour");
    kodi_and_jftui(app, film);
    jellyplex_watched(app, film);
    roku_and_streamyfin(app, &app.id_of("Birthday"));
}

fn kodi_and_jftui(app: &App, film: &str) {
    assert_eq!(app.get("/System/Configuration/encoding")["EnableSubtitleExtraction"], true);
    let info = app.post(&format!("/Items/{film}/PlaybackInfo"), &Value::Null);
    assert!(pick(&info, "/MediaSources/0/MediaStreams/0/Path").ends_with(".srt"));

    let query = format!("stream?static=True&PlaySessionId={}", text(&info["PlaySessionId"]));
    assert_eq!(app.fetch(&format!("/Videos/{film}/{query}")).status, 200);
    assert_eq!(app.fetch(&format!("/Videos/{}/{query}", app.id_of("Birthday"))).status, 401);
}

fn jellyplex_watched(app: &App, film: &str) {
    let users = app.get("/Users");
    assert_eq!(pick(&users, "/*/Name"), "eva");
    let series = app.get("/Items?Recursive=True&IncludeItemTypes=Series&Fields=ProviderIds,Path");
    assert_eq!(pick(&series, "/Items/*/Path"), "/v-stack/Series/Coast (2019) [tvdbid-7]");
    assert_eq!(pick(&series, "/Items/*/ProviderIds/Tvdb"), "7");
    assert_eq!(
        app.get(&format!("/Items/{film}"))["Path"],
        format!("/v-stack/{film}/Harbour (2019).mkv")
    );

    let mark = json!({ "Played": true, "PlaybackPositionTicks": 0, "LastPlayedDate": "2024-05-06T07:08:09.123" });
    assert_eq!(
        app.ask("POST", &format!("/Users/{}/Items/{film}/UserData", "1".repeat(32)), &mark).status,
        403
    );
    assert_eq!(
        app.post(&format!("/Users/{}/Items/{film}/UserData", pick(&users, "/0/Id")), &mark)["Played"],
        true
    );
}

fn roku_and_streamyfin(app: &App, clip: &str) {
    assert_eq!(source_for_roku(app, clip, 10_000_000)["SupportsDirectPlay"], true);
    let above_bit_rate = source_for_roku(app, clip, 100);
    let download = text(&above_bit_rate["TranscodingUrl"]).replace("master.m3u8", "stream");
    assert_eq!(app.fetch(&download).header("content-type"), Some("video/mp4"));

    assert_eq!(
        app.ask("DELETE", &format!("/PlayingItems/{clip}?positionTicks=60000000"), &Value::Null)
            .status,
        204
    );
    assert_eq!(
        app.get(&format!("/UserItems/{clip}/UserData"))["PlaybackPositionTicks"],
        60_000_000
    );
    assert!(pick(&app.get("/Localization/Cultures"), "/*/DisplayName").contains("German"));
}

fn source_for_roku(app: &App, id: &str, bps_max: u64) -> Value {
    let playable =
        json!([{ "Type": "Video", "Container": "mp4", "VideoCodec": "h264", "AudioCodec": "aac" }]);
    let of_video = json!({ "Condition": "LessThanEqual", "Property": "VideoBitrate", "Value": bps_max, "IsRequired": true });
    let of_audio = json!({ "Condition": "NotEquals", "Property": "AudioProfile", "Value": "Main", "IsRequired": true });
    let limits = json!([{ "Type": "Video", "Conditions": [of_video] }, { "Type": "VideoAudio", "Conditions": [of_audio] }]);
    let profile = json!({ "DirectPlayProfiles": playable, "TranscodingProfiles": playable, "CodecProfiles": limits });
    app.post(&format!("/Items/{id}/PlaybackInfo"), &json!({ "DeviceProfile": profile }))["MediaSources"][0].clone()
}
