//! Lists folders as they were uploaded.
//!
//! A file keeps the path of its upload when its video is renamed or moved, so that links to it last. A download of the
//! video's new folder has it too.

use std::collections::{BTreeMap, BTreeSet};

use tokio::task::block_in_place;
use vs_core::{error::Failure, id::VideoId};
use vs_library::{
    folder::FolderPath,
    kept::{
        KeptFile,
        path::KeptPath,
        tree::{UniquePaths, unnumbered},
    },
};
use vsd_base::boxed;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{View, table::VideoRecord},
};

use crate::videos::{
    browse::no_folder,
    find::asset_of,
    packs::{StoredFile, with_unique_paths},
    service::Library,
};

/// A folder and all that is below it. The paths are relative to it.
#[derive(Debug, Default)]
pub struct UploadedTree {
    pub files: Vec<StoredFile>,
    /// The videos whose original was not kept.
    pub without_original: Vec<KeptPath>,
}

/// What is directly in a folder. The path of each file is only its name.
#[derive(Debug, Default)]
pub struct UploadedFolder {
    pub folders: BTreeSet<String>,
    pub files: Vec<StoredFile>,
}

/// Collects the files that one caller gets.
struct Collector<'a> {
    view: View<'a>,
    caller: &'a Caller,
    visibility: Visibility,
    /// By the age of their holders.
    files: BTreeMap<(u64, VideoId), Vec<StoredFile>>,
    without_original: Vec<KeptPath>,
    /// The packs that have followed a video, each with the move of that. All clips of a card make the same one.
    followed: BTreeSet<(VideoId, Option<FolderPath>, FolderPath)>,
}

impl Library {
    /// Lists the files that were uploaded below a folder, or whose videos have moved there.
    #[boxed]
    pub async fn uploaded_tree(
        &self,
        caller: &Caller,
        typed: &FolderPath,
    ) -> Result<UploadedTree, Failure> {
        self.meta.read().await?;
        let existing = self.find_folder(caller, typed).await?;
        let top = existing.as_ref().unwrap_or(typed);
        let (state, catalog) = self.meta.catalog().await?;

        let tree = block_in_place(|| {
            let mut holders =
                BTreeSet::from_iter(catalog.kept.within(top).flat_map(|(_, holders)| holders));
            holders.extend(
                catalog.videos().filter(|video| top.contains(&video.folder)).map(|video| video.id),
            );
            holders.extend(
                catalog.packs().filter(|pack| top.contains(&pack.folder)).map(|pack| pack.id),
            );
            drop(catalog);

            let mut collector = Collector::new(state.view(), caller)?;
            holders.into_iter().try_for_each(|id| collector.add_below(id, top))?;
            Ok::<_, Failure>(collector.into_tree())
        })?;

        if existing.is_none() && tree.files.is_empty() {
            return Err(no_folder(typed));
        }
        Ok(tree)
    }

    /// Lists one folder by the paths of the uploads, in this node's state. With `only`, it lists just what has that name.
    #[boxed]
    pub async fn uploaded_folder(
        &self,
        caller: &Caller,
        folder: &FolderPath,
        only: Option<&str>,
    ) -> Result<UploadedFolder, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        block_in_place(|| {
            let mut collector = Collector::new(state.view(), caller)?;
            let mut folders = collector.subfolders(&catalog, folder, only)?;
            let holders = match only {
                Some(name) => BTreeSet::from_iter(catalog.kept.with_name_in(folder, name)),
                None => catalog.kept.holders_in(folder).collect(),
            };
            drop(catalog);

            for id in holders {
                let Some(holder) = collector.find(id)? else { continue };
                let mut files = holder.uploaded_files();
                files.retain(|file| file.path.folder() == *folder);
                collector.add(&holder, &files, |path| path.below(folder))?;
            }

            let mut paths = UniquePaths::default();
            folders.iter().for_each(|name| paths.reserve_folder(name));
            let mut files = collector.into_files(paths);
            files.retain(|file| {
                file.extent.is_some() && only.is_none_or(|name| file.path.as_str() == name)
            });
            folders.retain(|folder| only.is_none_or(|name| folder == name));
            Ok(UploadedFolder { folders, files })
        })
    }
}

impl<'a> Collector<'a> {
    fn new(view: View<'a>, caller: &'a Caller) -> Result<Self, Failure> {
        let visibility = Visibility::new(&view, caller)?;
        Ok(Self {
            view,
            caller,
            visibility,
            files: BTreeMap::new(),
            without_original: Vec::new(),
            followed: BTreeSet::new(),
        })
    }

    /// Returns a video or a pack outside the trash, if the caller gets its files.
    fn find(&self, id: VideoId) -> Result<Option<VideoRecord>, Failure> {
        let Some(record) = self.view.video(id)?.filter(|record| record.trashed.is_none()) else {
            return Ok(None);
        };
        Ok(self.visibility.gets_files_of(&self.view, self.caller, &record)?.then_some(record))
    }

    /// Adds what a video or a pack has below `top`, by the paths of its upload or by its present folder.
    fn add_below(&mut self, id: VideoId, top: &FolderPath) -> Result<(), Failure> {
        let mut has_name = false;
        if let Some(holder) = self.find(id)? {
            has_name = self.add_following(&holder, &holder, top)?;

            let origin = holder.facts.kept.as_ref().map(|kept| kept.origin.clone());
            let has_moved = origin != Some(holder.folder());

            for pack in if has_moved { self.view.pack_ids_of(id)? } else { Vec::new() } {
                if self.followed.insert((pack, origin.clone(), holder.folder()))
                    && let Some(pack) = self.view.video(pack)?.filter(|pack| pack.trashed.is_none())
                {
                    self.add_following(&pack, &holder, top)?;
                }
            }
        }

        // Every video that the caller sees in the folder is in its tree.
        if !has_name
            && let Some(video) = self.view.video(id)?
            && video.trashed.is_none()
            && self.visibility.sees(&video)
        {
            self.add(&video, video.own_file().as_slice(), |path| path.below(top))?;
        }
        Ok(())
    }

    /// Adds the kept files of a holder that were uploaded below `top`, or get there by following `leader`.
    fn add_following(
        &mut self,
        holder: &VideoRecord,
        leader: &VideoRecord,
        top: &FolderPath,
    ) -> Result<bool, Failure> {
        let Some(kept) = leader.facts.kept.as_ref().or(holder.facts.kept.as_ref()) else {
            return Ok(false);
        };
        let folder = leader.folder();
        let place = |path: &KeptPath| {
            path.below(top).or_else(|| path.moved(&kept.origin, &folder).below(top))
        };
        self.add(holder, holder.kept_files(), place)
    }

    /// Adds those files of a holder that `place` has a path for. Returns whether there is one.
    fn add(
        &mut self,
        holder: &VideoRecord,
        files: &[KeptFile],
        place: impl Fn(&KeptPath) -> Option<KeptPath>,
    ) -> Result<bool, Failure> {
        let asset = asset_of(&self.view, holder)?;
        let mut has_any = false;
        for file in files {
            let Some(path) = place(&file.path) else { continue };
            has_any = true;
            match StoredFile::of(file, holder, &asset) {
                Some(stored) => {
                    let of_holder = self.files.entry((holder.created_ms, holder.id)).or_default();
                    of_holder.push(StoredFile { path, ..stored });
                }
                None => self.without_original.push(path),
            }
        }
        Ok(has_any)
    }

    /// Lists the folders in `parent` that have a file for the caller. With `only`, it lists those that compete for that name.
    fn subfolders(
        &self,
        catalog: &Catalog,
        parent: &FolderPath,
        only: Option<&str>,
    ) -> Result<BTreeSet<String>, Failure> {
        let tops = match only {
            Some(name) => vec![parent.join(name), parent.join(&unnumbered(name))],
            None => vec![parent.clone()],
        };

        let mut names = BTreeSet::new();
        for (folder, holders) in tops.iter().flat_map(|top| catalog.kept.within(top)) {
            let name =
                parent.way_to(folder).and_then(|way| way.split('/').next()).unwrap_or_default();
            for id in holders {
                if name.is_empty() || names.contains(name) {
                    break;
                }
                if self.find(id)?.is_some() {
                    names.insert(name.to_owned());
                }
            }
        }
        Ok(names)
    }

    fn into_tree(mut self) -> UploadedTree {
        let mut without_original = std::mem::take(&mut self.without_original);
        let files = self.into_files(UniquePaths::default());

        // The image of a disc is in a pack, although its titles do not have it.
        let in_packs =
            BTreeSet::from_iter(files.iter().filter(|file| file.is_in_pack).map(|file| &file.path));
        without_original.retain(|path| !in_packs.contains(path));

        UploadedTree { files, without_original }
    }

    fn into_files(self, paths: UniquePaths) -> Vec<StoredFile> {
        with_unique_paths(self.files.into_values().flatten().collect(), paths)
    }
}
