//! What the upload of one file is given, and how it has ended.

use std::path::PathBuf;

use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
    text::sanitize,
};
use vs_json::{values::non_empty, video::is_stored};
use vs_library::folder::FolderPath;
use vs_wire::{
    failure_from_wire,
    v1::{self, SessionState},
};

use super::{
    hash_cache::StampedHash,
    limits::BandwidthLimit,
    options::{VideoOptions, WaitUntil},
};

pub const DUPLICATE: &str = "the library already has this content";

/// Options that all files of a command share.
#[derive(Clone, Debug)]
pub struct TransferOptions {
    pub options: VideoOptions,
    pub wait: WaitUntil,
    /// Whether the library has to read its copy of a duplicate. Local files are then read from their card or disk, and not
    /// from the page cache.
    pub verifies_duplicates: bool,
    pub limiter: BandwidthLimit,
    /// Whether to use resume records.
    pub resumable: bool,
    /// The cluster in the key of resume records.
    pub cluster: String,
    /// The paths of the command line.
    pub roots: Vec<PathBuf>,
    /// The session to resume, if it was named.
    pub session: Option<UploadId>,
    /// The encoding of subtitles that are not Unicode, if it was named.
    pub encoding: Option<&'static encoding_rs::Encoding>,
}

/// How the upload of one file ended.
#[derive(Debug, Default)]
pub struct UploadOutcome {
    /// The name of its input, as it is shown.
    pub path: String,
    /// Empty for standard input.
    pub input: PathBuf,
    pub session: Option<v1::Session>,
    pub bytes: u64,
    pub sha256: Option<String>,
    pub failure: Option<Failure>,
    /// The resume record of a file that is uploaded, if it is one of several.
    pub record: Option<PathBuf>,
    /// Files beside the video that were stored as its tracks.
    pub sidecars: Vec<PathBuf>,
    /// What is missing from the video.
    pub warnings: Vec<String>,
    /// What was assumed, and what is still to be done.
    pub notices: Vec<String>,
    /// Whether bytes that the library has already become another video.
    pub is_new_video: bool,
    /// Whether the library was only asked about its remembered hash, and no session was begun.
    pub is_known: bool,
    /// Whether an interrupted run of the same command had stored the file.
    pub was_stored_earlier: bool,
    /// Whether a file beside the video says that it was watched.
    pub is_watched: bool,
    /// Whether such a file says that it is a favourite.
    pub is_favourite: bool,
    /// The hash of the file, if it may be remembered.
    pub stamped_hash: Option<StampedHash>,
    /// The folder that the file was meant for, even if it is a duplicate of a video elsewhere.
    pub folder: FolderPath,
}

impl UploadOutcome {
    pub fn status(&self) -> Option<&'static str> {
        let state = self.session.as_ref().map(v1::Session::state);
        match state {
            Some(SessionState::Ready) => Some("ready"),
            Some(SessionState::Processing) if self.session.as_ref().is_some_and(is_stored) => {
                Some("stored")
            }
            Some(SessionState::Rejected) => Some("rejected"),
            Some(SessionState::Failed | SessionState::Aborted) => Some("failed"),
            // The file is sent, but not processed yet.
            Some(
                SessionState::Receiving
                | SessionState::Probing
                | SessionState::Storing
                | SessionState::Processing,
            ) => None,
            _ if self.failure.as_ref().is_some_and(|f| f.code == ErrorCode::MediaRejected) => {
                Some("rejected")
            }
            _ => Some("failed"),
        }
    }

    pub fn video_id(&self) -> Option<String> {
        non_empty(&self.session.as_ref()?.video)
    }

    /// Whether the library had the same bytes before this command.
    pub fn is_duplicate(&self) -> bool {
        self.was_stored_earlier || self.session.as_ref().is_some_and(|session| session.deduplicated)
    }

    /// Whether the library had this video already, and has it as before.
    pub fn was_in_library(&self) -> bool {
        let is_restored = self.session.as_ref().is_some_and(|session| session.restored);
        let is_unchanged = self.is_duplicate() && !is_restored && !self.is_new_video;
        self.failure.is_none() && (self.was_stored_earlier || is_unchanged)
    }

    /// What to tell the user if the library had the same bytes already.
    pub fn duplicate_note(&self) -> Option<String> {
        let session = self.session.as_ref()?;
        if self.was_stored_earlier {
            return Some(format!(
                "already uploaded by an earlier run as \"{}\"",
                sanitize(&session.title)
            ));
        }
        if !session.deduplicated {
            return None;
        }

        Some(match session.restored {
            true => "restored from the trash".to_owned(),
            false if session.is_trashed => {
                format!("left in the trash, as \"{}\"", sanitize(&session.title))
            }
            false if self.is_new_video => format!("added as a new video; {DUPLICATE}"),
            false => format!("{DUPLICATE}, as \"{}\"", sanitize(&session.title)),
        })
    }
}

/// Why a session ended without a playable video.
pub fn session_failure(session: &v1::Session) -> Option<Failure> {
    let failure = session.failure.clone().map(failure_from_wire);
    match session.state() {
        SessionState::Rejected | SessionState::Failed => Some(failure.unwrap_or_else(|| {
            Failure::new(ErrorCode::MediaRejected, "the server refused the file")
        })),
        SessionState::Aborted => Some(
            failure
                .unwrap_or_else(|| Failure::new(ErrorCode::Conflict, "the upload was cancelled")),
        ),
        _ => None,
    }
}
