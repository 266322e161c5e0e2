//! `vsplay` on real nodes: while they fail (AVL-2), with lists, and the counting of its views.

use std::fs;

use nix::sys::signal::Signal;
use serde_json::Value;
use vs_tests::{
    Cluster, Node, Timing, ask,
    media::{Clip, numbered, repeated_numbered},
    program,
    storage::{Video, await_healthy},
    wait::{TIMEOUT, wait_for},
};
use vs_wire::v1;

/// Plays for 72 s, so that much is left to fetch when a buffer of 30 s is full.
const VIDEO_BYTES: u64 = 18 << 20;

#[test]
fn a_folder_plays_in_the_order_of_its_episodes_and_a_list_skips_what_is_missing() {
    let node = Node::start(&[]);
    let [ten, _, two] = [(10, "Show/S1"), (1, "Show 2"), (2, "Show/S1")].map(|(number, folder)| {
        let path = node.work_dir().join(format!("e{number}.mp4"));
        fs::rename(numbered(Clip::Standard, number, &node.work_dir()), &path)
            .expect("the file is renamed");
        node.tools().upload(&path, &["--tag", &format!("folder={folder}")]).id
    });
    for (args, code) in [(&["--folder", "show"][..], 0), (&[&two, "nothing", &ten], 5)] {
        let output = node
            .tools()
            .vsplay(&[args, &["--headless", "--no-clock", "--status-json", "-"]].concat());
        let ended = output.json_lines().into_iter().filter(|status| status["state"] == "ended");
        assert_eq!(
            ended.map(|status| status["video"].clone()).collect::<Vec<_>>(),
            [two.as_str(), &ten],
            "{output}"
        );
        assert_eq!(output.code, code, "{output}");
    }
}

#[test]
fn every_short_playback_is_counted_although_the_node_stops_right_after_it() {
    const PLAYBACKS: u64 = 20;
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    let video = Video::store(&tools, &numbered(Clip::Short, 1, &node.work_dir()), &[]);

    for _ in 0..PLAYBACKS {
        tools.vsplay(&[&video.id, "--headless", "--no-clock"]).ok();
    }
    assert_eq!(node.stop(Signal::SIGTERM), 143);

    node.restart();
    tools.await_available();
    assert_eq!(tools.show(&video.id)["views"], PLAYBACKS);
}

#[test]
fn a_view_with_no_wait_is_taken_even_without_a_quorum() {
    let mut cluster = Cluster::start(3, &[]);
    let last_node = cluster.await_leader();
    cluster.kill_all(&cluster.others(last_node));

    let video = "00000000-0000-4000-8000-000000000001".to_owned();
    let request = v1::CountViewRequest { video, no_wait: true };
    let answer = ask(cluster.node(last_node).tools(), TIMEOUT, async |client| {
        client.meta().count_view(request).await
    });
    assert!(answer.is_some(), "the node takes the view");
}

#[test]
fn one_killed_and_one_frozen_node_of_five_cost_no_stall() {
    let mut cluster = Cluster::start_timed(5, Timing::Standard, &[]);
    let tools = cluster.any_node();
    let dir = cluster.work_dir();
    let videos = [(1, "replicate:3"), (2, "erasure")].map(|(number, scheme)| {
        Video::store(
            &tools,
            &repeated_numbered(Clip::Standard, VIDEO_BYTES, number, &dir),
            &["--redundancy", scheme],
        )
    });
    await_healthy(&tools, &videos.each_ref());

    let leader = cluster.await_leader();
    let status = |video: &Video| {
        serde_json::from_str::<Value>(
            fs::read_to_string(video.path.with_extension("status")).ok()?.lines().last()?,
        )
        .ok()
    };
    let players = videos.each_ref().map(|video| {
        let mut player = tools.command("vsplay");
        player
            .args([&video.id, "--headless", "--speed", "3", "--report"])
            .arg(video.path.with_extension("report"));
        program::start(player.arg("--status-json").arg(video.path.with_extension("status")), None)
    });
    wait_for("both to play", || {
        videos
            .iter()
            .try_for_each(|video| (status(video)?["buffer_ms"].as_u64()? > 25_000).then_some(()))
    });

    let frozen = cluster.others(leader)[0];
    cluster.kill(leader);
    cluster.freeze(frozen);
    let fetched = videos
        .each_ref()
        .map(|video| wait_for("a status", || status(video)?["bytes_fetched"].as_u64()));

    for ((video, player), before) in videos.iter().zip(players).zip(fetched) {
        player.wait().ok();
        video.assert_played(&video.path.with_extension("report"));
        let last = status(video).expect("there is a status");
        assert_eq!(last["rebuffer_count"], 0, "{last}");
        assert!(
            last["bytes_fetched"].as_u64() > Some(before + before / 4),
            "{before} bytes came before the faults: {last}"
        );
    }
    cluster.thaw(frozen);
}
