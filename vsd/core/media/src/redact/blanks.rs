//! The ranges of a file that are overwritten while it is sent.

use std::{collections::BTreeSet, ops::Range};

use bytes::{Bytes, BytesMut};

use super::error::RedactError;

/// The most ranges that are overwritten in one file. A camcorder that adds notes to 60 frames a second reaches it in 9 hours.
const BLANKS_MAX: usize = 2_000_000;
/// The most bytes of distinct replacements for one file.
const PATTERN_BYTES_MAX: usize = 32 << 20;

/// A range of a file, and the pattern that is repeated over it.
#[derive(Debug)]
struct Blank {
    range: Range<u64>,
    pattern: Bytes,
}

/// What is overwritten in a file. The ranges are in order and do not overlap.
#[derive(Debug, Default)]
pub struct Blanks {
    list: Vec<Blank>,
    pattern_bytes: usize,
}

impl Blanks {
    /// Whether the file stays as it is.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Returns about how much memory this takes, for a cache.
    #[must_use]
    pub fn memory_bytes(&self) -> usize {
        size_of_val(self.list.as_slice()) + self.pattern_bytes
    }

    /// Overwrites the blanks within `bytes`, which begin at `offset` of the file. Copies them only if there are any.
    #[must_use]
    pub fn apply(&self, offset: u64, bytes: Bytes) -> Bytes {
        let end = offset + bytes.len() as u64;
        let first = self.list.partition_point(|blank| blank.range.end <= offset);
        let last = self.list.partition_point(|blank| blank.range.start < end);
        if first >= last {
            return bytes;
        }

        let mut copy = BytesMut::from(bytes);
        for Blank { range, pattern } in &self.list[first..last] {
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

/// Collects blanks in any order.
#[derive(Debug, Default)]
pub(super) struct BlanksBuilder {
    blanks: Blanks,
    /// A camera's notes get the same replacement in every frame, which is stored once.
    patterns: BTreeSet<Bytes>,
    is_over_limit: bool,
}

impl BlanksBuilder {
    /// Repeats a pattern over a range.
    pub(super) fn fill(&mut self, range: Range<u64>, pattern: &'static [u8]) {
        if let Some(last) = self.blanks.list.last_mut()
            && last.range.end == range.start
            && last.pattern == pattern
            && (last.range.end - last.range.start).is_multiple_of(pattern.len() as u64)
        {
            last.range.end = range.end;
        } else {
            self.push(Blank { range, pattern: Bytes::from_static(pattern) });
        }
    }

    /// Overwrites the bytes `old` at `offset` with zeros, unless they are zeros already.
    pub(super) fn zero(&mut self, offset: u64, old: &[u8]) {
        if old.iter().any(|byte| *byte != 0) {
            self.fill(offset..offset + old.len() as u64, b"\0");
        }
    }

    /// Overwrites the bytes `old` at `offset` with as many `new` ones, unless they are equal.
    pub(super) fn replace(&mut self, offset: u64, old: &[u8], new: &[u8]) {
        if old != new {
            self.write(offset, new);
        }
    }

    /// Overwrites the bytes at `offset`.
    pub(super) fn write(&mut self, offset: u64, new: &[u8]) {
        if self.is_over_limit {
            return;
        }
        let pattern = self.patterns.get(new).cloned().unwrap_or_else(|| {
            let pattern = Bytes::copy_from_slice(new);
            self.blanks.pattern_bytes += new.len();
            self.patterns.insert(pattern.clone());
            pattern
        });
        self.push(Blank { range: offset..offset + new.len() as u64, pattern });
    }

    /// Returns where the blanks so far begin, in ascending order.
    pub(super) fn sorted_starts(&self) -> Vec<u64> {
        let mut starts = Vec::from_iter(self.blanks.list.iter().map(|blank| blank.range.start));
        starts.sort_unstable();
        starts
    }

    fn push(&mut self, blank: Blank) {
        self.is_over_limit |=
            self.blanks.list.len() >= BLANKS_MAX || self.blanks.pattern_bytes > PATTERN_BYTES_MAX;
        if !self.is_over_limit {
            self.blanks.list.push(blank);
        }
    }

    pub(super) fn build(self) -> Result<Blanks, RedactError> {
        if self.is_over_limit {
            return Err(RedactError::Unrecognised("it contains too much unrecognised data"));
        }
        let mut blanks = self.blanks;
        blanks.list.sort_by_key(|blank| blank.range.start);

        // Ranges overlap where a whole track is removed after some of its parts were.
        let mut covered_to = 0;
        for blank in &mut blanks.list {
            blank.range.start = blank.range.start.max(covered_to);
            covered_to = covered_to.max(blank.range.end);
        }
        blanks.list.retain(|blank| !blank.range.is_empty());
        blanks.list.shrink_to_fit();
        Ok(blanks)
    }
}

/// Converts a distance within bytes that are in memory.
pub(super) fn index_of(distance: u64) -> usize {
    usize::try_from(distance).expect("it is within bytes that are in memory")
}

/// Returns where `part` begins in `whole`, of which it is a slice.
pub(super) fn offset_in(whole: &[u8], part: &[u8]) -> u64 {
    (part.as_ptr().addr() - whole.as_ptr().addr()) as u64
}

/// Reads a big-endian number of at most 8 bytes.
pub(super) fn big_endian(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0, |value, byte| value << 8 | u64::from(*byte))
}

pub(super) fn contains(bytes: &[u8], wanted: &[u8]) -> bool {
    memchr::memmem::find(bytes, wanted).is_some()
}
