//! The files in which a node keeps chunks from tiers.

use std::{fs, path::PathBuf};

use tempfile::TempDir;
use vs_core::{cipher::StorageKey, hash::Hash, id::AssetId};
use vsd_core_engine::storage::ChunkKey;

use crate::tier::cache::DiskCache;

const CHUNK: &[u8] = b"the frames of a video";
const ROOMY: u64 = 1 << 20;

fn chunk_of(asset: u64) -> ChunkKey {
    ChunkKey { asset: AssetId(asset), hash: Hash::of(CHUNK) }
}

/// A cache in a new folder, into which a chunk of each of these assets was put.
async fn filled(bytes_max: u64, key: Option<StorageKey>, assets: &[u64]) -> (TempDir, DiskCache) {
    let folder = tempfile::tempdir().expect("a folder is created");
    let cache = DiskCache::new(folder.path(), bytes_max, key);
    for asset in assets {
        cache.put(chunk_of(*asset), CHUNK).await;
    }
    (folder, cache)
}

fn files(folder: &TempDir) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder.path().join("tier-cache")).into_iter().flatten().flatten();
    entries.map(|entry| entry.path()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chunk_outlasts_a_restart() {
    let (folder, _) = filled(ROOMY, None, &[1]).await;

    let cache = DiskCache::new(folder.path(), ROOMY, None);
    cache.load().await;

    assert_eq!(cache.get(chunk_of(1)).await.as_deref(), Some(CHUNK));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_file_is_not_returned() {
    let (folder, cache) = filled(ROOMY, None, &[1]).await;

    fs::write(&files(&folder)[0], "damaged").expect("it is written");

    assert_eq!(cache.get(chunk_of(1)).await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_cache_deletes_its_oldest_file() {
    let (folder, cache) = filled(2 * 4_096, None, &[1, 2, 3]).await;

    assert_eq!([1, 2, 3].map(|asset| cache.contains(chunk_of(asset))), [false, true, true]);
    assert_eq!(files(&folder).len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cache_without_room_writes_nothing() {
    let (folder, _) = filled(0, None, &[1]).await;

    assert!(files(&folder).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_chunks_of_an_asset_that_is_gone_are_deleted() {
    let (folder, cache) = filled(ROOMY, None, &[1, 2]).await;

    cache.retain(|asset| asset == AssetId(2)).await;

    assert_eq!([1, 2].map(|asset| cache.contains(chunk_of(asset))), [false, true]);
    assert_eq!(files(&folder).len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_encrypts_at_rest_encrypts_its_cache() {
    let (folder, cache) = filled(ROOMY, Some(StorageKey::new(&[1; 32])), &[1]).await;

    let stored = fs::read(&files(&folder)[0]).expect("it is readable");

    assert!(stored.windows(CHUNK.len()).all(|bytes| bytes != CHUNK));
    assert_eq!(cache.get(chunk_of(1)).await.as_deref(), Some(CHUNK));
}

#[tokio::test(flavor = "multi_thread")]
async fn plain_files_are_deleted_when_the_node_gets_a_key() {
    let (folder, _) = filled(ROOMY, None, &[1]).await;
    assert_eq!(files(&folder).len(), 1);

    DiskCache::new(folder.path(), ROOMY, Some(StorageKey::new(&[1; 32]))).load().await;

    assert!(files(&folder).is_empty());
}
