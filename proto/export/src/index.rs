//! The file at the top of an export, which lists its videos, its playlists and the viewers of its folders.

use std::{
    collections::BTreeSet,
    fs,
    io::ErrorKind,
    path::{Component, Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};

use crate::{
    tables::{FolderViewers, RemovedSource, SavedPlaylist},
    video::{EXPORT_FORMAT, ExportedVideo},
    written_files::file_error,
};

pub const FILE: &str = "v-stack-export.json";
const FILE_BYTES_MAX: u64 = 256 << 20;

#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Index {
    pub format: u32,
    pub origin: ExportOrigin,
    /// Whether the last run has ended, and has written every video.
    pub is_complete: bool,
    /// Oldest first.
    pub videos: Vec<ListedVideo>,
    /// The files of earlier runs whose videos have since been removed, renamed or trimmed.
    pub outdated: BTreeSet<PathBuf>,
    pub folders: Vec<FolderViewers>,
    pub playlists: Vec<SavedPlaylist>,
    /// The downloads that were trashed or purged, and that an import is not to fetch again.
    pub removed_sources: Vec<RemovedSource>,
}

/// Whose videos an export has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportOrigin {
    pub cluster: String,
    /// `None` if it has all videos, as that of an admin or of a backup does.
    pub account: Option<String>,
    /// Whether it has only the videos that a recovery has given up.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_given_up: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ListedVideo {
    pub id: VideoId,
    /// Relative to the top of the export.
    pub path: PathBuf,
}

impl Index {
    /// Returns `None` if the folder is no export.
    pub fn read(root: &Path) -> Result<Option<Self>, Failure> {
        let path = root.join(FILE);
        let bytes = match path.metadata() {
            Err(error)
                if matches!(
                    error.kind(),
                    ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::PermissionDenied
                ) =>
            {
                return Ok(None);
            }
            Ok(file) if !file.is_file() || file.len() > FILE_BYTES_MAX => {
                return Err(unusable(&path, "it is not a regular file, or is too large"));
            }
            _ => fs::read(&path).map_err(|error| file_error(&path, "read", &error))?,
        };

        let json = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
        let index: Self =
            serde_json::from_slice(json).map_err(|error| unusable(&path, &error.to_string()))?;
        if index.format > EXPORT_FORMAT {
            return Err(unusable(&path, "it was written by a newer version of vsctl"));
        }
        if !index
            .videos
            .iter()
            .flat_map(|video| video.path.components())
            .all(|part| matches!(part, Component::Normal(_)))
        {
            return Err(unusable(&path, "it refers to a file outside the export"));
        }
        Ok(Some(index))
    }

    /// Lists the videos that an interrupted run has written, which are known only by their JSON files.
    pub fn add_unlisted(&mut self, root: &Path) -> Result<(), Failure> {
        let known = self.videos.iter().map(|video| &video.path).chain(&self.outdated);
        let known = BTreeSet::from_iter(known.cloned());

        let mut folders = vec![PathBuf::new()];
        while let Some(folder) = folders.pop() {
            let unreadable = |error| file_error(&root.join(&folder), "read", &error);
            for entry in fs::read_dir(root.join(&folder)).map_err(unreadable)? {
                let entry = entry.map_err(unreadable)?;
                let path = folder.join(entry.file_name());
                if entry.file_type().map_err(unreadable)?.is_dir() {
                    folders.push(path);
                } else if !known.contains(&path)
                    && let Ok(Some(video)) = ExportedVideo::beside(&entry.path())
                {
                    self.videos.push(ListedVideo { id: video.id, path });
                }
            }
        }
        Ok(())
    }
}

fn unusable(path: &Path, why: &str) -> Failure {
    Failure::new(ErrorCode::Invalid, format!("cannot use {}", path.display()))
        .because(why)
        .hint("export to a new folder, or move that file away to continue without the playlists")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_video_of_an_interrupted_run_is_listed_once() {
        let root = tempfile::tempdir().expect("there is room");
        let video = json!({
            "format": 1, "id": VideoId::from_random([1; 16]), "title": "", "description": "", "tags": {},
            "file_name": "", "sha256": "", "is_duplicate": false, "is_unplayable": false, "is_watched": false,
            "created_at_ms": 0, "file_modified_ms": 0, "views": 0, "owner": "", "viewers": null,
            "own_viewers": null, "facts": {}, "chapters": [], "marks": [], "sidecars": [],
        });
        let file = root.path().join("Family/diary.mp4");
        fs::create_dir(root.path().join("Family")).expect("the folder is made");
        fs::write(&file, "").expect("the file is written");
        fs::write(ExportedVideo::path_beside(&file), video.to_string())
            .expect("the file is written");

        let mut index = Index::default();
        for _ in 0..2 {
            index.add_unlisted(root.path()).expect("the folder is readable");
            let paths = Vec::from_iter(index.videos.iter().map(|video| &video.path));
            assert_eq!(paths, [Path::new("Family/diary.mp4")]);
        }
    }
}
