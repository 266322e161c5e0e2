//! Why a file is uploaded, and what each reason brings along.

use vs_wire::v1;

/// Why a file is uploaded.
#[derive(Clone, Debug, Default)]
pub enum Purpose {
    /// To add a video. Its details come from its path and from the files beside it.
    #[default]
    New,
    /// To bring a video back from a backup.
    Restore {
        file: SavedFile,
        /// The id that the video had.
        id: String,
        /// The accounts that see it, if it is private.
        viewers: Vec<String>,
    },
    /// To replace the bytes of a damaged video, and change nothing else.
    Repair {
        video: String,
        /// `None` if the file is from a watched folder, and not from a backup.
        file: Option<SavedFile>,
    },
    /// To read a video of an export back.
    ReadBack {
        file: SavedFile,
        identity: ExportedIdentity,
        /// The accounts that see it, if it is private.
        viewers: Vec<String>,
    },
}

/// What a backup or an export says of a video's file. It stands in for the name and the
/// surroundings of the copy that is sent.
#[derive(Clone, Debug, Default)]
pub struct SavedFile {
    /// The original file name, which is empty for the recording of a stream.
    pub name: String,
    /// The date that the file was uploaded with, in wall time. If it is 0, the date of the copy counts.
    pub modified_ms: u64,
    pub sidecars: Vec<v1::Sidecar>,
    /// The facts that only a later release knows.
    pub more_facts_json: String,
}

/// What becomes of the id that a video has in its export.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExportedIdentity {
    /// The library has the video with this id, and answers with it if the bytes are the same.
    Present(String),
    /// The new video gets this id.
    Kept(String),
    /// The new video gets a new id.
    Replaced,
}

impl Purpose {
    pub fn saved_file(&self) -> Option<&SavedFile> {
        match self {
            Self::New => None,
            Self::Restore { file, .. } | Self::ReadBack { file, .. } => Some(file),
            Self::Repair { file, .. } => file.as_ref(),
        }
    }

    /// The id of the video that the library is expected to answer with.
    pub(crate) fn present_video(&self) -> Option<&str> {
        match self {
            Self::ReadBack { identity: ExportedIdentity::Present(id), .. } => Some(id),
            _ => None,
        }
    }

    /// Fills in the fields of a request that depend on the purpose.
    pub(crate) fn apply_to(&self, request: &mut v1::BeginRequest) {
        if let Some(file) = self.saved_file() {
            request.file_name.clone_from(&file.name);
            request.more_facts_json.clone_from(&file.more_facts_json);
            request.file_modified_ms = file.modified_ms;
            request.set_path_rule(v1::PathRule::Beside);
        }

        match self {
            Self::New => {}
            Self::Restore { id, viewers, .. } => {
                request.video.clone_from(id);
                request.viewers.clone_from(viewers);
            }
            Self::Repair { video, .. } => request.repairs.clone_from(video),
            Self::ReadBack { identity, viewers, .. } => {
                request.viewers.clone_from(viewers);
                match identity {
                    ExportedIdentity::Present(id) => request.same_as.clone_from(id),
                    ExportedIdentity::Kept(id) => request.video.clone_from(id),
                    ExportedIdentity::Replaced => {}
                }
            }
        }
    }
}
