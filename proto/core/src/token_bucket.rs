//! The rate limiter of uploads, repair, scrub, compaction and copies between disks.

use std::time::Duration;

const NS: u128 = 1_000_000_000;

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

    /// Charges a request at once, and returns how long it has to wait. Concurrent callers thus
    /// queue up without holding a lock while they sleep.
    #[must_use]
    pub fn reserve(&mut self, now: Duration, bytes: u64) -> Duration {
        let wait = self.time_to_ready(now);
        self.consume(now, bytes);
        wait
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
    fn reservations_queue_up() {
        let mut pace = TokenBucket::new(1_000, 0);
        let now = Duration::from_secs(7);

        let waits = [500, 2_000, 1].map(|bytes| pace.reserve(now, bytes));
        assert_eq!(waits, [0, 500, 2_500].map(Duration::from_millis));
    }
}
