//! Cluster time: a clock that is part of the replicated state.
//!
//! Leases, trash and expiry use it. Only ticks of the leader advance it, so all replicas agree on
//! what has expired, a wrong wall clock expires nothing, and time stops while there is no leader. The
//! [timekeeper](crate::raft::timekeeper) decides when the leader ticks.

use std::fmt;

use serde::{Deserialize, Serialize};
use vs_core::id::NodeId;

use crate::meta::{
    table_def::{KeyPart, TableDef, load},
    view::{Read, View},
};

/// The most that one tick adds before command version 18.
pub const TICK_MS_MAX: u64 = 2_000;
/// The most that one tick adds from then on: the longest idle time, with room for a tick that is late.
pub const LONG_TICK_MS_MAX: u64 = 330_000;

/// A point in cluster time, in milliseconds since the bootstrap.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClusterTime(pub u64);

impl ClusterTime {
    #[must_use]
    pub fn plus_ms(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms))
    }
}

impl fmt::Debug for ClusterTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ms", self.0)
    }
}

impl KeyPart for ClusterTime {
    fn ser_key(&self, out: &mut Vec<u8>) {
        self.0.ser_key(out);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        u64::deser_key(bytes).map(Self)
    }
}

/// A leader and its term. They sort in the order in which they came to lead, as Raft votes do.
///
/// openraft lets a node take over a term from its leader with a lower id, so a term alone does not
/// identify a leader.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
#[serde(from = "StoredTerm", into = "StoredTerm")]
pub struct LeaderTerm {
    pub term: u64,
    /// 0 if only the term was stored: sorts below every node.
    pub node: NodeId,
}

/// The stored form: earlier releases stored the term alone.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(untagged)]
enum StoredTerm {
    Term(u64),
    Leader(u64, NodeId),
}

impl From<StoredTerm> for LeaderTerm {
    fn from(kept: StoredTerm) -> Self {
        match kept {
            StoredTerm::Term(term) => Self::new(term, NodeId(0)),
            StoredTerm::Leader(term, node) => Self::new(term, node),
        }
    }
}

impl From<LeaderTerm> for StoredTerm {
    fn from(LeaderTerm { term, node }: LeaderTerm) -> Self {
        if node == NodeId(0) { Self::Term(term) } else { Self::Leader(term, node) }
    }
}

impl LeaderTerm {
    #[must_use]
    pub fn new(term: u64, node: NodeId) -> Self {
        Self { term, node }
    }
}

impl fmt::Display for LeaderTerm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "term {} of {}", self.term, self.node)
    }
}

/// Cluster time and the tick that last moved it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Clock {
    pub now: ClusterTime,
    pub term: LeaderTerm,
    /// How much time of that term was counted.
    pub elapsed_ms: u64,
    /// The leader's wall time when `now` last advanced. `None` before command version 18.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wall_ms: Option<u64>,
}

impl Clock {
    /// The clock after a tick. A tick that was already counted, or comes from an earlier leader,
    /// changes nothing.
    #[must_use]
    pub fn after_tick(self, term: LeaderTerm, elapsed_ms: u64) -> Self {
        self.advanced(term, elapsed_ms, TICK_MS_MAX)
    }

    /// Returns the clock after a tick that was proposed at `wall_ms`. Replaces [`Self::after_tick`]
    /// from command version 18 on.
    #[must_use]
    pub fn after_long_tick(self, term: LeaderTerm, elapsed_ms: u64, wall_ms: u64) -> Self {
        let after = self.advanced(term, elapsed_ms, LONG_TICK_MS_MAX);
        if after.now == self.now { after } else { Self { wall_ms: Some(wall_ms), ..after } }
    }

    /// What cluster time would be at this wall time if the leader ticked then. It is for display:
    /// in an idle library, `now` is up to five minutes behind.
    #[must_use]
    pub fn estimate_at(self, wall_ms: u64) -> ClusterTime {
        let idle_ms = self.wall_ms.map_or(0, |ticked_ms| wall_ms.saturating_sub(ticked_ms));
        self.now.plus_ms(idle_ms.min(LONG_TICK_MS_MAX))
    }

    fn advanced(self, term: LeaderTerm, elapsed_ms: u64, step_ms_max: u64) -> Self {
        let counted_ms = match term.cmp(&self.term) {
            std::cmp::Ordering::Less => return self,
            std::cmp::Ordering::Equal => self.elapsed_ms,
            std::cmp::Ordering::Greater => 0,
        };
        let passed_ms = elapsed_ms.saturating_sub(counted_ms).min(step_ms_max);
        Self {
            now: self.now.plus_ms(passed_ms),
            term,
            elapsed_ms: elapsed_ms.max(counted_ms),
            ..self
        }
    }
}

pub(crate) struct Clocks;

impl TableDef for Clocks {
    const TAG: u8 = 0x03;
    type Id = ();
    type Value = Clock;
}

impl View<'_> {
    pub fn clock(&self) -> Read<Clock> {
        Ok(load::<Clocks>(self.tables, &())?.unwrap_or_default())
    }

    pub fn cluster_time(&self) -> Read<ClusterTime> {
        Ok(self.clock()?.now)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    proptest! {
        #[test]
        fn clocks_round_trip(now: u64, term: u64, node: u64, elapsed_ms: u64, wall_ms: Option<u64>) {
            let clock = Clock { now: ClusterTime(now), term: LeaderTerm::new(term, NodeId(node)), elapsed_ms, wall_ms };
            round_trip::<Clocks>(((), clock), ((), clock));
        }

        #[test]
        fn clock_is_monotonic_and_repeated_ticks_count_once(ticks: Vec<(u8, bool, u16)>) {
            let mut clock = Clock::default();
            for (term, second, elapsed_ms) in ticks {
                let term = LeaderTerm::new(term.into(), NodeId(1 + u64::from(second)));
                let after = clock.after_tick(term, elapsed_ms.into());
                prop_assert!(after.now >= clock.now && after.now.0 - clock.now.0 <= TICK_MS_MAX);
                prop_assert_eq!(after.after_tick(term, elapsed_ms.into()), after);
                clock = after;
            }
        }
    }

    #[test]
    fn new_leader_term_restarts_elapsed_time() {
        let first = LeaderTerm::new(1, NodeId(1));
        let clock = Clock::default().after_tick(first, 900).after_tick(first, 1_000);
        assert_eq!(clock.now, ClusterTime(1_000));
        assert_eq!(clock.after_tick(first, 60_000).now, ClusterTime(3_000));
        // the second takes over the same term
        for next in [LeaderTerm::new(2, NodeId(1)), LeaderTerm::new(1, NodeId(2))] {
            assert_eq!(clock.after_tick(next, 300).now, ClusterTime(1_300));
            assert_eq!(
                clock.after_tick(next, 300).after_tick(first, 9_000).now,
                ClusterTime(1_300)
            );
        }
    }

    #[test]
    fn a_long_tick_counts_once_and_dates_the_clock() {
        let term = LeaderTerm::new(1, NodeId(1));
        let clock = Clock::default().after_long_tick(term, 300_000, 9_000_000);

        assert_eq!(clock.now, ClusterTime(300_000));
        assert_eq!(clock.after_long_tick(term, 300_000, 9_000_500), clock);
        assert_eq!(clock.after_long_tick(term, u64::MAX, 0).now.0, 300_000 + LONG_TICK_MS_MAX);

        let estimates = [0, 9_060_000, u64::MAX].map(|wall_ms| clock.estimate_at(wall_ms).0);
        assert_eq!(estimates, [300_000, 360_000, 300_000 + LONG_TICK_MS_MAX]);
    }

    #[test]
    fn leader_terms_sort_like_raft_votes() {
        // ids of an incarnation begin at its number times 2^48
        let terms = [(0, 5), (1, 1), (1, 2), (1, 1 << 48), (1, (1 << 48) + 1), (2, 1)];
        let terms = terms.map(|(term, node)| LeaderTerm::new(term, NodeId(node)));
        assert!(terms.is_sorted_by(|a, b| a < b));
        assert_eq!(terms[2].to_string(), "term 1 of n2");
        assert!(LeaderTerm::new(1, NodeId(0)) < terms[1], "stored without a leader");
    }
}
