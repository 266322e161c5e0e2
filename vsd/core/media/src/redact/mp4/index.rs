//! Walks the `moov` and `moof` boxes. It frees the boxes and tracks that it does not recognise, and lists the samples of the rest.

use std::{collections::BTreeMap, ops::Range};

use vs_core::media::{
    boxes::{boxes, find, u32_at},
    mp4::fragment_sample_ranges,
};

use super::{
    placed::{Placed, free},
    sample_entry::{self, Content},
    tags,
};
use crate::{
    clip::source_track::{field_after_dates, sample_ranges},
    redact::{
        blanks::BlanksBuilder,
        error::{DAMAGED, RedactError, TOO_MANY_PARTS},
        subtitles::CueCounts,
    },
};

/// The most samples in a file. These are 20 hours at 60 frames a second, with their audio.
const SAMPLES_MAX: usize = 8_000_000;

/// Where the name is in an `hdlr` box.
const HANDLER_NAME: Range<usize> = 24..usize::MAX;

/// For each box that only groups others, the kinds of boxes that it may contain. Tags and sample entries have their own rules.
const STRUCTURE: [(&[u8; 4], &str); 14] = [
    (b"moov", "mvhd iods mvex"),
    (b"mvex", "mehd trex trep leva"),
    (b"trak", "tkhd load edts tref tapt mdia"),
    (b"edts", "elst"),
    (b"tref", "chap tmcd cdsc cdep sync vdep sbas forc folw fall subt font rndr"),
    (b"tapt", "clef prof enof"),
    (b"mdia", "mdhd hdlr elng minf"),
    (b"minf", "vmhd smhd nmhd sthd gmhd hdlr dinf stbl"),
    (b"gmhd", "gmin text tmcd"),
    (b"dinf", "dref"),
    (b"stbl", "stsd stts ctts cslg stsc stsz stco co64 stss stps sdtp sgpd sbgp subs"),
    (b"moof", "mfhd traf"),
    (b"traf", "tfhd tfdt trun sdtp sgpd sbgp subs"),
    (b"mfra", "tfra mfro"),
];

pub(super) const DATA_IN_FRAGMENTS: RedactError =
    RedactError::Unrecognised("its fragments contain a data track");

/// A recognised track.
#[derive(Debug)]
pub(super) struct Track {
    pub(super) content: Content,
    pub(super) cues: CueCounts,
    /// Whether another track refers to this one for its chapters.
    pub(super) has_chapters: bool,
    box_start: u64,
    box_content: Range<u64>,
}

impl Track {
    pub(super) fn free(&self, blanks: &mut BlanksBuilder) {
        free(self.box_start, self.box_content.clone(), blanks);
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sample {
    pub(super) range: Range<u64>,
    /// The index of its track in [`Index::tracks`].
    pub(super) track: usize,
}

#[derive(Debug, Default)]
pub(super) struct Index {
    pub(super) tracks: Vec<Track>,
    pub(super) samples: Vec<Sample>,
    pub(super) has_fragments: bool,
    has_moov: bool,
    /// The index in `tracks` for each track id.
    track_ids: BTreeMap<u32, usize>,
    /// The content of the `trex` box for each track id.
    fragment_defaults: BTreeMap<u32, Vec<u8>>,
}

impl Index {
    pub(super) fn visit_top_level(
        &mut self,
        it: Placed<'_>,
        blanks: &mut BlanksBuilder,
    ) -> Result<(), RedactError> {
        match &it.kind {
            // Players ignore a second index.
            b"moov" if self.has_moov => it.free(blanks),
            b"moov" => self.visit_moov(it, blanks)?,
            b"moof" => {
                self.add_fragment(it)?;
                redact_group(it, blanks);
            }
            b"mfra" => redact_group(it, blanks),
            _ => tags::redact(it, blanks),
        }
        Ok(())
    }

    fn visit_moov(
        &mut self,
        moov: Placed<'_>,
        blanks: &mut BlanksBuilder,
    ) -> Result<(), RedactError> {
        self.has_moov = true;
        for child in moov.children(0, blanks) {
            match &child.kind {
                b"trak" => self.visit_trak(child, blanks)?,
                _ => redact_child(moov, child, blanks),
            }
        }

        for (_, trak) in boxes(moov.content).filter(|(kind, _)| kind == b"trak") {
            let chapters = find(trak, b"tref").and_then(|tref| u32_at(find(tref, b"chap")?, 0));
            if let Some(track) = chapters.and_then(|id| self.track_ids.get(&id)) {
                self.tracks[*track].has_chapters = true;
            }
        }

        let mvex = find(moov.content, b"mvex").unwrap_or_default();
        for (_, trex) in boxes(mvex).filter(|(kind, _)| kind == b"trex") {
            self.fragment_defaults.insert(u32_at(trex, 4).ok_or(DAMAGED)?, trex.to_vec());
        }
        Ok(())
    }

    fn visit_trak(
        &mut self,
        trak: Placed<'_>,
        blanks: &mut BlanksBuilder,
    ) -> Result<(), RedactError> {
        let Some(content) = sample_entry::redact(trak, blanks)? else {
            trak.free(blanks);
            return Ok(());
        };
        redact_group(trak, blanks);

        let track = self.tracks.len();
        let id = find(trak.content, b"tkhd").and_then(field_after_dates).ok_or(DAMAGED)?;
        self.track_ids.insert(id, track);
        self.tracks.push(Track {
            content,
            cues: CueCounts::default(),
            has_chapters: false,
            box_start: trak.start,
            box_content: trak.content_range(),
        });
        self.add_samples(track, sample_ranges(trak.content, SAMPLES_MAX).ok_or(DAMAGED)?)
    }

    fn add_fragment(&mut self, moof: Placed<'_>) -> Result<(), RedactError> {
        self.has_fragments = true;

        let mut previous_end = moof.start;
        for (_, traf) in boxes(moof.content).filter(|(kind, _)| kind == b"traf") {
            let id = find(traf, b"tfhd").and_then(|tfhd| u32_at(tfhd, 4)).ok_or(DAMAGED)?;
            // Players reject a fragment of a track that was removed.
            let track = *self.track_ids.get(&id).ok_or(DATA_IN_FRAGMENTS)?;
            let trex = self.fragment_defaults.get(&id).ok_or(DAMAGED)?;

            let ranges =
                fragment_sample_ranges(traf, trex, moof.start, previous_end).ok_or(DAMAGED)?;
            previous_end = ranges.last().map_or(previous_end, |last| last.end);
            self.add_samples(track, ranges)?;
        }
        Ok(())
    }

    fn add_samples(&mut self, track: usize, ranges: Vec<Range<u64>>) -> Result<(), RedactError> {
        if self.samples.len() + ranges.len() > SAMPLES_MAX {
            return Err(TOO_MANY_PARTS);
        }
        let ranges = ranges.into_iter().filter(|range| !range.is_empty());
        self.samples.extend(ranges.map(|range| Sample { range, track }));
        Ok(())
    }
}

fn allowed_in(group: Placed<'_>) -> Option<&'static str> {
    STRUCTURE.iter().find(|(kind, _)| **kind == group.kind).map(|(_, kinds)| *kinds)
}

/// Redacts the children of a box of [`STRUCTURE`]. That table has no cycle, which limits the depth of the recursion.
fn redact_group(group: Placed<'_>, blanks: &mut BlanksBuilder) {
    for child in group.children(0, blanks) {
        redact_child(group, child, blanks);
    }
}

fn redact_child(group: Placed<'_>, child: Placed<'_>, blanks: &mut BlanksBuilder) {
    if !allowed_in(group).is_some_and(|kinds| child.is_one_of(kinds)) {
        tags::redact(child, blanks);
    } else if allowed_in(child).is_some() {
        redact_group(child, blanks);
    } else if &child.kind == b"hdlr" {
        child.redact_name(HANDLER_NAME, blanks);
    }
}
