//! Puts the services of a node together.

use std::sync::Arc;

use tokio::sync::watch;
use vs_client::connect::chunk::ChunkClient;
use vs_core::error::Failure;
use vsd_admin::{backup::nightly::BackupScheduler, node::Node, service::AdminService};
use vsd_base::{config::Config, system::wall_ms};
use vsd_cluster::disk_changes::manager::DiskManager;
use vsd_cluster::{
    DaemonHost,
    repair::{executor::RepairerHandle, service::RepairService},
    tier::{reader::TierReader, service::TierService},
};
use vsd_core_engine::storage::cipher::StorageKey;
use vsd_events::service::EventService;
use vsd_gateway::state::{chunk_cache_bytes, small_cache_bytes};
use vsd_library::{
    Library,
    asset_files::AssetFiles,
    clip::service::Clipper,
    encode::{EncodeTasks, encoder_host::NodeEncoderHost, original::WorkerTools},
    thumbnails::{pictures::Pictures, service::Thumbnails},
    upload::sessions::Uploader,
    videos::{reader::NodeReader, unstored_chunks::UnstoredChunks},
};
use vsd_live::service::LiveService;
use vsd_meta::Meta;
use vsd_search::service::SearchService;
use vsd_store::{maintenance::service::MaintenanceService, storage::store::ChunkStore};

use super::node_info::Reporters;

/// What runs below the services of a node, and is stopped after them.
pub(super) struct Parts {
    pub(super) meta: Meta,
    pub(super) store: Arc<ChunkStore>,
    pub(super) maintenance: MaintenanceService,
    pub(super) disk_manager: Arc<DiskManager>,
    pub(super) host: Arc<DaemonHost>,
    /// Reads chunks from other nodes.
    pub(super) chunks: ChunkClient,
    /// Encrypts the caches on this node's disk, if it encrypts at rest.
    pub(super) key: Option<StorageKey>,
    pub(super) repairer: RepairerHandle,
    pub(super) uploader: Uploader,
    pub(super) reporters: Reporters,
    /// True once the daemon stops.
    pub(super) shutdown: watch::Receiver<bool>,
    /// Whether `vsd dev` has started the node.
    pub(super) is_throwaway: bool,
}

/// Returns the services, and the tasks that encode, which need an orderly stop.
pub(super) fn start_services(
    config: &Config,
    parts: Parts,
) -> Result<(Node, EncodeTasks), Failure> {
    let Parts {
        meta,
        store,
        reporters: Reporters { disks, given_up, presence, failed_checks, local_users, usage },
        maintenance,
        disk_manager,
        host,
        chunks,
        key,
        repairer,
        uploader,
        shutdown,
        is_throwaway,
    } = parts;
    let id = meta.node();

    let library = Library::start(meta.clone(), host.clone(), &config.node);
    usage.get_or_init(|| Arc::downgrade(&library.usage));
    let tiers = TierReader::new(config, host.clone(), key.clone());
    let reader = Arc::new(NodeReader::new(store.clone(), tiers, chunks, chunk_cache_bytes(config)));

    let worker_tools = WorkerTools {
        host: host.clone(),
        ffmpeg: Arc::new(uploader.ffmpeg()),
        library: library.clone(),
        reader: reader.clone(),
    };
    let thumbnails = thumbnails(config, &meta, &worker_tools, key.clone());
    let encoder_host =
        Arc::new(NodeEncoderHost::new(config, meta.clone(), worker_tools.ffmpeg.clone()));
    let encoding = EncodeTasks::start(worker_tools, encoder_host.clone(), config);

    let admin = AdminService {
        node: id,
        started_ms: wall_ms(),
        is_throwaway,
        shutdown: shutdown.clone(),
        meta: meta.clone(),
        store: store.clone(),
        maintenance,
        disks,
        disk_manager,
        given_up,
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
    Ok((node, encoding))
}

fn thumbnails(
    config: &Config,
    meta: &Meta,
    tools: &WorkerTools,
    key: Option<StorageKey>,
) -> Thumbnails {
    let files = AssetFiles::open(&config.node.data_dir, "thumbnails", key);
    let pictures = Pictures::new(tools.ffmpeg.clone(), small_cache_bytes(config));
    Thumbnails::new(meta.clone(), tools.library.clone(), tools.reader.clone(), pictures, files)
}
