//! The library as a service: finding, listing, reading and changing videos.
//!
//! gRPC, the HTTP API and the pages all call [`service::Library`]. Its operations are in the file
//! of their subject.
//!
//! Invariants:
//! - An operation that finds a video takes its caller, and treats a video that the caller may not
//!   see as missing. Those that take a record trust whoever has found it.
//! - Whether the caller may use an operation at all was checked before, by its route.

mod albums;
pub mod audience;
pub mod browse;
pub mod change;
mod copies;
pub mod describe;
mod disk_usage;
pub mod download;
pub mod equal_files;
pub(crate) mod file_reader;
pub(crate) mod file_renames;
pub mod files;
pub mod find;
pub mod folder_viewers;
pub(crate) mod folders;
pub mod guest_copies;
pub mod guest_copy_cache;
mod healable;
mod known_files;
pub mod list;
pub mod lookup;
mod lost_uploads;
pub(crate) mod manifest;
pub mod media;
pub mod packs;
mod piece_waits;
pub mod playbacks;
mod playlist_changes;
pub mod playlists;
pub(crate) mod positions;
pub mod reader;
pub mod redundancy;
pub mod related;
pub mod replicas;
pub mod screen_text;
pub mod segments;
pub mod selection;
pub(crate) mod service;
pub mod shared_together;
pub mod shortfall;
mod sources;
#[cfg(test)]
mod tests;
pub(crate) mod tracks;
pub mod transcripts;
pub mod unfinished;
pub mod unstored_chunks;
pub mod usage;
pub mod view_history;
mod views;
mod watching;
pub mod zone;
