//! Objects that a store has and does not return, and uploads of videos that cannot be read.

use vs_tests::{
    Node, Tools,
    line::{must, vsctl},
    s3::{Mode, S3, S3Proxy, move_to},
    storage::Video,
};

use super::support::{await_damaged, await_no_chunks, await_status, store};

/// The objects of the first video.
const FIRST_ASSET: &str = "/objects/1/";

/// A node with two videos in a tier behind the proxy.
fn library(s3: &S3, proxy: &S3Proxy) -> (Node, [Video; 2]) {
    let node = Node::start(&[]);
    let tools = node.tools();
    must(tools, &format!("tier add cold s3://films/tier {}", s3.flags_through(proxy.port)));
    tools.configure(&[("drop.delay", "1s")]);

    let videos = [1, 2].map(|number| store(&node, number));
    videos.iter().for_each(|video| move_to(tools, video, "cold"));
    await_no_chunks(&node);
    (node, videos)
}

fn assert_scrub_marks_only_the_first(tools: &Tools, videos: &[Video; 2], why: &str) {
    vsctl(tools, "tier check cold --deep").fails(8, "VS-E0801").says(&["1 video"]);
    vsctl(tools, &format!("show {}", videos[0].id)).ok().says(&[
        "damaged",
        FIRST_ASSET.trim_start_matches('/'),
        why,
    ]);
    assert_eq!(tools.show(&videos[1].id)["status"], "ready");
}

#[test]
fn an_archived_object_marks_its_video_and_an_upload_that_verifies_replaces_it() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let (node, videos) = library(&s3, &proxy);
    let tools = node.tools();

    proxy.set(Mode::Archives(FIRST_ASSET));
    assert_scrub_marks_only_the_first(tools, &videos, "archive");

    let upload = |flags| tools.upload(&videos[1].path, flags).report;
    let notices = upload(&[])["notices"].to_string();
    assert!(notices.contains("was last verified") && notices.contains("--verify"), "{notices}");
    assert_eq!(upload(&["--verify"])["deduplicated"], true);

    proxy.set(Mode::Archives("/objects/"));
    let replaced = upload(&["--verify"]);
    assert!(
        replaced["deduplicated"] == false && replaced["video_id"] == *videos[1].id,
        "{replaced}"
    );
    proxy.set(Mode::Faithful);
    videos[1].assert_reads(tools);
}

#[test]
#[ignore = "waits: make s3"]
fn an_object_whose_answer_is_cut_off_marks_its_video_until_a_restore_replaces_it() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let (node, videos) = library(&s3, &proxy);
    let tools = node.tools();
    must(tools, "backup create b");

    proxy.set(Mode::CutsOff(FIRST_ASSET));
    assert_scrub_marks_only_the_first(tools, &videos, "returns other objects");

    vsctl(tools, "backup restore b").ok().says(&["1 repaired"]);
    await_damaged(tools, &videos[0], false);
    videos[0].assert_reads(tools);
}

#[test]
#[ignore = "waits: make s3"]
fn an_upload_keeps_its_bytes_after_a_failed_read_and_while_the_tier_is_away() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let (node, videos) = library(&s3, &proxy);
    let tools = node.tools();
    let assert_is_kept = |video: &Video| {
        let again = tools.upload(&video.path, &[]);
        assert!(again.report["deduplicated"] == false && again.id == video.id, "{again:?}");
        video.assert_downloads(tools, &[]);
    };

    proxy.set(Mode::CutsOff(FIRST_ASSET));
    assert_ne!(vsctl(tools, &format!("download {} copy", videos[0].id)).code, 0);
    assert_is_kept(&videos[0]);

    proxy.set(Mode::Away);
    await_status(tools, "waiting for tier cold");
    assert_is_kept(&videos[1]);
}
