//! The storage engine of a chunk directory, which stores chunks in append-only superblocks.
//!
//! [`Engine`](engine::Engine) is the single writer. [`EngineReader`](reader::EngineReader) is
//! cloned for each reader and never waits for an fsync. Both access files through the trait
//! [`Disk`](disk::Disk), so tests run the same engine as the daemon.
//!
//! Invariants:
//! - A chunk is published in the index, and its PUT answered, only after the fsync that covers it.
//! - Synced bytes are never overwritten: the writer appends, and recovery seals files and starts a
//!   new one.
//! - All bytes returned to readers matched the record's header CRC, key and payload CRC in the same
//!   read.
//! - A failed fsync ends all writes and is never retried, because the kernel may have dropped the
//!   pages and forgotten the error.
//! - Of two records of a chunk the higher sequence wins. Sequences are never reused in a directory.
//! - A damaged block loses only what is stored in it.
//! - A full, read-only or slow directory does not affect the node's other ones, and one valid
//!   replica in any of them is enough.

pub(crate) mod active_superblock;
pub(crate) mod block_crcs;
mod cached_read;
pub(crate) mod chunk;
pub mod cipher;
pub(crate) mod compact;
pub mod directories;
pub(crate) mod disk;
pub(crate) mod engine;
pub(crate) mod files;
pub(crate) mod format;
pub(crate) mod fsck;
pub(crate) mod header_list;
pub mod heat;
pub(crate) mod index;
pub(crate) mod inspect;
pub(crate) mod op;
pub(crate) mod reader;
pub(crate) mod recovery;
pub mod salvage;
pub(crate) mod scan;
#[cfg(test)]
mod tests;

pub use chunk::{ChunkKey, ChunkTally, InvalidChunk, VerifiedChunk};
pub use compact::{Compaction, MoveBatch};
pub use directories::{DirHealth, replica_state};
pub use disk::{Disk, DiskSpace, EngineConfig};
pub use engine::{BATCH_BYTES_MAX, Engine, RetireError};
pub use files::SuperblockInfo;
pub use format::{FORMAT_VERSION, RECORDS_START, SUPERBLOCK_BYTES_MAX};
pub use fsck::{CheckOptions, CheckReport, SuperblockIssue, check, fix};
pub use inspect::{
    FooterState, InspectError, OpenSuperblock, PayloadStatus, RecordInfo, RecordKind,
    RecordVersion, SuperblockContents, find_records, newest_versions, open_by_number,
    open_superblock, superblock_numbers,
};
pub use op::{
    LAST_FULL_PERCENT, Move, Put, ReadOnlyReason, WriteError, WriteHints, WriteOp, WriteOutcome,
};
pub use reader::{ChunkReadError, EngineReader, Location, Stats};
pub use recovery::{OpenError, RecoveryFinding, RecoveryReport};
