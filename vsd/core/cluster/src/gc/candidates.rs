//! Finds the assets of which a node may hold garbage, so that a pass lists only their chunks.
//!
//! The index has a [tally](ChunkTally) of each asset. If that is the tally of the needed chunks, there
//! is no garbage, and none can appear until the tally or the asset changes. So a manifest is read
//! once, and a pass over a library in which nothing has happened reads none.
//!
//! This only narrows the search, and may use a stale state. The [planner](super::planner) decides what
//! is deleted, so a mistake here could leave garbage, but never lose a chunk.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use vs_core::id::{AssetId, NodeId};
use vsd_core_engine::storage::{ChunkKey, ChunkTally};
use vsd_core_state::meta::TableError;

use super::{
    needed::{NeededChunks, NodeRetention},
    planner::SLICE_KEYS_MAX,
};
use crate::cluster::{io::MetaState, scan::ChangeCursor};

/// About how many keys are taken from the index at a time. The index is ordered by hash, so each time
/// all of it is read. A key takes 40 bytes.
const LISTED_KEYS_MAX: u64 = 1_000_000;

/// The chunks that the current pass has yet to look at, and what earlier passes have found.
#[derive(Debug, Default)]
pub struct GcCandidates {
    cursor: ChangeCursor,
    /// The assets without garbage, and what was stored of each when that was seen.
    clean: BTreeMap<AssetId, ChunkTally>,
    /// With the number of their chunks.
    unlisted: VecDeque<(AssetId, u64)>,
    /// Ordered by asset, so that a slice needs few manifests.
    listed: VecDeque<ChunkKey>,
}

impl GcCandidates {
    /// Chooses the assets of a new pass among those that are `stored`. It gives up early once
    /// `is_stopping` holds.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn begin_pass(
        &mut self,
        state: &impl MetaState,
        node: NodeId,
        stored: &BTreeMap<AssetId, ChunkTally>,
        is_stopping: impl Fn() -> bool,
    ) -> Result<(), TableError> {
        self.unlisted = VecDeque::new();
        self.listed = VecDeque::new();
        let changed = self.cursor.advance(state)?;
        self.clean.retain(|asset, tally| {
            stored.get(asset) == Some(tally)
                && changed.as_ref().is_some_and(|it| !it.contains(asset))
        });

        let retention = NodeRetention::new(state.view(), node)?;
        for (&asset, &tally) in stored.iter() {
            if is_stopping() {
                break;
            }
            if self.clean.contains_key(&asset) {
                continue;
            }
            match retention.needed_chunks(asset)? {
                NeededChunks::All => {}
                NeededChunks::Only(needed) if tally.holds_exactly(needed.iter().collect()) => {
                    self.clean.insert(asset, tally);
                }
                _ => self.unlisted.push_back((asset, tally.chunks)),
            }
        }
        Ok(())
    }

    /// The next [`SLICE_KEYS_MAX`] chunks of the pass, or fewer at its end. `chunks_of` lists what is
    /// stored of some assets, in any order.
    pub fn next_slice(
        &mut self,
        chunks_of: impl Fn(&BTreeSet<AssetId>) -> Vec<ChunkKey>,
    ) -> Vec<ChunkKey> {
        while self.listed.len() < SLICE_KEYS_MAX && !self.unlisted.is_empty() {
            let mut assets = BTreeSet::new();
            let mut expected = 0;
            while expected < LISTED_KEYS_MAX
                && let Some((asset, chunks)) = self.unlisted.pop_front()
            {
                assets.insert(asset);
                expected += chunks;
            }

            let mut keys = chunks_of(&assets);
            keys.sort_unstable_by_key(|key| (key.asset, key.hash));
            keys.dedup();
            self.listed.extend(keys);
        }

        let slice: Vec<_> = self.listed.drain(..self.listed.len().min(SLICE_KEYS_MAX)).collect();
        if self.listed.is_empty() {
            self.listed.shrink_to_fit();
        }
        slice
    }
}

#[cfg(test)]
mod tests {
    use vs_core::hash::Hash;
    use vsd_core_state::{meta::Command, testing::video_id};

    use super::*;
    use crate::repair::stage::TestCluster;

    fn key(asset: AssetId, byte: u8) -> ChunkKey {
        ChunkKey { asset, hash: Hash::of(&[byte]) }
    }

    /// The assets whose chunks a pass lists.
    fn listed(
        candidates: &mut GcCandidates,
        cluster: &TestCluster,
        stored: &[ChunkKey],
    ) -> BTreeSet<AssetId> {
        let mut tallies = BTreeMap::<AssetId, ChunkTally>::new();
        for key in stored {
            tallies.entry(key.asset).or_default().add(&key.hash);
        }
        candidates.begin_pass(&cluster.state(), NodeId(1), &tallies, || false).expect("readable");

        let chunks_of = |assets: &BTreeSet<_>| {
            stored.iter().copied().filter(|key| assets.contains(&key.asset)).collect()
        };
        candidates.next_slice(chunks_of).iter().map(|key| key.asset).collect()
    }

    #[test]
    fn a_mirrored_asset_is_not_listed() {
        let cluster = TestCluster::of(3);
        let asset = cluster.add_video(1);
        let stored = [key(asset, 1), key(asset, 101)].repeat(2);
        assert_eq!(listed(&mut GcCandidates::default(), &cluster, &stored), [].into());
    }

    #[test]
    fn an_asset_is_listed_once_it_or_its_chunks_have_changed() {
        let cluster = TestCluster::of(3);
        let [first, second] = [1, 2].map(|n| cluster.add_video(n));
        let mut stored = vec![key(first, 1), key(first, 101), key(second, 2), key(second, 102)];
        let mut candidates = GcCandidates::default();
        assert_eq!(listed(&mut candidates, &cluster, &stored), [].into());
        assert_eq!(candidates.clean.len(), 2);

        // There are as many chunks as before, but one is not the right one.
        stored[1] = key(first, 7);
        assert_eq!(listed(&mut candidates, &cluster, &stored), [first].into());

        cluster.run(Command::VideoTrash { video: video_id(2) });
        cluster.run(Command::VideoPurge { video: video_id(2) });
        assert_eq!(listed(&mut candidates, &cluster, &stored), [first, second].into());
    }
}
