//! Computes the slot table that the leader proposes. Clients never run this: a committed table is
//! data.
//!
//! Invariants:
//! - Deterministic: the same previous layout and nodes give the same table, on every machine and in
//!   any order of the nodes.
//! - Within every prefix of the lists each node holds its share of the slots by weight, rounded up
//!   or down, but never more than there are slots.
//! - A prefix of n nodes has at most ceil(n / zones) nodes of one zone, unless the nodes of a zone
//!   hold too many slots for that; if weights differ much, a few more slots are crowded.
//! - Changes are minimal: a node that stays in a slot keeps its index unless the balance of a
//!   prefix needs another, and a new node gets only places that others give up for it.
//!
//! # The algorithm
//!
//! Consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam, 2018) for one index
//! after the other, starting from the previous table; minimum-cost flows then place what remains:
//!
//! 1. *Quotas* ([`quota`]): how many slots each node gets within each prefix, and so at each index.
//!    A node that held a slot more keeps it where rounding allows.
//! 2. *Previous table*, without the places of nodes that are gone.
//! 3. *From the front*, index by index: nodes below their quota get places of those above it, by
//!    their preference on the [`ring`], where that does not crowd a zone ([`table`]); the rest
//!    moves at the least cost ([`exchange`]).
//! 4. *From the back*, if step 3 left something: which nodes each slot has, by the quotas of the
//!    whole lists; then which of them is last, last but one, and so on.
//!
//! Step 3 moves least, above all in short prefixes, but an early choice can make a later one
//! impossible: two nodes that every slot needs in the end may both be missing with one place left.
//! Step 4 cannot fail like that: if a set of nodes holds its share of the places, there are never
//! more slots wholly within the set than last places it has to fill.
//!
//! Balance comes before zones: a zone that is too small for its part of the replicas gets no more
//! than its weight, because its disks would fill up while others are empty. Time grows with nodes
//! times slots: milliseconds for up to a dozen nodes.

mod exchange;
mod quota;
mod ring;
mod table;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use crate::{
    id::{Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode},
    limit::{SLOT_NODES_MAX, SLOTS},
};
use quota::EligibleNode;
use table::{SlotTable, unassigned};

pub use ring::virtual_nodes;

/// Computes the layout for these nodes that differs least from the previous one. Nodes that are
/// draining, out or of weight 0 get no slots, unless there are no others.
#[must_use]
pub fn compute_layout(epoch: Epoch, previous: Option<&Layout>, nodes: Vec<LayoutNode>) -> Layout {
    compute_layout_with_full_nodes(epoch, previous, nodes, &FullNodes::default())
}

/// Nodes whose disks have no space for what the previous layout places there.
#[derive(Clone, Debug, Default)]
pub struct FullNodes {
    pub nodes: BTreeSet<NodeId>,
    /// Every layout by which an asset is placed.
    pub layouts_in_use: Vec<Layout>,
}

impl FullNodes {
    /// Whether the replica of this place may be missing on a full node, because a layout in use
    /// does not have the node there.
    fn can_release(&self, slot: usize, index: usize, node: NodeId) -> bool {
        let has_place = |layout: &Layout| {
            let at = layout.slots().get(slot).and_then(|list| list.get(index));
            at.is_some_and(|at| layout.nodes[usize::from(*at)].id == node)
        };
        self.nodes.contains(&node) && !self.layouts_in_use.iter().all(has_place)
    }
}

/// Computes a layout, taking `full` nodes into account. A full node that is to hold fewer slots first gives up those whose replicas
/// may be missing. Then these replicas need not be written there any more.
#[must_use]
pub fn compute_layout_with_full_nodes(
    epoch: Epoch,
    previous: Option<&Layout>,
    mut nodes: Vec<LayoutNode>,
    full: &FullNodes,
) -> Layout {
    nodes.sort_by_key(|node| node.id);
    nodes.truncate(usize::from(u16::MAX));
    let eligible = eligible_nodes(&nodes);
    let slots = previous.map_or(SLOTS, |layout| layout.slots().len());
    let width = eligible.len().min(SLOT_NODES_MAX);

    let is_unchanged = |layout: &&Layout| {
        layout.nodes == nodes && layout.slots().iter().all(|list| list.len() == width)
    };
    if let Some(previous) = previous.filter(is_unchanged) {
        return Layout { epoch, ..previous.clone() };
    }

    let carried = carry_over(previous, &nodes, &eligible, full, slots, width);
    let preferences = ring::preference_lists(&nodes, &eligible, slots);
    let slots = exchange::balance(SlotTable::new(&eligible, carried), &preferences);

    // The table has positions among the eligible nodes, and a layout among all nodes.
    let position = |node: u16| eligible[usize::from(node)].node_index;
    let slots =
        Vec::from_iter(slots.into_iter().map(|list| list.into_iter().map(position).collect()))
            .into();
    Layout { epoch, nodes, slots }
}

/// The nodes that get slots: those that are in and have a weight, or all if there are none such.
fn eligible_nodes(nodes: &[LayoutNode]) -> Vec<EligibleNode> {
    let is_eligible =
        |node: &LayoutNode| node.desired_state == DesiredState::In && node.weight_milli > 0;
    let is_none_eligible = !nodes.iter().any(is_eligible);
    let eligible = || (0..).zip(nodes).filter(|(_, node)| is_none_eligible || is_eligible(node));

    let mut zones: Vec<_> = eligible().map(|(_, node)| node.zone.as_str()).collect();
    zones.sort_unstable();
    zones.dedup();

    let eligible_node = |(node_index, node): (u16, &LayoutNode)| EligibleNode {
        node_index,
        weight_milli: node.weight_milli.max(1),
        zone: zones.binary_search(&node.zone.as_str()).unwrap_or_default(),
    };
    eligible().map(eligible_node).collect()
}

/// The previous table with positions among the eligible nodes. Places of other nodes and new places
/// are empty.
fn carry_over(
    previous: Option<&Layout>,
    nodes: &[LayoutNode],
    eligible: &[EligibleNode],
    full: &FullNodes,
    slots: usize,
    width: usize,
) -> Vec<Vec<u16>> {
    let empty = unassigned(eligible);
    let Some(previous) = previous else { return vec![vec![empty; width]; slots] };

    let position = |old: &LayoutNode| {
        let by_id = |node: &EligibleNode| nodes[usize::from(node.node_index)].id.cmp(&old.id);
        eligible.binary_search_by(by_id).ok().and_then(|at| u16::try_from(at).ok()).unwrap_or(empty)
    };
    let positions: Vec<u16> = previous.nodes.iter().map(position).collect();

    let mut lists = vec![vec![empty; width]; previous.slots().len()];
    for (slot, list) in previous.slots().iter().enumerate() {
        for (index, &at) in list.iter().enumerate().take(width) {
            let at = usize::from(at);
            if !full.can_release(slot, index, previous.nodes[at].id) {
                lists[slot][index] = positions[at];
            }
        }
    }
    lists
}
