//! Small files and folders that are whole after a power cut.

use std::{
    fs::{self, File},
    io::{self, ErrorKind, Write},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use vs_core::error::{ErrorCode, Failure};

/// Replaces a file atomically and durably.
pub fn write_atomically(dir: &Path, file: &str, text: &str) -> io::Result<()> {
    write_with_mode(dir, file, text, 0o666)
}

/// Replaces a file atomically and durably, and lets only its owner read it.
pub fn write_secret(dir: &Path, file: &str, text: &str) -> io::Result<()> {
    // A leftover file would keep the mode that it has.
    remove_file_if_exists(dir, &format!("{file}.new"))?;
    write_with_mode(dir, file, text, 0o600)
}

fn write_with_mode(dir: &Path, file: &str, text: &str, mode: u32) -> io::Result<()> {
    let new = dir.join(format!("{file}.new"));
    let mut written =
        File::options().write(true).create(true).truncate(true).mode(mode).open(&new)?;
    written.write_all(text.as_bytes())?;
    written.sync_all()?;
    fs::rename(&new, dir.join(file))?;
    File::open(dir)?.sync_all()
}

/// Creates a directory durably.
pub fn create_dir_synced(path: &Path) -> io::Result<()> {
    fs::create_dir_all(path)?;
    let parent =
        path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(parent)?.sync_all()
}

/// Removes a file durably. It need not exist.
pub fn remove_file_if_exists(dir: &Path, file: &str) -> io::Result<()> {
    match fs::remove_file(dir.join(file)) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
        Ok(()) => File::open(dir)?.sync_all(),
    }
}

/// Returns the failure for a path of the node that cannot be read or written.
pub fn data_dir_error(path: &Path, error: &io::Error) -> Failure {
    let code = if error.kind() == ErrorKind::StorageFull {
        ErrorCode::NoSpace
    } else {
        ErrorCode::DataDir
    };
    Failure::new(code, format!("cannot use {}", path.display())).because(error)
}
