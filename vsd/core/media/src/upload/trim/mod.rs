//! Copies video of which an edit list hides frames, as in every clip that was cut without being
//! encoded again.
//!
//! Players of fragmented MP4 would show the hidden frames, and the first visible ones cannot be
//! decoded without them. So the frames from the cut to the next keyframe, the *opening*, are encoded
//! anew, and the rest is copied:
//!
//! 1. [`frame_list`] reads which frames are hidden, and finds the cut.
//! 2. [`opening`] takes the encoded frames, and [`parameter_sets`] fits them to the copied ones.
//! 3. [`joiner`] puts both together while ffmpeg copies the stream.
//!
//! If any step fails, the whole video is transcoded.

pub mod frame_list;
pub mod joiner;
pub mod opening;
mod parameter_sets;
