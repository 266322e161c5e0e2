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
    let format = Format { video, audio: AudioFormat::parse_aac(&[0x11, 0x90]) };
    Take { ballot, format, first_segment: 0, first_sequence: 0, origin_ms: 5 }
}
