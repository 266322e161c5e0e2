//! The failures of nodes and the elections that one node has seen.
//!
//! They are kept in memory, because the replicated events cannot record the failure that costs the quorum.

use std::{
    collections::{BTreeMap, VecDeque},
    time::{Duration, Instant},
};

use vs_core::{id::NodeId, state::NodeState};
use vs_wire::{MemberStatus, v1};

const INCIDENTS_MAX: usize = 100;
/// A shorter outage is not recorded, since a new leader needs a moment to hear from each member.
const OUTAGE_MIN: Duration = Duration::from_secs(2);

/// The debounced state of a node, or of the quorum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Availability {
    /// Not seen up yet, like a node that is still joining.
    #[default]
    Unknown,
    Up,
    FailingSince(Instant),
    Down,
}

impl Availability {
    /// Returns whether an outage has begun or ended with this observation.
    fn update(&mut self, is_up: bool, now: Instant) -> bool {
        let was_down = *self == Self::Down;
        *self = match *self {
            _ if is_up => Self::Up,
            Self::Up => Self::FailingSince(now),
            Self::FailingSince(since) if now - since >= OUTAGE_MIN => Self::Down,
            unchanged => unchanged,
        };
        was_down != (*self == Self::Down)
    }
}

#[derive(Debug, Default)]
pub(super) struct IncidentLog {
    nodes: BTreeMap<NodeId, Availability>,
    quorum: Availability,
    /// The last term that had a leader.
    term: Option<u64>,
    /// An election is held back for as long as the outage that has caused it, so that it is listed after that.
    pending_election: Option<(Instant, String)>,
    lines: VecDeque<v1::Line>,
}

impl IncidentLog {
    pub(super) fn lines(&self) -> Vec<v1::Line> {
        self.lines.iter().cloned().collect()
    }

    /// Records what has changed since the last call.
    pub(super) fn observe(&mut self, state: &v1::ClusterState, now: Instant) {
        for node in state.nodes.iter().filter(|node| !node.is_removed() && !node.ephemeral) {
            let id = NodeId(node.id);
            let Some(is_up) = is_up(node, state) else { continue };
            if self.nodes.entry(id).or_default().update(is_up, now) {
                let (kind, words) =
                    if is_up { ("node_up", "is up again") } else { ("node_down", "is down") };
                self.record(state, kind, format!("{id} {words}"));
            }
        }

        let is_failing =
            self.nodes.values().any(|node| matches!(node, Availability::FailingSince(_)));
        if let Some((_, message)) =
            self.pending_election.take_if(|(at, _)| !is_failing || now - *at >= OUTAGE_MIN)
        {
            self.record(state, "leader_elected", message);
        }

        let has_changed = self.quorum.update(state.leader.is_some(), now);
        let Some(leader) = state.leader.map(NodeId) else {
            if has_changed {
                self.record(state, "quorum_lost", format!("no leader: {}", state.quorum_summary()));
            }
            return;
        };
        if self.term.replace(state.term).is_some_and(|before| before != state.term) {
            let message = format!("{leader} was elected leader in term {}", state.term);
            if let Some((_, earlier)) = self.pending_election.replace((now, message)) {
                self.record(state, "leader_elected", earlier);
            }
        } else if has_changed {
            self.record(state, "quorum_restored", format!("{leader} leads again"));
        }
    }

    fn record(&mut self, state: &v1::ClusterState, kind: &str, message: String) {
        if self.lines.len() == INCIDENTS_MAX {
            self.lines.pop_front();
        }
        self.lines.push_back(v1::Line {
            at_ms: state.at_ms,
            kind: kind.to_owned(),
            message,
            ..Default::default()
        });
    }
}

/// Returns `None` while nothing is known of a node. Raft notices a failure sooner than the heartbeats do.
fn is_up(node: &v1::NodeInfo, state: &v1::ClusterState) -> Option<bool> {
    let member = state.members.iter().find(|member| member.id == node.id);
    match (member.map_or(MemberStatus::Unknown, v1::Member::status), node.status()) {
        (MemberStatus::Down, _) | (MemberStatus::Unknown, NodeState::Down) => Some(false),
        (MemberStatus::Unknown, NodeState::Unknown | NodeState::Suspect) => None,
        _ => Some(true),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the messages after these terms and states of three voters, which are a second apart.
    fn messages(seconds: &[(u64, &str)]) -> Vec<String> {
        let mut log = IncidentLog::default();
        let mut now = Instant::now();
        for (term, roles) in seconds {
            let mut state =
                v1::ClusterState { term: *term, voters: 3, quorum: 2, ..Default::default() };
            for (id, role) in (1..).zip(roles.split(' ')) {
                state.leader = state.leader.or((role == "leader").then_some(id));
                state.nodes.push(v1::NodeInfo { id, ..Default::default() });
                state.members.push(v1::Member {
                    id,
                    state: role.to_owned(),
                    voter: true,
                    ..Default::default()
                });
            }
            log.observe(&state, now);
            now += Duration::from_secs(1);
        }
        log.lines().into_iter().map(|line| line.message).collect()
    }

    #[test]
    fn a_death_is_recorded_without_a_quorum() {
        let alone = (1, "down down candidate");
        assert_eq!(
            messages(&[(1, "leader follower follower"), alone, alone, alone, alone]),
            ["n1 is down", "n2 is down", "no leader: 1 of 3 up, need 2"]
        );
    }

    #[test]
    fn a_member_that_a_new_leader_has_not_heard_yet_is_no_incident() {
        let seconds = [
            (1, "leader follower follower"),
            (2, "down leader follower"),
            (2, "follower leader follower"),
        ];
        assert_eq!(messages(&seconds), ["n2 was elected leader in term 2"]);
    }

    #[test]
    fn a_death_is_listed_before_the_election_that_it_causes() {
        let after = (2, "down leader follower");
        assert_eq!(
            messages(&[(1, "leader follower follower"), after, after, after]),
            ["n1 is down", "n2 was elected leader in term 2"]
        );
    }

    #[test]
    fn a_node_that_is_still_joining_is_no_incident() {
        assert!(messages(&[(1, "leader follower down"); 5]).is_empty());
    }
}
