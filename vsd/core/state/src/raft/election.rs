//! Raft election timer with pre-vote: when a node that has lost its leader starts an election.
//!
//! The timeout is drawn again after every contact with a leader, every vote and every failed
//! attempt, so that two nodes that split the votes do not do so again. Before a node raises the
//! term it polls the others. Nodes that hear a leader would not vote for it, so a node that was cut
//! off and returns deposes no leader.
//!
//! The timeouts grow on a busy machine, where an election would only make things worse: each stall
//! of this process and each failed election doubles them, up to a limit. They halve again in every
//! quiet period.
//!
//! Invariants:
//! - The time in which this process did not run counts against no leader.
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

/// How long a leader counts as heard, in percent of `min_ms`: longer than the time between two
/// heartbeats, and short enough that the other nodes miss the leader too when the first timeout
/// ends. It does not grow with the timeouts, so a busy node does not slow the failover of a quiet
/// one.
const LEADER_STICKINESS_PERCENT: u64 = 50;

/// The timeouts double at most this often.
const DOUBLINGS_MAX: u32 = 4;
/// How much of a stall counts as time in which no leader was heard, in percent of `min_ms`.
const STALL_COUNTED_PERCENT: u64 = 10;
/// After so long without a stall or a failed election, the timeouts halve.
const QUIET_PERIOD_MS: u64 = 20_000;

/// The timer of one node. The caller passes in the time and the random numbers.
#[derive(Clone, Copy, Debug)]
pub struct ElectionTimer {
    /// On a quiet machine.
    timing: ElectionTimeout,
    doublings: u32,
    /// When the timeouts last grew or shrank, or had a reason to stay.
    adjusted_ms: u64,
    /// When this process was last seen to run.
    running_ms: u64,
    /// When this process's last stall ended.
    stalled_until_ms: Option<u64>,
    last_contact_ms: u64,
    due_ms: u64,
}

impl ElectionTimer {
    /// A node that starts cannot know that there is no leader, so it counts as having heard one.
    #[must_use]
    pub fn new(timing: ElectionTimeout, now_ms: u64, random: u64) -> Self {
        let mut election = Self {
            timing,
            doublings: 0,
            adjusted_ms: now_ms,
            running_ms: now_ms,
            stalled_until_ms: None,
            last_contact_ms: now_ms,
            due_ms: now_ms,
        };
        election.reset_deadline(now_ms, random);
        election
    }

    /// Records that the node heard a leader, or voted.
    pub fn record_leader_contact(&mut self, now_ms: u64, random: u64) {
        self.last_contact_ms = now_ms;
        self.reset_deadline(now_ms, random);
    }

    /// Records that a poll or an election starts or has failed. A failed poll is no reason to wait
    /// longer: the other nodes may just be switched off.
    pub fn record_attempt(&mut self, now_ms: u64, random: u64) {
        self.reset_deadline(now_ms, random);
    }

    /// Records that this node raised the term, and heard no leader before its next timeout.
    pub fn record_failed_election(&mut self, now_ms: u64) {
        self.double_timeouts(now_ms);
    }

    /// Records that this process is running, and so detects stalls. Call it several times within
    /// the shortest timeout, and before every decision.
    pub fn record_running(&mut self, now_ms: u64) {
        let pause_ms = now_ms.saturating_sub(self.running_ms);
        self.running_ms = now_ms;

        if pause_ms >= self.timing.min_ms {
            // The others stall as this process does, so the timeout should outlast two such pauses.
            if 2 * pause_ms > self.timeout().min_ms {
                self.double_timeouts(now_ms);
            }
            if 4 * pause_ms > self.timeout().min_ms {
                self.adjusted_ms = now_ms;
            }

            // The leader's heartbeats may be waiting in a socket, so the timer stands still during
            // a stall. It does not start again, and a little of each stall counts, or a process
            // that stalls often would never miss a dead leader.
            let lost_ms = pause_ms - self.timing.min_ms * STALL_COUNTED_PERCENT / 100;
            self.due_ms = self.due_ms.saturating_add(lost_ms);
            self.last_contact_ms = self.last_contact_ms.saturating_add(lost_ms).min(now_ms);
            self.stalled_until_ms = Some(now_ms);
        }

        if now_ms.saturating_sub(self.adjusted_ms) >= QUIET_PERIOD_MS {
            self.doublings = self.doublings.saturating_sub(1);
            self.adjusted_ms = now_ms;
        }
    }

    /// Records that nothing had to run since the last call, so that this pause was no stall.
    pub fn record_rest(&mut self, now_ms: u64) {
        self.running_ms = now_ms;
    }

    /// For a leader: whether it has had no time yet to hear from its followers again.
    #[must_use]
    pub fn has_just_stalled(&self, now_ms: u64) -> bool {
        self.stalled_until_ms
            .is_some_and(|until_ms| now_ms.saturating_sub(until_ms) < self.timing.min_ms)
    }

    /// The range that timeouts are drawn from now.
    #[must_use]
    pub fn timeout(&self) -> ElectionTimeout {
        ElectionTimeout {
            min_ms: self.timing.min_ms << self.doublings,
            max_ms: self.timing.max_ms << self.doublings,
        }
    }

    fn double_timeouts(&mut self, now_ms: u64) {
        self.doublings = (self.doublings + 1).min(DOUBLINGS_MAX);
        self.adjusted_ms = now_ms;
    }

    fn reset_deadline(&mut self, now_ms: u64, random: u64) {
        let ElectionTimeout { min_ms, max_ms } = self.timeout();
        let range_ms = max_ms.saturating_sub(min_ms).max(1);
        self.due_ms = now_ms.saturating_add(min_ms).saturating_add(random % range_ms);
    }

    /// When this node last heard a leader, or voted.
    #[must_use]
    pub fn last_contact_ms(&self) -> u64 {
        self.last_contact_ms
    }

    /// When the current timeout ends.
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
