//! The limits of `[limits]`, for one kind of caller: tokens or addresses.

use std::{
    sync::Mutex,
    time::{Duration, Instant},
};

use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vsd_base::{
    concurrency_limit::{ConcurrencyLimit, ConcurrencyPermit},
    config::ByteRate,
};
use vsd_core_state::access::limits::RateLimit;

/// Limits on requests, bandwidth and uploads, counted for each key.
#[derive(Debug)]
pub(super) struct Limits<K> {
    kind: &'static str,
    began: Instant,
    requests: Mutex<RateLimit<K>>,
    bytes: Mutex<RateLimit<K>>,
    uploads: ConcurrencyLimit<K>,
}

impl<K: Ord + Copy> Limits<K> {
    pub(super) fn new(
        kind: &'static str,
        requests_per_s: u64,
        bandwidth: ByteRate,
        uploads: usize,
    ) -> Self {
        let rate = |units| Mutex::new(RateLimit::new(units, Duration::from_secs(1)));
        Self {
            kind,
            began: Instant::now(),
            requests: rate(requests_per_s),
            bytes: rate(bandwidth.0),
            uploads: ConcurrencyLimit::new(uploads),
        }
    }

    pub(super) fn count_request(&self, key: K) -> Result<(), Failure> {
        lock(&self.requests)
            .try_take(&key, self.began.elapsed())
            .map_err(|_| self.exceeded("requests", "requests_per_s"))
    }

    pub(super) fn count_upload(&self, key: K) -> Result<ConcurrencyPermit<K>, Failure> {
        self.uploads.count(key).ok_or_else(|| self.exceeded("concurrent uploads", "uploads"))
    }

    /// How long these bytes have to wait.
    pub(super) fn count_bytes(&self, key: K, bytes: usize) -> Duration {
        lock(&self.bytes).take(&key, bytes as u64, self.began.elapsed())
    }

    fn exceeded(&self, what: &str, key: &str) -> Failure {
        Failure::new(ErrorCode::Limited, format!("too many {what} from this {}", self.kind))
            .hint(format!("wait, or raise limits.{}_{key} on the server", self.kind))
    }
}
