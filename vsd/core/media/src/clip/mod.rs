//! Makes an MP4 file of a part of a video's stored tracks, without decoding anything.
//!
//! The [`plan`] says which bytes of which tracks are needed, the [`reader`] takes the frames that are
//! kept out of them, and the [`movie`] lists those frames. That list comes first in the file, so that it
//! plays while it arrives. The tracks are therefore read twice: for the list, and for the frames.
//!
//! ffmpeg could do the same, but only into a file that it can seek in, and its processes may write none.
//!
//! Invariant: the file has no frame that is shown outside the range that is kept, not even a hidden one.

pub mod movie;
pub mod origin;
pub mod plan;
pub mod reader;
#[cfg(test)]
mod tests;
