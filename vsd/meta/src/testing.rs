//! Metadata for the tests of this crate and of those above it: one real node in a temporary folder.

use std::{collections::BTreeMap, ops::Deref, path::Path, sync::Arc, time::Duration};

use tempfile::TempDir;
use uuid::Uuid;
use vs_core::id::{ClusterId, NodeId, UploadId, VideoId};
use vsd_base::{boxed, config::JournalMode};
use vsd_core_state::{
    meta::{
        Command, UploadBegin,
        table::{DirSpec, NodeSpec, OnDuplicate, Redundancy, Response, Role, TrackOptions},
    },
    timing::Timing,
};

use crate::{
    raft::elections::RAFT_HEARTBEAT_INTERVAL,
    sealing::SealingKeys,
    service::{
        handle::Meta,
        meta_node::{MetaOptions, OpenMode},
    },
};

/// Nothing connects to it.
const ADDR: &str = "127.0.0.1:7400";

/// The metadata of a new library of one node.
#[derive(Debug)]
pub struct TempMeta {
    meta: Meta,
    folder: TempDir,
}

impl TempMeta {
    pub async fn new() -> Self {
        Self::at(ADDR.to_owned()).await
    }

    /// Creates temporary metadata for a single node that serves its chunks at `addr`.
    #[boxed]
    pub async fn at(addr: String) -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder is created");
        let sealing_keys = Arc::new(SealingKeys::new(folder.path()));
        let options = MetaOptions { sealing_keys, ..options(&folder.path().join("meta")) };
        let meta = Meta::open(options).await.expect("an empty folder is opened");

        let node = meta.local().view().node(meta.node()).expect("readable").expect("registered");
        let spec = NodeSpec { addr, ..node.spec };
        propose_accepted(&meta, Command::NodeUpdate { node: node.id, spec, dirs: vec![] }).await;

        Self { meta, folder }
    }

    /// The node's data directory, in which a test may put the files of other services.
    pub fn data_dir(&self) -> &Path {
        self.folder.path()
    }
}

impl Deref for TempMeta {
    type Target = Meta;

    fn deref(&self) -> &Meta {
        &self.meta
    }
}

/// Waits at the end of a test for Raft's threads, which close their databases in the background.
/// RocksDB aborts if the process exits meanwhile.
struct RaftThreadsEnd;

impl Drop for RaftThreadsEnd {
    fn drop(&mut self) {
        let is_of_raft = |thread: std::fs::DirEntry| {
            let name = std::fs::read_to_string(thread.path().join("comm"));
            name.is_ok_and(|name| ["raft", "raft-sync"].contains(&name.trim_end()))
        };
        let threads = || std::fs::read_dir("/proc/self/task").into_iter().flatten().flatten();

        // Under `cargo test`, the threads may be those of another test.
        let until = std::time::Instant::now() + Duration::from_secs(5);
        while threads().any(is_of_raft) && std::time::Instant::now() < until {
            std::thread::sleep(Duration::from_millis(10));
        }
    }
}

/// A new cluster of one node in this folder.
pub(crate) fn options(dir: &Path) -> MetaOptions {
    thread_local!(static AT_END: RaftThreadsEnd = const { RaftThreadsEnd });
    AT_END.with(|_| ());

    let spec = NodeSpec {
        addr: ADDR.to_owned(),
        zone: "default".to_owned(),
        roles: Role::REGISTERED.into(),
        version: NodeSpec::own_version(),
    };
    let dirs = vec![DirSpec {
        key: Uuid::from_u128(1),
        path: "/data".to_owned(),
        fault: None,
        fault_cleared: false,
    }];
    let bootstrap =
        Command::Bootstrap { cluster: ClusterId::from_random([7; 16]), node: spec, dirs };

    MetaOptions {
        dir: dir.to_owned(),
        cluster: ClusterId::from_random([7; 16]),
        incarnation: 0,
        node: NodeId(1),
        addr: ADDR.to_owned(),
        source_ip: None,
        mode: OpenMode::Bootstrap(Box::new(bootstrap)),
        seeds: Vec::new(),
        snapshot_entries: 40,
        tls: Default::default(),
        sealing_keys: Default::default(),
        timing: Timing::STANDARD,
        election_timeout: Duration::from_millis(400),
        heartbeat_interval: RAFT_HEARTBEAT_INTERVAL,
        journal: JournalMode::Off,
        disks: Default::default(),
    }
}

pub fn upload_id(n: u64) -> UploadId {
    UploadId(Uuid::from_u64_pair(1, n))
}

/// A command that creates upload `n`.
pub fn upload_begin(n: u64) -> Command {
    Command::UploadBegin(Box::new(UploadBegin {
        facts: Default::default(),
        access: Default::default(),
        upload: upload_id(n),
        video: VideoId(Uuid::from_u64_pair(2, n)),
        node: NodeId(1),
        file_name: String::new(),
        title: format!("Film {n}"),
        description: String::new(),
        tags: BTreeMap::new(),
        size: None,
        options: TrackOptions::default(),
        redundancy: Redundancy::Auto,
        on_duplicate: OnDuplicate::Skip,
        offered_sha256: None,
        file_modified_ms: None,
        tus_metadata: String::new(),
        repairs: None,
        keeps_unplayable: false,
        listing: Default::default(),
    }))
}

/// Proposes a command that the rules have to accept.
pub async fn propose_accepted(meta: &Meta, command: Command) -> Response {
    meta.propose(command).await.expect("answered").into_result().expect("accepted")
}
