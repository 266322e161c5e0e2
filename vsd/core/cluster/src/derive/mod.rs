//! Replaces the stored original of a video by [recipes](vs_core::derived), which say how to rebuild
//! it from the tracks. Uploads and the job that shrinks a library take the same three steps:
//!
//! 1. [`recipes`] walks the original once, and the caller stores the recipes as the track `rest`.
//! 2. [`proof`] rebuilds the whole original from the chunks of its tracks, and compares it with the file.
//! 3. [`manifest`] describes the derived original, and the caller commits it.
//!
//! Invariant (DUR-3): only a [`proof::ProvenOriginal`] can become a derived track.

pub mod error;
pub mod growing_list;
pub mod manifest;
pub mod matcher;
pub mod policy;
pub mod proof;
pub mod received;
pub mod recipes;
pub mod sources;
