//! Limits hardware faults to what the redundancy schemes tolerate, so that every loss is a bug.
//!
//! - A finished asset that is placed by the current epoch, with nothing misplaced or pending, keeps
//!   exactly the members that are needed to read it (DUR-1): any m nodes of `erasure(k+m)` may
//!   fail, and any n-1 of `replicate(n)`.
//! - Any other live asset keeps one member more, because it is being moved or repaired.
//! - One node of a version that is being written may fail, if its write quorum tolerates that. Its
//!   committed parts stay readable.

use std::collections::BTreeSet;

use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, Ballot, NodeId, Version},
    layout::{Layout, Scheme},
    manifest::{MisplacedReplica, ORIGINAL_TRACK, Part, REST_TRACK},
};
use vsd_core_cluster::cluster::MetaState;
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::{
    View,
    table::{AssetIdState, AssetRecord, AssetState, PendingVersion, UploadPhase},
};

use crate::{
    invariant::{Replicas, groups, misplaced_rows},
    machine::Machine,
    media_file,
    world::World,
};

/// Versions that lose a node while they are written.
pub(crate) type DegradedVersions = BTreeSet<(AssetId, Version)>;

/// Replicas that a node is about to lose.
struct ReplicaLoss<'a> {
    world: &'a World,
    view: View<'a>,
    copies: Replicas<'a>,
    node: NodeId,
    keys: BTreeSet<ChunkKey>,
}

/// Whether these replicas of a node may be lost. Returns the versions that lose a node while they
/// are written.
pub(crate) fn tolerated_loss(
    world: &World,
    node: NodeId,
    keys: &[ChunkKey],
) -> Option<DegradedVersions> {
    let state = world.log.truth().snapshot();
    let loss = ReplicaLoss {
        world,
        view: state.view(),
        copies: Replicas::of(world),
        node,
        keys: keys.iter().copied().collect(),
    };
    let assets: BTreeSet<AssetId> = keys.iter().map(|key| key.asset).collect();
    let mut degraded = DegradedVersions::new();
    assets.into_iter().all(|asset| loss.is_tolerated(asset, &mut degraded)).then_some(degraded)
}

/// Whether the spool of a machine holds the only copy of an upload.
pub(crate) fn holds_only_spool(world: &World, machine: &Machine) -> bool {
    let state = world.log.truth().snapshot();
    let view = state.view();
    let is_stored =
        |phase: &UploadPhase| matches!(phase, UploadPhase::Stored { .. } | UploadPhase::Ended(_));
    let uploads: Vec<_> = machine.kept().spool.keys().copied().collect();
    uploads
        .into_iter()
        .any(|id| !view.upload(id).ok().flatten().is_some_and(|upload| is_stored(&upload.phase)))
}

impl ReplicaLoss<'_> {
    fn is_tolerated(&self, id: AssetId, degraded: &mut DegradedVersions) -> bool {
        let Ok(Some(asset)) = self.view.asset(id) else {
            return self.view.asset_id_state(id) == Ok(AssetIdState::Dead);
        };
        let written = PendingVersion {
            tier: None,
            lease: None,
            version: asset.version,
            scheme: asset.scheme,
            epoch: asset.placement_epoch,
        };
        match asset.state {
            AssetState::Dead => true,
            AssetState::Open => self.may_degrade(&asset, written, degraded),
            AssetState::Live if !asset.is_finished() => {
                self.keeps(&asset, 0) && self.may_degrade(&asset, written, degraded)
            }
            AssetState::Live => match asset.pending {
                Some(pending) => {
                    self.keeps(&asset, 1) && self.may_degrade(&asset, pending, degraded)
                }
                None => self.keeps(&asset, usize::from(!self.is_settled(&asset))),
            },
        }
    }

    fn is_settled(&self, asset: &AssetRecord) -> bool {
        self.view.current_epoch().ok().flatten() == Some(asset.placement_epoch)
            && !asset.has_misplaced_replicas()
    }

    /// Whether the current version keeps this many members more than it needs.
    fn keeps(&self, asset: &AssetRecord, more: usize) -> bool {
        let misplaced_rows = misplaced_rows(&self.view, asset.id);
        let keeps = |layout: Layout| {
            groups(&self.view, asset).iter().all(|group| {
                self.left(asset.id, group, &layout, &misplaced_rows) >= group.data_count + more
            })
        };
        self.view.layout(asset.placement_epoch).ok().flatten().is_some_and(keeps)
    }

    /// Whether a version that is being written tolerates the loss, and has not lost another node
    /// before.
    fn may_degrade(
        &self,
        asset: &AssetRecord,
        written: PendingVersion,
        degraded: &mut DegradedVersions,
    ) -> bool {
        let of = (asset.id, written.version);
        let Ok(Some(layout)) = self.view.layout(written.epoch) else { return false };
        let is_named_kept = self.named(asset, written).into_iter().all(|part| {
            let mut groups = part.groups(asset.id, written.scheme);
            groups.all(|group| {
                self.left(asset.id, &group, &layout, &part.misplaced) >= group.data_count
            })
        });
        let tolerates = has_quorum_margin(written.scheme, layout.width())
            && self.world.oracle.may_degrade(of, self.node);
        degraded.insert(of);
        is_named_kept && tolerates
    }

    /// The committed parts of a version that is being written.
    fn named(&self, asset: &AssetRecord, written: PendingVersion) -> Vec<Part> {
        let names = [ORIGINAL_TRACK, REST_TRACK].into_iter().chain(media_file::TRACKS);
        let ballots = asset.tracks.iter().map(|track| track.ballot).chain([asset.ballot]);
        let ballots: BTreeSet<_> = ballots.collect();
        let of = |(name, ballot): (&str, Ballot)| {
            let part =
                |no| self.view.part(asset.id, written.version, ballot, name, no).ok().flatten();
            (0..).map_while(part).filter_map(|part| Part::decode(&part).ok()).collect::<Vec<_>>()
        };
        names
            .flat_map(|name| ballots.iter().map(move |ballot| (name, *ballot)))
            .flat_map(of)
            .collect()
    }

    /// The remaining members of a group at their recorded locations.
    fn left(
        &self,
        asset: AssetId,
        group: &ChunkGroup,
        layout: &Layout,
        misplaced_rows: &[MisplacedReplica],
    ) -> usize {
        let lost = |node: NodeId, hash: ChunkHash| {
            node == self.node && self.keys.contains(&ChunkKey { hash, asset })
        };
        let has = |node: NodeId, hash: ChunkHash| {
            !lost(node, hash) && self.copies.is_sure(node, asset, hash)
        };
        let is_left = |(place, hash): (NodeId, ChunkHash)| {
            let rows =
                misplaced_rows.iter().filter(|row| (row.location, row.chunk) == (place, hash));
            has(place, hash) || rows.filter_map(|row| row.handoff).any(|node| has(node, hash))
        };
        group
            .replica_locations(layout)
            .filter(|(place, chunk)| is_left((*place, chunk.hash)))
            .count()
    }
}

/// Whether a write quorum is more than is needed to read.
fn has_quorum_margin(scheme: Scheme, nodes: usize) -> bool {
    match scheme {
        Scheme::Replicate(copies) => usize::from(copies).min(nodes) > 1,
        Scheme::Erasure { .. } => true,
    }
}
