//! What the owner of a library should have.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};

/// All videos, by their ids.
pub(super) type Videos = BTreeMap<String, Video>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Video {
    pub(super) media: Media,
    pub(super) details: Details,
    /// The SHA-256 of its subtitles and of its pictures.
    pub(super) sidecars: BTreeSet<String>,
    pub(super) messages: BTreeSet<String>,
    pub(super) position_ms: u64,
    /// Whether the playlist of the owner has it.
    pub(super) is_in_playlist: bool,
    /// Where its intro ends.
    pub(super) intro_ms: Option<u64>,
    pub(super) is_trashed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Media {
    /// The uploaded file comes back byte for byte.
    Original { file: PathBuf, sha256: String },
    /// A restore packs the tracks anew, so only the decoded pictures stay the same. It has audio.
    Tracks { pictures_md5: String },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Details {
    pub(super) title: String,
    pub(super) description: String,
    /// What its `.nfo` has said, as JSON.
    pub(super) about: String,
    pub(super) owner: Option<String>,
    /// `None` stands for every account.
    pub(super) viewers: Option<Vec<String>>,
    pub(super) created_at: String,
}

/// The videos as they were when a backup or a snapshot was made.
#[derive(Clone, Debug, Default)]
pub(super) struct Saved {
    pub(super) step: usize,
    pub(super) videos: Videos,
}

impl Saved {
    /// What a new library gets from this backup. Videos in the trash are not restored.
    pub(super) fn restored(&self) -> Videos {
        let mut videos = self.videos.clone();
        videos.retain(|_, video| !video.is_trashed);
        videos
    }

    /// What a library should have that is recovered from this snapshot, and then restored from a
    /// backup. The newer of the two counts, but a restore moves nothing into or out of the trash.
    pub(super) fn recovered_with(&self, backup: &Saved) -> Videos {
        let mut videos = self.videos.clone();
        for (id, saved) in backup.restored() {
            let is_trashed = videos.get(&id).is_some_and(|video| video.is_trashed);
            if backup.step > self.step && !is_trashed {
                videos.insert(id, saved);
            }
        }
        videos
    }
}
