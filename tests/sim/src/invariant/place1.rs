//! PLACE-1: locations are computed, and exceptions are recorded. Every location of a live asset has
//! its member, unless it is recorded as missing or on a handoff node, which then has it, or
//! hardware lost it.

use std::sync::Arc;

use vs_core::{
    id::{AssetId, Version},
    manifest::{MisplacedReplica, Part},
};
use vsd_core_state::meta::{View, table::AssetRecord};

use super::replicas::{Replicas, groups, live, misplaced_rows, with_view};
use crate::{replica::Replica, world::World};

pub(crate) fn check(world: &Arc<World>, truth: &Replica, copies: &Replicas<'_>) {
    with_view(truth, |view| {
        for what in live(&view).iter().filter_map(|asset| miscounted(&view, asset)) {
            world.violated("PLACE-1", what);
        }
    });
    for what in misplaced(truth, copies, None) {
        world.violated("PLACE-1", what);
    }
}

/// A part is committed: no node has two members of a group. Repeated chunks of a part are ignored,
/// because they cannot be distinguished.
pub(crate) fn part_named(
    world: &World,
    after: &Replica,
    asset: AssetId,
    version: Version,
    part: &[u8],
) {
    with_view(after, |view| {
        let (Ok(Some(record)), Ok(part)) = (view.asset(asset), Part::decode(part)) else { return };
        if record.version != version {
            return;
        }
        if let Some(what) = miscounted(&view, &record) {
            world.violated("PLACE-1", what);
        }

        let Ok(Some(layout)) = view.layout(record.placement_epoch) else { return };

        let groups: Vec<_> = part.groups(asset, record.scheme).collect();
        let all: Vec<_> =
            groups.iter().flat_map(|group| group.replica_locations(&layout)).collect();
        let is_of_one = |row: &&MisplacedReplica| {
            all.iter().filter(|at| at.0 == row.location && at.1.hash == row.chunk).count() == 1
        };

        for group in &groups {
            let placed: Vec<_> =
                group.replica_locations(&layout).map(|(node, chunk)| (node, chunk.hash)).collect();
            let rows = part
                .misplaced
                .iter()
                .filter(|row| placed.contains(&(row.location, row.chunk)))
                .filter(is_of_one);
            let handoffs: Vec<_> = rows.filter_map(|row| row.handoff).collect();
            for (at, node) in handoffs.iter().enumerate() {
                let is_twice =
                    handoffs[..at].contains(node) || placed.iter().any(|(place, _)| place == node);
                if is_twice {
                    world.violated(
                        "PLACE-1",
                        format!("{node} has two members of a group of {asset}"),
                    );
                }
            }
        }
    });
}

/// Compares the recorded number of misplaced replicas with their list.
fn miscounted(view: &View<'_>, asset: &AssetRecord) -> Option<String> {
    let rows = misplaced_rows(view, asset.id);
    let handoffs = rows.iter().filter(|row| row.handoff.is_some()).count() as u64;
    let listed = (handoffs, rows.len() as u64 - handoffs);
    let counted = (asset.handoffs, asset.missing_replicas);
    // when all are at their locations, the list is removed step by step
    let is_right = counted == listed || asset.is_finished() && counted == (0, 0);
    (!is_right)
        .then(|| format!("{} counts {counted:?} misplaced members, and lists {rows:?}", asset.id))
}

/// The misplaced replicas of one asset or of all.
pub(super) fn misplaced(
    state: &Replica,
    copies: &Replicas<'_>,
    of: Option<AssetId>,
) -> Vec<String> {
    let mut found = Vec::new();
    with_view(state, |view| {
        for asset in live(&view).into_iter().filter(|asset| of.is_none_or(|of| of == asset.id)) {
            let Ok(Some(layout)) = view.layout(asset.placement_epoch) else {
                found.push(format!(
                    "{} is placed by {}, which is forgotten",
                    asset.id, asset.placement_epoch
                ));
                continue;
            };

            let misplaced_rows = misplaced_rows(&view, asset.id);
            let is_missing = |node, chunk| {
                !copies.has(node, asset.id, chunk)
                    && !copies.is_excused(&view, node, asset.id, chunk)
            };

            for group in groups(&view, &asset) {
                for (node, chunk) in group.replica_locations(&layout) {
                    let is_recorded = misplaced_rows
                        .iter()
                        .any(|row| row.location == node && row.chunk == chunk.hash);
                    if !is_recorded && is_missing(node, chunk.hash) {
                        found.push(format!(
                            "{node} is missing {} of {} by {}",
                            chunk.hash.short(),
                            asset.id,
                            asset.placement_epoch
                        ));
                    }
                }
            }

            for row in misplaced_rows {
                if let Some(node) = row.handoff.filter(|node| is_missing(*node, row.chunk)) {
                    found.push(format!(
                        "{node} is the handoff for {} but is missing {} of {}",
                        row.location,
                        row.chunk.short(),
                        asset.id
                    ));
                }
            }
        }
    });
    found
}
