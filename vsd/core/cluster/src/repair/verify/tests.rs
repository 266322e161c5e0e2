use std::collections::BTreeSet;

use proptest::prelude::*;
use vs_core::hash::Hash;

use super::*;

const PARTS: usize = 4;

proptest! {
    /// Nodes lose replicas at any time and report that their disks changed. A verification that
    /// ends with success never relies on a lost replica.
    #[test]
    fn verification_never_accepts_a_lost_replica(losses in prop::collection::vec((0usize..30, 0..PARTS), 0..6)) {
        let mut held: BTreeSet<_> = (0..PARTS).collect();
        let mut disks = 0u32;
        let mut verifying = AssetVerification::new(PARTS, PARTS);
        for at in 0.. {
            for (_, lost) in losses.iter().filter(|(when, _)| *when == at) {
                held.remove(lost);
                disks += 1;
            }
            match verifying.next_step(disks) {
                VerifyStep::Read(part) | VerifyStep::Recheck(part) if held.contains(&part) => {}
                VerifyStep::Read(_) | VerifyStep::Recheck(_) => return Ok(()),
                VerifyStep::Done => {
                    prop_assert_eq!(held.len(), PARTS);
                    return Ok(());
                }
                VerifyStep::GiveUp => {
                    prop_assert!(!losses.is_empty());
                    return Ok(());
                }
            }
        }
    }
}

#[test]
fn disk_change_during_recheck_only_repeats_it() {
    let mut verifying = AssetVerification::new(1, 1);
    assert_eq!(verifying.next_step(0), VerifyStep::Read(0));
    assert_eq!(
        (verifying.next_step(1), verifying.next_step(2), verifying.next_step(2)),
        (VerifyStep::Recheck(0), VerifyStep::Recheck(0), VerifyStep::Done)
    );
    let mut flapping = AssetVerification::new(0, 1);
    let steps: Vec<_> = (0..4).map(|disks| flapping.next_step(disks)).collect();
    assert_eq!(
        steps,
        [
            VerifyStep::Recheck(0),
            VerifyStep::Recheck(0),
            VerifyStep::Recheck(0),
            VerifyStep::GiveUp
        ]
    );
}

#[test]
fn unreachable_node_is_pending_until_replaced() {
    use NodeState::{Down, Out, Up};
    assert_eq!(required_replica(Up, ReplicaState::Stored, true), ReplicaState::Stored);
    assert_eq!(required_replica(Up, ReplicaState::Missing, true), ReplicaState::Missing);
    assert_eq!(required_replica(Up, ReplicaState::Unknown, true), ReplicaState::Unknown);
    assert_eq!(required_replica(Down, ReplicaState::Unknown, true), ReplicaState::Unknown);
    assert_eq!(required_replica(Down, ReplicaState::Unknown, false), ReplicaState::Missing);
    assert_eq!(required_replica(Out, ReplicaState::Unknown, true), ReplicaState::Missing);
    let mut verifying = AssetVerification::new(0, 1);
    for _ in 0..100 {
        assert_eq!(verifying.next_step(0), VerifyStep::Recheck(0));
        verifying.restart_after_wait();
    }
    assert_eq!(
        (verifying.next_step(0), verifying.next_step(0)),
        (VerifyStep::Recheck(0), VerifyStep::Done)
    );
}

#[test]
fn verified_replicas_are_bounded() {
    let chunk = |no: u8| Hash::of(&[no]);
    let mut verified = VerifiedReplicas::new(10);
    let fill = |verified: &mut VerifiedReplicas, asset| {
        (0..6).for_each(|no| verified.insert(AssetId(asset), NodeId(1), chunk(no)));
        (0..6).filter(|no| verified.contains(AssetId(asset), &(NodeId(1), chunk(*no)))).count()
    };
    assert_eq!((fill(&mut verified, 1), fill(&mut verified, 2), fill(&mut verified, 3)), (6, 4, 0));
    assert_eq!(fill(&mut verified, 1), 6, "nothing is counted twice");
    verified.forget(AssetId(1));
    assert_eq!((fill(&mut verified, 3), fill(&mut verified, 1)), (6, 0));
    verified.retain(|asset| asset == AssetId(3));
    assert_eq!((fill(&mut verified, 2), fill(&mut verified, 3)), (4, 6));
}
