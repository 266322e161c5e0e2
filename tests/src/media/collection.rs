//! An optional collection of real and malformed media files: in `shared/media` next to the
//! repository, or in `VS_MEDIA`.

use std::path::{Path, PathBuf};

use crate::repo;

/// From the root of the repository.
const DEFAULT: &str = "../shared/media";
/// The collection's folder with malformed files.
const MALFORMED: &str = "malformed";

/// The collection's folder, if there is one.
pub(super) fn find() -> Option<PathBuf> {
    let folder =
        std::env::var_os("VS_MEDIA").map_or_else(|| repo::root().join(DEFAULT), PathBuf::from);
    folder.is_dir().then_some(folder)
}

/// Returns the media collection's folder. If there is none, reports the calling test as skipped.
#[must_use]
pub fn folder() -> Option<PathBuf> {
    let folder = find();
    if folder.is_none() {
        eprintln!("skipped: there is no media collection; VS_MEDIA can name its folder");
    }
    folder
}

/// The malformed or the other files of the collection, by name.
#[must_use]
pub fn files(collection: &Path, is_malformed: bool) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for folder in std::fs::read_dir(collection).expect("the collection is readable").flatten() {
        let is_selected = (folder.file_name() == MALFORMED) == is_malformed;
        if is_selected && folder.path().is_dir() {
            let entries =
                std::fs::read_dir(folder.path()).expect("the folder is readable").flatten();
            files.extend(entries.map(|entry| entry.path()).filter(|path| path.is_file()));
        }
    }
    files.retain(|file| {
        file.extension().is_none_or(|extension| extension != "md" && extension != "sh")
    });
    files.sort();
    files
}
