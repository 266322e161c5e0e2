//! A chunk of which some or all bytes are lost.

use std::ops::Range;

use bytes::Bytes;

use crate::manifest::{ChunkRef, ORIGINAL_TRACK, Part};

/// What is left of a chunk. Only a chunk without gaps was checked against its hash.
#[derive(Clone, Debug, Default)]
pub struct SalvagedChunk {
    /// The chunk's data at its full length, with zeros in the gaps.
    pub bytes: Bytes,
    pub gaps: Vec<Gap>,
}

/// Bytes that cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    pub bytes: Range<u64>,
    /// The playing time of the segment that they belong to. A stored original has no such times.
    pub time_us: Option<Range<u64>>,
}

impl SalvagedChunk {
    /// Returns the stand-in for a chunk of which nothing can be read.
    #[must_use]
    pub fn lost(part: &Part, chunk: &ChunkRef) -> Self {
        let gap = Gap { bytes: 0..chunk.bytes.into(), time_us: playing_time_us(part, chunk) };
        Self { bytes: vec![0; chunk.bytes as usize].into(), gaps: vec![gap] }
    }
}

pub(crate) fn playing_time_us(part: &Part, chunk: &ChunkRef) -> Option<Range<u64>> {
    let segment = part.segments.iter().find(|segment| segment.chunks.contains(chunk))?;
    let time_us = segment.start_us..segment.start_us + segment.duration_us;
    (part.track != ORIGINAL_TRACK && !time_us.is_empty()).then_some(time_us)
}
