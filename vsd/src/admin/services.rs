//! [`Services`]: the parts of a running node that requests are answered from.

use std::sync::Arc;

use tokio::sync::watch;
use vs_core::id::NodeId;

use crate::{
    encode::workshop::NodeWorkshop,
    events::service::EventService,
    library::{reader::NodeReader, service::Library, unstored_chunks::UnstoredChunks},
    live::service::LiveService,
    maintenance::service::MaintenanceService,
    meta::handle::Meta,
    repair::service::RepairService,
    search::service::SearchService,
    storage::store::ChunkStore,
    thumbnails::service::Thumbnails,
    tier::service::TierService,
    upload::sessions::Uploader,
};

/// What gRPC, the HTTP API and the pages answer from. It is cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Services {
    pub(crate) library: Library,
    pub(crate) events: EventService,
    pub(crate) tiers: TierService,
    pub(crate) search: Arc<SearchService>,
    pub(crate) live: Arc<LiveService>,
    pub(crate) reader: Arc<NodeReader>,
    pub(crate) unstored_chunks: UnstoredChunks,
    pub(crate) thumbnails: Arc<Thumbnails>,
    pub(crate) uploader: Uploader,
    pub(crate) repair: RepairService,
    pub(crate) maintenance: MaintenanceService,
    pub(crate) meta: Meta,
    pub(crate) store: Arc<ChunkStore>,
    pub(crate) node: NodeId,
    pub(crate) started_ms: u64,
    pub(crate) workshop: Arc<NodeWorkshop>,
    /// True once the daemon stops. Streams then end, or they would keep their connections open.
    pub(crate) shutdown: watch::Receiver<bool>,
}
