//! The node's chunks: the real engine on simulated disks with one writer each, and the real delete
//! guard.
//!
//! A disk call takes time before and after its effect. So if the process is killed or stopped
//! meanwhile, the call may or may not have happened, without a response. A change takes most of its
//! time before the effect, and killing the process then leaves any part of it
//! ([`Dir::write_partly`]).

use std::{
    collections::{BTreeSet, VecDeque},
    hash::{DefaultHasher, Hash, Hasher},
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use futures::{channel::oneshot, future::join_all};
use vs_core::{
    hash::ChunkHash,
    id::{AssetId, DirId, NodeId},
    limit::DISK_FULL_PERCENT,
    state::ReplicaState,
    sync::lock,
};
use vsd_core_cluster::{
    cluster::PutOptions,
    gc::fence::{DeleteDecision, GcFence},
};
use vsd_core_engine::{
    copies::{
        dirs::LocalDirs,
        room::{mirrored_bytes, rooms_of_disks},
        write::ChunkWriter,
    },
    maintenance::MaintenanceState,
    storage::{
        ChunkKey, ChunkReadError, Compaction, DirHealth, Disk, Engine, EngineReader, Put,
        ReadOnlyReason, RetireError, VerifiedChunk, WriteError, WriteOp, WriteOutcome,
        replica_state,
    },
    testing::disk::SimDisk,
};

use crate::{
    invariant::{dsk2, int1, mig2, sweep2},
    kernel::Watched,
    machine::Machine,
    message::Refused,
    random::Stream,
    world::World,
};

/// The longest time of a disk call without other load.
pub(super) const READ_MAX: Duration = Duration::from_millis(4);
const WRITE_MAX: Duration = Duration::from_millis(12);
/// When a call takes longer, new chunks go to other disks.
const SLOW_AFTER: Duration = Duration::from_secs(2);
/// How often a machine is busy with something else, and for how long at most.
const BUSY_PERMILLE: u64 = 100;
const BUSY_MAX: Duration = Duration::from_secs(5);
/// How long a check waits for running deletes.
const SETTLE_MAX: Duration = Duration::from_secs(5);

type Answer<T> = oneshot::Sender<Result<T, WriteError>>;

/// The result of deleting an unneeded replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DeleteOutcome {
    Dropped,
    Void,
    Absent,
}

enum StoreRequest {
    Write(WriteOp, Answer<WriteOutcome>),
    Drop { key: ChunkKey, decided_at: u64, answer: Answer<DeleteOutcome> },
    Retire(Compaction<SimDisk>, oneshot::Sender<Result<u64, RetireError>>),
}

/// An open data directory.
pub struct Dir {
    pub id: DirId,
    pub(super) drive: usize,
    pub reader: EngineReader<SimDisk>,
    engine: Mutex<Engine<SimDisk>>,
    asked: Mutex<VecDeque<StoreRequest>>,
    arrived: Watched<u64>,
    /// Changes that its writer has started.
    under_way: Mutex<Vec<WriteOp>>,
    pub(super) opened: Duration,
    /// The maintenance state, and the number of operator actions.
    pub(super) maintenance: Mutex<MaintenanceState>,
    pub(super) ordered: Watched<u64>,
}

pub struct Store {
    pub(super) world: Arc<World>,
    pub(super) machine: Arc<Machine>,
    pub(super) node: NodeId,
    writer: ChunkWriter,
    /// Held by garbage collection, and while a surplus copy is deleted.
    pub(super) deleting: futures::lock::Mutex<()>,
    pub dirs: Vec<Arc<Dir>>,
    guard: Mutex<GcFence>,
    ended: Watched<u64>,
    rng: Mutex<Stream>,
}

impl std::fmt::Debug for Store {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Store").field("dirs", &self.dirs.len()).finish_non_exhaustive()
    }
}

impl std::fmt::Debug for Dir {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Dir").field("id", &self.id).finish_non_exhaustive()
    }
}

impl Dir {
    pub(super) fn new(
        id: DirId,
        drive: usize,
        engine: Engine<SimDisk>,
        opened: Duration,
        maintenance: MaintenanceState,
    ) -> Self {
        Self {
            id,
            drive,
            reader: engine.reader(),
            engine: Mutex::new(engine),
            asked: Mutex::default(),
            arrived: Watched::new(0),
            under_way: Mutex::default(),
            opened,
            maintenance: Mutex::new(maintenance),
            ordered: Watched::new(0),
        }
    }

    fn ask(&self, ask: StoreRequest) {
        lock(&self.asked).push_back(ask);
        self.arrived.change(|arrived| *arrived += 1);
    }

    /// Fails if the writer has stopped.
    pub(super) async fn change(&self, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        let (answer, answered) = oneshot::channel();
        self.ask(StoreRequest::Write(op, answer));
        answered.await.unwrap_or(Err(WriteError::ReadOnly(ReadOnlyReason::Stopped)))
    }

    /// Removes an emptied superblock. Returns the freed bytes.
    pub(super) async fn retire(&self, emptied: Compaction<SimDisk>) -> Result<u64, RetireError> {
        let (answer, answered) = oneshot::channel();
        self.ask(StoreRequest::Retire(emptied, answer));
        answered.await.unwrap_or_else(|_| Err(WriteError::ReadOnly(ReadOnlyReason::Stopped).into()))
    }

    /// Why it is read-only, if it is.
    pub fn read_only_reason(&self) -> Option<ReadOnlyReason> {
        lock(&self.engine).read_only_reason().cloned()
    }

    /// After a crash: the change in progress reaches the disk up to this many calls. Returns
    /// whether that was only a part of it.
    pub(crate) fn write_partly(&self, disk: &SimDisk, calls: usize) -> bool {
        let ops = std::mem::take(&mut *lock(&self.under_way));
        if ops.is_empty() {
            return false;
        }
        disk.with_faults(|faults| faults.killed_after = Some(calls));
        lock(&self.engine).write_batch(&ops).iter().any(Result::is_err)
    }
}

impl Store {
    pub(super) fn new(
        world: Arc<World>,
        machine: Arc<Machine>,
        node: NodeId,
        dirs: Vec<Dir>,
        rng: Stream,
    ) -> Self {
        let dirs = dirs.into_iter().map(Arc::new).collect();
        let guard = Mutex::default();
        let ended = Watched::new(0);
        Self {
            world,
            machine,
            node,
            writer: ChunkWriter::default(),
            deleting: futures::lock::Mutex::new(()),
            dirs,
            guard,
            ended,
            rng: Mutex::new(rng),
        }
    }

    pub(super) async fn take_half(&self, drive: usize, most: Duration) {
        self.take(drive, most, 2).await;
    }

    /// Waits for some quarters of a call's time.
    async fn take(&self, drive: usize, most: Duration, quarters: u32) {
        let slow = self.machine.drives().get(drive).map_or(Duration::ZERO, |drive| drive.slow);
        let took = lock(&self.rng).duration(Duration::ZERO, most * quarters / 4);
        self.world.kernel.sleep(took + slow * quarters / 4).await;
    }

    /// Whether a writer is in the middle of a change.
    pub(crate) fn writes(&self) -> bool {
        self.dirs.iter().any(|dir| !lock(&dir.under_way).is_empty())
    }

    /// A busy machine may pause anywhere, also between a decision and its effect.
    pub(super) async fn random_pause(&self) {
        let pause = {
            let mut rng = lock(&self.rng);
            if rng.permille(BUSY_PERMILLE) {
                rng.duration(Duration::ZERO, BUSY_MAX)
            } else {
                Duration::ZERO
            }
        };
        self.world.kernel.sleep(pause).await;
    }

    /// The writer of a directory, which handles requests in order.
    pub(super) async fn run_writer(self: Arc<Self>, dir: Arc<Dir>) {
        loop {
            let arrived = dir.arrived.get();
            let next = lock(&dir.asked).pop_front();
            match next {
                Some(StoreRequest::Write(op, answer)) => self.write_batch(&dir, op, answer).await,
                Some(StoreRequest::Drop { key, decided_at, answer }) => {
                    self.drop_group(&dir, key, decided_at, answer).await
                }
                Some(StoreRequest::Retire(emptied, answer)) => {
                    self.take_half(dir.drive, WRITE_MAX).await;
                    let retired = lock(&dir.engine).retire(&emptied);
                    self.take_half(dir.drive, WRITE_MAX).await;
                    // the caller may be gone
                    drop(answer.send(retired));
                }
                None => {
                    dir.arrived.wait_for(|now| *now != arrived).await;
                }
            }
        }
    }

    /// The first change and all that are queued behind it share an fsync.
    async fn write_batch(&self, dir: &Dir, op: WriteOp, answer: Answer<WriteOutcome>) {
        let mut ops = vec![op];
        let mut answers = vec![answer];
        {
            let mut asked = lock(&dir.asked);
            while let Some(StoreRequest::Write(..)) = asked.front() {
                let Some(StoreRequest::Write(op, answer)) = asked.pop_front() else { break };
                ops.push(op);
                answers.push(answer);
            }
        }
        lock(&dir.under_way).clone_from(&ops);
        self.take(dir.drive, WRITE_MAX, 3).await;
        lock(&dir.under_way).clear();
        let outcomes = lock(&dir.engine).write_batch(&ops);
        ops.iter().zip(&outcomes).for_each(|(op, outcome)| self.wrote(dir, op, outcome));
        self.take(dir.drive, WRITE_MAX, 1).await;
        for (answer, outcome) in answers.into_iter().zip(outcomes) {
            // the caller may be gone
            let _ = answer.send(outcome);
        }
    }

    async fn drop_group(
        &self,
        dir: &Dir,
        key: ChunkKey,
        decided_at: u64,
        answer: Answer<DeleteOutcome>,
    ) {
        let mut keys = vec![(key, decided_at)];
        let mut answers = vec![answer];
        {
            let mut asked = lock(&dir.asked);
            while let Some(StoreRequest::Drop { .. }) = asked.front() {
                let Some(StoreRequest::Drop { key, decided_at, answer }) = asked.pop_front() else {
                    break;
                };
                keys.push((key, decided_at));
                answers.push(answer);
            }
        }

        // Delete only the keys whose decisions still hold.
        let decisions: Vec<_> = keys
            .iter()
            .map(|(key, index)| DeleteDecision { asset: key.asset, index: *index })
            .collect();
        let (batch, hold) = lock(&self.guard).begin_deletes(&decisions);
        let held = keys.iter().zip(&hold).filter(|(_, holds)| **holds);
        held.clone()
            .for_each(|((key, index), _)| sweep2::decided(&self.world, self.node, key, *index));
        let ops: Vec<_> = held.map(|((key, _), _)| WriteOp::Delete(*key)).collect();

        lock(&dir.under_way).clone_from(&ops);
        self.take(dir.drive, WRITE_MAX, 3).await;
        lock(&dir.under_way).clear();
        let mut outcomes = lock(&dir.engine).write_batch(&ops).into_iter();

        let to_outcome = |outcome| {
            if outcome == WriteOutcome::Absent {
                DeleteOutcome::Absent
            } else {
                DeleteOutcome::Dropped
            }
        };
        let made = |holds| {
            if holds {
                outcomes.next().map(|made| made.map(to_outcome))
            } else {
                Some(Ok(DeleteOutcome::Void))
            }
        };
        let made: Vec<_> = hold.into_iter().map(made).collect();

        for ((key, decided_at), made) in keys.iter().zip(&made) {
            let drive = &mut self.machine.drives()[dir.drive];
            drive.dropping.remove(key);
            if let Some(Ok(DeleteOutcome::Dropped)) = made {
                // a delete also applies to replicas that are hidden now
                drive.hidden.remove(key);
                drive.dropped.insert(*key);
                sweep2::dropped(&self.world, self.node, key, *decided_at);
                mig2::dropped(&self.world, self.node, key);
            }
        }

        self.take(dir.drive, WRITE_MAX, 1).await;
        lock(&self.guard).end_deletes(batch);
        self.ended.change(|ended| *ended += 1);
        for (answer, made) in answers.into_iter().zip(made) {
            if let Some(made) = made {
                let _ = answer.send(made);
            }
        }
    }

    /// Records the result of a change.
    fn wrote(&self, dir: &Dir, op: &WriteOp, outcome: &Result<WriteOutcome, WriteError>) {
        let (WriteOp::Put(put), Ok(outcome)) = (op, outcome) else { return };
        let is_written = *outcome != WriteOutcome::AlreadyDurable;
        self.world.oracle.found(self.node, put.key(), is_written);
        let drive = &mut self.machine.drives()[dir.drive];
        if drive.dropped.remove(&put.key()) {
            self.world.oracle.count(|counts| counts.rewritten += 1);
        }
        let rot = drive.rot(&put.key());
        int1::taken(&self.world, &self.machine, rot);
    }

    pub(super) fn on_newer_index(&self, asset: AssetId, index: u64) {
        self.world.oracle.sent(self.node, asset, index);
        lock(&self.guard).record_sender_index(asset, index);
    }

    pub(super) fn guard<T>(&self, with: impl FnOnce(&mut GcFence) -> T) -> T {
        with(&mut lock(&self.guard))
    }

    /// Waits for running deletes of the asset. Returns false after a timeout.
    async fn settle(&self, asset: AssetId) -> bool {
        let in_hand = lock(&self.guard).in_flight(asset);
        let settled = self.ended.wait_for(|_| lock(&self.guard).have_finished(&in_hand));
        self.world.kernel.timeout(SETTLE_MAX, settled).await.is_some()
    }

    /// Stores a chunk durably. Tries the directories one after the other, starting with those that
    /// have it.
    pub(super) async fn put(
        &self,
        asset: AssetId,
        chunk: ChunkHash,
        bytes: Bytes,
        PutOptions { frees_space, crc, .. }: PutOptions,
    ) -> Result<WriteOutcome, Refused> {
        let Ok(chunk) = VerifiedChunk::receive(bytes, chunk, crc) else {
            return Err(Refused::Corrupt);
        };
        let put = Put { frees_space, ..Put::new(asset, chunk) };
        let key = put.key();
        let outcome = self.writer.put(self, put).await.map_err(|error| match error {
            WriteError::Full => Refused::Full,
            WriteError::ReadOnly(_) | WriteError::Io(_) => Refused::Failed,
        })?;

        if self.world.shape().is_mirrored && !self.writer.has_fallen_short(asset) {
            dsk2::acknowledged(&self.world, &self.machine, &key);
        }
        Ok(outcome)
    }

    pub(super) fn condition(&self, dir: &Dir) -> DirHealth {
        let drives = self.machine.drives();
        let drive = &drives[dir.drive];
        let is_slow = drive.slow >= SLOW_AFTER;
        let is_read_only = dir.read_only_reason().is_some();
        DirHealth { is_slow, is_read_only, space: drive.disk.space().ok() }
    }

    pub(super) async fn get(&self, asset: AssetId, chunk: ChunkHash) -> Result<Bytes, Refused> {
        let key = ChunkKey { hash: chunk, asset };
        let mut refused = Refused::Absent;
        for dir in self.holders(&key) {
            self.take_half(dir.drive, READ_MAX).await;
            let read = dir.reader.get(&key);
            self.take_half(dir.drive, READ_MAX).await;
            refused = match read {
                Ok(bytes) => return Ok(bytes),
                Err(ChunkReadError::NotFound) => continue,
                Err(ChunkReadError::Corrupt { .. }) => Refused::Corrupt,
                Err(ChunkReadError::Io(_)) => Refused::Failed,
            };
        }
        Err(refused)
    }

    fn holders(&self, key: &ChunkKey) -> Vec<Arc<Dir>> {
        let mut dirs: Vec<_> =
            self.dirs.iter().filter(|dir| dir.reader.chunk_bytes(key).is_some()).cloned().collect();
        dirs.sort_by_key(|dir| (dir.reader.is_known_damaged(key), self.condition(dir).is_slow));
        dirs
    }

    /// The state of these chunks here, for a requester that knows the log up to `index`.
    pub(super) async fn check(
        &self,
        asset: AssetId,
        chunks: &[ChunkHash],
        index: u64,
        deep: bool,
    ) -> Vec<ReplicaState> {
        self.on_newer_index(asset, index);
        let is_settled = self.settle(asset).await;

        let mut held = Vec::with_capacity(chunks.len());
        for chunk in chunks {
            let key = ChunkKey { hash: *chunk, asset };
            let holders = self.holders(&key);
            let is_bad =
                |dir: &Arc<Dir>| dir.reader.is_known_damaged(&key) || dir.reader.is_suspect(&key);
            held.push(match holders.iter().any(|dir| !is_bad(dir)) {
                _ if holders.is_empty() => ReplicaState::Missing,
                _ if !is_settled => ReplicaState::Unknown,
                _ if deep => self.verify(&key, &holders).await,
                true => {
                    self.world.oracle.found(self.node, key, false);
                    ReplicaState::Stored
                }
                false => ReplicaState::Damaged,
            });
        }
        held
    }

    async fn verify(&self, key: &ChunkKey, holders: &[Arc<Dir>]) -> ReplicaState {
        let mut found = ReplicaState::default();
        for dir in holders {
            self.take_half(dir.drive, READ_MAX).await;
            let checked = dir.reader.check(key);
            if checked.is_ok() {
                let rot = self.machine.drives()[dir.drive].rot(key);
                int1::verified(&self.world, &self.machine, rot);
                self.world.oracle.found(self.node, *key, true);
            }
            self.take_half(dir.drive, READ_MAX).await;
            found = found.merge(replica_state(&checked, dir.reader.is_suspect(key)));
            if found == ReplicaState::Stored {
                break;
            }
        }
        found
    }

    /// All keys in order.
    pub(super) fn list(&self) -> Vec<ChunkKey> {
        let all: BTreeSet<_> = self
            .dirs
            .iter()
            .flat_map(|dir| dir.reader.list(&(0..=u64::MAX), None, usize::MAX))
            .collect();
        all.into_iter().collect()
    }

    /// Deletes these replicas, unless newer metadata has arrived since the decision. All writers
    /// get their deletes at once.
    pub(super) async fn delete_garbage(
        &self,
        keys: &[ChunkKey],
        decided_at: u64,
    ) -> Vec<(ChunkKey, Result<DeleteOutcome, WriteError>)> {
        let _deleting = self.deleting.lock().await;
        let copies =
            keys.iter().flat_map(|key| self.holders(key).into_iter().map(move |dir| (*key, dir)));
        let asked: Vec<_> = copies
            .map(|(key, dir)| {
                self.machine.drives()[dir.drive].dropping.insert(key);
                let (answer, answered) = oneshot::channel();
                dir.ask(StoreRequest::Drop { key, decided_at, answer });
                async move {
                    (
                        key,
                        answered
                            .await
                            .unwrap_or(Err(WriteError::ReadOnly(ReadOnlyReason::Stopped))),
                    )
                }
            })
            .collect();
        join_all(asked).await
    }

    /// Used or unavailable bytes of all disks, and their size.
    pub(super) fn space(&self) -> (u64, u64) {
        let usable = self.dirs.iter().filter_map(|dir| self.condition(dir).usable_space());
        usable.fold((0, 0), |(used, total), usable| {
            (used + usable.total - usable.free, total + usable.total)
        })
    }

    /// How many more bytes of chunks fit; `None` if a disk does not report that.
    pub(super) fn room_bytes(&self) -> Option<u64> {
        if self.world.shape().is_mirrored {
            return Some(mirrored_bytes(&rooms_of_disks(&self.views())));
        }
        self.dirs.iter().map(|dir| self.condition(dir).available_bytes(DISK_FULL_PERCENT)).sum()
    }

    pub(super) fn damaged(&self) -> u64 {
        self.dirs.iter().map(|dir| dir.reader.damaged(None, usize::MAX).len() as u64).sum()
    }

    /// Changes whenever a directory becomes read-only.
    pub(super) fn read_only_marker(&self) -> u64 {
        let mut read_only_marker = DefaultHasher::new();
        for dir in &self.dirs {
            (
                dir.id.0,
                dir.reader.stats_with_space(None).quarantined_bytes,
                dir.read_only_reason().is_some(),
            )
                .hash(&mut read_only_marker);
        }
        read_only_marker.finish()
    }

    /// Whether any directory is read-only.
    pub(crate) fn is_read_only(&self) -> bool {
        self.dirs.iter().any(|dir| dir.read_only_reason().is_some())
    }

    /// Directories with a failed fsync, and the error.
    pub(super) fn failed_fsyncs(&self) -> Vec<(DirId, String)> {
        let failed = |dir: &Arc<Dir>| match dir.read_only_reason() {
            Some(ReadOnlyReason::FailedFsync(why)) => Some((dir.id, why)),
            _ => None,
        };
        self.dirs.iter().filter_map(failed).collect()
    }
}
