//! Checks a snapshot file as thoroughly as installing it and reading every record would.
//!
//! The file's own checksums are not enough: they also cover a table that had rotted before it was packed.

use std::{
    fs::File,
    io::{self, ErrorKind, Seek},
    path::Path,
};

use super::{
    database::{self, OpenError},
    generation::{remove_dir_if_exists, snapshot_meta_of},
    snapshot_file,
    types::SnapshotMeta,
};

/// The number of the error for an unreadable sector, which has no `ErrorKind`.
const EIO: i32 = 5;

/// Fails unless the file contains an intact state with this `meta`. It unpacks the file into `scratch` for a while.
pub(super) fn check(file: &File, meta: &SnapshotMeta, scratch: &Path) -> io::Result<()> {
    remove_dir_if_exists(scratch)?;
    let checked = unpack_and_read(file, meta, scratch);
    remove_dir_if_exists(scratch).and(checked)
}

/// Whether an error of [`check`] is the file's fault, and not a lack of space, memory or file descriptors on this node.
pub(super) fn is_damage(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::InvalidData | ErrorKind::UnexpectedEof | ErrorKind::NotFound)
        || error.raw_os_error() == Some(EIO)
}

fn damage(why: impl ToString) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, why.to_string())
}

fn unpack_and_read(mut file: &File, meta: &SnapshotMeta, scratch: &Path) -> io::Result<()> {
    // A damaged name could make the unpacking fail like a fault of the disk, so the checksums come first.
    file.rewind()?;
    snapshot_file::verify(file)?;
    file.rewind()?;
    snapshot_file::unpack(file, scratch)?;
    file.rewind()?;

    let db =
        database::open_read_only(scratch, database::state_options()).map_err(
            |error| match error {
                OpenError::Io { source, .. } => source,
                error => damage(error),
            },
        )?;
    database::read_every_block(&db).map_err(damage)?;

    let held = snapshot_meta_of(&db).map_err(damage)?;
    if held != *meta {
        return Err(damage(format!("the snapshot contains {held}, expected {meta}")));
    }
    Ok(())
}
