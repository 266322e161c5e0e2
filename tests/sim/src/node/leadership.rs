//! Leadership as this node knows it, the leader's heartbeats, which announce commits, and the
//! node's view of the cluster.

use std::{collections::BTreeMap, pin::pin, sync::Arc, time::Duration};

use futures::future::{Either, select};
use vs_core::{id::NodeId, state::NodeState, sync::lock, unit::millis};
use vsd_core_cluster::cluster::{ClusterNode, ClusterView, MetaState, health::FailureDetector};
use vsd_core_state::{
    meta::table::{LeaderTerm, NodeRecord},
    timing::Timing,
};

use super::{KnownLeader, Node, SILENCE_MAX};
use crate::{
    message::{Reply, Request},
    net::Endpoint,
};

/// The interval of heartbeats, and their timeout.
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(450);
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(1);
/// Entries that are applied at once.
const APPLIED_MAX: u64 = 64;
/// Further machines copy what an entry has changed: one process cannot do the work of 1,000. Seeds
/// draw fewer.
const APPLYING_MACHINES_MAX: usize = 32;

impl Node {
    #[must_use]
    pub fn known_leader(&self) -> KnownLeader {
        let now = self.kernel().now();
        let leadership = self.leadership();
        if leadership.term.node != self.id {
            let is_heard = leadership.heard.is_some_and(|at| now.saturating_sub(at) <= SILENCE_MAX);
            return if is_heard {
                KnownLeader::Other(leadership.term.node)
            } else {
                KnownLeader::Unknown
            };
        }

        let voters = self.world.log.voters();
        let answers = |voter: &&NodeId| {
            **voter == self.id
                || leadership
                    .answered
                    .get(voter)
                    .is_some_and(|at| now.saturating_sub(*at) <= SILENCE_MAX)
        };
        if voters.iter().filter(answers).count() > voters.len() / 2 {
            KnownLeader::Me(leadership.term)
        } else {
            KnownLeader::Unknown
        }
    }

    /// A majority has elected this node.
    pub(crate) fn elected(self: &Arc<Self>, term: LeaderTerm) {
        let now = self.kernel().now();
        let voters = self.world.log.voters();
        {
            let mut leadership = self.leadership();
            leadership.term = term;
            // they have just voted for it
            leadership.answered = voters.into_iter().map(|voter| (voter, now)).collect();
        }
        *lock(&self.health) = FailureDetector::new(&Timing::STANDARD, millis(now));
        let reported = lock(&self.cluster).clone();
        *lock(&self.reports) = reported.nodes.iter().map(|node| (node.id, (0, *node))).collect();
        self.committed.change(|committed| *committed = self.world.log.committed().max(*committed));
        let node = Arc::clone(self);
        self.world.begin(self.process, async move { node.keep_leading(term).await });
        let node = Arc::clone(self);
        self.world.begin(self.process, async move { node.keep_time(term).await });
        let node = Arc::clone(self);
        self.world.begin(self.process, async move { node.manage_cluster(term).await });
    }

    /// Entries up to this one are committed. The leader applies them at once.
    pub(crate) fn catch_up(&self, committed: u64) {
        self.committed.change(|known| *known = committed.max(*known));
        self.apply_to(committed);
    }

    pub(crate) fn heartbeat_now(&self) {
        self.heartbeat.change(|beats| *beats += 1);
    }

    /// Whether this node is the leader of this term, as far as it knows.
    pub(super) fn is_leading(&self, term: LeaderTerm) -> bool {
        self.leadership().term == term
    }

    async fn keep_leading(self: Arc<Self>, term: LeaderTerm) {
        let mut others = Vec::new();
        let mut looked = None;
        while self.is_leading(term) {
            self.look_at_itself();
            let now = self.kernel().now();
            // not for every entry
            if looked.is_none_or(|looked| now >= looked + HEARTBEAT_INTERVAL) {
                looked = Some(now);
                self.draw_as_leader();
                others = self.others();
            }

            let beats = self.heartbeat.get();
            let committed = self.world.log.committed();
            // while it leads, it has everything that a majority has
            if self.world.confirms(self.id, term.term) {
                self.committed.change(|known| *known = committed.max(*known));
            }

            for (other, machine) in others.clone() {
                let node = Arc::clone(&self);
                self.world
                    .begin(self.process, async move { node.heartbeat(term, other, machine).await });
            }

            let until = self.kernel().sleep(HEARTBEAT_INTERVAL);
            let announce_commit = self.heartbeat.wait_for(move |now| *now != beats);
            if let Either::Left(_) = select(pin!(announce_commit), pin!(until)).await {
                // announces several entries together
                self.kernel().sleep(Duration::from_millis(2)).await;
            }
        }
    }

    /// All members. Removed nodes are included while they vote.
    fn others(&self) -> Vec<(NodeId, usize)> {
        let state = self.snapshot();
        let voters = self.world.log.voters();
        let nodes = state.view().all_nodes().unwrap_or_default();
        let takes_part = |node: &NodeRecord| !node.removed || voters.contains(&node.id);
        let others = nodes.into_iter().filter(|node| node.id != self.id && takes_part(node));
        others
            .filter_map(|node| Some((node.id, crate::machine::machine_at(&node.spec.addr)?)))
            .collect()
    }

    async fn heartbeat(self: Arc<Self>, term: LeaderTerm, other: NodeId, machine: usize) {
        let cluster = lock(&self.cluster).clone();
        let heartbeat = Request::Heartbeat { term, commit: self.committed.get(), cluster };
        let answer = self
            .world
            .call(Endpoint::Machine(self.machine.at), machine, heartbeat, HEARTBEAT_TIMEOUT)
            .await;
        let Ok(Reply::Heartbeat { term: theirs, applied, own }) = answer else { return };
        if own.id != other {
            return;
        }

        let now = self.kernel().now();
        let mut leadership = self.leadership();
        if theirs > leadership.term {
            leadership.term = theirs;
            leadership.heard = None;
            drop(leadership);
            self.say(|| format!("is deposed by {theirs}"));
        } else if leadership.term == term {
            leadership.answered.insert(other, now);
            drop(leadership);
            lock(&self.health).record_heartbeat(other, millis(now));
            lock(&self.reports).insert(other, (applied, own));
        }
    }

    /// A heartbeat of the leader arrived.
    pub(super) fn on_heartbeat(
        &self,
        term: LeaderTerm,
        commit: u64,
        cluster: Arc<ClusterView>,
    ) -> Reply {
        let known = {
            let mut leadership = self.leadership();
            if term >= leadership.term {
                leadership.term = term;
                leadership.heard = Some(self.kernel().now());
                self.committed.change(|known| *known = commit.max(*known));
                *lock(&self.cluster) = cluster;
            }
            leadership.term
        };
        Reply::Heartbeat { term: known, applied: self.applied(), own: self.own_report() }
    }

    /// Applies committed entries at its own speed.
    pub(super) async fn keep_applying(self: Arc<Self>) {
        loop {
            let applied = self.applied();
            self.committed.wait_for(|committed| *committed > applied).await;
            let pace = self.world.shape().apply_pace;
            let wait = lock(&self.rng).duration(Duration::ZERO, pace);
            let stall = self.world.apply_stall(self.machine.at);
            self.kernel().sleep(wait + stall).await;
            let committed = self.committed.get();
            self.apply_to(committed.min(self.applied() + APPLIED_MAX));
        }
    }

    fn apply_to(&self, index: u64) {
        let mut kept = self.machine.kept();
        while kept.replica.applied() < index {
            let next = kept.replica.applied() + 1;
            let Some(entry) = self.world.log.entry(next) else { break };
            match self.world.log.change(next) {
                Some(change) if self.machine.at >= APPLYING_MACHINES_MAX => {
                    kept.replica.copy(&change)
                }
                _ => drop(kept.replica.apply(&entry)),
            }
            let digest = kept.replica.digest();
            crate::invariant::con2::applied(&self.world, self.id, next, digest);
            if next.is_multiple_of(APPLIED_MAX) {
                kept.flushed = kept.replica.clone();
            }
        }
        let applied = kept.replica.applied();
        drop(kept);
        self.applied.change(|known| *known = applied.max(*known));
    }

    fn look_at_itself(&self) {
        let now_ms = millis(self.kernel().now());
        lock(&self.health).check_stall(now_ms);
    }

    /// A node's state for this leader, and how long it has been down.
    pub(super) fn liveness(&self, node: NodeId) -> (NodeState, u64) {
        if node == self.id {
            return (NodeState::Up, 0);
        }
        let now_ms = millis(self.kernel().now());
        let health = lock(&self.health);
        (health.liveness(node, now_ms), health.down_ms(node, now_ms))
    }

    pub(super) fn hears(&self, node: NodeId) -> bool {
        node == self.id || lock(&self.health).has_heard_from(node)
    }

    /// The applied index that each node reported.
    pub(super) fn applied_indexes(&self) -> BTreeMap<NodeId, u64> {
        lock(&self.reports).iter().map(|(node, (applied, _))| (*node, *applied)).collect()
    }

    fn draw_as_leader(&self) {
        let now_ms = millis(self.kernel().now());
        let state = self.snapshot();
        let view = state.view();
        let reports = lock(&self.reports).clone();
        let health = lock(&self.health).clone();
        let records = view.all_nodes().unwrap_or_default();

        let nodes = records.into_iter().map(|record| {
            let id = record.id;
            let (own, shown, heard_ms) = if id == self.id {
                (self.own_report(), NodeState::Up, Some(0))
            } else {
                let own = reports.get(&id).map_or(ClusterNode::unknown(id), |(_, own)| *own);
                (own, health.state(id, now_ms), health.since_heartbeat_ms(id, now_ms))
            };
            ClusterNode {
                id,
                state: shown.with_desired(record.desired_state, record.removed),
                heartbeat_age_ms: heard_ms,
                ..own
            }
        });

        let epoch = view.current_epoch().ok().flatten().unwrap_or_default();
        let cluster = ClusterView { leader: Some(self.id), epoch, nodes: nodes.collect() };
        *lock(&self.cluster) = Arc::new(cluster);
    }

    /// This node's own report.
    pub(super) fn own_report(&self) -> ClusterNode {
        let store = self.store();
        let (used, total) = store.map_or((0, 0), |store| store.space());
        ClusterNode {
            id: self.id,
            state: NodeState::Up,
            disk_used_bytes: used,
            disk_total_bytes: total,
            disk_available_bytes: store.and_then(|store| store.room_bytes()),
            damaged: store.map_or(0, |store| store.damaged()),
            dirs_generation: store.map_or(0, |store| store.read_only_marker()),
            heartbeat_age_ms: None,
        }
    }

    /// The cluster as this node knows it: the leader's last report, and its own state.
    pub(super) fn current_view(&self) -> Arc<ClusterView> {
        let reported = lock(&self.cluster).clone();
        let (leader, is_told) = match self.known_leader() {
            KnownLeader::Me(_) => return reported,
            KnownLeader::Other(leader) => (Some(leader), true),
            KnownLeader::Unknown => (None, false),
        };
        let mut cluster = ClusterView::clone(&reported);
        cluster.leader = leader;
        for node in &mut cluster.nodes {
            if node.id == self.id {
                *node = ClusterNode { state: node.state.seen_by_itself(), ..self.own_report() };
            } else if !is_told {
                node.state = node.state.without_reports();
            }
        }
        Arc::new(cluster)
    }
}
