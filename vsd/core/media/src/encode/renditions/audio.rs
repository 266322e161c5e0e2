//! Encodes AAC in runs whose joins cannot be heard.
//!
//! A frame of AAC overlaps its neighbours, and the encoder adapts to what it has heard. So all runs use
//! one grid of frames, and each encodes more on both sides than it keeps.

use std::ops::Range;

use bytes::Bytes;
use vs_core::media::mp4::Sample;
use vsd_core_state::stream_format::AudioFormat;

use super::{
    output::{EncodedPiece, muxer_args},
    plan::{FRAME_SAMPLES, Plan, SAMPLE_RATE},
};
use crate::{
    codec::audio::silent_frame,
    frames::{
        Frame,
        mp4::{self, audio_fragment, to_us},
    },
    upload::audio_mix::AudioMix,
};

pub(super) const CODEC_NAME: &str = "mp4a.40.2";
/// How much more of the source a run is given on each side. Its decoder has to settle too.
pub(super) const SOURCE_MARGIN_US: u64 = 1_000_000;

const LEAD_IN_FRAMES: u64 = 16;
const LEAD_OUT_FRAMES: u64 = 4;
/// Three fragments to a piece, each shorter than 2 s.
const FRAGMENT_FRAMES: usize = 63;

/// The output arguments that make these pieces.
pub(super) fn run_args(plan: &Plan, pieces: &Range<u32>) -> String {
    let first = first_frame(plan, pieces.start).saturating_sub(LEAD_IN_FRAMES) * FRAME_SAMPLES;
    let end = (first_frame(plan, pieces.end) + LEAD_OUT_FRAMES) * FRAME_SAMPLES;
    let mix = AudioMix::for_rendition(plan.source.track.channels).filter();

    // The second resampler drops samples or adds silence, so that the audio begins exactly on the grid.
    // The default coder is noisy for its first 7 s, which would be heard after each join.
    format!(
        "-c:a aac -aac_coder fast -b:a {}k -af aresample={SAMPLE_RATE},{mix},\
         aresample=async=1:min_comp=0.00001:first_pts={first},atrim=end_pts={end} {}",
        plan.kbps,
        muxer_args()
    )
}

/// Returns the init segment of an audio rendition. It depends only on the plan, so players can
/// fetch it before any piece exists.
pub(super) fn init(plan: &Plan) -> Bytes {
    mp4::init(None, Some(&format_of(plan)))
}

fn format_of(plan: &Plan) -> AudioFormat {
    let channels = if plan.track.channels == 1 { 1 } else { 2 };
    // Low complexity at 48 kHz (ISO/IEC 14496-3, 1.6.2.1).
    let config = vec![0x11, 0x80 | channels << 3].into();
    AudioFormat::Aac { config, object_type: 2, rate: SAMPLE_RATE, channels }
}

fn first_frame(plan: &Plan, piece: u32) -> u64 {
    plan.start_ticks(piece).cast_unsigned() / FRAME_SAMPLES
}

/// Puts each frame into its place on the grid. A place that gets none is silent.
#[derive(Debug)]
pub(super) struct AudioCutter<'a> {
    plan: &'a Plan,
    format: AudioFormat,
    /// The pieces that have not been returned yet.
    pieces: Range<u32>,
    open: Vec<Frame>,
}

impl<'a> AudioCutter<'a> {
    pub(super) fn new(plan: &'a Plan, pieces: Range<u32>) -> Self {
        Self { plan, format: format_of(plan), pieces, open: Vec::new() }
    }

    /// Returns the pieces that end before this frame, but never the last one.
    pub(super) fn push(&mut self, frame: Sample) -> Vec<EncodedPiece> {
        let Ok(time) = u64::try_from(frame.time) else { return Vec::new() };
        let place = (time + FRAME_SAMPLES / 2) / FRAME_SAMPLES;
        if !(self.next_place()..first_frame(self.plan, self.pieces.end)).contains(&place) {
            return Vec::new();
        }

        let mut ended = Vec::new();
        while place >= first_frame(self.plan, self.pieces.start + 1) {
            ended.push(self.close());
        }
        self.fill_until(place);
        self.append(frame.data);
        ended
    }

    /// Returns the remaining pieces.
    pub(super) fn finish(mut self) -> Vec<EncodedPiece> {
        self.pieces.clone().map(|_| self.close()).collect()
    }

    fn close(&mut self) -> EncodedPiece {
        let no = self.pieces.start;
        self.fill_until(first_frame(self.plan, no + 1));
        self.pieces.start += 1;

        let frames = std::mem::take(&mut self.open);
        let fragments = frames.chunks(FRAGMENT_FRAMES).map(|run| audio_fragment(run, &self.format));
        EncodedPiece { no, init: init(self.plan), bytes: Vec::from_iter(fragments).concat().into() }
    }

    fn next_place(&self) -> u64 {
        first_frame(self.plan, self.pieces.start) + self.open.len() as u64
    }

    fn fill_until(&mut self, place: u64) {
        while self.next_place() < place {
            self.append(silent_frame(&self.format));
        }
    }

    fn append(&mut self, data: Bytes) {
        self.open.push(Frame::audio(to_us(self.next_place() * FRAME_SAMPLES, SAMPLE_RATE), data));
    }
}
