//! Checks most chunks of an asset with one tally from each node, instead of asking for each.
//!
//! A group is *unaffected* if it has the same nodes in all layouts that matter, all of them are up, and none of its replicas
//! is misplaced. Nodes are asked only for the other groups. If the tally of a node is that of its unaffected replicas plus
//! those that it has just reported, it holds them all. On any difference the caller asks for each chunk. Garbage causes one
//! too, and so does a chunk that an asset has twice.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use futures::future::join_all;
use vs_core::{group::ChunkGroup, id::NodeId, layout::Layout};
use vsd_core_engine::storage::ChunkTally;
use vsd_core_state::meta::TableError;

use super::{
    asset_placement::{AssetPlacement, load_part, part_ids},
    cluster_state::{ChunkReport, PassContext},
};
use crate::cluster::io::{ChunkQuery, MetaState, NodeHost};

/// Bounds the memory. With more affected groups, copying them takes far longer than any query.
const AFFECTED_MAX: usize = 4_096;

/// The groups of an asset: the sums of the unaffected ones, and the others themselves.
#[derive(Debug, Default)]
pub(super) struct GroupSplit {
    /// In the order of [`part_ids`].
    pub(super) parts: Vec<PartSplit>,
    pub(super) unaffected_on: BTreeMap<NodeId, UnaffectedReplicas>,
}

#[derive(Debug, Default)]
pub(super) struct PartSplit {
    pub(super) affected: Vec<ChunkGroup>,
    pub(super) unaffected_data_chunks: u64,
    /// How many losses of nodes the worst unaffected group survives.
    pub(super) survivable_losses: Option<usize>,
}

/// The unaffected replicas of one node.
#[derive(Debug, Default)]
pub(super) struct UnaffectedReplicas {
    tally: ChunkTally,
    pub(super) bytes: u64,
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

        let mut split = Self::default();
        let mut affected = 0;
        for name in part_ids(asset) {
            let Some(part) = load_part(host, state, asset, name)? else { return Ok(None) };
            let mut of_part = PartSplit::default();
            for group in part.groups(asset.id, asset.scheme) {
                let is_unaffected = newer
                    .iter()
                    .all(|layout| nodes_of(&group, layout).eq(nodes_of(&group, placed)))
                    && nodes_of(&group, placed).all(|node| context.node_state(node).is_up())
                    && !subject.misplaced.concern(&group);
                if is_unaffected {
                    split.add_unaffected(&mut of_part, &group, placed);
                } else {
                    of_part.affected.push(group);
                }
            }

            affected += of_part.affected.len();
            if affected > AFFECTED_MAX {
                return Ok(None);
            }
            split.parts.push(of_part);
        }
        Ok(Some(split).filter(|split| !split.unaffected_on.is_empty()))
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

fn nodes_of<'a>(group: &ChunkGroup, layout: &'a Layout) -> impl Iterator<Item = NodeId> + use<'a> {
    layout.slot_nodes(&group.key).take(group.width)
}
