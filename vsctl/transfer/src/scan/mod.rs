//! Finds the videos on a disk, and the files that belong to them.

pub mod content;
pub mod cut_off;
pub mod discs;
pub mod files;
pub mod live_photo;
pub mod naming;
pub mod sidecars;
pub mod skipped;
