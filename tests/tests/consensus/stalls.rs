//! A machine whose processes stall keeps its leader.

use std::{thread, time::Duration};

use vs_tests::{Cluster, wait::poll_slowly};

/// Longer than a quiet leader counts as heard.
const STALL: Duration = Duration::from_millis(1_600);
const STALLS: usize = 6;
const TIMEOUT_METRIC: &str = "vsd_raft_election_timeout_seconds";

#[test]
fn with_one_voter_dead_stalls_cause_no_elections_and_lengthen_the_timeout() {
    let mut cluster = Cluster::start(3, &["metadata.election_timeout=500ms"]);
    let leader = cluster.await_leader();
    let [follower, dead] = cluster.others(leader)[..] else { panic!("there are three nodes") };
    cluster.kill(dead);
    let term = |at: usize| cluster.node(at).metrics()["vsd_raft_term"];
    let term_before = term(leader);

    for nth in 0..STALLS {
        let stalled = if nth % 2 == 0 { follower } else { leader };
        cluster.freeze(stalled);
        thread::sleep(STALL);
        cluster.thaw(stalled);
        cluster.tools(leader).await_available();
    }

    // One is allowed for a stall of the whole machine that the test did not plan.
    let elections = term(leader) - term_before;
    assert!(elections <= 1.0, "{STALLS} stalls caused {elections} elections");
    let grown = cluster.node(follower).metrics()[TIMEOUT_METRIC];
    assert!([4.0, 8.0].contains(&grown), "three stalls doubled 0.5 s to {grown} s");
    poll_slowly("the timeout to shrink", || {
        (cluster.node(follower).metrics()[TIMEOUT_METRIC] < grown).then_some(())
    });
}
