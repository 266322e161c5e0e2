//! Clusters whose nodes are killed, frozen, cut off, restarted, replaced, or have wrong clocks.

use std::{
    path::Path,
    sync::atomic::{AtomicBool, AtomicU64, Ordering},
    thread,
    time::{Duration, Instant},
};

use nix::sys::signal::Signal;
use serde_json::Value;
use vs_tests::{
    Cluster, Cut, FirstStart, Node, Output, Timing, Tools,
    load::{StopOnDrop, await_progress, repeat},
    media::{Clip, numbered},
    program, sha256, skip,
    storage::data_chunks,
    wait::wait_for,
};

/// A refusal takes at most two seconds, and more where a busy machine starts the program.
const REFUSAL_MAX: Duration = Duration::from_secs(5);
/// A clock that shows 2030.
const CLOCK_AHEAD: &str = "+1500d";

fn rename(tools: &Tools, id: &str, title: &str) -> Output {
    tools.vsctl(&["video", "edit", id, "--title", title])
}

fn title(tools: &Tools, id: &str) -> Option<String> {
    let output = tools.vsctl(&["show", "-o", "json", id]);
    (output.code == 0)
        .then(|| output.json()["title"].as_str().expect("the title is text").to_owned())
}

#[track_caller]
fn assert_downloads(tools: &Tools, id: &str, flags: &[&str], to: &Path, hash: &str) {
    let mut command = tools.command("vsctl");
    program::run(command.args(["download", "--force"]).args(flags).arg(id).arg(to)).ok();
    assert_eq!(sha256(to), hash);
}

/// Requires that a node without a quorum returns stale data with its age, and refuses everything
/// else.
#[track_caller]
fn assert_read_only(tools: &Tools, id: &str, title: &str) {
    let listed = tools.vsctl(&["ls", "--stale", "-o", "json"]).ok();
    assert!(listed.out().contains(id), "{listed}");
    assert!(
        listed.err.contains("stale") && listed.err.contains("ago"),
        "it shows the age: {listed}"
    );
    let commands: [&[&str]; 3] = [
        &["video", "edit", id, "--title", title],
        &["video", "edit", id, "--tag", "x"],
        &["show", id],
    ];
    for args in commands {
        let began = Instant::now();
        let output = tools.vsctl(args);
        let took = began.elapsed();
        output.fails(7, "VS-E0701");
        assert!(output.err.contains("no quorum: 1 of 3 voters reachable (need 2)"), "{output}");
        assert!(took < REFUSAL_MAX, "refused after {took:?}: {output}");
    }
    let status = tools.vsctl(&["status", "--stale"]).ok();
    assert!(status.out().contains("no quorum") || status.out().contains("read-only"), "{status}");
}

/// AVL-1, first with the leader in the minority, then with a follower.
#[test]
fn a_minority_serves_stale_reads_and_refuses_changes_until_it_is_healed() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let file = numbered(Clip::Standard, 1, &cluster.work_dir());
    let id = cluster.tools(0).upload(&file, &["--title", "Before"]).id;
    let leader = cluster.await_leader();
    for (round, (away, cut)) in
        [(leader, Cut::Silent), (leader, Cut::Refused)].into_iter().enumerate()
    {
        let others = cluster.others(away);
        cluster.isolate(away, cut);
        let majority = cluster.tools(cluster.await_leader_among(&others));
        let title_now = format!("By the majority, round {round}");
        // on a busy machine there may be another election
        wait_for("the majority to accept a change", || {
            (rename(majority, &id, &title_now).code == 0).then_some(())
        });
        assert_read_only(cluster.tools(away), &id, "By the minority");
        let copy = cluster.work_dir().join("copy.mp4");
        assert_downloads(cluster.tools(away), &id, &["--stale"], &copy, &sha256(&file));
        assert_eq!(title(majority, &id).as_deref(), Some(title_now.as_str()));

        cluster.heal();
        let first = wait_for("the minority to answer again", || title(cluster.tools(away), &id));
        assert_eq!(first, title_now, "the first answer is up to date");
        rename(cluster.tools(away), &id, "By the healed node").ok();
        assert_eq!(title(cluster.tools(others[0]), &id).as_deref(), Some("By the healed node"));
    }
    cluster.await_voters();
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

/// A node whose data directories are all unknown to the cluster serves nothing until a quorum
/// accepts one.
#[test]
fn a_node_with_a_new_disk_waits_for_the_others() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let _ = cluster.await_leader();
    cluster.kill_all(&[0, 1, 2]);
    let disk = cluster.work_dir().join("disk");
    std::fs::create_dir(&disk).expect("the folder is created");
    cluster.node_mut(2).add_setting(&format!("storage.dirs={}", disk.display()));
    cluster.node_mut(2).launch();
    wait_for("the node to log that it waits", || {
        cluster.node(2).log().contains("waiting until the cluster").then_some(())
    });
    cluster.node_mut(0).launch();
    cluster.node_mut(2).await_ready();
    cluster.restart(1);
    cluster.await_voters();
}

#[test]
fn one_of_three_nodes_is_read_only_until_another_one_returns() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let id = cluster.tools(0).upload(&Clip::Short.path(), &["--title", "Before"]).id;

    let survivor = cluster.await_leader();
    let dead = cluster.others(survivor);
    cluster.kill_all(&dead);
    wait_for("the node to refuse changes", || {
        (rename(cluster.tools(survivor), &id, "Without a quorum").error_code()? == "VS-E0701")
            .then_some(())
    });
    assert_read_only(cluster.tools(survivor), &id, "Without a quorum");

    // it also starts without the others
    cluster.kill(survivor);
    cluster.restart(survivor);
    assert_read_only(cluster.tools(survivor), &id, "Still without a quorum");
    let copy = cluster.work_dir().join("copy.mp4");
    assert_downloads(
        cluster.tools(survivor),
        &id,
        &["--stale"],
        &copy,
        &sha256(&Clip::Short.path()),
    );

    cluster.restart(dead[0]);
    let _ = cluster.await_leader();
    wait_for("a change to be accepted", || {
        (rename(cluster.tools(survivor), &id, "With a quorum").code == 0).then_some(())
    });
    assert_eq!(title(cluster.tools(dead[0]), &id).as_deref(), Some("With a quorum"));

    cluster.restart(dead[1]);
    cluster.await_voters();
    assert_eq!(title(cluster.tools(dead[1]), &id).as_deref(), Some("With a quorum"));
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

#[test]
fn no_edit_fails_when_the_leader_is_stopped() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let id = cluster.tools(0).upload(&Clip::Short.path(), &[]).id;
    let editor = cluster.any_node().other_user("editor");

    let is_stopped = AtomicBool::new(false);
    let edits = AtomicU64::new(0);
    thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let edit = |no| drop(rename(&editor, &id, &format!("edit {no}")).ok());
        let threads = [scope.spawn(repeat(&is_stopped, &edits, edit))];

        for _ in 0..2 {
            await_progress(&[&edits], &threads);
            let leader = cluster.await_leader();
            assert_eq!(cluster.terminate(leader), 128 + Signal::SIGTERM as i32);
            let _ = cluster.await_leader();
            await_progress(&[&edits], &threads);
            cluster.restart(leader);
            cluster.await_voters();
        }

        drop(stop);
        for thread in threads {
            thread.join().expect("no edit failed");
        }
    });

    let last = format!("edit {}", edits.load(Ordering::SeqCst) - 1);
    assert_eq!(title(&cluster.any_node(), &id), Some(last));
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

#[test]
fn a_rolling_restart_loses_nothing_and_fails_no_read() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let file = numbered(Clip::Standard, 1, &cluster.work_dir());
    let id = cluster.tools(0).upload(&file, &[]).id;
    let hash = sha256(&file);

    let users = ["editor", "reader", "viewer"].map(|name| cluster.any_node().other_user(name));
    let [editor, reader, viewer] = &users;
    let copy = cluster.work_dir().join("copy.mp4");
    let is_stopped = AtomicBool::new(false);
    let [edits, reads, downloads] = &[const { AtomicU64::new(0) }; 3];
    let counts = [edits, reads, downloads];

    thread::scope(|scope| {
        let stop = StopOnDrop(&is_stopped);
        let edit = |no| drop(rename(editor, &id, &format!("edit {no}")).ok());
        let read = |_| assert!(reader.show(&id)["title"].is_string());
        let download = |_| assert_eq!(viewer.download(&id, &copy), hash);
        let threads = [
            scope.spawn(repeat(&is_stopped, edits, edit)),
            scope.spawn(repeat(&is_stopped, reads, read)),
            scope.spawn(repeat(&is_stopped, downloads, download)),
        ];

        for at in 0..3 {
            await_progress(&counts, &threads);
            assert_eq!(cluster.terminate(at), 128 + Signal::SIGTERM as i32, "node {at}");
            cluster.restart(at);
            cluster.await_voters();
        }
        await_progress(&counts, &threads);

        drop(stop);
        for thread in threads {
            thread.join().expect("nothing failed");
        }
    });

    let last = format!("edit {}", edits.load(Ordering::SeqCst) - 1);
    assert_eq!(title(&cluster.any_node(), &id), Some(last));
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

/// A node that has lost its disk does not know how it has voted, so it must not return with the
/// same id.
#[test]
fn a_node_without_its_data_directory_returns_as_a_new_node() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let id = cluster.tools(0).upload(&Clip::Short.path(), &["--title", "Kept"]).id;
    let leader = cluster.await_leader();
    let replaced = cluster.others(leader)[0];

    let at_address = |cluster: &Cluster, state: Option<&str>| {
        let matches = |node: &&Value| {
            node["addr"] == cluster.advertised_addr(replaced)
                && state.is_none_or(|state| node["state"] == state)
        };
        let rows = cluster.list_nodes(leader).unwrap_or_default();
        rows.iter().filter(matches).map(|node| node["id"].clone()).collect::<Vec<_>>()
    };
    let before = wait_for("the old node to be up", || {
        Some(at_address(&cluster, Some("up"))).filter(|ids| !ids.is_empty())
    });
    assert_eq!(before.len(), 1, "{before:?}");

    cluster.replace(replaced);
    let after = wait_for("the new node to be up", || {
        let up = at_address(&cluster, Some("up"));
        (up.len() == 1 && up != before).then_some(up)
    });
    assert!(!before.contains(&after[0]), "ids are never reused: {before:?} {after:?}");

    wait_for("the new node to have the library", || {
        let output = cluster.tools(replaced).vsctl(&["show", "--stale", "-o", "json", &id]);
        (output.code == 0).then(|| output.json()).filter(|shown| shown["title"] == "Kept")
    });
    rename(cluster.tools(replaced), &id, "By the new node").ok();
    assert_eq!(title(cluster.tools(leader), &id).as_deref(), Some("By the new node"));
    cluster.assert_raft_safety();
}

#[test]
fn a_node_of_another_cluster_is_refused() {
    let mut cluster = Cluster::start_timed(1, Timing::StandardElections, &[]);
    let mut other_cluster = Node::start(&[]);
    let id = other_cluster.tools().upload(&Clip::Short.path(), &[]).id;
    other_cluster.stop(Signal::SIGTERM);
    other_cluster.set_first_start(FirstStart::Join(cluster.advertised_addr(0).to_owned()));
    let output = program::run(&mut other_cluster.command());
    assert!(matches!(output.code, 3 | 6), "{output}");
    assert!(
        output.err.contains("belongs to") && output.err.contains("cluster"),
        "it names the cluster: {output}"
    );
    assert_eq!(cluster.list_nodes(0).map(|nodes| nodes.len()), Some(1));
    other_cluster.set_first_start(FirstStart::Bootstrap);
    other_cluster.restart();
    assert_eq!(other_cluster.tools().show(&id)["id"], id.as_str(), "its data is unchanged");
    cluster.assert_raft_safety();
}

/// The library that changes the time of a process which loads it.
fn fake_time() -> Option<String> {
    let folders = std::fs::read_dir("/usr/lib").ok()?.flatten().map(|entry| entry.path());
    let paths = folders.map(|folder| folder.join("faketime/libfaketime.so.1"));
    let found = paths.into_iter().find(|path| path.exists())?;
    Some(found.to_str()?.to_owned())
}

/// Cluster time does not follow a leader's clock: a leader in 2030 does not empty the trash.
#[test]
fn a_clock_that_shows_2030_does_no_harm() {
    let Some(faketime) = fake_time() else {
        skip("faketime is not installed");
        return;
    };

    let preload = format!("LD_PRELOAD={faketime}");
    let offset = format!("FAKETIME={CLOCK_AHEAD}");
    let prepare = |at, node: &mut Node| {
        if at == 0 {
            node.run_by(&["env", &preload, &offset, "FAKETIME_DONT_FAKE_MONOTONIC=1"]);
        }
    };
    let mut cluster = Cluster::start_timed_with(3, Timing::StandardElections, &[], prepare);
    assert_eq!(cluster.await_leader(), 0, "the first node leads, with the wrong clock");

    let [kept, trashed] = [1, 2].map(|number| {
        let file = numbered(Clip::Short, number, &cluster.work_dir());
        cluster.tools(1).upload(&file, &["--title", &format!("Video {number}")]).id
    });
    cluster.tools(1).vsctl(&["rm", &trashed]).ok();
    let assert_unchanged = |tools: &Tools| {
        assert_eq!(tools.show(&kept)["status"], "ready");
        assert_eq!(tools.show(&trashed)["status"], "trashed");
    };
    assert_unchanged(&cluster.any_node());

    cluster.kill(0);
    let _ = cluster.await_leader_among(&[1, 2]);
    assert_unchanged(cluster.tools(1));
    cluster.restart(0);
    cluster.await_voters();

    cluster.kill(1);
    let _ = cluster.await_leader_among(&[0, 2]);
    assert_unchanged(cluster.tools(0));
    cluster.tools(0).vsctl(&["video", "restore", &trashed]).ok();
    cluster.restart(1);
    cluster.await_voters();
    assert_eq!(cluster.tools(1).ls(&[]).len(), 2);

    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

#[test]
fn three_nodes_hold_three_replicas_and_any_one_of_them_is_enough() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let file = numbered(Clip::Standard, 1, &cluster.work_dir());
    let id = cluster.tools(0).upload(&file, &[]).id;
    let hash = sha256(&file);
    let copy = cluster.work_dir().join("copy.mp4");
    let tools = cluster.any_node();

    let shown = tools.show(&id);
    assert_eq!(shown["scheme"], "replicate(3)", "{shown}");
    let chunks = data_chunks(&shown);
    let nodes = wait_for("three replicas", || {
        let nodes = cluster.list_nodes(cluster.leader()?)?;
        let held: Vec<_> = nodes.iter().filter_map(|node| node["chunks"].as_u64()).collect();
        (held == [chunks; 3]).then_some(nodes)
    });

    let verified = tools.vsctl(&["cluster", "verify"]).ok();
    for node in nodes {
        let name = node["id"].as_str().expect("the id is text");
        assert!(verified.out().contains(name), "{name} is compared: {verified}");
    }

    for dead in 0..3 {
        cluster.kill(dead);
        let _ = cluster.await_leader();
        assert_downloads(&tools, &id, &[], &copy, &hash);
        cluster.restart(dead);
        cluster.await_voters();
    }

    // A single node has no quorum, but still serves stale reads.
    for survivor in 0..3 {
        let dead = cluster.others(survivor);
        cluster.kill_all(&dead);
        assert_downloads(&tools, &id, &["--stale"], &copy, &hash);
        cluster.restart_all(&dead);
        cluster.await_voters();
    }

    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

#[test]
fn only_a_leader_whose_port_is_closed_is_replaced_before_the_election_timeout() {
    let settings = ["metadata.election_timeout=2s"];
    let mut cluster =
        Cluster::start_timed_with(3, Timing::StandardElections, &settings, |_, node| {
            node.add_setting("log.level=info,vsd::raft_trace=trace");
        });
    let has_hurried = |cluster: &Cluster| {
        cluster.all().into_iter().any(|at| cluster.node(at).log().contains("port is closed"))
    };

    let frozen = cluster.await_leader();
    cluster.freeze(frozen);
    assert_ne!(cluster.await_leader_among(&cluster.others(frozen)), frozen);
    cluster.thaw(frozen);
    assert!(!has_hurried(&cluster));

    // A node hurries only for a leader that it knows.
    cluster.await_voters();
    let killed = cluster.await_leader();
    cluster.kill_with_link(killed);
    assert_ne!(cluster.await_leader_among(&cluster.others(killed)), killed);
    assert!(has_hurried(&cluster));
    cluster.assert_raft_safety();
}
