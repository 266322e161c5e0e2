//! Uploads while nodes are down, frozen or full: other nodes hold replicas for them (handoff) or
//! replicas are written later, and acknowledged videos survive further losses (DUR-1).

use std::{fs, io::Write};

use vs_tests::{
    Cluster, Mount, Node, Tools,
    media::{Clip, numbered, repeated_numbered},
    program::{self, start},
    storage::{
        Video, await_chunk_count, await_healthy, chunk_count, chunk_groups, generate, sum_metric,
    },
    wait::poll_slowly,
};

const VIDEO_BYTES: u64 = 8 << 20;
/// A file system that is large enough for a new node, and what another program leaves free of it.
const DISK_BYTES: u64 = 1 << 30;
const LEFT_BYTES: u64 = 30 << 20;

fn await_state(cluster: &Cluster, at: usize, asked: usize, state: &str) {
    poll_slowly(&format!("node {at} to be {state}"), || {
        (cluster.state(&cluster.id(at, asked)?, asked)? == state).then_some(())
    });
}

/// Two followers, and the other three nodes with the leader first.
fn split(cluster: &Cluster) -> ([usize; 2], [usize; 3]) {
    let leader = cluster.await_leader();
    let [one, other, third, fourth] = cluster.others(leader)[..] else {
        panic!("a cluster of five")
    };
    ([one, other], [leader, third, fourth])
}

fn store(tools: &Tools, cluster: &Cluster, number: u64, scheme: &str) -> Video {
    generate(cluster, tools, number, VIDEO_BYTES, &["--redundancy", scheme])
}

#[test]
fn uploads_succeed_while_nodes_are_down_or_frozen_and_survive_two_losses() {
    let mut cluster = Cluster::start(5, &[]);
    let ([dead, frozen], up) = split(&cluster);
    let tools = cluster.tools(up[0]).clone();
    cluster.kill(dead);
    let replicated = store(&tools, &cluster, 1, "replicate:3");
    assert!(
        replicated.redundancy(&tools, "stand_ins") > 0,
        "one of five nodes is down: {:?}",
        tools.show(&replicated.id)
    );
    assert_eq!(replicated.redundancy(&tools, "owed"), 0, "there are enough other nodes");
    let striped = store(&tools, &cluster, 2, "erasure");
    assert_eq!(striped.scheme(&tools), "erasure(3+2)");
    assert!(
        striped.redundancy(&tools, "owed") > 0,
        "five nodes are needed: {:?}",
        tools.show(&striped.id)
    );

    // The last stripe of a track may have fewer than five members, and only such a stripe leaves a
    // node for a handoff.
    let widths: Vec<_> =
        chunk_groups(&tools, &striped.id).iter().map(|stripe| stripe.width as u64).collect();
    let spare_nodes: u64 = widths.iter().map(|width| 5 - width).sum();
    let stand_ins = striped.redundancy(&tools, "stand_ins");
    eprintln!("stripes of {widths:?} members have {stand_ins} handoffs");
    assert!(stand_ins <= spare_nodes, "no node may hold two members of a stripe");

    cluster.freeze(frozen);
    let third = store(&tools, &cluster, 3, "replicate:3");
    assert!(
        third.redundancy(&tools, "stand_ins") > 0,
        "two of five nodes are down: {:?}",
        tools.show(&third.id)
    );
    let videos = [&replicated, &striped, &third];
    videos.iter().for_each(|video| video.assert_reads(&tools));
    cluster.thaw(frozen);

    // with the dead node, two are lost
    for at in cluster.others(dead) {
        cluster.kill(at);
        let tools = cluster.any_node();
        tools.await_available();
        videos.iter().for_each(|video| video.assert_reads(&tools));
        cluster.restart(at);
    }
    cluster.restart(dead);
    let tools = cluster.any_node();
    await_healthy(&tools, &videos);
    // every replica is where it belongs now, so any two nodes may be lost again
    cluster.kill_all(&[up[0], frozen]);
    tools.await_available();
    videos.iter().for_each(|video| video.assert_reads(&tools));
    cluster.assert_raft_safety();
}

/// A chunk needs two of its three replicas. With one storage node an upload waits, names the missing
/// ones, and leaves nothing when it is cancelled.
#[test]
fn an_upload_without_enough_nodes_names_the_missing_ones_and_waits_for_them() {
    // Two voters without chunks keep the quorum.
    let ([dead, frozen], up) = ([1, 2], [0, 3, 4]);
    let mut cluster = Cluster::start(3, &[]);
    for _ in &up[1..] {
        cluster.start_node(&|_, node| node.add_setting("node.roles=metadata"));
    }
    cluster.await_voters();
    let tools = cluster.tools(up[0]).clone();
    tools.configure(&[("drop.delay", "1s")]);
    let missing_ids = [dead, frozen].map(|at| cluster.id(at, up[0]).expect("the node is listed"));
    cluster.kill(dead);
    cluster.freeze(frozen);
    [dead, frozen].iter().for_each(|at| await_state(&cluster, *at, up[0], "down"));

    let file = repeated_numbered(Clip::Standard, VIDEO_BYTES, 1, &cluster.work_dir());
    let upload = || {
        let mut command = tools.command("vsctl");
        start(command.args(["upload", "-o", "jsonl"]).arg(&file), None)
    };
    let await_missing_nodes = || {
        poll_slowly("the session to name the missing nodes", || {
            // three of five nodes may have no leader for a moment
            let listed = tools.vsctl(&["session", "ls", "-o", "json"]);
            let session =
                (listed.code == 0).then(|| listed.json())?["items"].as_array()?.last()?.clone();
            let error = session["error"].as_str()?;
            let names_all = missing_ids.iter().all(|node| error.contains(&format!("{node}: ")));
            (error.contains("need 2") && names_all)
                .then(|| session["id"].as_str().map(str::to_owned))
                .flatten()
        })
    };
    let cancelled = upload();
    let session = await_missing_nodes();
    assert!(chunk_count(&cluster, &up[..1]) > 0, "some chunks are written");
    tools.vsctl(&["session", "cancel", &session]).ok();
    cancelled.wait().fails(6, "VS-E0601");
    await_chunk_count(&cluster, &up[..1], 0);

    let waiting = upload();
    let _ = await_missing_nodes();
    cluster.thaw(frozen);
    let stored = waiting.wait().ok();
    assert_eq!(stored.json_lines()[0]["status"], "ready", "{stored}");
    let stored = Video::store(&tools, &file, &[]);
    stored.assert_reads(&tools);
    cluster.assert_raft_safety();
}

/// A chunk costs three PUTs and three answers.
#[test]
fn an_upload_sends_each_replica_once_and_needs_two_of_three_nodes() {
    let mut cluster = Cluster::start(3, &[]);
    let all = [0, 1, 2];
    let tools = cluster.any_node();
    let messages = || {
        ["vsd_upload_puts_total", "vsd_upload_acks_total"]
            .map(|metric| sum_metric(&cluster, &all, metric))
    };
    let before = messages();
    let complete = Video::store(
        &tools,
        &numbered(Clip::Standard, 1, &cluster.work_dir()),
        &["--redundancy", "replicate:3"],
    );
    let after = messages();
    let expected = f64::from(u32::try_from(complete.chunks).expect("it is small")) * 3.0;
    assert_eq!(
        [after[0] - before[0], after[1] - before[1]],
        [expected; 2],
        "{} chunks",
        complete.chunks
    );
    let relayed = sum_metric(&cluster, &all, "vsd_upload_relayed_total");
    assert_eq!(relayed, expected / 3.0, "the uploader sends each chunk to one node only");
    await_healthy(&tools, &[&complete]);

    let leader = cluster.await_leader();
    let followers = cluster.others(leader);
    cluster.kill(followers[0]);
    let tools = cluster.tools(leader).clone();
    tools.await_available();
    let incomplete = Video::store(&tools, &numbered(Clip::Standard, 2, &cluster.work_dir()), &[]);
    let [owed, stand_ins] = ["owed", "stand_ins"].map(|what| incomplete.redundancy(&tools, what));
    assert_eq!((owed, stand_ins), (incomplete.chunks, 0), "one replica of each chunk is missing");
    incomplete.assert_reads(&tools);

    cluster.kill(followers[1]);
    let refused = tools.try_upload(&numbered(Clip::Standard, 3, &cluster.work_dir()), &[]);
    assert_eq!(refused.code, 7, "{refused}");
    for at in &followers {
        assert!(
            refused.err.contains(cluster.advertised_addr(*at)),
            "it names the missing nodes: {refused}"
        );
    }
    // one acknowledged replica is enough to read
    incomplete.assert_downloads(&tools, &["--stale"]);

    cluster.restart_all(&followers);
    let tools = cluster.any_node();
    await_healthy(&tools, &[&complete, &incomplete]);
    await_chunk_count(&cluster, &all, complete.chunks + incomplete.chunks);
    cluster.assert_raft_safety();
}

#[test]
fn another_node_holds_replicas_for_a_full_one() {
    let home = tempfile::TempDir::new().expect("a temporary folder is created");
    let disk = home.path().join("disk");
    fs::create_dir(&disk).expect("the folder is created");
    let Some(mount) = Mount::new(&disk, &DISK_BYTES.to_string()) else { return };

    let full = 1;
    let prepare = |at: usize, node: &mut Node| {
        if at == full {
            node.add_setting(&format!("storage.dirs={}", disk.display()));
        }
    };
    let mut cluster = Cluster::start_with(5, &[], prepare);

    let free_bytes = || {
        let mut command = program::bare("df");
        let output =
            program::run(command.args(["--output=avail", "--block-size=1"]).arg(&disk)).ok();
        output
            .out()
            .lines()
            .last()
            .and_then(|line| line.trim().parse::<u64>().ok())
            .expect("it is a number")
    };

    // A file that does not belong to the node fills its disk.
    let mut other_file = fs::File::create(disk.join("foreign")).expect("the file is created");
    let block = vec![1; 1 << 20];
    while free_bytes() > LEFT_BYTES {
        other_file.write_all(&block).expect("the file is written");
    }
    drop(other_file);

    let from = cluster.others(full)[0];
    let tools = cluster.tools(from).clone();
    let video = store(&tools, &cluster, 1, "replicate:3");
    assert!(video.redundancy(&tools, "stand_ins") > 0, "{:?}", tools.show(&video.id));
    assert_eq!((video.redundancy(&tools, "owed"), chunk_count(&cluster, &[full])), (0, 0));

    cluster.kill(full);
    video.assert_reads(&tools);
    cluster.restart(full);

    fs::remove_file(disk.join("foreign")).expect("the file is removed");
    await_healthy(&tools, &[&video]);
    assert!(chunk_count(&cluster, &[full]) > 0, "it has space again");

    cluster.assert_raft_safety();
    drop(cluster);
    drop(mount);
}
