//! The programs of the previous release together with this build's: `make mixed`.

use std::{
    path::{Path, PathBuf},
    sync::atomic::{AtomicBool, AtomicU64},
    thread,
};

use serde_json::{Value, json};
use vs_core::version::{COMMAND_VERSION as NEW, PREVIOUS_VERSION as OLD};
use vs_tests::{
    Cluster, Node, Output, Timing, Tools,
    line::{must, vsctl},
    load::{StopOnDrop, await_progress, repeat},
    media::{Clip, numbered},
    program, sha256,
    storage::{Video, await_healthy},
    wait::poll_slowly,
};

/// A program of the previous release.
fn previous(name: &str) -> PathBuf {
    let folder = std::env::var_os("VS_PREVIOUS_PROGRAMS");
    Path::new(&folder.expect("VS_PREVIOUS_PROGRAMS is not set; run `make mixed`")).join(name)
}

fn previous_vsctl(node: &Node, line: &str) -> Output {
    node.tools().shell(&format!("{} -e {} {line}", previous("vsctl").display(), node.addr()))
}

fn start_previous(nodes: usize) -> Cluster {
    Cluster::start_timed_with(nodes, Timing::StandardElections, &[], |_, node| {
        node.set_program(previous("vsd"));
    })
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

/// Asserts that each key of the earlier JSON is in the later one, with a value of the same type.
#[track_caller]
fn assert_keeps_keys(earlier: &Value, later: &Value, path: &str) {
    match (earlier, later) {
        (Value::Object(earlier), Value::Object(later)) => {
            for (key, value) in earlier {
                let kept = later.get(key).unwrap_or_else(|| panic!("{path}.{key} is missing"));
                assert_keeps_keys(value, kept, &format!("{path}.{key}"));
            }
        }
        (Value::Array(earlier), Value::Array(later)) => {
            earlier.iter().zip(later).for_each(|(old, new)| assert_keeps_keys(old, new, path));
        }
        (Value::Null, _) | (_, Value::Null) => {}
        _ => assert_eq!(std::mem::discriminant(earlier), std::mem::discriminant(later), "{path}"),
    }
}

#[test]
#[ignore = "needs the previous release; run by `make mixed`"]
fn an_upgrade_rolls_through_a_cluster_while_a_video_plays() {
    let (old, new) = (previous("vsd"), program::path("vsd"));
    let mut cluster = start_previous(3);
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
        await_versions(&upgraded, OLD, &[NEW, OLD, OLD]);
        vsctl(&upgraded, "status").ok().says(&["n2 runs an older vsd"]);
        vsctl(&upgraded, "cluster upgrade finish --yes").fails(6, "VS-E0601").says(&["n2, n3"]);
        vsctl(cluster.tools(2), "cluster upgrade finish --yes").fails(6, "VS-E0601");

        // Each build leads the other, and reads all that the other writes.
        for (number, leader) in [(1, "n1"), (2, "n2")] {
            let transfer = format!("cluster transfer {leader}");
            poll_slowly("the new leader", || (vsctl(&tools, &transfer).code == 0).then_some(()));
            videos.push(store(number));
            must(&upgraded, &format!("rename @last Renamed{number}"));
        }
        await_progress(&[&reads], &reader);

        // Until the last node is upgraded, any can go back.
        switch(&mut cluster, 0, &old);
        cluster.assert_replicas_agree();
        videos.push(store(3));

        for at in 0..3 {
            switch(&mut cluster, at, &new);
            await_progress(&[&reads], &reader);
        }
        assert_eq!(await_versions(&upgraded, NEW, &[NEW; 3])["can_go_back"], false);
        videos.push(store(4));
        await_progress(&[&reads], &reader);
    });

    await_healthy(&tools, &videos.iter().collect::<Vec<_>>());
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    cluster.assert_replicas_agree();
}

#[test]
#[ignore = "needs the previous release; run by `make mixed`"]
fn a_node_that_was_skipped_does_not_start_until_it_is_upgraded() {
    let mut cluster = start_previous(3);
    let tools = cluster.tools(0).clone();
    let video = Video::store(&tools, &numbered(Clip::Short, 1, &cluster.work_dir()), &[]);
    [0, 1].into_iter().for_each(|at| switch(&mut cluster, at, &program::path("vsd")));
    cluster.kill(2);
    poll_slowly("the upgrade", || {
        (vsctl(&tools, "cluster upgrade finish --yes").code == 0).then_some(())
    });

    cluster.node(2).vsd(&["serve"]).fails(13, "VS-E1301");

    cluster.node_mut(2).set_program(program::path("vsd"));
    cluster.restart(2);
    await_versions(&tools, NEW, &[NEW; 3]);
    video.assert_downloads(cluster.tools(2), &[]);
    cluster.assert_replicas_agree();
}

#[test]
#[ignore = "needs the previous release; run by `make mixed`"]
fn the_previous_release_comes_back_with_the_snapshot_from_before_the_upgrade() {
    let mut cluster = start_previous(1);
    let video = Video::store(cluster.tools(0), &numbered(Clip::Short, 1, &cluster.work_dir()), &[]);
    switch(&mut cluster, 0, &program::path("vsd"));
    await_versions(cluster.tools(0), NEW, &[NEW]);
    cluster.terminate(0);
    cluster.node_mut(0).set_program(previous("vsd"));
    let node = cluster.node(0);
    node.vsd(&["serve"]).fails(13, "VS-E1301").says(&["reinstall the newer release"]);

    // These are the steps of the guide.
    let aside = node.work_dir().join("upgraded");
    std::fs::rename(node.data_dir(), &aside).expect("the folder is renamed");
    std::fs::create_dir(node.data_dir()).expect("the folder is made");
    std::fs::rename(aside.join("chunks"), node.data_dir().join("chunks")).expect("it is moved");
    let snapshot = aside.join(format!("before-upgrade-{OLD}.snapshot"));
    let snapshot = snapshot.to_str().expect("the path is UTF-8");
    let load = ["snapshot", "load", snapshot, "--accept-loss", "--data-dir"];
    program::run(program::bare(previous("vsd")).args(load).arg(node.data_dir())).ok();

    cluster.restart(0);
    await_versions(cluster.tools(0), OLD, &[OLD]);
    video.assert_downloads(cluster.tools(0), &[]);
}

#[test]
#[ignore = "needs the previous release; run by `make mixed`"]
fn scripts_find_the_json_keys_of_the_previous_release() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let _ = Video::store(tools, &numbered(Clip::Short, 1, &node.work_dir()), &["--title", "Lake"]);
    must(tools, "playlist create Best Lake");

    let queries = [
        "ls",
        "show Lake",
        "search Lake",
        "playlist show Best",
        "status",
        "node ls",
        "cluster status",
        "cluster upgrade status",
        "df",
        "settings ls",
    ];
    for query in queries {
        let line = format!("{query} -o json");
        let earlier = previous_vsctl(&node, &line).ok().json();
        assert_keeps_keys(&earlier, &vsctl(tools, &line).ok().json(), query);
    }
}

#[test]
#[ignore = "needs the previous release; run by `make mixed`"]
fn the_previous_vsctl_neither_saves_nor_restores() {
    let [node, empty] = [(); 2].map(|()| Node::start(&[]));
    let _ = Video::store(node.tools(), &numbered(Clip::Short, 1, &node.work_dir()), &[]);
    let backup = node.work_dir().join("backup");
    must(node.tools(), &format!("backup create {}", backup.display()));
    let files = || node.tools().shell(&format!("ls -lR --full-time {}/*", backup.display())).ok();
    let saved = files().out();

    previous_vsctl(&node, &format!("backup create {}", backup.display()))
        .fails(6, "VS-E0601")
        .says(&["upgrade this client"]);
    previous_vsctl(&empty, &format!("backup restore {}", backup.display()))
        .fails(6, "VS-E0601")
        .says(&["upgrade this client"]);

    assert_eq!(files().out(), saved);
    assert!(empty.tools().ls(&[]).is_empty());
}

#[test]
#[ignore = "needs the previous release; run by `make mixed`"]
fn an_uploaded_folder_keeps_its_paths_through_the_upgrade() {
    let mut cluster = start_previous(2);
    let tools = &cluster.tools(0).clone();
    let upload = |tools: &Tools, draft: u64| {
        let clip = numbered(Clip::Tiny, draft, tools.home());
        tools
            .shell(&format!(
                "mkdir -p work && mv {} work/a.mp4 && echo {draft} >work/a.xml",
                clip.display()
            ))
            .ok();
        must(tools, "upload -r work --folder Work");
        must(tools, "verify work --copies 1");
    };
    let download =
        |to: &str| must(tools, &format!("download --folder Work --to {to} --as-uploaded"));

    upload(tools, 1);
    switch(&mut cluster, 0, &program::path("vsd"));
    await_versions(tools, OLD, &[NEW, OLD]);
    upload(tools, 2);
    download("before");
    assert_eq!(tools.shell("LC_ALL=C ls before").out(), "a (2).mp4\na (2).xml\na.mp4\na.xml\n");

    switch(&mut cluster, 1, &program::path("vsd"));
    await_versions(tools, NEW, &[NEW, NEW]);
    download("after");
    tools.shell("diff -r before after").ok();

    upload(tools, 3);
    download("after");
    tools.shell("cp work/* before && diff -r before after").ok();
}
