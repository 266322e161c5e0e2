//! Keeps garbage collection behind the metadata journal (JRN-2).
//!
//! A recovered library must find every chunk that its manifests name. So a chunk is deleted only once
//! the journal has the entry that has made it garbage.

use vs_core::error::{ErrorCode, Failure};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::{View, table::AssetIdState};

/// Returns the chunks that may be deleted, given the outcome of the wait for the journal.
///
/// If the journal's disk is full, those of purged videos go anyway, or nothing could free it. A
/// recovery at that moment would list such a video as damaged.
#[must_use]
pub fn deletable(
    keys: &[ChunkKey],
    journaled: &Result<(), Failure>,
    view: View<'_>,
) -> Vec<ChunkKey> {
    let is_purged =
        |key: &&ChunkKey| matches!(view.asset_id_state(key.asset), Ok(AssetIdState::Dead));
    match journaled {
        Ok(()) => keys.to_vec(),
        Err(failure) if failure.code == ErrorCode::NoSpace => {
            keys.iter().filter(is_purged).copied().collect()
        }
        Err(_) => Vec::new(),
    }
}
