//! Runs ffmpeg and ffprobe for uploads, renditions, thumbnails and `vsctl doctor`.
//!
//! `child` confines one process, and `runner` starts ffmpeg with pipes for its input and outputs.

pub(crate) mod child;
pub(crate) mod loopback;
mod recorded;
pub(crate) mod runner;
