//! Keeps garbage collection from deleting a chunk that a sender with newer metadata relies on.
//!
//! A sender that stores or checks a chunk includes its applied log index. A higher index than that
//! of a delete decision voids the decision: the chunk may be needed again.
//!
//! A delete registers with the fence, which checks its decision. A request for a chunk records its
//! index, waits for deletes in flight, and then looks for the chunk. So one of them always knows of
//! the other:
//! - A request before the check makes the delete void.
//! - A request after the check waits until the delete has ended, and does not find the chunk.
//!
//! Chunks of untracked assets are never deleted. A request from before tracking began cannot have a
//! higher index than a decision based on a later linearizable read.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::id::AssetId;

/// A decision to delete chunks of an asset, made at this log index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeleteDecision {
    pub asset: AssetId,
    pub index: u64,
}

/// Deletes that were started together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DeleteBatchId(u64);

/// Recorded requests and deletes in flight.
#[derive(Clone, Debug, Default)]
pub struct GcFence {
    /// The highest log index of a sender, by tracked asset.
    sender_index: BTreeMap<AssetId, u64>,
    /// The batches of deletes that have begun and not ended, with their assets.
    deletes_in_flight: BTreeMap<DeleteBatchId, BTreeSet<AssetId>>,
    next_batch: u64,
}

impl GcFence {
    /// Requests for chunks of these assets are recorded from now on.
    pub fn track(&mut self, assets: impl IntoIterator<Item = AssetId>) {
        for asset in assets {
            self.sender_index.entry(asset).or_insert(0);
        }
    }

    /// Requests are not recorded any more, so every decision about these assets is void.
    pub fn untrack(&mut self, assets: impl IntoIterator<Item = AssetId>) {
        for asset in assets {
            self.sender_index.remove(&asset);
        }
    }

    /// A sender that has applied the log up to `index` stores or checks chunks of the asset.
    pub fn record_sender_index(&mut self, asset: AssetId, index: u64) {
        if let Some(highest) = self.sender_index.get_mut(&asset) {
            *highest = index.max(*highest);
        }
    }

    /// Begins the deletes whose decisions are still valid. Returns their batch, and for each
    /// decision whether it is valid.
    pub fn begin_deletes(&mut self, decisions: &[DeleteDecision]) -> (DeleteBatchId, Vec<bool>) {
        let is_void = |heard: &u64, decision: &DeleteDecision| *heard > decision.index;

        let mut are_valid = Vec::with_capacity(decisions.len());
        let mut assets = BTreeSet::new();
        for decision in decisions {
            // A decision about an untracked asset is void, because requests were not recorded.
            let is_valid = self
                .sender_index
                .get(&decision.asset)
                .is_some_and(|heard| !is_void(heard, decision));
            if is_valid {
                assets.insert(decision.asset);
            }
            are_valid.push(is_valid);
        }

        let batch = DeleteBatchId(self.next_batch);
        self.next_batch += 1;
        self.deletes_in_flight.insert(batch, assets);
        (batch, are_valid)
    }

    /// Records that a batch of deletes has completed or failed.
    pub fn end_deletes(&mut self, batch: DeleteBatchId) {
        self.deletes_in_flight.remove(&batch);
    }

    /// Deletes of the asset that are in flight.
    #[must_use]
    pub fn in_flight(&self, asset: AssetId) -> BTreeSet<DeleteBatchId> {
        self.deletes_in_flight
            .iter()
            .filter(|(_, assets)| assets.contains(&asset))
            .map(|(batch, _)| *batch)
            .collect()
    }

    /// Whether all of these batches have ended.
    #[must_use]
    pub fn have_finished(&self, batches: &BTreeSet<DeleteBatchId>) -> bool {
        batches.iter().all(|batch| !self.deletes_in_flight.contains_key(batch))
    }
}
