//! What the daemon and its clients both know about the inside of a track.

pub mod boxes;
pub mod index;
pub mod mp4;
pub mod picture;
pub mod rendition;
#[doc(hidden)]
pub mod sample_mp4;
