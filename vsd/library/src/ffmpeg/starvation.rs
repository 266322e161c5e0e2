//! Tells a child that the scheduler starves from one that hangs.
//!
//! Children have a low priority, so on a busy machine one may get almost no processor time for
//! minutes. Stopping it would discard its work, and the next attempt would starve in the same way.

use std::{fs, time::Duration};

use nix::{time::ClockId, unistd::Pid};

/// What a process is doing at one moment.
#[derive(Clone, Copy, Debug)]
pub(super) struct Activity {
    /// The processor time of all its threads so far.
    cpu_time: Duration,
    /// Whether any of its threads is running, or waiting for a processor.
    is_runnable: bool,
}

impl Activity {
    /// A process that has ended is not runnable.
    pub(super) fn of(pid: u32) -> Self {
        let clock = ClockId::pid_cpu_clock_id(Pid::from_raw(pid.cast_signed()));
        let cpu_time = clock.and_then(ClockId::now).map_or(Duration::ZERO, Duration::from);

        let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
        let mut stats = threads.filter_map(|it| fs::read_to_string(it.path().join("stat")).ok());
        // The state follows the name, which is in parentheses and may contain any character.
        let is_runnable =
            stats.any(|stat| stat.rsplit_once(") ").is_some_and(|(_, rest)| rest.starts_with('R')));
        Self { cpu_time, is_runnable }
    }

    /// Whether the process wants to run, and has got less than `allowance` since `first`. One that
    /// is blocked does not want to run, and one that loops uses up its allowance.
    pub(super) fn is_starved_since(self, first: Self, allowance: Duration) -> bool {
        self.is_runnable && self.cpu_time.saturating_sub(first.cpu_time) < allowance
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_runnable_process_with_little_processor_time_is_starved() {
        let at =
            |cpu_s, is_runnable| Activity { cpu_time: Duration::from_secs(cpu_s), is_runnable };
        let is_starved =
            |now: Activity| now.is_starved_since(at(100, true), Duration::from_secs(15));

        assert!(is_starved(at(101, true)));
        assert!(!is_starved(at(101, false)), "it is blocked");
        assert!(!is_starved(at(115, true)), "it loops");
    }

    #[test]
    fn a_running_process_is_seen_to_run() {
        let own = Activity::of(std::process::id());
        assert!(own.is_runnable && own.cpu_time > Duration::ZERO, "{own:?}");
    }
}
