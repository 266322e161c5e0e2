//! A store with several directories, under disk faults.

use std::{path::Path, sync::Arc, time::Duration};

use bytes::Bytes;
use vs_core::{
    hash::{ChunkHash, Hash},
    id::{AssetId, DirId},
    state::ReplicaState,
};
use vsd_core_engine::{
    storage::{
        ChunkKey, ChunkReadError, EngineConfig, ReadOnlyReason, VerifiedChunk, WriteError,
        WriteOutcome,
    },
    testing::disk::{DiskCall, SimDisk},
};

use crate::storage::{
    dir_set::Arrangement,
    directory::{DirLimits, Directory},
    disk_health::{SAMPLE_CHUNKS, SpinUp},
    store::ChunkStore,
    topology::Topology,
};

pub(crate) const ASSET: AssetId = AssetId(1);
/// Chunks in a test: enough that each directory gets some.
const MANY: u32 = 40;
/// A stall threshold that machine load cannot trigger.
pub(crate) const NEVER_SLOW: Duration = Duration::from_secs(3_600);
/// The stall threshold for tests that stall a disk.
pub(crate) const SLOW_AFTER: Duration = Duration::from_secs(1);
/// How long a disk stalls before it counts as lost.
const LOST_AFTER: Duration = Duration::from_secs(5);
const READS_MAX: usize = 3;

pub(crate) fn store(disks: &[SimDisk], slow_after: Duration) -> Arc<ChunkStore<SimDisk>> {
    store_with_timeouts(disks, slow_after, NEVER_SLOW)
}

fn store_with_timeouts(
    disks: &[SimDisk],
    slow_after: Duration,
    lost_after: Duration,
) -> Arc<ChunkStore<SimDisk>> {
    let spin_up = SpinUp { asleep_after: NEVER_SLOW, time: Duration::ZERO };
    store_with_limits(
        disks,
        DirLimits { slow_after, lost_after, spin_up, reads_max: READS_MAX, warn_percent: 85 },
    )
}

fn store_with_limits(disks: &[SimDisk], limits: DirLimits) -> Arc<ChunkStore<SimDisk>> {
    let open = |(nth, disk): (u64, &SimDisk)| {
        let config = EngineConfig {
            superblock_bytes_max: 1 << 20,
            ..EngineConfig::new(DirId(nth), [7; 32])
        };
        Directory::open(disk.clone(), Path::new("/simulated"), config, limits).expect("opens")
    };
    Arc::new(
        ChunkStore::new(Arrangement::separate((1..).zip(disks).map(open).collect()), None)
            .expect("a thread"),
    )
}

pub(crate) fn two_disks() -> [SimDisk; 2] {
    [SimDisk::new(), SimDisk::new()]
}

pub(crate) fn bytes(nth: u32) -> Bytes {
    Bytes::from(vec![u8::try_from(nth % 251).expect("small"); 100 + nth as usize])
}

pub(crate) fn name(nth: u32) -> ChunkHash {
    Hash::of(&bytes(nth))
}

pub(crate) async fn put(store: &ChunkStore<SimDisk>, nth: u32) -> Result<WriteOutcome, WriteError> {
    store
        .put(vsd_core_engine::storage::Put::new(
            ASSET,
            VerifiedChunk::verify(bytes(nth), name(nth)).expect("the hash matches"),
        ))
        .await
}

pub(crate) async fn put_all(store: &ChunkStore<SimDisk>, numbers: std::ops::Range<u32>) {
    for nth in numbers {
        assert_eq!(put(store, nth).await.expect("stored"), WriteOutcome::Created, "chunk {nth}");
    }
}

/// Stores a copy in each directory.
pub(crate) async fn put_in_both(store: &ChunkStore<SimDisk>, nth: u32) {
    for dir in store.dirs().iter() {
        let chunk = VerifiedChunk::verify(bytes(nth), name(nth)).expect("the hash matches");
        let put = vsd_core_engine::storage::Put::new(ASSET, chunk);
        assert_eq!(dir.write(put.into()).await.expect("stored"), WriteOutcome::Created);
    }
}

async fn assert_all(store: &ChunkStore<SimDisk>, numbers: std::ops::Range<u32>) {
    for nth in numbers {
        assert_eq!(store.get(ASSET, name(nth)).await.expect("readable"), bytes(nth), "chunk {nth}");
    }
}

pub(crate) fn chunks(store: &ChunkStore<SimDisk>) -> Vec<u64> {
    store.stats().into_iter().map(|(_, stats)| stats.chunks).collect()
}

/// The index of the directory that holds a chunk.
pub(crate) fn dir_of(store: &ChunkStore<SimDisk>, nth: u32) -> usize {
    store
        .dirs()
        .iter()
        .position(|dir| dir.reader().chunk_bytes(&key(nth)).is_some())
        .expect("a directory holds the chunk")
}

pub(crate) fn key(nth: u32) -> ChunkKey {
    ChunkKey { hash: name(nth), asset: ASSET }
}

#[tokio::test]
async fn chunks_spread_over_directories_and_are_found_and_listed_as_one() {
    let disks = two_disks();
    let before = store(&disks, NEVER_SLOW);
    put_all(&before, 0..MANY).await;
    before.shutdown();
    drop(before);

    let store = store(&disks, NEVER_SLOW);
    assert!(chunks(&store).iter().all(|chunks| *chunks > 5), "{:?}", chunks(&store));
    assert_all(&store, 0..MANY).await;
    for nth in 0..MANY {
        assert_eq!(put(&store, nth).await.expect("known"), WriteOutcome::AlreadyDurable);
    }
    assert_eq!(chunks(&store).iter().sum::<u64>(), u64::from(MANY), "each in one directory");

    let mut expected: Vec<_> = (0..MANY).map(key).collect();
    expected.sort_unstable();
    let mut listed = Vec::<ChunkKey>::new();
    let mut after = None;
    loop {
        let page = store.list(&(0..=u64::MAX), after, 7);
        listed.extend(&page);
        after = page.last().copied();
        if page.len() < 7 {
            break;
        }
    }
    assert_eq!(listed, expected);
}

#[tokio::test]
async fn a_bad_copy_falls_back_to_another_directory() {
    let disks = two_disks();
    let store = store(&disks, NEVER_SLOW);
    put_in_both(&store, 1).await;
    for disk in &disks {
        disk.with_faults(|faults| faults.read_fails_after = Some(0));
        assert_eq!(store.get(ASSET, name(1)).await.expect("the other copy"), bytes(1));
        disk.clear_faults();
    }
}

#[tokio::test]
async fn a_failed_fsync_disables_only_its_directory() {
    let disks = two_disks();
    let store = store(&disks, NEVER_SLOW);
    put_all(&store, 0..MANY).await;
    disks[0].with_faults(|faults| faults.sync_fails_after = Some(0));
    put_all(&store, MANY..2 * MANY).await;

    let failed = store.failed_fsyncs();
    assert!(failed.len() == 1 && failed[0].0 == DirId(1), "{failed:?}");
    let notes = store.ready().expect("the other directory takes writes");
    assert!(notes.len() == 1 && notes[0].starts_with("d1 "), "{notes:?}");
    assert_all(&store, 0..2 * MANY).await;
    assert!((MANY..2 * MANY).all(|nth| dir_of(&store, nth) == 1), "withdrawn chunks are absent");

    disks[1].with_faults(|faults| faults.sync_fails_after = Some(0));
    let refused = put(&store, 3 * MANY).await.expect_err("no writable directory");
    assert!(matches!(refused, WriteError::ReadOnly(ReadOnlyReason::FailedFsync(_))), "{refused}");
    assert!(store.ready().is_err());
    assert_all(&store, 0..2 * MANY).await;
}

#[tokio::test]
async fn full_and_read_only_disks_are_skipped() {
    let disks = two_disks();
    let store = store(&disks, NEVER_SLOW);
    put_all(&store, 0..MANY).await;
    disks[0].fill_up_to(0);
    put_all(&store, MANY..2 * MANY).await;
    assert!((MANY..2 * MANY).all(|nth| dir_of(&store, nth) == 1));
    store.dirs().iter().for_each(|dir| dir.refresh());
    let left = store.room_bytes().expect("both disks report");
    assert!(left > 0 && Some(left) == store.dirs()[1].room_bytes());
    disks[1].set_read_only(true);
    assert!(matches!(put(&store, 3 * MANY).await, Err(WriteError::Full)));
    assert_all(&store, 0..2 * MANY).await;
    assert_eq!(store.room_bytes(), Some(0), "free space of the second directory does not count");
    disks[0].clear_faults();
    put_all(&store, 3 * MANY..4 * MANY).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stalled_disk_blocks_only_its_own_reads() {
    let disks = two_disks();
    let store = store(&disks, SLOW_AFTER);
    put_all(&store, 0..MANY).await;

    disks[0].stall(DiskCall::Sync);
    let puts = (MANY..2 * MANY).map(|nth| {
        let store = Arc::clone(&store);
        tokio::spawn(async move { put(&store, nth).await })
    });
    for put in puts.collect::<Vec<_>>() {
        assert_eq!(put.await.expect("no panic").expect("stored elsewhere"), WriteOutcome::Created);
    }
    assert!(store.dirs()[0].is_slow() && !store.dirs()[1].is_slow());
    assert!(
        vsd_base::metrics::Metrics::of(|to| store.metrics(to))
            .encode()
            .contains("vsd_dir_slow{dir=\"1\"} 1\n")
    );
    put_all(&store, 2 * MANY..3 * MANY).await;
    assert!(
        (2 * MANY..3 * MANY).all(|nth| dir_of(&store, nth) == 1),
        "no new chunk goes to a disk that stalls"
    );
    assert_all(&store, 0..3 * MANY).await;

    disks[0].stall(DiskCall::Read);
    let dirs = store.dirs();
    let only_in = |dir: usize| {
        let holders =
            |nth| dirs.iter().map(move |dir| dir.reader().chunk_bytes(&key(nth)).is_some());
        (0..MANY).filter(|nth| holders(*nth).eq([dir == 0, dir == 1])).collect::<Vec<_>>()
    };
    // one read more than the limit: all others hang
    let reads = only_in(0).into_iter().take(READS_MAX + 1).map(|nth| {
        let store = Arc::clone(&store);
        tokio::spawn(async move { store.get(ASSET, name(nth)).await })
    });
    let (first, _, hung) = futures::future::select_all(reads).await;
    assert!(matches!(first.expect("no panic"), Err(ChunkReadError::Io(_))), "sent elsewhere");
    for nth in only_in(1) {
        assert_eq!(store.get(ASSET, name(nth)).await.expect("readable"), bytes(nth));
    }

    disks[0].resume_calls();
    for read in hung {
        assert!(read.await.expect("no panic").is_ok());
    }
    assert_all(&store, 0..3 * MANY).await;
    while store.dirs()[0].is_slow() {
        tokio::time::sleep(SLOW_AFTER).await;
    }
    put_all(&store, 3 * MANY..4 * MANY).await;
    assert!(
        (3 * MANY..4 * MANY).any(|nth| dir_of(&store, nth) == 0),
        "the directory is writable again"
    );
}

/// The numbers of the chunks that only the first directory holds.
fn only_in_first(store: &ChunkStore<SimDisk>, numbers: std::ops::Range<u32>) -> Vec<u32> {
    numbers.filter(|nth| dir_of(store, *nth) == 0).collect()
}

async fn wait_for_loss(store: &ChunkStore<SimDisk>, is_lost: bool) {
    while store.dirs()[0].is_lost() != is_lost {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Asserts that the first directory is lost, and that its chunks can be stored in the second.
async fn assert_lost_and_replaced(store: &ChunkStore<SimDisk>, numbers: &[u32], mark: u64) {
    assert_ne!(store.dirs_fingerprint(), mark, "a new fingerprint triggers a recheck");
    for nth in numbers.iter().copied() {
        let states = (store.known_status(&key(nth)), store.check_any_copy(&key(nth)).await);
        assert_eq!(states, (ReplicaState::Damaged, ReplicaState::Damaged), "chunk {nth}");
        assert_eq!(put(store, nth).await.expect("stored elsewhere"), WriteOutcome::Created);
        assert_eq!(
            (store.known_status(&key(nth)), store.check_any_copy(&key(nth)).await),
            (ReplicaState::Stored, ReplicaState::Stored)
        );
        assert_eq!(store.get(ASSET, name(nth)).await.expect("the new copy"), bytes(nth));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_failed_read_triggers_loss_detection() {
    let disks = two_disks();
    let store = store(&disks, NEVER_SLOW);
    put_all(&store, 0..2 * MANY).await;
    let first = only_in_first(&store, 0..2 * MANY);
    assert!(first.len() > SAMPLE_CHUNKS, "{}", first.len());
    let mark = store.dirs_fingerprint();

    disks[0].with_faults(|faults| faults.read_errno = Some(117));
    assert!(store.get(ASSET, name(first[0])).await.is_err());
    wait_for_loss(&store, true).await;
    let notes = store.ready().expect("the other directory takes writes");
    assert!(notes.iter().any(|note| note.contains("cannot be read")), "{notes:?}");
    assert_lost_and_replaced(&store, &first, mark).await;
    disks[1].with_faults(|faults| faults.read_errno = Some(5));
    assert!(store.get(ASSET, name(first[0])).await.is_err());
    while !store.dirs()[1].is_lost() {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let refused = put(&store, 3 * MANY).await.expect_err("it could not be read");
    assert!(matches!(refused, WriteError::ReadOnly(ReadOnlyReason::Lost(_))), "{refused}");

    disks.iter().for_each(SimDisk::clear_faults);
    wait_for_loss(&store, false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hanging_directory_is_lost_until_it_responds() {
    let disks = two_disks();
    let store = store_with_timeouts(&disks, SLOW_AFTER, LOST_AFTER);
    put_all(&store, 0..MANY).await;
    let first = only_in_first(&store, 0..MANY);
    let mark = store.dirs_fingerprint();

    disks[0].stall(DiskCall::Read);
    let hung = tokio::spawn({
        let store = Arc::clone(&store);
        let nth = first[0];
        async move { store.get(ASSET, name(nth)).await }
    });
    wait_for_loss(&store, true).await;
    assert_lost_and_replaced(&store, &first, mark).await;

    disks[0].resume_calls();
    assert!(hung.await.expect("no panic").is_ok());
    wait_for_loss(&store, false).await;
    assert_eq!(store.dirs_fingerprint(), mark);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_disk_that_spins_up_is_not_slow_and_its_read_is_waited_for() {
    let disks = [SimDisk::new()];
    let slow_after = Duration::from_millis(10);
    let spin_up = SpinUp { asleep_after: Duration::ZERO, time: NEVER_SLOW };
    let store = store_with_limits(&disks, DirLimits { slow_after, spin_up, ..DirLimits::new(85) });
    put_all(&store, 0..1).await;

    disks[0].stall(DiskCall::Read);
    let read = tokio::spawn({
        let store = Arc::clone(&store);
        async move { store.read_own_copy(ASSET, name(0)).await }
    });
    disks[0].wait_for_stalled();
    tokio::time::sleep(30 * slow_after).await;
    let warnings = store.findings();

    disks[0].resume_calls();
    assert_eq!((read.await.expect("no panic"), warnings), (Some(bytes(0)), vec![]));
    assert!(!store.dirs()[0].is_slow());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_put_that_meets_a_change_of_disks_ends_on_those_that_stay() {
    let disks = two_disks();
    let store = store(&disks, NEVER_SLOW);
    let both = store.dirs();
    let only = |at: usize| Arrangement {
        open: vec![both[at].clone()],
        topology: Topology::separate(1),
        ..Arrangement::separate(Vec::new())
    };
    store.rearrange(only(0)).await.expect("a thread");

    disks[0].stall(DiskCall::Sync);
    let putting = tokio::spawn({
        let store = store.clone();
        async move { put_all(&store, 0..1).await }
    });
    disks[0].wait_for_stalled();
    store.rearrange(only(1)).await.expect("a thread");
    disks[0].resume_calls();

    putting.await.expect("it is stored");
    assert!(both[1].reader().chunk_bytes(&key(0)).is_some());
}
