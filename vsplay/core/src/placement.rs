//! Which nodes to fetch a chunk from.

use vs_core::{
    group::ChunkGroup,
    id::{AssetId, NodeId, Version},
    layout::{Layout, Scheme},
    manifest::{ChunkRef, Part},
    read::{GroupRead, ReadContext, ReadPlan},
};

/// What decides where an asset's chunks are.
#[derive(Clone, Debug)]
pub struct Placement {
    pub asset: AssetId,
    /// Version of the asset. Manifest parts of another version may not list its stripes.
    pub version: Version,
    pub scheme: Scheme,
    /// From the asset's placement epoch to the current one.
    pub layouts: Vec<Layout>,
    pub nodes: Vec<NodeId>,
    /// Nodes that the cluster does not consider up.
    pub unavailable: Vec<NodeId>,
}

impl Placement {
    /// The zone of a node in the latest layout that has it; empty if none has.
    pub(crate) fn zone(&self, id: NodeId) -> &str {
        self.layouts
            .iter()
            .rev()
            .flat_map(|layout| &layout.nodes)
            .find(|node| node.id == id)
            .map_or("", |node| &node.zone)
    }

    /// The group of a chunk and its member number there. `nth` is its position among the chunks of
    /// the part.
    #[must_use]
    pub fn group(&self, part: &Part, nth: usize, chunk: &ChunkRef) -> (ChunkGroup, usize) {
        let data_count = self.scheme.data_count();
        match part.scheme_within(self.scheme) {
            Scheme::Replicate(copies) => (ChunkGroup::replicated(*chunk, copies), 0),
            Scheme::Erasure { .. } => {
                match part.stripe_at(self.asset, self.scheme, nth / data_count) {
                    Some(group) => (group, nth % data_count),
                    None => (ChunkGroup::replicated(*chunk, 1), 0),
                }
            }
        }
    }

    /// The nodes to ask for a member of a group, in order.
    #[must_use]
    pub fn read_plan(&self, group: &ChunkGroup, member: usize, part: &Part) -> ReadPlan {
        let Self { layouts, nodes, unavailable, .. } = self;
        ReadPlan::new(
            group,
            member,
            &ReadContext { layouts, nodes, unavailable, misplaced: &part.misplaced },
        )
    }

    /// A read of the group that tries unavailable and `excluded` nodes last.
    #[must_use]
    pub fn start_group_read(
        &self,
        group: &ChunkGroup,
        part: &Part,
        excluded: &[NodeId],
    ) -> GroupRead {
        let unavailable = [self.unavailable.as_slice(), excluded].concat();
        let Self { layouts, nodes, .. } = self;
        GroupRead::new(
            group,
            &[],
            &ReadContext { layouts, nodes, unavailable: &unavailable, misplaced: &part.misplaced },
        )
    }
}
