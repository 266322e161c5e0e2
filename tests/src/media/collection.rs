//! Collections of real and malformed media files. A small one is [generated](super::generated), and
//! `VS_MEDIA` may name a larger one.

use std::path::{Path, PathBuf};

use crate::skip;

/// The collection's folder with malformed files.
const MALFORMED: &str = "malformed";

/// Returns the folder that `VS_MEDIA` names. Without that variable, reports the calling test as skipped.
#[must_use]
pub fn folder() -> Option<PathBuf> {
    let Some(folder) = std::env::var_os("VS_MEDIA").map(PathBuf::from) else {
        skip("there is no media collection; VS_MEDIA can name its folder");
        return None;
    };
    assert!(folder.is_dir(), "VS_MEDIA names {}, which is no folder", folder.display());
    Some(folder)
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
