//! SHOW-1: the content of a video exists as long as any video uses it, also in the trash, and is
//! deleted after that.

use std::sync::Arc;

use vs_core::limit::PAGE_ITEMS_MAX;
use vsd_core_state::meta::table::AssetIdState;

use super::replicas::with_view;
use crate::{replica::Replica, world::World};

pub(crate) fn check(world: &Arc<World>, truth: &Replica) {
    with_view(truth, |view| {
        for video in view.videos(None, PAGE_ITEMS_MAX).unwrap_or_default() {
            if view.asset_id_state(video.asset) == Ok(AssetIdState::Dead) {
                world.violated(
                    "SHOW-1",
                    format!("video {} shows {}, which is dead", video.id.short(), video.asset),
                );
            }
        }
    });
}
