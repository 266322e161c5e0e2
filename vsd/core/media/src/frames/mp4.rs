//! Writes fragmented MP4 (ISO/IEC 14496-12).
//!
//! Video is track 1 and audio track 2, and each has fragments of its own. So the same bytes serve
//! the recording, which stores the tracks apart, and live HLS, which sends them together.

use bytes::{BufMut, Bytes};
use vs_core::media::boxes::find;
use vsd_core_state::stream_format::{AudioFormat, VideoCodec, VideoFormat};

use super::frame::{Frame, FrameKind};
use crate::codec::audio::samples_in;

pub(super) const VIDEO_TRACK: u32 = 1;
const AUDIO_TRACK: u32 = 2;
const COPIED_TRACK: u32 = 1;
pub(crate) const VIDEO_TIMESCALE: u32 = 90_000;
pub(crate) const MOVIE_TIMESCALE: u32 = 1_000;

/// 1.0 with 16 bits on each side of the point.
pub(crate) const ONE: u32 = 1 << 16;
pub(crate) const FULL_VOLUME: u32 = 1 << 24;
pub(crate) const IDENTITY_MATRIX: [u32; 9] = [ONE, 0, 0, 0, ONE, 0, 0, 0, 1 << 30];
/// The media time of an edit that shows nothing.
pub(crate) const EMPTY_EDIT: u32 = u32::MAX;
pub(crate) const VERSION_1: u32 = 1 << 24;
/// The first field of every `trun`: it has the offset of its data, and all four columns.
pub(super) const RUN_FORMAT: u32 = VERSION_1 | 0xf01;
pub(crate) const BOX_HEADER_BYTES: usize = 8;

/// The nearest tick to a time.
pub fn to_ticks(time_us: u64, timescale: u32) -> u64 {
    time_us.saturating_mul(timescale.into()).saturating_add(500_000) / 1_000_000
}

/// [`to_ticks`] gives the same tick back.
pub fn to_us(ticks: u64, timescale: u32) -> u64 {
    ticks.saturating_mul(1_000_000) / u64::from(timescale)
}

/// The init segment of one track or of both.
pub fn init(video: Option<&VideoFormat>, audio: Option<&AudioFormat>) -> Bytes {
    let tracks: Vec<_> =
        video.map(|it| Track::video(it, &[])).into_iter().chain(audio.map(Track::audio)).collect();
    let traks: Vec<_> = tracks.iter().flat_map(Track::trak).collect();
    movie(&traks, tracks.iter().map(|track| track.id), None)
}

/// The init segment of a video track whose fragments show every picture `delay` ticks too late.
/// `more_boxes` follow the configuration in the sample entry.
pub fn delayed_video_init(
    format: &VideoFormat,
    more_boxes: &[u8],
    timescale: u32,
    delay: u32,
) -> Bytes {
    let edits = EditList { delay: 0, skipped: delay };
    let track = Track { timescale, edits, ..Track::video(format, more_boxes) };
    movie(&track.trak(), VIDEO_TRACK..=VIDEO_TRACK, None)
}

/// What a track that is copied from an uploaded file says of its samples.
#[derive(Debug)]
pub(crate) enum CopiedFormat {
    /// `colour_boxes` follow the configuration in the sample entry.
    Video {
        format: VideoFormat,
        matrix: [u32; 9],
        colour_boxes: Bytes,
    },
    Audio(AudioFormat),
}

/// How the times in the fragments of a track are shifted.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct EditList {
    /// Added, in ticks of [`MOVIE_TIMESCALE`].
    pub(crate) delay: u32,
    /// Subtracted, in ticks of the track.
    pub(crate) skipped: u32,
}

/// The init segment of a copied track. Like ffmpeg's, it has the id 1 whatever its kind. Its brand tells it
/// from a recording's, which alone can be [joined](joined_init).
pub(crate) fn copied_init(format: &CopiedFormat, timescale: u32, edits: EditList) -> Bytes {
    let track = match format {
        CopiedFormat::Video { format, matrix, colour_boxes } => {
            Track { matrix: *matrix, ..Track::video(format, colour_boxes) }
        }
        CopiedFormat::Audio(format) => Track::audio(format),
    };
    let trak = Track { id: COPIED_TRACK, timescale, edits, ..track }.trak();

    let file_type = boxed(b"ftyp", &[b"iso5", &[0; 4], b"iso5iso6mp41"]);
    [file_type, movie_box(&trak, COPIED_TRACK..=COPIED_TRACK, None)].concat().into()
}

/// One init segment from those of video and then audio. `None` unless [`init`] has written them.
#[must_use]
pub fn joined_init(inits: &[&[u8]], duration_us: u64) -> Option<Bytes> {
    let mut traks = Vec::new();
    for (id, init) in (VIDEO_TRACK..).zip(inits) {
        let trak = boxed(b"trak", &[find(find(init, b"moov")?, b"trak")?]);
        traks.extend((movie(&trak, id..=id, None) == init).then_some(trak)?);
    }
    Some(movie(&traks, (VIDEO_TRACK..).take(inits.len()), Some(duration_us)))
}

/// Builds an init segment around `traks`. Without `duration_us`, Firefox knows only the duration of
/// the fragments that it has loaded.
fn movie(traks: &[u8], ids: impl Iterator<Item = u32>, duration_us: Option<u64>) -> Bytes {
    let file_type = boxed(b"ftyp", &[b"iso6", &[0; 4], b"iso6mp41"]);
    [file_type, movie_box(traks, ids, duration_us)].concat().into()
}

fn movie_box(traks: &[u8], ids: impl Iterator<Item = u32>, duration_us: Option<u64>) -> Vec<u8> {
    let mehd = duration_us.map(|us| table(b"mehd", &[0, word(to_ticks(us, MOVIE_TIMESCALE))]));
    let defaults = ids.flat_map(|id| table(b"trex", &[0, id, 1, 0, 0, 0]));
    let mvex = boxed(b"mvex", &[&mehd.unwrap_or_default(), &Vec::from_iter(defaults)]);

    let timing = [0, 0, 0, MOVIE_TIMESCALE, 0, ONE, FULL_VOLUME, 0, 0];
    let mvhd =
        table(b"mvhd", &[&timing[..], &IDENTITY_MATRIX, &[0; 6], &[AUDIO_TRACK + 1]].concat());
    boxed(b"moov", &[&mvhd, traks, &mvex])
}

/// What differs between the two kinds of `trak`.
struct Track {
    id: u32,
    timescale: u32,
    edits: EditList,
    volume: u32,
    matrix: [u32; 9],
    size: [u32; 2],
    handler: &'static [u8; 4],
    media_header: Vec<u8>,
    sample_entry: Vec<u8>,
}

impl Track {
    /// `more_boxes` follow the configuration in the sample entry.
    fn video(format: &VideoFormat, more_boxes: &[u8]) -> Self {
        const DPI: u32 = 72 * ONE;
        const ONE_FRAME: &[u8] = &[0, 1];
        const NO_NAME: &[u8] = &[0; 32];
        const IN_COLOUR: &[u8] = &[0, 24, 0xff, 0xff];

        let (entry, config) = match format.codec {
            VideoCodec::H264 => (b"avc1", b"avcC"),
            VideoCodec::Hevc => (b"hvc1", b"hvcC"),
            VideoCodec::Av1 => (b"av01", b"av1C"),
        };
        let width = u32::from(format.width);
        let height = u32::from(format.height);
        let fields = words(&[0, 1, 0, 0, 0, 0, width << 16 | height, DPI, DPI, 0]);
        let config = boxed(config, &[&format.config]);

        Self {
            id: VIDEO_TRACK,
            timescale: VIDEO_TIMESCALE,
            edits: EditList::default(),
            volume: 0,
            matrix: IDENTITY_MATRIX,
            size: [width * ONE, height * ONE],
            handler: b"vide",
            media_header: table(b"vmhd", &[1, 0, 0]),
            sample_entry: boxed(
                entry,
                &[&fields, ONE_FRAME, NO_NAME, IN_COLOUR, &config, more_boxes],
            ),
        }
    }

    fn audio(format: &AudioFormat) -> Self {
        const SAMPLE_BITS: u32 = 16;

        let rate = format.rate();
        let channels = format.channels();
        let (entry, config) = match format {
            AudioFormat::Aac { config, .. } => (b"mp4a", esds(config)),
            AudioFormat::Opus => {
                (b"Opus", boxed(b"dOps", &[&[0, channels, 0, 0], &words(&[rate]), &[0; 3]]))
            }
        };
        // Decoders take a rate that does not fit here from the configuration.
        let fixed_rate = rate.checked_mul(ONE).unwrap_or(0);
        let fields = words(&[0, 1, 0, 0, u32::from(channels) << 16 | SAMPLE_BITS, 0, fixed_rate]);

        Self {
            id: AUDIO_TRACK,
            timescale: rate,
            edits: EditList::default(),
            volume: FULL_VOLUME,
            matrix: IDENTITY_MATRIX,
            size: [0, 0],
            handler: b"soun",
            media_header: table(b"smhd", &[0, 0]),
            sample_entry: boxed(entry, &[&fields, &config]),
        }
    }

    fn trak(&self) -> Vec<u8> {
        const IS_ENABLED: u32 = 3;
        const NO_LANGUAGE: u32 = 0x55c4_0000;
        const IN_THIS_FILE: u32 = 1;

        // The tables of samples are empty, since all samples are in fragments.
        let stsd = boxed(b"stsd", &[&words(&[0, 1]), &self.sample_entry]);
        let empty = [b"stts", b"stsc", b"stco"].map(|kind| table(kind, &[0, 0])).concat();
        let stbl = boxed(b"stbl", &[&stsd, &empty, &table(b"stsz", &[0, 0, 0])]);
        let dref = boxed(b"dref", &[&words(&[0, 1]), &table(b"url ", &[IN_THIS_FILE])]);
        let minf = boxed(b"minf", &[&self.media_header, &boxed(b"dinf", &[&dref]), &stbl]);

        let mdhd = table(b"mdhd", &[0, 0, 0, self.timescale, 0, NO_LANGUAGE]);
        let hdlr = boxed(b"hdlr", &[&[0; 8], self.handler, &[0; 13]]);
        let identity = [IS_ENABLED, 0, 0, self.id, 0, 0, 0, 0, 0, self.volume];
        let tkhd = table(b"tkhd", &[&identity[..], &self.matrix, &self.size].concat());
        let edts = match self.edits {
            EditList { delay: 0, skipped: 0 } => Vec::new(),
            EditList { delay: 0, skipped } => boxed(b"edts", &[&delay_edit(skipped)]),
            EditList { delay, skipped } => {
                boxed(b"edts", &[&table(b"elst", &[0, 2, delay, EMPTY_EDIT, ONE, 0, skipped, ONE])])
            }
        };
        boxed(b"trak", &[&tkhd, &edts, &boxed(b"mdia", &[&mdhd, &hdlr, &minf])])
    }
}

/// An `elst` with one edit without an end, which takes this many ticks from all times.
pub(super) fn delay_edit(delay: u32) -> Vec<u8> {
    table(b"elst", &[0, 1, 0, delay, ONE])
}

/// The descriptors of ISO/IEC 14496-1 around the configuration of AAC.
fn esds(config: &[u8]) -> Vec<u8> {
    const MPEG4_AUDIO_STREAM: &[u8] = &[0x40, 0x15];

    // A length has four bytes, as ffmpeg writes it. Ours all fit into the last.
    let descriptor = |tag: u8, parts: &[&[u8]]| {
        let body = parts.concat();
        [vec![tag, 0x80, 0x80, 0x80, body.len().to_le_bytes()[0]], body].concat()
    };
    let decoder = descriptor(4, &[MPEG4_AUDIO_STREAM, &[0; 11], &descriptor(5, &[config])]);
    let stream = descriptor(3, &[&[0; 3], &decoder, &descriptor(6, &[&[2]])]);
    boxed(b"esds", &[&[0; 4], &stream])
}

/// A fragment of pictures. Each lasts until the next, and the last until `end_us`.
pub fn video_fragment(frames: &[Frame], end_us: u64) -> Vec<u8> {
    let ticks = |time_us| to_ticks(time_us, VIDEO_TIMESCALE);
    let ends = frames.iter().skip(1).map(|next| next.time_us).chain([end_us]);
    let durations = frames
        .iter()
        .zip(ends)
        .map(|(frame, end_us)| word(ticks(end_us).saturating_sub(ticks(frame.time_us))));
    fragment(VIDEO_TRACK, VIDEO_TIMESCALE, frames, durations)
}

/// A fragment of audio frames that follow each other without a gap.
pub fn audio_fragment(frames: &[Frame], format: &AudioFormat) -> Vec<u8> {
    let durations = frames.iter().map(|frame| samples_in(format, &frame.data));
    fragment(AUDIO_TRACK, format.rate(), frames, durations)
}

/// A frame whose times are ticks of its track.
#[derive(Clone, Copy, Debug)]
pub struct TimedSample<'a> {
    pub duration: u32,
    /// How much later it is shown than it is decoded.
    pub delay: i64,
    pub is_independent: bool,
    pub data: &'a [u8],
}

/// A fragment of pictures, of which the first is decoded at the tick `start`.
pub fn timed_video_fragment(timescale: u32, start: u64, samples: &[TimedSample<'_>]) -> Vec<u8> {
    marked_video_fragment(timescale, start, samples, &[])
}

/// Builds a video fragment like [`timed_video_fragment`], with the box `mark` appended to its `moof`.
pub(crate) fn marked_video_fragment(
    timescale: u32,
    start: u64,
    samples: &[TimedSample<'_>],
    mark: &[u8],
) -> Vec<u8> {
    write_fragment(VIDEO_TRACK, to_us(start, timescale), start, samples, mark)
}

/// Builds an MP4 fragment of one track. Returns no bytes if there are no frames.
fn fragment(
    track: u32,
    timescale: u32,
    frames: &[Frame],
    durations: impl Iterator<Item = u32>,
) -> Vec<u8> {
    let Some(first) = frames.first() else { return Vec::new() };

    let samples = frames.iter().zip(durations).map(|(frame, duration)| TimedSample {
        duration,
        delay: i64::from(frame.delay_us) * i64::from(timescale) / 1_000_000,
        is_independent: frame.kind != FrameKind::Delta,
        data: &frame.data,
    });
    write_fragment(
        track,
        first.time_us,
        to_ticks(first.time_us, timescale),
        &Vec::from_iter(samples),
        &[],
    )
}

/// `last_box` is written at the end of the `moof`.
fn write_fragment(
    track: u32,
    start_us: u64,
    start: u64,
    frames: &[TimedSample<'_>],
    last_box: &[u8],
) -> Vec<u8> {
    let head_of = |frame: &TimedSample<'_>| SampleHead {
        bytes: word(frame.data.len()),
        duration: frame.duration,
        delay: frame.delay,
        is_independent: frame.is_independent,
    };
    let heads: Vec<_> = frames.iter().map(head_of).collect();
    let head = fragment_head(track, start_us, start, &heads, last_box);

    let samples = frames.iter().map(|frame| frame.data);
    Vec::from_iter(std::iter::once(&head[..]).chain(samples)).concat()
}

/// What a fragment says of a [`TimedSample`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct SampleHead {
    pub(crate) bytes: u32,
    pub(crate) duration: u32,
    pub(crate) delay: i64,
    pub(crate) is_independent: bool,
}

/// A fragment of a [copied track](copied_init) up to its samples, of which the first is decoded at the tick `start`.
pub(crate) fn copied_fragment_head(timescale: u32, start: u64, frames: &[SampleHead]) -> Vec<u8> {
    fragment_head(COPIED_TRACK, to_us(start, timescale), start, frames, &[])
}

/// The `moof` of a fragment, and the header of its `mdat`.
fn fragment_head(
    track: u32,
    start_us: u64,
    start: u64,
    frames: &[SampleHead],
    last_box: &[u8],
) -> Vec<u8> {
    const BASE_IS_MOOF: u32 = 0x2_0000;
    const INDEPENDENT: u32 = 0x0200_0000;
    const DEPENDENT: u32 = 0x0101_0000;

    let mut rows = Vec::new();
    for frame in frames {
        rows.put_u32(frame.duration);
        rows.put_u32(frame.bytes);
        rows.put_u32(if frame.is_independent { INDEPENDENT } else { DEPENDENT });
        rows.put_int(frame.delay, 4);
    }

    // Sequence numbers only have to rise. Taken from the time, they are the same on every node.
    let mfhd = table(b"mfhd", &[0, word(start_us / 1_000 + 1)]);
    let tfhd = table(b"tfhd", &[BASE_IS_MOOF, track]);
    let tfdt = boxed(b"tfdt", &[&words(&[VERSION_1]), &start.to_be_bytes()]);
    let moof = |data_at: usize| {
        let head = words(&[RUN_FORMAT, word(frames.len()), word(data_at)]);
        let traf = boxed(b"traf", &[&tfhd, &tfdt, &boxed(b"trun", &[&head, &rows])]);
        boxed(b"moof", &[&mfhd, &traf, last_box])
    };

    let sample_bytes: usize = frames.iter().map(|frame| frame.bytes as usize).sum();
    let mut head = moof(moof(0).len() + BOX_HEADER_BYTES);
    head.put_u32(word(BOX_HEADER_BYTES + sample_bytes));
    head.put_slice(b"mdat");
    head
}

pub(crate) fn boxed(kind: &[u8; 4], parts: &[&[u8]]) -> Vec<u8> {
    let length = BOX_HEADER_BYTES + parts.iter().map(|part| part.len()).sum::<usize>();
    let mut whole = Vec::with_capacity(length);
    whole.put_u32(word(length));
    whole.put_slice(kind);
    parts.iter().for_each(|part| whole.put_slice(part));
    whole
}

/// A box of 32-bit fields, of which the first has its version and its flags.
pub(crate) fn table(kind: &[u8; 4], fields: &[u32]) -> Vec<u8> {
    boxed(kind, &[&words(fields)])
}

pub(crate) fn words(fields: &[u32]) -> Vec<u8> {
    fields.iter().flat_map(|field| field.to_be_bytes()).collect()
}

/// The limits of a stream keep lengths and durations far below 32 bits.
pub(crate) fn word(number: impl TryInto<u32>) -> u32 {
    number.try_into().unwrap_or(u32::MAX)
}
