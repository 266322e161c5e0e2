//! Trims videos, and gives them other files.
//!
//! A clip is a new file, which this node writes from the stored tracks or the original, and uploads like any other. So it
//! shares no chunk with its source, and all that is made of it, from renditions to thumbnails, is made of
//! the clip alone. To take the place of a video's content is then one entry of the log.
//!
//! Invariants:
//! - Nobody sees a clip who does not see the video that it was cut from.
//! - Until that one entry, the video is not changed, although its kept files may have moved to other packs. If the node stops
//!   before it, the clip may stay as a private video of the same owner.

mod companions;
mod dates;
mod details;
mod file;
mod frames;
mod make;
mod replace;
pub mod service;
mod write;
