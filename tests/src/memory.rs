//! The memory of a node while it stores and serves a large video.

use std::time::Duration;

use crate::{
    hash::sha256,
    media::{Clip, repeated},
    nodes::Node,
};

/// The most memory that a node may hold, without child processes.
pub const MEMORY_BYTES_MAX: u64 = 300 << 20;
/// An upload that is slower than this counts as hanging.
const BYTES_PER_SECOND_MIN: u64 = 4 << 20;

/// Uploads, downloads and plays a video of about so many bytes; the node's memory must stay below
/// [`MEMORY_BYTES_MAX`].
pub fn assert_memory_stays_low(node: &mut Node, clip: Clip, bytes: u64) {
    let file = repeated(clip, bytes, &node.work_dir());
    let size = std::fs::metadata(&file).expect("the file exists").len();
    assert!(size > bytes / 10 * 9, "the file has only {size} bytes");

    let upload = node.tools().start_upload(&file, &[]);
    let report = upload.wait_beyond(Duration::from_secs(size / BYTES_PER_SECOND_MIN)).ok().json();
    assert_eq!(report["status"], "ready", "{report}");
    let id = report["video_id"].as_str().expect("the video has an id");

    assert_eq!(node.tools().download(id, &node.work_dir().join("copy.mp4")), sha256(&file));
    let played =
        node.tools().vsplay(&[id, "--headless", "--no-clock", "--report", "-"]).ok().json();
    assert!(
        played["tracks"][0]["bytes"].as_u64().is_some_and(|track| track > size / 2),
        "{played}"
    );

    let peak = node.memory_peak_bytes();
    eprintln!("{} MiB uploaded: the node held at most {} MiB", size >> 20, peak >> 20);
    assert!(peak < MEMORY_BYTES_MAX, "the node held {} MiB", peak >> 20);
    node.assert_alive();
    node.await_clean();
}
