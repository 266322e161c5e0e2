//! What ffmpeg writes for a run, and the pieces that are made of that.
//!
//! ffmpeg's headers and decode times depend on where a run begins. So only its frames and their
//! presentation times are kept, and the MP4 around them is written anew.

use bytes::Bytes;
use vs_core::{
    error::Failure,
    media::{
        boxes::{find, find_in_visual_entry},
        mp4::{Header, Mp4Piece, Sample, Splitter},
    },
};
use vsd_core_state::stream_format::{VideoCodec, VideoFormat};

use crate::{codec::video::parse_video_config, encode::encoder::invalid};

/// Added to all times, since MP4 has no negative ones.
const OFFSET_S: i64 = 10;

/// `frag_discont` keeps the exact times of a run that begins late. Short fragments leave ffmpeg at once.
pub(super) fn muxer_args() -> String {
    format!(
        "-output_ts_offset {OFFSET_S} -frag_duration 50000 -movflags \
         +delay_moov+default_base_moof+frag_keyframe+frag_discont+skip_trailer -f mp4"
    )
}

/// One piece, as players get it.
#[derive(Clone, Debug)]
pub(super) struct EncodedPiece {
    pub(super) no: u32,
    pub(super) init: Bytes,
    pub(super) bytes: Bytes,
}

/// Reads the frames that ffmpeg writes with [`muxer_args`].
#[derive(Debug, Default)]
pub(super) struct FrameReader {
    splitter: Splitter,
    header: Option<Header>,
    /// The video format, which is known before the first picture.
    pub(super) format: Option<VideoFormat>,
}

impl FrameReader {
    pub(super) fn push(&mut self, bytes: &[u8]) -> Result<Vec<Sample>, Failure> {
        let unreadable = || invalid("cannot parse the MP4 output of ffmpeg");

        let mut frames = Vec::new();
        for item in self.splitter.push(bytes).map_err(invalid)? {
            match item {
                Mp4Piece::Init(init) => {
                    self.header = Header::of_init(&init);
                    self.format = video_format(&init);
                }
                Mp4Piece::Fragment(fragment) => {
                    let header = self.header.as_ref().ok_or_else(unreadable)?;
                    let offset = OFFSET_S * i64::from(header.timescale);
                    for sample in fragment.samples(header).ok_or_else(unreadable)? {
                        frames.push(Sample { time: sample.time.saturating_sub(offset), ..sample });
                    }
                }
            }
        }
        Ok(frames)
    }

    pub(super) fn finish(self) -> Result<(), Failure> {
        self.splitter.finish().map_err(invalid)
    }
}

/// The parameter sets in an init segment of H.264.
pub(super) fn video_format(init: &[u8]) -> Option<VideoFormat> {
    let config = find_in_visual_entry(find(find(init, b"moov")?, b"trak")?, b"avcC")?;
    parse_video_config(VideoCodec::H264, config)
}
