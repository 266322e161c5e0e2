//! How the cluster version of a stored library rises: by a migration to that of the previous release, and then to this one.

use std::{fs, os::unix::fs::PermissionsExt, time::Instant};

use serde_json::{Value, json};
use vs_core::version::{COMMAND_VERSION, PREVIOUS_VERSION};
use vs_tests::{
    Node, Tools,
    claim::Claim,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program::vsd,
    storage::{Video, is_derived, jobs},
    wait::poll_slowly,
};

use super::stored_data::{
    ADDRESSES, assert_reads, assert_shows, assert_stops_clean, fixture, nodes, start, start_alone,
    unpack, videos,
};

/// The fixture of the previous release.
const PREVIOUS: &str = "0a50e36";

/// The cluster version, and whether there is a way back.
fn version(tools: &Tools) -> Value {
    let status = vsctl(tools, "cluster upgrade status -o json").ok().json();
    json!([status["cluster_version"], status["can_go_back"]])
}

#[track_caller]
fn await_current(tools: &Tools) {
    poll_slowly("the version to rise", || {
        (version(tools) == json!([COMMAND_VERSION, false])).then_some(())
    });
}

#[test]
fn a_new_library_has_the_current_version_and_no_snapshot() {
    let node = Node::start(&[]);

    assert_eq!(version(node.tools()), json!([COMMAND_VERSION, false]));
    let names = fs::read_dir(node.data_dir()).expect("the folder is readable").flatten();
    assert!(
        !names.map(|entry| entry.path()).any(|path| path.extension() == Some("snapshot".as_ref()))
    );
}

#[test]
fn the_version_rises_by_itself_after_a_snapshot_that_can_be_loaded() {
    let (stored, expected) = unpack(&fixture(PREVIOUS), "one-node");
    let cluster = start_alone(&stored, &[]);
    await_current(cluster.tools(0));

    let name = format!("before-upgrade-{PREVIOUS_VERSION}.snapshot");
    let snapshot = cluster.node(0).data_dir().join(name);
    let mode = fs::metadata(&snapshot).expect("it was saved").permissions().mode();
    assert_eq!(mode & 0o777, 0o600, "it has the hashes of passwords");

    let (empty, _) = unpack(&fixture(PREVIOUS), "one-node");
    fs::remove_dir_all(empty.path().join("n1")).expect("the folder is removed");
    let file = snapshot.to_str().expect("the path is UTF-8");
    vsd(&["snapshot", "load", file], &empty.path().join("n1")).ok();
    let loaded = start_alone(&empty, &["metadata.upgrade_delay=7d"]);
    assert_eq!(version(loaded.tools(0)), json!([PREVIOUS_VERSION, true]));
    assert_eq!(loaded.tools(0).ls(&[]).len(), videos(&expected, "ready").len());
}

#[test]
fn a_delay_holds_the_version_until_the_upgrade_is_finished() {
    let (stored, _) = unpack(&fixture(PREVIOUS), "one-node");
    let mut cluster = start_alone(&stored, &["metadata.upgrade_delay=7d"]);
    let tools = cluster.tools(0).clone();
    Video::store(&tools, &numbered(Clip::Short, 1, &cluster.work_dir()), &[]).assert_reads(&tools);
    vsctl(&tools, "backup create b").ok().says(&["added"]);
    cluster.kill(0);
    cluster.restart(0);

    vsctl(&tools, "cluster upgrade status")
        .ok()
        .says(&["possible until", "vsctl cluster upgrade finish"]);
    vsctl(&tools, "status").ok().says(&["the upgrade is not finished"]);
    vsctl(&tools, "cluster upgrade finish").fails(12, "VS-E1201").says(&["prevents rollback"]);
    must(&tools, "cluster upgrade finish --dry-run");
    assert_eq!(version(&tools), json!([PREVIOUS_VERSION, true]));

    vsctl(&tools, "cluster upgrade finish --yes")
        .ok()
        .says(&["only by the snapshot", "the upgrade is complete"]);
    assert_eq!(version(&tools), json!([COMMAND_VERSION, false]));
}

#[test]
fn the_version_rises_after_the_delay() {
    let (stored, _) = unpack(&fixture(PREVIOUS), "one-node");
    let began = Instant::now();

    let cluster = start_alone(&stored, &["metadata.upgrade_delay=3s"]);
    await_current(cluster.tools(0));

    assert!(began.elapsed().as_secs() >= 3);
}

#[test]
fn dead_nodes_hold_the_version_back_until_finish_goes_on_without_them() {
    let _claim = Claim::wait_for(ADDRESSES);
    let (stored, expected) = unpack(&fixture("9707cab-half-upgraded"), "five-nodes");
    let Some(mut nodes) = nodes(&stored, &expected) else { return };

    // The migration needs only a quorum.
    let tools = start(&mut nodes[..3]);
    assert_eq!(version(&tools), json!([PREVIOUS_VERSION, true]));
    poll_slowly("the leader to miss both nodes", || {
        let status = vsctl(&tools, "cluster upgrade status -o json").ok().json();
        (status["skippable_nodes"] == json!(["n4", "n5"])).then_some(())
    });
    vsctl(&tools, "status").ok().says(&["n4 runs an older vsd", "vsctl cluster upgrade finish"]);

    vsctl(&tools, "cluster upgrade finish").fails(12, "VS-E1201").says(&["locks out n4, n5"]);
    must(&tools, "cluster upgrade finish --yes");
    assert_eq!(version(&tools), json!([COMMAND_VERSION, false]));

    // With this build they come back.
    let returned = start(&mut nodes[3..]);
    assert_shows(&returned, &expected);
    must(&returned, "cluster verify");
}

#[test]
fn a_migrated_library_shrinks_only_once_its_job_is_resumed() {
    let (stored, expected) = unpack(&fixture("e94d0a2"), "one-node");
    let mut cluster = start_alone(&stored, &[]);
    let tools = cluster.tools(0).clone();
    let has_derived_original = || {
        let mut ready = videos(&expected, "ready").into_iter();
        ready.any(|video| is_derived(&tools.show(text(&video["shown"]["id"]))))
    };

    // The job counts what it has to do in its first turn, and would then begin.
    let job = poll_slowly("the job's first turn", || {
        jobs(&tools, "shrink")?.into_iter().find(|job| job["bytes_total"] != 0)
    });
    let new = Video::store(&tools, &numbered(Clip::Short, 1, &cluster.work_dir()), &[]);
    must(&tools, &format!("video purge {} --yes", new.id));
    assert_eq!(job["state"], "paused");
    assert!(!has_derived_original());

    must(&tools, &format!("job resume {}", text(&job["id"])));
    poll_slowly("the library to shrink", || {
        jobs(&tools, "shrink")?.into_iter().find(|job| job["state"] == "done")
    });
    assert!(has_derived_original());
    assert_shows(&tools, &expected);
    assert_reads(&tools, &expected, &cluster.work_dir());
    assert_stops_clean(cluster.node_mut(0));
}
