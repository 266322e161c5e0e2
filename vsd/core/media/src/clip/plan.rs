//! Decides where a clip begins and ends, and which bytes of the tracks it needs.

use std::ops::Range;

use vs_core::{
    error::{ErrorCode, Failure},
    manifest::Track,
    media::{index::FragmentStart, kept_range::KeptRange},
    unit::format_position,
};

use crate::packaging::presentation::{Audience, Presentation, Stream};

/// Times are named in milliseconds, so a keyframe that is earlier by less than one is at the start.
pub(super) const ROUNDING_US: u64 = 999;
/// A shorter clip might have no frame of its audio.
const LENGTH_US_MIN: u64 = 100_000;

#[derive(Clone, Debug)]
pub struct ClipPlan {
    pub kept: KeptRange,
    /// The video first, and then the audio with its default first.
    pub tracks: Vec<PlannedTrack>,
}

#[derive(Clone, Debug)]
pub struct PlannedTrack {
    pub track: Track,
    /// Whole fragments, counted from the end of the init segment.
    pub bytes: Range<u64>,
}

impl ClipPlan {
    /// Plans the clip between two marks. An end behind the video stands for the end of the video.
    pub fn new(
        presentation: &Presentation,
        from_us: u64,
        to_us: Option<u64>,
    ) -> Result<Self, Failure> {
        let Range { end: end_us, .. } = marks_us(presentation.duration_us(), from_us, to_us)?;

        let picture = presentation.picture();
        let start_us = match picture {
            Some(picture) => first_start_us(picture, from_us..end_us)?,
            None => from_us,
        };
        Ok(Self::keeping(presentation, KeptRange { start_us, end_us }))
    }

    /// Plans a clip that keeps every frame.
    #[must_use]
    pub fn whole(presentation: &Presentation) -> Self {
        // The duration is rounded, and the last frame of audio must not be cut off for that.
        let end_us = presentation.duration_us() + 1_000_000;
        Self::keeping(presentation, KeptRange { start_us: 0, end_us })
    }

    fn keeping(presentation: &Presentation, kept: KeptRange) -> Self {
        let planned = |stream: &Stream| PlannedTrack {
            track: stream.track.clone(),
            bytes: fragments_in(stream, kept),
        };
        Self { kept, tracks: clipped_streams(presentation).map(planned).collect() }
    }
}

/// The stored tracks that a clip is made of: the video, and then the audio with its default first.
pub fn clipped_streams(presentation: &Presentation) -> impl Iterator<Item = &Stream> {
    presentation.picture().into_iter().chain(presentation.audio(Audience::Source))
}

/// Checks the marks against the length of the video. An end behind the video stands for its end.
pub fn marks_us(duration_us: u64, from_us: u64, to_us: Option<u64>) -> Result<Range<u64>, Failure> {
    let end_us = to_us.map_or(duration_us, |to_us| to_us.min(duration_us));
    if from_us >= duration_us {
        let length = format_position(duration_us / 1_000);
        return Err(invalid("the start is past the end of the video")
            .because(format!("the video ends at {length}")));
    }
    if end_us < from_us + LENGTH_US_MIN {
        return Err(invalid("the end must be at least 0.1 s after the start"));
    }
    Ok(from_us..end_us)
}

/// Whether a clip between these marks can begin with a keyframe that is shown at this time.
pub(super) fn can_start_at(key_us: u64, marks_us: &Range<u64>) -> bool {
    key_us.saturating_add(ROUNDING_US) >= marks_us.start
        && key_us.saturating_add(LENGTH_US_MIN) <= marks_us.end
}

/// The first time in a range at which the picture can begin.
fn first_start_us(picture: &Stream, range: Range<u64>) -> Result<u64, Failure> {
    // The last boundary is the end of the track.
    let fragments = &picture.boundaries[..picture.boundaries.len() - 1];
    if fragments.first().is_none_or(|first| range.start <= first.time_us) {
        return Ok(range.start);
    }

    let is_in_range = |us: u64| can_start_at(us, &range);
    let starts_us =
        |least| fragments.iter().filter(move |at| at.start >= least).map(|at| at.time_us);

    // Browsers need a rendition of a clip that begins at a recovery point, so an IDR picture is better
    // if the track has them regularly.
    let key_us = if picture.is_independent {
        starts_us(FragmentStart::Key).find(|us| is_in_range(*us))
    } else {
        None
    };
    let start_us =
        key_us.or_else(|| starts_us(FragmentStart::RecoveryPoint).find(|us| is_in_range(*us)));
    start_us.ok_or_else(|| {
        no_keyframe(&Vec::from_iter(starts_us(FragmentStart::RecoveryPoint)), range.start)
    })
}

/// The refusal of a range without a keyframe, with the nearest ones.
pub fn no_keyframe(keys_us: &[u64], from_us: u64) -> Failure {
    let (earlier, later) =
        keys_us.split_at(keys_us.partition_point(|us| us.saturating_add(ROUNDING_US) < from_us));
    let position = |us: &u64| format_position(us / 1_000);
    let before = earlier.last().map_or(format_position(0), position);

    let hint = match later.first() {
        Some(next) => format!(
            "start at the previous keyframe ({before}), or end after the next one ({})",
            position(next)
        ),
        None if earlier.len() > 1 => format!("start at the last keyframe ({before})"),
        None => "the only keyframe is at the start, so only the end can be cut off".to_owned(),
    };
    invalid("no keyframe between the start and the end")
        .because("a clip must start at a keyframe to avoid re-encoding")
        .hint(hint)
}

/// The bytes of all fragments that may have frames in a range.
fn fragments_in(stream: &Stream, kept: KeptRange) -> Range<u64> {
    let fragments = &stream.boundaries;
    let first = fragments.partition_point(|at| at.time_us <= kept.start_us).saturating_sub(1);
    let end = fragments.partition_point(|at| at.time_us < kept.end_us).min(fragments.len() - 1);
    fragments[first].offset..fragments[end.max(first)].offset
}

fn invalid(what: &str) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}
