//! One real node in a temporary folder, for the tests of this crate and of those above it.

use std::{fs, sync::Arc, time::Duration};

use bytes::Bytes;
use futures::future::{BoxFuture, ready};
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use vs_client::connect::chunk::ChunkClient;
use vs_core::{
    error::Failure,
    hash::ChunkHash,
    id::{AssetId, Ballot, DirId},
    manifest::ORIGINAL_TRACK,
};
use vsd_base::{
    boxed,
    call::Call,
    config::{Config, node_spec},
};
use vsd_core_engine::storage::{EngineConfig, cipher::KeyRing};
use vsd_core_state::{
    access::caller::Caller,
    meta::{Command, UploadBegin, table::Response},
    testing::{self as fixture, ORIGINAL_BYTES},
};
use vsd_meta::{
    Meta,
    testing::{TempMeta, propose_accepted},
};
use vsd_store::{
    maintenance::{service::MaintenanceService, worker::maintenance_config},
    storage::{
        dir_set::Arrangement,
        directory::{DirLimits, Directory},
        disk::RealDisk,
        http::{self, AssetLookup},
        store::ChunkStore,
    },
};

use crate::{
    disk_changes::manager::DiskParts,
    disks::keeper::DiskKeeper,
    host::{buckets::Buckets, chunks::ChunkSender, io::DaemonHost},
    join::registration::NodeRegistration,
    journal::given_up::keeper::GivenUpKeeper,
};

/// A cluster of one node: its metadata, and a chunk directory that it serves on a free port. It
/// runs no repair and no other work in the background, so a test sees only what it does itself.
#[derive(Debug)]
pub struct TempNode {
    pub host: Arc<DaemonHost>,
    pub store: Arc<ChunkStore>,
    /// The defaults, with the temporary folder as the data directory.
    pub config: Config,
    _server: AbortOnDropHandle<()>,
    /// The node's metadata. This field is dropped last, because dropping it removes the temporary folder.
    pub meta: TempMeta,
}

impl TempNode {
    #[boxed]
    pub async fn new() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
        let addr = listener.local_addr().expect("it is bound");
        let meta = TempMeta::at(addr.to_string()).await;

        let mut config = Config::default();
        meta.data_dir().clone_into(&mut config.node.data_dir);
        config.node.listen = addr;

        let store = Arc::new(open_store(&config));
        let chunks = ChunkClient::new(meta.connector());
        let peers = Arc::new(ChunkSender::new(chunks.clone(), meta.clone(), store.clone()));
        let router = http::router(store.clone(), meta.node(), Arc::new(NothingDerived), peers);
        let server = tokio::spawn(async move {
            axum::serve(listener, router).await.expect("the port is served");
        });

        let buckets = Arc::new(Buckets::new(meta.clone()));
        let host = Arc::new(DaemonHost::new(meta.clone(), store.clone(), buckets, chunks));
        Self { host, store, config, _server: AbortOnDropHandle::new(server), meta }
    }

    /// Returns the parts that look after the node's chunk directory. The cluster does not know
    /// that directory, so a test cannot add or remove disks with them.
    pub fn disk_parts(&self) -> DiskParts {
        let meta = Meta::clone(&self.meta);
        let store = self.store.clone();
        let meta_dir = self.meta.data_dir().join("meta");
        let maintenance = maintenance_config(&self.config.storage);
        let maintenance = MaintenanceService::start(meta.node(), &store.dirs(), maintenance);

        DiskParts {
            keys: KeyRing::default(),
            open_disk: Box::new(|path, lock| RealDisk::new(path, Some(lock))),
            keeper: DiskKeeper::new(meta.clone(), store.clone()),
            given_up: GivenUpKeeper::open(
                meta.clone(),
                store.clone(),
                KeyRing::default(),
                &meta_dir,
            ),
            maintenance: maintenance.expect("its thread starts"),
            registration: NodeRegistration::new(meta.node(), node_spec(&self.config), &[]).into(),
            meta,
            meta_dir,
            store,
        }
    }

    /// Proposes what an uploader would, for an upload that [`fixture::begin`] has made of `number`.
    /// The video has an original and the track `v0`, but no node has their chunks.
    #[boxed]
    pub async fn commit_upload(&self, number: u8, begin: UploadBegin, duration: Duration) {
        let upload = begin.upload;
        let opened = propose_accepted(&self.meta, Command::UploadBegin(Box::new(begin))).await;
        let Response::Opened { asset, .. } = opened else { panic!("not opened: {opened:?}") };

        let ballot = Ballot(1);
        let sha256 = fixture::content_hash(number);
        let put = |track, index| fixture::put(asset, ballot, &fixture::part(track, index, number));
        let mut picture = fixture::track("v0", ballot, 1, number);
        picture.duration_us = duration.as_micros().try_into().expect("it fits");

        for command in [
            Command::UploadReceived { upload, ballot, sha256, bytes: ORIGINAL_BYTES },
            put(ORIGINAL_TRACK, 0),
            put(ORIGINAL_TRACK, 1),
            fixture::original_stored(number, ballot, number),
            put("v0", 0),
            fixture::commit(number, vec![picture], ballot),
        ] {
            propose_accepted(&self.meta, command).await;
        }
    }
}

/// A call that has passed the gate.
pub fn call_of(caller: Caller) -> Call {
    let mut call = Call::default();
    call.caller = caller;
    call
}

fn open_store(config: &Config) -> ChunkStore {
    let path = config.node.data_dir.join("chunks");
    fs::create_dir(&path).expect("the folder is created");

    let engine = EngineConfig::new(DirId(1), [1; 32]);
    let limits = DirLimits::new(config.storage.warn_percent);
    let directory = Directory::open(RealDisk::new(&path, None), &path, engine, limits);
    ChunkStore::new(
        Arrangement::separate(vec![directory.expect("an empty folder is opened")]),
        None,
    )
    .expect("its threads start")
}

#[derive(Debug)]
struct NothingDerived;

impl AssetLookup for NothingDerived {
    fn is_uploading(&self, _: AssetId) -> bool {
        false
    }

    fn rebuild(
        &self,
        _: AssetId,
        _: ChunkHash,
    ) -> BoxFuture<'static, Result<Option<Bytes>, Failure>> {
        Box::pin(ready(Ok(None)))
    }
}
