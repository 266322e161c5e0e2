//! Lists folders as they were uploaded.
//!
//! A file keeps the path of its upload when its video is renamed or moved, so that links to it last.

use std::collections::{BTreeSet, HashSet};

use vs_core::{error::Failure, id::VideoId, text::fold};
use vs_library::{
    folder::FolderPath,
    kept::{
        Content, KeptFile,
        gaps::Gaps,
        path::KeptPath,
        tree::{Tree, TreeFile},
        version::Version,
    },
};
use vs_wire::v1::{self, LeftOutReason};
use vsd_base::boxed;
use vsd_core_state::{access::caller::Caller, meta::table::VideoRecord};

use super::gaps::purged_gaps;
use crate::videos::{browse::no_folder, file_reader::FileReader, service::Library};

/// A folder and all that is below it.
#[derive(Debug, Default)]
pub struct UploadedTree {
    /// As the library spells it.
    pub folder: FolderPath,
    pub tree: Tree,
    pub left_out: Vec<v1::LeftOutVideo>,
    pub gaps: Gaps,
}

/// What is directly in a folder.
#[derive(Debug, Default)]
pub struct UploadedFolder {
    pub folders: BTreeSet<String>,
    /// The newest versions, unless they are in the trash.
    pub files: Vec<TreeFile>,
}

/// What a path stands for.
#[derive(Debug)]
pub enum Uploaded {
    Folder(FolderPath),
    File(TreeFile),
}

impl Library {
    /// Lists the files that were uploaded below a folder, and says what is missing of it.
    #[boxed]
    pub async fn uploaded_tree(
        &self,
        caller: &Caller,
        typed: &FolderPath,
    ) -> Result<UploadedTree, Failure> {
        self.meta.read().await?;
        let folder =
            self.find_uploaded_folder(caller, typed).await?.ok_or_else(|| no_folder(typed))?;

        self.with_files_below(caller, &folder.clone(), &|_| true, |reader, mut files, videos| {
            let left_out = add_other_videos(reader, &folder, &videos, &mut files)?;
            let tree = Tree::of(files, &[]);

            let purged = purged_gaps(reader, &folder)?.iter().map(|gap| gap.files).sum();
            let gaps = Gaps { trashed: tree.trashed_gaps().count() as u64, purged };
            Ok(UploadedTree { folder, tree, left_out, gaps })
        })
        .await
    }

    /// Lists the files below a folder whose names have all these words, in any case.
    #[boxed]
    pub async fn search_files(
        &self,
        caller: &Caller,
        typed: &FolderPath,
        words: &[String],
    ) -> Result<UploadedTree, Failure> {
        self.meta.read().await?;
        let folder =
            self.find_uploaded_folder(caller, typed).await?.ok_or_else(|| no_folder(typed))?;

        let words = Vec::from_iter(words.iter().map(|word| fold(word)));
        let has_words = |name: &str| {
            let name = fold(name);
            words.iter().all(|word| name.contains(word))
        };
        let mut files =
            self.with_files_below(caller, &folder, &has_words, |_, files, _| Ok(files)).await?;
        files.retain(|file| file.extent.is_some());
        Ok(UploadedTree { folder, tree: Tree::of(files, &[]), ..UploadedTree::default() })
    }

    /// Lists one folder by the paths of the uploads, in this node's state.
    #[boxed]
    pub async fn uploaded_folder(
        &self,
        caller: &Caller,
        folder: &FolderPath,
    ) -> Result<UploadedFolder, Failure> {
        self.with_files(caller, |reader| list_folder(reader, folder)).await
    }

    /// Lists the files directly in a folder that belong to no video, such as photos, in this node's state.
    #[boxed]
    pub async fn loose_files(
        &self,
        caller: &Caller,
        folder: &FolderPath,
    ) -> Result<Vec<TreeFile>, Failure> {
        self.with_files(caller, |reader| {
            if !reader.catalog.has_loose_files_in(folder) {
                return Ok(Vec::new());
            }
            let mut files = list_folder(reader, folder)?.files;
            files.retain(|file| reader.is_loose(file));
            Ok(files)
        })
        .await
    }

    /// Finds the folder or the newest file with exactly this path, in this node's state.
    #[boxed]
    pub async fn find_uploaded(
        &self,
        caller: &Caller,
        path: &FolderPath,
    ) -> Result<Option<Uploaded>, Failure> {
        self.with_files(caller, |reader| {
            if path.is_top() || reader.has_files(path)? {
                return Ok(Some(Uploaded::Folder(path.clone())));
            }
            let versions = reader.versions_of(&KeptPath::new(path.as_str()))?;
            Ok(versions.stored().next().cloned().map(Uploaded::File))
        })
        .await
    }
}

fn list_folder(
    reader: &mut FileReader<'_>,
    folder: &FolderPath,
) -> Result<UploadedFolder, Failure> {
    let folders = reader.subfolders(folder)?;
    let taken = Vec::from_iter(folders.iter().map(|folder| KeptPath::new(folder.as_str())));
    let tree = Tree::of(reader.directly_in(folder)?, &taken);

    Ok(UploadedFolder {
        folders: folders.iter().map(|folder| folder.name().to_owned()).collect(),
        files: tree.stored().cloned().collect(),
    })
}

/// Deals with the videos in a folder that none of its `files` stands for. Returns those that are left out.
///
/// A caller who only sees a video does not learn its uploaded paths, and gets its file under its present folder.
fn add_other_videos(
    reader: &FileReader<'_>,
    top: &FolderPath,
    videos: &[VideoId],
    files: &mut Vec<TreeFile>,
) -> Result<Vec<v1::LeftOutVideo>, Failure> {
    let current = files.iter().filter(|file| file.version.is_none_or(Version::is_current));
    let in_tree: HashSet<VideoId> = current.map(|file| file.holder).collect();

    let mut left_out = Vec::new();
    for id in videos.iter().filter(|id| !in_tree.contains(id)) {
        let Some(video) = reader.view.video(*id)? else { continue };

        let is_editable = reader.visibility.edits(reader.caller, &video);
        match video.own_file() {
            Some(own) if !is_editable => {
                let file = reader.view.holder_of(&video)?.describe(&own);
                files.extend(file.map(|file| TreeFile { is_foreign: true, ..file }));
            }
            _ if is_editable && is_from_kept_image(reader, &video)? => {}
            _ => left_out.push(describe_left_out(&video, top, is_editable)),
        }
    }
    Ok(left_out)
}

/// Whether a video is a title of a disc's image, which the tree has as a file of its own.
fn is_from_kept_image(reader: &FileReader<'_>, video: &VideoRecord) -> Result<bool, Failure> {
    for image in video.kept_files().iter().filter(|file| file.content == Content::Container) {
        let awaits_migration =
            image.version.is_none() && !reader.view.pack_ids_of(video.id)?.is_empty();
        if awaits_migration
            || reader.view.newest_versions(&image.path)?.iter().any(|row| row.version.is_current())
        {
            return Ok(true);
        }
    }
    Ok(false)
}

fn describe_left_out(video: &VideoRecord, top: &FolderPath, shows_paths: bool) -> v1::LeftOutVideo {
    let mut files = if shows_paths { video.uploaded_files() } else { Vec::new() };
    files.retain(|file| !file.is_removed() && file.content != Content::Container);

    let is_below = |file: &&KeptFile| file.path.below(top).is_some();
    let (reason, file) = match (files.iter().find(is_below), files.first()) {
        (Some(file), _) => (LeftOutReason::Replaced, Some(file)),
        (None, Some(file)) => (LeftOutReason::Elsewhere, Some(file)),
        (None, None) => (LeftOutReason::NoPath, None),
    };
    v1::LeftOutVideo {
        video: video.id.to_string(),
        title: video.naming().title,
        reason: reason.into(),
        path: file.map(|file| file.path.as_str().to_owned()).unwrap_or_default(),
    }
}
