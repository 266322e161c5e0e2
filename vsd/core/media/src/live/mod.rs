//! A live stream on its way from the publisher's frames to viewers and into the recording.
//!
//! The receiving node's [`sequencer`] puts frames on the video's timeline, and decides where they
//! are cut. From these items every gateway's [`packager`] makes the same parts, and keeps the
//! newest in a [`window`] for its [`playlist`]. The [`recorder`] stores them.

mod audio_grid;
pub mod item;
pub mod joined;
pub mod packager;
pub mod playlist;
pub mod recorded;
pub mod recorder;
pub mod sequencer;
#[cfg(test)]
mod tests;
pub mod tracks;
pub mod window;
