//! INT-1: a client never uses bytes that differ from the uploaded ones. It gets the video or
//! nothing.
//!
//! A node never serves damaged bytes, and never reports them as verified.

use vs_core::{
    hash::{ChunkHash, Hash},
    id::VideoId,
    manifest::{ORIGINAL_TRACK, Track},
};
use vsd_core_engine::storage::ChunkKey;

use crate::{
    machine::{Machine, Rot, RotKind},
    media_file::MediaFile,
    promise::Promise,
    world::World,
};

/// A node answers with these bytes.
pub(crate) fn served(world: &World, machine: usize, chunk: ChunkHash, bytes: &[u8]) {
    if Hash::of(bytes) != chunk {
        world.violated(
            "INT-1",
            format!("m{machine} serves bytes that do not match {}", chunk.short()),
        );
    }
}

/// A disk read a replica from the device and found it valid.
pub(crate) fn verified(world: &World, machine: &Machine, rot: Option<Rot>) {
    if let Some(Rot { key: ChunkKey { hash, asset }, .. }) = rot {
        world.violated(
            "INT-1",
            format!("m{} has read {} of {asset}, which is corrupt", machine.at, hash.short()),
        );
    }
}

/// A disk stored a chunk, or already has it according to its page cache.
pub(crate) fn taken(world: &World, machine: &Machine, rot: Option<Rot>) {
    if let Some(Rot { key: ChunkKey { hash, asset }, .. }) =
        rot.filter(|rot| rot.kind != RotKind::FlippedBelowCache)
    {
        world.violated(
            "INT-1",
            format!("m{} has {} of {asset} already, which is corrupt", machine.at, hash.short()),
        );
    }
}

/// A video that was ready has all its tracks as soon as it has any but the original. Until then it
/// may be processed again.
pub(crate) fn tracks(world: &World, video: VideoId, promise: &Promise, tracks: &[Track]) {
    let names: Vec<_> = tracks.iter().map(|track| &track.name).collect();
    let has_original = names.first().is_some_and(|name| *name == ORIGINAL_TRACK);
    let is_whole =
        has_original == promise.keeps_original && world.oracle.are_all_tracks(promise.file, tracks);

    if !is_whole && names != [ORIGINAL_TRACK] {
        let expected = promise.file.tracks();
        world.violated(
            "INT-1",
            format!("video {} has {names:?} and not {expected:?}", video.short()),
        );
    }
}

pub(crate) fn read(world: &World, video: VideoId, file: MediaFile, track: &str, bytes: &[u8]) {
    if file.bytes(track).is_none_or(|file| file != bytes) {
        world.violated(
            "INT-1",
            format!("{track} of video {} is not what was uploaded", video.short()),
        );
    }
}
