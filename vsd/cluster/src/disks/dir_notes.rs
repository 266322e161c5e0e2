//! What the reconciler notes in a chunk directory: how many chunks it has healed there, and that a
//! drain is complete. These calls block.

use std::{fs, io, path::Path, sync::atomic::Ordering::Relaxed};

use serde::{Deserialize, Serialize};
use vsd_base::files::{remove_file_if_exists, write_atomically};
use vsd_core_engine::copies::dirs::{Copies, DirView, fallback_dirs};
use vsd_store::storage::{
    directory::Directory,
    identity::{IDENTITY, IS_RETIRED},
};

use crate::journal::given_up::archive;

const HEALED_FILE: &str = "healed.toml";

#[derive(Default, Serialize, Deserialize)]
struct Healed {
    chunks: u64,
}

/// The notes that one directory has on its disk.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DirNotes {
    healed_chunks: u64,
    retirement: Retirement,
}

/// Whether the node starts without a directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Retirement {
    /// No drain has written or removed the note since the directory was opened.
    Unknown,
    Needed,
    Retired,
}

/// Whether a directory is being emptied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Drain {
    Off,
    Running,
    /// The mirror needs the directory until another disk works.
    Suspended,
}

impl Drain {
    /// Returns the state of the directory with the index `at`.
    pub(super) fn of(at: usize, views: &[DirView], copies: Copies) -> Self {
        if !views[at].is_draining {
            Self::Off
        } else if fallback_dirs(views, copies).contains(&at) {
            Self::Suspended
        } else {
            Self::Running
        }
    }
}

impl DirNotes {
    /// Continues the count of healed chunks in a directory that was just opened. A damaged file begins it again.
    pub(crate) fn load(dir: &Directory) {
        let text = fs::read_to_string(dir.path().join(HEALED_FILE)).unwrap_or_default();
        let Healed { chunks } = toml::from_str(&text).unwrap_or_default();
        dir.counters.healed.fetch_add(chunks, Relaxed);
    }

    pub(super) fn of(dir: &Directory) -> Self {
        Self { healed_chunks: dir.counters.healed.load(Relaxed), retirement: Retirement::Unknown }
    }

    pub(super) fn is_retired(self) -> bool {
        self.retirement == Retirement::Retired
    }

    /// Writes what has changed.
    pub(super) fn save(&mut self, dir: &Directory, drain: Drain) -> io::Result<()> {
        let chunks = dir.counters.healed.load(Relaxed);
        if chunks != self.healed_chunks {
            let text = toml::to_string(&Healed { chunks }).map_err(io::Error::other)?;
            write(dir.path(), HEALED_FILE, &text)?;
            self.healed_chunks = chunks;
        }

        if drain == Drain::Off {
            return Ok(());
        }

        // A mirror may fall back on a directory that was empty already.
        if drain == Drain::Suspended || dir.stats().chunks > 0 {
            if self.retirement != Retirement::Needed {
                remove_file_if_exists(dir.path(), IS_RETIRED)?;
                self.retirement = Retirement::Needed;
            }
            return Ok(());
        }

        // The journal of a given-up history does not move with its chunks, so the disk is needed until it is released.
        if !self.is_retired() && archive::list(dir.path()).is_empty() {
            write(dir.path(), IS_RETIRED, "")?;
            self.retirement = Retirement::Retired;
        }
        Ok(())
    }
}

fn write(dir: &Path, file: &str, text: &str) -> io::Result<()> {
    // The mount point of a disk that has gone must stay empty.
    dir.join(IDENTITY).metadata()?;
    write_atomically(dir, file, text)
}
