//! The tags of FLV, with the codecs of enhanced RTMP. RTMP carries them, and ffmpeg returns converted frames in them.

use bytes::{Buf, Bytes, BytesMut};
use vs_core::error::Failure;
use vsd_core_state::stream_format::{AudioFormat, VideoCodec};

use super::frame::{Frame, FrameKind, Input, unsupported};
use crate::codec::{audio::parse_aac, nal, video::parse_video_config};

pub const AUDIO_TAG: u8 = 8;
pub const VIDEO_TAG: u8 = 9;

const AAC: u8 = 10;
const ENHANCED_AUDIO: u8 = 9;
const H264: u8 = 7;
/// No standard has this number, but cameras and phones have used it since before enhanced RTMP.
const HEVC: u8 = 12;
const IS_ENHANCED: u8 = 0x80;

const KEYFRAME: u8 = 1;
const COMMAND_FRAME: u8 = 5;

// What a tag holds.
const CONFIG: u8 = 0;
const FRAME: u8 = 1;
const FRAME_WITHOUT_DELAY: u8 = 3;

const CODECS_HINT: &str = "use H.264 and AAC; for ffmpeg: `-c:v libx264 -c:a aac`";

/// `None` for a tag that has neither a format nor a frame.
pub fn parse_tag(kind: u8, time_us: u64, body: Bytes) -> Result<Option<Input>, Failure> {
    match kind {
        AUDIO_TAG => parse_audio(time_us, &body),
        VIDEO_TAG => parse_video(time_us, body),
        _ => Ok(None),
    }
}

fn parse_audio(time_us: u64, body: &Bytes) -> Result<Option<Input>, Failure> {
    let (codec, content, data) = match body[..] {
        [header, content, _, ..] if header >> 4 == AAC => (&b"mp4a"[..], content, body.slice(2..)),
        [header, _, _, _, _, ..] if header >> 4 == ENHANCED_AUDIO => {
            (&body[1..5], header & 0xf, body.slice(5..))
        }
        [header, _, _, ..] if header >> 4 != ENHANCED_AUDIO => return Err(unknown_audio()),
        _ => return Ok(None),
    };

    match (content, codec) {
        (CONFIG, b"mp4a") if data.is_empty() => Ok(None),
        (CONFIG, b"mp4a") => aac_format(&data).map(|format| Some(Input::Audio(format))),
        (CONFIG, b"Opus") => opus_format(&data).map(|format| Some(Input::Audio(format))),
        (FRAME, b"mp4a" | b"Opus") => {
            Ok((!data.is_empty()).then(|| Input::Frame(Frame::audio(time_us, data))))
        }
        (CONFIG | FRAME, _) => Err(unknown_audio()),
        // These are the order of the channels, which the format has too, and further tracks.
        _ => Ok(None),
    }
}

fn unknown_audio() -> Failure {
    unsupported("unsupported audio codec: expected AAC or Opus").hint(CODECS_HINT)
}

fn aac_format(config: &[u8]) -> Result<AudioFormat, Failure> {
    parse_aac(config).ok_or_else(|| {
        unsupported("unsupported AAC profile, sample rate or layout").hint("send stereo at 48 kHz")
    })
}

/// `header` is that of RFC 7845, 5.1. A publisher of mono or stereo may leave it empty.
fn opus_format(header: &[u8]) -> Result<AudioFormat, Failure> {
    const CHANNELS_AT: usize = 9;

    match header.get(CHANNELS_AT) {
        None | Some(1 | 2) => Ok(AudioFormat::Opus),
        _ => Err(unsupported("Opus audio must be mono or stereo").hint("send stereo, or AAC")),
    }
}

fn parse_video(time_us: u64, mut body: Bytes) -> Result<Option<Input>, Failure> {
    // Both kinds of header have at least five bytes, and something has to follow.
    if body.len() <= 5 {
        return Ok(None);
    }
    let header = body.get_u8();
    let is_enhanced = header & IS_ENHANCED != 0;
    let frame_type = header >> 4 & 7;
    let content = if is_enhanced { header & 0xf } else { body.get_u8() };
    if frame_type == COMMAND_FRAME || (is_enhanced && content > FRAME_WITHOUT_DELAY) {
        return Ok(None);
    }

    let codec = match header & 0xf {
        _ if is_enhanced => codec_named(&body.split_to(4)),
        H264 => Some(VideoCodec::H264),
        HEVC => Some(VideoCodec::Hevc),
        _ => None,
    };
    let codec = codec.ok_or_else(|| {
        unsupported("unsupported video codec: expected H.264, HEVC or AV1").hint(CODECS_HINT)
    })?;

    let has_delay = !is_enhanced || (content == FRAME && codec != VideoCodec::Av1);
    let delay_us = if has_delay { take_delay_us(&mut body) } else { Some(0) };
    let delay_us = delay_us.ok_or_else(|| unsupported("invalid frame timestamp"))?;

    match content {
        CONFIG => match parse_video_config(codec, &body) {
            Some(format) => Ok(Some(Input::Video(format))),
            None => Err(unsupported("the video header is corrupt, or the resolution exceeds 8K")),
        },
        FRAME | FRAME_WITHOUT_DELAY => {
            let kind = if frame_type == KEYFRAME { FrameKind::Key } else { FrameKind::Delta };
            let data = Some(without_empty_units(codec, body)).filter(|data| !data.is_empty());
            Ok(data.map(|data| Input::Frame(Frame { kind, time_us, delay_us, data })))
        }
        _ => Ok(None),
    }
}

/// Some cameras send units without a byte, at which browsers stop playing.
fn without_empty_units(codec: VideoCodec, frame: Bytes) -> Bytes {
    if codec == VideoCodec::Av1 || !nal::split_at_lengths(&frame).any(<[u8]>::is_empty) {
        return frame;
    }
    nal::join_with_lengths(nal::split_at_lengths(&frame).filter(|unit| !unit.is_empty()))
}

fn codec_named(fourcc: &[u8]) -> Option<VideoCodec> {
    match fourcc {
        b"avc1" => Some(VideoCodec::H264),
        b"hvc1" => Some(VideoCodec::Hevc),
        b"av01" => Some(VideoCodec::Av1),
        _ => None,
    }
}

fn take_delay_us(body: &mut Bytes) -> Option<i32> {
    let delay_ms = (body.len() >= 3).then(|| body.get_int(3))?;
    (delay_ms * 1_000).try_into().ok()
}

/// Reads an FLV file that arrives in any slices. It holds at most one tag.
#[derive(Debug, Default)]
pub struct FileReader {
    pending: BytesMut,
    has_header: bool,
}

impl FileReader {
    const FILE_HEADER_BYTES: usize = 9;
    /// With the length of the tag before it.
    const TAG_HEADER_BYTES: usize = 15;

    pub fn push(&mut self, bytes: &[u8]) -> Result<Vec<Input>, Failure> {
        self.pending.extend_from_slice(bytes);
        if !self.has_header && self.pending.len() >= Self::FILE_HEADER_BYTES {
            self.pending.advance(Self::FILE_HEADER_BYTES);
            self.has_header = true;
        }

        let mut inputs = Vec::new();
        while let Some(mut header) = self.pending.get(4..Self::TAG_HEADER_BYTES) {
            let kind = header[0];
            let length = (header.get_u32() & 0xff_ffff) as usize;
            // The highest byte of the time comes last.
            let time_ms = header.get_u32().rotate_right(8);
            if self.pending.len() < Self::TAG_HEADER_BYTES + length {
                break;
            }

            self.pending.advance(Self::TAG_HEADER_BYTES);
            let body = self.pending.split_to(length).freeze();
            inputs.extend(parse_tag(kind, u64::from(time_ms) * 1_000, body)?);
        }
        Ok(inputs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(kind: u8, parts: &[&[u8]]) -> Result<Option<Input>, Failure> {
        parse_tag(kind, 0, parts.concat().into())
    }

    fn frame_data(kind: u8, parts: &[&[u8]]) -> Option<Vec<u8>> {
        match parsed(kind, parts).expect("it is taken")? {
            Input::Frame(frame) => Some(frame.data.to_vec()),
            other => panic!("{other:?} is no frame"),
        }
    }

    #[test]
    fn enhanced_audio_gives_its_first_track() {
        let channel_order: &[&[u8]] = &[b"\x94mp4a", &[1, 6, 0, 0, 0, 0x3f]];
        let second_track: &[&[u8]] = &[b"\x95\x01mp4a", &[1, 7]];
        for skipped in [channel_order, second_track] {
            assert_eq!(parsed(AUDIO_TAG, skipped), Ok(None));
        }

        let surround = parsed(AUDIO_TAG, &[b"\x90mp4a", &[0x11, 0xb0]]);
        assert!(matches!(surround, Ok(Some(Input::Audio(format))) if format.channels() == 6));
        assert_eq!(frame_data(AUDIO_TAG, &[b"\x91mp4a", &[7]]), Some(vec![7]));

        let opus = |channels| parsed(AUDIO_TAG, &[b"\x90OpusOpusHead", &[1, channels]]);
        assert_eq!(opus(2), Ok(Some(Input::Audio(AudioFormat::Opus))));
        assert!(opus(6).is_err());
        assert_eq!(parsed(AUDIO_TAG, &[b"\x91ac-3", &[7]]), Err(unknown_audio()));
    }

    #[test]
    fn empty_units_of_cameras_are_left_out() {
        let empty = &[0, 0, 0, 0];
        let unit = &[0, 0, 0, 1, 0x41];

        for codec in [H264, HEVC] {
            let header = &[0x20 | codec, FRAME, 0, 0, 0];
            assert_eq!(frame_data(VIDEO_TAG, &[header, empty, unit, empty]), Some(unit.to_vec()));
            assert_eq!(frame_data(VIDEO_TAG, &[header, empty]), None);
        }
    }
}
