//! Notices that something else has appeared at the path of a chunk directory that is not in use.

use std::{
    collections::BTreeMap,
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    time::SystemTime,
};

use vsd_core_engine::storage::ReadOnlyReason;
use vsd_store::storage::{dir_set::DirSet, directory::Directory, identity::IDENTITY};

/// What is at a path. It changes when a disk is mounted there, or a file is put into the folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Sighting {
    device: u64,
    inode: u64,
    modified: Option<SystemTime>,
}

/// Looks at the paths of the directories that are unusable, or whose disks have returned. This blocks, but wakes no
/// disk that is in use.
pub(super) fn look(dirs: &DirSet) -> BTreeMap<PathBuf, Sighting> {
    let unusable = dirs.unusable().iter().map(|dir| dir.path.as_path());
    let returned = dirs.iter().filter(|dir| has_returned(dir)).map(|dir| dir.path());
    unusable.chain(returned).filter_map(|path| Some((path.to_owned(), sight(path)?))).collect()
}

/// Whether the disk of an open directory was unmounted, and a chunk directory is at its path again.
///
/// Only a mount counts, because it is atomic. A directory that appears on the same device may still be being copied, and the
/// copy would overwrite the files that the node creates in it.
pub(super) fn has_returned(dir: &Directory) -> bool {
    dir.is_gone()
        && !matches!(dir.stats().read_only_reason, Some(ReadOnlyReason::FailedFsync(_)))
        && dir.path().join(IDENTITY).exists()
        && sight(dir.path()).is_some_and(|seen| Some(seen.device) != dir.device())
}

fn sight(path: &Path) -> Option<Sighting> {
    let metadata = fs::metadata(path).ok()?;
    Some(Sighting {
        device: metadata.dev(),
        inode: metadata.ino(),
        modified: metadata.modified().ok(),
    })
}
