//! The log of a node that runs in the background. It is the node's standard error, so it has panics too.

use std::{
    fs::{self, File},
    io,
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
    thread,
    time::Duration,
};

use nix::unistd::{dup2_stderr, dup2_stdout, setsid};
use vs_core::error::{ErrorCode, Failure};

/// A longer log is renamed to `vsd.log.1`, which replaces the one before.
const LOG_BYTES_MAX: u64 = 10 << 20;
const ROTATION_INTERVAL: Duration = Duration::from_secs(10);

pub(super) fn path(data_dir: &Path) -> PathBuf {
    data_dir.join("vsd.log")
}

/// Opens the log for appending. Only its owner may read it, since it has titles and file names.
pub(super) fn open(data_dir: &Path) -> io::Result<File> {
    File::options().append(true).create(true).mode(0o600).open(path(data_dir))
}

/// Detaches this process from the terminal of `vsd start`, and keeps its log short from now on.
pub(crate) fn detach(data_dir: &Path) -> Result<(), Failure> {
    setsid().map_err(|error| {
        Failure::new(ErrorCode::Internal, "cannot detach from the terminal").because(error)
    })?;

    let data_dir = data_dir.to_owned();
    thread::spawn(move || {
        loop {
            thread::sleep(ROTATION_INTERVAL);

            // On a full disk this fails, and is tried again. A warning would only lengthen the log.
            if let Ok(Some(log)) = rotate_if_long(&data_dir) {
                let _ = dup2_stdout(&log).and_then(|()| dup2_stderr(&log));
            }
        }
    });
    Ok(())
}

/// Returns a new log if the old one was too long, or was deleted.
fn rotate_if_long(data_dir: &Path) -> io::Result<Option<File>> {
    let path = path(data_dir);
    match fs::metadata(&path) {
        Ok(log) if log.len() <= LOG_BYTES_MAX => return Ok(None),
        Ok(_) => fs::rename(&path, path.with_extension("log.1"))?,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => return Err(error),
    }
    open(data_dir).map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_is_rotated_only_above_its_limit() {
        let dir = tempfile::tempdir().expect("a folder is created");
        let log = open(dir.path()).expect("the file exists");

        log.set_len(LOG_BYTES_MAX).expect("it grows");
        assert!(rotate_if_long(dir.path()).expect("its size is read").is_none());

        log.set_len(LOG_BYTES_MAX + 1).expect("it grows");
        let new = rotate_if_long(dir.path()).expect("it is rotated").expect("there is a new log");
        assert_eq!(new.metadata().expect("the file exists").len(), 0);
        assert_eq!(
            fs::metadata(dir.path().join("vsd.log.1")).expect("the file exists").len(),
            LOG_BYTES_MAX + 1
        );
    }
}
