//! One fault each, at its worst moment, with what the cluster must do about it.

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use tokio::time::{sleep, timeout};
use vs_core::sync::lock;

use super::{
    cluster::{Cluster, Outcome},
    fault::{ENTRIES_FOR_SNAPSHOT, Image, restore},
    history,
};
use crate::{
    Meta,
    raft::{
        leadership::ResignGuard,
        types::{MetaError, Standing},
    },
    service::tests::{cluster::wait_until, purged},
};

const LONG_ENOUGH: Duration = Duration::from_secs(120);
/// After this time, a leader that cannot reach a follower has read its snapshot file again.
const TRANSFER_RETRIES: Duration = Duration::from_millis(1_200);

/// Starts three nodes. Returns the places of a follower, the other follower and the leader.
async fn start_three() -> (Cluster, [usize; 3]) {
    let cluster = Cluster::start(0, 3).await;
    wait_until("a node leads", || cluster.leader().is_some()).await;
    let leader = cluster.leader().unwrap_or(0);
    (cluster, [(leader + 1) % 3, (leader + 2) % 3, leader])
}

fn standing(cluster: &Cluster, place: usize) -> Standing {
    cluster.nodes[place].meta().expect("it runs").inner.standing.standing()
}

/// Keeps a node from campaigning until the result is dropped, which has to precede the node's power cut.
fn resign(cluster: &Cluster, place: usize) -> Option<ResignGuard> {
    cluster.nodes[place].meta().expect("it runs").inner.leadership.resign()
}

/// Restores the first node from an image that lacks writes which only the third one has. That node stays off.
async fn restore_behind_the_third(cluster: &mut Cluster, [restored, lagging, third]: [usize; 3]) {
    cluster.cut_power(&[restored]).await;
    cluster.nodes[restored].save_image();
    cluster.start_nodes(&[restored]).await;

    cluster.cut_power(&[lagging]).await;
    assert!(cluster.write(5, LONG_ENOUGH).await);
    let applied = cluster.nodes[restored].applied();
    wait_until("the third node has all writes", || cluster.nodes[third].applied() >= applied).await;

    cluster.cut_power(&[restored, third]).await;
    cluster.nodes[restored].restore_image();
    cluster.blind_restore_at = Some(Instant::now());
}

/// Takes snapshots until no running node has the entry after `index` in its log.
async fn purge_logs_beyond(cluster: &Cluster, index: u64) {
    for meta in cluster.running() {
        while purged(&meta) <= Some(index + 1) {
            assert!(cluster.write(ENTRIES_FOR_SNAPSHOT, LONG_ENOUGH).await);
            meta.inner.snapshot().await.expect("it is made");
            sleep(Duration::from_millis(100)).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_that_is_behind_its_chunk_directories_votes_only_after_it_has_caught_up() {
    let (mut cluster, places) = start_three().await;

    let ending = restore(&mut cluster, &places, Image::SystemDisk, false).await;
    assert_eq!(cluster.leader(), None);

    // The mark outlasts a restart at which the directories are not mounted.
    cluster.cut_power(&places[..1]).await;
    cluster.start_nodes(&places[..1]).await;
    assert_eq!(standing(&cluster, places[0]), Standing::Restored);

    let refused = cluster.nodes[places[1]].meta().expect("it runs").read().await;
    assert!(matches!(refused, Err(MetaError::NoQuorum(_))), "{refused:?}");
    drop(refused);

    ending.carry_out(&mut cluster).await;
    assert_eq!(cluster.settle().await, Outcome::OneHistory);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_tells_a_follower_that_it_has_lost_acknowledged_entries() {
    let (mut cluster, [restored, lagging, _]) = start_three().await;
    cluster.cut_power(&[restored]).await;
    cluster.nodes[restored].save_image();
    cluster.cut_power(&[lagging]).await;
    cluster.start_nodes(&[restored]).await;
    let no_campaign = resign(&cluster, restored);

    // Only a leader that outlasts the restore remembers what it was told, so the other node must lead.
    assert!(cluster.write(5, LONG_ENOUGH).await);
    drop(no_campaign);
    cluster.cut_power(&[restored]).await;
    cluster.nodes[restored].restore_image();
    cluster.start_nodes(&[restored]).await;
    wait_until("it knows of its loss", || standing(&cluster, restored) == Standing::Restored).await;

    cluster.start_nodes(&[lagging]).await;
    assert_eq!(cluster.settle().await, Outcome::OneHistory);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_with_more_applied_entries_vetoes_the_election_of_the_others() {
    let (mut cluster, places @ [restored, lagging, third]) = start_three().await;
    restore_behind_the_third(&mut cluster, places).await;

    cluster.start_nodes(&[third]).await;
    let no_campaign = resign(&cluster, third);
    cluster.start_nodes(&[restored, lagging]).await;
    assert!(!cluster.write(1, Duration::from_secs(3)).await, "a second history has begun");

    drop(no_campaign);
    assert_eq!(cluster.settle().await, Outcome::OneHistory);
    cluster.stop().await;
}

/// `is_log_purged` says whether the third node meets the second history as a snapshot.
async fn a_second_history_is_reported(is_log_purged: bool) {
    let (mut cluster, places @ [restored, lagging, third]) = start_three().await;
    restore_behind_the_third(&mut cluster, places).await;
    let only_on_third = lock(&cluster.history).acknowledged();

    cluster.start_nodes(&[restored, lagging]).await;
    assert!(cluster.write(2, LONG_ENOUGH).await);
    if is_log_purged {
        purge_logs_beyond(&cluster, cluster.nodes[third].applied()).await;
    }
    cluster.start_nodes(&[third]).await;
    assert_eq!(cluster.settle().await, Outcome::TwoHistoriesReported);

    let forked = BTreeSet::from([cluster.nodes[third].id]);
    let is_reported_by =
        |meta: &Meta| meta.leader_term().is_some() && meta.inner.forked_nodes() == forked;
    wait_until("the leader reports it", || cluster.running().iter().any(is_reported_by)).await;

    let meta = cluster.nodes[third].meta().expect("it runs");
    assert_eq!(meta.inner.forked_nodes(), forked);
    assert!(lock(&cluster.history).writes_in(&meta.stale().state).is_superset(&only_on_third));
    assert!(
        !history::read(&meta, &cluster.history).await,
        "garbage collection begins with such a read"
    );
    drop(meta);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_applied_entries_would_be_truncated_leaves_raft() {
    a_second_history_is_reported(false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_state_a_snapshot_of_another_history_would_replace_leaves_raft() {
    a_second_history_is_reported(true).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_of_another_history_leaves_raft_although_its_term_is_higher() {
    let (mut cluster, [restored, lagging, witness]) = start_three().await;
    cluster.cut_power(&[restored, lagging]).await;
    cluster.nodes[restored].save_image();
    for _ in 0..4 {
        cluster.cut_power(&[restored, witness]).await;
        cluster.start_nodes(&[restored, witness]).await;
        assert!(cluster.write(1, LONG_ENOUGH).await);
    }
    let applied = cluster.nodes[restored].applied();
    wait_until("the witness has all writes", || cluster.nodes[witness].applied() >= applied).await;

    cluster.cut_power(&[restored, witness]).await;
    cluster.nodes[restored].restore_image();
    cluster.blind_restore_at = Some(Instant::now());
    cluster.start_nodes(&[restored, lagging]).await;
    assert!(cluster.write(ENTRIES_FOR_SNAPSHOT, LONG_ENOUGH).await);

    cluster.start_nodes(&[witness]).await;
    assert_eq!(cluster.settle().await, Outcome::TwoHistoriesReported);
    assert_eq!(standing(&cluster, witness), Standing::Forked);
    assert!(cluster.write(1, LONG_ENOUGH).await, "the other nodes keep working");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restored_leader_that_wins_its_term_again_is_noticed() {
    let (mut cluster, [witness, lagging, leader]) = start_three().await;
    cluster.cut_power(&[witness, lagging, leader]).await;
    cluster.nodes[leader].save_image();

    // Only the old leader campaigns, so it wins the same term with each of the other nodes.
    for voter in [witness, lagging] {
        cluster.start_nodes(&[voter]).await;
        let no_campaign = resign(&cluster, voter);
        cluster.nodes[leader].restore_image();
        cluster.start_nodes(&[leader]).await;
        assert!(cluster.write(5, LONG_ENOUGH).await);

        let applied = cluster.nodes[leader].applied();
        wait_until("the voter has all writes", || cluster.nodes[voter].applied() >= applied).await;
        drop(no_campaign);
        if voter == witness {
            cluster.cut_power(&[witness, leader]).await;
            cluster.blind_restore_at = Some(Instant::now());
        }
    }

    purge_logs_beyond(&cluster, cluster.nodes[witness].applied()).await;
    cluster.start_nodes(&[witness]).await;
    assert_eq!(cluster.settle().await, Outcome::TwoHistoriesReported);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uncommitted_entries_in_a_log_are_no_second_history() {
    let (mut cluster, [follower, other, leader]) = start_three().await;
    let deposed = cluster.nodes[leader].meta().expect("it runs");

    // The leader appends commands that reach nobody, at the indexes that its successor uses too.
    cluster.cut_power(&[follower, other]).await;
    for _ in 0..3 {
        let _ =
            timeout(Duration::from_millis(50), history::write(&deposed, &cluster.history)).await;
    }
    drop(deposed);
    cluster.cut_power(&[leader]).await;

    cluster.start_nodes(&[follower, other]).await;
    purge_logs_beyond(&cluster, cluster.nodes[leader].applied() + 5).await;
    cluster.start_nodes(&[leader]).await;
    assert_eq!(cluster.settle().await, Outcome::OneHistory);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_heartbeat_shows_that_the_chain_of_a_follower_differs() {
    let (cluster, [follower, ..]) = start_three().await;
    let meta = cluster.nodes[follower].meta().expect("it runs");
    meta.inner.state.generation().spoil_chain();
    drop(meta);

    assert!(cluster.write(1, LONG_ENOUGH).await);
    let has_verdict = |meta: &Meta| meta.replica_verdicts().values().any(|is_same| !is_same);
    wait_until("the leader notices", || cluster.running().iter().any(has_verdict)).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_slow_syncs_starts_after_a_power_cut() {
    let (mut cluster, [slow, ..]) = start_three().await;
    for _ in 0..3 {
        cluster.nodes[slow].set_sync_delay(Duration::from_millis(300));
        assert!(cluster.write(3, LONG_ENOUGH).await);
        let clients = cluster.start_clients();
        sleep(Duration::from_millis(700)).await;

        cluster.cut_power(&[slow]).await;
        cluster.nodes[slow].set_sync_delay(Duration::ZERO);
        cluster.nodes[slow].start_with_its_chunk_dirs().await;
        assert_eq!(
            standing(&cluster, slow),
            Standing::Member,
            "it has lost nothing that it had synced"
        );
        drop(clients);
        assert_eq!(cluster.settle().await, Outcome::OneHistory);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_snapshot_is_refused_replaced_and_reported() {
    let (mut cluster, [follower, ..]) = start_three().await;
    let is_reported = |meta: &Meta| meta.inner.state.damaged_snapshots() > 0;

    // On a busy machine, a new snapshot may replace the damaged one before it is sent.
    for _ in 0..5 {
        cluster.cut_power(&[follower]).await;
        purge_logs_beyond(&cluster, cluster.nodes[follower].applied()).await;
        sleep(TRANSFER_RETRIES).await;
        for node in cluster.nodes.iter().filter(|node| node.meta().is_some()) {
            node.damage_snapshot(5_000);
        }
        sleep(TRANSFER_RETRIES).await;

        cluster.start_nodes(&[follower]).await;
        assert_eq!(cluster.settle().await, Outcome::OneHistory);
        if cluster.running().iter().any(is_reported) {
            return cluster.stop().await;
        }
    }
    panic!("no node has reported a damaged snapshot");
}
