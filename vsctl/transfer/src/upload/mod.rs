//! Sends one file to the cluster, and resumes an interrupted upload.
//!
//! `one_file` is the entry. `plan` and `machine` take the decisions, without I/O. `input`, `send` and
//! `complete` carry them out before, during and after the transfer.
//!
//! Invariants:
//! - The server's offset counts: after an interruption, sending continues from there.
//! - An upload is not finished if its file has changed meanwhile.
//! - The server always gets the length of a file to compare, and the SHA-256 whenever it is known.

pub mod albums;
mod append;
pub mod batch_slot;
pub mod beside;
pub mod cards;
mod complete;
pub mod details;
pub mod duplicate;
mod exported;
pub mod exported_packs;
pub mod fill_in;
pub mod hash_cache;
pub mod healable;
mod input;
pub mod keep;
pub mod known;
pub mod limits;
mod machine;
pub mod one_file;
pub mod options;
pub mod pack;
pub mod paths;
mod plan;
mod progress;
pub mod purpose;
pub mod resume;
mod send;
pub mod source;
pub mod spelling;
pub mod stored;
pub mod transfer;
