//! ID-1: a node id is used once. Records of a removed node never refer to another one.

use uuid::Uuid;
use vs_core::id::NodeId;

use crate::world::World;

/// A machine got its node id.
pub(crate) fn joined(world: &World, key: Uuid, node: NodeId) {
    let first = world.oracle.named(node, key);
    if first != key {
        world.violated("ID-1", format!("{node} belonged to {first} and is reused for {key}"));
    }
}
