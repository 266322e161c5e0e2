//! `position.toml`, with which a chunk directory that has no journal still shows a rollback.

use std::{fs, io, path::Path};

use vsd_base::checked_toml::{read_if_intact, write_checked};
use vsd_core_cluster::journal::position::LogPosition;

const FILE: &str = "position.toml";

/// Reads the stamp of a directory. A damaged one proves nothing, and is ignored.
pub(super) fn read(dir: &Path) -> Option<LogPosition> {
    read_if_intact(&dir.join(FILE))
}

pub(super) fn write(dir: &Path, position: LogPosition) -> io::Result<()> {
    write_checked(dir, FILE, &position)
}

pub(super) fn remove(dir: &Path) -> io::Result<()> {
    if dir.join(FILE).try_exists()? {
        fs::remove_file(dir.join(FILE))?;
        fs::File::open(dir)?.sync_all()?;
    }
    Ok(())
}
