//! What a search engine has to do. It only names candidates: words and excerpts are made by our own
//! code, so all engines forgive the same things.

use std::fmt::Debug;

use miniz_oxide::{deflate::compress_to_vec_zlib, inflate::decompress_to_vec_zlib_with_limit};
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{ClusterId, VideoId},
};
use vsd_core_catalog::search::{
    document::{Document, PASSAGES_BYTES_MAX},
    query::Clause,
};
use vsd_core_state::meta::table::journal::StreamPosition;

/// Raise this when documents, words or an engine's schema change. Indexes are then built again.
pub(crate) const INDEX_FORMAT: u32 = 3;
const COMPRESSION_LEVEL: u8 = 3;

/// What an index was made of. One of another origin is built again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Origin {
    pub(crate) format: u32,
    pub(crate) cluster: ClusterId,
    pub(crate) incarnation: u64,
    pub(crate) has_subtitles: bool,
}

/// An index has all changes up to this event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Checkpoint {
    pub(crate) origin: Origin,
    pub(crate) position: StreamPosition,
}

/// Searches use the live index while the next one is built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Generation {
    Live,
    Next,
}

/// Changes of an index. The checkpoint is never stored without the rest.
#[derive(Debug, Default)]
pub(crate) struct Batch {
    pub(crate) documents: Vec<Document>,
    pub(crate) removed: Vec<VideoId>,
    pub(crate) checkpoint: Option<Checkpoint>,
    /// The id of an event that the documents are not older than.
    pub(crate) as_of: u64,
}

/// Some of the videos that match a clause.
#[derive(Debug)]
pub(crate) struct Candidates {
    pub(crate) ids: Vec<VideoId>,
    /// The engine's opaque cursor for the next page, or `None` on the last page.
    pub(crate) next_cursor: Option<String>,
}

#[derive(Debug, Default)]
pub(crate) struct IndexSize {
    pub(crate) videos: u64,
    pub(crate) incomplete: u64,
    pub(crate) bytes: u64,
}

/// A full-text search backend. Methods that need a live index fail with [`no_index`] if there is none.
#[tonic::async_trait]
pub(crate) trait Engine: Debug + Send + Sync {
    fn name(&self) -> &'static str;

    /// Whether all nodes search one index, which only the leader feeds.
    fn is_shared(&self) -> bool;

    /// `None` if the live index is missing or damaged.
    async fn checkpoint(&self) -> Result<Option<Checkpoint>, Failure>;

    async fn delete_live(&self) -> Result<(), Failure>;

    /// Makes an empty next index, in place of any that was begun earlier.
    async fn begin_next(&self) -> Result<(), Failure>;

    async fn write(&self, generation: Generation, batch: Batch) -> Result<(), Failure>;

    /// The next index becomes the live one, and the old one is deleted.
    async fn promote_next(&self) -> Result<(), Failure>;

    async fn find(&self, clause: &Clause, cursor: Option<String>) -> Result<Candidates, Failure>;

    /// The passages of each of these videos. They are empty for one that the index does not have.
    async fn passages(&self, ids: &[VideoId]) -> Result<Vec<String>, Failure>;

    /// Videos whose subtitles could not be read, drawn at random.
    async fn incomplete(&self, count: usize) -> Result<Vec<VideoId>, Failure>;

    async fn size(&self) -> Result<IndexSize, Failure>;

    /// Rewrites this node's files of the live index, so that they have no words of removed documents.
    async fn erase_removed(&self) -> Result<(), Failure> {
        Ok(())
    }
}

pub(crate) fn no_index() -> Failure {
    Failure::new(ErrorCode::NotFound, "the search index does not exist yet")
}

/// Passages as engines store them, with a checksum.
pub(crate) fn pack(passages: &str) -> Vec<u8> {
    if passages.is_empty() {
        Vec::new()
    } else {
        compress_to_vec_zlib(passages.as_bytes(), COMPRESSION_LEVEL)
    }
}

/// `None` if they are damaged.
pub(crate) fn unpack(packed: &[u8]) -> Option<String> {
    if packed.is_empty() {
        return Some(String::new());
    }
    String::from_utf8(decompress_to_vec_zlib_with_limit(packed, 2 * PASSAGES_BYTES_MAX).ok()?).ok()
}
