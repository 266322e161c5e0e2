//! Names and writes the files that are taken out of a backup or a library.
//!
//! Invariant: a file gets its name when it is verified and durable, and never replaces another.

use std::{
    collections::HashSet,
    fs::{DirBuilder, Permissions},
    os::unix::fs::{DirBuilderExt, PermissionsExt},
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use tempfile::NamedTempFile;
use vs_client::cli::rename::rename_no_replace;
use vs_core::error::Failure;
use vsctl_transfer::{
    download::sink::file_error,
    scan::checksum::{has_content, length_and_hash},
};

use crate::{format::contents::lower_case, medium::source::Content};

/// Only the owner may enter the folders that are made for it, since a backup has private videos too.
pub(crate) fn create_beside(path: &Path) -> Result<NamedTempFile, Failure> {
    let folder = path.parent().unwrap_or(path);
    let created = DirBuilder::new().recursive(true).mode(0o700).create(folder).and_then(|()| {
        let mut builder = tempfile::Builder::new();
        builder.prefix(".vsctl-").suffix(".part").permissions(Permissions::from_mode(0o666));
        builder.tempfile_in(folder)
    });
    created.map_err(|error| file_error(path, "write", &error))
}

/// `modified_ms` is 0 if the uploaded file had no date.
pub(crate) fn publish(file: NamedTempFile, path: &Path, modified_ms: u64) -> Result<(), Failure> {
    if modified_ms > 0 {
        // Some file systems keep no dates, which is no reason to lose the file.
        let _ = file
            .as_file()
            .set_modified(SystemTime::UNIX_EPOCH + Duration::from_millis(modified_ms));
    }
    file.as_file().sync_all().map_err(|error| file_error(path, "write", &error))?;
    rename_no_replace(file.path(), path).map_err(|error| file_error(path, "write", &error))
}

pub(crate) async fn content_of(path: &Path) -> Result<Content, Failure> {
    let (bytes, sha256) =
        length_and_hash(path).await.map_err(|error| file_error(path, "read", &error))?;
    Ok(Content { bytes, sha256 })
}

/// The paths that one run has given to files, in lower case.
#[derive(Debug, Default)]
pub(crate) struct TakenPaths(HashSet<String>);

/// Where a file belongs.
#[derive(Debug)]
pub(crate) enum Destination {
    Free(PathBuf),
    /// The path has these bytes already.
    Present(PathBuf),
}

impl TakenPaths {
    /// Takes the first of endless paths that is free, or has these bytes already.
    pub(crate) async fn take(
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
            if has_content(&path, content.bytes, content.sha256).await {
                return Destination::Present(path);
            }
        }
        unreachable!("there is a path for every number")
    }
}
