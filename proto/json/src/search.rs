//! What a search adds to the keys of a video.

use schemars::JsonSchema;
use vs_wire::v1;

use crate::values::{non_empty, row};

row! {
    /// Where a search has found its words in a video.
    #[derive(JsonSchema)]
    pub struct MatchRow(video: &v1::Video) {
        video_id: String = video.id.clone(),
        /// The start of the moment that matches best. Absent if the video was found by its names or its description.
        #[serde(skip_serializing_if = "Option::is_none")]
        start_ms: Option<u64> = video.best_moment.as_ref().map(|moment| moment.start_ms),
        #[serde(skip_serializing_if = "Option::is_none")]
        excerpt: Option<String> = video.best_moment.as_ref().map(|moment| moment.excerpt.clone()),
        /// Further moments, the best first.
        hits: Vec<MomentRow> = video.further_moments.iter().map(MomentRow::new).collect(),
    }
}

row! {
    /// A cue or a chapter.
    #[derive(JsonSchema)]
    pub struct MomentRow(moment: &v1::Moment) {
        start_ms: u64 = moment.start_ms,
        excerpt: String = moment.excerpt.clone(),
        /// The subtitle track, or `chat` for a message; null for a chapter.
        track: Option<String> = non_empty(&moment.track),
    }
}
