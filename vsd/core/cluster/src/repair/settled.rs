//! Checks most chunks of an asset with one tally from each node, instead of asking for each.
//!
//! A group is *settled* if it has the same nodes in all layouts that matter, all of them are up, and none of its replicas is
//! misplaced. Nodes are asked only for the other groups. If the tally of a node is that of its settled replicas plus those
//! that it has just reported, it holds them all. On any difference, which garbage causes too, the caller asks for each chunk.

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

/// Bounds the memory. With more unsettled groups, copying them takes far longer than any query.
const UNSETTLED_MAX: usize = 4_096;

/// The groups of an asset: the sums of the settled ones, and the others themselves.
#[derive(Debug, Default)]
pub(super) struct GroupSplit {
    /// In the order of [`part_ids`].
    pub(super) parts: Vec<PartSplit>,
    pub(super) settled_on: BTreeMap<NodeId, SettledReplicas>,
}

#[derive(Debug, Default)]
pub(super) struct PartSplit {
    pub(super) unsettled: Vec<ChunkGroup>,
    pub(super) settled_data_chunks: u64,
    /// How many losses of nodes the worst settled group survives.
    pub(super) survivable_losses: Option<usize>,
}

/// The settled replicas of one node.
#[derive(Debug, Default)]
pub(super) struct SettledReplicas {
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
        let mut unsettled = 0;
        for name in part_ids(asset) {
            let Some(part) = load_part(host, state, asset, name)? else { return Ok(None) };
            let mut of_part = PartSplit::default();
            for group in part.groups(asset.id, asset.scheme) {
                let is_settled = newer
                    .iter()
                    .all(|layout| nodes_of(&group, layout).eq(nodes_of(&group, placed)))
                    && nodes_of(&group, placed).all(|node| context.node_state(node).is_up())
                    && !subject.misplaced.concern(&group);
                if is_settled {
                    split.add_settled(&mut of_part, &group, placed);
                } else {
                    of_part.unsettled.push(group);
                }
            }

            unsettled += of_part.unsettled.len();
            if unsettled > UNSETTLED_MAX {
                return Ok(None);
            }
            split.parts.push(of_part);
        }
        Ok(Some(split).filter(|split| !split.settled_on.is_empty()))
    }

    /// Returns what the nodes report of the unsettled groups, if their tallies show that they hold all settled ones.
    pub(super) async fn confirm(
        &self,
        host: &impl NodeHost,
        context: &PassContext,
        subject: &AssetPlacement<'_>,
        to: usize,
    ) -> Option<ChunkReport> {
        let asset = subject.asset.id;
        let queries = self.settled_on.keys().map(|&node| {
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
        for group in self.parts.iter().flat_map(|part| &part.unsettled) {
            let misplaced = subject.misplaced.of_group(group);
            replicas.extend(subject.of_group(group, &misplaced, to).replicas_to_query());
        }
        let report = context.query_chunks(host, asset, replicas, false).await;

        let is_confirmed = self.settled_on.iter().zip(tallies).all(|((node, settled), stored)| {
            let mut expected = report.tally_of(*node);
            expected.join(settled.tally);
            stored.holds_exactly(expected)
        });
        is_confirmed.then_some(report)
    }

    fn add_settled(&mut self, part: &mut PartSplit, group: &ChunkGroup, placed: &Layout) {
        for (location, node) in nodes_of(group, placed).enumerate() {
            let member = &group.members[group.member_at(location)];
            let settled = self.settled_on.entry(node).or_default();
            settled.tally.add(&member.hash);
            settled.bytes += u64::from(member.bytes);
        }

        let losses = group.width.min(placed.width()).saturating_sub(group.data_count);
        part.survivable_losses =
            Some(part.survivable_losses.map_or(losses, |worst| worst.min(losses)));
        part.settled_data_chunks += group.data_count as u64;
    }
}

fn nodes_of<'a>(group: &ChunkGroup, layout: &'a Layout) -> impl Iterator<Item = NodeId> + use<'a> {
    layout.slot_nodes(&group.key).take(group.width)
}
