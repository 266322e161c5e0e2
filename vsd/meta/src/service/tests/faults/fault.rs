//! The faults, and how each begins and ends.

use std::time::{Duration, Instant};

use rand::RngExt;
use tokio::time::{sleep, timeout};
use vs_core::{id::NodeId, sync::lock};
use vsd_core_state::meta::Command;

use super::cluster::Cluster;

/// More than the log keeps behind a snapshot, with the `snapshot_entries` of tests.
pub(super) const ENTRIES_FOR_SNAPSHOT: usize = 15;
/// How long a fault waits for a step that the other fault may prevent.
const STEP_TIMEOUT: Duration = Duration::from_secs(3);

/// A restore is listed first, because it has to begin on a healthy cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fault {
    RestoredImage,
    ReplacedVoter,
    DamagedSnapshot,
    SlowSyncs,
    PowerCut,
    Blackout,
    OneWayPartition,
    Disorder,
}

/// What has to be done to end a fault.
pub(super) enum Ending {
    StartNodes(Vec<usize>),
    /// The node loses power while its syncs are slow, and starts with a quick disk.
    ReplaceSlowDisk(usize),
    Reconnect,
    RestoreOrder,
    Nothing,
}

/// Whether anything but a node's metadata survives its restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Image {
    SystemDisk,
    WholeMachine,
}

impl Fault {
    pub(super) const ALL: [Self; 8] = [
        Self::RestoredImage,
        Self::ReplacedVoter,
        Self::DamagedSnapshot,
        Self::SlowSyncs,
        Self::PowerCut,
        Self::Blackout,
        Self::OneWayPartition,
        Self::Disorder,
    ];

    pub(super) async fn begin(self, cluster: &mut Cluster) -> Ending {
        let places = cluster.shuffled();
        let prefers_leader = cluster.random.random_bool(0.5);
        let victim = if prefers_leader { cluster.leader().unwrap_or(places[0]) } else { places[0] };

        match self {
            Self::RestoredImage => {
                let is_whole = cluster.random.random_bool(0.5);
                let image = if is_whole { Image::WholeMachine } else { Image::SystemDisk };
                let keeps_others_running = cluster.random.random_bool(0.3);
                restore(cluster, &places, image, keeps_others_running).await
            }
            Self::ReplacedVoter => replace_voter(cluster, victim).await,
            Self::DamagedSnapshot => damage_snapshots(cluster, victim).await,
            Self::SlowSyncs => {
                let delay = Duration::from_millis(cluster.random.random_range(50..400));
                cluster.nodes[victim].set_sync_delay(delay);
                Ending::ReplaceSlowDisk(victim)
            }
            Self::PowerCut => {
                cluster.cut_power(&[victim]).await;
                Ending::StartNodes(vec![victim])
            }
            Self::Blackout => {
                cluster.cut_power(&places).await;
                Ending::StartNodes(places)
            }
            Self::OneWayPartition => partition(cluster, victim, &places),
            Self::Disorder => {
                lock(&cluster.network).is_disorderly = true;
                Ending::RestoreOrder
            }
        }
    }
}

impl Ending {
    pub(super) async fn carry_out(self, cluster: &mut Cluster) {
        match self {
            Self::StartNodes(places) => cluster.start_nodes(&places).await,
            Self::ReplaceSlowDisk(place) => {
                // The cut is worst right after a write that the other nodes have synced.
                cluster.write(3, STEP_TIMEOUT).await;
                let node = &mut cluster.nodes[place];
                node.cut_power().await;
                node.set_sync_delay(Duration::ZERO);
                node.start().await;
            }
            Self::Reconnect => lock(&cluster.network).cuts.clear(),
            Self::RestoreOrder => lock(&cluster.network).is_disorderly = false,
            Self::Nothing => {}
        }
    }
}

/// Restores the first of `places` at the worst time: the next ones have missed writes, and form a majority with it.
pub(super) async fn restore(
    cluster: &mut Cluster,
    places: &[usize],
    image: Image,
    keeps_others_running: bool,
) -> Ending {
    let (&victim, rest) = places.split_first().expect("there are nodes");
    let (lagging, others) = rest.split_at(places.len() / 2);

    if !cluster.nodes[victim].has_image() {
        cluster.cut_power(&[victim]).await;
        cluster.nodes[victim].save_image();
        cluster.start_nodes(&[victim]).await;
    }

    cluster.cut_power(lagging).await;
    assert!(cluster.write(5, Duration::from_secs(120)).await, "a majority takes no writes");
    let stopped = if keeps_others_running { &[][..] } else { others };
    cluster.cut_power(&[&[victim], stopped].concat()).await;

    // If only the victim has applied a write, no node can know that it was ever acknowledged.
    let applied = cluster.nodes[victim].applied();
    let has_witness = rest.iter().any(|place| cluster.nodes[*place].applied() >= applied);
    let keeps_chunk_dirs = image == Image::SystemDisk || !has_witness;

    let node = &mut cluster.nodes[victim];
    let image_index = node.restore_image();
    if !keeps_chunk_dirs || image_index >= applied {
        cluster.blind_restore_at.get_or_insert_with(Instant::now);
    }
    if keeps_chunk_dirs {
        node.start_with_its_chunk_dirs().await;
    } else {
        node.start().await;
    }

    cluster.start_nodes(lagging).await;
    cluster.write(2, STEP_TIMEOUT).await;
    Ending::StartNodes(stopped.to_vec())
}

/// Adds a node and removes a voter. The leader changes the voters while the other fault lasts.
async fn replace_voter(cluster: &mut Cluster, victim: usize) -> Ending {
    // The first node is in the layout. After a blind restore, the victim may have the only copy of a write.
    let node = cluster.nodes[victim].id;
    if node == NodeId(1)
        || cluster.blind_restore_at.is_some()
        || !cluster.write(1, STEP_TIMEOUT).await
    {
        return Ending::Nothing;
    }

    cluster.add_node().await;
    let remove = Command::NodeRemove { node, layout: None, lost: false, job: None };
    let members = Vec::from_iter(cluster.running().into_iter().filter(|meta| meta.node() != node));
    for meta in members.iter().cycle().take(100) {
        if let Ok(response) = meta.propose(remove.clone()).await {
            response.into_result().expect("the rules allow it");
            cluster.leaving.insert(node);
            return Ending::Nothing;
        }
    }
    panic!("{node} cannot be removed");
}

/// Makes a node need a snapshot, and flips a bit in those of all other nodes.
async fn damage_snapshots(cluster: &mut Cluster, victim: usize) -> Ending {
    cluster.cut_power(&[victim]).await;
    cluster.write(ENTRIES_FOR_SNAPSHOT, STEP_TIMEOUT).await;

    for node in &cluster.nodes {
        if let Some(meta) = node.meta() {
            let _ = timeout(STEP_TIMEOUT, meta.inner.snapshot()).await;
            node.damage_snapshot(cluster.random.random());
        }
    }

    cluster.start_nodes(&[victim]).await;
    sleep(Duration::from_millis(200)).await;
    Ending::Nothing
}

/// Cuts one direction between the victim and some or all of the other nodes.
fn partition(cluster: &mut Cluster, victim: usize, places: &[usize]) -> Ending {
    let is_mute = cluster.random.random_bool(0.5);
    let count = cluster.random.random_range(2..=places.len());

    let victim = cluster.nodes[victim].id;
    let others = places[..count].iter().map(|place| cluster.nodes[*place].id);
    let cuts = others.map(|other| if is_mute { (victim, other) } else { (other, victim) });
    lock(&cluster.network).cuts.extend(cuts);
    Ending::Reconnect
}
