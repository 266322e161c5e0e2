//! MIG-1: when a version replaces another, all its members are at their computed locations, and its
//! content is the same.

use std::sync::Arc;

use vs_core::id::AssetId;

use super::{
    place1::misplaced,
    replicas::{Replicas, with_view},
};
use crate::{replica::Replica, world::World};

pub(crate) fn version_committed(world: &Arc<World>, after: &Replica, asset: AssetId) {
    let copies = Replicas::of(world);
    for what in misplaced(after, &copies, Some(asset)) {
        world.violated("MIG-1", format!("a version is current: {what}"));
    }
    let missing_count = with_view(after, |view| {
        view.asset(asset).ok().flatten().map_or(0, |asset| asset.missing_replicas + asset.handoffs)
    });
    if missing_count > 0 {
        world.violated(
            "MIG-1",
            format!("a version of {asset} is current, and {missing_count} members are missing"),
        );
    }
}
