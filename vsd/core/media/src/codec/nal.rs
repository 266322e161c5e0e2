//! The units of H.264 and HEVC. MP4 and RTMP put a length before each, and WebRTC a start code.

use bytes::{BufMut, Bytes};
use memchr::memmem;
use vs_core::media::boxes::u32_at;

pub const H264_IDR: u8 = 5;
pub const H264_SPS: u8 = 7;
pub const H264_PPS: u8 = 8;
pub const HEVC_VPS: u8 = 32;
pub const HEVC_SPS: u8 = 33;
pub const HEVC_PPS: u8 = 34;

pub(crate) const START_CODE: [u8; 3] = [0, 0, 1];

pub fn h264_type(unit: &[u8]) -> u8 {
    unit.first().map_or(0, |header| header & 0x1f)
}

pub fn hevc_type(unit: &[u8]) -> u8 {
    unit.first().map_or(0, |header| header >> 1 & 0x3f)
}

/// Whether no other picture depends on this one, in HEVC with this many temporal layers
/// (ITU-T H.265, table 7-1).
pub fn is_disposable_hevc(frame: &[u8], layers: u8) -> bool {
    const DELIMITER_AND_SEI: [u8; 3] = [35, 39, 40];
    const UNREFERENCED_IN_LAYER: [u8; 5] = [0, 2, 4, 6, 8];

    split_at_lengths(frame).all(|unit| {
        let is_top_layer = unit.get(1).is_some_and(|byte| byte & 7 == layers);
        DELIMITER_AND_SEI.contains(&hevc_type(unit))
            || (UNREFERENCED_IN_LAYER.contains(&hevc_type(unit)) && is_top_layer)
    })
}

/// The units of a frame, up to the first one that is cut off.
pub fn split_at_lengths(mut frame: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let length = u32_at(frame.split_off(..4)?, 0)?;
        frame.split_off(..length as usize)
    })
}

pub fn split_at_start_codes(frame: &[u8]) -> Vec<&[u8]> {
    let mut bounds: Vec<_> = memmem::find_iter(frame, &START_CODE).collect();
    bounds.push(frame.len());

    // No unit ends with a zero. That belongs to the next start code.
    let padded = bounds.windows(2).map(|pair| &frame[pair[0] + START_CODE.len()..pair[1]]);
    padded.filter_map(|unit| Some(&unit[..=unit.iter().rposition(|byte| *byte != 0)?])).collect()
}

pub fn join_with_lengths<'a>(units: impl IntoIterator<Item = &'a [u8]>) -> Bytes {
    let mut frame = Vec::new();
    for unit in units {
        frame.put_uint(unit.len() as u64, 4);
        frame.put_slice(unit);
    }
    frame.into()
}

/// Converts a frame from length-prefixed NAL units to start codes (Annex B).
pub fn with_start_codes(frame: &[u8]) -> Bytes {
    let mut converted = Vec::with_capacity(frame.len());
    for unit in split_at_lengths(frame) {
        converted.put_slice(&START_CODE);
        converted.put_slice(unit);
    }
    converted.into()
}

/// Takes out the byte 3 that follows two zeros, which keeps start codes out of a unit.
pub(crate) fn unescaped(unit: &[u8]) -> Vec<u8> {
    let is_kept = |at: &usize| !unit[..=*at].ends_with(&[0, 0, 3]);
    (0..unit.len()).filter(is_kept).map(|at| unit[at]).collect()
}

/// Inserts a 3 wherever two zeros and a low byte would look like a start code.
pub(crate) fn escaped(payload: &[u8]) -> Vec<u8> {
    let mut escaped = Vec::with_capacity(payload.len());
    for &byte in payload {
        if byte <= 3 && escaped.ends_with(&[0, 0]) {
            escaped.push(3);
        }
        escaped.push(byte);
    }
    escaped
}
