//! The slot table while it is being balanced.

use std::cmp::Reverse;

use super::quota::{self, EligibleNode};
use crate::limit::SLOT_NODES_MAX;

/// The number that stands for no node in an empty place.
pub(crate) fn unassigned(nodes: &[EligibleNode]) -> u16 {
    u16::try_from(nodes.len()).unwrap_or(u16::MAX)
}

/// The lists of all slots, and how far each node is from its quotas.
#[derive(Debug)]
pub(crate) struct SlotTable {
    pub(crate) unassigned: u16,
    /// The zone of each node. Empty places have a zone of their own, which does not count.
    zones: Vec<usize>,
    zone_count: usize,
    /// For each prefix length, how many nodes of one zone are allowed.
    zone_max: Vec<usize>,
    previous: Vec<Vec<u16>>,
    /// For each slot its nodes, as positions among the eligible nodes.
    pub(crate) lists: Vec<Vec<u16>>,
    /// For each index and node, how many slots it holds above its quota; negative below.
    excess: Vec<Vec<i64>>,
}

impl SlotTable {
    pub(crate) fn new(nodes: &[EligibleNode], lists: Vec<Vec<u16>>) -> Self {
        let zone_count = nodes.iter().map(|node| node.zone + 1).max().unwrap_or_default();
        let width = lists.first().map_or(0, Vec::len);
        let zone_max = (1..=width).map(|length| length.div_ceil(zone_count)).collect();
        let zones = nodes.iter().map(|node| node.zone).chain([usize::MAX]).collect();
        let excess = excess(nodes, &lists, width);
        Self {
            unassigned: unassigned(nodes),
            zones,
            zone_count,
            zone_max,
            previous: lists.clone(),
            lists,
            excess,
        }
    }

    /// How many nodes each slot has.
    pub(crate) fn width(&self) -> usize {
        self.excess.len()
    }

    /// How many slots a node holds at an index above its quota; negative below it.
    pub(crate) fn excess(&self, index: usize, node: u16) -> i64 {
        self.excess[index][usize::from(node)]
    }

    fn put(&mut self, slot: usize, index: usize, node: u16) {
        let before = std::mem::replace(&mut self.lists[slot][index], node);
        self.excess[index][usize::from(before)] -= 1;
        self.excess[index][usize::from(node)] += 1;
    }

    /// Gives a place to a node. If it has another place in the slot, the two nodes are swapped.
    pub(crate) fn assign(&mut self, slot: usize, index: usize, node: u16) {
        let holder = self.lists[slot][index];
        if let Some(other) = self.lists[slot].iter().position(|&held| held == node) {
            self.put(slot, other, holder);
        }
        self.put(slot, index, node);
    }

    /// For each prefix, how many nodes it has above the limits of their zones.
    fn crowding(&self, list: &[u16]) -> [i64; SLOT_NODES_MAX] {
        let zone = |node: u16| self.zones[usize::from(node)];
        let mut crowding = [0; SLOT_NODES_MAX];
        if self.zone_count == 1 {
            return crowding;
        }

        for (index, &node) in list.iter().enumerate().filter(|(_, node)| **node != self.unassigned)
        {
            let nth = 1 + list[..index].iter().filter(|&&other| zone(other) == zone(node)).count();
            for (crowding, max) in crowding.iter_mut().zip(&self.zone_max).skip(index) {
                *crowding += i64::from(nth > *max);
            }
        }
        crowding
    }

    /// How many nodes the prefixes of this length have above the limits of their zones, without
    /// those that are unavoidable because a zone holds too many slots.
    pub(crate) fn avoidable_crowding(&self, length: usize) -> i64 {
        let crowding: i64 = self.lists.iter().map(|list| self.crowding(list)[length - 1]).sum();

        let mut held = vec![0; self.zone_count];
        for node in self
            .lists
            .iter()
            .flat_map(|list| &list[..length])
            .filter(|node| **node != self.unassigned)
        {
            held[self.zones[usize::from(*node)]] += 1;
        }
        let room = self.lists.len() * self.zone_max[length - 1];
        let forced: usize = held.into_iter().map(|held: usize| held.saturating_sub(room)).sum();
        crowding - forced.cast_signed() as i64
    }

    /// The crowding of a slot's prefixes, and how many of its places would differ from the previous
    /// table, after giving a place to a node.
    pub(crate) fn after(
        &self,
        slot: usize,
        index: usize,
        node: u16,
    ) -> ([i64; SLOT_NODES_MAX], i64) {
        let mut list = [self.unassigned; SLOT_NODES_MAX];
        let list = &mut list[..self.lists[slot].len()];
        list.copy_from_slice(&self.lists[slot]);
        if let Some(other) = list.iter().position(|&held| held == node) {
            list[other] = list[index];
        }
        list[index] = node;

        let moved = list
            .iter()
            .zip(&self.previous[slot])
            .map(|(now, before)| i64::from(now != before))
            .sum();
        (self.crowding(list), moved)
    }

    /// Moves places from nodes above their quota to nodes below it, by preference, where that does
    /// not crowd a zone.
    pub(crate) fn fill(&mut self, index: usize, preferences: &[Vec<u16>]) {
        for rank in 0..usize::from(self.unassigned) {
            for (slot, preference) in preferences.iter().enumerate() {
                let holder = self.lists[slot][index];
                let node = preference[rank];
                let can_move = self.excess(index, node) < 0 && self.excess(index, holder) > 0;
                if !can_move || self.lists[slot].contains(&node) {
                    continue;
                }

                let crowding = |node| self.after(slot, index, node).0.iter().sum::<i64>();
                if crowding(node) <= crowding(holder) {
                    self.put(slot, index, node);
                }
            }
        }
    }

    /// Fills places that are still empty because the quotas could not be met.
    pub(crate) fn fill_unassigned(&mut self) {
        for slot in 0..self.lists.len() {
            for index in 0..self.width() {
                if self.lists[slot][index] == self.unassigned {
                    let free = (0..self.unassigned).filter(|node| !self.lists[slot].contains(node));
                    let neediest =
                        free.max_by_key(|&node| Reverse((self.excess(index, node), node)));
                    if let Some(node) = neediest {
                        self.put(slot, index, node);
                    }
                }
            }
        }
    }
}

/// For each index, how many slots each node holds above its quota. The quota of empty places is 0.
fn excess(nodes: &[EligibleNode], lists: &[Vec<u16>], width: usize) -> Vec<Vec<i64>> {
    let mut held = vec![vec![0u64; nodes.len() + 1]; width];
    for (index, &node) in lists.iter().flat_map(|list| list.iter().enumerate()) {
        held[index][usize::from(node)] += 1;
    }

    // Quotas are computed for prefixes. That of an index is the difference of two of them.
    let within = |length: usize, at: usize| held[..length].iter().map(|held| held[at]).sum();
    let prefixes = |length| (0..nodes.len()).map(|at| within(length, at)).collect();
    let quotas =
        quota::quotas(nodes, lists.len() as u64, &(1..=width).map(prefixes).collect::<Vec<_>>());
    let quota = |index: usize, at: usize| match index.checked_sub(1) {
        _ if at == nodes.len() => 0,
        Some(shorter) => quotas[index][at] - quotas[shorter][at],
        None => quotas[index][at],
    };

    let excess =
        |index: usize, at: usize| held[index][at].cast_signed() - quota(index, at).cast_signed();
    (0..width).map(|index| (0..=nodes.len()).map(|at| excess(index, at)).collect()).collect()
}
