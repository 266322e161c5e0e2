//! What the confined child tells the daemon about a file. The daemon checks its bounds, and copies the
//! descriptions of the codecs into the tracks as it would ffmpeg's.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vsd_core_state::stream_format::VideoCodec;

/// The longest `moov` box that is read.
pub const INDEX_BYTES_MAX: usize = 8 << 20;
/// The most samples of all tracks: 38 minutes at 30 frames a second, with audio. Their table then fits
/// into the 4 MiB that a child may answer.
pub const SAMPLES_MAX: usize = 175_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SampleTable {
    /// How many tracks of any kind the file has.
    pub streams: usize,
    /// Those that are video or audio.
    pub tracks: Vec<ListedTrack>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedTrack {
    /// Its position among all tracks, which is ffprobe's index of the stream.
    pub stream: usize,
    pub coding: Coding,
    /// Ticks per second. All times of the track are in these ticks.
    pub timescale: u32,
    pub edit: Option<Edit>,
    /// In decoding order. The first is decoded at tick 0.
    pub samples: Vec<Sample>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Coding {
    Video(VideoCoding),
    /// With its AudioSpecificConfig (ISO/IEC 14496-3).
    Aac(Bytes),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VideoCoding {
    pub is_hevc: bool,
    /// The content of the box `avcC` or `hvcC`.
    pub config: Bytes,
    pub width: u16,
    pub height: u16,
    /// The transformation of `tkhd`, which turns the picture.
    pub matrix: [u32; 9],
    /// Whole boxes about the dynamic range, for the sample entry.
    pub hdr_boxes: Bytes,
}

impl VideoCoding {
    pub(crate) fn codec(&self) -> VideoCodec {
        if self.is_hevc { VideoCodec::Hevc } else { VideoCodec::H264 }
    }
}

/// An edit list that shows one range of a track, after a delay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edit {
    pub delay: u32,
    pub start: u32,
    pub duration: u64,
}

/// One picture, or one frame of audio.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "SampleRow", into = "SampleRow")]
pub struct Sample {
    /// Its position in the file.
    pub offset: u64,
    pub bytes: u32,
    pub duration: u32,
    /// How much later it is shown than it is decoded.
    pub composition_offset: i32,
    pub is_sync: bool,
}

/// A [`Sample`] as it is encoded, without the names of its fields.
type SampleRow = (u64, u32, u32, i32, bool);

impl From<SampleRow> for Sample {
    fn from((offset, bytes, duration, composition_offset, is_sync): SampleRow) -> Self {
        Self { offset, bytes, duration, composition_offset, is_sync }
    }
}

impl From<Sample> for SampleRow {
    fn from(sample: Sample) -> Self {
        (sample.offset, sample.bytes, sample.duration, sample.composition_offset, sample.is_sync)
    }
}

impl Sample {
    /// The position in the file behind its last byte.
    pub(crate) fn end(&self) -> u64 {
        self.offset.saturating_add(self.bytes.into())
    }
}
