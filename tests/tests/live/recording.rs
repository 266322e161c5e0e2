//! From a scheduled stream to a video like any other.

use std::net::TcpStream;

use serde_json::json;
use vs_tests::{
    Node,
    claim::free_port,
    http,
    line::{must, text, vsctl},
    media::ffmpeg::decode,
    wait::wait_for,
};

use super::stream::{AS_IT_IS, CLIP_FRAMES, Stream, decoded, send};
use crate::browsing::household::titles;

/// 4 h 39 min 37 s no longer fit into the 24 bits that RTMP has for a time.
const ACROSS_24_BITS: &str = "-c copy -output_ts_offset 16772";
const OTHER_FORMAT: &str = "-t 4 -s 320x240 -c:v libx264 -preset veryfast -c:a aac -ac 1 -ar 44100";

#[test]
fn two_takes_of_different_formats_become_one_video_under_the_same_id() {
    let port = free_port();
    let node = Node::start(&[&format!("live.rtmp_port={port}"), "log.level=debug"]);
    let tools = node.tools();
    let (host, _) = node.addr().split_once(':').expect("it has a port");
    let is_open = || TcpStream::connect((host, port)).is_ok();
    assert!(!is_open());

    let stream = Stream::create(tools, "Wedding");
    assert_eq!(stream.rtmp_url, format!("rtmp://{host}:{port}/live/{}", stream.key));
    assert_eq!(titles(tools, &["--filter", "status=scheduled"]), ["Wedding"]);
    let counted = &vsctl(tools, "status -o json").json()["videos"];
    assert_eq!([&counted["scheduled"], &counted["processing"]], [1, 0], "{counted}");

    send(&stream.rtmp_url, ACROSS_24_BITS).ok();
    stream.until("the pause", |row| row["reconnecting"] == true);
    assert_eq!(node.metrics()["vsd_live_streams{state=\"live\"}"], 1.0);
    send(&stream.rtmp_url, OTHER_FORMAT).ok();
    let shown = stream.until("both takes", |row| row["takes"] == 2 && row["reconnecting"] == true);
    assert_eq!(json!([shown["state"], shown["width"]]), json!(["live", 320]));

    let hls = stream.hls(node.addr(), "source");
    assert_eq!(hls.playlist().matches("#EXT-X-DISCONTINUITY\n").count(), 1);
    assert_eq!(decoded(&hls.download(0..6), "video"), CLIP_FRAMES, "viewers rewind to the start");

    assert_eq!(stream.end(), CLIP_FRAMES + CLIP_FRAMES / 3);
    assert_eq!(decoded(&tools.download_track(&stream.id, "a0"), "audio") / 48_000, 16);
    tools.shell(&format!("ffmpeg -v error -xerror -i {} -f null -", text(&shown["hls_url"]))).ok();
    wait_for("the port to close", || (!is_open()).then_some(()));

    let events = vsctl(tools, "events --since 0").ok();
    events.says(&["live.started", "live.interrupted", "live.resumed", "live.ended", "video.ready"]);
    let over_http = http::get(node.addr(), "/streams").expect("it answers").text();
    for said in [node.log(), events.out(), vsctl(tools, "live ls -o json").ok().out(), over_http] {
        assert!(said.contains(&stream.id[..8]) && !said.contains(&stream.key), "{said}");
    }
}

#[test]
fn a_stream_whose_publisher_stays_away_ends_by_itself_and_outlives_its_removal() {
    let node = Node::start(&[]);
    let tools = node.tools();
    tools.configure(&[("live.grace", "1s")]);
    node.vsd(&["serve", "--set", "live.grace=1s"])
        .fails(3, "VS-E0301")
        .says(&["vsctl settings set live.grace"]);
    let [stream, _] = ["Lecture", "Cancelled"].map(|title| Stream::create(tools, title));

    send(&stream.rtmp_url, AS_IT_IS).ok();
    stream.until("the end", |row| row["state"] == "ended");
    send(&stream.rtmp_url, AS_IT_IS).exits_nonzero().says(&["its stream has ended"]);

    must(tools, "live rm Lecture");
    must(tools, "live rm Cancelled");
    assert!(tools.items(&["live", "ls"]).is_empty());
    assert_eq!(titles(tools, &[]), ["Lecture"]);
    assert_eq!(decoded(&tools.download_track(&stream.id, "v0"), "video"), CLIP_FRAMES);
}

#[test]
fn a_recording_downloads_as_one_file_with_its_audio() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let [stream, _] = ["Wedding", "Next-year"].map(|title| Stream::create(tools, title));
    send(&stream.rtmp_url, AS_IT_IS).ok();
    stream.await_recorded_ms(12_000);
    vsctl(tools, "download Wedding").fails(6, "VS-E0601").says(&["no finished recording"]);
    vsctl(tools, "video reprocess Wedding").fails(6, "VS-E0601").says(&["it is a live stream"]);
    stream.end();

    must(tools, "download Wedding");
    vsctl(tools, "download Wedding").fails(6, "VS-E0601").says(&["Wedding.mp4 already exists"]);
    vsctl(tools, "download Wedding mistyped/film.mp4").fails(1, "VS-E0103").says(&["cannot write"]);
    assert!(!tools.home().join("mistyped").exists());

    must(tools, "download --all --to all");
    vsctl(tools, "download --all --to all").ok().says(&["already downloaded"]);
    let served =
        http::get(node.addr(), &format!("/videos/{}/stream", stream.id)).expect("it answers").body;
    std::fs::write(tools.home().join("served.mp4"), &served).expect("the file is written");
    for file in ["Wedding.mp4", "all/Wedding.mp4", "served.mp4"].map(|name| tools.home().join(name))
    {
        assert_eq!(
            (decoded(&file, "video"), decode(&file, 1, "audio").count / 48_000),
            (CLIP_FRAMES, 12)
        );
    }

    for (first, last) in [(9, 99), (500, 1_000_000), (1_000_001, served.len() - 1)] {
        let range = format!("bytes={first}-{last}");
        let answer = http::ask(node.addr(), "GET", "/dav/Wedding.mp4", &[("range", &range)], &[]);
        assert!(answer.expect("it answers").body == served[first..=last], "{range}");
    }
}

#[test]
fn a_restored_recording_is_one_file_too() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let stream = Stream::create(tools, "Maths-S01E02");
    let id = &stream.id;
    send(&stream.rtmp_url, AS_IT_IS).ok();
    stream.await_recorded_ms(12_000);
    must(tools, &format!("live end {id}"));
    must(tools, "backup create b");
    must(tools, &format!("rm {id}"));
    must(tools, &format!("purge {id} --yes"));

    vsctl(tools, "backup restore b --removed").ok().says(&["1 restored"]);
    assert_eq!(tools.show(id)["kind"], "clip");
    let file = tools.home().join("served.mp4");
    let served = http::get(node.addr(), &format!("/videos/{id}/stream")).expect("it answers");
    std::fs::write(&file, served.body).expect("the file is written");
    assert_eq!(decoded(&file, "video"), CLIP_FRAMES);

    for line in ["backup create b", "backup verify b"] {
        must(tools, line);
    }
    vsctl(tools, "backup restore b").ok().says(&["1 present"]);
}
