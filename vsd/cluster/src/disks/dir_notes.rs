//! What the reconciler notes in a chunk directory: how many chunks it has healed there, and that a
//! drain is complete. These calls block.

use std::{fs, io, path::Path, sync::atomic::Ordering::Relaxed};

use serde::{Deserialize, Serialize};
use vsd_base::files::write_atomically;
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
    /// Whether the node starts without this directory.
    pub(super) is_retired: bool,
}

impl DirNotes {
    /// Continues the count of healed chunks in a directory that was just opened. A damaged file begins it again.
    pub(crate) fn load(dir: &Directory) {
        let text = fs::read_to_string(dir.path().join(HEALED_FILE)).unwrap_or_default();
        let Healed { chunks } = toml::from_str(&text).unwrap_or_default();
        dir.counters.healed.fetch_add(chunks, Relaxed);
    }

    pub(super) fn of(dir: &Directory) -> Self {
        Self { healed_chunks: dir.counters.healed.load(Relaxed), is_retired: false }
    }

    /// Writes what has changed.
    pub(super) fn save(&mut self, dir: &Directory, is_draining: bool) -> io::Result<()> {
        let chunks = dir.counters.healed.load(Relaxed);
        if chunks != self.healed_chunks {
            let text = toml::to_string(&Healed { chunks }).map_err(io::Error::other)?;
            write(dir.path(), HEALED_FILE, &text)?;
            self.healed_chunks = chunks;
        }

        // The journal of a given-up history does not move with its chunks, so the disk is needed until it is released.
        if is_draining
            && !self.is_retired
            && dir.stats().chunks == 0
            && archive::list(dir.path()).is_empty()
        {
            write(dir.path(), IS_RETIRED, "")?;
            self.is_retired = true;
        }
        Ok(())
    }
}

fn write(dir: &Path, file: &str, text: &str) -> io::Result<()> {
    // The mount point of a disk that has gone must stay empty.
    dir.join(IDENTITY).metadata()?;
    write_atomically(dir, file, text)
}
