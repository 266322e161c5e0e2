//! DSK-1: a disk has everything that it stored durably after every restart, except what hardware
//! lost, what its node deleted, and what is in doubt after a failed fsync.

use std::collections::BTreeSet;

use vsd_core_engine::{
    storage::{ChunkKey, EngineReader},
    testing::disk::SimDisk,
};

use crate::{
    machine::{Drive, Machine},
    world::World,
};

/// A node is about to acknowledge a replica.
pub(crate) fn taken(world: &World, machine: &Machine, key: &ChunkKey) {
    if !machine.lists(key) {
        let hash = key.hash.short();
        let asset = key.asset;
        world.violated(
            "DSK-1",
            format!("m{} acknowledges {hash} of {asset}, but does not list it", machine.at),
        );
    }
}

/// A disk was opened that may have been in use before. `is_blind` is whether it cannot list all its
/// chunks.
pub(crate) fn opened(
    world: &World,
    machine: usize,
    drive: &mut Drive,
    former: Option<&EngineReader<SimDisk>>,
    is_blind: bool,
) {
    let list = |reader: &EngineReader<SimDisk>| reader.list(&(0..=u64::MAX), None, usize::MAX);
    let before: BTreeSet<ChunkKey> = former.map(list).unwrap_or_default().into_iter().collect();
    let is_gone = |key: &&ChunkKey| !drive.lists(key);
    let hidden: BTreeSet<ChunkKey> = drive.hidden.keys().copied().collect();
    let gone: BTreeSet<ChunkKey> = before.union(&hidden).filter(is_gone).copied().collect();

    // a failed delete may take effect, even as late as the repair of the disk
    let in_doubt =
        before.union(&hidden).filter(|key| former.is_some_and(|former| former.is_suspect(key)));
    drive.dropping.extend(in_doubt.copied());

    if is_blind {
        let now = world.kernel.now();
        // if it was written again meanwhile, it is hidden from now
        let since = |key: &ChunkKey| {
            if before.contains(key) { now } else { drive.hidden.get(key).copied().unwrap_or(now) }
        };
        drive.hidden = gone.iter().map(|key| (*key, since(key))).collect();
        return;
    }

    drive.hidden.clear();
    let dropping = std::mem::take(&mut drive.dropping);
    for key in gone {
        let is_excused = drive.rotted_at(&key).is_some()
            || dropping.contains(&key)
            || drive.dropped.contains(&key);
        if !is_excused {
            world.violated(
                "DSK-1",
                format!("m{machine} {:?} lost {} of {}", drive.dir, key.hash.short(), key.asset),
            );
        }
    }
}
