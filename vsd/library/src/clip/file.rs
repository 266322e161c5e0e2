//! The bytes of a clip's file, from either source of its frames.

use std::{ops::Range, sync::Arc};

use bytes::{Bytes, BytesMut};
use futures::{
    Stream, StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::APPEND_BYTES_MAX,
    manifest::{Track, TrackKind},
};
use vsd_core_media::clip::{
    movie::Movie,
    origin::OriginTags,
    original::{OriginalCut, TIMECODE_BYTES},
    plan::ClipPlan,
    reader::ClipReader,
};

use crate::videos::media::{ByteStream, Media};

/// Ranges of an original with less between them are read in one pass, so that no chunk is fetched twice.
const GAP_BYTES_MAX: u64 = 4 << 20;

pub(super) struct ClipFile {
    pub(super) size: u64,
    pub(super) bytes: BoxStream<'static, Result<Bytes, Failure>>,
    /// The stored tracks that its audio corresponds to, in its order.
    pub(super) audio: Vec<Track>,
}

impl ClipFile {
    /// With the id of its `upload` in it, a clip is no duplicate of an earlier one, whose subtitles it would get.
    pub(super) async fn of_stored(
        media: &Arc<Media>,
        plan: &ClipPlan,
        origin: &OriginTags,
        upload: &str,
    ) -> Result<Self, Failure> {
        let open =
            || ClipReader::new(plan, |planned| media.read(&planned.track, planned.bytes.clone()));

        let mut movie = Movie::new(plan)?;
        movie.origin = origin.clone();
        let mut reader = open()?;
        while let Some(run) = reader.next_run().await? {
            movie.add(&run)?;
        }

        let written = plan.tracks.iter().enumerate().filter(|(at, _)| movie.has_track(*at));
        let tracks = written.map(|(_, planned)| &planned.track);
        let header = Bytes::from(movie.header(upload.as_bytes())?);
        Ok(Self {
            size: header.len() as u64 + movie.data_bytes(),
            bytes: stream::iter([Ok(header)]).chain(frames_of(open()?)).boxed(),
            audio: tracks.filter(|track| track.kind == TrackKind::Audio).cloned().collect(),
        })
    }

    pub(super) async fn of_original(
        media: &Arc<Media>,
        original: &Track,
        cut: &OriginalCut,
        audio: &[Track],
    ) -> Result<Self, Failure> {
        let mut timecodes = Vec::new();
        for timecode in &cut.timecodes {
            let range = timecode.offset..timecode.offset + TIMECODE_BYTES as u64;
            let sample = media.read(original, range).try_collect::<Vec<_>>().await?.concat();
            timecodes
                .extend(timecode.shifted(sample.try_into().map_err(|_| unreadable_original())?));
        }

        let media = media.clone();
        let original = original.clone();
        let passes = cut.ranges.chunk_by(|before, next| next.start - before.end <= GAP_BYTES_MAX);
        let passes = Vec::from_iter(passes.map(<[_]>::to_vec));
        let frames =
            stream::iter(passes).flat_map(move |ranges| read_ranges(&media, &original, ranges));

        Ok(Self {
            size: cut.file_bytes(),
            bytes: stream::iter([Ok(cut.header.clone()), Ok(timecodes.into())])
                .chain(frames)
                .boxed(),
            audio: audio.to_vec(),
        })
    }
}

pub(super) fn unreadable_original() -> Failure {
    Failure::new(ErrorCode::Integrity, "the original file cannot be read")
}

/// Reads a track from the first of some ascending ranges to the last, and drops what is between them.
fn read_ranges(
    media: &Arc<Media>,
    track: &Track,
    ranges: Vec<Range<u64>>,
) -> impl Stream<Item = Result<Bytes, Failure>> + use<> {
    let mut at = ranges.first().map_or(0, |first| first.start);
    let end = ranges.last().map_or(0, |last| last.end);

    media.read(track, at..end).map_ok(move |block| {
        let read = at..at + block.len() as u64;
        at = read.end;

        let in_block = |offset: u64| {
            usize::try_from(offset.clamp(read.start, read.end) - read.start).unwrap_or(block.len())
        };
        let first = ranges.partition_point(|range| range.end <= read.start);
        let mut kept = BytesMut::with_capacity(block.len());
        for range in ranges[first..].iter().take_while(|range| range.start < read.end) {
            kept.extend_from_slice(&block[in_block(range.start)..in_block(range.end)]);
        }
        kept.freeze()
    })
}

/// The data of all frames, in blocks as large as an upload takes them.
fn frames_of(reader: ClipReader<ByteStream>) -> impl Stream<Item = Result<Bytes, Failure>> {
    stream::try_unfold(reader, async |mut reader| {
        let mut block = Vec::new();
        while block.len() < APPEND_BYTES_MAX
            && let Some(run) = reader.next_run().await?
        {
            run.frames.iter().for_each(|frame| block.extend_from_slice(&frame.data));
        }
        Ok((!block.is_empty()).then(|| (block.into(), reader)))
    })
}
