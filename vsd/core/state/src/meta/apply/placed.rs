//! Placement of an asset: the layout epoch that its chunks follow, and whether any of them is
//! damaged.

use std::collections::BTreeSet;

use vs_core::{
    id::{AssetId, Epoch, NodeId, Version},
    layout::{DesiredState, Layout, Scheme},
};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::table::{
    assets::{AssetRecord, AssetState, Assets, Cleanup, CleanupCursor},
    clock::LeaderTerm,
    events::EventKind,
    layouts,
    rejection::Reason,
    response::Response,
};

impl ApplyContext<'_, '_> {
    pub(crate) fn asset_placed(
        &mut self,
        id: AssetId,
        version: Version,
        pieces_added: u64,
        epoch: Epoch,
        term: LeaderTerm,
    ) -> ApplyResult {
        self.check_term(term)?;
        let mut asset = self.require_current_version(id, version)?;
        self.check_finished(&asset)?;

        let was_misplaced = asset.has_misplaced_replicas();
        if asset.placement_epoch == epoch && !was_misplaced {
            return Ok(Response::Done);
        }
        if asset.pieces_added != pieces_added {
            return reject(Reason::DraftChanged);
        }
        self.check_target_layout(&asset, asset.scheme, epoch)?;

        layouts::add_epoch_ref(self.txn, epoch)?;
        layouts::drop_epoch_ref(self.txn, asset.placement_epoch)?;
        asset.placement_epoch = epoch;
        asset.clear_misplaced();
        self.txn.put::<Assets>(&id, &asset);

        // Housekeeping removes the rows of the misplaced replicas.
        if was_misplaced {
            self.txn.put::<Cleanup>(&id, &CleanupCursor::default());
            self.event(EventKind::AssetFullyPlaced { asset: id })?;
        }
        layouts::prune_unused(self.txn)?;
        Ok(Response::Done)
    }

    pub(crate) fn asset_damaged(
        &mut self,
        id: AssetId,
        version: Version,
        damaged: bool,
        term: LeaderTerm,
    ) -> ApplyResult {
        self.check_term(term)?;
        let mut asset = self.require_current_version(id, version)?;
        // Repair has looked only at the chunks on nodes.
        let damaged = damaged || asset.lost_object.is_some();
        if asset.damaged != damaged {
            asset.damaged = damaged;
            self.txn.put::<Assets>(&id, &asset);
            self.event(EventKind::AssetDamaged { asset: id, damaged })?;
        }
        Ok(Response::Done)
    }

    /// The asset, or a rejection if it is not live.
    pub(crate) fn require_live_asset(&self, id: AssetId) -> Result<AssetRecord, ApplyError> {
        match self.view().asset(id)? {
            Some(asset) if asset.state == AssetState::Live => Ok(asset),
            _ => reject(Reason::AssetNotLive { asset: id }),
        }
    }

    /// The live asset, or a rejection if `version` is not its current version.
    pub(super) fn require_current_version(
        &self,
        id: AssetId,
        version: Version,
    ) -> Result<AssetRecord, ApplyError> {
        let asset = self.require_live_asset(id)?;
        if asset.version != version {
            return reject(Reason::OtherVersion { asset: id, current: asset.version, version });
        }
        Ok(asset)
    }

    /// Refuses an asset to which chunks are being added.
    pub(crate) fn check_finished(&self, asset: &AssetRecord) -> Result<(), ApplyError> {
        if !asset.is_finished() {
            return reject(Reason::AssetUnfinished { asset: asset.id });
        }
        match asset.pending {
            Some(pending) => {
                reject(Reason::VersionPending { asset: asset.id, version: pending.version })
            }
            None => Ok(()),
        }
    }

    /// The layout of an epoch, if it can place the asset from now on. It must not be older than the
    /// asset's layout, all its nodes must be registered, and it must have room for as many members.
    /// If an operator has drained or removed the missing nodes, room for enough members to read the
    /// data is sufficient.
    pub(crate) fn check_target_layout(
        &self,
        asset: &AssetRecord,
        scheme: Scheme,
        epoch: Epoch,
    ) -> Result<Layout, ApplyError> {
        let since = asset.placement_epoch;
        if epoch < since {
            return reject(Reason::PlacedByNewerLayout { asset: asset.id, since, epoch });
        }
        let from = self.view().layout(since)?;
        let to = self.view().layout(epoch)?;
        let (Some(from), Some(to)) = (from, to) else {
            return reject(Reason::NoLayout { epoch });
        };
        for listed in &to.nodes {
            self.require_registered_node(listed.id)?;
        }

        let before = scheme.width().min(from.width());
        let members = scheme.width().min(to.width());
        if members < scheme.data_count() {
            return reject(Reason::TooFewMembers { epoch, members, needed: scheme.data_count() });
        }
        if members < before
            && let Some(node) = self.missing_node(&from, &to)?
        {
            return reject(Reason::NodeMissing { node, epoch, members, since, before });
        }
        Ok(to)
    }

    /// A node that has slots in one layout and none in the other, and that no operator drained or
    /// removed.
    fn missing_node(&self, from: &Layout, to: &Layout) -> Result<Option<NodeId>, ApplyError> {
        for node in nodes_with_slots(from).difference(&nodes_with_slots(to)) {
            let is_leaving = to
                .nodes
                .iter()
                .any(|listed| listed.id == *node && listed.desired_state != DesiredState::In);
            let is_removed = self.view().node(*node)?.is_some_and(|node| node.removed);
            if !is_leaving && !is_removed {
                return Ok(Some(*node));
            }
        }
        Ok(None)
    }
}

/// The nodes that have slots.
fn nodes_with_slots(layout: &Layout) -> BTreeSet<NodeId> {
    let has_slot = |at: &u16| layout.slots().iter().any(|slot| slot.contains(at));
    (0..).zip(&layout.nodes).filter(|(at, _)| has_slot(at)).map(|(_, node)| node.id).collect()
}
