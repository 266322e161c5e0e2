//! What only a recent ffmpeg sends: HEVC and AV1 by enhanced RTMP, and WHIP.

use vs_tests::{
    Node,
    media::{Clip, ffmpeg::streams},
    program,
    servers::script,
};

use super::stream::{Stream, decoded, publisher};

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
