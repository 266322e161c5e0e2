//! Which chunks may be copied between the disks, and how fast.

use std::{fmt::Debug, sync::Mutex, time::Duration};

use tokio::time::Instant;
use vs_core::{id::AssetId, sync::lock};
use vsd_core_engine::storage::ChunkKey;

/// What the store has to know of the metadata. A store without it spreads all chunks.
pub trait AssetPolicy: Debug + Send + Sync {
    /// See [`vsd_core_engine::copies::dirs::LocalDirs::may_spread`].
    fn may_spread(&self, asset: AssetId) -> bool;

    /// See [`vsd_core_engine::copies::dirs::ReconcilerHost::retain_needed`].
    fn retain_needed(&self, asset: AssetId, keys: &mut Vec<ChunkKey>);

    /// Whether the chunks of an asset only wait for garbage collection.
    fn is_deleted(&self, asset: AssetId) -> bool;

    /// Returns how fast chunks may be copied between the disks.
    fn copy_bytes_per_s(&self) -> u64;
}

/// Spaces out the batches of the reconciler. The time that a batch takes counts towards its pause.
#[derive(Debug, Default)]
pub(super) struct Throttle {
    next_start: Mutex<Option<Instant>>,
}

impl Throttle {
    /// Returns when a batch may start.
    pub(super) fn reserve(&self, bytes: u64, bytes_per_s: u64) -> Instant {
        let mut next_start = lock(&self.next_start);
        let start = next_start.map_or_else(Instant::now, |at| at.max(Instant::now()));
        *next_start =
            Some(start + Duration::from_secs_f64(bytes as f64 / bytes_per_s.max(1) as f64));
        start
    }
}
