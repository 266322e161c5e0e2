//! Gathers fragments into segments. Each starts on a keyframe and is about [`SEGMENT_SECONDS`]
//! long.
//!
//! A segment is in memory until it is complete, because its chunks are equal parts of it. So it
//! also ends at the first keyframe past [`SEGMENT_BYTES_SOFT`]. A stream with too few keyframes
//! must be transcoded.

use std::collections::VecDeque;

use bytes::{Bytes, BytesMut};
use vs_core::{
    limit::{KEYFRAME_GAP_SECONDS_MAX, SEGMENT_SECONDS},
    media::{
        index::{FragmentRef, FragmentStart},
        mp4::Fragment,
    },
};

/// From this length on the next keyframe ends a segment.
pub const SEGMENT_BYTES_SOFT: usize = 16 << 20;
/// A stream with longer distances between keyframes cannot be cut.
pub const SEGMENT_BYTES_MAX: usize = 32 << 20;
/// A longer fragment ends with a still frame. The extra time adds nothing to decode after a seek,
/// so it needs no keyframe.
const MOVING_FRAGMENT_US_MAX: u64 = 5_000_000;

/// How much earlier than the fragments before it a fragment may end because frames are reordered.
const REORDER_US_MAX: u64 = 500_000;
/// The index leaves out a fragment that is closer to the one before, unless playing starts better
/// there. A stream of nothing but keyframes has a fragment for each frame.
const INDEX_STEP_US_MIN: u64 = 200_000;
/// Most indexed fragments of a segment, whatever their times.
const INDEX_ENTRIES_MAX: usize = 256;

/// Adds the fragment at `offset` to the index of its segment.
pub(crate) fn index_fragment(index: &mut Vec<FragmentRef>, offset: usize, fragment: &Fragment) {
    let time_us = fragment.start_us;
    let start = fragment.start;
    let is_useful = index.last().is_none_or(|last| {
        start > last.start || time_us.saturating_sub(last.time_us) >= INDEX_STEP_US_MIN
    });
    if is_useful
        && index.len() < INDEX_ENTRIES_MAX
        && let Ok(offset) = u32::try_from(offset)
    {
        index.push(FragmentRef { offset, time_us, start });
    }
}

/// A stream without a keyframe to cut at.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SegmentError {
    #[error("no keyframe for {} s", .0 / 1_000_000)]
    NoKeyframe(u64),
    #[error("the first frame is not a keyframe")]
    StartsInside,
    #[error("{0} bytes without a keyframe")]
    TooLong(usize),
}

/// A complete segment, with the index of its fragments.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MediaSegment {
    pub start_us: u64,
    pub duration_us: u64,
    pub bytes: Bytes,
    pub fragments: Vec<FragmentRef>,
}

/// Gathers the fragments of one track into segments.
#[derive(Debug, Default)]
pub struct Segmenter {
    open: Option<OpenSegment>,
    buffers: SegmentBuffers,
}

/// Uses the memory of stored segments again. New buffers of this size cost a page fault for every
/// 4 KiB, and leave the allocator with much that it cannot return.
#[derive(Debug, Default)]
struct SegmentBuffers {
    /// Each shares its memory with an earlier segment, until that is dropped.
    lent: VecDeque<BytesMut>,
    last_bytes: usize,
}

impl SegmentBuffers {
    /// About as many segments of a track are being stored at a time.
    const LENT_MAX: usize = 8;

    /// An empty buffer with room for a segment like the last one.
    fn take(&mut self) -> BytesMut {
        let free = self.lent.iter_mut().position(|buffer| buffer.try_reclaim(self.last_bytes));
        if let Some(buffer) = free.and_then(|at| self.lent.remove(at)) {
            return buffer;
        }

        // Any buffer that is free is too short, and would only take up memory.
        let is_in_use = |buffer: &mut BytesMut| !buffer.try_reclaim(1);
        self.lent.retain_mut(is_in_use);

        let generous_bytes = (self.last_bytes + self.last_bytes / 4).min(SEGMENT_BYTES_MAX);
        BytesMut::with_capacity(generous_bytes)
    }

    fn lend(&mut self, mut buffer: BytesMut) -> Bytes {
        let bytes = buffer.split().freeze();
        self.last_bytes = bytes.len();

        // The handle has no capacity, so that `try_reclaim` succeeds only after the segment is dropped.
        self.lent.push_front(buffer.split_off(buffer.capacity()));
        self.lent.truncate(Self::LENT_MAX);
        bytes
    }
}

#[derive(Debug, Default)]
struct OpenSegment {
    start_us: u64,
    end_us: u64,
    /// The segment's duration without still frames.
    moving_us: u64,
    /// The segment's first fragment, until it is [copied to a buffer](Segmenter::copy_first_fragment).
    first: Bytes,
    bytes: BytesMut,
    fragments: Vec<FragmentRef>,
}

impl OpenSegment {
    fn close(self, buffers: &mut SegmentBuffers) -> MediaSegment {
        debug_assert!(self.first.is_empty(), "its first fragment is copied");
        MediaSegment {
            start_us: self.start_us,
            duration_us: self.end_us.saturating_sub(self.start_us),
            bytes: buffers.lend(self.bytes),
            fragments: self.fragments,
        }
    }

    fn length(&self) -> usize {
        self.first.len() + self.bytes.len()
    }

    fn wants_to_end(&self, at_us: u64) -> bool {
        // Half a fragment too early is closer to the target than a whole one too late.
        let long_enough =
            at_us.saturating_sub(self.start_us) + 500_000 >= SEGMENT_SECONDS * 1_000_000;
        long_enough || self.length() >= SEGMENT_BYTES_SOFT
    }
}

impl Segmenter {
    /// Adds a fragment. Returns the segment that it ends, if any.
    ///
    /// # Errors
    /// When the stream cannot be cut.
    pub fn push(&mut self, fragment: &Fragment) -> Result<Option<MediaSegment>, SegmentError> {
        self.copy_first_fragment();

        let is_keyframe = fragment.start != FragmentStart::Dependent;
        let ended = self.open.take_if(|open| is_keyframe && open.wants_to_end(fragment.start_us));
        let done = ended
            .map(|open| OpenSegment { end_us: fragment.start_us, ..open }.close(&mut self.buffers));
        if self.open.is_none() && !is_keyframe {
            return Err(SegmentError::StartsInside);
        }

        let fresh = || OpenSegment { start_us: fragment.start_us, ..OpenSegment::default() };
        let open = self.open.get_or_insert_with(fresh);
        let offset = open.length();
        index_fragment(&mut open.fragments, offset, fragment);
        if offset == 0 {
            open.first = fragment.bytes.clone();
        } else {
            open.bytes.extend_from_slice(&fragment.bytes);
        }

        // Frames are reordered across fragments, so the end may lie a little after that of this
        // fragment. The long duration of an earlier still frame must not extend it further.
        open.end_us =
            open.end_us.min(fragment.end_us.saturating_add(REORDER_US_MAX)).max(fragment.end_us);
        open.moving_us += fragment.duration_us.min(MOVING_FRAGMENT_US_MAX);

        if open.moving_us > (SEGMENT_SECONDS + KEYFRAME_GAP_SECONDS_MAX) * 1_000_000 {
            return Err(SegmentError::NoKeyframe(open.moving_us));
        }
        if open.length() > SEGMENT_BYTES_MAX {
            return Err(SegmentError::TooLong(open.length()));
        }
        Ok(done)
    }

    /// Copies the first fragment of the open segment to a buffer, unless that is done.
    ///
    /// The `push` that opens a segment leaves this for later. Its caller waits for earlier segments to
    /// be stored, and one of their buffers is free after that.
    pub(crate) fn copy_first_fragment(&mut self) {
        if let Some(open) = self.open.as_mut().filter(|open| !open.first.is_empty()) {
            open.bytes = self.buffers.take();
            open.bytes.extend_from_slice(&std::mem::take(&mut open.first));
        }
    }

    pub(crate) fn buffered_bytes(&self) -> usize {
        self.open.as_ref().map_or(0, OpenSegment::length)
    }

    /// The stream has ended. Returns its last segment.
    pub fn finish(&mut self) -> Option<MediaSegment> {
        self.copy_first_fragment();
        self.open.take().map(|open| open.close(&mut self.buffers))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn fragment(start_s: u64, seconds: u64, keyframe: bool, bytes: usize) -> Fragment {
        Fragment {
            bytes: vec![u8::try_from(start_s % 251).expect("small"); bytes].into(),
            start_us: start_s * 1_000_000,
            duration_us: seconds * 1_000_000,
            end_us: (start_s + seconds) * 1_000_000,
            start: if keyframe { FragmentStart::Key } else { FragmentStart::Dependent },
            hidden_us: 0,
            frame_us: 40_000,
        }
    }

    #[test]
    fn a_keyframe_past_ten_seconds_or_many_bytes_ends_a_segment() {
        let mut segmenter = Segmenter::default();
        for s in [0, 2, 4, 6, 8] {
            assert_eq!(segmenter.push(&fragment(s, 2, true, 10)), Ok(None));
        }
        let cut =
            segmenter.push(&fragment(10, 2, true, 10)).expect("cuttable").expect("ten seconds");
        assert_eq!((cut.start_us, cut.duration_us, cut.bytes.len()), (0, 10_000_000, 50));
        assert_eq!(segmenter.push(&fragment(12, 2, false, SEGMENT_BYTES_SOFT)), Ok(None));
        assert!(segmenter.push(&fragment(14, 2, true, 1)).expect("cuttable").is_some());
        assert_eq!(segmenter.finish().map(|cut| cut.start_us), Some(14_000_000));
    }

    #[test]
    fn a_stream_without_keyframes_cannot_be_cut() {
        assert_eq!(
            Segmenter::default().push(&fragment(0, 2, false, 1)),
            Err(SegmentError::StartsInside)
        );
        let mut segmenter = Segmenter::default();
        let all =
            (0..30).try_for_each(|i| segmenter.push(&fragment(2 * i, 2, i == 0, 1)).map(drop));
        assert!(matches!(all, Err(SegmentError::NoKeyframe(_))));
        let mut segmenter = Segmenter::default();
        let all = (0..5).try_for_each(|i| {
            segmenter.push(&fragment(2 * i, 2, i == 0, SEGMENT_BYTES_SOFT)).map(drop)
        });
        assert!(matches!(all, Err(SegmentError::TooLong(_))));
    }

    /// Cuts segments of these lengths, and drops each at once. Returns how many buffers are kept.
    fn buffers_after(lengths: &[usize]) -> usize {
        let mut segmenter = Segmenter::default();
        for (nth, length) in (0..).zip(lengths) {
            segmenter.push(&fragment(10 * nth, 10, true, *length)).expect("cuttable");
        }
        segmenter.buffers.lent.len()
            + usize::from(segmenter.open.expect("open").bytes.capacity() > 0)
    }

    #[test]
    fn one_buffer_is_enough_if_each_segment_is_stored_before_the_next_is_read() {
        assert_eq!(buffers_after(&[1_000; 6]), 1);
        assert_eq!(buffers_after(&[100, 1_000, 10_000, 100, 100_000, 100]), 1);
    }

    #[test]
    fn a_free_buffer_that_is_too_short_is_given_up() {
        let mut buffers = SegmentBuffers::default();
        drop(buffers.lend(BytesMut::zeroed(100)));
        let long = buffers.lend(BytesMut::zeroed(1_000));
        let address = long.as_ptr();

        assert_ne!(buffers.take().as_ptr(), address, "it is in use");
        assert_eq!(buffers.lent.len(), 1);

        drop(long);
        assert_eq!(buffers.take().as_ptr(), address);
    }

    proptest! {
        #[test]
        fn no_byte_is_lost_and_every_segment_starts_on_a_keyframe(
            keyframes in proptest::collection::vec(any::<bool>(), 1..200),
        ) {
            let mut segmenter = Segmenter::default();
            let (mut given, mut taken, mut starts) = (Vec::new(), Vec::new(), Vec::new());
            for (i, keyframe) in (0u64..).zip(keyframes) {
                let keyframe = keyframe || i % 10 == 0;
                let next = fragment(2 * i, 2, keyframe, 5);
                given.extend_from_slice(&next.bytes);
                if let Some(cut) = segmenter.push(&next).expect("cuttable") {
                    taken.extend_from_slice(&cut.bytes);
                    starts.push(cut.start_us);
                    prop_assert!(cut.duration_us >= 10_000_000 && cut.duration_us <= 40_000_000);
                }
            }
            taken.extend_from_slice(&segmenter.finish().expect("one is open").bytes);
            prop_assert_eq!(given, taken);
            prop_assert!(starts.is_sorted());
        }
    }
}
