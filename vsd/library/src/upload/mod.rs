//! The uploader: receives videos and makes them playable. [`vsd_core_media::upload::process`] has the
//! steps; here are the spool and the sessions of clients.
//!
//! | step | what is stored | after a crash |
//! |---|---|---|
//! | receive | spooled bytes, synced in the background up to the offset that clients get | the session continues at that offset |
//! | probe | nothing | the step is repeated, under a higher ballot |
//! | store | the original's chunks on a quorum, then their parts and one commit: the video is listed | the step is repeated |
//! | segment | each track's chunks and parts, the last parts with the commit: the video is ready | the step is repeated |
//!
//! Invariants:
//! - A chunk counts as stored only on a quorum, and a video is listed only when all of it can be
//!   read.
//! - Memory does not grow with the video: segments share a budget, and the spool is a file.
//! - Every child process ends before its upload does.

mod append;
mod arriving;
pub mod begin;
mod duplicate_proof;
mod finish;
pub mod handle;
mod head_start;
pub(crate) mod host;
mod known;
pub(crate) mod listing;
pub(crate) mod migration;
pub(crate) mod packs;
mod paths;
pub(crate) mod request_size;
mod running_proofs;
mod service;
pub mod sessions;
pub(crate) mod sidecar;
mod slots;
pub mod spool;
mod spool_cipher;
mod spool_input;
mod spool_writer;
mod tail;
mod watch;
pub(crate) mod worker;
