//! Runs ffmpeg and ffprobe for uploads, renditions, thumbnails and `vsctl doctor`.
//!
//! `child` confines one process, and `runner` starts ffmpeg with pipes for its input and outputs.
//! `index_reader` and `original_cutter` are children of our own. The first spares an ordinary MP4 its
//! ffprobe and its ffmpeg, and the second plans a clip.

pub mod child;
pub(crate) mod deadline;
pub mod index_reader;
mod limits;
pub(crate) mod loopback;
pub mod original_cutter;
mod recorded;
pub mod runner;
mod spawner;
