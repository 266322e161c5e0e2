//! Tells a child that the scheduler starves from one that hangs.
//!
//! Children have a low priority, so on a busy machine one may get almost no processor time for
//! minutes. Stopping it would discard its work, and the next attempt would starve in the same way.

use std::{fs, time::Duration};

/// How long the threads of a process have run, and how long they have waited for a processor.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct SchedulerTimes {
    running: Duration,
    waiting: Duration,
}

impl SchedulerTimes {
    /// Both times are zero if the process has ended, or if the kernel does not record them.
    pub(super) fn of(pid: u32) -> Self {
        let mut sum = Self::default();
        for thread in fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten() {
            let text = fs::read_to_string(thread.path().join("schedstat")).unwrap_or_default();
            let mut times =
                text.split(' ').map_while(|ns| ns.parse().ok()).map(Duration::from_nanos);
            sum.running += times.next().unwrap_or_default();
            sum.waiting += times.next().unwrap_or_default();
        }
        sum
    }

    /// Whether the process wanted to run for most of the `period` since `earlier`, and hardly could.
    /// A process that sleeps does not wait for a processor, and one that loops runs too much.
    pub(super) fn shows_starvation(self, earlier: Self, period: Duration) -> bool {
        let waited = self.waiting.saturating_sub(earlier.waiting);
        let ran = self.running.saturating_sub(earlier.running);
        waited >= period / 2 && ran <= period / 10
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_process_that_waits_for_a_processor_is_starved() {
        let is_starved = |running_s, waiting_s| {
            let later = SchedulerTimes {
                running: Duration::from_secs(running_s),
                waiting: Duration::from_secs(waiting_s),
            };
            later.shows_starvation(SchedulerTimes::default(), Duration::from_secs(30))
        };

        assert!(is_starved(1, 29));
        assert!(!is_starved(0, 0), "it sleeps");
        assert!(!is_starved(30, 0), "it loops");
        assert!(!is_starved(60, 180), "it loops in more threads than there are processors");
    }

    #[test]
    fn the_times_of_a_running_process_are_read() {
        // The kernel adds up a thread's time when the thread leaves the processor.
        std::thread::sleep(Duration::from_millis(1));
        assert!(SchedulerTimes::of(std::process::id()).running > Duration::ZERO);
    }
}
