//! DSK-2: a mirror acknowledges a chunk on two disks, and comes back to exactly two intact copies.

use std::collections::BTreeSet;

use vsd_core_engine::storage::ChunkKey;

use crate::{machine::Machine, world::World};

/// A node answers a PUT without a warning.
pub(crate) fn acknowledged(world: &World, machine: &Machine, key: &ChunkKey) {
    let disks = machine
        .drives()
        .iter()
        .filter(|drive| drive.lists(key) || drive.dropped.contains(key))
        .count();
    if disks < 2 {
        world.violated(
            "DSK-2",
            format!("m{} acknowledges {} on one disk", machine.at, key.hash.short()),
        );
    }
}

/// Lists the chunks that the reconciler is not done with.
pub(crate) fn unsettled(world: &World) -> Vec<String> {
    if !world.shape().is_mirrored {
        return Vec::new();
    }

    let mut found = Vec::new();
    for machine in world.active_machines() {
        let drives = machine.drives();
        let readers = drives.iter().flat_map(|drive| &drive.reader);
        let keys: BTreeSet<_> =
            readers.flat_map(|reader| reader.list(&(0..=u64::MAX), None, usize::MAX)).collect();

        for key in keys {
            let listed = drives.iter().filter(|drive| drive.lists(&key)).count();
            let kept = drives.iter().filter(|drive| drive.has(&key) && !drive.is_draining).count();
            if (listed, kept) != (2, 2) {
                found.push(format!(
                    "m{} has {listed} copies of {}, and {kept} count",
                    machine.at,
                    key.hash.short()
                ));
            }
        }
    }
    found
}
