//! Runs ffmpeg for the first two steps of [trimming](super::trim): the list of frames, and the
//! opening.

use super::{
    excerpt::{ExcerptError, read_excerpt, unfit},
    ffmpeg_args::Excerpt,
    host::MediaHost,
    segment::SEGMENT_BYTES_SOFT,
    track_plan::TrackPlan,
    trim::{
        frame_list::CutFinder,
        joiner::Trim,
        opening::{Opening, encoder_args},
    },
};

/// The most frames of an opening. Each is held in memory, and each keyframe gets parameter sets.
const OPENING_FRAMES_MAX: usize = 2_000;
const TOO_FAR: &str = "its first keyframe is too far from the cut";

/// Finds the cut of a video stream, and encodes its opening.
pub(super) async fn find_trim(
    host: &impl MediaHost,
    plan: &TrackPlan,
) -> Result<Trim, ExcerptError> {
    let stream = plan.stream;
    let mut finder = CutFinder::default();
    read_excerpt(host, Excerpt::FrameList { stream }, |bytes| finder.push(bytes).map_err(unfit))
        .await?;
    let cut = finder.finish().map_err(unfit)?;
    if cut.opening == 0 {
        return Ok(Trim { cut, opening: Opening::default() });
    }
    if cut.opening > OPENING_FRAMES_MAX {
        return Err(unfit(TOO_FAR));
    }

    let encoder = encoder_args(&plan.codec, &plan.coding)
        .ok_or_else(|| unfit("an edit list hides its first frames"))?;
    let mut mp4 = Vec::new();
    let collect = |bytes: &[u8]| {
        mp4.extend_from_slice(bytes);
        if mp4.len() > SEGMENT_BYTES_SOFT {
            return Err(unfit(TOO_FAR));
        }
        Ok(())
    };
    let excerpt = Excerpt::Opening { stream, frames: cut.opening, encoder: &encoder };
    read_excerpt(host, excerpt, collect).await?;

    let opening = Opening::read(&mp4, cut.opening)
        .ok_or_else(|| unfit("the frames before its first keyframe cannot be decoded"))?;
    Ok(Trim { cut, opening })
}
