//! Cuts an original MP4 or MOV by its index alone, so that every codec stays what it is.
//!
//! The result is a new header and the ranges of the original that follow it, in the original's order. The
//! index is untrusted, so this runs in a confined child, and the daemon [checks](OriginalCut::is_within)
//! the ranges.

#[cfg(test)]
mod tests;

use std::{iter::Peekable, ops::Range};

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::media::{
    boxes::{boxes, find, sample_entry, words_at},
    kept_range::KeptRange,
};

use super::{
    movie::{Brand, Content, FRAMES_MAX, Movie, Samples, TrackTemplate},
    origin::OriginTags,
    plan::{ROUNDING_US, can_start_at},
    source_track::{DAMAGED, SampleRun, SourceTrack, Uncuttable, content_of, field_after_dates},
};
use crate::frames::mp4::{to_ticks, to_us};

/// The longest `moov` box that is cut.
pub const CUT_INDEX_BYTES_MAX: usize = 128 << 20;
/// A timecode's sample is the number of its first frame.
pub const TIMECODE_BYTES: usize = 4;
/// How many frames in decoding order may come before the one that is shown first.
const REORDERED_MAX: usize = 2_000;
const TRACKS_MAX: usize = 256;
/// The most frames of all kept tracks that are walked, also outside the marks.
const WALKED_FRAMES_MAX: usize = 4 * FRAMES_MAX;

/// What to cut from which file.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CutRequest {
    /// The content of the file's `moov` box.
    pub index: Bytes,
    pub file_bytes: u64,
    pub brand: Brand,
    pub marks_us: Range<u64>,
    /// The video and audio streams to keep, with at most one video.
    pub streams: Vec<WantedStream>,
    /// Whether to keep a camera's timed metadata, which may tell the place.
    pub keeps_data: bool,
    pub origin: OriginTags,
    /// Any bytes that tell the new file from an equal one.
    pub mark: Bytes,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WantedStream {
    /// Its position among all tracks, which is ffprobe's index of the stream.
    pub index: usize,
    pub language: Option<String>,
}

/// A clip's file: `header`, then the `timecodes`, then the `ranges` of the original.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OriginalCut {
    pub brand: Brand,
    pub kept: KeptRange,
    pub header: Bytes,
    pub timecodes: Vec<TimecodeSample>,
    /// In ascending order.
    pub ranges: Vec<Range<u64>>,
    /// The indexes of the streams that the file has.
    pub streams: Vec<usize>,
    pub has_timecode: bool,
    /// A timecode or other timed metadata was to be kept, and cannot be cut.
    pub has_lost_data: bool,
}

/// The sample of a timecode track in which the clip begins.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct TimecodeSample {
    /// Its position in the original.
    pub offset: u64,
    /// How many frames of it are cut away.
    skipped_frames: u32,
}

impl TimecodeSample {
    /// Returns the clip's sample, given that of the original.
    #[must_use]
    pub fn shifted(self, original: [u8; TIMECODE_BYTES]) -> [u8; TIMECODE_BYTES] {
        u32::from_be_bytes(original).wrapping_add(self.skipped_frames).to_be_bytes()
    }
}

/// Why there is no cut of an original.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CutError {
    /// No keyframe is between the marks. These are the times of the nearest ones.
    NoKeyframe(Vec<u64>),
    /// The reason, as a clause about the file.
    Uncuttable(String),
}

impl From<Uncuttable> for CutError {
    fn from(why: Uncuttable) -> Self {
        Self::Uncuttable(why.to_owned())
    }
}

impl OriginalCut {
    /// Whether its ranges ascend, and all that it reads lies in a file of this length.
    #[must_use]
    pub fn is_within(&self, file_bytes: u64) -> bool {
        let bounds = self.ranges.iter().flat_map(|range| [range.start, range.end]);
        let ends_in_file = |timecode: &TimecodeSample| {
            timecode.offset.saturating_add(TIMECODE_BYTES as u64) <= file_bytes
        };
        bounds.chain([file_bytes]).is_sorted() && self.timecodes.iter().all(ends_in_file)
    }

    /// The length of the clip's file.
    #[must_use]
    pub fn file_bytes(&self) -> u64 {
        let copied: u64 = self.ranges.iter().map(|range| range.end - range.start).sum();
        (self.header.len() + self.timecodes.len() * TIMECODE_BYTES) as u64 + copied
    }
}

/// A track that the clip keeps.
struct KeptTrack<'a> {
    stream: usize,
    source: SourceTrack<'a>,
    language: Option<String>,
}

/// Plans the cut of an original.
pub fn cut_original(request: &CutRequest) -> Result<OriginalCut, CutError> {
    let (mut tracks, has_lost_data) = select_tracks(request)?;
    check_tables(&tracks)?;
    align_to_first_frame(&mut tracks);

    let picture = tracks.iter().find(|track| track.source.content == Content::Video);
    let start_us = match picture {
        Some(picture) => first_start_us(&picture.source, &request.marks_us)?,
        None => request.marks_us.start,
    };
    let kept = KeptRange { start_us, end_us: request.marks_us.end };

    let template = |KeptTrack { source, language, .. }: &KeptTrack<'_>| TrackTemplate {
        trak: request.index.slice_ref(source.trak),
        content: source.content,
        timescale: source.timescale,
        language: language.clone(),
        original_id: Some(source.id),
    };
    let mut movie = Movie::with_tracks(request.brand, kept, tracks.iter().map(template).collect());
    movie.origin = request.origin.clone();

    let mut runs = Vec::from_iter(tracks.iter().map(|it| kept_runs(&it.source, kept).peekable()));
    let timecodes = add_timecodes(&mut movie, &tracks, &mut runs, kept)?;
    let ranges = add_in_file_order(&mut movie, &mut runs)?;

    let header = movie.header(&request.mark).map_err(|it| CutError::Uncuttable(it.what))?;
    let written = tracks.iter().enumerate().filter(|(at, _)| movie.has_track(*at));
    let cut = OriginalCut {
        brand: request.brand,
        kept,
        header: header.into(),
        streams: written.map(|(_, track)| track.stream).collect(),
        has_timecode: !timecodes.is_empty(),
        timecodes,
        ranges,
        has_lost_data,
    };
    if cut.is_within(request.file_bytes) { Ok(cut) } else { Err("it is cut short".into()) }
}

/// Returns the tracks to keep, and whether some timed metadata had to be left out.
fn select_tracks(request: &CutRequest) -> Result<(Vec<KeptTrack<'_>>, bool), Uncuttable> {
    let index = &request.index[..];
    if find(index, b"mvex").is_some() {
        return Err("it is fragmented");
    }
    let timescale = find(index, b"mvhd").and_then(field_after_dates);
    let timescale = timescale.filter(|timescale| *timescale > 0).ok_or(DAMAGED)?;

    let mut tracks = Vec::new();
    let mut has_lost_data = false;
    let traks = boxes(index).filter(|(kind, _)| kind == b"trak").take(TRACKS_MAX);
    for (stream, (_, trak)) in traks.enumerate() {
        let wanted = request.streams.iter().find(|wanted| wanted.index == stream);
        let source = match content_of(trak) {
            Some(Content::Video | Content::Audio) if wanted.is_some() => {
                SourceTrack::parse(trak, timescale)?
            }
            Some(content @ (Content::Timecode | Content::Data))
                if content == Content::Timecode || request.keeps_data =>
            {
                // The pictures and the audio are worth keeping without it.
                let Ok(source) = SourceTrack::parse(trak, timescale) else {
                    has_lost_data |= request.keeps_data;
                    continue;
                };
                source
            }
            _ => continue,
        };
        let language = wanted.and_then(|wanted| wanted.language.clone());
        tracks.push(KeptTrack { stream, source, language });
    }

    let is_found = |wanted: &WantedStream| tracks.iter().any(|it| it.stream == wanted.index);
    if request.streams.iter().all(is_found) { Ok((tracks, has_lost_data)) } else { Err(DAMAGED) }
}

/// Fails unless the tables of each track list the same samples, and not too many.
fn check_tables(tracks: &[KeptTrack<'_>]) -> Result<(), Uncuttable> {
    let mut frames = 0;
    for KeptTrack { source, .. } in tracks {
        let mut samples = 0;
        for run in source.runs() {
            samples += u64::from(run.count);
            frames += 1;
            if frames > WALKED_FRAMES_MAX {
                return Err("it has too many frames");
            }
        }
        if samples != source.sample_count() {
            return Err(DAMAGED);
        }
    }
    Ok(())
}

/// Lets the time begin with the first picture or audio, as that of the stored tracks does.
fn align_to_first_frame(tracks: &mut [KeptTrack<'_>]) {
    let is_played =
        |track: &&KeptTrack<'_>| matches!(track.source.content, Content::Video | Content::Audio);
    let starts_us = tracks.iter().filter(is_played).filter_map(|it| first_shown_us(&it.source));
    let start_us = starts_us.min().unwrap_or(0);

    for KeptTrack { source, .. } in tracks {
        source.shift_earlier(ticks_of(start_us, source));
    }
}

fn first_shown_us(track: &SourceTrack<'_>) -> Option<u64> {
    let start_of = |run: SampleRun| {
        let length = i64::from(run.count).saturating_mul(run.duration.into());
        let start = run.shown_at.max(track.shown.start);
        (run.shown_at >= track.shown.start || start < run.shown_at.saturating_add(length))
            .then_some(start)
    };
    let first = track.runs().filter_map(start_of).take(REORDERED_MAX).min()?;
    Some(micros_of(first, track))
}

/// The first time between the marks at which the picture can begin.
fn first_start_us(picture: &SourceTrack<'_>, marks_us: &Range<u64>) -> Result<u64, CutError> {
    let is_shown_key = |run: &SampleRun| run.is_sync && picture.shown.contains(&run.shown_at);
    let keys_us =
        || picture.runs().filter(is_shown_key).map(|run| micros_of(run.shown_at, picture));

    // Only the stored track has a keyframe there, since its first pictures were encoded again.
    let first_us = first_shown_us(picture).unwrap_or(0);
    let first_key_us = keys_us().next().ok_or("it has no keyframe")?;
    let begins_between_keys = picture.runs().next().is_some_and(|run| !is_shown_key(&run))
        && picture.runs().any(|run| !run.is_sync)
        && first_key_us > first_us;
    if begins_between_keys && marks_us.start <= first_us {
        return Err("it was cut before, between two keyframes".into());
    }
    if marks_us.start <= first_us {
        return Ok(marks_us.start);
    }

    keys_us().find(|key_us| can_start_at(*key_us, marks_us)).ok_or_else(|| {
        let is_early = |key_us: &u64| key_us.saturating_add(ROUNDING_US) < marks_us.start;
        let earlier = keys_us().take_while(is_early).count();
        CutError::NoKeyframe(keys_us().skip(earlier.saturating_sub(2)).take(3).collect())
    })
}

/// The samples of a track that a clip keeps, in decoding order.
fn kept_runs<'a>(
    track: &SourceTrack<'a>,
    kept: KeptRange,
) -> Box<dyn Iterator<Item = SampleRun> + 'a> {
    let start = ticks_of(kept.start_us, track).max(track.shown.start);
    let end = ticks_of(kept.end_us, track).min(track.shown.end);

    match track.content {
        Content::Video => Box::new(kept_pictures(track.runs(), start..end)),
        Content::Audio => Box::new(track.runs().filter_map(move |run| whole_in(run, start..end))),
        Content::Timecode | Content::Data => {
            Box::new(track.runs().filter_map(move |run| overlapping(run, start..end)))
        }
    }
}

/// The pictures from the first keyframe in a range of ticks on. Those that are decoded after one that is cut
/// away may need it, and in an open GOP those that are shown before the keyframe need the GOP before.
fn kept_pictures(
    runs: impl Iterator<Item = SampleRun>,
    ticks: Range<i64>,
) -> impl Iterator<Item = SampleRun> {
    let Range { start, end } = ticks;
    let mut key_shown_at = None;
    runs.skip_while(move |run| !run.is_sync || run.shown_at < start)
        .take_while(move |run| run.shown_at < end)
        .filter(move |run| run.shown_at >= *key_shown_at.get_or_insert(run.shown_at))
}

/// The samples of a run that lie wholly in a range of ticks.
fn whole_in(run: SampleRun, ticks: Range<i64>) -> Option<SampleRun> {
    let duration = u64::from(run.duration.max(1));
    let ticks_until = |at: i64| u64::try_from(at.saturating_sub(run.shown_at)).unwrap_or(0);
    let skipped = ticks_until(ticks.start).div_ceil(duration);
    let ended = (ticks_until(ticks.end) / duration).min(run.count.into());

    let count = u32::try_from(ended.checked_sub(skipped)?).ok().filter(|count| *count > 0)?;
    let skipped_ticks = skipped * u64::from(run.duration);
    Some(SampleRun {
        offset: run.offset + skipped * u64::from(run.bytes_each),
        count,
        decoded_at: run.decoded_at + skipped_ticks,
        shown_at: run.shown_at.checked_add_unsigned(skipped_ticks)?,
        ..run
    })
}

/// The part of a sample that lies in a range of ticks. One sample may describe the whole recording.
fn overlapping(run: SampleRun, ticks: Range<i64>) -> Option<SampleRun> {
    let skipped = u32::try_from(ticks.start.saturating_sub(run.shown_at).max(0)).ok()?;
    let duration = run.duration.checked_sub(skipped).filter(|left| *left > 0)?;
    let shown_at = run.shown_at + i64::from(skipped);
    let decoded_at = run.decoded_at + u64::from(skipped);
    (shown_at < ticks.end).then_some(SampleRun { decoded_at, duration, shown_at, ..run })
}

type KeptRuns<'a> = Peekable<Box<dyn Iterator<Item = SampleRun> + 'a>>;

/// Lists the first sample of each timecode track. They precede all others, since their bytes change.
fn add_timecodes(
    movie: &mut Movie,
    tracks: &[KeptTrack<'_>],
    runs: &mut [KeptRuns<'_>],
    kept: KeptRange,
) -> Result<Vec<TimecodeSample>, CutError> {
    let mut timecodes = Vec::new();
    for (at, KeptTrack { source, .. }) in tracks.iter().enumerate() {
        if source.content != Content::Timecode {
            continue;
        }
        let Some(first) = runs[at].next() else { continue };
        if first.bytes() != TIMECODE_BYTES as u64 {
            return Err("its timecode has an unknown form".into());
        }

        let whole = source.runs().find(|run| run.offset == first.offset).ok_or(DAMAGED)?;
        let start = ticks_of(kept.start_us, source).max(first.shown_at);
        let skipped_us = micros_of(start.saturating_sub(whole.shown_at), source);
        let skipped_frames = timecode_frames_in(skipped_us, source).ok_or(DAMAGED)?;
        timecodes.push(TimecodeSample { offset: first.offset, skipped_frames });
        add_run(movie, at, first)?;
    }
    Ok(timecodes)
}

/// How many frames a timecode counts in this time, by its own rate.
fn timecode_frames_in(time_us: u64, timecode: &SourceTrack<'_>) -> Option<u32> {
    let [timescale, frame_duration] = words_at(sample_entry(timecode.trak)?, 16)?;
    let ticks = to_ticks(time_us, timescale).saturating_add((frame_duration / 2).into());
    ticks.checked_div(frame_duration.into())?.try_into().ok()
}

/// Lists all runs in the order in which the original has them. Returns their ranges in it.
fn add_in_file_order(
    movie: &mut Movie,
    runs: &mut [KeptRuns<'_>],
) -> Result<Vec<Range<u64>>, CutError> {
    let mut ranges: Vec<Range<u64>> = Vec::new();
    movie.end_chunk();
    loop {
        let offsets = runs.iter_mut().enumerate();
        let offsets = offsets.filter_map(|(track, runs)| Some((runs.peek()?.offset, track)));
        let Some((_, track)) = offsets.min() else { return Ok(ranges) };
        let Some(run) = runs[track].next() else { return Ok(ranges) };

        let bytes = run.offset..run.offset + run.bytes();
        match ranges.last_mut() {
            Some(last) if last.end == bytes.start => last.end = bytes.end,
            Some(last) if last.end > bytes.start => {
                return Err("its samples are out of order".into());
            }
            _ => ranges.push(bytes),
        }
        add_run(movie, track, run)?;
    }
}

fn add_run(movie: &mut Movie, track: usize, run: SampleRun) -> Result<(), CutError> {
    let samples = Samples {
        count: run.count,
        bytes_each: run.bytes_each,
        decoded_at: run.decoded_at,
        duration: run.duration.into(),
        shown_at: run.shown_at.try_into().unwrap_or(0),
        is_sync: run.is_sync,
    };
    movie.add_samples(track, samples).map_err(|too_long| CutError::Uncuttable(too_long.what))
}

fn ticks_of(time_us: u64, track: &SourceTrack<'_>) -> i64 {
    to_ticks(time_us, track.timescale).try_into().unwrap_or(i64::MAX)
}

fn micros_of(ticks: i64, track: &SourceTrack<'_>) -> u64 {
    to_us(ticks.try_into().unwrap_or(0), track.timescale)
}
