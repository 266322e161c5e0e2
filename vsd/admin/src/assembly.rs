//! Puts the services of a node together.

use std::sync::Arc;

use tokio::sync::watch;
use vs_client::connect::chunk::ChunkClient;
use vs_core::error::Failure;
use vsd_access::local_users::LocalUsers;
use vsd_base::{config::Config, system::wall_ms};
use vsd_cluster::{
    DaemonHost,
    disk_changes::manager::{DiskManager, DiskParts},
    repair::{executor::RepairerHandle, service::RepairService},
    tier::{reader::TierReader, service::TierService},
};
use vsd_events::service::EventService;
use vsd_library::{
    Library,
    asset_files::AssetFiles,
    clip::service::Clipper,
    encode::{encoder_host::NodeEncoderHost, original::WorkerTools},
    thumbnails::{pictures::Pictures, service::Thumbnails},
    upload::sessions::Uploader,
    videos::{reader::NodeReader, unstored_chunks::UnstoredChunks},
};
use vsd_live::{presence::Presence, service::LiveService};
use vsd_search::service::SearchService;

use crate::{
    backup::nightly::BackupScheduler,
    node::Node,
    service::{AdminService, FailedChecks},
};

/// What the services of a node are built from. The caller stops the running parts after the services.
pub struct Parts {
    pub disks: DiskParts,
    /// Writes and reads chunks for uploads, encoding and tiers.
    pub host: Arc<DaemonHost>,
    /// Reads chunks from other nodes.
    pub chunks: ChunkClient,
    pub repairer: RepairerHandle,
    pub uploader: Uploader,
    /// The viewers of live streams. Heartbeats report this and the next two fields.
    pub presence: Arc<Presence>,
    pub failed_checks: FailedChecks,
    pub local_users: Arc<LocalUsers>,
    /// True once the daemon stops.
    pub shutdown: watch::Receiver<bool>,
    /// Whether `vsd dev` has started the node.
    pub is_throwaway: bool,
}

vsd_base::opaque_debug!(Parts);

/// Returns the services, and the tools with which the caller can start the tasks that encode.
pub fn start_services(config: &Config, parts: Parts) -> Result<(Node, WorkerTools), Failure> {
    let Parts {
        disks,
        host,
        chunks,
        repairer,
        uploader,
        presence,
        failed_checks,
        local_users,
        shutdown,
        is_throwaway,
    } = parts;
    let meta = disks.meta.clone();
    let store = disks.store.clone();
    let id = meta.node();
    // A node that encrypts at rest also encrypts the caches on its disk.
    let key = disks.keys.current().cloned();

    let library = Library::start(meta.clone(), host.clone(), &config.node);
    let tiers = TierReader::new(config, host.clone(), key.clone());
    let reader =
        Arc::new(NodeReader::new(store.clone(), tiers, chunks, config.gateway.chunk_cache_bytes()));

    let ffmpeg = Arc::new(uploader.ffmpeg());
    let files = AssetFiles::open(&config.node.data_dir, "thumbnails", key.clone());
    let pictures = Pictures::new(ffmpeg.clone(), config.gateway.small_cache_bytes());
    let thumbnails =
        Thumbnails::new(meta.clone(), library.clone(), reader.clone(), pictures, files);
    let encoder_host = Arc::new(NodeEncoderHost::new(config, meta.clone(), ffmpeg.clone()));
    let worker_tools = WorkerTools {
        host: host.clone(),
        ffmpeg,
        library: library.clone(),
        reader: reader.clone(),
    };

    let admin = AdminService {
        node: id,
        started_ms: wall_ms(),
        is_throwaway,
        shutdown: shutdown.clone(),
        meta: meta.clone(),
        store: store.clone(),
        maintenance: disks.maintenance.clone(),
        disks: disks.keeper.clone(),
        given_up: disks.given_up.clone(),
        disk_manager: DiskManager::new(config.clone(), disks),
        failed_checks,
        repair: RepairService { meta: meta.clone(), node: id, repairer },
        library: library.clone(),
        unstored_chunks: UnstoredChunks::new(library.clone(), reader.clone()),
    };

    let tiers = TierService { meta: meta.clone(), host: host.clone() };
    let node = Node {
        id,
        shutdown,
        meta: meta.clone(),
        store,
        admin,
        backups: BackupScheduler::new(tiers.clone(), library.clone()),
        clipper: Clipper::new(library.clone(), reader.clone(), uploader.clone()),
        events: EventService { meta: meta.clone() },
        live: LiveService::new(config, meta.clone(), host, presence),
        search: Arc::new(SearchService::new(config, &meta, &library, &reader, key.as_ref())?),
        thumbnails: Arc::new(thumbnails),
        uploader,
        library,
        reader,
        tiers,
        encoder_host,
        erasure_delay: Arc::default(),
        local_users,
    };
    Ok((node, worker_tools))
}
