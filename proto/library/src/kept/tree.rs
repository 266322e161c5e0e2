//! Gives each file of a tree a path of its own, where several were uploaded under one.

use std::collections::{HashMap, HashSet};

use vs_core::hash::Hash;

use super::path::KeptPath;

/// The paths that have been given out. Files are to be added oldest first, so that later uploads change no path.
#[derive(Debug, Default)]
pub struct UniquePaths {
    taken: HashSet<KeptPath>,
    seen: HashSet<(KeptPath, Hash)>,
    /// The last number that each path has got.
    numbers: HashMap<KeptPath, u64>,
}

impl UniquePaths {
    /// Keeps files from the path of a folder, and from those of the folders around it.
    pub fn reserve_folder(&mut self, folder: &str) {
        let mut folder = KeptPath::new(folder);
        while !folder.as_str().is_empty() && self.taken.insert(folder.clone()) {
            folder = KeptPath::new(folder.folder().as_str());
        }
    }

    /// Returns the path of a file: its own, or else `NAME (2).EXT` and so on. `None` if the tree has this file already.
    pub fn add(&mut self, path: &KeptPath, sha256: Hash) -> Option<KeptPath> {
        if !self.seen.insert((path.clone(), sha256)) {
            return None;
        }

        let mut free = path.clone();
        while !self.taken.insert(free.clone()) {
            let number = self.numbers.entry(path.clone()).or_insert(1);
            *number += 1;
            let (stem, extension) = split_extension(path.name());
            free = KeptPath::new(&format!("{stem} ({number}){extension}")).under(&path.folder());
        }
        Some(free)
    }
}

/// Returns a name without the numbers that [`UniquePaths`] may have given it. All files that compete for a path share it.
#[must_use]
pub fn unnumbered(name: &str) -> String {
    let (mut stem, extension) = split_extension(name);
    while let Some((rest, digits)) = stem.strip_suffix(')').and_then(|it| it.rsplit_once(" ("))
        && digits.parse::<u64>().is_ok()
    {
        stem = rest;
    }
    format!("{stem}{extension}")
}

/// The extension has its dot. The dot of a hidden file begins none.
fn split_extension(name: &str) -> (&str, &str) {
    name.split_at(name.rfind('.').filter(|at| *at > 0).unwrap_or(name.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_file_keeps_its_path_and_a_repeat_is_dropped() {
        let mut paths = UniquePaths::default();
        paths.reserve_folder("Card/MISC/THM");
        let mut add = |path: &str, content: &str| {
            let unique = paths.add(&KeptPath::new(path), Hash::of(content.as_bytes()));
            unique.map(|path| path.as_str().to_owned())
        };

        assert_eq!(add("Card/C1.MP4", "first").as_deref(), Some("Card/C1.MP4"));
        assert_eq!(add("Card/C1.MP4", "first"), None);
        assert_eq!(add("Card/C1.MP4", "second").as_deref(), Some("Card/C1 (2).MP4"));
        assert_eq!(add("Card/C1 (2).MP4", "third").as_deref(), Some("Card/C1 (2) (2).MP4"));
        assert_eq!(add("Card/MISC", "a file").as_deref(), Some("Card/MISC (2)"));
        assert_eq!(unnumbered("C1 (2) (2).MP4"), "C1.MP4");
    }
}
