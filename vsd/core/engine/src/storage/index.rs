//! The index: where each chunk of the directory is stored.
//!
//! The current superblock is indexed by a tree, and everything sealed by a few sorted arrays
//! ("runs"). A run is merged into the previous one when it is half as long, so their number is
//! logarithmic. An entry takes 56 bytes, and at most 64 with all overhead.
//!
//! Newer entries hide older ones: the tree hides the runs, and later runs hide earlier ones. A
//! deleted chunk is an entry without payload until it is merged into the oldest run.
//!
//! A merge needs the memory of its runs twice. So the index is split by the first bits of the hash
//! into shards, each with a tree and runs of its own, which are merged one after the other.

use std::{
    collections::BTreeMap,
    iter::Peekable,
    ops::{Bound, RangeInclusive},
    sync::Arc,
};

use vs_core::{hash::Hash, id::AssetId};

use super::{
    chunk::{ChunkKey, ChunkTally},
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

    /// Returns the rank that decides between two records of a chunk: the higher wins. For a moved
    /// record that is the new copy, because the old one's blocks may be freed.
    pub fn rank(&self) -> (u64, u32) {
        (self.sequence, self.location.number())
    }

    pub fn new(number: u32, entry: &FooterEntry) -> Self {
        let place = PackedLocation::new(number, entry.offset, entry.payload_bytes);
        Self { key: entry.key, sequence: entry.sequence, location: place }
    }
}

type Run = Arc<Vec<IndexEntry>>;

const SHARD_BITS: u32 = 4;
pub(crate) const SHARDS: usize = 1 << SHARD_BITS;

/// The shard of a hash that begins with these bits.
fn shard_of(leading: u64) -> usize {
    usize::try_from(leading >> (u64::BITS - SHARD_BITS)).expect("four bits remain")
}

/// The records that recovery has found, in the shards of the index that they will become.
#[derive(Debug, Default)]
pub(crate) struct FoundEntries(pub(crate) [Vec<IndexEntry>; SHARDS]);

impl FoundEntries {
    pub(crate) fn push(&mut self, entry: IndexEntry) {
        self.0[shard_of(entry.key.hash.leading_u64())].push(entry);
    }

    /// The shard that has the records of this key.
    pub(crate) fn shard_with(&self, key: &ChunkKey) -> &[IndexEntry] {
        &self.0[shard_of(key.hash.leading_u64())]
    }
}

/// The newest record of every chunk in the directory.
#[derive(Debug, Default)]
pub(crate) struct Index {
    shards: [Shard; SHARDS],
    assets: BTreeMap<AssetId, ChunkTally>,
    chunks: u64,
    payload_bytes: u64,
    newest_sequence: u64,
}

#[derive(Debug, Default)]
struct Shard {
    memtable: BTreeMap<ChunkKey, IndexEntry>,
    runs: Vec<Run>,
}

impl Index {
    /// An index of recovered entries. Each shard is sorted by key, with one entry for each key and
    /// no tombstone.
    pub(crate) fn new(found: FoundEntries) -> Self {
        let mut index = Self::default();
        for (at, mut entries) in found.0.into_iter().enumerate() {
            debug_assert!(entries.is_sorted_by(|a, b| a.key < b.key));
            entries.shrink_to_fit();
            entries.iter().for_each(|entry| index.count_in(entry));
            if !entries.is_empty() {
                index.shards[at].runs.push(Arc::new(entries));
            }
        }
        index
    }

    /// Where the chunk is stored, if it is.
    pub(crate) fn get(&self, key: &ChunkKey) -> Option<&IndexEntry> {
        self.shards[shard_of(key.hash.leading_u64())].get(key)
    }

    /// Adds a record of the current superblock. Returns the record that it replaces.
    pub(crate) fn insert(&mut self, entry: IndexEntry) -> Option<IndexEntry> {
        let replaced = self.get(&entry.key).copied();
        if let Some(old) = &replaced {
            self.count_out(old);
        }

        self.count_in(&entry);
        self.shards[shard_of(entry.key.hash.leading_u64())].memtable.insert(entry.key, entry);
        replaced
    }

    fn count_in(&mut self, entry: &IndexEntry) {
        self.newest_sequence = self.newest_sequence.max(entry.sequence);
        if !entry.is_tombstone() {
            self.chunks += 1;
            self.payload_bytes += u64::from(entry.location.payload_bytes());
            self.assets.entry(entry.key.asset).or_default().add(&entry.key.hash);
        }
    }

    fn count_out(&mut self, entry: &IndexEntry) {
        self.chunks -= 1;
        self.payload_bytes -= u64::from(entry.location.payload_bytes());

        let tally = self.assets.get_mut(&entry.key.asset).expect("it was counted in");
        tally.remove(&entry.key.hash);
        if tally.chunks == 0 {
            self.assets.remove(&entry.key.asset);
        }
    }

    /// Computes the runs of a shard that follow from sealing the current superblock. That is slow
    /// for a large index, so it is separate from [`seal`](Self::seal), which blocks readers.
    pub(crate) fn merged_runs(&self, shard: usize) -> Vec<Run> {
        self.shards[shard].merged_runs()
    }

    /// Replaces the tree of a shard by `runs` from [`merged_runs`](Self::merged_runs). Returns the
    /// old contents, so that the caller can free them after it has released the lock.
    pub(crate) fn seal(&mut self, shard: usize, runs: Vec<Run>) -> impl Sized + use<> {
        std::mem::replace(&mut self.shards[shard], Shard { memtable: BTreeMap::new(), runs })
    }

    /// Up to `max` keys after `after` whose leading hash bits are in `leading`, in order.
    pub(crate) fn list(
        &self,
        leading: &RangeInclusive<u64>,
        after: Option<ChunkKey>,
        max: usize,
    ) -> Vec<ChunkKey> {
        let from = after.map_or(0, |key| key.hash.leading_u64()).max(*leading.start());

        let mut keys = Vec::new();
        for shard in self.shards.iter().take(shard_of(*leading.end()) + 1).skip(shard_of(from)) {
            if keys.len() < max {
                keys.extend(shard.list(leading, after, max - keys.len()));
            }
        }
        keys
    }

    pub(crate) fn newest_sequence(&self) -> u64 {
        self.newest_sequence
    }

    /// All entries, also hidden ones. They can be gone through without the lock of the index.
    pub(crate) fn all_entries(&self) -> Vec<Run> {
        let of_shard = |shard: &Shard| {
            let unsealed = Arc::new(shard.memtable.values().copied().collect());
            [shard.runs.clone(), vec![unsealed]].concat()
        };
        self.shards.iter().flat_map(of_shard).collect()
    }

    /// What is stored of each asset.
    pub(crate) fn assets(&self) -> &BTreeMap<AssetId, ChunkTally> {
        &self.assets
    }

    pub(crate) fn chunks(&self) -> u64 {
        self.chunks
    }

    pub(crate) fn payload_bytes(&self) -> u64 {
        self.payload_bytes
    }
}

impl Shard {
    fn get(&self, key: &ChunkKey) -> Option<&IndexEntry> {
        let in_run = |run: &'_ Run| run.binary_search_by_key(key, |entry| entry.key).ok();
        let newest = self
            .memtable
            .get(key)
            .or_else(|| self.runs.iter().rev().find_map(|run| in_run(run).map(|at| &run[at])));
        newest.filter(|entry| !entry.is_tombstone())
    }

    fn merged_runs(&self) -> Vec<Run> {
        let mut runs = self.runs.clone();
        if self.memtable.is_empty() {
            return runs;
        }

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

    fn list(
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
            let mut index = Index::default();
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
                    for shard in 0..SHARDS {
                        let runs = index.merged_runs(shard);
                        index.seal(shard, runs);
                    }
                }
            }

            prop_assert_eq!(index.chunks(), model.len() as u64);
            prop_assert_eq!(index.payload_bytes(), model.len() as u64 * 10);
            for name in 0..40 {
                prop_assert_eq!(index.get(&key(name)).map(|e| e.sequence), model.get(&key(name)).copied());
            }

            let mut tallies: BTreeMap<_, ChunkTally> = BTreeMap::new();
            model.keys().for_each(|key| tallies.entry(key.asset).or_default().add(&key.hash));
            prop_assert_eq!(index.assets(), &tallies);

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
