//! Puts the frames of one take on the timeline of the video, and cuts them into parts, slices and segments.
//!
//! Invariants, whatever the publisher's clock does:
//! - Each track goes on where it had ended, and its times rise.
//! - A segment begins with a keyframe, a part has a picture, and a slice has something of every track.

use vs_core::error::Failure;
use vsd_core_state::stream_format::AudioFormat;

use super::{
    audio_grid::AudioGrid,
    item::{Item, Unit},
};
use crate::frames::{Frame, FrameKind, unsupported};

/// Five frames at 24 a second, with room for times that are rounded to milliseconds. At all usual frame
/// rates, a part then has the 85 % of this that HLS demands.
pub(super) const PART_US_MAX: u64 = 212_000;
/// A segment ends at the first keyframe after this, so that one every 2 s may be early.
pub(super) const SEGMENT_US_MIN: u64 = 1_500_000;
/// Unless a keyframe ends the segment first, a slice ends with the first part after this duration (LIVE-1).
const SLICE_US: u64 = 2_200_000;

const SEGMENT_US_MAX: u64 = 60_000_000;
const SEGMENT_BYTES_MAX: usize = 64 << 20;
const SEGMENT_FRAMES_MAX: usize = 30_000;
/// How long audio may come without a picture.
const STILL_US_MAX: u64 = 30_000_000;

/// A longer step of the publisher's clock is a jump, and is left out.
const STEP_AHEAD_US_MAX: u64 = 10_000_000;
const STEP_BACK_US_MAX: u64 = 500_000;
const FRAME_US_MIN: u64 = 1_000;
const FRAME_US_DEFAULT: u64 = 33_000;
/// Audio that comes later than this after its picture has been replaced by silence.
const AUDIO_LAG_US_MAX: u64 = 3_000_000;

/// A time on each track.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TrackTimes {
    pub video_us: u64,
    pub audio_us: u64,
}

#[derive(Debug)]
pub struct Sequencer {
    audio: Option<AudioGrid>,
    /// Whether audio is expected. If not, silence is inserted without waiting for late frames.
    pub expects_audio: bool,
    /// What is added to the publisher's times. `None` before the first keyframe.
    shift_us: Option<i128>,
    last_picture_us: u64,
    frame_us: u64,
    part_start_us: u64,
    slice_start: TrackTimes,
    segment: OpenSegment,
}

#[derive(Debug, Default)]
struct OpenSegment {
    start_us: u64,
    bytes: usize,
    frames: usize,
}

impl Sequencer {
    pub fn new(audio: Option<AudioFormat>, start: TrackTimes) -> Self {
        Self {
            expects_audio: audio.is_some(),
            audio: audio.map(|format| AudioGrid::new(format, start.audio_us)),
            shift_us: None,
            last_picture_us: start.video_us,
            frame_us: FRAME_US_DEFAULT,
            part_start_us: start.video_us,
            slice_start: start,
            segment: OpenSegment { start_us: start.video_us, ..OpenSegment::default() },
        }
    }

    /// Frames before the first keyframe are dropped. After an error, it can still be finished.
    pub fn push(&mut self, frame: Frame) -> Result<Vec<Item>, Failure> {
        self.check_limits()?;
        let bytes = frame.data.len();
        let mut items = Vec::new();

        match (self.shift_us, frame.kind) {
            (None, FrameKind::Key) => {
                self.anchor(&frame, self.last_picture_us);
                items.push(Item::Frame(Frame { time_us: self.last_picture_us, ..frame }));
            }
            (None, _) => return Ok(items),
            (Some(_), FrameKind::Audio) => {
                // After a jump, the audio waits for the next picture to set the clock.
                if let Some((time_us, audio)) = self.time_of(&frame).zip(self.audio.as_mut()) {
                    audio.push(time_us, frame.data, &mut items);
                }
            }
            (Some(_), _) => self.push_picture(frame, &mut items),
        }

        self.segment.bytes += bytes;
        self.segment.frames += 1;
        Ok(items)
    }

    /// Tells that frames of the audio are missing. Otherwise a short gap is closed as if it were jitter.
    pub fn expect_audio_gap(&mut self) {
        self.audio.iter_mut().for_each(AudioGrid::expect_gap);
    }

    /// Ends the last segment.
    pub fn finish(mut self) -> Vec<Item> {
        let mut items = Vec::new();
        if self.shift_us.is_some() {
            // The last picture stays for as long as there is audio, and the other way round.
            let end_us = self.latest_us().max(self.last_picture_us + self.frame_us);
            self.expects_audio = false;
            self.cut(Unit::Segment, end_us, &mut items);
        }
        items
    }

    fn push_picture(&mut self, frame: Frame, items: &mut Vec<Item>) {
        let time_us = match self.time_of(&frame) {
            Some(time_us) if time_us + STEP_BACK_US_MAX >= self.last_picture_us => {
                time_us.max(self.last_picture_us + FRAME_US_MIN)
            }
            _ => self.anchor(&frame, self.last_picture_us + self.frame_us),
        };
        self.frame_us = (time_us - self.last_picture_us).min(PART_US_MAX);
        self.last_picture_us = time_us;

        let is_part_full = time_us + self.frame_us - self.part_start_us > PART_US_MAX;
        if frame.kind == FrameKind::Key && time_us - self.segment.start_us >= SEGMENT_US_MIN {
            self.cut(Unit::Segment, time_us, items);
        } else if is_part_full && time_us - self.slice_start.video_us >= SLICE_US {
            self.cut(Unit::Slice, time_us, items);
        } else if is_part_full {
            self.cut(Unit::Part, time_us, items);
        }
        items.push(Item::Frame(Frame { time_us, ..frame }));
    }

    fn cut(&mut self, ends: Unit, time_us: u64, items: &mut Vec<Item>) {
        if let Some(audio) = &mut self.audio {
            let lag_us = if self.expects_audio { AUDIO_LAG_US_MAX } else { 0 };
            audio.fill_until(time_us.saturating_sub(lag_us), items);
            if ends >= Unit::Slice && audio.end_us() == self.slice_start.audio_us {
                audio.add_silence(items);
            }
        }
        items.push(Item::Cut { ends, time_us });

        self.part_start_us = time_us;
        if ends >= Unit::Slice {
            self.slice_start = TrackTimes { video_us: time_us, audio_us: self.audio_end_us() };
        }
        if ends == Unit::Segment {
            self.segment = OpenSegment { start_us: time_us, ..OpenSegment::default() };
        }
    }

    /// Sets the clock so that this frame has this time, and returns that.
    fn anchor(&mut self, frame: &Frame, time_us: u64) -> u64 {
        self.shift_us = Some(i128::from(time_us) - i128::from(frame.time_us));
        time_us
    }

    /// `None` if it is before the video, or has jumped ahead.
    fn time_of(&self, frame: &Frame) -> Option<u64> {
        let time_us = u64::try_from(i128::from(frame.time_us) + self.shift_us?).ok()?;
        (time_us <= self.latest_us() + STEP_AHEAD_US_MAX).then_some(time_us)
    }

    fn audio_end_us(&self) -> u64 {
        self.audio.as_ref().map_or(0, AudioGrid::end_us)
    }

    fn latest_us(&self) -> u64 {
        self.last_picture_us.max(self.audio_end_us())
    }

    fn check_limits(&self) -> Result<(), Failure> {
        if self.latest_us() - self.last_picture_us > STILL_US_MAX {
            return Err(unsupported(format!(
                "no video frames received for {} s",
                STILL_US_MAX / 1_000_000
            )));
        }

        let OpenSegment { start_us, bytes, frames } = self.segment;
        if self.last_picture_us - start_us > SEGMENT_US_MAX
            || bytes > SEGMENT_BYTES_MAX
            || frames > SEGMENT_FRAMES_MAX
        {
            let what = format!(
                "no keyframe received within {} s or {} MiB",
                SEGMENT_US_MAX / 1_000_000,
                SEGMENT_BYTES_MAX >> 20
            );
            return Err(unsupported(what).hint("set the keyframe interval to 2 s"));
        }
        Ok(())
    }
}
