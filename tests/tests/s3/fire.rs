//! A library that lives in a tier, and is recovered from the bucket and its key.

use vs_tests::{
    Node,
    line::{must, text, vsctl},
    program::vsd,
    s3::{S3, move_to},
    wait::poll_slowly,
};

use super::support::{await_no_chunks, store};
use crate::recovery::support::{add_subtitles, doctor_check, subtitle_words, words};

/// The keys of the heads of all complete snapshots.
fn snapshots(s3: &S3) -> Vec<String> {
    s3.keys("tier/snapshots/").into_iter().filter(|key| key.ends_with("/head")).collect()
}

#[test]
fn the_bucket_and_its_key_bring_the_library_back() {
    let Some(s3) = S3::start() else { return };
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    s3.add_tier(tools);
    let video = store(&node, 1);
    must(tools, "rename @last Midsummer");
    add_subtitles(tools, &video.id, "Puffins");
    move_to(tools, &video, "cold");

    let check = doctor_check(tools, "tier-snapshots");
    assert!(text(&check["detail"]).starts_with("1 video in tier cold not covered"), "{check}");
    assert_eq!(check["remedy"], "vsctl tier snapshot cold");
    vsctl(tools, "tier snapshot cold").ok().says(&["vsd snapshot load s3://films/tier --url http"]);
    (0..3).for_each(|_| must(tools, "tier snapshot cold"));
    assert_eq!(doctor_check(tools, "tier-snapshots")["status"], "ok");
    assert_eq!(snapshots(&s3).len(), 3);
    let is_plain = |key: &String| s3.get(key).windows(6).any(|bytes| bytes == b"VSSNAP");
    assert!(!is_plain(&s3.keys("tier/snapshots/")[0]));

    // The leader covers a later video by itself, and tracks that do not change keep their objects.
    let later = store(&node, 2);
    move_to(tools, &later, "cold");
    poll_slowly("a snapshot", || {
        (tools.items(&["tier", "ls"])[0]["uncovered_videos"] == 0).then_some(())
    });
    let objects = s3.keys("tier/objects/");
    must(tools, &format!("video reprocess {}", video.id));
    await_no_chunks(&node);
    assert_eq!(s3.keys("tier/objects/"), objects);

    node.wipe();
    let before = snapshots(&s3);
    let load = |key: &str| {
        let line = format!("snapshot load s3://films/tier {} --key-file {key}", s3.flags());
        vsd(&Vec::from_iter(line.split(' ')), &node.data_dir())
    };
    tools.shell("printf %064d 7 > wrong.key").ok();
    let [wrong, right] =
        ["wrong", "cold"].map(|name| format!("{}/{name}.key", tools.home().display()));
    load(&wrong).fails(3, "VS-E0301").says(&["is encrypted with key"]);
    load(&right).ok().says(&["tier cold"]);
    node.restart();
    tools.await_available();

    [&video, &later].iter().for_each(|video| video.assert_downloads(tools, &[]));
    assert_eq!(subtitle_words(tools, "Midsummer"), words(["Puffins"]));
    vsctl(tools, "tier snapshot cold").fails(6, "VS-E0601").says(&["vsctl tier claim cold"]);
    assert_eq!(snapshots(&s3), before);

    must(tools, "tier claim cold --yes");
    (0..3).for_each(|_| must(tools, "tier snapshot cold"));
    let after = snapshots(&s3);
    assert!(after.len() == 6 && before.iter().all(|key| after.contains(key)), "{after:?}");
}
