//! The ranges of a file that are overwritten while it is sent, and what the searches for them share.

use std::ops::Range;

use bytes::{Bytes, BytesMut};
use vs_core::error::{ErrorCode, Failure};

/// A range of a file, and the pattern that is repeated over it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Blank {
    pub(super) range: Range<u64>,
    pub(super) pattern: &'static [u8],
}

impl Blank {
    pub(super) fn zeros(range: Range<u64>) -> Self {
        Self { range, pattern: b"\0" }
    }
}

/// What is overwritten in a file. The ranges are in order and do not overlap.
#[derive(Debug, Default)]
pub struct Blanks(Vec<Blank>);

impl Blanks {
    pub(super) fn new(mut blanks: Vec<Blank>) -> Self {
        blanks.sort_by_key(|blank| blank.range.start);

        // Only a damaged index makes ranges overlap.
        let mut covered_to = 0;
        for blank in &mut blanks {
            blank.range.start = blank.range.start.max(covered_to);
            covered_to = covered_to.max(blank.range.end);
        }
        blanks.retain(|blank| !blank.range.is_empty());
        Self(blanks)
    }

    /// Whether the file stays as it is.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Overwrites the blanks within `bytes`, which begin at `offset` of the file. Copies them only if there are any.
    #[must_use]
    pub fn apply(&self, offset: u64, bytes: Bytes) -> Bytes {
        let end = offset + bytes.len() as u64;
        let first = self.0.partition_point(|blank| blank.range.end <= offset);
        let last = self.0.partition_point(|blank| blank.range.start < end);
        if first >= last {
            return bytes;
        }

        let mut copy = BytesMut::from(bytes);
        for Blank { range, pattern } in &self.0[first..last] {
            let start = range.start.max(offset);
            let skipped = index_of((start - range.start) % pattern.len() as u64);
            let blanked =
                &mut copy[index_of(start - offset)..index_of(range.end.min(end) - offset)];
            for (byte, new) in blanked.iter_mut().zip(pattern.iter().cycle().skip(skipped)) {
                *byte = *new;
            }
        }
        copy.freeze()
    }
}

fn index_of(distance: u64) -> usize {
    usize::try_from(distance).expect("it is within bytes that are in memory")
}

/// The error for a file whose location cannot be removed.
pub(super) fn unremovable(why: &str) -> Failure {
    Failure::new(ErrorCode::Denied, "this link cannot download the file")
        .because(format!("the file may tell where it was recorded, and {why}"))
        .hint("ask for a link that includes the location")
}

pub(super) fn contains(bytes: &[u8], wanted: &[u8]) -> bool {
    memchr::memmem::find(bytes, wanted).is_some()
}
