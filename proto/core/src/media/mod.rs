//! What the daemon and its clients both know about the inside of a track.

pub mod boxes;
pub mod index;
pub mod picture;
pub mod rendition;
