//! Chunks from tiers, as files in the data directory. They are never synced, and are hashed at each
//! read, so any of them may be lost or damaged.

use std::{
    fs::{self, DirBuilder},
    io,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use moka::{future::Cache, notification::RemovalCause, policy::EvictionPolicy};
use tokio::task::block_in_place;
use vs_core::{cipher::StorageKey, erased::Erased, hash::Hash, id::AssetId};
use vsd_base::system::free_bytes;
use vsd_core_engine::storage::ChunkKey;

const FOLDER: &str = "tier-cache";
/// The space that the cache leaves free. The cache shares its disk with the metadata and the spool,
/// which must not run out for its sake.
const FREE_BYTES_MIN: u64 = 256 << 20;
const BLOCK_BYTES: u64 = 4_096;

#[derive(Debug)]
pub(super) struct DiskCache {
    folder: PathBuf,
    /// The key of encryption at rest.
    key: Option<StorageKey>,
    /// The length of each file. Removing an entry deletes its file.
    files: Erased<Cache<ChunkKey, u64>>,
}

impl DiskCache {
    pub(super) fn new(data_dir: &Path, bytes_max: u64, key: Option<StorageKey>) -> Self {
        let folder = data_dir.join(FOLDER);
        let evicted_from = folder.clone();
        let ending = ending_for(key.as_ref());
        let files = Cache::builder()
            .max_capacity(bytes_max)
            .eviction_policy(EvictionPolicy::lru())
            .weigher(|_, bytes: &u64| {
                bytes.next_multiple_of(BLOCK_BYTES).try_into().unwrap_or(u32::MAX)
            })
            .eviction_listener(move |chunk, _, cause| {
                // A file that stays is found again at the next start.
                if cause != RemovalCause::Replaced {
                    let _ = fs::remove_file(evicted_from.join(name_of(*chunk, &ending)));
                }
            })
            .build();
        Self { folder, key, files: Erased::new(files) }
    }

    /// Takes over the files of an earlier process, and deletes those that have another key or none.
    pub(super) async fn load(&self) {
        let entries: Vec<_> =
            block_in_place(|| fs::read_dir(&self.folder).into_iter().flatten().flatten().collect());
        for entry in entries {
            let chunk = entry
                .file_name()
                .to_str()
                .and_then(chunk_named)
                .filter(|chunk| self.path_of(*chunk) == entry.path());
            match (chunk, entry.metadata()) {
                (Some(chunk), Ok(file)) => self.files.insert(chunk, file.len()).await,
                _ => drop(fs::remove_file(entry.path())),
            }
        }
    }

    pub(super) fn contains(&self, chunk: ChunkKey) -> bool {
        self.files.contains_key(&chunk)
    }

    pub(super) async fn get(&self, chunk: ChunkKey) -> Option<Bytes> {
        self.files.get(&chunk).await?;
        block_in_place(|| {
            let stored = fs::read(self.path_of(chunk)).ok()?;
            let plain = match &self.key {
                Some(key) => key.open(&message_name(chunk), &stored)?,
                None => stored,
            };
            (Hash::of(&plain) == chunk.hash).then(|| plain.into())
        })
    }

    pub(super) async fn put(&self, chunk: ChunkKey, plain: &[u8]) {
        if self.files.policy().max_capacity() == Some(0) {
            return;
        }

        match block_in_place(|| self.write(chunk, plain)) {
            Ok(bytes) => self.files.insert(chunk, bytes).await,
            Err(error) => {
                tracing::debug!(%error, "cannot cache a chunk from a tier");
                let _ = fs::remove_file(self.path_of(chunk));
            }
        }
        self.files.run_pending_tasks().await;
    }

    /// Drops the chunks of all other assets, and others too while the disk is short of space.
    pub(super) async fn retain(&self, mut is_wanted: impl FnMut(AssetId) -> bool) {
        let mut needed =
            free_bytes(&self.folder).map_or(0, |free| FREE_BYTES_MIN.saturating_sub(free));
        for (chunk, bytes) in self.files.iter() {
            if needed > 0 || !is_wanted(chunk.asset) {
                self.files.invalidate(&*chunk).await;
                needed = needed.saturating_sub(bytes);
            }
        }
        self.files.run_pending_tasks().await;
    }

    pub(super) fn bytes(&self) -> u64 {
        self.files.weighted_size()
    }

    fn write(&self, chunk: ChunkKey, plain: &[u8]) -> io::Result<u64> {
        DirBuilder::new().recursive(true).mode(0o700).create(&self.folder)?;
        if free_bytes(&self.folder).is_some_and(|free| free < FREE_BYTES_MIN) {
            return Err(io::ErrorKind::StorageFull.into());
        }

        let sealed = self.key.as_ref().map(|key| key.seal(&message_name(chunk), plain));
        let stored = sealed.as_deref().unwrap_or(plain);
        fs::write(self.path_of(chunk), stored)?;
        Ok(stored.len() as u64)
    }

    fn path_of(&self, chunk: ChunkKey) -> PathBuf {
        self.folder.join(name_of(chunk, &ending_for(self.key.as_ref())))
    }
}

fn ending_for(key: Option<&StorageKey>) -> String {
    key.map_or("plain".to_owned(), |key| key.id().to_string())
}

fn name_of(chunk: ChunkKey, ending: &str) -> String {
    format!("{}-{}.{ending}", chunk.asset.0, chunk.hash)
}

fn chunk_named(name: &str) -> Option<ChunkKey> {
    let mut words = name.split(['-', '.']);
    Some(ChunkKey {
        asset: AssetId(words.next()?.parse().ok()?),
        hash: words.next()?.parse().ok()?,
    })
}

fn message_name(chunk: ChunkKey) -> Vec<u8> {
    [FOLDER.as_bytes(), &chunk.hash.0].concat()
}
