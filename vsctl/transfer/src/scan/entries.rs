//! Lists one folder, and keeps a walk from reading anything twice.

use std::{
    collections::HashSet,
    fs, io,
    path::{Path, PathBuf},
};

use vs_library::files::litter::is_litter_folder;

/// What a folder has, each sorted by name.
#[derive(Debug, Default)]
pub(crate) struct Entries {
    /// With the links to files.
    pub(crate) files: Vec<PathBuf>,
    pub(crate) folders: Vec<PathBuf>,
    /// Links to folders, and links that lead nowhere.
    pub(crate) other_links: Vec<PathBuf>,
}

impl Entries {
    pub(crate) fn is_empty(&self) -> bool {
        self.files.is_empty() && self.folders.is_empty() && self.other_links.is_empty()
    }
}

pub(crate) fn entries(folder: &Path) -> io::Result<Entries> {
    let mut entries = Entries::default();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = entry.path();
        if entry.file_type()?.is_dir() {
            entries.folders.push(path);
        } else if path.is_file() {
            entries.files.push(path);
        } else if path.is_dir() || !path.exists() {
            entries.other_links.push(path);
        }
    }

    entries.files.sort();
    entries.folders.sort();
    entries.other_links.sort();
    Ok(entries)
}

/// Why a file, a folder or a link is not read. Otherwise it is noted as `visited`. A link must not
/// lead to a folder that contains `root`.
pub(crate) fn reason_to_skip(
    path: &Path,
    root: Option<&Path>,
    visited: &mut HashSet<PathBuf>,
) -> Option<String> {
    let target = match path.canonicalize() {
        Ok(target) => target,
        Err(error) if path.is_symlink() => {
            return Some(format!("cannot follow the symlink: {error}"));
        }
        // Reading it fails too, and reports that.
        Err(_) => return None,
    };

    let root = root.and_then(|root| root.canonicalize().ok());
    if root.is_some_and(|root| root.starts_with(&target)) {
        Some("the symlink points to the folder being uploaded or one of its parents".to_owned())
    } else if !visited.insert(target) {
        Some("it was already found under another name".to_owned())
    } else {
        None
    }
}

/// Whether a folder has only what a system has left. A repair of the file system puts the user's files into `lost+found`.
pub(crate) fn is_system_folder(folder: &Path) -> bool {
    let has_recovered_files = folder.ends_with("lost+found")
        && fs::read_dir(folder).is_ok_and(|mut all| all.next().is_some());
    is_litter_folder(folder) && !has_recovered_files
}
