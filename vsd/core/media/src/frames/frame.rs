//! What every protocol turns its media into.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};
use vsd_core_state::stream_format::{AudioFormat, VideoFormat};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FrameKind {
    Key,
    /// A picture that needs earlier ones.
    Delta,
    Audio,
}

/// One picture or one packet of audio, as a sample of MP4 has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frame {
    pub kind: FrameKind,
    /// The frame's decoding timestamp.
    pub time_us: u64,
    /// How much later it is shown.
    pub delay_us: i32,
    pub data: Bytes,
}

impl Frame {
    pub fn audio(time_us: u64, data: Bytes) -> Self {
        Self { kind: FrameKind::Audio, time_us, delay_us: 0, data }
    }

    pub fn is_audio(&self) -> bool {
        self.kind == FrameKind::Audio
    }

    pub fn shown_us(&self) -> u64 {
        self.time_us.saturating_add_signed(self.delay_us.into())
    }
}

/// What a publisher sends. A format holds for the frames after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    Video(VideoFormat),
    Audio(AudioFormat),
    Frame(Frame),
}

/// Media that a stream cannot have.
pub fn unsupported(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::MediaRejected, what)
}
