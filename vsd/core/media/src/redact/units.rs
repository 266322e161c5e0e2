//! Erases what cameras hide between the slices of H.264 and HEVC, such as the notes of a camcorder or a drone's telemetry.
//!
//! An unrecognised SEI message becomes one of a reserved type, which decoders ignore. No length changes.

use std::ops::RangeInclusive;

use super::blanks::{BlanksBuilder, big_endian, index_of, offset_in};
use crate::codec::{
    nal::{escaped, h264_type, hevc_type, split_at_start_codes, unescaped},
    sei::take_message,
};

/// The last byte of a NAL unit whose content ends on a byte boundary.
const STOP_BIT: u8 = 0x80;

const FILLER_MESSAGE: usize = 3;
const REGISTERED_MESSAGE: usize = 4;
const UNREGISTERED_MESSAGE: usize = 5;
const RESERVED_MESSAGE: u8 = 254;

/// The SEI messages that describe timing, recovery points, film grain, colours, HDR, orientation, 3D and 360-degree video.
const PICTURE_MESSAGES: [RangeInclusive<usize>; 9] =
    [0..=2, 6..=23, 36..=47, 128..=142, 144..=145, 147..=151, 154..=156, 160..=165, 176..=180];

/// The country and provider codes (ITU-T T.35) of captions, and of the metadata of HDR10+, Dolby Vision, SL-HDR and HDR Vivid.
const KNOWN_PROVIDERS: [&[u8]; 6] =
    [b"\xb5\0\x31", b"\xb5\0\x2f", b"\xb5\0\x3c", b"\xb5\0\x3b", b"\xb5\0\x3a", b"\x26\0\x04"];

/// The UUIDs under which encoders note their version and settings: x264, x265, ffmpeg's VAAPI encoders, and VideoToolbox.
/// ffmpeg reads that of x264 to work around the bugs of old versions.
const ENCODER_UUIDS: [u128; 4] = [
    0xdc45_e9bd_e6d9_48b7_962c_d820_d923_eeef,
    0x2ca2_de09_b517_47db_bb55_a4fe_7fc2_fc4e,
    0x5994_8b28_11ec_45af_9675_19d4_1fea_a94d,
    0x4756_4adc_5c4c_433f_94ef_c511_3cd1_43a8,
];

/// AVC-Intra requires two messages in each frame, which have a name of four letters. A camera puts its metadata into them, and an
/// encoder only the bytes of an empty template.
const AVC_INTRA_UUID: u128 = 0xf749_3eb3_d400_4796_8686_c970_7b64_372a;
const AVC_INTRA_FILLER: [u8; 8] = [0xff, 0, 0x13, 0x14, 0x22, 0x60, 0x62, 0x63];

/// A codec whose frames consist of NAL units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NalCodec {
    H264,
    Hevc,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum UnitKind {
    /// A slice, a parameter set, a delimiter, or a unit of Dolby Vision.
    Picture,
    Messages,
    /// Filler, or a type that the standard leaves to applications.
    Other,
}

impl NalCodec {
    fn kind_of(self, unit: &[u8]) -> UnitKind {
        match self {
            Self::H264 => match h264_type(unit) {
                1..=5 | 7..=11 | 13..=15 | 19..=21 | 28 | 30 => UnitKind::Picture,
                6 => UnitKind::Messages,
                _ => UnitKind::Other,
            },
            Self::Hevc => match hevc_type(unit) {
                0..=9 | 16..=21 | 32..=37 | 62 | 63 => UnitKind::Picture,
                39 | 40 => UnitKind::Messages,
                _ => UnitKind::Other,
            },
        }
    }

    /// Returns a unit of the same length without its unrecognised content, or `None` if all of it is recognised.
    fn redacted(self, unit: &[u8]) -> Option<Vec<u8>> {
        let kind = self.kind_of(unit);
        if kind == UnitKind::Picture {
            return None;
        }

        // Zeros at the end are padding.
        let end = unit.iter().rposition(|byte| *byte != 0)? + 1;
        let header_bytes = if self == Self::H264 { 1 } else { 2 };
        let (header, body) = unit[..end].split_at_checked(header_bytes)?;
        let room = body.len().checked_sub(1)?;

        let content =
            if kind == UnitKind::Messages { redacted_messages(body)? } else { vec![0xff; room] };
        let mut redacted = [header, &content, &[STOP_BIT]].concat();
        redacted.resize(unit.len(), 0);
        (redacted != unit).then_some(redacted)
    }

    /// Returns the units of a stream with start codes (Annex B) that must change: the offset of each, and its new bytes.
    pub(super) fn redacted_in_stream(self, stream: &[u8]) -> impl Iterator<Item = (u64, Vec<u8>)> {
        let units = split_at_start_codes(stream).into_iter();
        units.filter_map(move |unit| Some((offset_in(stream, unit), self.redacted(unit)?)))
    }
}

/// Returns the recognised messages of an SEI unit, followed by a reserved message in place of the others. The result leaves
/// room for the stop bit. Returns `None` if all messages are recognised.
fn redacted_messages(body: &[u8]) -> Option<Vec<u8>> {
    let messages = unescaped(body);
    let messages = messages.strip_suffix(&[STOP_BIT]).unwrap_or(&messages);

    let mut kept = Vec::new();
    let mut rest = messages;
    loop {
        let before = rest;
        let Some((kind, payload)) = take_message(&mut rest) else { break };
        if is_recognised(kind, payload) {
            kept.extend_from_slice(&before[..before.len() - rest.len()]);
        }
    }
    if kept.len() == messages.len() {
        return None;
    }

    // A unit that was escaped wrongly may have no room for its messages.
    let mut content = escaped(&kept);
    if content.len() >= body.len() {
        content.clear();
    }
    content.extend(reserved_message(body.len() - 1 - content.len()));
    Some(content)
}

fn is_recognised(kind: usize, payload: &[u8]) -> bool {
    match kind {
        FILLER_MESSAGE => payload.iter().all(|byte| *byte == 0xff),
        REGISTERED_MESSAGE => KNOWN_PROVIDERS.iter().any(|code| payload.starts_with(code)),
        UNREGISTERED_MESSAGE => is_from_known_encoder(payload),
        _ => PICTURE_MESSAGES.iter().any(|kinds| kinds.contains(&kind)),
    }
}

/// Judges a message of unregistered user data, which begins with the UUID of its writer.
fn is_from_known_encoder(payload: &[u8]) -> bool {
    let Some((uuid, content)) = payload.split_first_chunk() else { return false };
    match u128::from_be_bytes(*uuid) {
        AVC_INTRA_UUID => content.iter().skip(4).all(|byte| AVC_INTRA_FILLER.contains(byte)),
        uuid => ENCODER_UUIDS.contains(&uuid),
    }
}

/// Returns a message without content that is `bytes` long, or one byte shorter where no message has that length.
fn reserved_message(bytes: usize) -> Vec<u8> {
    let Some(rest) = bytes.checked_sub(2) else { return Vec::new() };

    // A length is a sum of bytes, of which all but the last are 255.
    let full_bytes = rest / 256;
    let last_byte = u8::try_from(rest % 256).unwrap_or(u8::MAX).min(254);
    let payload = vec![0xff; full_bytes * 255 + usize::from(last_byte)];
    [&[RESERVED_MESSAGE][..], &vec![0xff; full_bytes], &[last_byte], &payload].concat()
}

/// How the frames of a track in MP4 or Matroska are divided: into NAL units, each behind its length.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FrameFormat {
    codec: NalCodec,
    length_bytes: usize,
}

impl FrameFormat {
    /// Reads the configuration of a track (`avcC` or `hvcC`) at `offset`, and redacts the SEI units that HEVC may have in it.
    pub(super) fn redact_config(
        codec: NalCodec,
        offset: u64,
        config: &[u8],
        blanks: &mut BlanksBuilder,
    ) -> Option<Self> {
        let length_bytes = |at: usize| Some(usize::from(config.get(at)? & 3) + 1);
        if codec == NalCodec::H264 {
            return Some(Self { codec, length_bytes: length_bytes(4)? });
        }

        // Each array has a type, a count, and that many units behind their lengths.
        let (arrays, mut rest) = config.get(22..)?.split_first()?;
        for _ in 0..*arrays {
            for _ in 0..big_endian(&rest.split_off(..3)?[1..]) {
                let length = index_of(big_endian(rest.split_off(..2)?));
                let unit = rest.split_off(..length)?;
                if let Some(redacted) = codec.redacted(unit) {
                    blanks.write(offset + offset_in(config, unit), &redacted);
                }
            }
        }
        Some(Self { codec, length_bytes: length_bytes(21)? })
    }

    /// Redacts the frame at `offset`. Returns `false` if it is damaged, because its units do not add up to its length.
    pub(super) fn redact(self, offset: u64, frame: &[u8], blanks: &mut BlanksBuilder) -> bool {
        let mut rest = frame;
        while let Some((length, behind)) = rest.split_at_checked(self.length_bytes) {
            let length = index_of(big_endian(length));
            let unit = &behind[..length.min(behind.len())];
            if let Some(redacted) = self.codec.redacted(unit) {
                blanks.write(offset + offset_in(frame, unit), &redacted);
            }
            if unit.len() < length {
                return false;
            }
            rest = &behind[length..];
        }
        blanks.zero(offset + offset_in(frame, rest), rest);
        true
    }
}
