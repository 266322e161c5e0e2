//! A recording as one MP4 file, which stands in for the original that it does not have. It is not
//! stored: after a header, each segment of the video makes one fragment with that of the audio.

use std::{collections::BTreeMap, ops::Range};

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    manifest::{ORIGINAL_TRACK, Segment, Track, TrackKind},
    read::chunk_list::ChunkList,
};

use super::tracks::{AUDIO_TRACK, VIDEO_TRACK};
use crate::frames::{
    mp4::{self, VIDEO_TIMESCALE},
    seekable::{INDEX_ENTRIES_MAX, Timeline, index_bytes, merge_fragments, seek_index},
};

/// Part of the file's identity. Raise it when the same tracks give other bytes, so that no client joins
/// a range of them to what it has kept.
const LAYOUT_VERSION: u8 = 3;

#[derive(Debug)]
pub struct JoinedFile<'a> {
    /// The video, and the audio if there is any.
    tracks: Vec<&'a Track>,
    init: Bytes,
}

/// A range of the file.
#[derive(Debug)]
pub struct Excerpt {
    pub header: Bytes,
    pub fragments: Vec<FragmentExcerpt>,
}

/// What a range has of one fragment.
#[derive(Debug)]
pub struct FragmentExcerpt {
    /// What the whole fragment is made of: bytes of tracks, counted from the end of each init segment.
    pub sources: Vec<(String, Range<u64>)>,
    wanted: Range<u64>,
}

impl FragmentExcerpt {
    #[must_use]
    pub fn source_bytes(&self) -> usize {
        let bytes: u64 = self.sources.iter().map(|(_, range)| range.end - range.start).sum();
        bytes.try_into().unwrap_or(0)
    }

    /// `stored` is what its sources have, in their order.
    pub fn make_of(&self, stored: &[u8]) -> Result<Bytes, Failure> {
        let merged = merge_fragments(stored).ok_or_else(|| {
            Failure::new(ErrorCode::Internal, "a segment of the recording has an unknown format")
                .hint("use `vsctl download`, which joins the tracks with ffmpeg")
        })?;

        // A slice would keep the whole fragment in memory for as long as a slow client takes.
        let wanted = slice(&merged.into(), &self.wanted);
        Ok(if wanted.len() < stored.len() { Bytes::copy_from_slice(&wanted) } else { wanted })
    }
}

/// The share of one track in one fragment.
#[derive(Clone, Debug, Default)]
struct Share {
    bytes: Range<u64>,
    end_us: u64,
}

impl<'a> JoinedFile<'a> {
    /// `None` unless a recorder has made the tracks.
    #[must_use]
    pub fn of(all: &'a [Track]) -> Option<Self> {
        let named = |name: &str| all.iter().find(|track| track.name == name);
        let tracks: Vec<_> = [named(VIDEO_TRACK)?].into_iter().chain(named(AUDIO_TRACK)).collect();

        let inits: Vec<_> = tracks.iter().map(|track| &track.init[..]).collect();
        let duration_us = tracks.iter().map(|track| track.duration_us).max()?;
        let init = mp4::joined_init(&inits, duration_us)?;
        Some(Self { tracks, init })
    }

    /// Describes the joined file as an original track. The track's `sha256` identifies the file,
    /// but is not the hash of its bytes.
    #[must_use]
    pub fn as_original(&self) -> Track {
        let header_bytes = self.init.len() + self.tracks.len() * index_bytes(self.fragment_count());
        let media_bytes: u64 =
            self.tracks.iter().map(|track| track.bytes - track.init.len() as u64).sum();

        let hashes = self.tracks.iter().flat_map(|track| track.sha256.0);
        Track {
            bytes: header_bytes as u64 + media_bytes,
            sha256: Hash::of(&Vec::from_iter(hashes.chain([LAYOUT_VERSION]))),
            ..Track::new(ORIGINAL_TRACK, TrackKind::Original, "mov")
        }
    }

    #[must_use]
    pub fn excerpt(&self, lists: &BTreeMap<String, ChunkList>, wanted: &Range<u64>) -> Excerpt {
        let all = self.fragments(lists);
        let header = self.header(&all);

        let mut start = header.len() as u64;
        let mut fragments = Vec::new();
        for shares in all {
            let bytes = bytes_of(&shares);
            let wanted = overlap(wanted, start, bytes);
            start += bytes;

            if !wanted.is_empty() {
                let names = self.tracks.iter().map(|track| track.name.clone());
                let sources = names.zip(shares.into_iter().map(|share| share.bytes)).collect();
                fragments.push(FragmentExcerpt { sources, wanted });
            }
        }
        Excerpt { header: slice(&header, &overlap(wanted, 0, header.len() as u64)), fragments }
    }

    /// Returns how many segments share a fragment so that the index fits: 1 unless the recording is
    /// longer than a day.
    fn segments_per_fragment(&self) -> usize {
        (self.tracks[0].segments as usize).div_ceil(INDEX_ENTRIES_MAX).max(1)
    }

    fn fragment_count(&self) -> usize {
        (self.tracks[0].segments as usize).div_ceil(self.segments_per_fragment())
    }

    /// For each fragment, the share of each track.
    fn fragments(&self, lists: &BTreeMap<String, ChunkList>) -> Vec<Vec<Share>> {
        let mut fragments = vec![vec![Share::default(); self.tracks.len()]; self.fragment_count()];
        for (at, track) in self.tracks.iter().enumerate() {
            let segments = lists.get(&track.name).map(segments_of).unwrap_or_default();
            let groups = segments.chunks(self.segments_per_fragment());

            let mut start = 0;
            for (shares, group) in fragments.iter_mut().zip(groups) {
                let end = start + group.iter().map(|segment| segment.bytes()).sum::<u64>();
                let end_us = group.last().map_or(0, |last| last.start_us + last.duration_us);
                shares[at] = Share { bytes: start..end, end_us };
                start = end;
            }
        }
        fragments
    }

    fn header(&self, fragments: &[Vec<Share>]) -> Bytes {
        let timeline = |(at, track): (usize, &&Track)| Timeline {
            timescale: if track.kind == TrackKind::Video {
                VIDEO_TIMESCALE
            } else {
                track.sample_rate
            },
            ends_us: fragments.iter().map(|shares| shares[at].end_us).collect(),
        };
        let timelines: Vec<_> = self.tracks.iter().enumerate().map(timeline).collect();
        let bytes: Vec<_> = fragments.iter().map(|shares| bytes_of(shares)).collect();
        [&self.init[..], &seek_index(&timelines, &bytes)].concat().into()
    }
}

fn segments_of(list: &ChunkList) -> Vec<&Segment> {
    let parts = list.chunks().chunk_by(|a, b| a.part.index == b.part.index);
    parts.flat_map(|chunks| &chunks[0].part.segments).collect()
}

fn bytes_of(shares: &[Share]) -> u64 {
    shares.iter().map(|share| share.bytes.end - share.bytes.start).sum()
}

/// What is wanted of the `bytes` that begin at `start`, counted from there.
fn overlap(wanted: &Range<u64>, start: u64, bytes: u64) -> Range<u64> {
    let within = |at: u64| at.saturating_sub(start).min(bytes);
    within(wanted.start)..within(wanted.end)
}

fn slice(bytes: &Bytes, range: &Range<u64>) -> Bytes {
    let index = |at: u64| usize::try_from(at).unwrap_or(usize::MAX).min(bytes.len());
    bytes.slice(index(range.start)..index(range.end))
}
