//! The replicas that exist on disks. Includes machines that are down, but not retired ones.

use std::{sync::Arc, time::Duration};

use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, NodeId},
};
use vsd_core_cluster::cluster::MetaState;
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::{
    View,
    table::{AssetRecord, AssetState},
};

use crate::{machine::Machine, world::World};

pub struct Replicas<'a> {
    world: &'a World,
    machines: Vec<Arc<Machine>>,
}

impl std::fmt::Debug for Replicas<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Copies").field("machines", &self.machines.len()).finish_non_exhaustive()
    }
}

impl<'a> Replicas<'a> {
    #[must_use]
    pub fn of(world: &'a World) -> Self {
        Self { world, machines: world.active_machines() }
    }

    fn machine(&self, node: NodeId) -> Option<&Arc<Machine>> {
        self.machines.iter().find(|machine| machine.id() == Some(node))
    }

    /// Whether a node has an intact replica.
    #[must_use]
    pub fn has(&self, node: NodeId, asset: AssetId, chunk: ChunkHash) -> bool {
        self.machine(node).is_some_and(|machine| machine.has(&ChunkKey { hash: chunk, asset }))
    }

    /// Whether a node has an intact replica that it is not deleting and has not failed to delete.
    #[must_use]
    pub fn is_sure(&self, node: NodeId, asset: AssetId, chunk: ChunkHash) -> bool {
        let key = ChunkKey { hash: chunk, asset };
        self.machine(node)
            .is_some_and(|machine| machine.drives().iter().any(|drive| drive.is_sure(&key)))
    }

    /// Whether a replica is missing because of a hardware fault or an operator who gave the node
    /// up, since the node last confirmed it.
    #[must_use]
    pub fn is_excused(
        &self,
        view: &View<'_>,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> bool {
        let key = ChunkKey { hash: chunk, asset };
        let confirmation = self.world.oracle.confirmation(node, key);
        let is_since = |last_damage: Option<Duration>, confirmation| {
            last_damage.is_some_and(|last_damage| last_damage >= confirmation)
        };
        let last_damage = |machine: &Arc<Machine>| {
            is_since(self.world.oracle.taken(node, key), confirmation.listed)
                || is_since(machine.hidden_at(&key), confirmation.listed)
                || is_since(machine.rotted_at(&key), confirmation.verified)
        };
        // its machine is gone
        let by_hardware = self.machine(node).is_none_or(last_damage);
        by_hardware || view.node(node).ok().flatten().is_none_or(|node| node.removed)
    }

    /// Distinct members of a group with an intact replica on any node.
    #[must_use]
    pub fn members(&self, asset: AssetId, group: &ChunkGroup) -> usize {
        let any = |hash: ChunkHash| {
            let key = ChunkKey { hash, asset };
            self.machines.iter().any(|machine| machine.has(&key) || machine.hides(&key))
        };
        group.members.iter().filter(|member| any(member.hash)).count()
    }
}

/// All live assets.
pub(super) fn live(view: &View<'_>) -> Vec<AssetRecord> {
    let assets = view.assets(None, vs_core::limit::PAGE_ITEMS_MAX).unwrap_or_default();
    assets.into_iter().filter(|asset| asset.state == AssetState::Live).collect()
}

/// The groups of an asset's current version.
pub(crate) fn groups(view: &View<'_>, asset: &AssetRecord) -> Vec<ChunkGroup> {
    let parts = view.parts_of(asset).filter_map(Result::ok);
    parts.flat_map(|part| part.groups(asset.id, asset.scheme).collect::<Vec<_>>()).collect()
}

/// The misplaced and missing replicas of an asset.
pub(crate) fn misplaced_rows(
    view: &View<'_>,
    asset: AssetId,
) -> Vec<vs_core::manifest::MisplacedReplica> {
    let mut all = Vec::new();
    let mut after = None;
    loop {
        let page = view
            .misplaced_replicas(asset, after.as_ref(), vs_core::limit::PAGE_ITEMS_MAX)
            .unwrap_or_default();
        let Some(last) = page.last() else { return all };
        after = Some(*last);
        all.extend(page);
    }
}

pub(super) fn with_view<T>(of: &crate::replica::Replica, look: impl FnOnce(View<'_>) -> T) -> T {
    look(of.snapshot().view())
}
