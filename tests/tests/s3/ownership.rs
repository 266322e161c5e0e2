//! What `tier add` refuses, and whose a prefix is.

use std::fs;

use nix::sys::signal::Signal;
use vs_tests::{
    Node, Tools,
    line::{must, vsctl},
    program::vsd,
    s3::{Mode, S3, S3Proxy, move_to},
    storage::Video,
    wait::poll_slowly,
};

use super::support::{await_object_count, await_status, store};
use crate::media::encoding::{HEVC, generate, get, urls};

/// Removes the node that a loaded snapshot still lists, as soon as it counts as down.
fn remove_old_node(tools: &Tools) {
    poll_slowly("the old node to count as down", || {
        (vsctl(tools, "node rm n1 --lost --accept-loss --yes").code == 0).then_some(())
    });
}

#[test]
fn adding_a_tier_says_what_is_wrong_and_takes_no_prefix_that_is_in_use() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let add =
        |place: &str, flags: &str| vsctl(tools, &format!("tier add new {place} {flags} --encrypt"));
    let url = format!("--url http://127.0.0.1:{}", s3.port());

    add("s3://films/a", &url)
        .fails(3, "VS-E0301")
        .says(&["AWS_ACCESS_KEY_ID is not set", "--credentials-file"]);
    add("s3://films/a", &s3.flags().replace(&url, &format!("{url}/films")))
        .fails(2, "VS-E0201")
        .says(&["--url"]);
    fs::write(tools.home().join("wrong"), s3.variables().join("\n") + "0").expect("it is written");
    // Garage does not tell a wrong signature from a missing permission, and the others do.
    let reason = if s3.name == "garage" { "denied access" } else { "rejected the credentials" };
    add("s3://films/a", &format!("{url} --credentials-file wrong"))
        .fails(3, "VS-E0301")
        .says(&[reason, "credentials"]);

    proxy.set(Mode::WrongClock);
    add("s3://films/a", &s3.flags_through(proxy.port)).fails(3, "VS-E0301").says(&["clock"]);
    proxy.set(Mode::Away);
    add("s3://films/a", &s3.flags_through(proxy.port)).fails(7, "VS-E0706").says(&["--url"]);
    assert!(s3.keys("").is_empty() && !tools.home().join("new.key").exists());

    s3.add_tier(tools);
    must(tools, &format!("backup create s3://films/backups/ours {}", s3.flags()));
    for place in
        ["s3://films", "s3://films/tier/in", "s3://films/backups", "s3://films/backups/ours/in"]
    {
        vsctl(tools, &format!("backup create {place} {}", s3.flags())).fails(6, "VS-E0601");
    }
    add("s3://films/backups", &s3.flags()).fails(6, "VS-E0601").says(&["overlaps"]);

    node.stop(Signal::SIGTERM);
    let variables = s3.variables();
    node.run_by(&["env", &variables[0], &variables[1]]);
    node.restart();
    add("s3://films/tier2", &url).ok();
}

#[test]
fn a_recovered_library_deletes_nothing_until_it_claims_the_tier_and_then_the_old_one_does_not() {
    let Some(s3) = S3::start() else { return };
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    s3.add_tier(tools);
    let known = store(&node, 1);
    move_to(tools, &known, "cold");
    let moved_later = store(&node, 3);
    must(tools, "cluster snapshot --save snapshot");
    move_to(tools, &moved_later, "cold");
    move_to(tools, &store(&node, 2), "cold");
    node.kill();

    let mut loaded = Node::at(node.work_dir().join("loaded"), node.addr());
    let snapshot = tools.home().join("snapshot");
    vsd(&["snapshot", "load", &snapshot.to_string_lossy()], &loaded.data_dir()).ok();
    loaded.restart();
    tools.await_available();
    must(tools, &format!("tier set cold {}", s3.flags()));
    known.assert_reads(tools);
    await_status(tools, "vsctl tier claim cold");
    assert_deletes_nothing(&loaded, &s3, 9);

    vsctl(tools, "tier claim cold").fails(12, "VS-E1201").says(&["3 objects"]);
    must(tools, "tier claim cold --yes");
    await_object_count(&s3, 6);

    // The snapshot has this video on the old node. It is found in the tier, and comes back from there.
    remove_old_node(tools);
    await_object_count(&s3, 3);
    moved_later.assert_reads(tools);
    must(tools, "tier check --deep");
    loaded.kill();

    node.restart();
    await_status(tools, "another library has claimed it");
    must(tools, &format!("purge {} --yes", known.id));
    assert_deletes_nothing(&node, &s3, 3);
}

/// Returns how many requests of any kind the node has sent to its tiers.
fn tier_requests(node: &Node) -> f64 {
    let mut metrics = node.metrics();
    metrics.retain(|name, _| name.starts_with("vsd_tier_requests_total"));
    metrics.values().sum()
}

/// Nothing tells that something will not happen. So this waits for several times `drop.delay`, and
/// until the node has looked at the tier several times, which takes longer on a slow machine.
fn assert_deletes_nothing(node: &Node, s3: &S3, objects: usize) {
    let requests_before = tier_requests(node);
    std::thread::sleep(std::time::Duration::from_secs(4));
    poll_slowly("further looks at the tier", || {
        (tier_requests(node) >= requests_before + 3.0).then_some(())
    });

    assert_eq!(s3.keys("tier/objects/").len(), objects, "{}", node.log());
}

#[test]
fn a_draft_stays_on_the_nodes_and_its_loss_does_not_hide_its_video_in_the_tier() {
    let Some(s3) = S3::start() else { return };
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    s3.add_tier(tools);
    tools.configure(&[("renditions.background", "off")]);
    let video = Video::store(
        tools,
        &generate(&node, "hevc.mp4", "128x72:r=2", &format!("-an -t 10 {HEVC}")),
        &[],
    );
    let last_piece = |node: &Node| urls(node, &video.id, "72p").pop().expect("it has pieces");
    let piece = get(&node, &video.id, &last_piece(&node));

    // These subtitles follow the draft in the list of tracks.
    fs::write(tools.home().join("a.srt"), "1\n00:00:01,000 --> 00:00:02,000\nHello\n")
        .expect("it is written");
    must(tools, "track add @last a.srt");
    must(tools, "cluster snapshot --save snapshot");
    move_to(tools, &video, "cold");
    assert!(get(&node, &video.id, &last_piece(&node)) == piece);
    node.kill();

    let mut loaded = Node::at(node.work_dir().join("loaded"), node.addr());
    let snapshot = tools.home().join("snapshot");
    vsd(&["snapshot", "load", &snapshot.to_string_lossy()], &loaded.data_dir()).ok();
    loaded.restart();
    tools.await_available();
    must(tools, &format!("tier set cold {}", s3.flags()));
    must(tools, "tier claim cold --yes");
    remove_old_node(tools);

    await_object_count(&s3, 0);
    video.assert_reads(tools);
    get(&loaded, &video.id, &last_piece(&loaded));
}
