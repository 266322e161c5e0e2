//! Limits and measures bytes per second.

use std::{collections::VecDeque, time::Duration};

const NS: u128 = 1_000_000_000;
/// The span over which [`ThroughputWindow`] measures.
const RATE_WINDOW: Duration = Duration::from_secs(10);
/// The span that one measurement of [`ThroughputMeter`] covers.
const WINDOW: Duration = Duration::from_secs(2);
/// A measurement that takes this long replaces the average: the job hangs.
const STALL: Duration = Duration::from_secs(10);
/// Weight of the newest measurement in the average, in percent.
const ALPHA_PERCENT: u64 = 30;

/// A token bucket, in bytes. A request may overdraw it and delay the next one, so requests of any
/// size pass.
///
/// In any interval it admits at most the rate's share plus one burst and one request.
#[derive(Clone, Debug)]
pub struct TokenBucket {
    bytes_per_s: u64,
    burst_bytes: u64,
    /// When the bucket is out of debt, on the caller's clock.
    paid_at_ns: u128,
}

impl TokenBucket {
    /// A rate of 0 counts as one byte a second.
    #[must_use]
    pub fn new(bytes_per_s: u64, burst_bytes: u64) -> Self {
        Self { bytes_per_s: bytes_per_s.max(1), burst_bytes, paid_at_ns: 0 }
    }

    /// How long the next request has to wait.
    #[must_use]
    pub fn time_to_ready(&self, now: Duration) -> Duration {
        let ns = self.paid_at_ns.saturating_sub(now.as_nanos());
        Duration::from_nanos(u64::try_from(ns).unwrap_or(u64::MAX))
    }

    /// Charges a request, which may leave the bucket in debt.
    pub fn consume(&mut self, now: Duration, bytes: u64) {
        let credit_from = now.as_nanos().saturating_sub(self.ns_of(self.burst_bytes));
        self.paid_at_ns = self.paid_at_ns.max(credit_from) + self.ns_of(bytes);
    }

    /// Changes the rate, for the debt too.
    pub fn set_rate(&mut self, now: Duration, bytes_per_s: u64) {
        let bytes_per_s = bytes_per_s.max(1);
        if let Some(owed_ns) = self.paid_at_ns.checked_sub(now.as_nanos()) {
            self.paid_at_ns =
                now.as_nanos() + owed_ns * u128::from(self.bytes_per_s) / u128::from(bytes_per_s);
        }
        self.bytes_per_s = bytes_per_s;
    }

    fn ns_of(&self, bytes: u64) -> u128 {
        u128::from(bytes) * NS / u128::from(self.bytes_per_s)
    }
}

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
        let ms = u64::try_from(now.saturating_sub(*first).as_millis()).unwrap_or(u64::MAX);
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
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn never_exceeds_rate_plus_burst_plus_one_piece(
            rate in 1_000u64..10_000_000,
            burst in 0u64..1_000_000,
            pieces in prop::collection::vec((1u64..2_000_000, 0u64..500), 1..60),
        ) {
            let mut pace = TokenBucket::new(rate, burst);
            let mut now = Duration::from_secs(1_000);
            let mut spent = Vec::new();
            for (bytes, idle_ms) in pieces {
                now += pace.time_to_ready(now) + Duration::from_millis(idle_ms);
                prop_assert_eq!(pace.time_to_ready(now), Duration::ZERO);
                pace.consume(now, bytes);
                spent.push((now, bytes));
            }
            for (first, (from, _)) in spent.iter().enumerate() {
                let mut sum = 0;
                for (until, bytes) in &spent[first..] {
                    // the last request may overdraw the bucket
                    let span_ns = (*until - *from).as_nanos();
                    prop_assert!(sum <= span_ns * u128::from(rate) / NS + u128::from(burst) + 60, "{} in {}", sum, span_ns);
                    sum += u128::from(*bytes);
                }
            }
        }

        #[test]
        fn busy_bucket_delivers_the_full_rate(
            rate in 1_000u64..10_000_000,
            pieces in prop::collection::vec(1u64..2_000_000, 1..60),
        ) {
            let mut pace = TokenBucket::new(rate, 0);
            let began = Duration::from_secs(5);
            let mut now = began;
            for bytes in &pieces {
                pace.consume(now, *bytes);
                now += pace.time_to_ready(now);
            }
            let fair_ns = u128::from(pieces.iter().sum::<u64>()) * NS / u128::from(rate);
            prop_assert!((now - began).as_nanos() <= fair_ns);
        }
    }

    #[test]
    fn new_rate_applies_to_existing_debt() {
        let mut pace = TokenBucket::new(1_000, 0);
        pace.consume(Duration::ZERO, 60_000);
        pace.set_rate(Duration::from_secs(10), 10_000);
        assert_eq!(pace.time_to_ready(Duration::from_secs(10)), Duration::from_secs(5));
        pace.set_rate(Duration::from_secs(10), 0);
        assert_eq!(pace.time_to_ready(Duration::from_secs(10)), Duration::from_secs(50_000));
    }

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
