//! Detects slow disks, and directories whose chunks can no longer be read.
//!
//! A slow disk blocks its callers, so slowness is measured by the clock, without a call. A disk
//! that has not been used for a minute may have stopped, so it gets time to spin up.
//!
//! One unreadable chunk says nothing of the others, and on a dead disk they would be found one by
//! one. So any I/O error makes the directory read a sample of its chunks. When the whole sample is
//! bad, or the disk has not answered for long, all chunks of the directory count as lost and are
//! repaired elsewhere. An unreadable directory is sampled again after as long as it has been
//! unreadable: after a short failure soon, and a dead disk rarely.
//!
//! An idle disk has no errors to show, so each is also sampled once a day. That happens a few hours
//! early if the disk is awake then. A sample ends with the first chunk that can be read.

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use vs_core::sync::lock;
use vsd_core_engine::storage::{ChunkKey, Disk, EngineReader, Stats};

/// Chunks in a sample.
pub(crate) const SAMPLE_CHUNKS: usize = 16;

/// Least time between two samples of an unreadable directory.
const SAMPLE_INTERVAL_MIN: Duration = Duration::from_secs(1);

/// The time after which a directory is sampled while its disk is awake, and even if it may sleep.
const DAILY_SAMPLE_AWAKE: Duration = Duration::from_secs(20 * 3_600);
const DAILY_SAMPLE_MAX: Duration = Duration::from_secs(24 * 3_600);

/// Why a directory is lost.
const UNREADABLE: &str = "its chunks cannot be read";
const SILENT: &str = "its disk has not responded for a long time";

/// Decides whether the chunks of a directory count as lost.
#[derive(Debug)]
pub(crate) struct LossDetector {
    /// How long a disk may take for a call, and the longest time between two samples of an
    /// unreadable directory.
    silence_max: Duration,
    is_unreadable: AtomicBool,
    /// Whether a sample was asked for since the last one began.
    is_requested: AtomicBool,
    sampling: Mutex<SampleState>,
}

#[derive(Debug)]
struct SampleState {
    /// Read errors, and a failed write, as of the last sample.
    failures: u64,
    /// Since when the directory is readable or unreadable, as it is now.
    since: Instant,
    sampled_at: Instant,
    /// The last chunk of the last sample.
    sampled: Option<ChunkKey>,
}

impl LossDetector {
    pub(crate) fn new(silence_max: Duration) -> Self {
        let now = Instant::now();
        let sampling = SampleState { failures: 0, since: now, sampled_at: now, sampled: None };
        Self {
            silence_max,
            is_unreadable: AtomicBool::new(false),
            is_requested: AtomicBool::new(false),
            sampling: Mutex::new(sampling),
        }
    }

    /// Makes a sample due, unless the directory is known to be unreadable.
    pub(crate) fn request_sample(&self) {
        self.is_requested.store(true, Relaxed);
    }

    /// Why the directory counts as lost, if it does. Does not call the disk.
    pub(crate) fn loss_reason(&self, calls: &InFlightCalls) -> Option<&'static str> {
        if self.is_unreadable.load(Relaxed) {
            Some(UNREADABLE)
        } else if calls.has_call_older_than(self.silence_max) {
            Some(SILENT)
        } else {
            None
        }
    }

    /// Reads a sample after a new failure, or when the next one is due. May block; for one thread
    /// only.
    pub(crate) fn sample_if_needed<D: Disk>(
        &self,
        reader: &EngineReader<D>,
        stats: &Stats,
        calls: &Arc<InFlightCalls>,
    ) {
        let mut sampling = lock(&self.sampling);
        let is_unreadable = self.is_unreadable.load(Relaxed);
        let is_due = if is_unreadable {
            sampling.sampled_at.elapsed() >= self.sample_interval(&sampling)
        } else {
            self.is_requested.swap(false, Relaxed)
                || failures(stats) != sampling.failures
                || is_daily_sample_due(sampling.sampled_at.elapsed(), calls.may_sleep())
        };
        if !is_due {
            return;
        }

        // This gives a disk that sleeps the time to spin up.
        let _call = calls.begin();
        let (differs, last) = reader.probe_sample(is_unreadable, sampling.sampled, SAMPLE_CHUNKS);
        let now = Instant::now();
        if differs {
            self.is_unreadable.store(!is_unreadable, Relaxed);
            sampling.since = now;
        }

        // the sample's own errors must not cause another one
        let failures = failures(&reader.stats_with_space(stats.space));
        *sampling = SampleState { failures, since: sampling.since, sampled_at: now, sampled: last };
    }

    /// How long after a sample an unreadable directory is sampled again.
    fn sample_interval(&self, sampling: &SampleState) -> Duration {
        sampling
            .sampled_at
            .duration_since(sampling.since)
            .max(SAMPLE_INTERVAL_MIN)
            .min(self.silence_max)
    }
}

fn is_daily_sample_due(since_last: Duration, may_sleep: bool) -> bool {
    since_last >= if may_sleep { DAILY_SAMPLE_MAX } else { DAILY_SAMPLE_AWAKE }
}

fn failures(stats: &Stats) -> u64 {
    stats.corrupt_reads + u64::from(stats.read_only_reason.is_some())
}

/// When a disk may have stopped, and how long it may take to start.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SpinUp {
    pub(crate) asleep_after: Duration,
    pub(crate) time: Duration,
}

/// The calls in flight on one disk.
#[derive(Debug)]
pub(crate) struct InFlightCalls {
    slow_after: Duration,
    spin_up: SpinUp,
    calls: Mutex<Calls>,
}

#[derive(Debug)]
struct Calls {
    next: u64,
    /// When each began, oldest first.
    began: BTreeMap<u64, Instant>,
    /// After a slow call the disk counts as slow for a while: the next call may take as long.
    slow_until: Option<Instant>,
    /// When a read or a write last began.
    used_at: Instant,
    /// No call is slow before this.
    spinning_up_until: Instant,
}

/// A call in flight, until it is dropped.
#[derive(Debug)]
pub(crate) struct InFlightCall {
    of: Arc<InFlightCalls>,
    number: u64,
}

impl InFlightCalls {
    pub(crate) fn new(slow_after: Duration, spin_up: SpinUp) -> Arc<Self> {
        let now = Instant::now();
        let calls = Calls {
            next: 0,
            began: BTreeMap::new(),
            slow_until: None,
            used_at: now,
            spinning_up_until: now,
        };
        Arc::new(Self { slow_after, spin_up, calls: Mutex::new(calls) })
    }

    /// Records a read or a write as in flight until the result is dropped.
    pub(crate) fn begin(self: &Arc<Self>) -> InFlightCall {
        let now = Instant::now();
        let mut calls = self.calls();
        if self.has_been_unused(&calls) {
            calls.spinning_up_until = now + self.spin_up.time;
        }
        calls.used_at = now;
        drop(calls);

        self.begin_check()
    }

    /// Records a read that is over already. Otherwise a busy disk would seem to be asleep.
    pub(crate) fn note_use(&self) {
        self.calls().used_at = Instant::now();
    }

    /// Records a call as in flight until the result is dropped. For calls that the kernel serves
    /// from memory, which keep no disk awake.
    pub(crate) fn begin_check(self: &Arc<Self>) -> InFlightCall {
        let mut calls = self.calls();
        let number = calls.next;
        calls.next += 1;
        calls.began.insert(number, Instant::now());
        InFlightCall { of: Arc::clone(self), number }
    }

    /// Whether a call is slow, or was a moment ago.
    pub(crate) fn is_slow(&self) -> bool {
        let calls = self.calls();
        let oldest = calls.began.first_key_value();
        oldest.is_some_and(|(_, began)| self.is_overdue(&calls, *began))
            || calls.slow_until.is_some_and(|until| until > Instant::now())
    }

    fn is_overdue(&self, calls: &Calls, began: Instant) -> bool {
        began.elapsed() > self.slow_after && calls.spinning_up_until <= Instant::now()
    }

    /// Whether the disk may have stopped.
    pub(crate) fn may_sleep(&self) -> bool {
        self.has_been_unused(&self.calls())
    }

    /// Whether the next call may have to wait for the disk to start.
    pub(crate) fn may_spin_up(&self) -> bool {
        let calls = self.calls();
        self.has_been_unused(&calls) || calls.spinning_up_until > Instant::now()
    }

    /// A disk that hangs is not unused.
    fn has_been_unused(&self, calls: &Calls) -> bool {
        let hangs = calls.began.values().any(|began| began.elapsed() > self.slow_after);
        !hangs && calls.used_at.elapsed() >= self.spin_up.asleep_after
    }

    /// Whether a call has been in flight for longer than this.
    pub(crate) fn has_call_older_than(&self, long: Duration) -> bool {
        self.calls().began.first_key_value().is_some_and(|(_, began)| began.elapsed() > long)
    }

    fn calls(&self) -> MutexGuard<'_, Calls> {
        lock(&self.calls)
    }
}

impl Drop for InFlightCall {
    fn drop(&mut self) {
        let slow_after = self.of.slow_after;
        let mut calls = self.of.calls();
        let began = calls.began.remove(&self.number);
        if began.is_some_and(|began| self.of.is_overdue(&calls, began)) {
            calls.slow_until = Some(Instant::now() + slow_after);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_daily_sample_prefers_a_disk_that_is_awake() {
        let is_due = |hours, may_sleep| is_daily_sample_due(Duration::from_hours(hours), may_sleep);
        assert_eq!([19, 21].map(|hours| is_due(hours, false)), [false, true]);
        assert_eq!([21, 24].map(|hours| is_due(hours, true)), [false, true]);
    }
}
