//! What a backup knows of the last `vsctl backup create`: whether it ended, and what it left out.

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    text::counted,
};

/// An error names this many videos, and counts the rest.
const NAMED_MAX: usize = 20;

/// The state of the last run. It is written when the run begins, and updated when it ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct LastRun {
    pub(crate) began_at_ms: u64,
    /// Whether the run went through all videos. It was not killed, and its disk did not fill up.
    pub(crate) has_ended: bool,
    /// While it runs: the videos that the backup has no record of. Afterwards: those whose copy
    /// failed.
    pub missing: Vec<MissingVideo>,
    pub(crate) access: AccessOutcome,
    /// The run whose [inventory](super::inventory) the next one can go on from: this one once it has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) inventory_ms: Option<u64>,
}

/// A video that a run still had to copy.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct MissingVideo {
    pub id: VideoId,
    pub title: String,
}

/// What became of accounts and links.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AccessOutcome {
    Saved,
    /// The library has no accounts.
    NotNeeded,
    /// No admin ran it, there was no quorum, or it did not get that far.
    LeftOut,
}

impl LastRun {
    /// Why the backup is not a whole copy of its library, if it is not. `began` is the time of the
    /// run as people read it.
    pub(crate) fn incompleteness(
        &self,
        has_record: impl Fn(VideoId) -> bool,
        began: &str,
    ) -> Option<Failure> {
        // A run that was killed still lists the videos that it had copied.
        let missing: Vec<_> =
            self.missing.iter().filter(|video| self.has_ended || !has_record(video.id)).collect();

        let why = match (self.has_ended, missing.len()) {
            (true, 0) => return None,
            (true, count) => {
                format!(
                    "its last run (started {began}) could not copy {}:",
                    counted(count, "video")
                )
            }
            (false, 0) => format!(
                "its last run (started {began}) did not finish, so changes to videos may be missing"
            ),
            (false, count) => {
                format!(
                    "its last run (started {began}) did not finish and is missing {}:",
                    counted(count, "video")
                )
            }
        };

        let mut failure =
            Failure::new(ErrorCode::Integrity, "the backup is not complete").because(why);
        for video in missing.iter().take(NAMED_MAX) {
            failure = failure.because(format!("{}  {}", video.id.short(), video.title));
        }
        if missing.len() > NAMED_MAX {
            failure = failure.because(format!(
                "and {} more, listed in `v-stack/backup.json`",
                missing.len() - NAMED_MAX
            ));
        }
        Some(failure)
    }
}
