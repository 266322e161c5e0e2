//! Finds the boxes and the samples of an MP4 or a MOV that tell a location.
//!
//! Such a box becomes a `free` box of zeros, which every player skips. A track of telemetry goes whole, with its samples.

use std::ops::Range;

use bytes::Bytes;
use vs_core::{
    error::Failure,
    media::boxes::{self, BoxHeader, words_at},
};

use super::{
    blanks::{Blank, contains, unremovable},
    subtitles::has_position,
};
use crate::clip::source_track::sample_ranges;

/// The most boxes at the top of a file, before its first fragment. An ordinary file has fewer than ten.
const TOP_BOXES_MAX: usize = 1_000;
/// The longest box that is searched, except for the frames.
const BOX_BYTES_MAX: u64 = 128 << 20;
/// How much of the first cue of subtitles is searched.
const CUE_BYTES_MAX: u64 = 4_096;
const DEPTH_MAX: usize = 8;
/// The most ranges that are overwritten. An hour of a GoPro's telemetry has 3,600.
const BLANKS_MAX: usize = 2_000_000;

/// Boxes that are a location: those of QuickTime and Android, of 3GPP, and of Nikon.
const LOCATION_BOXES: [&[u8; 4]; 3] = [b"\xa9xyz", b"loci", b"NCDT"];
/// The formats of telemetry: those of GoPro, Google, DJI (two), Sony and Canon.
const TELEMETRY_FORMATS: [&[u8; 4]; 6] = [b"gpmd", b"camm", b"djmd", b"dbgi", b"rtmd", b"CTMD"];
/// What gives away a location within any other box.
const LOCATION_MARKS: [&[u8]; 10] = [
    // The tags of an old index, which an editor has left behind.
    b"ISO6709",
    b"\xa9xyz",
    // XMP, DJI's XMP, and Sony's XML.
    b"GPSLatitude",
    b"GpsLatitude",
    b"name=\"Latitude\"",
    // The entry of Exif that points to its GPS fields, in both byte orders.
    b"\x88\x25\0\x04\0\0\0\x01",
    b"\x25\x88\x04\0\x01\0\0\0",
    // The GPS fields of Canon, of GoPro, and of dashcams.
    b"CMT4",
    b"GPS5",
    b"freeGPS",
];

/// A box, and where it is in the file.
#[derive(Clone, Copy, Debug)]
struct Placed<'a> {
    kind: [u8; 4],
    start: u64,
    content_start: u64,
    content: &'a [u8],
}

impl<'a> Placed<'a> {
    /// Walks the boxes within this one, behind `skipped` bytes of its own fields.
    fn children(self, skipped: usize) -> impl Iterator<Item = Placed<'a>> {
        let mut at = skipped;
        std::iter::from_fn(move || {
            let rest = self.content.get(at..)?;
            let header = BoxHeader::parse(rest)?;
            let length = usize::try_from(length_within(header, rest.len() as u64)?).ok()?;

            let start = self.content_start + at as u64;
            at += length;
            Some(Placed {
                kind: header.kind,
                start,
                content_start: start + header.header_bytes as u64,
                content: &rest[header.header_bytes..length],
            })
        })
    }
}

/// The length of a box that has `left` bytes to be in. One without a length, or one that was cut off, takes them all.
fn length_within(header: BoxHeader, left: u64) -> Option<u64> {
    let length = if header.length == 0 { left } else { header.length.min(left) };
    (length >= header.header_bytes as u64).then_some(length)
}

pub(super) async fn find<Read: Future<Output = Result<Bytes, Failure>>>(
    file_bytes: u64,
    read: impl Fn(Range<u64>) -> Read,
) -> Result<Vec<Blank>, Failure> {
    let mut search = Search::default();
    let mut start = 0;
    for _ in 0..TOP_BOXES_MAX {
        let head = read(start..file_bytes.min(start + BoxHeader::BYTES_MAX as u64)).await?;
        let Some(header) = BoxHeader::parse(&head) else { return Ok(search.blanks) };
        let Some(length) = length_within(header, file_bytes - start) else {
            return Ok(search.blanks);
        };
        let content_start = start + header.header_bytes as u64;

        match &header.kind {
            b"mdat" => {}
            b"moof" if search.has_telemetry => {
                return Err(unremovable("its telemetry is in fragments"));
            }
            b"moof" => return Ok(search.blanks),
            _ if length > BOX_BYTES_MAX => {
                return Err(unremovable("its index is too large to be searched"));
            }
            _ => {
                let content = read(content_start..start + length).await?;
                let placed = Placed { kind: header.kind, start, content_start, content: &content };
                search.visit(placed, 0)?;

                // Only their text tells the subtitles of a drone from those of a film.
                for trak in placed
                    .children(0)
                    .filter(|child| &child.kind == b"trak" && is_text(child.content))
                {
                    let cue = sample_ranges(trak.content).and_then(|mut samples| samples.next());
                    let Some(cue) = cue.filter(|cue| cue.end <= file_bytes) else { continue };
                    if has_position(&read(cue.start..cue.end.min(cue.start + CUE_BYTES_MAX)).await?)
                    {
                        search.remove_track(trak)?;
                    }
                }
            }
        }
        start += length;
    }
    Err(unremovable("it has too many parts to be searched"))
}

#[derive(Debug, Default)]
struct Search {
    blanks: Vec<Blank>,
    has_telemetry: bool,
}

impl Search {
    fn visit(&mut self, it: Placed<'_>, depth: usize) -> Result<(), Failure> {
        match &it.kind {
            b"trak" if is_telemetry(it.content) => self.remove_track(it),
            // A dashcam lists its positions, which lie between the frames, by their offsets and lengths.
            b"gps " => {
                let rows =
                    (8..it.content.len()).step_by(8).filter_map(|at| words_at(it.content, at));
                self.zero(
                    rows.map(|[offset, length]| {
                        offset.into()..u64::from(offset) + u64::from(length)
                    }),
                )?;
                self.free(it)
            }
            b"moov" | b"trak" | b"mdia" | b"udta" if depth < DEPTH_MAX => {
                it.children(0).try_for_each(|child| self.visit(child, depth + 1))
            }
            b"meta" if depth < DEPTH_MAX => self.visit_meta(it, depth),
            // The tables of the picture and the audio are numbers, which could look like a mark.
            b"minf" | b"edts" | b"sidx" => Ok(()),
            _ if tells_location(it) => self.free(it),
            _ => Ok(()),
        }
    }

    /// Searches a box of tags. An item of Apple's has the number of its name as its kind, counted from 1.
    fn visit_meta(&mut self, meta: Placed<'_>, depth: usize) -> Result<(), Failure> {
        // The box begins with a version in an MP4, but not in a MOV.
        let version_bytes = if meta.content.starts_with(&[0; 4]) { 4 } else { 0 };
        let keys = meta.children(version_bytes).find(|child| &child.kind == b"keys");
        let is_location: Vec<bool> = keys
            .iter()
            .flat_map(|keys| keys.children(8))
            .map(|key| names_location(key.content))
            .collect();

        for child in meta.children(version_bytes) {
            match &child.kind {
                b"keys" => {}
                b"ilst" => {
                    for item in child.children(0) {
                        let key = (u32::from_be_bytes(item.kind) as usize).wrapping_sub(1);
                        if is_location.get(key) == Some(&true) || tells_location(item) {
                            self.free(item)?;
                        }
                    }
                }
                _ => self.visit(child, depth + 1)?,
            }
        }
        Ok(())
    }

    fn remove_track(&mut self, trak: Placed<'_>) -> Result<(), Failure> {
        self.has_telemetry = true;
        self.zero(sample_ranges(trak.content).ok_or_else(|| unremovable("its index is damaged"))?)?;
        self.free(trak)
    }

    /// Turns a box into free space.
    fn free(&mut self, it: Placed<'_>) -> Result<(), Failure> {
        self.blanks.push(Blank { range: it.start + 4..it.start + 8, pattern: b"free" });
        self.zero(std::iter::once(it.content_start..it.content_start + it.content.len() as u64))
    }

    fn zero(&mut self, ranges: impl Iterator<Item = Range<u64>>) -> Result<(), Failure> {
        for range in ranges {
            if self.blanks.len() >= BLANKS_MAX {
                return Err(unremovable("it has too much telemetry"));
            }
            self.blanks.push(Blank::zeros(range));
        }
        Ok(())
    }
}

fn tells_location(it: Placed<'_>) -> bool {
    LOCATION_BOXES.contains(&&it.kind)
        || LOCATION_MARKS.iter().any(|mark| contains(it.content, mark))
}

fn names_location(name: &[u8]) -> bool {
    let name = name.to_ascii_lowercase();
    contains(&name, b"location") || contains(&name, b"gps")
}

fn is_text(trak: &[u8]) -> bool {
    let handler =
        [b"mdia", b"hdlr"].into_iter().try_fold(trak, boxes::find).and_then(|hdlr| hdlr.get(8..12));
    matches!(handler, Some(b"text" | b"sbtl" | b"subt"))
}

/// Whether a track has positions. Apple's timed metadata names its keys, and mostly has faces or the orientation.
fn is_telemetry(trak: &[u8]) -> bool {
    let stsd = [b"mdia", b"minf", b"stbl", b"stsd"].into_iter().try_fold(trak, boxes::find);
    let mut entries = boxes::boxes(stsd.and_then(|stsd| stsd.get(8..)).unwrap_or_default());
    entries.any(|(format, entry)| {
        TELEMETRY_FORMATS.contains(&&format) || (&format == b"mebx" && names_location(entry))
    })
}
