//! [`AdminService`], which the files of this crate give its operations.

use std::sync::Arc;

use tokio::sync::watch;
use vs_core::id::NodeId;
use vsd_cluster::{
    disks::keeper::DiskKeeper, journal::given_up::keeper::GivenUpKeeper,
    repair::service::RepairService,
};
use vsd_library::{Library, videos::unstored_chunks::UnstoredChunks};
use vsd_meta::Meta;
use vsd_store::{maintenance::service::MaintenanceService, storage::store::ChunkStore};

use crate::doctor::failed_checks::FailedChecks;

/// Runs the cluster: its status, nodes, layouts, jobs and settings. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct AdminService {
    pub node: NodeId,
    /// When this node became ready.
    pub started_ms: u64,
    /// True once the daemon stops. Streams then end, or they would keep their connections open.
    pub shutdown: watch::Receiver<bool>,
    pub meta: Meta,
    pub store: Arc<ChunkStore>,
    pub disks: Arc<DiskKeeper>,
    pub given_up: Arc<GivenUpKeeper>,
    pub failed_checks: FailedChecks,
    pub maintenance: MaintenanceService,
    pub repair: RepairService,
    pub library: Library,
    pub unstored_chunks: UnstoredChunks,
}
