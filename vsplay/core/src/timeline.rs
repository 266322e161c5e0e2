//! Maps times to segments and back, while parts of the manifest are still being loaded.
//!
//! Invariants:
//! - A cursor moves along the chunks of a track in play order; the end is (number of segments, 0).
//! - The time of a chunk is interpolated by bytes within its segment.

use std::{collections::BTreeSet, time::Duration};

use vs_core::manifest::{ChunkRef, Part, Segment, Track};

/// A longer segment probably ends with a frame that stands still, so its chunks are all due within
/// this time.
const MOVING_SEGMENT_US_MAX: u64 = 20_000_000;
/// A track with fewer frames is a slide show.
const MOVING_FPS_MILLI_MIN: u32 = 2_000;

/// A position on a track: just before this chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Cursor {
    pub segment: u32,
    pub chunk: u32,
}

/// The segment at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SegmentLookup {
    /// The first segment that ends after it.
    Segment(u32),
    /// In a part that is not loaded yet.
    Unknown,
    /// After the last segment.
    Past,
}

/// One track and the loaded parts of its manifest.
#[derive(Clone, Debug)]
pub struct TrackTimeline {
    track: Track,
    parts: Vec<Option<Part>>,
    /// Loaded parts of an older version of the asset.
    outdated: BTreeSet<u32>,
    /// Segments that start here or later are not played.
    end: Option<Duration>,
    /// This segment and those after it are not played either, because another track takes over.
    pub(crate) stop_segment: u32,
    /// Whether the track belongs to a live stream, and so may get more segments.
    pub(crate) is_growing: bool,
}

impl TrackTimeline {
    /// A timeline with no part loaded. `end` is where playback stops, if before the end of the
    /// track.
    #[must_use]
    pub fn new(track: Track, end: Option<Duration>) -> Self {
        let parts = vec![None; track.parts.len()];
        Self {
            stop_segment: track.segments,
            track,
            parts,
            outdated: BTreeSet::new(),
            end,
            is_growing: false,
        }
    }

    #[must_use]
    pub fn track(&self) -> &Track {
        &self.track
    }

    /// The mean bitrate, or 0 for a track without a duration.
    pub(crate) fn bitrate_bps(&self) -> f64 {
        if self.track.duration_us == 0 {
            0.0
        } else {
            self.track.bytes as f64 * 8e6 / self.track.duration_us as f64
        }
    }

    /// Adds a part. False when it does not match the track.
    pub fn insert_part(&mut self, part: Part) -> bool {
        let Some(no) = usize::try_from(part.index).ok().filter(|no| *no < self.parts.len()) else {
            return false;
        };
        let named = self.track.parts[no];
        self.outdated.remove(&part.index);

        // Buffered chunks are named by their position, so another version must have the same
        // segments.
        let matches = part.first_segment == named.first_segment
            && u32::try_from(part.segments.len()) == Ok(named.segments)
            && self.parts[no].as_ref().is_none_or(|known| known.segments == part.segments);
        if matches {
            self.parts[no] = Some(part);
        }
        matches
    }

    /// Replaces the track by a longer one. Once that reaches `--end`, nothing more is waited for.
    pub(crate) fn grow(&mut self, track: Track, changed: Vec<Part>, has_ended: bool) {
        if self.stop_segment == self.track.segments {
            self.stop_segment = track.segments;
        }
        self.is_growing =
            !has_ended && self.end.is_none_or(|end| Duration::from_micros(track.duration_us) < end);
        self.parts.resize(track.parts.len(), None);
        self.track = track;

        for part in changed {
            if let Some(known) = self.parts.get_mut(part.index as usize) {
                *known = Some(part);
            }
        }
    }

    /// The asset has a new version: all loaded parts are to be fetched again.
    pub fn mark_outdated(&mut self) {
        self.outdated = self.parts.iter().flatten().map(|part| part.index).collect();
    }

    /// Numbers of the parts to fetch.
    pub fn parts_to_fetch(&self) -> impl Iterator<Item = u32> {
        self.missing_parts().chain(self.outdated.iter().copied())
    }

    /// Numbers of the parts that are not loaded, in play order.
    pub fn missing_parts(&self) -> impl Iterator<Item = u32> {
        (0..).zip(&self.parts).filter(|(_, part)| part.is_none()).map(|(no, _)| no)
    }

    /// A segment and its part; none when past the end or not loaded.
    #[must_use]
    pub fn segment(&self, no: u32) -> Option<(&Segment, &Part)> {
        let after = self.track.parts.partition_point(|part| part.first_segment <= no);
        let part = self.parts.get(after.checked_sub(1)?)?.as_ref()?;
        let segment = part.segments.get(usize::try_from(no - part.first_segment).ok()?)?;
        Some((segment, part))
    }

    /// A chunk and its part; none when past the end or not loaded.
    #[must_use]
    pub fn chunk(&self, at: Cursor) -> Option<(&ChunkRef, &Part)> {
        let (segment, part) = self.segment(at.segment)?;
        segment.chunks.get(usize::try_from(at.chunk).ok()?).map(|chunk| (chunk, part))
    }

    /// Position of a chunk among the chunks of its part.
    #[must_use]
    pub fn chunk_index_in_part(&self, at: Cursor) -> Option<usize> {
        let (_, part) = self.segment(at.segment)?;
        let segments_before = usize::try_from(at.segment - part.first_segment).ok()?;
        let chunks_before: usize =
            part.segments.iter().take(segments_before).map(|segment| segment.chunks.len()).sum();
        Some(chunks_before + usize::try_from(at.chunk).ok()?)
    }

    /// The positions of `count` chunks of a part, from the `nth` on.
    #[must_use]
    pub fn cursors_in_part(&self, part: u32, nth: usize, count: usize) -> Vec<Cursor> {
        let part = usize::try_from(part).ok().and_then(|no| self.parts.get(no)?.as_ref());
        let numbered = part.into_iter().flat_map(|part| (part.first_segment..).zip(&part.segments));
        let cursors = numbered.flat_map(|(no, segment)| {
            (0..).zip(&segment.chunks).map(move |(chunk, _)| Cursor { segment: no, chunk })
        });
        cursors.skip(nth).take(count).collect()
    }

    /// The first segment that ends after `time`. Every part before it must be loaded.
    #[must_use]
    pub fn segment_at(&self, time: Duration) -> SegmentLookup {
        for part in &self.parts {
            let Some(part) = part else { return SegmentLookup::Unknown };
            if part.segments.last().is_some_and(|last| segment_end(last) <= time) {
                continue;
            }
            for (no, segment) in (part.first_segment..).zip(&part.segments) {
                if segment_end(segment) > time {
                    return if self.starts_after_end(segment) {
                        SegmentLookup::Past
                    } else {
                        SegmentLookup::Segment(no)
                    };
                }
            }
        }
        SegmentLookup::Past
    }

    /// Whether nothing of the track is played from `at` on.
    #[must_use]
    pub fn is_past_end(&self, at: Cursor) -> bool {
        let goes_on = self.is_growing && self.stop_segment == self.track.segments;
        (at.segment >= self.stop_segment && !goes_on)
            || self.segment(at.segment).is_some_and(|(segment, _)| self.starts_after_end(segment))
    }

    fn starts_after_end(&self, segment: &Segment) -> bool {
        self.end.is_some_and(|end| Duration::from_micros(segment.start_us) >= end)
    }

    /// When the chunk at the cursor begins; none when past the end or not loaded.
    #[must_use]
    pub fn start_time(&self, at: Cursor) -> Option<Duration> {
        let (segment, _) = self.segment(at.segment)?;
        let before: u64 =
            segment.chunks.iter().zip(0..at.chunk).map(|(chunk, _)| u64::from(chunk.bytes)).sum();
        let into = u128::from(segment.duration_us.min(MOVING_SEGMENT_US_MAX)) * u128::from(before)
            / u128::from(segment.bytes().max(1));
        Some(Duration::from_micros(
            segment.start_us.saturating_add(u64::try_from(into).unwrap_or(u64::MAX)),
        ))
    }

    /// Whether this chunk ends a segment whose last frame stays for long. A decoder holds back a
    /// few frames until later ones arrive, which would then be too late.
    #[must_use]
    pub fn ends_with_still(&self, at: Cursor) -> bool {
        let is_long = self
            .segment(at.segment)
            .is_some_and(|(segment, _)| segment.duration_us > MOVING_SEGMENT_US_MAX);
        let is_slide_show = (1..MOVING_FPS_MILLI_MIN).contains(&self.track.fps_milli);
        let is_last_of_segment = self.next(at).chunk == 0;
        is_last_of_segment && (is_long || is_slide_show)
    }

    /// The position after the chunk at `at`.
    #[must_use]
    pub fn next(&self, at: Cursor) -> Cursor {
        let chunks = self.segment(at.segment).map_or(0, |(segment, _)| segment.chunks.len());
        match at.chunk.checked_add(1) {
            Some(chunk) if usize::try_from(chunk).is_ok_and(|chunk| chunk < chunks) => {
                Cursor { chunk, ..at }
            }
            _ => Cursor { segment: at.segment.saturating_add(1), chunk: 0 },
        }
    }

    /// When the segment ends: zero if it is not loaded, `Duration::MAX` if it has no duration.
    #[must_use]
    pub fn segment_end(&self, no: u32) -> Duration {
        self.segment(no).map_or(Duration::ZERO, |(segment, _)| segment_end(segment))
    }

    /// Like [`Self::segment_end`], but a segment without a duration ends when it starts.
    #[must_use]
    pub fn finite_segment_end(&self, no: u32) -> Duration {
        let end_us = |segment: &Segment| segment.start_us.saturating_add(segment.duration_us);
        self.segment(no)
            .map_or(Duration::ZERO, |(segment, _)| Duration::from_micros(end_us(segment)))
    }

    /// When the track ends: at the end of its last segment, or until that is loaded, after the
    /// duration in the manifest.
    #[must_use]
    pub fn end_time(&self) -> Duration {
        let last = self.track.segments.checked_sub(1).and_then(|last| self.segment(last));
        let known = last
            .map_or(self.track.duration_us, |(segment, _)| segment.start_us + segment.duration_us);
        Duration::from_micros(known).min(self.end.unwrap_or(Duration::MAX))
    }
}

/// A segment without a duration (all text of a subtitle track, a single picture) never ends.
fn segment_end(segment: &Segment) -> Duration {
    if segment.duration_us == 0 {
        return Duration::MAX;
    }
    Duration::from_micros(segment.start_us.saturating_add(segment.duration_us))
}
