//! How fast data arrives, and whether playback can start without stalling later.
//!
//! Only the time with fetches in flight counts.

use std::{collections::VecDeque, time::Duration};

/// Length of one bucket of recent throughput, and how many buckets are kept.
const BUCKET: Duration = Duration::from_millis(250);
const BUCKETS_MAX: usize = 20;
/// With fewer bytes the rate is unknown.
const SAMPLE_BYTES_MIN: u64 = 32 << 10;
/// After this much time or this many bytes, the rate says more about bandwidth than about latency.
const SETTLED: Bucket = Bucket { busy: Duration::from_secs(1), bytes: 4 << 20 };
/// Fetches are assumed to take this much longer than measured, because rates fluctuate.
const SAFETY_FACTOR: f64 = 1.3;

#[derive(Clone, Copy, Debug, Default)]
struct Bucket {
    busy: Duration,
    bytes: u64,
}

/// Bytes over time: since the start, and over the last seconds.
#[derive(Clone, Debug, Default)]
pub struct Throughput {
    last: Duration,
    total: Bucket,
    recent: VecDeque<Bucket>,
}

impl Throughput {
    /// Moves on to `now`. `busy` says whether fetches were in flight since the last call.
    pub fn advance(&mut self, now: Duration, busy: bool) {
        let elapsed = now.saturating_sub(self.last);
        self.last = now;
        if busy {
            self.total.busy += elapsed;
            self.bucket().busy += elapsed;
        }
    }

    /// Counts bytes that have just arrived.
    pub fn received(&mut self, bytes: u64) {
        self.total.bytes += bytes;
        self.bucket().bytes += bytes;
    }

    /// The current bucket. A new one is begun when the last is full.
    fn bucket(&mut self) -> &mut Bucket {
        if self.recent.back().is_none_or(|bucket| bucket.busy >= BUCKET) {
            self.recent.push_back(Bucket::default());
            if self.recent.len() > BUCKETS_MAX {
                self.recent.pop_front();
            }
        }
        let last = self.recent.len() - 1;
        &mut self.recent[last]
    }

    /// Recent rate in bit/s; none before enough has arrived.
    #[must_use]
    pub fn recent_bps(&self) -> Option<f64> {
        Some(self.recent_sum()).filter(|sum| sum.bytes >= SAMPLE_BYTES_MIN).map(rate_bps)
    }

    /// Like [`Self::recent_bps`], but gives an upper bound when almost nothing has arrived for a
    /// while.
    pub(crate) fn estimate_bps(&self) -> Option<f64> {
        let sum = self.recent_sum();
        self.recent_bps()
            .or((sum.busy >= BUCKET).then(|| rate_bps(Bucket { bytes: SAMPLE_BYTES_MIN, ..sum })))
    }

    /// Like [`Self::recent_bps`], but none until [`SETTLED`] is reached.
    pub(crate) fn settled_bps(&self) -> Option<f64> {
        if self.total.busy >= SETTLED.busy || self.total.bytes >= SETTLED.bytes {
            self.recent_bps()
        } else {
            None
        }
    }

    fn recent_sum(&self) -> Bucket {
        Bucket {
            busy: self.recent.iter().map(|bucket| bucket.busy).sum(),
            bytes: self.recent.iter().map(|bucket| bucket.bytes).sum(),
        }
    }

    /// Drops the recent samples, so that the rate is measured anew.
    pub(crate) fn forget_recent(&mut self) {
        self.recent.clear();
    }

    /// Mean rate since the start in Mbit/s; 0 when nothing has arrived.
    #[must_use]
    pub fn mean_mbps(&self) -> f64 {
        if self.total.bytes == 0 { 0.0 } else { rate_bps(self.total) / 1e6 }
    }
}

#[allow(clippy::cast_precision_loss, reason = "a video is far below 2^52 bytes")]
fn rate_bps(bucket: Bucket) -> f64 {
    bucket.bytes as f64 * 8.0 / bucket.busy.as_secs_f64().max(1e-4)
}

/// A chunk that is not buffered yet.
#[derive(Clone, Copy, Debug)]
pub struct UpcomingChunk {
    /// When it is needed, counted from the start of playback.
    pub due: Duration,
    /// Bytes still to fetch.
    pub bytes: u64,
}

/// Whether all of `upcoming`, ordered by due time, would arrive in time at `rate_bps`.
///
/// Fetches in flight share the rate, so a chunk may arrive as late as the last of `concurrency`
/// chunks from it on.
#[must_use]
#[allow(clippy::cast_precision_loss, reason = "a buffer is far below 2^52 bytes")]
pub fn can_play_through(upcoming: &[UpcomingChunk], rate_bps: f64, concurrency: usize) -> bool {
    let mut sum = 0;
    let cumulative: Vec<u64> = upcoming
        .iter()
        .map(|chunk| {
            sum += chunk.bytes;
            sum
        })
        .collect();

    let sharing = concurrency.saturating_sub(1);
    let in_time = |(at, chunk): (usize, &UpcomingChunk)| {
        let bytes = cumulative[(at + sharing).min(cumulative.len() - 1)];
        bytes as f64 * 8.0 / rate_bps.max(1.0) * SAFETY_FACTOR <= chunk.due.as_secs_f64()
    };
    upcoming.iter().enumerate().all(in_time)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chunks(first_due_s: u64) -> Vec<UpcomingChunk> {
        (0..10)
            .map(|i| UpcomingChunk {
                due: Duration::from_secs(first_due_s + 2 * i),
                bytes: 1_000_000,
            })
            .collect()
    }

    #[test]
    fn a_fast_source_starts_with_little_and_a_slow_one_does_not() {
        // The video needs 4 Mbit/s.
        assert!(can_play_through(&chunks(1), 100e6, 4));
        assert!(!can_play_through(&chunks(0), 100e6, 4), "what is due now must be buffered");
        assert!(!can_play_through(&chunks(1), 6e6, 4));
        assert!(can_play_through(&chunks(8), 6e6, 4));
        assert!(can_play_through(&chunks(2), 6e6, 1));
        assert!(!can_play_through(&chunks(8), 3e6, 4));
        assert!(can_play_through(&[], 0.0, 4));
    }

    #[test]
    fn idle_time_does_not_count() {
        let mut throughput = Throughput::default();
        assert_eq!(throughput.recent_bps(), None);
        for second in 1..=20 {
            throughput.advance(Duration::from_secs(second), second % 2 == 0);
            if second % 2 == 0 {
                throughput.received(125_000);
            }
        }
        assert!((throughput.mean_mbps() - 1.0).abs() < 1e-6);
        assert!((throughput.recent_bps().expect("enough came") - 1e6).abs() < 1.0);
    }
}
