//! GC deletes racing with PUTs and checks of the same chunk. A stalled fsync holds the writer at a
//! known point.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use axum::{
    body::Body,
    http::{Method, StatusCode},
};
use futures::poll;
use vs_core::{hash::Hash, state::ReplicaState};
use vsd_core_engine::{
    storage::{ChunkKey, WriteOutcome},
    testing::disk::{DiskCall, SimDisk},
};

use super::dirs::{
    ASSET, NEVER_SLOW, SLOW_AFTER, bytes, chunks, dir_of, key, name, put, put_all, put_in_both,
    store, two_disks,
};
use crate::storage::{
    gc_fence::AssetWatch,
    store::{ChunkStore, GcStats},
};

/// The log index of the GC decision, and a newer one.
const DECIDED: u64 = 10;
const LATER: u64 = 11;

fn watch(store: &ChunkStore<SimDisk>) -> AssetWatch {
    let mut watch = store.watch_assets();
    watch.add(&BTreeSet::from([ASSET]));
    watch
}

async fn delete_one(store: &ChunkStore<SimDisk>, nth: u32) -> GcStats {
    store.delete_unneeded(&[key(nth)], DECIDED).await
}

/// Starts a delete, and returns once the writer blocks on the tombstone's fsync.
fn start_stalled_delete(
    store: &Arc<ChunkStore<SimDisk>>,
    disk: &SimDisk,
    nth: u32,
) -> tokio::task::JoinHandle<GcStats> {
    disk.stall(DiskCall::Sync);
    let task_store = Arc::clone(store);
    let deleting = tokio::spawn(async move { delete_one(&task_store, nth).await });
    disk.wait_for_stalled();
    deleting
}

fn has_counts(dropped: u64, stale: u64, kept: u64) -> impl Fn(GcStats) -> bool {
    move |stats| (stats.dropped, stats.outdated, stats.failed) == (dropped, stale, kept)
}

#[tokio::test]
async fn a_gc_decision_is_outdated_once_a_newer_index_was_observed() {
    let store = store(&[SimDisk::new()], NEVER_SLOW);
    put_all(&store, 0..2).await;
    assert!(has_counts(0, 1, 0)(delete_one(&store, 0).await), "the asset is not watched");
    let watching = watch(&store);
    store.record_sender_index(ASSET, DECIDED);
    let gone = delete_one(&store, 0).await;
    assert!(has_counts(1, 0, 0)(gone) && gone.dropped_bytes == bytes(0).len() as u64, "{gone:?}");
    assert!(has_counts(0, 0, 0)(delete_one(&store, 0).await), "already deleted");
    store.record_sender_index(ASSET, LATER);
    store.record_sender_index(ASSET, 1);
    assert!(has_counts(0, 1, 0)(delete_one(&store, 1).await), "the highest index wins");
    drop(watching);
    let _new_watch = watch(&store);
    assert!(has_counts(1, 0, 0)(delete_one(&store, 1).await), "a new watch resets the index");
    assert_eq!(chunks(&store), [0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_put_queued_behind_a_delete_stores_the_chunk_again() {
    let disk = SimDisk::new();
    let store = store(std::slice::from_ref(&disk), NEVER_SLOW);
    put_all(&store, 0..1).await;
    let _watching = watch(&store);
    let deleting = start_stalled_delete(&store, &disk, 0);
    // a delayed PUT: the chunk is still in the index
    store.record_sender_index(ASSET, LATER);
    assert_eq!(store.known_status(&key(0)), ReplicaState::Stored);
    let task_store = Arc::clone(&store);
    let putting = tokio::spawn(async move { put(&task_store, 0).await });
    while store.dirs()[0].queued() == 0 {
        tokio::task::yield_now().await;
    }
    disk.resume_calls();
    assert!(has_counts(1, 0, 0)(deleting.await.expect("no panic")));
    assert_eq!(putting.await.expect("no panic").expect("stored"), WriteOutcome::Created);
    assert_eq!(store.get(ASSET, name(0)).await.expect("readable"), bytes(0));
    assert!(has_counts(0, 1, 0)(delete_one(&store, 0).await), "the decision predates the PUT");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_put_queued_before_a_delete_cancels_it() {
    let disk = SimDisk::new();
    let store = store(std::slice::from_ref(&disk), NEVER_SLOW);
    put_all(&store, 0..1).await;
    let _watching = watch(&store);

    // queue order: another chunk (stalled), the PUT, the delete
    disk.stall(DiskCall::Sync);
    let task = |nth| {
        let store = Arc::clone(&store);
        tokio::spawn(async move { put(&store, nth).await })
    };
    let busy = task(1);
    disk.wait_for_stalled();
    store.record_sender_index(ASSET, LATER);
    let putting = task(0);
    while store.dirs()[0].queued() == 0 {
        tokio::task::yield_now().await;
    }
    let mut deleting = std::pin::pin!(delete_one(&store, 0));
    assert!(poll!(deleting.as_mut()).is_pending());

    disk.resume_calls();
    assert!(has_counts(0, 1, 0)(deleting.await));
    assert_eq!(putting.await.expect("no panic").expect("known"), WriteOutcome::AlreadyDurable);
    assert!(busy.await.expect("no panic").is_ok());
    assert_eq!(store.check_any_copy(&key(0)).await, ReplicaState::Stored);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn checks_wait_for_running_deletes() {
    let disk = SimDisk::new();
    let store = store(std::slice::from_ref(&disk), NEVER_SLOW);
    put_all(&store, 0..2).await;
    let _watching = watch(&store);
    let deleting = start_stalled_delete(&store, &disk, 0);
    store.record_sender_index(ASSET, LATER);
    let mut settled = std::pin::pin!(store.wait_for_deletes(ASSET));
    assert!(poll!(settled.as_mut()).is_pending(), "the tombstone may still reach the disk");
    // a second delete, now outdated, queues behind it
    let mut second = std::pin::pin!(delete_one(&store, 1));
    assert!(poll!(second.as_mut()).is_pending());
    disk.resume_calls();
    assert!(settled.await);
    assert_eq!(store.check_any_copy(&key(0)).await, ReplicaState::Missing);
    assert!(has_counts(1, 0, 0)(deleting.await.expect("no panic")));
    assert!(has_counts(0, 1, 0)(second.await));
    assert_eq!(store.check_any_copy(&key(1)).await, ReplicaState::Stored);
    assert!(store.wait_for_deletes(ASSET).await, "no delete is in flight");
}

#[tokio::test]
async fn gc_deletes_every_copy_except_in_read_only_directories() {
    let disks = two_disks();
    let store = store(&disks, NEVER_SLOW);
    let _watching = watch(&store);
    for nth in 0..4 {
        put_in_both(&store, nth).await;
    }
    assert!(has_counts(2, 0, 0)(delete_one(&store, 0).await));
    disks[0].fill_up_to(0);
    assert!(has_counts(2, 0, 0)(delete_one(&store, 1).await), "deleting needs no space");
    disks[0].clear_faults();

    disks[0].with_faults(|faults| faults.sync_fails_after = Some(0));
    assert!(has_counts(1, 0, 1)(delete_one(&store, 2).await));
    assert!(has_counts(1, 0, 1)(delete_one(&store, 3).await), "the writer has ended");
    assert_eq!(chunks(&store), [2, 0]);
    assert_eq!(store.get(ASSET, name(2)).await.expect("as before"), bytes(2));
    // the tombstone may be on disk, so the copy is suspect until it is stored again
    assert_eq!(
        (store.known_status(&key(2)), store.check_any_copy(&key(2)).await),
        (ReplicaState::Damaged, ReplicaState::Damaged)
    );
    assert_eq!(put(&store, 2).await.expect("stored"), WriteOutcome::Created);
    assert_eq!(
        (store.known_status(&key(2)), store.check_any_copy(&key(2)).await),
        (ReplicaState::Stored, ReplicaState::Stored)
    );
    assert_eq!(dir_of(&store, 2), 0, "the suspect copy still exists");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stalled_directory_does_not_block_gc_in_others() {
    let disks = two_disks();
    let store = store(&disks, SLOW_AFTER);
    let _watching = watch(&store);
    put_in_both(&store, 0).await;
    disks[0].stall(DiskCall::Sync);
    assert!(has_counts(1, 0, 1)(delete_one(&store, 0).await));
    assert_eq!(chunks(&store), [1, 0]);
    disks[0].resume_calls();
    assert!(
        tokio::time::timeout(Duration::from_secs(60), store.wait_for_deletes(ASSET))
            .await
            .expect("the disk answers")
    );
    assert_eq!(
        store.known_status(&key(0)),
        ReplicaState::Missing,
        "the in-flight delete completed"
    );
}

#[tokio::test]
async fn a_put_fences_gc_only_if_it_carries_an_index() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (store, router) = super::open(dir.path(), super::config());
    let put = async |bytes: &'static str, headers: &[(&str, &str)]| {
        super::send(&router, Method::PUT, &super::uri(bytes.as_bytes()), headers, Body::from(bytes))
            .await
            .status
    };
    let key =
        |bytes: &str| ChunkKey { hash: Hash::of(bytes.as_bytes()), asset: vs_core::id::AssetId(7) };
    let mut watch = store.watch_assets();
    watch.add(&BTreeSet::from([key("x").asset]));
    assert_eq!(put("x", &[]).await, StatusCode::CREATED);
    assert!(has_counts(1, 0, 0)(store.delete_unneeded(&[key("x")], DECIDED).await));
    assert_eq!(put("x", &[("vs-index", "11")]).await, StatusCode::CREATED);
    assert!(has_counts(0, 1, 0)(store.delete_unneeded(&[key("x")], DECIDED).await));
    assert!(has_counts(1, 0, 0)(store.delete_unneeded(&[key("x")], LATER).await));
}
