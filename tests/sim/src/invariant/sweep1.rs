//! SWEEP-1: at the end, nodes store only what the current layout assigns to them.

use std::collections::BTreeSet;

use super::replicas::{groups, live, with_view};
use crate::{replica::Replica, world::World};

/// Replicas that belong to no asset or to another node.
pub(crate) fn garbage(world: &World, truth: &Replica) -> Vec<String> {
    let mut placed = BTreeSet::new();
    with_view(truth, |view| {
        let current = view.current_epoch().ok().flatten().unwrap_or_default();
        let Ok(Some(layout)) = view.layout(current) else { return };
        for asset in live(&view) {
            for group in groups(&view, &asset) {
                placed.extend(
                    group
                        .replica_locations(&layout)
                        .map(|(node, chunk)| (node, asset.id, chunk.hash)),
                );
            }
        }
    });

    let mut found = Vec::new();
    for machine in world.active_machines() {
        let Some(node) = machine.id() else { continue };
        for drive in machine.drives().iter() {
            let listed = drive
                .reader
                .iter()
                .flat_map(|reader| reader.list(&(0..=u64::MAX), None, usize::MAX));
            let garbage = listed.filter(|key| !placed.contains(&(node, key.asset, key.hash)));
            found.extend(garbage.map(|key| {
                format!("{node} holds {} of {}, which is garbage", key.hash.short(), key.asset)
            }));
        }
    }
    found
}
