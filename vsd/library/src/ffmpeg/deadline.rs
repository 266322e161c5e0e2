//! [`ReadDeadline`]: stops waiting for a child process that hangs, but not for one that is only starved.
//!
//! Children have a low priority, so on a busy machine one may get almost no processor time for
//! minutes. Stopping it would discard its work, and the next attempt would starve in the same way.

use std::{fs, pin::pin, time::Duration};

use nix::{time::ClockId, unistd::Pid};
use tokio::time::{Instant, timeout_at};
use vsd_base::config::MediaConfig;
use vsd_core_media::upload::host::ProcessError;

/// Why reading from a child failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ChildReadError {
    #[error("no output for {} s", .0.as_secs())]
    Stalled(Duration),
    #[error("it took longer than {} s", .0.as_secs())]
    TooLong(Duration),
    #[error("cannot read from the pipe: {0}")]
    Pipe(String),
}

impl ChildReadError {
    /// Converts the error. `work` names what was stopped in its message.
    pub(crate) fn to_process_error(&self, work: &str) -> ProcessError {
        let why = format!("{work} was stopped: {self}");
        match self {
            Self::Stalled(_) | Self::Pipe(_) => ProcessError::Crashed(why),
            Self::TooLong(_) => ProcessError::TimedOut(why),
        }
    }
}

/// Limits the time that a child gives no output, and its whole time.
#[derive(Debug)]
pub(crate) struct ReadDeadline {
    pid: Option<u32>,
    stall: Duration,
    total: Duration,
    end: Instant,
}

impl ReadDeadline {
    pub(crate) fn new(media: &MediaConfig, pid: Option<u32>) -> Self {
        let total = media.timeout.0;
        Self { pid, stall: media.stall_timeout.0, total, end: Instant::now() + total }
    }

    /// Waits for one read, within both limits. A child that gets no processor time has not stalled.
    pub(crate) async fn read<T>(
        &self,
        reading: impl Future<Output = std::io::Result<T>>,
    ) -> Result<T, ChildReadError> {
        let mut reading = pin!(reading);
        // The child is watched only from the middle of the limit, so an ordinary read costs nothing.
        let period = self.stall / 2;
        // A child that uses this much processor time without any output is in a loop.
        let cpu_allowance = self.stall / 4;
        let mut first = None;

        loop {
            let until = self.end.min(Instant::now() + period);
            if let Ok(read) = timeout_at(until, &mut reading).await {
                return read.map_err(|error| ChildReadError::Pipe(error.to_string()));
            }
            if until == self.end {
                return Err(ChildReadError::TooLong(self.total));
            }

            let activity = self.pid.map(Activity::of).unwrap_or_default();
            if first.is_some_and(|first| !activity.is_starved_since(first, cpu_allowance)) {
                return Err(ChildReadError::Stalled(self.stall));
            }
            first.get_or_insert(activity);
        }
    }
}

/// What a process is doing at one moment.
#[derive(Clone, Copy, Debug, Default)]
struct Activity {
    /// The processor time of all its threads so far.
    cpu_time: Duration,
    /// Whether any of its threads is running, or waiting for a processor.
    is_runnable: bool,
}

impl Activity {
    /// A process that has ended is not runnable.
    fn of(pid: u32) -> Self {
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
    fn is_starved_since(self, first: Self, allowance: Duration) -> bool {
        self.is_runnable && self.cpu_time.saturating_sub(first.cpu_time) < allowance
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use tokio::io::AsyncReadExt;
    use vsd_core_media::encode::encoder::Priority;

    use super::*;
    use crate::ffmpeg::child::ChildProcess;

    #[tokio::test]
    async fn a_child_that_hangs_is_stopped_and_reaped() {
        let media = MediaConfig {
            stall_timeout: vsd_base::config::HumanDuration(Duration::from_millis(200)),
            ..MediaConfig::default()
        };
        let mut child = ChildProcess::start(
            &media,
            Path::new("sleep"),
            &["60".to_owned()],
            0,
            Vec::new(),
            Priority::Low,
        )
        .expect("started");
        let pid = child.pid().expect("running");
        let deadline = ReadDeadline::new(&media, child.pid());
        let read = deadline.read(child.stdout.read(&mut [0; 8])).await;
        assert_eq!(read, Err(ChildReadError::Stalled(Duration::from_millis(200))));
        child.stop().await;
        assert!(!Path::new(&format!("/proc/{pid}")).exists(), "no zombie is left");
    }

    #[tokio::test]
    async fn a_child_that_loops_without_output_has_stalled() {
        let stall = Duration::from_millis(40);
        let stall_timeout = vsd_base::config::HumanDuration(stall);
        let media = MediaConfig { stall_timeout, ..MediaConfig::default() };
        let args = ["-c", "while :; do :; done"].map(str::to_owned);
        let started =
            ChildProcess::start(&media, Path::new("sh"), &args, 0, Vec::new(), Priority::Low);
        let mut child = started.expect("started");

        let read =
            ReadDeadline::new(&media, child.pid()).read(child.stdout.read(&mut [0; 8])).await;
        assert_eq!(read, Err(ChildReadError::Stalled(stall)));
        child.stop().await;
    }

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
