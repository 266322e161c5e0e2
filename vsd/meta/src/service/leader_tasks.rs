//! What the leader does periodically: it decides who votes, and keeps the layout to the storage
//! nodes that are up.
//!
//! Voters and layout are computed from the current state, one change at a time, so a new leader
//! continues by itself.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use openraft::{BasicNode, ChangeMembers};
use tokio::{
    sync::{Mutex, watch},
    time::Instant,
};
use vs_core::{
    id::{Epoch, NodeId},
    layout::{Layout, LayoutNode},
    placement::{self, FullNodes},
    state::NodeState,
};
use vsd_base::{boxed, call::CommandOrigin, poll::BEAT, supervisor::idle};
use vsd_core_cluster::{
    cluster::FullNodeReport,
    layout::next_layout::{self, NextLayout, NodeObservation},
};
use vsd_core_state::{
    meta::{
        Command, LayoutCache, TableError,
        table::{NodeRecord, Role, SettingName},
    },
    raft::voters::{self, ClusterMember, MembershipChange},
    timing::Timing,
};

use super::cluster_view::{ClusterMonitor, disk_usage};
use crate::raft::{
    leadership::{CurrentLeader, Leadership},
    peers::Peers,
    propose::Proposals,
    state::{Raft, StateStore},
    types::MetaError,
};

/// A failure that lasts is logged again after this time.
const WARN_INTERVAL: Duration = Duration::from_secs(60);
/// How long an ephemeral node may be down, unless `repair.grace` is shorter.
const EPHEMERAL_GRACE_MS: u64 = 30_000;
const EPHEMERAL_START_MAX: Duration = Duration::from_secs(120);
/// A learner that lags by no more entries than this may vote.
const LAG_MAX: u64 = 200;

/// Keeps the voters and the layout up to date while this node leads.
#[derive(Clone)]
pub(crate) struct LeaderTasks {
    pub(crate) raft: Raft,
    pub(crate) leadership: Leadership,
    pub(crate) peers: Peers,
    pub(crate) state: StateStore,
    pub(crate) monitor: ClusterMonitor,
    pub(crate) proposals: Proposals,
    pub(crate) layouts: LayoutCache,
    pub(crate) full_nodes: watch::Receiver<FullNodeReport>,
    pub(crate) timing: Timing,
    pub(crate) changing_voters: Arc<Mutex<()>>,
}

impl LeaderTasks {
    /// Runs for ever. Every node updates its peers' addresses here; only the leader does the rest.
    #[boxed]
    pub(crate) async fn run(self) {
        let began = Instant::now();
        let mut planner = next_layout::LayoutPlanner::new(self.timing);
        let mut warnings = WarnLimiter::default();
        let mut first_seen = BTreeMap::new();
        loop {
            self.leadership.poller().next_poll(BEAT).await;
            if let Err(error) = self.peers.update_addrs(&self.state.read().view()) {
                tracing::error!(%error, "cannot read the addresses of the nodes");
            }

            if self.leadership.current_leader() != CurrentLeader::ThisNode {
                planner = next_layout::LayoutPlanner::new(self.timing);
                continue;
            }

            if let Err(error) = self.remove_dead_ephemeral_nodes(&mut first_seen).await {
                warnings.warn(&error, "cannot remove an ephemeral node; will retry");
            }
            // A change of voters waits for as long as the quorum is away.
            if let Err(error) = idle(self.reconcile_voters()).await {
                warnings.warn(&error, "cannot change the voters; will retry");
            }
            if let Err(error) = self.reconcile_layout(&mut planner, began.elapsed()).await {
                warnings.warn(&error, "cannot change the layout; will retry");
            }
        }
    }

    /// `first_seen` says since when this leader knows of each. A new node counts as down until its first
    /// heartbeat, so it is given time for that.
    async fn remove_dead_ephemeral_nodes(
        &self,
        first_seen: &mut BTreeMap<NodeId, Instant>,
    ) -> Result<(), MetaError> {
        let grace_ms =
            self.state.read().view().setting(SettingName::RepairGrace)?.min(EPHEMERAL_GRACE_MS);
        let nodes = self.state.read().view().all_nodes()?;
        let members = nodes.iter().filter(|node| node.is_ephemeral && !node.removed);
        *first_seen = members
            .map(|node| (node.id, first_seen.remove(&node.id).unwrap_or_else(Instant::now)))
            .collect();

        for (&node, seen_at) in &*first_seen {
            let (liveness, down_ms) = self.monitor.liveness(node);
            let may_be_starting =
                !self.monitor.is_heard(node) && seen_at.elapsed() < EPHEMERAL_START_MAX;
            if liveness == NodeState::Down && down_ms >= grace_ms && !may_be_starting {
                let remove = Command::NodeRemove { node, layout: None, lost: false, job: None };
                self.proposals
                    .propose(CommandOrigin::Node, remove)
                    .await?
                    .into_result()
                    .map_err(MetaError::stopped)?;
                tracing::info!(%node, "removed an ephemeral node that is down");
            }
        }
        Ok(())
    }

    /// Makes the next change of the Raft membership, if one is needed.
    async fn reconcile_voters(&self) -> Result<(), MetaError> {
        let Ok(_changing) = self.changing_voters.try_lock() else { return Ok(()) };
        let grace_ms = self.state.read().view().setting(SettingName::RepairGrace)?;
        let members = self.members()?;
        let change = if let Some(unfinished) = self.unfinished_change() {
            unfinished
        } else if let Some(learner) = self.next_learner()? {
            MembershipChange::AddLearner(learner)
        } else if let Some(change) = voters::next_membership_change(&members, grace_ms) {
            change
        } else {
            return Ok(());
        };

        tracing::info!(?change, "changing the Raft membership");
        let changed = match change {
            MembershipChange::AddLearner(node) => {
                let addr = self.peers.addr(node).unwrap_or_default();
                self.raft.add_learner(node.0, BasicNode::new(addr), false).await.map(drop)
            }
            MembershipChange::SetVoters(voters) => {
                let voters: BTreeSet<_> = voters.into_iter().map(|node| node.0).collect();
                self.raft.change_membership(voters, true).await.map(drop)
            }
            MembershipChange::RemoveLearner(node) => {
                let gone = ChangeMembers::RemoveNodes(BTreeSet::from([node.0]));
                self.raft.change_membership(gone, true).await.map(drop)
            }
        };
        changed.map_err(MetaError::stopped)
    }

    /// The second step of a change of voters, if its leader was deposed or lost its lease after the first.
    fn unfinished_change(&self) -> Option<MembershipChange> {
        let members = self.leadership.metrics().membership_config;
        let [_, wanted] = &members.membership().get_joint_config()[..] else { return None };
        Some(MembershipChange::SetVoters(wanted.iter().copied().map(NodeId).collect()))
    }

    /// Whether a node has joined or rejoined in this incarnation of the cluster.
    fn can_be_learner(&self, node: &NodeRecord) -> bool {
        !node.removed && node.incarnation == self.peers.me().incarnation
    }

    /// A node that was admitted and is not part of the Raft membership yet.
    fn next_learner(&self) -> Result<Option<NodeId>, TableError> {
        let metrics = self.leadership.metrics();
        let membership = metrics.membership_config.membership();
        let nodes = self.state.read().view().all_nodes()?;
        let new = nodes
            .into_iter()
            .find(|node| self.can_be_learner(node) && membership.get_node(&node.id.0).is_none());
        Ok(new.map(|node| node.id))
    }

    /// Voters, nodes that may become voters, and members to remove. Nodes without the metadata role
    /// stay learners: they serve reads from their own state.
    pub(super) fn members(&self) -> Result<Vec<ClusterMember>, TableError> {
        let metrics = self.leadership.metrics();
        let membership = metrics.membership_config.membership();
        let voters: BTreeSet<_> = membership.voter_ids().map(NodeId).collect();
        let learners: BTreeSet<_> = membership.non_write_voter_ids().map(NodeId).collect();
        let matched = metrics.replication.clone().unwrap_or_default();
        let last = metrics.last_log_index.unwrap_or(0);
        let records = self.state.read().view().all_nodes()?;

        let known: BTreeSet<_> = records
            .iter()
            .map(|node| node.id)
            .chain(voters.clone())
            .chain(learners.clone())
            .collect();

        let member = |node: NodeId| {
            let record = records.iter().find(|record| record.id == node);
            let voter = voters.contains(&node);
            let learner = learners.contains(&node);
            let is_admitted =
                voter || learner || record.is_some_and(|record| self.can_be_learner(record));
            let wanted =
                is_admitted && record.is_some_and(|record| record.has_role(Role::Metadata));
            if learner && !wanted && record.is_some_and(|record| !record.removed) {
                return None;
            }

            let (liveness, down_ms) = self.monitor.liveness(node);
            let matched = matched.get(&node.0).copied().flatten();
            let answers = liveness == NodeState::Up
                && self.leadership.since_answer(node) <= self.leadership.contact_timeout();
            Some(ClusterMember {
                node,
                is_leader: node == self.leadership.node(),
                is_voter: voter,
                is_learner: learner,
                is_eligible: wanted,
                // a node outside the membership has not been sent anything to answer
                is_up: answers || !(voter || learner),
                down_ms,
                is_caught_up: node == self.leadership.node()
                    || matched.is_some_and(|id| id.index + LAG_MAX >= last),
            })
        };
        Ok(known.into_iter().filter_map(member).collect())
    }

    /// Proposes the next layout, if the planner wants one.
    async fn reconcile_layout(
        &self,
        planner: &mut next_layout::LayoutPlanner,
        now: Duration,
    ) -> Result<(), MetaError> {
        let usage = disk_usage(&self.monitor.watch().borrow().nodes);
        let observe = |node: NodeId| {
            let (liveness, down_ms) = self.monitor.liveness(node);
            NodeObservation {
                liveness,
                down_ms,
                has_reported: self.monitor.is_heard(node),
                usage: usage.get(&node).copied(),
            }
        };

        let read = self.state.read();
        let next = planner.plan_next(
            &read.view(),
            &self.layouts,
            observe,
            &self.full_nodes.borrow(),
            now,
        )?;
        let current = self.layouts.current(&read.view())?;
        drop(read);

        let layout = match (next, current) {
            (Some(NextLayout::Reuse(earlier)), _) => earlier,
            (Some(NextLayout::Compute(nodes, relief)), Some(current)) => {
                next_layout(Layout::clone(&current), nodes, relief).await?
            }
            _ => return Ok(()),
        };

        let epoch = layout.epoch;
        let nodes = layout.nodes.len();
        let set =
            self.proposals.propose(CommandOrigin::Node, Command::LayoutSet { layout }).await?;
        set.into_result().map_err(MetaError::stopped)?;
        tracing::info!(%epoch, nodes, "the layout changed");
        Ok(())
    }
}

/// Limits how often a failure is logged that is retried several times a second.
#[derive(Default)]
struct WarnLimiter(Option<Instant>);

impl WarnLimiter {
    fn warn(&mut self, error: &MetaError, what: &'static str) {
        if self.0.is_none_or(|at| at.elapsed() >= WARN_INTERVAL) {
            self.0 = Some(Instant::now());
            tracing::warn!(%error, "{what}");
        }
    }
}

/// The layout after `current` with these nodes.
pub(crate) async fn next_layout(
    current: Layout,
    nodes: Vec<LayoutNode>,
    relief: FullNodes,
) -> Result<Layout, MetaError> {
    let epoch = Epoch(current.epoch.0 + 1);
    let propose =
        move || placement::compute_layout_with_full_nodes(epoch, Some(&current), nodes, &relief);
    let proposed = tokio::task::spawn_blocking(propose);
    proposed.await.map_err(MetaError::stopped)
}
