//! An export: the videos of a library or of a backup as plain files, with all that is known of them.
//!
//! Invariants:
//! - Only its owner can open its folder, and it holds no password, token or link.
//! - No file of a video is replaced or deleted.

pub(crate) mod describe;
pub(crate) mod folder;
pub mod from_library;
pub(crate) mod index;
pub mod read_back;
