//! Decides when the leader advances [cluster time](crate::meta::table::clock).
//!
//! While commands come, it ticks every second. An idle leader counts the time in memory, and commits
//! it when a deadline has passed, when the next command comes, or after
//! five minutes. So an idle library hardly writes, and a new leader loses at most those minutes.
//!
//! Invariants:
//! - TIME-1: it counts no more than has passed on the monotonic clock.
//! - A leader that was frozen counts two seconds for it, so nothing expires when it wakes up.
//! - The idle time enters the log before the command that ends it. A lease that the command takes
//!   therefore begins after the jump.

#[cfg(test)]
mod tests;

use std::time::Duration;

use vs_core::unit::millis;

use crate::{
    meta::{
        Command, TableError, View,
        apply::is_housekeeping_due,
        deadlines::next_deadline,
        table::{Clock, ClusterTime, LeaderTerm},
    },
    timing::Timing,
};

/// How often the leader calls [`Timekeeper::due_tick`].
pub const TICK_INTERVAL: Duration = Duration::from_secs(1);
/// A longer pause between two calls is a stall, of which only this much counts.
const PAUSE_MAX: Duration = Duration::from_secs(2);

/// The clock of one term of a leader. `now` is its monotonic time, from any origin.
#[derive(Clone, Copy, Debug)]
pub struct Timekeeper {
    term: LeaderTerm,
    timing: Timing,
    /// The time of the term that has been counted here, and when that was.
    elapsed: Duration,
    counted_at: Duration,
    /// When the last command came, or else the term began.
    busy_at: Duration,
    deadline: Deadline,
}

/// The next moment that needs a tick.
#[derive(Clone, Copy, Debug)]
enum Deadline {
    /// The state has changed since it was looked for.
    Unknown,
    None,
    At(ClusterTime),
}

impl Timekeeper {
    #[must_use]
    pub fn new(term: LeaderTerm, timing: Timing, now: Duration) -> Self {
        Self {
            term,
            timing,
            elapsed: Duration::ZERO,
            counted_at: now,
            busy_at: now,
            deadline: Deadline::Unknown,
        }
    }

    #[must_use]
    pub fn term(&self) -> LeaderTerm {
        self.term
    }

    /// Whether no command has come for a while.
    #[must_use]
    pub fn is_idle(&self, now: Duration) -> bool {
        now.saturating_sub(self.busy_at) >= self.timing.idle_after
    }

    /// Notes that a command is about to be written. Returns the tick that has to go before it, if
    /// one has to.
    pub fn tick_before_command(&mut self, clock: Clock, now: Duration) -> Option<Command> {
        self.busy_at = now;
        self.deadline = Deadline::Unknown;

        let uncommitted = self.count(clock, now);
        (uncommitted >= TICK_INTERVAL).then(|| self.tick())
    }

    /// The tick to propose now, if one is needed.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn due_tick(
        &mut self,
        view: View<'_>,
        now: Duration,
    ) -> Result<Option<Command>, TableError> {
        let clock = view.clock()?;
        let uncommitted = self.count(clock, now);

        // The state machine learns of a new term by its first tick.
        let is_due = clock.term != self.term
            || !self.is_idle(now)
            || uncommitted >= self.timing.idle_tick
            || self.has_passed_deadline(view, clock.now.plus_ms(millis(uncommitted)))?;
        if !is_due {
            return Ok(None);
        }

        self.deadline = Deadline::Unknown;
        Ok(Some(self.tick()))
    }

    fn has_passed_deadline(&mut self, view: View<'_>, at: ClusterTime) -> Result<bool, TableError> {
        if matches!(self.deadline, Deadline::Unknown) {
            if is_housekeeping_due(view.tables)? {
                return Ok(true);
            }
            self.deadline = next_deadline(view)?.map_or(Deadline::None, Deadline::At);
        }
        Ok(matches!(self.deadline, Deadline::At(deadline) if deadline < at))
    }

    /// Counts the time since the last call. Returns how much of the term the log does not have.
    fn count(&mut self, clock: Clock, now: Duration) -> Duration {
        let committed_ms = if clock.term == self.term { clock.elapsed_ms } else { 0 };
        let committed = Duration::from_millis(committed_ms);

        // The log is ahead if this node has counted in the same term before, and then lost its quorum.
        let pause = now.saturating_sub(self.counted_at).min(PAUSE_MAX);
        self.elapsed = (self.elapsed + pause).max(committed);
        self.counted_at = now;

        self.elapsed - committed
    }

    fn tick(&self) -> Command {
        Command::Tick { term: self.term, elapsed_ms: millis(self.elapsed) }
    }
}

/// Whether a command only advances cluster time, or deletes what has expired by it. Such a command
/// does not end the idle time.
#[must_use]
pub fn is_upkeep(command: &Command) -> bool {
    match command {
        Command::Batch { entries } => entries.iter().all(|entry| is_upkeep(&entry.command)),
        command => matches!(command, Command::Tick { .. } | Command::Housekeep { .. }),
    }
}
