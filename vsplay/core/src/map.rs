//! Where the chunks around the position are, and what the player does with them.

use std::{ops::Range, time::Duration};

use vs_core::{id::NodeId, manifest::TrackKind};

use crate::{
    buffer::BufferSlot,
    event::ChunkIndex,
    player::Player,
    timeline::{Cursor, SegmentLookup},
};

/// The map shows so many times the target buffer, and at least [`WINDOW_MIN`].
const WINDOW_BUFFERS: u32 = 2;
const WINDOW_MIN: Duration = Duration::from_secs(40);
/// The window moves in steps of so many seconds, so that its cells stand still in between.
const WINDOW_STEP_S: u64 = 5;
const WINDOW_CHUNKS_MAX: usize = 2_000;

/// What a node has to do with a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChunkRole {
    /// By the manifest, the node has the chunk, or data of its stripe.
    Data,
    /// By the manifest, the node has parity of the chunk's stripe.
    Parity,
    /// The node has no intact copy after all.
    Refused,
    /// The chunk came from this node, or was rebuilt with its help.
    Buffered,
    Fetching,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MapChunk {
    pub node: NodeId,
    pub time: Range<Duration>,
    pub role: ChunkRole,
}

/// The chunks of the picture in a window of time, and the fetches of all tracks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PlaybackMap {
    pub window: Range<Duration>,
    pub chunks: Vec<MapChunk>,
}

impl Player {
    #[must_use]
    pub fn chunk_map(&self) -> PlaybackMap {
        let mut map = PlaybackMap { window: self.map_window(), chunks: Vec::new() };
        let Some(shown) = self.selected_of(TrackKind::Video).or(self.selected().next()) else {
            return map;
        };
        self.map_locations(shown, &mut map);

        // After a change of quality, the buffer has chunks of two renditions.
        let kind = self.tracks[shown].timeline.track().kind;
        for (track, buffer) in self
            .tracks
            .iter()
            .enumerate()
            .filter(|(_, buffer)| buffer.timeline.track().kind == kind)
        {
            for (cursor, slot) in &buffer.slots {
                let at = ChunkIndex::new(track, *cursor);
                if let BufferSlot::Buffered(node) = slot {
                    self.add_to_map(at, *node, ChunkRole::Buffered, &mut map);
                }
                for node in slot.attempts().iter().flat_map(|attempts| &attempts.refused_by) {
                    self.add_to_map(at, *node, ChunkRole::Refused, &mut map);
                }
            }
        }

        for fetch in self.fetches.values() {
            self.add_to_map(fetch.at, fetch.node, ChunkRole::Fetching, &mut map);
        }
        map
    }

    /// A quarter of the window is before the position, so that the buffer and the next chunks have the rest.
    fn map_window(&self) -> Range<Duration> {
        let end = self.end();
        let length =
            self.settings.target_buffer.saturating_mul(WINDOW_BUFFERS).max(WINDOW_MIN).min(end);
        let start_s =
            self.position().saturating_sub(length / 4).as_secs() / WINDOW_STEP_S * WINDOW_STEP_S;
        let start = Duration::from_secs(start_s).min(end - length);
        start..start + length
    }

    /// Adds the nodes that should have each chunk of a track.
    fn map_locations(&self, track: usize, map: &mut PlaybackMap) {
        let timeline = &self.tracks[track].timeline;
        let SegmentLookup::Segment(segment) = timeline.segment_at(map.window.start) else { return };
        let Some(layout) = self.placement.layouts.first() else { return };

        let mut cursor = Cursor { segment, chunk: 0 };
        for _ in 0..WINDOW_CHUNKS_MAX {
            let at = ChunkIndex::new(track, cursor);
            let Some(((_, part), found)) = timeline.chunk(cursor).zip(self.group(at)) else {
                return;
            };
            if timeline.start_time(cursor).is_none_or(|start| start >= map.window.end) {
                return;
            }

            // Any node answers for a chunk in a tier, but none has it.
            if part.is_on_nodes() {
                for (location, (assigned, chunk)) in
                    found.group.replica_locations(layout).enumerate()
                {
                    let misplaced = part
                        .misplaced
                        .iter()
                        .find(|it| (it.chunk, it.location) == (chunk.hash, assigned));
                    let node = misplaced.and_then(|it| it.handoff).unwrap_or(assigned);
                    let is_data = found.group.member_at(location) < found.group.data_count;
                    self.add_to_map(
                        at,
                        node,
                        if is_data { ChunkRole::Data } else { ChunkRole::Parity },
                        map,
                    );
                }
            }
            cursor = timeline.next(cursor);
        }
    }

    fn add_to_map(&self, at: ChunkIndex, node: NodeId, role: ChunkRole, map: &mut PlaybackMap) {
        map.chunks.extend(self.time_of(at).map(|time| MapChunk { node, time, role }));
    }

    /// Returns when a chunk plays, or `None` while its part of the manifest is not loaded.
    pub(crate) fn time_of(&self, at: ChunkIndex) -> Option<Range<Duration>> {
        let timeline = &self.tracks[at.track].timeline;
        let start = timeline.start_time(at.cursor())?;
        let next = timeline.next(at.cursor());
        let end = if next.chunk == 0 {
            timeline.finite_segment_end(at.segment)
        } else {
            timeline.start_time(next)?
        };
        Some(start..end)
    }
}
