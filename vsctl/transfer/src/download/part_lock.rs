//! Gives one download the file `DEST.part` to itself.
//!
//! Invariant: only the holder of a file's lock removes or renames it. Otherwise one download could verify its own
//! file, and then rename the unfinished one that another has put in its place.

use std::{
    fs::{self, File, OpenOptions, TryLockError},
    io,
    os::unix::fs::MetadataExt,
    path::Path,
};

use vs_core::error::{ErrorCode, Failure};
use vs_export::written_files::file_error;

/// Opens and locks the file. With `resume` it keeps what an earlier download has left there.
pub(super) fn open_locked(part: &Path, resume: bool) -> Result<File, Failure> {
    let fail = |error: io::Error| file_error(part, "write", &error);
    let mut options = OpenOptions::new();
    options.read(true).write(true);

    // A link that somebody else has put there is replaced, and never followed.
    match fs::symlink_metadata(part) {
        Ok(found) if found.is_file() => {
            let earlier = lock(options.open(part).map_err(fail)?, part)?;
            if resume {
                return Ok(earlier);
            }
            fs::remove_file(part).map_err(fail)?;
        }
        Ok(_) => fs::remove_file(part).map_err(fail)?,
        Err(_) => {}
    }

    match options.create_new(true).open(part) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Err(in_use(part)),
        created => lock(created.map_err(fail)?, part),
    }
}

/// Fails unless the path still leads to this file. Other programs remove a file without its lock.
pub(super) fn check_is_at(file: &File, part: &Path) -> Result<(), Failure> {
    let identity = |metadata: fs::Metadata| (metadata.dev(), metadata.ino());
    let own = file.metadata().map_err(|error| file_error(part, "read", &error))?;
    if fs::symlink_metadata(part).map(identity).ok() == Some(identity(own)) {
        return Ok(());
    }

    let what = format!("{} was removed or replaced during the download", part.display());
    Err(Failure::new(ErrorCode::Conflict, what).hint("run the same command again"))
}

/// Where the file system has no locks, the download goes on without one.
fn lock(file: File, part: &Path) -> Result<File, Failure> {
    if matches!(file.try_lock(), Err(TryLockError::WouldBlock)) {
        return Err(in_use(part));
    }
    // The last holder may have renamed it since it was opened.
    check_is_at(&file, part)?;
    Ok(file)
}

fn in_use(part: &Path) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("another download is writing to {}", part.display()))
        .hint("wait until it has ended, or choose another name")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_download_leaves_the_file_of_the_first_alone() {
        let folder = tempfile::tempdir().unwrap();
        let part = folder.path().join("a.part");
        let first = open_locked(&part, false).unwrap();

        for resume in [false, true] {
            assert_eq!(open_locked(&part, resume).unwrap_err().code, ErrorCode::Conflict);
        }
        check_is_at(&first, &part).unwrap();
    }

    #[test]
    fn a_replaced_file_is_noticed() {
        let folder = tempfile::tempdir().unwrap();
        let part = folder.path().join("a.part");
        let own = open_locked(&part, false).unwrap();

        fs::remove_file(&part).unwrap();
        fs::write(&part, "unfinished").unwrap();
        assert_eq!(check_is_at(&own, &part).unwrap_err().code, ErrorCode::Conflict);
    }
}
