//! Recovery when most nodes are lost for good: by one node that continues alone, and from a saved
//! metadata snapshot.

use std::{fs, path::Path};

use nix::sys::signal::Signal;
use vs_tests::{
    Cluster, FirstStart, Node, Output, Timing,
    media::{Clip, numbered},
    program::{self, vsd},
    sha256,
    storage::data_chunks,
    wait::wait_for,
};

fn recover(node: &Node, flags: &[&str]) -> Output {
    vsd(&[&["recover", "--force-new-cluster"], flags].concat(), &node.data_dir())
}

/// The number of chunks on each node that is up.
fn chunks_held(cluster: &Cluster, at: usize) -> Vec<u64> {
    let output = cluster.tools(at).vsctl(&["node", "ls", "-o", "json"]).ok().json();
    let nodes = output["items"].as_array().expect("items are a list");
    nodes
        .iter()
        .filter(|node| node["state"] == "up")
        .filter_map(|node| node["chunks"].as_u64())
        .collect()
}

/// Starts a node that joins by another one.
fn rejoin(cluster: &mut Cluster, at: usize, by: usize) {
    let join = FirstStart::Join(cluster.advertised_addr(by).to_owned());
    cluster.node_mut(at).set_first_start(join);
    cluster.restart(at);
}

fn list_folder(folder: &Path) -> Vec<String> {
    let names = fs::read_dir(folder)
        .expect("the folder is readable")
        .map(|entry| entry.expect("the entry is readable").file_name());
    let mut names: Vec<_> = names.map(|name| name.to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

#[test]
fn one_of_three_nodes_continues_alone_and_the_others_rejoin_with_their_chunks() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let file = numbered(Clip::Standard, 1, &cluster.work_dir());
    let hash = sha256(&file);
    let copy = cluster.work_dir().join("copy.mp4");
    let id = cluster.tools(0).upload(&file, &["--title", "Before"]).id;
    let chunks = data_chunks(&cluster.tools(0).show(&id));
    wait_for("three replicas", || (chunks_held(&cluster, 0) == [chunks; 3]).then_some(()));

    // recovery is refused while there can be a quorum
    let refused = recover(cluster.node(2), &["--yes"]);
    refused.fails(6, "VS-E0601");
    assert!(refused.err.contains("in use"), "{refused}");
    let _ = cluster.terminate(2);
    for (voters, killed) in [("3 of 3 voters (need 2)", 0), ("2 of 3 voters (need 2)", 1)] {
        for flags in [["--yes"], ["--dry-run"]] {
            let refused = recover(cluster.node(2), &flags);
            refused.fails(6, "VS-E0601");
            assert!(refused.err.contains(voters) && refused.err.contains("n1 "), "{refused}");
        }
        cluster.kill(killed);
    }

    // without confirmation nothing changes
    let output = vsd(&["recover"], &cluster.node(2).data_dir());
    output.fails(2, "VS-E0201");
    let plan = recover(cluster.node(2), &["--dry-run"]).ok();
    let parts = ["incarnation 1", "1 reachable", "2 needed", "last entry", "lost:", "--join"];
    assert!(parts.iter().all(|part| plan.out().contains(part)), "{plan}");
    recover(cluster.node(2), &[]).fails(12, "VS-E1201");
    assert_eq!(
        recover(cluster.node(2), &["--dry-run"]).ok().out().lines().next(),
        plan.out().lines().next()
    );

    let recovered = recover(cluster.node(2), &["--yes"]).ok();
    assert!(
        recovered.out().contains("incarnation 1") && recovered.err.contains("--join"),
        "{recovered}"
    );
    cluster.restart(2);
    assert_eq!(cluster.tools(2).download(&id, &copy), hash);
    cluster.tools(2).vsctl(&["video", "edit", &id, "--title", "After"]).ok();
    // the node is a quorum by itself now, so there is nothing to recover
    assert_eq!(cluster.terminate(2), 143);
    recover(cluster.node(2), &["--yes"]).fails(6, "VS-E0601");
    cluster.restart(2);

    // a node that is started without --join is refused, and its log has the command to use
    cluster.node_mut(0).launch();
    let command = format!(
        " --join {} --data-dir {}`",
        cluster.advertised_addr(2),
        cluster.node(0).data_dir().display()
    );
    wait_for("the command in its log", || cluster.node(0).log().contains(&command).then_some(()));
    cluster.kill(0);
    assert!(
        !list_folder(&cluster.node(0).data_dir()).iter().any(|name| name.starts_with("meta.")),
        "its metadata is not moved"
    );

    for at in [0, 1] {
        rejoin(&mut cluster, at, 2);
        assert!(
            list_folder(&cluster.node(at).data_dir()).contains(&"meta.incarnation-0".to_owned())
        );
    }
    cluster.await_voters();
    wait_for("three replicas again", || (chunks_held(&cluster, 0) == [chunks; 3]).then_some(()));
    assert_eq!(cluster.tools(1).show(&id)["title"], "After");
    cluster.kill(2);
    let _ = cluster.await_leader_among(&[0, 1]);
    assert_eq!(
        cluster.tools(0).download(&id, &copy),
        hash,
        "without the node that continued alone"
    );
    cluster.restart(2);
    cluster.await_voters();
    let second = numbered(Clip::Standard, 2, &cluster.work_dir());
    let id = cluster.tools(1).upload(&second, &[]).id;
    assert_eq!(cluster.tools(0).download(&id, &copy), sha256(&second));
    cluster.assert_replicas_agree();
}

#[test]
fn lost_metadata_is_restored_from_a_saved_snapshot() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let file = numbered(Clip::Standard, 1, &cluster.work_dir());
    let hash = sha256(&file);
    let copy = cluster.work_dir().join("copy.mp4");
    let id = cluster.tools(0).upload(&file, &[]).id;
    let chunks = data_chunks(&cluster.tools(0).show(&id));
    wait_for("three replicas", || (chunks_held(&cluster, 0) == [chunks; 3]).then_some(()));

    let file = cluster.work_dir().join("saved");
    let path = file.to_str().expect("the path is UTF-8");
    let save = |node: &Node| vsd(&["snapshot", "save", path, "--json"], &node.data_dir());
    save(cluster.node(2)).fails(6, "VS-E0601");
    let _ = cluster.terminate(2);
    let saved = save(cluster.node(2)).ok().json();
    assert_eq!(
        (&saved["videos"], &saved["nodes"], &saved["incarnation"]),
        (&1.into(), &3.into(), &0.into()),
        "{saved}"
    );
    save(cluster.node(2)).fails(6, "VS-E0601");
    let info = |path: &str| {
        program::run(program::bare(program::path("vsd")).args(["snapshot", "info", path, "--json"]))
    };
    assert_eq!(info(path).ok().json(), saved);
    assert!(
        list_folder(&cluster.work_dir()).iter().all(|name| !name.contains("partial")),
        "no partial file remains"
    );

    let bad = cluster.work_dir().join("bad");
    let mut bytes = fs::read(&file).expect("the file is readable");
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    fs::write(&bad, bytes).expect("the file is written");
    let bad = bad.to_str().expect("the path is UTF-8");
    info(bad).fails(8, "VS-E0801");
    info("/dev/null").fails(8, "VS-E0801");
    let empty = cluster.work_dir().join("empty");
    vsd(&["snapshot", "load", bad], &empty).fails(8, "VS-E0801");
    assert!(!empty.exists(), "a damaged file creates no data directory");

    // two nodes lose their metadata, the third one everything
    for at in [0, 1] {
        cluster.kill(at);
        fs::remove_dir_all(cluster.node(at).data_dir().join("meta"))
            .expect("the folder is removed");
    }
    vsd(&["snapshot", "load", path], &cluster.node(2).data_dir()).fails(3, "VS-E0302");
    fs::remove_dir_all(cluster.node(2).data_dir()).expect("the folder is removed");
    let plan = vsd(&["snapshot", "load", path, "--dry-run"], &cluster.node(2).data_dir()).ok();
    assert!(plan.out().starts_with("plan: ") && !cluster.node(2).data_dir().exists(), "{plan}");
    let loaded = vsd(&["snapshot", "load", path], &cluster.node(2).data_dir()).ok();
    assert!(
        loaded.out().contains("incarnation 1") && loaded.out().starts_with("n1r1 "),
        "it is a new node: {loaded}"
    );
    loaded.says(&["--join HOST:PORT", "--token-file"]);
    assert!(!loaded.err.contains("127.0.0.1:7400"), "the node may have another address: {loaded}");
    cluster.restart(2);
    assert_eq!(cluster.tools(2).show(&id)["id"], id.as_str());
    for name in ["n1r1", "n281474976710656"] {
        cluster.tools(2).vsctl(&["node", "show", name]).ok().says(&["n1r1"]);
    }
    for at in [0, 1] {
        rejoin(&mut cluster, at, 2);
    }
    cluster.await_voters();
    // a new leader reports no node as down for ten seconds
    wait_for("n3 to be down", || {
        let nodes = cluster.list_nodes(2)?;
        nodes.iter().any(|node| node["id"] == "n3" && node["state"] == "down").then_some(())
    });
    assert_eq!(cluster.tools(2).download(&id, &copy), hash, "from the chunks of the other nodes");
    assert_eq!(cluster.node_mut(2).stop(Signal::SIGTERM), 143);
}
