//! An ordinary MP4 becomes a video without ffmpeg.

use std::{fs, path::Path};

use vs_tests::{
    Node,
    media::{Clip, ffmpeg::decode, repeated},
    sha256,
    storage::is_derived,
};

const REMUXED_PASSES: &str = "vsd_upload_remuxed_passes_total";

#[test]
fn an_ordinary_mp4_is_remuxed() {
    let node = Node::start(&[]);
    upload_and_compare(&node, &Clip::Standard.path());
    assert_eq!(node.metrics()[REMUXED_PASSES], 1.0);
}

#[test]
fn damage_late_in_the_file_leaves_it_to_ffmpeg() {
    let node = Node::start(&[]);
    let mut bytes =
        fs::read(repeated(Clip::Standard, 8 << 20, &node.work_dir())).expect("it was made");

    // Several segments are stored by then, and the index is behind the damage.
    let damage_at = bytes.len() / 4 * 3;
    bytes[damage_at..][..30_000].fill(0);
    let damaged = node.work_dir().join("damaged.mp4");
    fs::write(&damaged, bytes).expect("written");

    upload_and_compare(&node, &damaged);
    assert_eq!(node.metrics()[REMUXED_PASSES], 0.0);
}

/// Checks that the original is derived and whole, and that the video track has all its pictures.
fn upload_and_compare(node: &Node, file: &Path) {
    let tools = node.tools();
    let video = tools.upload(file, &[]);
    assert!(is_derived(&tools.show(&video.id)));
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy")), sha256(file));

    let track = node.work_dir().join("track.mp4");
    let track_path = track.to_str().expect("the path is UTF-8");
    tools.vsctl(&["download", &video.id, track_path, "--track", "v0"]).ok();
    assert_eq!(decode(&track, 0, "video").count, decode(file, 0, "video").count);
    node.await_clean();
}
