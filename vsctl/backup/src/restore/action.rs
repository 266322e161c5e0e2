//! What a restore does with one video.

use vs_wire::v1::{self, VideoVerdict};

use crate::format::contents::Record;

/// What becomes of the details of videos that the library has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PresentVideos {
    /// The library's verdict on each counts.
    Merge,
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
    InTrash,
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
            Self::InTrash
        } else if replaced_ms_of(video) != record.own.facts.replaced_ms {
            Self::KeepOtherContent
        } else if video.damaged {
            Self::Repair
        } else {
            Self::Complete
        }
    }
}

/// How a video that the library does not show comes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Comeback {
    /// With the viewers that it had.
    Open,
    /// As a private video, which none of its links plays.
    Closed,
    /// It stays removed.
    Refused,
}

impl Comeback {
    /// `was_removed` says whether the backup's library had removed it, and `is_wanted` whether the user has asked for it
    /// even so.
    pub(crate) fn of(verdict: VideoVerdict, was_removed: bool, is_wanted: bool) -> Self {
        match verdict {
            VideoVerdict::Removed if !is_wanted => Self::Refused,
            VideoVerdict::Add if !was_removed => Self::Open,
            _ => Self::Closed,
        }
    }
}
