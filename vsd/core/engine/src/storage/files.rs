//! The open superblock files and what each of them holds.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    sync::Arc,
};

use vs_core::id::DirId;

use super::{
    cipher::StorageKey,
    disk::Disk,
    format::{FileHeader, Salt, file_name, record_bytes},
    index::{IndexEntry, PackedLocation},
};

/// An open superblock file, with what is needed to verify and decrypt its records.
#[derive(Debug)]
pub(crate) struct Superblock<F> {
    pub number: u32,
    pub file: F,
    pub salt: Salt,
    /// None if payloads are plain.
    pub key: Option<StorageKey>,
}

impl<F> Superblock<F> {
    /// Whether the directory still has this very file under its name.
    pub(crate) fn is_linked(&self, disk: &impl Disk<File = F>) -> io::Result<bool> {
        disk.is_linked(&self.file, &file_name(self.number))
    }

    pub(crate) fn header(&self, dir: DirId) -> FileHeader {
        let key = self.key.as_ref().map(StorageKey::id);
        FileHeader { number: self.number, dir, salt: self.salt, key }
    }
}

/// Statistics of a superblock, updated with every change of the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SuperblockStats {
    /// Whether the superblock has a valid footer, and so takes no more writes.
    pub sealed: bool,
    /// Whether the superblock takes no more writes although it has no footer.
    pub is_abandoned: bool,
    /// Some of it was unreadable at the last open, and may be readable at the next.
    pub(crate) has_unread_records: bool,
    /// Chunks that the index points to.
    pub(crate) live_chunks: u64,
    /// Bytes of live records, with headers and padding.
    pub(crate) live_bytes: u64,
    pub tombstones: u64,
    /// The lowest sequence of all its records.
    pub(crate) sequence_min: u64,
    pub file_bytes: u64,
    pub quarantined_bytes: u64,
}

impl Default for SuperblockStats {
    fn default() -> Self {
        Self {
            sealed: false,
            is_abandoned: false,
            has_unread_records: false,
            live_chunks: 0,
            live_bytes: 0,
            tombstones: 0,
            sequence_min: u64::MAX,
            file_bytes: 0,
            quarantined_bytes: 0,
        }
    }
}

impl SuperblockStats {
    /// Counts a record of the file, whether or not it is live.
    pub(crate) fn add(&mut self, entry: &IndexEntry) {
        self.sequence_min = self.sequence_min.min(entry.sequence);
        self.tombstones += u64::from(entry.is_tombstone());
    }

    /// The index now points to the record at `place`.
    pub(crate) fn add_live(&mut self, place: PackedLocation) {
        self.live_chunks += 1;
        self.live_bytes += record_bytes(place.payload_bytes());
    }

    /// The index no longer points to the record at `place`.
    pub(crate) fn remove_live(&mut self, place: PackedLocation) {
        self.live_chunks -= 1;
        self.live_bytes -= record_bytes(place.payload_bytes());
    }
}

/// An open superblock with its statistics.
#[derive(Debug)]
pub(crate) struct SuperblockEntry<F> {
    pub superblock: Arc<Superblock<F>>,
    pub stats: SuperblockStats,
    /// The last time that compaction found too little garbage in it.
    not_worth_compacting: Option<NotWorthCompacting>,
}

/// A superblock had less than `garbage_percent` of garbage. That stays true while the other two
/// fields are current.
#[derive(Clone, Copy, Debug)]
struct NotWorthCompacting {
    /// The value of `SuperblockSet::changes` at that time.
    changes: u64,
    live_bytes: u64,
    garbage_percent: u8,
}

impl<F> Clone for SuperblockEntry<F> {
    fn clone(&self) -> Self {
        Self { superblock: Arc::clone(&self.superblock), ..*self }
    }
}

/// The statistics of a superblock, for operators and tests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SuperblockInfo {
    pub number: u32,
    /// Whether the superblock has a footer, and so takes no more writes.
    pub sealed: bool,
    /// Length of the file, with holes.
    pub file_bytes: u64,
    /// Disk space, or the length if the disk does not report it.
    pub allocated_bytes: u64,
    pub live_chunks: u64,
    /// Bytes of live records.
    pub live_bytes: u64,
    pub tombstones: u64,
    pub quarantined_bytes: u64,
}

impl<F> SuperblockEntry<F> {
    /// Accesses the disk, so do not call it with the lock held.
    pub(crate) fn info<D: Disk<File = F>>(&self, disk: &D) -> SuperblockInfo {
        let stats = &self.stats;
        SuperblockInfo {
            number: self.superblock.number,
            sealed: stats.sealed,
            file_bytes: stats.file_bytes,
            allocated_bytes: disk
                .allocated_bytes(&self.superblock.file)
                .unwrap_or(stats.file_bytes),
            live_chunks: stats.live_chunks,
            live_bytes: stats.live_bytes,
            tombstones: stats.tombstones,
            quarantined_bytes: stats.quarantined_bytes,
        }
    }
}

/// All superblocks of a chunk directory, by number.
#[derive(Debug)]
pub(crate) struct SuperblockSet<F> {
    held: BTreeMap<u32, SuperblockEntry<F>>,
    /// Files without a valid header. They may hold anything.
    pub unreadable: BTreeSet<u32>,
    /// Superblocks whose files were removed while open, and whose records could not be rewritten. Repair asks for them once
    /// for every asset, so they are not a flag among the statistics of thousands of files.
    pub unlinked: BTreeSet<u32>,
    /// Superblocks whose files a check has found removed or replaced, and whose records are still to be rewritten.
    pub(crate) awaiting_rescue: BTreeSet<u32>,
    /// How often a file was sealed or removed.
    pub changes: u64,
}

impl<F> Default for SuperblockSet<F> {
    fn default() -> Self {
        Self {
            held: BTreeMap::new(),
            unreadable: BTreeSet::new(),
            unlinked: BTreeSet::new(),
            awaiting_rescue: BTreeSet::new(),
            changes: 0,
        }
    }
}

impl<F> SuperblockSet<F> {
    pub(crate) fn add(&mut self, superblock: Arc<Superblock<F>>, stats: SuperblockStats) {
        self.held.insert(
            superblock.number,
            SuperblockEntry { superblock, stats, not_worth_compacting: None },
        );
    }

    pub(crate) fn remove(&mut self, number: u32) {
        self.held.remove(&number);
        self.unlinked.remove(&number);
        self.awaiting_rescue.remove(&number);
    }

    /// Records that the records of a removed file could not be rewritten.
    pub(crate) fn give_up_rescue(&mut self, number: u32) {
        self.awaiting_rescue.remove(&number);
        self.unlinked.insert(number);
    }

    /// Whether the file of an open superblock is known to be removed or replaced.
    pub(crate) fn is_removed(&self, number: u32) -> bool {
        self.unlinked.contains(&number) || self.awaiting_rescue.contains(&number)
    }

    /// Counts the open superblocks whose files are known to be removed or replaced.
    pub(crate) fn removed_count(&self) -> usize {
        self.unlinked.len() + self.awaiting_rescue.len()
    }

    /// A file was sealed or removed, so some tombstones may no longer be needed.
    pub(crate) fn record_change(&mut self) {
        self.changes += 1;
    }

    /// Remembers that less than `percent` of the superblock is garbage, so that its footer is not
    /// read again until something changes.
    pub(crate) fn mark_not_worth_compacting(&mut self, number: u32, percent: u8) {
        let changes = self.changes;
        if let Some(held) = self.held.get_mut(&number) {
            held.not_worth_compacting = Some(NotWorthCompacting {
                changes,
                live_bytes: held.stats.live_bytes,
                garbage_percent: percent,
            });
        }
    }

    /// Whether `held` is still known to have less than `percent` of garbage.
    pub(crate) fn is_not_worth_compacting(&self, held: &SuperblockEntry<F>, percent: u8) -> bool {
        held.not_worth_compacting.is_some_and(|found| {
            found.changes == self.changes
                && found.live_bytes == held.stats.live_bytes
                && found.garbage_percent <= percent
        })
    }

    pub(crate) fn get(&self, number: u32) -> Option<&Arc<Superblock<F>>> {
        self.held.get(&number).map(|held| &held.superblock)
    }

    pub(crate) fn entry(&self, number: u32) -> Option<&SuperblockEntry<F>> {
        self.held.get(&number)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &SuperblockEntry<F>> {
        self.held.values()
    }

    /// The statistics of the file that holds `place`.
    pub(crate) fn stats_at(&mut self, place: PackedLocation) -> &mut SuperblockStats {
        self.stats_of(place.number())
    }

    /// The statistics of a superblock, which must be open.
    pub(crate) fn stats_of(&mut self, number: u32) -> &mut SuperblockStats {
        &mut self.held.get_mut(&number).expect("what is indexed lies in an open file").stats
    }

    /// The sum over all files. Quarantined bytes are read from disk and may be any number.
    pub(crate) fn sum(&self, figure: impl Fn(&SuperblockStats) -> u64) -> u64 {
        self.iter().fold(0, |sum, held| sum.saturating_add(figure(&held.stats)))
    }

    /// Whether records were unreadable at the last open, and may be readable at the next.
    pub(crate) fn has_unread_records(&self) -> bool {
        !self.unreadable.is_empty() || self.iter().any(|held| held.stats.has_unread_records)
    }

    /// Whether there are records without a footer, besides those of the current superblock.
    pub(crate) fn has_unlisted_records(&self) -> bool {
        self.has_unread_records()
            || self.iter().any(|held| held.stats.is_abandoned && !held.stats.sealed)
    }

    /// The lowest number of a file other than `except` in which damaged bytes may have been
    /// records.
    pub(crate) fn lowest_quarantined(&self, except: u32) -> Option<u32> {
        let is_quarantined = |held: &&SuperblockEntry<F>| {
            held.stats.quarantined_bytes > 0 && held.superblock.number != except
        };
        self.iter().find(is_quarantined).map(|held| held.superblock.number)
    }
}
