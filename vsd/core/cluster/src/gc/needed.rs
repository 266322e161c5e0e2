//! Which chunks a node has to keep. Garbage collection, repair and replica counts share this rule.
//!
//! A node needs a chunk while its asset is being written, when any layout from the asset's to the
//! current one places it there, or when the node is its handoff. Uncertain cases count as needed.
//! So do all chunks of an asset placed by a layout of an earlier incarnation: the lost log entries
//! may have moved them. A node that rejoined under a new id needs all chunks that it brought along,
//! until their asset is placed again.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use vs_core::{
    hash::ChunkHash,
    id::{AssetId, Epoch, NodeId},
    layout::Layout,
    limit::PAGE_ITEMS_MAX,
};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::{
    TableError, View, global_log_index,
    table::{AssetIdState, AssetRecord, AssetState, IngestStatus},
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

/// Lists the data and parity chunks in the library's manifest of an asset, if it has one.
///
/// # Errors
/// When the metadata cannot be read.
pub fn named_chunks(id: AssetId, library: View<'_>) -> Result<Vec<ChunkHash>, TableError> {
    if library.asset_id_state(id)? != AssetIdState::Live {
        return Ok(Vec::new());
    }

    let mut hashes = Vec::new();
    let asset = library.asset(id)?;
    for part in asset.iter().flat_map(|asset| library.parts_of(asset)) {
        let part = part?;
        let parity = part.parity.iter().flat_map(|stripe| &stripe.chunks);
        hashes.extend(part.chunks().chain(parity).map(|chunk| chunk.hash));
    }
    Ok(hashes)
}

/// The chunks that one node has to keep, according to one state of the metadata.
#[derive(Debug)]
pub struct NodeRetention<'a> {
    view: View<'a>,
    node: NodeId,
    /// The layouts, oldest first.
    layouts: Vec<Layout>,
    /// The lowest epoch of this incarnation after which no layout lists an earlier id of the node.
    epoch_min: Epoch,
}

impl<'a> NodeRetention<'a> {
    /// Loads the layouts that decide what `node` has to keep.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(view: View<'a>, node: NodeId) -> Result<Self, TableError> {
        let incarnation = view.cluster()?.map_or(0, |cluster| cluster.incarnation);
        let mut epoch_min = Epoch(global_log_index(incarnation.into(), 0));

        let mut layouts: Vec<Layout> = Vec::new();
        loop {
            let from = layouts.last().map_or(Epoch(0), |layout| layout.epoch.next());
            let page = view.layouts_since(from, PAGE_ITEMS_MAX)?;
            if page.is_empty() {
                break;
            }
            layouts.extend(page);
        }

        // A node that rejoined may hold chunks that a layout placed on one of its earlier ids.
        let previous_ids = view.node(node)?.map(|node| node.previous_ids).unwrap_or_default();
        let last_with_previous_id =
            layouts.iter().rfind(|layout| previous_ids.iter().any(|id| layout.contains(*id)));
        if let Some(layout) = last_with_previous_id {
            epoch_min = layout.epoch.next().max(epoch_min);
        }

        Ok(Self { view, node, layouts, epoch_min })
    }

    /// Which chunks of the asset the node has to keep.
    ///
    /// # Errors
    /// When the tables cannot be read, or rows of a live asset are missing. Nothing may be
    /// deleted then.
    pub fn needed_chunks(&self, id: AssetId) -> Result<NeededChunks, TableError> {
        let Some(asset) = self.view.asset(id)? else {
            return Ok(match self.view.asset_id_state(id)? {
                AssetIdState::Dead => NeededChunks::Nothing,
                AssetIdState::Unallocated => NeededChunks::Unallocated,
                AssetIdState::Open | AssetIdState::Live | AssetIdState::Unknown => {
                    NeededChunks::All
                }
            });
        };

        match asset.state {
            AssetState::Dead => Ok(NeededChunks::Nothing),
            AssetState::Live if self.is_getting_pieces(id)? => Ok(NeededChunks::All),
            AssetState::Live if self.has_exact_list(&asset) => {
                self.exact_list(&asset).map(NeededChunks::Only)
            }
            AssetState::Open | AssetState::Live => Ok(NeededChunks::All),
        }
    }

    /// Whether a worker may have written the chunks of a piece that it has not committed yet.
    fn is_getting_pieces(&self, asset: AssetId) -> Result<bool, TableError> {
        Ok(self.view.encodings_of(asset)?.iter().any(|encoding| !encoding.leases.is_empty()))
    }

    /// Whether the needed chunks of a live asset can be listed.
    fn has_exact_list(&self, asset: &AssetRecord) -> bool {
        let is_being_written = asset.pending.is_some() || asset.status == IngestStatus::Processing;

        // What is left from before a move to a tier may be the only intact copy.
        asset.lost_object.is_none() && !is_being_written && asset.placement_epoch >= self.epoch_min
    }

    /// The chunks that the asset's layout, or any later one, places on the node, and those that
    /// were handed off to it.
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

    /// Adds the chunks that this node holds in place of another.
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

/// Removes those chunks of an asset that a node certainly does not need.
pub fn retain_needed(view: View<'_>, node: NodeId, asset: AssetId, keys: &mut Vec<ChunkKey>) {
    match NodeRetention::new(view, node).and_then(|retention| retention.needed_chunks(asset)) {
        Ok(NeededChunks::Nothing) => keys.clear(),
        Ok(NeededChunks::Only(needed)) => keys.retain(|key| needed.contains(&key.hash)),
        Ok(NeededChunks::All | NeededChunks::Unallocated) | Err(_) => {}
    }
}
