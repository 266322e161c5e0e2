//! What a restore does with one video.

use vs_wire::v1;

use crate::format::contents::Record;

/// What becomes of the details of videos that the library has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PresentVideos {
    Keep,
    /// The library was recovered from a state that is older than the backup.
    CatchUp,
    /// The user has named them, and a run.
    Reset,
}

/// Returns when the video was last trimmed or given another file.
pub(crate) fn replaced_ms_of(video: &v1::Video) -> Option<u64> {
    video.settings.as_ref().and_then(|settings| settings.video_facts().replaced_ms)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RestoreAction {
    Upload,
    LeaveInTrash,
    /// The video was trimmed or got another file between the record and now.
    KeepOtherContent,
    Repair,
    /// The video is there, and may get details or tracks.
    Complete,
}

impl RestoreAction {
    pub(crate) fn of(record: &Record, video: Option<&v1::Video>) -> Self {
        let Some(video) = video else { return Self::Upload };
        if video.status() == v1::VideoStatus::Trashed {
            Self::LeaveInTrash
        } else if replaced_ms_of(video) != record.own.facts.replaced_ms {
            Self::KeepOtherContent
        } else if video.damaged {
            Self::Repair
        } else {
            Self::Complete
        }
    }
}

impl PresentVideos {
    /// Whether a video gets the details of its record. `is_edited` tells whether it was edited since a recovery, if the
    /// library knows that.
    pub(crate) fn resets(
        self,
        record: &Record,
        video: &v1::Video,
        is_edited: Option<bool>,
    ) -> bool {
        match self {
            Self::Keep => false,
            Self::Reset => true,
            Self::CatchUp => {
                is_edited != Some(true)
                    && (record.revision > video.revision || record.revision == 0)
            }
        }
    }
}
