//! Histories that a recovery has given up, and the chunks that only they can name (REC-3).
//!
//! A chunk directory may have the journal of an earlier incarnation, with videos that the library has
//! never known: it was absent during the recovery, or it has the other side of a fork. At the start
//! such a journal is [archived](archive), before the writer of the journal could delete it. It is
//! then [compared](keeper) with the library, and kept if it has a video of its own.
//!
//! Invariants:
//! - Garbage collection deletes nothing before the comparison, and no chunk of such a video after it.
//! - Only [`keeper::GivenUpKeeper::release`] deletes an archive that has a video of its own.

pub mod archive;
pub mod keeper;
