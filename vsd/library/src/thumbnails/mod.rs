//! The small pictures that stand for videos in lists, and those on the seek bar.
//!
//! Each thumbnail has one worker, which makes it ahead of time and keeps it on its disk. A gateway
//! fetches it from there and keeps it too, or makes it itself if that worker is away. Thumbnails
//! are no part of the stored data: one that is lost or damaged is made again.

pub mod pictures;
pub mod service;
