//! Measures bytes per second.

use std::{collections::VecDeque, time::Duration};

use vs_core::unit::millis;

/// The span over which [`ThroughputWindow`] measures.
const RATE_WINDOW: Duration = Duration::from_secs(10);
/// The span that one measurement of [`ThroughputMeter`] covers.
const WINDOW: Duration = Duration::from_secs(2);
/// A measurement that takes this long replaces the average: the job hangs.
const STALL: Duration = Duration::from_secs(10);
/// Weight of the newest measurement in the average, in percent.
const ALPHA_PERCENT: u64 = 30;

/// Bytes written per second, over the last seconds of work.
#[derive(Clone, Debug, Default)]
pub struct ThroughputWindow {
    written: VecDeque<(Duration, u64)>,
}

impl ThroughputWindow {
    /// Records bytes that were written now.
    pub fn add(&mut self, now: Duration, bytes: u64) {
        self.written.push_back((now, bytes));
        self.forget(now);
    }

    fn forget(&mut self, now: Duration) {
        while self.written.front().is_some_and(|(at, _)| now.saturating_sub(*at) > RATE_WINDOW) {
            self.written.pop_front();
        }
    }

    /// None when too little was written to tell.
    pub fn bytes_per_s(&mut self, now: Duration) -> Option<u64> {
        self.forget(now);
        let (first, _) = self.written.front()?;
        let ms = millis(now.saturating_sub(*first));
        let bytes: u64 = self.written.iter().map(|(_, bytes)| bytes).sum();
        (ms >= 500).then(|| bytes.saturating_mul(1_000) / ms)
    }
}

/// Bytes per second of a job, as a moving average.
#[derive(Clone, Debug, Default)]
pub(crate) struct ThroughputMeter {
    window: Option<Window>,
    bytes_per_s: Option<u64>,
}

#[derive(Clone, Debug)]
struct Window {
    since: Duration,
    bytes: u64,
}

impl ThroughputMeter {
    /// Discards all measurements when the job starts or resumes.
    pub(crate) fn restart(&mut self, now: Duration) {
        *self = Self { window: Some(Window { since: now, bytes: 0 }), bytes_per_s: None };
    }

    /// Records progress, and updates the average once [`WINDOW`] has passed.
    pub(crate) fn add(&mut self, now: Duration, bytes: u64) {
        let window = self.window.get_or_insert(Window { since: now, bytes: 0 });
        window.bytes += bytes;
        let elapsed = now.saturating_sub(window.since);
        if elapsed >= WINDOW {
            let fresh = per_second(window.bytes, elapsed);
            let blend = |known: u64| (known * (100 - ALPHA_PERCENT) + fresh * ALPHA_PERCENT) / 100;
            self.bytes_per_s = Some(self.bytes_per_s.map_or(fresh, blend));
            self.window = Some(Window { since: now, bytes: 0 });
        }
    }

    /// None before the first measurement.
    #[must_use]
    pub(crate) fn bytes_per_s(&self, now: Duration) -> Option<u64> {
        match &self.window {
            Some(window) if now.saturating_sub(window.since) >= STALL => {
                Some(per_second(window.bytes, now.saturating_sub(window.since)))
            }
            _ => self.bytes_per_s,
        }
    }

    /// How long `bytes` will take at that speed; none when the speed is unknown or 0.
    #[must_use]
    pub(crate) fn eta(&self, now: Duration, bytes: u64) -> Option<Duration> {
        let rate = self.bytes_per_s(now).filter(|rate| *rate > 0)?;
        Some(Duration::from_secs(bytes.div_ceil(rate)))
    }
}

fn per_second(bytes: u64, elapsed: Duration) -> u64 {
    let per_second = u128::from(bytes) * 1000 / elapsed.as_millis().max(1);
    u64::try_from(per_second).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn meter_follows_throughput_and_detects_a_stall() {
        let at = Duration::from_millis;
        let mut meter = ThroughputMeter::default();
        meter.restart(at(0));
        assert_eq!((meter.bytes_per_s(at(500)), meter.eta(at(500), 1)), (None, None));
        for tenth in 1..=600 {
            meter.add(at(tenth * 100), 1_000);
        }
        assert_eq!(meter.bytes_per_s(at(60_000)), Some(10_000));
        assert_eq!(meter.eta(at(60_000), 25_000), Some(Duration::from_secs(3)));
        assert_eq!((meter.bytes_per_s(at(90_000)), meter.eta(at(90_000), 1)), (Some(0), None));
        meter.restart(at(90_000));
        assert_eq!(meter.bytes_per_s(at(90_000)), None);
    }
}
