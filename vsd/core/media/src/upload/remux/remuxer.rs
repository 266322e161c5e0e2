//! Writes [timelines](super::timeline) as fragmented MP4, while their file is read once from start to end.
//!
//! The table says all that a `moof` needs. So the head of a fragment is written before its samples are read,
//! and those are passed on without a copy.

use std::ops::Range;

use bytes::Bytes;

use super::{
    table::Sample,
    timeline::{Framing, Timeline},
    unusual::{Unusual, require},
};
use crate::frames::mp4::{SampleHead, copied_fragment_head, to_us};

/// A fragment ends before a keyframe, or once it is this long.
const FRAGMENT_US: u64 = 1_900_000;
/// The most that is read at once, unless one sample is longer.
const READ_BYTES: u64 = 1 << 20;
/// A read spans so many bytes of other tracks between two samples.
const GAP_BYTES_MAX: u64 = 32 << 10;

/// Bytes of the output of a track, with its position among the timelines.
pub type TrackBytes = (usize, Bytes);

#[derive(Debug)]
pub struct Remuxer {
    tracks: Vec<TrackCursor>,
}

/// The samples that are written next, which one read of the file gives.
#[derive(Debug)]
pub struct SampleRun {
    pub range: Range<u64>,
    /// The track of each sample, in the order of the file.
    tracks: Vec<usize>,
}

/// How far a track is written.
#[derive(Debug)]
struct TrackCursor {
    timeline: Timeline,
    next_sample: usize,
    decode_time: u64,
    /// The first sample that the head of the current fragment does not cover.
    fragment_end: usize,
}

impl Remuxer {
    #[must_use]
    pub fn new(timelines: Vec<Timeline>) -> Self {
        let cursor =
            |timeline| TrackCursor { timeline, next_sample: 0, decode_time: 0, fragment_end: 0 };
        Self { tracks: timelines.into_iter().map(cursor).collect() }
    }

    /// What to read and [push](Self::push) next. `None` once all tracks are complete.
    #[must_use]
    pub fn next_run(&self) -> Option<SampleRun> {
        let mut remaining: Vec<&[Sample]> =
            self.tracks.iter().map(TrackCursor::remaining).collect();
        let mut take_earliest = || {
            let firsts =
                remaining.iter().enumerate().filter_map(|(at, it)| Some((at, it.first()?)));
            let (track, _) = firsts.min_by_key(|(_, sample)| sample.offset)?;
            Some((track, *remaining[track].split_off_first()?))
        };

        let (track, first) = take_earliest()?;
        let mut run = SampleRun { range: first.offset..first.end(), tracks: vec![track] };
        while let Some((track, sample)) = take_earliest()
            && sample.offset.checked_sub(run.range.end).is_some_and(|gap| gap <= GAP_BYTES_MAX)
            && sample.end() - run.range.start <= READ_BYTES
        {
            run.range.end = sample.end();
            run.tracks.push(track);
        }
        Some(run)
    }

    /// Takes the bytes of the [next run](Self::next_run), and returns what follows in the outputs.
    ///
    /// # Errors
    /// When a sample is damaged. ffmpeg then finds out how much of the file can be played.
    pub fn push(&mut self, run: &SampleRun, bytes: &Bytes) -> Result<Vec<TrackBytes>, Unusual> {
        require(bytes.len() as u64 == run.range.end - run.range.start, "it is cut off")?;
        let position =
            |offset: u64| usize::try_from(offset - run.range.start).unwrap_or(usize::MAX);

        let mut output = Vec::new();
        for &track in &run.tracks {
            let cursor = &mut self.tracks[track];
            if cursor.next_sample == 0 {
                output.push((track, cursor.timeline.init.clone()));
            }
            if cursor.next_sample == cursor.fragment_end {
                output.push((track, cursor.begin_fragment()));
            }

            let sample = cursor.take_sample();
            let data = bytes.slice(position(sample.offset)..position(sample.end()));
            require(
                is_intact(&data, sample.is_sync, cursor.timeline.framing),
                "a frame is unusual",
            )?;
            output.push((track, data));
        }
        Ok(output)
    }
}

impl TrackCursor {
    fn remaining(&self) -> &[Sample] {
        &self.timeline.samples[self.next_sample..]
    }

    fn take_sample(&mut self) -> Sample {
        let sample = self.remaining()[0];
        self.next_sample += 1;
        self.decode_time += u64::from(sample.duration);
        sample
    }

    /// Decides where the fragment of the next sample ends, and returns all of it but its samples.
    fn begin_fragment(&mut self) -> Bytes {
        let Timeline { timescale, framing, .. } = self.timeline;
        let is_video = !matches!(framing, Framing::Aac);

        let mut heads = Vec::new();
        let mut duration = 0;
        for sample in self.remaining() {
            let is_next_keyframe = is_video && sample.is_sync && !heads.is_empty();
            if is_next_keyframe || to_us(duration, timescale) >= FRAGMENT_US {
                break;
            }
            duration += u64::from(sample.duration);
            heads.push(SampleHead {
                bytes: sample.bytes,
                duration: sample.duration,
                delay: sample.composition_offset.into(),
                is_independent: sample.is_sync,
            });
        }

        self.fragment_end = self.next_sample + heads.len();
        copied_fragment_head(timescale, self.decode_time, &heads).into()
    }
}

/// Whether ffmpeg would copy a sample as the table describes it, and report no error.
fn is_intact(data: &[u8], is_sync: bool, framing: Framing) -> bool {
    match framing {
        // A frame that begins like this has an ADTS header.
        Framing::Aac => !matches!(data, [0xff, 0xf0..=0xff, ..]),
        Framing::Hevc { length_bytes } => nal_units(data, length_bytes).is_some(),
        Framing::H264 { length_bytes } => {
            nal_units(data, length_bytes).is_some_and(|units| agrees_on_keyframe(&units, is_sync))
        }
    }
}

/// ffmpeg takes the keyframes of H.264 from the pictures, and not from the table. Those are the IDR
/// pictures, and any with a message that makes it a recovery point.
fn agrees_on_keyframe(units: &[&[u8]], is_sync: bool) -> bool {
    const IDR: u8 = 5;
    const SEI: u8 = 6;
    const RECOVERY_POINT: u8 = 6;

    let has_type = |unit: &[u8], kind| unit[0] & 0x1f == kind;
    let is_idr = units.iter().any(|unit| has_type(unit, IDR));
    let is_recovery_point =
        units.iter().any(|unit| has_type(unit, SEI) && unit.get(1) == Some(&RECOVERY_POINT));
    if is_sync { is_idr } else { !is_idr && !is_recovery_point }
}

/// `None` unless the units fill the sample exactly, and none is empty.
pub(crate) fn nal_units(mut sample: &[u8], length_bytes: usize) -> Option<Vec<&[u8]>> {
    let mut units = Vec::new();
    while !sample.is_empty() {
        let length = sample.split_off(..length_bytes)?;
        let length = length.iter().fold(0, |length, byte| length << 8 | usize::from(*byte));
        units.push(sample.split_off(..length).filter(|unit| !unit.is_empty())?);
    }
    Some(units)
}
