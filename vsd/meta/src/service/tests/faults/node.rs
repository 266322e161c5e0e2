//! One node, with a disk that can be slow, lose power and be restored from an image.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    process::Command as Process,
    sync::{Arc, Mutex},
    time::Duration,
};

use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};
use uuid::Uuid;
use vs_client::connect::Connector;
use vs_core::{id::NodeId, sync::lock};
use vs_wire::v1::JoinRequest;
use vsd_core_cluster::journal::position::LogPosition;
use vsd_core_state::meta::{Command, table::NodeSpec};

use super::network::{Proxy, SharedNetwork};
use crate::{
    Meta,
    raft::{history::position_of, log::OfflineLog, peers::call_addr, rollback::DiskEvidence},
    service::{
        meta_node::{MetaOptions, OpenMode},
        tests::{reopen, wait_until_closed},
    },
    testing::options,
};

/// A running node. Whoever holds a clone has to drop it once `is_off` is cancelled.
#[derive(Clone)]
pub(super) struct Running {
    pub(super) meta: Meta,
    pub(super) is_off: CancellationToken,
}

/// Where clients and the node's port find the node while it runs.
pub(super) type Socket = Arc<Mutex<Option<Running>>>;

/// The disk under the Raft log.
#[derive(Default)]
struct Disk {
    sync_delay: Duration,
    /// How much of each write-ahead log survives a power cut.
    synced_bytes: BTreeMap<PathBuf, u64>,
}

pub(super) struct Node {
    pub(super) id: NodeId,
    pub(super) socket: Socket,
    pub(super) addr: String,
    /// The position that the node had applied when it last lost power.
    pub(super) applied_at_cut: LogPosition,
    dir: TempDir,
    image: Option<TempDir>,
    disk: Arc<Mutex<Disk>>,
    seeds: Vec<(NodeId, String)>,
    _servers: [AbortOnDropHandle<()>; 2],
}

impl Node {
    /// Starts a new cluster.
    pub(super) async fn first(network: &SharedNetwork) -> Self {
        let mut node = Self::listen(network).await;
        let mut options = MetaOptions { addr: node.addr.clone(), ..options(node.dir.path()) };
        if let OpenMode::Bootstrap(first) = &mut options.mode
            && let Command::Bootstrap { node: spec, .. } = &mut **first
        {
            spec.addr.clone_from(&node.addr);
        }
        node.open(options).await;
        node
    }

    /// Asks the members in turn to admit a new node, until one does.
    pub(super) async fn join(network: &SharedNetwork, members: &[String]) -> Self {
        let mut node = Self::listen(network).await;
        let request = JoinRequest {
            key: Uuid::from_bytes(rand::random()).to_string(),
            addr: node.addr.clone(),
            zone: "default".to_owned(),
            roles: vec!["metadata".to_owned()],
            version: NodeSpec::own_version(),
            ..JoinRequest::default()
        };

        for member in members.iter().cycle().take(100) {
            let connector = Connector::default();
            let within = Duration::from_secs(10);
            let asked = call_addr(
                member,
                None,
                &connector,
                within,
                request.clone(),
                |mut to, request| async move { to.join(request).await },
            );
            let Ok(answer) = asked.await else { continue };

            node.id = NodeId(answer.node);
            node.seeds = answer.members.into_iter().map(|it| (NodeId(it.id), it.addr)).collect();
            node.start().await;
            return node;
        }
        panic!("no member admits a new node");
    }

    /// The ports stay bound while the node is off, so that no other test gets them.
    async fn listen(network: &SharedNetwork) -> Self {
        let public = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let private = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let addr = public.local_addr().expect("bound").to_string();
        let proxy = Proxy::run(public, private.local_addr().expect("bound"), network.clone());

        let socket = Socket::default();
        let served = socket.clone();
        let port = async move {
            while let Ok((stream, _)) = private.accept().await {
                if let Some(running) = &*lock(&served) {
                    stream.set_nodelay(true).expect("it is a TCP socket");
                    running.meta.acceptor().serve(stream, ());
                }
            }
        };

        Self {
            id: NodeId(1),
            socket,
            addr,
            applied_at_cut: LogPosition::default(),
            dir: tempfile::tempdir().expect("a folder"),
            image: None,
            disk: Arc::default(),
            seeds: Vec::new(),
            _servers: [tokio::spawn(proxy), tokio::spawn(port)].map(AbortOnDropHandle::new),
        }
    }

    pub(super) fn meta(&self) -> Option<Meta> {
        lock(&self.socket).as_ref().map(|running| running.meta.clone())
    }

    /// Starts the node unless it runs.
    pub(super) async fn start(&mut self) {
        self.start_with(DiskEvidence::default()).await;
    }

    /// Starts the node with chunk directories that remember what it had applied.
    pub(super) async fn start_with_its_chunk_dirs(&mut self) {
        let positions = vec![("chunks".into(), self.applied_at_cut)];
        self.start_with(DiskEvidence { positions, was_sole_voter: false }).await;
    }

    async fn start_with(&mut self, disks: DiskEvidence) {
        if self.meta().is_none() {
            let options = MetaOptions {
                node: self.id,
                addr: self.addr.clone(),
                mode: OpenMode::Join,
                seeds: self.seeds.clone(),
                disks,
                ..options(self.dir.path())
            };
            self.open(options).await;
        }
    }

    async fn open(&mut self, options: MetaOptions) {
        let opened = reopen(options).await;
        let meta = opened.unwrap_or_else(|error| panic!("{} does not start: {error}", self.id));

        let is_off = CancellationToken::new();
        let disk = self.disk.clone();
        let log_dir = self.dir.path().join("raft");
        lock(&disk).synced_bytes.clear();

        let has_no_power = is_off.clone();
        meta.inner.log.set_sync_hook(Box::new(move |sync| {
            let written = wal_bytes(&log_dir);
            let delay = lock(&disk).sync_delay;
            std::thread::sleep(delay);
            if has_no_power.is_cancelled() {
                return Err(io::Error::other("the power is off"));
            }
            sync().inspect(|()| lock(&disk).record_synced(written))
        }));
        lock(&self.disk).record_synced(wal_bytes(&self.dir.path().join("raft")));

        *lock(&self.socket) = Some(Running { meta, is_off });
    }

    pub(super) fn set_sync_delay(&self, delay: Duration) {
        lock(&self.disk).sync_delay = delay;
    }

    /// From now on no sync succeeds. [`Self::cut_power`] has to follow.
    pub(super) fn begin_power_cut(&self) {
        if let Some(running) = &*lock(&self.socket) {
            running.is_off.cancel();
        }
    }

    /// Stops the node without a shutdown, and drops what its log has not synced.
    pub(super) async fn cut_power(&mut self) {
        self.begin_power_cut();
        let Some(Running { meta, .. }) = lock(&self.socket).take() else { return };

        let state = meta.inner.state.clone();
        drop(meta);
        wait_until_closed(&self.dir.path().join("raft")).await;
        self.applied_at_cut = position_of(state.read().tables()).expect("the state is readable");
        drop(state);
        wait_until_closed(self.dir.path()).await;

        for (path, synced_bytes) in &lock(&self.disk).synced_bytes {
            if let Ok(file) = File::options().write(true).open(path) {
                file.set_len(*synced_bytes).expect("the file is cut");
            }
        }
    }

    /// The index of the last entry that the node has applied, whether it runs or not.
    pub(super) fn applied(&self) -> u64 {
        self.meta().map_or(self.applied_at_cut.index, |meta| meta.inner.applied())
    }

    pub(super) fn has_image(&self) -> bool {
        self.image.is_some()
    }

    /// Saves an image of the stopped node.
    pub(super) fn save_image(&mut self) {
        let image = tempfile::tempdir().expect("a folder");
        copy_folder(self.dir.path(), image.path());
        self.image = Some(image);
    }

    /// Puts the image back, and returns the last index of its log.
    pub(super) fn restore_image(&mut self) -> u64 {
        fs::remove_dir_all(self.dir.path()).expect("the folder is removed");
        copy_folder(self.image.as_ref().expect("it has an image").path(), self.dir.path());

        let log = OfflineLog::read(&self.dir.path().join("raft")).expect("the image is intact");
        log.last.map_or(0, |id| id.index)
    }

    /// Flips a bit in the node's snapshot file, at `place` modulo its length.
    pub(super) fn damage_snapshot(&self, place: u64) {
        let files = fs::read_dir(self.dir.path().join("state/snapshots")).expect("it exists");
        let paths = BTreeSet::from_iter(files.flatten().map(|file| file.path()));
        for path in paths.iter().filter(|path| path.extension().is_some_and(|it| it == "snapshot"))
        {
            // A newer snapshot may replace the file at any time.
            let Ok(file) = File::options().read(true).write(true).open(path) else { continue };
            let offset = place % file.metadata().expect("it is open").len();
            let mut byte = [0];
            file.read_exact_at(&mut byte, offset).expect("it is read");
            file.write_all_at(&[byte[0] ^ 1], offset).expect("it is written");
        }
    }
}

impl Disk {
    fn record_synced(&mut self, written: BTreeMap<PathBuf, u64>) {
        for (path, bytes) in written {
            let synced = self.synced_bytes.entry(path).or_default();
            *synced = bytes.max(*synced);
        }
    }
}

/// The length of each write-ahead log of a database.
fn wal_bytes(database: &Path) -> BTreeMap<PathBuf, u64> {
    let files = fs::read_dir(database).into_iter().flatten().flatten();
    let logs = files.filter(|file| file.path().extension().is_some_and(|it| it == "log"));
    logs.filter_map(|file| Some((file.path(), file.metadata().ok()?.len()))).collect()
}

fn copy_folder(from: &Path, to: &Path) {
    let copied =
        Process::new("cp").args(["--archive", "--no-target-directory"]).args([from, to]).status();
    assert!(copied.expect("cp runs").success());
}
