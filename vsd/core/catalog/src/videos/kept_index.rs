//! Finds the videos and packs that hold a [kept file](vs_library::kept), by its name or its content.
//!
//! The index has hashes, so whoever uses it compares the records that it names. Only the files that are not in the table of
//! files yet are indexed by their folders too.

use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{DefaultHasher, Hash as _, Hasher},
};

use uuid::Uuid;
use vs_core::{hash::Hash, id::VideoId};
use vs_library::{
    folder::FolderPath,
    kept::{Content, KeptFile, numbering::unnumbered},
};
use vsd_core_state::meta::table::VideoRecord;

use super::{copy_index::CopyIndex, video::ContentKey};

#[derive(Debug, Default, PartialEq, Eq)]
pub struct KeptIndex {
    /// The files that are not recorded yet.
    by_folder: BTreeMap<FolderPath, BTreeSet<(NameKey, VideoId)>>,
    by_name: BTreeSet<(NameKey, VideoId)>,
    /// Only the parts of originals. Whole ones are in the catalog's own index of contents.
    by_content: CopyIndex<ContentKey>,
    /// What each record has added to the three.
    keys: BTreeMap<VideoId, Box<[FileKeys]>>,
}

/// A hash of a file's name without its numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct NameKey(u64);

#[derive(Debug, PartialEq, Eq)]
struct FileKeys {
    /// `None` once the file is recorded.
    folder: Option<FolderPath>,
    name: NameKey,
    content: Option<ContentKey>,
}

impl NameKey {
    fn of(name: &str) -> Self {
        let mut hasher = DefaultHasher::new();
        unnumbered(name).hash(&mut hasher);
        Self(hasher.finish())
    }

    fn holders_in(self, index: &BTreeSet<(Self, VideoId)>) -> impl Iterator<Item = VideoId> {
        index.range((self, VideoId(Uuid::nil()))..=(self, VideoId(Uuid::max()))).map(|(_, id)| *id)
    }
}

impl FileKeys {
    fn of(file: &KeptFile) -> Self {
        let (folder, content) = match file.content {
            Content::Whole | Content::Container => (file.path.folder(), None),
            Content::Part(extent) => (file.path.folder(), Some(ContentKey::of(extent.sha256))),
            Content::EmptyFolder => (FolderPath::of_tag(file.path.as_str()), None),
        };
        let folder = file.version.is_none().then_some(folder);
        Self { folder, name: NameKey::of(file.path.name()), content }
    }
}

impl KeptIndex {
    pub(super) fn insert(&mut self, record: &VideoRecord) {
        let keys: Box<[_]> = record.uploaded_files().iter().map(FileKeys::of).collect();
        for FileKeys { folder, name, content } in &keys {
            if let Some(folder) = folder {
                self.by_folder.entry(folder.clone()).or_default().insert((*name, record.id));
            }
            self.by_name.insert((*name, record.id));
            if let Some(content) = content {
                self.by_content.remove(*content, record.id);
                self.by_content.insert(*content, record.id);
            }
        }
        self.keys.insert(record.id, keys);
    }

    pub(super) fn remove(&mut self, id: VideoId) {
        for FileKeys { folder, name, content } in self.keys.remove(&id).unwrap_or_default() {
            if let Some(folder) = folder
                && let Some(files) = self.by_folder.get_mut(&folder)
            {
                files.remove(&(name, id));
                if files.is_empty() {
                    self.by_folder.remove(&folder);
                }
            }
            self.by_name.remove(&(name, id));
            if let Some(content) = content {
                self.by_content.remove(content, id);
            }
        }
    }

    /// Whether any file is not in the table of files yet.
    #[must_use]
    pub fn has_unrecorded(&self) -> bool {
        !self.by_folder.is_empty()
    }

    /// Lists the holders of parts with this hash.
    pub fn with_part(&self, sha256: Hash) -> impl Iterator<Item = VideoId> {
        self.by_content.all_with(ContentKey::of(sha256))
    }

    /// Lists the holders of files with this name, in any folder.
    pub fn with_name(&self, name: &str) -> impl Iterator<Item = VideoId> {
        NameKey::of(name).holders_in(&self.by_name)
    }

    /// Lists the holders of the unrecorded files that compete for a name in one folder.
    pub fn unrecorded_named(
        &self,
        folder: &FolderPath,
        name: &str,
    ) -> impl Iterator<Item = VideoId> {
        let name = NameKey::of(name);
        self.by_folder.get(folder).into_iter().flat_map(move |files| name.holders_in(files))
    }

    /// Lists the holders of the unrecorded files in one folder. A holder may come several times.
    pub fn unrecorded_in(&self, folder: &FolderPath) -> impl Iterator<Item = VideoId> {
        self.by_folder.get(folder).into_iter().flatten().map(|(_, id)| *id)
    }

    /// Lists a folder and those below it, each with the holders of its unrecorded files. A holder may come several times.
    pub fn unrecorded_within(
        &self,
        top: &FolderPath,
    ) -> impl Iterator<Item = (&FolderPath, impl Iterator<Item = VideoId>)> {
        // `Trip 2` sorts between `Trip` and `Trip/Day 1`.
        let alike = self.by_folder.range(top.clone()..);
        let alike = alike.take_while(|(folder, _)| folder.as_str().starts_with(top.as_str()));
        let within = alike.filter(|(folder, _)| top.contains(folder));
        within.map(|(folder, files)| (folder, files.iter().map(|(_, id)| *id)))
    }
}
