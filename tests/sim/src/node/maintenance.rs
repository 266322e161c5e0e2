//! Maintenance of a data directory by the real code, with simulated disk, writer and time.

use std::{sync::Arc, time::Duration};

use vs_core::sync::lock;
use vsd_core_engine::{
    maintenance::{
        CompactionConfig, MaintenanceAction, MaintenanceCheckpoint, MaintenanceConfig,
        MaintenanceEvent, MaintenanceHost, MaintenanceState, ScrubConfig, ScrubHours,
        run_maintenance,
    },
    storage::{
        ChunkKey, Compaction, EngineReader, RetireError, Stats, WriteError, WriteOp, WriteOutcome,
    },
    testing::disk::SimDisk,
};

use super::store::{Dir, READ_MAX, Store};
use crate::{machine::Drive, world::World};

/// The daemon checks every chunk within 30 days, a case within a part of its length.
const SCRUB: ScrubConfig = ScrubConfig {
    interval_ms: 120_000,
    bytes_per_s: 64 << 20,
    may_use_idle_disk: false,
    hours: ScrubHours::WHOLE_DAY,
};
const COMPACT: CompactionConfig = CompactionConfig { garbage_percent: 30 };
/// Bytes that are moved in one write.
const MOVE_BYTES: u64 = 8 << 10;

/// What an operator can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MaintenanceRequest {
    Scrub,
    Compact,
}

/// The maintenance state of a directory that is opened now.
pub(super) fn maintenance_state(world: &World, drive: &Drive, wall_ms: u64) -> MaintenanceState {
    let compact_bytes_per_s = world.shape().compact_bytes_per_s;
    let terms = MaintenanceConfig {
        scrub: SCRUB,
        compact: COMPACT,
        compact_bytes_per_s,
        burst_bytes: MOVE_BYTES,
        batch_bytes: MOVE_BYTES,
    };
    let (damaged, kept) = drive.saved_maintenance.clone().unzip();
    MaintenanceState::restore(terms, kept, damaged.unwrap_or_default(), wall_ms)
}

impl Store {
    /// Applies an operator's action to every directory.
    pub(crate) fn request_maintenance(&self, request: MaintenanceRequest) {
        let wall_ms = self.world.wall_ms(self.machine.at);
        for dir in &self.dirs {
            let now = self.world.kernel.now().saturating_sub(dir.opened);
            let mut state = lock(&dir.maintenance);
            match request {
                MaintenanceRequest::Scrub => {
                    state.apply_scrub_action(MaintenanceAction::Start, now, wall_ms)
                }
                MaintenanceRequest::Compact => {
                    state.apply_compaction_action(MaintenanceAction::Start, Some(1), now, wall_ms)
                }
            };
            drop(state);
            dir.ordered.change(|orders| *orders += 1);
        }
    }

    /// Maintains a directory.
    pub(super) async fn maintain(self: Arc<Self>, dir: Arc<Dir>) {
        run_maintenance(&DirMaintenance { store: self, dir }).await;
    }
}

struct DirMaintenance {
    store: Arc<Store>,
    dir: Arc<Dir>,
}

impl MaintenanceHost for DirMaintenance {
    type Disk = SimDisk;

    fn hash_lanes(&self) -> usize {
        8
    }

    fn now(&self) -> Duration {
        self.store.world.kernel.now().saturating_sub(self.dir.opened)
    }

    fn wall_ms(&self) -> u64 {
        self.store.world.wall_ms(self.store.machine.at)
    }

    fn with_state<T>(&self, with: impl FnOnce(&mut MaintenanceState) -> T) -> T {
        with(&mut lock(&self.dir.maintenance))
    }

    fn reader(&self) -> &EngineReader<SimDisk> {
        &self.dir.reader
    }

    fn stats(&self) -> (Stats, bool) {
        (self.dir.reader.stats_with_space(None), false)
    }

    async fn read_chunks<T: Send>(
        &self,
        ask: impl FnOnce(&EngineReader<SimDisk>) -> T + Send,
    ) -> T {
        self.store.take_half(self.dir.drive, READ_MAX).await;
        let answer = ask(&self.dir.reader);
        self.store.take_half(self.dir.drive, READ_MAX).await;
        answer
    }

    async fn scan_superblocks<T: Send>(
        &self,
        look: impl FnOnce(&EngineReader<SimDisk>) -> T + Send,
    ) -> T {
        self.read_chunks(look).await
    }

    async fn write(&self, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        if op.is_tombstone() && self.dir.reader.chunk_bytes(&op.key()).is_some() {
            self.store.world.oracle.count(|counts| counts.overtaken += 1);
        }
        self.dir.change(op).await
    }

    async fn retire(&self, emptied: Compaction<SimDisk>) -> Result<u64, RetireError> {
        self.dir.retire(emptied).await
    }

    fn save(&self, damaged: Vec<ChunkKey>, kept: MaintenanceCheckpoint) -> bool {
        self.store.machine.drives()[self.dir.drive].saved_maintenance = Some((damaged, kept));
        true
    }

    async fn wait_for_action(&self, wait: Duration) {
        let heard = self.dir.ordered.get();
        let ordered = self.dir.ordered.wait_for(|orders| *orders != heard);
        // continues in either case
        let _ = self.store.world.kernel.timeout(wait, ordered).await;
    }

    fn is_stopping(&self) -> bool {
        false
    }

    fn on_event(&self, news: MaintenanceEvent<'_>) {
        self.store
            .world
            .trace
            .say(|| format!("m{} {}: {news:?}", self.store.machine.at, self.dir.id));
    }
}
