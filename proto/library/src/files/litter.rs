//! What operating systems and NAS systems leave in folders. Nobody misses it.

use std::path::Path;

/// The folders with thumbnails and metadata that systems put beside any file, in lower case.
pub const PREVIEW_FOLDERS: [&str; 5] =
    ["@eadir", "@__thumb", ".@__thumb", ".appledouble", ".thumbnails"];

/// The trash cans, snapshots and indexes that systems put at the top of a volume, a share or an archive, in lower case.
pub const VOLUME_FOLDERS: [&str; 11] = [
    "#recycle",
    "#snapshot",
    "$recycle.bin",
    ".fseventsd",
    ".spotlight-v100",
    ".temporaryitems",
    ".trashes",
    "@recently-snapshot",
    "@recycle",
    "__macosx",
    "system volume information",
];

/// A repair of the file system puts a person's files into this folder, so it is litter only while it is empty.
pub const RECOVERED_FOLDER: &str = "lost+found";

/// The trash can of Windows XP. Only this spelling counts, because a person may call a folder `Recycler`.
const WINDOWS_XP_TRASH: &str = "RECYCLER";
/// The trash can of a Linux desktop ends with the id of its user, as in `.Trash-1000`.
const LINUX_TRASH_PREFIX: &str = ".trash-";
/// A killed export leaves such a folder.
const SCRATCH_PREFIX: &str = ".vsctl-";

const SYSTEM_FILES: [&str; 6] =
    [".directory", ".ds_store", ".localized", "desktop.ini", "ehthumbs.db", "thumbs.db"];

/// Where a system keeps a folder of its own. A folder with the same name in another place may hold a person's videos.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SystemPlace {
    /// Beside any file, as `@eaDir` is.
    Anywhere,
    /// At the top of a volume or a share, as `.Trashes` is.
    Top,
}

impl SystemPlace {
    /// Returns where a system keeps a folder with this name, or `None` for an ordinary name.
    #[must_use]
    pub fn of(folder: &Path) -> Option<Self> {
        let name = lowercase_name(folder);
        if PREVIEW_FOLDERS.contains(&name.as_str()) || name.starts_with(SCRATCH_PREFIX) {
            return Some(Self::Anywhere);
        }

        let is_of_volume = VOLUME_FOLDERS.contains(&name.as_str())
            || name == RECOVERED_FOLDER
            || name.starts_with(LINUX_TRASH_PREFIX)
            || folder.ends_with(WINDOWS_XP_TRASH);
        is_of_volume.then_some(Self::Top)
    }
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
