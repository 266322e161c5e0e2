//! Single nodes from before the metadata journal and with its first format, as
//! `tests/fixtures/make-lone-node.sh` has saved them.

use vs_tests::{
    Cluster, Tools,
    line::text,
    program::{self, vsd},
    system_disk::{start_by_hint, wipe},
};

use super::{mixed_builds::programs_named_by, saved_node};
use crate::recovery::support::{doctor_check, store};

fn assert_has_its_video(tools: &Tools) {
    let sha256 = tools.download("Evening", &tools.home().join("back.mp4"));
    assert_eq!(sha256, text(&tools.show("Evening")["sha256"]));
}

#[test]
fn a_node_of_version_23_gets_a_journal_before_its_version_rises() {
    let mut cluster = saved_node::start("lone-node-04c78d0.tar.gz");
    let node = cluster.node_mut(0);
    node.await_metric("vsd_journal_copies", |copies| copies == 1.0);
    assert_eq!(doctor_check(node.tools(), "chunk-file-modes")["status"], "ok");

    node.kill();
    wipe(node);
    assert!(start_by_hint(node).is_some());

    assert_has_its_video(node.tools());
    let version = node.tools().vsctl(&["cluster", "upgrade", "status", "-o", "json"]).ok().json();
    assert_eq!(version["cluster_version"], 23);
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

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_journal_catches_up_with_what_an_earlier_release_has_stored() {
    let old = programs_named_by("VS_VERSION_23_PROGRAMS").join("vsd");
    let mut cluster = Cluster::start_with(1, &[], |_, node| node.set_program(old.clone()));
    let mut videos = vec![store(cluster.tools(0), 0)];

    for build in [program::path("vsd"), old, program::path("vsd")] {
        cluster.terminate(0);
        cluster.node_mut(0).set_program(build);
        cluster.restart(0);
        videos.push(store(cluster.tools(0), videos.len() as u64));
    }

    let node = cluster.node_mut(0);
    node.kill();
    wipe(node);
    assert!(start_by_hint(node).is_some());
    videos.iter().for_each(|video| video.assert_downloads(node.tools(), &[]));
}
