//! Finds the segments of live playlists in the recording, for viewers who rewind.

use std::ops::Range;

use vs_core::{
    id::Ballot,
    manifest::{Segment, Track},
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, streams::StreamRecord},
};

use super::tracks::{AUDIO_TRACK, VIDEO_TRACK};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedSegment {
    pub(super) sequence: u64,
    pub(super) ballot: Ballot,
    pub(super) time_us: Range<u64>,
    /// The segment's byte range in each track, counted from the end of the init segment.
    pub ranges: Vec<(&'static str, Range<u64>)>,
}

/// Reads a recording as it grows, and each segment once.
#[derive(Debug, Default)]
pub struct RecordingReader {
    segments: u32,
    video_bytes: u64,
    audio_bytes: u64,
}

impl RecordingReader {
    /// The segments that have become complete since the last call.
    pub fn read_new(
        &mut self,
        view: &View<'_>,
        stream: &StreamRecord,
    ) -> Result<Vec<RecordedSegment>, TableError> {
        let Some(asset) = view.asset(stream.asset)? else { return Ok(Vec::new()) };
        let Some(video) = asset.track(VIDEO_TRACK) else { return Ok(Vec::new()) };
        let wanted = self.segments..video.segments - u32::from(stream.is_segment_open);
        if wanted.is_empty() {
            return Ok(Vec::new());
        }

        let audio = asset.track(AUDIO_TRACK).map(|track| segments_in(view, &asset, track, &wanted));
        let mut audio = audio.transpose()?.into_iter().flatten();
        let mut found = Vec::new();

        for picture in segments_in(view, &asset, video, &wanted)? {
            let Some(take) = stream.takes.iter().rfind(|take| take.first_segment <= self.segments)
            else {
                break;
            };
            let mut ranges = vec![(VIDEO_TRACK, advance(&mut self.video_bytes, &picture))];
            ranges.extend(
                audio.next().map(|segment| (AUDIO_TRACK, advance(&mut self.audio_bytes, &segment))),
            );

            found.push(RecordedSegment {
                sequence: take.first_sequence + u64::from(self.segments - take.first_segment),
                ballot: take.ballot,
                time_us: picture.start_us..picture.start_us + picture.duration_us,
                ranges,
            });
            self.segments += 1;
        }
        Ok(found)
    }
}

fn advance(offset: &mut u64, segment: &Segment) -> Range<u64> {
    let start = *offset;
    *offset += segment.bytes();
    start..*offset
}

fn segments_in(
    view: &View<'_>,
    asset: &AssetRecord,
    track: &Track,
    wanted: &Range<u32>,
) -> Result<Vec<Segment>, TableError> {
    let first_part =
        track.parts.partition_point(|part| part.first_segment + part.segments <= wanted.start);
    let mut segments = Vec::new();

    for no in first_part..track.parts.len() {
        let Some(part) = view.verified_part(asset.id, asset.version, track, no)? else { break };
        let numbered = (part.first_segment..).zip(part.segments);
        segments.extend(numbered.filter(|(no, _)| wanted.contains(no)).map(|(_, segment)| segment));
    }
    Ok(segments)
}
