//! Cuts the pictures of a run into pieces.
//!
//! Invariant: every picture keeps its presentation time, and the decode times of a piece run from its
//! planned start to its planned end. So pieces of different runs follow each other without a gap.

use std::ops::Range;

use bytes::Bytes;
use vs_core::{error::Failure, limit::FRAGMENT_MS_MAX, media::mp4::Sample};
use vsd_core_state::stream_format::VideoFormat;

use super::{
    output::{EncodedPiece, video_format},
    plan::Plan,
};
use crate::{
    codec::video::self_contained,
    encode::encoder::invalid,
    frames::mp4::{TimedSample, delayed_video_init, timed_video_fragment},
    upload::segment::SEGMENT_BYTES_MAX,
};

/// With B-frames, a picture is decoded up to this many frames later than its place in the video.
const REORDER_FRAMES: u64 = 2;

/// The pictures of one piece in decoding order, before its init segment is settled.
#[derive(Clone, Debug)]
pub(super) struct Pictures {
    pub(super) no: u32,
    format: VideoFormat,
    frames: Vec<Sample>,
}

#[derive(Debug)]
pub(super) struct VideoCutter<'a> {
    plan: &'a Plan,
    /// The pieces that have not been returned yet.
    pieces: Range<u32>,
    open: Option<Pictures>,
    open_bytes: usize,
}

impl<'a> VideoCutter<'a> {
    pub(super) fn new(plan: &'a Plan, pieces: Range<u32>) -> Self {
        Self { plan, pieces, open: None, open_bytes: 0 }
    }

    /// Returns the pieces that end before this picture.
    pub(super) fn push(
        &mut self,
        format: &VideoFormat,
        frame: Sample,
    ) -> Result<Vec<Pictures>, Failure> {
        let mut ended = Vec::new();
        while self.pieces.len() > 1 && frame.time >= self.plan.start_ticks(self.pieces.start + 1) {
            ended.push(self.close(format, &frame));
        }

        if self.open.is_none() && !frame.is_key {
            return Err(invalid("an encoded piece does not start with a keyframe"));
        }
        self.open_bytes += frame.data.len();
        if self.open_bytes > SEGMENT_BYTES_MAX {
            return Err(invalid("an encoded piece exceeds the maximum of 32 MiB"));
        }

        let no = self.pieces.start;
        let empty = || Pictures { no, format: format.clone(), frames: Vec::new() };
        self.open.get_or_insert_with(empty).frames.push(frame);
        Ok(ended)
    }

    /// Returns the remaining pieces.
    pub(super) fn finish(mut self) -> Result<Vec<Pictures>, Failure> {
        let last = self.open.clone().ok_or_else(|| invalid("ffmpeg wrote no frames"))?;
        Ok(self.pieces.clone().map(|_| self.close(&last.format, &last.frames[0])).collect())
    }

    /// Where the source is so damaged that a piece has no picture, it shows `nearest_key`.
    fn close(&mut self, format: &VideoFormat, nearest_key: &Sample) -> Pictures {
        let no = self.pieces.start;
        self.pieces.start += 1;
        self.open_bytes = 0;

        self.open.take().unwrap_or_else(|| {
            let still = Sample { time: self.plan.start_ticks(no), ..nearest_key.clone() };
            Pictures { no, format: format.clone(), frames: vec![still] }
        })
    }
}

impl Pictures {
    /// Writes the piece for this init segment, which is empty if no piece has settled it yet.
    pub(super) fn package(&self, plan: &Plan, init: &[u8]) -> EncodedPiece {
        let timescale = plan.timescale();
        let delay = (REORDER_FRAMES * u64::from(timescale) * 1_000).div_ceil(plan.fps_milli());
        let delay = u32::try_from(delay).unwrap_or(timescale);

        // One encoder writes other parameter sets only where the colours of the source change. A
        // decoder keeps those that it has seen last, so every keyframe has its own.
        let format = video_format(init).unwrap_or_else(|| self.format.clone());
        let mut frames = self.frames.clone();
        for key in frames.iter_mut().filter(|frame| frame.is_key) {
            key.data = self_contained(&self.format, key.data.clone());
        }

        let span = plan.start_ticks(self.no)..plan.start_ticks(self.no + 1);
        EncodedPiece {
            no: self.no,
            init: delayed_video_init(&format, &plan.kept_boxes(), timescale, delay),
            bytes: fragments(&frames, span, timescale, delay.into()),
        }
    }
}

fn fragments(frames: &[Sample], span: Range<i64>, timescale: u32, delay: i64) -> Bytes {
    let decoded = decode_times(frames, span, delay);
    let timed = |at: usize| TimedSample {
        duration: u32::try_from(decoded[at + 1] - decoded[at]).unwrap_or(u32::MAX),
        delay: frames[at].time + delay - decoded[at],
        is_independent: frames[at].is_key,
        data: &frames[at].data,
    };

    let length_max = (FRAGMENT_MS_MAX * u64::from(timescale) / 1_000).cast_signed();
    let mut bytes = Vec::new();
    let mut from = 0;
    while from < frames.len() {
        let begins_next =
            |at: &usize| frames[*at].is_key || decoded[at + 1] - decoded[from] > length_max;
        let to = (from + 1..frames.len()).find(begins_next).unwrap_or(frames.len());

        let samples: Vec<_> = (from..to).map(timed).collect();
        bytes.extend(timed_video_fragment(timescale, decoded[from].cast_unsigned(), &samples));
        from = to;
    }
    bytes.into()
}

/// When each frame is decoded, and then the end. At a steady rate these are the presentation times in
/// their order, and `delay` is enough for every frame to be decoded before it is shown.
fn decode_times(frames: &[Sample], span: Range<i64>, delay: i64) -> Vec<i64> {
    let mut times: Vec<_> = frames.iter().map(|frame| frame.time).collect();
    times.sort_unstable();
    times.push(span.end);

    // Before a long gap, frames have to be decoded earlier than that.
    for (at, frame) in frames.iter().enumerate().rev() {
        times[at] = times[at].min(frame.time + delay).min(times[at + 1] - 1);
    }

    times[0] = span.start;
    for at in 1..times.len() {
        times[at] = times[at].max(times[at - 1] + 1);
    }
    times
}
