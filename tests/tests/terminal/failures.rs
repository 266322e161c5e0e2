//! The screens while three nodes become two, and then one.

use vs_tests::{Cluster, line::vsctl, screen::Screen};

#[test]
fn the_screens_stay_true_without_a_quorum() {
    let mut cluster = Cluster::start(3, &[]);
    let first_leader = cluster.await_leader();
    let top = Screen::open(&cluster.any_node(), 80, 30, "vsctl top");
    top.shows(&["3 of 3 up, need 2", "NETWORK", "B/s"]);

    cluster.kill(first_leader);
    top.shows(&["2 of 3 up, need 2", "was elected leader"]);

    // The survivor is the leader, which Raft does not depose.
    let others = cluster.others(first_leader);
    let survivor = cluster.await_leader_among(&others);
    let follower = others.into_iter().find(|at| *at != survivor).expect("two were left");
    cluster.kill(follower);
    let shown = top.shows(&["no leader: 1 of 3 up, need 2", "✗ down"]);
    assert!(!shown.contains("LEADER") && !shown.contains("0 B / 0 B"), "{shown}");

    let tools = cluster.tools(survivor);
    let death = format!("n{} is down", follower + 1);
    Screen::open(tools, 80, 50, "vsctl events --follow").shows(&[&death, "was elected leader"]);
    vsctl(tools, "events").ok().says(&[&death]);
    assert!(!vsctl(tools, "events -o jsonl").ok().out().contains(&death));

    let [status, nodes] =
        ["vsctl status", "vsctl node ls"].map(|line| Screen::open(tools, 80, 50, line));
    assert_eq!(vsctl(tools, "status").exits(7).out(), "");
    status.shows(&["1 of 3 up, need 2", "exit 7"]);
    nodes.shows(&["STATE", "exit 7"]);

    // A node that was dead at the time learns of all that has happened.
    cluster.restart_all(&[first_leader, follower]);
    let own_death = format!("n{} is down", first_leader + 1);
    let events = Screen::open(cluster.tools(first_leader), 80, 50, "vsctl events --follow");
    events.shows(&[&own_death, &death, "the quorum is lost", "the library was created"]);
}
