//! The clock of maintenance, which also counts the time in which the machine was suspended.
//!
//! The monotonic clock stands still during a suspend, and so does every clock of a paused virtual
//! machine. Only the wall clock shows the gap afterwards, as it does after a restart.

use std::time::Duration;

/// A smaller lead of the wall clock is a correction of that clock.
const SUSPEND_MIN: Duration = Duration::from_secs(60);

/// A monotonic clock that skips ahead when the wall clock does.
#[derive(Debug)]
pub(super) struct Uptime {
    last_running: Duration,
    last_wall_ms: u64,
    suspended: Duration,
}

impl Uptime {
    pub(super) fn new(wall_ms: u64) -> Self {
        Self { last_running: Duration::ZERO, last_wall_ms: wall_ms, suspended: Duration::ZERO }
    }

    /// Returns the time since the start. `running` is that time by the monotonic clock.
    pub(super) fn now(&mut self, running: Duration, wall_ms: u64) -> Duration {
        let by_wall = Duration::from_millis(wall_ms.saturating_sub(self.last_wall_ms));
        let gap = by_wall.saturating_sub(running.saturating_sub(self.last_running));
        if gap >= SUSPEND_MIN {
            self.suspended += gap;
        }

        self.last_running = running;
        self.last_wall_ms = wall_ms;
        running + self.suspended
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_MS: u64 = 3_600_000;

    #[test]
    fn time_in_suspend_counts() {
        let mut uptime = Uptime::new(HOUR_MS);
        assert_eq!(uptime.now(Duration::from_secs(1), 9 * HOUR_MS).as_secs(), 8 * 3_600);
    }

    #[test]
    fn a_wall_clock_that_is_set_back_changes_nothing() {
        let mut uptime = Uptime::new(9 * HOUR_MS);
        assert_eq!(uptime.now(Duration::from_secs(5), HOUR_MS).as_secs(), 5);
        assert_eq!(uptime.now(Duration::from_secs(6), HOUR_MS + 1_000).as_secs(), 6);
    }
}
