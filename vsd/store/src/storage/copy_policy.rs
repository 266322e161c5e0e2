//! Which chunks may be copied between the disks, and how fast.

use std::fmt::Debug;

use vs_core::id::AssetId;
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
