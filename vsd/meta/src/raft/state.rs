//! The state that the log leads to, in `state/`: one database for each generation, and the
//! snapshots.
//!
//! Invariants:
//! - An installed snapshot becomes a new generation, durable as a whole before the pointer names it.
//!   Exactly one generation is current, whatever is interrupted.
//! - After a power cut, a node serves no older state than before. It may start without a quorum, which
//!   alone could tell what was committed, so entries are synced as they are applied. Only a sole voter
//!   saves that sync: it applies its whole log again before it serves.
//!
//! | name in `state/` | content |
//! |---|---|
//! | `CURRENT` | [`Pointer`], replaced as a whole |
//! | `g1`, `g2` … | a database ([`super::generation`]) |
//! | `snapshots/*.snapshot` | snapshots ([`super::snapshot_file`]) |

use std::{
    collections::{BTreeSet, VecDeque},
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, RwLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use futures::{Stream, StreamExt, TryStreamExt};
use openraft::{
    EntryPayload, OptionalSend, RaftSnapshotBuilder,
    storage::{EntryResponder, RaftStateMachine},
};
use tokio::{sync::watch, task::spawn_blocking};
use vs_core::{
    backoff::Backoff,
    erased::Erased,
    id::NodeId,
    sync::{lock, read_lock, write_lock},
};
use vsd_base::{
    steps,
    system::{free_bytes, wall_ms},
};
use vsd_core_state::meta::{Command, table::Response};

use super::{
    database::{OpenError, sync_dir},
    generation::{
        BATCH_ENTRIES, CHECKPOINT, DAMAGED, Durability, Generation, LAST_WALL_MS, Pointer,
        StateError, StateRead, generation_folder, open_generation, read_pointer,
        read_snapshot_meta, remove_dir_if_exists, remove_others, trace, write_pointer,
    },
    snapshot_check,
    snapshots::{SnapshotError, SnapshotStore},
    types::{LogEntry, LogId, Membership, Snapshot, SnapshotMeta, TypeConfig},
    unsynced::UnsyncedAppends,
};

/// How many states right after a marked entry are kept.
const MARKS_MAX: usize = 4;
/// Disk space that a snapshot leaves for the log.
const LOG_ROOM_BYTES: u64 = 1 << 20;
/// The wait before a snapshot that failed is tried again: the first, and the longest.
const BACKOFF: Backoff = Backoff { first: Duration::from_secs(1), max: Duration::from_secs(60) };

pub(crate) type Raft = Erased<openraft::Raft<TypeConfig, StateStore>>;

/// The state machine store. Clones share it.
#[derive(Clone)]
pub(crate) struct StateStore(Arc<Shared>);

struct Shared {
    root: PathBuf,
    current: RwLock<Arc<Generation>>,
    pointer: Mutex<Pointer>,
    snapshots: SnapshotStore,
    /// Held while the folder [`CHECKPOINT`] is in use.
    checkpoint: Mutex<()>,
    /// How often the current snapshot was found damaged.
    damaged_snapshots: AtomicU64,
    unsynced_appends: UnsyncedAppends,
    applied: watch::Sender<u64>,
    /// A snapshot is arriving, or not installed yet.
    is_receiving: AtomicBool,
    /// Entries up to this index are durable in the state.
    flushed: AtomicU64,
    /// This node, if it has been the only voter since it started. The lock is held during an apply.
    sole_voter: Mutex<Option<NodeId>>,
    /// An install or an entry has failed: the state stays as it is.
    broken: watch::Sender<bool>,
    /// The step of an install at which a test lets the process die.
    #[cfg(test)]
    crash_at: std::sync::atomic::AtomicU32,
    /// The state right after marked entries, the last few of them.
    marked: Mutex<VecDeque<(u64, StateRead)>>,
}

/// The install that a purge of the log was waiting for has failed.
#[derive(Debug, thiserror::Error)]
#[error("the snapshot was not installed")]
pub(crate) struct NotInstalled;

impl StateStore {
    /// Opens the state in `root`, or creates an empty one. Removes what an interrupted install or
    /// snapshot has left.
    pub(crate) fn open(root: &Path) -> Result<Self, OpenError> {
        fs::create_dir_all(root).map_err(OpenError::io(root))?;
        let pointer = match read_pointer(root)? {
            Some(pointer) => pointer,
            None => {
                let first = Pointer { generation: 1, snapshot: None };
                write_pointer(root, &first).map_err(OpenError::io(root))?;
                first
            }
        };

        remove_others(root, pointer.generation).map_err(OpenError::io(root))?;
        let generation = open_generation(root, pointer.generation)?;
        let applied = generation.applied().map_err(|why| OpenError::damaged(root, why))?;
        let snapshots = SnapshotStore::open(&root.join("snapshots"), pointer.snapshot, applied)?;
        sync_dir(root).map_err(OpenError::io(root))?;

        Ok(Self(Arc::new(Shared {
            root: root.to_owned(),
            current: RwLock::new(Arc::new(generation)),
            pointer: Mutex::new(pointer),
            snapshots,
            checkpoint: Mutex::default(),
            damaged_snapshots: AtomicU64::new(0),
            unsynced_appends: UnsyncedAppends::default(),
            applied: watch::Sender::new(applied.map_or(0, |id| id.index)),
            is_receiving: AtomicBool::new(false),
            flushed: AtomicU64::new(0),
            sole_voter: Mutex::default(),
            broken: watch::Sender::new(false),
            #[cfg(test)]
            crash_at: u32::MAX.into(),
            marked: Mutex::default(),
        })))
    }

    /// The current generation.
    pub(crate) fn generation(&self) -> Arc<Generation> {
        read_lock(&self.0.current).clone()
    }

    /// The state as it is now.
    pub(crate) fn read(&self) -> StateRead {
        StateRead::new(self.generation())
    }

    pub(crate) fn applied(&self) -> Result<Option<LogId>, StateError> {
        self.generation().applied()
    }

    /// The last entry of the snapshot that the current generation was installed from.
    pub(crate) fn installed(&self) -> Option<LogId> {
        lock(&self.0.pointer).snapshot
    }

    /// Returns once a snapshot that is being installed covers the log up to `index`; at once when
    /// there is none.
    pub(crate) async fn wait_until_installed(&self, index: u64) -> Result<(), NotInstalled> {
        if !self.0.is_receiving.load(Ordering::SeqCst) {
            return Ok(());
        }
        let mut applied = self.0.applied.subscribe();
        let mut broken = self.0.broken.subscribe();
        tokio::select! {
            _ = applied.wait_for(|applied| *applied >= index) => Ok(()),
            _ = broken.wait_for(|broken| *broken) => Err(NotInstalled),
        }
    }

    /// Removes the damaged database that a rebuild has replaced, if there is one.
    pub(crate) fn remove_damaged(&self) -> io::Result<()> {
        remove_dir_if_exists(&self.0.root.join(DAMAGED))
    }

    /// Returns an empty file for a leader's snapshot to arrive in.
    pub(crate) fn begin_receiving_snapshot(&self) -> Result<tokio::fs::File, SnapshotError> {
        self.0.is_receiving.store(true, Ordering::SeqCst);
        self.0.snapshots.create_incoming().map(tokio::fs::File::from_std)
    }

    /// Returns the file of a leader's snapshot if it is intact.
    pub(crate) async fn check_received(
        &self,
        file: tokio::fs::File,
        meta: &SnapshotMeta,
    ) -> io::Result<tokio::fs::File> {
        let file = file.into_std().await;
        let store = self.clone();
        let meta = meta.clone();
        let checked = spawn_blocking(move || store.check_snapshot(&file, &meta).map(|()| file));
        Ok(checked.await??.into())
    }

    /// Checks the current snapshot, and makes a new one if it is damaged. Fails if the state itself is damaged.
    pub(crate) async fn replace_damaged_snapshot(&self) -> Result<(), StateError> {
        blocking(self, |store| {
            let Some(damage) = store.snapshot_damage() else { return Ok(()) };
            tracing::error!(%damage, "this node's metadata snapshot is damaged; making a new one");

            if let Err(error) = store.build() {
                tracing::warn!(%error, "cannot write a snapshot of the metadata; will retry");
                return Ok(());
            }
            store.0.damaged_snapshots.fetch_add(1, Ordering::Relaxed);
            store.snapshot_damage().map_or(Ok(()), |damage| Err(damage.into()))
        })
        .await
    }

    /// How often a damaged snapshot was replaced since the node started.
    pub(crate) fn damaged_snapshots(&self) -> u64 {
        self.0.damaged_snapshots.load(Ordering::Relaxed)
    }

    fn snapshot_damage(&self) -> Option<io::Error> {
        let checked = match self.0.snapshots.current() {
            Ok(Some((meta, file))) => self.check_snapshot(&file, &meta),
            Ok(None) => Ok(()),
            Err(SnapshotError::Io { source, .. }) => Err(source),
            Err(SnapshotError::Gone) => Err(io::ErrorKind::NotFound.into()),
        };
        checked.err().filter(snapshot_check::is_damage)
    }

    fn check_snapshot(&self, file: &File, meta: &SnapshotMeta) -> io::Result<()> {
        let _checkpoint = lock(&self.0.checkpoint);
        if !self.has_room(file.metadata()?.len()) {
            return Err(io::ErrorKind::StorageFull.into());
        }
        snapshot_check::check(file, meta, &self.0.root.join(CHECKPOINT))
    }

    pub(super) fn unsynced_appends(&self) -> &UnsyncedAppends {
        &self.0.unsynced_appends
    }

    /// A receiver of the index of the last entry applied.
    pub(crate) fn watch_applied(&self) -> watch::Receiver<u64> {
        self.0.applied.subscribe()
    }

    /// How long ago the last entry was proposed, by this machine's clock. An idle leader proposes
    /// one every five minutes.
    pub(crate) fn since_last_entry(&self) -> Duration {
        let stored = self.generation().db.get(LAST_WALL_MS).ok().flatten();
        let stored = stored.and_then(|bytes| bytes.try_into().ok());
        // A time that is missing or cannot be read counts as long ago.
        let last_ms = stored.map_or(0, u64::from_be_bytes);
        Duration::from_millis(wall_ms().saturating_sub(last_ms))
    }

    /// The state as it was right after the marked entry at `index`.
    pub(crate) fn take_marked(&self, index: u64) -> Option<StateRead> {
        let mut marked = lock(&self.0.marked);
        let at = marked.iter().position(|(at, _)| *at == index)?;
        marked.remove(at).map(|(_, state)| state)
    }

    /// Drops the marked states that nobody has asked for.
    pub(crate) fn forget_marked(&self) {
        lock(&self.0.marked).clear();
    }

    fn keep_marked(&self, index: u64) {
        let state = self.read();
        let mut marked = lock(&self.0.marked);
        marked.push_back((index, state));
        while marked.len() > MARKS_MAX {
            marked.pop_front();
        }
    }

    /// The current snapshot, or `None` if there is none or it cannot be opened.
    pub(crate) fn snapshot_file(&self) -> Option<File> {
        Some(self.0.snapshots.current().ok()??.1)
    }

    /// Whether the disk can take another snapshot. Raft waits until it can.
    pub(crate) fn has_room_for_snapshot(&self) -> bool {
        self.has_room(self.generation().snapshot_bytes_needed())
    }

    /// Bytes of the current snapshot; 0 when there is none.
    pub(crate) fn snapshot_bytes(&self) -> u64 {
        self.snapshot_file().and_then(|file| file.metadata().ok()).map_or(0, |meta| meta.len())
    }

    /// Makes everything applied so far durable.
    pub(crate) fn flush(&self) -> Result<(), rocksdb::Error> {
        self.generation().flush()
    }

    /// Makes everything up to `index` durable, unless a snapshot has done so.
    pub(crate) fn flush_up_to(&self, index: u64) -> Result<(), rocksdb::Error> {
        if self.0.flushed.load(Ordering::SeqCst) >= index { Ok(()) } else { self.flush() }
    }

    /// Stops syncing applied entries, because this node is the only voter.
    pub(crate) fn set_sole_voter(&self, node: NodeId) {
        *lock(&self.0.sole_voter) = Some(node);
    }

    /// Must precede an entry that sets the voters. Once that is in the log, a node that was the only voter
    /// may need others to apply its log again, so what it has applied is synced.
    pub(crate) fn prepare_for_voters(&self, voters: &BTreeSet<u64>) -> Result<(), rocksdb::Error> {
        let mut sole_voter = lock(&self.0.sole_voter);
        match sole_voter.take_if(|node| *voters != BTreeSet::from([node.0])) {
            Some(_) => self.generation().db.flush_wal(true),
            None => Ok(()),
        }
    }

    /// Applies entries in order and answers each.
    fn apply_batch(&self, entries: &[LogEntry]) -> Result<Vec<Response>, StateError> {
        let sole_voter = lock(&self.0.sole_voter);
        let durability =
            if sole_voter.is_some() { Durability::Replayed } else { Durability::Synced };
        let answers = self.generation().apply_with(entries, durability)?;
        drop(sole_voter);

        for (entry, answer) in entries.iter().zip(&answers) {
            steps::record_entry("apply", entry.log_id.index, answer);
        }

        if let Some(last) = entries.last() {
            if is_mark(last) {
                self.keep_marked(last.log_id.index);
            }
            self.announce(last.log_id);
        }
        Ok(answers)
    }

    fn announce(&self, applied: LogId) {
        self.0.applied.send_replace(applied.index);
    }

    /// Replaces the state by a snapshot. A crash at any point leaves the old state or the new one.
    fn install(&self, meta: &SnapshotMeta, received: &mut File) -> Result<(), StateError> {
        let root = &self.0.root;
        let shared = &self.0;
        let kept = shared.snapshots.persist_incoming(received)?;
        self.crash_point(0)?;

        let next = lock(&shared.pointer).generation + 1;
        let folder = generation_folder(root, next);
        remove_dir_if_exists(&folder)?;
        kept.unpack(&folder)?;
        self.crash_point(1)?;

        let generation =
            open_generation(root, next).map_err(|error| StateError::Open(error.to_string()))?;
        let held = generation.applied()?;
        if held != meta.last_log_id {
            return Err(StateError::OtherSnapshot { held, named: meta.last_log_id });
        }
        generation.db.flush()?;
        sync_dir(root)?;
        self.crash_point(2)?;
        shared.snapshots.publish(kept, meta)?;
        self.crash_point(3)?;

        // The new state counts from the moment that the pointer is durable.
        let pointer = Pointer { generation: next, snapshot: held };
        write_pointer(root, &pointer)?;
        self.crash_point(4)?;

        *lock(&shared.pointer) = pointer;
        let mut current = write_lock(&shared.current);
        let old = std::mem::replace(&mut *current, Arc::new(generation));
        drop(current);
        old.folder.retired.store(true, Ordering::SeqCst);
        if let Some(applied) = held {
            trace("install", applied, &self.generation().chain()?);
            self.announce(applied);
        }
        self.crash_point(5)
    }

    /// Where a test can let the process die.
    #[cfg_attr(
        not(test),
        allow(unused, clippy::unused_self, clippy::unnecessary_wraps, reason = "tests die here")
    )]
    fn crash_point(&self, no: u32) -> Result<(), StateError> {
        #[cfg(test)]
        if self.0.crash_at.load(Ordering::SeqCst) == no {
            return Err(StateError::Io(io::Error::other("the process died here")));
        }
        Ok(())
    }

    #[cfg(test)]
    pub(crate) fn crash_at(&self, step: u32) {
        self.0.crash_at.store(step, Ordering::SeqCst);
    }

    /// Whether the disk has room for so many bytes, and for the log.
    pub(crate) fn has_room(&self, bytes: u64) -> bool {
        free_bytes(&self.0.root).is_none_or(|free| free >= bytes.saturating_add(LOG_ROOM_BYTES))
    }

    /// Takes a snapshot of the current generation, and makes it the current snapshot.
    fn build(&self) -> Result<Snapshot, StateError> {
        let _checkpoint = lock(&self.0.checkpoint);
        let checkpoint = self.0.root.join(CHECKPOINT);
        let generation = self.generation();
        // checked first: after a failed flush RocksDB takes no more writes
        if !self.has_room(generation.snapshot_bytes_needed()) {
            return Err(io::Error::from(io::ErrorKind::StorageFull).into());
        }

        generation.copy_to(&checkpoint)?;
        let meta = read_snapshot_meta(&checkpoint)?;
        let stored = self.0.snapshots.store(&meta, &checkpoint);
        fs::remove_dir_all(&checkpoint)?;
        stored?;

        // a checkpoint flushes its database; that counts only if the generation is still current
        if Arc::ptr_eq(&generation, &self.generation()) {
            self.0.flushed.fetch_max(meta.last_log_id.map_or(0, |id| id.index), Ordering::SeqCst);
        }

        Ok(self.open_snapshot()?.ok_or(SnapshotError::Gone)?)
    }

    fn open_snapshot(&self) -> Result<Option<Snapshot>, SnapshotError> {
        let Some((meta, file)) = self.0.snapshots.current()? else { return Ok(None) };
        Ok(Some(Snapshot { meta, snapshot: tokio::fs::File::from_std(file) }))
    }
}

fn is_mark(entry: &LogEntry) -> bool {
    matches!(&entry.payload, EntryPayload::Normal(command) if command.command == Command::Mark)
}

/// Runs slow work off the threads that serve tasks.
async fn blocking<T: Send + 'static>(
    store: &StateStore,
    work: impl FnOnce(&StateStore) -> Result<T, StateError> + Send + 'static,
) -> Result<T, StateError> {
    let store = store.clone();
    let done = spawn_blocking(move || work(&store)).await;
    done.unwrap_or_else(|error| Err(StateError::Io(io::Error::other(error))))
}

impl RaftStateMachine<TypeConfig> for StateStore {
    type SnapshotData = tokio::fs::File;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, Membership)> {
        let generation = self.generation();
        let state =
            generation.applied().and_then(|applied| Ok((applied, generation.membership()?)));
        state.map_err(io::Error::other)
    }

    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        let mut entries = entries.fuse();
        loop {
            let mut batch = Vec::new();
            let mut responders = Vec::new();
            // a mark ends its batch, so that the state right after it can be kept
            while batch.len() < BATCH_ENTRIES && !batch.last().is_some_and(is_mark) {
                let Some((entry, responder)) = entries.try_next().await? else { break };
                batch.push(entry);
                responders.push(responder);
            }

            let Some(last) = batch.last() else { return Ok(()) };
            self.0.unsynced_appends.wait_until_synced(last.log_id.index).await?;

            // A sync must not hold up the tasks that send heartbeats.
            let is_synced = lock(&self.0.sole_voter).is_none();
            let answered = if is_synced {
                blocking(self, move |store| store.apply_batch(&batch)).await
            } else {
                self.apply_batch(&batch)
            };
            if answered.is_err() {
                self.0.broken.send_replace(true);
            }

            let answers = answered.map_err(io::Error::other)?;
            for (responder, answer) in responders.into_iter().zip(answers) {
                if let Some(responder) = responder {
                    responder.send(answer);
                }
            }
        }
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: tokio::fs::File,
    ) -> io::Result<()> {
        let mut file = snapshot.into_std().await;
        let installed = meta.clone();
        let done = blocking(self, move |store| store.install(&installed, &mut file)).await;
        self.0.is_receiving.store(false, Ordering::SeqCst);

        let is_broken = done.is_err();
        self.0.broken.send_if_modified(|broken| {
            let has_changed = *broken != is_broken;
            *broken = is_broken;
            has_changed
        });
        done.map_err(io::Error::other)
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        if self.open_snapshot().is_err() {
            self.replace_damaged_snapshot().await.map_err(io::Error::other)?;
        }
        self.open_snapshot().map_err(io::Error::other)
    }
}

impl RaftSnapshotBuilder<TypeConfig> for StateStore {
    type SnapshotData = tokio::fs::File;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        // an error would stop Raft, and without a snapshot the log only grows longer
        let mut delay = BACKOFF.first;
        loop {
            match blocking(self, Self::build).await {
                Ok(snapshot) => return Ok(snapshot),
                Err(error) => {
                    tracing::warn!(%error, "cannot write a snapshot of the metadata; will retry")
                }
            }
            tokio::time::sleep(delay).await;
            delay = BACKOFF.after(delay);
        }
    }
}
