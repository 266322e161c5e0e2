//! Names and writes the files that are taken out of a library, a backup or chunk directories.
//!
//! Invariant: a file gets its name when it is verified and durable, and never replaces another.

use std::{
    collections::HashSet,
    fs::{File, Permissions},
    io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use tempfile::NamedTempFile;
use vs_client::cli::{
    local_files::{create_folders, folder_of, sync_name},
    rename::rename_no_replace,
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};

use crate::checksum::{ReadFrom, has_content, length_and_hash};

/// What the file of a track has to hold.
#[derive(Clone, Copy, Debug)]
pub struct Content {
    pub bytes: u64,
    pub sha256: Hash,
}

/// The failure for a local file. A full disk gets its own code and a hint.
pub fn file_error(path: &Path, action: &str, error: &io::Error) -> Failure {
    let what = format!("cannot {action} {}", path.display());
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
            Failure::new(ErrorCode::NoSpace, what)
                .because(error)
                .hint("free some space, then run the same command with `--resume`")
        }
        _ => Failure::new(ErrorCode::LocalFile, what).because(error),
    }
}

/// Runs work that waits for a disk on a thread of its own, so that other files are written meanwhile.
pub async fn on_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    let ended = tokio::task::spawn_blocking(work).await;
    ended.map_err(|panic| Failure::new(ErrorCode::Internal, panic.to_string()))?
}

/// Makes the content of an open file durable. `path` names it in a failure.
pub async fn sync_file(file: &File, path: &Path) -> Result<(), Failure> {
    let path = path.to_owned();
    let file = file.try_clone();
    on_thread(move || {
        file.and_then(|file| file.sync_all()).map_err(|error| file_error(&path, "write", &error))
    })
    .await
}

/// The form in which paths are compared, since USB disks ignore the case.
#[must_use]
pub fn lower_case(path: &Path) -> String {
    path.to_string_lossy().to_lowercase()
}

/// Only the owner may enter the folders that are made for it, since a backup has private videos too.
pub fn create_beside(path: &Path) -> Result<NamedTempFile, Failure> {
    let folder = folder_of(path);
    let created = create_folders(folder, 0o700, |_| Ok(())).and_then(|()| {
        let mut builder = tempfile::Builder::new();
        builder.prefix(".vsctl-").suffix(".part").permissions(Permissions::from_mode(0o666));
        builder.tempfile_in(folder)
    });
    created.map_err(|error| file_error(path, "write", &error))
}

/// `modified_ms` is 0 if the uploaded file had no date.
pub fn publish(file: NamedTempFile, path: &Path, modified_ms: u64) -> Result<(), Failure> {
    if modified_ms > 0 {
        // Some file systems keep no dates, which is no reason to lose the file.
        let _ = file
            .as_file()
            .set_modified(SystemTime::UNIX_EPOCH + Duration::from_millis(modified_ms));
    }
    file.as_file().sync_all().map_err(|error| file_error(path, "write", &error))?;
    let renamed = rename_no_replace(file.path(), path).and_then(|()| sync_name(path));
    renamed.map_err(|error| file_error(path, "write", &error))
}

/// Creates a folder and its missing parents durably.
pub fn create_folder(folder: &Path) -> Result<(), Failure> {
    create_folders(folder, 0o777, |_| Ok(())).map_err(|error| file_error(folder, "create", &error))
}

/// Makes a file durable that was found complete. Whatever wrote it may not have synced it.
pub fn sync_present(path: &Path) -> Result<(), Failure> {
    match File::open(path).and_then(|file| file.sync_all()).and_then(|()| sync_name(path)) {
        // A disc or another read-only medium has nothing to sync.
        Err(error) if error.kind() == io::ErrorKind::InvalidInput => Ok(()),
        synced => synced.map_err(|error| file_error(path, "sync", &error)),
    }
}

pub async fn content_of(path: &Path) -> Result<Content, Failure> {
    let (bytes, sha256) = length_and_hash(path, ReadFrom::Cache)
        .await
        .map_err(|error| file_error(path, "read", &error))?;
    Ok(Content { bytes, sha256 })
}

/// The paths that one run has given to files, in lower case.
#[derive(Debug, Default)]
pub struct TakenPaths(HashSet<String>);

/// Where a file belongs.
#[derive(Debug)]
pub enum Destination {
    Free(PathBuf),
    /// The path has these bytes already.
    Present(PathBuf),
}

impl TakenPaths {
    /// Keeps other files from a path.
    pub fn reserve(&mut self, path: &Path) {
        self.0.insert(lower_case(path));
    }

    pub fn release(&mut self, path: &Path) {
        self.0.remove(&lower_case(path));
    }

    /// Takes the first of endless paths that is free, or has these bytes already.
    pub async fn take(
        &mut self,
        paths: impl Iterator<Item = PathBuf>,
        content: Content,
    ) -> Destination {
        for path in paths {
            if !self.0.insert(lower_case(&path)) {
                continue;
            }
            if path.symlink_metadata().is_err() {
                return Destination::Free(path);
            }
            if has_content(&path, content.bytes, content.sha256).await
                && sync_present(&path).is_ok()
            {
                return Destination::Present(path);
            }
        }
        unreachable!("there is a path for every number")
    }
}
