//! A client of S3 for tiers and backups.
//!
//! Invariants:
//! - It always has keys, so it never asks a cloud's metadata address for some.
//! - It writes and deletes nothing outside its prefix.

pub mod backup_marker;
pub mod bucket;
pub mod credentials;
pub mod key_file;
pub mod multipart;
pub mod neighbours;
pub mod options;
mod refusal;
mod transport;
pub mod versions;
