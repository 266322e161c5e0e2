//! A list of incidents, which can be merged with the list of another node in any order and any number of times.

use std::{collections::BTreeMap, time::Duration};

use serde::{Deserialize, Serialize};
use vs_core::{id::NodeId, unit::duration_in_words};
use vs_wire::v1;

pub(super) const INCIDENTS_MAX: usize = 100;
/// Incidents of one subject that follow each other within this time form a streak.
const STREAK_GAP_MS: u64 = 600_000;
/// How many incidents are kept from the start and from the end of a streak.
const STREAK_HEAD: u32 = 4;
const STREAK_TAIL: u32 = 2;

/// What has happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Change {
    NodeDown {
        node: NodeId,
    },
    NodeUp {
        node: NodeId,
    },
    QuorumLost,
    /// A leader has its quorum back, without an election.
    QuorumRestored {
        leader: NodeId,
    },
    Elected {
        leader: NodeId,
        term: u64,
    },
}

/// What goes down and comes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    Node(NodeId),
    Quorum,
}

impl Change {
    fn subject(self) -> Subject {
        match self {
            Self::NodeDown { node } | Self::NodeUp { node } => Subject::Node(node),
            Self::QuorumLost | Self::QuorumRestored { .. } | Self::Elected { .. } => {
                Subject::Quorum
            }
        }
    }

    fn is_outage(self) -> bool {
        matches!(self, Self::NodeDown { .. } | Self::QuorumLost)
    }

    /// Whether this says nothing new after `previous`, as when two nodes have seen the same failure.
    fn repeats(self, previous: Self) -> bool {
        let is_election = matches!(self, Self::Elected { .. });
        self == previous || (!is_election && self.is_outage() == previous.is_outage())
    }
}

/// Incidents sort by their time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Incident {
    pub(super) at_ms: u64,
    pub(super) change: Change,
    /// When the streak began that this incident belongs to.
    streak_began_ms: u64,
    /// The position in that streak, from 1.
    position: u32,
}

impl Incident {
    fn streak(&self) -> (Subject, u64) {
        (self.change.subject(), self.streak_began_ms)
    }

    pub(super) fn to_line(self) -> v1::Line {
        let (kind, mut message) = match self.change {
            Change::NodeDown { node } => ("node_down", format!("{node} is down")),
            Change::NodeUp { node } => ("node_up", format!("{node} is up again")),
            Change::QuorumLost => ("quorum_lost", "no leader: the quorum is lost".to_owned()),
            Change::QuorumRestored { leader } => {
                ("quorum_restored", format!("{leader} is the leader again"))
            }
            Change::Elected { leader, term } => {
                ("leader_elected", format!("{leader} was elected leader in term {term}"))
            }
        };
        if self.position > STREAK_HEAD + STREAK_TAIL {
            let lasted = Duration::from_millis(self.at_ms.saturating_sub(self.streak_began_ms));
            message +=
                &format!(" (flapping: {} changes in {})", self.position, duration_in_words(lasted));
        }

        let sentence = message.clone();
        v1::Line {
            at_ms: self.at_ms,
            kind: kind.to_owned(),
            message,
            sentence,
            ..Default::default()
        }
    }
}

/// The newest incidents, oldest first, without repetitions and without the middle of long streaks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct IncidentList(Vec<Incident>);

impl IncidentList {
    pub(super) fn incidents(&self) -> &[Incident] {
        &self.0
    }

    fn last_of(&self, subject: Subject) -> Option<&Incident> {
        self.0.iter().rfind(|incident| incident.change.subject() == subject)
    }

    /// Whether the last incident of a subject is the start of an outage.
    pub(super) fn is_down(&self, subject: Subject) -> bool {
        self.last_of(subject).is_some_and(|incident| incident.change.is_outage())
    }

    /// Makes the incident that follows this list. It sorts after the last one of its subject, even if the clocks of the
    /// nodes differ.
    pub(super) fn next_incident(&self, change: Change, at_ms: u64) -> Incident {
        let last = self.last_of(change.subject());
        let at_ms = last.map_or(at_ms, |last| at_ms.max(last.at_ms.saturating_add(1)));
        match last {
            Some(last) if at_ms - last.at_ms <= STREAK_GAP_MS => {
                Incident { at_ms, change, position: last.position.saturating_add(1), ..*last }
            }
            _ => Incident { at_ms, change, streak_began_ms: at_ms, position: 1 },
        }
    }

    pub(super) fn merge(&mut self, others: &[Incident]) {
        self.0.extend(others);
        self.0.sort_unstable();

        self.drop_middle_of_streaks();
        self.drop_repetitions();
        self.0.drain(..self.0.len().saturating_sub(INCIDENTS_MAX));
    }

    fn drop_middle_of_streaks(&mut self) {
        let mut lengths = BTreeMap::new();
        for incident in &self.0 {
            let length = lengths.entry(incident.streak()).or_insert(0);
            *length = incident.position.max(*length);
        }

        self.0.retain(|incident| {
            let length = lengths[&incident.streak()];
            let is_before_gap =
                incident.position == STREAK_HEAD && length > STREAK_HEAD + STREAK_TAIL;

            // An outage whose end is dropped would seem to last until the end of the streak.
            let is_in_head =
                incident.position <= STREAK_HEAD && !(is_before_gap && incident.change.is_outage());
            is_in_head || length - incident.position < STREAK_TAIL
        });
    }

    fn drop_repetitions(&mut self) {
        let mut latest = BTreeMap::new();
        self.0.retain(|incident| {
            let previous: Option<Incident> = latest.insert(incident.change.subject(), *incident);
            let Some(previous) = previous else { return true };

            // The incidents between these two were dropped, so the later one is news.
            let follows_gap = previous.streak() == incident.streak()
                && incident.position > previous.position.saturating_add(1);
            follows_gap || !incident.change.repeats(previous.change)
        });
    }
}
