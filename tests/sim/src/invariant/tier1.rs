//! TIER-1: the objects of a version are intact when it is committed, none of a current or a pending
//! version is deleted, and all others are in the end.

use vs_core::{id::AssetId, sync::lock, tier::ObjectKey};
use vsd_core_cluster::tier::objects::objects_of;
use vsd_core_state::meta::table::AssetState;

use super::replicas::with_view;
use crate::{bucket::TIER, replica::Replica, world::World};

pub(crate) fn version_committed(world: &World, after: &Replica, asset: AssetId) {
    let objects = with_view(after, |view| objects_of(&view, &view.asset(asset).ok()??, TIER).ok());
    for object in objects.into_iter().flatten() {
        let stored =
            lock(&world.bucket).objects.get(&object.key.to_string()).map(|it| it.bytes.clone());
        if stored.is_none_or(|bytes| object.unpack_all(bytes, world.tier_key().as_ref()).is_err()) {
            world.violated("TIER-1", format!("{} is committed, and is not intact", object.key));
        }
    }
}

pub(crate) fn is_needed(truth: &Replica, key: &str) -> bool {
    let Some(key) = ObjectKey::parse(key) else { return false };
    with_view(truth, |view| {
        let Ok(Some(asset)) = view.asset(key.asset) else { return false };
        let is_pending = asset.pending.is_some_and(|pending| pending.version == key.id.version);
        let mut current = view.parts_of(&asset).flatten().flat_map(|part| part.objects(asset.id));
        asset.state == AssetState::Live && (is_pending || current.any(|object| object.key == key))
    })
}

pub(crate) fn garbage(world: &World, truth: &Replica) -> Vec<String> {
    let bucket = lock(&world.bucket);
    let own = bucket
        .objects
        .iter()
        .filter(|(key, object)| ObjectKey::parse(key).is_some() && !object.is_late);
    own.filter(|(key, _)| !is_needed(truth, key))
        .map(|(key, _)| format!("{key} is not deleted"))
        .collect()
}
