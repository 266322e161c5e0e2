//! SWEEP-2: after a node confirmed a replica, it does not delete it by older metadata, because the
//! requester relies on it. Nor does it start to delete chunks of an asset when it received one from
//! a sender with newer metadata.

use vs_core::id::NodeId;
use vsd_core_engine::storage::ChunkKey;

use crate::world::World;

/// A node starts to delete a replica. It decided that at this log index.
pub(crate) fn decided(world: &World, node: NodeId, key: &ChunkKey, decided_at: u64) {
    let sent = world.oracle.sent_to(node, key.asset);
    if sent > decided_at {
        let what =
            format!("{node} starts gc of {} as of {decided_at}, but has seen {sent}", key.asset);
        world.violated("SWEEP-2", what);
    }
}

/// A replica was deleted. The node decided that at this log index.
pub(crate) fn dropped(world: &World, node: NodeId, key: &ChunkKey, decided_at: u64) {
    let index = world.oracle.dropped(node, *key);
    if index > decided_at {
        let hash = key.hash.short();
        let asset = key.asset;
        let what = format!(
            "{node} drops {hash} of {asset} as of {decided_at}, but confirmed it at {index}"
        );
        world.violated("SWEEP-2", what);
    }
}
