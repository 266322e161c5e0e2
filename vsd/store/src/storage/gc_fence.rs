//! The node's [`GcFence`](fence::GcFence), shared by the writers of its directories and the
//! handlers of requests. Its lock is held for a lookup only, never while a disk works.

use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex, MutexGuard},
};

use tokio::sync::Notify;
use vs_core::{id::AssetId, sync::lock};
use vsd_base::boxed;
use vsd_core_cluster::gc::fence::{self, DeleteBatchId, DeleteDecision};

/// Keeps garbage collection from deleting a replica that a sender with newer metadata counts on.
#[derive(Debug, Default)]
pub(crate) struct SharedGcFence {
    fence: Mutex<fence::GcFence>,
    ended: Notify,
}

/// Deletes that a writer is making; they end when this is dropped.
#[derive(Debug)]
pub(crate) struct ActiveDeletes<'a> {
    of: &'a SharedGcFence,
    batch: DeleteBatchId,
}

/// Assets that garbage collection decides about. Once this is dropped, every decision about them is
/// void. There is one at a time.
#[derive(Debug)]
pub struct AssetWatch {
    of: Arc<SharedGcFence>,
    assets: BTreeSet<AssetId>,
}

impl SharedGcFence {
    /// Begins a watch that has no assets yet.
    pub(crate) fn watch(self: &Arc<Self>) -> AssetWatch {
        AssetWatch { of: Arc::clone(self), assets: BTreeSet::new() }
    }

    /// Records that a node with the state at `index` stores or checks chunks of the asset.
    pub(crate) fn record_sender_index(&self, asset: AssetId, index: u64) {
        self.lock().record_sender_index(asset, index);
    }

    /// Begins those deletes whose decision still holds, and returns which these are.
    pub(crate) fn begin_deletes(
        &self,
        decisions: &[DeleteDecision],
    ) -> (ActiveDeletes<'_>, Vec<bool>) {
        let (batch, is_valid) = self.lock().begin_deletes(decisions);
        (ActiveDeletes { of: self, batch }, is_valid)
    }

    /// Returns once every delete of the asset has ended that is in flight now.
    #[boxed]
    pub(crate) async fn wait_for_deletes(&self, asset: AssetId) {
        let in_flight = self.lock().in_flight(asset);
        loop {
            // Registered before the check, so that a delete that ends in between is not missed.
            let mut ended = std::pin::pin!(self.ended.notified());
            ended.as_mut().enable();
            if self.lock().have_finished(&in_flight) {
                return;
            }
            ended.await;
        }
    }

    /// Every change is one insertion or removal, so a panic elsewhere leaves it consistent.
    fn lock(&self) -> MutexGuard<'_, fence::GcFence> {
        lock(&self.fence)
    }
}

/// Runs when the writer panics, too, so that nobody waits for it.
impl Drop for ActiveDeletes<'_> {
    fn drop(&mut self) {
        self.of.lock().end_deletes(self.batch);
        self.of.ended.notify_waiters();
    }
}

impl AssetWatch {
    /// Adds assets to the watch.
    pub fn add(&mut self, assets: &BTreeSet<AssetId>) {
        self.of.lock().track(assets.iter().copied());
        self.assets.extend(assets);
    }

    /// Stops watching all assets but these.
    pub fn retain_only(&mut self, assets: &BTreeSet<AssetId>) {
        self.of.lock().untrack(self.assets.difference(assets).copied());
        self.assets.retain(|asset| assets.contains(asset));
    }
}

impl Drop for AssetWatch {
    fn drop(&mut self) {
        self.retain_only(&BTreeSet::new());
    }
}
