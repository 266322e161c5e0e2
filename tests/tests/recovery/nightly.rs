//! The nightly backup in a folder, and when its node dies.

use std::path::Path;

use nix::sys::signal::Signal;
use serde_json::Value;
use vs_tests::{
    Cluster, Node, Tools,
    line::{must, text, vsctl},
    process::signal,
    s3::{Mode, S3, S3Proxy},
    secured::secure,
    wait::{poll_slowly, wait_for},
};

use super::support::store;

fn await_run(tools: &Tools) -> Value {
    poll_slowly("the end of the run", || {
        let schedule = vsctl(tools, "backup schedule -o json");
        let row = (schedule.code == 0).then(|| schedule.json()["items"][0].clone())?;
        (row["state"] != "running").then_some(row)
    })
}

#[test]
fn a_node_backs_up_to_its_folder_and_says_why_it_cannot() {
    let node = Node::start(&[]);
    let tools = node.tools();
    store(tools, 1);
    let schedule = format!("backup schedule {}/usb/films", tools.home().display());
    vsctl(tools, "backup schedule usb/films").fails(2, "VS-E0201").says(&["absolute path"]);

    tools.shell("mkdir usb").ok();
    must(tools, &schedule);
    assert_eq!(await_run(tools)["state"], "ok");
    vsctl(tools, "backup verify usb/films").ok().says(&["1 ok"]);

    tools.shell("mv usb unplugged && mkdir usb").ok();
    must(tools, &schedule);
    let failed = await_run(tools);
    let error = text(&failed["error"]);
    assert!(
        error.contains("is missing") && error.contains("[VS-E0601]; mount its disk"),
        "{error}"
    );

    must(tools, &format!("{schedule} --new"));
    assert_eq!(await_run(tools)["state"], "ok");
}

#[test]
fn the_child_of_a_dead_leader_ends_and_the_next_leader_revokes_its_token_and_goes_on() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let mut cluster = Cluster::start(3, &[]);
    secure(&cluster);
    let tools = &cluster.any_node();
    store(tools, 1);
    let leader = cluster.await_leader();

    proxy.set(Mode::HoldsPutsOf("/files/"));
    let place = format!("s3://films/backup {}", s3.flags_through(proxy.port));
    must(tools, &format!("backup schedule {place} --encrypt"));
    wait_for("the run to send the video", || (proxy.held_count() > 0).then_some(()));
    let child = cluster.node(leader).children().pop().expect("the leader runs vsctl").pid;

    // Only the node is killed, as by the kernel when memory runs out.
    signal(cluster.node(leader).pid(), Signal::SIGKILL);
    let is_running =
        || std::fs::read(format!("/proc/{child}/cmdline")).is_ok_and(|it| !it.is_empty());
    wait_for("the child to end", || (!is_running()).then_some(()));
    cluster.kill(leader);
    proxy.set(Mode::Faithful);

    assert_eq!(await_run(tools)["state"], "ok");
    let tokens = tools.items(&["token", "ls"]);
    assert!(tokens.iter().all(|token| token["label"] != "nightly backup"), "{tokens:?}");
    assert!(!has_text(tools, &cluster.node(leader).data_dir(), "backup.key"));
    must(tools, &format!("backup extract {place} --key-file backup.key --to out"));
    assert!(tools.home().join("out/tiny-1.mp4").exists());
}

/// Whether a file in this folder has the last line of another file.
fn has_text(tools: &Tools, folder: &Path, file: &str) -> bool {
    let search = tools.shell(&format!("grep -rqF \"$(tail -n 1 {file})\" {}", folder.display()));
    assert!(search.code <= 1, "{search}");
    search.code == 0
}
