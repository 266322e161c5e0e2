//! Uploads by path, as the apps send them that back up a phone's camera over WebDAV.
//!
//! Invariants:
//! - A file is listed only once its video is stored, or if somebody has removed the video of these bytes.
//! - Nothing here overwrites, trashes, restores or deletes a video.

pub mod names;
mod receive;
