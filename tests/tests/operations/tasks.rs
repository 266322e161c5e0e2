//! Each background task of a node is made to panic.

use std::{collections::BTreeSet, fs, path::PathBuf};

use nix::sys::signal::Signal;
use vs_tests::{
    Node,
    line::{must, vsctl},
    wait::{poll_slowly, wait_for},
};

use crate::recovery::support::{doctor_check, store};

/// The tasks whose failure stops the node.
const VITAL: [&str; 7] = [
    "disk-changes",
    "heartbeats",
    "journal",
    "port",
    "raft-elections",
    "raft-proposals",
    "raft-reads",
];

/// Starts a node, and returns the folder in which a file makes the task of that name panic.
fn start_node() -> (Node, PathBuf) {
    let mut node = Node::start(&["log.level=debug"]);
    let panics = node.work_dir().join("panics");
    fs::create_dir(&panics).expect("the folder is created");

    node.stop(Signal::SIGTERM);
    node.run_by(&["env", &format!("VS_TEST_PANICS={}", panics.display())]);
    node.restart();
    (node, panics)
}

/// The tasks of which the log says this.
fn tasks_that(node: &Node, event: &str) -> BTreeSet<String> {
    let log = node.log();
    let lines =
        log.lines().filter(|line| line.contains("a background task") && line.contains(event));
    let names = lines.filter_map(|line| line.split_once("task=")?.1.split_whitespace().next());
    names.map(|name| name.trim_matches('"').to_owned()).collect()
}

#[test]
fn a_task_that_panics_is_restarted_and_reported() {
    let (mut node, panics) = start_node();
    let before = store(node.tools(), 1);
    assert_eq!(doctor_check(node.tools(), "tasks")["status"], "ok");

    must(node.tools(), &format!("backup schedule {}/backup", node.tools().home().display()));
    wait_for("the task of the backup", || {
        tasks_that(&node, "has started").contains("backup").then_some(())
    });

    let mut tasks = tasks_that(&node, "has started");
    let disabled = tasks_that(&node, "Disabled");
    assert_eq!(tasks_that(&node, "unexpectedly"), BTreeSet::new());
    tasks.retain(|task| !VITAL.contains(&task.as_str()) && !disabled.contains(task));
    assert!(tasks.len() > 30, "{tasks:?}");

    // The backup comes first, since the task that starts it is among the others.
    let (backup, others): (Vec<_>, Vec<_>) = tasks.iter().partition(|task| *task == "backup");
    for group in [backup, others] {
        for task in &group {
            fs::write(panics.join(task), "").expect("the file is written");
        }
        poll_slowly("every task to be reported", || {
            let status = vsctl(node.tools(), "status").out();
            let is_reported = |task| status.contains(&format!("task {task} on n1 keeps failing"));
            group.iter().all(is_reported).then_some(())
        });
    }
    assert_eq!(doctor_check(node.tools(), "tasks")["status"], "failed");

    fs::remove_dir_all(&panics).expect("the folder is removed");
    node.assert_alive();
    before.assert_downloads(node.tools(), &[]);
    store(node.tools(), 2).assert_downloads(node.tools(), &[]);
}

#[test]
fn the_panic_of_a_vital_task_stops_the_node_and_loses_nothing() {
    let (mut node, panics) = start_node();
    let video = store(node.tools(), 1);

    for task in VITAL {
        fs::write(panics.join(task), "").expect("the file is written");
        let printed = node.await_exit();
        assert!(printed.contains(&format!("the task {task} has crashed")), "{printed}");

        fs::remove_file(panics.join(task)).expect("the file is removed");
        node.restart();
    }
    video.assert_downloads(node.tools(), &[]);
}
