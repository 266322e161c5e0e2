//! The metadata journal: a copy of the committed metadata in the chunk directories, from which a
//! library with one voter is recovered (`internals/formats.md#metadata-journal`).
//!
//! Each file is one *generation*, and has a [`twin`] with the same bytes. It begins with a *base*,
//! which is every row of the state, and continues with the log entries after it.
//! [`writer`] appends to the files of one directory,
//! [`reader`] reads them, and [`replay`] joins what is intact in all directories.
//!
//! The journal has files of its own, and is not stored as chunks. So no request can reach it, not
//! even in an earlier release, and a node can compare it with its log before it writes anything.
//!
//! Invariants:
//! - It holds only committed entries, and no vote. Raft never resumes from it.
//! - Synced blocks are never written again, and a file whose sync has failed is never continued.
//! - The last intact generation is removed only after a newer one was read back from the device.

pub mod format;
pub mod histories;
pub mod position;
pub mod reader;
pub mod replay;
#[cfg(test)]
mod tests;
pub mod twin;
pub mod urgency;
pub mod writer;
