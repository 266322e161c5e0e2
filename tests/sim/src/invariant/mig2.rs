//! MIG-2: the written chunks of a pending version are kept while it is pending, because its
//! verified parts rely on them.

use vs_core::{
    id::NodeId,
    manifest::{Part, REST_TRACK},
};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::{
    View,
    table::{AssetRecord, PendingVersion},
};

use super::replicas::with_view;
use crate::world::World;

/// A node deleted a replica.
pub(crate) fn dropped(world: &World, node: NodeId, key: &ChunkKey) {
    let needs_it = with_view(&world.log.truth(), |view| {
        let asset = view.asset(key.asset).ok()??;
        let pending = asset.pending?;
        // A version that shrinks its asset adds the track of the recipes.
        let tracks = asset.tracks.iter().map(|track| track.name.as_str());
        tracks
            .chain([REST_TRACK])
            .any(|track| names(&view, &asset, pending, track, node, key))
            .then_some(pending)
    });
    if let Some(PendingVersion { version, .. }) = needs_it {
        world.violated(
            "MIG-2",
            format!("{node} drops {} of {}, which {version} needs", key.hash.short(), key.asset),
        );
    }
}

/// Whether the committed parts of a track list this replica.
fn names(
    view: &View<'_>,
    asset: &AssetRecord,
    pending: PendingVersion,
    track: &str,
    node: NodeId,
    key: &ChunkKey,
) -> bool {
    let Ok(Some(layout)) = view.layout(pending.epoch) else { return false };
    let part = |no| view.part(asset.id, pending.version, asset.ballot, track, no).ok().flatten();
    let parts = (0..).map_while(part).filter_map(|part| Part::decode(&part).ok());
    let groups = parts.flat_map(|part| part.groups(asset.id, pending.scheme).collect::<Vec<_>>());
    groups.into_iter().any(|group| {
        group.replica_locations(&layout).any(|(at, chunk)| (at, chunk.hash) == (node, key.hash))
    })
}
