//! `position.toml`, with which a chunk directory that has no journal still shows a rollback.

use std::{fs, io, path::Path};

use vsd_base::{
    checked_toml::{Integrity, with_checksum},
    files::write_atomically,
};
use vsd_core_cluster::journal::position::LogPosition;

const FILE: &str = "position.toml";

/// Reads the stamp of a directory. A damaged one proves nothing, and is ignored.
pub(super) fn read(dir: &Path) -> Option<LogPosition> {
    let text = fs::read_to_string(dir.join(FILE)).ok()?;
    let is_intact = Integrity::of(text.as_bytes()) == Integrity::Intact;
    if is_intact { toml::from_str(&text).ok() } else { None }
}

pub(super) fn write(dir: &Path, position: LogPosition) -> io::Result<()> {
    let text = toml::to_string(&position).map_err(io::Error::other)?;
    write_atomically(dir, FILE, &with_checksum(&text))
}

pub(super) fn remove(dir: &Path) -> io::Result<()> {
    if dir.join(FILE).try_exists()? {
        fs::remove_file(dir.join(FILE))?;
        fs::File::open(dir)?.sync_all()?;
    }
    Ok(())
}
