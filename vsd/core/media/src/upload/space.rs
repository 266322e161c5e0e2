//! Capacity check: rejects an upload that the cluster cannot store before any of it is sent.
//!
//! Invariants:
//! - An upload is rejected only if not even a quorum of the original's members fits.
//! - A node that has not reported its disks counts as having room.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    layout::{DesiredState, Layout, Scheme},
    unit::human_bytes,
};
use vsd_core_cluster::cluster::{view::DiskUsage, write::shortened};

/// A node may take this much beyond its limit: a batch is written completely or not at all, and
/// into preallocated blocks first.
const SLACK_BYTES: u64 = 32 << 20;

/// The nodes together have too little room for an original.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InsufficientSpace {
    original_bytes: u64,
    nodes: Vec<(NodeId, DiskUsage)>,
}

/// Whether an original of this length may fit on the nodes of the layout in this scheme.
///
/// # Errors
/// When it cannot.
pub fn check_capacity(
    original_bytes: u64,
    scheme: Scheme,
    layout: &Layout,
    usage: &BTreeMap<NodeId, DiskUsage>,
) -> Result<(), InsufficientSpace> {
    let mut room_bytes = 0;
    let mut nodes = Vec::new();
    for node in layout.nodes.iter().filter(|node| node.desired_state == DesiredState::In) {
        let usage = usage.get(&node.id).copied();
        let left =
            usage.map_or(u64::MAX, |usage| usage.available_bytes().saturating_add(SLACK_BYTES));
        // No node stores anything twice.
        room_bytes += u128::from(left.min(original_bytes));
        nodes.extend(usage.map(|usage| (node.id, usage)));
    }

    let fits = room_bytes >= quorum_bytes(original_bytes, scheme, layout.width());
    if fits { Ok(()) } else { Err(InsufficientSpace { original_bytes, nodes }) }
}

/// The disk space of an original whose groups all have only their [write
/// quorum](vs_core::group::ChunkGroup::write_quorum).
fn quorum_bytes(bytes: u64, scheme: Scheme, layout_nodes: usize) -> u128 {
    u128::from(bytes) * scheme.write_quorum(layout_nodes) as u128
        / scheme.data_count().max(1) as u128
}

impl From<InsufficientSpace> for Failure {
    fn from(InsufficientSpace { original_bytes, nodes }: InsufficientSpace) -> Self {
        let what = format!("not enough space in the cluster for {}", human_bytes(original_bytes));
        let mut failure = Self::new(ErrorCode::NoSpace, what).hint("vsctl node add HOST:PORT");
        failure.why = shortened(&nodes, |(node, usage)| {
            let left = human_bytes(usage.available_bytes());
            let total = human_bytes(usage.total_bytes);
            format!("{node}: {left} free below its limit of {} % of {total}", usage.limit_percent())
        });
        failure
    }
}
