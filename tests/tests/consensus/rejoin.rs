//! Nodes that lose their metadata or are removed, and come back with their chunks.

use std::{
    fs,
    time::{Duration, Instant},
};

use vs_tests::{
    Cluster, FirstStart, Timing,
    media::{Clip, numbered},
    program,
    storage::{Video, await_healthy, chunk_count, moved_bytes},
    wait::{poll_slowly, wait_for},
};

/// A video with one replica, and a node that has some of its chunks.
fn only_copy(cluster: &Cluster) -> (Video, usize) {
    cluster.tools(0).configure(&[("drop.delay", "1s")]);
    let file = numbered(Clip::Standard, 1, &cluster.work_dir());
    let video = Video::store(
        cluster.tools(0),
        &file,
        &["--redundancy", "replicate:1", "--title", "Only Copy"],
    );
    let holder = cluster
        .all()
        .into_iter()
        .max_by_key(|at| chunk_count(cluster, &[*at]))
        .expect("there are nodes");
    (video, holder)
}

#[test]
fn a_node_without_its_metadata_rejoins_under_a_new_id_with_its_chunks() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let (video, at) = only_copy(&cluster);
    let other = (at + 1) % 3;
    let old = cluster.id(at, other).expect("it is listed");
    cluster.kill(at);
    let meta = cluster.node(at).data_dir().join("meta");
    let aside = cluster.work_dir().join("old meta");
    fs::rename(&meta, &aside).expect("the folder is moved");
    cluster.node_mut(at).set_first_start(FirstStart::Refuse);
    cluster.restart(at);
    cluster.await_voters();
    assert_eq!(cluster.id(at, other).as_deref(), Some("n4"));
    assert_eq!(cluster.state(&old, other).as_deref(), Some("out"));
    // The status of a follower may still list the old id, and not yet the new one. Verify must
    // compare the current members anyway.
    for asked in cluster.all() {
        let verified = cluster.tools(asked).vsctl(&["cluster", "verify", "-o", "name"]).ok();
        let compared = verified.out();
        assert_eq!(compared.lines().count(), 3, "{verified}");
        assert!(compared.lines().any(|node| node == "n4"), "{verified}");
    }

    await_healthy(cluster.tools(at), &[&video]);
    video.assert_reads(cluster.tools(at));
    assert_eq!(moved_bytes(&cluster), 0, "it has the slots of its old id");
    wait_for("the old id to leave the members", || {
        let status = cluster.status(other)?;
        status["members"].as_array()?.iter().all(|member| member["id"] != old).then_some(())
    });
    cluster.assert_replicas_agree();

    cluster.kill(at);
    fs::remove_dir_all(&meta)
        .and_then(|()| fs::rename(aside, meta))
        .expect("the old folder is back");
    cluster
        .node(at)
        .vsd(&["serve"])
        .fails(3, "VS-E0302")
        .says(&[&format!("the log belongs to {old}")]);

    // with nothing left it may join, and never begin a second cluster
    cluster.node_mut(at).wipe();
    let node = cluster.node(at);
    node.vsd(&["serve", "--bootstrap", "--new"]).fails(3, "VS-E0302").says(&["is still running"]);
    node.tools()
        .shell(node.vsd(&["serve"]).after("new node with `"))
        .ok()
        .says(&["is n5 of cluster"]);
    cluster.restart(at);
    assert_eq!(cluster.tools(at).ls(&[]).len(), 1);
}

#[test]
fn the_last_copy_is_given_up_only_on_purpose_and_can_be_taken_back() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let (video, at) = only_copy(&cluster);
    let other = (at + 1) % 3;
    let tools = cluster.tools(other).clone();
    let id = cluster.id(at, other).expect("it is listed");
    let _ = tools.upload(&Clip::Short.path(), &["--title", "Safe"]);
    // its death is a change of the leader, too
    tools.vsctl(&["cluster", "transfer", &id]).ok();
    wait_for("the followers to have its view", || {
        let sees_all_up = |at| {
            cluster
                .list_nodes(at)
                .is_some_and(|nodes| nodes.iter().all(|node| node["state"] == "up"))
        };
        cluster.others(at).into_iter().all(sees_all_up).then_some(())
    });
    cluster.kill(at);
    poll_slowly("the node to be down", || {
        cluster.state(&id, other).filter(|state| state == "down")
    });
    tools.vsctl(&["status"]).ok().says(&[&format!("{id} is down: last heartbeat ")]);
    poll_slowly("the grace to count down", || {
        tools.vsctl(&["repair", "status"]).out().find("replaced in 5 minutes")
    });

    let refused = tools.vsctl(&["node", "rm", &id, "--lost", "--yes"]);
    refused.fails(12, "VS-E1201").says(&["1 video would be lost", "Only Copy", "--accept-loss"]);
    tools
        .vsctl(&["node", "rm", &id, "--lost", "--yes", "--accept-loss"])
        .ok()
        .says(&["vsd rejoin"]);
    let damaged =
        poll_slowly("the damage to be known", || tools.ls(&["--filter", "status=damaged"]).pop());
    assert_eq!(
        (&damaged["title"], tools.ls(&["--filter", "status=ready"]).len()),
        (&"Only Copy".into(), 1)
    );
    tools.vsctl(&["status"]).ok().says(&[
        "1 damaged",
        "cannot be rebuilt: \"Only Copy\"",
        "first start nodes",
    ]);
    wait_for("the log to name it", || {
        cluster.others(at).into_iter().find(|at| cluster.node(*at).log().contains("video damaged"))
    });

    cluster.node_mut(at).set_first_start(FirstStart::Refuse);
    cluster.node_mut(at).launch();
    wait_for("the node to learn that it was removed", || {
        vs_tests::http::get(cluster.node(at).addr(), "/readyz")
            .filter(|answer| answer.status == 503)
    });
    cluster
        .tools(at)
        .vsctl(&["ls"])
        .fails(7, "VS-E0701")
        .says(&["was removed from its cluster", "vsd rejoin"]);
    cluster.terminate(at);

    // until repair has placed the video anew, garbage collection must leave the chunks alone
    tools.vsctl(&["repair", "pause"]).ok();
    cluster.node(at).vsd(&["rejoin"]).ok().says(&["is now n4"]);
    poll_slowly("the new id to be down", || {
        cluster.state("n4", other).filter(|state| state == "down")
    });
    tools.vsctl(&["node", "rm", "n4", "--yes"]).fails(6, "VS-E0601").says(&["--lost"]);
    tools
        .vsctl(&["node", "rm", "n4", "--lost", "--yes"])
        .fails(12, "VS-E1201")
        .says(&["Only Copy"]);
    cluster.restart(at);
    poll_slowly("garbage collection", || {
        (cluster.node(at).metrics()["vsd_sweep_passes_total"] >= 2.0).then_some(())
    });
    tools.vsctl(&["repair", "resume"]).ok();
    await_healthy(&tools, &[&video]);
    poll_slowly("the video to be ready", || {
        (tools.show(&video.id)["status"] == "ready").then_some(())
    });
    video.assert_reads(&tools);
}

#[test]
fn an_upload_goes_to_another_node_when_its_node_dies() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let at = (cluster.await_leader() + 1) % 3;
    let file = numbered(Clip::Short, 1, &cluster.work_dir());
    let other = cluster.tools((at + 1) % 3).clone();

    let mut command = cluster.tools(at).command("vsctl");
    let upload = program::start(
        command.args(["upload", "-q", "--title", "Moved", "--bwlimit", "64KiB/s"]).arg(&file),
        None,
    );
    let session = wait_for("bytes to arrive", || {
        other.sessions(&[]).pop().filter(|session| session["durable_bytes"] != 0)
    });
    assert_eq!(session["state"], "receiving", "every node shows the progress");

    cluster.kill(at);
    let killed = Instant::now();
    let id = upload.wait().ok().out();
    assert!(
        killed.elapsed() < Duration::from_secs(55),
        "it does not wait a minute for the dead node"
    );

    assert_eq!(
        (other.show(id.trim())["title"].as_str(), other.sessions(&[])),
        (Some("Moved"), vec![])
    );
    Video::load(&other, id.trim().to_owned(), &file).assert_downloads(&other, &[]);
}
