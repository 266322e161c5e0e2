//! Finds the file that a name on a command line means.

use std::collections::BTreeSet;

use vs_core::error::{ErrorCode, Failure};
use vs_library::{
    folder::FolderPath,
    kept::{
        path::KeptPath,
        tree::{Tree, TreeFile},
    },
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::access::caller::Caller;

use crate::{
    upload::request_size::check_file_count,
    videos::{file_reader::FileReader, find::find_video_among, service::Library},
};

/// The most paths that the error for an ambiguous name lists.
const LISTED_PATHS_MAX: usize = 10;

impl Library {
    /// Returns the versions of the files that some of these names mean.
    #[boxed]
    pub(crate) async fn get_files(
        &self,
        caller: &Caller,
        names: &[String],
    ) -> Result<Vec<v1::NamedFile>, Failure> {
        check_file_count(names.len())?;
        self.meta.read().await?;

        self.with_files(caller, |reader| {
            let top = FolderPath::default();
            let mut files = Vec::new();
            for (index, name) in (0..).zip(names) {
                let Some(tree) = find_file(reader, name)? else { continue };
                let newest = tree.newest.iter().map(|file| v1::StoredFile::newest(file, &top));
                let earlier =
                    tree.earlier.iter().rev().map(|file| v1::StoredFile::earlier(file, &top));
                files.push(v1::NamedFile { index, versions: newest.chain(earlier).collect() });
            }
            Ok(files)
        })
        .await
    }
}

/// Returns the versions of the file with this path, or of the only one with this name that is no video.
///
/// A name without a `/` means a video if the commands for videos find one by it, unless it is also the path of another file.
pub(super) fn find_file(reader: &mut FileReader<'_>, name: &str) -> Result<Option<Tree>, Failure> {
    let path = KeptPath::new(name);
    if path.as_str().is_empty() {
        return Ok(None);
    }
    let tree = reader.versions_of(&path)?;
    let is_found = versions_in(&tree).next().is_some();
    if name.contains('/') {
        return Ok(is_found.then_some(tree));
    }

    match find_video_among(&reader.view, reader.caller, name, Some(&[])) {
        Ok(video) => {
            let is_same_file = versions_in(&tree).any(|file| file.holder == video.id);
            Ok((is_found && !is_same_file && video.title != name).then_some(tree))
        }
        Err(failure) if failure.code != ErrorCode::NotFound => Ok(None),
        Err(_) if is_found => Ok(Some(tree)),
        Err(_) => find_by_name(reader, name),
    }
}

pub(super) fn versions_in(tree: &Tree) -> impl Iterator<Item = &TreeFile> {
    tree.newest.iter().chain(&tree.earlier)
}

fn find_by_name(reader: &mut FileReader<'_>, name: &str) -> Result<Option<Tree>, Failure> {
    let mut paths = BTreeSet::new();
    for id in reader.catalog.kept.with_name(name) {
        if reader.catalog.video(id).is_none()
            && let Some(pack) = reader.view.video(id)?
            && reader.visibility.gets_files_of(&reader.view, reader.caller, &pack)?
        {
            let named = pack.kept_files().iter().filter(|file| file.path.name() == name);
            paths.extend(
                named
                    .filter(|file| file.content.part_sha256().is_some())
                    .map(|file| file.path.clone()),
            );
        }
    }

    match Vec::from_iter(&paths)[..] {
        [] => Ok(None),
        [path] => reader.versions_of(path).map(Some),
        _ => {
            let failure =
                Failure::new(ErrorCode::Ambiguous, format!("`{name}` matches more than one file"));
            let listed = paths.iter().take(LISTED_PATHS_MAX).map(KeptPath::to_string);
            Err(listed.fold(failure, Failure::because).hint("specify its whole path"))
        }
    }
}
