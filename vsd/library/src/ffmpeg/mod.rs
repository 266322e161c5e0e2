//! Runs ffmpeg and ffprobe for uploads, renditions, thumbnails and `vsctl doctor`.
//!
//! `child` confines one process, and `runner` starts ffmpeg with pipes for its input and outputs.
//! `sample_lister` is a child of our own, which spares an ordinary MP4 its ffmpeg.

pub mod child;
pub(crate) mod loopback;
mod recorded;
pub mod runner;
pub mod sample_lister;
