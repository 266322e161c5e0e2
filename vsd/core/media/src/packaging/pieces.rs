//! Cuts a track into the pieces of a playlist, from keyframe to keyframe.
//!
//! Invariant: the pieces of a track follow each other without a gap, in bytes and in time.

use std::ops::{Range, RangeInclusive};

use vs_core::{manifest::Segment, media::index::FragmentStart};

/// How long a piece should be.
const PIECE_US: RangeInclusive<u64> = 4_000_000..=6_000_000;
/// Pictures of two tracks that are this close are the same one.
const SAME_TIME_US: u64 = 5_000;

/// Where a fragment begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Boundary {
    /// Counted from the end of the init segment.
    pub offset: u64,
    pub time_us: u64,
    pub start: FragmentStart,
}

/// One entry of a playlist: a range of a track's bytes, and its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// Counted from the end of the init segment.
    pub bytes: Range<u64>,
    pub start_us: u64,
    pub duration_us: u64,
}

/// Cuts a track at some of its `keys`, which are in order of time and end with the end of the
/// track. No piece spans a keyframe at which one of `aligned` begins, so that players can switch
/// between the tracks there.
pub(crate) fn cut(mut keys: &[Boundary], aligned: &[Piece]) -> Vec<Piece> {
    let is_shared = |key: &Boundary| {
        let next = aligned.partition_point(|piece| piece.start_us + SAME_TIME_US < key.time_us);
        aligned.get(next).is_some_and(|piece| piece.start_us <= key.time_us + SAME_TIME_US)
    };

    let mut pieces = Vec::new();
    while let [first, rest @ ..] = keys {
        // Find the last possible end: the first key that must end the piece, or makes it too long.
        let length_us = |at: usize| rest[at].time_us - first.time_us;
        let ends = |at: usize| is_shared(&rest[at]) || at + 1 == rest.len();
        let Some(last) = (0..rest.len()).find(|&at| ends(at) || length_us(at) > *PIECE_US.end())
        else {
            break;
        };

        // If that is too long, take the key that misses the wanted length by least.
        let off_us = |at: &usize| {
            length_us(*at).abs_diff(length_us(*at).clamp(*PIECE_US.start(), *PIECE_US.end()))
        };
        let best = if length_us(last) <= *PIECE_US.end() {
            last
        } else {
            (0..=last).min_by_key(off_us).unwrap_or(last)
        };

        pieces.push(Piece {
            bytes: first.offset..rest[best].offset,
            start_us: first.time_us,
            duration_us: length_us(best),
        });
        keys = &rest[best..];
    }
    pieces
}

/// The pieces of a track whose segments were made as pieces.
pub(crate) fn one_for_each(segments: &[Segment]) -> Vec<Piece> {
    let mut end = 0;
    let piece = |segment: &Segment| {
        let start = end;
        end += segment.bytes();
        Piece { bytes: start..end, start_us: segment.start_us, duration_us: segment.duration_us }
    };
    segments.iter().map(piece).collect()
}

/// The peak segment bit rate of RFC 8216, 4.1: of any run of pieces that lasts 0.5 to 1.5 target
/// durations.
pub(crate) fn peak_bps(pieces: &[Piece], target_s: u64) -> u64 {
    let mut peak = mean_bps(pieces);
    for (at, first) in pieces.iter().enumerate() {
        for (count, last) in (1..).zip(&pieces[at..]) {
            let length_us = last.start_us + last.duration_us - first.start_us;
            if length_us > target_s * 1_500_000 {
                break;
            }
            if length_us >= target_s * 500_000 {
                peak = peak.max(mean_bps(&pieces[at..at + count]));
            }
        }
    }
    peak
}

/// The mean bit rate of consecutive pieces; 0 for none.
pub(crate) fn mean_bps(pieces: &[Piece]) -> u64 {
    let Some((first, last)) = pieces.first().zip(pieces.last()) else { return 0 };
    let length_us = last.start_us + last.duration_us - first.start_us;
    (last.bytes.end - first.bytes.start).saturating_mul(8_000_000).div_ceil(length_us.max(1))
}
