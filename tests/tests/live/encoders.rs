//! The real OBS and GStreamer, and what only a recent ffmpeg sends: enhanced RTMP and WHIP.

use std::fs;

use serde_json::json;
use vs_tests::{
    Node, http,
    media::{Clip, ffmpeg::streams},
    program,
    servers::script,
};

use super::stream::{CLIP_FRAMES, Stream, decoded, publisher};

fn send_four_seconds(input_args: &str, output_args: &str, url: &str) {
    let folder = program::run(&mut script(&["install", "ffmpeg"])).ok().out();
    let ffmpeg = format!("{}/bin/ffmpeg", folder.trim());
    program::run(&mut publisher(
        &ffmpeg,
        input_args,
        Clip::Standard,
        &format!("-t 4 -g 48 {output_args}"),
        url,
    ))
    .ok();
}

#[test]
#[ignore = "needs ffmpeg 8: make encoders"]
fn hevc_and_av1_are_recorded_as_they_are() {
    let node = Node::start(&[]);
    for (codec, encoder) in [("hevc", "libx265 -preset ultrafast"), ("av1", "libsvtav1 -preset 12")]
    {
        let stream = Stream::create(node.tools(), codec);
        send_four_seconds("", &format!("-c:a copy -c:v {encoder}"), &stream.rtmp_url);

        let shown = stream.until("the take", |row| row["reconnecting"] == true);
        assert_eq!([&shown["width"], &shown["height"]], [640, 360]);
        assert_eq!(
            streams(&stream.hls(node.addr(), "source").download(0..1))[0]["codec_name"],
            codec
        );
        assert_eq!(stream.end(), 96);
    }
}

#[test]
#[ignore = "needs ffmpeg 8: make encoders"]
fn ffmpeg_sends_by_whip() {
    let node = Node::start(&[]);
    let stream = Stream::create(node.tools(), "Wedding");
    let args =
        "-c:v libx264 -preset ultrafast -profile:v baseline -tune zerolatency -c:a libopus -f whip";
    send_four_seconds("-re", args, &format!("http://{}/whip/{}", node.addr(), stream.key));

    // Nothing tells a sender over UDP whether its last frames have arrived.
    assert!(stream.end() >= 90);
    assert!(decoded(&node.tools().download_track(&stream.id, "a0"), "audio") > 3 * 48_000);
}

#[test]
#[ignore = "needs ffmpeg 8: make encoders"]
fn surround_opus_and_a_second_audio_track_are_taken() {
    let node = Node::start(&[]);
    for (title, audio_args, codec, channels) in [
        ("Surround", "-c:a aac -ac 6", "aac", 6),
        ("Opus", "-c:a libopus", "opus", 2),
        ("Two", "-map 0:v -map 0:a -map 0:a -c:a aac -ac 2", "aac", 2),
    ] {
        let stream = Stream::create(node.tools(), title);
        send_four_seconds(
            "",
            &format!("-c:v libx264 -preset ultrafast {audio_args}"),
            &stream.rtmp_url,
        );
        assert_eq!(stream.end(), 96);

        let audio = node.tools().download_track(&stream.id, "a0");
        let described = &streams(&audio)[0];
        assert_eq!(
            json!([described["codec_name"], described["channels"]]),
            json!([codec, channels])
        );
        assert!(decoded(&audio, "audio") > 3 * 48_000, "{title}");
    }
}

#[test]
#[ignore = "needs GStreamer: make encoders"]
fn gstreamer_ends_without_an_error() {
    let node = Node::start(&[]);
    let stream = Stream::create(node.tools(), "Lesson");

    let pipeline = format!(
        "filesrc location={} ! qtdemux name=clip \
         clip.video_0 ! queue ! h264parse ! mux. clip.audio_0 ! queue ! aacparse ! mux. \
         flvmux name=mux streamable=true ! rtmp2sink location={}",
        Clip::Standard.path().display(),
        stream.rtmp_url,
    );
    let mut launch = program::bare("gst-launch-1.0");
    launch.env("HOME", node.tools().home()).args(pipeline.split_whitespace());
    let said = program::run(&mut launch).ok();

    assert!(!said.err.contains("ERROR"), "{}", said.err);
    assert_eq!(stream.end(), CLIP_FRAMES);
}

/// The settings of an OBS that plays the clip over and over, and has its defaults otherwise.
fn obs_settings(stream: &Stream) -> [(&'static str, String); 4] {
    let (server, key) = stream.rtmp_url.rsplit_once('/').expect("it ends with the key");
    let service = json!({"type": "rtmp_custom", "settings": {"server": server, "key": key}});
    let clip = json!({"local_file": Clip::Standard.path(), "looping": true});
    let scenes = json!({
        "name": "t",
        "current_scene": "Scene",
        "sources": [
            {"id": "scene", "name": "Scene", "settings": {"items": [{"name": "Clip", "visible": true}]}},
            {"id": "ffmpeg_source", "name": "Clip", "settings": clip},
        ],
    });

    let global = "[General]\nFirstRun=true\nEnableAutoUpdates=false\n\
                  [Basic]\nProfile=t\nProfileDir=t\nSceneCollection=t\nSceneCollectionFile=t\n";
    let profile = "[General]\nName=t\n\
                   [Video]\nBaseCX=640\nBaseCY=360\nOutputCX=640\nOutputCY=360\nFPSCommon=30\n";
    [
        ("global.ini", global.to_owned()),
        ("basic/profiles/t/basic.ini", profile.to_owned()),
        ("basic/profiles/t/service.json", service.to_string()),
        ("basic/scenes/t.json", scenes.to_string()),
    ]
}

#[test]
#[ignore = "needs OBS, and a network that has only loopback: make encoders"]
fn obs_sends_with_its_defaults_and_the_file_of_its_recording_decodes() {
    // OBS asks its makers for a list of services when it starts.
    let routes = fs::read_to_string("/proc/net/route").expect("it is readable");
    assert_eq!(
        routes.lines().count(),
        1,
        "run this by `make encoders`, which takes the network away"
    );

    let node = Node::start(&[]);
    let home = node.tools().home();
    let stream = Stream::create(node.tools(), "Lesson");
    for (name, text) in obs_settings(&stream) {
        let path = home.join(".config/obs-studio").join(name);
        fs::create_dir_all(path.parent().expect("it is in a folder")).expect("the folder is made");
        fs::write(path, text).expect("the file is written");
    }

    // A namespace of processes ends the X server and OBS together. xvfb-run hangs as its first process.
    let line = "--pid --fork --kill-child timeout 600 xvfb-run --auto-servernum \
                obs --startstreaming --disable-updater --disable-missing-files-check --multi";
    let mut obs = program::bare("unshare");
    obs.args(line.split_whitespace()).env("HOME", home).env("LIBGL_ALWAYS_SOFTWARE", "1");
    let obs = program::start(&mut obs, None);
    stream.await_recorded_ms(10_000);
    obs.kill();

    let frames = stream.end();
    let file = home.join("served.mp4");
    let served = http::get(node.addr(), &format!("/videos/{}/stream", stream.id));
    fs::write(&file, served.expect("it answers").body).expect("the file is written");
    assert_eq!(decoded(&file, "video"), frames);
    assert!(decoded(&node.tools().download_track(&stream.id, "a0"), "audio") > 9 * 48_000);
}
