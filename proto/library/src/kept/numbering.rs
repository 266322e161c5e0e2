//! Numbers files that compete for one path, as in `C0001 (2).MP4`.

use std::collections::{HashMap, HashSet};

use super::path::KeptPath;

/// The paths that have been given out. Files are to be added oldest first, so that later uploads change no path.
#[derive(Debug, Default)]
pub(super) struct UniquePaths {
    taken: HashSet<KeptPath>,
    /// The last number that each path has got.
    numbers: HashMap<KeptPath, u64>,
}

impl UniquePaths {
    /// Keeps files from the path of a folder, and from those of the folders around it.
    pub(super) fn reserve_folder(&mut self, folder: &str) {
        let mut folder = KeptPath::new(folder);
        while !folder.as_str().is_empty() && self.taken.insert(folder.clone()) {
            folder = KeptPath::new(folder.folder().as_str());
        }
    }

    /// Returns the path of a file: its own, or else `NAME (2).EXT` and so on.
    pub(super) fn add(&mut self, path: &KeptPath) -> KeptPath {
        let mut free = path.clone();
        while !self.taken.insert(free.clone()) {
            let number = self.numbers.entry(path.clone()).or_insert(1);
            *number += 1;
            free = numbered(path, *number);
        }
        free
    }
}

/// Returns `NAME (NUMBER).EXT`, or the path itself for the number 1.
#[must_use]
pub fn numbered(path: &KeptPath, number: u64) -> KeptPath {
    if number == 1 { path.clone() } else { with_remark(path, &number.to_string()) }
}

/// Returns `NAME (REMARK).EXT`.
#[must_use]
pub fn with_remark(path: &KeptPath, remark: &str) -> KeptPath {
    let (stem, extension) = split_extension(path.name());
    path.with_name(&format!("{stem} ({remark}){extension}"))
}

/// Returns a name without the numbers that it may have been given. All files that compete for a path share it.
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

/// Returns the stem and the extension with its dot. The dot of a hidden file begins no extension.
#[must_use]
pub fn split_extension(name: &str) -> (&str, &str) {
    name.split_at(name.rfind('.').filter(|at| *at > 0).unwrap_or(name.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_file_keeps_its_path() {
        let mut paths = UniquePaths::default();
        paths.reserve_folder("Card/MISC/THM");
        let mut add = |path: &str| paths.add(&KeptPath::new(path)).as_str().to_owned();

        assert_eq!(add("Card/C1.MP4"), "Card/C1.MP4");
        assert_eq!(add("Card/C1.MP4"), "Card/C1 (2).MP4");
        assert_eq!(add("Card/C1 (2).MP4"), "Card/C1 (2) (2).MP4");
        assert_eq!(add("Card/MISC"), "Card/MISC (2)");
        assert_eq!(unnumbered("C1 (2) (2).MP4"), "C1.MP4");
    }
}
