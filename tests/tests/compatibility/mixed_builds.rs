//! Clusters of an earlier build and this one, upgraded one node at a time and taken back: `make
//! mixed`.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::atomic::{AtomicBool, AtomicU64},
    thread,
};

use serde_json::{Value, json};
use vs_tests::{
    Cluster, Node, Output, Timing, Tools,
    line::{must, vsctl},
    load::{StopOnDrop, await_progress, repeat},
    media::{Clip, numbered},
    program,
    s3::{S3, move_to},
    secured::Library,
    sha256,
    storage::{Video, await_chunk_count, await_healthy, flip_bit, generate, is_derived, jobs},
    wait::poll_slowly,
};
use vsd_core_state::meta::table::upgrade::COMMAND_VERSION as NEWEST;

use crate::{
    media::encoding::{Gate, assert_follows_source, await_done, await_job, source_video},
    recovery::support::{add_subtitles, subtitle_words, words},
};

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn two_builds_share_a_cluster_and_new_commands_wait_for_the_last_old_node() {
    let old = programs_named_by("VS_OLD_PROGRAMS");
    let mut cluster = Cluster::start_timed_with(
        3,
        Timing::StandardElections,
        &["metadata.snapshot_entries=100"],
        |_, node| node.set_program(old.join("vsd")),
    );
    let upgrade = |cluster: &mut Cluster, at: usize| {
        cluster.terminate(at);
        cluster.node_mut(at).set_program(program::path("vsd"));
        cluster.restart(at);
        cluster.await_voters();
    };
    let old_vsctl = |cluster: &Cluster, at: usize, line: &str| {
        cluster.tools(at).shell(&format!(
            "{} -e {} {line}",
            old.join("vsctl").display(),
            cluster.node(at).addr()
        ))
    };
    let mut videos = Vec::new();
    let mut store = |cluster: &Cluster, at: usize| {
        let file = numbered(Clip::Short, videos.len() as u64, &cluster.work_dir());
        videos.push(Video::store_when_available(cluster.tools(at), &file));
    };
    store(&cluster, 0);
    upgrade(&mut cluster, 0);
    for leader in ["n2", "n1"] {
        cluster.any_node().vsctl(&["cluster", "transfer", leader]).ok();
        for at in [0, 2] {
            store(&cluster, at);
            // one build stores a sentence for this, the other a code
            old_vsctl(&cluster, at, "video edit @last --title x --if-revision 9")
                .fails(6, "VS-E0601")
                .says(&["revision 1"]);
        }
    }
    cluster.tools(0).vsctl(&["repair", "pause"]).ok();
    cluster.tools(0).vsctl(&["repair", "resume"]).ok();

    // an old node joins from the snapshot of a new one
    cluster.tools(0).vsctl(&["cluster", "snapshot"]).ok();
    let late = cluster.add_with(|_, node| node.set_program(old.join("vsd")));
    old_vsctl(&cluster, late, "job ls --all --stale").ok().says(&["repair"]);

    upgrade(&mut cluster, 1);
    cluster.tools(0).vsctl(&["status"]).ok().says(&["n3 runs an older vsd"]);
    cluster.terminate(1);
    cluster
        .node(1)
        .vsd(&["rejoin", cluster.advertised_addr(0)])
        .fails(13, "VS-E1301")
        .says(&["n3 runs an older vsd"]);
    cluster.restart(1);
    store(&cluster, 2);

    upgrade(&mut cluster, 2);
    upgrade(&mut cluster, late);
    store(&cluster, late);
    let newest_first: String = videos.iter().rev().map(|video| format!("{}\n", video.id)).collect();
    poll_slowly("the index by age", || {
        (cluster.tools(2).vsctl(&["ls", "-q"]).out() == newest_first).then_some(())
    });
    await_healthy(cluster.tools(0), &videos.iter().collect::<Vec<_>>());
    videos.iter().for_each(|video| video.assert_downloads(cluster.tools(1), &[]));
    cluster.assert_replicas_agree();

    cluster.terminate(late);
    fs::remove_dir_all(cluster.node(late).data_dir()).expect("the folder is removed");
    cluster.node_mut(late).set_program(old.join("vsd"));
    cluster
        .node(late)
        .vsd(&["serve", "--join", cluster.advertised_addr(0)])
        .fails(13, "VS-E1301")
        .says(&["upgrade it"]);
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_previous_vsctl_reads_a_derived_original_also_with_two_of_five_nodes_down() {
    let old = programs_named_by("VS_PREVIOUS_PROGRAMS").join("vsctl");
    let mut cluster = Cluster::start_timed(5, Timing::StandardElections, &[]);
    let tools = cluster.tools(0).clone();
    let videos = [(1, "replicate:3"), (2, "erasure")].map(|(number, scheme)| {
        generate(&cluster, &tools, number, 20 << 20, &["--redundancy", scheme])
    });
    await_healthy(&tools, &[&videos[0], &videos[1]]);

    let old_vsctl = |line: String| {
        let line = format!("{} -e {} {line}", old.display(), tools.endpoint());
        tools.shell(&line).ok();
    };
    let assert_downloads = |video: &Video| {
        let copy = video.path.with_extension("copy");
        old_vsctl(format!("download --force {} {}", video.id, copy.display()));
        assert_eq!(sha256(&copy), sha256(&video.path));
    };
    for video in &videos {
        assert!(is_derived(&tools.show(&video.id)));
        assert_downloads(video);
    }

    // A restart empties the caches, so that the chunks are rebuilt without the two nodes.
    cluster.kill_all(&[0, 1, 2, 3, 4]);
    cluster.restart_all(&[0, 1, 2]);
    tools.await_available();
    videos.iter().for_each(assert_downloads);
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_previous_vsctl_verifies_a_derived_original_against_the_disk() {
    let old = programs_named_by("VS_PREVIOUS_PROGRAMS").join("vsctl");
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = Video::store(tools, &numbered(Clip::Short, 1, &node.work_dir()), &[]);
    let old_vsctl = |command: &str, rest: &str| {
        tools.shell(&format!("{} -e {} {command} {} {rest}", old.display(), node.addr(), video.id))
    };
    old_vsctl("chunk verify", "").ok();

    // The download leaves the whole original in the node's cache.
    old_vsctl("download", "copy").ok();
    let chunks = tools.items(&["chunk", "ls", &video.id]);
    let recipes = chunks.iter().find(|chunk| chunk["track"] == "rest").expect("it has recipes");
    flip_bit(&node, recipes).expect("the chunk is there");
    old_vsctl("chunk verify", "").fails(8, "VS-E0801").says(&["1 missing"]);
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_previous_clients_play_and_download_a_video_in_a_tier() {
    let Some(s3) = S3::start() else { return };
    let old = programs_named_by("VS_PREVIOUS_PROGRAMS");
    let cluster = Cluster::start(3, &[]);
    let tools = cluster.tools(0);
    let video = generate(&cluster, tools, 1, 20 << 20, &[]);
    let run_old = |program: &str, args: &str| {
        tools.shell(&format!("{} -e {} {args}", old.join(program).display(), tools.endpoint())).ok()
    };
    let play = || run_old("vsplay", "@last --headless --no-clock --report -").json();
    let from_disks = play();

    s3.add_tier(tools);
    move_to(tools, &video, "cold");
    await_chunk_count(&cluster, &cluster.all(), 0);

    assert_eq!(play()["tracks"], from_disks["tracks"]);
    let _ = run_old("vsctl", "download @last copy");
    assert_eq!(sha256(&tools.home().join("copy")), sha256(&video.path));
    for command in ["ls", "show @last", "status", "df", "redundancy show", "job ls --all"] {
        let _ = run_old("vsctl", command);
    }
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn a_node_that_knows_no_chains_gets_its_replicas_all_the_same() {
    let old = programs_named_by("VS_VERSION_24_PROGRAMS").join("vsd");
    let mut cluster = Cluster::start_timed_with(3, Timing::StandardElections, &[], |_, node| {
        node.set_program(old.clone())
    });
    [0, 1].into_iter().for_each(|at| switch(&mut cluster, at, &program::path("vsd")));
    cluster.tools(0).vsctl(&["repair", "pause"]).ok();

    // The old node is the first of some chains, and the last of others.
    let video = Video::store(cluster.tools(0), &Clip::Heavy.path(), &[]);

    let chunk_bytes = |at: usize| cluster.node(at).metrics()["vsd_chunk_bytes"];
    assert_eq!([chunk_bytes(1), chunk_bytes(2)], [chunk_bytes(0); 2]);
    cluster.kill(0);
    video.assert_downloads(cluster.tools(2), &[]);
}

/// The `vsd` of the release before this one.
fn previous_vsd() -> PathBuf {
    programs_named_by("VS_PREVIOUS_PROGRAMS").join("vsd")
}

/// The folder of an earlier build.
pub(super) fn programs_named_by(variable: &str) -> PathBuf {
    std::env::var_os(variable)
        .unwrap_or_else(|| panic!("{variable} names no earlier build; run `make mixed`"))
        .into()
}

/// Restarts a node with another build.
fn switch(cluster: &mut Cluster, at: usize, vsd: &Path) {
    cluster.terminate(at);
    cluster.node_mut(at).set_program(vsd.to_owned());
    cluster.restart(at);
    cluster.await_voters();
}

/// Waits for this cluster version and these versions of the nodes, and returns the status.
#[track_caller]
fn await_versions(tools: &Tools, cluster: u32, nodes: &[u32]) -> Value {
    let nodes: Value =
        nodes.iter().zip(1..).map(|(version, nth)| (format!("n{nth}"), json!(version))).collect();
    poll_slowly(&format!("the versions {cluster} and {nodes}"), || {
        let output = tools.vsctl(&["cluster", "upgrade", "status", "-o", "json"]);
        (output.code == 0)
            .then(|| output.json())
            .filter(|status| status["cluster_version"] == cluster && status["nodes"] == nodes)
    })
}

/// Returns how the release before refuses to start on a node. This build then still has to.
#[track_caller]
fn try_to_go_back(cluster: &mut Cluster, at: usize, old: &Path) -> Output {
    poll_slowly("the node to know the version", || {
        (cluster.node(at).metrics().get("vsd_cluster_version") == Some(&f64::from(NEWEST)))
            .then_some(())
    });
    cluster.terminate(at);
    cluster.node_mut(at).set_program(old.to_owned());
    let refusal = cluster.node(at).vsd(&["serve"]);

    cluster.node_mut(at).set_program(program::path("vsd"));
    cluster.restart(at);
    refusal
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn an_upgrade_rolls_through_and_back_while_a_video_is_read_until_it_is_finished() {
    let old = previous_vsd();
    let new = program::path("vsd");
    let mut cluster = Cluster::start_timed_with(3, Timing::StandardElections, &[], |_, node| {
        node.set_program(old.clone())
    });
    let tools = cluster.any_node();
    let work_dir = cluster.work_dir();
    let store =
        |number| Video::store_when_available(&tools, &numbered(Clip::Short, number, &work_dir));
    let watched = Video::store(&tools, &numbered(Clip::Standard, 0, &work_dir), &[]);
    await_healthy(&tools, &[&watched]);
    let is_stopped = AtomicBool::new(false);
    let reads = AtomicU64::new(0);
    let mut videos = vec![watched.clone()];
    thread::scope(|scope| {
        let _stop = StopOnDrop(&is_stopped);
        let reader = [scope.spawn(repeat(&is_stopped, &reads, |_| {
            assert_eq!(tools.download(&watched.id, &work_dir.join("read")), sha256(&watched.path));
            watched.assert_plays(&tools, &[]);
        }))];
        switch(&mut cluster, 0, &new);
        let upgraded = cluster.tools(0).clone();
        assert_eq!(await_versions(&upgraded, 8, &[NEWEST, 8, 8])["raised_at"], Value::Null);
        upgraded
            .vsctl(&["cluster", "upgrade", "status"])
            .ok()
            .says(&["upgrade n2 n3", "possible until"]);
        upgraded
            .vsctl(&["cluster", "upgrade", "finish", "--yes"])
            .fails(6, "VS-E0601")
            .says(&["older vsd"]);
        // The leader's last survey may be from while n1 was down.
        let doctor = poll_slowly("a doctor that finds no failure", || {
            Some(upgraded.vsctl(&["doctor"])).filter(|output| output.code == 0)
        });
        doctor.ok().says(&["upgrade the older nodes"]);
        videos.push(store(1));

        [1, 2].into_iter().for_each(|at| switch(&mut cluster, at, &new));
        let status = await_versions(&upgraded, 8, &[NEWEST, NEWEST, NEWEST]);
        assert!(status["can_go_back"] == true && status["raised_at"].is_string(), "{status}");
        videos.push(store(2));
        // all that the new release writes, the old one must read
        for line in ["backup create b", "doctor --fix", "cluster snapshot", "rename @last Renamed"]
        {
            tools.vsctl(&line.split(' ').collect::<Vec<_>>());
        }
        await_progress(&[&reads], &reader);

        [2, 1].into_iter().for_each(|at| switch(&mut cluster, at, &old));
        assert_eq!(await_versions(&upgraded, 8, &[NEWEST, 8, 8])["raised_at"], Value::Null);
        switch(&mut cluster, 0, &old);
        videos.push(store(3));
        assert_eq!(tools.show(&videos[2].id)["title"], "Renamed");
        cluster.assert_replicas_agree();

        [0, 1, 2].into_iter().for_each(|at| switch(&mut cluster, at, &new));
        await_versions(&upgraded, 8, &[NEWEST, NEWEST, NEWEST]);
        tools.vsctl(&["cluster", "upgrade", "finish", "--yes"]).ok();
        assert_eq!(
            await_versions(&upgraded, NEWEST, &[NEWEST, NEWEST, NEWEST])["can_go_back"],
            false
        );

        // Once the log has a new command, the release before takes that for damage.
        poll_slowly("a probe", || jobs(cluster.tools(1), "probe")?.pop());
        let refusal = try_to_go_back(&mut cluster, 1, &old);
        refusal.exits(3).says(&["unknown variant"]);
        await_progress(&[&reads], &reader);
    });
    await_healthy(&tools, &videos.iter().collect::<Vec<_>>());
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    cluster.assert_replicas_agree();
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_way_back_ends_after_the_delay() {
    let old = previous_vsd();
    // Without a worker, no probe writes a new command to the log.
    let settings = ["node.roles=metadata,storage,uploader,gateway"];
    let mut cluster = Cluster::start_with(1, &settings, |_, node| node.set_program(old.clone()));
    let video = Video::store(cluster.tools(0), &numbered(Clip::Short, 1, &cluster.work_dir()), &[]);
    cluster.terminate(0);
    // for this build only: the release before refuses a key that it does not know
    let delayed = cluster.work_dir().join("delayed-vsd");
    let script = format!(
        "#!/bin/sh\nexec '{}' \"$@\" --set metadata.upgrade_delay=2s\n",
        program::path("vsd").display()
    );
    program::run_with(program::bare("install").arg("/dev/stdin").arg(&delayed), script.as_bytes())
        .ok();
    cluster.node_mut(0).set_program(delayed);
    cluster.restart(0);
    assert_eq!(await_versions(cluster.tools(0), NEWEST, &[NEWEST])["can_go_back"], false);
    try_to_go_back(&mut cluster, 0, &old)
        .fails(13, "VS-E1301")
        .says(&[&format!("the cluster needs {NEWEST}")]);
    video.assert_reads(cluster.tools(0));
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn open_jobs_make_their_renditions_before_and_after_the_upgrade_is_finished() {
    let gate = Gate::holding();
    let mut cluster =
        Cluster::start_with(1, &[&gate.setting()], |_, node| node.set_program(previous_vsd()));
    let tools = cluster.tools(0).clone();
    let upload = |seconds| {
        tools.upload(&source_video(cluster.node(0), seconds), &["--renditions", "360p"]).id
    };
    let paused = upload(12);
    let paused_job = await_job(&tools, "running");
    must(&tools, &format!("job pause {paused_job}"));
    let running = upload(13);
    await_job(&tools, "running");

    switch(&mut cluster, 0, &program::path("vsd"));
    gate.set("pass");
    await_job(&tools, "done");

    // What this build has made so far, the release before plays.
    switch(&mut cluster, 0, &previous_vsd());
    assert_follows_source(cluster.node(0), &running, "360p");

    switch(&mut cluster, 0, &program::path("vsd"));
    poll_slowly("the upgrade", || {
        (tools.vsctl(&["cluster", "upgrade", "finish", "--yes"]).code == 0).then_some(())
    });
    must(&tools, &format!("job resume {paused_job}"));
    await_done(&tools, 2);
    for id in [paused, running] {
        assert_follows_source(cluster.node(0), &id, "360p");
    }
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn version_14_shares_a_cluster_and_can_come_back_until_the_upgrade_is_finished() {
    let Some(s3) = S3::start() else { return };
    let old = programs_named_by("VS_VERSION_14_PROGRAMS").join("vsd");
    let new = program::path("vsd");
    let mut cluster = Cluster::start_timed_with(3, Timing::StandardElections, &[], |_, node| {
        node.set_program(old.clone())
    });
    let tools = &cluster.any_node();
    let video = Video::store(tools, &numbered(Clip::Short, 1, &cluster.work_dir()), &[]);

    // All that a new leader writes, the old nodes must read, and compute the same state from.
    switch(&mut cluster, 0, &new);
    await_versions(cluster.tools(0), 14, &[NEWEST, 14, 14]);

    // A leader of this version would answer only the first command of a batch.
    poll_slowly("n2 to lead", || (vsctl(tools, "cluster transfer n2").code == 0).then_some(()));
    let sent_to_follower = numbered(Clip::Short, 2, &cluster.work_dir());
    Video::store(cluster.tools(0), &sent_to_follower, &[]).assert_downloads(tools, &[]);

    poll_slowly("n1 to lead", || (vsctl(tools, "cluster transfer n1").code == 0).then_some(()));
    s3.add_tier(tools);
    move_to(tools, &video, "cold");
    for line in ["tier check --deep", "backup create b", "backup verify b"] {
        must(cluster.tools(0), line);
    }
    let _ = cluster.tools(0).upload(&video.path, &["--verify"]);
    vsctl(cluster.tools(0), "tier snapshot cold").fails(6, "VS-E0601").says(&["version 15"]);

    // Only nodes of one build can be compared.
    switch(&mut cluster, 0, &old);
    cluster.assert_replicas_agree();
    video.assert_downloads(tools, &[]);
    [0, 1, 2].into_iter().for_each(|at| switch(&mut cluster, at, &new));
    await_versions(tools, 14, &[NEWEST, NEWEST, NEWEST]);
    must(tools, "cluster upgrade finish --yes");
    await_versions(tools, NEWEST, &[NEWEST, NEWEST, NEWEST]);

    must(tools, "tier snapshot cold");
    assert_ne!(try_to_go_back(&mut cluster, 1, &old).code, 0);
    video.assert_downloads(tools, &[]);
    cluster.assert_replicas_agree();
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_vsctl_of_version_14_restores_and_continues_a_backup_with_earlier_runs() {
    let old = programs_named_by("VS_VERSION_14_PROGRAMS").join("vsctl");
    let [node, other] = [(); 2].map(|()| Node::start(&[]));
    let tools = node.tools();
    let old_vsctl = |node: &Node, line: &str| {
        tools.shell(&format!("{} -e {} {line}", old.display(), node.addr())).ok();
    };
    let video = Video::store(tools, &numbered(Clip::Short, 1, &node.work_dir()), &[]);
    add_subtitles(tools, &video.id, "First");
    must(tools, "backup create b");
    must(tools, "track rm @last s0 --yes");
    add_subtitles(tools, &video.id, "Second");
    must(tools, "backup create b");

    old_vsctl(&node, "backup verify b");
    old_vsctl(&other, "backup restore b");
    video.assert_downloads(other.tools(), &[]);
    assert_eq!(subtitle_words(other.tools(), &video.id), words(["Second"]));

    must(tools, "rename @last Renamed");
    old_vsctl(&node, "backup create b");
    must(tools, "backup create b");
    must(tools, "backup verify b");
    assert_eq!(tools.items(&["backup", "ls", "b"]).len(), 3);
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn a_limited_account_that_the_vsctl_of_version_14_saves_or_restores_comes_back_closed() {
    let old = programs_named_by("VS_VERSION_14_PROGRAMS").join("vsctl");
    let new = program::path("vsctl");
    let library = Library::start(&[]);
    let admin = library.admin();
    must(admin, "user add tom --only Kids");
    let _ = admin.upload(&numbered(Clip::Short, 1, admin.home()), &["--folder", "Films"]);

    for (number, (saves, restores)) in [(&old, &old), (&old, &new), (&new, &old)].iter().enumerate()
    {
        let backup = admin.home().join(format!("backup-{number}"));
        admin.shell(&format!("{} backup create {}", saves.display(), backup.display())).ok();
        let restored = Library::start(&[]);
        let tools = restored.admin();
        tools.shell(&format!("{} backup restore {}", restores.display(), backup.display())).ok();

        assert_eq!(tools.ls(&[]).len(), 1);
        assert_eq!(tools.ls(&["--as", "tom"]).len(), 0, "{number}");
    }
}
