//! PLAY-1: after the end of all faults a video plays to its end, and the player outputs every byte
//! once and in order.

use vs_core::id::VideoId;
use vsplay_core::event::{ChunkIndex, EndReason};

use crate::{media_file::MediaFile, world::World};

/// The player outputs a chunk that it does not have.
pub(crate) fn feeds_nothing(world: &World, video: VideoId, at: ChunkIndex) {
    world.violated(
        "PLAY-1",
        format!("video {}: the player outputs {at:?} without having it", video.short()),
    );
}

/// A track was played.
pub(crate) fn played(world: &World, video: VideoId, file: MediaFile, track: &str, given: &[u8]) {
    if file.bytes(track).is_none_or(|file| file != given) {
        world.violated(
            "PLAY-1",
            format!("{track} of video {} was played with wrong bytes", video.short()),
        );
    }
}

pub(crate) fn ended(world: &World, video: VideoId, ending: &EndReason) {
    if *ending != EndReason::Completed {
        world.violated(
            "PLAY-1",
            format!("video {} did not play to its end: {ending:?}", video.short()),
        );
    }
}
