//! Acknowledged writes survive restarts, snapshots and log purges.

use openraft::ServerState;
use vs_core::version::COMMAND_VERSION;

use super::*;
use crate::raft::{generation::StateRead, propose, types::MetaError};

async fn has(meta: &Meta, n: u64) -> bool {
    meta.read().await.expect("leads").view().upload(upload_id(n)).expect("readable").is_some()
}

#[tokio::test]
async fn bootstrap_happens_once() {
    let dir = tempfile::tempdir().expect("a folder");
    let nothing = reopen(MetaOptions { mode: OpenMode::Existing, ..options(dir.path()) }).await;
    assert!(matches!(nothing, Err(OpenError::NotBootstrapped { .. })), "{nothing:?}");

    let meta = open(dir.path()).await;
    let first = propose_accepted(&meta, upload_begin(1)).await;
    assert_eq!(propose_accepted(&meta, upload_begin(1)).await, first, "the same upload again");
    let now = metrics(&meta);
    assert_eq!((now.state, now.current_leader), (ServerState::Leader, Some(1)));
    assert!(applied(&meta) >= 3 && meta.fatal_error().is_none());
    close(meta).await;

    let meta = reopen(MetaOptions { mode: OpenMode::Existing, ..options(dir.path()) })
        .await
        .expect("there is a cluster");
    assert!(has(&meta, 1).await);
    assert_eq!(propose_accepted(&meta, upload_begin(1)).await, first);
    assert!(meta.stale().state.view().cluster().expect("readable").is_some());
    close(meta).await;
}

#[tokio::test]
async fn the_metadata_of_a_newer_release_is_refused_as_such() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    let newer = COMMAND_VERSION + 1;

    let node = meta.local().view().node(meta.node()).expect("readable").expect("registered");
    let spec = NodeSpec { version: format!("0.1.0+commands.{newer}"), ..node.spec };
    propose_accepted(&meta, Command::NodeUpdate { node: node.id, spec, dirs: vec![] }).await;
    propose_accepted(&meta, Command::Upgrade { version: newer }).await;
    close(meta).await;

    let refused = reopen(options(dir.path())).await;
    assert!(matches!(refused, Err(OpenError::BuildTooOld { .. })), "{refused:?}");
}

#[tokio::test]
async fn nothing_is_lost_by_snapshots_and_purges() {
    let dir = tempfile::tempdir().expect("a folder");
    for round in 0..3 {
        let meta = open(dir.path()).await;
        for n in 0..round * 60 {
            assert!(has(&meta, n).await, "round {round}: {n}");
        }
        for n in round * 60..(round + 1) * 60 {
            propose_accepted(&meta, upload_begin(n)).await;
        }
        let before = applied(&meta);
        snapshot(&meta).await;
        tokio::time::timeout(Duration::from_secs(5), async {
            while purged(&meta) < Some(before - 20) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        })
        .await
        .expect("the log is purged behind the snapshot");
        assert!(metrics(&meta).snapshot.map(|id| id.index) >= Some(before));
        close(meta).await;
    }
}

#[tokio::test]
async fn cluster_time_continues_after_a_restart() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    propose_accepted(&meta, upload_begin(1)).await;
    let now = |meta: &Meta| meta.stale().state.view().cluster_time().expect("readable").0;

    let started = std::time::Instant::now();
    let mut applied = meta.watch_applied();
    while now(&meta) < 1_500 {
        applied.changed().await.expect("open");
    }
    assert!(
        started.elapsed() >= Duration::from_millis(1_400),
        "cluster time does not outrun real time"
    );

    let before = now(&meta);
    close(meta).await;
    let meta = open(dir.path()).await;
    assert!(now(&meta) >= before);

    let started = std::time::Instant::now();
    while now(&meta) <= before && started.elapsed() < Duration::from_secs(10) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert!(started.elapsed() < Duration::from_secs(5), "resumes at once, even in the same term");
    close(meta).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn proposals_and_reads_are_batched() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;

    let started = std::time::Instant::now();
    let proposals = (0..500).map(|n| {
        let meta = meta.clone();
        tokio::spawn(async move {
            propose_accepted(&meta, upload_begin(n)).await;
            assert!(has(&meta, n).await, "a read after the answer shows the write");
        })
    });
    for proposal in proposals.collect::<Vec<_>>() {
        proposal.await.expect("no panic");
    }
    assert!(started.elapsed() < Duration::from_secs(10), "{:?}", started.elapsed());

    let state = meta.read().await.expect("leads");
    propose_accepted(&meta, received(1)).await;
    let shown = state.view().upload(upload_id(1)).expect("readable").expect("there").phase;
    assert_eq!(
        shown,
        vsd_core_state::meta::table::UploadPhase::Receiving,
        "a state that was read does not change"
    );
    close_after(meta, state).await;
}

async fn close_after(meta: Meta, state: StateRead) {
    drop(state);
    close(meta).await;
}

#[tokio::test]
async fn oversized_and_post_shutdown_commands_are_refused() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    let long = Command::UploadFail {
        upload: upload_id(1),
        ballot: Ballot(1),
        code: String::new(),
        reason: "x".repeat(propose::ENTRY_BYTES_MAX),
    };
    assert!(matches!(meta.propose(long).await, Err(MetaError::TooLong(_))));
    meta.shutdown().await;
    assert!(matches!(meta.propose(upload_begin(1)).await, Err(MetaError::Stopped(_))));
    assert!(matches!(meta.read().await, Err(MetaError::Stopped(_))));
    close(meta).await;
}

#[tokio::test]
async fn after_a_failed_sync_nothing_more_is_acknowledged() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    propose_accepted(&meta, upload_begin(1)).await;
    meta.inner.log.poison();
    assert!(matches!(meta.propose(upload_begin(2)).await, Err(MetaError::Stopped(_))));
    assert!(meta.fatal_error().is_some());
    assert!(
        meta.stale().state.view().upload(upload_id(1)).expect("readable").is_some(),
        "reads still work"
    );
    close(meta).await;
    let meta = open(dir.path()).await;
    assert!(has(&meta, 1).await);
    close(meta).await;
}
