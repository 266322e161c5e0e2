//! The JSON file that `vsctl export` writes beside each video (`man/guide/internals/formats.md`).

use std::{
    collections::BTreeMap,
    fs,
    path::{Component, Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    limit::SIDECAR_BYTES_MAX,
    media::details::{Chapter, TrackDetails},
};
use vs_library::{
    artwork::Artwork, files::kinds::EXPORTED_JSON_ENDING, marks::Mark, naming::VideoFacts,
};
use vs_wire::v1;

use super::text::read_with;

pub const EXPORT_FORMAT: u32 = 1;
const FILE_MIB_MAX: u64 = 16;

/// All that is known of one video.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExportedVideo {
    pub format: u32,
    pub id: VideoId,
    pub title: String,
    /// The title that it was uploaded with, if a better one is shown.
    pub stored_title: Option<String>,
    pub description: String,
    pub tags: BTreeMap<String, String>,
    /// The name that its file was uploaded with.
    pub file_name: String,
    pub sha256: String,
    /// Whether an earlier video of the export has the same bytes.
    pub is_duplicate: bool,
    pub is_unplayable: bool,
    /// Whether the account that has made the export had watched it.
    pub is_watched: bool,
    pub created_at_ms: u64,
    pub file_modified_ms: u64,
    pub views: u64,
    pub owner: String,
    /// Who sees it, given its folders too. It is null for every account, and cannot be left out.
    #[serde(deserialize_with = "Option::deserialize")]
    pub viewers: Option<Vec<String>>,
    /// The viewers of the video itself.
    #[serde(deserialize_with = "Option::deserialize")]
    pub own_viewers: Option<Vec<String>>,
    pub facts: ExportedFacts,
    /// For other programs, like `marks`. An upload takes both from the file and from `facts`.
    pub chapters: Vec<Chapter>,
    pub marks: Vec<Mark>,
    /// The subtitles and the pictures that are not in its file.
    pub sidecars: Vec<ExportedSidecar>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExportedFacts {
    #[serde(flatten)]
    pub known: VideoFacts,
    /// The facts of a later release.
    #[serde(flatten)]
    pub more: Map<String, Value>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExportedSidecar {
    /// The name of a file beside the video.
    pub file: PathBuf,
    pub sha256: String,
    pub track: String,
    pub language: String,
    pub details: TrackDetails,
}

impl ExportedVideo {
    #[must_use]
    pub fn path_beside(video_file: &Path) -> PathBuf {
        let mut path = video_file.to_owned();
        path.as_mut_os_string().push(EXPORTED_JSON_ENDING);
        path
    }

    /// Reads the file beside a video, if there is one. One that is damaged is an error, since the video may be private.
    pub fn beside(video_file: &Path) -> Result<Option<Self>, Failure> {
        let path = Self::path_beside(video_file);
        if path.symlink_metadata().is_err() {
            return Ok(None);
        }

        read_with(&path, FILE_MIB_MAX, Self::parse).map(Some).map_err(|why| {
            Failure::new(ErrorCode::Invalid, "cannot determine the visibility of this video")
                .because(why)
                .hint("fix that file, or move it away and upload the video with `--private`")
        })
    }

    fn parse(text: &str) -> Result<Self, String> {
        let video: Self = serde_json::from_str(text).map_err(|error| error.to_string())?;
        if video.format > EXPORT_FORMAT {
            return Err("it was written by a newer version of vsctl".to_owned());
        }
        if !video.sidecars.iter().all(|sidecar| {
            matches!(Vec::from_iter(sidecar.file.components())[..], [Component::Normal(_)])
        }) {
            return Err("it refers to a file that is not next to the video".to_owned());
        }
        Ok(video)
    }
}

impl ExportedSidecar {
    /// Reads and verifies the file. A symbolic link is refused, since it could lead out of the export.
    pub(crate) fn read(&self, video_file: &Path) -> Result<v1::Sidecar, String> {
        let path = video_file.with_file_name(&self.file);
        let metadata = path.symlink_metadata().map_err(|error| error.to_string())?;
        if !metadata.is_file() || metadata.len() > SIDECAR_BYTES_MAX as u64 {
            return Err("it is not a regular file, or is too large".to_owned());
        }

        let data = fs::read(&path).map_err(|error| error.to_string())?;
        if Hash::of(&data).to_string() != self.sha256 {
            return Err("it has changed since the export; use `vsctl track add` to add it anyway"
                .to_owned());
        }
        let artwork =
            Artwork::of_track(&self.track).map(|_| self.track.clone()).unwrap_or_default();
        Ok(v1::Sidecar {
            data,
            language: self.language.clone(),
            details: Some((&self.details).into()),
            artwork,
        })
    }
}
