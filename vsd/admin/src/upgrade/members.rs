//! The members that an upgrade may have to wait for.

use std::collections::BTreeSet;

use vs_core::{error::Failure, id::NodeId, state::NodeState};
use vsd_meta::Meta;

/// The members that are down, as far as this node has heard from the leader.
pub(super) fn down_nodes(meta: &Meta) -> Result<BTreeSet<NodeId>, Failure> {
    let nodes = meta.node_infos(&meta.local().view())?;
    let down = nodes.iter().filter(|node| node.status() == NodeState::Down);
    Ok(down.map(|node| NodeId(node.id)).collect())
}

/// Lists nodes for a message, as in `n2, n3`.
pub(super) fn names(nodes: &BTreeSet<NodeId>) -> String {
    Vec::from_iter(nodes.iter().map(NodeId::to_string)).join(", ")
}
