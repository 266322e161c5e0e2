//! DUR-1: committed parts were durable on a write quorum of distinct nodes, and live assets are
//! readable as long as no more hardware fails than their scheme tolerates.
//!
//! The simulated hardware respects that limit, so no live asset may ever be lost.

use std::sync::Arc;

use vs_core::{
    group::ChunkGroup,
    id::{AssetId, NodeId, Version},
    manifest::Part,
};

use super::replicas::{Replicas, groups, live, with_view};
use crate::{replica::Replica, world::World};

/// A part is committed, so its groups are on a quorum, apart from hardware faults.
pub(crate) fn part_named(
    world: &Arc<World>,
    after: &Replica,
    asset: AssetId,
    version: Version,
    part: &[u8],
) {
    let copies = Replicas::of(world);
    with_view(after, |view| {
        let (Ok(Some(record)), Ok(part)) = (view.asset(asset), Part::decode(part)) else { return };
        // a pending version is written completely before it is committed
        if record.version != version {
            return;
        }
        let Ok(Some(layout)) = view.layout(record.placement_epoch) else { return };

        for group in part.groups(asset, record.scheme) {
            let mut nodes: Vec<NodeId> = Vec::new();
            let handoffs = part.misplaced.iter().filter_map(|row| Some((row.handoff?, row.chunk)));
            let placed = group.replica_locations(&layout).map(|(node, chunk)| (node, chunk.hash));
            let of_group = |chunk| group.members.iter().any(|member| member.hash == chunk);
            for (node, chunk) in placed.chain(handoffs.filter(|(_, chunk)| of_group(*chunk))) {
                let counts =
                    copies.has(node, asset, chunk) || copies.is_excused(&view, node, asset, chunk);
                if counts && !nodes.contains(&node) {
                    nodes.push(node);
                }
            }

            // A write follows the layout of its moment, if that is narrower than the asset's.
            let width_at_write = world.oracle.width_at_write(asset, group.members[0].hash);
            let quorum = quorum(&group, layout.width().min(width_at_write.unwrap_or(usize::MAX)));
            if nodes.len() < quorum {
                let chunk = group.members[0].hash.short();
                let what =
                    format!("{chunk} of {asset} is on {nodes:?}, but the quorum is {quorum}");
                world.violated("DUR-1", what);
            }
        }
    });
}

pub(crate) fn check(world: &Arc<World>, truth: &Replica, copies: &Replicas<'_>) {
    with_view(truth, |view| {
        for asset in live(&view) {
            for group in groups(&view, &asset) {
                let members = copies.members(asset.id, &group);
                if members < group.data_count {
                    let chunk = group.members[0].hash.short();
                    let what = format!(
                        "{members} members are left of {chunk} of {}, {} needed",
                        asset.id, group.data_count
                    );
                    world.violated("DUR-1", what);
                }
            }
        }
    });
}

/// A majority of the possible replicas, or one member more than a stripe needs.
fn quorum(group: &ChunkGroup, nodes: usize) -> usize {
    if group.is_stripe() { group.data_count + 1 } else { group.width.min(nodes) / 2 + 1 }
}
