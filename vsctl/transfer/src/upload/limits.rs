//! Limits the bytes a second over all uploads of one command (`--bwlimit`).

use std::{sync::Arc, time::Duration};

use tokio::{sync::Mutex, time::Instant};
use vs_core::limit::APPEND_BYTES_MAX;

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
}
