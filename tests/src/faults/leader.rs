//! Faults of the leader and of followers while clients use the cluster.

use std::ops::Range;

use crate::{nodes::Cluster, proxy::Cut, random::Rng};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    KillLeader,
    FreezeLeader,
    IsolateLeader,
    IsolateFollower,
}

/// The order in which faults are repeated.
const FAULTS: [Fault; 6] = [
    Fault::KillLeader,
    Fault::IsolateLeader,
    Fault::FreezeLeader,
    Fault::KillLeader,
    Fault::IsolateFollower,
    Fault::IsolateLeader,
];
/// How long a frozen or isolated node stays so.
const FAULT_MS: Range<u64> = 1_000..3_000;
/// How long a killed node is down.
const DOWN_MS: Range<u64> = 300..2_000;
/// Time without faults before the next one.
const HEALTHY_MS: Range<u64> = 300..1_200;

/// Injects one fault and lets the cluster recover. Rounds are counted from 0.
pub fn disturb(cluster: &mut Cluster, round: usize, rng: &mut Rng) {
    let leader = cluster.await_leader();
    let fault = FAULTS[round % FAULTS.len()];
    let cut = if rng.below(2) == 0 { Cut::Silent } else { Cut::Refused };
    eprintln!("round {round}: {fault:?}, node {leader} leads");

    match fault {
        Fault::KillLeader => {
            cluster.kill(leader);
            rng.pause(DOWN_MS);
            cluster.restart(leader);
        }
        Fault::FreezeLeader => {
            cluster.freeze(leader);
            rng.pause(FAULT_MS);
            cluster.thaw(leader);
        }
        Fault::IsolateLeader => {
            cluster.isolate(leader, cut);
            rng.pause(FAULT_MS);
            cluster.heal();
        }
        Fault::IsolateFollower => {
            let followers = cluster.others(leader);
            cluster.isolate(followers[rng.index(followers.len())], cut);
            rng.pause(FAULT_MS);
            cluster.heal();
        }
    }

    let _ = cluster.await_leader();
    rng.pause(HEALTHY_MS);
}
