//! One track, with one ffmpeg process at a time. It is restarted for another target, after a flush, and when it falls behind.
//!
//! Invariants:
//! - The child gets the init segment of the track and then chunks in play order, from the first chunk of a segment.
//! - Chunks are kept from the current segment on; the player holds them anyway.

use std::{
    collections::VecDeque,
    time::{Duration, Instant},
};

use tokio_util::task::TaskTracker;
use vs_core::manifest::Track;

use super::{ffmpeg::FfmpegProcess, target::Target};
use crate::chunk_store::Chunk;

/// A decoder this far behind the position is restarted there, at most this often.
const BEHIND_MAX: Duration = Duration::from_secs(3);
const RESTART_INTERVAL: Duration = Duration::from_secs(6);

#[derive(Debug)]
struct BufferedChunk {
    segment_start: Duration,
    chunk: Chunk,
    /// The input of a child ends with it.
    is_flushed: bool,
}

#[derive(Debug)]
pub(crate) struct Decoder {
    /// The index of the track in the player.
    pub(crate) index: usize,
    pub(crate) track: Track,
    /// Why the track cannot be decoded.
    pub(crate) error: Option<String>,
    buffered: VecDeque<BufferedChunk>,
    run: Option<DecodeRun>,
    reapers: TaskTracker,
}

#[derive(Debug)]
struct DecodeRun {
    child: FfmpegProcess,
    target: Target,
    /// The time of the next block.
    next: Duration,
    began: Instant,
    /// The start of the segment with which its input has ended.
    last_segment: Option<Duration>,
}

impl DecodeRun {
    fn flush(&mut self, segment_start: Duration) {
        self.last_segment.get_or_insert(segment_start);
        self.child.end();
    }
}

impl Decoder {
    pub(crate) fn new(index: usize, track: Track, reapers: TaskTracker) -> Self {
        Self { index, track, error: None, buffered: VecDeque::new(), run: None, reapers }
    }

    /// Adds the next chunk of the track.
    pub(crate) fn feed(&mut self, segment_start: Duration, chunk: Chunk) {
        if let Some(run) = &self.run {
            run.child.feed(chunk.clone());
        }
        self.buffered.push_back(BufferedChunk { segment_start, chunk, is_flushed: false });
    }

    /// Makes all that was fed come out. The next segment gets a new child.
    pub(crate) fn flush(&mut self) {
        let Some(last) = self.buffered.back_mut() else { return };
        last.is_flushed = true;
        if let Some(run) = &mut self.run {
            run.flush(last.segment_start);
        }
    }

    /// Drops what is played, and has a child at work for this target; none without one.
    pub(crate) fn advance_to(&mut self, position: Duration, target: Option<Target>) {
        let mut starts = self.buffered.iter().map(|chunk| chunk.segment_start);
        let Some(start) = starts.clone().rfind(|start| *start <= position).or(starts.next()) else {
            return;
        };
        self.buffered.retain(|chunk| chunk.segment_start >= start);
        if let Some(run) = &mut self.run {
            self.error = run.child.error();
            let has_ended = run.last_segment.is_some_and(|last| start > last);
            // a restart helps only from a later segment
            let is_behind = position > run.next + BEHIND_MAX
                && start > run.next
                && run.began.elapsed() > RESTART_INTERVAL;
            if has_ended || is_behind || Some(run.target) != target || self.error.is_some() {
                self.run = None;
            }
        }
        if let (None, None, Some(target)) = (&self.run, &self.error, target) {
            self.error = self.start(target, start, position).err();
        }
    }

    /// The next block and its time, if it is decoded and begins by `limit`.
    pub(crate) fn next_block(&mut self, limit: Duration) -> Option<(Duration, Vec<u8>)> {
        let run = self.run.as_mut().filter(|run| run.next <= limit)?;
        let block = (run.next, run.child.next_block()?);
        run.next += Duration::from_secs(1).div_f64(run.target.blocks_per_second(&self.track));
        Some(block)
    }

    fn start(&mut self, target: Target, start: Duration, position: Duration) -> Result<(), String> {
        let (next, options) = target.options(&self.track, start, position);
        let child = FfmpegProcess::spawn(&options, target.block_bytes(), next, &self.reapers)?;
        child.feed(Chunk::Memory(self.track.init.clone().into()));
        let run = self.run.insert(DecodeRun {
            child,
            target,
            next,
            began: Instant::now(),
            last_segment: None,
        });
        for buffered in &self.buffered {
            run.child.feed(buffered.chunk.clone());
            if buffered.is_flushed {
                run.flush(buffered.segment_start);
            }
        }
        Ok(())
    }
}
