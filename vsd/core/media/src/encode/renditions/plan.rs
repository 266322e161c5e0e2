//! The size, the bitrate and the pieces of a rendition. Every node finds the same from the index of
//! the source.
//!
//! Drafts are stored by these pieces, so where they are cut is a format (`internals/formats.md#drafts`).

use std::ops::Range;

use vs_core::{
    manifest::{Track, TrackKind},
    media::{
        index::FragmentStart,
        mp4::Header,
        rendition::{LADDER, Rendition},
        spatial::spatial_boxes,
    },
};
use vsd_core_state::meta::table::renditions::RenditionRules;

use crate::{
    encode::ladder::{lines_of, source_of},
    frames::mp4::{boxed, to_ticks, to_us},
    packaging::{
        pieces::Boundary,
        presentation::{Presentation, Stream},
    },
    upload::audio_mix::AudioMix,
};

/// A viewer waits for a whole piece, and each costs a keyframe.
const PIECE_US: u64 = 4_050_000;
const QUICK_PIECE_US: u64 = 2_050_000;
/// Keyframes are no closer than this, unless pieces of the source are.
const KEY_GAP_US_MIN: u64 = 900_000;

pub(super) const SAMPLE_RATE: u32 = 48_000;
pub(super) const FRAME_SAMPLES: u64 = 1_024;
/// About 4 s.
const PIECE_FRAMES: u64 = 188;
const CHANNEL_KBPS: u64 = 80;

/// The bitrate limit of a video is at least this, however low that of its source is.
const KBPS_MIN: u64 = 200;
/// TVs play 60 frames a second. Phones record slightly more than they aim at.
const FPS_MILLI_MAX: u32 = 61_000;
const USUAL_FPS_MILLI: u32 = 30_000;
/// x264 takes about this many times as long to encode a pixel as ffmpeg takes to decode one.
const DECODED_PER_ENCODED: u64 = 5;
/// Tone mapping makes a pixel take about this many times as long.
const HDR_COST: u64 = 3;

#[derive(Clone, Debug)]
pub struct Plan {
    pub rendition: Rendition,
    pub(super) source: Stream,
    /// The rendition's track, still without segments or an init segment.
    pub track: Track,
    pub(super) kbps: u64,
    pub(super) rules: RenditionRules,
    /// One in this many frames of the source is kept.
    pub(super) frame_step: u32,
    /// Where each piece starts, and where the last one ends.
    cuts_us: Vec<u64>,
}

impl Plan {
    /// `None` if the name is no rendition, or the video has no source for it.
    pub fn of(presentation: &Presentation, name: &str) -> Option<Self> {
        let rendition = Rendition::from_name(name)?;
        let source =
            source_of(presentation, &rendition).filter(|it| !it.pieces.is_empty())?.clone();
        let from = &source.track;
        let rules = presentation.begun_rules.get(name).copied().unwrap_or(presentation.new_rules);
        let frame_step = match rules {
            RenditionRules::V1 => 1,
            RenditionRules::V2 => from.fps_milli.div_ceil(FPS_MILLI_MAX).max(1),
        };

        let empty = |kind, codec| Track {
            language: from.language.clone(),
            transcoded_from: Some(from.codec.clone()),
            fps_milli: from.fps_milli / frame_step,
            ..Track::new(name, kind, codec)
        };
        let Some(lines) = rendition.lines() else {
            let channels = AudioMix::for_rendition(from.channels).channels();
            let track = Track {
                channels,
                sample_rate: SAMPLE_RATE,
                details: from.details.clone(),
                ..empty(TrackKind::Audio, "aac")
            };
            let kbps = CHANNEL_KBPS * u64::from(channels);
            let cuts_us = audio_cuts_us(&source);
            return Some(Self { rendition, source, track, kbps, rules, frame_step, cuts_us });
        };

        let (width, height) = from.picture().scaled(lines, lines_of(from.picture()));
        let piece_us = if rendition.is_quick() { QUICK_PIECE_US } else { PIECE_US };
        Some(Self {
            rendition,
            track: Track { width, height, ..empty(TrackKind::Video, "h264") },
            kbps: video_kbps(from, lines),
            rules,
            frame_step,
            cuts_us: video_cuts_us(&source, piece_us),
            source,
        })
    }

    pub fn is_audio(&self) -> bool {
        self.track.kind == TrackKind::Audio
    }

    pub fn piece_count(&self) -> u32 {
        u32::try_from(self.cuts_us.len() - 1).unwrap_or(u32::MAX)
    }

    /// When a piece starts. Any number beyond the last gives the end.
    pub fn start_us(&self, piece: u32) -> u64 {
        self.cuts_us[piece.min(self.piece_count()) as usize]
    }

    pub fn span_us(&self, pieces: &Range<u32>) -> Range<u64> {
        self.start_us(pieces.start)..self.start_us(pieces.end)
    }

    pub fn length_us(&self, pieces: Range<u32>) -> u64 {
        self.start_us(pieces.end).saturating_sub(self.start_us(pieces.start))
    }

    pub(super) fn start_ticks(&self, piece: u32) -> i64 {
        to_ticks(self.start_us(piece), self.timescale()).cast_signed()
    }

    /// hls.js shifts the video against the audio whenever the timescale changes, so it is kept.
    pub(super) fn timescale(&self) -> u32 {
        if self.is_audio() {
            return SAMPLE_RATE;
        }
        Header::of_init(&self.source.track.init).map_or(90_000, |header| header.timescale)
    }

    pub(super) fn fps_milli(&self) -> u64 {
        if self.track.fps_milli == 0 { USUAL_FPS_MILLI } else { self.track.fps_milli }.into()
    }

    /// The boxes of the source's sample entry that the rendition keeps.
    pub(super) fn kept_boxes(&self) -> Vec<u8> {
        match self.rules {
            RenditionRules::V1 => Vec::new(),
            RenditionRules::V2 => spatial_boxes(&self.source.track.init)
                .flat_map(|(kind, content)| boxed(kind, &[content]))
                .collect(),
        }
    }

    /// The work in one second of the video, as pixels to encode.
    pub(super) fn pixels_per_s(&self) -> u64 {
        let source = self.source.track.picture();
        let decoded =
            u64::from(source.width) * u64::from(source.height) * u64::from(self.frame_step);
        let encoded = u64::from(self.track.width) * u64::from(self.track.height);
        let cost = if source.hdr.is_some() { HDR_COST } else { 1 };
        (encoded * cost + decoded / DECODED_PER_ENCODED) * self.fps_milli() / 1_000
    }

    /// The keyframes of a piece: its start, and those of the source, where `vsplay` changes tracks.
    pub(crate) fn key_times_us(&self, piece: u32) -> Vec<u64> {
        let span = self.span_us(&(piece..piece + 1));
        let mut times = vec![span.start];
        for key in inside(&self.source, &span).iter().filter(|at| at.start == FragmentStart::Key) {
            let earliest_us = times[times.len() - 1] + KEY_GAP_US_MIN;
            if earliest_us <= key.time_us && key.time_us + KEY_GAP_US_MIN <= span.end {
                times.push(key.time_us);
            }
        }
        times
    }

    /// About how much of the source a run decodes in vain if it begins with this piece.
    pub(super) fn lead_in_us(&self, piece: u32) -> u64 {
        if self.is_audio() {
            return 0;
        }

        let start_us = self.start_us(piece);
        let can_begin = |at: &&Boundary| match at.start {
            FragmentStart::Key => at.time_us <= start_us,
            FragmentStart::RecoveryPoint => at.time_us < start_us,
            FragmentStart::Dependent => false,
        };
        let begin = self.source.boundaries.iter().rfind(can_begin);
        begin.map_or(0, |at| start_us - at.time_us)
    }
}

/// The bitrate is limited by the step of the ladder, and by that of the source. Newer codecs need half
/// the bits of H.264, so theirs counts twice.
fn video_kbps(source: &Track, lines: u32) -> u64 {
    let source_kbps = source.bitrate_bps() / if source.codec == "h264" { 1_000 } else { 500 };
    let step_kbps =
        LADDER.iter().find(|(step, _)| *step >= lines).map_or(u64::MAX, |(_, kbps)| *kbps);
    step_kbps.min(source_kbps.max(KBPS_MIN))
}

/// Divides each piece of the source where its fragments begin. So every cut is the time of a frame, and
/// no piece is empty, whatever the frame rate does.
fn video_cuts_us(source: &Stream, piece_us: u64) -> Vec<u64> {
    let mut cuts = vec![source.boundaries[0].time_us];
    for whole in &source.pieces {
        let mut rest = whole.start_us..whole.start_us + whole.duration_us;
        while !rest.is_empty() {
            rest.start = first_cut_us(source, &rest, piece_us);
            cuts.push(rest.start);
        }
    }
    cuts
}

fn first_cut_us(source: &Stream, rest: &Range<u64>, piece_us: u64) -> u64 {
    if rest.end - rest.start <= piece_us + KEY_GAP_US_MIN {
        return rest.end;
    }

    let all = inside(source, rest);
    let within = &all[..all.partition_point(|at| at.time_us <= rest.start + piece_us)];
    let late_key = within
        .iter()
        .rfind(|at| at.start == FragmentStart::Key && at.time_us >= rest.start + piece_us / 2);
    late_key.or(within.last()).or(all.first()).map_or(rest.end, |at| at.time_us)
}

/// The fragments that begin after the start of a span and before its end.
fn inside<'a>(source: &'a Stream, span: &Range<u64>) -> &'a [Boundary] {
    let before_end =
        &source.boundaries[..source.boundaries.partition_point(|at| at.time_us < span.end)];
    &before_end[before_end.partition_point(|at| at.time_us <= span.start)..]
}

/// All frames lie on one grid that begins at the time 0, whichever run makes them.
fn audio_cuts_us(source: &Stream) -> Vec<u64> {
    let first = to_ticks(source.boundaries[0].time_us, SAMPLE_RATE) / FRAME_SAMPLES;
    let end =
        to_ticks(source.track.duration_us, SAMPLE_RATE).div_ceil(FRAME_SAMPLES).max(first + 1);

    let starts = (0..).map(|piece| first + piece * PIECE_FRAMES).take_while(|frame| *frame < end);
    starts.chain([end]).map(|frame| to_us(frame * FRAME_SAMPLES, SAMPLE_RATE)).collect()
}
