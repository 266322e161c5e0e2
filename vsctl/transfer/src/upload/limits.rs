//! The limits of an upload: bytes a second over all uploads of one command (`--bwlimit`), and how
//! long to retry without progress.

use std::{sync::Arc, time::Duration};

use tokio::{sync::Mutex, time::Instant};
use tracing::info;
use vs_core::{
    backoff::Backoff,
    error::{ErrorCode, Failure},
    limit::APPEND_BYTES_MAX,
};

/// Limits the bytes a second of all its clones together.
#[derive(Clone, Debug)]
pub struct RateLimiter {
    bytes_per_s: Option<u64>,
    /// When the bytes acquired so far will have been sent.
    busy_until: Arc<Mutex<Option<Instant>>>,
}

impl RateLimiter {
    pub fn new(bytes_per_s: Option<u64>) -> Self {
        Self { bytes_per_s, busy_until: Arc::default() }
    }

    /// The size of the blocks to send. With a limit, each takes about a quarter of a second at
    /// most.
    pub(crate) fn block_bytes(&self) -> usize {
        const BLOCK_BYTES_MIN: usize = 4 << 10;
        let quarter = self.bytes_per_s.and_then(|rate| usize::try_from(rate / 4).ok());
        quarter.map_or(APPEND_BYTES_MAX, |quarter| quarter.clamp(BLOCK_BYTES_MIN, APPEND_BYTES_MAX))
    }

    /// Waits until these bytes may be sent.
    pub(crate) async fn acquire(&self, bytes: usize) {
        let Some(rate) = self.bytes_per_s else { return };

        // The time slot is reserved under the lock, and waited for without it.
        let begin = {
            let mut busy_until = self.busy_until.lock().await;
            let begin = busy_until.unwrap_or_else(Instant::now).max(Instant::now());
            let takes =
                u64::try_from(bytes).unwrap_or(u64::MAX).saturating_mul(1_000_000) / rate.max(1);
            *busy_until = Some(begin + Duration::from_micros(takes));
            begin
        };
        tokio::time::sleep_until(begin).await;
    }
}

/// How long to retry without progress.
const GIVE_UP_AFTER: Duration = Duration::from_secs(60);
const BACKOFF: Backoff = Backoff { first: Duration::from_millis(200), max: Duration::from_secs(3) };

/// Retries with growing pauses until there was no progress for a while.
#[derive(Debug)]
pub(crate) struct RetryBudget {
    last_progress: Instant,
    backoff: Duration,
    limit: Duration,
}

impl RetryBudget {
    pub(crate) fn new() -> Self {
        Self { last_progress: Instant::now(), backoff: BACKOFF.first, limit: GIVE_UP_AFTER }
    }

    /// Call this after progress.
    pub(crate) fn reset(&mut self) {
        *self = Self { limit: self.limit, ..Self::new() };
    }

    /// Waits before another attempt, longer each time.
    ///
    /// # Errors
    /// The failure itself if it is permanent, otherwise `Unreachable` after too long without
    /// progress.
    pub(crate) async fn backoff_or_fail(&mut self, failure: Failure) -> Result<(), Failure> {
        if !failure.code.is_retryable() {
            return Err(failure);
        }

        if self.last_progress.elapsed() >= self.limit {
            let waited = vs_core::unit::human_duration(self.limit);
            let code = if failure.code == ErrorCode::NoQuorum {
                ErrorCode::NoQuorum
            } else {
                ErrorCode::Unreachable
            };
            let mut given_up =
                Failure::new(code, format!("no progress for {waited}")).because(&failure.what);
            given_up.why.extend(failure.why);
            return Err(given_up);
        }

        info!(code = failure.code.name(), what = failure.what, "trying again");
        tokio::time::sleep(self.backoff).await;
        self.backoff = BACKOFF.after(self.backoff);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_limit_is_kept() {
        let limiter = RateLimiter::new(Some(1 << 20));
        assert_eq!(limiter.block_bytes(), 256 << 10);
        let started = Instant::now();
        for _ in 0..5 {
            limiter.clone().acquire(64 << 10).await;
        }
        let took = started.elapsed();
        assert!(took >= Duration::from_millis(240), "{took:?}");
    }

    #[tokio::test]
    async fn retries_only_transient_errors_and_gives_up() {
        let mut budget = RetryBudget::new();
        let gone = || Failure::new(ErrorCode::Unreachable, "gone");
        assert!(budget.backoff_or_fail(gone()).await.is_ok());
        let refused = Failure::new(ErrorCode::MediaRejected, "no video");
        assert_eq!(budget.backoff_or_fail(refused.clone()).await, Err(refused));
        budget.limit = Duration::ZERO;
        let given_up = budget.backoff_or_fail(gone()).await.unwrap_err();
        assert_eq!(
            (given_up.code, given_up.why.as_slice()),
            (ErrorCode::Unreachable, ["gone".to_owned()].as_slice())
        );
    }
}
