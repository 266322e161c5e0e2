//! Reads the uploaded files that one caller gets.
//!
//! Most files are in the state's table of files. Those that were stored before command version 27 are found through the
//! catalog until the migration has recorded them.

use std::collections::{BTreeSet, HashMap};

use vs_core::{error::Failure, id::VideoId};
use vs_library::{
    folder::FolderPath,
    kept::{
        Content, KeptFile,
        numbering::{split_extension, unnumbered},
        path::KeptPath,
        tree::{Holder, Tree, TreeFile},
        version::Version,
    },
};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        TableError, View,
        table::{VideoRecord, files::FileRow},
    },
};

/// Reads files for one request. It loads each holder once, since a pack holds a thousand files.
pub(crate) struct FileReader<'a> {
    pub(crate) view: View<'a>,
    pub(crate) caller: &'a Caller,
    pub(crate) visibility: Visibility,
    pub(crate) catalog: &'a Catalog,
    /// `None` for a holder whose files the caller does not get.
    holders: HashMap<VideoId, Option<KnownHolder>>,
}

struct KnownHolder {
    holder: Holder,
    is_controlled: bool,
    /// Whether its files belong to no video.
    is_loose: bool,
    unrecorded: Vec<TreeFile>,
}

impl<'a> FileReader<'a> {
    pub(crate) fn new(
        view: View<'a>,
        catalog: &'a Catalog,
        caller: &'a Caller,
    ) -> Result<Self, Failure> {
        let visibility = Visibility::new(&view, caller)?;
        Ok(Self { view, caller, visibility, catalog, holders: HashMap::new() })
    }

    /// Lists all versions of the files in a folder and below it whose names are wanted.
    pub(crate) fn below(
        &mut self,
        top: &FolderPath,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<Vec<TreeFile>, Failure> {
        let is_wanted_row =
            |row: &Result<FileRow, _>| row.as_ref().map_or(true, |row| is_wanted(row.path.name()));
        let mut files = self.describe_all(self.view.files_below(top).filter(is_wanted_row))?;

        files.extend(self.unrecorded_below(top, is_wanted)?);
        Ok(files)
    }

    fn unrecorded_below(
        &mut self,
        top: &FolderPath,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<Vec<TreeFile>, Failure> {
        let holders =
            self.catalog.kept.unrecorded_within(top).flat_map(|(_, holders)| holders).collect();
        self.unrecorded(holders, &|file| {
            file.path.below(top).is_some() && is_wanted(file.path.name())
        })
    }

    /// Lists all versions of the files directly in a folder.
    pub(crate) fn directly_in(&mut self, folder: &FolderPath) -> Result<Vec<TreeFile>, Failure> {
        let mut files = self.describe_all(self.view.files_in(folder, ""))?;
        let holders = self.catalog.kept.unrecorded_in(folder).collect();
        files.extend(self.unrecorded(holders, &|file| file.path.folder() == *folder)?);

        files.retain(|file| file.extent.is_some());
        Ok(files)
    }

    /// Lists all versions that were uploaded under exactly this path.
    pub(crate) fn uploaded_as(&mut self, path: &KeptPath) -> Result<Vec<TreeFile>, Failure> {
        let mut files = self.describe_all(self.view.file_versions(path)?.into_iter().map(Ok))?;
        let holders = self.catalog.kept.unrecorded_named(&path.folder(), path.name()).collect();
        files.extend(self.unrecorded(holders, &|file| file.path == *path)?);

        files.retain(|file| file.extent.is_some());
        Ok(files)
    }

    /// Lists the uploads that have had this folder as an empty one.
    pub(crate) fn empty_folder(&mut self, folder: &FolderPath) -> Result<Vec<TreeFile>, Failure> {
        let is_marker =
            |row: &Result<FileRow, _>| row.as_ref().map_or(true, |row| row.extent.is_none());
        let mut files = self.describe_all(self.view.files_in(folder, "").take_while(is_marker))?;

        let holders = self.catalog.kept.unrecorded_named(folder, folder.name()).collect();
        files.extend(self.unrecorded(holders, &|file| {
            file.extent.is_none() && file.path.as_str() == folder.as_str()
        })?);
        Ok(files)
    }

    /// Returns the versions of the file that the tree shows under a path, which may be a numbered one.
    pub(crate) fn versions_of(&mut self, path: &KeptPath) -> Result<Tree, Failure> {
        let plain_name = unnumbered(path.name());
        let plain = path.with_name(&plain_name);
        let mut files = self.uploaded_as(&plain)?;

        if plain != *path {
            let folder = path.folder();
            let is_numbered = |file: &TreeFile| {
                file.path != plain && file.path.with_name(&unnumbered(file.path.name())) == plain
            };
            let prefix = format!("{} (", split_extension(&plain_name).0);
            let mut numbered = self.describe_all(self.view.files_in(&folder, &prefix))?;
            numbered.retain(is_numbered);

            let holders = self.catalog.kept.unrecorded_named(&folder, &plain_name).collect();
            files.extend(numbered.into_iter().chain(self.unrecorded(holders, &is_numbered)?));
        }

        let is_folder = !files.is_empty() && self.has_files(&FolderPath::of_tag(plain.as_str()))?;
        let mut tree = Tree::of(files, is_folder.then_some(plain).as_slice());
        tree.newest.retain(|file| file.path == *path);
        tree.earlier.retain(|file| file.path == *path);
        Ok(tree)
    }

    /// Whether the caller gets the newest version of anything in a folder or below it.
    pub(crate) fn has_files(&mut self, folder: &FolderPath) -> Result<bool, Failure> {
        let is_shown =
            |file: &TreeFile| file.is_stored() && file.version.is_none_or(Version::is_current);
        self.has_any(folder, &is_shown)
    }

    /// Whether a folder, or one below it, has a file for the caller that passes a test.
    pub(crate) fn has_any(
        &mut self,
        folder: &FolderPath,
        is_wanted: &dyn Fn(&TreeFile) -> bool,
    ) -> Result<bool, Failure> {
        for row in self.view.files_below(folder) {
            if self.describe(row?)?.is_some_and(|file| is_wanted(&file)) {
                return Ok(true);
            }
        }

        let is_inside = |file: &TreeFile| {
            let is_this_folder = file.extent.is_none() && file.path.as_str() == folder.as_str();
            is_wanted(file) && (is_this_folder || file.path.below(folder).is_some())
        };
        for id in self.catalog.kept.unrecorded_within(folder).flat_map(|(_, holders)| holders) {
            if self.load(id)?.is_some_and(|known| known.unrecorded.iter().any(is_inside)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Lists the folders in `parent` that have a file for the caller.
    pub(crate) fn subfolders(
        &mut self,
        parent: &FolderPath,
    ) -> Result<BTreeSet<FolderPath>, Failure> {
        let mut candidates = BTreeSet::new();
        let mut last = None;
        while let Some(folder) = self.view.next_file_folder(parent, last.as_ref())? {
            candidates.insert(folder.clone());
            last = Some(folder);
        }
        for (folder, _) in self.catalog.kept.unrecorded_within(parent) {
            let name = parent.way_to(folder).and_then(|way| way.split('/').next());
            candidates.extend(name.filter(|name| !name.is_empty()).map(|name| parent.join(name)));
        }

        let mut folders = BTreeSet::new();
        for folder in candidates {
            if self.has_files(&folder)? {
                folders.insert(folder);
            }
        }
        Ok(folders)
    }

    /// Whether the caller has the say over the holder of a file that this reader has returned.
    pub(crate) fn controls(&self, file: &TreeFile) -> bool {
        self.holders.get(&file.holder).and_then(Option::as_ref).is_some_and(|it| it.is_controlled)
    }

    /// Whether a file that this reader has returned belongs to no video.
    pub(crate) fn is_loose(&self, file: &TreeFile) -> bool {
        self.holders.get(&file.holder).and_then(Option::as_ref).is_some_and(|it| it.is_loose)
    }

    fn describe_all(
        &mut self,
        rows: impl Iterator<Item = Result<FileRow, TableError>>,
    ) -> Result<Vec<TreeFile>, Failure> {
        let mut files = Vec::new();
        for row in rows {
            files.extend(self.describe(row?)?);
        }
        Ok(files)
    }

    fn describe(&mut self, row: FileRow) -> Result<Option<TreeFile>, Failure> {
        let content = row.extent.map_or(Content::EmptyFolder, Content::Part);
        let file = KeptFile {
            version: Some(row.version),
            ..KeptFile::new(row.path, row.modified_ms, content)
        };
        Ok(self.load(row.holder)?.and_then(|known| known.holder.describe(&file)))
    }

    fn unrecorded(
        &mut self,
        holders: BTreeSet<VideoId>,
        is_wanted: &dyn Fn(&TreeFile) -> bool,
    ) -> Result<Vec<TreeFile>, Failure> {
        let mut files = Vec::new();
        for id in holders {
            let all = self.load(id)?.into_iter().flat_map(|known| &known.unrecorded);
            files.extend(all.filter(|file| is_wanted(file)).cloned());
        }
        Ok(files)
    }

    fn load(&mut self, id: VideoId) -> Result<Option<&KnownHolder>, Failure> {
        if !self.holders.contains_key(&id) {
            let known = self.view.video(id)?.map(|record| self.inspect(&record)).transpose()?;
            self.holders.insert(id, known.flatten());
        }
        Ok(self.holders[&id].as_ref())
    }

    fn inspect(&self, record: &VideoRecord) -> Result<Option<KnownHolder>, Failure> {
        if !self.visibility.gets_files_of(&self.view, self.caller, record)? {
            return Ok(None);
        }

        let holder = self.view.holder_of(record)?;
        let files =
            if record.has_unrecorded_files() { record.uploaded_files() } else { Vec::new() };
        let unrecorded = files.iter().filter(|file| file.version.is_none());
        Ok(Some(KnownHolder {
            unrecorded: unrecorded.filter_map(|file| holder.describe(file)).collect(),
            is_controlled: self.caller.controls(&record.access),
            is_loose: record.pack().is_some_and(|pack| pack.videos.is_empty()),
            holder,
        }))
    }
}

impl super::service::Library {
    /// Reads the files that the caller gets, in this node's state. Blocks the thread meanwhile.
    pub(crate) async fn with_files<T>(
        &self,
        caller: &Caller,
        read: impl FnOnce(&mut FileReader<'_>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        tokio::task::block_in_place(|| read(&mut FileReader::new(state.view(), &catalog, caller)?))
    }

    /// Lists the wanted files below a folder, and hands them to `read` with the videos that the caller sees there.
    ///
    /// A long listing must not keep the catalog from being updated, so the reader that `read` gets has an empty one.
    pub(crate) async fn with_files_below<T>(
        &self,
        caller: &Caller,
        top: &FolderPath,
        is_wanted: &(dyn Fn(&str) -> bool + Sync),
        read: impl FnOnce(&FileReader<'_>, Vec<TreeFile>, Vec<VideoId>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        tokio::task::block_in_place(|| {
            let mut reader = FileReader::new(state.view(), &catalog, caller)?;
            let mut files = reader.unrecorded_below(top, is_wanted)?;
            let in_folder = catalog.by_folder(top).flat_map(|(_, videos)| videos.rev());
            let shown = in_folder.filter(|video| {
                video.trashed_at.is_none() && reader.visibility.sees_placed(video.placed())
            });
            let videos = shown.map(|video| video.id).collect();
            drop(reader);
            drop(catalog);

            let empty = Catalog::default();
            let mut reader = FileReader::new(state.view(), &empty, caller)?;
            files.extend(reader.below(top, is_wanted)?);
            read(&reader, files, videos)
        })
    }
}
