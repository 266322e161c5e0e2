//! The commands about folders, series and watching.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::{
    id::{AccountId, AssetId, Ballot, UploadId, VideoId},
    media::kept_range::KeptRange,
};
use vs_library::{
    dates::{
        clues::DateClues,
        date::{DateSource, RecordedDate},
    },
    field::Field,
    folder::FolderPath,
    kept::KeptFile,
    marks::Skips,
    naming::VideoFacts,
    watching::Languages,
};

use super::files::FilesCommand;
use crate::meta::remnants::Remnant;
use crate::meta::table::{
    accounts::Principals,
    assets::CameraTags,
    edit_basis::EditBasis,
    folders::FolderRename,
    mismatch::TrackMismatch,
    receipts::Receipt,
    sent::{FileReport, ReportKind, Sender, SentFile, SentName},
    sources::PurgedSource,
    uploads::ListingRules,
    watching::{Progress, ViewerId},
};

/// A change of how the library is organised, or of what was watched.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LibraryCommand {
    /// As [`Command::VideoEdit`](crate::meta::Command::VideoEdit), and sets the facts that are given.
    VideoEdit {
        video: VideoId,
        expected_revision: Option<u64>,
        title: Option<String>,
        description: Option<String>,
        tags_set: BTreeMap<String, String>,
        tags_unset: BTreeSet<String>,
        facts: Box<VideoFacts>,
        /// Set if no linearizable read came before the edit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        basis: Option<EditBasis>,
        /// The facts that are removed before the given ones are set.
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        cleared: BTreeSet<Field>,
    },
    /// Moves all of these videos, or none. They are at most a page.
    VideosMove {
        videos: Vec<VideoId>,
        folder: FolderPath,
    },
    /// One step of a rename, for at most a page of videos and of open uploads. Those that are no
    /// longer in the folder are ignored. Its rules are copied, and its links move with the last step.
    FolderRename {
        rename: FolderRename,
        videos: Vec<VideoId>,
        uploads: Vec<UploadId>,
        is_last: bool,
    },
    /// Sets the rule of this owner for a folder. Without viewers it removes that rule, and without
    /// an owner too, everybody's rules for the folder.
    FolderViewersSet {
        folder: FolderPath,
        owner: Option<AccountId>,
        viewers: Option<Principals>,
    },
    /// Stores the reports that are newer than the stored ones. Deleted videos and accounts are
    /// ignored.
    ProgressPut {
        reports: Vec<(ViewerId, VideoId, Progress)>,
    },
    /// Adds to the time for which at most a page of videos were played today. Deleted videos are
    /// ignored.
    WatchTimeAdd {
        watched_ms: BTreeMap<VideoId, u64>,
    },
    LanguagesSet {
        viewer: ViewerId,
        languages: Languages,
    },
    /// A completed backup has listed its videos at this wall time.
    BackupListed {
        listed_ms: u64,
    },
    ContentReplace(Box<ContentReplacement>),
    SkipsSet {
        viewer: ViewerId,
        skips: Skips,
    },
    /// Adds at most a page of the sources that a backup knows to be purged.
    PurgedSourcesAdd {
        sources: Vec<PurgedSource>,
    },
    /// Changes the dates of at most a page of videos: of all, or of none.
    DatesSet {
        changes: Vec<DateChange>,
    },
    Sent {
        sender: Sender,
        change: Box<SentChange>,
    },
    /// Adds at most a page of receipts. Those that the library has stay as they are.
    ReceiptsAdd {
        receipts: Vec<Receipt>,
    },
    /// Makes all of these changes or none. They are at most a page, and the response is that of the first.
    VideosChange {
        changes: Vec<(VideoId, VideoChange)>,
    },
    /// Sets `film_age` of at most a page of videos, which is no edit. Deleted videos are ignored.
    FilmAgesSet {
        ages: Vec<(VideoId, Option<u8>)>,
    },
    /// Replaces the rules of an open upload.
    ListingRulesSet {
        upload: UploadId,
        rules: ListingRules,
    },
    /// Adds to the bytes that were served of these videos today.
    ServedBytesAdd {
        bytes: BTreeMap<VideoId, u64>,
    },
    /// Sets `inherited_age` of at most a page of videos, which is no edit. Deleted videos are ignored.
    InheritedAgesSet {
        ages: Vec<(VideoId, Option<u8>)>,
    },
    /// Takes an added track away from a video, or gives it a transcript, which may still have to be made. It needs command
    /// version 26.
    TrackOwnerSet {
        video: VideoId,
        track: String,
        is_owner: bool,
    },
    /// Takes the words out of at most a page of rows. It needs command version 26.
    RemnantsErase {
        remnants: Vec<Remnant>,
    },
    /// The remnants of all purges up to the one at this log index are erased. It needs command version 26.
    ErasureEnd {
        index: u64,
    },
    /// Adds names to the originals of at most a page of videos, which is no edit. Deleted videos are ignored, and so are
    /// names beyond the limits. It needs command version 26.
    FilesNamed {
        names: Vec<(VideoId, KeptFile)>,
    },
    /// The writer of a pack has read which files it holds. It needs command version 26.
    PackIndexed {
        upload: UploadId,
        ballot: Ballot,
        files: Vec<KeptFile>,
    },
    /// A track of an upload has failed its check, so the upload keeps its original, whatever it asked for. It needs command
    /// version 26.
    OriginalRequired {
        upload: UploadId,
        ballot: Ballot,
    },
    /// The copied tracks of a stored asset were checked, and these have failed. It needs command version 26.
    TracksChecked {
        asset: AssetId,
        mismatches: Vec<TrackMismatch>,
    },
    /// Notes the camera of a file that an earlier release has stored. It needs command version 26.
    CameraFound {
        asset: AssetId,
        camera: CameraTags,
    },
    Files(FilesCommand),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VideoChange {
    Trash,
    Restore,
    Move(FolderPath),
    Viewers(Option<Principals>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DateChange {
    pub video: VideoId,
    /// The revision that the date was worked out from.
    pub expected_revision: u64,
    pub new: NewDate,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewDate {
    Set(RecordedDate),
    Clues(DateClues),
}

impl NewDate {
    pub fn apply_to(self, facts: &mut VideoFacts) {
        match self {
            Self::Set(date) => {
                Field::RecordedAt.clear(facts);
                facts.date = Some(date);
            }
            Self::Clues(clues) => {
                facts.date.take_if(|date| date.source == DateSource::FileTime);
                facts.date_clues = Some(clues);
            }
        }
    }
}

/// A change of the names that a client of WebDAV has sent. None of them deletes a video.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SentChange {
    /// Notes a file, or without one a folder, and the folders around it.
    Put {
        path: FolderPath,
        file: Option<SentFile>,
    },
    /// Gives a file another path.
    Move {
        from: FolderPath,
        to: FolderPath,
        video: Option<FinalName>,
    },
    Forget {
        path: FolderPath,
    },
    /// Adds at most a page of names from a backup. Those that the library has stay as they are.
    Restore {
        names: Vec<SentName>,
    },
    /// Replaces the sender's last report of this kind.
    Report {
        kind: ReportKind,
        report: FileReport,
    },
}

/// What a video is called that was sent under a temporary name. It applies only if the video has not been changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FinalName {
    pub file_name: String,
    pub title: String,
    pub folder: FolderPath,
    pub clues: DateClues,
}

/// Gives a video the content of another one. It keeps its id, and so its links.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContentReplacement {
    pub video: VideoId,
    /// The revision that the file name and the facts were made from.
    pub expected_revision: u64,
    /// The video that has the new content. It is removed.
    pub source: VideoId,
    /// Drawn by the proposer: the id under which the former content goes to the trash.
    pub former: VideoId,
    /// The title of the former content in the trash. It differs from the video's title, which would
    /// otherwise be ambiguous.
    pub former_title: String,
    /// The file name of the former content in the trash, which differs from the video's.
    pub former_file_name: String,
    pub file_name: String,
    pub facts: VideoFacts,
    /// Set if the new content was cut from the former. Messages and positions then move along.
    pub kept: Option<KeptRange>,
}
