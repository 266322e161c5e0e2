//! Keeps the copies on this node's disks, whichever those are at the moment.

use std::sync::{Arc, Mutex};

use vs_core::{
    id::{AssetId, DirId},
    sync::lock,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_meta::Meta;
use vsd_store::storage::store::ChunkStore;

use super::{report::DrainProgress, set_keeper::SetKeeper};

/// Counts and restores the copies on this node's disks. It begins anew when the disks change.
#[derive(Debug)]
pub struct DiskKeeper {
    meta: Meta,
    store: Arc<ChunkStore>,
    latest: Mutex<Arc<SetKeeper>>,
}

impl DiskKeeper {
    pub fn new(meta: Meta, store: Arc<ChunkStore>) -> Arc<Self> {
        let latest = Mutex::new(SetKeeper::new(meta.clone(), store.clone(), store.dirs()));
        Arc::new(Self { meta, store, latest })
    }

    /// Describes the disks, without a call on any.
    pub fn report(&self) -> v1::DisksReport {
        self.current().report()
    }

    /// Lists the assets that this node would lose with the disk of a directory. This blocks.
    pub fn assets_only_on(&self, dir: DirId) -> Option<Vec<AssetId>> {
        self.current().assets_only_on(dir)
    }

    /// Whether the counts are current, and the reconciler has found nothing more that it can do.
    pub fn is_idle(&self) -> bool {
        self.current().is_idle()
    }

    pub fn drain_progress(&self) -> DrainProgress {
        self.current().drain_progress()
    }

    /// Counts again whenever chunks or videos have changed. It runs for ever.
    #[boxed]
    pub async fn keep_counting(self: Arc<Self>) {
        self.store.keep_running(|_dirs| self.current().keep_counting()).await;
    }

    /// Runs a pass whenever something has changed. It runs for ever.
    #[boxed]
    pub async fn keep_reconciling(self: Arc<Self>) {
        self.store.keep_running(|_dirs| self.current().keep_reconciling()).await;
    }

    /// Looks for more damage on a disk of a mirror that has shown some. It runs for ever.
    #[boxed]
    pub async fn keep_searching_damage(self: Arc<Self>) {
        self.store.keep_running(|_dirs| self.current().keep_searching_damage()).await;
    }

    fn current(&self) -> Arc<SetKeeper> {
        let mut latest = lock(&self.latest);
        if latest.dirs.is_superseded() {
            *latest = SetKeeper::new(self.meta.clone(), self.store.clone(), self.store.dirs());
        }
        latest.clone()
    }
}
