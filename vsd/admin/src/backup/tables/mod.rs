//! All that a backup has besides videos, as tables of rows that a client stores unread.
//!
//! To add a table, implement [`merged::MergedTable`] or [`plan::Table`], and list it in `service.rs`.

mod accounts;
mod channels;
pub mod folders;
mod gaps;
mod groups;
mod merged;
mod phones;
pub(super) mod plan;
pub mod playlists;
pub(crate) mod service;
mod sinks;
mod sources;
mod tokens;
mod watching;
