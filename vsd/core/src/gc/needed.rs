//! Which chunks a node has to keep. Garbage collection, repair and replica counts share this rule.
//!
//! A node needs a chunk while its asset is being written, when any layout from the asset's to the current one places it
//! there, or when the node is its handoff. Uncertain cases count as needed. So do all chunks of an asset placed by a
//! layout of an earlier incarnation: the lost log entries may have moved them.
//! A node that rejoined under a new id needs all chunks that it brought along, until their asset is placed again.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use vs_core::{
    hash::ChunkHash,
    id::{AssetId, Epoch, NodeId},
    injected,
    layout::Layout,
    limit::PAGE_ITEMS_MAX,
};

use crate::meta::{
    incarnation::global_log_index,
    kv::TableError,
    table::assets::{AssetIdState, AssetRecord, AssetState, IngestStatus},
    view::View,
};

/// What a node needs of one asset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NeededChunks {
    All,
    Nothing,
    /// The id of the asset was not allocated yet.
    Unallocated,
    Only(BTreeSet<ChunkHash>),
}

/// The chunks that one node has to keep, by one state of the metadata.
#[derive(Debug)]
pub struct NodeRetention<'a> {
    view: View<'a>,
    node: NodeId,
    /// Oldest first.
    layouts: Vec<Layout>,
    /// The lowest epoch of this incarnation after which no layout lists an earlier id of the node.
    epoch_min: Epoch,
}

impl<'a> NodeRetention<'a> {
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(view: View<'a>, node: NodeId) -> Result<Self, TableError> {
        let incarnation = view.cluster()?.map_or(0, |cluster| cluster.incarnation);
        let epoch_min = Epoch(global_log_index(incarnation.into(), 0));
        let mut layouts: Vec<Layout> = Vec::new();
        loop {
            let from = layouts.last().map_or(Epoch(0), |layout| layout.epoch.next());
            let page = view.layouts_since(from, PAGE_ITEMS_MAX)?;
            if page.is_empty() {
                let previous_ids =
                    view.node(node)?.map(|node| node.previous_ids).unwrap_or_default();
                let last_before = layouts
                    .iter()
                    .rfind(|layout| previous_ids.iter().any(|id| layout.contains(*id)));
                let epoch_min =
                    last_before.map_or(epoch_min, |layout| layout.epoch.next().max(epoch_min));
                return Ok(Self { view, node, layouts, epoch_min });
            }
            layouts.extend(page);
        }
    }

    /// # Errors
    /// When the tables cannot be read, or lack what a live asset needs: then nothing may be deleted.
    pub fn needed_chunks(&self, id: AssetId) -> Result<NeededChunks, TableError> {
        let Some(asset) = self.view.asset(id)? else {
            return Ok(match self.view.asset_id_state(id)? {
                AssetIdState::Dead => desired_of_dead_asset(),
                AssetIdState::Unallocated => NeededChunks::Unallocated,
                AssetIdState::Open | AssetIdState::Live | AssetIdState::Unknown => {
                    NeededChunks::All
                }
            });
        };
        match asset.state {
            AssetState::Dead => Ok(desired_of_dead_asset()),
            AssetState::Live if self.has_exact_list(&asset) => {
                self.exact_list(&asset).map(NeededChunks::Only)
            }
            AssetState::Open | AssetState::Live => Ok(NeededChunks::All),
        }
    }

    /// Whether the needed chunks of a live asset can be listed.
    fn has_exact_list(&self, asset: &AssetRecord) -> bool {
        let is_pending = asset.pending.is_some() && !injected!(GcIgnoresPending);
        let is_being_written = is_pending || asset.status == IngestStatus::Processing;
        !is_being_written && asset.placement_epoch >= self.epoch_min
    }

    fn exact_list(&self, asset: &AssetRecord) -> Result<BTreeSet<ChunkHash>, TableError> {
        let placement =
            self.layouts.iter().skip_while(|layout| layout.epoch < asset.placement_epoch);
        let placement: Vec<_> = placement.filter(|layout| layout.contains(self.node)).collect();
        let mut needed = BTreeSet::new();
        for part in self.view.parts_of(asset) {
            for group in part?.groups(asset.id, asset.scheme) {
                let places = placement.iter().flat_map(|layout| group.replica_locations(layout));
                needed.extend(
                    places.filter(|(node, _)| *node == self.node).map(|(_, chunk)| chunk.hash),
                );
            }
        }
        if asset.has_misplaced_replicas() {
            self.add_handoffs(asset.id, &mut needed)?;
        }
        Ok(needed)
    }

    fn add_handoffs(
        &self,
        asset: AssetId,
        needed: &mut BTreeSet<ChunkHash>,
    ) -> Result<(), TableError> {
        let mut after = None;
        loop {
            let page = self.view.misplaced_replicas(asset, after.as_ref(), PAGE_ITEMS_MAX)?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(*last);
            needed.extend(
                page.iter().filter(|row| row.handoff == Some(self.node)).map(|row| row.chunk),
            );
        }
    }
}

fn desired_of_dead_asset() -> NeededChunks {
    if injected!(DeadAssetKept) { NeededChunks::All } else { NeededChunks::Nothing }
}
