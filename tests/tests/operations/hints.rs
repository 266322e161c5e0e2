//! On a cluster with TLS, the commands that errors print lead from a lost disk, key or node back to
//! a healthy library.

use std::{fs, path::PathBuf};

use serde_json::Value;
use vs_tests::{
    Cluster, FirstStart,
    line::{text, vsctl},
    media::Clip,
    program::{self, bare, run},
    secured::{Tunnel, secure, token_of},
    storage::{Video, await_healthy},
    wait::poll_slowly,
};

/// The node that loses things. It has two disks and a key.
const UNLUCKY: usize = 2;

/// The commands that a text has in backticks and that begin like this.
fn commands<'a>(text: &'a str, start: &str) -> Vec<&'a str> {
    let found: Vec<_> =
        text.split('`').skip(1).step_by(2).filter(|command| command.starts_with(start)).collect();
    assert!(!found.is_empty(), "no `{start}…` in: {text}");
    found
}

/// Types a command as the admin, and returns what it prints.
#[track_caller]
fn follow(cluster: &Cluster, command: &str) -> String {
    cluster.tools(0).shell(command).ok().out()
}

fn path_of(cluster: &Cluster, name: &str) -> PathBuf {
    cluster.node(UNLUCKY).work_dir().join(name)
}

/// Whether `status`, `top`, `doctor`, `/healthz` and the status page of another node have this
/// text.
fn surfaces_with(cluster: &Cluster, wanted: &str) -> [bool; 5] {
    let tools = cluster.tools(0);
    let token = token_of(tools);
    let tunnel = Tunnel::to(cluster.node(0).addr(), &token, b"");
    let page = |path: &str| {
        let headers = [("authorization", &*format!("Bearer {token}"))];
        vs_tests::http::ask(tunnel.addr(), "GET", path, &headers, &[])
            .expect("the node answers")
            .text()
    };

    let [status, top, doctor] =
        ["status", "top --once", "doctor"].map(|line| vsctl(tools, line).out());
    [status, top, doctor, page("/healthz"), page("/status")].map(|text| text.contains(wanted))
}

fn await_surfaces(cluster: &Cluster, wanted: &str, has_it: bool) {
    poll_slowly(&format!("`{wanted}` to be shown: {has_it}"), || {
        (surfaces_with(cluster, wanted) == [has_it; 5]).then_some(())
    });
}

fn replace_a_disk(cluster: &mut Cluster) {
    cluster.kill(UNLUCKY);
    fs::remove_dir_all(path_of(cluster, "b"))
        .and_then(|()| fs::create_dir(path_of(cluster, "b")))
        .expect("it is emptied");
    cluster.restart(UNLUCKY);
    await_surfaces(cluster, "n3: d4", true);

    follow(cluster, commands(&vsctl(cluster.tools(0), "status").out(), "touch ")[0]);
    cluster.kill(UNLUCKY);
    cluster.restart(UNLUCKY);
    await_surfaces(cluster, "n3: ", false);
}

fn lose_the_key(cluster: &mut Cluster) {
    cluster.kill(UNLUCKY);
    fs::remove_file(path_of(cluster, "key")).expect("the key is removed");
    let refused = cluster.node(UNLUCKY).vsd(&["serve"]).fails(3, "VS-E0301");
    let way_out = commands(&refused.err, "vsd lost-key")[0];

    // The other hint is for a node that has encrypted nothing. Whoever follows it gets the same way
    // out.
    follow(cluster, commands(&refused.err, "vsd new-key")[0]);
    let refused = cluster.node(UNLUCKY).vsd(&["serve"]);
    assert_eq!(commands(&refused.fails(3, "VS-E0302").err, "vsd lost-key")[0], way_out);
    fs::remove_file(path_of(cluster, "key")).expect("the key is removed");

    follow(cluster, &format!("{way_out} --dry-run"));
    assert!(!path_of(cluster, "key").exists() && !path_of(cluster, "a/unreadable").exists());
    let steps = follow(cluster, way_out);
    let [start, delete] = ["start the node", "rm -r"].map(|step| steps.find(step).expect(step));
    assert!(start < delete, "a stopped node's chunks still count as there: {steps}");
    cluster.restart(UNLUCKY);
    let kept = cluster
        .tools(0)
        .shell(&format!("find {} -path '*/unreadable/*.vsb'", path_of(cluster, "").display()));
    assert!(!kept.ok().out().is_empty(), "nothing is deleted");
}

fn wipe_the_node(cluster: &mut Cluster) {
    cluster.node_mut(UNLUCKY).wipe();
    follow(cluster, &format!("cd {} && rm -r a b && mkdir a b", path_of(cluster, "").display()));
    cluster.node_mut(UNLUCKY).set_first_start(FirstStart::Refuse);
    let refused = cluster.node(UNLUCKY).vsd(&["serve"]).fails(3, "VS-E0302");
    let hint = refused.err.split_once("hint: ").expect("it has a hint").1;
    let [token, join, remove] = commands(hint, "vs")[..] else { panic!("not three steps: {hint}") };

    follow(cluster, token);
    follow(cluster, join);
    cluster.restart(UNLUCKY);
    poll_slowly("the old id to be down", || cluster.state("n3", 0).filter(|state| state == "down"));
    follow(cluster, &format!("{remove} --yes"));
}

#[test]
fn printed_steps_bring_back_a_replaced_disk_a_node_without_its_key_and_a_wiped_node() {
    let mut cluster = Cluster::start_with(3, &[], |at, node| {
        if at == UNLUCKY {
            let [a, b, key] = ["a", "b", "key"].map(|name| node.work_dir().join(name));
            fs::create_dir(&a).and_then(|()| fs::create_dir(&b)).expect("the folders are created");
            run(bare(program::path("vsd")).arg("new-key").arg(&key)).ok();
            node.add_setting(&format!("storage.dirs={},{}", a.display(), b.display()));
            node.add_setting(&format!("storage.key_file={}", key.display()));
        }
    });
    secure(&cluster);
    let tools = cluster.tools(0).clone();
    let video = Video::store(&tools, &Clip::Standard.path(), &[]);
    await_healthy(&tools, &[&video]);

    let checks: Vec<Value> = vsctl(&tools, "doctor -o jsonl").json_lines();
    let mixed =
        checks.iter().find(|check| check["check"] == "encryption-at-rest").expect("it is checked");
    assert_eq!(
        [text(&mixed["status"]), text(&mixed["detail"])],
        ["warning", "encryption at rest is enabled on n3 but disabled on n1, n2"]
    );

    for mishap in [replace_a_disk, lose_the_key, wipe_the_node] {
        mishap(&mut cluster);
        await_healthy(&tools, &[&video]);
    }
    poll_slowly("doctor to find nothing failed", || {
        (vsctl(&tools, "doctor").code == 0).then_some(())
    });
    video.assert_downloads(&tools, &[]);
}
