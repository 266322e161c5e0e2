//! The endless stream that an output pulls, and which time of the video is where in it.

use std::{
    collections::VecDeque,
    ops::Range,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use bytes::{Buf, Bytes};

use crate::decode::target::{SAMPLE_BYTES, SAMPLE_RATE};

pub(super) const BYTES_PER_SECOND: f64 = SAMPLE_RATE as f64 * SAMPLE_BYTES as f64;
/// An output that does not answer or read for this long is given up.
pub(super) const OUTPUT_TIMEOUT: Duration = Duration::from_secs(3);
/// While an output has played nothing for this long, the picture goes on without it.
const STANDSTILL_MAX: Duration = Duration::from_secs(1);

pub(super) type SharedStream = Arc<Mutex<Stream>>;

#[derive(Debug, Default)]
pub(super) struct Stream {
    /// Decoded sound with its time in the video.
    pub(super) queue: VecDeque<(Duration, Bytes)>,
    pub(super) is_playing: bool,
    pub(super) speed: f64,
    pub(super) written_s: f64,
    /// How much of the stream the output had played, and when.
    pub(super) played: Option<(f64, Instant)>,
    /// The seconds of the stream that are not silence, each with the time of the video at its start.
    pub(super) marks: VecDeque<(Range<f64>, Duration)>,
}

impl Stream {
    pub(super) fn fill(&mut self, mut out: &mut [u8]) {
        while self.is_playing
            && !out.is_empty()
            && let Some((time, block)) = self.queue.front_mut()
        {
            let (filled, rest) = out.split_at_mut(block.len().min(out.len()));
            block.copy_to_slice(filled);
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

    pub(super) fn set_played(&mut self, seconds: f64) {
        if self.played.is_none_or(|(before, _)| before != seconds) {
            self.played = Some((seconds, Instant::now()));
        }
    }

    /// The time of the video that is heard now. Before sound that is on its way, as much earlier as it still takes.
    pub(super) fn heard(&mut self) -> Option<Duration> {
        let (played_s, at) = self.played.filter(|(_, at)| at.elapsed() < STANDSTILL_MAX)?;
        let now_s = played_s + at.elapsed().as_secs_f64();
        self.marks.retain(|(seconds, _)| seconds.end > now_s);
        let (seconds, time) = self.marks.front()?;
        Some(
            Duration::try_from_secs_f64(time.as_secs_f64() + (now_s - seconds.start) * self.speed)
                .unwrap_or_default(),
        )
    }
}
