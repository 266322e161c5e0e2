//! The thumbnails that a worker makes ahead of time.

use std::{fs, os::unix::fs::PermissionsExt};

use vs_tests::{Node, Timing, media::ffmpeg::streams};

use super::requests::{H264, generate, get, store, write};

/// A child may write no file, so this ffmpeg leaves a folder for each run that decodes only keyframes.
const COUNTING_FFMPEG: &str = r#"#!/bin/sh
case "$*" in *nokey*) mkdir -p "$0.runs/$$";; esac
exec ffmpeg "$@"
"#;

#[test]
fn one_run_makes_the_thumbnail_of_each_new_video_unless_its_keyframe_is_blank() {
    let mut node = Node::start(&[]);
    let sources = [
        (64, "testsrc2=s=64x36:d=3"),
        (96, "testsrc2=s=96x54:d=3,fade=in:st=0.2:d=0.2"),
        (48, "testsrc2=s=48x80:d=3"),
    ];
    let videos = sources.map(|(width, source)| {
        let file =
            generate(&node, &format!("{width}.mp4"), &format!("-f lavfi -i {source} {H264}"));
        (width, store(&node, &file, &[]))
    });

    // With short waits, thumbnails are made only on demand.
    let ffmpeg = write(&node, "ffmpeg", COUNTING_FFMPEG.as_bytes());
    fs::set_permissions(&ffmpeg, fs::Permissions::from_mode(0o755)).expect("the mode is set");
    node.kill();
    node.add_setting(&format!("media.ffmpeg={}", ffmpeg.display()));
    node.set_timing(Timing::Standard);
    node.restart();
    node.await_metric("vsd_thumbnails_made_total", |made| made >= 3.0);

    let runs = fs::read_dir(ffmpeg.with_extension("runs")).expect("ffmpeg has run").count();
    assert_eq!(runs, 2, "one for all, and one for the video that begins black");
    for (width, video) in videos {
        let jpeg = get(&node, &format!("{video}/thumbnail")).body;
        assert!(jpeg.len() > 800, "{video} is blank");
        assert_eq!(streams(&write(&node, "thumbnail.jpg", &jpeg))[0]["width"], width);
    }
}
