//! Lists every file that deleting some paths would lose.

use std::{
    collections::{HashSet, VecDeque},
    io,
    path::{Path, PathBuf},
};

use vs_core::error::{ErrorCode, Failure};

use super::{
    entries::{Visited, entries, reason_to_skip},
    litter::{is_litter_file, is_litter_folder},
};

#[derive(Debug, Default)]
pub struct LocalTree {
    pub files: Vec<PathBuf>,
    /// The files and folders that operating systems have left.
    pub litter: Vec<PathBuf>,
    /// The folders that cannot be listed.
    pub unlisted: Vec<(PathBuf, io::Error)>,
}

impl LocalTree {
    /// A file that is named is never litter. Fails if one of the paths has no file, as when a card is not mounted.
    pub fn of(paths: &[PathBuf]) -> Result<Self, Failure> {
        let mut tree = Self::default();

        for path in paths {
            let found_before = tree.files.len() + tree.unlisted.len();
            if path.is_dir() {
                tree.add_folders(path);
            } else if path.try_exists().unwrap_or(true) {
                tree.files.push(path.clone());
            }

            if tree.files.len() + tree.unlisted.len() == found_before {
                let what = if path.is_dir() { "no files in" } else { "no such file or folder:" };
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("{what} {}", path.display()),
                )
                .because("nothing was verified")
                .hint("check the path, and that its card or disk is mounted"));
            }
        }

        let mut seen = HashSet::new();
        tree.files.retain(|file| seen.insert(file.clone()));
        Ok(tree)
    }

    fn add_folders(&mut self, root: &Path) {
        let visited = &mut Visited::default();
        let mut folders = vec![root.to_owned()];
        let mut links = VecDeque::new();

        while let Some(folder) = folders.pop().or_else(|| links.pop_front()) {
            let is_below = folder != root;

            // A link that leads nowhere may be one to a disk that is not mounted.
            if !folder.exists() {
                self.files.push(folder);
            } else if is_below && is_litter_folder(&folder, root) {
                self.litter.push(folder);
            } else if reason_to_skip(&folder, is_below.then_some(root), visited).is_none() {
                let entries = entries(&folder);
                let (litter, files): (Vec<_>, Vec<_>) =
                    entries.files.into_iter().partition(|file| is_litter_file(file));
                self.litter.extend(litter);
                self.files.extend(files);
                self.unlisted.extend(entries.error.map(|error| (folder, error)));

                folders.extend(entries.folders.into_iter().rev());
                links.extend(entries.other_links);
            }
        }
    }
}
