//! Forcing a new cluster incarnation: crashes at every step, rejoining of old nodes, and restoring
//! from a saved snapshot.

use std::fs;

use vs_client::connect::Connector;
use vs_wire::v1::{JoinRequest, JoinResponse};

use super::{
    cluster::{Member, assert_replicas_equal, propose_with_retry, start_three, wait_until},
    *,
};
use crate::raft::{
    offline::{
        LoadedSnapshot, activate_incarnation, force_new_cluster, load_snapshot,
        prepare_incarnation, raise_term, read_incarnation, save_snapshot, summarize_offline,
        verify_snapshot,
    },
    peers::{PeerError, call_addr},
};

const FIRST_ID: u64 = 1 << 48;

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("made");
    for entry in fs::read_dir(from).expect("there") {
        let path = entry.expect("readable").path();
        let target = to.join(path.file_name().expect("named"));
        match path.is_dir() {
            true => copy(&path, &target),
            false => drop(fs::copy(&path, &target).expect("copied")),
        }
    }
}

fn has(meta: &Meta, uploads: std::ops::Range<u64>) -> bool {
    let state = meta.stale().state;
    uploads.into_iter().all(|n| state.view().upload(upload_id(n)).expect("readable").is_some())
}

/// Opens the metadata of a node that was a member.
async fn open_existing(dir: &Path, node: NodeId) -> Meta {
    reopen(MetaOptions { node, mode: OpenMode::Existing, ..options(dir) }).await.expect("intact")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn force_new_cluster_is_atomic_and_repeatable() {
    let mut members = start_three().await;
    for n in 0..120 {
        propose_with_retry(members[0].meta(), upload_begin(n)).await;
    }
    wait_until("all nodes have caught up", || {
        members.iter().all(|member| has(member.meta(), 0..120))
    })
    .await;

    for member in &mut members {
        member.stop().await;
    }
    let survivor = members[2].dir.path();
    let node = members[2].node;
    let before = summarize_offline(survivor, node).expect("intact");
    assert_eq!((before.cluster.incarnation, before.voters[0].len()), (0, 3));

    // Each round stops the procedure one step later, as a crash would.
    for steps in 0..=3 {
        let scratch = tempfile::tempdir().expect("a folder");
        let dir = scratch.path().join("meta");
        copy(survivor, &dir);
        if steps >= 1 {
            let term = raise_term(&dir, node).expect("voted");
            assert!(term > before.last_term);
            if steps >= 2 {
                let prepared = prepare_incarnation(&dir, node, term, 1).expect("prepared");
                if steps >= 3 {
                    activate_incarnation(&dir, &prepared).expect("flipped");
                }
            }
        }

        // a restart finds either the old state, which has no quorum, or the new one
        let found = read_incarnation(&dir).expect("there is a state");
        assert_eq!(found, u64::from(steps == 3), "after {steps} steps");
        if found == 0 {
            let old = open_existing(&dir, node).await;
            assert!(old.incarnation() == 0 && old.propose(upload_begin(1_000)).await.is_err());
            close(old).await;
            assert_eq!(summarize_offline(&dir, node).expect("intact").voters, before.voters);
            assert_eq!(force_new_cluster(&dir, node, 1).expect("repeatable"), 1);
        }

        let new = open_existing(&dir, node).await;
        assert_eq!(new.incarnation(), 1);
        assert!(has(&new, 0..120), "after {steps} steps");
        propose_accepted(&new, upload_begin(200)).await;
        let state = new.read().await.expect("the node leads");
        let given = state.view().upload(upload_id(200)).expect("readable").expect("there");
        assert!(given.asset.0 >= FIRST_ID, "{:?}", given.asset);
        assert!(purged(&new) > Some(before.last), "no entry of the old incarnation is left");
        assert!(
            metrics(&new).snapshot.map(|id| id.index) > Some(before.last),
            "and no snapshot of it"
        );

        drop(state);
        close(new).await;
        let after = summarize_offline(&dir, node).expect("intact");
        assert_eq!((after.voters, after.unconfirmed), (vec![[node].into()], 0));
    }
}

async fn request_rejoin(to: &Member, node: NodeId, key: u128) -> Result<JoinResponse, PeerError> {
    let cluster_id = to.meta().inner.peers.me().cluster.to_string();
    let key = Uuid::from_u128(key).to_string();
    let request =
        JoinRequest { cluster_id, node: node.0, incarnation: 0, key, ..JoinRequest::default() };
    call_addr(
        &to.addr,
        None,
        &Connector::default(),
        Duration::from_secs(10),
        request,
        |mut to, request| async move { to.join(request).await },
    )
    .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_of_the_previous_incarnation_rejoin_only_once() {
    let mut members = start_three().await;
    for n in 0..60 {
        propose_with_retry(members[0].meta(), upload_begin(n)).await;
    }
    wait_until("all nodes have caught up", || {
        members.iter().all(|member| has(member.meta(), 0..60))
    })
    .await;
    for member in &mut members {
        member.stop().await;
    }
    let [first, second, survivor] = &mut members[..] else { unreachable!() };
    assert_eq!(force_new_cluster(survivor.dir.path(), survivor.node, 1).expect("recovered"), 1);
    survivor.start().await;
    propose_with_retry(survivor.meta(), upload_begin(100)).await;

    // a node of the old incarnation is refused, and learns of the new one
    second.start().await;
    let sees_new_incarnation = |second: &Member| {
        second.meta().inner.peers.newer_incarnation().map(|newer| newer.incarnation) == Some(1)
    };
    wait_until("the old node sees the new incarnation", || sees_new_incarnation(second)).await;
    assert!(second.meta().propose(upload_begin(1_000)).await.is_err());
    second.stop().await;

    // a node that discards its log rejoins under its old id
    let mut answer = request_rejoin(survivor, first.node, 1).await.expect("rejoined");
    assert_eq!((answer.node, answer.incarnation), (first.node.0, 1));
    answer = request_rejoin(survivor, first.node, 1).await.expect("a retry succeeds");
    first.dir = tempfile::tempdir().expect("an empty folder");
    first.incarnation = answer.incarnation;
    first.start().await;
    wait_until("the node has caught up", || {
        has(first.meta(), 0..60) && has(first.meta(), 100..101)
    })
    .await;
    assert_eq!(first.meta().incarnation(), 1);

    // refused: a stale copy of that node, a copy of the survivor, and an unknown node
    for (node, why) in
        [(first.node, "already"), (survivor.node, "already"), (NodeId(99), "is not part of")]
    {
        let refused = request_rejoin(survivor, node, 2).await;
        assert!(
            matches!(&refused, Err(PeerError::Refused(failure)) if failure.what.contains(why)),
            "{refused:?}"
        );
    }
    second.dir = tempfile::tempdir().expect("an empty folder");
    second.incarnation =
        request_rejoin(survivor, second.node, 3).await.expect("rejoined").incarnation;
    second.start().await;
    wait_until("three nodes vote again", || {
        metrics(survivor.meta()).membership_config.membership().voter_ids().count() == 3
    })
    .await;
    assert_replicas_equal(&members).await;
}

fn spec() -> NodeSpec {
    NodeSpec {
        addr: "127.0.0.1:7499".to_owned(),
        zone: "default".to_owned(),
        roles: Role::REGISTERED.into(),
        version: NodeSpec::own_version(),
    }
}

#[tokio::test]
async fn a_saved_snapshot_includes_entries_not_yet_in_the_state() {
    let dir = tempfile::tempdir().expect("a folder");
    let earlier = tempfile::tempdir().expect("a folder");
    for uploads in [0..10, 10..30] {
        let meta = reopen(MetaOptions { snapshot_entries: 10_000, ..options(dir.path()) })
            .await
            .expect("intact");
        for n in uploads.clone() {
            propose_accepted(&meta, upload_begin(n)).await;
        }
        close(meta).await;
        if uploads.start == 0 {
            copy(&dir.path().join("state"), &earlier.path().join("state"));
        }
    }
    // a power loss dropped the unflushed state
    fs::remove_dir_all(dir.path().join("state")).expect("removed");
    copy(&earlier.path().join("state"), &dir.path().join("state"));
    let before = summarize_offline(dir.path(), NodeId(1)).expect("intact");
    assert!(before.last >= before.applied + 20 && before.unconfirmed == 0, "{before:?}");

    let file = earlier.path().join("saved");
    let saved = save_snapshot(dir.path(), NodeId(1), &file, 5).expect("saved");
    assert_eq!(
        summarize_offline(dir.path(), NodeId(1)).expect("intact"),
        before,
        "nothing changed"
    );
    let (index, header) = verify_snapshot(&fs::File::open(&file).expect("there")).expect("intact");
    assert_eq!((index, header), (before.last, Some(saved.clone())));
    assert_eq!((saved.assets, saved.nodes, saved.index, saved.saved_ms), (30, 1, before.last, 5));

    let target = earlier.path().join("loaded");
    let loaded = load_snapshot(&fs::File::open(&file).expect("there"), &target, &spec(), None, 6)
        .expect("loaded");
    assert_eq!(
        loaded,
        LoadedSnapshot { cluster: saved.cluster, incarnation: 1, node: NodeId(FIRST_ID) }
    );
    for _ in 0..2 {
        let meta = open_existing(&target, loaded.node).await;
        assert_eq!(meta.incarnation(), 1);
        assert!(has(&meta, 0..30));
        let state = meta.read().await.expect("the node leads alone");
        let old =
            state.view().node(NodeId(1)).expect("readable").expect("the old node is still listed");
        assert!(!old.removed);
        assert_eq!(
            state.view().node(loaded.node).expect("readable").map(|node| node.spec),
            Some(spec())
        );
        drop(state);
        propose_accepted(&meta, upload_begin(40)).await;
        close(meta).await;
    }
}

#[tokio::test]
async fn a_damaged_snapshot_is_not_loaded() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    propose_accepted(&meta, upload_begin(1)).await;
    close(meta).await;

    let file = dir.path().join("saved");
    save_snapshot(dir.path(), NodeId(1), &file, 5).expect("saved");
    let good = fs::read(&file).expect("readable");

    type Damage<'a> = &'a dyn Fn(&mut Vec<u8>);
    let damages: [Damage<'_>; 4] = [
        &|bytes| bytes.truncate(bytes.len() - 1),
        &|bytes| bytes[10] ^= 1,
        &|bytes| bytes[good.len() / 2] ^= 1,
        &|bytes| bytes.clear(),
    ];
    for (number, damage) in damages.iter().enumerate() {
        let mut bad = good.clone();
        damage(&mut bad);
        fs::write(&file, bad).expect("written");
        let opened = || fs::File::open(&file).expect("there");
        assert!(verify_snapshot(&opened()).is_err(), "{number}");
        let target = dir.path().join(format!("loaded-{number}"));
        assert!(load_snapshot(&opened(), &target, &spec(), None, 6).is_err(), "{number}");
        assert_eq!(read_incarnation(&target), None, "no usable state is left");
    }
}
