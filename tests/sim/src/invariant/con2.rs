//! CON-2: same log, same state. After an entry every replica has the same digest, whatever its
//! speed, restarts and clock.

use vs_core::id::NodeId;

use crate::world::World;

pub(crate) fn applied(world: &World, node: NodeId, index: u64, digest: u64) {
    if world.log.change(index).map(|change| change.digest) != Some(digest) {
        world.violated(
            "CON-2",
            format!("the state of {node} after entry {index} differs from other nodes"),
        );
    }
}
