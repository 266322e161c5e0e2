//! What an upload has decided about the paths of its files, before it sends any.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    path::{Path, PathBuf},
};

use vs_export::checksum::{ReadFrom, length_and_hash};
use vs_library::{
    files::cards::card_of,
    kept::{numbering::numbered, path::KeptPath},
};

use crate::scan::inventory::{KeepPlan, LocalFile};

#[derive(Debug, Default)]
pub struct PlannedPaths {
    /// The local top of each card, and the subfolder that it gets. That is empty unless its folder has another card.
    pub(super) subfolders: BTreeMap<PathBuf, String>,
    /// The inputs whose exact paths are sent once they are stored.
    pub(super) named: HashSet<PathBuf>,
    /// The videos that were named one by one, and must not replace another: clips of a card, and those that share a name.
    pub(super) beside: HashSet<PathBuf>,
    /// The paths of the files that would otherwise replace another file of the same command.
    numbered: HashMap<PathBuf, KeptPath>,
}

impl PlannedPaths {
    /// `roots` are the files and folders that the command names.
    pub(super) async fn new(
        plan: &KeepPlan,
        roots: &[PathBuf],
        subfolders: BTreeMap<PathBuf, String>,
    ) -> Self {
        let named = HashSet::from_iter(plan.videos.iter().map(|video| video.input.clone()));
        let mut paths = Self { subfolders, named, ..Self::default() };

        let mut names = HashSet::new();
        for file in roots.iter().filter(|root| root.is_file()) {
            let is_on_card = std::path::absolute(file).is_ok_and(|path| card_of(&path).is_some());
            if !names.insert(file.file_name()) || is_on_card {
                paths.beside.insert(file.clone());
            }
        }
        if roots.len() > 1 {
            paths.number_equal_paths(plan).await;
        }
        paths
    }

    /// Returns the path of a file below the folder that is uploaded into.
    pub(super) fn path_of(&self, file: &LocalFile) -> KeptPath {
        let plain = || KeptPath::new(&self.with_subfolder(&file.path, file.below.as_str()));
        self.numbered.get(&file.path).cloned().unwrap_or_else(plain)
    }

    /// Numbers different files with one path, in the order of their local paths, so that each run numbers them alike.
    async fn number_equal_paths(&mut self, plan: &KeepPlan) {
        let videos = plan.videos.iter().flat_map(|video| video.origin.files());
        let mut by_path = BTreeMap::<_, BTreeSet<_>>::new();
        for file in videos.chain(plan.groups.iter().flat_map(|group| &group.files)) {
            by_path.entry(self.path_of(file)).or_default().insert(&file.path);
        }

        for (path, files) in by_path.iter().filter(|(_, files)| files.len() > 1) {
            let mut by_content = HashMap::new();
            let mut free = (1..)
                .map(|number| numbered(path, number))
                .filter(|it| it == path || !by_path.contains_key(it));
            for file in files {
                // An empty folder has no content, and a file that cannot be read is reported by its upload.
                let Ok(content) = length_and_hash(file, ReadFrom::Cache).await else { continue };
                let given = by_content.entry(content).or_insert_with(|| free.next());
                self.numbered.extend(given.clone().map(|given| ((*file).clone(), given)));
            }
        }
    }

    /// Inserts the subfolder of its card into the path of a local file or folder. `below` is its path below what is uploaded.
    pub(super) fn with_subfolder(&self, local: &Path, below: &str) -> String {
        if self.subfolders.values().all(String::is_empty) {
            return below.to_owned();
        }
        let mut names = Vec::from_iter(below.split('/').filter(|name| !name.is_empty()));

        let card = local
            .ancestors()
            .enumerate()
            .find_map(|(depth, top)| Some((depth, self.subfolders.get(top)?)));
        if let Some((depth, subfolder)) = card.filter(|(_, subfolder)| !subfolder.is_empty()) {
            names.insert(names.len().saturating_sub(depth), subfolder);
        }
        names.join("/")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_subfolder_comes_at_the_top_of_the_innermost_card() {
        let cards = [("dump", "Card 2"), ("dump/A", ""), ("dump/B", "Card 3")];
        let subfolders = cards.map(|(top, name)| (PathBuf::from(top), name.to_owned())).into();
        let paths = PlannedPaths { subfolders, ..PlannedPaths::default() };
        let path_of = |below: &str| paths.with_subfolder(&Path::new("dump").join(below), below);

        assert_eq!(path_of("DCIM/a.mp4"), "Card 2/DCIM/a.mp4");
        assert_eq!(path_of("A/DCIM/a.mp4"), "A/DCIM/a.mp4");
        assert_eq!(path_of("B/DCIM/a.mp4"), "B/Card 3/DCIM/a.mp4");
    }
}
