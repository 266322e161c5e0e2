//! Last step of repair and rebalancing: verifies an asset's replicas and commits their new
//! locations to the log.

use std::collections::BTreeSet;

use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, Epoch, NodeId},
    limit::PAGE_ITEMS_MAX,
    state::ReplicaState,
};
use vsd_core_state::meta::Command;

use super::{
    asset_placement::{AssetPlacement, load_part, part_ids},
    cluster_state::{ChunkReport, PassContext, cluster_fingerprint, disk_reports_in},
    executor::Repairer,
    split_cache::GroupSplit,
    verify::{AssetVerification, VerificationCache, VerifyStep},
};
use crate::cluster::io::{MetaState, NodeHost, RepairEvent, Unavailable};

type ReplicaLocations = BTreeSet<(NodeId, ChunkHash)>;

/// Replicas of a part, by the target layout.
struct PartLocations {
    all: ReplicaLocations,
    /// Replicas to read, unless already verified.
    to_verify: ReplicaLocations,
}

impl PartLocations {
    fn of(subject: &AssetPlacement<'_>, groups: &[ChunkGroup], to: usize) -> Self {
        let target = &subject.epochs.layouts()[to];
        let mut all = ReplicaLocations::new();
        let mut to_verify = ReplicaLocations::new();
        for group in groups {
            let misplaced = subject.misplaced.of_group(group);
            let placement = subject.of_group(group, &misplaced, to);
            to_verify.extend(placement.replicas_to_verify());
            all.extend(group.replica_locations(target).map(|(node, chunk)| (node, chunk.hash)));
        }
        Self { all, to_verify }
    }
}

fn is_stored(report: &ChunkReport, (node, chunk): &(NodeId, ChunkHash)) -> bool {
    report.status(*node, chunk) == ReplicaState::Stored
}

impl<S: NodeHost> Repairer<S> {
    /// Verifies replicas of an asset, and commits that the asset is placed by the layout of this
    /// epoch. The survey found all replicas stored. False when one is not, when the cluster has
    /// changed, or when something more urgent may have come up; the verified replicas are
    /// remembered.
    pub(crate) async fn commit_placement(
        &self,
        verified: VerificationCache,
        context: &PassContext,
        id: AssetId,
        epoch: Epoch,
    ) -> Result<bool, Unavailable> {
        // There may be a newer layout since the survey.
        let Some((now, state)) = self.load_context().await? else { return Ok(false) };
        let Some(asset) = state.view().asset(id)? else { return Ok(false) };
        let Some(subject) = AssetPlacement::new(&now, &state.view(), &asset)? else {
            return Ok(false);
        };
        // The queries take long, and need no snapshot because parts never lose a chunk.
        drop(state);

        let to = subject.target_index(&now);
        let target = &subject.epochs.layouts()[to];
        if target.epoch != epoch {
            return Ok(false);
        }

        if !self.verify_replicas(&verified, &now, &subject, to).await? {
            return Ok(false);
        }

        let placed = Command::AssetPlaced {
            asset: id,
            version: asset.version,
            epoch: target.epoch,
            term: context.term,
            pieces_added: asset.pieces_added,
        };
        match self.host.propose(placed).await?.into_result() {
            Ok(_) => {
                verified.lock().forget(id);
                self.host
                    .on_event(RepairEvent::PlacementCommitted { asset: id, epoch: target.epoch });
                Ok(true)
            }
            Err(refused) => {
                self.host.on_event(RepairEvent::PlacementRefused { asset: id, refused: &refused });
                Ok(false)
            }
        }
    }

    /// Whether the new replicas by the layout at index `to` can be read, and all its replicas are stored after that.
    async fn verify_replicas(
        &self,
        verified: &VerificationCache,
        context: &PassContext,
        subject: &AssetPlacement<'_>,
        to: usize,
    ) -> Result<bool, Unavailable> {
        let host = &self.host;
        let asset = subject.asset;
        let target = &subject.epochs.layouts()[to];
        let seen = cluster_fingerprint(host);
        let names: Vec<_> = part_ids(asset).collect();
        let split = GroupSplit::of(host, context, &host.local_state(), subject, to)?;

        let mut verifying = AssetVerification::new(names.len(), names.len());
        let mut confirmed = None;
        loop {
            let (at, is_recheck) = match verifying.next_step(disk_reports_in(host, target)) {
                VerifyStep::Read(at) => (at, false),
                VerifyStep::Recheck(at) => (at, true),
                VerifyStep::Done => return Ok(true),
                VerifyStep::GiveUp => return Ok(false),
            };
            if is_recheck
                && at == 0
                && let Some(split) = &split
            {
                confirmed = split.confirm(host, context, subject, to).await;
            }

            // An unaffected group has no new replica to read, and tallies can stand in for its recheck.
            let groups = match &split {
                Some(split) if !is_recheck || confirmed.is_some() => {
                    split.parts[at].affected.clone()
                }
                _ => match load_part(host, &host.local_state(), asset, names[at])? {
                    Some(part) => part.groups(asset.id, asset.scheme).collect(),
                    None => return Ok(false),
                },
            };
            let PartLocations { all, mut to_verify } = PartLocations::of(subject, &groups, to);

            if is_recheck {
                let report = match &confirmed {
                    Some(report) => report,
                    None => &context.query_chunks(host, asset.id, all.iter().copied(), false).await,
                };
                if !all.iter().all(|pair| is_stored(report, pair)) {
                    return Ok(false);
                }
                continue;
            }

            to_verify.retain(|pair| !verified.lock().contains(asset.id, pair));
            if to_verify.is_empty() {
                continue;
            }
            let report =
                context.query_chunks(host, asset.id, to_verify.iter().copied(), true).await;
            let (read, left): (Vec<_>, Vec<_>) =
                to_verify.into_iter().partition(|pair| is_stored(&report, pair));
            for (node, chunk) in read {
                verified.lock().insert(asset.id, node, chunk);
            }
            if !left.is_empty() || cluster_fingerprint(host) != seen {
                return Ok(false);
            }
        }
    }

    /// Sets or clears the mark that keeps an upload of the same file from counting as a duplicate.
    pub(crate) async fn mark_unreadable(
        &self,
        assets: &[AssetId],
        is_unreadable: bool,
    ) -> Result<(), Unavailable> {
        for some in assets.chunks(PAGE_ITEMS_MAX as usize) {
            let mark = Command::AssetsUnreadable { assets: some.to_vec(), is_unreadable };
            self.host.propose(mark).await?;
        }
        Ok(())
    }

    /// Marks an asset as damaged, or clears the mark.
    pub(crate) async fn set_damaged(
        &self,
        context: &PassContext,
        id: AssetId,
        damaged: bool,
    ) -> Result<(), Unavailable> {
        let asset = self.host.local_state().view().asset(id)?;
        let Some(asset) = asset.filter(|asset| asset.damaged != damaged) else { return Ok(()) };

        let command = Command::AssetDamaged {
            asset: id,
            version: asset.version,
            damaged,
            term: context.term,
        };
        match self.host.propose(command).await?.into_result() {
            Ok(_) if damaged => self.host.on_event(RepairEvent::AssetDamaged(id)),
            Ok(_) => self.host.on_event(RepairEvent::AssetRecovered(id)),
            Err(refused) => {
                self.host.on_event(RepairEvent::DamageRefused { asset: id, refused: &refused })
            }
        }
        Ok(())
    }
}
