//! Saves and restores what a library has besides its videos.

pub mod access;
pub(crate) mod access_file;
pub mod channels;
pub mod folders;
pub(crate) mod node_rows;
pub mod notifiers;
pub mod playlists;
pub mod sinks;
pub mod sources;
pub mod table;
pub mod watching;
