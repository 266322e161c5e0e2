//! Takes the frames that a clip keeps out of the fragments of its tracks, in the order of their times.

use std::collections::VecDeque;

use bytes::Bytes;
use futures::{Stream, TryStreamExt};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::TrackKind,
    media::{
        index::FragmentStart,
        kept_range::KeptRange,
        mp4::{Fragment, Header, Mp4Piece, Splitter},
    },
};

use super::plan::{ClipPlan, PlannedTrack};
use crate::frames::mp4::to_us;

/// One picture, or one frame of audio. Its times are ticks of the uncut track.
#[derive(Clone, Debug)]
pub struct KeptFrame {
    pub decoded_at: u64,
    pub duration: u64,
    pub shown_at: u64,
    /// Whether decoding can begin here.
    pub is_sync: bool,
    /// Where its data begins in the stored track, counted from the end of the init segment.
    pub offset: u64,
    pub data: Bytes,
}

/// The frames that are kept of one fragment, in decoding order.
#[derive(Debug)]
pub struct FrameRun {
    /// The index of its track in the plan.
    pub track: usize,
    pub frames: Vec<KeptFrame>,
    start_us: u64,
}

/// Reads all tracks of a plan side by side. The same tracks always give the same runs.
#[derive(Debug)]
pub struct ClipReader<S> {
    tracks: Vec<TrackReader<S>>,
}

impl<S: Stream<Item = Result<Bytes, Failure>> + Unpin> ClipReader<S> {
    /// `open` gives the planned bytes of a track.
    pub fn new(plan: &ClipPlan, open: impl Fn(&PlannedTrack) -> S) -> Result<Self, Failure> {
        let mut tracks = Vec::new();
        for (index, planned) in plan.tracks.iter().enumerate() {
            tracks.push(TrackReader::new(index, planned, plan.kept, open(planned))?);
        }
        Ok(Self { tracks })
    }

    /// The earliest run that was not returned yet.
    pub async fn next_run(&mut self) -> Result<Option<FrameRun>, Failure> {
        for track in &mut self.tracks {
            track.fill().await?;
        }

        let waiting = self.tracks.iter_mut().filter(|track| !track.runs.is_empty());
        let earliest = waiting.min_by_key(|track| track.runs[0].start_us);
        Ok(earliest.and_then(|track| track.runs.pop_front()))
    }
}

#[derive(Debug)]
struct TrackReader<S> {
    index: usize,
    is_video: bool,
    kept: KeptRange,
    bytes: S,
    splitter: Splitter,
    header: Header,
    /// Where the next fragment begins in the track.
    fragment_offset: u64,
    runs: VecDeque<FrameRun>,
    /// When the first frame that was kept is shown.
    first_shown_at: Option<u64>,
    has_ended: bool,
}

impl<S: Stream<Item = Result<Bytes, Failure>> + Unpin> TrackReader<S> {
    fn new(
        index: usize,
        planned: &PlannedTrack,
        kept: KeptRange,
        bytes: S,
    ) -> Result<Self, Failure> {
        let track = &planned.track;
        let mut splitter = Splitter::default();
        splitter.push(&track.init).map_err(|error| unknown_form().because(error))?;

        Ok(Self {
            index,
            is_video: track.kind == TrackKind::Video,
            kept,
            bytes,
            splitter,
            header: Header::of_init(&track.init).ok_or_else(unknown_form)?,
            fragment_offset: planned.bytes.start,
            runs: VecDeque::new(),
            first_shown_at: None,
            has_ended: false,
        })
    }

    /// Reads until a run is waiting, or the track has no more.
    async fn fill(&mut self) -> Result<(), Failure> {
        while self.runs.is_empty() && !self.has_ended {
            let Some(bytes) = self.bytes.try_next().await? else {
                self.has_ended = true;
                return std::mem::take(&mut self.splitter)
                    .finish()
                    .map_err(|error| unknown_form().because(error));
            };

            for piece in
                self.splitter.push(&bytes).map_err(|error| unknown_form().because(error))?
            {
                if let Mp4Piece::Fragment(fragment) = piece {
                    self.take_frames(&fragment)?;
                    self.fragment_offset += fragment.bytes.len() as u64;
                }
            }
        }
        Ok(())
    }

    fn take_frames(&mut self, fragment: &Fragment) -> Result<(), Failure> {
        let samples = fragment.decoded_samples(&self.header).ok_or_else(unknown_form)?;

        let mut frames = Vec::new();
        for (nth, (decoded, sample)) in samples.into_iter().enumerate() {
            // The edit list of the track hides a frame that is earlier than its start.
            let Ok(shown_at) = u64::try_from(sample.time) else { continue };
            let in_fragment = sample.data.as_ptr().addr() - fragment.bytes.as_ptr().addr();
            let frame = KeptFrame {
                decoded_at: decoded.start,
                duration: decoded.end - decoded.start,
                shown_at,
                is_sync: !self.is_video || (nth == 0 && fragment.start != FragmentStart::Dependent),
                offset: self.fragment_offset + in_fragment as u64,
                data: sample.data,
            };

            // The pictures that are decoded after one that is cut away may need it, so they go too.
            self.has_ended |= self.is_too_late(&frame);
            if !self.has_ended && !self.is_too_early(&frame) {
                self.first_shown_at.get_or_insert(frame.shown_at);
                frames.push(frame);
            }
        }

        if !frames.is_empty() {
            self.runs.push_back(FrameRun {
                track: self.index,
                frames,
                start_us: fragment.start_us,
            });
        }
        Ok(())
    }

    fn is_too_early(&self, frame: &KeptFrame) -> bool {
        match self.first_shown_at {
            // In an open GOP, the pictures that are shown before the keyframe need the GOP before.
            Some(first) => frame.shown_at < first,
            None => to_us(frame.shown_at, self.header.timescale) < self.kept.start_us,
        }
    }

    /// A picture is a moment, but a frame of audio has to end in time as a whole.
    fn is_too_late(&self, frame: &KeptFrame) -> bool {
        let in_us = |ticks| to_us(ticks, self.header.timescale);
        if self.is_video {
            in_us(frame.shown_at) >= self.kept.end_us
        } else {
            in_us(frame.shown_at.saturating_add(frame.duration)) > self.kept.end_us
        }
    }
}

pub(super) fn unknown_form() -> Failure {
    Failure::new(ErrorCode::Internal, "a track of the video has an unknown format")
        .hint("run `vsctl video reprocess ID` to rebuild its tracks")
}
