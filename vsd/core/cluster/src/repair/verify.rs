//! Verifies new replicas before the old ones are deleted: when an asset moves to a newer layout or
//! version (DUR-2).
//!
//! Invariants:
//! - Reading a long asset takes hours, in which a node may lose what was read first. So everything
//!   is checked once more at the end, and that counts only if no node reports a change of its disks
//!   meanwhile.
//! - Verified replicas are remembered, so that an interrupted verification goes on. The memory for
//!   that is bounded; the rest is read again.

#[cfg(test)]
mod tests;

use std::{
    collections::{HashMap, HashSet},
    sync::{Arc, Mutex, MutexGuard},
};

use vs_core::{
    hash::ChunkHash,
    id::{AssetId, NodeId},
    state::{NodeState, ReplicaState},
    sync::lock,
};

/// How often everything is checked again before the verification is put off.
const RECHECKS_MAX: u32 = 3;

/// What the caller of an [`AssetVerification`] has to do next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VerifyStep {
    /// Read the replicas of this part that are not verified.
    Read(usize),
    /// Check that all replicas of this part are stored.
    Recheck(usize),
    /// All replicas are stored.
    Done,
    /// Disks change too often.
    GiveUp,
}

/// The verification of one asset. `M` is the state of the disks of its nodes.
#[derive(Clone, Debug)]
pub struct AssetVerification<M> {
    parts_to_read: usize,
    parts_to_recheck: usize,
    /// Parts that were read, and those that were checked since.
    read: usize,
    rechecked: usize,
    /// The state of the disks when the current recheck began.
    disks: Option<M>,
    rechecks: u32,
}

impl<M: PartialEq> AssetVerification<M> {
    /// Starts a verification that reads so many parts, and then rechecks so many.
    #[must_use]
    pub fn new(parts_to_read: usize, parts_to_recheck: usize) -> Self {
        Self { parts_to_read, parts_to_recheck, read: 0, rechecked: 0, disks: None, rechecks: 0 }
    }

    /// The next step, when all earlier ones have succeeded.
    pub fn next_step(&mut self, disks: M) -> VerifyStep {
        if self.read < self.parts_to_read {
            self.read += 1;
            return VerifyStep::Read(self.read - 1);
        }

        // A recheck counts only if the disks stay the same from its start to its end.
        if self.disks.as_ref().is_some_and(|before| *before != disks) {
            self.restart_recheck();
        }
        if self.disks.is_none() {
            if self.rechecks == RECHECKS_MAX {
                return VerifyStep::GiveUp;
            }
            self.rechecks += 1;
            self.disks = Some(disks);
        }

        if self.rechecked < self.parts_to_recheck {
            self.rechecked += 1;
            return VerifyStep::Recheck(self.rechecked - 1);
        }
        VerifyStep::Done
    }

    fn restart_recheck(&mut self) {
        self.disks = None;
        self.rechecked = 0;
    }

    /// A node did not answer: everything is checked again.
    pub fn restart_after_wait(&mut self) {
        self.restart_recheck();
        self.rechecks = 0;
    }
}

/// The state of a replica that has to be on a node: stored, missing for good, or unknown as long as
/// the node may still report it. A node that is not in the newest layout is not waited for.
#[must_use]
pub fn required_replica(
    node: NodeState,
    replica: ReplicaState,
    is_in_layout: bool,
) -> ReplicaState {
    match replica {
        _ if node.is_silent() && is_in_layout => ReplicaState::Unknown,
        _ if !node.is_up() => ReplicaState::Missing,
        ReplicaState::Damaged => ReplicaState::Missing,
        state => state,
    }
}

/// Replicas that were just read or written, and are durable.
#[derive(Debug)]
pub struct VerifiedReplicas {
    pairs: HashMap<AssetId, HashSet<(NodeId, ChunkHash)>>,
    count: usize,
    count_max: usize,
}

impl VerifiedReplicas {
    #[must_use]
    pub fn new(count_max: usize) -> Self {
        Self { pairs: HashMap::new(), count: 0, count_max }
    }

    /// Remembers a replica, unless the limit is reached.
    pub fn insert(&mut self, asset: AssetId, node: NodeId, chunk: ChunkHash) {
        if self.count < self.count_max && self.pairs.entry(asset).or_default().insert((node, chunk))
        {
            self.count += 1;
        }
    }

    #[must_use]
    pub fn contains(&self, asset: AssetId, pair: &(NodeId, ChunkHash)) -> bool {
        self.pairs.get(&asset).is_some_and(|pairs| pairs.contains(pair))
    }

    /// Forgets all replicas of an asset.
    pub fn forget(&mut self, asset: AssetId) {
        self.count -= self.pairs.remove(&asset).map_or(0, |pairs| pairs.len());
    }

    /// Forgets the assets for which `keep` is false.
    pub fn retain(&mut self, keep: impl Fn(AssetId) -> bool) {
        self.pairs.retain(|asset, _| keep(*asset));
        self.count = self.pairs.values().map(HashSet::len).sum();
    }
}

/// The most replicas that a [`VerificationCache`] remembers.
pub(crate) const VERIFIED_MAX: usize = 500_000;

/// Replicas that were verified in this leader term, shared by all that write and verify.
#[derive(Clone, Debug)]
pub(crate) struct VerificationCache(Arc<Mutex<VerifiedReplicas>>);

impl Default for VerificationCache {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(VerifiedReplicas::new(VERIFIED_MAX))))
    }
}

impl VerificationCache {
    pub(crate) fn lock(&self) -> MutexGuard<'_, VerifiedReplicas> {
        lock(&self.0)
    }
}
