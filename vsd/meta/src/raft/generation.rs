//! One generation of the state: the database that the state machine's records are in.
//!
//! Invariants:
//! - What an entry changes, the id of that entry and the membership are one batch: the state is
//!   always that after some entry.
//! - Batches are not synced one by one. What a crash of the machine takes is applied again from the
//!   log, and the log is purged only behind a flush.
//! - A reader holds a snapshot of one generation: later entries and later generations do not show
//!   in it.
//!
//! | key | value |
//! |---|---|
//! | `00 01` | id of the last entry applied |
//! | `00 02` | last membership |
//! | `00 03` | the chain: SHA-256 over the previous chain, an entry's index and what it changed |
//! | `00 04` | wall time that the last entry names, u64 big-endian |
//! | `00 05` | the [`landmarks`] of the last terms |

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    fs::{self, File},
    io::{self, Write},
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, RwLock,
        atomic::{AtomicBool, Ordering},
    },
};

use openraft::EntryPayload;
use rocksdb::{DB, Direction, IteratorMode, ReadOptions, WriteBatch, WriteOptions};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use vs_core::{
    codec,
    hash::Hasher,
    id::AssetId,
    sync::{lock, write_lock},
    version::PREVIOUS_VERSION,
};
use vsd_base::opaque_debug;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::meta::{
    AssetChanges, KvPair, KvStore, TableError, Txn, View, apply::apply, table::Response,
};

use super::{
    database::{self, OpenError, sync_dir},
    landmarks::{self, Landmark},
    read_cache::{LatestCache, ReadCache},
    snapshots::SnapshotError,
    types::{LogEntry, LogId, Membership, SnapshotMeta, wall_ms},
};

pub(super) const APPLIED: &[u8] = &[0x00, 0x01];
pub(super) const MEMBERSHIP: &[u8] = &[0x00, 0x02];
const CHAIN: &[u8] = &[0x00, 0x03];
pub(super) const LAST_WALL_MS: &[u8] = &[0x00, 0x04];
/// A node has only the landmarks since its upgrade, so replicas may differ in this key.
pub(crate) const LANDMARKS: &[u8] = &[0x00, 0x05];
const POINTER: &str = "CURRENT";
/// Where the state is copied to before it is packed into a snapshot.
pub(crate) const CHECKPOINT: &str = "checkpoint";

/// Entries applied in one batch: bounds the memory that a restart takes.
pub(crate) const BATCH_ENTRIES: usize = 256;

/// After this many changed keys the catalog is built anew.
const CHANGED_KEYS_MAX: usize = 200_000;

/// The chain is remembered for this many entries, so that it can be compared with that of a node which lags.
const RECENT_CHAINS_MAX: usize = 1_024;

/// Names the current generation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Pointer {
    pub(crate) generation: u64,
    /// The last entry of the snapshot that it was installed from; none for the first one.
    pub(crate) snapshot: Option<LogId>,
}

/// One database of the state.
pub struct Generation {
    // declared first, so that it is closed before its folder is removed
    pub(super) db: DB,
    pub(super) folder: GenerationDir,
    /// Keys that were written since the catalog was updated; none while it has to be built anew.
    changed: RwLock<Option<BTreeSet<Vec<u8>>>>,
    asset_changes: Mutex<AssetChanges>,
    read_cache: Mutex<LatestCache>,
    /// The value of [`LANDMARKS`].
    landmarks: Mutex<Vec<Landmark>>,
    /// The index of each of the last entries, and the chain after it.
    recent_chains: Mutex<VecDeque<(u64, [u8; 32])>>,
}

opaque_debug!(Generation);

/// Removes the folder of a replaced generation when its last reader is done.
#[derive(Debug)]
pub(super) struct GenerationDir {
    path: PathBuf,
    pub(super) retired: AtomicBool,
}

impl Drop for GenerationDir {
    fn drop(&mut self) {
        if self.retired.load(Ordering::SeqCst) {
            // the next start removes what is left
            let _ = fs::remove_dir_all(&self.path);
        }
    }
}

/// Why the state could not be read or changed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StateError {
    #[error(transparent)]
    Database(#[from] rocksdb::Error),
    #[error(transparent)]
    Tables(#[from] TableError),
    #[error("the mark at {0:02x?} is damaged: {1}")]
    Mark(&'static [u8], codec::DecodeError),
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    #[error("{0}")]
    Open(String),
    #[error("the snapshot ends at {held:?}, expected {named:?}")]
    OtherSnapshot { held: Option<LogId>, named: Option<LogId> },
}

/// The chain after an entry: equal on two replicas only if everything that any entry changed was
/// equal.
fn extend_chain(
    chain: [u8; 32],
    index: u64,
    writes: &BTreeMap<Vec<u8>, Option<Vec<u8>>>,
) -> [u8; 32] {
    let mut hasher = Hasher::default();
    hasher.update(&chain);
    hasher.update(&index.to_le_bytes());
    for (key, value) in writes {
        hasher.update(&codec::encode(&(
            serde_bytes::Bytes::new(key),
            value.as_deref().map(serde_bytes::Bytes::new),
        )));
    }
    hasher.finish().0
}

/// Logs an entry for the tests that check Raft's guarantees.
pub(super) fn trace(what: &'static str, id: LogId, chain: &[u8; 32]) {
    if tracing::enabled!(target: "vsd::raft_trace", tracing::Level::TRACE) {
        let chain = base16ct::lower::encode_string(chain);
        let term = id.leader_id.term;
        let leader = id.leader_id.node_id;
        tracing::trace!(target: "vsd::raft_trace", term, leader, index = id.index, chain, "{what}");
    }
}

/// The last entry in a checkpoint, as metadata for its snapshot.
pub(crate) fn read_snapshot_meta(checkpoint: &Path) -> Result<SnapshotMeta, StateError> {
    snapshot_meta_of(&DB::open_for_read_only(&database::options(), checkpoint, false)?)
}

pub(super) fn snapshot_meta_of(db: &DB) -> Result<SnapshotMeta, StateError> {
    let last_log_id: Option<LogId> = read_key(db, APPLIED)?;
    let last_membership = read_key(db, MEMBERSHIP)?.unwrap_or_default();
    Ok(SnapshotMeta { last_log_id, last_membership })
}

fn read_key<T: DeserializeOwned>(db: &DB, key: &'static [u8]) -> Result<Option<T>, StateError> {
    let bytes = db.get(key)?;
    bytes.map(|bytes| codec::decode(&bytes)).transpose().map_err(|why| StateError::Mark(key, why))
}

/// How applied entries survive a power cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Durability {
    /// They are on the disk before anybody reads them.
    Synced,
    /// They are applied again from the log.
    Replayed,
}

impl Generation {
    /// Opens the database in this folder, or creates it.
    pub(crate) fn open(path: PathBuf) -> Result<Self, OpenError> {
        let db = database::open(&path, &database::state_options())?;
        // Damage to this key is found and reported when the state is checked against the log.
        let applied = read_key::<LogId>(&db, APPLIED).ok().flatten();
        let landmarks = read_key(&db, LANDMARKS).map_err(|why| OpenError::damaged(&path, why))?;
        Ok(Self {
            db,
            landmarks: Mutex::new(landmarks.unwrap_or_default()),
            folder: GenerationDir { path, retired: false.into() },
            changed: RwLock::default(),
            read_cache: Mutex::default(),
            recent_chains: Mutex::default(),
            asset_changes: AssetChanges::new(applied.map_or(0, |id| id.index)).into(),
        })
    }

    /// Copies it, as it is now, to a folder on the same file system, and replaces an earlier copy.
    pub(crate) fn copy_to(&self, folder: &Path) -> Result<(), StateError> {
        remove_dir_if_exists(folder)?;
        Ok(rocksdb::checkpoint::Checkpoint::new(&self.db)?.create_checkpoint(folder)?)
    }

    /// Applies entries in order as one batch, without a sync; returns the response to each.
    pub(crate) fn apply(&self, entries: &[LogEntry]) -> Result<Vec<Response>, StateError> {
        self.apply_with(entries, Durability::Replayed)
    }

    /// Like [`Self::apply`], with a choice of how the result survives a power cut.
    pub(crate) fn apply_with(
        &self,
        entries: &[LogEntry],
        durability: Durability,
    ) -> Result<Vec<Response>, StateError> {
        let tables = CachedTables { tables: DbTables(&self.db), cache: Arc::default() };
        let mut txn = Txn::new(&tables);
        let mut answers = Vec::with_capacity(entries.len());
        let mut membership = None;
        let mut chain = self.chain()?;
        let mut chains = Vec::with_capacity(entries.len());

        for entry in entries {
            answers.push(match &entry.payload {
                EntryPayload::Normal(command) => {
                    let mut over = Txn::new(&txn);
                    let answer = apply(&mut over, entry.log_id.index, command)?;
                    let writes = over.into_writes();

                    // Builds of different command versions may have encoded the same change
                    // differently, so an upgrade restarts the chain.
                    if command.command.is_upgrade() && matches!(answer, Response::Done) {
                        chain = [0; 32];
                    }
                    chain = extend_chain(chain, entry.log_id.index, &writes);
                    txn.merge_writes(writes);
                    answer
                }
                EntryPayload::Membership(changed) => {
                    membership = Some(Membership::new(Some(entry.log_id), changed.clone()));
                    Response::Done
                }
                EntryPayload::Blank => Response::Done,
            });
            trace("apply", entry.log_id, &chain);
            chains.push((entry.log_id.index, chain));
        }

        if let Some(last) = entries.last() {
            let may_go_back = View::new(&txn).upgrade()?.version == PREVIOUS_VERSION;
            let mut writes = txn.into_writes();
            if let Some(wall_ms) = entries.iter().rev().find_map(wall_ms) {
                writes.insert(LAST_WALL_MS.to_vec(), Some(wall_ms.to_be_bytes().to_vec()));
            }
            // After a downgrade, the previous release would take this key for a difference between the replicas.
            let mut landmarks = lock(&self.landmarks);
            let keeps_landmarks = !may_go_back || !landmarks.is_empty();
            if keeps_landmarks
                && landmarks::extend(
                    &mut landmarks,
                    self.applied()?,
                    entries.iter().map(Into::into),
                )
            {
                writes.insert(LANDMARKS.to_vec(), Some(codec::encode(&*landmarks)));
            }
            drop(landmarks);

            self.write(writes, membership.as_ref(), last.log_id, chain, durability)?;
        }

        let mut recent = lock(&self.recent_chains);
        recent.extend(chains);
        let excess = recent.len().saturating_sub(RECENT_CHAINS_MAX);
        recent.drain(..excess);
        Ok(answers)
    }

    pub(crate) fn landmarks(&self) -> Vec<Landmark> {
        lock(&self.landmarks).clone()
    }

    /// The chain after the entry at this index, if that entry was applied lately.
    pub(crate) fn chain_at(&self, index: u64) -> Option<[u8; 32]> {
        let recent = lock(&self.recent_chains);
        recent.iter().rev().find(|(at, _)| *at == index).map(|(_, chain)| *chain)
    }

    /// Makes a change outside the log durable. `change` names the entry id and the membership that
    /// the new state has.
    pub(crate) fn change<T>(
        &self,
        change: impl FnOnce(&mut Txn<'_>) -> Result<(LogId, Membership, T), TableError>,
    ) -> Result<T, StateError> {
        let tables = DbTables(&self.db);
        let mut txn = Txn::new(&tables);
        let (at, members, changed) = change(&mut txn)?;

        let mut writes = txn.into_writes();
        let chain = extend_chain(self.chain()?, at.index, &writes);

        // The ids of the new history need not continue those of the old one.
        writes.insert(LANDMARKS.to_vec(), None);
        lock(&self.landmarks).clear();

        self.write(writes, Some(&members), at, chain, Durability::Replayed)?;
        self.flush()?;
        Ok(changed)
    }

    /// Writes the changes, the id of their last entry and the chain as one atomic batch.
    fn write(
        &self,
        writes: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
        members: Option<&Membership>,
        applied: LogId,
        chain: [u8; 32],
        durability: Durability,
    ) -> Result<(), StateError> {
        let mut batch = WriteBatch::default();
        for (key, value) in &writes {
            match value {
                Some(value) => batch.put(key, value),
                None => batch.delete(key),
            }
        }
        if let Some(members) = members {
            batch.put(MEMBERSHIP, codec::encode(members));
        }
        batch.put(APPLIED, codec::encode(&applied));
        batch.put(CHAIN, chain);

        // This comes first, so that no reader has a state whose changes are not listed.
        lock(&self.asset_changes).record(applied.index, writes.keys());

        // RocksDB shows a synced write to readers only after its sync.
        let mut options = WriteOptions::default();
        options.set_sync(durability == Durability::Synced);

        // under the lock, so that a state and its changed keys are of the same moment
        let mut changed = write_lock(&self.changed);
        self.db.write_opt(batch, &options)?;
        if let Some(keys) = &mut *changed {
            keys.extend(writes.into_keys().filter(|key| Catalog::depends_on(key)));
        }
        changed.take_if(|keys| keys.len() > CHANGED_KEYS_MAX);
        Ok(())
    }

    /// The state, and the keys of the catalog that have changed since the last call, if they are
    /// known.
    pub(crate) fn read_changes(self: &Arc<Self>) -> (StateRead, Option<BTreeSet<Vec<u8>>>) {
        let mut changed = write_lock(&self.changed);
        (StateRead::new(self.clone()), changed.replace(BTreeSet::new()))
    }

    /// Returns the state if no key of the catalog has changed since [`Self::read_changes`]. While a write is under way it
    /// returns `None` instead of waiting for the disk.
    pub(crate) fn read_if_unchanged(self: &Arc<Self>) -> Option<StateRead> {
        let changed = self.changed.try_read().ok()?;
        changed.as_ref()?.is_empty().then(|| StateRead::new(self.clone()))
    }

    /// Disk space that a snapshot takes: its files once, and what is still in memory twice.
    pub(super) fn snapshot_bytes_needed(&self) -> u64 {
        let bytes = |name: &str| self.db.property_int_value(name).ok().flatten().unwrap_or(0);
        bytes("rocksdb.live-sst-files-size") + 2 * bytes("rocksdb.cur-size-all-mem-tables")
    }

    /// The number of the database's last write.
    pub(crate) fn sequence(&self) -> u64 {
        self.db.latest_sequence_number()
    }

    /// Whether a [`StateRead`] from before this write is still open.
    pub(crate) fn has_reader_before(&self, sequence: u64) -> Result<bool, rocksdb::Error> {
        let oldest = self.db.property_int_value("rocksdb.oldest-snapshot-sequence")?.unwrap_or(0);
        Ok((1..sequence).contains(&oldest))
    }

    /// Rewrites the files without deleted and replaced records. This blocks.
    pub(crate) fn rewrite(&self) -> io::Result<()> {
        database::rewrite(&self.db)
    }

    /// Makes everything applied so far durable.
    pub(crate) fn flush(&self) -> Result<(), rocksdb::Error> {
        self.db.flush()
    }

    /// The current records. Unlike a [`StateRead`], they change as entries are applied.
    pub(crate) fn tables(&self) -> impl KvStore + '_ {
        DbTables(&self.db)
    }

    /// The id of the last entry applied.
    pub(crate) fn applied(&self) -> Result<Option<LogId>, StateError> {
        read_key(&self.db, APPLIED)
    }

    pub(super) fn chain(&self) -> Result<[u8; 32], rocksdb::Error> {
        let bytes = self.db.get(CHAIN)?;
        // entries that an earlier release applied are not in it
        Ok(bytes.and_then(|bytes| bytes.try_into().ok()).unwrap_or_default())
    }

    #[cfg(test)]
    pub(crate) fn spoil_chain(&self) {
        self.db.put(CHAIN, [0xff; 32]).expect("the database is writable");
    }

    pub(super) fn membership(&self) -> Result<Membership, StateError> {
        Ok(read_key(&self.db, MEMBERSHIP)?.unwrap_or_default())
    }
}

/// The folder of a generation's database.
pub(crate) fn generation_folder(root: &Path, generation: u64) -> PathBuf {
    root.join(format!("g{generation}"))
}

/// Opens the database of a generation, or creates it.
pub(crate) fn open_generation(root: &Path, generation: u64) -> Result<Generation, OpenError> {
    Generation::open(generation_folder(root, generation))
}

/// The state of a stopped node, open for reading only.
pub struct OfflineState {
    db: DB,
    pub(crate) applied: Option<LogId>,
    pub(crate) members: Membership,
    /// The last entry of the snapshot that it was installed from.
    pub(crate) installed: Option<LogId>,
}

opaque_debug!(OfflineState);

impl OfflineState {
    /// Opens the current generation. Returns `None` if there never was a state.
    pub(crate) fn open(root: &Path) -> Result<Option<Self>, OpenError> {
        let Some(pointer) = read_pointer(root)? else { return Ok(None) };
        let path = generation_folder(root, pointer.generation);

        let damaged = |why: StateError| OpenError::damaged(&path, why);
        let db = database::open_read_only(&path, database::state_options())?;

        let applied = read_key(&db, APPLIED).map_err(damaged)?;
        let members = read_key(&db, MEMBERSHIP).map_err(damaged)?.unwrap_or_default();
        Ok(Some(Self { db, applied, members, installed: pointer.snapshot }))
    }

    /// Opens the current generation, and reads every block of it. Damage would otherwise stop the node at some later moment.
    pub(crate) fn open_verified(root: &Path) -> Result<Option<Self>, OpenError> {
        let Some(state) = Self::open(root)? else { return Ok(None) };
        database::read_every_block(&state.db).map_err(|error| OpenError::damaged(root, error))?;
        Ok(Some(state))
    }

    pub(crate) fn tables(&self) -> impl KvStore + '_ {
        DbTables(&self.db)
    }
}

/// Where the damaged database is kept until the next one is damaged, or until the next round of erasure.
pub(super) const DAMAGED: &str = "damaged";

/// Reads which generation is current. Returns `None` if there is no pointer file.
pub(crate) fn read_pointer(root: &Path) -> Result<Option<Pointer>, OpenError> {
    let path = root.join(POINTER);
    match fs::read(&path) {
        Ok(bytes) => codec::decode(&bytes).map(Some).map_err(|why| OpenError::damaged(&path, why)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(OpenError::io(root)(error)),
    }
}

/// Removes leftovers of an interrupted install or snapshot.
pub(super) fn remove_others(root: &Path, generation: u64) -> io::Result<()> {
    let current = generation_folder(root, generation);
    for entry in fs::read_dir(root)? {
        let path = entry?.path();
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        let is_generation =
            name.strip_prefix('g').is_some_and(|number| number.parse::<u64>().is_ok());
        if (is_generation && path != current) || name == CHECKPOINT {
            fs::remove_dir_all(&path)?;
        }
    }
    Ok(())
}

pub(crate) fn remove_dir_if_exists(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Replaces the pointer file atomically and durably.
pub(crate) fn write_pointer(root: &Path, pointer: &Pointer) -> io::Result<()> {
    let new = root.join("CURRENT.new");
    let mut file = File::create(&new)?;
    file.write_all(&codec::encode(pointer))?;
    file.sync_all()?;
    fs::rename(&new, root.join(POINTER))?;
    sync_dir(root)
}

/// The database as the state machine writes to it.
struct DbTables<'a>(&'a DB);

impl KvStore for DbTables<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        self.0.get(key).map_err(unread)
    }

    fn scan(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, TableError> {
        scan(
            |options| self.0.iterator_opt(IteratorMode::From(from, Direction::Forward), options),
            to,
            limit,
        )
    }
}

/// Tables that do not change while they are read.
struct CachedTables<T> {
    tables: T,
    cache: Arc<ReadCache>,
}

impl<T: KvStore> KvStore for CachedTables<T> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        self.cache.get_or_read(key, || self.tables.get(key))
    }

    fn scan(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, TableError> {
        self.tables.scan(from, to, limit)
    }
}

/// The database as it was at one moment.
struct SnapshotTables<'a>(rocksdb::Snapshot<'a>);

impl KvStore for SnapshotTables<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        self.0.get(key).map_err(unread)
    }

    fn scan(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, TableError> {
        scan(
            |options| self.0.iterator_opt(IteratorMode::From(from, Direction::Forward), options),
            to,
            limit,
        )
    }
}

fn scan<I>(
    iterator: impl FnOnce(ReadOptions) -> I,
    to: &[u8],
    limit: usize,
) -> Result<Vec<KvPair>, TableError>
where
    I: Iterator<Item = Result<(Box<[u8]>, Box<[u8]>), rocksdb::Error>>,
{
    let mut options = ReadOptions::default();
    options.set_iterate_upper_bound(to);
    let pairs = iterator(options).take(limit);
    pairs.map(|pair| pair.map(|(key, value)| (key.into(), value.into())).map_err(unread)).collect()
}

fn unread(error: rocksdb::Error) -> TableError {
    TableError::Read(error.to_string())
}

type CachedSnapshot<'a> = CachedTables<SnapshotTables<'a>>;

self_cell::self_cell!(
    struct PinnedState {
        owner: Arc<Generation>,
        #[covariant]
        dependent: CachedSnapshot,
    }
);

/// The state at one moment; later changes do not show in it.
pub struct StateRead(PinnedState);

impl StateRead {
    pub fn new(generation: Arc<Generation>) -> Self {
        Self(PinnedState::new(generation, |generation| {
            let snapshot = generation.db.snapshot();
            let cache = lock(&generation.read_cache).of_snapshot(snapshot.sequence_number());
            CachedTables { tables: SnapshotTables(snapshot), cache }
        }))
    }

    pub fn view(&self) -> View<'_> {
        View::new(self.tables())
    }

    pub fn tables(&self) -> &dyn KvStore {
        self.0.borrow_dependent()
    }

    /// The index of the last entry applied in it.
    pub fn applied(&self) -> Result<u64, TableError> {
        let kept = self.tables().get(APPLIED)?;
        let id = kept.map(|bytes| codec::decode::<Option<LogId>>(&bytes)).transpose();
        let id = id.map_err(|why| TableError::Damaged { key: "applied".to_owned(), why })?;
        Ok(id.flatten().map_or(0, |id| id.index))
    }

    /// The assets that the entries after this index have changed, if that is still known.
    pub(crate) fn assets_changed_after(
        &self,
        index: u64,
    ) -> Result<Option<BTreeSet<AssetId>>, TableError> {
        let changes = lock(&self.0.borrow_owner().asset_changes).after(index);
        changes.map(|changes| changes.assets(self.view())).transpose()
    }

    /// The chain over what every entry changed.
    pub fn chain(&self) -> Result<[u8; 32], TableError> {
        Ok(self.tables().get(CHAIN)?.and_then(|bytes| bytes.try_into().ok()).unwrap_or_default())
    }
}

impl std::fmt::Debug for StateRead {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StateRead").finish_non_exhaustive()
    }
}
