//! [`Node`]: the parts of a running node that requests are answered from.

use std::sync::{Arc, Mutex};

use tokio::sync::watch;
use vs_core::error::Failure;
use vs_core::id::NodeId;
use vsd_access::local_users::LocalUsers;
use vsd_cluster::tier::service::TierService;
use vsd_events::service::EventService;
use vsd_library::{
    Library, clip::service::Clipper, encode::encoder_host::NodeEncoderHost,
    thumbnails::service::Thumbnails, upload::sessions::Uploader, videos::reader::NodeReader,
};
use vsd_live::service::LiveService;
use vsd_meta::Meta;
use vsd_search::service::SearchService;
use vsd_store::storage::store::ChunkStore;

use crate::{backup::nightly::BackupScheduler, service::AdminService};

/// What gRPC, the HTTP API and the pages answer from. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct Node {
    pub id: NodeId,
    /// True once the daemon stops. Streams then end, or they would keep their connections open.
    pub shutdown: watch::Receiver<bool>,
    pub meta: Meta,
    pub store: Arc<ChunkStore>,
    pub reader: Arc<NodeReader>,
    pub encoder_host: Arc<NodeEncoderHost>,

    pub admin: AdminService,
    pub backups: BackupScheduler,
    pub clipper: Arc<Clipper>,
    pub events: EventService,
    pub library: Library,
    pub live: Arc<LiveService>,
    pub search: Arc<SearchService>,
    pub thumbnails: Arc<Thumbnails>,
    pub tiers: TierService,
    pub erasure_delay: Arc<Mutex<Option<ErasureDelay>>>,
    pub local_users: Arc<LocalUsers>,
    pub uploader: Uploader,
}

/// Why the words of purged videos are still on this node after an attempt to erase them.
#[derive(Debug)]
pub struct ErasureDelay {
    /// The wall time of the oldest purge that waits.
    pub(crate) since_ms: u64,
    pub(crate) why: Failure,
}
