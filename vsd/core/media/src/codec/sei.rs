//! The SEI messages of H.264 and HEVC. Each has a type, a length and a payload (ITU-T H.264, 7.3.2.3.1).

use vsd_core_state::stream_format::VideoCodec;

use super::nal::{h264_type, hevc_type, unescaped};

const H264_SEI: u8 = 6;
const HEVC_PREFIX_SEI: u8 = 39;

/// Returns the unescaped messages of a NAL unit, if it is of a type that has any.
pub(crate) fn messages_in(codec: VideoCodec, unit: &[u8]) -> Option<Vec<u8>> {
    let header_bytes = match codec {
        VideoCodec::H264 if h264_type(unit) == H264_SEI => 1,
        VideoCodec::Hevc if hevc_type(unit) == HEVC_PREFIX_SEI => 2,
        _ => return None,
    };
    unit.get(header_bytes..).map(unescaped)
}

/// Reads the type of the next message, and the length of its payload.
pub(crate) fn take_header(rest: &mut &[u8]) -> Option<(usize, usize)> {
    Some((take_number(rest)?, take_number(rest)?))
}

/// Reads the type and the payload of the next message.
pub(crate) fn take_message<'a>(rest: &mut &'a [u8]) -> Option<(usize, &'a [u8])> {
    let (kind, length) = take_header(rest)?;
    Some((kind, rest.split_off(..length)?))
}

/// A sum of bytes, of which all but the last are 255.
fn take_number(rest: &mut &[u8]) -> Option<usize> {
    let last = rest.iter().position(|byte| *byte != u8::MAX)?;
    Some(rest.split_off(..=last)?.iter().map(|byte| usize::from(*byte)).sum())
}
