//! One open chunk directory: a thread of its own writes, and reads run on threads that may block.
//!
//! Invariants:
//! - One thread writes. A change is answered only after the fsync that covers it (DUR-1).
//! - A slow disk delays only its own reads and writes: reads are bounded, and slowness, fullness
//!   and content are known without a call on the disk.
//! - A directory that is no longer at its path is lost until it returns ([`super::presence`]). No
//!   write and no check succeeds unless the directory was still there after it.
//! - When its writer ends, also by a panic, it takes no more writes; reads continue.
//! - A replica is deleted only if the decision still holds when the writer begins the delete, and
//!   others can wait for the delete ([`super::gc_fence`]). The index of a PUT is recorded before
//!   the PUT is queued: if it is queued before the delete, a newer index voids the decision; if
//!   behind it, the chunk is written again.

use std::{
    fs, io,
    ops::Range,
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
    thread::{self, JoinHandle},
    time::{Duration, Instant, SystemTime},
};

use bytes::Bytes;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use vs_client::cli::site::site_of_path;
use vs_core::{id::DirId, site::Site, sync::lock, text::counted};
use vs_wire::v1::{DiskFinding, disk_finding::Kind};
use vsd_base::{boxed, supervisor::vital_thread};
use vsd_core_engine::{
    copies::dirs::DirView,
    storage::{
        ChunkKey, ChunkReadError, Compaction, DirHealth, Disk, DiskSpace, Engine, EngineConfig,
        EngineReader, OpenError, ReadOnlyReason, RetireError, Stats, WriteError, WriteOp,
        WriteOutcome, directories::WritePreference,
    },
};

use super::{
    disk::RealDisk,
    disk_health::{InFlightCall, InFlightCalls, LossDetector, SpinUp},
    presence::{GONE, Presence},
    queue::{DeleteOutcome, QueueClosed, UnneededChunk, WriteQueue, WriteRequest, WriterJob},
    read_backoff::ReadBackoff,
    topology::DirPlace,
};

/// A disk that takes longer than this for a call is slow: new chunks go to other directories.
const SLOW_AFTER: Duration = Duration::from_secs(2);
/// A disk that takes longer than this for a call counts as lost: its chunks are repaired elsewhere.
const LOST_AFTER: Duration = Duration::from_secs(60);
/// Large disks take up to fifteen seconds to spin up, and few are set to stop within a minute.
const SPIN_UP: SpinUp =
    SpinUp { asleep_after: Duration::from_secs(60), time: Duration::from_secs(20) };
/// The coarsest steps in which a file system records when a directory has changed.
const MODIFIED_STEP: Duration = Duration::from_secs(2);
/// Reads at a time on one disk: enough to keep it busy, and its share of the threads that may
/// block.
const READS_MAX: usize = 32;
/// How often a caller that waits for a disk checks whether it is slow.
const STALL_POLL: Duration = Duration::from_millis(100);
/// How often, and for how long at most, a background read checks whether the disk is busy.
const IDLE_POLL_INTERVAL: Duration = Duration::from_millis(20);
const IDLE_WAIT_MAX: Duration = Duration::from_secs(1);
/// How far below the warning level a disk has to fall before the next warning, in percent.
const WARN_HYSTERESIS: u64 = 2;

/// How a directory is used, whatever is in it.
#[derive(Clone, Copy, Debug)]
pub struct DirLimits {
    pub(crate) slow_after: Duration,
    pub(crate) lost_after: Duration,
    pub(crate) spin_up: SpinUp,
    pub(crate) reads_max: usize,
    /// How full its disk is when that is logged, in percent.
    pub warn_percent: u8,
}

impl DirLimits {
    pub fn new(warn_percent: u8) -> Self {
        Self {
            slow_after: SLOW_AFTER,
            lost_after: LOST_AFTER,
            spin_up: SPIN_UP,
            reads_max: READS_MAX,
            warn_percent,
        }
    }
}

/// Counts of a directory's calls and their results since the process started.
#[derive(Debug, Default)]
pub struct Counters {
    pub(crate) puts_created: AtomicU64,
    pub(crate) puts_known: AtomicU64,
    pub(crate) puts_failed: AtomicU64,
    /// Puts that went elsewhere because the disk was slow.
    pub(crate) puts_given_up: AtomicU64,
    pub gets: AtomicU64,
    pub(crate) gets_failed: AtomicU64,
    pub(crate) get_bytes: AtomicU64,
    /// Groups of changes that shared an fsync, and changes in them.
    pub groups: AtomicU64,
    pub(crate) grouped: AtomicU64,
    pub(crate) stalls: AtomicU64,
    /// Damaged copies that were rewritten from another disk.
    pub healed: AtomicU64,
    /// Superblocks that were removed from outside: those that were written again, and the others.
    files_rescued: AtomicU64,
    pub(super) files_lost: AtomicU64,
    pub(crate) put_latency: Histogram,
}

/// Upper bounds of the histogram's buckets, in milliseconds.
pub(crate) const LATENCY_BOUNDS_MS: [u64; 12] =
    [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000];

/// A histogram of latencies, by powers of about two.
#[derive(Debug, Default)]
pub(crate) struct Histogram {
    /// The last one has everything above the bounds.
    pub(crate) buckets: [AtomicU64; LATENCY_BOUNDS_MS.len() + 1],
    pub(crate) total_us: AtomicU64,
}

impl Histogram {
    fn add(&self, took: Duration) {
        let us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        let bucket = LATENCY_BOUNDS_MS.partition_point(|bound| bound * 1_000 < us);
        self.buckets[bucket].fetch_add(1, Relaxed);
        self.total_us.fetch_add(us, Relaxed);
    }
}

/// A chunk directory. Dropping it waits for its writer, so that nobody opens it again before.
#[derive(Debug)]
pub struct Directory<D: Disk = RealDisk> {
    id: DirId,
    path: PathBuf,
    presence: Arc<Presence>,
    site: Site,
    reader: EngineReader<D>,
    queue: Arc<WriteQueue<D>>,
    writer: Mutex<Option<JoinHandle<()>>>,
    calls: Arc<InFlightCalls>,
    loss_detector: LossDetector,
    read_backoff: Mutex<ReadBackoff>,
    read_slots: Arc<Semaphore>,
    reads_max: usize,
    full_percent: u8,
    warn_percent: u8,
    /// As of the last [`refresh`](Self::refresh).
    stats: Mutex<Stats>,
    /// When the directory had last changed as it was last listed and found complete.
    listed_as_of: Mutex<Option<SystemTime>>,
    was_slow: AtomicBool,
    was_lost: AtomicBool,
    is_above_warning: AtomicBool,
    pub counters: Arc<Counters>,
}

/// Permission to read from a disk; their number is limited.
#[derive(Debug)]
pub struct ReadPermit {
    _permit: OwnedSemaphorePermit,
}

impl<D: Disk + 'static> Directory<D> {
    /// Recovers the directory, logs what was found, and starts its writer.
    pub fn open(
        disk: D,
        path: &Path,
        config: EngineConfig,
        limits: DirLimits,
    ) -> Result<Self, OpenError> {
        let id = config.dir;
        let full_percent = config.full_percent;
        let (engine, recovery) = Engine::open(disk, config)?;
        for finding in recovery.findings {
            if finding.is_loss() {
                tracing::warn!(dir = %id, "{finding}");
            } else {
                tracing::info!(dir = %id, "{finding}");
            }
        }
        if let Some(why) = engine.read_only_reason() {
            tracing::warn!(
                dir = %id,
                path = %path.display(),
                %why,
                "the chunk directory is read-only"
            );
        }

        let reader = engine.reader();
        let queue = WriteQueue::new();
        let counters = Arc::new(Counters::default());
        let calls = InFlightCalls::new(limits.slow_after, limits.spin_up);
        let presence = Arc::new(Presence::new(path));
        let writer = Writer {
            id,
            presence: Arc::clone(&presence),
            queue: Arc::clone(&queue),
            calls: Arc::clone(&calls),
            counters: Arc::clone(&counters),
        };
        let io = |source| OpenError::Io { file: path.display().to_string(), source };
        let writer = thread::Builder::new()
            .name(format!("chunks-{id}"))
            .spawn(vital_thread(|| writer.run(engine)))
            .map_err(io)?;

        Ok(Self {
            id,
            path: path.to_owned(),
            presence,
            site: site_of_path(path),
            stats: Mutex::new(reader.stats()),
            reader,
            queue,
            writer: Mutex::new(Some(writer)),
            calls,
            loss_detector: LossDetector::new(limits.lost_after),
            read_backoff: Mutex::default(),
            read_slots: Arc::new(Semaphore::new(limits.reads_max)),
            reads_max: limits.reads_max,
            full_percent,
            warn_percent: limits.warn_percent,
            listed_as_of: Mutex::default(),
            was_slow: AtomicBool::new(false),
            was_lost: AtomicBool::new(false),
            is_above_warning: AtomicBool::new(false),
            counters,
        })
    }

    pub fn id(&self) -> DirId {
        self.id
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The device of its file system; unknown for a simulated disk.
    pub fn device(&self) -> Option<u64> {
        self.presence.device()
    }

    /// The hardware that it was on when it was opened, by which a backup is judged.
    pub fn site(&self) -> &Site {
        &self.site
    }

    /// For callers that read much on threads of their own, each call under a
    /// [`begin_call`](Self::begin_call).
    pub fn reader(&self) -> &EngineReader<D> {
        &self.reader
    }

    /// Marks a call on the disk until it is dropped.
    pub(crate) fn begin_call(&self) -> InFlightCall {
        self.calls.begin()
    }

    /// Makes a change; durable when this returns.
    #[boxed]
    pub async fn write(&self, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        let began = Instant::now();
        let is_put = matches!(op, WriteOp::Put(_));
        let (answer, answered) = oneshot::channel();
        let outcome = match self.queue.push(WriteRequest::Write(op, answer)).await {
            Ok(()) => answered.await.unwrap_or(Err(WriteError::ReadOnly(ReadOnlyReason::Stopped))),
            Err(QueueClosed) => Err(WriteError::ReadOnly(ReadOnlyReason::Stopped)),
        };

        if matches!(outcome, Err(WriteError::Io(_))) {
            self.check_disk_soon();
        }
        if is_put {
            let counter = match outcome {
                Ok(WriteOutcome::AlreadyDurable) => &self.counters.puts_known,
                Ok(_) => &self.counters.puts_created,
                Err(_) => &self.counters.puts_failed,
            };
            counter.fetch_add(1, Relaxed);
            self.counters.put_latency.add(began.elapsed());
        }
        outcome
    }

    /// Deletes a replica if the decision to do so still holds.
    #[boxed]
    pub async fn delete_unneeded(
        &self,
        unneeded: UnneededChunk,
    ) -> Result<DeleteOutcome, WriteError> {
        let stopped = || WriteError::ReadOnly(ReadOnlyReason::Stopped);
        let (answer, answered) = oneshot::channel();
        self.queue
            .push(WriteRequest::DeleteUnneeded(unneeded, answer))
            .await
            .map_err(|QueueClosed| stopped())?;

        let outcome = answered.await.unwrap_or_else(|_| Err(stopped()));
        if matches!(outcome, Err(WriteError::Io(_))) {
            self.check_disk_soon();
        }
        outcome
    }

    /// Has a sample read from the device within seconds. If that fails, the directory is lost.
    pub fn check_disk_soon(&self) {
        self.loss_detector.request_sample();
    }

    /// Removes a superblock that compaction has emptied, and returns the bytes freed.
    pub(crate) async fn retire(&self, emptied: Compaction<D>) -> Result<u64, RetireError> {
        let stopped = || RetireError::from(WriteError::ReadOnly(ReadOnlyReason::Stopped));
        let (answer, answered) = oneshot::channel();
        self.queue
            .push(WriteRequest::Retire(emptied, answer))
            .await
            .map_err(|QueueClosed| stopped())?;
        answered.await.unwrap_or_else(|_| Err(stopped()))
    }

    /// Waits, for a limited time, until half of the read permits are free.
    pub(crate) async fn wait_until_idle(&self) {
        let quiet = async {
            while self.is_busy_reading() {
                tokio::time::sleep(IDLE_POLL_INTERVAL).await;
            }
        };
        // After the timeout the caller reads anyway.
        let _ = tokio::time::timeout(IDLE_WAIT_MAX, quiet).await;
    }

    /// Like [`Self::wait_until_idle`], for a thread without a runtime.
    pub(crate) fn block_until_idle(&self) {
        let began = Instant::now();
        while self.is_busy_reading() && began.elapsed() < IDLE_WAIT_MAX {
            thread::sleep(IDLE_POLL_INTERVAL);
        }
    }

    fn is_busy_reading(&self) -> bool {
        self.read_slots.available_permits() < self.reads_max / 2
    }

    /// Waits for permission to read. Returns `None` if no permit is free and the disk is slow.
    pub(crate) async fn acquire_read(&self) -> Option<ReadPermit> {
        let slots = Arc::clone(&self.read_slots);
        if let Ok(slot) = Arc::clone(&slots).try_acquire_owned() {
            return Some(ReadPermit { _permit: slot });
        }
        tokio::select! {
            slot = slots.acquire_owned() => slot.ok().map(|slot| ReadPermit { _permit: slot }),
            () = self.wait_for_stall() => None,
        }
    }

    /// The bytes of a chunk as they were written. The caller checks their hash (INT-1).
    #[boxed]
    pub async fn get(&self, slot: ReadPermit, key: ChunkKey) -> Result<Bytes, ChunkReadError> {
        self.refuse_early_retry(&key)?;

        let outcome = match self.read_inline(|reader| reader.get_cached(&key)) {
            Some(bytes) => Ok(bytes),
            None => self.read(slot, move |reader| reader.get(&key)).await,
        };
        match &outcome {
            Ok(bytes) => self.count_get(bytes),
            Err(ChunkReadError::NotFound) => {}
            Err(error) => {
                self.counters.gets_failed.fetch_add(1, Relaxed);
                lock(&self.read_backoff).record_failure(key, error, Instant::now());
            }
        }
        outcome
    }

    /// A range of a chunk, if the page cache has it and it matches its block CRCs.
    pub(crate) fn get_cached_range(&self, key: &ChunkKey, range: Range<usize>) -> Option<Bytes> {
        let bytes = self.read_inline(|reader| reader.get_cached_range(key, range))?;
        self.count_get(&bytes);
        Some(bytes)
    }

    /// Reads from the page cache on this thread. That may start the kernel's readahead, which can
    /// block, so it is not tried while the disk is slow or may be spinning up.
    fn read_inline(&self, read: impl FnOnce(&EngineReader<D>) -> Option<Bytes>) -> Option<Bytes> {
        if self.is_slow() || self.may_spin_up() || self.is_lost() {
            return None;
        }
        read(&self.reader).inspect(|_| self.calls.note_use())
    }

    fn count_get(&self, bytes: &Bytes) {
        self.counters.gets.fetch_add(1, Relaxed);
        self.counters.get_bytes.fetch_add(bytes.len() as u64, Relaxed);
    }

    /// Reads a chunk from the device and checks everything, also that the directory is still at its
    /// path. Returns the chunk's length in bytes.
    #[boxed]
    pub async fn check(&self, slot: ReadPermit, key: ChunkKey) -> Result<u32, ChunkReadError> {
        let presence = Arc::clone(&self.presence);
        let check = move |reader: &EngineReader<D>| {
            let checked = reader.check(&key);
            if !presence.probe() {
                return Err(ChunkReadError::Io(io::Error::other(GONE)));
            }
            checked
        };
        self.read(slot, check).await
    }

    /// Checks a chunk like [`Self::check`], for callers that retry. Reads of a damaged chunk back off.
    pub(super) async fn check_with_backoff(
        &self,
        slot: ReadPermit,
        key: ChunkKey,
    ) -> Result<u32, ChunkReadError> {
        self.refuse_early_retry(&key)?;
        let outcome = self.check(slot, key).await;
        outcome.inspect_err(|error| {
            lock(&self.read_backoff).record_failure(key, error, Instant::now())
        })
    }

    fn refuse_early_retry(&self, key: &ChunkKey) -> Result<(), ChunkReadError> {
        let mut backoff = lock(&self.read_backoff);
        if !self.reader.is_known_damaged(key) {
            backoff.forget(key);
        }
        backoff.check(key, Instant::now())
    }

    /// Holds the permit until the disk has answered, even if the caller has gone.
    async fn read<T: Send + 'static>(
        &self,
        slot: ReadPermit,
        read: impl FnOnce(&EngineReader<D>) -> Result<T, ChunkReadError> + Send + 'static,
    ) -> Result<T, ChunkReadError> {
        let reader = self.reader.clone();
        let calls = Arc::clone(&self.calls);
        let done = tokio::task::spawn_blocking(move || {
            let _call = calls.begin();
            let done = read(&reader);
            drop(slot);
            done
        });
        done.await.unwrap_or_else(|ended| Err(ChunkReadError::Io(io::Error::other(ended))))
    }

    /// Whether the disk does not answer in time.
    pub(crate) fn is_slow(&self) -> bool {
        self.calls.is_slow()
    }

    /// Whether the disk may have stopped, because it has not been used for a while.
    pub fn may_sleep(&self) -> bool {
        self.calls.may_sleep()
    }

    /// Whether a read may have to wait for the disk to start.
    pub(crate) fn may_spin_up(&self) -> bool {
        self.calls.may_spin_up()
    }

    /// Whether the directory's chunks count as lost.
    pub fn is_lost(&self) -> bool {
        self.loss_reason().is_some()
    }

    /// Why the directory's chunks count as lost, if they do. Does not call the disk.
    fn loss_reason(&self) -> Option<&'static str> {
        if self.is_gone() { Some(GONE) } else { self.loss_detector.loss_reason(&self.calls) }
    }

    /// Returns once the disk is slow.
    pub(crate) async fn wait_for_stall(&self) {
        while !self.is_slow() {
            tokio::time::sleep(STALL_POLL).await;
        }
    }

    /// Returns once the directory is lost, with the reason.
    pub(crate) async fn wait_for_loss(&self) -> &'static str {
        loop {
            tokio::time::sleep(STALL_POLL).await;
            if let Some(why) = self.loss_reason() {
                return why;
            }
        }
    }

    /// The number of requests that wait for the writer.
    pub(crate) fn queued(&self) -> usize {
        self.queue.len()
    }

    /// Current figures, with the disk space of the last refresh. Does not call the disk.
    pub fn stats(&self) -> Stats {
        let space = self.last_stats().space;
        self.add_refusals(self.reader.stats_with_space(space))
    }

    /// Marks `stats` as read-only if the writer has ended or the directory is lost.
    fn add_refusals(&self, mut stats: Stats) -> Stats {
        if lock(&self.writer).as_ref().is_none_or(JoinHandle::is_finished) {
            stats.read_only_reason.get_or_insert(ReadOnlyReason::Stopped);
        }
        if let Some(why) = self.loss_reason() {
            stats.read_only_reason.get_or_insert(ReadOnlyReason::Lost(why));
        }
        stats
    }

    fn last_stats(&self) -> MutexGuard<'_, Stats> {
        lock(&self.stats)
    }

    /// How suitable the directory is for a new chunk, and the size of its disk. Does not call the
    /// disk.
    pub(crate) fn write_preference(&self) -> (WritePreference, u64) {
        let health = self.health_from(&self.last_stats());
        (health.write_preference(self.full_percent), health.space.map_or(0, |space| space.total))
    }

    /// Describes the directory for the rules on copies. Does not call the disk.
    pub(super) fn view(&self, place: &DirPlace) -> DirView {
        let mut health = self.health_from(&self.last_stats());
        health.is_read_only |= self.reader.is_read_only();

        DirView {
            is_lost: self.is_lost(),
            is_draining: place.is_draining,
            ..DirView::new(self.id, place.disk, health, self.full_percent)
        }
    }

    /// Whether the directory is slow or read-only, and its disk space. Does not call the disk.
    pub fn health(&self) -> DirHealth {
        self.health_from(&self.stats())
    }

    fn health_from(&self, stats: &Stats) -> DirHealth {
        DirHealth {
            is_slow: self.is_slow(),
            is_read_only: stats.read_only_reason.is_some(),
            space: stats.space,
        }
    }

    /// How many more bytes of chunks it takes, if its disk space is known. Does not call the disk.
    pub fn room_bytes(&self) -> Option<u64> {
        self.health().available_bytes(self.full_percent)
    }

    /// Logs when the directory becomes slow or lost, and when it recovers.
    pub(crate) fn log_stall_changes(&self) {
        self.log_loss_changes();
        let is_slow = self.is_slow();
        if self.was_slow.swap(is_slow, Relaxed) == is_slow {
            return;
        }

        let path = self.path.display();
        if is_slow {
            self.counters.stalls.fetch_add(1, Relaxed);
            tracing::warn!(
                dir = %self.id,
                %path,
                "disk is slow; new chunks go to other directories"
            );
        } else {
            tracing::warn!(dir = %self.id, %path, "the disk is no longer slow");
        }
    }

    fn log_loss_changes(&self) {
        let lost = self.loss_reason();
        if self.was_lost.swap(lost.is_some(), Relaxed) == lost.is_some() {
            return;
        }

        let path = self.path.display();
        match lost {
            Some(why) => {
                tracing::error!(
                    dir = %self.id,
                    %path,
                    why,
                    "chunk directory lost; its chunks will be repaired elsewhere"
                )
            }
            None => tracing::warn!(dir = %self.id, %path, "chunk directory is available again"),
        }
    }

    /// Reads the disk space and logs when the disk fills up. After an I/O error, and once a day, it
    /// samples how much is unreadable.
    pub fn refresh(&self) {
        let _call = self.calls.begin_check();
        self.presence.probe();
        self.look_for_removed_files();

        let stats = self.reader.stats();
        self.loss_detector.sample_if_needed(&self.reader, &stats, &self.calls);
        let stats = self.add_refusals(stats);
        let percent = stats.space.map_or(0, used_percent);
        *self.last_stats() = stats;

        let warn_percent = u64::from(self.warn_percent);
        let path = self.path.display();
        if percent >= warn_percent && !self.is_above_warning.swap(true, Relaxed) {
            tracing::warn!(dir = %self.id, %path, percent, "the disk is filling up");
        } else if percent + WARN_HYSTERESIS <= warn_percent
            && self.is_above_warning.swap(false, Relaxed)
        {
            tracing::info!(dir = %self.id, %path, percent, "the disk has room again");
        }
    }

    /// Whether the directory was removed, renamed or unmounted. Its open files can still be read, but only until the node stops.
    pub fn is_gone(&self) -> bool {
        self.presence.is_gone()
    }

    /// Looks whether the directory is at its path right now, and updates [`Self::is_gone`]. This blocks.
    pub fn probe_presence(&self) -> bool {
        self.presence.probe()
    }

    /// Lists the directory if it has changed. Otherwise that could wake the disk for nothing.
    fn look_for_removed_files(&self) {
        let metadata = if self.is_gone() { None } else { fs::metadata(&self.path).ok() };
        let modified = metadata.and_then(|metadata| metadata.modified().ok());
        let mut listed_as_of = lock(&self.listed_as_of);
        let is_unchanged = modified.is_some() && modified == *listed_as_of;
        if is_unchanged && !self.reader.has_file_to_rescue() {
            return;
        }

        // Another change within the same step would leave the time as it is.
        let is_settled = |at: &SystemTime| !at.elapsed().is_ok_and(|age| age <= MODIFIED_STEP);
        let modified = modified.filter(is_settled);
        if self.reader.removed_file().is_some() {
            self.queue.request_rescue();
        } else {
            *listed_as_of = modified;
        }
    }

    /// How full its disk is, while that is above the mark for a warning.
    pub fn filling_percent(&self) -> Option<u64> {
        // The flag is not set before the first refresh, and stays set until well below the mark.
        let percent = self.stats().space.map_or(0, used_percent);
        (percent >= u64::from(self.warn_percent) || self.is_above_warning.load(Relaxed))
            .then_some(percent)
    }

    /// What is wrong with the directory, with the faults first.
    pub fn findings(&self) -> Vec<DiskFinding> {
        let name = format!("{} ({})", self.id, self.path.display());
        let mut findings = Vec::new();
        let mut add = |kind, what| findings.push(DiskFinding::new(kind, &self.path, what));

        // A directory that is gone is also read-only and lost, but that would only hide the cause.
        if self.is_gone() {
            add(Kind::Gone, format!("{name} was removed, renamed or unmounted"));
        } else {
            if let Some(why) = &self.stats().read_only_reason {
                add(Kind::ReadOnly, format!("{name} is now read-only: {why}"));
            }
            if self.is_lost() {
                add(Kind::NotResponding, format!("{name} is not responding"));
            }
        }

        if self.is_slow() {
            add(Kind::Slow, format!("{name} is responding slowly"));
        }
        if let Some(percent) = self.filling_percent() {
            add(Kind::NearlyFull, format!("the disk of {name} is {percent} % full"));
        }
        for (kind, files, outcome) in [
            (Kind::FilesRescued, &self.counters.files_rescued, "were rewritten"),
            (Kind::FilesLost, &self.counters.files_lost, "are marked as damaged"),
        ] {
            if let files @ 1.. = files.load(Relaxed) {
                let files = counted(files, "chunk file");
                add(kind, format!("something removed {files} from {name}; the chunks {outcome}"));
            }
        }
        findings
    }
}

impl<D: Disk> Directory<D> {
    /// Takes no more changes, finishes those queued, and seals the current superblock. Blocks until
    /// then.
    pub fn shutdown(&self) {
        self.queue.close();
        let writer = lock(&self.writer).take();
        if writer.is_some_and(|writer| writer.join().is_err()) {
            tracing::error!(dir = %self.id, "the writer thread of the directory panicked");
        }
    }
}

impl<D: Disk> Drop for Directory<D> {
    fn drop(&mut self) {
        self.shutdown();
    }
}

fn used_percent(space: DiskSpace) -> u64 {
    let used = u128::from(space.total.saturating_sub(space.free));
    u64::try_from(used * 100 / u128::from(space.total.max(1))).unwrap_or(100)
}

/// What the writer thread shares with the directory.
struct Writer<D: Disk> {
    id: DirId,
    presence: Arc<Presence>,
    queue: Arc<WriteQueue<D>>,
    calls: Arc<InFlightCalls>,
    counters: Arc<Counters>,
}

/// However the writer ends, callers get a response.
impl<D: Disk> Drop for Writer<D> {
    fn drop(&mut self) {
        self.queue.abandon();
    }
}

impl<D: Disk> Writer<D> {
    /// Ends when nothing more can be queued.
    fn run(self, mut engine: Engine<D>) {
        self.save_header_list(&mut engine);
        while let Some(work) = self.queue.next_job() {
            let was_writing = engine.read_only_reason().is_none();
            match work {
                WriterJob::Group(ops, answers) => {
                    self.counters.groups.fetch_add(1, Relaxed);
                    self.counters.grouped.fetch_add(ops.len() as u64, Relaxed);
                    let call = self.calls.begin();
                    let outcomes = self.write_batch(&mut engine, &ops);
                    self.save_header_list(&mut engine);
                    drop(call);
                    for (answer, outcome) in answers.into_iter().zip(outcomes) {
                        // a caller that has gone needs no response
                        let _ = answer.send(outcome);
                    }
                }
                WriterJob::Deletes(deletes, answers) => {
                    let outcomes = self.delete_unneeded(&mut engine, &deletes);
                    for (answer, outcome) in answers.into_iter().zip(outcomes) {
                        let _ = answer.send(outcome);
                    }
                }
                WriterJob::Rescue => self.rescue_removed_files(&mut engine),
                WriterJob::Retire(emptied, answer) => {
                    let call = self.calls.begin();
                    let freed = engine.retire(&emptied);

                    // The space is free only once the file is closed. On a full disk, a compaction
                    // that went on before that would find no room for the next superblock.
                    drop(emptied);
                    drop(call);
                    let _ = answer.send(freed);
                }
            }

            if was_writing && let Some(why) = engine.read_only_reason() {
                tracing::error!(dir = %self.id, %why, "the chunk directory is now read-only");
            }
        }

        // the last chance: a removed file is gone once it is closed
        self.rescue_removed_files(&mut engine);
        engine.close();
    }

    /// Writes changes, unless the directory is gone.
    fn write_batch(
        &self,
        engine: &mut Engine<D>,
        ops: &[WriteOp],
    ) -> Vec<Result<WriteOutcome, WriteError>> {
        if self.presence.probe() {
            let outcomes = engine.write_batch(ops);

            // Writes to open files succeed even if the directory has gone meanwhile.
            if self.presence.probe() {
                return outcomes;
            }
        }
        ops.iter().map(|_| Err(WriteError::ReadOnly(ReadOnlyReason::Lost(GONE)))).collect()
    }

    fn save_header_list(&self, engine: &mut Engine<D>) {
        if let Err(error) = engine.save_header_list() {
            tracing::info!(dir = %self.id, %error, "cannot save the list of superblock headers");
        }
    }

    fn rescue_removed_files(&self, engine: &mut Engine<D>) {
        let _call = self.calls.begin();
        while let Some((superblock, is_saved)) = engine.rescue_removed_file() {
            let counter =
                if is_saved { &self.counters.files_rescued } else { &self.counters.files_lost };
            counter.fetch_add(1, Relaxed);
            tracing::error!(
                dir = %self.id,
                superblock,
                is_saved,
                "a chunk file was removed or replaced while the node was running"
            );
        }
    }

    /// Deletes the replicas whose decision still holds. Returns an outcome for each of `deletes`.
    fn delete_unneeded(
        &self,
        engine: &mut Engine<D>,
        deletes: &[UnneededChunk],
    ) -> Vec<Result<DeleteOutcome, WriteError>> {
        let Some(first) = deletes.first() else { return Vec::new() };
        let decisions: Vec<_> = deletes.iter().map(UnneededChunk::decision).collect();
        let (in_flight, is_valid) = first.guard.begin_deletes(&decisions);

        let ops: Vec<_> = deletes
            .iter()
            .zip(&is_valid)
            .filter(|(_, is_valid)| **is_valid)
            .map(|(delete, _)| WriteOp::Delete(delete.key))
            .collect();
        let call = self.calls.begin();
        let mut outcomes = self.write_batch(engine, &ops).into_iter();
        drop(call);
        drop(in_flight);

        let deleted = |outcome| {
            if outcome == WriteOutcome::Absent {
                DeleteOutcome::Absent
            } else {
                DeleteOutcome::Dropped
            }
        };
        let answer = |is_valid| {
            if is_valid {
                outcomes.next().map(|made| made.map(deleted))
            } else {
                Some(Ok(DeleteOutcome::Outdated))
            }
        };
        is_valid.into_iter().filter_map(answer).collect()
    }
}
