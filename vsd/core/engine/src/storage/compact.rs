//! Compaction: rewrites the live records of a superblock elsewhere and removes the file.
//!
//! Invariants:
//! - Moved records keep their sequences. Of two equal records, the one in the later superblock
//!   counts.
//! - A chunk is moved only while the index points to it. Blocks of the old record are freed once
//!   the new one is durable, so compaction needs space for one batch and the headers, not for a
//!   superblock.
//! - A tombstone is kept while another superblock may hold a record of its chunk with a lower
//!   sequence, unless a later live record hides that too.
//! - The old file is removed last, by [`Engine::retire`](super::engine::Engine::retire). A crash
//!   leaves duplicates, never gaps.

use std::{collections::BTreeSet, io, sync::Arc};

use vs_core::crc::Crc;
use vs_core::limit::DISK_FULL_PERCENT;

use super::{
    chunk::ChunkKey,
    disk::Disk,
    files::{Superblock, SuperblockEntry},
    format::{BLOCK_BYTES, FooterEntry, StoredKind, record_bytes},
    index::IndexEntry,
    op::{Move, WriteOp},
    reader::{EngineReader, ReadMode},
    scan::{Footer, footer},
};

/// With less free space than this, besides the headers of moved records, records are moved one at a
/// time.
const BATCH_ROOM_BYTES: u64 = 8 << 20;
/// The most lookups that are made under one lock of the index.
const LOOKUPS_MAX: usize = 1024;

/// Compaction of one superblock. Holds no lock, and can be dropped and planned again at any time.
#[derive(Debug)]
pub struct Compaction<D: Disk> {
    superblock: Arc<Superblock<D::File>>,
    /// Chunks that were live at the time of planning, by offset, then the required tombstones.
    records: Vec<IndexEntry>,
    next: usize,
    bytes_total: u64,
    bytes_left: u64,
    /// The disk has room for one record at a time.
    is_short_of_space: bool,
}

/// The records that one step of a compaction has read.
#[derive(Debug, Default)]
pub struct MoveBatch {
    /// For [`Engine::write_batch`](super::engine::Engine::write_batch).
    pub moves: Vec<WriteOp>,
    pub read_bytes: u64,
    /// Live chunks that are unreadable. The superblock stays until they are repaired.
    pub unreadable: Vec<ChunkKey>,
}

/// The share of garbage that is worth compacting on a full disk, where nothing else makes room.
const FULL_DISK_GARBAGE_PERCENT: u8 = 10;

impl<D: Disk> Compaction<D> {
    /// Like [`Self::plan`], but on a full disk less garbage is enough. Deletes that are spread over
    /// many superblocks would otherwise free nothing.
    ///
    /// # Errors
    /// When the disk does not report the size of a file.
    pub fn plan_by_need(
        reader: &EngineReader<D>,
        garbage_percent_min: u8,
        skip: &BTreeSet<u32>,
    ) -> io::Result<Option<Self>> {
        let is_full =
            reader.0.disk.space().is_ok_and(|it| it.available_bytes(DISK_FULL_PERCENT) == 0);
        let enough = if is_full { FULL_DISK_GARBAGE_PERCENT } else { u8::MAX };
        Self::plan(reader, garbage_percent_min.min(enough), skip)
    }

    /// Selects the superblock with the most garbage, if that is at least `garbage_percent_min` of
    /// its disk space. One that was not written with the current key is rewritten in any case.
    /// Ignores those in `skip`. Reads footers, so this may take long.
    ///
    /// # Errors
    /// When the disk does not report the size of a file.
    pub fn plan(
        reader: &EngineReader<D>,
        garbage_percent_min: u8,
        skip: &BTreeSet<u32>,
    ) -> io::Result<Option<Self>> {
        if reader.0.read_only_reason().is_some() {
            return Ok(None);
        }

        let mut candidates = Vec::new();
        for held in sealed_superblocks(reader, garbage_percent_min) {
            if skip.contains(&held.superblock.number) {
                continue;
            }
            let allocated = reader.0.disk.allocated_bytes(&held.superblock.file)?;
            let garbage = allocated.saturating_sub(held.stats.live_bytes);
            if has_enough_garbage(garbage, allocated, garbage_percent_min)
                || has_old_key(reader, &held)
            {
                let garbage_permille = garbage * 1000 / allocated.max(1);
                candidates.push((garbage_permille, allocated, held));
            }
        }
        candidates.sort_by_key(|(permille, ..)| std::cmp::Reverse(*permille));

        // The estimate above counts every tombstone as garbage. The plan knows which of them must
        // be kept, so the share is checked again.
        for (_, allocated, held) in candidates {
            let Some(plan) = Self::of(reader, &held) else { continue };
            let garbage = allocated.saturating_sub(plan.bytes_total);
            let is_worth_compacting = has_enough_garbage(garbage, allocated, garbage_percent_min)
                || has_old_key(reader, &held);
            if !is_worth_compacting {
                let number = plan.superblock.number;
                reader.0.state_mut().files.mark_not_worth_compacting(number, garbage_percent_min);
            } else if let Some(plan) = plan.fitted(reader) {
                return Ok(Some(plan));
            }
        }
        Ok(None)
    }

    /// The records to move out of a superblock; `None` if its footer is unreadable.
    pub(super) fn of(reader: &EngineReader<D>, held: &SuperblockEntry<D::File>) -> Option<Self> {
        let entries = footer_of(reader, held)?;
        let number = held.superblock.number;
        let (chunks, tombstones): (Vec<_>, Vec<_>) =
            entries.into_iter().partition(|entry| entry.kind == StoredKind::Chunk);

        let mut records = live_entries(reader, number, &chunks);
        records.sort_unstable_by_key(|entry| entry.location.offset());
        let tombstones = needed_tombstones(reader, number, &tombstones);
        records.extend(tombstones.iter().map(|entry| IndexEntry::new(number, entry)));

        let bytes_total =
            records.iter().map(|entry| record_bytes(entry.location.payload_bytes())).sum();
        let superblock = Arc::clone(&held.superblock);
        Some(Self {
            superblock,
            records,
            next: 0,
            bytes_total,
            bytes_left: bytes_total,
            is_short_of_space: false,
        })
    }

    /// Adapts the plan to the free space. Returns `None` if the disk has no room for it.
    fn fitted(self, reader: &EngineReader<D>) -> Option<Self> {
        let free = reader.0.disk.space().map_or(u64::MAX, |space| space.free);
        if reader.0.disk.keeps_punched_space() {
            return (self.bytes_total <= free).then_some(self);
        }

        // The header of a moved record keeps its block until the file is removed. What is left must
        // hold the rest of any one record.
        let room = free.checked_sub(self.records.len() as u64 * BLOCK_BYTES)?;
        let fits = self
            .records
            .iter()
            .all(|entry| record_bytes(entry.location.payload_bytes()) - BLOCK_BYTES <= room);
        fits.then_some(Self {
            is_short_of_space: room < BATCH_ROOM_BYTES.min(self.bytes_total),
            ..self
        })
    }

    /// The number of the superblock that is compacted.
    #[must_use]
    pub fn superblock(&self) -> u32 {
        self.superblock.number
    }

    /// Bytes of all records to move.
    #[must_use]
    pub fn bytes_total(&self) -> u64 {
        self.bytes_total
    }

    /// Bytes of records that [`next`](Self::next) has not returned yet.
    #[must_use]
    pub fn bytes_left(&self) -> u64 {
        self.bytes_left
    }

    /// The next records to write: at least one, and about `bytes_max`. Empty at the end.
    pub fn next(&mut self, reader: &EngineReader<D>, bytes_max: u64) -> MoveBatch {
        let bytes_max = if self.is_short_of_space { 1 } else { bytes_max };
        let mut batch = MoveBatch::default();
        while let Some(entry) = self.records.get(self.next).copied()
            && batch.read_bytes < bytes_max.max(1)
        {
            self.next += 1;
            let bytes = record_bytes(entry.location.payload_bytes());
            self.bytes_left -= bytes;

            if entry.is_tombstone() {
                batch.read_bytes += bytes;
                batch.moves.push(WriteOp::Move(Move {
                    entry,
                    payload: bytes::Bytes::new(),
                    payload_crc: Crc::default(),
                }));
                continue;
            }

            // The chunk may have been deleted or rewritten since the plan was made.
            let is_live = || reader.0.state().index.get(&entry.key) == Some(&entry);
            if !is_live() {
                continue;
            }

            batch.read_bytes += bytes;
            match reader.0.read(&entry.key, entry.location, &self.superblock, ReadMode::Cached) {
                Ok((payload, payload_crc)) => {
                    let payload_crc = payload_crc.unwrap_or_else(|| Crc::of(&payload));
                    batch.moves.push(WriteOp::Move(Move { entry, payload, payload_crc }));
                }
                Err(error) if is_live() => {
                    if error.is_copy_damaged() {
                        reader.0.mark_damaged(entry.key);
                    }
                    batch.unreadable.push(entry.key);
                }
                // The chunk was deleted or rewritten during the read, so this record is not needed.
                Err(_) => {}
            }
        }
        batch
    }

    /// The tombstones that must exist elsewhere before the superblock is removed.
    pub fn tombstones(&self) -> impl Iterator<Item = (ChunkKey, u64)> {
        self.records
            .iter()
            .filter(|entry| entry.is_tombstone())
            .map(|entry| (entry.key, entry.sequence))
    }
}

/// Whether `garbage` is at least `percent_min` percent of `allocated`, and not zero.
fn has_enough_garbage(garbage: u64, allocated: u64, percent_min: u8) -> bool {
    garbage > 0 && garbage * 100 >= allocated * u64::from(percent_min)
}

/// Whether the superblock must be rewritten because the key for new data has changed.
fn has_old_key<D: Disk>(reader: &EngineReader<D>, held: &SuperblockEntry<D::File>) -> bool {
    !reader.0.keys.is_current(held.superblock.key.as_ref())
}

/// The sealed superblocks, except those that are already known to have too little garbage.
fn sealed_superblocks<D: Disk>(
    reader: &EngineReader<D>,
    garbage_percent_min: u8,
) -> Vec<SuperblockEntry<D::File>> {
    let state = reader.0.state();
    let mut sealed = Vec::new();
    for held in state.files.iter() {
        if held.stats.sealed && !state.files.is_not_worth_compacting(held, garbage_percent_min) {
            sealed.push(held.clone());
        }
    }
    sealed
}

/// The entries of the superblock's footer, if it is intact.
fn footer_of<D: Disk>(
    reader: &EngineReader<D>,
    held: &SuperblockEntry<D::File>,
) -> Option<Vec<FooterEntry>> {
    let Superblock { file, salt, .. } = &*held.superblock;
    match footer(&reader.0.disk, file, *salt, held.stats.file_bytes) {
        Footer::Intact { entries, .. } => Some(entries),
        _ => None,
    }
}

/// The `chunks` of a superblock that the index points to.
fn live_entries<D: Disk>(
    reader: &EngineReader<D>,
    number: u32,
    chunks: &[FooterEntry],
) -> Vec<IndexEntry> {
    let mut live = Vec::new();
    // The lock is released between batches, because the writer waits for it, and other readers wait
    // for the writer.
    for some in chunks.chunks(LOOKUPS_MAX) {
        let state = reader.0.state();
        let is_live = |entry: &IndexEntry| state.index.get(&entry.key) == Some(entry);
        live.extend(some.iter().map(|entry| IndexEntry::new(number, entry)).filter(is_live));
    }
    live
}

/// The `tombstones` of a superblock, sorted by key, that may still hide a record in another one.
fn needed_tombstones<D: Disk>(
    reader: &EngineReader<D>,
    number: u32,
    tombstones: &[FooterEntry],
) -> Vec<FooterEntry> {
    let mut undecided = newest_tombstones(reader, tombstones);
    let Some(sequence_max) = undecided.iter().map(|entry| entry.sequence).max() else {
        return Vec::new();
    };

    let state = reader.0.state();
    let unlisted = state.files.has_unlisted_records();
    let quarantined = state.files.lowest_quarantined(number);
    let others =
        state.files.iter().filter(|held| held.superblock.number != number && held.stats.sealed);
    let others: Vec<_> =
        others.filter(|held| held.stats.sequence_min < sequence_max).cloned().collect();
    drop(state);

    // Records that are in no footer cannot be searched, so every tombstone may be needed.
    if unlisted {
        return undecided;
    }

    // A quarantined range may have held any chunk, so a tombstone is kept if it was first written
    // to that superblock or a later one.
    let written_to =
        |entry: &FooterEntry| u32::try_from(entry.sequence >> 32).expect("the high half");
    let may_be_quarantined =
        |entry: &mut FooterEntry| quarantined.is_some_and(|lowest| lowest <= written_to(entry));
    let mut needed: Vec<_> = undecided.extract_if(.., may_be_quarantined).collect();

    // Each of the rest is needed only if another footer lists an older record of its chunk.
    for held in others {
        let Some(entries) = footer_of(reader, &held) else {
            // Without its footer, the superblock may hold any chunk.
            needed.append(&mut undecided);
            break;
        };
        needed.extend(undecided.extract_if(.., |tombstone| hides_any(tombstone, &entries)));
    }
    needed
}

/// Whether `tombstone` hides a chunk among `entries`, which are sorted by key.
fn hides_any(tombstone: &FooterEntry, entries: &[FooterEntry]) -> bool {
    let first = entries.partition_point(|entry| entry.key < tombstone.key);
    entries[first..]
        .iter()
        .take_while(|entry| entry.key == tombstone.key)
        .any(|entry| entry.kind == StoredKind::Chunk && entry.sequence < tombstone.sequence)
}

/// The newest tombstone of each chunk that was not stored again since.
fn newest_tombstones<D: Disk>(
    reader: &EngineReader<D>,
    tombstones: &[FooterEntry],
) -> Vec<FooterEntry> {
    let mut last: Vec<FooterEntry> = Vec::new();
    for some in tombstones.chunks(LOOKUPS_MAX) {
        let state = reader.0.state();
        let is_last = |entry: &&FooterEntry| {
            state.index.get(&entry.key).is_none_or(|live| live.sequence < entry.sequence)
        };
        for tombstone in some.iter().filter(is_last) {
            // A footer is sorted by key and sequence, so a later tombstone of a chunk is newer.
            last.pop_if(|before| before.key == tombstone.key);
            last.push(*tombstone);
        }
    }
    last
}
