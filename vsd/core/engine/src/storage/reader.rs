//! Read access to a chunk directory, in parallel to its single writer.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    io,
    ops::{Bound, RangeInclusive},
    sync::{
        Arc, Mutex, MutexGuard, OnceLock, RwLock, RwLockReadGuard, RwLockWriteGuard,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use bytes::Bytes;
use vs_core::{
    crc::Crc,
    hash::Hash,
    id::AssetId,
    pool::BufferPool,
    sync::{lock, read_lock, write_lock},
};

use super::{
    chunk::{ChunkKey, ChunkTally},
    cipher::KeyRing,
    disk::{Disk, DiskSpace},
    files::{Superblock, SuperblockInfo, SuperblockSet},
    format::{RECORD_HEADER_BYTES, RECORDS_START, RecordHeader, Salt, file_name, record_bytes},
    index::{Index, IndexEntry, PackedLocation},
    op::ReadOnlyReason,
};

/// The most damaged chunks that are remembered. The next scrub finds further ones again.
const DAMAGED_MAX: usize = 100_000;

/// Whether a read may be served from the page cache.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ReadMode {
    Cached,
    Uncached,
}

/// What readers can see: the index, and the files that it points into.
#[derive(Debug, Default)]
pub(crate) struct EngineState<F> {
    pub index: Index,
    pub files: SuperblockSet<F>,
    /// Computed when they are first asked for after a change. A large disk has 20,000 files, and
    /// its statistics are read many times a second.
    file_totals: OnceLock<FileTotals>,
}

/// Sums over all superblocks, as [`Stats`] has them.
#[derive(Clone, Copy, Debug)]
struct FileTotals {
    superblocks: u64,
    superblocks_to_reencrypt: u64,
    file_bytes: u64,
    quarantined_bytes: u64,
    tombstones: u64,
}

impl FileTotals {
    fn of<F>(files: &SuperblockSet<F>, keys: &KeyRing) -> Self {
        let with_old_key =
            files.iter().filter(|held| !keys.is_current(held.superblock.key.as_ref()));
        Self {
            superblocks: files.iter().count() as u64,
            superblocks_to_reencrypt: with_old_key.count() as u64,
            file_bytes: files.sum(|stats| stats.file_bytes),
            quarantined_bytes: files.sum(|stats| stats.quarantined_bytes),
            tombstones: files.sum(|stats| stats.tombstones),
        }
    }
}

impl<F> EngineState<F> {
    /// Publishes a record of the current superblock to readers. Returns the one that it replaces.
    pub(crate) fn publish(&mut self, entry: IndexEntry) -> Option<IndexEntry> {
        let replaced = self.index.insert(entry);
        if let Some(old) = replaced {
            self.files.stats_at(old.location).remove_live(old.location);
        }
        self.files.stats_at(entry.location).add(&entry);
        if !entry.is_tombstone() {
            self.files.stats_at(entry.location).add_live(entry.location);
        }
        replaced
    }

    /// Where the chunk is stored, with the file to read it from.
    pub(super) fn place(&self, key: &ChunkKey) -> Option<(PackedLocation, Arc<Superblock<F>>)> {
        let place = self.index.get(key)?.location;
        let superblock =
            self.files.get(place.number()).expect("what is indexed lies in an open file");
        Some((place, Arc::clone(superblock)))
    }
}

/// Counters that start at zero when the engine is opened.
#[derive(Debug, Default)]
pub(crate) struct EngineCounters {
    pub written_bytes: AtomicU64,
    pub fsyncs: AtomicU64,
    pub deletes: AtomicU64,
    pub punched_bytes: AtomicU64,
    pub moved_bytes: AtomicU64,
    pub retired_superblocks: AtomicU64,
    corrupt_reads: AtomicU64,
}

/// Shared by the writer and all readers. The lock is held for lookups and changes, never during
/// I/O.
#[derive(Debug)]
pub(crate) struct EngineShared<D: Disk> {
    pub disk: D,
    state: RwLock<EngineState<D::File>>,
    /// Why the directory is read-only.
    read_only_reason: OnceLock<ReadOnlyReason>,
    pub counters: EngineCounters,
    pub reserve_bytes: AtomicU64,
    /// Chunks whose newest record is damaged.
    damaged: Mutex<BTreeSet<ChunkKey>>,
    /// Chunks with a failed delete. Its tombstone may be on disk anyway, so they are safe only when
    /// they are written again.
    suspect: Mutex<HashSet<ChunkKey>>,
    pub(crate) pool: Arc<BufferPool>,
    pub keys: KeyRing,
}

impl<D: Disk> EngineShared<D> {
    pub(crate) fn new(disk: D, keys: KeyRing) -> Self {
        let state = EngineState {
            index: Index::default(),
            files: SuperblockSet::default(),
            file_totals: OnceLock::new(),
        };
        Self {
            disk,
            state: RwLock::new(state),
            read_only_reason: OnceLock::new(),
            counters: EngineCounters::default(),
            reserve_bytes: AtomicU64::new(0),
            damaged: Mutex::default(),
            suspect: Mutex::default(),
            pool: Arc::default(),
            keys,
        }
    }

    /// Locks the state for reading. A poisoned lock is used anyway: every change is one insertion
    /// or one swap, so a panic elsewhere cannot leave the state inconsistent.
    pub(crate) fn state(&self) -> RwLockReadGuard<'_, EngineState<D::File>> {
        read_lock(&self.state)
    }

    pub(crate) fn state_mut(&self) -> RwLockWriteGuard<'_, EngineState<D::File>> {
        let mut state = write_lock(&self.state);
        state.file_totals.take();
        state
    }

    pub(crate) fn damaged(&self) -> MutexGuard<'_, BTreeSet<ChunkKey>> {
        lock(&self.damaged)
    }

    pub(crate) fn suspect_chunks(&self) -> MutexGuard<'_, HashSet<ChunkKey>> {
        lock(&self.suspect)
    }

    /// Lists the chunk as damaged, unless the list is full.
    pub(crate) fn mark_damaged(&self, key: ChunkKey) {
        let mut damaged = self.damaged();
        if damaged.len() < DAMAGED_MAX {
            damaged.insert(key);
        }
    }

    /// Counts a failed read and lists the chunk as damaged, unless it was deleted meanwhile.
    fn record_damaged_read(&self, key: ChunkKey) {
        self.counters.corrupt_reads.fetch_add(1, Relaxed);
        self.mark_damaged(key);

        // This check comes after the mark. In the other order, a delete between the two would leave
        // the mark behind.
        if self.state().index.get(&key).is_none() {
            self.damaged().remove(&key);
        }
    }

    /// Makes the file durable. A failure makes the directory read-only (DSK-1).
    pub(crate) fn sync(&self, file: &D::File) -> io::Result<()> {
        self.counters.fsyncs.fetch_add(1, Relaxed);
        let failed = |error: &io::Error| {
            self.set_read_only(ReadOnlyReason::FailedFsync(format!("fsync failed: {error}")))
        };
        self.disk.sync(file).inspect_err(failed)
    }

    /// Makes created and removed files durable. A failure makes the directory read-only (DSK-1).
    pub(crate) fn sync_dir(&self) -> io::Result<()> {
        self.counters.fsyncs.fetch_add(1, Relaxed);
        let why = |error: &io::Error| format!("fsync of the directory failed: {error}");
        self.disk
            .sync_dir()
            .inspect_err(|error| self.set_read_only(ReadOnlyReason::FailedFsync(why(error))))
    }

    /// Ends all writes. If they have ended already, the first reason is kept.
    pub(crate) fn set_read_only(&self, why: ReadOnlyReason) {
        self.read_only_reason.get_or_init(|| why);
    }

    pub(crate) fn read_only_reason(&self) -> Option<&ReadOnlyReason> {
        self.read_only_reason.get()
    }

    /// The checked payload of `key`. If the chunk is moved during the read, it is read from its new
    /// location.
    pub(crate) fn get(&self, key: &ChunkKey, mode: ReadMode) -> Result<Bytes, ChunkReadError> {
        let (mut place, mut superblock) =
            self.state().place(key).ok_or(ChunkReadError::NotFound)?;
        loop {
            let read = self.read(key, place, &superblock, mode);
            let error = match read {
                Ok((payload, _)) => return Ok(payload),
                Err(error) => error,
            };

            // No lock is held during the read, so the record may have been replaced and its blocks
            // freed. It is damaged only if the index still points to it.
            let current = self.state().place(key);
            match current {
                None => return Err(ChunkReadError::NotFound),
                Some((now, _)) if now == place => {
                    if error.is_copy_damaged() {
                        self.record_damaged_read(*key);
                    }
                    return Err(error);
                }
                Some(moved) => (place, superblock) = moved,
            }
        }
    }

    /// The checked plain payload of a record, and its CRC unless it was encrypted. Header and
    /// payload are read at once.
    pub(crate) fn read(
        &self,
        key: &ChunkKey,
        place: PackedLocation,
        superblock: &Superblock<D::File>,
        mode: ReadMode,
    ) -> Result<(Bytes, Option<Crc>), ChunkReadError> {
        let corrupt =
            || ChunkReadError::Corrupt { superblock: superblock.number, offset: place.offset() };
        let mut record = self.pool.take(RECORD_HEADER_BYTES + place.payload_bytes() as usize);
        let file = &superblock.file;
        let read = match mode {
            ReadMode::Cached => self.disk.read_at(file, record.as_mut(), place.offset()),
            ReadMode::Uncached => self.disk.read_uncached_at(file, record.as_mut(), place.offset()),
        };
        match read {
            Ok(()) => {}
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Err(corrupt()),
            Err(error) => return Err(ChunkReadError::Io(error)),
        }

        // The bytes that are checked are the very bytes that are returned (INT-1).
        let header =
            checked_header(record.as_ref(), key, place, superblock.salt).ok_or_else(corrupt)?;
        if let Some(cipher) = &superblock.key {
            let payload = &mut record.as_mut()[RECORD_HEADER_BYTES..];
            if !cipher.decrypt(&superblock.salt.name_of(key), header.tag, payload) {
                return Err(corrupt());
            }
        }

        let plain_crc = superblock.key.is_none().then_some(header.payload_crc);
        Ok((record.freeze().slice(RECORD_HEADER_BYTES..), plain_crc))
    }
}

/// The header, if these bytes are the record of `key` at `place`.
pub(super) fn checked_header(
    record: &[u8],
    key: &ChunkKey,
    place: PackedLocation,
    salt: Salt,
) -> Option<RecordHeader> {
    let (header, payload) = record.split_first_chunk()?;
    let header = RecordHeader::decode(header, salt, place.offset())?;
    let is_valid = header.key == *key
        && header.payload_bytes == place.payload_bytes()
        && header.payload_crc == Crc::of(payload);
    is_valid.then_some(header)
}

/// Why a chunk cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ChunkReadError {
    #[error("not stored here")]
    NotFound,
    /// The replica is damaged: read another one and repair this. Counted.
    #[error("the copy in superblock {superblock} at {offset} is damaged")]
    Corrupt { superblock: u32, offset: u64 },
    /// A read error. The replica may be valid.
    #[error("disk read failed: {0}")]
    Io(#[source] io::Error),
}

/// `EINTR`, `ENOMEM`, `ENFILE`, `EMFILE` and `ETIMEDOUT`. A retry does not help after any other
/// error.
const TRANSIENT_ERRNOS: [i32; 5] = [4, 12, 23, 24, 110];

impl ChunkReadError {
    /// Whether the replica must be rewritten, because the error is not caused by load.
    #[must_use]
    pub fn is_copy_damaged(&self) -> bool {
        match self {
            Self::NotFound => false,
            Self::Corrupt { .. } => true,
            Self::Io(error) => {
                error.raw_os_error().is_some_and(|errno| !TRANSIENT_ERRNOS.contains(&errno))
            }
        }
    }
}

/// Where a chunk is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Location {
    pub superblock: u32,
    /// Offset of the record's header.
    pub offset: u64,
    pub payload_bytes: u32,
    pub sequence: u64,
}

/// A chunk that matches its CRC-32C, and whose SHA-256 is still to be checked.
#[derive(Debug)]
pub(crate) struct UnhashedChunk {
    key: ChunkKey,
    place: PackedLocation,
    pub(crate) bytes: Bytes,
    /// Only a mark from before the read is disproved by it.
    was_damaged: bool,
}

/// Statistics of a chunk directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stats {
    pub chunks: u64,
    /// Payload bytes of those chunks.
    pub chunk_bytes: u64,
    pub superblocks: u64,
    /// Superblocks that compaction still has to rewrite because the key for new data has changed.
    pub superblocks_to_reencrypt: u64,
    /// Length of all superblock files, with holes.
    pub file_bytes: u64,
    /// Bytes that recovery found damaged, as recorded in the files.
    pub quarantined_bytes: u64,
    /// Damaged chunks that are not repaired yet.
    pub damaged: u64,
    pub tombstones: u64,
    /// Blocks for deletes on a full disk.
    pub reserve_bytes: u64,
    /// This and the following counters start when the engine opens.
    pub written_bytes: u64,
    pub fsyncs: u64,
    /// Reads that found a damaged or unreadable chunk.
    pub corrupt_reads: u64,
    pub deletes: u64,
    /// Bytes freed after deletes and moves.
    pub punched_bytes: u64,
    /// Bytes moved by compaction.
    pub moved_bytes: u64,
    pub retired_superblocks: u64,
    /// Why the directory is read-only, if it is.
    pub read_only_reason: Option<ReadOnlyReason>,
    /// `None` if the disk does not report it.
    pub space: Option<DiskSpace>,
}

/// Reads a chunk directory. All clones read the same one.
#[derive(Debug)]
pub struct EngineReader<D: Disk>(pub(crate) Arc<EngineShared<D>>);

impl<D: Disk> Clone for EngineReader<D> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<D: Disk> EngineReader<D> {
    /// The bytes of a chunk. They match their CRC-32C; the caller checks their hash.
    ///
    /// # Errors
    /// When the chunk is not stored here, or is damaged.
    pub fn get(&self, key: &ChunkKey) -> Result<Bytes, ChunkReadError> {
        self.0.get(key, ReadMode::Cached)
    }

    /// Reads a chunk from the device instead of the page cache, and checks its hash. Returns its
    /// length. If its file turns out to be removed or replaced, the chunk is
    /// [suspect](Self::is_suspect) afterwards.
    ///
    /// # Errors
    /// When the chunk is not stored here. When it is damaged, which is counted.
    pub fn check(&self, key: &ChunkKey) -> Result<u32, ChunkReadError> {
        let read = self.read_from_device(key)?;
        self.end_check(&read, Hash::of(&read.bytes))
    }

    /// The first half of [`Self::check`], for a caller that hashes several chunks at once.
    pub(crate) fn read_from_device(&self, key: &ChunkKey) -> Result<UnhashedChunk, ChunkReadError> {
        let (place, superblock) = self.0.state().place(key).ok_or(ChunkReadError::NotFound)?;
        if self.is_unlinked(key) {
            self.0.record_damaged_read(*key);
            return Err(ChunkReadError::Corrupt {
                superblock: superblock.number,
                offset: place.offset(),
            });
        }

        // This is for file systems that cannot bypass the page cache. If it fails too, the chunk is
        // read from the cache.
        let _ = self.0.disk.drop_cache(
            &superblock.file,
            place.offset(),
            record_bytes(place.payload_bytes()),
        );
        let was_damaged = self.is_known_damaged(key);
        let bytes = self.0.get(key, ReadMode::Uncached)?;

        // An open file stays readable after it is deleted, so the read alone proves nothing.
        if !superblock.is_linked(&self.0.disk).map_err(ChunkReadError::Io)? {
            self.await_rescue(key, superblock.number);
        }
        Ok(UnhashedChunk { key: *key, place, was_damaged, bytes })
    }

    /// Lists a superblock for rescue, after a check of `key` has not found its file in the directory.
    fn await_rescue(&self, key: &ChunkKey, number: u32) {
        let mut state = self.0.state_mut();

        // Compaction may have moved the chunk and removed the file meanwhile.
        let is_in_use = state.index.get(key).is_some_and(|entry| entry.location.number() == number);
        if is_in_use && !state.files.is_removed(number) {
            state.files.awaiting_rescue.insert(number);
        }
    }

    /// The second half of [`Self::check`], given the hash of the bytes that were read.
    pub(crate) fn end_check(
        &self,
        read: &UnhashedChunk,
        hash: Hash,
    ) -> Result<u32, ChunkReadError> {
        let UnhashedChunk { key, place, .. } = read;
        if hash != key.hash {
            self.0.record_damaged_read(*key);
            return Err(ChunkReadError::Corrupt {
                superblock: place.number(),
                offset: place.offset(),
            });
        }

        // An earlier error may have been temporary, or the chunk was rewritten since.
        if read.was_damaged {
            self.0.damaged().remove(key);
        }
        Ok(place.payload_bytes())
    }

    /// Checks `chunks` chunks after `after`, wrapping around. Returns whether all were readable (or
    /// all unreadable, if `readable` is false), and the last key read. Stops at the first
    /// mismatch. If there are fewer chunks, the file headers have to agree too.
    ///
    /// Neighbours in hash order are at random places on disk. Damaged chunks count as readable,
    /// because they can be rewritten.
    #[must_use]
    pub fn probe_sample(
        &self,
        readable: bool,
        after: Option<ChunkKey>,
        chunks: usize,
    ) -> (bool, Option<ChunkKey>) {
        let mut sample = self.list(&(0..=u64::MAX), after, chunks);
        let missing = chunks - sample.len();
        sample.extend(
            self.list(&(0..=u64::MAX), None, missing).into_iter().filter(|key| Some(*key) <= after),
        );

        let mut last = after;
        let is_expected = |key: &ChunkKey| {
            last = Some(*key);
            match self.check(key) {
                Ok(_) | Err(ChunkReadError::Corrupt { .. }) => readable,
                Err(error) => !readable && error.is_copy_damaged(),
            }
        };
        let agrees = sample.iter().all(is_expected)
            && (sample.len() == chunks || self.can_read_a_header() == readable);
        (agrees, last)
    }

    /// Whether the device returns the beginning of any superblock, or a listing if there is none.
    fn can_read_a_header(&self) -> bool {
        let disk = &self.0.disk;
        let superblocks =
            Vec::from_iter(self.0.state().files.iter().map(|entry| entry.superblock.clone()));
        if superblocks.is_empty() {
            return disk.list().is_ok();
        }

        superblocks.iter().any(|superblock| {
            // If this fails, the header is read from the page cache.
            let _ = disk.drop_cache(&superblock.file, 0, RECORDS_START);
            let read = disk.read_at(&superblock.file, &mut [0; RECORD_HEADER_BYTES], 0);
            !read.is_err_and(|error| ChunkReadError::Io(error).is_copy_damaged())
        })
    }

    /// The length of a chunk, if it is stored here. Does not access the disk.
    #[must_use]
    pub fn chunk_bytes(&self, key: &ChunkKey) -> Option<u32> {
        self.0.state().index.get(key).map(|entry| entry.location.payload_bytes())
    }

    /// Where the chunk is stored, if it is stored here. Does not access the disk.
    #[must_use]
    pub fn locate(&self, key: &ChunkKey) -> Option<Location> {
        self.0.state().index.get(key).map(|IndexEntry { sequence, location: place, .. }| Location {
            superblock: place.number(),
            offset: place.offset(),
            payload_bytes: place.payload_bytes(),
            sequence: *sequence,
        })
    }

    /// Up to `max` keys after `after` whose leading hash bits are in `leading`, in order.
    #[must_use]
    pub fn list(
        &self,
        leading: &RangeInclusive<u64>,
        after: Option<ChunkKey>,
        max: usize,
    ) -> Vec<ChunkKey> {
        self.0.state().index.list(leading, after, max)
    }

    /// What is stored of each asset. Does not access the disk.
    #[must_use]
    pub fn asset_tallies(&self) -> BTreeMap<AssetId, ChunkTally> {
        self.0.state().index.assets().clone()
    }

    /// Whether the directory takes no more writes.
    #[must_use]
    pub fn is_read_only(&self) -> bool {
        self.0.read_only_reason().is_some()
    }

    /// What is stored of one asset. Does not access the disk.
    #[must_use]
    pub fn asset_tally(&self, asset: AssetId) -> ChunkTally {
        self.0.state().index.assets().get(&asset).copied().unwrap_or_default()
    }

    /// Whether a chunk of the asset is known to be damaged, or may be [suspect](Self::is_suspect).
    #[must_use]
    pub fn has_doubtful_chunk(&self, asset: AssetId) -> bool {
        let has_removed_file = self.0.state().files.removed_count() > 0;
        let has_damage = self.0.damaged().iter().any(|key| key.asset == asset);
        has_removed_file
            || has_damage
            || self.0.suspect_chunks().iter().any(|key| key.asset == asset)
    }

    /// The chunks of these assets, in no order and perhaps more than once. This goes through the
    /// whole index, without its lock.
    #[must_use]
    pub fn chunks_of(&self, assets: &BTreeSet<AssetId>) -> Vec<ChunkKey> {
        let (Some(first), Some(last)) = (assets.first(), assets.last()) else { return Vec::new() };
        let is_wanted = |key: &ChunkKey| {
            (*first..=*last).contains(&key.asset)
                && assets.contains(&key.asset)
                && self.chunk_bytes(key).is_some()
        };

        let runs = self.0.state().index.all_entries();
        runs.iter().flat_map(|run| run.iter()).map(|entry| entry.key).filter(is_wanted).collect()
    }

    /// The sequence number of the last record that was written.
    pub(crate) fn newest_sequence(&self) -> u64 {
        self.0.state().index.newest_sequence()
    }

    /// The first `max` chunks that were written with these sequence numbers, by those numbers. Some
    /// may have been deleted since. This goes through the whole index.
    pub(crate) fn written_in(
        &self,
        sequences: &RangeInclusive<u64>,
        max: usize,
    ) -> BTreeMap<u64, ChunkKey> {
        let runs = self.0.state().index.all_entries();

        let mut first = BTreeMap::new();
        for entry in runs.iter().flat_map(|run| run.iter()) {
            if sequences.contains(&entry.sequence) && !entry.is_tombstone() {
                first.insert(entry.sequence, entry.key);
            }
            if first.len() > max {
                first.pop_last();
            }
        }
        first
    }

    /// Up to `max` damaged chunks after `after`, in order. At most 100,000 are remembered.
    #[must_use]
    pub fn damaged(&self, after: Option<ChunkKey>, max: usize) -> Vec<ChunkKey> {
        let start = after.map_or(Bound::Unbounded, Bound::Excluded);
        self.0.damaged().range((start, Bound::Unbounded)).take(max).copied().collect()
    }

    /// Lists the chunks that an earlier process has found damaged, until a check finds them intact.
    pub fn recall_damaged(&self, keys: &[ChunkKey]) {
        for key in keys.iter().filter(|key| self.chunk_bytes(key).is_some()) {
            self.0.mark_damaged(*key);
        }
    }

    /// Whether [`damaged`](Self::damaged) lists it.
    #[must_use]
    pub fn is_known_damaged(&self, key: &ChunkKey) -> bool {
        self.0.damaged().contains(key)
    }

    /// Whether a readable chunk may be gone after the next open, because a delete of it failed or
    /// its file was removed or replaced.
    #[must_use]
    pub fn is_suspect(&self, key: &ChunkKey) -> bool {
        self.is_in_removed_file(key) || self.0.suspect_chunks().contains(key)
    }

    /// Counts the failed deletes and the removed files that make chunks [suspect](Self::is_suspect).
    #[must_use]
    pub fn suspect_causes(&self) -> usize {
        let removed_files = self.0.state().files.removed_count();
        removed_files + self.0.suspect_chunks().len()
    }

    fn is_in_removed_file(&self, key: &ChunkKey) -> bool {
        let state = self.0.state();
        let entry = state.index.get(key);
        entry.is_some_and(|entry| state.files.is_removed(entry.location.number()))
    }

    /// Whether the chunk is in a file that was removed and could not be rescued.
    fn is_unlinked(&self, key: &ChunkKey) -> bool {
        let state = self.0.state();
        let entry = state.index.get(key);
        entry.is_some_and(|entry| state.files.unlinked.contains(&entry.location.number()))
    }

    /// Whether a [check](Self::check) has found a file that is still to be rescued. Does not access
    /// the disk.
    #[must_use]
    pub fn has_file_to_rescue(&self) -> bool {
        !self.0.state().files.awaiting_rescue.is_empty()
    }

    /// An open superblock whose file is no longer in the directory, for
    /// [`Engine::rescue_removed_file`](super::engine::Engine::rescue_removed_file). Lists the
    /// directory.
    ///
    /// A listing does not show that a file was replaced, and comparing thousands of files would
    /// stall a network file system. So only the newest is compared here, and the others when one of
    /// their chunks is [checked](Self::check).
    #[must_use]
    pub fn removed_file(&self) -> Option<u32> {
        let state = self.0.state();
        let open: Vec<_> = state
            .files
            .iter()
            .map(|held| held.superblock.number)
            .filter(|number| !state.files.unlinked.contains(number))
            .collect();
        let newest = Arc::clone(state.files.get(*open.last()?)?);
        let awaiting_rescue = state.files.awaiting_rescue.clone();
        drop(state);

        // The newest comes first, because it may be the one that is being written to.
        if !newest.is_linked(&self.0.disk).ok()? {
            return Some(newest.number);
        }

        // A directory that cannot be listed says nothing about any one file.
        let names: HashSet<_> = self.0.disk.list().ok()?.into_iter().collect();
        open.into_iter().rfind(|number| {
            awaiting_rescue.contains(number) || !names.contains(&file_name(*number))
        })
    }

    /// All superblocks, by number.
    #[must_use]
    pub fn superblocks(&self) -> Vec<SuperblockInfo> {
        let held: Vec<_> = self.0.state().files.iter().cloned().collect();
        held.iter().map(|held| held.info(&self.0.disk)).collect()
    }

    /// The directory's statistics. Asks the disk for its free space.
    #[must_use]
    pub fn stats(&self) -> Stats {
        self.stats_with_space(self.0.disk.space().ok())
    }

    /// The directory's statistics, with the disk's last known free space. Does not access the disk.
    #[must_use]
    pub fn stats_with_space(&self, space: Option<DiskSpace>) -> Stats {
        let damaged = self.0.damaged().len() as u64;
        let state = self.0.state();
        let files = state.file_totals.get_or_init(|| FileTotals::of(&state.files, &self.0.keys));
        let count = |counter: &AtomicU64| counter.load(Relaxed);
        let counters = &self.0.counters;

        Stats {
            chunks: state.index.chunks(),
            chunk_bytes: state.index.payload_bytes(),
            superblocks: files.superblocks,
            superblocks_to_reencrypt: files.superblocks_to_reencrypt,
            file_bytes: files.file_bytes,
            quarantined_bytes: files.quarantined_bytes,
            damaged,
            tombstones: files.tombstones,
            reserve_bytes: count(&self.0.reserve_bytes),
            written_bytes: count(&counters.written_bytes),
            fsyncs: count(&counters.fsyncs),
            corrupt_reads: count(&counters.corrupt_reads),
            deletes: count(&counters.deletes),
            punched_bytes: count(&counters.punched_bytes),
            moved_bytes: count(&counters.moved_bytes),
            retired_superblocks: count(&counters.retired_superblocks),
            read_only_reason: self.0.read_only_reason().cloned(),
            space,
        }
    }
}
