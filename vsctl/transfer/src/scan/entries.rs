//! Lists one folder, and keeps a walk from reading anything twice.

use std::{
    collections::{HashMap, HashSet},
    fs, io,
    path::{Path, PathBuf},
};

/// What a folder has, each sorted by name.
#[derive(Debug, Default)]
pub(crate) struct Entries {
    /// With the links to files, and the entries whose type cannot be read.
    pub(crate) files: Vec<PathBuf>,
    pub(crate) folders: Vec<PathBuf>,
    /// Links to folders, and links that lead nowhere.
    pub(crate) other_links: Vec<PathBuf>,
    /// Why the folder could not be listed to its end.
    pub(crate) error: Option<io::Error>,
}

impl Entries {
    pub(crate) fn is_empty(&self) -> bool {
        self.files.is_empty() && self.folders.is_empty() && self.other_links.is_empty()
    }

    fn read(&mut self, folder: &Path) -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let path = entry.path();
            match entry.file_type() {
                Ok(kind) if kind.is_dir() => self.folders.push(path),
                Ok(kind) if kind.is_symlink() => self.add_link(path),
                // A pipe, a socket or a device has no content to store.
                Ok(kind) if !kind.is_file() => {}
                // An entry whose type cannot be read fails later and alone, when it is opened.
                Ok(_) | Err(_) => self.files.push(path),
            }
        }
        Ok(())
    }

    fn add_link(&mut self, link: PathBuf) {
        if link.is_file() {
            self.files.push(link);
        } else if link.is_dir() || !link.exists() {
            self.other_links.push(link);
        }
    }
}

/// Lists a folder. After an error, it returns the entries that came before that.
pub(crate) fn entries(folder: &Path) -> Entries {
    let mut entries = Entries::default();
    entries.error = entries.read(folder).err();

    entries.files.sort();
    entries.folders.sort();
    entries.other_links.sort();
    entries
}

/// What a walk has found so far.
#[derive(Debug, Default)]
pub(crate) struct Visited {
    targets: HashSet<PathBuf>,
    canonical: HashMap<PathBuf, PathBuf>,
}

impl Visited {
    /// Resolving a path reads each of its folders, so an entry that is no link continues the resolved path of its folder.
    fn resolve(&mut self, path: &Path) -> io::Result<PathBuf> {
        let in_folder =
            path.parent().and_then(|folder| self.canonical.get(folder)).zip(path.file_name());
        let target = match in_folder {
            Some((folder, name)) if !path.is_symlink() => folder.join(name),
            _ => path.canonicalize()?,
        };
        self.canonical.insert(path.to_owned(), target.clone());
        Ok(target)
    }
}

/// Why a file, a folder or a link is not read. Otherwise it is noted as `visited`. A link must not
/// lead to a folder that contains `root`.
pub(crate) fn reason_to_skip(
    path: &Path,
    root: Option<&Path>,
    visited: &mut Visited,
) -> Option<String> {
    let target = match visited.resolve(path) {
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
    } else if !visited.targets.insert(target) {
        Some("it was already found under another name".to_owned())
    } else {
        None
    }
}
