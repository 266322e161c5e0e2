//! Metadata tests and their shared helpers.

pub(crate) mod cluster;
pub(crate) mod disorder;
mod faults;
mod incarnation;
pub(crate) mod install;
pub(crate) mod kill;
mod messages;
pub(crate) mod restart;
pub(crate) mod store;

use std::{path::Path, time::Duration};

use futures::FutureExt;
use openraft::rt::WatchReceiver;
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{Ballot, NodeId},
};
use vsd_core_state::{
    meta::{
        Command,
        table::{NodeSpec, Response, Role},
    },
    timing::Timing,
};

use super::{
    handle::Meta,
    meta_node::{MetaOptions, OpenMode},
};
use crate::{
    raft::{database::OpenError, leadership},
    testing::{options, propose_accepted, upload_begin, upload_id},
};

/// Opens the metadata.
async fn open(dir: &Path) -> Meta {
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
    wait_until_closed(&dir).await;
}

/// Waits until this process has no open file in a folder.
async fn wait_until_closed(dir: &Path) {
    let is_open = || {
        let files = std::fs::read_dir("/proc/self/fd").expect("Linux").filter_map(Result::ok);
        files
            .filter_map(|file| std::fs::read_link(file.path()).ok())
            .any(|target| target.starts_with(dir))
    };
    while is_open() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Makes a snapshot of everything applied so far, and purges the log behind it.
async fn snapshot(meta: &Meta) {
    let mut metrics = meta.inner.raft.metrics();
    let target = metrics.borrow_watched().last_applied.map(|id| id.index);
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

#[tokio::test]
async fn commands_share_entries_and_get_their_own_responses() {
    let dir = tempfile::tempdir().expect("a scratch folder");
    let meta = open(dir.path()).await;

    let before = applied(&meta);
    let responses =
        futures::future::join_all((0..200).map(|n| propose_accepted(&meta, upload_begin(n)))).await;
    for (n, response) in (0..).zip(responses) {
        assert!(
            matches!(response, Response::Opened { upload, .. } if upload == upload_id(n)),
            "{n}: {response:?}"
        );
    }
    assert!(applied(&meta) - before < 200);

    close(meta).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn readers_share_the_catalog() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    let first = meta.catalog().await.expect("it is built");

    // A reader that meets any write of the state waits for the first one, so it asks again.
    cluster::wait_until("a second reader gets it at once", || {
        meta.catalog().now_or_never().is_some()
    })
    .await;

    drop(first);
    close(meta).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_catalog_has_every_applied_change() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    assert!(!meta.catalog().await.expect("it is built").1.has_open_uploads());

    propose_accepted(&meta, upload_begin(1)).await;
    assert!(meta.catalog().await.expect("it is updated").1.has_open_uploads());
    close(meta).await;
}

/// A second command for the same upload.
fn received(n: u64) -> Command {
    Command::UploadReceived {
        upload: upload_id(n),
        ballot: Ballot(1),
        sha256: Hash::of(&n.to_le_bytes()),
        bytes: n,
    }
}
