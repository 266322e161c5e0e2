//! What a backup does with its files, wherever they are. All paths begin with the backup's root,
//! which for a bucket is `s3://BUCKET/PREFIX`.

use std::{
    fs::{self, File},
    io::{self, Cursor},
    path::{Path, PathBuf},
};

use tempfile::NamedTempFile;
use tokio::task::block_in_place;
use vs_client::s3::backup_marker::BACKUP_HEADER_KEY;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_export::{
    checksum::has_content,
    written_files::{Content, file_error},
};
use vsctl_transfer::download::fetch::TrackSource;

use super::{
    bucket::BucketFiles,
    folder::{self, FileMode},
    scratch::{Scratch, scratch_error},
};

#[derive(Debug)]
pub struct Medium {
    pub(crate) root: PathBuf,
    /// The root with the options that reach it, for the commands in hints.
    pub(crate) arguments: String,
    /// What a library knows it by.
    pub place: String,
    /// `None` for a folder.
    pub bucket: Option<BucketFiles>,
}

impl Medium {
    pub(crate) fn is_bucket(&self) -> bool {
        self.bucket.is_some()
    }

    /// What a track with this hash is named by.
    pub(crate) fn name_for(&self, hash: Hash) -> Hash {
        self.bucket
            .as_ref()
            .and_then(|bucket| bucket.key.as_ref())
            .map_or(hash, |key| key.pseudonym(hash))
    }

    pub(crate) fn exists(&self, path: &Path) -> bool {
        match &self.bucket {
            Some(bucket) => bucket.listed_bytes(path).is_some(),
            None => path.symlink_metadata().is_ok(),
        }
    }

    /// Whether a track of this length could be in the file.
    pub(crate) fn has_length(&self, path: &Path, bytes: u64) -> bool {
        match &self.bucket {
            Some(bucket) => bucket.listed_bytes(path) == Some(bucket.stored_bytes(bytes)),
            None => fs::metadata(path).is_ok_and(|file| file.len() == bytes),
        }
    }

    /// The files and folders in a folder.
    pub(crate) fn entries(&self, path: &Path) -> Result<Vec<PathBuf>, Failure> {
        match &self.bucket {
            Some(bucket) => Ok(bucket.entries(path)),
            None => folder::entries(path),
        }
    }

    /// One of the JSON files in `v-stack`.
    pub(crate) fn read_document(&self, path: &Path) -> io::Result<Vec<u8>> {
        match &self.bucket {
            Some(bucket) => bucket.document(path),
            None => fs::read(path),
        }
    }

    /// Replaces a file atomically and durably.
    pub(crate) async fn write_document(
        &self,
        path: &Path,
        text: &str,
        mode: FileMode,
    ) -> Result<(), Failure> {
        match &self.bucket {
            Some(bucket) => bucket.write_document(path, text).await,
            None => folder::write_file(path, text, mode),
        }
    }

    /// Removes a file from the folder or bucket. A missing file is not an error.
    pub(crate) async fn remove(&self, path: &Path) -> Result<(), Failure> {
        match &self.bucket {
            Some(bucket) => bucket.remove(path).await,
            None => folder::remove_if_present(path),
        }
    }

    /// Reads a track. It fails only if a store does not tell.
    pub(crate) async fn has_content(&self, path: &Path, content: Content) -> Result<bool, Failure> {
        match &self.bucket {
            Some(bucket) => bucket.read_track(path, content, &mut io::empty()).await,
            None => Ok(has_content(path, content.bytes, content.sha256).await),
        }
    }

    /// The file is verified and durable when this returns.
    pub(crate) async fn store_track(
        &self,
        path: &Path,
        source: TrackSource<'_>,
    ) -> Result<(), Failure> {
        match &self.bucket {
            Some(bucket) => Box::pin(bucket.store_track(path, source)).await,
            None => folder::store_track(path, source).await,
        }
    }

    /// Stores a local file that is synced. For a folder, it has to be on the same file system.
    pub(crate) async fn store_file(
        &self,
        path: &Path,
        file: NamedTempFile,
        content: Content,
    ) -> Result<(), Failure> {
        match &self.bucket {
            Some(bucket) => Box::pin(bucket.store_file(path, file.path(), content)).await,
            None => folder::store_file(path, file.path()),
        }
    }

    /// Only for a backup that is not encrypted.
    pub(crate) async fn copy_track(&self, from: &Path, to: &Path) -> Result<(), Failure> {
        match &self.bucket {
            Some(bucket) => bucket.copy(from, to).await,
            None => folder::copy(from, to),
        }
    }

    /// A track that is short enough for memory.
    pub(crate) async fn read_track(
        &self,
        path: &Path,
        content: Content,
    ) -> Result<Vec<u8>, Failure> {
        let Some(bucket) = &self.bucket else {
            return fs::read(path).map_err(|error| file_error(path, "read", &error));
        };
        let mut bytes = Cursor::new(Vec::new());
        if bucket.read_track(path, content, &mut bytes).await? {
            Ok(bytes.into_inner())
        } else {
            Err(damaged_or_missing(path))
        }
    }

    /// A track as a file on this machine. One from a bucket is verified, and goes with `scratch`.
    pub(crate) async fn local_track(
        &self,
        path: &Path,
        content: Content,
        scratch: &mut Scratch,
    ) -> Result<PathBuf, Failure> {
        let Some(bucket) = &self.bucket else { return Ok(path.to_owned()) };

        let local = scratch.path(&content.sha256.to_string())?;
        let mut file = File::create(&local).map_err(|error| scratch_error(&error))?;
        if bucket.read_track(path, content, &mut file).await? {
            Ok(local)
        } else {
            Err(damaged_or_missing(path))
        }
    }

    /// Copies a track into an empty file of this machine, and verifies that.
    pub(crate) async fn copy_out(
        &self,
        path: &Path,
        content: Content,
        to: &mut NamedTempFile,
    ) -> Result<(), Failure> {
        let dest = to.path().to_owned();
        let is_intact = match &self.bucket {
            Some(bucket) => bucket.read_track(path, content, to).await.map_err(|failure| {
                let is_local = matches!(failure.code, ErrorCode::NoSpace | ErrorCode::LocalFile);
                if is_local {
                    failure.hint("free some space in the `--to` folder")
                } else {
                    failure
                }
            })?,
            None => {
                let mut from = File::open(path).map_err(|_| damaged_or_missing(path))?;
                block_in_place(|| io::copy(&mut from, to.as_file_mut()))
                    .map_err(|error| file_error(path, "copy", &error))?;
                has_content(&dest, content.bytes, content.sha256).await
            }
        };
        if is_intact { Ok(()) } else { Err(damaged_or_missing(path)) }
    }

    /// Whether it is a bucket that keeps what is deleted from it. `None` if its store does not tell.
    pub(crate) async fn keeps_versions(&self) -> Option<bool> {
        let Some(files) = &self.bucket else { return Some(false) };
        files.bucket.keeps_versions(BACKUP_HEADER_KEY).await.ok()
    }

    /// Whether its store has failed, so that the next video would fail too.
    pub(crate) fn is_outage(&self, failure: &Failure) -> bool {
        self.is_bucket() && matches!(failure.code, ErrorCode::OtherServer | ErrorCode::Config)
    }

    /// Drops what interrupted runs have left of tracks that no run will continue.
    pub(crate) async fn drop_unfinished(&self) -> Result<(), Failure> {
        match &self.bucket {
            Some(bucket) => bucket.abort_unfinished().await,
            None => Ok(()),
        }
    }
}

pub(crate) fn damaged_or_missing(path: &Path) -> Failure {
    Failure::new(ErrorCode::Integrity, format!("{} is damaged or missing", path.display()))
}
