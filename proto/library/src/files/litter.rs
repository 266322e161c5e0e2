//! What operating systems and NAS systems leave in folders. Nobody misses it.

use std::path::Path;

use super::kinds::SYSTEM_FOLDERS;

/// The indexes and trash cans that are not among [`SYSTEM_FOLDERS`], in lower case.
const HIDDEN_SYSTEM_FOLDERS: [&str; 7] = [
    ".@__thumb",
    ".appledouble",
    ".fseventsd",
    ".spotlight-v100",
    ".temporaryitems",
    ".thumbnails",
    ".trashes",
];
const SYSTEM_FILES: [&str; 6] =
    [".directory", ".ds_store", ".localized", "desktop.ini", "ehthumbs.db", "thumbs.db"];

/// A killed export leaves such a folder.
const SCRATCH_PREFIX: &str = ".vsctl-";

/// Whether a folder holds a system's thumbnails, indexes, snapshots or trash, or our own temporary files.
#[must_use]
pub fn is_litter_folder(folder: &Path) -> bool {
    let name = lowercase_name(folder);
    SYSTEM_FOLDERS.contains(&name.as_str())
        || HIDDEN_SYSTEM_FOLDERS.contains(&name.as_str())
        || name.starts_with(".trash-")
        || name.starts_with(SCRATCH_PREFIX)
}

/// Whether a file has the name of a system's notes, or of a file in Android's trash.
#[must_use]
pub fn is_litter_name(file: &Path) -> bool {
    let name = lowercase_name(file);
    SYSTEM_FILES.contains(&name.as_str()) || name.starts_with("._") || name.starts_with(".trashed-")
}

fn lowercase_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().to_ascii_lowercase()
}
