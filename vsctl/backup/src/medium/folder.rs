//! The files of a backup on a disk.
//!
//! Invariant: what root adds to the backup of another user belongs to that user.

use std::{
    fs::{self, File, TryLockError},
    io::{self, ErrorKind, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

use vs_client::cli::{
    failure_from_chain,
    local_files::{create_folders, folder_of, inherit_owner, sync_name},
    uncached::evict,
};
use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vs_export::written_files::{file_error, on_thread};
use vsctl_base::context::Context;
use vsctl_transfer::download::{
    fetch::TrackSource,
    file::{Verification, WriteMode, to_file},
};

use super::source::OWN;

/// Creates the folders of a backup, and keeps a second `create` out while the returned file is
/// open.
pub fn lock(root: &Path, context: &Context) -> Result<File, Failure> {
    let own = root.join(OWN);
    // Only the owner may enter, since a backup has private videos too.
    let file = create_folders(&own.join("videos"), 0o700, inherit_owner)
        .and_then(|()| create_if_missing(&own.join("lock")))
        .map_err(|error| file_error(&own, "write", &error))?;

    match file.try_lock() {
        Err(TryLockError::WouldBlock) => Err(Failure::new(
            ErrorCode::Conflict,
            format!("another backup is writing to {}", root.display()),
        )
        .hint("wait for it to finish")),
        // A file system that cannot lock does not prevent a backup.
        Err(TryLockError::Error(error)) => {
            context.ui.message(&format!(
                "! cannot lock {}: {error}; do not run two backups into it at once",
                root.display()
            ));
            Ok(file)
        }
        Ok(()) => Ok(file),
    }
}

/// The name of a folder that is the same in whichever way its path is written, and whether or not it
/// exists.
pub fn place_of(dir: &Path) -> String {
    let absolute = std::path::absolute(dir).unwrap_or_else(|_| dir.to_owned());
    absolute.components().collect::<PathBuf>().to_string_lossy().into_owned()
}

/// A missing parent may be a disk that is not mounted, so it is not created.
pub fn check_parent_exists(dir: &Path) -> Result<(), Failure> {
    let Some(parent) = dir.parent() else { return Ok(()) };
    if parent.as_os_str().is_empty() || parent.is_dir() {
        return Ok(());
    }

    Err(Failure::new(ErrorCode::LocalFile, format!("folder {} not found", parent.display()))
        .hint(format!("mount its disk, or run `mkdir -p {}`", shell_quote_path(parent))))
}

/// The paths in a folder. There are none if it does not exist, or is a file such as `.DS_Store`.
pub(crate) fn entries(dir: &Path) -> Result<Vec<PathBuf>, Failure> {
    let failed = |error: io::Error| file_error(dir, "list", &error);
    let listing = match fs::read_dir(dir) {
        Ok(listing) => listing,
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(Vec::new());
        }
        Err(error) => return Err(failed(error)),
    };

    let mut paths = Vec::new();
    for entry in listing {
        paths.push(entry.map_err(failed)?.path());
    }
    Ok(paths)
}

/// Drops a file from the page cache. One that cannot be opened is left to its reader, which says why.
pub(super) fn evict_if_present(path: &Path) -> Result<(), Failure> {
    match File::open(path) {
        Ok(file) if path.is_file() => {
            evict(&file).map_err(|error| file_error(path, "read", &error))
        }
        Ok(_) | Err(_) => Ok(()),
    }
}

/// Drops the header, the records, the history and the tables of a backup from the page cache.
pub(super) fn evict_documents(root: &Path) -> Result<(), Failure> {
    for folder in ["", "videos", "history", "tables"] {
        for path in entries(&root.join(OWN).join(folder)).unwrap_or_default() {
            evict_if_present(&path)?;
        }
    }
    Ok(())
}

pub(crate) fn remove_if_present(path: &Path) -> Result<(), Failure> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(file_error(path, "remove", &error))
        }
        _ => Ok(()),
    }
}

/// Continues what an interrupted run has left of the file.
pub(crate) async fn store_track(dest: &Path, source: TrackSource<'_>) -> Result<(), Failure> {
    create_folder_of(dest)?;

    // The file gets its owner first, so that this user can continue what root has begun.
    let part_suffix = format!(".{}.part", source.track.sha256.short());
    let mut part = dest.to_owned();
    part.as_mut_os_string().push(&part_suffix);
    if part.symlink_metadata().is_err() {
        create_if_missing(&part).map_err(|error| file_error(&part, "write", &error))?;
    }

    let mode = WriteMode {
        resume: true,
        force: true,
        part_suffix: &part_suffix,
        verification: Verification::ReadBack,
    };
    to_file(source, dest, mode).await.map_err(|error| failure_from_chain(error.chain()))
}

pub(crate) fn store_file(dest: &Path, file: &Path) -> Result<(), Failure> {
    create_folder_of(dest)?;
    fs::rename(file, dest)
        .and_then(|()| inherit_owner(dest))
        .and_then(|()| sync_name(dest))
        .map_err(|error| file_error(dest, "create", &error))
}

/// Copies a file and syncs it to disk. A hard link will not do, because the file systems of USB disks often have none.
pub(crate) fn copy(from: &Path, to: &Path) -> Result<(), Failure> {
    create_folder_of(to)?;
    create_if_missing(to)
        .and_then(|_| fs::copy(from, to))
        .and_then(|_| File::open(to)?.sync_all())
        .and_then(|()| sync_name(to))
        .map_err(|error| file_error(to, "write", &error))
}

fn create_folder_of(file: &Path) -> Result<(), Failure> {
    let folder = folder_of(file);
    create_folders(folder, 0o777, inherit_owner)
        .map_err(|error| file_error(folder, "create", &error))
}

/// Creates a file and its folder, or empties the file.
pub(super) fn create_empty(path: &Path) -> Result<File, Failure> {
    create_folder_of(path)?;
    let emptied = create_if_missing(path).and_then(|file| file.set_len(0).map(|()| file));
    emptied.map_err(|error| file_error(path, "write", &error))
}

/// Opens a file for writing, which then belongs to the owner of its folder.
fn create_if_missing(path: &Path) -> io::Result<File> {
    let file = File::options().write(true).create(true).truncate(false).open(path)?;
    inherit_owner(path).map(|()| file)
}

/// The permissions of a new file.
#[derive(Clone, Copy, Debug)]
pub(crate) enum FileMode {
    /// What the umask allows.
    Usual = 0o666,
    OwnerOnly = 0o600,
}

/// Replaces a file atomically and durably.
pub(crate) fn write_file(path: &Path, bytes: &[u8], mode: FileMode) -> Result<(), Failure> {
    // Backups of earlier releases do not have all subfolders.
    create_folder_of(path)?;
    write_and_rename(path, bytes, mode).map_err(|error| file_error(path, "write", &error))
}

/// Like [`write_file`], and lets other files be written meanwhile.
pub(super) async fn write_document(
    path: &Path,
    bytes: Vec<u8>,
    mode: FileMode,
) -> Result<(), Failure> {
    let path = path.to_owned();
    on_thread(move || write_file(&path, &bytes, mode)).await
}

/// Where a file is written before it gets its name.
pub(crate) fn temporary_path(path: &Path) -> PathBuf {
    path.with_extension("new")
}

fn write_and_rename(path: &Path, bytes: &[u8], mode: FileMode) -> io::Result<()> {
    // A file that an interrupted run has left is not reused, because it would keep its mode.
    let new = temporary_path(path);
    if new.symlink_metadata().is_ok() {
        fs::remove_file(&new)?;
    }

    let mut file = File::options().write(true).create_new(true).mode(mode as u32).open(&new)?;
    inherit_owner(&new)?;
    file.write_all(bytes)?;
    file.sync_all()?;

    fs::rename(new, path)?;
    sync_name(path)
}
