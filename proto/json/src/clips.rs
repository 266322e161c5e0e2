//! Clips, and videos that have got other content.

use schemars::JsonSchema;
use vs_wire::v1;

use super::values::{non_empty, row};

row! {
    /// A part of a video.
    #[derive(JsonSchema)]
    pub struct ClipRow(clip: &v1::Clip) {
        /// The result, or in a dry run the video that would be cut.
        video_id: Option<String> = clip.video.as_ref().map(|video| video.id.clone()),
        title: Option<String> = clip.video.as_ref().map(|video| video.title.clone()),
        /// What is kept, in the times of the uncut video.
        start_ms: u64 = clip.start_ms,
        end_ms: u64 = clip.end_ms,
        /// How far the start has moved forward, to a keyframe.
        start_moved_ms: u64 = clip.start_moved_ms,
        /// The video in the trash that has all of it, if the clip has taken its place.
        uncut_id: Option<String> = non_empty(&clip.uncut),
        /// What the result does not have.
        warnings: Vec<String> = clip.warnings.clone(),
        /// Those warnings that are about the streams of the original. To replace it, they have to be accepted.
        losses: Vec<String> = clip.losses.clone(),
    }
}

row! {
    /// A video that has got another file.
    #[derive(JsonSchema)]
    pub struct ReplacementRow(replacement: &v1::Replacement) {
        video_id: Option<String> = replacement.video.as_ref().map(|video| video.id.clone()),
        title: Option<String> = replacement.video.as_ref().map(|video| video.title.clone()),
        /// The video in the trash that has the former file.
        former_id: Option<String> = non_empty(&replacement.former),
        /// What became of its subtitles and its pictures.
        notices: Vec<String> = replacement.notices.clone(),
    }
}
