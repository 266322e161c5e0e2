//! Writes all of a clip's MP4 or QuickTime file (ISO/IEC 14496-12) that comes before its frames.
//!
//! No edit list hides anything: pictures that are reordered have negative offsets instead, and a track
//! that begins late has an empty edit.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    media::{
        boxes::{boxes, find, u32_at},
        kept_range::KeptRange,
        mp4::Header,
    },
};

use super::{
    origin::OriginTags,
    plan::ClipPlan,
    reader::{FrameRun, unknown_form},
};
use crate::frames::mp4::{
    FULL_VOLUME, IDENTITY_MATRIX, ONE, VERSION_1, boxed, table, to_ticks, to_us, word, words,
};

/// The list of frames is in memory. These are 26 hours at 60 pictures a second, with their audio.
pub(super) const FRAMES_MAX: usize = 10_000_000;
/// The times of the whole file are microseconds, which keeps the tracks in step.
const MOVIE_TIMESCALE: u32 = 1_000_000;
/// A box with a length of 64 bits has a longer header.
const LARGE_HEADER_BYTES: u64 = 16;

/// The kind of a file, by which readers interpret the descriptions of its audio.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Brand {
    Mp4,
    QuickTime,
}

impl Brand {
    #[must_use]
    pub fn extension(self) -> &'static str {
        match self {
            Self::Mp4 => "mp4",
            Self::QuickTime => "mov",
        }
    }

    fn ftyp(self) -> Vec<u8> {
        match self {
            Self::Mp4 => boxed(b"ftyp", &[b"isom", &[0; 4], b"isomiso4mp41"]),
            Self::QuickTime => boxed(b"ftyp", &[b"qt  ", &[0; 4], b"qt  "]),
        }
    }
}

/// What a track has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    Video,
    Audio,
    Timecode,
    /// Timed metadata of a camera.
    Data,
}

/// What a track of a clip takes over from its source.
#[derive(Clone, Debug)]
pub(super) struct TrackTemplate {
    /// The content of the source's `trak`.
    pub(super) trak: Bytes,
    pub(super) content: Content,
    pub(super) timescale: u32,
    pub(super) language: Option<String>,
    /// The id of a track of an original. Such a track keeps its id, its flags and its references to others.
    pub(super) original_id: Option<u32>,
}

impl TrackTemplate {
    fn of_stored(track: &Track) -> Option<Self> {
        Some(Self {
            trak: Bytes::copy_from_slice(find(find(&track.init, b"moov")?, b"trak")?),
            content: if track.kind == TrackKind::Video { Content::Video } else { Content::Audio },
            timescale: Header::of_init(&track.init)?.timescale,
            language: track.language.clone(),
            original_id: None,
        })
    }
}

/// Consecutive samples of one size and duration: one frame, or many samples of uncompressed audio. Times
/// are ticks of the uncut track, and are those of the first sample.
#[derive(Clone, Copy, Debug)]
pub(super) struct Samples {
    pub(super) count: u32,
    pub(super) bytes_each: u32,
    pub(super) decoded_at: u64,
    pub(super) duration: u64,
    pub(super) shown_at: u64,
    pub(super) is_sync: bool,
}

/// Where the frames of a clip are in its file, and when.
#[derive(Debug)]
pub struct Movie {
    brand: Brand,
    kept: KeptRange,
    tracks: Vec<MovieTrack>,
    /// The track of the samples that were added last. More of it continue their chunk.
    last_track: Option<usize>,
    frames: usize,
    data_bytes: u64,
    pub origin: OriginTags,
}

#[derive(Debug)]
struct MovieTrack {
    template: TrackTemplate,
    /// The timestamps of the track's first frame in decoding order.
    first: Option<FrameTimes>,
    /// The timestamps of the track's latest frame in decoding order.
    latest: Option<FrameTimes>,
    /// When the frame that is shown last ends.
    shown_until: u64,
    sample_count: u32,
    sizes: RunLengths,
    /// The durations of all frames but the latest, whose duration is known only when the next arrives.
    durations: RunLengths,
    offsets: RunLengths,
    /// The numbers of the frames at which decoding can begin, from 1.
    sync_frames: Vec<u32>,
    /// For each chunk, the bytes of all frames before it, and how many frames it has.
    chunks: Vec<(u64, u32)>,
}

#[derive(Clone, Copy, Debug)]
struct FrameTimes {
    decoded_at: u64,
    duration: u64,
    shown_at: u64,
}

/// Values, each with how often it is repeated.
#[derive(Clone, Debug, Default)]
struct RunLengths(Vec<[u32; 2]>);

impl RunLengths {
    fn push(&mut self, value: u32, repeats: u32) {
        match self.0.last_mut() {
            _ if repeats == 0 => {}
            Some([count, last]) if *last == value => *count = count.saturating_add(repeats),
            _ => self.0.push([repeats, value]),
        }
    }

    fn as_box(&self, kind: &[u8; 4], version: u32) -> Vec<u8> {
        boxed(kind, &[&words(&[version, word(self.0.len())]), &words(self.0.as_flattened())])
    }
}

impl Movie {
    /// A movie of stored tracks.
    pub fn new(plan: &ClipPlan) -> Result<Self, Failure> {
        let templates = plan.tracks.iter().map(|planned| TrackTemplate::of_stored(&planned.track));
        let templates = templates.collect::<Option<_>>().ok_or_else(unknown_form)?;
        Ok(Self::with_tracks(Brand::Mp4, plan.kept, templates))
    }

    pub(super) fn with_tracks(
        brand: Brand,
        kept: KeptRange,
        templates: Vec<TrackTemplate>,
    ) -> Self {
        Self {
            brand,
            kept,
            tracks: templates.into_iter().map(MovieTrack::new).collect(),
            last_track: None,
            frames: 0,
            data_bytes: 0,
            origin: OriginTags::default(),
        }
    }

    /// Lists the frames that come next in the file, as one chunk.
    pub fn add(&mut self, run: &FrameRun) -> Result<(), Failure> {
        self.end_chunk();
        for frame in &run.frames {
            let samples = Samples {
                count: 1,
                bytes_each: word(frame.data.len()),
                decoded_at: frame.decoded_at,
                duration: frame.duration,
                shown_at: frame.shown_at,
                is_sync: frame.is_sync,
            };
            self.add_samples(run.track, samples)?;
        }
        Ok(())
    }

    /// Lets the next samples begin a chunk.
    pub(super) fn end_chunk(&mut self) {
        self.last_track = None;
    }

    /// Lists the samples that come next in the file. `track` is the index of its template.
    pub(super) fn add_samples(&mut self, track: usize, samples: Samples) -> Result<(), Failure> {
        self.frames += 1;
        if self.frames > FRAMES_MAX {
            let what =
                format!("the clip exceeds the maximum of {FRAMES_MAX} video and audio frames");
            return Err(Failure::new(ErrorCode::Invalid, what).hint("choose a shorter range"));
        }

        let continues_chunk = self.last_track.replace(track) == Some(track);
        let track = &mut self.tracks[track];
        match track.chunks.last_mut() {
            Some((_, count)) if continues_chunk => *count = count.saturating_add(samples.count),
            _ => track.chunks.push((self.data_bytes, samples.count)),
        }
        track.add(samples);
        self.data_bytes += u64::from(samples.count) * u64::from(samples.bytes_each);
        Ok(())
    }

    /// The bytes of all frames.
    #[must_use]
    pub fn data_bytes(&self) -> u64 {
        self.data_bytes
    }

    /// Whether the file has the track with this index. One without a frame in the clip is left out.
    #[must_use]
    pub fn has_track(&self, track: usize) -> bool {
        self.tracks[track].sample_count > 0
    }

    fn written_tracks(&self) -> impl Iterator<Item = &MovieTrack> {
        self.tracks.iter().filter(|track| track.sample_count > 0)
    }

    /// All that comes before the frames. `mark` is any bytes that tell this file from an equal one.
    pub fn header(&self, mark: &[u8]) -> Result<Vec<u8>, Failure> {
        if self.frames == 0 {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "no frames between the start and the end",
            ));
        }
        let ftyp = self.brand.ftyp();
        let free = boxed(b"free", &[mark]);

        // The length of `moov` does not depend on where the frames begin.
        let moov_bytes = self.moov(0).ok_or_else(unknown_form)?.len();
        let data_at = (ftyp.len() + free.len() + moov_bytes) as u64 + LARGE_HEADER_BYTES;
        let moov = self.moov(data_at).ok_or_else(unknown_form)?;

        let mdat_bytes = (LARGE_HEADER_BYTES + self.data_bytes).to_be_bytes();
        Ok([&ftyp[..], &free, &moov, &words(&[1]), b"mdat", &mdat_bytes].concat())
    }

    fn moov(&self, data_at: u64) -> Option<Vec<u8>> {
        let id_of =
            |(number, track): (u32, &MovieTrack)| track.template.original_id.unwrap_or(number);
        let ids = Vec::from_iter((1..).zip(self.written_tracks()).map(id_of));
        let next_id = ids.iter().max()?.saturating_add(1);

        let mut traks = Vec::new();
        let mut has_audio = false;
        for (track, &id) in self.written_tracks().zip(&ids) {
            let is_audio = track.template.content == Content::Audio;
            let tkhd = track.tkhd(id, !(is_audio && has_audio), self.kept)?;
            traks.extend(track.trak(&tkhd, &ids, self.kept, data_at)?);
            has_audio |= is_audio;
        }

        let duration_us = self.written_tracks().map(|track| track.span_us(self.kept).end).max()?;
        let timing = timing(self.origin.creation_time, MOVIE_TIMESCALE, duration_us);
        let rest = [&[ONE, FULL_VOLUME, 0, 0][..], &IDENTITY_MATRIX, &[0; 6], &[next_id]].concat();
        Some(boxed(
            b"moov",
            &[&boxed(b"mvhd", &[&timing, &words(&rest)]), &traks, &self.origin.meta_box],
        ))
    }
}

impl MovieTrack {
    fn new(template: TrackTemplate) -> Self {
        Self {
            template,
            first: None,
            latest: None,
            shown_until: 0,
            sample_count: 0,
            sizes: RunLengths::default(),
            durations: RunLengths::default(),
            offsets: RunLengths::default(),
            sync_frames: Vec::new(),
            chunks: Vec::new(),
        }
    }

    fn add(&mut self, samples: Samples) {
        let Samples { count, decoded_at, duration, shown_at, .. } = samples;
        let times = FrameTimes { decoded_at, duration, shown_at };
        let first = *self.first.get_or_insert(times);

        let until_last = duration.saturating_mul((count - 1).into());
        let last = FrameTimes {
            decoded_at: decoded_at.saturating_add(until_last),
            duration,
            shown_at: shown_at.saturating_add(until_last),
        };

        // A frame lasts until the next one, so a gap in the track stays.
        if let Some(before) = self.latest.replace(last) {
            self.durations.push(word(decoded_at.saturating_sub(before.decoded_at)), 1);
        }
        self.durations.push(word(duration), count - 1);

        let delay = |it: FrameTimes| i128::from(it.shown_at) - i128::from(it.decoded_at);
        let offset = i32::try_from(delay(times) - delay(first)).unwrap_or(0);
        self.offsets.push(offset.cast_unsigned(), count);
        self.shown_until = self.shown_until.max(last.shown_at.saturating_add(duration));

        self.sizes.push(samples.bytes_each, count);
        self.sample_count = self.sample_count.saturating_add(count);
        if samples.is_sync && self.template.content == Content::Video {
            self.sync_frames.push(self.sample_count);
        }
    }

    /// Returns when the track begins and ends in the clip.
    fn span_us(&self, kept: KeptRange) -> std::ops::Range<u64> {
        let in_clip = |ticks| {
            to_us(ticks, self.template.timescale).min(kept.end_us).saturating_sub(kept.start_us)
        };
        in_clip(self.first.map_or(0, |first| first.shown_at))..in_clip(self.shown_until)
    }

    /// The source's `trak` says what the frames are. `ids` are those of all tracks of the file.
    fn trak(&self, tkhd: &[u8], ids: &[u32], kept: KeptRange, data_at: u64) -> Option<Vec<u8>> {
        let source = &self.template.trak;
        let mdia = find(source, b"mdia")?;
        let span_us = self.span_us(kept);

        let mut minf = Vec::new();
        for (kind, body) in boxes(find(mdia, b"minf")?) {
            minf.extend(match &kind {
                b"stbl" => self.stbl(find(body, b"stsd")?, kept, data_at)?,
                _ => boxed(&kind, &[body]),
            });
        }
        let length = to_ticks(span_us.end - span_us.start, self.template.timescale);
        let language = words(&[packed_language(self.template.language.as_deref()) << 16]);
        let mdhd = boxed(b"mdhd", &[&timing(0, self.template.timescale, length), &language]);
        let hdlr = boxed(b"hdlr", &[find(mdia, b"hdlr")?]);
        let mdia = boxed(b"mdia", &[&mdhd, &hdlr, &boxed(b"minf", &[&minf])]);

        // An original's apertures say which part of the picture is shown.
        let apertures = find(source, b"tapt").map(|tapt| boxed(b"tapt", &[tapt]));
        let references = find(source, b"tref").map(|tref| references_to(tref, ids));
        let kept_boxes = [apertures, references].map(Option::unwrap_or_default).concat();
        Some(boxed(b"trak", &[tkhd, &kept_boxes, &late_start(&span_us), &mdia]))
    }

    /// The source's `tkhd` says how the picture is turned.
    fn tkhd(&self, id: u32, is_default: bool, kept: KeptRange) -> Option<Vec<u8>> {
        const IS_IN_MOVIE: u32 = 2;
        const FLAGS_MASK: u32 = 0xff_ffff;
        /// The box ends alike in both its versions: with 8 bytes for layer, group and volume, and then the
        /// matrix, the width and the height.
        const END_BYTES: usize = 52;

        let source = find(&self.template.trak, b"tkhd")?;
        let (source_mixing, shape) = source.last_chunk::<END_BYTES>()?.split_at(8);

        // Stored audio tracks are alternatives in one group, of which players take the enabled one.
        let stored_flags = IS_IN_MOVIE | u32::from(is_default);
        let (flags, mixing) = match (self.template.original_id, self.template.content) {
            (Some(_), _) => (u32_at(source, 0)? & FLAGS_MASK, source_mixing.to_vec()),
            (None, Content::Audio) => (stored_flags, words(&[1, FULL_VOLUME])),
            (None, _) => (stored_flags, words(&[0, 0])),
        };

        let duration_us = self.span_us(kept).end;
        let head = match duration_v0(duration_us) {
            Some(duration_us) => words(&[flags, 0, 0, id, 0, duration_us]),
            None => words(
                &[&[VERSION_1 | flags, 0, 0, 0, 0, id, 0][..], &duration_v1(duration_us)].concat(),
            ),
        };
        Some(boxed(b"tkhd", &[&head, &[0; 8], &mixing, shape]))
    }

    fn stbl(&self, stsd: &[u8], kept: KeptRange, data_at: u64) -> Option<Vec<u8>> {
        // A still picture may last for hours, but not beyond the end.
        let latest = self.latest?;
        let left = to_ticks(kept.end_us, self.template.timescale).saturating_sub(latest.shown_at);
        let mut durations = self.durations.clone();
        durations.push(word(latest.duration.min(left).max(1)), 1);

        let mut tables = vec![boxed(b"stsd", &[stsd]), durations.as_box(b"stts", 0)];
        if self.offsets.0.len() > 1 {
            tables.push(self.offsets.as_box(b"ctts", VERSION_1));
        }
        if self.template.content == Content::Video {
            tables.push(counted(b"stss", &[0], self.sync_frames.len(), &words(&self.sync_frames)));
        }

        // A row of `stsc` holds for all chunks up to the next row.
        let mut rows: Vec<_> =
            (1..).zip(&self.chunks).map(|(no, (_, frames))| [no, *frames, 1]).collect();
        rows.dedup_by_key(|[_, frames, _]| *frames);
        let starts = self.chunks.iter().flat_map(|(before, _)| (data_at + before).to_be_bytes());
        tables.extend([
            counted(b"stsc", &[0], rows.len(), &words(rows.as_flattened())),
            self.stsz(),
            counted(b"co64", &[0], self.chunks.len(), &Vec::from_iter(starts)),
        ]);
        Some(boxed(b"stbl", &[&tables.concat()]))
    }

    /// Samples that all have one size are not listed, which uncompressed audio depends on.
    fn stsz(&self) -> Vec<u8> {
        if let [[count, size]] = self.sizes.0[..]
            && size > 0
        {
            return table(b"stsz", &[0, size, count]);
        }
        let sizes = self.sizes.0.iter().flat_map(|&[count, size]| (0..count).map(move |_| size));
        counted(b"stsz", &[0, 0], self.sample_count as usize, &words(&Vec::from_iter(sizes)))
    }
}

/// Returns a `tref` without the references to tracks that the file does not have, or nothing.
fn references_to(tref: &[u8], ids: &[u32]) -> Vec<u8> {
    let mut references = Vec::new();
    for (kind, targets) in boxes(tref) {
        let targets = targets.as_chunks().0.iter().copied().map(u32::from_be_bytes);
        let targets = Vec::from_iter(targets.filter(|id| ids.contains(id)));
        if !targets.is_empty() {
            references.extend(table(&kind, &targets));
        }
    }
    if references.is_empty() { references } else { boxed(b"tref", &[&references]) }
}

/// A box with some fields, the number of its rows, and those rows.
fn counted(kind: &[u8; 4], fields: &[u32], count: usize, rows: &[u8]) -> Vec<u8> {
    boxed(kind, &[&words(fields), &words(&[word(count)]), rows])
}

/// A duration as a box of version 0 has it, if it fits. Our remuxer reads only that version, and is faster than ffmpeg.
fn duration_v0(duration: u64) -> Option<u32> {
    i32::try_from(duration).ok().map(i32::cast_unsigned)
}

/// A duration as a box of version 1 has it.
fn duration_v1(duration: u64) -> [u32; 2] {
    [word(duration >> 32), word(duration & u64::from(u32::MAX))]
}

/// How `mvhd` and `mdhd` begin.
fn timing(created: u32, timescale: u32, duration: u64) -> Vec<u8> {
    match duration_v0(duration) {
        Some(duration) => words(&[0, created, created, timescale, duration]),
        None => words(
            &[&[VERSION_1, 0, created, 0, created, timescale][..], &duration_v1(duration)].concat(),
        ),
    }
}

/// The edit list that delays a track until its span begins. It is empty for one that begins at once.
fn late_start(span_us: &std::ops::Range<u64>) -> Vec<u8> {
    const NO_MEDIA: u32 = u32::MAX;

    if span_us.start == 0 {
        return Vec::new();
    }
    let length_us = span_us.end - span_us.start;
    let fields = match duration_v0(span_us.start).zip(duration_v0(length_us)) {
        Some((delay_us, length_us)) => vec![0, 2, delay_us, NO_MEDIA, ONE, length_us, 0, ONE],
        None => {
            let empty = [&duration_v1(span_us.start)[..], &[NO_MEDIA, NO_MEDIA, ONE]].concat();
            [&[VERSION_1, 2][..], &empty, &duration_v1(length_us), &[0, 0, ONE]].concat()
        }
    };
    boxed(b"edts", &[&table(b"elst", &fields)])
}

/// Three letters of ISO 639-2, with five bits each.
fn packed_language(code: Option<&str>) -> u32 {
    let is_code = |code: &&str| code.len() == 3 && code.bytes().all(|it| it.is_ascii_lowercase());
    let letters = code.filter(is_code).unwrap_or("und").bytes();
    letters.fold(0, |packed, letter| packed << 5 | u32::from(letter - b'`'))
}
