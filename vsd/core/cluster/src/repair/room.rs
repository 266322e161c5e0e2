//! Whether the nodes have room for a change of scheme.
//!
//! The new version is written beside the old one, which is deleted only after `drop.delay`. So every
//! change needs room, even one that frees space. Each node is judged alone:
//!
//! | the change | may fill the node to |
//! |---|---|
//! | leaves it with no more bytes than before | 99 %, since this is how a full disk is relieved |
//! | frees space overall, and replaces a move that is due anyway | its limit |
//! | any other | its limit, less the [headroom for repair](REPAIR_HEADROOM_PERCENT) |

#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    time::Duration,
};

use vs_core::{
    group::ChunkGroup,
    hash::Hash,
    id::{AssetId, NodeId},
    layout::{Layout, Scheme},
    manifest::{ChunkRef, Part, Track},
};
use vsd_core_engine::storage::LAST_FULL_PERCENT;
use vsd_core_state::meta::{View, table::AssetRecord};

use crate::{
    cluster::view::DiskUsage,
    layout::moves::{LayoutDiff, NodeTransfer},
};

/// The share of a disk, below its limit, that only repair, moves and uploads may take.
pub const REPAIR_HEADROOM_PERCENT: u64 = 10;

/// How long it may take until the leader sees a write in a node's disk usage.
const REPORT_DELAY: Duration = Duration::from_secs(5);

/// What a change of scheme writes to each node, and what it frees there.
#[derive(Clone, Debug, Default)]
pub struct Footprint {
    diff: LayoutDiff,
    /// The asset is placed by an older layout, so it has to move even if its scheme stays.
    replaces_move: bool,
}

/// A node has no room for a change of scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NoRoom {
    pub node: NodeId,
    pub used_percent: u64,
    /// The new version would fit, but leave too little for repair.
    pub is_kept_for_repair: bool,
}

impl fmt::Display for NoRoom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { node, used_percent, .. } = self;
        if self.is_kept_for_repair {
            write!(f, "{node} is {used_percent} % full, and would have no room left for repair")
        } else {
            write!(f, "{node} is {used_percent} % full, and has no room for the new chunks")
        }
    }
}

impl Footprint {
    /// Compares an asset as `placed` places it with its version in `scheme` on the layout `target`.
    ///
    /// A part that cannot be read is left out. Its migration then fails with the reason, whereas an
    /// error here would hold up all other assets.
    #[must_use]
    pub fn of(
        view: &View<'_>,
        asset: &AssetRecord,
        placed: &Layout,
        scheme: Scheme,
        target: &Layout,
    ) -> Self {
        let mut diff = LayoutDiff::default();
        for track in asset.tracks.iter().filter(|track| !track.is_derived()) {
            let mut stripes = 0;
            for part in readable_parts(view, asset, track) {
                let old_groups = Vec::from_iter(part.groups(asset.id, asset.scheme));
                let new_groups = regroup(asset.id, &part, scheme, stripes);
                stripes += new_groups.len() as u64;
                diff.add_converted((placed, &old_groups), (target, &new_groups));
            }
        }
        Self { diff, replaces_move: placed.epoch != target.epoch }
    }

    /// Fails with the first node that has no room. One that has not reported its disks has room.
    pub fn check(&self, usage: &BTreeMap<NodeId, DiskUsage>) -> Result<(), NoRoom> {
        let freed_bytes: u64 = self.diff.nodes.values().map(|node| node.outgoing.bytes).sum();
        let is_cheaper_than_move = self.replaces_move && self.diff.total().bytes < freed_bytes;

        for (&node, transfer) in &self.diff.nodes {
            let Some(&disks) = usage.get(&node) else { continue };
            let room_bytes = if is_relieved(transfer) {
                emergency_room_bytes(disks)
            } else if is_cheaper_than_move {
                disks.available_bytes()
            } else {
                room_beside_repair_bytes(disks)
            };

            if transfer.incoming.bytes > room_bytes {
                let is_kept_for_repair = transfer.incoming.bytes <= disks.available_bytes();
                return Err(NoRoom {
                    node,
                    used_percent: disks.used_percent(),
                    is_kept_for_repair,
                });
            }
        }
        Ok(())
    }

    /// The nodes that may be filled beyond their limit, since they get the space back.
    pub(super) fn relieved_nodes(&self) -> BTreeSet<NodeId> {
        let relieved = self.diff.nodes.iter().filter(|(_, transfer)| is_relieved(transfer));
        relieved.map(|(node, _)| *node).collect()
    }
}

fn is_relieved(transfer: &NodeTransfer) -> bool {
    transfer.incoming.bytes <= transfer.outgoing.bytes
}

/// How many more bytes a node takes of changes that leave it fuller.
#[must_use]
pub fn room_beside_repair_bytes(disks: DiskUsage) -> u64 {
    disks.available_bytes().saturating_sub(disks.total_bytes / 100 * REPAIR_HEADROOM_PERCENT)
}

/// How many more bytes a node takes of chunks that free space.
fn emergency_room_bytes(disks: DiskUsage) -> u64 {
    let limit_bytes = disks.total_bytes / 100 * u64::from(LAST_FULL_PERCENT);
    limit_bytes.saturating_sub(disks.used_bytes).max(disks.available_bytes())
}

fn readable_parts(
    view: &View<'_>,
    asset: &AssetRecord,
    track: &Track,
) -> impl Iterator<Item = Part> {
    (0..track.parts.len())
        .filter_map(|no| view.verified_part(asset.id, asset.version, track, no).ok().flatten())
}

/// The groups that a part's chunks form in a scheme. Parity is not computed, and gets made-up hashes.
fn regroup(asset: AssetId, part: &Part, scheme: Scheme, first_stripe: u64) -> Vec<ChunkGroup> {
    let chunks = part.segments.iter().flat_map(|segment| &segment.chunks).copied();
    if let Scheme::Replicate(copies) = scheme {
        return chunks.map(|chunk| ChunkGroup::replicated(chunk, copies)).collect();
    }

    let mut stripes = Vec::new();
    for (no, data) in (first_stripe..).zip(Vec::from_iter(chunks).chunks(scheme.data_count())) {
        let bytes = data.iter().map(|chunk| chunk.bytes).max().unwrap_or(0);
        let parity = (0..scheme.parity_count() as u64).map(|nth| ChunkRef {
            hash: Hash::of([no, nth].map(u64::to_be_bytes).as_flattened()),
            bytes,
        });
        let members = data.iter().copied().chain(parity).collect();
        stripes.push(ChunkGroup::stripe(asset, &part.track, no, members, data.len()));
    }
    stripes
}

/// The migrations that have ended too recently to show in the nodes' reports. Without them, many
/// short migrations would all be admitted into the same free space.
#[derive(Debug, Default)]
pub(super) struct UnreportedWrites(Vec<(Duration, Footprint)>);

impl UnreportedWrites {
    pub(super) fn record(&mut self, ended_at: Duration, footprint: Footprint) {
        self.0.push((ended_at, footprint));
    }

    /// Returns the reported usage with these writes added.
    pub(super) fn add_to(
        &mut self,
        mut usage: BTreeMap<NodeId, DiskUsage>,
        now: Duration,
    ) -> BTreeMap<NodeId, DiskUsage> {
        self.0.retain(|(ended_at, _)| now.saturating_sub(*ended_at) < REPORT_DELAY);

        for (node, transfer) in self.0.iter().flat_map(|(_, footprint)| &footprint.diff.nodes) {
            if let Some(disks) = usage.get_mut(node) {
                *disks = disks.after_writing(transfer.incoming.bytes);
            }
        }
        usage
    }
}
