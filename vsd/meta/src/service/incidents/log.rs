//! Turns the states of the cluster that one node sees into incidents, and exchanges them with other nodes.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

use serde::{Deserialize, Serialize};
use vs_core::{codec, hash::Hash, id::NodeId, state::NodeState, unit::millis};
use vs_wire::{MemberStatus, v1};

use super::list::{Change, Incident, IncidentList, Subject};

/// A shorter outage is not recorded, since a new leader needs a moment to hear from each member.
const OUTAGE_MIN: Duration = Duration::from_secs(2);
/// By how much the clocks of two nodes may differ.
const CLOCK_SKEW_MS: u64 = 10_000;

/// The incidents that a node knows. They survive its restart.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KnownIncidents {
    /// Those that a leader has recorded or accepted.
    confirmed: IncidentList,
    /// Those that this node has seen while it knew no leader.
    unconfirmed: IncidentList,
}

impl KnownIncidents {
    fn all(&self) -> IncidentList {
        let mut all = self.confirmed.clone();
        all.merge(self.unconfirmed.incidents());
        all
    }
}

/// What a follower puts into its heartbeat.
#[derive(Debug)]
pub(crate) struct IncidentOffer {
    pub(crate) digest: Vec<u8>,
    /// Empty unless the leader misses some incidents.
    pub(crate) encoded: Vec<u8>,
}

/// What a leader answers to an [`IncidentOffer`].
#[derive(Debug, Default)]
pub(crate) struct IncidentAnswer {
    /// Empty if the follower has the same incidents.
    pub(crate) encoded: Vec<u8>,
    /// For how long the leader has had its quorum without a break.
    pub(crate) leading_ms: u64,
}

/// The incidents of one node, and what it needs to notice the next.
#[derive(Debug)]
pub(crate) struct IncidentLog {
    own_id: NodeId,
    known: KnownIncidents,
    /// What this process has seen up. Anything else, such as a node that is still joining, cannot go down.
    seen_up: BTreeSet<Subject>,
    failing_since: BTreeMap<Subject, Instant>,
    /// The last term in which this process has seen a leader, or else its first term. A leader that restarts may go on in
    /// its old term, without an election.
    known_term: Option<u64>,
    leading_since: Option<Instant>,
    /// When this process has recorded the first of the unconfirmed incidents.
    unconfirmed_since: Option<Instant>,
    is_leader_behind: bool,
}

impl IncidentLog {
    pub(crate) fn new(own_id: NodeId, known: KnownIncidents) -> Self {
        Self {
            own_id,
            known,
            seen_up: BTreeSet::new(),
            failing_since: BTreeMap::new(),
            known_term: None,
            leading_since: None,
            unconfirmed_since: None,
            is_leader_behind: false,
        }
    }

    pub(crate) fn known(&self) -> &KnownIncidents {
        &self.known
    }

    /// Lists the incidents, oldest first.
    pub(crate) fn lines(&self) -> Vec<v1::Line> {
        self.known.all().incidents().iter().map(|incident| incident.to_line()).collect()
    }

    /// Records what has changed since the last call.
    pub(crate) fn observe(&mut self, state: &v1::ClusterState, now: Instant) {
        let leads = state.leader == Some(self.own_id.0);
        self.leading_since = if leads { self.leading_since.or(Some(now)) } else { None };
        self.known_term.get_or_insert(state.term);
        if leads && state.voters == 1 {
            self.settle_unconfirmed(false);
        }

        let all = self.known.all();
        let mut incidents = self.observe_nodes(state, &all, now);
        // Until a follower has told a new leader whether it was cut off, it does not know which nodes were down.
        if leads && !self.known.unconfirmed.incidents().is_empty() {
            incidents.clear();
        }
        incidents.extend(self.observe_quorum(state, &all, now));
        if incidents.is_empty() {
            return;
        }

        if state.leader.is_none() {
            self.known.unconfirmed.merge(&incidents);
            self.unconfirmed_since.get_or_insert(now);
        } else if leads {
            self.known.confirmed.merge(&incidents);
        }
    }

    fn observe_nodes(
        &mut self,
        state: &v1::ClusterState,
        all: &IncidentList,
        now: Instant,
    ) -> Vec<Incident> {
        let leads = state.leader == Some(self.own_id.0);
        let mut incidents = Vec::new();

        for info in state.nodes.iter().filter(|info| !info.is_removed() && !info.ephemeral) {
            let node = NodeId(info.id);
            let subject = Subject::Node(node);
            let Some(is_up) = is_up(info, state) else { continue };

            // After a restart of the whole cluster, nobody has seen the node that does not come back.
            if leads && info.status() == NodeState::Down && info.weight_milli > 0 {
                self.seen_up.insert(subject);
            }

            let has_failed = self.has_failed(subject, is_up, now);
            if has_failed && !all.is_down(subject) {
                // The time of its last heartbeat puts a failure before the election that it causes.
                let silent_ms = if leads { info.heard_ms.unwrap_or(0) } else { 0 };
                let at_ms = state.at_ms.saturating_sub(silent_ms);
                incidents.push(all.next_incident(Change::NodeDown { node }, at_ms));
            } else if is_up && all.is_down(subject) {
                incidents.push(all.next_incident(Change::NodeUp { node }, state.at_ms));
            }
        }
        incidents
    }

    fn observe_quorum(
        &mut self,
        state: &v1::ClusterState,
        all: &IncidentList,
        now: Instant,
    ) -> Option<Incident> {
        let has_failed = self.has_failed(Subject::Quorum, state.leader.is_some(), now);
        let was_lost = all.is_down(Subject::Quorum);

        let change = match state.leader.map(NodeId) {
            None if has_failed && !was_lost => Change::QuorumLost,
            None => return None,
            Some(leader) => {
                let is_new_term = self.known_term.replace(state.term) != Some(state.term);
                // A single voter elects itself at each start, which is no incident.
                if is_new_term && state.voters > 1 {
                    Change::Elected { leader, term: state.term }
                } else if was_lost {
                    Change::QuorumRestored { leader }
                } else {
                    return None;
                }
            }
        };
        Some(all.next_incident(change, state.at_ms))
    }

    /// Takes one observation, and returns whether the subject was up once and has now been failing for [`OUTAGE_MIN`].
    fn has_failed(&mut self, subject: Subject, is_up: bool, now: Instant) -> bool {
        if is_up {
            self.seen_up.insert(subject);
            self.failing_since.remove(&subject);
            return false;
        }

        let since = *self.failing_since.entry(subject).or_insert(now);
        self.seen_up.contains(&subject) && now - since >= OUTAGE_MIN
    }

    /// On a follower: returns the incidents' part of the next heartbeat.
    pub(crate) fn offer(&self) -> IncidentOffer {
        let encoded =
            if self.is_leader_behind { codec::encode(&self.known.confirmed) } else { Vec::new() };
        IncidentOffer { digest: digest_of(&self.known.all()), encoded }
    }

    /// On the leader: takes a follower's offer.
    pub(crate) fn answer(&mut self, offer: &IncidentOffer, now: Instant) -> IncidentAnswer {
        if let Ok(offered) = codec::decode::<IncidentList>(&offer.encoded) {
            self.settle_unconfirmed(self.has_own_failure(&offered));
            self.known.confirmed.merge(offered.incidents());
        }

        let is_earlier_release = offer.digest.is_empty();
        let mut is_same = offer.digest == digest_of(&self.known.confirmed);
        if (is_earlier_release || is_same) && !self.known.unconfirmed.incidents().is_empty() {
            self.settle_unconfirmed(false);
            is_same = offer.digest == digest_of(&self.known.confirmed);
        }

        IncidentAnswer {
            encoded: if is_earlier_release || is_same {
                Vec::new()
            } else {
                codec::encode(&self.known.confirmed)
            },
            leading_ms: self.leading_since.map_or(0, |since| millis(now - since)),
        }
    }

    /// On a follower: takes the leader's answer to an offer.
    pub(crate) fn accept(&mut self, answer: &IncidentAnswer, now: Instant) {
        let has_offered_all = std::mem::take(&mut self.is_leader_behind);
        let Ok(of_leader) = codec::decode::<IncidentList>(&answer.encoded) else { return };

        let has_led_meanwhile =
            self.unconfirmed_since.is_some_and(|since| answer.leading_ms > millis(now - since));
        let was_cut_off = has_led_meanwhile || self.has_own_failure(&of_leader);
        if has_offered_all {
            self.known.confirmed = of_leader.clone();
        } else {
            self.known.confirmed.merge(of_leader.incidents());
        }

        self.settle_unconfirmed(was_cut_off);
        self.is_leader_behind = self.known.confirmed != of_leader;
    }

    /// Whether another node's list says that this one had failed by the time of its unconfirmed incidents.
    fn has_own_failure(&self, other: &IncidentList) -> bool {
        let Some(first) = self.known.unconfirmed.incidents().first() else { return false };
        let known = self.known.confirmed.incidents();
        other.incidents().iter().any(|incident| {
            incident.change == (Change::NodeDown { node: self.own_id })
                && incident.at_ms <= first.at_ms.saturating_add(CLOCK_SKEW_MS)
                && !known.contains(incident)
        })
    }

    /// Confirms what this node has seen without a leader, or discards it if the others had one all along.
    fn settle_unconfirmed(&mut self, was_cut_off: bool) {
        let unconfirmed = std::mem::take(&mut self.known.unconfirmed);
        self.unconfirmed_since = None;
        if !was_cut_off && !unconfirmed.incidents().is_empty() {
            self.known.confirmed.merge(unconfirmed.incidents());
        }
    }
}

fn digest_of(list: &IncidentList) -> Vec<u8> {
    Hash::of(&codec::encode(list)).0.to_vec()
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
