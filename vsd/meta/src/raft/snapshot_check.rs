//! Checks a snapshot file as thoroughly as installing it and reading every record would.
//!
//! The file's own checksums are not enough: they also cover a table that had rotted before it was packed.

use std::{
    fs::File,
    io::{self, Seek},
    path::Path,
};

use super::{
    database,
    generation::{read_snapshot_meta, remove_dir_if_exists},
    snapshot_file,
    types::SnapshotMeta,
};

/// Fails unless the file contains an intact state with this `meta`. It unpacks the file into `scratch` for a while.
pub(super) fn check(file: &File, meta: &SnapshotMeta, scratch: &Path) -> io::Result<()> {
    remove_dir_if_exists(scratch)?;
    let checked = unpack_and_read(file, meta, scratch);
    remove_dir_if_exists(scratch).and(checked)
}

fn unpack_and_read(mut file: &File, meta: &SnapshotMeta, scratch: &Path) -> io::Result<()> {
    file.rewind()?;
    snapshot_file::unpack(file, scratch)?;
    file.rewind()?;

    let db = database::open_read_only(scratch, database::state_options());
    database::read_every_block(&db.map_err(io::Error::other)?).map_err(io::Error::other)?;

    let held = read_snapshot_meta(scratch).map_err(io::Error::other)?;
    if held != *meta {
        return Err(io::Error::other(format!("the snapshot contains {held}, expected {meta}")));
    }
    Ok(())
}
