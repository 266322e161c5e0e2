//! Plans the repair of one group, which is a replicated chunk or a stripe: compares the desired
//! replicas with what nodes report.
//!
//! Invariants:
//! - Members are written only to locations that a layout computes, those of the target layout. A
//!   silent location is waited for until a newer layout replaces it. An asset that cannot move to
//!   that newer layout yet, because the layout has too few nodes or the asset is being written,
//!   gets members in its locations while something is waited for.
//! - A readable group is never reported missing, and a group with a missing replica is never
//!   reported healthy.

use std::collections::BTreeMap;

use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::NodeId,
    layout::{DesiredState, Layout, Scheme},
    manifest::{ChunkRef, MisplacedReplica},
    state::{NodeState, ReplicaState},
    survival::survivable_losses,
};

/// The redundancy of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GroupHealth {
    /// Too few members are reachable to read it.
    Missing,
    Degraded,
    Healthy,
}

/// Whether any nodes that are up can restore a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recoverability {
    Yes,
    /// A node has not answered, and may have what is missing.
    Unknown,
    Lost,
}

/// The redundancy of a group, and what it needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RepairPlan {
    pub health: GroupHealth,
    /// How many more members may be lost before the group is unreadable.
    pub losses_tolerated: usize,
    /// Nodes, and the members to write to them.
    pub writes: Vec<(NodeId, usize)>,
    /// Locations whose node is silent or has not answered.
    pub waiting_for: Vec<NodeId>,
}

impl RepairPlan {
    /// Whether every location of the target layout has its member.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.writes.is_empty() && self.waiting_for.is_empty()
    }
}

/// How many members of a scheme a layout has nodes for, counting only nodes that stay.
fn usable_width(scheme: Scheme, layout: &Layout, stays: impl Fn(NodeId) -> bool) -> usize {
    let mut counted: Vec<u16> = Vec::new();
    for &at in layout.slots().iter().flatten() {
        // The first slots list enough nodes, unless some leave.
        if counted.len() >= scheme.width() {
            break;
        }
        if !counted.contains(&at) && stays(layout.nodes[usize::from(at)].id) {
            counted.push(at);
        }
    }
    counted.len()
}

/// The layout that an asset should use: the newest one with nodes for as many members as its
/// current one. Nodes that are removed, or that the operator [gives up](is_given_up), do not count
/// in the current one. The target must fit enough members for a read: an asset on too few nodes
/// waits until its scheme changes.
#[must_use]
pub fn target_layout(
    scheme: Scheme,
    layouts: &[Layout],
    state_of: impl Fn(NodeId) -> NodeState,
) -> Option<&Layout> {
    newest_with_room(scheme, layouts, state_of, |node| is_given_up(scheme, layouts, node))
}

/// Like [`target_layout`], for stripes that become replicas when the cluster shrinks. They keep
/// their members on a leaving node until then, so that they never have less parity.
#[must_use]
pub fn target_layout_until_converted(
    scheme: Scheme,
    layouts: &[Layout],
    state_of: impl Fn(NodeId) -> NodeState,
) -> Option<&Layout> {
    newest_with_room(scheme, layouts, state_of, |_| false)
}

fn newest_with_room(
    scheme: Scheme,
    layouts: &[Layout],
    state_of: impl Fn(NodeId) -> NodeState,
    is_given_up: impl Fn(NodeId) -> bool,
) -> Option<&Layout> {
    let since = layouts.first()?;
    let needed =
        usable_width(scheme, since, |id| state_of(id) != NodeState::Out && !is_given_up(id))
            .max(scheme.data_count());

    let has_room = |layout: &&Layout| {
        usable_width(scheme, layout, |id| state_of(id) != NodeState::Out) >= needed
    };
    layouts.iter().rev().find(has_room).or(Some(since))
}

/// Whether the operator has accepted that a node's members are not replaced: the node is being
/// removed, or its drain began with too few other nodes for all replicas. If nodes go missing later,
/// a draining node keeps the data that fits nowhere else.
fn is_given_up(scheme: Scheme, layouts: &[Layout], node: NodeId) -> bool {
    let state_in = |layout: &Layout| {
        layout.nodes.iter().find(|listed| listed.id == node).map(|listed| listed.desired_state)
    };

    match layouts.last().and_then(state_in) {
        Some(DesiredState::Out) => true,
        Some(DesiredState::Draining) if !scheme.is_erasure_coded() => {
            let draining = layouts
                .iter()
                .rev()
                .take_while(|layout| state_in(layout) == Some(DesiredState::Draining));
            draining.last().is_some_and(|first| first.width() < scheme.width())
        }
        _ => false,
    }
}

/// What the intact replicas on nodes that are up amount to.
struct ReachableReplicas {
    is_readable: bool,
    /// There is a replica for every location.
    is_whole: bool,
    /// Locations that have their member.
    copies: usize,
}

impl ReachableReplicas {
    fn health(&self) -> GroupHealth {
        if !self.is_readable {
            GroupHealth::Missing
        } else if self.is_whole {
            GroupHealth::Healthy
        } else {
            GroupHealth::Degraded
        }
    }
}

/// A group with its current and target layouts.
#[derive(Clone, Copy, Debug)]
pub struct GroupPlacement<'a> {
    pub group: &'a ChunkGroup,
    pub placed_layout: &'a Layout,
    pub target: &'a Layout,
    /// The newest layout, if it is not the target.
    pub fallback_layout: Option<&'a Layout>,
    /// Recorded handoffs and missing replicas of the group.
    pub misplaced: &'a [MisplacedReplica],
}

impl GroupPlacement<'_> {
    /// All replicas that may exist: to be queried before [`plan_repair`](Self::plan_repair).
    #[must_use]
    pub fn replicas_to_query(&self) -> Vec<(NodeId, ChunkHash)> {
        let layouts = [self.placed_layout, self.target].into_iter().chain(self.fallback_layout);
        let placed = layouts.flat_map(|layout| self.group.replica_locations(layout));
        let handoffs = self.handoffs();
        let mut queries: Vec<_> =
            placed.map(|(node, chunk)| (node, chunk.hash)).chain(handoffs).collect();
        queries.sort_unstable();
        queries.dedup();
        queries
    }

    fn handoffs(&self) -> impl Iterator<Item = (NodeId, ChunkHash)> + '_ {
        self.misplaced.iter().filter_map(|misplaced| Some((misplaced.handoff?, misplaced.chunk)))
    }

    /// The health of the group and the writes that it needs, given the state of each node and what
    /// it reports of each chunk.
    pub fn plan_repair(
        &self,
        state_of: impl Fn(NodeId) -> NodeState,
        held: impl Fn(NodeId, &ChunkHash) -> ReplicaState,
    ) -> RepairPlan {
        let good = |node: NodeId, chunk: &ChunkHash| {
            state_of(node).is_up() && held(node, chunk) == ReplicaState::Stored
        };
        let reach = self.reachable_replicas(&good);
        let mut plan = RepairPlan {
            health: reach.health(),
            losses_tolerated: reach.copies.saturating_sub(self.group.data_count),
            writes: Vec::new(),
            waiting_for: Vec::new(),
        };

        for (place, (node, chunk)) in self.group.replica_locations(self.target).enumerate() {
            match held(node, &chunk.hash) {
                _ if !state_of(node).is_up() => plan.waiting_for.push(node),
                ReplicaState::Stored => {}
                ReplicaState::Missing | ReplicaState::Damaged => {
                    plan.writes.push((node, self.group.member_at(place)));
                }
                ReplicaState::Unknown => plan.waiting_for.push(node),
            }
        }

        // While a location is waited for and replicas are missing, the newest layout's locations
        // get members too.
        if let Some(fallback) = self.fallback_layout
            && !plan.waiting_for.is_empty()
            && !reach.is_whole
        {
            let is_missing = |node, chunk: &ChunkHash| {
                state_of(node).is_up()
                    && matches!(held(node, chunk), ReplicaState::Missing | ReplicaState::Damaged)
            };
            for (place, (node, chunk)) in self.group.replica_locations(fallback).enumerate() {
                let write = (node, self.group.member_at(place));
                if is_missing(node, &chunk.hash) && !plan.writes.contains(&write) {
                    plan.writes.push(write);
                }
            }
        }
        plan
    }

    /// How many more nodes the group survives, given what they report of each chunk. It is 0 too
    /// if the group cannot be read now.
    pub fn survivable_losses(&self, held: impl Fn(NodeId, &ChunkHash) -> ReplicaState) -> usize {
        let mut stored = self.replicas_to_query();
        stored.retain(|(node, chunk)| held(*node, chunk) == ReplicaState::Stored);

        let holders_of = |member: &ChunkRef| {
            let replicas = stored.iter().filter(|(_, chunk)| *chunk == member.hash);
            replicas.map(|(node, _)| *node).collect()
        };
        let holders: Vec<_> = self.group.members.iter().map(holders_of).collect();
        survivable_losses(&holders, self.group.data_count).unwrap_or(0)
    }

    /// Whether the nodes that are `up` can restore the group, wherever its members are.
    pub fn recoverability_from(
        &self,
        up: &[NodeId],
        held: impl Fn(NodeId, &ChunkHash) -> ReplicaState,
    ) -> Recoverability {
        let is_stored = |member: &&ChunkRef| {
            up.iter().any(|node| held(*node, &member.hash) == ReplicaState::Stored)
        };
        if self.group.members.iter().filter(is_stored).count() >= self.group.data_count {
            return Recoverability::Yes;
        }

        let is_unknown = |member: &ChunkRef| {
            up.iter().any(|node| held(*node, &member.hash) == ReplicaState::Unknown)
        };
        if self.group.members.iter().any(is_unknown) {
            Recoverability::Unknown
        } else {
            Recoverability::Lost
        }
    }

    /// The reachable replicas. A chunk counts once for each node that has it, because it may be the
    /// member of several locations: all members of a replicated group are the same chunk, and so
    /// are those of a stripe of one chunk.
    fn reachable_replicas(&self, good: &impl Fn(NodeId, &ChunkHash) -> bool) -> ReachableReplicas {
        let reachable: Vec<_> = self
            .replicas_to_query()
            .into_iter()
            .filter(|(node, chunk)| good(*node, chunk))
            .collect();
        let holders =
            |chunk: &ChunkHash| reachable.iter().filter(|(_, other)| other == chunk).count();

        let mut places: BTreeMap<ChunkHash, usize> = BTreeMap::new();
        for (_, chunk) in self.group.replica_locations(self.placed_layout) {
            *places.entry(chunk.hash).or_default() += 1;
        }

        let members = self.group.members.iter().filter(|member| holders(&member.hash) > 0).count();
        ReachableReplicas {
            is_readable: members >= self.group.data_count,
            is_whole: places.iter().all(|(chunk, places)| holders(chunk) >= *places),
            copies: places.iter().map(|(chunk, places)| holders(chunk).min(*places)).sum(),
        }
    }

    /// The replicas to verify before the asset counts as placed by the target layout: those that
    /// are new there, were missing or are on handoff nodes. All of them when there are fewer
    /// locations than before, because the others are deleted.
    #[must_use]
    pub fn replicas_to_verify(&self) -> Vec<(NodeId, ChunkHash)> {
        let since: Vec<_> = self.group.replica_locations(self.placed_layout).collect();
        let differs = |place: usize, node: NodeId, chunk: &ChunkHash| match since.get(place) {
            Some((before, _)) if *before == node => self
                .misplaced
                .iter()
                .any(|misplaced| (misplaced.chunk, misplaced.location) == (*chunk, node)),
            _ => true,
        };

        let placed: Vec<_> = self.group.replica_locations(self.target).collect();
        let is_fewer = placed.len() < since.len();
        let placed = placed.into_iter().enumerate();
        placed
            .filter(|(place, (node, chunk))| is_fewer || differs(*place, *node, &chunk.hash))
            .map(|(_, (node, chunk))| (node, chunk.hash))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;
    use vs_core::{
        hash::Hash,
        id::{AssetId, Epoch},
        layout::LayoutNode,
    };

    use super::*;

    fn layout(epoch: u64, ids: &[u64]) -> Layout {
        let node = |&id: &u64| LayoutNode {
            id: NodeId(id),
            zone: String::new(),
            weight_milli: 1000,
            desired_state: DesiredState::In,
        };
        let list: Vec<u16> = (0..u16::try_from(ids.len().min(5)).expect("few")).collect();
        Layout::new(Epoch(epoch), ids.iter().map(node).collect(), vec![list]).expect("valid")
    }

    fn stripe() -> ChunkGroup {
        let members = (0..5u8).map(|n| ChunkRef { hash: Hash::of(&[n]), bytes: 9 }).collect();
        ChunkGroup::stripe(AssetId(1), "v0", 0, members, 3)
    }

    #[test]
    fn target_is_the_newest_layout_with_enough_nodes() {
        let layouts =
            [layout(1, &[1, 2, 3, 4, 5]), layout(2, &[1, 2, 3, 4, 6]), layout(3, &[1, 2, 3, 4])];
        let up = |_| NodeState::Up;
        let chosen = |scheme| target_layout(scheme, &layouts, up).map(|layout| layout.epoch);
        assert_eq!(chosen(Scheme::Erasure { data: 3, parity: 2 }), Some(Epoch(2)));
        assert_eq!(chosen(Scheme::Replicate(3)), Some(Epoch(3)));

        // removed by an operator: there will be no more nodes
        let gone = |node| if node == NodeId(5) { NodeState::Out } else { NodeState::Up };
        assert_eq!(
            target_layout(Scheme::Erasure { data: 3, parity: 2 }, &layouts, gone).map(|l| l.epoch),
            Some(Epoch(3))
        );

        let few = [layout(1, &[1, 2, 3]), layout(2, &[1, 2])];
        let gone = |node| if node == NodeId(3) { NodeState::Out } else { NodeState::Up };
        assert_eq!(
            target_layout(Scheme::ERASURE_CODED, &few, gone).map(|l| l.epoch),
            Some(Epoch(1)),
            "two members give nothing"
        );
        assert_eq!(
            target_layout(Scheme::Replicate(3), &few, gone).map(|l| l.epoch),
            Some(Epoch(2))
        );
    }

    #[test]
    fn shrinking_placement_verifies_every_remaining_replica() {
        let group = ChunkGroup::replicated(ChunkRef { hash: Hash::of(b"a"), bytes: 1 }, 3);
        let to_verify = |since: &[u64], target: &[u64]| {
            let since = layout(1, since);
            let target = layout(2, target);
            let placement = GroupPlacement {
                group: &group,
                placed_layout: &since,
                target: &target,
                fallback_layout: None,
                misplaced: &[],
            };
            placement
                .replicas_to_verify()
                .into_iter()
                .map(|(node, _)| node.0)
                .collect::<BTreeSet<_>>()
        };

        assert_eq!(
            to_verify(&[1, 2, 3], &[1, 2, 4]),
            [4].into(),
            "the third copy is on another node"
        );
        assert_eq!(to_verify(&[1, 2], &[1]), [1].into(), "the only copy there will be");
        assert_eq!(to_verify(&[1, 2, 3], &[1, 2]), [1, 2].into());
        assert_eq!(to_verify(&[1], &[1, 2]), [2].into());
    }

    /// A layout whose first node has this desired state.
    fn layout_with(epoch: u64, ids: &[u64], desired: DesiredState) -> Layout {
        let mut nodes = layout(epoch, ids).nodes;
        nodes[0].desired_state = desired;
        vs_core::placement::compute_layout(Epoch(epoch), None, nodes)
    }

    #[test]
    fn a_draining_node_keeps_its_replicas_if_another_node_goes_missing() {
        let layouts = [
            layout_with(1, &[1, 2, 3, 4], DesiredState::In),
            layout_with(2, &[1, 2, 3, 4], DesiredState::Draining),
            layout_with(3, &[1, 2, 3], DesiredState::Draining),
        ];

        let target = target_layout(Scheme::REPLICATED, &layouts, |_| NodeState::Up);
        assert_eq!(target.map(|layout| layout.epoch), Some(Epoch(2)));
    }

    #[test]
    fn stripes_that_await_conversion_stay_on_a_node_that_is_being_removed() {
        let ids = [1, 2, 3, 4, 5];
        let layouts =
            [layout_with(1, &ids, DesiredState::In), layout_with(2, &ids, DesiredState::Out)];

        let target =
            target_layout_until_converted(Scheme::ERASURE_CODED, &layouts, |_| NodeState::Up);
        assert_eq!(target.map(|layout| layout.epoch), Some(Epoch(1)));
    }

    #[test]
    fn draining_node_is_read_but_never_written() {
        let up = |_| NodeState::Up;
        let placed = |scheme, ids: &[u64], desired| {
            let layouts = [layout_with(1, ids, DesiredState::In), layout_with(2, ids, desired)];
            target_layout(scheme, &layouts, up).map(|layout| layout.epoch)
        };

        let old = Some(Epoch(1));
        let new = Some(Epoch(2));
        for (scheme, nodes) in
            [(Scheme::ERASURE_CODED, 6), (Scheme::REPLICATED, 4), (Scheme::Replicate(2), 3)]
        {
            let ids: Vec<u64> = (1..=nodes).collect();
            for desired in [DesiredState::Draining, DesiredState::Out] {
                assert_eq!(
                    placed(scheme, &ids, desired),
                    new,
                    "{scheme} on {nodes}, one {desired:?}"
                );
            }
            assert_eq!(
                placed(scheme, &ids[1..], DesiredState::Draining),
                if scheme.is_erasure_coded() { old } else { new },
                "{scheme} on one fewer"
            );
            assert_eq!(placed(scheme, &ids[1..], DesiredState::Out), new, "its operator named it");
        }

        let since = layout_with(1, &[1, 2, 3, 4, 5, 6], DesiredState::In);
        let target = layout_with(2, &[1, 2, 3, 4, 5, 6], DesiredState::Draining);
        let groups =
            (0..200).map(|stripe| ChunkGroup { key: Hash::of(&[stripe]), ..self::stripe() });
        for group in groups {
            let placement = GroupPlacement {
                group: &group,
                placed_layout: &since,
                target: &target,
                fallback_layout: None,
                misplaced: &[],
            };
            let before: BTreeSet<_> =
                group.replica_locations(&since).map(|(node, chunk)| (node, chunk.hash)).collect();
            let held = |node, chunk: &ChunkHash| {
                if before.contains(&(node, *chunk)) {
                    ReplicaState::Stored
                } else {
                    ReplicaState::Missing
                }
            };

            let plan = placement.plan_repair(up, held);
            assert_eq!((plan.health, plan.waiting_for.len()), (GroupHealth::Healthy, 0));
            assert!(plan.writes.iter().all(|(node, _)| *node != NodeId(1)));
            let leaves = before.iter().any(|(node, _)| *node == NodeId(1));
            assert!(!leaves || !plan.writes.is_empty(), "its member goes elsewhere");
        }
    }

    #[test]
    fn unplaceable_group_survives_until_its_last_copy() {
        let group = ChunkGroup::replicated(stripe().members[0], 3);
        let first = layout(1, &[1, 2, 3]);
        let newest = layout(2, &[4, 5]);
        let mut holders: BTreeSet<_> = [1, 2, 3].into();

        for dead in 1..=3 {
            let state_of =
                |node: NodeId| if node.0 <= dead { NodeState::Down } else { NodeState::Up };
            let held = |node: NodeId, _: &ChunkHash| match state_of(node) {
                NodeState::Up if holders.contains(&node.0) => ReplicaState::Stored,
                NodeState::Up => ReplicaState::Missing,
                _ => ReplicaState::Unknown,
            };
            // it is being written, so it keeps its layout
            let placement = GroupPlacement {
                group: &group,
                placed_layout: &first,
                target: &first,
                fallback_layout: Some(&newest),
                misplaced: &[],
            };

            let plan = placement.plan_repair(state_of, held);
            assert!(
                plan.health != GroupHealth::Missing && !plan.waiting_for.is_empty(),
                "{dead} dead: {plan:?}"
            );
            holders.extend(plan.writes.iter().map(|(node, _)| node.0));
        }

        let placement = GroupPlacement {
            group: &group,
            placed_layout: &first,
            target: &first,
            fallback_layout: None,
            misplaced: &[],
        };
        let held = |node: NodeId, _: &ChunkHash| {
            if node == NodeId(5) { ReplicaState::Stored } else { ReplicaState::Missing }
        };
        assert_eq!(
            placement.recoverability_from(&[4, 5].map(NodeId), held),
            Recoverability::Yes,
            "a copy where nobody would look"
        );
        assert_eq!(placement.recoverability_from(&[NodeId(4)], held), Recoverability::Lost);

        let busy = |node: NodeId, chunk: &ChunkHash| {
            if node == NodeId(5) { ReplicaState::Unknown } else { held(node, chunk) }
        };
        assert_eq!(
            placement.recoverability_from(&[4, 5].map(NodeId), busy),
            Recoverability::Unknown,
            "one that does not say may have it"
        );
    }

    proptest! {
        /// By definition: every planned write is missing on a node that is up, after the writes
        /// every location that is up has its member, and the health is what a reader would find.
        #[test]
        fn repair_plan_matches_what_nodes_report(
            // replicas, a stripe of three, and a stripe of one chunk whose parity is the same chunk
            kind in 0..3,
            held in prop::collection::vec((1u64..9, 0usize..5), 0..30),
            silent in prop::collection::btree_set(1u64..9, 0..4),
            handoff_at: Option<(usize, u64)>,
            has_fallback: bool,
        ) {
            let group = match kind {
                0 => ChunkGroup::replicated(stripe().members[0], 3),
                1 => stripe(),
                _ => ChunkGroup::stripe(AssetId(1), "v0", 0, vec![stripe().members[0]; 3], 1),
            };
            let since = layout(1, &[1, 2, 3, 4, 5]);
            let target = layout(2, &[6, 1, 3, 4, 7]);
            let chunk = |member: usize| group.members[member % group.members.len()].hash;
            let has: BTreeSet<_> = held.iter().map(|(node, member)| (NodeId(*node), chunk(*member))).collect();
            let misplaced: Vec<_> = handoff_at.into_iter().map(|(place, handoff)| {
                let places: Vec<_> = group.replica_locations(&since).collect();
                let (node, chunk) = places[place % places.len()];
                MisplacedReplica { chunk: chunk.hash, location: node, handoff: Some(NodeId(8 + handoff % 2)) }
            }).collect();
            let state_of = |node: NodeId| if silent.contains(&node.0) { NodeState::Down } else { NodeState::Up };
            let reported = |node: NodeId, chunk: &ChunkHash| {
                if has.contains(&(node, *chunk)) { ReplicaState::Stored } else { ReplicaState::Missing }
            };
            let newest = layout(3, &[8, 1, 6, 2, 5]);
            let fallback = has_fallback.then_some(&newest);
            let placement = GroupPlacement {
                group: &group, placed_layout: &since, target: &target, fallback_layout: fallback, misplaced: &misplaced,
            };
            let plan = placement.plan_repair(state_of, reported);

            let mut after = has.clone();
            for (node, member) in &plan.writes {
                prop_assert!(state_of(*node).is_up() && !has.contains(&(*node, group.members[*member].hash)));
                after.insert((*node, group.members[*member].hash));
            }
            let up = |node: NodeId| state_of(node).is_up();
            for (node, chunk) in group.replica_locations(&target) {
                prop_assert!(plan.waiting_for.contains(&node) != (up(node) && after.contains(&(node, chunk.hash))));
            }
                if let Some(fallback) = fallback && !plan.waiting_for.is_empty() && plan.health != GroupHealth::Healthy {
                let all_there = |(node, chunk): (NodeId, &ChunkRef)| !up(node) || after.contains(&(node, chunk.hash));
                prop_assert!(group.replica_locations(fallback).all(all_there));
            }
            let reachable: BTreeSet<_> =
                placement.replicas_to_query().into_iter().filter(|pair| has.contains(pair) && up(pair.0)).collect();
            let distinct = if kind == 1 {
                reachable.iter().map(|(_, chunk)| chunk).collect::<BTreeSet<_>>().len()
            } else {
                reachable.len()
            };
            prop_assert_eq!(plan.health == GroupHealth::Missing, distinct < group.data_count);
            if plan.health == GroupHealth::Healthy {
                prop_assert!(distinct >= group.width);
            } else if plan.health == GroupHealth::Degraded {
                prop_assert_eq!(plan.losses_tolerated, distinct - group.data_count);
            }
            for pair in placement.replicas_to_verify() {
                prop_assert!(group.replica_locations(&target).any(|(node, chunk)| (node, chunk.hash) == pair));
            }
        }
    }
}
