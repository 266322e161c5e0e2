//! Two machines, of which one votes.

use std::fs;

use vs_tests::{
    Cluster, FirstStart, Tools, http,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program::vsd,
    storage::await_healthy,
    system_disk::{Image, follow_hint},
    wait::poll_slowly,
};

use super::rollback::{GONE_BACK, take_image};
use crate::recovery::support::{doctor_check, store};

const HOME: usize = 0;
const RELATIVE: usize = 1;

/// Returns two nodes once both store chunks.
fn two_machines() -> Cluster {
    let cluster = Cluster::start(2, &[]);
    await_layout_of(cluster.tools(HOME), 2);
    cluster
}

fn await_layout_of(tools: &Tools, nodes: usize) {
    poll_slowly("the layout", || {
        let listed = tools.items(&["node", "ls"]);
        let placed = listed
            .iter()
            .filter(|node| node["state"] == "up" && node["weight"].as_f64() > Some(0.0));
        (placed.count() == nodes).then_some(())
    });
}

/// Waits until a pass of repair has counted the copies, and nothing is wrong.
fn await_healthy_alone(tools: &Tools) {
    poll_slowly("a healthy library", || {
        let status = vsctl(tools, "status -o json").ok().json();
        let is_healthy = vsctl(tools, "doctor").code == 0
            && http::get(tools.endpoint(), "/healthz")?.status == 200;
        (status["space"]["survivable_losses"] == 0 && is_healthy).then_some(())
    });
}

#[test]
fn moving_to_a_new_machine_ends_healthy() {
    let mut cluster = two_machines();
    let new = &cluster.tools(RELATIVE).clone();
    let video = store(new, 1);
    let before_the_vote = take_image(cluster.node_mut(RELATIVE));
    await_layout_of(cluster.tools(HOME), 2);

    vsctl(cluster.tools(HOME), "node rm n1 --yes")
        .ok()
        .says(&["removed n1", "a video has one copy"]);
    cluster.kill(HOME);

    video.assert_downloads(new, &[]);
    let later = store(new, 2);
    await_healthy_alone(new);

    cluster.kill(RELATIVE);
    before_the_vote.restore_system_disk(cluster.node(RELATIVE));
    let refusal = cluster.node_mut(RELATIVE).try_restart().expect_err("its disk is ahead");
    follow_hint(cluster.node(RELATIVE), &refusal).ok();
    cluster.restart(RELATIVE);
    later.assert_downloads(new, &[]);
}

#[test]
fn a_running_node_that_stores_nothing_is_removed() {
    let mut cluster = Cluster::start(1, &[]);
    store(cluster.tools(HOME), 1);
    cluster.start_node(&|_, node| node.add_setting("node.roles=metadata"));

    vsctl(cluster.tools(HOME), "node rm n2 --yes").ok().says(&["removed n2"]);
}

#[test]
fn the_chosen_voter_goes_on_alone_until_the_loss_is_accepted() {
    let mut cluster = two_machines();
    let tools = &cluster.tools(RELATIVE).clone();
    let older = store(tools, 1);
    vsctl(tools, "cluster transfer n2").ok().says(&["n2 is the leader"]);

    // The upload is received while the layout still has both nodes.
    cluster.kill(HOME);
    let upload = tools.start_upload(&numbered(Clip::Tiny, 2, tools.home()), &["--wait", "ready"]);
    poll_slowly("the upload", || {
        tools.sessions(&[]).iter().any(|it| it["state"] == "storing").then_some(())
    });
    tools.configure(&[("repair.grace", "1s")]);
    upload.wait().ok().says(&["one copy"]);

    fs::write(tools.home().join("a.en.srt"), "1\n00:00:00,200 --> 00:00:01,800\nHej\n")
        .expect("it is written");
    vsctl(tools, &format!("track add {} a.en.srt", older.id)).ok().says(&["one copy"]);

    let await_remedy = |words: &str| {
        poll_slowly(words, || {
            doctor_check(tools, "survival")["remedy"].as_str()?.contains(words).then_some(())
        });
    };
    await_remedy("bring back the nodes that are down");
    vsctl(tools, "cluster accept-size --yes").ok().says(&["nothing to accept"]);
    must(tools, "node rm n1 --lost --yes");
    await_remedy("cluster accept-size");

    vsctl(tools, "cluster accept-size --yes").ok().says(&["a video has one copy"]);
    await_healthy_alone(tools);
    assert_eq!(text(&tools.show(&older.id)["scheme"]), "replicate(3)");
}

#[test]
fn a_node_that_does_not_vote_catches_up_from_an_old_image() {
    let mut cluster = two_machines();
    let image = take_image(cluster.node_mut(RELATIVE));
    await_layout_of(cluster.tools(HOME), 2);
    let forgotten = store(cluster.tools(RELATIVE), 1);

    cluster.kill(RELATIVE);
    image.restore_system_disk(cluster.node(RELATIVE));
    cluster.restart(RELATIVE);

    cluster.tools(RELATIVE).await_available();
    await_healthy(cluster.tools(RELATIVE), &[&forgotten]);
}

/// JRN-3
#[test]
fn a_voter_that_is_behind_its_peer_takes_the_peers_metadata() {
    let mut cluster = two_machines();
    let image = take_image(cluster.node_mut(HOME));
    await_layout_of(cluster.tools(HOME), 2);
    let forgotten = store(cluster.tools(RELATIVE), 1);

    // The voter is the first to boot, but changes nothing before its peer is back.
    cluster.kill_all(&[HOME, RELATIVE]);
    image.restore_machine(cluster.node(HOME));
    cluster.restart(HOME);
    cluster.node_mut(RELATIVE).launch();
    let refusal = cluster.node_mut(HOME).await_exit();
    assert!(refusal.contains(GONE_BACK) && refusal.contains("--force-new-cluster"), "{refusal}");

    cluster.terminate(RELATIVE);
    vsd(&["recover", "--force-new-cluster", "--yes"], &cluster.node(RELATIVE).data_dir()).ok();
    cluster.restart(RELATIVE);
    follow_hint(cluster.node(HOME), &refusal).ok();
    cluster.restart(HOME);

    await_healthy(cluster.tools(HOME), &[&forgotten]);
    poll_slowly("the vote", || {
        (vsctl(cluster.tools(HOME), "cluster transfer n1").code == 0).then_some(())
    });
    cluster.kill(RELATIVE);
    forgotten.assert_downloads(cluster.tools(HOME), &[]);
}

/// JRN-3, and the steps of `operate/disaster-recovery.md#two-histories`.
#[test]
fn a_peer_that_returns_after_a_rollback_keeps_its_history() {
    let mut cluster = two_machines();
    let home = &cluster.tools(HOME).clone();
    let image = take_image(cluster.node_mut(HOME));
    await_layout_of(home, 2);
    let forgotten = store(cluster.tools(RELATIVE), 1);
    cluster.kill_all(&[HOME, RELATIVE]);

    image.restore_machine(cluster.node(HOME));
    cluster.restart(HOME);
    home.configure(&[("repair.grace", "1s")]);
    let later = store(home, 2);

    cluster.node_mut(RELATIVE).set_first_start(FirstStart::Refuse);
    cluster.node_mut(RELATIVE).launch();
    let refusal = cluster.node_mut(HOME).await_exit();
    assert!(refusal.contains("Two histories"), "{refusal}");

    let backup = cluster.work_dir().join("other-history").display().to_string();
    let relative = &cluster.tools(RELATIVE).clone();
    poll_slowly("the relative's node", || (vsctl(relative, "ls --stale").code == 0).then_some(()));
    must(relative, &format!("backup create {backup} --stale"));
    cluster.kill(RELATIVE);

    vsd(&["recover", "--from-disks", "--accept-loss", "--yes"], &cluster.node(HOME).data_dir())
        .ok();
    cluster.restart(HOME);
    must(home, &format!("backup restore {backup} --yes"));
    let join = FirstStart::Join(home.endpoint().to_owned());
    cluster.node_mut(RELATIVE).set_first_start(join);
    cluster.restart(RELATIVE);

    for tools in [home, relative] {
        forgotten.assert_downloads(tools, &[]);
        later.assert_downloads(tools, &[]);
    }
}

/// The peer gets an image of another history. That is not ahead, so only its digest gives it away.
#[test]
fn replicas_that_differ_raise_an_alarm_by_themselves() {
    let mut cluster = two_machines();
    let home = &cluster.tools(HOME).clone();
    cluster.kill_all(&[HOME, RELATIVE]);
    let [home_image, relative_image] = [HOME, RELATIVE].map(|at| Image::take(cluster.node(at)));

    cluster.restart_all(&[HOME, RELATIVE]);
    cluster.tools(RELATIVE).configure(&[("trash.keep", "1d")]);
    must(cluster.tools(RELATIVE), "ls");
    let forked_at = cluster.node(HOME).metrics()["vsd_raft_last_index"];
    cluster.kill_all(&[HOME, RELATIVE]);
    let forked_image = Image::take(cluster.node(RELATIVE));

    home_image.restore_machine(cluster.node(HOME));
    relative_image.restore_machine(cluster.node(RELATIVE));
    cluster.restart_all(&[HOME, RELATIVE]);
    cluster.kill(RELATIVE);
    while cluster.node(HOME).metrics()["vsd_raft_last_index"] < forked_at + 20.0 {
        home.configure(&[("audit.keep", "1d"), ("audit.keep", "2d")]);
    }

    cluster.kill(HOME);
    forked_image.restore_machine(cluster.node(RELATIVE));
    cluster.restart_all(&[HOME, RELATIVE]);
    poll_slowly("the alarm", || {
        (doctor_check(home, "metadata")["status"] == "failed").then_some(())
    });
    poll_slowly("the event", || {
        vsctl(home, "events --since 0 -o jsonl")
            .ok()
            .out()
            .contains("metadata.diverged")
            .then_some(())
    });
}
