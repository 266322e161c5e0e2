//! Decodes verified chunks to frames, with one ffmpeg process at a time. It is restarted after a seek, a resize or a
//! flush, and when it falls behind.
//!
//! Invariants:
//! - The child gets the init segment of the track and then chunks in play order, from the first chunk of a segment.
//! - Chunks are kept from the current segment on; the player holds them anyway.
//! - Every child is reaped. A decoding error is shown, and playback continues.

pub(crate) mod ffmpeg;
pub(crate) mod frame;
#[cfg(test)]
mod tests;

use std::{
    collections::VecDeque,
    sync::Arc,
    time::{Duration, Instant},
};

use bytes::Bytes;
use vs_core::media::picture::Picture;

use ffmpeg::{FRAMES_PER_SECOND, FfmpegProcess};
use frame::{Palette, Size, VideoFrame};

/// A decoder this far behind the position is restarted there, at most this often.
const BEHIND_MAX: Duration = Duration::from_secs(3);
const RESTART_INTERVAL: Duration = Duration::from_secs(6);

#[derive(Debug)]
struct BufferedChunk {
    segment: u32,
    start: Duration,
    bytes: Bytes,
    /// The input of a child ends with it.
    is_flushed: bool,
}

/// Decodes one video track.
#[derive(Debug)]
pub(crate) struct Decoder {
    init: Bytes,
    palette: Palette,
    size: Size,
    buffered: VecDeque<BufferedChunk>,
    /// Frames before this are dropped.
    from: Duration,
    child: Option<DecodeRun>,
    shown: Option<Arc<VideoFrame>>,
    error: Option<String>,
    reaping: Vec<tokio::task::JoinHandle<()>>,
}

#[derive(Debug)]
struct DecodeRun {
    child: FfmpegProcess,
    /// Time of the child's first frame, and number of frames so far.
    base: Duration,
    frames: u32,
    ahead: Option<(Duration, Arc<VideoFrame>)>,
    latest: Duration,
    began: Instant,
    /// The segment with which its input has ended.
    last_segment: Option<u32>,
}

impl Decoder {
    pub(crate) fn new(init: Vec<u8>, palette: Palette, size: Size) -> Self {
        Self {
            init: init.into(),
            palette,
            size,
            buffered: VecDeque::new(),
            from: Duration::ZERO,
            child: None,
            shown: None,
            error: None,
            reaping: Vec::new(),
        }
    }

    /// Adds the next chunk of the track.
    pub(crate) fn feed(&mut self, segment: u32, start: Duration, bytes: Bytes) {
        if let Some(run) = &self.child {
            run.child.feed(bytes.clone());
        }
        self.buffered.push_back(BufferedChunk { segment, start, bytes, is_flushed: false });
    }

    /// Makes all frames that were fed come out. The next segment gets a new child.
    pub(crate) fn flush(&mut self) {
        let Some(last) = self.buffered.back_mut() else { return };
        last.is_flushed = true;
        if let Some(run) = &mut self.child {
            run.last_segment.get_or_insert(last.segment);
            run.child.end();
        }
    }

    /// Continues at another position, which the next chunks belong to.
    pub(crate) fn restart(&mut self, position: Duration) {
        self.stop();
        self.buffered.clear();
        self.from = position;
        self.error = None;
    }

    /// Changes the size of frames.
    pub(crate) fn resize(&mut self, size: Size, position: Duration) {
        if size != self.size {
            self.size = size;
            self.from = position;
            self.error = None;
            self.stop();
        }
    }

    /// Moves to the frame at `position`. True when the frame or the error changed.
    pub(crate) fn advance_to(&mut self, position: Duration) -> bool {
        self.drop_before(position);
        self.reaping.retain(|reaping| !reaping.is_finished());
        let last_segment = self.child.as_ref().and_then(|run| run.last_segment);
        let has_ended = self.buffered.front().zip(last_segment).is_some_and(|(current, last)| current.segment > last);
        if has_ended || self.is_behind(position) {
            self.from = position;
            self.stop();
        }
        if self.child.is_none() {
            self.start();
        }
        let Some(run) = &mut self.child else { return false };
        let latest = std::iter::from_fn(|| run.next_due(position)).last();
        let error = run.child.error();
        let has_changed = latest.is_some() || error.is_some();
        self.shown = latest.or(self.shown.take());
        if error.is_some() {
            self.error = error;
            self.stop();
        }
        has_changed
    }

    pub(crate) fn current_frame(&self) -> Option<&Arc<VideoFrame>> {
        self.shown.as_ref()
    }

    /// Why the track cannot be decoded.
    pub(crate) fn error(&self) -> Option<&str> {
        self.error.as_deref()
    }

    /// Stops the child and waits until it is reaped.
    pub(crate) async fn close(mut self) {
        self.stop();
        for reaping in self.reaping.drain(..) {
            let _ = reaping.await;
        }
    }

    /// Drops the segments before the one at `position`.
    fn drop_before(&mut self, position: Duration) {
        let current = self.buffered.iter().rev().find(|chunk| chunk.start <= position).map(|chunk| chunk.segment);
        while self.buffered.front().is_some_and(|chunk| current.is_some_and(|current| chunk.segment < current)) {
            self.buffered.pop_front();
        }
    }

    fn is_behind(&self, position: Duration) -> bool {
        let next_segment = self.buffered.front().map(|chunk| chunk.start);
        self.child.as_ref().is_some_and(|run| {
            let lag = position.saturating_sub(run.latest);
            // A restart helps only from a later segment.
            let is_later = next_segment.is_some_and(|start| start > run.latest);
            lag > BEHIND_MAX && is_later && run.began.elapsed() > RESTART_INTERVAL
        })
    }

    fn start(&mut self) {
        let Some(first) = self.buffered.front().filter(|_| self.error.is_none() && !self.size.is_empty()) else {
            return;
        };
        let base = first.start;
        let skip = self.from.saturating_sub(base).as_millis() * u128::from(FRAMES_PER_SECOND) / 1000;
        let skip = u32::try_from(skip).unwrap_or(u32::MAX);
        match FfmpegProcess::spawn(Picture::from_init(&self.init).unwrap_or_default(), self.size, self.palette, skip) {
            Ok(mut child) => {
                child.feed(self.init.clone());
                let mut last_segment = None;
                for chunk in &self.buffered {
                    child.feed(chunk.bytes.clone());
                    if chunk.is_flushed {
                        last_segment = Some(chunk.segment);
                        child.end();
                        break;
                    }
                }
                let latest = self.from.max(base);
                self.child = Some(DecodeRun {
                    child,
                    base,
                    frames: skip,
                    ahead: None,
                    latest,
                    began: Instant::now(),
                    last_segment,
                });
            }
            Err(error) => self.error = Some(error),
        }
    }

    fn stop(&mut self) {
        self.reaping.extend(self.child.take().map(|run| run.child.stop()));
    }
}

impl DecodeRun {
    /// The next frame that is due at `position`.
    fn next_due(&mut self, position: Duration) -> Option<Arc<VideoFrame>> {
        if self.ahead.is_none() {
            let frame = self.child.next_frame()?;
            let time = self.base + Duration::from_secs(1) * self.frames / FRAMES_PER_SECOND;
            self.frames = self.frames.saturating_add(1);
            self.latest = time;
            self.ahead = Some((time, frame));
        }
        self.ahead.take_if(|(time, _)| *time <= position).map(|(_, frame)| frame)
    }
}
