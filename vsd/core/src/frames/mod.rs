//! Encoded frames of live streams and renditions: their formats, and the containers around them.
//!
//! Nothing here decodes a picture or a sample. It reads headers, all of which are untrusted.

mod audio;
mod bits;
pub mod flv;
mod frame;
pub mod mp4;
pub mod nal;
mod picture_size;
mod video;

pub use audio::AudioFormat;
pub use frame::{Format, Frame, FrameKind, Input, unsupported};
pub use video::{VideoCodec, VideoFormat};
