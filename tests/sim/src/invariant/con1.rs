//! CON-1: reads are linearizable. A read that starts after a client learned that a video exists
//! shows it, and one that starts after a client learned that it is deleted does not.

use std::{sync::Arc, time::Duration};

use vs_core::id::VideoId;

use super::replicas::with_view;
use crate::{replica::Replica, world::World};

/// A linearizable read that started at `began` did not show the video.
pub(crate) fn not_shown(world: &World, video: VideoId, began: Duration) {
    if world.oracle.is_shown(video, began) {
        world.violated(
            "CON-1",
            format!("video {} is missing after it was acknowledged", video.short()),
        );
    }
}

/// A read that started at `began` showed it.
pub(crate) fn shown(world: &World, video: VideoId, began: Duration) {
    if world.oracle.is_gone(video, began) {
        world.violated("CON-1", format!("video {} is visible after it was removed", video.short()));
    }
}

/// The committed state shows exactly what it has to.
pub(crate) fn check(world: &Arc<World>, truth: &Replica) {
    let now = world.kernel.now();
    with_view(truth, |view| {
        for video in world.oracle.promises().into_keys() {
            let record = view.video(video).ok().flatten();
            match record.filter(|record| record.trashed.is_none()) {
                Some(_) => shown(world, video, now),
                None => not_shown(world, video, now),
            }
        }
    });
}
