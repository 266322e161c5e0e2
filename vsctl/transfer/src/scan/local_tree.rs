//! Lists every file that deleting some paths would lose.

use std::{
    collections::{HashSet, VecDeque},
    fs::File,
    io::{self, Read},
    path::{Path, PathBuf},
};

use vs_core::error::{ErrorCode, Failure};
use vs_library::files::{litter::is_litter_name, sent::is_finder_metadata};

use super::entries::{entries, is_system_folder, reason_to_skip};

/// Enough for the signature of the Finder's files.
const HEAD_BYTES: u64 = 8;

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
        let visited = &mut HashSet::new();
        let mut folders = vec![root.to_owned()];
        let mut links = VecDeque::new();

        while let Some(folder) = folders.pop().or_else(|| links.pop_front()) {
            let is_below = folder != root;

            // A link that leads nowhere may be one to a disk that is not mounted.
            if !folder.exists() {
                self.files.push(folder);
            } else if is_below && is_system_folder(&folder) {
                self.litter.push(folder);
            } else if reason_to_skip(&folder, is_below.then_some(root), visited).is_none() {
                match entries(&folder) {
                    Ok(entries) => {
                        let (litter, files): (Vec<_>, Vec<_>) =
                            entries.files.into_iter().partition(|it| is_litter(it));
                        self.litter.extend(litter);
                        self.files.extend(files);
                        folders.extend(entries.folders.into_iter().rev());
                        links.extend(entries.other_links);
                    }
                    Err(error) => self.unlisted.push((folder, error)),
                }
            }
        }
    }
}

/// A name that begins with `._` may also be a person's choice, so its content decides.
fn is_litter(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    if !name.starts_with("._") {
        return is_litter_name(file);
    }

    let mut head = Vec::new();
    let read = File::open(file).and_then(|file| file.take(HEAD_BYTES).read_to_end(&mut head));
    read.is_ok() && is_finder_metadata(&name, &head)
}
