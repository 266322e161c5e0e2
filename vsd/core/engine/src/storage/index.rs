//! The index: where each chunk of the directory is stored.
//!
//! The current superblock is indexed by a tree, and everything sealed by a few sorted arrays
//! ("runs"). A run is merged into the previous one when it is half as long, so their number is
//! logarithmic. An entry takes 56 bytes, and at most 64 with all overhead.
//!
//! Newer entries hide older ones: the tree hides the runs, and later runs hide earlier ones. A
//! deleted chunk is an entry without payload until it is merged into the oldest run.

use std::{
    collections::BTreeMap,
    iter::Peekable,
    ops::{Bound, RangeInclusive},
    sync::Arc,
};

use vs_core::{hash::Hash, id::AssetId};

use super::{
    chunk::ChunkKey,
    format::{BLOCK_BYTES, FooterEntry},
};

/// Superblock number, block and payload length in 24, 18 and 22 bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PackedLocation(u64);

impl PackedLocation {
    pub fn new(number: u32, offset: u64, payload_bytes: u32) -> Self {
        Self((u64::from(number) << 40) | ((offset / BLOCK_BYTES) << 22) | u64::from(payload_bytes))
    }

    /// The number of the record's superblock.
    pub fn number(self) -> u32 {
        u32::try_from(self.0 >> 40).expect("24 bits remain")
    }

    /// Offset of the record in its file.
    pub fn offset(self) -> u64 {
        ((self.0 >> 22) & ((1 << 18) - 1)) * BLOCK_BYTES
    }

    pub fn payload_bytes(self) -> u32 {
        u32::try_from(self.0 & ((1 << 22) - 1)).expect("22 bits remain")
    }
}

/// Where one record of a chunk is stored. A record without payload is a tombstone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IndexEntry {
    pub key: ChunkKey,
    pub sequence: u64,
    pub location: PackedLocation,
}

const _: () = assert!(size_of::<IndexEntry>() == 56);

impl IndexEntry {
    pub fn is_tombstone(&self) -> bool {
        self.location.payload_bytes() == 0
    }

    /// Of two records of a chunk, the higher rank counts. For a moved record that is the new copy,
    /// because the old one's blocks may be freed.
    pub fn rank(&self) -> (u64, u32) {
        (self.sequence, self.location.number())
    }

    pub fn new(number: u32, entry: &FooterEntry) -> Self {
        let place = PackedLocation::new(number, entry.offset, entry.payload_bytes);
        Self { key: entry.key, sequence: entry.sequence, location: place }
    }
}

type Run = Arc<Vec<IndexEntry>>;

/// The newest record of every chunk in the directory.
#[derive(Debug, Default)]
pub(crate) struct Index {
    memtable: BTreeMap<ChunkKey, IndexEntry>,
    runs: Vec<Run>,
    chunks: u64,
    payload_bytes: u64,
    newest_sequence: u64,
}

impl Index {
    /// An index of recovered entries, which are sorted by key, with one for each key.
    pub(crate) fn new(mut entries: Vec<IndexEntry>) -> Self {
        debug_assert!(entries.is_sorted_by(|a, b| a.key < b.key));
        entries.shrink_to_fit();
        let payload_bytes =
            entries.iter().map(|entry| u64::from(entry.location.payload_bytes())).sum();
        Self {
            chunks: entries.len() as u64,
            payload_bytes,
            newest_sequence: entries.iter().map(|entry| entry.sequence).max().unwrap_or(0),
            memtable: BTreeMap::new(),
            runs: vec![Arc::new(entries)],
        }
    }

    /// Where the chunk is stored, if it is.
    pub(crate) fn get(&self, key: &ChunkKey) -> Option<&IndexEntry> {
        let in_run = |run: &'_ Run| run.binary_search_by_key(key, |entry| entry.key).ok();
        let newest = self
            .memtable
            .get(key)
            .or_else(|| self.runs.iter().rev().find_map(|run| in_run(run).map(|at| &run[at])));
        newest.filter(|entry| !entry.is_tombstone())
    }

    /// Adds a record of the current superblock. Returns the record that it replaces.
    pub(crate) fn insert(&mut self, entry: IndexEntry) -> Option<IndexEntry> {
        let replaced = self.get(&entry.key).copied();
        if let Some(old) = replaced {
            self.chunks -= 1;
            self.payload_bytes -= u64::from(old.location.payload_bytes());
        }
        if !entry.is_tombstone() {
            self.chunks += 1;
            self.payload_bytes += u64::from(entry.location.payload_bytes());
        }

        self.newest_sequence = self.newest_sequence.max(entry.sequence);
        self.memtable.insert(entry.key, entry);
        replaced
    }

    /// Computes the runs that follow from sealing the current superblock. That is slow for a large
    /// index, so it is separate from [`seal`](Self::seal), which blocks readers.
    pub(crate) fn merged_runs(&self) -> Vec<Run> {
        let mut runs = self.runs.clone();
        runs.push(Arc::new(self.memtable.values().copied().collect()));
        while let [.., older, newer] = &runs[..]
            && newer.len() * 2 > older.len()
        {
            let merged = Arc::new(merge(older, newer));
            runs.truncate(runs.len() - 2);
            runs.push(merged);
        }

        // With only one run left, there is nothing older for a tombstone to hide.
        if let [oldest] = &mut runs[..]
            && oldest.iter().any(IndexEntry::is_tombstone)
        {
            *oldest =
                Arc::new(oldest.iter().filter(|entry| !entry.is_tombstone()).copied().collect());
        }
        runs
    }

    /// Replaces the tree by `runs` from [`merged_runs`](Self::merged_runs). Returns the old
    /// contents, so that the caller can free them after it has released the lock.
    pub(crate) fn seal(&mut self, runs: Vec<Run>) -> impl Sized + use<> {
        (std::mem::take(&mut self.memtable), std::mem::replace(&mut self.runs, runs))
    }

    /// Up to `max` keys after `after` whose leading hash bits are in `leading`, in order.
    pub(crate) fn list(
        &self,
        leading: &RangeInclusive<u64>,
        after: Option<ChunkKey>,
        max: usize,
    ) -> Vec<ChunkKey> {
        let mut first = Hash([0; 32]);
        first.0[..8].copy_from_slice(&leading.start().to_be_bytes());
        let first = ChunkKey { hash: first, asset: AssetId(0) };
        let start = match after {
            Some(after) if after >= first => Bound::Excluded(after),
            _ => Bound::Included(first),
        };

        // The sources are ordered newest first, because the first one that has a key decides.
        let tail = self.memtable.range((start, Bound::Unbounded)).map(|(_, entry)| entry);
        let mut sources: Vec<Peekable<Box<dyn Iterator<Item = &IndexEntry> + '_>>> = Vec::new();
        sources.push((Box::new(tail) as Box<dyn Iterator<Item = &IndexEntry>>).peekable());
        for run in self.runs.iter().rev() {
            let from = run.partition_point(|entry| match start {
                Bound::Excluded(after) => entry.key <= after,
                _ => entry.key < first,
            });
            sources.push(
                (Box::new(run[from..].iter()) as Box<dyn Iterator<Item = &IndexEntry>>).peekable(),
            );
        }

        let mut keys = Vec::new();
        while keys.len() < max
            && let Some(key) =
                sources.iter_mut().filter_map(|source| source.peek().map(|entry| entry.key)).min()
            && key.hash.leading_u64() <= *leading.end()
        {
            // Every source moves past this key, but only its newest entry counts.
            let mut newest: Option<&IndexEntry> = None;
            for source in &mut sources {
                let entry = source.next_if(|entry| entry.key == key);
                newest = newest.or(entry);
            }
            if newest.is_some_and(|entry| !entry.is_tombstone()) {
                keys.push(key);
            }
        }
        keys
    }

    pub(crate) fn newest_sequence(&self) -> u64 {
        self.newest_sequence
    }

    /// All entries, also hidden ones. They can be gone through without the lock of the index.
    pub(crate) fn all_entries(&self) -> Vec<Run> {
        let unsealed = Arc::new(self.memtable.values().copied().collect());
        self.runs.iter().cloned().chain([unsealed]).collect()
    }

    pub(crate) fn chunks(&self) -> u64 {
        self.chunks
    }

    pub(crate) fn payload_bytes(&self) -> u64 {
        self.payload_bytes
    }
}

/// Merges two runs. `newer` wins.
fn merge(older: &[IndexEntry], newer: &[IndexEntry]) -> Vec<IndexEntry> {
    let mut out = Vec::with_capacity(older.len() + newer.len());
    let mut older = older.iter().peekable();
    for entry in newer {
        while let Some(before) = older.next_if(|old| old.key < entry.key) {
            out.push(*before);
        }
        // This skips the entry that the newer one replaces.
        older.next_if(|old| old.key == entry.key);
        out.push(*entry);
    }

    out.extend(older);
    out.shrink_to_fit();
    out
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn packed_location_round_trips_at_its_limits() {
        for (number, block, bytes) in [(0, 0, 0), ((1 << 24) - 1, (1 << 18) - 1, 2 << 20)] {
            let place = PackedLocation::new(number, block * BLOCK_BYTES, bytes);
            assert_eq!(
                (place.number(), place.offset(), place.payload_bytes()),
                (number, block * BLOCK_BYTES, bytes)
            );
        }
    }

    fn key(name: u8) -> ChunkKey {
        ChunkKey { hash: Hash::of(&[name]), asset: AssetId(u64::from(name % 3)) }
    }

    proptest! {
        #[test]
        fn behaves_like_one_map(
            changes in prop::collection::vec((0u8..40, prop::bool::weighted(0.3), prop::bool::weighted(0.1)), 1..200),
        ) {
            let mut index = Index::new(vec![]);
            let mut model = BTreeMap::new();

            for (sequence, (name, delete, seal)) in changes.into_iter().enumerate() {
                let sequence = sequence as u64;
                let payload_bytes = if delete { 0 } else { 10 };
                let replaced =
                    index.insert(IndexEntry { key: key(name), sequence, location: PackedLocation::new(1, 0, payload_bytes) });
                let expected =
                    if delete { model.remove(&key(name)) } else { model.insert(key(name), sequence) };
                prop_assert_eq!(replaced.map(|entry| entry.sequence), expected);
                if seal {
                    let runs = index.merged_runs();
                    index.seal(runs);
                }
            }

            prop_assert_eq!(index.chunks(), model.len() as u64);
            prop_assert_eq!(index.payload_bytes(), model.len() as u64 * 10);
            for name in 0..40 {
                prop_assert_eq!(index.get(&key(name)).map(|e| e.sequence), model.get(&key(name)).copied());
            }

            let mut listed = vec![];
            let half = 0..=u64::MAX / 2;
            loop {
                let page = index.list(&half, listed.last().copied(), 3);
                if page.is_empty() { break }
                listed.extend(page);
            }
            let expected: Vec<_> = model.into_keys().filter(|key| half.contains(&key.hash.leading_u64())).collect();
            prop_assert_eq!(listed, expected);
        }
    }
}
