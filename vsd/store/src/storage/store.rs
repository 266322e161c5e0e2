//! The node's chunks: its chunk directories as one.
//!
//! [`vsd_core_engine::copies`] decides which directories get a chunk. Reads take any good copy, and
//! deletes remove all.
//!
//! Invariants:
//! - A directory that is full, read-only, failed or slow does not affect the others.
//! - An acknowledged put is durable in one of them, and in a mirror on two disks that work.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    fs, io,
    ops::{Range, RangeInclusive},
    os::unix::fs::MetadataExt,
    path::Path,
    sync::{
        Arc, Mutex, OnceLock,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    thread,
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures::future::join_all;
use tokio::{sync::Semaphore, time::timeout};
use vs_core::{
    hash::{ChunkHash, Hash},
    id::{AssetId, DirId},
    state::ReplicaState,
    sync::lock,
    text::counted,
    token_bucket::TokenBucket,
};
use vs_wire::v1::{DiskFinding, disk_finding::Kind};
use vsd_base::{boxed, supervisor::idle};
use vsd_core_engine::{
    copies::{
        dirs::{Copies, LocalDirs},
        room::{mirrored_bytes, rooms_of_disks},
    },
    storage::{
        ChunkKey, ChunkReadError, ChunkTally, Disk, Put, ReadOnlyReason, Stats, WriteError,
        WriteOp, WriteOutcome, heat::Heat, replica_state,
    },
};

use super::{
    copy_policy::AssetPolicy,
    dir_set::{Arrangement, DirSet, Shared, UnusableDir},
    directory::{Directory, ReadPermit},
    disk::RealDisk,
    gc_fence::{AssetWatch, SharedGcFence},
    monitor::Monitor,
    queue::{DeleteOutcome, UnneededChunk},
};

/// How long a read waits for a busy disk before it fails.
const READ_WAIT: Duration = Duration::from_secs(5);
/// Chunks that are verified at a time.
const CHECKS_MAX: usize = 4;

/// The node's chunk directories, at least one.
#[derive(Debug)]
pub struct ChunkStore<D: Disk = RealDisk> {
    current: Mutex<Arc<DirSet<D>>>,
    shared: Arc<Shared>,
    gc_fence: Arc<SharedGcFence>,
    checks: Semaphore,
    pub(crate) gets_absent: AtomicU64,
    /// Set if the node has fast and slow disks.
    pub(super) heat: OnceLock<Mutex<Heat>>,
    pub(super) sorted_chunks: AtomicU64,
    monitors: Mutex<Vec<Monitor<D>>>,
}

/// Results of deleting unneeded replicas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GcStats {
    pub dropped: u64,
    pub dropped_bytes: u64,
    /// Kept, because the decision no longer held.
    pub outdated: u64,
    /// Kept, because their directory is read-only or slow.
    pub failed: u64,
}

/// A chunk that is about to be read, with the permission to do so.
#[derive(Debug)]
pub(crate) struct PendingRead<'a, D: Disk> {
    key: ChunkKey,
    bytes: u32,
    dir: Arc<Directory<D>>,
    slot: ReadPermit,
    store: &'a ChunkStore<D>,
}

impl<D: Disk + 'static> ChunkStore<D> {
    /// Serves from these directories. Without a `policy`, all chunks are spread over them.
    pub fn new(
        arrangement: Arrangement<D>,
        policy: Option<Box<dyn AssetPolicy>>,
    ) -> io::Result<Self> {
        let monitors = arrangement.open.iter().map(Monitor::start).collect::<io::Result<_>>()?;
        let shared = Arc::new(Shared {
            policy,
            copy_pace: Mutex::new(TokenBucket::new(1, 0)),
            opened: Instant::now(),
            deleting: tokio::sync::RwLock::default(),
        });

        Ok(Self {
            current: Mutex::new(DirSet::new(arrangement, shared.clone())),
            shared,
            gc_fence: Arc::default(),
            checks: Semaphore::new(CHECKS_MAX),
            gets_absent: AtomicU64::new(0),
            heat: OnceLock::new(),
            sorted_chunks: AtomicU64::new(0),
            monitors: Mutex::new(monitors),
        })
    }

    /// Serves from other directories from now on. Those that are left out close once nobody holds them.
    #[boxed]
    pub async fn rearrange(&self, arrangement: Arrangement<D>) -> io::Result<()> {
        // A delete that was planned by the old set must not meet one that is planned by the new set.
        let _deleting = self.shared.deleting.write().await;
        let old = self.dirs();
        let new = DirSet::new(arrangement, self.shared.clone());

        let added = new.iter().filter(|dir| !old.holds(dir));
        let started = added.map(Monitor::start).collect::<io::Result<Vec<_>>>()?;
        let mut monitors = lock(&self.monitors);
        monitors.retain(|monitor| new.holds(monitor.dir()));
        monitors.extend(started);

        let mut current = lock(&self.current);
        old.superseded.cancel();
        *current = new;
        Ok(())
    }

    /// Runs `work` on the present directories, and begins it anew whenever they change. It runs for ever.
    pub async fn keep_running<F: Future<Output = ()>>(&self, work: impl Fn(Arc<DirSet<D>>) -> F) {
        loop {
            let dirs = self.dirs();
            tokio::select! {
                biased;
                () = dirs.wait_until_superseded() => {}
                () = work(dirs.clone()) => idle(dirs.wait_until_superseded()).await,
            }
        }
    }

    /// Stores a chunk; durable when this returns.
    #[boxed]
    pub async fn put(&self, put: Put) -> Result<WriteOutcome, WriteError> {
        let mut is_created = false;
        loop {
            let dirs = self.dirs();
            let outcome = dirs.writer.put(&*dirs, put.clone()).await;
            is_created |= matches!(outcome, Ok(WriteOutcome::Created));

            // The chunk may have gone to a disk that is leaving, or to only one of a new mirror.
            if dirs.is_superseded() {
                continue;
            }
            return match outcome {
                Ok(_) if is_created => Ok(WriteOutcome::Created),
                // No directory was tried, so one of them has the reason.
                Err(WriteError::ReadOnly(ReadOnlyReason::Stopped)) => {
                    let reason = dirs.iter().find_map(|dir| dir.stats().read_only_reason);
                    Err(WriteError::ReadOnly(reason.unwrap_or(ReadOnlyReason::Stopped)))
                }
                outcome => outcome,
            };
        }
    }

    /// Whether a mirror may hold a chunk of this recent asset on only one disk.
    pub fn may_be_unmirrored(&self, asset: AssetId) -> bool {
        let dirs = self.dirs();
        if dirs.copies() != Copies::Two {
            return false;
        }

        let views = dirs.views();
        let has_fault = !dirs.unusable().is_empty() || views.iter().any(|view| !view.is_reliable());
        let tallies = dirs.iter().map(|dir| dir.reader().asset_tally(asset));
        let held: Vec<_> = tallies
            .zip(views)
            .filter(|(tally, view)| tally.chunks > 0 && view.is_reliable())
            .collect();

        let is_whole_twice = matches!(held[..], [(first, on), (second, other)] if first == second && on.disk != other.disk);
        !held.is_empty()
            && !is_whole_twice
            && (has_fault || held.len() < 2 || dirs.writer.has_fallen_short(asset))
    }

    /// For garbage collection: from now on indexes of the assets added to it are recorded.
    pub fn watch_assets(&self) -> AssetWatch {
        self.gc_fence.watch()
    }

    /// Records that a node with the state at this index stores or checks chunks of the asset. To be
    /// called before the PUT is queued; before a check, [`Self::wait_for_deletes`] follows.
    pub fn record_sender_index(&self, asset: AssetId, index: u64) {
        self.gc_fence.record_sender_index(asset, index);
    }

    /// Waits for the deletes of the asset that are in flight now; false when a disk takes too long.
    #[boxed]
    pub async fn wait_for_deletes(&self, asset: AssetId) -> bool {
        timeout(READ_WAIT, self.gc_fence.wait_for_deletes(asset)).await.is_ok()
    }

    /// Deletes chunks that are not needed by the state at `decided_at`, unless a newer index of
    /// their asset was recorded. Durable when this returns. Failures are counted.
    #[boxed]
    pub async fn delete_unneeded(&self, keys: &[ChunkKey], decided_at: u64) -> GcStats {
        let _deleting = self.shared.deleting.read().await;
        let copies =
            keys.iter().flat_map(|key| self.dirs_with(key).into_iter().map(move |dir| (dir, *key)));
        let answers = join_all(copies.map(|(dir, key)| async move {
            let bytes = dir.reader().chunk_bytes(&key).unwrap_or(0);
            let unneeded = UnneededChunk { key, decided_at, guard: Arc::clone(&self.gc_fence) };
            tokio::select! {
                deleted = dir.delete_unneeded(unneeded) => (deleted.ok(), bytes),
                // a delete that waits for a slow disk is given up; one in flight continues
                () = dir.wait_for_stall() => (None, bytes),
            }
        }));

        let mut sum = GcStats::default();
        for (deleted, bytes) in answers.await {
            match deleted {
                Some(DeleteOutcome::Dropped) => {
                    sum.dropped += 1;
                    sum.dropped_bytes += u64::from(bytes);
                }
                Some(DeleteOutcome::Outdated) => sum.outdated += 1,
                Some(DeleteOutcome::Absent) => {}
                None => sum.failed += 1,
            }
        }
        sum
    }

    /// Deletes every copy of chunks that no metadata will ever name again. Durable when this returns.
    ///
    /// # Errors
    /// When a directory cannot be written. The other copies are deleted all the same.
    #[boxed]
    pub async fn delete_unknown(&self, keys: &[ChunkKey]) -> Result<(), WriteError> {
        let _deleting = self.shared.deleting.read().await;
        let copies =
            keys.iter().flat_map(|key| self.dirs_with(key).into_iter().map(move |dir| (dir, *key)));
        let outcomes =
            join_all(copies.map(|(dir, key)| async move { dir.write(WriteOp::Delete(key)).await }))
                .await;
        outcomes.into_iter().try_for_each(|outcome| outcome.map(drop))
    }

    /// The directories that have a chunk: those with a good copy and a fast disk first. Among those,
    /// the order lets a video wake only one disk.
    pub fn dirs_with(&self, key: &ChunkKey) -> Vec<Arc<Directory<D>>> {
        let dirs = self.dirs();
        let mut holders: Vec<_> =
            dirs.iter().filter(|dir| dir.reader().chunk_bytes(key).is_some()).cloned().collect();
        if holders.len() > 1 {
            holders.sort_by_cached_key(|dir| {
                let health = (dir.is_lost(), dir.reader().is_known_damaged(key), dir.is_slow());
                (health, dir.may_sleep(), Reverse(dir.reader().asset_tally(key.asset).chunks))
            });
        }
        holders
    }

    /// Whether a read of this chunk may have to wait for its disk to start.
    pub(crate) fn may_spin_up(&self, asset: AssetId, hash: ChunkHash) -> bool {
        self.dirs_with(&ChunkKey { hash, asset }).first().is_some_and(|dir| dir.may_spin_up())
    }

    /// Waits for permission to read a chunk. [`ChunkReadError::Io`] when its disk is too busy or
    /// slow.
    pub(crate) async fn begin_read(
        &self,
        asset: AssetId,
        hash: ChunkHash,
    ) -> Result<PendingRead<'_, D>, ChunkReadError> {
        let key = ChunkKey { hash, asset };
        let mut found = false;
        for dir in self.dirs_with(&key) {
            let Some(bytes) = dir.reader().chunk_bytes(&key) else { continue };
            found = true;
            if let Ok(Some(slot)) = timeout(READ_WAIT, dir.acquire_read()).await {
                if let Some(heat) = self.heat.get() {
                    lock(heat).record_read(key);
                }
                return Ok(PendingRead { key, bytes, dir, slot, store: self });
            }
        }

        if found {
            return Err(ChunkReadError::Io(io::Error::new(
                io::ErrorKind::TimedOut,
                "the disk is busy with other reads",
            )));
        }
        self.gets_absent.fetch_add(1, Relaxed);
        Err(ChunkReadError::NotFound)
    }

    /// A chunk for this node's own use, checked by its CRC-32C (INT-1). `None` if it has no intact
    /// copy, or if the disk is slow, so that another node would answer sooner.
    #[boxed]
    pub async fn read_own_copy(&self, asset: AssetId, hash: ChunkHash) -> Option<Bytes> {
        let key = ChunkKey { hash, asset };
        let dir = self.dirs_with(&key).into_iter().next()?;
        if dir.is_slow() || dir.reader().is_known_damaged(&key) {
            return None;
        }

        tokio::select! {
            read = self.get(asset, hash) => {
                read.inspect_err(|error| tracing::warn!(%asset, %hash, "{error}")).ok()
            }
            () = dir.wait_for_stall() => None,
        }
    }

    /// A range of a chunk for this node's own use, if that needs no access to a disk (INT-1).
    pub fn read_cached_range(
        &self,
        asset: AssetId,
        hash: ChunkHash,
        range: Range<usize>,
    ) -> Option<Bytes> {
        let key = ChunkKey { hash, asset };
        let dir = self.dirs_with(&key).into_iter().next()?;
        if dir.reader().is_known_damaged(&key) {
            return None;
        }

        let bytes = dir.get_cached_range(&key, range)?;
        if let Some(heat) = self.heat.get() {
            lock(heat).record_read(key);
        }
        Some(bytes)
    }

    /// The bytes of a chunk as they were written.
    #[boxed]
    pub async fn get(&self, asset: AssetId, hash: ChunkHash) -> Result<Bytes, ChunkReadError> {
        self.begin_read(asset, hash).await?.read().await
    }

    /// Reads every copy of a chunk from the device and checks it; returns the length in bytes.
    #[boxed]
    pub async fn check_all_copies(
        &self,
        asset: AssetId,
        hash: ChunkHash,
    ) -> Result<u32, ChunkReadError> {
        let key = ChunkKey { hash, asset };
        let mut outcome = Err(ChunkReadError::NotFound);
        for dir in self.dirs_with(&key) {
            let Ok(Some(slot)) = timeout(READ_WAIT, dir.acquire_read()).await else {
                return Err(ChunkReadError::Io(io::ErrorKind::TimedOut.into()));
            };
            match dir.check(slot, key).await {
                // The copy was surplus.
                Err(ChunkReadError::NotFound) => {}
                checked => outcome = Ok(checked?),
            }
        }
        outcome
    }

    /// The status of a chunk as far as it is known without reading it.
    pub fn known_status(&self, key: &ChunkKey) -> ReplicaState {
        let holders = self.dirs_with(key);
        let is_bad =
            |dir: &Directory<D>| dir.reader().is_known_damaged(key) || dir.reader().is_suspect(key);
        let is_good = |dir: &Arc<Directory<D>>| !dir.is_lost() && !is_bad(dir);
        if holders.iter().any(is_good) {
            ReplicaState::Stored
        } else if holders.is_empty() {
            ReplicaState::Missing
        } else {
            ReplicaState::Damaged
        }
    }

    /// The status of a chunk in one directory, as far as it is known without reading it.
    pub fn known_status_in(dir: &Directory<D>, key: &ChunkKey) -> ReplicaState {
        let reader = dir.reader();
        if reader.locate(key).is_none() {
            ReplicaState::Missing
        } else if dir.is_lost() {
            ReplicaState::Unknown
        } else if reader.is_known_damaged(key) || reader.is_suspect(key) {
            ReplicaState::Damaged
        } else {
            ReplicaState::Stored
        }
    }

    /// The status of the copy in one directory, by reading it from the device. It is stored only if a
    /// restart would find it: the directory and the file must still be at their paths.
    pub async fn check_copy_in(dir: &Directory<D>, key: ChunkKey) -> ReplicaState {
        let known = Self::known_status_in(dir, &key);
        if known != ReplicaState::Stored {
            return known;
        }

        let Ok(Some(slot)) = timeout(READ_WAIT, dir.acquire_read()).await else {
            return ReplicaState::Unknown;
        };
        replica_state(&dir.check(slot, key).await, dir.reader().is_suspect(&key))
    }

    /// The status of a chunk by reading it from the device: one good copy is enough. Requests of
    /// players go first.
    #[boxed]
    pub async fn check_any_copy(&self, key: &ChunkKey) -> ReplicaState {
        match self.check_holders(key).await {
            // The chunk may have moved to another disk meanwhile.
            ReplicaState::Missing => self.check_holders(key).await,
            found => found,
        }
    }

    async fn check_holders(&self, key: &ChunkKey) -> ReplicaState {
        let mut found = ReplicaState::default();
        for dir in self.dirs_with(key) {
            if dir.is_lost() {
                found = found.merge(ReplicaState::Damaged);
                continue;
            }

            let Ok(_turn) = self.checks.acquire().await else { return ReplicaState::Unknown };
            dir.wait_until_idle().await;
            let slot = timeout(READ_WAIT, dir.acquire_read()).await.ok().flatten();
            let Some(slot) = slot else {
                found = found.merge(ReplicaState::Unknown);
                continue;
            };

            let checked = dir.check_with_backoff(slot, *key).await;
            found = found.merge(replica_state(&checked, dir.reader().is_suspect(key)));
            if found == ReplicaState::Stored {
                break;
            }
        }
        found
    }

    /// Length of a chunk in bytes, if it is here.
    pub fn chunk_bytes(&self, asset: AssetId, hash: ChunkHash) -> Option<u32> {
        let key = ChunkKey { hash, asset };
        self.dirs().iter().find_map(|dir| dir.reader().chunk_bytes(&key))
    }

    /// Up to `max` keys after `after` whose hash begins with a number in `leading`, in order, each
    /// once.
    pub fn list(
        &self,
        leading: &RangeInclusive<u64>,
        after: Option<ChunkKey>,
        max: usize,
    ) -> Vec<ChunkKey> {
        let all: BTreeSet<_> =
            self.dirs().iter().flat_map(|dir| dir.reader().list(leading, after, max)).collect();
        all.into_iter().take(max).collect()
    }

    /// What is stored of each asset. A chunk that is in two directories counts twice.
    pub fn asset_tallies(&self) -> BTreeMap<AssetId, ChunkTally> {
        let mut tallies = BTreeMap::<AssetId, ChunkTally>::new();
        for (asset, tally) in self.dirs().iter().flat_map(|dir| dir.reader().asset_tallies()) {
            tallies.entry(asset).or_default().join(tally);
        }
        tallies
    }

    /// What is stored of one asset, if [`Self::known_status`] would call each of those chunks stored.
    pub fn intact_tally(&self, asset: AssetId) -> Option<ChunkTally> {
        let mut sum = ChunkTally::default();
        for dir in self.dirs().iter().filter(|dir| !dir.is_lost()) {
            sum.join(dir.reader().asset_tally(asset));
            if dir.reader().has_doubtful_chunk(asset) {
                return None;
            }
        }
        Some(sum)
    }

    /// The chunks of these assets, in no order and perhaps more than once. It reads all indexes.
    pub fn chunks_of(&self, assets: &BTreeSet<AssetId>) -> Vec<ChunkKey> {
        self.dirs().iter().flat_map(|dir| dir.reader().chunks_of(assets)).collect()
    }

    /// Up to `max` keys after `after` of chunks that were found damaged and not repaired since, in
    /// order, each once.
    pub fn damaged(&self, after: Option<ChunkKey>, max: usize) -> Vec<ChunkKey> {
        let all: BTreeSet<_> =
            self.dirs().iter().flat_map(|dir| dir.reader().damaged(after, max)).collect();
        all.into_iter().take(max).collect()
    }

    /// Figures of every directory.
    pub fn stats(&self) -> Vec<(DirId, Stats)> {
        self.dirs().iter().map(|dir| (dir.id(), dir.stats())).collect()
    }

    /// Changes whenever a directory is added, removed, lost, read-only, found damaged at its opening, or
    /// loses a file. It changes with every start and every new set too, because files may have gone meanwhile.
    pub fn dirs_fingerprint(&self) -> u64 {
        let dirs = self.dirs();
        let mut input = dirs.made_ms.to_be_bytes().to_vec();
        for dir in dirs.iter() {
            let stats = dir.stats();
            input.extend(dir.id().0.to_be_bytes());
            input.extend(dir.counters.files_lost.load(Relaxed).to_be_bytes());
            input.extend(stats.quarantined_bytes.to_be_bytes());
            input.push(stats.read_only_reason.is_some().into());
        }
        Hash::of(&input).leading_u64()
    }

    /// Total and free bytes of all disks. Directories on the same disk count once; a read-only one
    /// has nothing free.
    pub fn space(&self) -> (u64, u64) {
        let mut disks = BTreeSet::new();
        let dirs = self.dirs();
        let own = dirs.iter().filter(|dir| dir.device().is_none_or(|device| disks.insert(device)));
        let usable = own.filter_map(|dir| dir.health().usable_space());
        usable.fold((0, 0), |(total, free), usable| (total + usable.total, free + usable.free))
    }

    /// How many more bytes of chunks fit, if all disk spaces are known. Directories on the same
    /// disk count once, and so do the two copies of a mirror.
    pub fn room_bytes(&self) -> Option<u64> {
        let dirs = self.dirs();
        if dirs.copies() == Copies::Two {
            return Some(mirrored_bytes(&rooms_of_disks(&dirs.views())));
        }

        let mut disks = BTreeMap::new();
        for dir in dirs.staying() {
            // A directory whose device is not known counts as a disk of its own.
            let disk = disks.entry(dir.device().ok_or(dir.id())).or_insert(0);
            *disk = dir.room_bytes()?.max(*disk);
        }
        Some(disks.values().sum())
    }

    /// Whether a directory is on the file system of `path`; true if that cannot be told.
    pub fn shares_disk(&self, path: &Path) -> bool {
        let device = fs::metadata(path).ok().map(|metadata| metadata.dev());
        self.dirs()
            .iter()
            .any(|dir| device.is_none() || dir.device().is_none() || dir.device() == device)
    }

    /// Directories whose fsync failed, and why.
    pub fn failed_fsyncs(&self) -> Vec<(DirId, String)> {
        let failed = |(dir, stats): (DirId, Stats)| match stats.read_only_reason {
            Some(ReadOnlyReason::FailedFsync(why)) => Some((dir, why)),
            _ => None,
        };
        self.stats().into_iter().filter_map(failed).collect()
    }

    /// Ok if chunks can be stored; with warnings in any case.
    pub fn ready(&self) -> Result<Vec<String>, Vec<String>> {
        let notes = self.findings().into_iter().map(|finding| finding.what).collect();
        if self.stats().iter().any(|(_, stats)| stats.read_only_reason.is_none()) {
            Ok(notes)
        } else {
            Err(notes)
        }
    }

    /// Counts the damaged chunks of a directory, without those of a video that was healed or purged.
    pub fn unrepaired_chunks(&self, dir: &Directory<D>) -> u64 {
        /// The maximum number of chunks to look up in the metadata. Any further ones count as unrepaired.
        const LOOKUPS_MAX: usize = 1_000;

        let mut obsolete = dir.reader().damaged(None, LOOKUPS_MAX);
        obsolete.retain(|key| {
            self.shared.policy.as_ref().is_some_and(|policy| policy.is_deleted(key.asset))
        });
        dir.stats().damaged.saturating_sub(obsolete.len() as u64)
    }

    /// Counts the bytes of chunks that were read since the start, without those of scrubs.
    pub fn read_bytes(&self) -> u64 {
        self.dirs().iter().map(|dir| dir.counters.get_bytes.load(Relaxed)).sum()
    }

    /// What is wrong with the directories, with the faults first.
    pub fn findings(&self) -> Vec<DiskFinding> {
        let mut findings = Vec::new();
        let dirs = self.dirs();
        for UnusableDir { path, why, .. } in dirs.unusable() {
            let what = format!("{} is not in use: {why}", path.display());
            findings.push(DiskFinding::new(Kind::Unusable, path, what));
        }
        findings.extend(dirs.iter().flat_map(|dir| dir.findings()));

        for dir in dirs.iter().filter(|dir| !dir.is_lost()) {
            if let damaged @ 1.. = self.unrepaired_chunks(dir) {
                let chunks = counted(damaged, "damaged chunk");
                let what = format!("{} ({}) holds {chunks}", dir.id(), dir.path().display());
                findings.push(DiskFinding::new(Kind::DamagedChunks, dir.path(), what));
            }
        }

        findings.sort_by_key(|finding| !finding.is_fault());
        findings
    }

    /// How full the fullest disk is, while that is above the mark for a warning.
    pub fn filling_percent(&self) -> Option<u64> {
        self.dirs().iter().filter_map(|dir| dir.filling_percent()).max()
    }
}

impl<D: Disk> ChunkStore<D> {
    /// Returns the present directories. Holding them keeps a removed disk open.
    pub fn dirs(&self) -> Arc<DirSet<D>> {
        lock(&self.current).clone()
    }

    /// Takes no more changes, finishes those queued, and seals the current superblocks. Blocks
    /// until then.
    pub fn shutdown(&self) {
        let dirs = self.dirs();
        thread::scope(|scope| {
            for dir in dirs.iter() {
                scope.spawn(|| dir.shutdown());
            }
        });

        Monitor::stop_all(std::mem::take(&mut *lock(&self.monitors)));
    }
}

/// Nobody may open the directories again before their writers have ended.
impl<D: Disk> Drop for ChunkStore<D> {
    fn drop(&mut self) {
        self.shutdown();
    }
}

impl<D: Disk + 'static> PendingRead<'_, D> {
    /// The length of the chunk.
    pub(crate) fn bytes(&self) -> u32 {
        self.bytes
    }

    /// The bytes, from the first directory that can read them.
    pub(crate) async fn read(self) -> Result<Bytes, ChunkReadError> {
        let mut outcome = self.dir.get(self.slot, self.key).await;
        if outcome.is_ok() {
            return outcome;
        }

        // The holders are looked up again, because the chunk may have moved to another disk.
        for dir in self.store.dirs_with(&self.key) {
            if outcome.is_ok() || dir.id() == self.dir.id() {
                continue;
            }
            if let Ok(Some(slot)) = timeout(READ_WAIT, dir.acquire_read()).await {
                outcome = dir.get(slot, self.key).await;
            }
        }
        outcome
    }
}
