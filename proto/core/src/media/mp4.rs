//! Reads a fragmented MP4 stream (ISO/IEC 14496-12) as ffmpeg writes it to a pipe: the init
//! segment, then fragments with their time and whether they start on a keyframe.
//!
//! Invariants:
//! - The init segment and the fragments together are the bytes of the stream, without its `mfra`,
//!   `sidx` and `free` boxes.
//! - At most one fragment is buffered, and it is at most [`FRAGMENT_BYTES_MAX`] long.

use std::ops::Range;

use bytes::{Bytes, BytesMut};

use crate::{
    limit::INIT_BYTES_MAX,
    media::{
        boxes::{BoxHeader, boxes, find, find_in_visual_entry, u32_at, words_at},
        index::FragmentStart,
    },
};

/// The longest fragment that is accepted: 2 s at 256 Mbit/s.
pub const FRAGMENT_BYTES_MAX: usize = 64 << 20;

/// Why a stream is not valid fragmented MP4.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Mp4Error {
    #[error("{0} box too long: {1} bytes")]
    TooLong(String, u64),
    #[error("broken {0} box")]
    Broken(&'static str),
    #[error("the stream ends inside a box")]
    Truncated,
    #[error("a fragment or init segment exceeds {0} bytes")]
    Unending(usize),
}

/// What a [`Splitter`] returns: the init segment or one fragment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Mp4Piece {
    /// `ftyp` and `moov`.
    Init(Bytes),
    Fragment(Fragment),
}

/// One `moof` with its `mdat`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fragment {
    pub bytes: Bytes,
    /// When its earliest frame is shown.
    pub start_us: u64,
    /// When its latest frame ends, if no fragment follows.
    pub end_us: u64,
    /// The sum of its decode durations.
    pub duration_us: u64,
    pub start: FragmentStart,
    /// How much of the fragment's start an edit list hides. Players of fragmented files show it
    /// anyway.
    pub hidden_us: u64,
    /// The duration of its first frame.
    pub frame_us: u64,
}

/// One picture, or one frame of audio.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sample {
    /// When it is shown, in ticks of the track.
    pub time: i64,
    /// Whether it is the first of a fragment that starts with [`FragmentStart::Key`].
    pub is_key: bool,
    pub data: Bytes,
}

impl Fragment {
    /// Returns the fragment's samples in decoding order. `None` unless they follow each other in its `mdat`.
    #[must_use]
    pub fn samples(&self, header: &Header) -> Option<Vec<Sample>> {
        Some(self.decoded_samples(header)?.into_iter().map(|(_, sample)| sample).collect())
    }

    /// Like [`Self::samples`], but pairs each sample with its range of decode time in ticks. The edit list is not applied to these
    /// ranges.
    #[must_use]
    pub fn decoded_samples(&self, header: &Header) -> Option<Vec<(Range<u64>, Sample)>> {
        let traf = find(find(&self.bytes, b"moof")?, b"traf")?;
        let defaults = header.defaults.in_fragment(find(traf, b"tfhd")?);
        let mut decoded_at = decode_time(traf)?;
        let mut data = find(&self.bytes, b"mdat")?;

        let mut samples = Vec::new();
        for (_, trun) in boxes(traf).filter(|(kind, _)| kind == b"trun") {
            for entry in RunTable::read(trun)?.entries(&defaults) {
                // Without empty samples, their number is limited by the size of the fragment.
                let bytes = data.split_off(..entry.size as usize).filter(|it| !it.is_empty())?;
                let sample = Sample {
                    time: header
                        .shift
                        .checked_add_unsigned(decoded_at)?
                        .checked_add(entry.offset)?,
                    is_key: samples.is_empty() && self.start == FragmentStart::Key,
                    data: self.bytes.slice_ref(bytes),
                };

                let next_at = decoded_at.checked_add(entry.duration.into())?;
                samples.push((decoded_at..next_at, sample));
                decoded_at = next_at;
            }
        }
        Some(samples)
    }
}

/// Splits a stream into its init segment and its fragments.
#[derive(Debug, Default)]
pub struct Splitter {
    pending: BytesMut,
    /// The complete boxes of the init segment or fragment that is being read.
    collected: BytesMut,
    header: Option<Header>,
    moof: Option<Moof>,
}

impl Splitter {
    /// Adds bytes of the stream. Returns the init segment and the fragments that they complete.
    ///
    /// # Errors
    /// When the stream is not a fragmented MP4 with one track.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Vec<Mp4Piece>, Mp4Error> {
        self.pending.extend_from_slice(bytes);
        let mut completed = Vec::new();
        while let Some(whole) = self.next_box()? {
            completed.extend(self.take(&whole)?);
        }
        Ok(completed)
    }

    /// Checks that the stream may end here.
    ///
    /// # Errors
    /// When it ended inside a box, or between a `moof` and its `mdat`.
    pub fn finish(self) -> Result<(), Mp4Error> {
        if self.pending.is_empty() && self.moof.is_none() {
            Ok(())
        } else {
            Err(Mp4Error::Truncated)
        }
    }

    /// Bytes that were pushed and not returned yet.
    pub fn buffered_bytes(&self) -> usize {
        self.pending.len() + self.collected.len()
    }

    /// The next complete box.
    fn next_box(&mut self) -> Result<Option<Mp4Box>, Mp4Error> {
        let Some(BoxHeader { kind, header_bytes, length }) = BoxHeader::parse(&self.pending) else {
            return Ok(None);
        };

        let length_max = if &kind == b"moov" { INIT_BYTES_MAX } else { FRAGMENT_BYTES_MAX };
        let fits = usize::try_from(length)
            .ok()
            .filter(|length| (header_bytes..=length_max).contains(length));
        let Some(length) = fits else {
            return Err(Mp4Error::TooLong(String::from_utf8_lossy(&kind).into_owned(), length));
        };

        if self.pending.len() < length {
            return Ok(None);
        }
        Ok(Some(Mp4Box { kind, header_bytes, bytes: self.pending.split_to(length).freeze() }))
    }

    /// Adds a box. A `moov` completes the init segment, and an `mdat` a fragment.
    fn take(&mut self, whole: &Mp4Box) -> Result<Option<Mp4Piece>, Mp4Error> {
        let body = &whole.bytes[whole.header_bytes..];
        match &whole.kind {
            b"ftyp" => self.collect(whole)?,
            b"moov" => {
                self.header = Some(Header::read(body)?);
                self.collect(whole)?;
                return Ok(Some(Mp4Piece::Init(self.collected.split().freeze())));
            }
            b"moof" => {
                let header = self.header.as_ref().ok_or(Mp4Error::Broken("moof before moov"))?;
                self.moof = Some(Moof::read(body, header)?);
                self.collect(whole)?;
            }
            b"mdat" => {
                let moof = self.moof.take().ok_or(Mp4Error::Broken("mdat without moof"))?;
                self.collect(whole)?;
                let bytes = self.collected.split().freeze();

                let Moof { start_us, end_us, duration_us, keyframe, hidden_us, frame_us } = moof;
                let start = match self.header.as_ref().and_then(|header| header.nal_format) {
                    _ if !keyframe => FragmentStart::Dependent,
                    Some(format) if !format.starts_with_idr(body) => FragmentStart::RecoveryPoint,
                    _ => FragmentStart::Key,
                };
                let fragment =
                    Fragment { bytes, start_us, end_us, duration_us, start, hidden_us, frame_us };
                return Ok(Some(Mp4Piece::Fragment(fragment)));
            }
            _ => {}
        }
        Ok(None)
    }

    /// Keeps a box for the init segment or fragment that is being read. The sum is limited too,
    /// because a stream may repeat `ftyp` or `moof` and never complete anything.
    fn collect(&mut self, whole: &Mp4Box) -> Result<(), Mp4Error> {
        if self.collected.len() + whole.bytes.len() > FRAGMENT_BYTES_MAX {
            return Err(Mp4Error::Unending(FRAGMENT_BYTES_MAX));
        }
        self.collected.extend_from_slice(&whole.bytes);
        Ok(())
    }
}

#[derive(Debug)]
struct Mp4Box {
    kind: [u8; 4],
    header_bytes: usize,
    bytes: Bytes,
}

/// What `moov` says about the times of fragments.
#[derive(Debug, PartialEq, Eq)]
pub struct Header {
    pub timescale: u32,
    defaults: Defaults,
    /// What the edit list adds to every decode time, in ticks of the track.
    pub shift: i64,
    /// The media time of the first visible frame, in ticks of the track.
    shown_from: i64,
    nal_format: Option<NalFormat>,
}

/// H.264 and HEVC, whose sync samples may be recovery points. A sample is a list of units, each
/// behind its length.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct NalFormat {
    is_hevc: bool,
    length_bytes: usize,
}

impl NalFormat {
    fn read(trak: &[u8]) -> Option<Self> {
        // The two lowest bits of one byte of the codec's box are the size of a length, less one.
        let format = |kind, at: usize, is_hevc| {
            Some(Self {
                is_hevc,
                length_bytes: usize::from(find_in_visual_entry(trak, kind)?.get(at)? & 3) + 1,
            })
        };
        format(b"avcC", 4, false).or_else(|| format(b"hvcC", 21, true))
    }

    /// Whether the first slice belongs to an IDR picture.
    fn starts_with_idr(self, mut samples: &[u8]) -> bool {
        while let Some((length, rest @ [header, ..])) = samples.split_at_checked(self.length_bytes)
        {
            let unit_type = if self.is_hevc { (header >> 1) & 0x3f } else { header & 0x1f };
            // The first arm has the types of IDR slices, the second those of all other slices.
            match (self.is_hevc, unit_type) {
                (false, 5) | (true, 19 | 20) => return true,
                (false, 1..=4) | (true, 0..=31) => return false,
                _ => samples = rest.get(be_u32(length) as usize..).unwrap_or_default(),
            }
        }
        false
    }
}

impl Header {
    /// Reads an init segment; none if it has no valid `moov`.
    pub fn of_init(init: &[u8]) -> Option<Self> {
        Self::read(find(init, b"moov")?).ok()
    }

    fn read(moov: &[u8]) -> Result<Self, Mp4Error> {
        let broken = Mp4Error::Broken("moov");
        let trak = find(moov, b"trak").ok_or(broken.clone())?;
        let mdia = find(trak, b"mdia").ok_or(broken.clone())?;
        let timescale =
            find(mdia, b"mdhd").and_then(timescale_of).filter(|ticks| *ticks > 0).ok_or(broken)?;

        let movie_timescale = find(moov, b"mvhd").and_then(timescale_of).unwrap_or(1000).max(1);
        let edits = find(trak, b"edts").and_then(|edts| find(edts, b"elst"));
        let trex = find(moov, b"mvex").and_then(|mvex| find(mvex, b"trex"));
        let (shift, shown_from) =
            edits.map_or((0, 0), |elst| edits_of(elst, timescale, movie_timescale));

        Ok(Self {
            timescale,
            defaults: Defaults::of_track(trex.unwrap_or_default()),
            shift,
            shown_from,
            nal_format: NalFormat::read(trak),
        })
    }
}

/// The ticks per second in an `mdhd` or `mvhd`.
fn timescale_of(full_box: &[u8]) -> Option<u32> {
    u32_at(full_box, if full_box.first() == Some(&1) { 20 } else { 12 })
}

/// What an edit list adds to decode times, and the media time of the first visible frame: an empty
/// edit delays the track, and the media time of the first other edit skips its start.
fn edits_of(elst: &[u8], timescale: u32, movie_timescale: u32) -> (i64, i64) {
    let wide = elst.first() == Some(&1);
    let entry_bytes = if wide { 20 } else { 12 };
    let entries = elst.get(8..).unwrap_or_default().chunks_exact(entry_bytes);

    let mut shift = 0i64;
    for entry in entries.take(4) {
        let (duration, media_time) = if wide {
            (be_u64(&entry[..8]), be_u64(&entry[8..16]).cast_signed())
        } else {
            (be_u32(&entry[..4]).into(), i64::from(be_u32(&entry[4..8]).cast_signed()))
        };
        // A media time of -1 marks an empty edit.
        if media_time != -1 {
            return (shift.saturating_sub(media_time), media_time);
        }
        let delay = u128::from(duration) * u128::from(timescale) / u128::from(movie_timescale);
        shift = shift.saturating_add(i64::try_from(delay).unwrap_or(0));
    }
    (shift, 0)
}

/// What a `moof` says about its fragment. The fields are as in [`Fragment`].
#[derive(Debug)]
struct Moof {
    start_us: u64,
    end_us: u64,
    duration_us: u64,
    keyframe: bool,
    hidden_us: u64,
    frame_us: u64,
}

impl Moof {
    fn read(moof: &[u8], header: &Header) -> Result<Self, Mp4Error> {
        let traf = find(moof, b"traf").ok_or(Mp4Error::Broken("moof"))?;
        let defaults =
            header.defaults.in_fragment(find(traf, b"tfhd").ok_or(Mp4Error::Broken("tfhd"))?);
        let start = decode_time(traf).ok_or(Mp4Error::Broken("tfdt"))?;

        let mut duration = 0u64;
        let mut end = 0;
        let mut first: Option<FirstSample> = None;
        for (_, trun) in boxes(traf).filter(|(kind, _)| kind == b"trun") {
            let run = Run::read(trun, &defaults).ok_or(Mp4Error::Broken("trun"))?;
            end = run.end.saturating_add_unsigned(duration).max(end);
            duration = duration.saturating_add(run.duration);
            first = first.or(run.first);
        }

        let earliest =
            first.as_ref().map_or(0, |first| first.earliest).saturating_add_unsigned(start);
        let hidden = u64::try_from(header.shown_from.saturating_sub(earliest)).unwrap_or(0);
        let us = |ticks: u64| {
            u64::try_from(u128::from(ticks) * 1_000_000 / u128::from(header.timescale)).ok()
        };
        let shown_us = |ticks: i64| {
            us(ticks.saturating_add(header.shift).max(0).cast_unsigned())
                .ok_or(Mp4Error::Broken("tfdt"))
        };
        Ok(Self {
            start_us: shown_us(earliest)?,
            end_us: shown_us(end.saturating_add_unsigned(start))?,
            duration_us: us(duration).ok_or(Mp4Error::Broken("trun"))?,
            keyframe: first.as_ref().is_some_and(|first| first.flags & SAMPLE_IS_NON_SYNC == 0),
            hidden_us: us(hidden).unwrap_or(u64::MAX),
            frame_us: first.and_then(|first| us(first.duration.into())).unwrap_or(0),
        })
    }
}

/// Returns where the samples of a `traf` are in its file, or `None` if the box is damaged. Samples whose sizes are not listed
/// share one range.
///
/// `previous_end` is where the samples of the preceding `traf` end. For the first `traf` of a `moof`, it is `moof_start`.
#[must_use]
pub fn fragment_sample_ranges(
    traf: &[u8],
    trex: &[u8],
    moof_start: u64,
    previous_end: u64,
) -> Option<Vec<Range<u64>>> {
    let tfhd = find(traf, b"tfhd")?;
    let defaults = Defaults::of_track(trex).in_fragment(tfhd);
    let base = match u32_at(tfhd, 0)? {
        flags if flags & TFHD_BASE_DATA_OFFSET != 0 => be_u64(tfhd.get(8..16)?),
        flags if flags & TFHD_BASE_IS_MOOF != 0 => moof_start,
        _ => previous_end,
    };

    let mut ranges = Vec::new();
    let mut at = base;
    for (_, trun) in boxes(traf).filter(|(kind, _)| kind == b"trun") {
        let table = RunTable::read(trun)?;
        if let Some(offset) = table.data_offset {
            at = base.checked_add_signed(offset.into())?;
        }

        let sizes = if table.rows.is_empty() {
            vec![u64::from(table.samples) * u64::from(defaults.size)]
        } else {
            table.entries(&defaults).map(|entry| entry.size.into()).collect()
        };
        for size in sizes {
            ranges.push(at..at.checked_add(size)?);
            at += size;
        }
    }
    Some(ranges)
}

/// When the first sample of a fragment is decoded.
fn decode_time(traf: &[u8]) -> Option<u64> {
    let tfdt = find(traf, b"tfdt")?;
    if tfdt.first() == Some(&1) {
        tfdt.get(4..12).map(be_u64)
    } else {
        u32_at(tfdt, 4).map(u64::from)
    }
}

/// A bit in the flags of a sample.
const SAMPLE_IS_NON_SYNC: u32 = 0x1_0000;

// The flags of a `tfhd` that say which fields it has, in the order of those fields.
const TFHD_BASE_DATA_OFFSET: u32 = 0x1;
const TFHD_DESCRIPTION_INDEX: u32 = 0x2;
const TFHD_DURATION: u32 = 0x8;
const TFHD_SIZE: u32 = 0x10;
const TFHD_FLAGS: u32 = 0x20;
/// The data offsets of a fragment count from the start of its `moof`.
const TFHD_BASE_IS_MOOF: u32 = 0x2_0000;

// The same for a `trun`. The last four fields are repeated for each sample.
const TRUN_DATA_OFFSET: u32 = 0x1;
const TRUN_FIRST_SAMPLE_FLAGS: u32 = 0x4;
const TRUN_DURATION: u32 = 0x100;
const TRUN_SIZE: u32 = 0x200;
const TRUN_FLAGS: u32 = 0x400;
const TRUN_TIME_OFFSET: u32 = 0x800;

/// Values for samples that their run does not list.
#[derive(Debug, PartialEq, Eq)]
struct Defaults {
    duration: u32,
    size: u32,
    flags: u32,
}

impl Defaults {
    fn of_track(trex: &[u8]) -> Self {
        let [duration, size, flags] = words_at(trex, 12).unwrap_or_default();
        Self { duration, size, flags }
    }

    /// Returns these defaults with those that the header of a fragment overrides.
    fn in_fragment(&self, tfhd: &[u8]) -> Self {
        let present = u32_at(tfhd, 0).unwrap_or(0);
        let mut at = 8;
        let mut next_field = |bit: u32, bytes: usize| {
            if present & bit == 0 {
                return None;
            }
            let value = u32_at(tfhd, at);
            at += bytes;
            value
        };

        // Fields that are not needed are read to skip them.
        next_field(TFHD_BASE_DATA_OFFSET, 8);
        next_field(TFHD_DESCRIPTION_INDEX, 4);
        let duration = next_field(TFHD_DURATION, 4).unwrap_or(self.duration);
        let size = next_field(TFHD_SIZE, 4).unwrap_or(self.size);
        let flags = next_field(TFHD_FLAGS, 4).unwrap_or(self.flags);
        Self { duration, size, flags }
    }
}

/// The samples of one `trun`, with times in ticks of the track.
#[derive(Debug)]
struct Run {
    duration: u64,
    /// The latest presentation time, with the duration of the last sample.
    end: i64,
    /// `None` if the run has no samples.
    first: Option<FirstSample>,
}

/// The run's first sample in decoding order, and the first presentation time, counted from the
/// run's start.
#[derive(Debug)]
struct FirstSample {
    flags: u32,
    duration: u32,
    earliest: i64,
}

impl Run {
    fn read(trun: &[u8], defaults: &Defaults) -> Option<Self> {
        let table = RunTable::read(trun)?;
        let mut first = table.entries(defaults).next().map(|entry| FirstSample {
            flags: table.first_flags.unwrap_or(entry.flags),
            duration: entry.duration,
            earliest: entry.offset,
        });

        // A table without rows can name any number of samples, so they are not gone through.
        if table.rows.is_empty() {
            let duration = u64::from(table.samples) * u64::from(defaults.duration);
            return Some(Self { duration, end: i64::try_from(duration).ok()?, first });
        }

        let mut duration = 0;
        let mut latest = 0;
        let mut end = 0;
        for entry in table.entries(defaults) {
            let shown = entry.offset.checked_add_unsigned(duration)?;
            if let Some(first) = &mut first {
                first.earliest = first.earliest.min(shown);
            }
            duration += u64::from(entry.duration);
            latest = shown.max(latest);
            end = latest.saturating_add(entry.duration.into());
        }
        Some(Self { duration, end, first })
    }
}

/// The content of a `trun`.
struct RunTable<'a> {
    /// Which fields it has.
    present: u32,
    samples: u32,
    data_offset: Option<i32>,
    first_flags: Option<u32>,
    rows: &'a [u8],
}

struct RunEntry {
    duration: u32,
    size: u32,
    flags: u32,
    /// How much later the sample is shown than it is decoded.
    offset: i64,
}

impl<'a> RunTable<'a> {
    fn read(trun: &'a [u8]) -> Option<Self> {
        let present = u32_at(trun, 0)?;
        let samples = u32_at(trun, 4)?;

        let mut at = 8;
        let mut data_offset = None;
        if present & TRUN_DATA_OFFSET != 0 {
            data_offset = u32_at(trun, at).map(u32::cast_signed);
            at += 4;
        }
        let mut first_flags = None;
        if present & TRUN_FIRST_SAMPLE_FLAGS != 0 {
            first_flags = u32_at(trun, at);
            at += 4;
        }

        let columns = present & (TRUN_DURATION | TRUN_SIZE | TRUN_FLAGS | TRUN_TIME_OFFSET);
        let row_bytes = 4 * columns.count_ones() as usize;
        let rows = trun.get(at..)?.get(..row_bytes.checked_mul(samples as usize)?)?;
        Some(Self { present, samples, data_offset, first_flags, rows })
    }

    fn entries(&self, defaults: &Defaults) -> impl Iterator<Item = RunEntry> {
        let (cells, _) = self.rows.as_chunks();
        let mut cells = cells.iter().copied().map(u32::from_be_bytes);
        let mut next =
            move |column: u32| if self.present & column == 0 { None } else { cells.next() };

        (0..self.samples).map(move |_| RunEntry {
            duration: next(TRUN_DURATION).unwrap_or(defaults.duration),
            size: next(TRUN_SIZE).unwrap_or(defaults.size),
            flags: next(TRUN_FLAGS).unwrap_or(defaults.flags),
            // It is signed since version 1 of the box. Those of version 0 are small.
            offset: next(TRUN_TIME_OFFSET).unwrap_or(0).cast_signed().into(),
        })
    }
}

fn be_u32(bytes: &[u8]) -> u32 {
    bytes.iter().take(4).fold(0, |value, byte| value << 8 | u32::from(*byte))
}

fn be_u64(bytes: &[u8]) -> u64 {
    bytes.iter().take(8).fold(0, |value, byte| value << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::media::sample_mp4::boxed;

    /// Delayed by half a second, with 40 ms skipped.
    fn init() -> Vec<u8> {
        crate::media::sample_mp4::init(50, 40)
    }

    fn fragment(start_ms: u32, keyframe: bool) -> Vec<u8> {
        crate::media::sample_mp4::fragment(start_ms, 20, keyframe, &[9; 14])
    }

    #[test]
    fn pieces_do_not_depend_on_read_sizes() {
        let stream = [
            init(),
            fragment(0, true),
            boxed(b"sidx", b""),
            fragment(40, false),
            boxed(b"mfra", b"xx"),
        ]
        .concat();
        for step in [1, 7, 4096] {
            let mut splitter = Splitter::default();
            let pieces: Vec<_> = stream
                .chunks(step)
                .flat_map(|bytes| splitter.push(bytes).expect("sound"))
                .collect();
            let want = |start_us, keyframe, start| {
                let bytes = fragment(start, keyframe).into();
                let hidden_us = if start == 0 { 40_000 } else { 0 };
                Mp4Piece::Fragment(Fragment {
                    bytes,
                    start_us,
                    end_us: start_us + 40_000,
                    duration_us: 40_000,
                    start: if keyframe { FragmentStart::Key } else { FragmentStart::Dependent },
                    hidden_us,
                    frame_us: 20_000,
                })
            };
            assert_eq!(
                pieces,
                [Mp4Piece::Init(init().into()), want(460_000, true, 0), want(500_000, false, 40)]
            );
            assert_eq!(splitter.finish(), Ok(()));
        }
    }

    #[test]
    fn an_unfinished_or_oversized_box_is_an_error() {
        let mut splitter = Splitter::default();
        splitter.push(&init()[..20]).expect("no box is complete yet");
        assert_eq!(splitter.finish(), Err(Mp4Error::Truncated));
        let huge = [&[0, 0, 0, 1][..], b"mdat", &u64::MAX.to_be_bytes()].concat();
        assert!(matches!(Splitter::default().push(&huge), Err(Mp4Error::TooLong(..))));
        assert!(matches!(
            Splitter::default().push(&[0, 0, 0, 3, b'm', b'd', b'a', b't']),
            Err(Mp4Error::TooLong(..))
        ));
    }

    #[test]
    fn repeated_boxes_without_mdat_are_limited() {
        let fragment = fragment(0, true);
        let moof_bytes = be_u32(&fragment[..4]) as usize;
        let moof = fragment[..moof_bytes].to_vec();

        for repeated in [boxed(b"ftyp", &[0; 1_000]), moof] {
            let mut splitter = Splitter::default();
            splitter.push(&init()).expect("a valid init segment");
            for _ in 0..FRAGMENT_BYTES_MAX / repeated.len() {
                splitter.push(&repeated).expect("below the limit");
            }

            assert_eq!(splitter.push(&repeated), Err(Mp4Error::Unending(FRAGMENT_BYTES_MAX)));
            assert!(splitter.buffered_bytes() <= FRAGMENT_BYTES_MAX);
        }
    }

    proptest! {
        #[test]
        fn corrupt_streams_never_panic(at in 0usize..400, noise in proptest::collection::vec(any::<u8>(), 1..64)) {
            let mut stream = [init(), fragment(0, true), fragment(40, false)].concat();
            let at = at.min(stream.len() - 1);
            let end = (at + noise.len()).min(stream.len());
            stream[at..end].copy_from_slice(&noise[..end - at]);

            let header = Header::of_init(&init()).expect("it is valid");
            for piece in Splitter::default().push(&stream).unwrap_or_default() {
                if let Mp4Piece::Fragment(fragment) = piece {
                    let _ = fragment.samples(&header);
                }
            }
        }
    }
}
