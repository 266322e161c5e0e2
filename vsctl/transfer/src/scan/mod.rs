//! Finds the videos on a disk, and the files that belong to them.

pub mod content;
pub mod cut_off;
pub mod discs;
mod entries;
pub mod files;
pub mod inventory;
mod list;
mod litter;
pub mod live_photo;
pub mod local_tree;
pub mod naming;
pub mod selection;
pub mod sidecars;
pub mod skipped;
pub mod unreadable;
