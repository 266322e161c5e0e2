//! Reads an MP4 of ffmpeg into lists of samples, and writes it again with other tables, as programs do that join, cut or
//! repair recordings without encoding them.

use vs_core::media::{
    boxes::{boxes, find},
    sample_mp4::boxed,
};
use vsd_core_media::upload::remux::{index::list_samples, table::Sample};

/// The file has to count the time of its movie in milliseconds.
const MOVIE_TIMESCALE: u32 = 1_000;
const STBL: [&[u8; 4]; 3] = [b"mdia", b"minf", b"stbl"];

/// A file with one video track, and then one audio track.
#[derive(Clone)]
pub(super) struct Movie {
    ftyp: Vec<u8>,
    mvhd: Vec<u8>,
    pub(super) video: Track,
    pub(super) audio: Track,
}

#[derive(Clone)]
pub(super) struct Track {
    trak: Vec<u8>,
    timescale: u32,
    /// Whole sample entries.
    entries: Vec<Vec<u8>>,
    pub(super) frames: Vec<Frame>,
    /// The tick of the media at which the track began before it was edited.
    first_tick: u32,
    /// The start and the length of each piece that is shown, in milliseconds. Without one, there is no edit list.
    pub(super) edits: Vec<(u32, u32)>,
}

#[derive(Clone)]
pub(super) struct Frame {
    pub(super) sample: Sample,
    /// The number of its sample entry, from 1.
    entry: u32,
    data: Vec<u8>,
}

impl Movie {
    pub(super) fn read(file: &[u8]) -> Self {
        let moov = child(file, &[b"moov"]);
        let table = list_samples(moov).expect("ffmpeg has written an ordinary file");
        let traks = boxes(moov).filter(|(kind, _)| kind == b"trak");

        let mut tracks = traks.zip(table.tracks).map(|((_, trak), listed)| {
            let frame = |sample: &Sample| {
                let start = usize::try_from(sample.offset).expect("the file is short");
                Frame {
                    sample: *sample,
                    entry: 1,
                    data: file[start..][..sample.bytes as usize].to_vec(),
                }
            };
            let edit = listed.edit.expect("ffmpeg writes an edit list");
            let length_ms =
                edit.duration * u64::from(MOVIE_TIMESCALE) / u64::from(listed.timescale);
            Track {
                trak: trak.to_vec(),
                timescale: listed.timescale,
                entries: vec![child(child(trak, &STBL), &[b"stsd"])[8..].to_vec()],
                frames: listed.samples.iter().map(frame).collect(),
                first_tick: edit.start,
                edits: vec![(0, word(length_ms))],
            }
        });

        let video = tracks.next().expect("it has video");
        let audio = tracks.next().expect("it has audio");
        let [ftyp, mvhd] = [child(file, &[b"ftyp"]), child(moov, &[b"mvhd"])].map(<[u8]>::to_vec);
        Self { ftyp, mvhd, video, audio }
    }

    pub(super) fn write(&self) -> Vec<u8> {
        const DURATION_AT: usize = 16;
        let ftyp = boxed(b"ftyp", &self.ftyp);
        let mdat_start = ftyp.len() + 8;

        let mut mdat = Vec::new();
        let mut moov = boxed(b"mvhd", &with_word(&self.mvhd, DURATION_AT, self.video.length_ms()));
        for track in [&self.video, &self.audio] {
            moov.extend(track.write(mdat_start + mdat.len()));
            mdat.extend(track.frames.iter().flat_map(|frame| &frame.data));
        }
        [ftyp, boxed(b"mdat", &mdat), boxed(b"moov", &moov)].concat()
    }
}

impl Track {
    /// Goes on with the frames of another recording from this one on, which has to be a keyframe of both.
    pub(super) fn join(&mut self, other: &Self, from: usize) {
        self.entries.extend_from_slice(&other.entries);
        let entry = word(self.entries.len());

        self.frames.truncate(from);
        self.frames
            .extend(other.frames[from..].iter().map(|frame| Frame { entry, ..frame.clone() }));
    }

    fn length_ms(&self) -> u32 {
        if self.edits.is_empty() {
            return word(self.ticks() * u64::from(MOVIE_TIMESCALE) / u64::from(self.timescale));
        }
        self.edits.iter().map(|(_, length_ms)| length_ms).sum()
    }

    fn ticks(&self) -> u64 {
        self.frames.iter().map(|frame| u64::from(frame.sample.duration)).sum()
    }

    /// Returns the `trak` box, for frames that follow each other from this offset.
    fn write(&self, offset: usize) -> Vec<u8> {
        const TRACK_DURATION_AT: usize = 20;
        const MEDIA_DURATION_AT: usize = 16;
        let old = |path: &[&[u8; 4]]| child(&self.trak, path);

        let others = boxes(old(&STBL[..2])).filter(|(kind, _)| kind != b"stbl");
        let mut minf = Vec::from_iter(others.flat_map(|(kind, content)| boxed(&kind, content)));
        minf.extend(boxed(b"stbl", &self.tables(offset)));

        let mdhd = with_word(old(&[b"mdia", b"mdhd"]), MEDIA_DURATION_AT, word(self.ticks()));
        let mdia = [
            boxed(b"mdhd", &mdhd),
            boxed(b"hdlr", old(&[b"mdia", b"hdlr"])),
            boxed(b"minf", &minf),
        ];

        let mut trak =
            boxed(b"tkhd", &with_word(old(&[b"tkhd"]), TRACK_DURATION_AT, self.length_ms()));
        if !self.edits.is_empty() {
            let edits = self.edits.iter().map(|(start_ms, length_ms)| {
                [
                    *length_ms,
                    self.first_tick + start_ms * self.timescale / MOVIE_TIMESCALE,
                    0x1_0000,
                ]
            });
            trak.extend(boxed(b"edts", &table(b"elst", &[], edits)));
        }
        trak.extend(boxed(b"mdia", &mdia.concat()));
        boxed(b"trak", &trak)
    }

    /// Returns the content of `stbl`. Each frame is a chunk of its own.
    fn tables(&self, mut offset: usize) -> Vec<u8> {
        let samples = || self.frames.iter().map(|frame| frame.sample);
        let stsd = [&[0; 4][..], &word(self.entries.len()).to_be_bytes(), &self.entries.concat()];
        let chunks = (1..).zip(&self.frames).map(|(number, frame)| [number, 1, frame.entry]);
        let keyframes =
            (1..).zip(samples()).filter(|(_, it)| it.is_sync).map(|(number, _)| [number]);
        let offsets = samples().map(|sample| {
            offset += sample.bytes as usize;
            [word(offset) - sample.bytes]
        });

        let mut tables = vec![
            boxed(b"stsd", &stsd.concat()),
            table(b"stts", &[], samples().map(|sample| [1, sample.duration])),
            table(b"stss", &[], keyframes),
            table(b"stsc", &[], chunks),
            table(b"stsz", &[0], samples().map(|sample| [sample.bytes])),
            table(b"stco", &[], offsets),
        ];
        if samples().any(|sample| sample.composition_offset != 0) {
            let offsets = samples().map(|sample| [1, sample.composition_offset.cast_unsigned()]);
            tables.push(table(b"ctts", &[], offsets));
        }
        tables.concat()
    }
}

/// A full box with these fields, the number of its rows, and the rows.
fn table<const N: usize>(
    kind: &[u8; 4],
    fields: &[u32],
    rows: impl Iterator<Item = [u32; N]>,
) -> Vec<u8> {
    let rows = Vec::from_iter(rows);
    let words = [&[0], fields, &[word(rows.len())], rows.as_flattened()].concat();
    boxed(kind, &Vec::from_iter(words.into_iter().flat_map(u32::to_be_bytes)))
}

fn child<'a>(parent: &'a [u8], path: &[&[u8; 4]]) -> &'a [u8] {
    path.iter().fold(parent, |parent, kind| find(parent, kind).expect("the box exists"))
}

fn with_word(content: &[u8], at: usize, value: u32) -> Vec<u8> {
    [&content[..at], &value.to_be_bytes(), &content[at + 4..]].concat()
}

fn word(number: impl TryInto<u32>) -> u32 {
    number.try_into().ok().expect("the file is short")
}
