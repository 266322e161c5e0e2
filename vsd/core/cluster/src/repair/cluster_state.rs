//! The cluster as one repair pass sees it, and what nodes answer about their chunks.

use std::{collections::BTreeMap, sync::Arc};

use futures::{FutureExt, future::join_all};
use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, Epoch, JobId, NodeId},
    layout::{DesiredState, Layout, LayoutNode},
    limit::PAGE_ITEMS_MAX,
    manifest::MisplacedReplica,
    state::{NodeState, ReplicaState},
};
use vsd_core_engine::storage::ChunkTally;
use vsd_core_state::meta::{
    TableError, View, global_log_index,
    table::{JobState, LeaderTerm, SettingName},
};

use super::{margin::ClusterWidth, split_cache::SplitCache};
use crate::cluster::{
    io::{ChunkQuery, MetaState, NodeHost},
    view::{ClusterNode, ClusterView},
};

/// Replicas of an asset that are on handoff nodes or missing.
#[derive(Debug, Default)]
pub struct MisplacedReplicas(BTreeMap<ChunkHash, Vec<MisplacedReplica>>);

impl MisplacedReplicas {
    /// Reads all of them from the tables.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn load(view: &View<'_>, asset: AssetId) -> Result<Self, TableError> {
        let mut rows: BTreeMap<ChunkHash, Vec<MisplacedReplica>> = BTreeMap::new();
        let mut after: Option<MisplacedReplica> = None;
        loop {
            let page = view.misplaced_replicas(asset, after.as_ref(), PAGE_ITEMS_MAX)?;
            let Some(last) = page.last() else { return Ok(Self(rows)) };
            after = Some(*last);
            for row in page {
                rows.entry(row.chunk).or_default().push(row);
            }
        }
    }

    /// Returns the misplaced replicas of one group, sorted by chunk and location.
    #[must_use]
    pub fn of_group(&self, group: &ChunkGroup) -> Vec<MisplacedReplica> {
        let of = group.members.iter().filter_map(|member| self.0.get(&member.hash));
        let mut rows: Vec<_> = of.flatten().copied().collect();
        rows.sort_unstable_by_key(|row| (row.chunk, row.location));
        rows.dedup();
        rows
    }

    pub(super) fn chunks(&self) -> impl Iterator<Item = ChunkHash> + '_ {
        self.0.keys().copied()
    }

    /// Whether a replica of this group is among them.
    pub(super) fn concern(&self, group: &ChunkGroup) -> bool {
        group.members.iter().any(|member| self.0.contains_key(&member.hash))
    }
}

/// The state of replicas, as the nodes reported it.
#[derive(Debug, Default)]
pub struct ChunkReport(BTreeMap<(NodeId, ChunkHash), ReplicaState>);

impl ChunkReport {
    /// The state of a replica; unknown if its node was not asked or did not answer.
    #[must_use]
    pub fn status(&self, node: NodeId, chunk: &ChunkHash) -> ReplicaState {
        self.0.get(&(node, *chunk)).copied().unwrap_or(ReplicaState::Unknown)
    }

    /// Chunks with a stored replica.
    pub fn stored(&self) -> impl Iterator<Item = ChunkHash> + '_ {
        self.0
            .iter()
            .filter(|(_, held)| **held == ReplicaState::Stored)
            .map(|((_, chunk), _)| *chunk)
    }

    /// The tally of the replicas that a node has reported as stored.
    pub(super) fn tally_of(&self, node: NodeId) -> ChunkTally {
        let stored = self
            .0
            .iter()
            .filter(|((holder, _), held)| *holder == node && **held == ReplicaState::Stored);
        stored.map(|((_, chunk), _)| chunk).collect()
    }

    /// The replicas of which their node has not said whether it has them.
    pub fn unknown(&self) -> impl Iterator<Item = (NodeId, ChunkHash)> + '_ {
        self.0
            .iter()
            .filter(|(_, held)| **held == ReplicaState::Unknown)
            .map(|(replica, _)| *replica)
    }

    /// Nodes that have not answered for any chunk.
    #[must_use]
    pub fn unresponsive_nodes(&self) -> Vec<NodeId> {
        let mut responded: BTreeMap<NodeId, bool> = BTreeMap::new();
        for ((node, _), held) in &self.0 {
            *responded.entry(*node).or_default() |= *held != ReplicaState::Unknown;
        }
        responded.into_iter().filter(|(_, responded)| !responded).map(|(node, _)| node).collect()
    }

    /// Queries all nodes at once, each for the chunks listed for it.
    pub async fn collect<F: Future<Output = Vec<ReplicaState>> + Send>(
        desired: impl IntoIterator<Item = (NodeId, ChunkHash)>,
        held: impl Fn(NodeId, Vec<ChunkHash>) -> F,
    ) -> Self {
        let mut lists: BTreeMap<NodeId, Vec<ChunkHash>> = BTreeMap::new();
        for (node, chunk) in desired {
            lists.entry(node).or_default().push(chunk);
        }

        let ask = |(node, mut list): (NodeId, Vec<ChunkHash>)| {
            list.sort_unstable();
            list.dedup();
            let held = held(node, list.clone());
            async move {
                list.into_iter().map(|chunk| (node, chunk)).zip(held.await).collect::<Vec<_>>()
            }
            .boxed()
        };
        Self(join_all(lists.into_iter().map(ask)).await.into_iter().flatten().collect())
    }
}

/// Everything that a pass needs beside the assets.
#[derive(Clone, Debug)]
pub(crate) struct PassContext {
    /// The log index of the metadata, which is sent with every query.
    pub(crate) log_index: u64,
    /// The term in which this node leads.
    pub(crate) term: LeaderTerm,
    /// All layouts that an asset is placed by, and the newest one, oldest first.
    layouts: Arc<[Layout]>,
    pub(crate) nodes: BTreeMap<NodeId, PassNode>,
    /// No replicas move to this layout or an older one.
    pub(crate) moves_stopped: Epoch,
    pub(crate) grace_ms: u64,
    pub(crate) bytes_per_s: u64,
    pub(crate) concurrency: usize,
    pub(crate) width: ClusterWidth,
    /// What earlier passes have found out about the manifests.
    pub(crate) splits: SplitCache,
}

/// One node, as it was when the pass began.
#[derive(Clone, Debug)]
pub(crate) struct PassNode {
    pub(crate) state: NodeState,
    /// Age of the last heartbeat.
    pub(crate) silent_ms: u64,
    /// Disk usage.
    pub(crate) used_percent: u64,
    pub(crate) is_full: bool,
    /// The operator wants the node empty.
    pub(crate) is_draining: bool,
    /// How many damaged chunks it knows of, and the generation of its directories.
    pub(crate) damaged: u64,
    pub(crate) dirs_generation: u64,
}

/// An asset's layout and all newer ones, oldest first.
#[derive(Clone, Debug)]
pub(crate) struct LayoutHistory {
    all: Arc<[Layout]>,
    from: usize,
}

impl LayoutHistory {
    pub(crate) fn layouts(&self) -> &[Layout] {
        &self.all[self.from..]
    }
}

/// A change in this value triggers a new pass.
pub(crate) type ClusterFingerprint = (Epoch, Vec<DiskReport>, OperatorHolds);

/// Up to which layout moves are stopped, and jobs that an operator paused or cancelled.
type OperatorHolds = (Epoch, Vec<(JobId, JobState)>);

/// The current fingerprint. If the tables cannot be read, it has no operator holds; a pass reads
/// the same tables and reports the error.
pub(crate) fn cluster_fingerprint(host: &impl NodeHost) -> ClusterFingerprint {
    let cluster = host.cluster_view();
    (
        cluster.epoch,
        cluster.nodes.iter().map(disk_report).collect(),
        operator_holds(host).unwrap_or_default(),
    )
}

/// The state of a node and its disks.
pub type DiskReport = (NodeId, NodeState, u64, u64);

fn disk_report(node: &ClusterNode) -> DiskReport {
    (node.id, node.state, node.damaged, node.dirs_generation)
}

/// Disk reports of a layout's nodes.
pub fn disk_reports_in(host: &impl NodeHost, layout: &Layout) -> Vec<DiskReport> {
    host.cluster_view()
        .nodes
        .iter()
        .filter(|node| layout.contains(node.id))
        .map(disk_report)
        .collect()
}

/// The first of these nodes that is down; suspect ones do not count.
pub(crate) fn first_down_node(
    host: &impl NodeHost,
    mut nodes: impl Iterator<Item = NodeId>,
) -> Option<NodeId> {
    let cluster = host.cluster_view();
    nodes.find(|id| cluster.node(*id).is_some_and(|node| node.state == NodeState::Down))
}

fn operator_holds(host: &impl NodeHost) -> Result<OperatorHolds, TableError> {
    let state = host.local_state();
    let jobs = state.view().jobs(None, PAGE_ITEMS_MAX)?;
    let halted = jobs
        .iter()
        .filter(|job| matches!(job.state, JobState::Paused | JobState::Cancelled))
        .map(|job| (job.id, job.state))
        .collect();
    let moves_stopped =
        state.view().cluster()?.map_or(Epoch::default(), |cluster| cluster.moves_stopped_until);
    Ok((moves_stopped, halted))
}

impl PassContext {
    /// None while this node does not lead, or the log has no entry of its term yet: its commits
    /// would be refused.
    pub(crate) fn capture<S: NodeHost>(
        host: &S,
        state: &S::State,
    ) -> Result<Option<Self>, TableError> {
        let cluster = host.cluster_view();
        let view = state.view();
        let Some(term) = host.leader_term() else { return Ok(None) };
        if view.clock()?.term != term {
            return Ok(None);
        }

        let mut nodes = BTreeMap::new();
        for record in view.all_nodes()? {
            let reported = cluster.node(record.id);
            let state = match reported.map(|node| node.state) {
                _ if record.removed => NodeState::Out,
                // The cluster view may be newer than the records.
                None | Some(NodeState::Out) => NodeState::Unknown,
                Some(state) => state,
            };
            let silent_ms = reported.and_then(|node| node.heartbeat_age_ms).unwrap_or(0);
            let node = PassNode {
                state,
                silent_ms,
                used_percent: reported.map_or(0, ClusterNode::used_percent),
                is_full: cluster.target_state(record.id) == NodeState::Full,
                is_draining: record.desired_state != DesiredState::In,
                damaged: reported.map_or(0, |node| node.damaged),
                dirs_generation: reported.map_or(0, |node| node.dirs_generation),
            };
            nodes.insert(record.id, node);
        }

        let layouts = host.layouts().in_use(&view)?;
        let replaced = usize::try_from(view.notes()?.widest_layout).unwrap_or(usize::MAX);
        let current = layouts.last().map_or(0, Layout::width);
        // A damaged video keeps a wide layout in use, which must not undo an accepted loss.
        let width = ClusterWidth { current, widest: replaced.max(current) };

        let setting = |name| view.setting(name);
        Ok(Some(Self {
            // This is the index of this same state, so that nodes never get an older one.
            log_index: global_log_index(host.incarnation(), state.applied_index()?),
            term,
            layouts,
            width,
            splits: SplitCache::default(),
            nodes,
            moves_stopped: view
                .cluster()?
                .map_or(Epoch::default(), |cluster| cluster.moves_stopped_until),
            grace_ms: setting(SettingName::RepairGrace)?,
            bytes_per_s: setting(SettingName::RepairRate)?,
            concurrency: usize::try_from(setting(SettingName::RepairConcurrency)?)
                .unwrap_or(1)
                .max(1),
        }))
    }

    /// The layouts from `since` on; none when that one is not kept.
    pub(crate) fn layouts_since(&self, since: Epoch) -> Option<LayoutHistory> {
        let from = self.layouts.binary_search_by_key(&since, |layout| layout.epoch).ok()?;
        Some(LayoutHistory { all: self.layouts.clone(), from })
    }

    pub(crate) fn current_layout(&self) -> Option<&Layout> {
        self.layouts.last()
    }

    /// The state of a node. A node without a record counts as removed.
    pub(crate) fn node_state(&self, node: NodeId) -> NodeState {
        self.nodes.get(&node).map_or(NodeState::Out, |node| node.state)
    }

    /// Whether replicas may move to this layout.
    pub(crate) fn may_move_to(&self, epoch: Epoch) -> bool {
        epoch > self.moves_stopped
    }

    pub(crate) fn is_full(&self, node: NodeId) -> bool {
        self.nodes.get(&node).is_some_and(|node| node.is_full)
    }

    /// Whether a node that this layout places chunks on is not up.
    pub(crate) fn has_unavailable_node(&self, layout: &Layout) -> bool {
        let is_away = |node: &LayoutNode| !self.node_state(node.id).is_up();
        let away: Vec<_> = layout.nodes.iter().map(is_away).collect();
        away.contains(&true) && layout.slots().iter().flatten().any(|at| away[usize::from(*at)])
    }

    /// Marks nodes as full because they have refused chunks for lack of space.
    pub(crate) fn mark_full(&mut self, full: impl IntoIterator<Item = NodeId>) {
        for id in full {
            if let Some(node) = self.nodes.get_mut(&id) {
                node.is_full = true;
            }
        }
    }

    pub(crate) fn is_draining(&self, node: NodeId) -> bool {
        self.nodes.get(&node).is_some_and(|node| node.is_draining && node.state != NodeState::Out)
    }

    pub(crate) fn used_percent(&self, node: NodeId) -> u64 {
        self.nodes.get(&node).map_or(0, |node| node.used_percent)
    }

    /// What the nodes that are up report of these replicas. With `verify_data` they also read them.
    pub(crate) async fn query_chunks(
        &self,
        host: &impl NodeHost,
        asset: AssetId,
        desired: impl IntoIterator<Item = (NodeId, ChunkHash)>,
        verify_data: bool,
    ) -> ChunkReport {
        let held = |node, chunks: Vec<ChunkHash>| async move {
            if !self.node_state(node).is_up() {
                return vec![ReplicaState::Unknown; chunks.len()];
            }
            let query = ChunkQuery { node, asset, log_index: self.log_index, verify_data };
            host.query_chunks(query, &chunks).await
        };
        ChunkReport::collect(desired, held).await
    }

    fn nodes_that(&self, are: fn(NodeState) -> bool) -> impl Iterator<Item = NodeId> + '_ {
        self.nodes.iter().filter(move |(_, node)| are(node.state)).map(|(id, _)| *id)
    }

    pub(crate) fn nodes_up(&self) -> Vec<NodeId> {
        self.nodes_that(NodeState::is_up).collect()
    }

    /// Nodes that may have chunks, and those of them that are silent.
    pub(crate) fn readable_and_silent(&self) -> (Vec<NodeId>, Vec<NodeId>) {
        let away: Vec<_> = self.nodes_that(NodeState::is_silent).collect();
        (self.nodes_that(NodeState::is_up).chain(away.iter().copied()).collect(), away)
    }

    /// Whether a silent node is still in the layout, and is waited for.
    pub(crate) fn awaits_node(&self) -> bool {
        self.nodes_that(NodeState::is_silent).any(|node| self.is_in_layout(node))
    }

    /// Whether the newest layout has the node.
    pub(crate) fn is_in_layout(&self, node: NodeId) -> bool {
        self.current_layout().is_some_and(|layout| layout.contains(node))
    }

    /// Whether the same nodes are up, and the layout is still the newest.
    pub(crate) fn is_up_to_date(&self, cluster: &ClusterView) -> bool {
        let is_up = |id: NodeId| cluster.node(id).is_some_and(|node| node.state.is_up());
        let is_same = |(id, node): (&NodeId, &PassNode)| {
            node.state == NodeState::Out || is_up(*id) == node.state.is_up()
        };
        self.current_layout().is_some_and(|layout| layout.epoch == cluster.epoch)
            && self.nodes.iter().all(is_same)
    }
}

#[cfg(test)]
impl PassContext {
    /// Returns a context without nodes or layouts.
    pub(crate) fn empty() -> Self {
        Self {
            log_index: 0,
            term: LeaderTerm::default(),
            layouts: Arc::new([]),
            nodes: BTreeMap::new(),
            moves_stopped: Epoch(0),
            grace_ms: 0,
            bytes_per_s: 1,
            concurrency: 1,
            width: ClusterWidth::default(),
            splits: SplitCache::default(),
        }
    }
}

#[cfg(test)]
impl LayoutHistory {
    pub(crate) fn none() -> Self {
        Self { all: Arc::new([]), from: 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A layout of these nodes, of which the first `with_slots` have slots.
    fn layout(epoch: u64, nodes: &[u64], with_slots: u16) -> Layout {
        let listed = |id: &u64| LayoutNode {
            id: NodeId(*id),
            zone: String::new(),
            weight_milli: 1_000,
            desired_state: DesiredState::In,
        };
        let slots = vec![(0..with_slots).collect()];
        Layout::new(Epoch(epoch), nodes.iter().map(listed).collect(), slots).expect("valid")
    }

    fn node(state: NodeState) -> PassNode {
        PassNode {
            state,
            silent_ms: 0,
            used_percent: 0,
            is_full: false,
            is_draining: false,
            damaged: 0,
            dirs_generation: 0,
        }
    }

    #[test]
    fn context_is_stale_after_a_node_or_epoch_change() {
        let layout = layout(4, &[1, 2], 2);
        let states =
            [(1, NodeState::Up), (2, NodeState::Up), (3, NodeState::Down), (4, NodeState::Out)];
        let nodes = states.into_iter().map(|(id, state)| (NodeId(id), node(state))).collect();
        let mut context =
            PassContext { layouts: Arc::new([layout]), nodes, ..PassContext::empty() };
        let cluster = |epoch, states: [NodeState; 3]| {
            let node = |(id, state)| ClusterNode { state, ..ClusterNode::unknown(NodeId(id)) };
            ClusterView {
                epoch: Epoch(epoch),
                nodes: (1..).zip(states).map(node).collect(),
                leader: None,
            }
        };
        assert!(
            context
                .is_up_to_date(&cluster(4, [NodeState::Up, NodeState::Draining, NodeState::Down]))
        );
        assert!(
            !context.is_up_to_date(&cluster(5, [NodeState::Up, NodeState::Up, NodeState::Down]))
        );
        assert!(
            !context
                .is_up_to_date(&cluster(4, [NodeState::Up, NodeState::Suspect, NodeState::Down])),
            "whoever reads from it waits"
        );
        assert!(!context.is_up_to_date(&cluster(4, [NodeState::Up; 3])), "it has what others lack");

        assert!(!context.awaits_node(), "it is past the grace");
        context.nodes.insert(NodeId(2), node(NodeState::Down));
        assert!(context.awaits_node());
    }

    #[test]
    fn only_nodes_with_slots_count_as_unavailable() {
        let is_away = |states: [NodeState; 2], with_slots| {
            let nodes = (1..).zip(states).map(|(id, state)| (NodeId(id), node(state))).collect();
            PassContext { nodes, ..PassContext::empty() }.has_unavailable_node(&layout(
                1,
                &[1, 2],
                with_slots,
            ))
        };
        assert!(!is_away([NodeState::Up, NodeState::Up], 2));
        assert!(is_away([NodeState::Up, NodeState::Down], 2));
        assert!(!is_away([NodeState::Up, NodeState::Down], 1), "it is only listed");
    }
}
