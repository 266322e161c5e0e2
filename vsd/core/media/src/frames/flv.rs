//! The tags of FLV, with the codecs of enhanced RTMP. RTMP carries them, and ffmpeg returns converted frames in them.

use bytes::{Buf, Bytes, BytesMut};
use vs_core::error::Failure;
use vsd_core_state::stream_format::{AudioFormat, VideoCodec, VideoFormat};

use super::frame::{Frame, FrameKind, Input, unsupported};

pub const AUDIO_TAG: u8 = 8;
pub const VIDEO_TAG: u8 = 9;

const AAC: u8 = 10;
const H264: u8 = 7;
const IS_ENHANCED: u8 = 0x80;

const KEYFRAME: u8 = 1;
const COMMAND_FRAME: u8 = 5;

// What a tag holds.
const CONFIG: u8 = 0;
const FRAME: u8 = 1;
const FRAME_WITHOUT_DELAY: u8 = 3;

const CODECS_HINT: &str = "choose H.264 and AAC; for ffmpeg: `-c:v libx264 -c:a aac`";

/// `None` for a tag that has neither a format nor a frame.
pub fn parse_tag(kind: u8, time_us: u64, body: Bytes) -> Result<Option<Input>, Failure> {
    match kind {
        AUDIO_TAG => parse_audio(time_us, &body),
        VIDEO_TAG => parse_video(time_us, body),
        _ => Ok(None),
    }
}

fn parse_audio(time_us: u64, body: &Bytes) -> Result<Option<Input>, Failure> {
    let [header, content, _, ..] = body[..] else { return Ok(None) };
    if header >> 4 != AAC {
        return Err(unsupported("the audio is not AAC").hint(CODECS_HINT));
    }

    let data = body.slice(2..);
    if content != CONFIG {
        return Ok(Some(Input::Frame(Frame::audio(time_us, data))));
    }
    let format = AudioFormat::parse_aac(&data).ok_or_else(|| {
        unsupported("the AAC has an unusual profile, rate or layout").hint("send stereo at 48 kHz")
    })?;
    Ok(Some(Input::Audio(format)))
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

    let codec = if is_enhanced {
        codec_named(&body.split_to(4))
    } else {
        (header & 0xf == H264).then_some(VideoCodec::H264)
    };
    let codec = codec
        .ok_or_else(|| unsupported("the video is not H.264, HEVC or AV1").hint(CODECS_HINT))?;

    let has_delay = !is_enhanced || (content == FRAME && codec != VideoCodec::Av1);
    let delay_us = if has_delay { take_delay_us(&mut body) } else { Some(0) };
    let delay_us = delay_us.ok_or_else(|| unsupported("a frame has an impossible time"))?;

    match content {
        CONFIG => match VideoFormat::parse(codec, &body) {
            Some(format) => Ok(Some(Input::Video(format))),
            None => Err(unsupported(
                "the header of the video is damaged, or its picture is larger than 8K",
            )),
        },
        FRAME | FRAME_WITHOUT_DELAY if !body.is_empty() => {
            let kind = if frame_type == KEYFRAME { FrameKind::Key } else { FrameKind::Delta };
            Ok(Some(Input::Frame(Frame { kind, time_us, delay_us, data: body })))
        }
        _ => Ok(None),
    }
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
