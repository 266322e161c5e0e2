//! Tracks that are made while their file still arrives.

use std::fs;

use vs_tests::{
    Node,
    media::{Clip, ffmpeg::ffmpeg, numbered, repeated_numbered},
    sha256,
    storage::{await_disk_report, is_derived},
    wait::wait_for,
};

use super::requests::{await_video, expect, get, parsed, tus_append, tus_create};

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

#[test]
fn an_mp4_with_its_index_at_the_end_gets_a_head_start_from_vsctl() {
    let node = Node::start(&["node.roles=metadata,storage,uploader,gateway"]);
    let tools = node.tools();
    let source = repeated_numbered(Clip::Heavy, 75 << 20, 2, &node.work_dir());

    // Unless it is told otherwise, ffmpeg writes the index last, as a phone does.
    let mp4 = source.with_file_name("Phone.mp4");
    ffmpeg(&["-i", &source.display().to_string(), "-c", "copy", &mp4.display().to_string()]);
    await_disk_report(&node);
    let video = tools.upload(&mp4, &[]);

    assert_eq!(node.metrics()["vsd_upload_head_starts_total"], 1.0);
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy")), sha256(&mp4));
    node.await_clean();
}

#[test]
fn a_short_file_gets_a_head_start_by_its_tail_unless_that_is_wrong() {
    let node = Node::start(&["node.roles=metadata,storage,uploader,gateway"]);
    await_disk_report(&node);

    for (number, is_true) in [(1, true), (2, false)] {
        let file = fs::read(numbered(Clip::Short, number, &node.work_dir())).expect("readable");
        let last = file.len() - 1;
        let mut tail = file[file.len() / 2..].to_vec();
        *tail.last_mut().expect("it has bytes") ^= u8::from(!is_true);

        let upload = tus_create(&node, file.len(), &[("filename", &format!("{number}.mp4"))]);
        let stored_before = node.metrics()["vsd_chunk_bytes"];
        expect(204, &node, "POST", &format!("{upload}/tail"), &[], &tail);
        tus_append(204, &node, &upload, 0, &[], &file[..last]);
        node.await_metric("vsd_chunk_bytes", |bytes| bytes > stored_before);

        let waiting = format!("{upload}?wait=true");
        assert_eq!(parsed(&get(&node, &waiting))["state"], "receiving");
        tus_append(204, &node, &upload, last, &[], &file[last..]);
        assert_eq!(parsed(&get(&node, &waiting))["stored"], true);

        await_video(&node, &upload, &file);
        assert_eq!(node.metrics()["vsd_upload_head_starts_total"], 1.0);
    }
}
