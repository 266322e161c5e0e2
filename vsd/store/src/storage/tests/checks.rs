//! Real directories that another process changes while they are open.
//!
//! Tests that use no store have no monitor thread, so only their own calls can notice a change.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

use bytes::Bytes;
use nix::sys::resource::{UsageWho, getrusage};
use tempfile::TempDir;
use vs_client::cli::direct_io::suits_direct_writes;
use vs_core::{hash::Hash, id::DirId, state::ReplicaState};
use vs_wire::v1::disk_finding::Kind;
use vsd_core_engine::{
    copies::dirs::Copies,
    storage::{ChunkKey, Disk, EngineConfig, Put, VerifiedChunk, WriteError, WriteOutcome},
};

use super::dirs::{ASSET, NEVER_SLOW};
use crate::storage::{
    dir_set::Arrangement,
    directory::{DirLimits, Directory},
    disk::{RealDisk, STAT_BLOCK_BYTES},
    identity::IDENTITY,
    store::ChunkStore,
    topology::Topology,
};

const CHUNK_BYTES: usize = 300 << 10;

fn scratch() -> TempDir {
    tempfile::tempdir().expect("a scratch directory")
}

/// Opens the directory with this number in `root`, and creates it if it is missing.
fn open(root: &Path, number: u64) -> Directory {
    let path = root.join(number.to_string());
    fs::create_dir_all(&path).expect("the folder is created");

    let config = EngineConfig::new(DirId(number), [1; 32]);
    let limits = DirLimits { slow_after: NEVER_SLOW, ..DirLimits::new(100) };
    Directory::open(RealDisk::new(&path, None), &path, config, limits).expect("it opens")
}

fn chunk(number: u8) -> Put {
    let bytes = Bytes::from(vec![number; CHUNK_BYTES]);
    let hash = Hash::of(&bytes);
    Put::new(ASSET, VerifiedChunk::verify(bytes, hash).expect("the hash matches"))
}

async fn write(dir: &Directory, number: u8) -> ChunkKey {
    dir.write(chunk(number).into()).await.expect("it is stored");
    chunk(number).key()
}

async fn check(dir: &Directory, key: ChunkKey) -> ReplicaState {
    ChunkStore::check_copy_in(dir, key).await
}

fn file_of(dir: &Directory, key: ChunkKey) -> PathBuf {
    let location = dir.reader().locate(&key).expect("it is stored");
    dir.path().join(format!("{:08}.vsb", location.superblock))
}

/// Puts another file in the place of an open one, as `rsync` does.
fn replace_file(file: &Path) {
    let new = file.with_extension("new");
    fs::write(&new, "something else").expect("the file is written");
    fs::rename(&new, file).expect("the file is renamed");
}

/// Moves a directory away and leaves an empty one, like a lazy unmount. Returns the new path.
fn detach(dir: &Directory) -> PathBuf {
    let away = dir.path().with_extension("away");
    fs::rename(dir.path(), &away).expect("the folder is renamed");
    fs::create_dir(dir.path()).expect("the folder is created");
    away
}

fn kinds_of_findings(dir: &Directory) -> Vec<Kind> {
    dir.findings().iter().map(|finding| finding.kind()).collect()
}

/// Does the monitor's work until the directory reports this finding.
async fn refresh_until(dir: &Directory, kind: Kind) {
    let found = async {
        while !kinds_of_findings(dir).contains(&kind) {
            dir.refresh();
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), found).await.expect("it is reported");
}

#[tokio::test]
async fn a_copy_in_a_directory_that_was_just_removed_is_not_stored() {
    let root = scratch();
    let dir = open(root.path(), 1);
    let key = write(&dir, 1).await;
    assert_eq!(check(&dir, key).await, ReplicaState::Stored);

    fs::remove_dir_all(dir.path()).expect("the folder is removed");
    assert_eq!(check(&dir, key).await, ReplicaState::Unknown);
    assert!(dir.is_lost());
}

#[tokio::test]
async fn a_directory_that_has_lost_its_identity_file_is_gone() {
    let root = scratch();
    let identity = open(root.path(), 1).path().join(IDENTITY);
    fs::write(&identity, "").expect("the file is written");
    let dir = open(root.path(), 1);
    let key = write(&dir, 1).await;

    fs::remove_file(identity).expect("the file is removed");
    assert_eq!(check(&dir, key).await, ReplicaState::Unknown);
}

#[tokio::test]
async fn a_detached_directory_is_lost_until_it_returns() {
    let root = scratch();
    let dir = open(root.path(), 1);
    let key = write(&dir, 1).await;

    let away = detach(&dir);
    assert_eq!(check(&dir, key).await, ReplicaState::Unknown);
    assert!(dir.is_lost());
    assert_eq!(kinds_of_findings(&dir), [Kind::Gone]);

    fs::rename(away, dir.path()).expect("the folder is renamed");
    dir.refresh();
    assert_eq!(check(&dir, key).await, ReplicaState::Stored);
    assert_eq!(kinds_of_findings(&dir), []);
    write(&dir, 2).await;
}

#[tokio::test]
async fn a_directory_that_was_just_detached_refuses_a_write() {
    let root = scratch();
    let dir = open(root.path(), 1);
    write(&dir, 1).await;

    detach(&dir);
    let outcome = dir.write(chunk(2).into()).await;
    assert!(matches!(outcome, Err(WriteError::ReadOnly(_))), "{outcome:?}");
    assert_eq!(dir.stats().chunks, 1);
    assert_eq!(fs::read_dir(dir.path()).expect("it is listed").count(), 0);
}

#[tokio::test]
async fn a_mirror_does_not_count_a_detached_directory() {
    let root = scratch();
    let arrangement = Arrangement {
        topology: Topology { copies: Copies::Two, ..Topology::separate(2) },
        ..Arrangement::separate(vec![open(root.path(), 1), open(root.path(), 2)])
    };
    let store = ChunkStore::new(arrangement, None).expect("a thread");
    store.put(chunk(1)).await.expect("it is stored");
    assert!(!store.may_be_unmirrored(ASSET));

    detach(&store.dirs()[1]);
    assert_eq!(store.put(chunk(2)).await.expect("one disk works"), WriteOutcome::Created);
    assert!(store.may_be_unmirrored(ASSET));
}

#[tokio::test]
async fn a_copy_in_a_file_that_was_just_deleted_is_not_stored_until_it_is_rewritten() {
    let root = scratch();
    let dir = open(root.path(), 1);
    let key = write(&dir, 1).await;

    fs::remove_file(file_of(&dir, key)).expect("the file is removed");
    assert_eq!(check(&dir, key).await, ReplicaState::Damaged);

    refresh_until(&dir, Kind::FilesRescued).await;
    assert_eq!(check(&dir, key).await, ReplicaState::Stored);
}

#[tokio::test]
async fn a_copy_in_a_replaced_file_is_not_stored_until_it_is_rewritten() {
    let root = scratch();
    let key = write(&open(root.path(), 1), 1).await;
    // After a restart, the chunk is no longer in the newest file.
    let dir = open(root.path(), 1);
    write(&dir, 2).await;

    replace_file(&file_of(&dir, key));
    assert_eq!(check(&dir, key).await, ReplicaState::Damaged);

    refresh_until(&dir, Kind::FilesRescued).await;
    drop(dir);
    assert_eq!(check(&open(root.path(), 1), key).await, ReplicaState::Stored);
}

#[tokio::test]
async fn the_file_that_takes_new_chunks_is_rescued_without_a_check_if_it_is_replaced() {
    let root = scratch();
    let dir = open(root.path(), 1);
    let key = write(&dir, 1).await;

    replace_file(&file_of(&dir, key));
    refresh_until(&dir, Kind::FilesRescued).await;
    drop(dir);
    assert_eq!(check(&open(root.path(), 1), key).await, ReplicaState::Stored);
}

/// The leader begins a repair when the fingerprint of a node changes.
#[tokio::test]
async fn a_file_that_cannot_be_rescued_changes_the_fingerprint() {
    let root = scratch();
    let key = write(&open(root.path(), 1), 1).await;
    let arrangement = Arrangement::separate(vec![open(root.path(), 1)]);
    let store = ChunkStore::new(arrangement, None).expect("a thread");
    let dirs = store.dirs();
    let before = store.dirs_fingerprint();

    let file = file_of(&dirs[0], key);
    fs::write(&file, "").expect("the file is emptied");
    fs::remove_file(&file).expect("the file is removed");
    refresh_until(&dirs[0], Kind::FilesLost).await;
    assert_ne!(store.dirs_fingerprint(), before);
}

/// Returns how many bytes this thread has read from block devices.
fn device_bytes_read() -> u64 {
    let usage = getrusage(UsageWho::RUSAGE_THREAD).expect("the usage is known");
    usage.block_reads().unsigned_abs() * STAT_BLOCK_BYTES
}

/// Readahead caches a file in folios that are larger than a chunk, and the kernel evicts only whole folios.
#[tokio::test]
async fn a_check_reads_a_cached_chunk_from_the_device() {
    let root = scratch();
    let dir = open(root.path(), 1);
    let mut keys = Vec::new();
    for number in 0..16 {
        keys.push(write(&dir, number).await);
    }

    let file = fs::File::open(file_of(&dir, keys[0])).expect("it opens");
    RealDisk::new(dir.path(), None).drop_cache(&file, 0, 0).expect("it is evicted");
    let before = device_bytes_read();
    for key in &keys {
        dir.reader().get(key).expect("it is intact");
    }
    if device_bytes_read() == before || !suits_direct_writes(root.path()) {
        eprintln!("skipped: reads from the device of the scratch directory cannot be counted");
        return;
    }

    for key in &keys {
        let before = device_bytes_read();
        dir.reader().check(key).expect("it is intact");
        let read_bytes = device_bytes_read() - before;
        assert!(read_bytes >= CHUNK_BYTES as u64, "only {read_bytes} bytes came from the device");
    }
}
