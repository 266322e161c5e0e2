//! Decodes one track, with one ffmpeg process at a time. The process is restarted when the target
//! changes, after a flush, and when it falls behind.
//!
//! Invariants:
//! - The child gets the init segment of the track and then chunks in play order, from the first
//!   chunk of a segment.
//! - Chunks are kept from the current segment on; the player holds them anyway.

use std::{
    collections::VecDeque,
    time::{Duration, Instant},
};

use tokio_util::task::TaskTracker;
use vs_core::manifest::Track;

use super::{ffmpeg::FfmpegProcess, target::Target};
use crate::chunk_store::Chunk;

/// A decoder that is this far behind the position is restarted at the position.
const BEHIND_MAX: Duration = Duration::from_secs(3);
/// A process must have run this long before it is restarted for being behind.
const RESTART_INTERVAL: Duration = Duration::from_secs(6);

#[derive(Debug)]
struct BufferedChunk {
    segment_start: Duration,
    chunk: Chunk,
    /// The input of a child ends with it.
    is_flushed: bool,
}

/// Turns the chunks of one track into frames or blocks of audio.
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

/// One ffmpeg process, and how far it has come.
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

    /// Ends the input, so that ffmpeg outputs everything that was fed. The next segment gets a new
    /// child.
    pub(crate) fn flush(&mut self) {
        let Some(last) = self.buffered.back_mut() else { return };
        last.is_flushed = true;
        if let Some(run) = &mut self.run {
            run.flush(last.segment_start);
        }
    }

    /// Drops the chunks that have been played, and makes sure that a child decodes for `target`.
    /// Without a target the child is stopped.
    pub(crate) fn advance_to(&mut self, position: Duration, target: Option<Target>) {
        // The current segment is the last one that has begun, or else the first that is buffered.
        let mut starts = self.buffered.iter().map(|chunk| chunk.segment_start);
        let Some(start) = starts.clone().rfind(|start| *start <= position).or(starts.next()) else {
            return;
        };
        self.buffered.retain(|chunk| chunk.segment_start >= start);

        if let Some(run) = &mut self.run {
            self.error = run.child.error();
            let has_ended = run.last_segment.is_some_and(|last| start > last);
            // A restart helps only if it can begin at a later segment.
            let is_behind = position > run.next + BEHIND_MAX
                && start > run.next
                && run.began.elapsed() > RESTART_INTERVAL;
            if has_ended || is_behind || Some(run.target) != target || self.error.is_some() {
                self.run = None;
            }
        }

        if let Some(target) = target
            && self.run.is_none()
            && self.error.is_none()
        {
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

    /// Starts a child for the segment that begins at `start`, and feeds it all buffered chunks.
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
