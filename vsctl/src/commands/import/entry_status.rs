//! What has become of one entry of a list.

use super::availability::Unavailable;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum EntryStatus {
    /// The library has it, new or not, as the video with this id.
    Stored(String),
    /// It is in the trash, purged, or in the user's archive file.
    Unwanted,
    /// It has shared its id with a video that was purged, and may be that one.
    PerhapsPurged,
    /// yt-dlp has passed over it without an error, as its options may ask.
    Filtered,
    Unavailable(Unavailable),
    /// The run has stopped before it.
    NotTried,
    /// The library has refused it, which is reported already.
    Rejected,
    Failed(String),
}

impl EntryStatus {
    pub(super) fn video(&self) -> Option<&String> {
        if let Self::Stored(video) = self { Some(video) } else { None }
    }
}
