//! Writes all of a clip's MP4 file (ISO/IEC 14496-12) that comes before its frames.
//!
//! Each run of frames is one chunk of the file. No edit list hides anything: pictures that are reordered
//! have negative offsets instead, and a track that begins late has an empty edit.

use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    media::{
        boxes::{boxes, find},
        kept_range::KeptRange,
        mp4::Header,
    },
};

use super::{
    origin::Origin,
    plan::ClipPlan,
    reader::{FrameRun, KeptFrame, unknown_form},
};
use crate::frames::mp4::{
    FULL_VOLUME, IDENTITY_MATRIX, ONE, VERSION_1, boxed, table, to_ticks, to_us, word, words,
};

/// The list of frames is in memory. These are 26 hours at 60 pictures a second, with their audio.
const FRAMES_MAX: usize = 10_000_000;
/// The times of the whole file are microseconds, which keeps the tracks in step.
const MOVIE_TIMESCALE: u32 = 1_000_000;
/// A box with a length of 64 bits has a longer header.
const LARGE_HEADER_BYTES: u64 = 16;

/// Where the frames of a clip are in its file, and when.
#[derive(Debug)]
pub struct Movie {
    kept: KeptRange,
    tracks: Vec<MovieTrack>,
    frames: usize,
    data_bytes: u64,
    pub origin: Origin,
}

#[derive(Debug)]
struct MovieTrack {
    source: Track,
    timescale: u32,
    /// The timestamps of the track's first frame in decoding order.
    first: Option<FrameTimes>,
    /// The timestamps of the track's latest frame in decoding order.
    latest: Option<FrameTimes>,
    /// When the frame that is shown last ends.
    shown_until: u64,
    sizes: Vec<u32>,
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
    fn push(&mut self, value: u32) {
        match self.0.last_mut() {
            Some([count, last]) if *last == value => *count += 1,
            _ => self.0.push([1, value]),
        }
    }

    fn as_box(&self, kind: &[u8; 4], version: u32) -> Vec<u8> {
        boxed(kind, &[&words(&[version, word(self.0.len())]), &words(self.0.as_flattened())])
    }
}

impl Movie {
    pub fn new(plan: &ClipPlan) -> Result<Self, Failure> {
        let tracks = plan.tracks.iter().map(|planned| MovieTrack::new(&planned.track));
        let tracks = tracks.collect::<Option<_>>().ok_or_else(unknown_form)?;
        Ok(Self { kept: plan.kept, tracks, frames: 0, data_bytes: 0, origin: Origin::default() })
    }

    /// Lists the frames that come next in the file.
    pub fn add(&mut self, run: &FrameRun) -> Result<(), Failure> {
        self.frames += run.frames.len();
        if self.frames > FRAMES_MAX {
            let what =
                format!("the clip exceeds the maximum of {FRAMES_MAX} video and audio frames");
            return Err(Failure::new(ErrorCode::Invalid, what).hint("choose a shorter range"));
        }

        let track = &mut self.tracks[run.track];
        track.chunks.push((self.data_bytes, word(run.frames.len())));
        for frame in &run.frames {
            track.add(frame);
            self.data_bytes += frame.data.len() as u64;
        }
        Ok(())
    }

    /// The bytes of all frames.
    #[must_use]
    pub fn data_bytes(&self) -> u64 {
        self.data_bytes
    }

    /// The tracks that the file has, in its order. One without a frame in the clip is left out.
    pub fn sources(&self) -> impl Iterator<Item = &Track> {
        self.written_tracks().map(|track| &track.source)
    }

    fn written_tracks(&self) -> impl Iterator<Item = &MovieTrack> {
        self.tracks.iter().filter(|track| !track.sizes.is_empty())
    }

    /// All that comes before the frames. `mark` is any bytes that tell this file from an equal one.
    pub fn header(&self, mark: &[u8]) -> Result<Vec<u8>, Failure> {
        if self.frames == 0 {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "no frames between the start and the end",
            ));
        }
        let ftyp = boxed(b"ftyp", &[b"isom", &[0; 4], b"isomiso4mp41"]);
        let free = boxed(b"free", &[mark]);

        // The length of `moov` does not depend on where the frames begin.
        let moov_bytes = self.moov(0).ok_or_else(unknown_form)?.len();
        let data_at = (ftyp.len() + free.len() + moov_bytes) as u64 + LARGE_HEADER_BYTES;
        let moov = self.moov(data_at).ok_or_else(unknown_form)?;

        let mdat_bytes = (LARGE_HEADER_BYTES + self.data_bytes).to_be_bytes();
        Ok([&ftyp[..], &free, &moov, &words(&[1]), b"mdat", &mdat_bytes].concat())
    }

    fn moov(&self, data_at: u64) -> Option<Vec<u8>> {
        let mut traks = Vec::new();
        let mut next_id = 1;
        let mut has_audio = false;
        for track in self.written_tracks() {
            let is_audio = track.source.kind == TrackKind::Audio;
            let is_default = !(is_audio && has_audio);
            traks.extend(track.trak(next_id, is_default, self.kept, data_at)?);
            has_audio |= is_audio;
            next_id += 1;
        }

        let duration_us = self.written_tracks().map(|track| track.span_us(self.kept).end).max()?;
        let timing = timing(self.origin.creation_time(), MOVIE_TIMESCALE, duration_us);
        let rest = [&[ONE, FULL_VOLUME, 0, 0][..], &IDENTITY_MATRIX, &[0; 6], &[next_id]].concat();
        Some(boxed(
            b"moov",
            &[&boxed(b"mvhd", &[&timing, &words(&rest)]), &traks, &self.origin.meta_box()],
        ))
    }
}

impl MovieTrack {
    fn new(source: &Track) -> Option<Self> {
        Some(Self {
            timescale: Header::of_init(&source.init)?.timescale,
            source: source.clone(),
            first: None,
            latest: None,
            shown_until: 0,
            sizes: Vec::new(),
            durations: RunLengths::default(),
            offsets: RunLengths::default(),
            sync_frames: Vec::new(),
            chunks: Vec::new(),
        })
    }

    fn add(&mut self, frame: &KeptFrame) {
        let KeptFrame { decoded_at, duration, shown_at, .. } = *frame;
        let times = FrameTimes { decoded_at, duration, shown_at };
        let first = *self.first.get_or_insert(times);

        // A frame lasts until the next one, so a gap in the track stays.
        if let Some(before) = self.latest.replace(times) {
            self.durations.push(word(decoded_at.saturating_sub(before.decoded_at)));
        }
        let delay = |it: FrameTimes| i128::from(it.shown_at) - i128::from(it.decoded_at);
        let offset = i32::try_from(delay(times) - delay(first)).unwrap_or(0);
        self.offsets.push(offset.cast_unsigned());
        self.shown_until = self.shown_until.max(shown_at.saturating_add(duration));

        self.sizes.push(word(frame.data.len()));
        if frame.is_sync && self.source.kind == TrackKind::Video {
            self.sync_frames.push(word(self.sizes.len()));
        }
    }

    /// Returns when the track begins and ends in the clip.
    fn span_us(&self, kept: KeptRange) -> std::ops::Range<u64> {
        let in_clip =
            |ticks| to_us(ticks, self.timescale).min(kept.end_us).saturating_sub(kept.start_us);
        in_clip(self.first.map_or(0, |first| first.shown_at))..in_clip(self.shown_until)
    }

    /// The source's `trak` says what the frames are, and how the picture is turned.
    fn trak(&self, id: u32, is_default: bool, kept: KeptRange, data_at: u64) -> Option<Vec<u8>> {
        let source = find(find(&self.source.init, b"moov")?, b"trak")?;
        let mdia = find(source, b"mdia")?;
        let span_us = self.span_us(kept);

        let mut minf = Vec::new();
        for (kind, body) in boxes(find(mdia, b"minf")?) {
            minf.extend(match &kind {
                b"stbl" => self.stbl(find(body, b"stsd")?, kept, data_at)?,
                _ => boxed(&kind, &[body]),
            });
        }
        let length = to_ticks(span_us.end - span_us.start, self.timescale);
        let language = words(&[packed_language(self.source.language.as_deref()) << 16]);
        let mdhd = boxed(b"mdhd", &[&timing(0, self.timescale, length), &language]);
        let hdlr = boxed(b"hdlr", &[find(mdia, b"hdlr")?]);
        let mdia = boxed(b"mdia", &[&mdhd, &hdlr, &boxed(b"minf", &[&minf])]);

        let tkhd = self.tkhd(find(source, b"tkhd")?, id, is_default, span_us.end)?;
        Some(boxed(b"trak", &[&tkhd, &late_start(&span_us), &mdia]))
    }

    fn tkhd(&self, source: &[u8], id: u32, is_default: bool, duration_us: u64) -> Option<Vec<u8>> {
        const IS_IN_MOVIE: u32 = 2;
        /// The matrix, the width and the height end the box in both its versions.
        const SHAPE_BYTES: usize = 44;

        // The audio tracks are alternatives in one group, of which players take the enabled one.
        let is_audio = self.source.kind == TrackKind::Audio;
        let (group, volume) = if is_audio { (1, FULL_VOLUME) } else { (0, 0) };
        let identity = words(&[VERSION_1 | IS_IN_MOVIE | u32::from(is_default), 0, 0, 0, 0, id, 0]);
        let shape = source.last_chunk::<SHAPE_BYTES>()?;
        let parts =
            [&identity[..], &duration_us.to_be_bytes(), &words(&[0, 0, group, volume]), shape];
        Some(boxed(b"tkhd", &parts))
    }

    fn stbl(&self, stsd: &[u8], kept: KeptRange, data_at: u64) -> Option<Vec<u8>> {
        // A still picture may last for hours, but not beyond the end.
        let latest = self.latest?;
        let left = to_ticks(kept.end_us, self.timescale).saturating_sub(latest.shown_at);
        let mut durations = self.durations.clone();
        durations.push(word(latest.duration.min(left).max(1)));

        let mut tables = vec![boxed(b"stsd", &[stsd]), durations.as_box(b"stts", 0)];
        if self.offsets.0.len() > 1 {
            tables.push(self.offsets.as_box(b"ctts", VERSION_1));
        }
        if self.source.kind == TrackKind::Video {
            tables.push(counted(b"stss", &[0], self.sync_frames.len(), &words(&self.sync_frames)));
        }

        // A row of `stsc` holds for all chunks up to the next row.
        let mut rows: Vec<_> =
            (1..).zip(&self.chunks).map(|(no, (_, frames))| [no, *frames, 1]).collect();
        rows.dedup_by_key(|[_, frames, _]| *frames);
        let starts = self.chunks.iter().flat_map(|(before, _)| (data_at + before).to_be_bytes());
        tables.extend([
            counted(b"stsc", &[0], rows.len(), &words(rows.as_flattened())),
            counted(b"stsz", &[0, 0], self.sizes.len(), &words(&self.sizes)),
            counted(b"co64", &[0], self.chunks.len(), &Vec::from_iter(starts)),
        ]);
        Some(boxed(b"stbl", &[&tables.concat()]))
    }
}

/// A box with some fields, the number of its rows, and those rows.
fn counted(kind: &[u8; 4], fields: &[u32], count: usize, rows: &[u8]) -> Vec<u8> {
    boxed(kind, &[&words(fields), &words(&[word(count)]), rows])
}

/// How `mvhd` and `mdhd` begin: with dates and a duration of 64 bits.
fn timing(created: u32, timescale: u32, duration: u64) -> Vec<u8> {
    [&words(&[VERSION_1, 0, created, 0, created, timescale])[..], &duration.to_be_bytes()].concat()
}

/// The edit list that delays a track until its span begins. It is empty for one that begins at once.
fn late_start(span_us: &std::ops::Range<u64>) -> Vec<u8> {
    const NO_MEDIA: u32 = u32::MAX;

    if span_us.start == 0 {
        return Vec::new();
    }
    let halves = |us: u64| [word(us >> 32), word(us & u64::from(u32::MAX))];
    let empty = [&halves(span_us.start)[..], &[NO_MEDIA, NO_MEDIA, ONE]].concat();
    let whole = [&halves(span_us.end - span_us.start)[..], &[0, 0, ONE]].concat();
    boxed(b"edts", &[&table(b"elst", &[&[VERSION_1, 2][..], &empty, &whole].concat())])
}

/// Three letters of ISO 639-2, with five bits each.
fn packed_language(code: Option<&str>) -> u32 {
    let is_code = |code: &&str| code.len() == 3 && code.bytes().all(|it| it.is_ascii_lowercase());
    let letters = code.filter(is_code).unwrap_or("und").bytes();
    letters.fold(0, |packed, letter| packed << 5 | u32::from(letter - b'`'))
}
