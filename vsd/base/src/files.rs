//! Small files and folders that are whole after a power cut.

use std::{
    fs::{self, File},
    io::{self, ErrorKind, Read},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use nix::sys::statvfs::statvfs;
use vs_core::error::{ErrorCode, Failure};

/// What to say and to advise when [`is_out_of_inodes`] holds.
pub const NO_INODES: &str = "the disk has free space, but no free inodes";
pub const NO_INODES_HINT: &str =
    "delete small files from that disk, but none of vsd's files; `df -i` shows free inodes";

/// Replaces a file atomically and durably.
pub fn write_atomically(dir: &Path, file: &str, text: &str) -> io::Result<()> {
    write_with_mode(dir, file, text.as_bytes(), 0o666)
}

/// Replaces a file atomically and durably, and lets only its owner read it.
pub fn write_secret(dir: &Path, file: &str, text: &str) -> io::Result<()> {
    copy_secret(dir, file, text.as_bytes())
}

/// Like [`write_secret`], for content that need not fit into memory.
pub fn copy_secret(dir: &Path, file: &str, content: impl Read) -> io::Result<()> {
    // A leftover file would keep the mode that it has.
    remove_file_if_exists(dir, &format!("{file}.new"))?;
    write_with_mode(dir, file, content, 0o600)
}

fn write_with_mode(dir: &Path, file: &str, mut content: impl Read, mode: u32) -> io::Result<()> {
    let new = dir.join(format!("{file}.new"));
    let mut written =
        File::options().write(true).create(true).truncate(true).mode(mode).open(&new)?;
    if let Err(error) = io::copy(&mut content, &mut written).and_then(|_| written.sync_all()) {
        // A partial file must not keep a disk full. The first error is the one to report.
        let _ = fs::remove_file(&new);
        return Err(error);
    }

    fs::rename(&new, dir.join(file))?;
    File::open(dir)?.sync_all()
}

/// Creates a directory durably.
pub fn create_dir_synced(path: &Path) -> io::Result<()> {
    fs::create_dir_all(path)?;
    vs_client::cli::local_files::sync_name(path)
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
    let what = format!("cannot use {}", path.display());
    if error.kind() != ErrorKind::StorageFull {
        return Failure::new(ErrorCode::DataDir, what).because(error);
    }

    let failure = Failure::new(ErrorCode::NoSpace, what).because(error);
    if is_out_of_inodes(path) { failure.because(NO_INODES).hint(NO_INODES_HINT) } else { failure }
}

/// Whether an `ENOSPC` at this path means that inodes have run out, and not bytes. The path need not
/// exist.
#[must_use]
pub fn is_out_of_inodes(path: &Path) -> bool {
    // A failed operation may have given its temporary files back.
    const FEW_INODES: u64 = 16;
    // XFS and ZFS make inodes from free space, and so report none when that is used up.
    const SOME_BYTES: u64 = 4 << 20;

    let Some(disk) = path.ancestors().find_map(|folder| statvfs(folder).ok()) else { return false };
    let counts_inodes = disk.files() > 0;
    let has_bytes = disk.blocks_available().saturating_mul(disk.fragment_size()) >= SOME_BYTES;
    counts_inodes && has_bytes && disk.files_available() < FEW_INODES
}
