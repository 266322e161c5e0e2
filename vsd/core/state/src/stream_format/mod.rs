//! The formats of the picture and the audio of a live stream. The metadata stores them.
//!
//! Nothing here decodes a picture or a sample. It reads headers, all of which are untrusted.

pub(crate) mod audio;
pub mod bits;
pub mod nal;
mod picture_size;
pub(crate) mod video;

pub use audio::AudioFormat;
use serde::{Deserialize, Serialize};
pub use video::{VideoCodec, VideoFormat};

/// What decoders need before the first frame. It is stored in the metadata.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Format {
    pub video: VideoFormat,
    pub audio: Option<AudioFormat>,
}
