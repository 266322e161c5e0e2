//! CON-3: a command that is sent twice is applied once, and not at all after the end of its
//! session. Views are counters, so they tell how often they were applied.

use std::sync::Arc;

use vs_core::id::VideoId;
use vsd_core_state::meta::table::Response;

use super::replicas::with_view;
use crate::{replica::Replica, world::World};

/// An answered command was sent again, and answered again.
pub(crate) fn answered_again(world: &World, before: &Response, again: &Response) {
    if again != before && *again != Response::SessionExpired {
        world.violated("CON-3", format!("was answered {before:?}, and then {again:?}"));
    }
}

/// A command was sent again after the end of its session.
pub(crate) fn answered_when_closed(world: &World, again: &Response) {
    if *again != Response::SessionExpired {
        world.violated("CON-3", format!("in a session that was closed is answered {again:?}"));
    }
}

/// Views of a video that clients counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ViewCounts {
    pub answered: u64,
    /// Sent without a response so far.
    pub unknown: u64,
}

/// Every video has all confirmed views, and no more than the possible ones.
pub(crate) fn check(world: &Arc<World>, truth: &Replica) {
    with_view(truth, |view| {
        for (id, ViewCounts { answered, unknown }) in world.oracle.views() {
            let Ok(Some(video)) = view.video(id) else { continue };
            if !(answered..=answered + unknown).contains(&video.views) {
                let what = format!(
                    "{} views of {}: {answered} counted, {unknown} unknown",
                    video.views,
                    id.short()
                );
                world.violated("CON-3", what);
            }
        }
    });
}

/// A client counts views. `known` is whether it got a response.
pub(crate) fn ordered(world: &World, video: VideoId, count: u64) {
    world.oracle.count_views(video, |views| views.unknown += count);
}

pub(crate) fn settled(world: &World, video: VideoId, count: u64, is_done: bool) {
    world.oracle.count_views(video, |views| {
        views.unknown -= count;
        views.answered += if is_done { count } else { 0 };
    });
}
