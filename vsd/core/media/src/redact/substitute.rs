//! An MP4 of a video's stored tracks, which a guest downloads when the original cannot be redacted.
//!
//! It is a clip of the whole video. It is not stored: its header is kept in memory, with the ranges of the tracks that follow it.

use std::ops::Range;

use bytes::Bytes;
use futures::stream::BoxStream;
use vs_core::{error::Failure, manifest::Track};

use super::{
    blanks::{Blanks, BlanksBuilder, index_of},
    error::RedactError,
    stored::{redact_init, redacted_init},
};
use crate::{
    clip::{
        movie::Movie,
        plan::{ClipPlan, PlannedTrack},
        reader::ClipReader,
    },
    packaging::presentation::Presentation,
};

#[derive(Debug)]
pub struct Substitute {
    header: Bytes,
    tracks: Vec<Track>,
    extents: Vec<Extent>,
    /// What is overwritten in the frames, by their offsets behind the header.
    blanks: Blanks,
}

/// Frames that follow each other both in a stored track and in the substitute.
#[derive(Debug)]
struct Extent {
    /// Where they begin in the substitute, counted from the end of its header.
    start: u64,
    track: usize,
    in_track: Range<u64>,
}

impl Extent {
    fn end(&self) -> u64 {
        self.start + (self.in_track.end - self.in_track.start)
    }
}

/// A part of a range of a [`Substitute`].
#[derive(Clone, Debug)]
pub enum SubstitutePart {
    Header(Bytes),
    /// The bytes `in_track` of one of [`Substitute::tracks`]. They begin at `start` behind the header.
    Frames {
        track: usize,
        in_track: Range<u64>,
        start: u64,
    },
}

impl Substitute {
    /// Reads the picture and the audio once, to list their frames. `open` reads the planned bytes of a track.
    ///
    /// # Errors
    /// When a read fails, or the tracks contain more unrecognised data than can be blanked.
    pub async fn plan(
        presentation: &Presentation,
        open: impl Fn(&PlannedTrack) -> BoxStream<'static, Result<Bytes, Failure>>,
    ) -> Result<Self, RedactError> {
        let mut plan = ClipPlan::whole(presentation);
        let mut reader = ClipReader::new(&plan, open)?;
        let tracks = Vec::from_iter(plan.tracks.iter().map(|planned| planned.track.clone()));

        let mut formats = Vec::new();
        for planned in &mut plan.tracks {
            formats.push(redact_init(&planned.track.init, &mut BlanksBuilder::default()));
            planned.track.init = redacted_init(planned.track.init.clone().into())?.into();
        }

        let mut movie = Movie::new(&plan)?;
        let mut blanks = BlanksBuilder::default();
        let mut extents: Vec<Extent> = Vec::new();
        while let Some(run) = reader.next_run().await? {
            movie.add(&run)?;
            for frame in &run.frames {
                let start = extents.last().map_or(0, Extent::end);
                if let Some(format) = formats[run.track] {
                    format.redact(start, &frame.data, &mut blanks);
                }

                let in_track = frame.offset..frame.offset + frame.data.len() as u64;
                match extents.last_mut() {
                    Some(last)
                        if last.track == run.track && last.in_track.end == in_track.start =>
                    {
                        last.in_track.end = in_track.end;
                    }
                    _ => extents.push(Extent { start, track: run.track, in_track }),
                }
            }
        }
        Ok(Self { header: movie.header(&[])?.into(), tracks, extents, blanks: blanks.build()? })
    }

    /// Returns the length of the file.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.header.len() as u64 + self.extents.last().map_or(0, Extent::end)
    }

    /// Returns about how much memory this takes, for a cache.
    #[must_use]
    pub fn memory_bytes(&self) -> usize {
        self.header.len() + size_of_val(self.extents.as_slice()) + self.blanks.memory_bytes()
    }

    /// Returns the stored tracks that the file is made of.
    #[must_use]
    pub fn tracks(&self) -> &[Track] {
        &self.tracks
    }

    /// Returns what is overwritten in the frames, by their offsets behind the header.
    #[must_use]
    pub fn blanks(&self) -> &Blanks {
        &self.blanks
    }

    /// Returns what a range of the file consists of.
    #[must_use]
    pub fn parts(&self, range: Range<u64>) -> Vec<SubstitutePart> {
        let header_bytes = self.header.len() as u64;
        let [header_start, header_end] =
            [range.start, range.end].map(|at| index_of(at.min(header_bytes)));
        let [start, end] = [range.start, range.end].map(|at| at.saturating_sub(header_bytes));

        let mut parts = Vec::new();
        if header_start < header_end {
            parts.push(SubstitutePart::Header(self.header.slice(header_start..header_end)));
        }

        let first = self.extents.partition_point(|extent| extent.end() <= start);
        for extent in self.extents[first..].iter().take_while(|extent| extent.start < end) {
            let wanted = start.max(extent.start)..end.min(extent.end());
            let in_track = |at: u64| extent.in_track.start + (at - extent.start);
            parts.push(SubstitutePart::Frames {
                track: extent.track,
                in_track: in_track(wanted.start)..in_track(wanted.end),
                start: wanted.start,
            });
        }
        parts
    }
}
