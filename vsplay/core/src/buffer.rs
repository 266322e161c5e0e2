//! The buffer of one track: which chunks are requested, buffered and fed.
//!
//! Three cursors move along the track: `requested` (the next chunk to request), `feed` (the next to
//! feed to the outputs) and `consumed` (the next that the outputs have not finished). Chunks are
//! fed as soon as they are next, so the buffer has no gap up to `feed`.
//!
//! Invariants:
//! - consumed ≤ feed, and every chunk between them is buffered.
//! - The bytes of a chunk count as reserved from its first request until its release.

use std::{collections::BTreeMap, time::Duration};

use vs_core::{
    id::NodeId,
    manifest::{Part, Track},
};

use crate::{
    event::FetchId,
    timeline::{Cursor, SegmentLookup, TrackTimeline},
};

/// Attempts to fetch a chunk so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FetchAttempts {
    /// Nodes that failed in this round.
    pub tried_nodes: Vec<NodeId>,
    /// Nodes without the chunk, or with a corrupt copy.
    pub refused_by: Vec<NodeId>,
    /// Completed rounds, in each of which every node has failed.
    pub rounds: u32,
    /// The earliest time for the next attempt.
    pub not_before: Duration,
    /// The node that failed last.
    pub last_node: Option<NodeId>,
    /// In the last complete round no node had an intact copy.
    pub is_lost: bool,
    /// Most bytes that any attempt received.
    pub best_bytes: u64,
    /// Whether the chunk is rebuilt from its stripe because its node was too slow (late binding). That is tried only once.
    pub is_bound_late: bool,
}

/// The state of a chunk that has been requested.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BufferSlot {
    /// To be fetched from another node, or later.
    Pending(FetchAttempts),
    Fetching(FetchId, FetchAttempts),
    /// No node that should hold it returns it: other members of its stripe are fetched to rebuild
    /// it.
    Rebuilding(FetchAttempts),
    /// Verified and held, with the node that it came from, or one that it was rebuilt from.
    Buffered(NodeId),
}

impl BufferSlot {
    /// The attempts so far, unless the chunk is buffered.
    #[must_use]
    pub fn attempts(&self) -> Option<&FetchAttempts> {
        match self {
            Self::Pending(attempts) | Self::Fetching(_, attempts) | Self::Rebuilding(attempts) => {
                Some(attempts)
            }
            Self::Buffered(_) => None,
        }
    }
}

/// One track being played.
#[derive(Clone, Debug)]
pub struct TrackBuffer {
    pub timeline: TrackTimeline,
    pub slots: BTreeMap<Cursor, BufferSlot>,
    requested: Cursor,
    feed: Cursor,
    consumed: Cursor,
    is_positioned: bool,
    /// Whether the track is played from now on. One that is not may still have chunks from before a
    /// switch.
    pub(crate) is_selected: bool,
    /// The segment and the time with which it took over from another rendition.
    pub(crate) first_segment: u32,
    pub(crate) from: Duration,
}

impl TrackBuffer {
    /// An empty buffer that is not positioned yet.
    #[must_use]
    pub fn new(timeline: TrackTimeline, is_selected: bool) -> Self {
        let start = Cursor::default();
        Self {
            timeline,
            slots: BTreeMap::new(),
            requested: start,
            feed: start,
            consumed: start,
            is_positioned: false,
            is_selected,
            first_segment: 0,
            from: Duration::ZERO,
        }
    }

    /// Finds the first segment for `position`, once the manifest parts up to there are loaded.
    pub fn set_position(&mut self, position: Duration) {
        if self.is_positioned {
            return;
        }
        let segment = match self.timeline.segment_at(position) {
            SegmentLookup::Unknown => return,
            SegmentLookup::Segment(no) => no,
            SegmentLookup::Past => self.timeline.track().segments,
        };
        self.open_at(segment, Duration::ZERO);
    }

    /// Takes in a longer track. A cursor at the old end steps back if the last segment has more chunks now.
    pub(crate) fn grow(&mut self, track: Track, changed: Vec<Part>, has_ended: bool) {
        let old_end = Cursor { segment: self.timeline.track().segments, chunk: 0 };
        let last_chunk = old_end
            .segment
            .checked_sub(1)
            .filter(|last| *last >= self.first_segment)
            .and_then(|segment| {
                let chunks = u32::try_from(self.timeline.segment(segment)?.0.chunks.len()).ok()?;
                Some(Cursor { segment, chunk: chunks - 1 })
            });
        self.timeline.grow(track, changed, has_ended);

        let Some(last_chunk) = last_chunk else { return };
        for cursor in [&mut self.requested, &mut self.feed, &mut self.consumed] {
            if *cursor == old_end {
                *cursor = self.timeline.next(last_chunk);
            }
        }
    }

    /// Plays nothing from this segment on.
    pub(crate) fn close_at(&mut self, segment: u32) {
        self.timeline.stop_segment = self.timeline.stop_segment.min(segment);
        for cursor in [&mut self.requested, &mut self.feed, &mut self.consumed] {
            *cursor = Cursor { segment, chunk: 0 }.min(*cursor);
        }
        self.is_positioned = true;
    }

    /// Plays from this segment to the end. Before `from` another track is shown.
    pub(crate) fn open_at(&mut self, segment: u32, from: Duration) {
        self.first_segment = segment;
        self.from = from;
        self.timeline.stop_segment = self.timeline.track().segments;

        let start = Cursor { segment, chunk: 0 };
        self.requested = start;
        self.feed = start;
        self.consumed = start;
        self.is_positioned = true;
    }

    /// Forgets the position; [`Self::set_position`] finds the new one.
    pub fn clear_position(&mut self) {
        self.is_positioned = false;
        self.timeline.stop_segment = self.timeline.track().segments;
    }

    /// Whether the cursors have been set for the current position.
    #[must_use]
    pub fn is_positioned(&self) -> bool {
        self.is_positioned
    }

    /// The next chunk to feed to the outputs.
    #[must_use]
    pub fn feed_cursor(&self) -> Cursor {
        self.feed
    }

    /// Up to here the track is buffered without a gap; `Duration::MAX` if up to its end.
    #[must_use]
    pub fn buffered_to(&self) -> Duration {
        self.time_of(self.feed)
    }

    /// Up to here the outputs have consumed the track.
    #[must_use]
    pub fn consumed_to(&self) -> Duration {
        self.time_of(self.consumed)
    }

    /// The size of a chunk, or 0 if its part of the manifest is not loaded.
    #[must_use]
    pub fn chunk_bytes(&self, at: Cursor) -> u64 {
        self.timeline.chunk(at).map_or(0, |(chunk, _)| chunk.bytes.into())
    }

    /// When the chunk at a cursor is played: zero without a position, and `Duration::MAX` past the
    /// end.
    pub(crate) fn time_of(&self, at: Cursor) -> Duration {
        if !self.is_positioned {
            return Duration::ZERO;
        }
        if self.timeline.is_past_end(at) {
            return Duration::MAX;
        }

        // If the cursor is in a part that is not loaded yet, the end of the segment before it is
        // the best that is known.
        let time = self
            .timeline
            .start_time(at)
            .unwrap_or_else(|| self.timeline.finite_segment_end(at.segment.saturating_sub(1)));
        time.max(self.from)
    }

    /// The next chunk that was never requested, if it begins before `horizon`.
    pub fn next_unrequested(&mut self, horizon: Duration) -> Option<(Duration, Cursor)> {
        if !self.is_positioned {
            return None;
        }

        // Chunks that were kept across a seek may have been played and released before a fetch
        // became free.
        self.requested = self.requested.max(self.feed);
        while self.slots.contains_key(&self.requested) {
            self.requested = self.timeline.next(self.requested);
        }
        if self.timeline.is_past_end(self.requested) {
            return None;
        }
        let time = self.timeline.start_time(self.requested)?;
        (time < horizon).then_some((time, self.requested))
    }

    /// The first chunk to retry now.
    #[must_use]
    pub fn next_retry(&self, now: Duration) -> Option<(Duration, Cursor)> {
        let due = |slot: &BufferSlot| match slot {
            BufferSlot::Pending(attempts) => attempts.not_before <= now,
            _ => false,
        };
        let at = *self.slots.iter().find(|(_, slot)| due(slot))?.0;
        Some((self.timeline.start_time(at)?, at))
    }

    /// The next chunk for the outputs, if it is buffered.
    pub fn next_feed(&mut self) -> Option<Cursor> {
        let at = self.feed;
        if !self.is_positioned
            || self.timeline.is_past_end(at)
            || !matches!(self.slots.get(&at), Some(BufferSlot::Buffered(_)))
        {
            return None;
        }

        self.feed = self.timeline.next(at);
        Some(at)
    }

    /// The outputs have finished a chunk. They do so in order.
    pub fn mark_consumed(&mut self, at: Cursor) {
        if at == self.consumed && at < self.feed {
            self.consumed = self.timeline.next(at);
        }
    }

    /// Whether the outputs have consumed everything that was fed.
    #[must_use]
    pub fn is_drained(&self) -> bool {
        self.consumed == self.feed
    }

    /// Whether the whole track was fed and consumed.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.is_positioned && self.is_drained() && self.timeline.is_past_end(self.feed)
    }

    /// Drops the chunks that are consumed and lie before `position`, and returns their cursors.
    /// Normally only whole segments are dropped, because an output restarts at the first chunk of a
    /// segment. When memory is full, single chunks are dropped too.
    pub fn release(&mut self, position: Duration, is_memory_full: bool) -> Vec<Cursor> {
        let mut released = Vec::new();
        while let Some((&at, _)) = self
            .slots
            .first_key_value()
            .filter(|(at, _)| self.is_positioned && **at < self.consumed)
        {
            let next = self.timeline.next(at);
            let end = if is_memory_full {
                self.time_of(next)
            } else {
                self.timeline.segment_end(at.segment)
            };
            if end.min(self.timeline.segment_end(at.segment)) > position {
                break;
            }

            self.slots.remove(&at);
            released.push(at);
        }
        released
    }

    /// Chunks in play order that begin before `horizon` and are not buffered yet.
    pub fn missing_before(&self, horizon: Duration) -> impl Iterator<Item = (Duration, Cursor)> {
        let mut at = self.feed;
        std::iter::from_fn(move || {
            loop {
                let time = self
                    .timeline
                    .start_time(at)
                    .filter(|time| *time < horizon && !self.timeline.is_past_end(at))?;
                let chunk = at;
                at = self.timeline.next(at);
                if !matches!(self.slots.get(&chunk), Some(BufferSlot::Buffered(_))) {
                    return Some((time, chunk));
                }
            }
        })
    }
}
