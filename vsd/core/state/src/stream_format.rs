//! The formats of the picture and the audio of a live stream, as the metadata stores them.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

pub const AAC_LOW_COMPLEXITY: u8 = 2;

const OPUS_RATE: u32 = 48_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AudioFormat {
    Aac {
        /// The AudioSpecificConfig of ISO/IEC 14496-3, which the other fields are read from.
        config: Bytes,
        object_type: u8,
        rate: u32,
        channels: u8,
    },
    /// Stereo, as WebRTC has it.
    Opus,
}

impl AudioFormat {
    /// As ffmpeg and the manifest name the codec.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Aac { .. } => "aac",
            Self::Opus => "opus",
        }
    }

    pub fn rate(&self) -> u32 {
        match self {
            Self::Aac { rate, .. } => *rate,
            Self::Opus => OPUS_RATE,
        }
    }

    pub fn channels(&self) -> u8 {
        match self {
            Self::Aac { channels, .. } => *channels,
            Self::Opus => 2,
        }
    }

    /// Whether frames of both can be in one track. Encoders differ in what they append to a configuration.
    pub fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Aac { config, .. }, Self::Aac { config: other, .. }) => {
                config.get(..2) == other.get(..2)
            }
            _ => self == other,
        }
    }

    /// Whether ffmpeg has an encoder for it.
    pub fn can_be_encoded(&self) -> bool {
        matches!(self, Self::Opus | Self::Aac { object_type: AAC_LOW_COMPLEXITY, .. })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum VideoCodec {
    H264,
    Hevc,
    Av1,
}

impl VideoCodec {
    /// As ffmpeg and the manifest name it.
    pub fn name(self) -> &'static str {
        match self {
            Self::H264 => "h264",
            Self::Hevc => "hevc",
            Self::Av1 => "av1",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VideoFormat {
    pub codec: VideoCodec,
    /// The content of the box `avcC`, `hvcC` or `av1C`.
    pub config: Bytes,
    pub width: u16,
    pub height: u16,
}

/// What decoders need before the first frame. It is stored in the metadata.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Format {
    pub video: VideoFormat,
    pub audio: Option<AudioFormat>,
}
