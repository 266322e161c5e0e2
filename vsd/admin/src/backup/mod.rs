//! The node's side of backups, exports and restores, and the nightly backup.
//!
//! Invariant: a restore deletes no video, widens no existing access and changes no password, unless the user has named
//! the row and confirmed. [`merge`](vsd_core_state::meta::merge::merge) decides everything else.

pub(crate) mod changes;
mod checkpoint;
mod damage_watch;
mod forget;
pub(crate) mod known;
#[cfg(test)]
mod model;
mod names;
pub mod nightly;
mod nightly_child;
pub mod placement;
pub(crate) mod reader;
pub mod tables;
mod targets;
pub(crate) mod videos;
