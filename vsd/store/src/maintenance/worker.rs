//! Maintenance of one chunk directory: a low-priority thread in which [`vsd_core_engine::maintenance`]
//! scrubs and compacts.
//!
//! `scrub.toml` has the progress of a pass, what is paused, and which chunks are damaged. It is
//! replaced once a minute while that changes, and at the end. Without it maintenance starts from the beginning.

#[cfg(test)]
mod tests;

use std::{
    collections::BTreeMap,
    io,
    sync::{Arc, Condvar, Mutex, PoisonError, atomic::Ordering::Relaxed},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use futures::executor::block_on;
use serde::{Deserialize, Serialize};
use vs_core::{sync::lock, unit::millis};
use vsd_base::{
    config,
    files::write_atomically,
    supervisor::vital_thread,
    system::{local_ms, wall_ms},
};
use vsd_core_engine::{
    maintenance::{
        self, BURST_BYTES, COMPACTION_BATCH_BYTES, ChunkCursor, CompactionConfig, CompactionStatus,
        MaintenanceAction, MaintenanceConfig, MaintenanceEvent, MaintenanceHost, MaintenanceState,
        ScrubConfig, ScrubCounters, ScrubStatus, run_maintenance,
    },
    storage::{
        ChunkKey, Compaction, Disk, EngineReader, RetireError, Stats, WriteError, WriteOp,
        WriteOutcome,
    },
};

use super::uptime::Uptime;
use crate::storage::{directory::Directory, disk::RealDisk};

const STATE_FILE: &str = "scrub.toml";
/// Format of that file; a file of another format is not read.
const FORMAT: u32 = 1;
/// Most superblocks in a plan.
const PLAN_MAX: usize = 64;
/// A wait does not count time in suspend, so the clock is read again after this long.
const WAIT_MAX: Duration = Duration::from_secs(600);
/// Priority of the thread: low, but not so low that it starves on a busy machine.
const NICE: i32 = 10;

/// The content of `scrub.toml`.
#[derive(Serialize, Deserialize)]
struct MaintenanceFile {
    format: u32,
    /// Damaged chunks: checked first after a restart, so that they stay known.
    #[serde(default)]
    damaged: Vec<ChunkCursor>,
    #[serde(rename = "care")]
    checkpoint: maintenance::MaintenanceCheckpoint,
}

/// The maintenance of one chunk directory. Ends with [`shutdown`](Self::shutdown) or when it is
/// dropped.
#[derive(Debug)]
pub struct MaintenanceWorker<D: Disk = RealDisk> {
    shared: Arc<WorkerShared<D>>,
    thread: Mutex<Option<JoinHandle<()>>>,
}

#[derive(Debug)]
struct WorkerShared<D: Disk> {
    dir: Arc<Directory<D>>,
    began: Instant,
    uptime: Mutex<Uptime>,
    state: Mutex<MaintenanceState>,
    flags: Mutex<WakeFlags>,
    /// Notified with every change of `flags`.
    wakeup: Condvar,
}

#[derive(Clone, Copy, Debug, Default)]
struct WakeFlags {
    /// An operator's action changed the state.
    has_action: bool,
    stop: bool,
}

/// A superblock that a compaction would remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PlannedCompaction {
    pub(crate) superblock: u32,
    pub(crate) move_bytes: u64,
    pub(crate) free_bytes: u64,
}

impl<D: Disk + 'static> MaintenanceWorker<D> {
    /// Continues where the previous process ended.
    ///
    /// # Errors
    /// When no thread can be started.
    pub(crate) fn start(dir: Arc<Directory<D>>, config: MaintenanceConfig) -> io::Result<Self> {
        let saved = load_saved(&dir);
        let damaged: Vec<_> =
            saved.iter().flat_map(|saved| &saved.damaged).map(|position| position.0).collect();
        dir.reader().recall_damaged(&damaged);

        let state = Mutex::new(MaintenanceState::restore(
            config,
            saved.map(|saved| saved.checkpoint),
            damaged,
            wall_ms(),
        ));

        let name = format!("maintain-{}", dir.id());
        let began = Instant::now();
        let shared = Arc::new(WorkerShared {
            dir,
            began,
            uptime: Mutex::new(Uptime::new(wall_ms())),
            state,
            flags: Mutex::default(),
            wakeup: Condvar::new(),
        });

        let of_thread = Arc::clone(&shared);
        let thread = thread::Builder::new().name(name).spawn(vital_thread(move || {
            if let Err(error) = rustix::process::setpriority_process(None, NICE) {
                tracing::debug!(%error, "cannot lower the priority of the maintenance thread");
            }
            block_on(run_maintenance(&*of_thread));
        }))?;
        Ok(Self { shared, thread: Mutex::new(Some(thread)) })
    }

    /// Applies an operator's action to the scrub. Returns whether it changed anything.
    pub(crate) fn control_scrub(&self, action: MaintenanceAction) -> bool {
        let changed = self
            .shared
            .with_state(|state| state.apply_scrub_action(action, self.shared.now(), wall_ms()));
        self.shared.wake(|flags| flags.has_action = true);
        changed
    }

    /// Applies an operator's action to compaction. Returns whether it changed anything.
    /// `garbage_percent` counts only for a start.
    pub(crate) fn control_compaction(
        &self,
        action: MaintenanceAction,
        garbage_percent: Option<u8>,
    ) -> bool {
        let now = self.shared.now();
        let changed = self.shared.with_state(|state| {
            state.apply_compaction_action(action, garbage_percent, now, wall_ms())
        });
        self.shared.wake(|flags| flags.has_action = true);
        changed
    }

    pub fn scrub_status(&self) -> ScrubStatus {
        let stats = self.dir().stats();
        let status = self.shared.with_state(|state| state.scrub_status(self.shared.now(), &stats));

        // A pass may have ended since `stats` was read, and its last finds must not look repaired.
        ScrubStatus { damaged: self.dir().stats().damaged, ..status }
    }

    pub(crate) fn compaction_status(&self) -> CompactionStatus {
        self.shared.with_state(|state| state.compact_status(self.shared.now()))
    }

    /// What scrubs have checked and found.
    pub fn counts(&self) -> ScrubCounters {
        self.shared.with_state(|state| state.counts())
    }

    pub fn dir(&self) -> &Directory<D> {
        self.shared.dir()
    }

    /// The directory, for a caller that keeps a reference of its own.
    pub fn shared_dir(&self) -> Arc<Directory<D>> {
        self.shared.dir.clone()
    }

    /// What a compaction would do now. Reads footers.
    ///
    /// # Errors
    /// When the disk does not tell the size of a file.
    pub(crate) fn plan_compaction(
        &self,
        garbage_percent: Option<u8>,
    ) -> io::Result<Vec<PlannedCompaction>> {
        let percent = garbage_percent
            .unwrap_or_else(|| self.shared.with_state(|state| state.garbage_percent()));
        let reader = self.shared.reader();
        let taken: BTreeMap<_, _> = reader
            .superblocks()
            .into_iter()
            .map(|info| (info.number, info.allocated_bytes))
            .collect();

        let mut planned = Vec::new();
        let mut skip = maintenance::blocked_superblocks(&*self.shared);
        while planned.len() < PLAN_MAX
            && let Some(found) = Compaction::plan_by_need(reader, percent, &skip)?
        {
            let superblock = found.superblock();
            let move_bytes = found.bytes_total();
            let free_bytes =
                taken.get(&superblock).copied().unwrap_or(0).saturating_sub(move_bytes);
            planned.push(PlannedCompaction { superblock, move_bytes, free_bytes });
            skip.insert(superblock);
        }
        Ok(planned)
    }
}

impl<D: Disk> MaintenanceWorker<D> {
    /// Asks the thread to end, without waiting for it.
    pub fn request_stop(&self) {
        self.shared.wake(|flags| flags.stop = true);
    }

    /// Ends the current work, saves the progress, and blocks until then.
    pub fn shutdown(&self) {
        self.request_stop();
        let thread = lock(&self.thread).take();
        if thread.is_some_and(|thread| thread.join().is_err()) {
            tracing::error!("the maintenance thread panicked");
        }
    }
}

impl<D: Disk> Drop for MaintenanceWorker<D> {
    fn drop(&mut self) {
        self.shutdown();
    }
}

impl<D: Disk> WorkerShared<D> {
    fn dir(&self) -> &Directory<D> {
        &self.dir
    }

    fn wake(&self, action: impl FnOnce(&mut WakeFlags)) {
        action(&mut lock(&self.flags));
        self.wakeup.notify_all();
    }
}

/// Hosts maintenance on a dedicated thread, which the futures of this implementation block.
impl<D: Disk + 'static> MaintenanceHost for WorkerShared<D> {
    type Disk = D;

    fn now(&self) -> Duration {
        lock(&self.uptime).now(self.began.elapsed(), wall_ms())
    }

    fn wall_ms(&self) -> u64 {
        wall_ms()
    }

    fn local_ms(&self) -> u64 {
        local_ms()
    }

    fn hash_lanes(&self) -> usize {
        vs_core::hash::lanes()
    }

    /// A panic elsewhere leaves the state consistent: its values are figures, or replaced whole.
    fn with_state<T>(&self, with: impl FnOnce(&mut MaintenanceState) -> T) -> T {
        with(&mut lock(&self.state))
    }

    fn reader(&self) -> &EngineReader<D> {
        self.dir().reader()
    }

    fn stats(&self) -> (Stats, bool) {
        (self.dir().stats(), self.dir().is_lost())
    }

    fn foreground_reads(&self) -> u64 {
        self.dir().counters.gets.load(Relaxed)
    }

    async fn read_chunks<T: Send>(&self, ask: impl FnOnce(&EngineReader<D>) -> T + Send) -> T {
        self.dir().block_until_idle();
        let _call = self.dir().begin_call();
        ask(self.reader())
    }

    async fn scan_superblocks<T: Send>(
        &self,
        look: impl FnOnce(&EngineReader<D>) -> T + Send,
    ) -> T {
        look(self.reader())
    }

    async fn write(&self, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        self.dir().write(op).await
    }

    async fn retire(&self, emptied: Compaction<D>) -> Result<u64, RetireError> {
        self.dir().retire(emptied).await
    }

    fn save(&self, damaged: Vec<ChunkKey>, checkpoint: maintenance::MaintenanceCheckpoint) -> bool {
        // The path of a disk that has gone may lead to its successor.
        if self.dir.is_gone() {
            return false;
        }

        let saved = MaintenanceFile {
            format: FORMAT,
            damaged: damaged.into_iter().map(ChunkCursor).collect(),
            checkpoint,
        };
        let text = toml::to_string(&saved).map_err(io::Error::other);
        let written = text.and_then(|text| write_atomically(self.dir().path(), STATE_FILE, &text));
        if let Err(error) = &written {
            tracing::warn!(
                dir = %self.dir().id(),
                %error,
                "cannot write {STATE_FILE}; maintenance starts over after a restart"
            );
        }
        written.is_ok()
    }

    async fn wait_for_action(&self, wait: Duration) {
        let flags = lock(&self.flags);
        let is_quiet = |flags: &mut WakeFlags| !flags.has_action && !flags.stop;
        let waited = self
            .wakeup
            .wait_timeout_while(flags, wait.min(WAIT_MAX), is_quiet)
            .unwrap_or_else(PoisonError::into_inner);
        let (mut flags, _) = waited;
        flags.has_action = false;
    }

    fn is_stopping(&self) -> bool {
        lock(&self.flags).stop
    }

    fn on_event(&self, event: MaintenanceEvent<'_>) {
        let dir = self.dir().id();
        match event {
            MaintenanceEvent::ChunkUnreadable(key, error) => {
                tracing::warn!(
                    %dir,
                    chunk = %key.hash,
                    asset = %key.asset,
                    "cannot read a chunk: {error}"
                );
            }
            MaintenanceEvent::ScrubFinished(pass) => {
                tracing::info!(
                    %dir,
                    chunks = pass.chunks,
                    damaged = pass.damaged,
                    "every chunk was checked"
                );
            }
            MaintenanceEvent::CompactionStarted(superblock, bytes) => {
                tracing::debug!(%dir, superblock, bytes, "compacting")
            }
            MaintenanceEvent::CompactionFinished(run) => {
                tracing::info!(
                    %dir,
                    superblocks = run.superblocks,
                    freed_bytes = run.freed_bytes,
                    "compacted"
                );
            }
            MaintenanceEvent::CompactionBlocked(why) => {
                tracing::warn!(%dir, why, "compaction is blocked")
            }
            MaintenanceEvent::SuperblockBlocked(superblock, chunks) => {
                tracing::warn!(
                    %dir,
                    superblock,
                    chunks,
                    "cannot compact the superblock: it has damaged chunks"
                );
            }
        }
    }
}

fn check_format(saved: MaintenanceFile) -> Result<MaintenanceFile, String> {
    if saved.format == FORMAT { Ok(saved) } else { Err(format!("its format is {}", saved.format)) }
}

/// What the previous process saved, if it is valid.
fn load_saved<D: Disk + 'static>(dir: &Directory<D>) -> Option<MaintenanceFile> {
    let text = match std::fs::read_to_string(dir.path().join(STATE_FILE)) {
        Ok(text) => text,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
        Err(error) => {
            tracing::warn!(
                dir = %dir.id(),
                %error,
                "cannot read {STATE_FILE}; maintenance starts from the beginning"
            );
            return None;
        }
    };

    match toml::from_str::<MaintenanceFile>(&text)
        .map_err(|error| error.message().to_owned())
        .and_then(check_format)
    {
        Ok(saved) => Some(saved),
        Err(why) => {
            tracing::warn!(
                dir = %dir.id(),
                why,
                "{STATE_FILE} is not valid; maintenance starts from the beginning"
            );
            None
        }
    }
}

/// Rates and intervals of maintenance.
pub fn maintenance_config(storage: &config::StorageConfig) -> MaintenanceConfig {
    let interval_ms = millis(storage.scrub_interval.0);
    MaintenanceConfig {
        scrub: ScrubConfig {
            interval_ms,
            bytes_per_s: storage.paced_scrub_rate().0,
            may_use_idle_disk: storage.scrub_rate == config::RateOrAuto::Auto,
            hours: storage.scrub_hours,
        },
        compact: CompactionConfig { garbage_percent: storage.compact_garbage_percent },
        compact_bytes_per_s: storage.compact_rate.0,
        burst_bytes: BURST_BYTES,
        batch_bytes: COMPACTION_BATCH_BYTES,
    }
}
