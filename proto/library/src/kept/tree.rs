//! Decides which upload each path of a folder stands for.
//!
//! The library, a backup and the journal on a bare disk all list the files of their holders, and get the same [`Tree`] here.
//!
//! The uploads of one path by one owner form a *history*. Its newest version has the path, even from the trash, and the others
//! are earlier versions. If a reader gets the histories of several owners under one path, the oldest keeps the path and the
//! others are numbered. That cannot be stored at the upload, since a number would tell one account of another's files.

use std::collections::{HashMap, HashSet, hash_map::Entry};

use vs_core::{hash::Hash, id::VideoId};

use super::{
    file::{Content, Extent, KeptFile},
    numbering::UniquePaths,
    path::KeptPath,
    version::Version,
};

/// Whether the bytes of a file can be had. Of two holders of a file, the lesser is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Availability {
    Stored,
    Damaged,
    /// Only the tracks of its video were kept.
    WithoutOriginal,
    Trashed,
}

/// What the files of one video or pack have in common.
#[derive(Clone, Debug)]
pub struct Holder {
    pub id: VideoId,
    pub is_pack: bool,
    /// Any text that tells its owner from other accounts. Empty if it has no owner.
    pub owner: String,
    /// Wall time.
    pub created_ms: u64,
    /// The length and the hash of the file that was uploaded.
    pub original: Extent,
    pub availability: Availability,
}

/// One version of a file, or an empty folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TreeFile {
    /// From the top of the library.
    pub path: KeptPath,
    /// The path in the record of its holder. It differs from `path` if the tree has numbered the file.
    pub stored_path: KeptPath,
    /// Whether the reader only sees its video. It then leaves its path to the files that the reader has uploaded.
    pub is_foreign: bool,
    /// The video or the pack whose original has its bytes.
    pub holder: VideoId,
    pub is_in_pack: bool,
    /// As in [`Holder`].
    pub owner: String,
    pub modified_ms: u64,
    pub uploaded_ms: u64,
    /// `None` for an empty folder.
    pub extent: Option<Extent>,
    /// `None` if the library has not recorded the file yet.
    pub version: Option<Version>,
    pub availability: Availability,
}

impl Holder {
    /// Describes one of its files. Returns `None` for the image of a disc, whose bytes only a pack has.
    #[must_use]
    pub fn describe(&self, file: &KeptFile) -> Option<TreeFile> {
        if file.content == Content::Container {
            return None;
        }

        let extent = file.content.extent_in(self.original);
        let availability = if file.is_removed() {
            Availability::Trashed
        } else if extent.is_some_and(|extent| extent.range().end > self.original.bytes) {
            self.availability.max(Availability::WithoutOriginal)
        } else {
            self.availability
        };
        let is_unowned = file.version.is_some_and(|version| version.is_unowned);

        Some(TreeFile {
            is_foreign: false,
            path: file.path.clone(),
            stored_path: file.path.clone(),
            holder: self.id,
            is_in_pack: self.is_pack,
            owner: if is_unowned { String::new() } else { self.owner.clone() },
            modified_ms: file.modified_ms,
            uploaded_ms: file.version.map_or(self.created_ms, |version| version.uploaded_ms),
            extent,
            version: file.version,
            availability,
        })
    }
}

impl TreeFile {
    #[must_use]
    pub fn sha256(&self) -> Option<Hash> {
        self.extent.map(|extent| extent.sha256)
    }

    #[must_use]
    pub fn is_trashed(&self) -> bool {
        self.availability == Availability::Trashed
    }

    /// Whether the library has the bytes of the file outside the trash.
    #[must_use]
    pub fn is_stored(&self) -> bool {
        self.availability <= Availability::Damaged
    }

    fn is_replaced(&self) -> bool {
        self.version.is_some_and(|version| version.is_replaced)
    }
}

/// The files of a folder and of those below it.
#[derive(Clone, Debug, Default)]
pub struct Tree {
    /// The newest version of each path, also if that is in the trash, and the empty folders.
    pub newest: Vec<TreeFile>,
    /// The earlier versions, each under the path of its newest one.
    pub earlier: Vec<TreeFile>,
}

/// What tells the histories of one path apart.
#[derive(PartialEq, Eq, Hash)]
enum HistoryKey {
    Owner(String),
    /// Before files were recorded, no upload replaced another.
    Unrecorded(Hash),
    EmptyFolder,
}

impl Tree {
    /// Sorts the files of holders into a tree. No file gets the path of one of `folders`, or of a folder around another file.
    #[must_use]
    pub fn of(files: Vec<TreeFile>, folders: &[KeptPath]) -> Self {
        let mut paths = UniquePaths::default();
        folders.iter().for_each(|folder| paths.reserve_folder(folder.as_str()));
        let histories = Vec::from_iter(histories_of(files).into_iter().map(split_history));
        for newest in histories.iter().flat_map(|(newest, _)| newest).filter(|it| !it.is_trashed())
        {
            match newest.extent {
                Some(_) => paths.reserve_folder(newest.path.folder().as_str()),
                None => paths.reserve_folder(newest.path.as_str()),
            }
        }

        let mut tree = Self::default();
        let mut positions = HashMap::new();
        for (newest, earlier) in histories {
            let path = newest.map(|newest| tree.add_newest(newest, &mut paths, &mut positions));
            for file in earlier {
                tree.earlier.push(TreeFile { path: path.clone().unwrap_or(file.path), ..file });
            }
        }
        tree
    }

    /// Returns the path that the file gets. Two owners with the same bytes under one path share that path.
    fn add_newest(
        &mut self,
        file: TreeFile,
        paths: &mut UniquePaths,
        positions: &mut HashMap<(KeptPath, Option<Hash>), usize>,
    ) -> KeptPath {
        match positions.entry((file.path.clone(), file.sha256())) {
            Entry::Occupied(position) => {
                let known = &mut self.newest[*position.get()];
                if file.availability < known.availability {
                    *known = TreeFile { path: known.path.clone(), ..file };
                }
                known.path.clone()
            }
            Entry::Vacant(position) => {
                position.insert(self.newest.len());
                let path = if file.extent.is_some() { paths.add(&file.path) } else { file.path };
                self.newest.push(TreeFile { path: path.clone(), ..file });
                path
            }
        }
    }

    /// Lists the newest versions that can be returned, and the empty folders.
    pub fn stored(&self) -> impl Iterator<Item = &TreeFile> {
        self.newest.iter().filter(|file| file.is_stored())
    }

    /// Lists the files in the trash without which their folder is incomplete.
    pub fn trashed_gaps(&self) -> impl Iterator<Item = &TreeFile> {
        let trashed = self.newest.iter().filter(|file| file.is_trashed() && file.extent.is_some());
        trashed.filter(|file| file.version.is_some_and(Version::leaves_gap))
    }
}

/// Groups files into histories. The histories and the files in each are ordered by their uploads.
fn histories_of(mut files: Vec<TreeFile>) -> Vec<Vec<TreeFile>> {
    // An unrecorded file is numbered only among the files outside the trash, as it was before there were versions.
    files.retain(|file| file.version.is_some() || !file.is_trashed());
    files.sort_by_key(|file| (file.is_foreign, file.uploaded_ms, file.holder));

    let mut positions = HashMap::new();
    let mut histories = Vec::<Vec<_>>::new();
    for file in files {
        let key = match (file.sha256(), file.version) {
            (None, _) => HistoryKey::EmptyFolder,
            (Some(sha256), None) => HistoryKey::Unrecorded(sha256),
            (Some(_), Some(_)) => HistoryKey::Owner(file.owner.clone()),
        };
        let position = *positions.entry((file.path.clone(), key)).or_insert(histories.len());
        histories.resize_with(histories.len().max(position + 1), Vec::new);
        histories[position].push(file);
    }
    histories
}

/// Returns the newest version, unless that was purged, and the earlier ones with other bytes. Each comes from its best holder.
fn split_history(history: Vec<TreeFile>) -> (Option<TreeFile>, Vec<TreeFile>) {
    let sha256 = history.iter().rfind(|file| !file.is_replaced()).map(TreeFile::sha256);
    let (equal, mut earlier): (Vec<_>, Vec<_>) =
        history.into_iter().partition(|file| Some(file.sha256()) == sha256);
    let newest = equal.into_iter().filter(|file| !file.is_replaced());
    let newest = newest.min_by_key(|file| file.availability);

    let mut seen = HashSet::new();
    earlier.sort_by_key(|file| file.availability);
    earlier.retain(|file| seen.insert(file.sha256()));
    earlier.sort_by_key(|file| file.uploaded_ms);
    (newest, earlier)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An upload of `a.txt` with this content, at this time.
    fn upload(owner: &str, content: &str, at: u8) -> TreeFile {
        let holder = Holder {
            id: VideoId::from_random([at; 16]),
            is_pack: false,
            owner: owner.to_owned(),
            created_ms: at.into(),
            original: Extent::whole(1, Hash::of(content.as_bytes())),
            availability: Availability::Stored,
        };
        let version = Some(Version { uploaded_ms: at.into(), ..Version::default() });
        let file = KeptFile { version, ..KeptFile::new(KeptPath::new("a.txt"), 0, Content::Whole) };
        holder.describe(&file).expect("it is no container")
    }

    fn replaced(file: TreeFile) -> TreeFile {
        TreeFile { version: file.version.map(|it| Version { is_replaced: true, ..it }), ..file }
    }

    fn trashed(file: TreeFile) -> TreeFile {
        TreeFile { availability: Availability::Trashed, ..file }
    }

    /// Returns the path and the time of each stored file, and the times of the earlier versions.
    fn shown(files: Vec<TreeFile>) -> (Vec<String>, Vec<u64>) {
        let tree = Tree::of(files, &[]);
        let stored = tree.stored().map(|file| format!("{} {}", file.path, file.uploaded_ms));
        (stored.collect(), tree.earlier.iter().map(|file| file.uploaded_ms).collect())
    }

    #[test]
    fn the_newest_version_has_the_path_in_whatever_order_they_are_listed() {
        let files = vec![upload("ana", "new", 2), upload("ana", "old", 1)];
        assert_eq!(shown(files), (vec!["a.txt 2".to_owned()], vec![1]));
    }

    #[test]
    fn an_earlier_version_never_takes_the_path_of_a_trashed_or_purged_one() {
        let old = replaced(upload("ana", "old", 1));
        let files = vec![old.clone(), trashed(upload("ana", "new", 2))];

        assert_eq!(Tree::of(files.clone(), &[]).trashed_gaps().count(), 1);
        assert_eq!(shown(files), (vec![], vec![1]));
        assert_eq!(shown(vec![old]), (vec![], vec![1]));
    }

    #[test]
    fn another_account_gets_a_number_even_while_the_first_file_is_in_the_trash() {
        let first = upload("ana", "hers", 1);
        let second = upload("ben", "his", 2);

        assert_eq!(shown(vec![first.clone(), second.clone()]).0, ["a.txt 1", "a (2).txt 2"]);
        assert_eq!(shown(vec![trashed(first), second.clone()]).0, ["a (2).txt 2"]);
        assert_eq!(shown(vec![second]).0, ["a.txt 2"]);
    }

    #[test]
    fn equal_bytes_are_read_from_their_best_holder() {
        let files = vec![trashed(upload("ana", "same", 1)), upload("ben", "same", 2)];
        assert_eq!(shown(files), (vec!["a.txt 2".to_owned()], vec![]));
    }

    #[test]
    fn unrecorded_files_are_numbered_as_the_previous_release_served_them() {
        let files = [("old", 1), ("new", 2), ("old", 3)]
            .map(|(content, at)| TreeFile { version: None, ..upload("ana", content, at) });
        assert_eq!(shown(files.into()).0, ["a.txt 1", "a (2).txt 2"]);
    }
}
