//! Maintenance of a simulated directory.

use std::sync::{
    Mutex,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use bytes::Bytes;
use futures::executor::block_on;
use vs_core::{
    crc::Crc,
    hash::Hash,
    id::{AssetId, DirId},
};

use super::*;
use crate::{
    maintenance::{
        compact::CompactionConfig,
        hours::ScrubHours,
        job::{MaintenanceAction, RunState},
        new_chunks::NEW_CHUNK_DELAY,
        scrub::ScrubConfig,
        state::{BURST_BYTES, COMPACTION_BATCH_BYTES, MaintenanceConfig},
    },
    storage::{chunk::VerifiedChunk, disk::EngineConfig, engine::Engine, op::Put},
    testing::disk::SimDisk,
};

/// How long maintenance runs unless a test says otherwise.
const ENOUGH_MS: u64 = 600_000;
const CHUNK_BYTES: usize = 3_000;
const CHUNKS: usize = 900;
const CONFIG: MaintenanceConfig = MaintenanceConfig {
    scrub: ScrubConfig {
        interval_ms: 14 * 86_400_000,
        bytes_per_s: 1 << 30,
        may_use_idle_disk: false,
        hours: ScrubHours::WHOLE_DAY,
    },
    compact: CompactionConfig { garbage_percent: 25 },
    compact_bytes_per_s: 1 << 30,
    burst_bytes: BURST_BYTES,
    batch_bytes: COMPACTION_BATCH_BYTES,
};

struct TestDirectory {
    engine: Mutex<Engine<SimDisk>>,
    reader: EngineReader<SimDisk>,
    state: Mutex<MaintenanceState>,
    now_ms: AtomicU64,
    stops_at_ms: AtomicU64,
    /// Saves and reads of chunks.
    disk_uses: AtomicU64,
    foreground_reads: AtomicU64,
    /// Given during the first search for garbage.
    action: Mutex<Option<(MaintenanceAction, Option<u8>)>>,
}

impl TestDirectory {
    /// A directory in which one of every `every` chunks was deleted.
    fn with_garbage(every: usize, action: (MaintenanceAction, Option<u8>)) -> Self {
        let config = EngineConfig {
            superblock_bytes_max: 1 << 20,
            reserve_bytes: 64 << 10,
            full_percent: 100,
            ..EngineConfig::new(DirId(1), [1; 32])
        };
        let (mut engine, _) = Engine::open(SimDisk::new(), config).expect("opens");

        let chunk = |nth: usize| {
            let bytes: Bytes =
                nth.to_le_bytes().iter().copied().cycle().take(CHUNK_BYTES).collect();
            let hash = Hash::of(&bytes);
            Put::new(AssetId(1), VerifiedChunk::verify(bytes, hash).expect("named by its hash"))
        };
        let puts: Vec<_> = (0..CHUNKS).map(chunk).collect();
        let deletes =
            puts.iter().step_by(every).map(|put| WriteOp::Delete(put.key())).collect::<Vec<_>>();
        for ops in [puts.into_iter().map(WriteOp::from).collect(), deletes] {
            assert!(engine.write_batch(&ops).iter().all(Result::is_ok));
        }

        let mut state = MaintenanceState::restore(CONFIG, None, Vec::new(), 0);
        state.apply_compaction_action(MaintenanceAction::Start, None, Duration::ZERO, 0);

        Self {
            reader: engine.reader(),
            engine: Mutex::new(engine),
            state: Mutex::new(state),
            now_ms: AtomicU64::new(0),
            stops_at_ms: AtomicU64::new(ENOUGH_MS),
            disk_uses: AtomicU64::new(0),
            foreground_reads: AtomicU64::new(0),
            action: Mutex::new(Some(action)),
        }
    }

    fn run_for(&self, time: Duration) {
        let ms = u64::try_from(time.as_millis()).expect("short");
        self.stops_at_ms.store(self.now_ms.load(Relaxed) + ms, Relaxed);
        block_on(run_maintenance(self));
    }

    fn restart(&self) {
        self.with_state(|state| {
            let checkpoint = state.checkpoint(self.now(), 0);
            *state = MaintenanceState::restore(CONFIG, Some(checkpoint), Vec::new(), 0);
        });
    }

    fn retired(&self) -> u64 {
        self.reader.stats_with_space(None).retired_superblocks
    }
}

impl MaintenanceHost for TestDirectory {
    type Disk = SimDisk;

    fn now(&self) -> Duration {
        Duration::from_millis(self.now_ms.load(Relaxed))
    }

    fn wall_ms(&self) -> u64 {
        self.now_ms.load(Relaxed)
    }

    fn hash_lanes(&self) -> usize {
        8
    }

    fn with_state<T>(&self, with: impl FnOnce(&mut MaintenanceState) -> T) -> T {
        with(&mut self.state.lock().expect("no panic before"))
    }

    fn reader(&self) -> &EngineReader<SimDisk> {
        &self.reader
    }

    fn stats(&self) -> (Stats, bool) {
        (self.reader.stats_with_space(None), false)
    }

    fn foreground_reads(&self) -> u64 {
        self.foreground_reads.load(Relaxed)
    }

    async fn read_chunks<T: Send>(
        &self,
        read: impl FnOnce(&EngineReader<SimDisk>) -> T + Send,
    ) -> T {
        self.disk_uses.fetch_add(1, Relaxed);
        read(&self.reader)
    }

    async fn scan_superblocks<T: Send>(
        &self,
        scan: impl FnOnce(&EngineReader<SimDisk>) -> T + Send,
    ) -> T {
        let found = scan(&self.reader);
        let action = self.action.lock().expect("no panic before").take();
        if let Some((action, percent)) = action {
            assert!(self.with_state(|state| state.apply_compaction_action(
                action,
                percent,
                self.now(),
                self.wall_ms()
            )));
        }
        found
    }

    async fn write(&self, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        self.engine.lock().expect("no panic before").write_batch(&[op]).remove(0)
    }

    async fn retire(&self, emptied: Compaction<SimDisk>) -> Result<u64, RetireError> {
        self.engine.lock().expect("no panic before").retire(&emptied)
    }

    fn save(&self, _: Vec<ChunkKey>, _: MaintenanceCheckpoint) -> bool {
        self.disk_uses.fetch_add(1, Relaxed);
        true
    }

    async fn wait_for_action(&self, wait: Duration) {
        self.now_ms.fetch_add(u64::try_from(wait.as_millis()).expect("short").max(1), Relaxed);
    }

    fn is_stopping(&self) -> bool {
        self.now_ms.load(Relaxed) > self.stops_at_ms.load(Relaxed)
    }

    fn on_event(&self, _: MaintenanceEvent<'_>) {}
}

#[test]
fn action_during_a_superblock_scan_takes_effect() {
    let host = TestDirectory::with_garbage(10, (MaintenanceAction::Start, Some(5)));
    block_on(run_maintenance(&host));
    assert!(host.retired() > 0, "a tenth is worth it to whoever asked for a twentieth");

    let host = TestDirectory::with_garbage(2, (MaintenanceAction::Stop, None));
    block_on(run_maintenance(&host));
    let status = host.with_state(|state| state.compact_status(host.now()));
    assert_eq!((host.retired(), status.state, status.superblock), (0, RunState::Stopped, None));
}

#[test]
fn a_new_chunk_with_a_wrong_name_is_found_before_the_next_pass_also_after_a_restart() {
    let host = TestDirectory::with_garbage(CHUNKS, (MaintenanceAction::Stop, None));
    host.run_for(NEW_CHUNK_DELAY);
    assert_eq!(host.with_state(|state| state.counts().scrub_passes), 1);

    let bytes = Bytes::from_static(b"a sender has hashed these bytes wrongly");
    let misnamed = VerifiedChunk::verify_crc(bytes.clone(), Hash::of(b"other"), Crc::of(&bytes));
    let put = Put::new(AssetId(2), misnamed.expect("its checksum is right"));
    block_on(host.write(put.clone().into())).expect("it is stored");
    host.restart();

    host.run_for(NEW_CHUNK_DELAY / 2);
    assert_eq!(host.reader.damaged(None, 9), [], "its upload may still be running");

    host.run_for(NEW_CHUNK_DELAY * 2);
    assert_eq!(host.reader.damaged(None, 9), [put.key()]);
    let counts = host.with_state(|state| state.counts());
    assert_eq!((counts.scrubbed_chunks, counts.scrub_passes), (1, 0));
}

#[test]
fn a_directory_is_left_alone_until_the_hours_of_the_scrub() {
    let host = TestDirectory::with_garbage(CHUNKS, (MaintenanceAction::Stop, None));
    *host.action.lock().expect("no panic before") = None;
    let scrub = ScrubConfig { hours: ScrubHours::NIGHT, ..CONFIG.scrub };
    host.with_state(|state| {
        *state = MaintenanceState::restore(MaintenanceConfig { scrub, ..CONFIG }, None, vec![], 0)
    });

    // The clock of this host begins at midnight.
    host.run_for(Duration::from_mins(59));
    assert_eq!(host.disk_uses.load(Relaxed), 1, "it has saved that a pass is due");
    let status = host.with_state(|state| state.scrub_status(host.now(), &host.stats().0));
    assert_eq!((status.state, status.awaited_hours), (RunState::Idle, Some(ScrubHours::NIGHT)));

    host.run_for(Duration::from_mins(2));
    assert_eq!(host.with_state(|state| state.counts().scrub_passes), 1);
}

#[test]
fn a_pass_in_batches_blames_only_the_chunk_with_the_wrong_name() {
    let host = TestDirectory::with_garbage(CHUNKS, (MaintenanceAction::Stop, None));
    let bytes = Bytes::from_static(b"misnamed");
    let misnamed = VerifiedChunk::verify_crc(bytes.clone(), Hash::of(b"other"), Crc::of(&bytes));
    let put = Put::new(AssetId(2), misnamed.expect("its checksum is right"));
    block_on(host.write(put.clone().into())).expect("it is stored");

    host.run_for(NEW_CHUNK_DELAY);
    assert_eq!(host.reader.damaged(None, 9), [put.key()]);
    assert_eq!(
        host.with_state(|state| state.scrub.last().map(|pass| pass.chunks)),
        Some(CHUNKS as u64)
    );
}

#[test]
fn only_a_requested_pass_on_an_idle_disk_exceeds_a_rate_that_nobody_has_set() {
    let passes_in_10_s = |may_use_idle_disk, is_requested, reads| {
        let host = TestDirectory::with_garbage(CHUNKS, (MaintenanceAction::Stop, None));
        let scrub = ScrubConfig { bytes_per_s: 64 << 10, may_use_idle_disk, ..CONFIG.scrub };
        *host.action.lock().expect("no panic before") = None;
        host.foreground_reads.store(reads, Relaxed);
        host.with_state(|state| {
            let config = MaintenanceConfig { scrub, ..CONFIG };
            *state = MaintenanceState::restore(config, None, Vec::new(), 0);
            if is_requested {
                state.apply_scrub_action(MaintenanceAction::Start, Duration::ZERO, 0);
            }
        });

        [0; 2].map(|_| {
            host.run_for(Duration::from_secs(10));
            host.with_state(|state| state.counts().scrub_passes)
        })
    };

    assert_eq!(passes_in_10_s(true, true, 0), [1, 1]);
    assert_eq!(passes_in_10_s(true, true, 1), [0, 1], "it yields for a while after a read");
    assert_eq!(passes_in_10_s(true, false, 0), [0, 0], "nobody has asked for the pass");
    assert_eq!(passes_in_10_s(false, true, 0), [0, 0], "somebody has set the rate");
}
