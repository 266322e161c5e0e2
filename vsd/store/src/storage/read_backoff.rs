//! Keeps readers that retry from hammering a damaged chunk, which wears a failing disk out and keeps it
//! awake. The chunk is read again after as long as it has been failing, so a loose cable costs little.

use std::{
    collections::HashMap,
    io,
    time::{Duration, Instant},
};

use vsd_core_engine::storage::{ChunkKey, ChunkReadError};

const DELAY_MAX: Duration = Duration::from_secs(86_400);
/// With more damaged chunks, all are forgotten.
const CHUNKS_MAX: usize = 10_000;

/// The chunks of one directory whose last read has failed.
#[derive(Debug, Default)]
pub(super) struct ReadBackoff {
    failed: HashMap<ChunkKey, FailedRead>,
}

#[derive(Debug)]
struct FailedRead {
    since: Instant,
    retry_at: Instant,
    error: ChunkReadError,
}

impl ReadBackoff {
    /// Returns the last error of a chunk, unless it is time to read it again.
    pub(super) fn check(&self, key: &ChunkKey, now: Instant) -> Result<(), ChunkReadError> {
        let waiting = self.failed.get(key).filter(|failed| now < failed.retry_at);
        waiting.map_or(Ok(()), |failed| Err(duplicate(&failed.error)))
    }

    pub(super) fn record_failure(&mut self, key: ChunkKey, error: &ChunkReadError, now: Instant) {
        if self.failed.len() >= CHUNKS_MAX {
            self.failed.clear();
        }
        let since = self.failed.get(&key).map_or(now, |failed| failed.since);
        let retry_at = now + now.duration_since(since).min(DELAY_MAX);
        self.failed.insert(key, FailedRead { since, retry_at, error: duplicate(error) });
    }

    pub(super) fn forget(&mut self, key: &ChunkKey) {
        self.failed.remove(key);
    }
}

fn duplicate(error: &ChunkReadError) -> ChunkReadError {
    match error {
        ChunkReadError::NotFound => ChunkReadError::NotFound,
        &ChunkReadError::Corrupt { superblock, offset } => {
            ChunkReadError::Corrupt { superblock, offset }
        }
        ChunkReadError::Io(error) => ChunkReadError::Io(
            error.raw_os_error().map_or(error.kind().into(), io::Error::from_raw_os_error),
        ),
    }
}

#[cfg(test)]
mod tests {
    use vs_core::{hash::Hash, id::AssetId};

    use super::*;

    #[test]
    fn a_reader_that_retries_every_second_reaches_the_disk_ever_more_rarely() {
        let key = ChunkKey { hash: Hash::of(b"chunk"), asset: AssetId(1) };
        let began = Instant::now();
        let mut backoff = ReadBackoff::default();

        let mut reads_s = Vec::new();
        for second in 0..240 {
            let now = began + Duration::from_secs(second);
            if backoff.check(&key, now).is_ok() {
                backoff.record_failure(
                    key,
                    &ChunkReadError::Corrupt { superblock: 1, offset: 0 },
                    now,
                );
                reads_s.push(second);
            }
        }
        assert_eq!(reads_s, [0, 1, 2, 4, 8, 16, 32, 64, 128]);
    }
}
