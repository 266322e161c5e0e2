//! The maintenance worker on a real directory, writer and clock. Tests check results, never timing.

use std::{
    fs::OpenOptions,
    os::unix::fs::FileExt,
    path::Path,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
};

use bytes::Bytes;
use futures::future::join_all;
use vs_core::{
    hash::Hash,
    id::{AssetId, DirId},
};
use vsd_core_engine::{
    maintenance::{
        BURST_BYTES, COMPACTION_BATCH_BYTES, CompactionConfig, RunState, ScrubConfig, ScrubReport,
    },
    storage::{EngineConfig, Put, VerifiedChunk},
};

use super::*;
use crate::{
    faults::faulty_disk::{DiskFault, DiskFaults, open_faulty},
    storage::directory::DirLimits,
};

/// Longer than anything here takes.
const TIMEOUT: Duration = Duration::from_secs(60);
const FAST: u64 = 1 << 30;
/// A scrub rate of about one chunk per second.
const SLOW: u64 = 64 << 10;
const CHUNK_BYTES: usize = 48 << 10;

fn config_with_scrub_rate(scrub_bytes_per_s: u64) -> MaintenanceConfig {
    MaintenanceConfig {
        scrub: ScrubConfig {
            interval_ms: 14 * 86_400_000,
            bytes_per_s: scrub_bytes_per_s,
            may_use_idle_disk: false,
            hours: maintenance::ScrubHours::WHOLE_DAY,
        },
        compact: CompactionConfig { garbage_percent: 25 },
        compact_bytes_per_s: FAST,
        burst_bytes: BURST_BYTES,
        batch_bytes: COMPACTION_BATCH_BYTES,
    }
}

fn open(path: &Path) -> Arc<Directory<RealDisk>> {
    open_on(RealDisk::new(path, None), path)
}

fn open_on(disk: RealDisk, path: &Path) -> Arc<Directory<RealDisk>> {
    let config = EngineConfig {
        superblock_bytes_max: 1 << 20,
        reserve_bytes: 64 << 10,
        full_percent: 100,
        ..EngineConfig::new(DirId(1), [1; 32])
    };
    Arc::new(Directory::open(disk, path, config, DirLimits::new(99)).expect("opens"))
}

fn start_worker(dir: &Arc<Directory<RealDisk>>, config: MaintenanceConfig) -> MaintenanceWorker {
    MaintenanceWorker::start(Arc::clone(dir), config).expect("a thread")
}

fn bytes(nth: usize, length: usize) -> Bytes {
    nth.to_le_bytes().iter().copied().cycle().take(length).collect()
}

fn put(dir: &Directory<RealDisk>, bytes: Bytes) -> (ChunkKey, WriteOutcome) {
    let chunk = VerifiedChunk::verify(bytes.clone(), Hash::of(&bytes)).expect("a chunk");
    let key = ChunkKey { hash: chunk.hash(), asset: AssetId(1) };
    let outcome = block_on(dir.write(WriteOp::from(Put::new(key.asset, chunk)))).expect("stored");
    (key, outcome)
}

/// Puts concurrently, so that the writes share fsyncs.
fn put_all(
    dir: &Directory<RealDisk>,
    which: std::ops::Range<usize>,
    length: usize,
) -> Vec<ChunkKey> {
    let chunks = which.map(|nth| {
        let bytes = bytes(nth, length);
        VerifiedChunk::verify(bytes.clone(), Hash::of(&bytes)).expect("a chunk")
    });
    let puts: Vec<_> = chunks.map(|chunk| Put::new(AssetId(1), chunk)).collect();
    let keys = puts.iter().map(Put::key).collect();
    let outcomes = block_on(join_all(puts.into_iter().map(|put| dir.write(WriteOp::from(put)))));
    assert!(outcomes.into_iter().all(|outcome| matches!(outcome, Ok(WriteOutcome::Created))));
    keys
}

fn delete_all<'a>(dir: &Directory<RealDisk>, keys: impl IntoIterator<Item = &'a ChunkKey>) {
    let outcomes = block_on(join_all(keys.into_iter().map(|key| dir.write(WriteOp::Delete(*key)))));
    assert!(outcomes.into_iter().all(|outcome| matches!(outcome, Ok(WriteOutcome::Deleted))));
}

fn wait_until(what: &str, condition: impl Fn() -> bool) {
    let began = Instant::now();
    while !condition() {
        assert!(began.elapsed() < TIMEOUT, "timed out waiting for {what}");
        thread::sleep(Duration::from_millis(5));
    }
}

fn last_pass(worker: &MaintenanceWorker, began_after_ms: u64) -> ScrubReport {
    let ended = || {
        worker
            .scrub_status()
            .last
            .filter(|last| last.is_complete && last.began_at_ms >= began_after_ms)
    };
    wait_until("a pass to end", || ended().is_some());
    ended().expect("a complete pass")
}

/// Starts a scrub pass and waits for its report.
fn full_pass(worker: &MaintenanceWorker) -> ScrubReport {
    let is_over = |status: ScrubStatus| status.last.is_some() && status.state != RunState::Running;
    wait_until("the previous pass", || is_over(worker.scrub_status()));
    thread::sleep(Duration::from_millis(2));
    let now = wall_ms();
    assert!(worker.control_scrub(MaintenanceAction::Start));
    last_pass(worker, now)
}

fn flip(path: &Path, dir: &Directory<RealDisk>, key: &ChunkKey) {
    let place = dir.reader().locate(key).expect("stored");
    let file = path.join(format!("{:08}.vsb", place.superblock));
    let file = OpenOptions::new().read(true).write(true).open(file).expect("a superblock");
    let mut byte = [0];
    let at = place.offset + u64::from(place.payload_bytes);
    file.read_exact_at(&mut byte, at).expect("read");
    file.write_all_at(&[byte[0] ^ 1], at).expect("flipped");
}

#[test]
fn scrub_remembers_damage_until_a_put_repairs_it() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = open(scratch.path());
    let keys = put_all(&dir, 0..40, CHUNK_BYTES);
    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    let pass = full_pass(&worker);
    assert_eq!((pass.chunks, pass.bytes, pass.damaged), (40, 40 * CHUNK_BYTES as u64, 0));
    flip(scratch.path(), &dir, &keys[7]);
    assert_eq!(full_pass(&worker).damaged, 1);
    assert_eq!(full_pass(&worker).damaged, 1);
    assert_eq!(dir.reader().damaged(None, 10), [keys[7]]);
    assert_eq!(
        (worker.counts().scrub_passes, worker.counts().scrub_damaged),
        (4, 2),
        "including the scheduled pass"
    );
    drop((worker, dir));

    let dir = open(scratch.path());
    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    wait_until("known damage to be reloaded", || dir.reader().damaged(None, 10) == [keys[7]]);
    let status = worker.scrub_status();
    assert_eq!((status.state, status.damaged), (RunState::Idle, 1), "no pass is due");
    assert_eq!(put(&dir, bytes(7, CHUNK_BYTES)).1, WriteOutcome::Created);
    assert_eq!((full_pass(&worker).damaged, worker.scrub_status().damaged), (0, 0));
}

#[derive(Debug, Default)]
struct Unreadable(AtomicBool);

impl DiskFaults for Unreadable {
    fn current_fault(&self) -> DiskFault {
        DiskFault { is_unreadable: self.0.load(Relaxed), ..DiskFault::default() }
    }
}

#[test]
fn unreadable_chunks_recover_with_the_disk_but_corrupt_ones_stay_damaged() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let disk = Arc::new(Unreadable::default());
    let dir = open_on(open_faulty(scratch.path(), None, disk.clone()), scratch.path());
    let keys = put_all(&dir, 0..10, CHUNK_BYTES);
    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    assert!(full_pass(&worker).is_complete, "no pass is due");
    let passes = worker.counts().scrub_passes;
    flip(scratch.path(), &dir, &keys[3]);
    disk.0.store(true, Relaxed);
    assert!(keys.iter().all(|key| dir.reader().get(key).is_err()));
    assert_eq!(worker.scrub_status().damaged, 10);
    disk.0.store(false, Relaxed);
    wait_until("all but one chunk to recover", || dir.reader().damaged(None, 10) == [keys[3]]);
    assert_eq!(worker.counts().scrub_passes, passes, "without a scrub");
}

#[test]
fn a_paused_scrub_resumes_after_a_restart() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = open(scratch.path());
    put_all(&dir, 0..400, CHUNK_BYTES);
    let worker = start_worker(&dir, config_with_scrub_rate(SLOW));
    let done =
        |worker: &MaintenanceWorker| worker.scrub_status().pass.map_or(0, |pass| pass.chunks);
    wait_until("some chunks", || done(&worker) >= 10);
    assert!(
        worker.control_scrub(MaintenanceAction::Pause)
            && !worker.control_scrub(MaintenanceAction::Pause)
    );
    let status = worker.scrub_status();
    let paused_at = done(&worker);
    assert!(
        status.state == RunState::Paused && status.eta.is_none() && status.next_in.is_none(),
        "{status:?}"
    );
    assert!(paused_at < 400 && status.chunks_total == 400, "{status:?}");
    drop((worker, dir));

    let dir = open(scratch.path());
    let worker = start_worker(&dir, config_with_scrub_rate(SLOW));
    let status = worker.scrub_status();
    let restored = done(&worker);
    // the chunk in flight at the pause may have been counted
    assert!(
        status.state == RunState::Paused && (paused_at..=paused_at + 1).contains(&restored),
        "{status:?}"
    );
    let began = status.pass.map(|pass| pass.began_at_ms);
    assert!(worker.control_scrub(MaintenanceAction::Resume));
    wait_until("the scrub to resume", || done(&worker) > restored);
    assert_eq!(worker.scrub_status().pass.map(|pass| pass.began_at_ms), began, "the same pass");
    assert!(worker.control_scrub(MaintenanceAction::Stop));
    let status = worker.scrub_status();
    assert!(status.state == RunState::Stopped && status.next_in.is_some(), "{status:?}");
    assert_eq!(status.last.map(|last| last.is_complete), Some(false));
    drop((worker, dir));

    std::fs::write(scratch.path().join(STATE_FILE), "care = \"\u{0}").expect("written");
    let dir = open(scratch.path());
    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    assert_eq!(last_pass(&worker, 0).chunks, 400, "a corrupt state file restarts the scrub");
}

#[test]
fn automatic_compaction_keeps_live_chunks() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = open(scratch.path());
    let small = 3_000;
    let count = 1_200;
    let keys = put_all(&dir, 0..count, small);
    delete_all(&dir, keys.iter().enumerate().filter(|(nth, _)| nth % 4 != 0).map(|(_, key)| key));
    let allocated =
        || dir.reader().superblocks().iter().map(|info| info.allocated_bytes).sum::<u64>();
    let before = allocated();

    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    // concurrent PUTs
    let more: Vec<_> = (count..count + 50).map(|nth| put(&dir, bytes(nth, small)).0).collect();
    wait_until("a run to end", || {
        worker.compaction_status().last.is_some_and(|last| last.is_complete)
    });

    let status = worker.compaction_status();
    let last = status.last.expect("a run");
    assert!(last.superblocks > 0 && last.moved_bytes > 0 && last.freed_bytes > 0, "{last:?}");
    assert!((status.state, status.blocked_by, status.superblock) == (RunState::Idle, None, None));
    assert!(allocated() < before, "{before} bytes before, {} now", allocated());

    let kept =
        keys.iter().enumerate().filter(|(nth, _)| nth % 4 == 0).map(|(_, key)| key).chain(&more);
    for key in kept {
        dir.reader().check(key).expect("the live chunk is intact");
    }
    assert_eq!(dir.reader().stats().chunks, 300 + 50);

    drop((worker, dir));
    assert_eq!(open(scratch.path()).reader().stats().chunks, 300 + 50, "and after a restart");
}

#[test]
fn a_superblock_with_a_damaged_chunk_is_not_compacted() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = open(scratch.path());
    let keys = put_all(&dir, 0..400, 3_000);
    let number = dir.reader().locate(&keys[0]).expect("stored").superblock;
    let (garbage, kept): (Vec<_>, Vec<_>) = keys.iter().enumerate().partition(|(nth, key)| {
        *nth != 5 && dir.reader().locate(key).is_some_and(|at| at.superblock == number)
    });
    assert!(!kept.is_empty());

    flip(scratch.path(), &dir, &keys[5]);
    delete_all(&dir, garbage.into_iter().map(|(_, key)| key));

    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    let exists = || dir.reader().superblocks().iter().any(|info| info.number == number);
    wait_until("the superblock to be blocked", || {
        worker.compaction_status().blocked_superblocks == [(number, 1)]
    });
    // The run that found it blocked ends a moment later, and no other can be started before.
    wait_until("the run to end", || worker.compaction_status().state != RunState::Running);
    assert!(exists() && dir.reader().damaged(None, 10) == [keys[5]]);
    assert!(
        worker
            .plan_compaction(None)
            .expect("a plan")
            .iter()
            .all(|planned| planned.superblock != number)
    );

    // A good copy of the damaged chunk unblocks the superblock.
    assert_eq!(put(&dir, bytes(5, 3_000)).1, WriteOutcome::Created);
    assert!(
        worker
            .plan_compaction(None)
            .expect("a plan")
            .iter()
            .any(|planned| planned.superblock == number)
    );

    assert!(worker.control_compaction(MaintenanceAction::Start, None));
    wait_until("the superblock to be removed", || !exists());
    dir.reader().check(&keys[5]).expect("intact");
}

#[test]
fn stopped_and_paused_compaction_does_nothing() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = open(scratch.path());
    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    assert!(worker.control_compaction(MaintenanceAction::Pause, None));

    let keys = put_all(&dir, 0..800, 3_000);
    delete_all(&dir, &keys[..600]);
    let planned = worker.plan_compaction(None).expect("a plan");
    assert!(
        !planned.is_empty() && planned.iter().all(|planned| planned.free_bytes > 0),
        "{planned:?}"
    );
    assert_eq!(dir.reader().stats().retired_superblocks, 0);

    // The pause survives a restart.
    drop(worker);
    let worker = start_worker(&dir, config_with_scrub_rate(FAST));
    assert_eq!(worker.compaction_status().state, RunState::Paused);

    assert!(worker.control_compaction(MaintenanceAction::Stop, None));
    let status = worker.compaction_status();
    assert!(status.state == RunState::Stopped && status.next_in.is_some(), "{status:?}");
    assert_eq!(dir.reader().stats().retired_superblocks, 0);

    assert!(worker.control_compaction(MaintenanceAction::Start, Some(5)));
    wait_until("a run to end", || {
        worker.compaction_status().last.is_some_and(|last| last.is_complete)
    });
    assert!(dir.reader().stats().retired_superblocks > 0);
}
