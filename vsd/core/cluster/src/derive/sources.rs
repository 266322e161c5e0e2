//! Reads the chunks of the tracks that an original is derived from, for the matcher and the proof.
//!
//! A chunk that the writer of its track has just named is still in memory. Only a deriver that has
//! fallen behind, or a badly interleaved file, needs a disk or another node.

use std::sync::Arc;

use bytes::Bytes;
use vs_core::{
    derived::rebuild::{Cached, StoredChunks},
    error::Failure,
    hash::ChunkHash,
    limit::CHUNK_BYTES_MAX,
    read::{
        cache::ChunkCache,
        chunk_list::{ChunkList, ListedChunk},
    },
};

use super::growing_list::GrowingList;
use crate::cluster::{io::NodeHost, read::ChunkReader};

/// The cache holds this many chunks, and some for each source: those that the matcher has read
/// ahead, and those that the proof still needs.
const CACHED_CHUNKS_MIN: usize = 2;
const CACHED_CHUNKS_PER_SOURCE: usize = 3;
const CACHED_CHUNKS_MAX: usize = 64;

/// The source tracks of one original.
#[derive(Debug)]
pub struct Sources<'a, N> {
    pub reader: &'a ChunkReader<'a, N>,
    pub lists: Vec<Arc<GrowingList>>,
    cache: ChunkCache<ChunkHash>,
}

impl<'a, N: NodeHost> Sources<'a, N> {
    /// Sources that may still be written.
    pub fn new(reader: &'a ChunkReader<'a, N>, lists: Vec<Arc<GrowingList>>) -> Self {
        let chunks = CACHED_CHUNKS_MIN + CACHED_CHUNKS_PER_SOURCE * lists.len();
        let cache = ChunkCache::new((chunks.min(CACHED_CHUNKS_MAX) * CHUNK_BYTES_MAX) as u64);
        Self { reader, lists, cache }
    }

    /// Sources that are stored completely.
    pub fn complete(reader: &'a ChunkReader<'a, N>, lists: Vec<ChunkList>) -> Self {
        Self::new(reader, lists.into_iter().map(|list| Arc::new(list.into())).collect())
    }

    /// Adds the chunks that earlier copies of the lists do not have.
    pub fn update_copies(&self, copies: &mut [ChunkList]) {
        for (list, copy) in self.lists.iter().zip(copies) {
            list.update_copy(copy);
        }
    }
}

impl<N: NodeHost> StoredChunks for Sources<'_, N> {
    async fn read(&self, listed: &ListedChunk) -> Result<Bytes, Failure> {
        match self.lists.iter().find_map(|list| list.in_memory(listed)) {
            Some(bytes) => Ok(bytes),
            None => Cached { cache: &self.cache, stored: self.reader }.read(listed).await,
        }
    }
}
