//! An export: videos as plain files, with all that is known of them (`internals/formats.md#exports`).
//! `vsctl export`, `vsctl backup extract` and `vsd extract` write one, and `vsctl upload` reads it.
//!
//! With `--as-uploaded`, the same commands write a [tree of uploaded files](tree_folder) instead.
//!
//! Invariants of an export:
//! - Only its owner can open its folder, and it holds no password, token or link.
//! - No file of a video is replaced or deleted.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod added_tracks;
pub mod checksum;
pub mod extracted_tree;
pub mod folder;
pub mod index;
pub mod join;
mod local_names;
pub mod names;
pub mod nfo;
pub mod node_keys;
pub mod salvage;
pub mod tables;
pub mod tree_folder;
pub mod video;
pub mod written_files;
