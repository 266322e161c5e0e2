//! A data directory that was copied, as when a virtual machine is cloned.

use nix::sys::signal::Signal;
use vs_tests::{
    Cluster, Node,
    claim::free_port,
    media::Clip,
    program::{bare, run},
    storage::Video,
    wait::poll_slowly,
};

/// Returns a node with a copy of a stopped node's data directory, and another address.
fn clone_of(node: &Node) -> Node {
    let copy = Node::at(node.work_dir().join("clone"), &format!("127.0.0.1:{}", free_port()));
    run(bare("cp").arg("--archive").arg(node.data_dir()).arg(copy.data_dir())).ok();
    copy
}

#[track_caller]
fn assert_refused(node: &mut Node, running_at: &str) {
    let printed = node.try_restart().expect_err("it must not start");
    for expected in ["is running elsewhere", running_at, "node add"] {
        assert!(printed.contains(expected), "{expected}: {printed}");
    }
}

#[test]
fn a_copy_of_a_member_runs_only_in_its_stead() {
    let mut cluster = Cluster::start(3, &[]);
    let video = Video::store(&cluster.any_node(), &Clip::Tiny.path(), &[]);
    cluster.terminate(2);
    let mut copy = clone_of(cluster.node(2));
    cluster.restart(2);

    assert_refused(&mut copy, cluster.advertised_addr(2));
    assert!(cluster.id(2, 0).is_some(), "the node keeps its address");

    // A node that has moved is the one that may run.
    cluster.terminate(2);
    copy.restart();
    poll_slowly("the new address", || {
        cluster.list_nodes(0)?.into_iter().find(|node| node["addr"] == copy.addr())
    });
    video.assert_downloads(copy.tools(), &[]);
    assert_refused(cluster.node_mut(2), copy.addr());
}

#[test]
fn a_copy_of_the_only_node_is_refused_while_it_runs() {
    let mut node = Node::start(&[]);
    node.stop(Signal::SIGTERM);
    let mut copy = clone_of(&node);
    node.restart();

    assert_refused(&mut copy, node.addr());

    node.stop(Signal::SIGTERM);
    copy.restart();
}
