//! Finds the chunks that hold a range of a track's bytes.

use std::{ops::Range, sync::Arc};

use crate::manifest::{ChunkRef, Part};

/// A chunk, and where it is in its track.
#[derive(Clone, Debug)]
pub struct ListedChunk {
    /// Counted from the end of the init segment.
    pub bytes: Range<u64>,
    pub chunk: ChunkRef,
    pub part: Arc<Part>,
}

impl ListedChunk {
    /// The bytes of this chunk that are in a range of the track.
    #[must_use]
    pub fn overlap(&self, range: &Range<u64>) -> Range<usize> {
        self.offset_of(range.start)..self.offset_of(range.end)
    }

    /// Where a byte of the track is in this chunk. One outside of it is at the nearer end.
    fn offset_of(&self, at: u64) -> usize {
        let offset = at.clamp(self.bytes.start, self.bytes.end) - self.bytes.start;
        usize::try_from(offset).expect("a chunk has fewer than 2^32 bytes")
    }
}

/// The data chunks of one track, in order.
#[derive(Clone, Debug, Default)]
pub struct ChunkList(Vec<ListedChunk>);

impl ChunkList {
    /// Appends the chunks of the track's next part.
    pub fn push(&mut self, part: Part) {
        let part = Arc::new(part);
        for &chunk in part.chunks() {
            let start = self.bytes();
            let bytes = start..start + u64::from(chunk.bytes);
            self.0.push(ListedChunk { bytes, chunk, part: part.clone() });
        }
    }

    /// Appends what a later list of the same track has in addition.
    pub fn catch_up_with(&mut self, later: &Self) {
        self.0.extend_from_slice(&later.0[self.0.len()..]);
    }

    #[must_use]
    pub fn chunks(&self) -> &[ListedChunk] {
        &self.0
    }

    /// The length of the track without its init segment.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.0.last().map_or(0, |last| last.bytes.end)
    }

    /// The positions in [`chunks`](Self::chunks) of those that have bytes of the range.
    #[must_use]
    pub fn covering(&self, range: &Range<u64>) -> Range<usize> {
        let first = self.0.partition_point(|listed| listed.bytes.end <= range.start);
        let end = self.0.partition_point(|listed| listed.bytes.start < range.end);
        first..end.max(first)
    }
}

impl FromIterator<Part> for ChunkList {
    fn from_iter<I: IntoIterator<Item = Part>>(parts: I) -> Self {
        let mut list = Self::default();
        parts.into_iter().for_each(|part| list.push(part));
        list
    }
}
