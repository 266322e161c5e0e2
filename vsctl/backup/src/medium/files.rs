//! What a backup does with its files, wherever they are. All paths begin with the backup's root,
//! which for a bucket is `s3://BUCKET/PREFIX`.

use std::{
    fs::{self, File},
    io::{self, Cursor, Seek, Write},
    path::{Path, PathBuf},
};

use nix::unistd::gethostname;
use tempfile::NamedTempFile;
use tokio::task::block_in_place;
use vs_client::{
    cli::site::{mount_point_of, site_of_path},
    s3::{backup_marker::BACKUP_HEADER_KEY, bucket::site_of},
};
use vs_core::{
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    hash::Hash,
    site::Site,
};
use vs_export::{
    checksum::has_content,
    written_files::{Content, file_error},
};
use vs_wire::v1;
use vsctl_transfer::download::fetch::TrackSource;

use super::{
    bucket::BucketFiles,
    folder::{self, FileMode},
    scratch::{Scratch, scratch_error},
    sealed::sealed_bytes,
    sealed_folder::SealedFolder,
};

#[derive(Debug)]
pub struct Medium {
    pub(crate) root: PathBuf,
    /// The root with the options that reach it, for the commands in hints.
    pub(crate) arguments: String,
    /// What a library knows it by.
    pub place: String,
    pub(super) storage: Storage,
}

#[derive(Debug)]
pub(super) enum Storage {
    Folder,
    SealedFolder(SealedFolder),
    Bucket(Box<BucketFiles>),
}

impl Medium {
    fn bucket(&self) -> Option<&BucketFiles> {
        match &self.storage {
            Storage::Bucket(bucket) => Some(bucket),
            Storage::Folder | Storage::SealedFolder(_) => None,
        }
    }

    pub(crate) fn is_bucket(&self) -> bool {
        self.bucket().is_some()
    }

    /// Whether other programs can read its files where they are.
    pub(crate) fn has_plain_files(&self) -> bool {
        matches!(self.storage, Storage::Folder)
    }

    pub(crate) fn key(&self) -> Option<&StorageKey> {
        match &self.storage {
            Storage::Folder => None,
            Storage::SealedFolder(folder) => Some(&folder.key),
            Storage::Bucket(bucket) => bucket.key.as_ref(),
        }
    }

    /// What a track with this hash is named by.
    pub(crate) fn name_for(&self, hash: Hash) -> Hash {
        self.key().map_or(hash, |key| key.pseudonym(hash))
    }

    /// Fetches what is now at a path of an [unlisted](super::place::BackupPlace::open_unlisted) backup,
    /// so that it is not read from a cache. For a folder of a bucket, that is its first file.
    pub(crate) async fn refresh(&self, path: &Path) -> Result<(), Failure> {
        match self.bucket() {
            Some(bucket) => bucket.load(&bucket.key_of(path), 1).await,
            None => block_in_place(|| folder::evict_if_present(path)),
        }
    }

    /// Makes the next read of each JSON file come from the disk. Tracks are always read from there.
    pub(crate) fn evict_documents(&self) -> Result<(), Failure> {
        if self.is_bucket() {
            return Ok(());
        }
        block_in_place(|| folder::evict_documents(&self.root))
    }

    /// Returns the hardware that it is on now.
    pub(crate) fn site(&self) -> Result<Site, Failure> {
        block_in_place(|| match self.bucket() {
            Some(files) => site_of(files.bucket.spec()),
            None => Ok(site_of_path(&self.root)),
        })
    }

    /// Describes how this process reaches it.
    pub(crate) fn location(&self) -> v1::BackupLocation {
        let host = gethostname().unwrap_or_default().to_string_lossy().into_owned();
        let Some(files) = self.bucket() else {
            let mount_point = mount_point_of(&self.root).unwrap_or_default();
            return v1::BackupLocation { host, mount_point, ..Default::default() };
        };

        let spec = files.bucket.spec();
        v1::BackupLocation {
            host,
            url: spec.url.clone(),
            region: spec.region.clone(),
            ..Default::default()
        }
    }

    pub(crate) fn exists(&self, path: &Path) -> bool {
        match self.bucket() {
            Some(bucket) => bucket.listed_bytes(path).is_some(),
            None => path.symlink_metadata().is_ok(),
        }
    }

    /// Whether a track of this length could be in the file.
    pub(crate) fn has_length(&self, path: &Path, bytes: u64) -> bool {
        let stored_bytes = match self.bucket() {
            Some(bucket) => bucket.listed_bytes(path),
            None => fs::metadata(path).ok().map(|file| file.len()),
        };
        stored_bytes == Some(if self.key().is_some() { sealed_bytes(bytes) } else { bytes })
    }

    /// The files and folders in a folder.
    pub(crate) fn entries(&self, path: &Path) -> Result<Vec<PathBuf>, Failure> {
        match self.bucket() {
            Some(bucket) => Ok(bucket.entries(path)),
            None => folder::entries(path),
        }
    }

    /// One of the JSON files in `v-stack`.
    pub(crate) fn read_document(&self, path: &Path) -> io::Result<Vec<u8>> {
        match &self.storage {
            Storage::Folder => fs::read(path),
            Storage::SealedFolder(folder) => folder.read_document(path),
            Storage::Bucket(bucket) => bucket.document(path),
        }
    }

    /// Replaces a file atomically and durably.
    pub(crate) async fn write_document(
        &self,
        path: &Path,
        text: &str,
        mode: FileMode,
    ) -> Result<(), Failure> {
        match &self.storage {
            Storage::Folder => folder::write_document(path, text.into(), mode).await,
            Storage::SealedFolder(folder) => folder.write_document(path, text, mode).await,
            Storage::Bucket(bucket) => bucket.write_document(path, text).await,
        }
    }

    /// Removes a file from the folder or bucket. A missing file is not an error.
    pub(crate) async fn remove(&self, path: &Path) -> Result<(), Failure> {
        match self.bucket() {
            Some(bucket) => bucket.remove(path).await,
            None => folder::remove_if_present(path),
        }
    }

    /// Reads a track. It fails only if a store does not tell.
    pub(crate) async fn has_content(&self, path: &Path, content: Content) -> Result<bool, Failure> {
        self.fetch(path, content, &mut io::empty()).await
    }

    /// Fetches or decrypts a track to `to`, and returns whether it has this content. Plain files are read where they are.
    async fn fetch(
        &self,
        path: &Path,
        content: Content,
        to: &mut (impl Write + Seek),
    ) -> Result<bool, Failure> {
        match &self.storage {
            Storage::Folder => Ok(has_content(path, content.bytes, content.sha256).await),
            Storage::SealedFolder(folder) => {
                block_in_place(|| folder.read_track(path, content, to))
            }
            Storage::Bucket(bucket) => bucket.read_track(path, content, to).await,
        }
    }

    /// The file is verified and durable when this returns.
    pub(crate) async fn store_track(
        &self,
        path: &Path,
        source: TrackSource<'_>,
    ) -> Result<(), Failure> {
        match &self.storage {
            Storage::Folder => folder::store_track(path, source).await,
            Storage::SealedFolder(folder) => Box::pin(folder.store_track(path, source)).await,
            Storage::Bucket(bucket) => Box::pin(bucket.store_track(path, source)).await,
        }
    }

    /// Stores a local file that is synced. For plain files, it has to be on the same file system.
    pub(crate) async fn store_file(
        &self,
        path: &Path,
        file: NamedTempFile,
        content: Content,
    ) -> Result<(), Failure> {
        match &self.storage {
            Storage::Folder => folder::store_file(path, file.path()),
            Storage::SealedFolder(folder) => folder.store_file(path, file.path(), content).await,
            Storage::Bucket(bucket) => {
                Box::pin(bucket.store_file(path, file.path(), content)).await
            }
        }
    }

    /// Only for a backup that is not encrypted.
    pub(crate) async fn copy_track(&self, from: &Path, to: &Path) -> Result<(), Failure> {
        match self.bucket() {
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
        if self.has_plain_files() {
            return fs::read(path).map_err(|error| file_error(path, "read", &error));
        }
        let mut bytes = Cursor::new(Vec::new());
        if self.fetch(path, content, &mut bytes).await? {
            Ok(bytes.into_inner())
        } else {
            Err(damaged_or_missing(path))
        }
    }

    /// A track as a plain file on this machine. One that is fetched or decrypted is verified, and goes with `scratch`.
    pub(crate) async fn local_track(
        &self,
        path: &Path,
        content: Content,
        scratch: &mut Scratch,
    ) -> Result<PathBuf, Failure> {
        if self.has_plain_files() {
            return Ok(path.to_owned());
        }

        let local = scratch.path(&content.sha256.to_string())?;
        let mut file = File::create(&local).map_err(|error| scratch_error(&error))?;
        if self.fetch(path, content, &mut file).await? {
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
        let is_intact = if self.has_plain_files() {
            let mut from = File::open(path).map_err(|_| damaged_or_missing(path))?;
            block_in_place(|| io::copy(&mut from, to.as_file_mut()))
                .map_err(|error| file_error(path, "copy", &error))?;
            has_content(to.path(), content.bytes, content.sha256).await
        } else {
            self.fetch(path, content, to).await.map_err(|failure| {
                let is_local = matches!(failure.code, ErrorCode::NoSpace | ErrorCode::LocalFile);
                if is_local {
                    failure.hint("free some space in the `--to` folder")
                } else {
                    failure
                }
            })?
        };
        if is_intact { Ok(()) } else { Err(damaged_or_missing(path)) }
    }

    /// Whether it is a bucket that keeps what is deleted from it. `None` if its store does not tell.
    pub(crate) async fn keeps_versions(&self) -> Option<bool> {
        let Some(files) = self.bucket() else { return Some(false) };
        files.bucket.keeps_versions(BACKUP_HEADER_KEY).await.ok()
    }

    /// Whether its store has failed, so that the next video would fail too.
    pub(crate) fn is_outage(&self, failure: &Failure) -> bool {
        self.is_bucket() && matches!(failure.code, ErrorCode::OtherServer | ErrorCode::Config)
    }

    /// Drops what interrupted runs have left of tracks that no run will continue.
    pub(crate) async fn drop_unfinished(&self) -> Result<(), Failure> {
        match self.bucket() {
            Some(bucket) => bucket.abort_unfinished().await,
            None => Ok(()),
        }
    }
}

pub(crate) fn damaged_or_missing(path: &Path) -> Failure {
    Failure::new(ErrorCode::Integrity, format!("{} is damaged or missing", path.display()))
}
