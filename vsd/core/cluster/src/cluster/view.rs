//! The leader's view of the cluster: the leader and the node states. It bypasses consensus, so no
//! guarantee may depend on it.

use std::collections::BTreeMap;

use vs_core::{
    id::{Epoch, NodeId},
    limit::DISK_FULL_PERCENT,
    state::NodeState,
};
use vsd_core_engine::storage::BATCH_BYTES_MAX;

/// The cluster at one moment, as the leader reported it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterView {
    pub leader: Option<NodeId>,
    /// The epoch of the newest layout.
    pub epoch: Epoch,
    /// All registered nodes by id, removed ones too.
    pub nodes: Vec<ClusterNode>,
}

/// One node in a [`ClusterView`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClusterNode {
    pub id: NodeId,
    pub state: NodeState,
    pub disk_used_bytes: u64,
    pub disk_total_bytes: u64,
    /// How many more bytes of chunks the node takes; none when it does not report that.
    pub disk_available_bytes: Option<u64>,
    /// Damaged replicas that are not repaired yet.
    pub damaged: u64,
    /// Changes whenever a change of the chunk directories may have lost replicas.
    pub dirs_generation: u64,
    /// How long the current leader has waited for a heartbeat, if that is known.
    pub heartbeat_age_ms: Option<u64>,
}

impl ClusterView {
    #[must_use]
    pub fn node(&self, node: NodeId) -> Option<&ClusterNode> {
        self.nodes.binary_search_by_key(&node, |known| known.id).ok().map(|at| &self.nodes[at])
    }

    /// The disk space of the nodes that have reported it.
    #[must_use]
    pub fn disk_usage(&self) -> BTreeMap<NodeId, DiskUsage> {
        let reported = self.nodes.iter().filter(|node| node.disk_total_bytes > 0);
        reported.map(|node| (node.id, node.disk_usage())).collect()
    }

    /// The state of a node as a write target: up, full, suspect or down. An unlisted node counts as
    /// up.
    #[must_use]
    pub fn target_state(&self, node: NodeId) -> NodeState {
        let Some(node) = self.node(node) else { return NodeState::Up };
        match node.state {
            NodeState::Down | NodeState::Out => NodeState::Down,
            // `Unknown` means that a new leader has not heard from the node yet.
            NodeState::Suspect | NodeState::Unknown => NodeState::Suspect,
            NodeState::Up | NodeState::Full | NodeState::Draining if node.is_full() => {
                NodeState::Full
            }
            NodeState::Up | NodeState::Full | NodeState::Draining => NodeState::Up,
        }
    }
}

impl ClusterNode {
    /// A node about which nothing is reported yet.
    #[must_use]
    pub fn unknown(id: NodeId) -> Self {
        Self {
            id,
            state: NodeState::Unknown,
            disk_used_bytes: 0,
            disk_total_bytes: 0,
            disk_available_bytes: None,
            damaged: 0,
            dirs_generation: 0,
            heartbeat_age_ms: None,
        }
    }

    /// Whether the node takes no more chunks.
    fn is_full(&self) -> bool {
        self.disk_available_bytes
            .map_or_else(|| self.used_percent() >= FULL_PERCENT, |room| room == 0)
    }

    /// How full the disks are; 0 when their size is unknown.
    #[must_use]
    pub fn used_percent(&self) -> u64 {
        self.disk_usage().used_percent()
    }

    fn disk_usage(&self) -> DiskUsage {
        DiskUsage {
            used_bytes: self.disk_used_bytes,
            total_bytes: self.disk_total_bytes,
            reported_available_bytes: self.disk_available_bytes,
        }
    }
}

/// A node that does not report its available space is full at this percentage.
pub const FULL_PERCENT: u64 = DISK_FULL_PERCENT as u64;

/// Disk space of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct DiskUsage {
    pub used_bytes: u64,
    pub total_bytes: u64,
    /// How many more bytes of chunks the node takes, as it reports.
    pub reported_available_bytes: Option<u64>,
}

impl DiskUsage {
    /// The usage to plan with for a node that cannot fit its `placed_bytes`. Its current usage is
    /// misleading: it includes chunks that will be deleted.
    #[must_use]
    pub fn assume_full(self, placed_bytes: u64) -> Self {
        Self {
            used_bytes: placed_bytes.max(self.usual_limit_bytes()),
            reported_available_bytes: Some(0),
            ..self
        }
    }

    /// The usage after so many more bytes were written.
    #[must_use]
    pub fn after_writing(self, bytes: u64) -> Self {
        Self {
            used_bytes: self.used_bytes.saturating_add(bytes),
            reported_available_bytes: Some(self.available_bytes().saturating_sub(bytes)),
            ..self
        }
    }

    /// How full the disks are; 0 when their size is unknown.
    #[must_use]
    pub fn used_percent(self) -> u64 {
        let percent = (u128::from(self.used_bytes) * 100).checked_div(self.total_bytes.into());
        u64::try_from(percent.unwrap_or(0)).unwrap_or(u64::MAX)
    }

    fn usual_limit_bytes(self) -> u64 {
        let limit = u128::from(self.total_bytes) * u128::from(FULL_PERCENT) / 100;
        u64::try_from(limit).unwrap_or(u64::MAX)
    }

    /// What the disks may hold before the node refuses chunks.
    #[must_use]
    pub fn limit_bytes(self) -> u64 {
        let limit = self.reported_available_bytes.map(|room| self.used_bytes.saturating_add(room));
        limit.unwrap_or_else(|| self.usual_limit_bytes())
    }

    /// How many more bytes fit below the limit.
    #[must_use]
    pub fn available_bytes(self) -> u64 {
        self.limit_bytes().saturating_sub(self.used_bytes)
    }

    /// The limit as a rounded percentage of the disks; 0 when their size is unknown.
    #[must_use]
    pub fn limit_percent(self) -> u64 {
        // The last batch before a disk counts as full may go past the usual limit. That is not
        // shown as a higher limit.
        let usual = self.usual_limit_bytes();
        let is_overshoot = self.available_bytes() == 0
            && (usual..=usual.saturating_add(BATCH_BYTES_MAX as u64)).contains(&self.used_bytes);
        let limit = if is_overshoot { usual } else { self.limit_bytes() };

        let total = u128::from(self.total_bytes);
        let percent = (u128::from(limit) * 100 + total / 2).checked_div(total).unwrap_or(0);
        u64::try_from(percent).unwrap_or(u64::MAX)
    }

    /// How full the disks are, in millionths and at least 1; none without disks.
    pub(crate) fn fill_ppm(self) -> Option<u64> {
        let fill = u128::from(self.used_bytes) * 1_000_000;
        let fill = fill.checked_div(self.total_bytes.into())?;
        Some(u64::try_from(fill).unwrap_or(u64::MAX).max(1))
    }
}

/// Nodes without space for what is placed on them, as repair found.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct FullNodeReport {
    /// The bytes that the newest layout places on each full node.
    pub nodes: BTreeMap<NodeId, u64>,
    /// Bytes that repair has written to any node in this term.
    pub written_bytes: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn target_state_follows_condition_and_free_space() {
        let node = |id, state: &str, disk_used_bytes| ClusterNode {
            state: NodeState::from_name(state),
            disk_used_bytes,
            disk_total_bytes: 1000,
            ..ClusterNode::unknown(NodeId(id))
        };
        let nodes = vec![
            node(1, "up", 949),
            node(2, "up", 950),
            node(3, "suspect", 990),
            node(4, "down", 0),
            node(5, "out", 0),
            ClusterNode { disk_total_bytes: 0, ..node(6, "up", 0) },
            node(7, "unknown", 0),
            node(8, "draining", 950),
            ClusterNode { disk_available_bytes: Some(1), ..node(9, "up", 960) },
            ClusterNode { disk_available_bytes: Some(0), ..node(10, "up", 670) },
        ];
        let cluster = ClusterView { nodes, ..ClusterView::default() };

        let expected = [
            NodeState::Up,
            NodeState::Full,
            NodeState::Suspect,
            NodeState::Down,
            NodeState::Down,
            NodeState::Up,
            NodeState::Suspect,
            NodeState::Full,
            NodeState::Up,
            NodeState::Full,
            NodeState::Up,
        ];
        assert_eq!(
            (1..=11).map(|id| cluster.target_state(NodeId(id))).collect::<Vec<_>>(),
            expected
        );
    }
}
