//! Single nodes from before the metadata journal and with its first format, as
//! `tests/fixtures/make-lone-node.sh` has saved them.

use vs_tests::{
    Cluster, Tools,
    line::text,
    program::vsd,
    saved_node,
    system_disk::{start_by_hint, wipe},
};

use crate::recovery::support::doctor_check;

fn assert_has_its_video(tools: &Tools) {
    let sha256 = tools.download("Evening", &tools.home().join("back.mp4"));
    assert_eq!(sha256, text(&tools.show("Evening")["sha256"]));
}

#[test]
fn a_node_of_version_23_gets_a_journal() {
    let mut cluster = saved_node::start("lone-node-04c78d0.tar.gz");
    let node = cluster.node_mut(0);
    node.await_metric("vsd_journal_copies", |copies| copies == 1.0);
    assert_eq!(doctor_check(node.tools(), "chunk-file-modes")["status"], "ok");

    node.kill();
    wipe(node);
    assert!(start_by_hint(node).is_some());

    assert_has_its_video(node.tools());
}

#[test]
fn a_stored_journal_is_recovered() {
    let cluster = Cluster::start_with(1, &[], |_, node| {
        saved_node::unpack("journal-v1.tar.gz", node);
        wipe(node);
        vsd(&["recover", "--from-disks", "--yes"], &node.data_dir()).ok();
    });

    assert_has_its_video(cluster.tools(0));
}
