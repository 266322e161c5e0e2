//! [`AdminService`], which the files of this crate give its operations.

use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
};

use tokio::sync::watch;
use vs_core::{id::NodeId, sync::lock};
use vsd_cluster::{
    disk_changes::manager::DiskManager, disks::keeper::DiskKeeper,
    journal::given_up::keeper::GivenUpKeeper, repair::service::RepairService,
};
use vsd_library::{Library, videos::unstored_chunks::UnstoredChunks};
use vsd_meta::Meta;
use vsd_store::{maintenance::service::MaintenanceService, storage::store::ChunkStore};

/// Runs the cluster: its status, nodes, layouts, jobs and settings. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct AdminService {
    pub node: NodeId,
    /// When this node became ready.
    pub started_ms: u64,
    /// Whether `vsd dev` has started this node, so that its chunks count as no copy.
    pub is_throwaway: bool,
    /// True once the daemon stops. Streams then end, or they would keep their connections open.
    pub shutdown: watch::Receiver<bool>,
    pub meta: Meta,
    pub store: Arc<ChunkStore>,
    pub disks: Arc<DiskKeeper>,
    pub disk_manager: Arc<DiskManager>,
    pub given_up: Arc<GivenUpKeeper>,
    pub failed_checks: FailedChecks,
    pub maintenance: MaintenanceService,
    pub repair: RepairService,
    pub library: Library,
    pub unstored_chunks: UnstoredChunks,
}

/// The names of this node's checks that failed when they last ran. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct FailedChecks(Arc<Mutex<BTreeSet<&'static str>>>);

impl FailedChecks {
    #[must_use]
    pub fn names(&self) -> Vec<String> {
        lock(&self.0).iter().map(|name| (*name).to_owned()).collect()
    }

    pub(crate) fn replace(&self, names: BTreeSet<&'static str>) {
        *lock(&self.0) = names;
    }
}
