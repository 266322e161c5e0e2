//! Reads one track of an original MP4 or MOV: what it has, and where and when its samples are.
//!
//! The tables are walked in place and never expanded, since uncompressed audio has a sample for each of
//! its 48,000 values a second. The codec does not matter.

use std::{ops::Range, slice};

use vs_core::media::boxes::{boxes, find, u32_at, words_at};

use super::movie::Content;
use crate::frames::mp4::{EMPTY_EDIT, ONE};

/// Why an original cannot be cut, as the end of a sentence about the file.
pub(super) type Uncuttable = &'static str;

pub(super) const DAMAGED: Uncuttable = "its index is damaged";

/// A row of a table, as big-endian words.
type Row<const WORDS: usize> = [[u8; 4]; WORDS];

/// A track with at most one edit, and one description of its samples.
#[derive(Clone, Debug)]
pub(super) struct SourceTrack<'a> {
    pub(super) trak: &'a [u8],
    pub(super) id: u32,
    pub(super) content: Content,
    pub(super) timescale: u32,
    /// What is added to the time of a sample to get its time in the movie, in ticks.
    pub(super) shift: i64,
    /// The ticks of the movie in which the track is shown.
    pub(super) shown: Range<i64>,
    /// The size of every sample, or 0 if `sizes` lists them.
    constant_size: u32,
    sizes: &'a [Row<1>],
    durations: &'a [Row<2>],
    composition_offsets: &'a [Row<2>],
    /// `None` if all samples are sync samples.
    sync_samples: Option<&'a [Row<1>]>,
    chunk_sizes: &'a [Row<3>],
    chunk_offsets: ChunkOffsets<'a>,
}

#[derive(Clone, Copy, Debug)]
enum ChunkOffsets<'a> {
    Short(&'a [Row<1>]),
    Long(&'a [Row<2>]),
}

impl ChunkOffsets<'_> {
    fn get(self, chunk: usize) -> Option<u64> {
        match self {
            Self::Short(rows) => rows.get(chunk).map(|row| numbers(row)[0].into()),
            Self::Long(rows) => rows.get(chunk).map(|row| long(numbers(row))),
        }
    }
}

/// Samples of one size and duration that follow each other in the file. Only audio has more than one.
#[derive(Clone, Copy, Debug)]
pub(super) struct SampleRun {
    pub(super) offset: u64,
    pub(super) count: u32,
    pub(super) bytes_each: u32,
    pub(super) decoded_at: u64,
    pub(super) duration: u32,
    /// When the first is shown, in ticks of the movie. It is negative for a hidden one.
    pub(super) shown_at: i64,
    pub(super) is_sync: bool,
}

impl SampleRun {
    pub(super) fn bytes(&self) -> u64 {
        u64::from(self.count) * u64::from(self.bytes_each)
    }
}

/// Returns what a track has, or `None` for subtitles, chapters and hints, which a clip gets otherwise.
pub(super) fn content_of(trak: &[u8]) -> Option<Content> {
    match find(find(trak, b"mdia")?, b"hdlr")?.get(8..12)? {
        b"vide" => Some(Content::Video),
        b"soun" => Some(Content::Audio),
        b"tmcd" => Some(Content::Timecode),
        b"text" | b"sbtl" | b"subt" | b"subp" | b"clcp" | b"hint" => None,
        _ => Some(Content::Data),
    }
}

/// Returns the field that follows the two dates of `mvhd`, `tkhd` or `mdhd`: a timescale, or a track's id.
pub(crate) fn field_after_dates(header: &[u8]) -> Option<u32> {
    u32_at(header, if *header.first()? == 1 { 20 } else { 12 })
}

/// Returns where the samples of a track are in the file, whatever its edits show. Consecutive samples of uncompressed audio
/// share a range. Returns `None` if the tables are damaged or disagree, or if they list more than `ranges_max` ranges.
pub(crate) fn sample_ranges(trak: &[u8], ranges_max: usize) -> Option<Vec<Range<u64>>> {
    let stbl = [b"mdia", b"minf", b"stbl"].into_iter().try_fold(trak, find)?;
    let mut track =
        SourceTrack::with_tables(trak, stbl, content_of(trak).unwrap_or(Content::Data))?;
    track.take_size_of_pcm_frames(stbl).ok()?;

    let mut ranges = Vec::new();
    let mut samples = 0;
    for run in track.runs().take(ranges_max) {
        samples += u64::from(run.count);
        ranges.push(run.offset..run.offset + run.bytes());
    }
    (samples == u64::from(u32_at(find(stbl, b"stsz")?, 8)?)).then_some(ranges)
}

impl<'a> SourceTrack<'a> {
    pub(super) fn parse(trak: &'a [u8], movie_timescale: u32) -> Result<Self, Uncuttable> {
        let minf = [b"mdia", b"minf"].into_iter().try_fold(trak, find).ok_or(DAMAGED)?;
        let stbl = find(minf, b"stbl").ok_or(DAMAGED)?;
        if find(stbl, b"stsd").and_then(|stsd| u32_at(stsd, 4)) != Some(1) {
            return Err("its codec changes within a track");
        }
        if refers_to_other_files(minf) {
            return Err("it refers to other files");
        }

        let mut track = content_of(trak)
            .and_then(|content| Self::with_tables(trak, stbl, content))
            .ok_or(DAMAGED)?;
        track.take_size_of_pcm_frames(stbl)?;
        if let Some(elst) = [b"edts", b"elst"].into_iter().try_fold(trak, find) {
            track.apply_edits(elst, movie_timescale)?;
        }
        Ok(track)
    }

    /// Replaces the size 1, which QuickTime may give to every sample of audio, by the true size.
    fn take_size_of_pcm_frames(&mut self, stbl: &[u8]) -> Result<(), Uncuttable> {
        if self.content == Content::Audio && self.constant_size == 1 {
            let entry = find(stbl, b"stsd").and_then(|stsd| boxes(stsd.get(8..)?).next());
            let bytes = entry.and_then(|(codec, entry)| bytes_of_pcm_frame(codec, entry));
            self.constant_size = bytes.ok_or("its audio has an old form of index")?;
        }
        Ok(())
    }

    fn with_tables(trak: &'a [u8], stbl: &'a [u8], content: Content) -> Option<Self> {
        let stsz = find(stbl, b"stsz")?;
        let constant_size = u32_at(stsz, 4)?;
        let chunk_offsets = match find(stbl, b"stco") {
            Some(stco) => ChunkOffsets::Short(rows(stco, 4)?),
            None => ChunkOffsets::Long(rows(find(stbl, b"co64")?, 4)?),
        };
        let sync_samples = match find(stbl, b"stss") {
            Some(stss) => Some(rows(stss, 4)?),
            None => None,
        };

        let mdhd = find(find(trak, b"mdia")?, b"mdhd")?;
        Some(Self {
            trak,
            id: field_after_dates(find(trak, b"tkhd")?)?,
            content,
            timescale: field_after_dates(mdhd).filter(|timescale| *timescale > 0)?,
            shift: 0,
            shown: 0..i64::MAX,
            constant_size,
            sizes: if constant_size == 0 { rows(stsz, 8)? } else { &[] },
            durations: rows(find(stbl, b"stts")?, 4)?,
            composition_offsets: find(stbl, b"ctts").map_or(Some(&[][..]), |ctts| rows(ctts, 4))?,
            sync_samples,
            chunk_sizes: rows(find(stbl, b"stsc")?, 4)?,
            chunk_offsets,
        })
    }

    /// Takes a list of one edit, with or without an empty one before it.
    fn apply_edits(&mut self, elst: &[u8], movie_timescale: u32) -> Result<(), Uncuttable> {
        let edits = Edit::list(elst).ok_or(DAMAGED)?;
        let (delay, edit) = match edits[..] {
            [] => return Ok(()),
            [edit] => (0, edit),
            [Edit { start: None, duration, .. }, edit] => (duration, edit),
            _ => return Err("it was edited before, and has several edits"),
        };
        let Edit { start: Some(start), rate: ONE, duration } = edit else {
            return Err("it has an edit that pauses or changes the speed");
        };

        // The movie's ticks are often coarser, and the track must not end before its last sample.
        let in_ticks = |movie_ticks: u64| {
            let ticks = u128::from(movie_ticks) * u128::from(self.timescale);
            i64::try_from(ticks.div_ceil(movie_timescale.into())).map_err(|_| DAMAGED)
        };
        let delay = in_ticks(delay)?;
        let length = if duration == 0 { i64::MAX } else { in_ticks(duration)? };
        self.shift = delay - i64::try_from(start).map_err(|_| DAMAGED)?;
        self.shown = delay..delay.saturating_add(length);
        Ok(())
    }

    /// Lets the track be shown so many ticks earlier.
    pub(super) fn shift_earlier(&mut self, ticks: i64) {
        self.shift = self.shift.saturating_sub(ticks);
        self.shown =
            (self.shown.start.saturating_sub(ticks)).max(0)..self.shown.end.saturating_sub(ticks);
    }

    /// Walks the samples in decoding order. It ends early if the tables disagree.
    pub(super) fn runs(&self) -> SampleRuns<'a> {
        SampleRuns {
            track: self.clone(),
            durations: RunCursor::new(self.durations),
            composition_offsets: RunCursor::new(self.composition_offsets),
            sample: 0,
            next_chunk: 0,
            left_in_chunk: 0,
            offset: 0,
            decoded_at: 0,
        }
    }

    /// How many samples the table of durations lists.
    pub(super) fn sample_count(&self) -> u64 {
        self.durations.iter().map(|row| u64::from(numbers(row)[0])).sum()
    }
}

/// An entry of an edit list. The duration is in ticks of the movie, and the start in those of the track.
#[derive(Clone, Copy, Debug)]
struct Edit {
    duration: u64,
    /// `None` for an edit that shows nothing.
    start: Option<u64>,
    rate: u32,
}

impl Edit {
    fn list(elst: &[u8]) -> Option<Vec<Self>> {
        let short = |[duration, start, rate]: [u32; 3]| Self {
            duration: duration.into(),
            start: (start != EMPTY_EDIT).then_some(start.into()),
            rate,
        };
        let wide = |[d0, d1, s0, s1, rate]: [u32; 5]| Self {
            duration: long([d0, d1]),
            start: (s0 != EMPTY_EDIT).then_some(long([s0, s1])),
            rate,
        };

        Some(if *elst.first()? == 1 {
            rows(elst, 4)?.iter().map(numbers).map(wide).collect()
        } else {
            rows(elst, 4)?.iter().map(numbers).map(short).collect()
        })
    }
}

/// Goes through a table of counts and values.
#[derive(Debug)]
struct RunCursor<'a> {
    rows: slice::Iter<'a, Row<2>>,
    left: u32,
    value: u32,
}

impl<'a> RunCursor<'a> {
    fn new(rows: &'a [Row<2>]) -> Self {
        Self { rows: rows.iter(), left: 0, value: 0 }
    }

    /// Returns how many samples from here on have the same value, and that value.
    fn current(&mut self) -> Option<(u32, u32)> {
        while self.left == 0 {
            [self.left, self.value] = numbers(self.rows.next()?);
        }
        Some((self.left, self.value))
    }

    fn advance(&mut self, samples: u32) {
        self.left = self.left.saturating_sub(samples);
    }
}

/// The iterator of [`SourceTrack::runs`].
#[derive(Debug)]
pub(super) struct SampleRuns<'a> {
    track: SourceTrack<'a>,
    durations: RunCursor<'a>,
    composition_offsets: RunCursor<'a>,
    /// The index of the next sample.
    sample: u32,
    next_chunk: usize,
    left_in_chunk: u32,
    offset: u64,
    decoded_at: u64,
}

impl SampleRuns<'_> {
    /// Goes on to a chunk that has samples left.
    fn enter_chunk(&mut self) -> Option<()> {
        while self.left_in_chunk == 0 {
            self.offset = self.track.chunk_offsets.get(self.next_chunk)?;
            self.next_chunk += 1;

            // A row holds from its chunk up to that of the next row. Chunks are numbered from 1.
            let rows = self.track.chunk_sizes;
            let begun = rows.partition_point(|row| numbers(row)[0] as usize <= self.next_chunk);
            self.left_in_chunk = numbers(rows[..begun].last()?)[1];
        }
        Some(())
    }
}

impl Iterator for SampleRuns<'_> {
    type Item = SampleRun;

    fn next(&mut self) -> Option<SampleRun> {
        let (same_duration, duration) = self.durations.current()?;
        let (same_offset, composition_offset) =
            self.composition_offsets.current().unwrap_or((u32::MAX, 0));
        self.enter_chunk()?;

        let track = &self.track;
        let (count, bytes_each) = match track.constant_size {
            0 => (1, numbers(track.sizes.get(self.sample as usize)?)[0]),
            size if track.content == Content::Audio => {
                (self.left_in_chunk.min(same_duration).min(same_offset), size)
            }
            size => (1, size),
        };
        let number = self.sample.checked_add(1)?;
        let is_listed = |rows: &[Row<1>]| rows.binary_search(&[number.to_be_bytes()]).is_ok();
        let shown_at = i64::try_from(self.decoded_at)
            .ok()?
            .checked_add(composition_offset.cast_signed().into())?
            .checked_add(track.shift)?;
        let run = SampleRun {
            offset: self.offset,
            count,
            bytes_each,
            decoded_at: self.decoded_at,
            duration,
            shown_at,
            is_sync: track.sync_samples.is_none_or(is_listed),
        };

        self.sample = self.sample.checked_add(count)?;
        self.offset = self.offset.checked_add(run.bytes())?;
        self.decoded_at = self.decoded_at.checked_add(u64::from(count) * u64::from(duration))?;
        self.left_in_chunk -= count;
        self.durations.advance(count);
        self.composition_offsets.advance(count);
        Some(run)
    }
}

/// Returns the rows of a table whose count is at this offset.
fn rows<const WORDS: usize>(table: &[u8], count_at: usize) -> Option<&[Row<WORDS>]> {
    let count = u32_at(table, count_at)? as usize;
    let (words, _) = table.get(count_at + 4..)?.as_chunks::<4>();
    words.as_chunks().0.get(..count)
}

fn numbers<const WORDS: usize>(row: &Row<WORDS>) -> [u32; WORDS] {
    row.map(u32::from_be_bytes)
}

fn long([high, low]: [u32; 2]) -> u64 {
    u64::from(high) << 32 | u64::from(low)
}

/// Whether this is a reference movie, whose samples are elsewhere.
fn refers_to_other_files(minf: &[u8]) -> bool {
    const IS_SELF_CONTAINED: u32 = 1;

    let dref = [b"dinf", b"dref"].into_iter().try_fold(minf, find);
    let mut entries = boxes(dref.and_then(|dref| dref.get(8..)).unwrap_or_default());
    entries.any(|(_, entry)| u32_at(entry, 0).is_some_and(|flags| flags & IS_SELF_CONTAINED == 0))
}

/// QuickTime may give every sample of audio the size 1. Returns the true size of one sample of all
/// channels from the sound description, unless the audio is compressed in packets.
fn bytes_of_pcm_frame(codec: [u8; 4], entry: &[u8]) -> Option<u32> {
    let [version, _, channels_and_bits] = words_at(entry, 8)?;
    let (samples_in_packet, bytes) = match version >> 16 {
        0 if matches!(&codec, b"twos" | b"sowt" | b"raw " | b"NONE") => {
            let bits = channels_and_bits & 0xffff;
            (1, (channels_and_bits >> 16) * (bits / 8))
        }
        0 => return None,
        1 => words_at(entry, 28).map(|[samples, _, bytes]| (samples, bytes))?,
        _ => words_at(entry, 56).map(|[bytes, samples]| (samples, bytes))?,
    };
    (samples_in_packet == 1 && bytes > 0).then_some(bytes)
}
