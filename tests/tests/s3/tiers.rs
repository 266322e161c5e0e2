//! A video in a tier: how it gets there and back, how it is read, and what becomes of its objects.

use std::fs;

use nix::sys::signal::Signal;
use serde_json::json;
use vs_tests::{
    Node, http,
    line::{must, vsctl},
    media::{Clip, repeated},
    program::{self},
    s3::{S3, S3Proxy, await_scheme, move_to},
    storage::Video,
    wait::poll_slowly,
};

use super::support::{
    ON_DISKS, await_damaged, await_no_chunks, await_object_count, await_status, store,
};

#[test]
fn a_video_moves_to_a_tier_plays_from_there_and_comes_back() {
    let Some(s3) = S3::start() else { return };
    let node = Node::start(&[]);
    let tools = node.tools();
    let strangers = ["tier/objects/1/notes.txt", "tier2/objects/1/0000000000000000-2-0"];
    strangers.iter().for_each(|key| s3.put(key, b"not ours"));
    s3.add_tier(tools);

    let video = store(&node, 1);
    vsctl(tools, "redundancy set @last tier:clod").fails(5, "VS-E0501").says(&["vsctl tier ls"]);
    vsctl(tools, "redundancy set @last tier:cold --dry-run").ok().says(&["3 PUT and 3 GET"]);
    move_to(tools, &video, "cold");
    await_no_chunks(&node);

    video.assert_reads(tools);
    let streamed = http::get(node.addr(), &format!("/videos/{}/stream", video.id));
    assert!(streamed.map(|answer| answer.body) == fs::read(&video.path).ok());
    assert!(s3.reveals("tier/", &video.path));
    let space = vsctl(tools, "df -o json").ok().json();
    assert_eq!(
        json!([space["stored_bytes"], space["tier_bytes"], space["tiers"][0]["objects"]]),
        json!([0, video.logical_bytes, 3])
    );
    assert!(tools.items(&["chunk", "ls", "@last"]).iter().all(|chunk| chunk["state"] == "in_tier"));
    vsctl(tools, "tier rm cold").fails(6, "VS-E0601");

    // A new track follows, and the others are not sent again.
    let before = s3.keys("tier/");
    fs::write(tools.home().join("en.srt"), "1\n00:00:00,000 --> 00:00:01,000\nPuffins\n")
        .expect("it is written");
    must(tools, "track add @last en.srt");
    await_no_chunks(&node);
    let after = s3.keys("tier/");
    assert!(
        after.len() == before.len() + 1 && before.iter().all(|key| after.contains(key)),
        "{after:?}"
    );
    vsctl(tools, "download @last - --track s0").ok().says(&["Puffins"]);

    must(tools, "redundancy clear @last");
    await_scheme(tools, &video, ON_DISKS);
    await_object_count(&s3, 1);
    must(tools, "tier rm cold");
    assert_eq!(s3.keys(""), strangers);
    video.assert_downloads(tools, &[]);
}

#[test]
fn a_missing_or_changed_object_damages_its_video_and_a_purge_deletes_the_rest() {
    let Some(s3) = S3::start() else { return };
    let node = Node::start(&[]);
    let tools = node.tools();
    s3.add_tier(tools);
    let videos = [1, 2].map(|number| store(&node, number));
    videos.iter().for_each(|video| move_to(tools, video, "cold"));
    let key = &s3.keys("tier/objects/1/")[0];

    // A listing does not show a changed bit.
    s3.flip_bit(key);
    must(tools, "tier check cold");
    must(tools, "scrub pause");
    vsctl(tools, "scrub status").ok().says(&["tier cold is paused"]);
    vsctl(tools, "scrub start --wait").fails(8, "VS-E0801").says(&["1 video", "tier cold"]);
    await_damaged(tools, &videos[0], true);
    s3.flip_bit(key);
    must(tools, "tier check");
    await_damaged(tools, &videos[0], false);

    s3.rclone(&format!("deletefile s3:films/{key}")).ok();
    vsctl(tools, "tier check").fails(8, "VS-E0801");
    await_status(tools, "in tier cold are missing");
    await_damaged(tools, &videos[1], false);

    vsctl(tools, &format!("show {}", videos[0].id)).ok().says(&[key.trim_start_matches("tier/")]);
    vsctl(tools, &format!("purge {} --yes", videos[0].id)).ok().says(&["in tier cold"]);
    await_object_count(&s3, 3);
    must(tools, "tier check cold --deep");
}

#[test]
fn nodes_that_encrypt_at_rest_encrypt_the_tier_and_its_key_can_be_entered_again() {
    let Some(s3) = S3::start() else { return };
    let key_file = s3.credentials_file().with_file_name("storage.key");
    program::run(program::bare(program::path("vsd")).arg("new-key").arg(&key_file)).ok();
    let mut node = Node::start(&[&format!("storage.key_file={}", key_file.display())]);
    let tools = &node.tools().clone();
    s3.add_tier(tools);
    let video = store(&node, 1);
    move_to(tools, &video, "cold");
    assert!(!s3.reveals("tier/", &video.path));
    await_no_chunks(&node);

    // Neither secret is in the metadata, a log or a list.
    must(tools, "cluster snapshot --save snapshot");
    let shown = vsctl(tools, "tier ls -o json").ok().out() + &node.log();
    fs::write(tools.home().join("shown"), shown).expect("it is written");
    let secrets = format!("tail -qc 65 cold.key {} > secrets", s3.credentials_file().display());
    assert_eq!(tools.shell(&format!("{secrets} && grep -aFf secrets snapshot shown")).code, 1);

    node.stop(Signal::SIGTERM);
    fs::remove_file(node.data_dir().join("sealing.keys")).expect("the node has that file");
    node.restart();
    await_status(tools, "entered again");
    let enter = format!("tier set cold {} --key-file", s3.flags());
    vsctl(tools, &format!("{enter} {}", key_file.display())).fails(6, "VS-E0601");
    must(tools, &format!("{enter} cold.key"));
    video.assert_reads(tools);

    s3.rclone(&format!("copy {}/tier-cache s3:films/cache", node.data_dir().display())).ok();
    assert!(s3.keys("cache/").len() == 3 && !s3.reveals("cache/", &video.path));
}

#[test]
#[ignore = "moves 100 MB: make s3"]
fn large_objects_are_read_by_ranges_into_a_bounded_cache_and_move_between_tiers() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let mut node = Node::start(&["storage.tier_cache=16MiB"]);
    let tools = &node.tools().clone();
    s3.add_tier(tools);
    let sse = if s3.name == "minio" { " --sse" } else { "" };
    must(
        tools,
        &format!("tier add far s3://films/far {} --encrypt{sse}", s3.flags_through(proxy.port)),
    );

    let video = Video::store(tools, &repeated(Clip::Heavy, 100 << 20, &node.work_dir()), &[]);
    move_to(tools, &video, "cold");
    move_to(tools, &video, "far");
    await_no_chunks(&node);
    await_object_count(&s3, 0);
    let puts = proxy.count(&["PUT", "/objects/"]);
    assert!((4..8).contains(&puts) && proxy.count(&["GET", "/objects/"]) == puts, "{puts} objects");
    assert_eq!(
        proxy.count(&["/objects/", "server-side-encryption: AES256"]),
        if sse.is_empty() { 0 } else { puts }
    );

    video.assert_downloads(tools, &[]);
    let ranges = proxy.count(&["GET", "/objects/", "range: "]) as u64;
    assert!((video.chunks / 8..=video.chunks + 8).contains(&ranges), "{ranges} ranges");
    let cache = node.data_dir().join("tier-cache");
    let files = || fs::read_dir(&cache).expect("there is a cache").flatten();
    let cached_bytes: u64 = files().flat_map(|file| file.metadata()).map(|file| file.len()).sum();
    assert!((8 << 20..=16 << 20).contains(&cached_bytes), "{cached_bytes} bytes");

    node.stop(Signal::SIGTERM);
    files().for_each(|file| fs::write(file.path(), "damaged").expect("it is written"));
    node.restart();
    video.assert_downloads(tools, &[]);
    must(tools, "purge @last --yes");
    poll_slowly("an empty cache", || files().next().is_none().then_some(()));
}
