//! Rebuilds a derived original in the client, from chunks that it fetches and verifies.

use std::collections::BTreeMap;

use bytes::Bytes;
use tokio::task::spawn_blocking;
use vs_core::{
    derived::rebuild::{Cached, DerivedOriginal, StoredChunks},
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    manifest::{ChunkRef, Track},
    read::{cache::ChunkCache, chunk_list::ChunkList},
};

/// A derived original, and the stored chunks that its last chunks were made of. The next ones need
/// most of them again.
#[derive(Debug)]
pub(super) struct OriginalRebuilder {
    original: DerivedOriginal,
    cache: ChunkCache<ChunkHash>,
}

impl OriginalRebuilder {
    pub(super) fn new(
        original: &Track,
        lists: &BTreeMap<String, ChunkList>,
    ) -> Result<Self, Failure> {
        let original = DerivedOriginal::new(original, lists)?;
        Ok(Self { cache: ChunkCache::new(original.ingredients.cache_bytes()), original })
    }

    /// The verified bytes of a chunk of the original.
    pub(super) async fn chunk(
        &self,
        chunk: ChunkRef,
        stored: &impl StoredChunks,
    ) -> Result<Bytes, Failure> {
        let rebuilt = self.original.rebuild(&chunk, &Cached { cache: &self.cache, stored }).await?;
        let verified = spawn_blocking(move || rebuilt.verify(&chunk)).await;
        verified.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))?
    }
}
