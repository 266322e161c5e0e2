//! Writes the tree of uploaded files from the records of a backup or a journal, one holder after the other.

use std::{
    collections::{HashMap, HashSet},
    path::{Path, PathBuf},
};

use vs_core::{error::Failure, id::VideoId, text::counted};
use vs_library::kept::{
    Content, Extent, KeptFile,
    gaps::Gaps,
    path::KeptPath,
    tree::{Availability, Tree, TreeFile},
};

use crate::{
    folder::Exporting,
    tree_folder::{MissingFile, TreeFolder, create_private},
};

#[derive(Debug)]
pub struct ExtractedTree {
    folder: TreeFolder,
    by_holder: HashMap<VideoId, Vec<TreeFile>>,
    /// The holders that have a version of any path, although another holder may be read for it.
    with_paths: HashSet<VideoId>,
    /// The holders that have only earlier versions.
    replaced: HashSet<VideoId>,
    earlier: HashMap<KeptPath, Vec<Extent>>,
    files: u64,
    gaps: Gaps,
}

/// What the tree has of a video or a pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Share {
    /// Its files, if any are to be written, are those of [`ExtractedTree::missing_of`].
    Files,
    /// Later uploads have taken all its paths, so it is left out.
    Replaced,
    /// It has no uploaded path, or no original, so it is to be written under its title.
    None,
}

impl ExtractedTree {
    /// `gaps` are the files that are known to be missing, besides those that `files` has in the trash.
    pub fn open(
        root: &Path,
        files: Vec<TreeFile>,
        mut gaps: Gaps,
        command: &dyn Exporting,
    ) -> Result<Self, Failure> {
        let with_bytes =
            files.iter().filter(|file| file.availability != Availability::WithoutOriginal);
        let with_paths = HashSet::from_iter(with_bytes.map(|file| file.holder));
        let mut replaced = with_paths.clone();
        for current in files.iter().filter(|file| file.version.is_none_or(|it| !it.is_replaced)) {
            replaced.remove(&current.holder);
        }

        let tree = Tree::of(files, &[]);
        gaps.trashed += tree.trashed_gaps().count() as u64;
        if !command.is_dry_run() {
            create_private(root)?;
        }
        let folder = TreeFolder::open(root, tree.stored().map(|file| &file.path), command)?;

        let mut by_holder = HashMap::<_, Vec<_>>::new();
        tree.stored().for_each(|file| by_holder.entry(file.holder).or_default().push(file.clone()));
        let mut earlier = HashMap::<_, Vec<_>>::new();
        for file in tree.earlier.iter().filter(|file| file.is_stored()) {
            earlier.entry(file.path.clone()).or_default().extend(file.extent);
        }

        let files = tree.stored().filter(|file| file.extent.is_some()).count() as u64;
        Ok(Self { folder, by_holder, with_paths, replaced, earlier, files, gaps })
    }

    #[must_use]
    pub fn share_of(&self, holder: VideoId) -> Share {
        if self.replaced.contains(&holder) {
            Share::Replaced
        } else if self.with_paths.contains(&holder) {
            Share::Files
        } else {
            Share::None
        }
    }

    /// Whether these files of a video make it a title of a disc's image, which the tree has as a file of its own.
    #[must_use]
    pub fn has_image_of(&self, files: &[KeptFile]) -> bool {
        let is_written =
            |path: &KeptPath| self.by_holder.values().flatten().any(|file| file.path == *path);
        files.iter().any(|file| file.content == Content::Container && is_written(&file.path))
    }

    /// Lists the local paths of all files, which no video that is written under its title may take.
    pub fn destinations(&self) -> impl Iterator<Item = PathBuf> {
        self.by_holder.values().flatten().map(|file| self.folder.destination(&file.path))
    }

    /// Creates the empty folders of a holder, and returns its files that the folder does not have yet. Each comes with its path
    /// in the library, and has failed if something else is in its place.
    pub async fn missing_of(
        &mut self,
        holder: VideoId,
    ) -> Vec<(KeptPath, Result<MissingFile, Failure>)> {
        let mut missing = Vec::new();
        for file in self.by_holder.get(&holder).into_iter().flatten() {
            let earlier = self.earlier.get(&file.path).map_or(&[][..], Vec::as_slice);
            let prepared = match file.extent {
                Some(extent) => {
                    self.folder.prepare(&file.path, extent, file.modified_ms, earlier).await
                }
                None => self.folder.add_empty_folder(&file.path).map(|()| None),
            };
            missing.extend(prepared.transpose().map(|prepared| (file.path.clone(), prepared)));
        }
        missing
    }

    /// Says how many earlier versions were left out, and fails if the uploaded folders were incomplete.
    pub fn finish(&self, command: &dyn Exporting) -> Result<(), Failure> {
        if let count @ 1.. = self.earlier.values().map(Vec::len).sum::<usize>() {
            let versions = counted(count, "earlier version");
            command.message(&format!(
                "note: left out {versions}; to get those too, extract without `--as-uploaded`"
            ));
        }
        self.gaps.check(self.files).map_err(|failure| {
            failure.because("the library had lost these files before; all others were written")
        })
    }
}
