//! Requests to the writer, and their results.

use std::{fmt, io, sync::Arc};

use bytes::Bytes;
use vs_core::{crc::Crc, id::AssetId};

use super::{
    chunk::{ChunkKey, VerifiedChunk},
    index::IndexEntry,
};

/// A change to a chunk directory. Changes that are written together share one fsync.
#[derive(Clone, Debug)]
pub enum WriteOp {
    Put(Put),
    /// Deletes the chunk and frees its blocks.
    Delete(ChunkKey),
    /// Rewrites a record so that its superblock can be removed. Created only by
    /// [`Compaction`](super::compact::Compaction).
    Move(Move),
}

impl From<Put> for WriteOp {
    fn from(put: Put) -> Self {
        Self::Put(put)
    }
}

impl WriteOp {
    /// Payload bytes to write.
    #[must_use]
    pub fn payload_bytes(&self) -> usize {
        match self {
            Self::Put(put) => put.chunk.bytes().len(),
            Self::Delete(_) => 0,
            Self::Move(Move { payload, .. }) => payload.len(),
        }
    }

    #[must_use]
    pub fn hints(&self) -> WriteHints {
        match self {
            Self::Put(put) => put.hints,
            Self::Delete(_) | Self::Move(_) => WriteHints::default(),
        }
    }

    /// Whether the operation writes a tombstone.
    #[must_use]
    pub fn is_tombstone(&self) -> bool {
        match self {
            Self::Put(_) => false,
            Self::Delete(_) => true,
            Self::Move(Move { entry, .. }) => entry.is_tombstone(),
        }
    }

    /// The chunk that it changes.
    #[must_use]
    pub fn key(&self) -> ChunkKey {
        match self {
            Self::Put(put) => put.key(),
            Self::Delete(key) => *key,
            Self::Move(Move { entry, .. }) => entry.key,
        }
    }
}

/// A request to store a chunk for an asset.
#[derive(Clone, Debug)]
pub struct Put {
    pub asset: AssetId,
    pub chunk: VerifiedChunk,
    /// The chunk replaces more than it takes, as recipes and parity do. So it is stored beyond the
    /// configured limit, until the disk is 99 % full.
    pub frees_space: bool,
    pub hints: WriteHints,
}

/// How a chunk is best written. No hint changes what is durable when the write is acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WriteHints {
    /// Further chunks follow at once, so this one may wait briefly to share their fsync.
    pub is_more_coming: bool,
    /// Nobody is about to read this copy, so it need not go through the page cache.
    pub bypasses_cache: bool,
}

/// How full a disk may be before it refuses even chunks that free space, in percent.
pub const LAST_FULL_PERCENT: u8 = 99;

impl Put {
    /// The request for an ordinary chunk.
    #[must_use]
    pub fn new(asset: AssetId, chunk: VerifiedChunk) -> Self {
        Self { asset, chunk, frees_space: false, hints: WriteHints::default() }
    }

    #[must_use]
    pub fn key(&self) -> ChunkKey {
        ChunkKey { hash: self.chunk.hash(), asset: self.asset }
    }
}

/// A record that compaction moves: a checked chunk, or a tombstone without payload.
#[derive(Clone, Debug)]
pub struct Move {
    /// The original record. A chunk is moved only while the index points to it.
    pub entry: IndexEntry,
    pub payload: Bytes,
    pub(crate) payload_crc: Crc,
}

/// The result of a change. All of these are durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteOutcome {
    Created,
    /// The chunk was already stored, and is valid.
    AlreadyDurable,
    Deleted,
    /// There was nothing to delete.
    Absent,
    Moved,
    /// The chunk was deleted or rewritten since it was read, so there is nothing to move.
    Outdated,
}

/// Why a change was not acknowledged.
#[derive(Clone, Debug, thiserror::Error)]
pub enum WriteError {
    /// Use another directory until there is space.
    #[error("the disk is full")]
    Full,
    /// Use another directory. An operator has to look at this one.
    #[error("the directory is read-only: {0}")]
    ReadOnly(ReadOnlyReason),
    /// This write failed. Others may succeed.
    #[error("disk write failed: {0}")]
    Io(#[source] Arc<io::Error>),
}

impl From<io::Error> for WriteError {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            _ if is_full(&error) => Self::Full,
            io::ErrorKind::ReadOnlyFilesystem => Self::ReadOnly(ReadOnlyReason::ReadOnlyFilesystem),
            _ => Self::Io(Arc::new(error)),
        }
    }
}

/// Whether the error says that the disk is full or the quota is used up.
pub(crate) fn is_full(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
}

/// Why a directory is read-only until an operator has looked at it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReadOnlyReason {
    /// The kernel may have dropped unwritten data. Must be remembered across restarts.
    FailedFsync(String),
    ReadOnlyFilesystem,
    /// The directory's chunks are unreadable, so new ones would be lost too. Cleared when it is readable again.
    Lost(&'static str),
    /// The writer stopped because of a panic or a shutdown.
    Stopped,
}

impl fmt::Display for ReadOnlyReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FailedFsync(why) => f.write_str(why),
            Self::Lost(why) => f.write_str(why),
            Self::ReadOnlyFilesystem => f.write_str("the file system is read-only"),
            Self::Stopped => f.write_str("the writer has stopped"),
        }
    }
}
