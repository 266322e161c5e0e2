//! A recording as one MP4 file, which stands in for the original that it does not have. It is not
//! stored: after a header come the segments of video and audio in turn.

use std::{collections::BTreeMap, ops::Range};

use bytes::Bytes;
use vs_core::{
    hash::Hash,
    manifest::{ORIGINAL_TRACK, Segment, Track, TrackKind},
    read::chunk_list::ChunkList,
};

use super::tracks::{AUDIO_TRACK, VIDEO_TRACK};
use crate::frames::mp4;

/// The index has at most 65,535 entries, which are then enough for the longest stream.
const SEGMENTS_PER_ENTRY: usize = 2;

#[derive(Debug)]
pub struct JoinedFile<'a> {
    /// The video, and the audio if there is any.
    tracks: Vec<&'a Track>,
    init: Bytes,
}

/// A range of the file.
#[derive(Debug)]
pub struct Excerpt<'a> {
    pub header: Bytes,
    /// Counted from the end of each track's init segment.
    pub runs: Vec<(&'a Track, Range<u64>)>,
}

impl<'a> JoinedFile<'a> {
    /// `None` unless a recorder has made the tracks.
    #[must_use]
    pub fn of(all: &'a [Track]) -> Option<Self> {
        let named = |name: &str| all.iter().find(|track| track.name == name);
        let tracks: Vec<_> = [named(VIDEO_TRACK)?].into_iter().chain(named(AUDIO_TRACK)).collect();
        let init = mp4::joined_init(&Vec::from_iter(tracks.iter().map(|track| &track.init[..])))?;
        Some(Self { tracks, init })
    }

    /// Its `sha256` identifies the file, and is not the hash of its bytes.
    #[must_use]
    pub fn as_original(&self) -> Track {
        let entries = (self.tracks[0].segments as usize).div_ceil(SEGMENTS_PER_ENTRY);
        let header_bytes = self.init.len() + mp4::seek_index(&vec![(0, 0); entries]).len();
        let media_bytes: u64 =
            self.tracks.iter().map(|track| track.bytes - track.init.len() as u64).sum();

        Track {
            bytes: header_bytes as u64 + media_bytes,
            sha256: Hash::of(&Vec::from_iter(self.tracks.iter().flat_map(|track| track.sha256.0))),
            ..Track::new(ORIGINAL_TRACK, TrackKind::Original, "mov")
        }
    }

    #[must_use]
    pub fn excerpt(&self, lists: &BTreeMap<String, ChunkList>, wanted: &Range<u64>) -> Excerpt<'a> {
        let rows = self.rows(lists);
        let header = self.header(&rows);

        let mut in_file = header.len() as u64;
        let mut in_tracks = vec![0; self.tracks.len()];
        let mut runs = Vec::new();
        for (track, segment) in rows.iter().flat_map(|row| row.iter().enumerate()) {
            let overlap = overlap(wanted, in_file, segment.bytes());
            if !overlap.is_empty() {
                let start = in_tracks[track];
                runs.push((self.tracks[track], start + overlap.start..start + overlap.end));
            }
            in_file += segment.bytes();
            in_tracks[track] += segment.bytes();
        }

        let of_header = overlap(wanted, 0, header.len() as u64);
        let index = |at: u64| usize::try_from(at).expect("it is within the header");
        Excerpt { header: header.slice(index(of_header.start)..index(of_header.end)), runs }
    }

    /// Each segment of the video, with that of the audio.
    fn rows<'l>(&self, lists: &'l BTreeMap<String, ChunkList>) -> Vec<Vec<&'l Segment>> {
        let mut rows = vec![Vec::new(); self.tracks[0].segments as usize];
        for list in self.tracks.iter().filter_map(|track| lists.get(&track.name)) {
            let parts = list.chunks().chunk_by(|a, b| a.part.index == b.part.index);
            for (row, segment) in
                rows.iter_mut().zip(parts.flat_map(|chunks| &chunks[0].part.segments))
            {
                row.push(segment);
            }
        }
        rows
    }

    fn header(&self, rows: &[Vec<&Segment>]) -> Bytes {
        let span = |rows: &[Vec<&Segment>]| {
            let last_video = rows.last().and_then(|row| row.first());
            let bytes = rows.iter().flatten().map(|segment| segment.bytes()).sum();
            (bytes, last_video.map_or(0, |segment| segment.start_us + segment.duration_us))
        };
        let index = mp4::seek_index(&Vec::from_iter(rows.chunks(SEGMENTS_PER_ENTRY).map(span)));
        [&self.init[..], &index].concat().into()
    }
}

/// What is wanted of the `bytes` that begin at `start`, counted from there.
fn overlap(wanted: &Range<u64>, start: u64, bytes: u64) -> Range<u64> {
    let within = |at: u64| at.saturating_sub(start).min(bytes);
    within(wanted.start)..within(wanted.end)
}
