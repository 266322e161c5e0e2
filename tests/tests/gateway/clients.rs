//! What other people's clients need of the gateway: tus libraries, curl, Apple's players and DASH
//! players.

use std::time::Instant;

use vs_tests::{
    Node,
    claim::free_port,
    line::vsctl,
    media::{Clip, numbered},
    program::{bare, run},
    wait::poll_slowly,
};

use super::requests::{
    FORM, H264, Headers, TUS, TUS_BODY, attribute, await_video, expect, form, generate, get,
    location, read, store,
};

#[test]
fn tus_works_with_posts_alone_and_gives_its_metadata_back() {
    let node = Node::start(&[]);
    let file = read(&Clip::Short.path());
    let metadata = "filename YS5tcDQ=,own-key eA==,flag";

    expect(204, &node, "OPTIONS", "/uploads/", &[], &[]);
    let headers = [TUS, ("upload-length", &file.len().to_string()), ("upload-metadata", metadata)];
    let upload = location(&expect(201, &node, "POST", "/uploads/", &headers, &[]));
    assert_eq!(
        expect(200, &node, "HEAD", &upload, &[TUS], &[]).header("upload-metadata"),
        Some(metadata)
    );

    let as_patch = [TUS, TUS_BODY, ("upload-offset", "0"), ("x-http-method-override", "PATCH")];
    expect(204, &node, "POST", &upload, &as_patch, &file);
    let video = await_video(&node, &upload, &file);

    // The header counts for tus alone.
    expect(200, &node, "GET", &video, &[("x-http-method-override", "DELETE")], &[]);
    assert_eq!(get(&node, &video).json()["status"], "ready");
}

#[test]
fn a_form_takes_its_file_under_any_name_and_its_fields_in_any_order() {
    let node = Node::start(&[]);
    let path = numbered(Clip::Short, 1, &node.work_dir());
    let post = |fields: &[&str]| {
        let mut curl = bare("curl");
        curl.arg("-sS").args(fields.iter().flat_map(|field| ["-F", field]));
        run(curl.arg(format!("http://{}/upload", node.addr()))).ok().json()
    };
    let file = format!("video=@{}", path.display());

    for (late_field, why) in
        [("privat=true", "`privat` is neither a file"), (&*file, "more than one file")]
    {
        let refused = post(&[&file, late_field]);
        assert!(
            refused["status"] == 400 && refused["detail"].to_string().contains(why),
            "{refused}"
        );
    }

    assert!(node.tools().ls(&[]).is_empty() && node.tools().sessions(&[]).is_empty());

    let began = Instant::now();
    let session =
        post(&["tags=year=2024", &file, "title=Late", "private=No", "redundancy=replicate:2"]);
    // Only a response that has waited as long as it may comes before the video.
    if began.elapsed().as_secs() < 25 {
        let id = session["video_id"].as_str().expect("the answer names the video");
        node.tools().vsplay(&[id, "--headless", "--no-clock"]).ok();
    }
    let video = await_video(
        &node,
        &format!("/uploads/{}", session["id"].as_str().expect("an id")),
        &read(&path),
    );
    let video = get(&node, &video).json();
    assert_eq!(
        [&video["title"], &video["tags"]["year"], &video["scheme"]],
        ["Late", "2024", "replicate(2)"]
    );
}

#[test]
fn the_original_has_its_type_and_follows_rfc_9110() {
    let node = Node::start(&[]);
    let stream = format!("{}/stream", store(&node, &Clip::Short.path(), &[]));
    let whole = get(&node, &stream);
    assert_eq!(whole.header("content-type"), Some("video/mp4"));
    assert!(
        whole.header("content-disposition").is_some_and(|value| value.starts_with("attachment;"))
    );

    let etag = whole.header("etag").expect("it has a tag");
    let weak = format!("W/{etag}");
    let listed = format!("\"other\", {etag}");
    let range = ("range", "bytes=0-9");
    let cases: [(u16, &str, Headers<'_>); 12] = [
        (304, "GET", &[("if-none-match", etag)]),
        (304, "GET", &[("if-none-match", &weak), range]),
        (304, "HEAD", &[("if-none-match", &listed)]),
        (200, "GET", &[("if-none-match", "\"other\"")]),
        (200, "GET", &[("if-match", &listed)]),
        (206, "GET", &[("if-match", "*"), range]),
        (412, "GET", &[("if-match", &weak)]),
        (412, "GET", &[("if-match", "\"other\""), ("if-none-match", etag)]),
        (206, "GET", &[("if-range", etag), range]),
        (200, "GET", &[("if-range", &weak), range]),
        (200, "GET", &[("if-range", "Sat, 26 Dec 2026 12:00:00 GMT"), range]),
        (200, "HEAD", &[range]),
    ];
    for (status, method, headers) in cases {
        assert_eq!(expect(status, &node, method, &stream, headers, &[]).header("etag"), Some(etag));
    }
    let head = expect(200, &node, "HEAD", &stream, &[range], &[]);
    assert_eq!(head.header("content-length"), Some(&*whole.body.len().to_string()));

    let song = store(&node, &Clip::Song.path(), &[]);
    assert_eq!(get(&node, &format!("{song}/stream")).header("content-type"), Some("audio/mp4"));
}

#[test]
fn each_audio_codec_has_its_group_and_the_mpd_has_rate_and_channels() {
    let node = Node::start(&[]);
    let args = format!(
        "-f lavfi -i testsrc2=s=96x54:r=30000/1001 -f lavfi -i sine -t 2 {H264} -map 0 -map 1 \
         -map 1 -map 1 -map 1 -c:a:0 aac -c:a:1 libopus -c:a:2 flac -c:a:3 aac -ac:a:1 2"
    );
    let video = store(&node, &generate(&node, "four.mkv", &args), &[]);

    let master = get(&node, &format!("{video}/master.m3u8")).text();
    let described = |variant: &str| {
        let group = attribute(variant, "AUDIO");
        let members = master
            .lines()
            .filter(|line| line.contains("TYPE=AUDIO") && attribute(line, "GROUP-ID") == group);
        let names: Vec<_> =
            members.filter_map(|line| attribute(line, "URI").split('/').nth(1)).collect();
        let (_, audio_codecs) =
            attribute(variant, "CODECS").split_once(',').expect("it has video and audio");
        format!("{audio_codecs}: {}", names.join(" "))
    };
    let variants: Vec<_> = master
        .lines()
        .filter(|line| line.starts_with("#EXT-X-STREAM-INF"))
        .map(described)
        .collect();
    assert_eq!(variants, ["mp4a.40.2: a0 a3", "Opus: a1", "fLaC: a2"], "{master}");

    let mpd = get(&node, &format!("{video}/manifest.mpd")).text();
    assert!(mpd.contains(r#"frameRate="30000/1001""#), "{mpd}");
    let channels = mpd.lines().filter(|line| line.starts_with("<AudioChannelConfiguration"));
    assert_eq!(
        channels.map(|line| line.contains(r#"value="2""#)).collect::<Vec<_>>(),
        [false, true, false, false]
    );
}

#[test]
fn a_node_that_cannot_reach_its_advertised_address_takes_uploads_and_plays() {
    let node = Node::start(&[&format!("node.advertise=127.0.0.1:{}", free_port())]);
    let file = read(&Clip::Short.path());

    let upload =
        location(&expect(202, &node, "POST", "/upload", &[FORM], &form("Behind a router", &file)));
    let video = await_video(&node, &upload, &file);
    assert!(get(&node, &format!("{video}/master.m3u8")).text().contains("index.m3u8"));

    vsctl(node.tools(), "repair start").ok();
    let repair = poll_slowly("repair to count the chunks", || {
        Some(vsctl(node.tools(), "repair status -o json").ok().json())
            .filter(|repair| repair["chunks_healthy"] != 0)
    });
    assert_eq!(repair["chunks_missing"], 0, "{repair}");
    let doctor = vsctl(node.tools(), "doctor");
    doctor.ok().says(&["but its node.advertise address"]);
}
