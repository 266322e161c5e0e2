//! Counts the copies of each asset from the indexes in memory, so it wakes no disk.
//!
//! If all directories that hold an asset have the same tally of it, they have the same chunks. Only the
//! other assets are counted chunk by chunk, and again only once they have changed.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use vs_core::id::AssetId;

use super::dirs::{Copies, DirView, DiskId, Holders, ReconcilerHost};
use crate::storage::{ChunkKey, ChunkTally};

/// About how many keys are listed at a time. Each listing reads all indexes, and a key takes 40 bytes.
const LISTED_KEYS_MAX: u64 = 1_000_000;

/// How one asset lies on the disks of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AssetCopies {
    /// The number of distinct chunks of the asset.
    pub chunks: u64,
    /// The copies beyond the first of each chunk.
    pub extra_copies: u64,
    /// The directories on whose disk some chunk has its only intact copy.
    pub sole_dirs: BTreeSet<usize>,
    /// Whether a chunk has fewer reliable copies than are configured.
    pub is_degraded: bool,
    /// Whether the asset depends on several disks, although it should stay on one.
    pub is_scattered: bool,
    /// Whether a chunk has a damaged copy beside an intact one.
    pub(super) can_heal: bool,
    pub(super) has_surplus: bool,
    /// Whether a chunk in a draining directory can be copied, and whether one can be deleted there.
    pub needs_drain_copy: bool,
    pub(super) needs_drain_delete: bool,
    /// Whether a chunk in a draining directory has no intact copy anywhere.
    pub is_stranded: bool,
    /// The number of its chunks with an intact copy on each disk.
    pub(super) chunks_by_disk: BTreeMap<DiskId, u64>,
}

impl AssetCopies {
    /// Adds `chunks` chunks that all have these holders.
    fn add(&mut self, holders: &Holders, chunks: u64, views: &[DirView], copies: Copies) {
        self.chunks += chunks;
        self.extra_copies +=
            chunks * (holders.all().count() + holders.lost).saturating_sub(1) as u64;
        self.is_degraded |= holders.disks(views, DirView::is_reliable).len() < copies.count();

        let readable = holders.disks(views, |_| true);
        for disk in &readable {
            *self.chunks_by_disk.entry(*disk).or_default() += chunks;
        }
        match readable.len() {
            0 => {
                self.is_stranded |= holders.all().any(|dir| views[dir].is_draining);
                return;
            }
            1 => self.sole_dirs.extend(&holders.intact),
            _ => {}
        }

        let has_all_copies = holders.disks(views, DirView::keeps_copies).len() >= copies.count();
        let reliable = || holders.all().filter(|dir| views[*dir].is_reliable());
        self.can_heal |= holders.damaged.iter().any(|dir| views[*dir].keeps_copies());
        self.has_surplus |= has_all_copies && reliable().count() > copies.count();
        self.needs_drain_copy |= !has_all_copies && holders.all().any(|dir| views[dir].is_draining);
        self.needs_drain_delete |= has_all_copies && reliable().any(|dir| views[dir].is_draining);
    }

    pub(super) fn chunks_missing_on(&self, disk: DiskId) -> u64 {
        self.chunks - self.chunks_by_disk.get(&disk).copied().unwrap_or(0)
    }
}

/// What the indexes say of an asset. Its count holds while this is the same.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Stored {
    tallies: Vec<(usize, ChunkTally)>,
    damaged: Vec<(usize, ChunkKey)>,
    /// The number of failed deletes and removed files. Unless it is 0, some copies may be gone at the next start.
    suspect_causes: usize,
}

/// The copies of all assets of a node.
#[derive(Debug, Default)]
pub struct Census {
    assets: BTreeMap<AssetId, (Stored, Arc<AssetCopies>)>,
    /// For each directory, whether it was lost and whether it was reliable at the last count.
    health: Vec<(bool, bool)>,
}

impl Census {
    /// Counts what has changed. This can take seconds.
    pub fn update(&mut self, host: &impl ReconcilerHost) {
        let views = host.views();
        let health: Vec<_> = views.iter().map(|view| (view.is_lost, view.is_reliable())).collect();
        if health != self.health {
            *self = Self { health, assets: BTreeMap::new() };
        }

        let mut stored = BTreeMap::<AssetId, Stored>::new();
        for dir in 0..views.len() {
            let suspect_causes = host.reader(dir).suspect_causes();
            for (asset, tally) in host.reader(dir).asset_tallies() {
                let stored = stored.entry(asset).or_default();
                stored.tallies.push((dir, tally));
                stored.suspect_causes += suspect_causes;
            }
        }
        self.recount(host, &views, stored);
    }

    /// Returns the counts, for use while the next ones are made.
    #[must_use]
    pub fn snapshot(&self) -> BTreeMap<AssetId, Arc<AssetCopies>> {
        self.assets.iter().map(|(asset, (_, copies))| (*asset, copies.clone())).collect()
    }

    pub fn assets(&self) -> impl Iterator<Item = (AssetId, &AssetCopies)> {
        self.assets.iter().map(|(asset, (_, copies))| (*asset, &**copies))
    }

    fn recount(
        &mut self,
        host: &impl ReconcilerHost,
        views: &[DirView],
        mut stored: BTreeMap<AssetId, Stored>,
    ) {
        for dir in 0..views.len() {
            for key in host.reader(dir).damaged(None, usize::MAX) {
                stored.entry(key.asset).and_modify(|asset| asset.damaged.push((dir, key)));
            }
        }
        self.assets.retain(|asset, (counted, _)| stored.get(asset) == Some(counted));
        stored.retain(|asset, _| !self.assets.contains_key(asset));

        let mut unlisted = BTreeMap::new();
        let mut keys = 0;
        for (asset, stored) in stored {
            if let Some(copies) = count_by_tallies(host, views, asset, &stored) {
                self.assets.insert(asset, (stored, Arc::new(copies)));
                continue;
            }

            keys += stored.tallies.iter().map(|(_, tally)| tally.chunks).sum::<u64>();
            unlisted.insert(asset, stored);
            if keys >= LISTED_KEYS_MAX {
                self.count_by_chunks(host, views, std::mem::take(&mut unlisted));
                keys = 0;
            }
        }
        self.count_by_chunks(host, views, unlisted);
    }

    fn count_by_chunks(
        &mut self,
        host: &impl ReconcilerHost,
        views: &[DirView],
        assets: BTreeMap<AssetId, Stored>,
    ) {
        let mut listed = list_needed(host, &assets.keys().copied().collect());
        for (asset, stored) in assets {
            let mut copies = AssetCopies::default();
            for key in listed.remove(&asset).unwrap_or_default() {
                copies.add(&Holders::of(host, views, &key), 1, views, host.copies());
            }

            let sole_disks: BTreeSet<_> =
                copies.sole_dirs.iter().map(|dir| views[*dir].disk).collect();
            copies.is_scattered = sole_disks.len() > 1 && !host.may_spread(asset);
            self.assets.insert(asset, (stored, Arc::new(copies)));
        }
    }
}

/// Counts an asset without listing it, if that is possible.
fn count_by_tallies(
    host: &impl ReconcilerHost,
    views: &[DirView],
    asset: AssetId,
    stored: &Stored,
) -> Option<AssetCopies> {
    let is_intact = stored.damaged.is_empty() && stored.suspect_causes == 0;
    if !is_intact {
        return None;
    }
    let (_, first) = stored.tallies.first()?;
    let holders_of = |tallies: &[(usize, ChunkTally)]| {
        let intact = tallies.iter().map(|(dir, _)| *dir).filter(|dir| !views[*dir].is_lost);
        let intact: Vec<_> = intact.collect();
        Holders { lost: tallies.len() - intact.len(), intact, ..Holders::default() }
    };

    let mut copies = AssetCopies::default();
    if stored.tallies.iter().all(|(_, tally)| tally == first) {
        copies.add(&holders_of(&stored.tallies), first.chunks, views, host.copies());
    } else if host.copies() == Copies::Unset && host.may_spread(asset) {
        // A node of a cluster has millions of such chunks, and hardly any of them twice.
        for (dir, tally) in &stored.tallies {
            copies.add(&holders_of(&[(*dir, *tally)]), tally.chunks, views, Copies::Unset);
        }
    } else {
        return None;
    }
    Some(copies)
}

/// Lists the chunks of these assets that are no garbage, in the order in which they were written.
pub(super) fn list_needed(
    host: &impl ReconcilerHost,
    assets: &BTreeSet<AssetId>,
) -> BTreeMap<AssetId, Vec<ChunkKey>> {
    let mut seen = BTreeSet::new();
    let mut listed = BTreeMap::<AssetId, Vec<ChunkKey>>::new();
    for dir in 0..host.views().len() {
        let reader = host.reader(dir);
        let mut keys = reader.chunks_of(assets);
        keys.retain(|key| seen.insert(*key));
        keys.sort_by_cached_key(|key| reader.locate(key).map(|location| location.sequence));
        for key in keys {
            listed.entry(key.asset).or_default().push(key);
        }
    }

    for (asset, keys) in &mut listed {
        host.retain_needed(*asset, keys);
    }
    listed
}
