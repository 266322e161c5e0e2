//! Rebuilds a derived original in the client, from chunks that it fetches.

use std::collections::BTreeMap;

use bytes::Bytes;
use tokio::task::spawn_blocking;
use vs_core::{
    derived::rebuild::{Cached, DerivedOriginal, StoredChunks},
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    manifest::{ChunkRef, Track},
    read::{cache::ChunkCache, chunk_list::ChunkList, salvage::SalvagedChunk},
};

use crate::connect::chunk::ChunkCheck;

/// A derived original, and the stored chunks that its last chunks were made of. The next ones need
/// most of them again.
#[derive(Debug)]
pub(super) struct OriginalRebuilder {
    original: DerivedOriginal,
    hashed: ChunkCache<ChunkHash>,
    /// Kept apart, so that a wrong chunk in it cannot spoil the read that is to find that chunk.
    unhashed: ChunkCache<ChunkHash>,
}

impl OriginalRebuilder {
    pub(super) fn new(
        original: &Track,
        lists: &BTreeMap<String, ChunkList>,
    ) -> Result<Self, Failure> {
        let original = DerivedOriginal::new(original, lists)?;
        let cache_bytes = original.inputs.cache_bytes();
        Ok(Self {
            original,
            hashed: ChunkCache::new(cache_bytes),
            unhashed: ChunkCache::new(cache_bytes),
        })
    }

    /// The bytes of a chunk of the original. `stored` makes the same check.
    pub(super) async fn chunk(
        &self,
        chunk: ChunkRef,
        stored: &impl StoredChunks,
        check: ChunkCheck,
    ) -> Result<Bytes, Failure> {
        let cache = match check {
            ChunkCheck::EachChunk => &self.hashed,
            ChunkCheck::ByCaller => &self.unhashed,
        };
        let rebuilt = self.original.rebuild(&chunk, &Cached { cache, stored }).await?;
        if check == ChunkCheck::ByCaller {
            return Ok(rebuilt.0);
        }

        let verified = spawn_blocking(move || rebuilt.verify(&chunk)).await;
        verified.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))?
    }

    pub(super) async fn salvage(
        &self,
        chunk: &ChunkRef,
        stored: &impl StoredChunks,
        is_gap: fn(&Failure) -> bool,
    ) -> Result<SalvagedChunk, Failure> {
        self.original.salvage(chunk, &Cached { cache: &self.hashed, stored }, is_gap).await
    }
}
