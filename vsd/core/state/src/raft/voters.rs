//! Which nodes vote: one, three or five of those with the metadata role; the others are learners.
//!
//! Invariants:
//! - One change at a time, and only with a quorum of running voters before and after it.
//! - A voter that is down is replaced when another node is ready; the set never shrinks for it. It
//!   shrinks for a removed voter when no node is ready.
//! - A new voter is added before the old one goes.
//! - The leader keeps its vote unless it is removed. A leader without a vote would be a second node
//!   that the cluster cannot lose.

use std::{cmp::Reverse, collections::BTreeSet};

use vs_core::id::NodeId;

/// The numbers of voters that a cluster settles at, the largest first.
const VOTER_COUNTS: [usize; 3] = [5, 3, 1];

/// Returns how many nodes vote once a cluster with so many eligible nodes has settled.
#[must_use]
pub fn settled_voter_count(eligible: usize) -> Option<usize> {
    VOTER_COUNTS.into_iter().find(|&count| count <= eligible)
}

/// A node as the leader sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterMember {
    pub node: NodeId,
    pub is_leader: bool,
    pub is_voter: bool,
    pub is_learner: bool,
    /// Has the metadata role and is not removed.
    pub is_eligible: bool,
    pub is_up: bool,
    pub down_ms: u64,
    /// Whether the node's log is close to the leader's.
    pub is_caught_up: bool,
}

impl ClusterMember {
    /// Whether the node is a learner that could become a voter now.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.is_eligible && self.is_learner && !self.is_voter && self.is_up && self.is_caught_up
    }

    fn is_removed(&self) -> bool {
        self.is_voter && !self.is_eligible
    }

    fn is_lost(&self, grace_ms: u64) -> bool {
        self.is_voter && !self.is_up && self.down_ms > grace_ms
    }
}

/// One step towards the wanted voters and learners.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MembershipChange {
    AddLearner(NodeId),
    SetVoters(BTreeSet<NodeId>),
    RemoveLearner(NodeId),
}

/// The next change, if one is due.
#[must_use]
pub fn next_membership_change(
    members: &[ClusterMember],
    grace_ms: u64,
) -> Option<MembershipChange> {
    if let Some(voters) = next_voters(members, grace_ms).filter(|next| has_quorum(members, next)) {
        return Some(MembershipChange::SetVoters(voters));
    }

    let non_voters = || members.iter().filter(|member| !member.is_voter);
    let newcomers =
        non_voters().filter(|member| member.is_eligible && member.is_up && !member.is_learner);
    if let Some(node) = newcomers.map(|member| member.node).min() {
        return Some(MembershipChange::AddLearner(node));
    }

    let leftovers = non_voters().filter(|member| !member.is_eligible && member.is_learner);
    leftovers.map(|member| member.node).min().map(MembershipChange::RemoveLearner)
}

/// The next voters; none when they do not change.
fn next_voters(members: &[ClusterMember], grace_ms: u64) -> Option<BTreeSet<NodeId>> {
    let voters: BTreeSet<_> = ids(members.iter().filter(|member| member.is_voter));
    let ready: BTreeSet<_> = ids(members.iter().filter(|member| member.is_ready()));
    let kept = members.iter().filter(|member| member.is_voter && member.is_eligible);
    let kept_count = kept.clone().count();
    let target = settled_voter_count(kept_count + ready.len())?;
    let grown = |by: usize| voters.iter().chain(ready.iter().take(by)).copied().collect();

    let is_between = !VOTER_COUNTS.contains(&voters.len());
    let any_removed = members.iter().any(ClusterMember::is_removed);
    let any_lost = members.iter().any(|member| member.is_lost(grace_ms));

    // A replacement passes through an even number of voters. Its second step drops one.
    if is_between && (any_removed || any_lost || target < voters.len()) {
        return Some(without_least_useful(members, voters, grace_ms));
    }

    // Without a replacement for a removed voter the set shrinks, and keeps nodes that are up first.
    if any_removed && ready.is_empty() {
        let mut best: Vec<_> = kept.collect();
        best.sort_by_key(|member| (!member.is_up, !member.is_leader, member.node));
        return Some(ids(best.into_iter().take(target)));
    }

    // Otherwise the set grows: to begin a replacement, or towards the target.
    if any_removed {
        return Some(grown(1));
    }
    if voters.len() < target {
        return Some(grown(target - voters.len()));
    }
    (any_lost && !ready.is_empty()).then(|| grown(1))
}

/// The voters without the least useful one: a removed one, one that is lost or down, or the newest.
fn without_least_useful(
    members: &[ClusterMember],
    mut voters: BTreeSet<NodeId>,
    grace_ms: u64,
) -> BTreeSet<NodeId> {
    let rank = |member: &&ClusterMember| {
        (
            Reverse(member.is_removed()),
            Reverse(member.is_lost(grace_ms)),
            member.is_up,
            member.is_leader,
            Reverse(member.node),
        )
    };
    if let Some(worst) = members.iter().filter(|member| member.is_voter).min_by_key(rank) {
        voters.remove(&worst.node);
    }
    voters
}

fn ids<'a>(members: impl Iterator<Item = &'a ClusterMember>) -> BTreeSet<NodeId> {
    members.map(|member| member.node).collect()
}

/// Whether a majority of both the current and the next voters is running.
fn has_quorum(members: &[ClusterMember], next: &BTreeSet<NodeId>) -> bool {
    let running = |votes: &dyn Fn(&ClusterMember) -> bool| {
        members.iter().filter(|member| member.is_up && votes(member)).count()
    };
    let now = members.iter().filter(|member| member.is_voter).count();
    2 * running(&|member| member.is_voter) > now
        && 2 * running(&|member| next.contains(&member.node)) > next.len()
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    const GRACE_MS: u64 = 1_000;

    fn member() -> impl Strategy<Value = ClusterMember> {
        let part = prop_oneof![3 => Just((true, false)), 2 => Just((false, true)), 1 => Just((false, false))];
        let down =
            prop_oneof![4 => Just(None), 1 => Just(Some(GRACE_MS)), 1 => Just(Some(GRACE_MS + 1))];
        (part, prop::bool::weighted(0.8), down, prop::bool::weighted(0.7)).prop_map(
            |((voter, learner), wanted, down, caught_up)| ClusterMember {
                node: NodeId(0),
                is_leader: false,
                is_voter: voter,
                is_learner: learner,
                is_eligible: wanted,
                is_up: down.is_none(),
                down_ms: down.unwrap_or(0),
                is_caught_up: caught_up,
            },
        )
    }

    fn cluster() -> impl Strategy<Value = Vec<ClusterMember>> {
        let number =
            |(member, id): (ClusterMember, u64)| ClusterMember { node: NodeId(id), ..member };
        let numbered = vec(member(), 1..9)
            .prop_map(move |members| members.into_iter().zip(1..).map(number).collect());
        // one more than five while one is replaced
        numbered.prop_filter("more voters than there can be", |members: &Vec<_>| {
            voters(members).len() <= 6
        })
    }

    fn voters(members: &[ClusterMember]) -> BTreeSet<NodeId> {
        ids(members.iter().filter(|member| member.is_voter))
    }

    fn running(members: &[ClusterMember], of: &BTreeSet<NodeId>) -> usize {
        members.iter().filter(|member| member.is_up && of.contains(&member.node)).count()
    }

    /// Applies a change. A former voter becomes a learner or is forgotten.
    fn apply(members: &mut [ClusterMember], change: &MembershipChange, forgets: bool) {
        for member in members {
            match change {
                MembershipChange::AddLearner(node) if *node == member.node => {
                    member.is_learner = true
                }
                MembershipChange::RemoveLearner(node) if *node == member.node => {
                    member.is_learner = false
                }
                MembershipChange::SetVoters(voters) => {
                    let votes = voters.contains(&member.node);
                    member.is_learner = if member.is_voter && !votes {
                        !forgets
                    } else {
                        member.is_learner && !votes
                    };
                    member.is_voter = votes;
                }
                _ => {}
            }
        }
    }

    fn check_step(members: &[ClusterMember], next: &BTreeSet<NodeId>) {
        let now = voters(members);
        assert!(running(members, &now) > now.len() / 2, "the change can be agreed on");
        assert!(running(members, next) > next.len() / 2, "the next one can be agreed on too");

        let find =
            |node: &NodeId| members.iter().find(|member| member.node == *node).expect("a member");
        let come: Vec<_> = next.difference(&now).map(find).collect();
        let go: Vec<_> = now.difference(next).map(find).collect();
        assert!(come.is_empty() || go.is_empty(), "add first");
        assert!(come.iter().all(|member| member.is_eligible
            && member.is_up
            && member.is_learner
            && member.is_caught_up));

        let removed = now.iter().map(find).any(|member| !member.is_eligible);
        if VOTER_COUNTS.contains(&now.len()) && !removed {
            assert!(next.len() > now.len(), "no voter is dropped for being down: {members:?}");
        }

        if next.len() > now.len() && !VOTER_COUNTS.contains(&next.len()) {
            let lost = |member: &ClusterMember| !member.is_up && member.down_ms > GRACE_MS;
            assert!(
                now.iter().map(find).any(|member| !member.is_eligible || lost(member)),
                "a voter is replaced"
            );
            assert_eq!(come.len(), 1);
        }
    }

    fn check_end(members: &[ClusterMember]) {
        let now = voters(members);
        assert!(members.iter().all(|member| member.is_voter
            || member.is_learner
            || !member.is_up
            || !member.is_eligible));
        assert!(
            members
                .iter()
                .all(|member| member.is_eligible || !member.is_learner || member.is_voter)
        );

        if running(members, &now) <= now.len() / 2 {
            return;
        }

        let ready = members.iter().filter(|member| member.is_ready()).count();
        let kept = members.iter().filter(|member| member.is_voter && member.is_eligible).count();
        if kept == 0 && ready == 0 {
            return;
        }

        if members.iter().any(ClusterMember::is_removed) {
            // it votes until enough others run: there would be no quorum without it
            let running = members
                .iter()
                .filter(|member| member.is_voter && member.is_eligible && member.is_up)
                .count();
            let fewer = VOTER_COUNTS.into_iter().find(|count| *count <= kept).unwrap_or_default();
            assert!(ready == 0 && running <= fewer / 2, "a removed node votes: {members:?}");
            return;
        }

        assert!(VOTER_COUNTS.contains(&now.len()), "{now:?}");
        assert!(now.len() == 5 || now.len() + 1 >= kept + ready, "more could vote");
        assert!(
            ready == 0 || members.iter().all(|member| !member.is_lost(GRACE_MS)),
            "a lost voter is replaced"
        );
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 5_000, ..ProptestConfig::default() })]

        #[test]
        fn membership_changes_converge_and_keep_quorum(mut members in cluster(), forgets: bool) {
            for _ in 0..40 {
                let Some(change) = next_membership_change(&members, GRACE_MS) else {
                    check_end(&members);
                    return Ok(());
                };
                if let MembershipChange::SetVoters(next) = &change {
                    check_step(&members, next);
                }
                apply(&mut members, &change, forgets);
            }
            prop_assert!(false, "no end: {members:?}");
        }
    }

    #[test]
    fn the_leader_keeps_its_vote_when_the_set_shrinks() {
        for (nodes, expected) in [(3, &[2][..]), (5, &[1, 2, 4])] {
            let member = |id| ClusterMember {
                node: NodeId(id),
                is_leader: id == nodes - 1,
                is_voter: true,
                is_learner: false,
                is_eligible: id != nodes,
                is_up: true,
                down_ms: 0,
                is_caught_up: true,
            };
            let members: Vec<_> = (1..=nodes).map(member).collect();

            let expected = expected.iter().copied().map(NodeId).collect();
            assert_eq!(next_voters(&members, GRACE_MS), Some(expected));
        }
    }

    #[test]
    fn lost_voter_is_replaced_in_two_steps() {
        let new = |id| ClusterMember {
            node: NodeId(id),
            is_leader: id == 1,
            is_voter: id == 1,
            is_learner: false,
            is_eligible: true,
            is_up: true,
            down_ms: 0,
            is_caught_up: true,
        };
        let mut members: Vec<_> = (1..=3).map(new).collect();

        let run = |members: &mut Vec<ClusterMember>| {
            let mut changes = vec![];
            while let Some(change) = next_membership_change(members, GRACE_MS) {
                apply(members, &change, true);
                changes.push(change);
            }
            changes
        };
        let set =
            |ids: &[u64]| MembershipChange::SetVoters(ids.iter().copied().map(NodeId).collect());
        let learn = |id| MembershipChange::AddLearner(NodeId(id));

        assert_eq!(run(&mut members), [learn(2), learn(3), set(&[1, 2, 3])]);

        (members[1].is_up, members[1].down_ms) = (false, GRACE_MS + 1);
        assert_eq!(run(&mut members), [], "no node could replace it");

        members.push(new(4));
        assert_eq!(run(&mut members), [learn(4), set(&[1, 2, 3, 4]), set(&[1, 3, 4])]);

        members[1].is_up = true;
        assert_eq!(run(&mut members), [learn(2)], "it is one too many now");

        members[3].is_eligible = false;
        assert_eq!(run(&mut members), [set(&[1, 2, 3, 4]), set(&[1, 2, 3])]);
    }
}
