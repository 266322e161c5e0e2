//! The files of a backup in a bucket (`internals/formats.md#backups`). Their names, their sizes and the JSON
//! files are read once, at the start.

use std::{
    collections::BTreeMap,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
    sync::Mutex,
    time::Duration,
};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use vs_client::s3::{
    backup_marker::BACKUP_MARKER_KEY,
    bucket::{Bucket, list_all, retry},
};
use vs_core::{
    bucket::{Store, StoreError, put_checked},
    cipher::StorageKey,
    error::Failure,
    sync::lock,
};

use super::{
    sealed::{open_document, seal_document},
    source::OWN,
};

/// For how long a request is repeated, before the run ends.
pub(crate) const RETRY_TIMEOUT: Duration = Duration::from_secs(60);
const DOCUMENTS_AT_ONCE: usize = 8;

#[derive(Debug)]
pub(crate) struct BucketFiles {
    pub bucket: Bucket,
    pub key: Option<StorageKey>,
    root: PathBuf,
    pub(crate) sizes: Mutex<BTreeMap<PathBuf, u64>>,
    /// `None` for one that cannot be decrypted.
    documents: Mutex<BTreeMap<PathBuf, Option<Vec<u8>>>>,
}

impl BucketFiles {
    pub(crate) async fn open(
        root: &Path,
        bucket: Bucket,
        key: Option<StorageKey>,
    ) -> Result<Self, Failure> {
        let files = Self::unlisted(root, bucket, key);
        files.load("", usize::MAX).await?;
        Ok(files)
    }

    /// Returns a bucket that seems empty until its files are [loaded](Self::load).
    pub(crate) fn unlisted(root: &Path, bucket: Bucket, key: Option<StorageKey>) -> Self {
        Self {
            bucket,
            key,
            root: root.to_owned(),
            sizes: Mutex::default(),
            documents: Mutex::default(),
        }
    }

    /// Learns the sizes of the first `count_max` objects whose keys begin with `start`, and reads the JSON files among them.
    pub(crate) async fn load(&self, start: &str, count_max: usize) -> Result<(), Failure> {
        let listed = list_all(&self.bucket, start, count_max, RETRY_TIMEOUT).await?;

        let mut documents = Vec::new();
        for object in listed.into_iter().take(count_max) {
            let path = self.root.join(object.key);
            if path.starts_with(self.root.join(OWN))
                && path.extension().is_some_and(|it| it == "json")
            {
                documents.push(path.clone());
            }
            lock(&self.sizes).insert(path, object.bytes);
        }

        let fetches = stream::iter(documents).map(Ok);
        Ok(fetches
            .try_for_each_concurrent(DOCUMENTS_AT_ONCE, |path| self.fetch_document(path))
            .await?)
    }

    pub(crate) fn key_of(&self, path: &Path) -> String {
        path.strip_prefix(&self.root)
            .expect("all paths begin with the root")
            .to_string_lossy()
            .into_owned()
    }

    pub(crate) fn listed_bytes(&self, path: &Path) -> Option<u64> {
        lock(&self.sizes).get(path).copied()
    }

    pub(crate) fn entries(&self, folder: &Path) -> Vec<PathBuf> {
        let sizes = lock(&self.sizes);
        let below =
            sizes.range(folder.to_owned()..).map_while(|(path, _)| path.strip_prefix(folder).ok());
        let mut entries: Vec<_> =
            below.filter_map(|way| Some(folder.join(way.iter().next()?))).collect();
        entries.dedup();
        entries
    }

    pub(crate) fn document(&self, path: &Path) -> io::Result<Vec<u8>> {
        let known = lock(&self.documents).get(path).cloned().ok_or(ErrorKind::NotFound)?;
        known.ok_or_else(|| io::Error::new(ErrorKind::InvalidData, "it cannot be decrypted"))
    }

    async fn fetch_document(&self, path: PathBuf) -> Result<(), StoreError> {
        let name = self.key_of(&path);
        let stored = match self.bucket.get_agreed(&name, None, RETRY_TIMEOUT).await {
            Err(StoreError::Missing) => return Ok(()),
            // A store that returns another object is up, so this one counts as damaged.
            Err(StoreError::Transient(_)) if self.bucket.find(BACKUP_MARKER_KEY).await.is_ok() => {
                lock(&self.documents).insert(path, None);
                return Ok(());
            }
            stored => stored?,
        };
        let plain = match &self.key {
            Some(key) => open_document(key, &name, &stored),
            None => Some(stored.to_vec()),
        };
        lock(&self.documents).insert(path, plain);
        Ok(())
    }

    pub(crate) async fn write_document(&self, path: &Path, text: &str) -> Result<(), Failure> {
        let name = self.key_of(path);
        let stored = Bytes::from(match &self.key {
            Some(key) => seal_document(key, &name, text),
            None => text.into(),
        });
        retry(RETRY_TIMEOUT, || put_checked(&self.bucket, &name, stored.clone())).await?;

        lock(&self.sizes).insert(path.to_owned(), stored.len() as u64);
        lock(&self.documents).insert(path.to_owned(), Some(text.into()));
        Ok(())
    }

    pub(crate) async fn copy(&self, from: &Path, to: &Path) -> Result<(), Failure> {
        let [source, target] = [from, to].map(|path| self.key_of(path));
        retry(RETRY_TIMEOUT, || self.bucket.copy(&source, &target)).await?;

        let bytes = self.listed_bytes(from).unwrap_or(0);
        lock(&self.sizes).insert(to.to_owned(), bytes);
        Ok(())
    }

    pub(crate) async fn remove(&self, path: &Path) -> Result<(), Failure> {
        let name = self.key_of(path);
        retry(RETRY_TIMEOUT, || self.bucket.delete(&name)).await?;

        lock(&self.sizes).remove(path);
        lock(&self.documents).remove(path);
        Ok(())
    }
}
