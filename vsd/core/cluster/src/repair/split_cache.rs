//! Remembers how the groups of an asset were [split](super::tallies), while it is being repaired.
//!
//! An asset is inspected at least three times: by the survey, before its commit, and after it. Decoding
//! its manifest and placing every group is most of that work. Unaffected groups stay so unless their
//! [`SplitBasis`] changes, so only the others have to be looked at again. What the nodes hold is never
//! cached: each inspection asks for fresh tallies (DUR-2).

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex},
};

use vs_core::{
    group::ChunkGroup,
    hash::{ChunkHash, Hash},
    id::{AssetId, Epoch, NodeId},
    layout::Scheme,
    sync::lock,
};
use vsd_core_engine::storage::ChunkTally;

/// Bounds the memory to some 20 MB. An asset counts as [`ENTRY_GROUPS`] groups, plus its affected ones.
const GROUPS_MAX: usize = 150_000;
const ENTRY_GROUPS: usize = 8;

/// The groups of an asset: the sums of the unaffected ones, and the others themselves.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupSplit {
    /// In the order of [`part_ids`](super::asset_placement::part_ids).
    pub(super) parts: Vec<PartSplit>,
    pub(super) unaffected_on: BTreeMap<NodeId, UnaffectedReplicas>,
}

impl GroupSplit {
    pub(super) fn affected_count(&self) -> usize {
        self.parts.iter().map(|part| part.affected.len()).sum()
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct PartSplit {
    pub(super) affected: Vec<ChunkGroup>,
    pub(super) unaffected_data_chunks: u64,
    /// How many losses of nodes the worst unaffected group survives.
    pub(super) survivable_losses: Option<usize>,
}

/// The unaffected replicas of one node.
#[derive(Clone, Debug, Default)]
pub(super) struct UnaffectedReplicas {
    pub(super) tally: ChunkTally,
    pub(super) bytes: u64,
}

/// What a split depends on, besides the states of its nodes.
#[derive(Clone, Debug)]
pub(super) struct SplitBasis {
    /// The hash over the hashes of all parts.
    pub(super) parts: Hash,
    pub(super) scheme: Scheme,
    /// The epochs of the layouts that agree on every unaffected group.
    pub(super) epochs: BTreeSet<Epoch>,
    /// The chunks that have misplaced replicas.
    pub(super) misplaced: BTreeSet<ChunkHash>,
}

impl SplitBasis {
    /// Whether every group that was unaffected on this basis is also on the one of `now`.
    fn holds_for(&self, now: &Self) -> bool {
        self.parts == now.parts
            && self.scheme == now.scheme
            && now.epochs.is_subset(&self.epochs)
            && now.misplaced.is_subset(&self.misplaced)
    }
}

/// The splits of the assets that have affected groups. Clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct SplitCache(Arc<Mutex<Contents>>);

#[derive(Debug, Default)]
struct Contents {
    splits: BTreeMap<AssetId, (SplitBasis, GroupSplit)>,
    groups: usize,
}

impl SplitCache {
    /// Removes the split of an asset, and returns it if its basis still holds.
    pub(super) fn take(&self, asset: AssetId, now: &SplitBasis) -> Option<GroupSplit> {
        let mut contents = lock(&self.0);
        let (basis, split) = contents.splits.remove(&asset)?;
        contents.groups -= cost_of(&split);
        basis.holds_for(now).then_some(split)
    }

    /// Remembers a split, unless the cache is full.
    pub(super) fn insert(&self, asset: AssetId, basis: SplitBasis, split: &GroupSplit) {
        let mut contents = lock(&self.0);
        if contents.groups + cost_of(split) > GROUPS_MAX {
            return;
        }

        contents.groups += cost_of(split);
        if let Some((_, replaced)) = contents.splits.insert(asset, (basis, split.clone())) {
            contents.groups -= cost_of(&replaced);
        }
    }

    pub(super) fn clear(&self) {
        *lock(&self.0) = Contents::default();
    }
}

fn cost_of(split: &GroupSplit) -> usize {
    ENTRY_GROUPS + split.affected_count()
}
