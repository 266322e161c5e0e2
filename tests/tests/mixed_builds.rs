//! A cluster of the fixtures' build and this one, upgraded one node at a time: `make mixed`.

use std::{fs, path::PathBuf};

use vs_tests::{
    Cluster,
    media::{Clip, numbered},
    program,
    storage::{Video, await_healthy},
    wait::poll_slowly,
};

#[test]
fn two_builds_share_a_cluster_and_new_commands_wait_for_the_last_old_node() {
    let Some(old) = std::env::var_os("VS_OLD_PROGRAMS").map(PathBuf::from) else {
        return eprintln!("skipped: VS_OLD_PROGRAMS names no earlier build; `make mixed` makes one");
    };
    let mut cluster =
        Cluster::start_with(3, &["metadata.snapshot_entries=100"], |_, node| node.set_program(old.join("vsd")));
    let upgrade = |cluster: &mut Cluster, at: usize| {
        cluster.terminate(at);
        cluster.node_mut(at).set_program(program::path("vsd"));
        cluster.restart(at);
        cluster.await_voters();
    };
    let old_vsctl = |cluster: &Cluster, at: usize, line: &str| {
        cluster.tools(at).shell(&format!("{} -e {} {line}", old.join("vsctl").display(), cluster.node(at).addr()))
    };
    let mut videos = Vec::new();
    let mut store = |cluster: &Cluster, at: usize| {
        let file = numbered(Clip::Short, videos.len() as u64, &cluster.work_dir());
        videos.push(Video::store_when_available(cluster.tools(at), &file));
    };
    store(&cluster, 0);
    upgrade(&mut cluster, 0);
    for leader in ["n2", "n1"] {
        let _ = cluster.any_node().vsctl(&["cluster", "transfer", leader]).ok();
        for at in [0, 2] {
            store(&cluster, at);
            // one build stores a sentence for this, the other a code
            old_vsctl(&cluster, at, "video edit @last --title x --if-revision 9")
                .fails(6, "VS-E0601")
                .says(&["revision 1"]);
        }
    }
    let _ = cluster.tools(0).vsctl(&["repair", "pause"]).ok();
    let _ = cluster.tools(0).vsctl(&["repair", "resume"]).ok();

    // an old node joins from the snapshot of a new one
    let _ = cluster.tools(0).vsctl(&["cluster", "snapshot"]).ok();
    let late = cluster.add_with(|_, node| node.set_program(old.join("vsd")));
    old_vsctl(&cluster, late, "job ls --all --stale").ok().says(&["repair"]);

    upgrade(&mut cluster, 1);
    cluster.tools(0).vsctl(&["status"]).ok().says(&["n3 runs an older vsd"]);
    cluster.terminate(1);
    cluster.node(1).vsd(&["rejoin", cluster.advertised_addr(0)]).fails(13, "VS-E1301").says(&["n3 runs an older vsd"]);
    cluster.restart(1);
    store(&cluster, 2);

    upgrade(&mut cluster, 2);
    upgrade(&mut cluster, late);
    store(&cluster, late);
    let newest_first: String = videos.iter().rev().map(|video| format!("{}\n", video.id)).collect();
    poll_slowly("the index by age", || (cluster.tools(2).vsctl(&["ls", "-q"]).out() == newest_first).then_some(()));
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
