//! Uploads by path, as the apps send them that back up a phone's camera over WebDAV.
//!
//! Invariants:
//! - A file is listed, and its `PUT` succeeds, only once its bytes are stored. An empty one has none.
//! - A file whose bytes the library cannot return is listed as a placeholder, so that it is sent again.
//! - A file that somebody has removed comes back only as a private video.
//! - Nothing here overwrites or deletes a video, or trashes one that it has not just made.

pub mod names;
mod receive;
pub mod removed;
mod reports;
