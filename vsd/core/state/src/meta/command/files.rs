//! The commands about the files of uploaded folders. All need command version 27.

use serde::{Deserialize, Serialize};
use vs_core::id::{AccountId, VideoId};
use vs_library::kept::KeptFile;

use crate::meta::table::{
    FolderRename,
    files::{FileId, FileRow},
    gaps::Gap,
};

/// A change of the tree of uploaded files. Each list has at most a page of items, and deleted holders are ignored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FilesCommand {
    /// Records the files that these videos and packs have had since before version 27. Files that share a path are numbered
    /// in this order.
    Record {
        holders: Vec<VideoId>,
    },
    /// Gives paths to the originals of videos. Names beyond the limits of a video are ignored.
    Name {
        names: Vec<(VideoId, KeptFile)>,
        uploader: PathUploader,
    },
    /// Moves the files of these holders that are in a renamed folder.
    Rename {
        rename: FolderRename,
        holders: Vec<VideoId>,
    },
    Change {
        files: Vec<(VideoId, FileId)>,
        change: FileChange,
    },
    /// Replaces the counts of purged files. A count of 0 is deleted.
    GapsSet {
        gaps: Vec<Gap>,
    },
    /// Purges a pack, and is rejected if any file outside the trash would be lost. The `successor` is a pack that was written
    /// with the files that stay, all marked as removed. It takes over their versions and the owner of the pack.
    PackDrop {
        pack: VideoId,
        successor: Option<VideoId>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FileChange {
    Remove,
    Restore,
    /// Erases a removed path of a video. The files of a pack are purged with [`FilesCommand::PackDrop`] instead.
    Purge,
    /// Lets the folder of a file in the trash count as complete without it.
    AcceptGap,
}

/// Who has uploaded a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PathUploader {
    pub account: Option<AccountId>,
    pub is_operator: bool,
}

impl PathUploader {
    /// Returns the owner whose history a new version continues, given the newest versions of its path.
    ///
    /// That is the owner of its holder. An operator's upload belongs to nobody if it was answered with the video of another
    /// account, or if it continues a path from before the library had accounts.
    #[must_use]
    pub fn path_owner(
        self,
        holder_owner: Option<AccountId>,
        newest: &[FileRow],
    ) -> Option<AccountId> {
        let has_version_of = |owner| newest.iter().any(|row| row.owner == owner);
        let continues_unowned = has_version_of(None) && !has_version_of(self.account);
        if self.is_operator && (continues_unowned || holder_owner != self.account) {
            None
        } else {
            holder_owner
        }
    }
}
