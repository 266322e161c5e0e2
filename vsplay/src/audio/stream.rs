//! The endless stream of samples that an output pulls, and the mapping from its time to the time of
//! the video.

use std::{
    collections::VecDeque,
    ops::Range,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use bytes::{Buf, Bytes};

use super::volume::Volume;
use crate::decode::target::{SAMPLE_BYTES, SAMPLE_RATE};

pub(super) const BYTES_PER_SECOND: f64 = SAMPLE_RATE as f64 * SAMPLE_BYTES as f64;
/// An output that does not answer or read for this long is given up.
pub(super) const OUTPUT_TIMEOUT: Duration = Duration::from_secs(3);
/// While an output has played nothing for this long, the picture goes on without it.
const STANDSTILL_MAX: Duration = Duration::from_secs(1);

pub(super) type SharedStream = Arc<Mutex<Stream>>;

/// The state that the speaker and the output share.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// Decoded audio with its time in the video.
    pub(super) queue: VecDeque<(Duration, Bytes)>,
    pub(super) is_playing: bool,
    pub(super) speed: f64,
    pub(super) volume: Volume,
    /// How much of the stream has been given to the output, silence included.
    pub(super) written_s: f64,
    /// How much of the stream the output had played, and when.
    pub(super) played: Option<(f64, Instant)>,
    /// The seconds of the stream that are not silence, each with the time of the video at its
    /// start.
    pub(super) marks: VecDeque<(Range<f64>, Duration)>,
}

impl Stream {
    /// Fills `out` with queued audio, and with silence where there is none or while nothing plays.
    pub(super) fn fill(&mut self, mut out: &mut [u8]) {
        while self.is_playing
            && !out.is_empty()
            && let Some((time, block)) = self.queue.front_mut()
        {
            let (filled, rest) = out.split_at_mut(block.len().min(out.len()));
            block.copy_to_slice(filled);
            self.volume.apply(filled);

            let seconds = filled.len() as f64 / BYTES_PER_SECOND;
            self.marks.push_back((self.written_s..self.written_s + seconds, *time));
            self.written_s += seconds;
            *time += Duration::from_secs_f64(seconds * self.speed);
            self.queue.pop_front_if(|(_, block)| block.is_empty());
            out = rest;
        }

        out.fill(0);
        self.written_s += out.len() as f64 / BYTES_PER_SECOND;
    }

    /// Records the output's clock. An unchanged value keeps its old timestamp, which is how a
    /// standstill is noticed.
    pub(super) fn set_played(&mut self, seconds: f64) {
        if self.played.is_none_or(|(before, _)| before != seconds) {
            self.played = Some((seconds, Instant::now()));
        }
    }

    /// The time of the video that is heard now. If the next audio has been written but is not heard
    /// yet, this is its time minus the remaining wait.
    pub(super) fn heard(&mut self) -> Option<Duration> {
        let (played_s, at) = self.played.filter(|(_, at)| at.elapsed() < STANDSTILL_MAX)?;
        let now_s = played_s + at.elapsed().as_secs_f64();
        self.marks.retain(|(seconds, _)| seconds.end > now_s);
        let (seconds, time) = self.marks.front()?;

        // The result is negative while the very start of the video is still on its way.
        let heard_s = time.as_secs_f64() + (now_s - seconds.start) * self.speed;
        Some(Duration::try_from_secs_f64(heard_s).unwrap_or_default())
    }
}
