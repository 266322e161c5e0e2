//! Whether an open chunk directory is still at its path.
//!
//! After `umount -l`, `mv` or `rm -r`, the node's open files keep working, but a restart would not find
//! them. No read or write fails, so only a comparison of the path with the open directory shows it.

use std::{
    fs,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
    sync::atomic::{AtomicBool, Ordering::Relaxed},
};

use super::{disk::FileId, identity::IDENTITY};

/// Why a directory that is gone counts as lost.
pub(super) const GONE: &str = "it was removed, renamed or unmounted";

/// Compares a path with the directory that was opened there.
#[derive(Debug)]
pub(super) struct Presence {
    path: PathBuf,
    /// `None` for a simulated disk, which is never gone.
    opened: Option<FileId>,
    /// Whether it had a `dir.toml`, as all but those of tests and benchmarks do.
    had_identity: bool,
    is_gone: AtomicBool,
}

impl Presence {
    pub(super) fn new(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            opened: fs::metadata(path).ok().as_ref().map(FileId::of),
            had_identity: path.join(IDENTITY).exists(),
            is_gone: AtomicBool::new(false),
        }
    }

    /// Returns the device of the directory's file system.
    pub(super) fn device(&self) -> Option<u64> {
        self.opened.map(|opened| opened.device)
    }

    /// Whether the directory was gone at the last [`probe`](Self::probe). Does not call the disk.
    pub(super) fn is_gone(&self) -> bool {
        self.is_gone.load(Relaxed)
    }

    /// Looks at the path, and returns whether the directory is still there. This may block, but the
    /// kernel answers from its cache, so it wakes no disk.
    pub(super) fn probe(&self) -> bool {
        let Some(opened) = self.opened else { return true };
        let is_gone = match fs::metadata(&self.path) {
            Ok(metadata) => FileId::of(&metadata) != opened || self.has_lost_identity(),
            Err(error) => leads_nowhere(&error),
        };

        self.is_gone.store(is_gone, Relaxed);
        !is_gone
    }

    /// Whether `dir.toml` was removed, without which a restart refuses the directory. `rm -r` of a
    /// mount point does that, and leaves the directory itself.
    fn has_lost_identity(&self) -> bool {
        self.had_identity
            && fs::metadata(self.path.join(IDENTITY)).is_err_and(|error| leads_nowhere(&error))
    }
}

/// Whether an error says that nothing is at a path. An I/O error does not: a failing disk is
/// detected by reading it.
fn leads_nowhere(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::NotFound
            | ErrorKind::NotADirectory
            | ErrorKind::StaleNetworkFileHandle
            | ErrorKind::NotConnected
    )
}
