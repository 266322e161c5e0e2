//! Balances the slot table at the least cost, by a minimum-cost flow.
//!
//! The vertices of the graph are the nodes. An edge from `a` to `b` is a slot in which `b` may get
//! the place of `a`; its cost is the added crowding and the added moves. One more vertex has edges
//! to nodes above their quota and from nodes below it, with a cost so low that they always pay off.
//! A cycle of negative cost improves the table; without one the table is optimal for this step
//! (Klein, 1967).

use std::{cmp::Reverse, collections::BinaryHeap};

use super::table::SlotTable;

/// Cost of one node above the limit of its zone, where moving a place costs 1: in the prefix that
/// is being decided, and in a shorter one, where a later step can still separate them.
const CROWDING_COST: i64 = 1 << 12;
const SHORTER_CROWDING_COST: i64 = 1 << 6;
/// Cost of a place above the quota: more than any crowding along a cycle.
const QUOTA_COST: i64 = 1 << 32;
/// Most cycles of one step. It bounds the time if each improves little.
const CYCLES_MAX: usize = 20_000;

/// What is being decided.
#[derive(Clone, Copy, Debug)]
enum BalanceStep {
    /// The node at this index, after all before it: one that is not in the list, or that is behind.
    Next(usize),
    /// Which nodes a slot has: one that is not in the list replaces one that is.
    Members,
    /// Which of the nodes up to this index is last: it is swapped with one before it.
    Last(usize),
}

/// Slots by cost, cheapest first, with the version of the slot. Outdated entries are dropped when
/// they come up.
type CandidateMoves = BinaryHeap<Reverse<(i64, usize, u32)>>;

struct MinCostFlow<'a> {
    table: &'a mut SlotTable,
    step: BalanceStep,
    /// How often each slot has changed.
    versions: Vec<u32>,
    /// For each holder and candidate.
    offers: Vec<Vec<CandidateMoves>>,
    /// The cheapest offer of each edge, or the cost of an edge of the quota vertex.
    best: Vec<Vec<Option<(i64, usize)>>>,
}

/// Balances the table and returns its slots: every prefix has its quotas, as far as possible.
pub(crate) fn balance(mut table: SlotTable, preferences: &[Vec<u16>]) -> Vec<Vec<u16>> {
    if table.width() == 0 {
        return table.lists;
    }

    // From the front: step 3 of the algorithm.
    for index in 0..table.width() {
        table.fill(index, preferences);
        solve(&mut table, BalanceStep::Next(index));
    }

    // From the back: step 4.
    solve(&mut table, BalanceStep::Members);
    for index in (1..table.width()).rev() {
        solve(&mut table, BalanceStep::Last(index));
    }

    table.fill_unassigned();
    table.lists
}

/// Applies cycles until none improves the table.
fn solve(table: &mut SlotTable, step: BalanceStep) {
    let holders = usize::from(table.unassigned) + 1;
    let slots = table.lists.len();
    let vertices = holders + 1;
    let offers = vec![vec![CandidateMoves::new(); holders]; holders];
    let best = vec![vec![None; vertices]; vertices];
    let mut flow = MinCostFlow { table, step, versions: vec![0; slots], offers, best };
    if flow.is_optimal() {
        return;
    }

    for slot in 0..slots {
        flow.add_edges(slot);
    }
    for holder in 0..holders {
        flow.refresh(holder);
    }

    for _ in 0..CYCLES_MAX {
        let Some(cycle) = flow.negative_cycle() else { return };
        flow.apply_cycle(&cycle);
    }
}

impl MinCostFlow<'_> {
    /// The vertex that stands for the quotas.
    fn quota_vertex(&self) -> usize {
        self.best.len() - 1
    }

    /// Length of the prefix that is being decided.
    fn decided(&self) -> usize {
        match self.step {
            BalanceStep::Next(index) => index + 1,
            BalanceStep::Members => self.table.width(),
            BalanceStep::Last(index) => index,
        }
    }

    fn excess(&self, node: usize) -> i64 {
        match self.step {
            BalanceStep::Members => {
                (0..self.table.width()).map(|index| self.table.excess(index, number(node))).sum()
            }
            BalanceStep::Next(index) | BalanceStep::Last(index) => {
                self.table.excess(index, number(node))
            }
        }
    }

    /// Whether all nodes have their quotas, without avoidable crowding of zones.
    fn is_optimal(&self) -> bool {
        let even = (0..self.quota_vertex()).all(|node| self.excess(node) == 0);
        even && self.table.avoidable_crowding(self.decided()) == 0
    }

    /// The cost of a slot with this node at a place.
    fn cost(&self, slot: usize, place: usize, node: u16) -> i64 {
        let (crowding, moved) = self.table.after(slot, place, node);
        let shorter = &crowding[..self.decided() - 1];
        let decided = crowding[self.decided() - 1];
        CROWDING_COST * decided + SHORTER_CROWDING_COST * shorter.iter().sum::<i64>() + moved
    }

    /// Offers the places of a slot to all candidates.
    fn add_edges(&mut self, slot: usize) {
        let list = &self.table.lists[slot];
        let places = match self.step {
            BalanceStep::Members => 0..list.len(),
            BalanceStep::Next(index) | BalanceStep::Last(index) => index..index + 1,
        };
        for place in places {
            let holder = self.table.lists[slot][place];
            let now = self.cost(slot, place, holder);
            for candidate in 0..self.table.unassigned {
                if !self.can_take(slot, candidate) {
                    continue;
                }
                let cost = self.cost(slot, place, candidate) - now;
                let offer = Reverse((cost, slot, self.versions[slot]));
                self.offers[usize::from(holder)][usize::from(candidate)].push(offer);
            }
        }
    }

    fn can_take(&self, slot: usize, candidate: u16) -> bool {
        match self.step {
            BalanceStep::Next(index) => !self.table.lists[slot][..=index].contains(&candidate),
            BalanceStep::Members => !self.table.lists[slot].contains(&candidate),
            BalanceStep::Last(index) => self.table.lists[slot][..index].contains(&candidate),
        }
    }

    /// Updates the cheapest offers of a holder, and its edges to the quota vertex.
    fn refresh(&mut self, holder: usize) {
        for candidate in 0..usize::from(self.table.unassigned) {
            let offers = &mut self.offers[holder][candidate];
            while offers
                .peek()
                .is_some_and(|Reverse((_, slot, version))| self.versions[*slot] != *version)
            {
                offers.pop();
            }
            self.best[holder][candidate] =
                offers.peek().map(|Reverse((cost, slot, _))| (*cost, *slot));
        }

        let quota = self.quota_vertex();
        let excess = self.excess(holder);
        self.best[quota][holder] = (excess > 0).then_some((-QUOTA_COST, 0));
        self.best[holder][quota] = (excess < 0).then_some((-QUOTA_COST, 0));
    }

    /// Finds a cycle of negative cost, as pairs of holder and candidate, by the Bellman-Ford
    /// algorithm from all vertices at once.
    fn negative_cycle(&self) -> Option<Vec<(usize, usize)>> {
        let vertices = self.best.len();
        let mut distance = vec![0i64; vertices];
        let mut before = vec![None; vertices];
        let mut last = None;
        for _ in 0..vertices {
            last = None;
            for (from, edges) in self.best.iter().enumerate() {
                for (to, edge) in edges.iter().enumerate() {
                    let Some((cost, _)) = edge else { continue };
                    if distance[from] + cost < distance[to] {
                        distance[to] = distance[from] + cost;
                        before[to] = Some(from);
                        last = Some(to);
                    }
                }
            }
            // A round that improves nothing shows that there is no negative cycle.
            last?;
        }

        // A vertex whose distance still fell in the last round is on a cycle or behind one.
        let mut on_cycle = last?;
        for _ in 0..vertices {
            on_cycle = before[on_cycle]?;
        }

        let mut cycle = Vec::new();
        let mut at = on_cycle;
        loop {
            let from = before[at]?;
            cycle.push((from, at));
            at = from;
            if at == on_cycle {
                return Some(cycle);
            }
        }
    }

    /// Gives every place on the cycle to its candidate.
    fn apply_cycle(&mut self, cycle: &[(usize, usize)]) {
        let mut changed = Vec::new();
        for &(holder, candidate) in cycle {
            // An edge of the quota vertex stands for no slot.
            if holder == self.quota_vertex() || candidate == self.quota_vertex() {
                continue;
            }
            let Some((_, slot)) = self.best[holder][candidate] else { continue };

            // Another edge of the cycle may have changed the slot.
            let place = self.table.lists[slot].iter().position(|&held| usize::from(held) == holder);
            if let Some(place) = place
                && self.can_take(slot, number(candidate))
            {
                self.table.assign(slot, place, number(candidate));
                self.versions[slot] += 1;
                changed.push(slot);
            }
        }

        for slot in changed {
            self.add_edges(slot);
        }
        for vertex in 0..self.quota_vertex() {
            self.refresh(vertex);
        }
    }
}

/// A vertex as the number by which the table knows the node.
fn number(node: usize) -> u16 {
    u16::try_from(node).unwrap_or(u16::MAX)
}
