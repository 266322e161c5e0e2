//! Runs ffmpeg and ffprobe for uploads, renditions, thumbnails and `vsctl doctor`.
//!
//! `child` confines one process, and `runner` starts ffmpeg with pipes for its input and outputs.

pub mod child;
pub(crate) mod loopback;
mod recorded;
pub mod runner;
