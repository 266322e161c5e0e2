//! The segments of a stream as one gateway has them: the newest in memory, and the others in the recording.

use std::{collections::BTreeMap, ops::Range, sync::OnceLock};

use bytes::Bytes;
use vs_core::id::Ballot;
use vsd_core_state::meta::table::streams::Take;

use super::{
    item::{Opening, Unit},
    packager::LivePart,
    recorded::RecordedSegment,
};
use crate::frames::mp4;

/// How long a segment stays in memory, once it is recorded and otherwise.
const RECORDED_KEEP_US: u64 = 8_000_000;
const UNRECORDED_KEEP_US: u64 = 40_000_000;

#[derive(Debug)]
pub(super) struct LiveSegment {
    pub(super) ballot: Ballot,
    pub(super) time_us: Range<u64>,
    pub(super) is_complete: bool,
    /// Empty unless it is in memory.
    pub(super) parts: Vec<LivePart>,
    pub(super) recorded: Option<RecordedSegment>,
    /// Made when the first player without low latency asks for it.
    whole: OnceLock<Bytes>,
}

impl LiveSegment {
    fn new(ballot: Ballot, time_us: Range<u64>) -> Self {
        Self {
            ballot,
            time_us,
            is_complete: false,
            parts: Vec::new(),
            recorded: None,
            whole: OnceLock::new(),
        }
    }

    pub(super) fn duration_us(&self) -> u64 {
        self.time_us.end - self.time_us.start
    }

    pub(super) fn bytes(&self) -> u64 {
        match &self.recorded {
            Some(recorded) => {
                recorded.ranges.iter().map(|(_, range)| range.end - range.start).sum()
            }
            None => self.parts.iter().map(|part| part.bytes.len() as u64).sum(),
        }
    }

    /// Whether the segment is lost, because its node died before recording it.
    pub(super) fn is_lost(&self) -> bool {
        self.parts.is_empty() && self.recorded.is_none()
    }
}

/// A part of a segment. They sort in the order of playing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub sequence: u64,
    pub part: usize,
}

impl Place {
    pub fn end_of(sequence: u64) -> Self {
        Self { sequence, part: usize::MAX }
    }

    pub fn start_of(sequence: u64) -> Self {
        Self { sequence, part: 0 }
    }
}

/// Where the bytes of a segment are.
#[derive(Debug)]
pub enum SegmentSource {
    Memory(Bytes),
    Recording(RecordedSegment),
}

#[derive(Debug, Default)]
pub struct Window {
    /// Whether the window reaches back to the stream's start. False for a transcoded quality, which
    /// is not recorded.
    pub(super) has_recording: bool,
    pub has_ended: bool,
    pub(super) takes: BTreeMap<Ballot, Take>,
    /// By their sequence numbers. Only the last one may be incomplete.
    pub(super) segments: BTreeMap<u64, LiveSegment>,
    /// The take that is being pushed, and the place of its next part.
    pushing: Option<(Ballot, Place)>,
    /// No earlier segment is in memory.
    pub(super) memory_from: u64,
}

impl Window {
    pub fn new(has_recording: bool) -> Self {
        Self { has_recording, ..Self::default() }
    }

    /// Parts follow from here on. Some of them may be known already.
    pub fn begin_feed(&mut self, Opening { take, sequence, .. }: &Opening) {
        if !self.has_recording && self.takes.get(&take.ballot) != Some(take) {
            *self = Self::new(false);
        }
        self.add_take(take);
        self.memory_from = self.memory_from.min(*sequence);
        self.pushing = Some((take.ballot, Place::start_of(*sequence)));
    }

    pub fn end_feed(&mut self) {
        self.pushing = None;
    }

    /// Whether more parts of a take may come.
    pub fn is_fed(&self) -> bool {
        self.pushing.is_some()
    }

    pub fn add_take(&mut self, take: &Take) {
        if !self.takes.contains_key(&take.ballot) {
            // Without a quorum, the take before may have got further than it was recorded.
            self.segments
                .retain(|sequence, it| *sequence < take.first_sequence || it.ballot > take.ballot);
            self.takes.insert(take.ballot, take.clone());
        }
    }

    pub fn push(&mut self, part: LivePart) {
        let Some((ballot, place)) = self.pushing else { return };
        let ends_segment = part.ends == Unit::Segment;
        let next = if ends_segment {
            Place::start_of(place.sequence + 1)
        } else {
            Place { part: place.part + 1, ..place }
        };
        self.pushing = Some((ballot, next));

        let segment = self.entry(place.sequence, ballot, &part.time_us);
        if segment.ballot == ballot && segment.parts.len() == place.part {
            segment.time_us.end = segment.time_us.end.max(part.time_us.end);
            segment.is_complete |= ends_segment;
            segment.parts.push(part);
        }
        if ends_segment {
            self.free_memory();
        }
    }

    pub fn add_recorded(&mut self, recorded: RecordedSegment) {
        let is_being_pushed = self
            .pushing
            .is_some_and(|(_, place)| place.sequence == recorded.sequence && place.part > 0);
        let segment = self.entry(recorded.sequence, recorded.ballot, &recorded.time_us);

        // The log may be quicker than the last parts, which players must not miss.
        segment.is_complete |= !is_being_pushed;
        segment.time_us.end = segment.time_us.end.max(recorded.time_us.end);
        segment.recorded = Some(recorded);
    }

    fn entry(&mut self, sequence: u64, ballot: Ballot, time_us: &Range<u64>) -> &mut LiveSegment {
        if let Some((_, before)) = self.segments.range_mut(..sequence).next_back() {
            before.is_complete = true;
        }
        self.segments.entry(sequence).or_insert_with(|| LiveSegment::new(ballot, time_us.clone()))
    }

    fn free_memory(&mut self) {
        let now_us = self.end_us();
        let memory_from = self.memory_from;
        for (sequence, segment) in self.segments.range_mut(memory_from..) {
            let keep_us =
                if segment.recorded.is_some() { RECORDED_KEEP_US } else { UNRECORDED_KEEP_US };
            if segment.time_us.end + keep_us > now_us {
                break;
            }
            segment.parts = Vec::new();
            segment.whole.take();
            self.memory_from = sequence + 1;
        }

        if !self.has_recording {
            self.segments = self.segments.split_off(&self.memory_from);
        }
    }

    pub(super) fn end_us(&self) -> u64 {
        self.segments.last_key_value().map_or(0, |(_, last)| last.time_us.end)
    }

    /// The first part that does not exist yet.
    pub fn next_place(&self) -> Place {
        match self.segments.last_key_value() {
            Some((sequence, last)) if last.is_complete => Place::start_of(sequence + 1),
            Some((sequence, last)) => Place { sequence: *sequence, part: last.parts.len() },
            None => Place::default(),
        }
    }

    /// Whether the window has this part or a later one. A part beyond the end of a segment is the
    /// first of the next.
    pub fn has_reached(&self, place: Place) -> bool {
        let Some((&sequence, last)) = self.segments.last_key_value() else { return false };
        let is_whole_segment = last.is_complete && place == Place::end_of(sequence);
        is_whole_segment || place < Place { sequence, part: last.parts.len().max(1) }
    }

    /// Players give up on a playlist without a whole segment.
    pub fn is_playable(&self) -> bool {
        self.segments.values().any(|segment| segment.is_complete)
    }

    pub fn init(&self, ballot: Ballot) -> Option<Bytes> {
        let format = &self.takes.get(&ballot)?.format;
        Some(mp4::init(Some(&format.video), format.audio.as_ref()))
    }

    pub fn part(&self, place: Place) -> Option<Bytes> {
        Some(self.segments.get(&place.sequence)?.parts.get(place.part)?.bytes.clone())
    }

    /// All of its video comes before its audio, as in the recording.
    pub fn segment(&self, sequence: u64) -> Option<SegmentSource> {
        let segment = self.segments.get(&sequence).filter(|it| it.is_complete || self.has_ended)?;
        let parts = &segment.parts;
        if parts.last().is_none_or(|last| last.time_us.end < segment.time_us.end) {
            return segment.recorded.clone().map(SegmentSource::Recording);
        }

        let fragments = parts.iter().map(LivePart::video).chain(parts.iter().map(LivePart::audio));
        let whole = segment.whole.get_or_init(|| Vec::from_iter(fragments).concat().into());
        Some(SegmentSource::Memory(whole.clone()))
    }
}
