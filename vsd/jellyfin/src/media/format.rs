//! The format of one stream, in the terms that the profiles of apps use.

use vs_core::{
    manifest::Track,
    media::picture::{Hdr, dolby_vision_5_level},
};
use vsd_core_media::packaging::{
    codec::{Codec, is_interlaced},
    presentation::Stream,
};
use vsd_core_state::meta::table::SourceStream;

/// What a decoder has to cope with. A number that is not known or does not apply is 0.
#[derive(Clone, Debug, Default)]
pub(crate) struct Format {
    /// By ffmpeg's name.
    pub(crate) codec: String,
    /// The type of the sample entry, such as `hvc1`. It is not stored for an uploaded file.
    pub(crate) tag: Option<String>,
    pub(crate) coding: Option<Coding>,
    pub(crate) range: Range,
    pub(crate) is_interlaced: bool,
    pub(crate) width: u32,
    pub(crate) height: u32,
    pub(crate) fps_milli: u32,
    pub(crate) channels: u32,
    pub(crate) sample_rate: u32,
    pub(crate) bps: u32,
}

/// The profile and the level of a codec, as ffprobe names them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Coding {
    pub(crate) profile: &'static str,
    pub(crate) level: u32,
    pub(crate) bit_depth: u32,
}

/// The dynamic range of a picture.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Range {
    #[default]
    Sdr,
    Hdr10,
    Hlg,
    DolbyVision,
}

impl Range {
    fn of(track: &Track) -> Self {
        match track.picture().hdr {
            _ if dolby_vision_5_level(&track.init).is_some() => Self::DolbyVision,
            Some(Hdr::Pq) => Self::Hdr10,
            Some(Hdr::Hlg) => Self::Hlg,
            None => Self::Sdr,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Sdr => "SDR",
            Self::Hdr10 => "HDR10",
            Self::Hlg => "HLG",
            Self::DolbyVision => "DOVI",
        }
    }
}

impl Format {
    /// Returns the format of a stream in the uploaded file, with further details from `track` if
    /// that is a stream copy.
    pub(crate) fn in_file(stream: &SourceStream, track: Option<&Track>) -> Self {
        let copy = track.filter(|track| track.transcoded_from.is_none());
        Self {
            codec: stream.codec.clone(),
            width: stream.width,
            height: stream.height,
            fps_milli: stream.fps_milli,
            channels: stream.channels,
            sample_rate: stream.sample_rate,
            ..copy.map(Self::of_track).unwrap_or_default()
        }
    }

    /// Returns the format of a track that HLS offers, which may be a rendition that is not encoded yet.
    pub(crate) fn in_hls(stream: &Stream) -> Self {
        Self {
            tag: stream.codec.name.split('.').next().map(str::to_owned),
            coding: Coding::parse(&stream.codec.name),
            bps: as_bps(stream.mean_bps()),
            ..Self::of_track(&stream.track)
        }
    }

    pub(crate) fn of_track(track: &Track) -> Self {
        Self {
            codec: track.codec.clone(),
            tag: None,
            coding: Codec::of(track).and_then(|codec| Coding::parse(&codec.name)),
            range: Range::of(track),
            is_interlaced: is_interlaced(track),
            width: track.width,
            height: track.height,
            fps_milli: track.fps_milli,
            channels: track.channels,
            sample_rate: track.sample_rate,
            bps: mean_bps(track.bytes, track.duration_us / 1_000),
        }
    }

    /// Such as `16:9`.
    pub(crate) fn aspect_ratio(&self) -> Option<String> {
        let divisor = (1..=self.width.min(self.height).min(u16::MAX.into()))
            .rfind(|n| self.width.is_multiple_of(*n) && self.height.is_multiple_of(*n))?;
        Some(format!("{}:{}", self.width / divisor, self.height / divisor))
    }

    pub(crate) fn channel_layout(&self) -> Option<&'static str> {
        match self.channels {
            1 => Some("mono"),
            2 => Some("stereo"),
            6 => Some("5.1"),
            8 => Some("7.1"),
            _ => None,
        }
    }

    /// The profiles that have one bit depth all have chroma 4:2:0.
    pub(crate) fn pixel_format(&self) -> Option<&'static str> {
        match self.coding?.bit_depth {
            8 => Some("yuv420p"),
            10 => Some("yuv420p10le"),
            _ => None,
        }
    }
}

impl Coding {
    /// Reads the name that a playlist has for a codec (RFC 6381), such as `avc1.640028`.
    pub(super) fn parse(name: &str) -> Option<Self> {
        let number = |text: &str| text.trim_matches(char::is_alphabetic).parse().ok();

        let ((profile, bit_depth), level) = match Vec::from_iter(name.split('.'))[..] {
            ["avc1", digits] => {
                let [_, profile, _, level] = u32::from_str_radix(digits, 16).ok()?.to_be_bytes();
                (h264_profile(profile)?, level.into())
            }
            ["hvc1", "1", _, level, ..] => (("Main", 8), number(level)?),
            ["hvc1", "2", _, level, ..] => (("Main 10", 10), number(level)?),
            ["hvc1", "4", _, level, ..] => (("Rext", 0), number(level)?),
            ["mp4a", "40", "1"] => (("Main", 0), 0),
            ["mp4a", "40", "2"] => (("LC", 0), 0),
            ["mp4a", "40", "5"] => (("HE-AAC", 0), 0),
            ["mp4a", "40", "29"] => (("HE-AACv2", 0), 0),
            ["dvh1", ..] => (("Main 10", 10), 0),
            ["av01", "0", level, bits] => (("Main", number(bits)?), number(level)?),
            ["vp09", "00", level, bits] => (("Profile 0", number(bits)?), number(level)?),
            ["vp09", "02", level, bits] => (("Profile 2", number(bits)?), number(level)?),
            _ => return None,
        };
        Some(Self { profile, level, bit_depth })
    }
}

/// The name of a profile, and its bit depth if it has only one that is in use.
fn h264_profile(number: u8) -> Option<(&'static str, u32)> {
    Some(match number {
        66 => ("Baseline", 8),
        77 => ("Main", 8),
        100 => ("High", 8),
        110 => ("High 10", 10),
        122 => ("High 4:2:2", 0),
        244 => ("High 4:4:4 Predictive", 0),
        _ => return None,
    })
}

pub(super) fn mean_bps(bytes: u64, duration_ms: u64) -> u32 {
    as_bps(bytes.saturating_mul(8_000).checked_div(duration_ms).unwrap_or(0))
}

/// Apps read a bit rate as a signed number of 32 bits.
fn as_bps(bps: u64) -> u32 {
    i32::try_from(bps).unwrap_or(i32::MAX).cast_unsigned()
}
