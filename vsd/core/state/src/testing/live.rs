//! What a live stream stores.

use vs_core::id::Ballot;

use crate::{
    meta::table::streams::Take,
    stream_format::{AudioFormat, Format, VideoCodec, VideoFormat},
};

/// One connection of a publisher, before its first slice.
pub fn take(ballot: Ballot) -> Take {
    let video =
        VideoFormat { codec: VideoCodec::H264, config: "config".into(), width: 4, height: 2 };
    let audio = AudioFormat::Aac {
        config: vec![0x11, 0x90].into(),
        object_type: 2,
        rate: 48_000,
        channels: 2,
    };
    let format = Format { video, audio: Some(audio) };
    Take { ballot, format, first_segment: 0, first_sequence: 0, origin_ms: 5 }
}
