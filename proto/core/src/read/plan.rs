//! The order in which nodes are asked for a chunk.

use crate::{group::ChunkGroup, id::NodeId, layout::Layout, manifest::MisplacedReplica};

/// What a reader knows about the cluster.
#[derive(Clone, Copy, Debug)]
pub struct ReadContext<'a> {
    /// From the asset's placement epoch to the current one.
    pub layouts: &'a [Layout],
    /// Every node.
    pub nodes: &'a [NodeId],
    /// Nodes that are probably not up. They are asked last.
    pub unavailable: &'a [NodeId],
    /// Misplaced replicas of the asset, or of the part that lists the group.
    pub misplaced: &'a [MisplacedReplica],
}

/// The nodes to ask for a member of a group, best first, each once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadPlan {
    pub nodes: Vec<NodeId>,
    /// How many of them, from the first on, should be up and hold the member.
    pub likely_count: usize,
}

impl ReadPlan {
    /// The nodes assigned by the placement epoch, handoff nodes, those assigned by newer epochs,
    /// then all others.
    #[must_use]
    pub fn new(group: &ChunkGroup, member: usize, known: &ReadContext<'_>) -> Self {
        let hash = group.members[member].hash;

        // Identical members are one chunk, so any of their locations will do.
        let is_identical = |other: &usize| group.members[*other].hash == hash;
        let indexes: Vec<_> = (0..group.members.len())
            .filter(is_identical)
            .flat_map(|member| group.location_indexes(member))
            .collect();
        let assigned = |layout: &Layout| {
            let nodes = layout.nodes_for(&group.key, group.width);
            indexes.iter().filter_map(|index| nodes.get(*index).copied()).collect::<Vec<_>>()
        };

        let misplaced = known.misplaced.iter().filter(|replica| replica.chunk == hash);
        let mut holders = known.layouts.first().map(assigned).unwrap_or_default();
        holders.extend(misplaced.filter_map(|replica| replica.handoff));
        holders.extend(known.layouts.iter().skip(1).flat_map(assigned));

        // Nodes that are up come before those that may not be, and holders first among each.
        let mut nodes = Vec::new();
        let mut push = |ids: &[NodeId], is_up: bool| {
            for id in ids {
                if known.unavailable.contains(id) != is_up && !nodes.contains(id) {
                    nodes.push(*id);
                }
            }
            nodes.len()
        };
        let likely_count = push(&holders, true);

        push(known.nodes, true);
        push(&holders, false);
        push(known.nodes, false);
        Self { nodes, likely_count }
    }
}
