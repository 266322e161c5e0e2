//! What this node knows of the other members of its cluster.

use std::time::{Duration, Instant};

use vs_core::{id::NodeId, state::NodeState};
use vsd_base::boxed;

use super::handle::Meta;
use crate::raft::quorum::probe_node;

impl Meta {
    /// Whether this node's log has no other voter.
    pub fn is_only_voter(&self) -> bool {
        self.sole_voter() == Some(self.node())
    }

    /// The voter in this node's log, if there is exactly one.
    pub fn sole_voter(&self) -> Option<NodeId> {
        self.inner.sole_voter()
    }

    /// Whether a node was removed from the cluster, as far as this one knows.
    pub fn is_removed(&self, node: NodeId) -> bool {
        self.inner.is_removed(node)
    }

    /// The last known address of a node.
    pub fn addr_of(&self, node: NodeId) -> Option<String> {
        self.inner.peers.addr(node)
    }

    /// The state of a node by the heartbeats that this one, as the leader, has got.
    pub fn liveness_of(&self, node: NodeId) -> NodeState {
        self.inner.monitor.liveness(node).0
    }

    /// Whether this node has heard from another one since it began to lead.
    pub fn has_heard(&self, node: NodeId) -> bool {
        self.inner.monitor.is_heard(node)
    }

    /// How long one call to a node takes, if it answers in time.
    #[boxed]
    pub async fn round_trip(&self, node: NodeId, within: Duration) -> Option<Duration> {
        let began = Instant::now();
        probe_node(&self.inner.peers, node, within).await.answered.then(|| began.elapsed())
    }

    /// The shortest election timeout now. It grows on a busy machine.
    pub fn election_timeout(&self) -> Duration {
        self.inner.leadership.election_timeout()
    }
}
