//! Runs openraft's conformance suite on the stores, and tests corruption detection.

use std::{fs, path::PathBuf};

use openraft::{
    Entry, EntryPayload, LogId, RaftSnapshotBuilder, StorageError,
    storage::RaftStateMachine,
    testing::log::{StoreBuilder, Suite},
};

use super::*;
use crate::raft::{
    log::{RaftLog, write_vote},
    state::StateStore,
    types::{self, LeaderId},
};

struct Builder;

impl StoreBuilder<types::TypeConfig, RaftLog, StateStore, tempfile::TempDir> for Builder {
    async fn build(
        &self,
    ) -> Result<(tempfile::TempDir, RaftLog, StateStore), StorageError<types::TypeConfig>> {
        let dir = tempfile::tempdir().expect("a folder");
        let state = StateStore::open(&dir.path().join("state")).expect("opened");
        let log = RaftLog::open(&dir.path().join("raft"), state.clone()).expect("opened");
        Ok((dir, log, state))
    }
}

#[tokio::test]
async fn stores_pass_the_openraft_suite() {
    Suite::test_all(Builder).await.expect("conforms");
}

/// Fills a log without purging, and closes it.
async fn filled(dir: &Path) {
    let meta =
        reopen(MetaOptions { snapshot_entries: 10_000, ..options(dir) }).await.expect("intact");
    for n in 0..50 {
        propose_accepted(&meta, upload_begin(n)).await;
    }
    close(meta).await;
}

/// The largest file with this suffix in a directory.
fn longest(dir: &Path, ending: &str) -> PathBuf {
    let files = fs::read_dir(dir).expect("there").map(|entry| entry.expect("readable").path());
    let with_ending = files.filter(|path| path.extension().is_some_and(|e| e == ending));
    with_ending
        .max_by_key(|path| path.metadata().map_or(0, |meta| meta.len()))
        .expect("there is one")
}

#[tokio::test]
async fn a_log_with_a_flipped_bit_before_its_end_is_refused() {
    for at in [0.2, 0.5, 0.8] {
        let dir = tempfile::tempdir().expect("a folder");
        filled(dir.path()).await;
        close(open(dir.path()).await).await;
        let path = longest(&dir.path().join("raft"), "sst");
        let mut bytes = fs::read(&path).expect("readable");
        #[allow(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            clippy::cast_precision_loss
        )]
        let byte = (bytes.len() as f64 * at) as usize;
        bytes[byte] ^= 0x10;
        fs::write(&path, bytes).expect("written");
        let refused = reopen(options(dir.path())).await;
        assert!(matches!(refused, Err(OpenError::Damaged { .. })), "{at}: {refused:?}");
    }
}

#[tokio::test]
async fn a_corrupt_wal_is_refused_but_a_torn_tail_is_not() {
    let dir = tempfile::tempdir().expect("a folder");
    filled(dir.path()).await;
    let path = longest(&dir.path().join("raft"), "log");
    let good = fs::read(&path).expect("readable");
    let mut flipped = good.clone();
    flipped[good.len() / 2] ^= 0x10;
    fs::write(&path, flipped).expect("written");
    let refused = reopen(options(dir.path())).await;
    assert!(matches!(refused, Err(OpenError::Damaged { .. })), "{refused:?}");

    // a torn write: half a record after the last complete one
    let mut torn = good.clone();
    torn.extend_from_slice(&good[..5]);
    fs::write(&path, torn).expect("written");
    let meta = reopen(options(dir.path())).await.expect("a torn tail is not corruption");
    let state = meta.read().await.expect("leads");
    assert!((0..50).all(|n| state.view().upload(upload_id(n)).expect("readable").is_some()));
}

/// Appends a record of full length whose second half was never written.
fn with_torn_record(mut wal: Vec<u8>) -> Vec<u8> {
    const BLOCK_BYTES: usize = 32 << 10;
    let payload_bytes = (BLOCK_BYTES - wal.len() % BLOCK_BYTES - 7).min(6_000);
    assert!(payload_bytes > 2_048, "the block has no room for the record");

    wal.extend([1, 2, 3, 4]);
    wal.extend(u16::try_from(payload_bytes).expect("it is short").to_le_bytes());
    wal.push(1);
    let end = wal.len() + payload_bytes;
    wal.resize((end - payload_bytes / 2).next_multiple_of(512), 7);
    wal.resize(end, 0);
    wal
}

#[tokio::test]
async fn a_last_record_with_unwritten_sectors_is_dropped() {
    let dir = tempfile::tempdir().expect("a folder");
    filled(dir.path()).await;
    let path = longest(&dir.path().join("raft"), "log");
    fs::write(&path, with_torn_record(fs::read(&path).expect("readable"))).expect("written");

    let meta = reopen(options(dir.path())).await.expect("nothing acknowledged is missing");
    let state = meta.read().await.expect("leads");
    assert!((0..50).all(|n| state.view().upload(upload_id(n)).expect("readable").is_some()));
}

#[tokio::test]
async fn a_torn_record_does_not_excuse_damage_before_it() {
    let dir = tempfile::tempdir().expect("a folder");
    filled(dir.path()).await;
    let path = longest(&dir.path().join("raft"), "log");
    let mut wal = fs::read(&path).expect("readable");
    let in_last_record = wal.len() - 3;
    wal[in_last_record] ^= 0x10;
    fs::write(&path, with_torn_record(wal)).expect("written");

    let refused = reopen(options(dir.path())).await;
    assert!(matches!(refused, Err(OpenError::Damaged { .. })), "{refused:?}");
}

#[tokio::test]
async fn a_log_that_ends_before_the_state_is_refused() {
    let dir = tempfile::tempdir().expect("a folder");
    filled(dir.path()).await;
    fs::remove_dir_all(dir.path().join("raft")).expect("removed");
    let refused = reopen(options(dir.path())).await;
    assert!(matches!(refused, Err(OpenError::Lost { .. })), "{refused:?}");
}

#[tokio::test]
async fn a_state_that_ends_before_the_log_begins_is_refused() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    for n in 0..100 {
        propose_accepted(&meta, upload_begin(n)).await;
    }
    snapshot(&meta).await;
    while purged(&meta).is_none() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    close(meta).await;
    fs::remove_dir_all(dir.path().join("state")).expect("removed");
    let refused = reopen(options(dir.path())).await;
    assert!(matches!(refused, Err(OpenError::Lost { .. })), "{refused:?}");
}

/// A state after `count` entries.
async fn state_after(dir: &Path, count: u64) -> StateStore {
    let mut state = StateStore::open(dir).expect("opened");
    let id = |index| LogId::new(LeaderId { term: 1, node_id: 1 }, index);
    let entry = |(index, command)| Entry {
        log_id: id(index),
        payload: EntryPayload::Normal(vsd_core_state::meta::CommandEntry {
            wall_ms: index,
            client: None,
            command,
        }),
    };
    let OpenMode::Bootstrap(first) = options(dir).mode else { unreachable!() };
    let commands = std::iter::once(*first).chain((1..count).map(upload_begin));
    let entries = (0..).zip(commands).map(|numbered| Ok((entry(numbered), None)));
    state.apply(futures::stream::iter(entries.collect::<Vec<_>>())).await.expect("applied");
    state
}

fn generations(dir: &Path) -> Vec<String> {
    let names = fs::read_dir(dir).expect("there").map(|entry| entry.expect("readable").file_name());
    names.filter_map(|name| name.into_string().ok()).filter(|name| name.starts_with('g')).collect()
}

#[tokio::test]
async fn readers_keep_the_old_state_during_an_install() {
    let ours = tempfile::tempdir().expect("a folder");
    let theirs = tempfile::tempdir().expect("a folder");
    let snapshot = state_after(theirs.path(), 300).await.build_snapshot().await.expect("built");
    let mut state = state_after(ours.path(), 3).await;
    let before = state.read();
    state.install_snapshot(&snapshot.meta, snapshot.snapshot).await.expect("installed");
    assert!(state.read().view().upload(upload_id(299)).expect("readable").is_some());
    assert!(before.view().upload(upload_id(299)).expect("readable").is_none());
    assert!(before.view().upload(upload_id(2)).expect("readable").is_some());
    assert_eq!(generations(ours.path()).len(), 2);
    drop(before);
    assert_eq!(
        generations(ours.path()),
        ["g2"],
        "the old generation is removed with its last reader"
    );
    drop(state);

    // leftovers of an interrupted install and snapshot
    fs::create_dir(ours.path().join("g3")).expect("made");
    fs::create_dir(ours.path().join("checkpoint")).expect("made");
    fs::write(ours.path().join("snapshots/new"), b"half").expect("written");
    let mut state = StateStore::open(ours.path()).expect("opened");
    assert_eq!(generations(ours.path()), ["g2"]);
    assert_eq!(state.installed(), snapshot.meta.last_log_id);
    assert_eq!(state.applied().expect("readable"), snapshot.meta.last_log_id);
    let kept = state.get_current_snapshot().await.expect("readable").expect("kept");
    assert_eq!(kept.meta, snapshot.meta);
}

#[tokio::test]
async fn a_damaged_snapshot_is_not_installed_and_changes_nothing() {
    let ours = tempfile::tempdir().expect("a folder");
    let theirs = tempfile::tempdir().expect("a folder");
    let snapshot = state_after(theirs.path(), 50).await.build_snapshot().await.expect("built");
    let path = longest(&theirs.path().join("snapshots"), "snapshot");
    let mut bytes = fs::read(&path).expect("readable");
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    let mut state = state_after(ours.path(), 3).await;
    let mut receiving = state.begin_receiving_snapshot().expect("begun");
    tokio::io::AsyncWriteExt::write_all(&mut receiving, &bytes).await.expect("written");
    state.install_snapshot(&snapshot.meta, receiving).await.expect_err("damaged");
    drop(state);
    let state = StateStore::open(ours.path()).expect("opened");
    assert_eq!(generations(ours.path()), ["g1"]);
    assert_eq!(state.applied().expect("readable").map(|id| id.index), Some(2));
}

#[tokio::test]
async fn an_interrupted_install_is_finished_at_start() {
    let ours = tempfile::tempdir().expect("a folder");
    let theirs = tempfile::tempdir().expect("a folder");
    let meta = open(theirs.path()).await;
    for n in 0..30 {
        propose_accepted(&meta, upload_begin(n)).await;
    }
    snapshot_of(&meta, ours.path()).await;
    let meta = open(ours.path()).await;
    assert!(purged(&meta) > Some(30) && applied(&meta) > 30, "{:?}", metrics(&meta));
    assert!(
        meta.read().await.expect("leads").view().upload(upload_id(29)).expect("readable").is_some()
    );
    close(meta).await;
}

/// Installs the state of one node in the folder of another, whose log is empty.
async fn snapshot_of(meta: &Meta, dir: &Path) {
    let snapshot = meta.inner.state.clone().build_snapshot().await.expect("built");

    // A follower stores the leader's vote before it installs anything.
    write_vote(&dir.join("raft"), metrics(meta).vote).expect("written");
    let mut state = StateStore::open(&dir.join("state")).expect("opened");
    state.install_snapshot(&snapshot.meta, snapshot.snapshot).await.expect("installed");
}
