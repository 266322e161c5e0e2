//! DUR-2 for moves and repairs: when an asset is placed by a new epoch, every location of that
//! epoch has its member, before any other replica is deleted.

use std::sync::Arc;

use vs_core::id::AssetId;

use super::{place1::misplaced, replicas::Replicas};
use crate::{replica::Replica, world::World};

pub(crate) fn placed(world: &Arc<World>, after: &Replica, asset: AssetId) {
    let copies = Replicas::of(world);
    for what in misplaced(after, &copies, Some(asset)) {
        world.violated("DUR-2", format!("recorded as placed: {what}"));
    }
}
