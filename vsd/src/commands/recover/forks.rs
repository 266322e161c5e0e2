//! Describes the two sides of a fork for the plan of a recovery.

use std::path::Path;

use vs_core::{
    error::Failure,
    text::{counted, sanitize},
};
use vsd_base::system::rfc3339;
use vsd_cluster::journal::replayed::ReplayedHistory;
use vsd_core_cluster::journal::{
    histories::{Ancestry, videos_only_in},
    position::LogPosition,
};
use vsd_core_state::meta::{View, table::VideoRecord};

use super::source::Sources;

/// How many videos of one side are named.
const NAMED_VIDEOS_MAX: usize = 20;

/// A history that the recovery gives up.
#[derive(Debug)]
pub(super) struct OtherHistory {
    last: LogPosition,
    /// Whether a journal has it. Only then does the node keep its videos.
    is_in_journal: bool,
    /// The videos that only this history has.
    own_videos: Vec<VideoRecord>,
    /// The videos that only the recovered history has.
    recovered_videos: Vec<VideoRecord>,
}

impl OtherHistory {
    /// Compares the state that is recovered with each history that has parted from it.
    pub(super) fn find_all(
        recovered: View<'_>,
        sources: &Sources<'_>,
        scratch: &Path,
    ) -> Result<Vec<Self>, Failure> {
        let mut others = Vec::new();
        for replay in sources.diverging_journals() {
            others.push(Self::of(&ReplayedHistory::of(&replay, scratch)?, recovered, true)?);
        }

        // The journal of that history may only lack its last lazy entries.
        if let Some(data_dir) = sources.dropped_data_dir() {
            let fill = |mut state| data_dir.copy_into(&mut state).map(|()| state);
            let history = ReplayedHistory::build(data_dir.last, scratch, fill)?;
            let mut other = Self::of(&history, recovered, false)?;

            let journaled: Vec<_> =
                others.iter().flat_map(|it| &it.own_videos).map(|it| it.id).collect();
            other.own_videos.retain(|video| !journaled.contains(&video.id));
            if !other.own_videos.is_empty() {
                others.push(other);
            }
        }
        Ok(others)
    }

    fn of(
        history: &ReplayedHistory,
        recovered: View<'_>,
        is_in_journal: bool,
    ) -> Result<Self, Failure> {
        let tables = history.tables();
        let other = View::new(&tables);
        Ok(Self {
            last: history.last,
            is_in_journal,
            own_videos: videos_only_in(other, recovered, Ancestry::MaybeForked)?,
            recovered_videos: videos_only_in(recovered, other, Ancestry::MaybeForked)?,
        })
    }

    /// Whether the node would keep every video of this history, so that `vsd extract` can save it.
    pub(super) fn is_kept(&self) -> bool {
        self.is_in_journal || self.own_videos.is_empty()
    }

    /// Returns the lines of the plan.
    pub(super) fn describe(&self) -> String {
        let place = if self.is_in_journal { "a journal" } else { "the data directory" };
        let LogPosition { index, wall_ms, .. } = self.last;

        let mut text =
            format!("! {place} has another history, up to {}, entry {index}\n", rfc3339(wall_ms));
        text += &list_videos("only that history has", &self.own_videos);
        text += &list_videos("only the recovered history has", &self.recovered_videos);
        text
    }
}

fn list_videos(heading: &str, videos: &[VideoRecord]) -> String {
    let mut text = format!("  {heading} {}\n", counted(videos.len(), "video"));
    for video in videos.iter().take(NAMED_VIDEOS_MAX) {
        text += &format!("    {}  {}\n", video.id.short(), sanitize(&video.naming().title));
    }
    if videos.len() > NAMED_VIDEOS_MAX {
        text += &format!("    and {} more\n", videos.len() - NAMED_VIDEOS_MAX);
    }
    text
}
