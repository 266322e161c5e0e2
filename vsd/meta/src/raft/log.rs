//! The Raft log, the vote and the purge mark, in `raft/`.
//!
//! Invariants:
//! - Votes and entries are written, and durable, in the order in which they came: there is one
//!   write-ahead log, and nothing is reported before a sync that began after it was written.
//! - An entry is durable here before the state applies it ([`super::unsynced`]).
//! - A failed sync is not repeated: from then on this log takes no writes (DSK-1).
//! - What is purged was applied, or replaced by a snapshot, and flushed in the state first.
//!
//! | key | value |
//! |---|---|
//! | `01` | vote |
//! | `02` | id of the last entry purged |
//! | `03` | id of the node whose log it is |
//! | `04` | the peers that are not verified yet ([`super::rollback`]) |
//! | `05` | an incarnation, and this node's standing in it ([`super::standing`]) |
//! | `10`, index u64 big-endian | entry |

use std::{
    collections::BTreeMap,
    fmt::Debug,
    io,
    ops::{Bound, RangeBounds},
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use openraft::{
    EntryPayload, LogState, OptionalSend, RaftLogReader,
    storage::{IOFlushed, RaftLogStorage},
};
use rocksdb::{DB, Direction, IteratorMode, ReadOptions, WriteBatch};
use serde::de::DeserializeOwned;
use tokio::sync::oneshot;
use vs_core::{codec, crc::Crc, id::NodeId};
use vsd_base::steps;
use vsd_core_state::meta::Command;

use super::{
    database::{self, OpenError},
    state::{NotInstalled, StateStore},
    syncer::{Syncer, Waiter},
    types::{LeaderId, LogEntry, LogId, Standing, TypeConfig, Vote},
};

const VOTE: &[u8] = &[0x01];
const PURGED: &[u8] = &[0x02];
const OWNER: &[u8] = &[0x03];
const UNVERIFIED_PEERS: &[u8] = &[0x04];
const STANDING: &[u8] = &[0x05];
const ENTRY: u8 = 0x10;
const AFTER_ENTRIES: &[u8] = &[ENTRY + 1];

/// Most bytes of entries sent to a follower at once, unless one entry alone is longer: on a slow
/// link heartbeats wait behind them.
const REPLICATION_BYTES_MAX: usize = 256 << 10;

/// The log store. Clones share one database.
#[derive(Clone)]
pub(crate) struct RaftLog(Arc<Shared>);

struct Shared {
    db: Arc<DB>,
    path: PathBuf,
    state: StateStore,
    syncer: Syncer,
    /// Bytes of entries written since the process started.
    written: AtomicU64,
}

/// Why the log could not be read or written.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LogError {
    #[error(transparent)]
    Database(#[from] rocksdb::Error),
    #[error("entry {0} cannot be read: {1}")]
    Entry(u64, codec::DecodeError),
    #[error("{0}")]
    Mark(codec::DecodeError),
    #[error("an earlier sync failed: the log is now read-only")]
    Poisoned,
    #[error("{0}")]
    Sync(io::Error),
    #[error("cannot flush the state: {0}")]
    State(rocksdb::Error),
    #[error(transparent)]
    Install(NotInstalled),
}

impl RaftLog {
    /// Opens the log and reads all of it: damage is found now rather than when a follower asks.
    pub(crate) fn open(path: &Path, state: StateStore) -> Result<Self, OpenError> {
        let db = Arc::new(database::open_log(path, |options| database::open(path, &options))?);
        let syncer = Syncer::start(db.clone()).map_err(OpenError::io(path))?;
        let written = AtomicU64::new(0);
        let log = Self(Arc::new(Shared { db, path: path.to_owned(), state, syncer, written }));
        verify_entries(&log.0.db).map_err(|why| OpenError::damaged(path, why))?;
        Ok(log)
    }

    #[cfg(test)]
    pub(crate) fn poison(&self) {
        self.0.syncer.poison();
    }

    #[cfg(test)]
    pub(crate) fn set_sync_hook(&self, hook: super::syncer::SyncHook) {
        self.0.syncer.set_hook(hook);
    }

    /// Records whose log this is. Refuses the log of another node, because this node's votes are
    /// missing from it.
    pub(crate) fn claim(&self, node: NodeId) -> Result<(), OpenError> {
        let Shared { db, path, .. } = &*self.0;
        match get::<NodeId>(db, OWNER).map_err(|error| OpenError::damaged(path, error))? {
            Some(owner) if owner == node => Ok(()),
            Some(owner) => Err(OpenError::Lost {
                path: path.clone(),
                why: format!("the log belongs to {owner}, but this node is {node}"),
            }),
            // durable with the next vote or entry
            None => {
                db.put(OWNER, codec::encode(&node)).map_err(|error| OpenError::damaged(path, error))
            }
        }
    }

    pub(crate) fn reader(&self) -> LogReader<'_> {
        LogReader(&self.0.db)
    }

    /// Returns the highest index that each unverified peer can have got from this log.
    pub(crate) fn unverified_peers(&self) -> Result<BTreeMap<NodeId, u64>, LogError> {
        Ok(get(&self.0.db, UNVERIFIED_PEERS)?.unwrap_or_default())
    }

    /// Stores the unverified peers. They are durable with the next vote or entry.
    pub(crate) fn set_unverified_peers(
        &self,
        peers: &BTreeMap<NodeId, u64>,
    ) -> Result<(), LogError> {
        let mut batch = WriteBatch::default();
        batch.put(UNVERIFIED_PEERS, codec::encode(peers));
        self.write(batch)
    }

    /// Returns this node's standing in an incarnation.
    pub(crate) fn standing(&self, incarnation: u64) -> Result<Standing, LogError> {
        standing(&self.0.db, incarnation)
    }

    /// Stores this node's standing. It is durable with the next vote or entry.
    pub(crate) fn set_standing(
        &self,
        incarnation: u64,
        standing: Standing,
    ) -> Result<(), LogError> {
        let mut batch = WriteBatch::default();
        batch.put(STANDING, codec::encode(&(incarnation, standing)));
        self.write(batch)
    }

    /// The last vote that was written. Raft's metrics may still show an earlier one.
    pub(crate) fn vote(&self) -> Result<Option<Vote>, LogError> {
        get(&self.0.db, VOTE)
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0.path
    }

    /// Bytes of entries written since the process started.
    pub(crate) fn written_bytes(&self) -> u64 {
        self.0.written.load(Ordering::Relaxed)
    }

    /// Rewrites the log's files without the purged entries. This blocks.
    pub(crate) fn rewrite(&self) -> io::Result<()> {
        database::rewrite(&self.0.db)
    }

    /// The id of the last entry that was purged.
    pub(crate) fn purged(&self) -> Result<Option<LogId>, LogError> {
        get(&self.0.db, PURGED)
    }

    /// The last entry, or when there is none the last one purged.
    pub(crate) fn last(&self) -> Result<Option<LogId>, LogError> {
        last(&self.0.db)
    }

    /// The entries of a range, as many as fit into `bytes_max` but at least one.
    fn entries(
        &self,
        range: impl RangeBounds<u64>,
        bytes_max: usize,
    ) -> Result<Vec<LogEntry>, LogError> {
        let from = match range.start_bound() {
            Bound::Included(&from) => from,
            Bound::Excluded(&before) => before.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let start = key(from);
        let mode = IteratorMode::From(&start, Direction::Forward);

        let mut entries = Vec::new();
        let mut total = 0;
        for item in self.0.db.iterator_opt(mode, entries_only()) {
            let (key, bytes) = item?;
            let entry = decode_entry(&key, &bytes)?;
            total += bytes.len();
            if !range.contains(&entry.log_id.index) || (total > bytes_max && !entries.is_empty()) {
                break;
            }
            entries.push(entry);
        }
        Ok(entries)
    }

    /// Writes, so that it can be read but is not durable before the next sync.
    fn write(&self, batch: WriteBatch) -> Result<(), LogError> {
        if self.0.syncer.is_poisoned() {
            return Err(LogError::Poisoned);
        }
        self.0.db.write(batch).inspect_err(|_| self.0.syncer.poison())?;
        Ok(())
    }

    async fn write_synced(&self, batch: WriteBatch) -> Result<(), LogError> {
        self.write(batch)?;
        let (done, synced) = oneshot::channel();
        self.0.syncer.enqueue(Waiter::Task(done));
        synced.await.map_err(|_| LogError::Poisoned)?.map_err(LogError::Sync)
    }
}

/// The log of a stopped node.
#[derive(Debug)]
pub struct OfflineLog {
    db: DB,
    pub(crate) entries: u64,
    pub(crate) purged: Option<LogId>,
    pub(crate) last: Option<LogId>,
    pub(crate) vote: Vote,
}

impl OfflineLog {
    /// Reads all of a log and changes nothing.
    pub(crate) fn read(path: &Path) -> Result<Self, OpenError> {
        let damaged = |error: LogError| OpenError::damaged(path, error);
        let db = database::open_log(path, |options| database::open_read_only(path, options))?;
        let entries = verify_entries(&db).map_err(|why| OpenError::damaged(path, why))?;
        let purged = get(&db, PURGED).map_err(damaged)?;
        let last = last(&db).map_err(damaged)?;
        let vote = get(&db, VOTE).map_err(damaged)?.unwrap_or(Vote::new(0, 0));
        Ok(Self { db, entries, purged, last, vote })
    }

    /// The entries after this one, in order.
    pub(crate) fn after(
        &self,
        id: Option<LogId>,
    ) -> impl Iterator<Item = Result<LogEntry, LogError>> + '_ {
        self.reader().forwards_from(id.map_or(0, |id| id.index.saturating_add(1)))
    }

    /// The entries, the last one first.
    pub(crate) fn backwards(&self) -> impl Iterator<Item = Result<LogEntry, LogError>> + '_ {
        self.reader().backwards_from(u64::MAX)
    }

    pub(crate) fn reader(&self) -> LogReader<'_> {
        LogReader(&self.db)
    }

    pub(crate) fn standing(&self, incarnation: u64) -> Result<Standing, LogError> {
        standing(&self.db, incarnation)
    }

    /// Returns the node whose log this is, if that is recorded.
    pub(crate) fn owner(&self) -> Option<NodeId> {
        get(&self.db, OWNER).ok().flatten()
    }
}

/// Reads the entries of a running or a stopped node.
#[derive(Clone, Copy)]
pub(crate) struct LogReader<'a>(&'a DB);

impl<'a> LogReader<'a> {
    pub(crate) fn forwards_from(
        self,
        index: u64,
    ) -> impl Iterator<Item = Result<LogEntry, LogError>> + 'a {
        self.iterate(index, Direction::Forward)
    }

    pub(crate) fn backwards_from(
        self,
        index: u64,
    ) -> impl Iterator<Item = Result<LogEntry, LogError>> + 'a {
        self.iterate(index, Direction::Reverse)
    }

    fn iterate(
        self,
        from: u64,
        direction: Direction,
    ) -> impl Iterator<Item = Result<LogEntry, LogError>> + 'a {
        let items = self.0.iterator_opt(IteratorMode::From(&key(from), direction), entries_only());
        items.map(|item| {
            let (key, bytes) = item?;
            decode_entry(&key, &bytes)
        })
    }
}

/// Writes a vote into the log of a stopped node, which is created if it does not exist.
pub(crate) fn write_vote(path: &Path, vote: Vote) -> Result<(), OpenError> {
    let db = database::open_log(path, |options| database::open(path, &options))?;
    let written = db.put(VOTE, codec::encode(&vote)).and_then(|()| db.flush_wal(true));
    written.map_err(|error| OpenError::damaged(path, error))
}

/// Reads every entry and refuses a gap. Returns how many there are.
fn verify_entries(db: &DB) -> Result<u64, String> {
    get::<Vote>(db, VOTE).map_err(|error| error.to_string())?;
    let purged: Option<LogId> = get(db, PURGED).map_err(|error| error.to_string())?;
    let first = purged.map_or(0, |id| id.index + 1);

    let items = db.iterator_opt(IteratorMode::From(&key(0), Direction::Forward), entries_only());
    let mut count = 0;
    for (expected, item) in (first..).zip(items) {
        let (_, bytes) = item.map_err(|error| error.to_string())?;
        let entry: LogEntry =
            codec::decode(&bytes).map_err(|why| format!("entry {expected}: {why}"))?;
        if entry.log_id.index != expected {
            return Err(format!("entry {expected} is missing, {} follows", entry.log_id.index));
        }
        count += 1;
    }
    Ok(count)
}

/// The last entry, or when there is none the last one purged.
fn last(db: &DB) -> Result<Option<LogId>, LogError> {
    let last = db
        .iterator_opt(IteratorMode::From(AFTER_ENTRIES, Direction::Reverse), entries_only())
        .next();
    match last.transpose()? {
        Some((key, bytes)) => Ok(Some(decode_entry(&key, &bytes)?.log_id)),
        None => get(db, PURGED),
    }
}

/// A recovery begins a new incarnation, in which an earlier standing does not count.
fn standing(db: &DB, incarnation: u64) -> Result<Standing, LogError> {
    match get::<(u64, Standing)>(db, STANDING)? {
        Some((stored_in, standing)) if stored_in == incarnation => Ok(standing),
        _ => Ok(Standing::Member),
    }
}

fn get<T: DeserializeOwned>(db: &DB, key: &[u8]) -> Result<Option<T>, LogError> {
    let bytes = db.get(key)?;
    bytes.map(|bytes| codec::decode(&bytes)).transpose().map_err(LogError::Mark)
}

fn key(index: u64) -> Vec<u8> {
    let mut key = vec![ENTRY];
    key.extend_from_slice(&index.to_be_bytes());
    key
}

fn entries_only() -> ReadOptions {
    let mut options = ReadOptions::default();
    options.set_iterate_lower_bound(vec![ENTRY]);
    options.set_iterate_upper_bound(AFTER_ENTRIES);
    options
}

fn decode_entry(key: &[u8], bytes: &[u8]) -> Result<LogEntry, LogError> {
    let index = key[1..].try_into().map(u64::from_be_bytes).unwrap_or_default();
    codec::decode(bytes).map_err(|why| LogError::Entry(index, why))
}

impl RaftLogReader<TypeConfig> for RaftLog {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> io::Result<Vec<LogEntry>> {
        self.entries(range, usize::MAX).map_err(io::Error::other)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        self.vote().map_err(io::Error::other)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<LogEntry>> {
        self.entries(start..end, REPLICATION_BYTES_MAX).map_err(io::Error::other)
    }
}

/// Records a step for `vsctl lab consensus`, for each command that the entry holds.
fn record_append(index: u64, command: &Command) {
    match command {
        Command::Batch { entries } => {
            entries.iter().for_each(|entry| record_append(index, &entry.command))
        }
        Command::Library(command) => steps::record_entry("append", index, command),
        command => steps::record_entry("append", index, command),
    }
}

impl RaftLogStorage<TypeConfig> for RaftLog {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let last_purged_log_id = self.purged().map_err(io::Error::other)?;
        let last_log_id = self.last().map_err(io::Error::other)?;
        Ok(LogState { last_purged_log_id, last_log_id })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let mut batch = WriteBatch::default();
        batch.put(VOTE, codec::encode(vote));
        let saved = self.write_synced(batch).await;
        saved.map_err(io::Error::other)
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = LogEntry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut batch = WriteBatch::default();
        let mut first_index = u64::MAX;
        for entry in entries {
            let bytes = codec::encode(&entry);
            let LeaderId { term, node_id: leader } = entry.log_id.leader_id;
            let index = entry.log_id.index;
            tracing::trace!(
                target: "vsd::raft_trace",
                term,
                leader,
                index,
                crc = Crc::of(&bytes).0,
                "append"
            );
            match &entry.payload {
                EntryPayload::Normal(normal) => record_append(index, &normal.command),
                EntryPayload::Membership(members) => {
                    let prepared = self.0.state.prepare_for_voters(&members.voter_ids().collect());
                    prepared.map_err(|error| io::Error::other(LogError::State(error)))?;
                }
                EntryPayload::Blank => {}
            }
            batch.put(key(index), bytes);
            first_index = first_index.min(index);
        }

        let batch_bytes = u64::try_from(batch.size_in_bytes()).unwrap_or(u64::MAX);
        self.0.written.fetch_add(batch_bytes, Ordering::Relaxed);

        // openraft applies these entries only after this call has returned.
        self.write(batch).map_err(io::Error::other)?;
        let unsynced = self.0.state.unsynced_appends().clone();
        unsynced.begin(first_index);
        self.0.syncer.enqueue(Waiter::Append(callback, unsynced));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let from = last.map_or(0, |id| id.index + 1);
        tracing::trace!(target: "vsd::raft_trace", from, "truncate");

        let mut batch = WriteBatch::default();
        batch.delete_range(key(from).as_slice(), AFTER_ENTRIES);
        self.write_synced(batch).await.map_err(io::Error::other)
    }

    /// openraft asks for this as soon as an install has begun. Were the log purged before the
    /// install is durable, a crash between the two would leave a node with neither.
    async fn purge(&mut self, log_id: LogId) -> io::Result<()> {
        let state = self.0.state.clone();
        state
            .wait_until_installed(log_id.index)
            .await
            .map_err(|error| io::Error::other(LogError::Install(error)))?;
        let flushed = tokio::task::spawn_blocking(move || state.flush_up_to(log_id.index)).await;
        flushed
            .map_err(io::Error::other)?
            .map_err(|error| io::Error::other(LogError::State(error)))?;

        let LeaderId { term, node_id: leader } = log_id.leader_id;
        tracing::trace!(target: "vsd::raft_trace", term, leader, index = log_id.index, "purge");
        let mut batch = WriteBatch::default();
        batch.put(PURGED, codec::encode(&log_id));
        batch.delete_range(key(0).as_slice(), key(log_id.index.saturating_add(1)).as_slice());
        // a purge that a crash undoes is done again
        self.write(batch).map_err(io::Error::other)
    }
}
