//! Plays audio, and measures which position of the video is being heard.
//!
//! One stream runs for the whole video and carries silence while nothing plays, so no output has to
//! pause or flush.

mod pipe;
mod pulse;
pub(crate) mod speaker;
mod stream;
pub(crate) mod volume;
