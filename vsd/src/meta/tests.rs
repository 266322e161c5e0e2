//! Metadata tests and their shared helpers.

pub(crate) mod cluster;
pub(crate) mod disorder;
mod incarnation;
pub(crate) mod install;
pub(crate) mod kill;
pub(crate) mod restart;
pub(crate) mod store;

use std::{collections::BTreeMap, path::Path, time::Duration};

use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{Ballot, ClusterId, NodeId, UploadId, VideoId},
};
use vsd_core::{
    meta::{
        Command, UploadBegin,
        table::{DirSpec, NodeSpec, OnDuplicate, Redundancy, Response, Role, TrackOptions},
    },
    timing::Timing,
};

use super::{
    handle::Meta,
    meta_node::{MetaOptions, OpenMode},
};
use crate::raft::{database::OpenError, elections::RAFT_HEARTBEAT_INTERVAL, leadership};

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

fn options(dir: &Path) -> MetaOptions {
    thread_local!(static AT_END: RaftThreadsEnd = const { RaftThreadsEnd });
    AT_END.with(|_| ());

    let spec = NodeSpec {
        addr: "127.0.0.1:7400".to_owned(),
        zone: "default".to_owned(),
        roles: Role::REGISTERED.into(),
        version: "0.1.0".to_owned(),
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
        addr: "127.0.0.1:7400".to_owned(),
        source_ip: None,
        mode: OpenMode::Bootstrap(Box::new(bootstrap)),
        seeds: Vec::new(),
        snapshot_entries: 40,
        tls: Default::default(),
        sealing_keys: Default::default(),
        timing: Timing::STANDARD,
        election_timeout: Duration::from_millis(400),
        heartbeat_interval: RAFT_HEARTBEAT_INTERVAL,
    }
}

/// Opens the metadata.
pub(crate) async fn open(dir: &Path) -> Meta {
    reopen(options(dir)).await.expect("intact")
}

/// Reopens the metadata once the previous instance has released it.
async fn reopen(options: MetaOptions) -> Result<Meta, OpenError> {
    loop {
        match Meta::open(options.clone()).await {
            Err(OpenError::Io { source, .. })
                if source.to_string().contains("lock hold by current process") =>
            {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
            opened => return opened,
        }
    }
}

/// Shuts down, and waits until all files are closed.
async fn close(meta: Meta) {
    let dir = meta.inner.log.path().parent().expect("in a folder").to_owned();
    meta.shutdown().await;
    drop(meta);
    let is_open = || {
        let files = std::fs::read_dir("/proc/self/fd").expect("Linux").filter_map(Result::ok);
        files
            .filter_map(|file| std::fs::read_link(file.path()).ok())
            .any(|target| target.starts_with(&dir))
    };
    while is_open() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Makes a snapshot of everything applied so far, and purges the log behind it.
async fn snapshot(meta: &Meta) {
    let mut metrics = meta.inner.raft.metrics();
    let target = metrics.borrow().last_applied.map(|id| id.index);
    while metrics.borrow_and_update().snapshot.map(|id| id.index) < target {
        meta.inner.raft.trigger().snapshot().await.expect("running");
        // a snapshot already in progress may be older than the target
        let _ = tokio::time::timeout(Duration::from_secs(1), metrics.changed()).await;
    }
}

fn metrics(meta: &Meta) -> leadership::Metrics {
    meta.inner.leadership.metrics()
}

fn purged(meta: &Meta) -> Option<u64> {
    metrics(meta).purged.map(|id| id.index)
}

fn applied(meta: &Meta) -> u64 {
    *meta.watch_applied().borrow()
}

pub(crate) fn upload_id(n: u64) -> UploadId {
    UploadId(Uuid::from_u64_pair(1, n))
}

/// A command that creates upload `n`.
pub(crate) fn upload_begin(n: u64) -> Command {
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
    }))
}

/// A second command for the same upload.
#[tokio::test]
async fn commands_share_entries_only_after_the_upgrade_and_get_their_own_responses() {
    for version in ["0.1.0".to_owned(), NodeSpec::own_version()] {
        let dir = tempfile::tempdir().expect("a scratch folder");
        let meta = open(dir.path()).await;
        let node = meta.local().view().node(meta.node()).expect("readable").expect("registered");
        propose_accepted(
            &meta,
            Command::NodeUpdate {
                node: node.id,
                spec: NodeSpec { version, ..node.spec },
                dirs: vec![],
            },
        )
        .await;
        let is_upgraded = meta.propose(Command::Upgrade { version: 6 }).await.expect("answered")
            == Response::Done;

        let before = applied(&meta);
        let responses =
            futures::future::join_all((0..200).map(|n| propose_accepted(&meta, upload_begin(n))))
                .await;
        for (n, response) in (0..).zip(responses) {
            assert!(
                matches!(response, Response::Opened { upload, .. } if upload == upload_id(n)),
                "{n}: {response:?}"
            );
        }
        assert_eq!(applied(&meta) - before < 200, is_upgraded);

        close(meta).await;
    }
}

fn received(n: u64) -> Command {
    Command::UploadReceived {
        upload: upload_id(n),
        ballot: Ballot(1),
        sha256: Hash::of(&n.to_le_bytes()),
        bytes: n,
    }
}

pub(crate) async fn propose_accepted(meta: &Meta, command: Command) -> Response {
    meta.propose(command).await.expect("answered").into_result().expect("accepted")
}
