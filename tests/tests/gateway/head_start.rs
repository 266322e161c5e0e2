//! Tracks that are made while their file still arrives.

use std::fs;

use vs_tests::{
    Node,
    media::{Clip, ffmpeg::ffmpeg, repeated_numbered},
    sha256,
    storage::is_derived,
    wait::wait_for,
};

use super::requests::{tus_append, tus_create};

/// More than the tracks need to begin, and less than the file has.
const SENT_FIRST_BYTES: usize = 50 << 20;

#[test]
fn chunks_are_stored_before_the_last_byte_and_the_upload_goes_on_with_them() {
    let node = Node::start(&["node.roles=metadata,storage,uploader,gateway"]);
    let tools = node.tools();
    let mp4 = repeated_numbered(Clip::Heavy, 75 << 20, 1, &node.work_dir());
    let matroska = mp4.with_extension("mkv");
    ffmpeg(&["-i", &mp4.display().to_string(), "-c", "copy", &matroska.display().to_string()]);
    let file = fs::read(&matroska).expect("the file is readable");

    let upload = tus_create(&node, file.len(), &[("filename", "Lecture.mkv")]);
    tus_append(204, &node, &upload, 0, &[], &file[..SENT_FIRST_BYTES]);
    node.await_metric("vsd_chunk_bytes", |bytes| bytes > 0.0);
    assert_eq!(tools.sessions(&[])[0]["state"], "receiving");

    tus_append(204, &node, &upload, SENT_FIRST_BYTES, &[], &file[SENT_FIRST_BYTES..]);
    wait_for("the video to be listed", || tools.ls(&[]).pop());

    assert_eq!(node.metrics()["vsd_upload_head_starts_total"], 1.0);
    assert!(is_derived(&tools.show("Lecture")));
    assert_eq!(tools.download("Lecture", &node.work_dir().join("copy")), sha256(&matroska));
    node.await_clean();
}
