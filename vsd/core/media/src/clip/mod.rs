//! Makes a new file of a part of a video, without decoding anything.
//!
//! The frames come from one of two sources, and the [`movie`] lists them. That list comes first in the file,
//! so that it plays while it arrives.
//!
//! - The stored tracks. The [`plan`] says which of their bytes are needed, and the [`reader`] takes the
//!   kept frames out of them. They are read twice: for the list, and for the frames.
//! - An [`original`] MP4 or MOV, if it has more than the stored tracks do, such as ProRes or a timecode.
//!
//! ffmpeg could do the same, but only into a file that it can seek in, and its processes may write none.
//!
//! Invariant: the file has no frame that is shown outside the range that is kept, not even a hidden one.

pub mod losses;
pub mod movie;
pub mod origin;
pub mod original;
pub mod plan;
pub mod reader;
pub(crate) mod source_track;
#[cfg(test)]
mod tests;
