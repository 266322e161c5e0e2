//! Raft election timer with pre-vote: when a node that has lost its leader starts an election.
//!
//! The timeout is drawn again after every contact with a leader, every vote and every failed attempt, so that two nodes
//! that split the votes do not do so again. Before a node raises the term it polls the others. Nodes that hear a leader
//! would not vote for it, so a node that was cut off and returns deposes no leader.
//!
//! Invariants:
//! - A node waits at least `min_ms` after it heard a leader, voted or tried.
//! - It would not vote for a node whose log is behind its own, nor while it hears a leader.

#[cfg(test)]
mod tests;

/// The range that election timeouts are drawn from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ElectionTimeout {
    pub min_ms: u64,
    /// Exclusive.
    pub max_ms: u64,
}

/// How long a leader counts as heard, in percent of `min_ms`: longer than the time between two heartbeats, and short
/// enough that the other nodes miss the leader too when the first timeout ends.
const LEADER_STICKINESS_PERCENT: u64 = 50;

#[derive(Clone, Copy, Debug)]
pub struct ElectionTimer {
    timing: ElectionTimeout,
    last_contact_ms: u64,
    due_ms: u64,
}

impl ElectionTimer {
    /// A node that starts cannot know that there is no leader, so it counts as having heard one.
    #[must_use]
    pub fn new(timing: ElectionTimeout, now_ms: u64, random: u64) -> Self {
        let mut election = Self { timing, last_contact_ms: now_ms, due_ms: now_ms };
        election.reset_deadline(now_ms, random);
        election
    }

    /// The node heard a leader, or voted.
    pub fn record_leader_contact(&mut self, now_ms: u64, random: u64) {
        self.last_contact_ms = now_ms;
        self.reset_deadline(now_ms, random);
    }

    /// A poll or an election starts or has failed.
    pub fn record_attempt(&mut self, now_ms: u64, random: u64) {
        self.reset_deadline(now_ms, random);
    }

    fn reset_deadline(&mut self, now_ms: u64, random: u64) {
        let range_ms = self.timing.max_ms.saturating_sub(self.timing.min_ms).max(1);
        self.due_ms = now_ms.saturating_add(self.timing.min_ms).saturating_add(random % range_ms);
    }

    #[must_use]
    pub fn deadline_ms(&self) -> u64 {
        self.due_ms
    }

    #[must_use]
    pub fn is_due(&self, now_ms: u64) -> bool {
        now_ms >= self.due_ms
    }

    /// Whether this node, with the last log entry `mine`, would vote for a candidate with `theirs`.
    #[must_use]
    pub fn would_grant_vote<L: Ord>(&self, now_ms: u64, mine: L, theirs: L) -> bool {
        let hears_leader = now_ms.saturating_sub(self.last_contact_ms)
            < self.timing.min_ms * LEADER_STICKINESS_PERCENT / 100;
        theirs >= mine && !hears_leader
    }
}
