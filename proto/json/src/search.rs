//! What a search adds to the keys of a video, and what the list of duplicates does.

use schemars::JsonSchema;
use vs_wire::v1::{self, duplicate::Relation};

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
        /// The subtitle track, `chat` for a message, or `picture` for what is seen; null for a chapter.
        track: Option<String> = non_empty(&moment.track),
    }
}

row! {
    /// How a video relates to the others that show its recording.
    #[derive(JsonSchema)]
    pub struct CopyRow(group: u64, copy: &v1::Duplicate) {
        /// Counts the groups of a list from 1.
        group: u64 = group,
        /// `best`, or how it differs from that: `identical`, `remuxed`, `encoded`, `scaled` or `cut`.
        relation: &'static str = relation_name(copy.relation()),
        /// Where a cut begins in the best video.
        start_ms: Option<u64> = (copy.relation() == Relation::Cut).then_some(copy.start_ms),
        /// What purging it frees on the nodes.
        freed_bytes: u64 = copy.freed_bytes,
        /// What it has and the best video does not, such as files, tracks or more pixels. For the best one, what no copy has.
        only_here: Vec<String> = copy.only_here.clone(),
        /// Deleting it loses nothing, because a video that is not expendable has its bytes, details and paths.
        expendable: bool = copy.is_expendable,
    }
}

fn relation_name(relation: Relation) -> &'static str {
    match relation {
        Relation::Best => "best",
        Relation::Identical => "identical",
        Relation::Remuxed => "remuxed",
        Relation::Encoded => "encoded",
        Relation::Scaled => "scaled",
        Relation::Cut => "cut",
    }
}
