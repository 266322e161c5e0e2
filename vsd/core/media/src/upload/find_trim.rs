//! Runs ffmpeg for the first two steps of [trimming](super::trim): the list of frames, and the
//! opening.

use vs_core::error::Failure;

use super::{
    ffmpeg_args::Excerpt,
    host::{MediaHost, ProcessError, Program, unless_cancelled},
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

/// Why a stream has no trim.
#[derive(Debug)]
pub(super) enum TrimError {
    /// The stream cannot be trimmed by copying, and must be transcoded.
    Unfit(String),
    Process(ProcessError),
    /// ffmpeg cannot be started, or processing stops.
    Interrupted(Failure),
}

fn unfit(why: impl ToString) -> TrimError {
    TrimError::Unfit(why.to_string())
}

/// Finds the cut of a video stream, and encodes its opening.
pub(super) async fn find_trim(host: &impl MediaHost, plan: &TrackPlan) -> Result<Trim, TrimError> {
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

/// Passes all of an excerpt to `take`.
async fn read_excerpt(
    host: &impl MediaHost,
    excerpt: Excerpt<'_>,
    mut take: impl FnMut(&[u8]) -> Result<(), TrimError> + Send,
) -> Result<(), TrimError> {
    let started = unless_cancelled(host, host.start_excerpt(excerpt)).await;
    let mut program = started.flatten().map_err(TrimError::Interrupted)?;

    let reading = async {
        while let Some((_, bytes)) = program.read().await.map_err(TrimError::Process)? {
            take(&bytes)?;
        }
        // Errors in the file are noted by the pass that follows.
        program.wait().await.map(drop).map_err(TrimError::Process)
    };
    let ended = unless_cancelled(host, reading).await;
    program.kill().await;
    ended.map_err(TrimError::Interrupted)?
}
