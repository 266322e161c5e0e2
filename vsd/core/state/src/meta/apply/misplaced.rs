//! Misplaced replicas: checks those that a manifest part names, and counts them on the asset.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::NodeId,
    layout::{DesiredState, Layout, LayoutNode},
    manifest::{MisplacedReplica, Part},
};

use super::context::{ApplyContext, ApplyError, reject};
use crate::meta::table::{
    assets::{AssetRecord, Assets},
    layouts,
    parts::{self, MisplacedRows},
    rejection::Reason,
};

impl ApplyContext<'_, '_> {
    /// Records the misplaced replicas that a part of the version being written names.
    pub(crate) fn record_misplaced(
        &mut self,
        mut asset: AssetRecord,
        part: &Part,
    ) -> Result<(), ApplyError> {
        if part.misplaced.is_empty() {
            return Ok(());
        }

        let Some(layout) = self.view().layout(asset.placement_epoch)? else {
            return reject(Reason::LayoutLost { epoch: asset.placement_epoch });
        };
        let groups: Vec<_> = part.groups(asset.id, asset.scheme).collect();
        let placement = PartPlacement::of(&groups, &layout, &part.misplaced);

        // A handoff node may also come from a newer layout. The layout can change during an upload,
        // and few of the upload's own nodes may be left.
        let layouts = layouts::layouts_from(self.txn, asset.placement_epoch)?;
        for named in &part.misplaced {
            let bytes = placement.check(named, &layout, &layouts)?;
            let row = parts::to_row(asset.id, named);
            if self.txn.load::<MisplacedRows>(&row)?.is_some() {
                continue;
            }

            self.txn.put::<MisplacedRows>(&row, &());
            if named.handoff.is_some() {
                asset.handoffs = asset.handoffs.saturating_add(1);
            } else {
                asset.missing_replicas = asset.missing_replicas.saturating_add(1);
                asset.missing_bytes = asset.missing_bytes.saturating_add(bytes.into());
            }
        }

        self.txn.put::<Assets>(&asset.id, &asset);
        Ok(())
    }
}

/// A chunk and a node that is to hold it.
type ReplicaLocation = (ChunkHash, NodeId);

/// Where the groups of a part belong, and which of those replicas are misplaced.
struct PartPlacement {
    /// The groups that place a chunk on a node, as numbers in `members`, and the chunk's length.
    groups: BTreeMap<ReplicaLocation, (u32, Vec<usize>)>,
    /// The replicas of each group.
    members: Vec<Vec<ReplicaLocation>>,
    /// The handoff nodes of misplaced replicas. `None` stands for a replica that is missing.
    handoffs: BTreeMap<ReplicaLocation, BTreeSet<Option<NodeId>>>,
}

impl PartPlacement {
    fn of(groups: &[ChunkGroup], layout: &Layout, misplaced: &[MisplacedReplica]) -> Self {
        let mut placement =
            Self { groups: BTreeMap::new(), members: Vec::new(), handoffs: BTreeMap::new() };
        for named in misplaced {
            let handoffs = placement.handoffs.entry((named.chunk, named.location)).or_default();
            handoffs.insert(named.handoff);
        }

        // A part may have the same group several times. It counts once.
        let mut seen = BTreeSet::new();
        for group in groups.iter().filter(|group| seen.insert(group.key)) {
            let number = placement.members.len();
            placement.members.push(
                group.replica_locations(layout).map(|(node, chunk)| (chunk.hash, node)).collect(),
            );
            for (node, chunk) in group.replica_locations(layout) {
                let (_, numbers) =
                    placement.groups.entry((chunk.hash, node)).or_insert((chunk.bytes, Vec::new()));
                numbers.push(number);
            }
        }
        placement
    }

    /// The length of the misplaced chunk. Refuses one that does not belong on that node, and a
    /// handoff node that already holds another member of the group: one failure would cost both.
    fn check(
        &self,
        named: &MisplacedReplica,
        layout: &Layout,
        layouts: &[Layout],
    ) -> Result<u32, ApplyError> {
        let Some((bytes, groups)) = self.groups.get(&(named.chunk, named.location)) else {
            return reject(Reason::ChunkNotPlaced {
                epoch: layout.epoch,
                chunk: named.chunk,
                node: named.location,
            });
        };
        let Some(handoff) = named.handoff else { return Ok(*bytes) };

        let is_usable =
            |listed: &LayoutNode| listed.id == handoff && listed.desired_state == DesiredState::In;
        if !layouts.iter().flat_map(|layout| &layout.nodes).any(is_usable) {
            return reject(Reason::HandoffNotInLayout { handoff, epoch: layout.epoch });
        }

        let is_alone = match groups.as_slice() {
            [group] => self.is_only_handoff(handoff, named, *group),
            groups => groups.iter().any(|group| self.is_outside_group(handoff, *group)),
        };
        if !is_alone {
            return reject(Reason::HandoffInGroup { handoff, node: named.location });
        }
        Ok(*bytes)
    }

    /// Whether no member of the group belongs on this node.
    fn is_outside_group(&self, node: NodeId, group: usize) -> bool {
        self.members[group].iter().all(|(_, member)| *member != node)
    }

    /// Whether `handoff` is outside the group, and is the handoff node of no other member. Chunks
    /// that the part has in several stripes are not counted, because it is unknown in which of them
    /// they are misplaced.
    fn is_only_handoff(&self, handoff: NodeId, named: &MisplacedReplica, group: usize) -> bool {
        let mut others = self.members[group].iter().filter(|(_, node)| *node != named.location);
        let is_handed_off = |place: &ReplicaLocation| {
            self.handoffs.get(place).is_some_and(|nodes| nodes.contains(&Some(handoff)))
        };
        let is_in_one_group = |place: &ReplicaLocation| {
            self.groups.get(place).is_some_and(|(_, groups)| groups.len() == 1)
        };
        self.is_outside_group(handoff, group)
            && !others.any(|place| is_handed_off(place) && is_in_one_group(place))
    }
}
