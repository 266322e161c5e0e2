//! What is done with media: uploads, renditions, clips, playlists and live streams.
//!
//! Invariant: no clock, randomness, network, threads or files. They come in as arguments, so that
//! the daemon, the property tests and the simulator run the same code.

pub mod clip;
pub mod codec;
pub mod encode;
pub mod frames;
pub mod live;
pub mod packaging;
pub mod redact;
pub mod rtmp;
pub mod upload;
