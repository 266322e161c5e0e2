//! Limits the bytes a second over all uploads of one command (`--bwlimit`).

use std::sync::{Arc, Mutex};

use tokio::time::{Instant, sleep};
use vs_core::{limit::APPEND_BYTES_MAX, sync::lock, token_bucket::TokenBucket};

/// The `--bwlimit` of a command. All clones share one token bucket.
#[derive(Clone, Debug)]
pub struct BandwidthLimit {
    bytes_per_s: Option<u64>,
    bucket: Option<Arc<Mutex<TokenBucket>>>,
    created: Instant,
}

impl BandwidthLimit {
    pub fn new(bytes_per_s: Option<u64>) -> Self {
        let bucket = bytes_per_s.map(|rate| Arc::new(Mutex::new(TokenBucket::new(rate, 0))));
        Self { bytes_per_s, bucket, created: Instant::now() }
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
        let Some(bucket) = &self.bucket else { return };

        let wait = lock(bucket).reserve(self.created.elapsed(), bytes as u64);
        sleep(wait).await;
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[tokio::test]
    async fn the_limit_is_kept() {
        let limiter = BandwidthLimit::new(Some(1 << 20));
        assert_eq!(limiter.block_bytes(), 256 << 10);
        let started = Instant::now();
        for _ in 0..5 {
            limiter.clone().acquire(64 << 10).await;
        }
        let took = started.elapsed();
        assert!(took >= Duration::from_millis(240), "{took:?}");
    }
}
