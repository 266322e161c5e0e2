//! What keeps workers from beginning anything.

use vs_core::{id::NodeId, layout::Layout};
use vsd_core_cluster::cluster::{ClusterView, MetaState, NodeHost};
use vsd_core_state::meta::{TableError, View, table::AssetRecord};

/// Workers begin nothing while a disk is this full: the rest is for repairs.
pub const DISK_PERCENT_MAX: u64 = 85;

/// A node that is so full that workers wait.
#[must_use]
pub fn node_short_of_space(cluster: &ClusterView, layout: &Layout) -> Option<NodeId> {
    let mut storing =
        cluster.nodes.iter().filter(|node| layout.contains(node.id) && node.state.is_up());
    storing.find(|node| node.used_percent() >= DISK_PERCENT_MAX).map(|node| node.id)
}

/// Whether workers would still go on after each node had stored so many more bytes.
pub(super) fn has_room_for(cluster: &ClusterView, layout: &Layout, bytes: u64) -> bool {
    let mut storing = cluster.nodes.iter().filter(|node| layout.contains(node.id));
    storing.all(|node| {
        node.disk_used_bytes.saturating_add(bytes) < node.disk_total_bytes / 100 * DISK_PERCENT_MAX
    })
}

/// Whether there is such a node, or no layout yet.
pub fn is_short_of_space(node: &impl NodeHost) -> Result<bool, TableError> {
    let layout = node.layouts().current(&node.local_state().view())?;
    Ok(layout.is_none_or(|layout| node_short_of_space(&node.cluster_view(), &layout).is_some()))
}

pub(super) fn waits_for_tier(view: &View<'_>, asset: &AssetRecord) -> Result<bool, TableError> {
    let Some(tier) = asset.tier() else { return Ok(false) };
    Ok(view.tier(tier)?.is_some_and(|tier| !tier.is_readable()))
}
