//! Checks most chunks of an asset with one tally from each node, instead of asking for each.
//!
//! A group is *unaffected* if it has the same nodes in all layouts that matter, all of them are up, and none of its replicas
//! is misplaced. Nodes are asked only for the other groups. If the tally of a node is that of its unaffected replicas plus
//! those that it has just reported, it holds them all. On any difference the caller asks for each chunk. Garbage causes one
//! too, and so does a chunk that an asset has twice.

#[cfg(test)]
mod tests;

use futures::future::join_all;
use vs_core::{
    group::ChunkGroup,
    hash::Hasher,
    id::{AssetId, NodeId},
    layout::Layout,
};
use vsd_core_state::meta::TableError;

use super::{
    asset_placement::{AssetPlacement, load_part, part_ids},
    cluster_state::{ChunkReport, PassContext},
    split_cache::{GroupSplit, PartSplit, SplitBasis},
};
use crate::cluster::io::{ChunkQuery, MetaState, NodeHost};

/// Bounds the memory. With more affected groups, copying them takes far longer than any query.
const AFFECTED_MAX: usize = 4_096;

/// An asset whose unaffected groups are whole, with what the nodes have reported of the others.
#[derive(Debug)]
pub(super) struct TalliedAsset {
    pub(super) split: GroupSplit,
    pub(super) report: ChunkReport,
}

/// Asks the nodes about an asset. `None` if it is not live, or if they have to be asked for each chunk.
pub(super) async fn tally_asset<S: NodeHost>(
    host: &S,
    context: &PassContext,
    state: &S::State,
    asset: AssetId,
) -> Result<Option<TalliedAsset>, TableError> {
    let Some(asset) = state.view().asset(asset)? else { return Ok(None) };
    let Some(subject) = AssetPlacement::new(context, &state.view(), &asset)? else {
        return Ok(None);
    };

    let to = subject.target_index(context);
    let Some(split) = GroupSplit::of(host, context, state, &subject, to)? else { return Ok(None) };
    let report = split.confirm(host, context, &subject, to).await;
    Ok(report.map(|report| TalliedAsset { split, report }))
}

impl GroupSplit {
    /// `to` is the index of the target layout. `None` if a part cannot be read, or if tallies would save little.
    pub(super) fn of(
        host: &impl NodeHost,
        context: &PassContext,
        state: &impl MetaState,
        subject: &AssetPlacement<'_>,
        to: usize,
    ) -> Result<Option<Self>, TableError> {
        let asset = subject.asset;
        let layouts = subject.epochs.layouts();
        let placed = &layouts[0];
        if asset.scheme.is_erasure_coded() && placed.width() < asset.scheme.width() {
            return Ok(None);
        }

        let mut newer = vec![&layouts[to], &layouts[layouts.len() - 1]];
        newer.retain(|layout| layout.epoch != placed.epoch);
        newer.dedup_by_key(|layout| layout.epoch);
        let is_up = |node: NodeId| context.node_state(node).is_up();
        let is_unaffected = |group: &ChunkGroup| {
            newer.iter().all(|layout| nodes_of(group, layout).eq(nodes_of(group, placed)))
                && nodes_of(group, placed).all(is_up)
                && !subject.misplaced.concern(group)
        };

        let basis = basis_of(subject, &newer);
        let cached = context.splits.take(asset.id, &basis);
        let mut split = Self::default();
        match cached.filter(|cached| cached.unaffected_on.keys().copied().all(is_up)) {
            Some(cached) => {
                split.unaffected_on = cached.unaffected_on;
                for mut part in cached.parts {
                    let groups = std::mem::take(&mut part.affected);
                    split.add_part(part, groups, placed, is_unaffected);
                }
            }
            None => {
                for name in part_ids(asset) {
                    let Some(part) = load_part(host, state, asset, name)? else { return Ok(None) };
                    let groups = part.groups(asset.id, asset.scheme);
                    split.add_part(PartSplit::default(), groups, placed, is_unaffected);
                    if split.affected_count() > AFFECTED_MAX {
                        return Ok(None);
                    }
                }
            }
        }

        if split.unaffected_on.is_empty() {
            return Ok(None);
        }
        // An asset without work is not inspected again soon.
        if split.affected_count() > 0 || !newer.is_empty() {
            context.splits.insert(asset.id, basis, &split);
        }
        Ok(Some(split))
    }

    /// Sorts further groups into a part, and appends it.
    fn add_part(
        &mut self,
        mut part: PartSplit,
        groups: impl IntoIterator<Item = ChunkGroup>,
        placed: &Layout,
        is_unaffected: impl Fn(&ChunkGroup) -> bool,
    ) {
        for group in groups {
            if is_unaffected(&group) {
                self.add_unaffected(&mut part, &group, placed);
            } else {
                part.affected.push(group);
            }
        }
        self.parts.push(part);
    }

    /// Returns what the nodes report of the affected groups, if their tallies show that they hold all unaffected ones.
    pub(super) async fn confirm(
        &self,
        host: &impl NodeHost,
        context: &PassContext,
        subject: &AssetPlacement<'_>,
        to: usize,
    ) -> Option<ChunkReport> {
        let asset = subject.asset.id;
        let queries = self.unaffected_on.keys().map(|&node| {
            host.query_tally(ChunkQuery {
                node,
                asset,
                log_index: context.log_index,
                verify_data: false,
            })
        });
        let tallies: Vec<_> =
            join_all(Vec::from_iter(queries)).await.into_iter().collect::<Option<_>>()?;

        let mut replicas = Vec::new();
        for group in self.parts.iter().flat_map(|part| &part.affected) {
            let misplaced = subject.misplaced.of_group(group);
            replicas.extend(subject.of_group(group, &misplaced, to).replicas_to_query());
        }
        let report = context.query_chunks(host, asset, replicas, false).await;

        let is_confirmed =
            self.unaffected_on.iter().zip(tallies).all(|((node, unaffected), stored)| {
                let mut expected = report.tally_of(*node);
                expected.join(unaffected.tally);
                stored.holds_exactly(expected)
            });
        is_confirmed.then_some(report)
    }

    fn add_unaffected(&mut self, part: &mut PartSplit, group: &ChunkGroup, placed: &Layout) {
        for (location, node) in nodes_of(group, placed).enumerate() {
            let member = &group.members[group.member_at(location)];
            let unaffected = self.unaffected_on.entry(node).or_default();
            unaffected.tally.add(&member.hash);
            unaffected.bytes += u64::from(member.bytes);
        }

        let losses = group.width.min(placed.width()).saturating_sub(group.data_count);
        part.survivable_losses =
            Some(part.survivable_losses.map_or(losses, |worst| worst.min(losses)));
        part.unaffected_data_chunks += group.data_count as u64;
    }
}

/// `newer` are the layouts that are compared with the one that places the asset.
fn basis_of(subject: &AssetPlacement<'_>, newer: &[&Layout]) -> SplitBasis {
    let asset = subject.asset;
    let mut parts = Hasher::default();
    for part in asset.tracks.iter().flat_map(|track| &track.parts) {
        parts.update(&part.hash.0);
    }

    SplitBasis {
        parts: parts.finish(),
        scheme: asset.scheme,
        epochs: newer.iter().map(|layout| layout.epoch).chain([asset.placement_epoch]).collect(),
        misplaced: subject.misplaced.chunks().collect(),
    }
}

fn nodes_of<'a>(group: &ChunkGroup, layout: &'a Layout) -> impl Iterator<Item = NodeId> + use<'a> {
    layout.slot_nodes(&group.key).take(group.width)
}
