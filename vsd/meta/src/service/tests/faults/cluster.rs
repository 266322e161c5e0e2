//! The nodes of one run, and the promises that they have to keep.

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use futures::future::join_all;
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::SliceRandom};
use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;
use vs_core::{id::NodeId, sync::lock};

use super::{
    history::{self, SharedHistory},
    network::{Network, SharedNetwork},
    node::Node,
};
use crate::{Meta, raft::types::Standing, service::tests::metrics};

/// How long a cluster without faults may take to work again, on a busy machine.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const CLIENTS: usize = 4;

/// What a cluster is like once its faults have ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// All nodes vote, and have the same state.
    OneHistory,
    TwoHistoriesReported,
}

pub(super) struct Cluster {
    pub(super) nodes: Vec<Node>,
    pub(super) network: SharedNetwork,
    pub(super) history: SharedHistory,
    pub(super) random: StdRng,
    /// When a node was first restored without any sign of it. Only that may lose a write.
    pub(super) blind_restore_at: Option<Instant>,
    /// Nodes that were removed, and that run until they no longer vote.
    pub(super) leaving: BTreeSet<NodeId>,
}

impl Cluster {
    pub(super) async fn start(seed: u64, size: usize) -> Self {
        let network = Network::new(seed);
        let mut cluster = Self {
            nodes: vec![Node::first(&network).await],
            network,
            history: SharedHistory::default(),
            random: StdRng::seed_from_u64(seed),
            blind_restore_at: None,
            leaving: BTreeSet::new(),
        };
        while cluster.nodes.len() < size {
            cluster.add_node().await;
        }
        cluster.settle().await;
        cluster
    }

    pub(super) async fn add_node(&mut self) {
        let members = Vec::from_iter(self.nodes.iter().map(|node| node.addr.clone()));
        self.nodes.push(Node::join(&self.network, &members).await);
    }

    /// Starts clients, which run until the result is dropped.
    pub(super) fn start_clients(&mut self) -> Vec<AbortOnDropHandle<()>> {
        let sockets = Vec::from_iter(self.nodes.iter().map(|node| node.socket.clone()));
        let mut start = || {
            let client =
                history::run_client(self.random.random(), sockets.clone(), self.history.clone());
            AbortOnDropHandle::new(tokio::spawn(client))
        };
        (0..CLIENTS).map(|_| start()).collect()
    }

    /// The places of all nodes in `nodes`, in a random order.
    pub(super) fn shuffled(&mut self) -> Vec<usize> {
        let mut places = Vec::from_iter(0..self.nodes.len());
        places.shuffle(&mut self.random);
        places
    }

    pub(super) fn running(&self) -> Vec<Meta> {
        self.nodes.iter().filter_map(Node::meta).collect()
    }

    /// The place of the leader in `nodes`.
    pub(super) fn leader(&self) -> Option<usize> {
        self.nodes
            .iter()
            .position(|node| node.meta().is_some_and(|meta| meta.leader_term().is_some()))
    }

    /// Cuts the power of these nodes at the same moment.
    pub(super) async fn cut_power(&mut self, places: &[usize]) {
        places.iter().for_each(|place| self.nodes[*place].begin_power_cut());
        for place in places {
            self.nodes[*place].cut_power().await;
        }
    }

    pub(super) async fn start_nodes(&mut self, places: &[usize]) {
        for place in places {
            self.nodes[*place].start().await;
        }
    }

    /// Writes through the running nodes until so many writes are acknowledged. Returns false if that takes too long.
    pub(super) async fn write(&self, count: usize, within: Duration) -> bool {
        let running = self.running();
        let writing = async {
            let mut written = 0;
            for meta in running.iter().cycle() {
                if written == count {
                    break;
                }
                if history::write(meta, &self.history).await {
                    written += 1;
                } else {
                    sleep(POLL_INTERVAL).await;
                }
            }
            written == count
        };
        tokio::time::timeout(within, writing).await.unwrap_or(false)
    }

    /// Waits until the cluster has recovered by itself, and checks its promises.
    pub(super) async fn settle(&mut self) -> Outcome {
        let began = Instant::now();
        let outcome = loop {
            for meta in self.running() {
                assert_eq!(meta.fatal_error(), None, "{} has stopped", meta.node());
                meta.supervisor().check_vital_tasks().expect("no task has crashed");
            }
            if self.reports_two_histories() {
                break Outcome::TwoHistoriesReported;
            }
            if self.is_healthy().await {
                break Outcome::OneHistory;
            }
            assert!(began.elapsed() < RECOVERY_TIMEOUT, "no recovery:\n{}", self.describe());
            sleep(POLL_INTERVAL).await;
        };
        self.check_promises(outcome);

        for node in self.nodes.iter_mut().filter(|node| self.leaving.contains(&node.id)) {
            node.cut_power().await;
        }
        self.nodes.retain(|node| !self.leaving.contains(&node.id));
        outcome
    }

    /// Stops all nodes, so that their folders can be removed.
    pub(super) async fn stop(mut self) {
        let all = self.shuffled();
        self.cut_power(&all).await;
    }

    fn staying(&self) -> Vec<Meta> {
        Vec::from_iter(
            self.running().into_iter().filter(|meta| !self.leaving.contains(&meta.node())),
        )
    }

    fn reports_two_histories(&self) -> bool {
        self.running().iter().any(|meta| {
            !meta.inner.forked_nodes().is_empty()
                || meta.replica_verdicts().values().any(|is_same| !is_same)
        })
    }

    /// Whether all nodes vote, serve reads, and have the same digest.
    async fn is_healthy(&self) -> bool {
        let nodes = self.staying();
        let voters = [BTreeSet::from_iter(nodes.iter().map(|meta| meta.node().0))];
        let votes = |meta: &Meta| {
            *metrics(meta).membership_config.membership().get_joint_config() == voters
                && meta.inner.standing.standing() == Standing::Member
        };
        if !nodes.iter().all(votes) {
            return false;
        }

        let Ok(index) = nodes[0].append_mark().await else { return false };
        let digests = join_all(nodes.iter().map(|meta| meta.inner.digest(index))).await;
        let reads = join_all(nodes.iter().map(|meta| history::read(meta, &self.history))).await;

        let digests = Vec::from_iter(digests.into_iter().map(Result::ok));
        digests.iter().all(|digest| digest.is_some() && *digest == digests[0])
            && !reads.contains(&false)
    }

    fn check_promises(&self, outcome: Outcome) {
        let history = lock(&self.history);
        let reliable_until = self.blind_restore_at.unwrap_or_else(Instant::now);
        if let Err(why) = history.check_linearizable(reliable_until) {
            panic!("{why}:\n{}", self.describe());
        }

        let is_excused = outcome == Outcome::OneHistory || self.blind_restore_at.is_some();
        assert!(
            is_excused,
            "two histories, although every loss had a witness:\n{}",
            self.describe()
        );

        // With two histories, the rescue needs each write on at least one node.
        let nodes = if outcome == Outcome::OneHistory { self.staying() } else { self.running() };
        let kept =
            BTreeSet::from_iter(nodes.iter().flat_map(|meta| history.writes_in(&meta.local())));
        let lost = Vec::from_iter(history.acknowledged().difference(&kept).copied());
        assert!(lost.is_empty(), "acknowledged writes are lost: {lost:?}\n{}", self.describe());
    }

    fn describe(&self) -> String {
        let describe =
            |meta: &Meta| format!("{:?} {}\n", meta.inner.standing.standing(), metrics(meta));
        self.running().iter().map(describe).collect()
    }
}
