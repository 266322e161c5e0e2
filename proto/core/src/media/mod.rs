//! What the daemon and its clients both know about the inside of a track.

pub mod boxes;
pub mod captions;
pub mod choice;
pub mod details;
pub mod index;
pub mod kept_range;
pub mod language;
pub mod menu;
pub mod moov;
pub mod mp4;
pub mod picture;
pub mod rendition;
#[doc(hidden)]
pub mod sample_mp4;
pub mod screen_text;
pub mod spatial;
pub mod transcript;
