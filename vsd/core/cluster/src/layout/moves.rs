//! Estimates what a layout change moves: chunks and bytes into and out of each node, and whether
//! they fit.
//!
//! The estimate compares the two layouts alone, and assumes that every chunk is where the old
//! layout places it. A member stays when the old layout has the same chunk on its new node.

#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    fmt,
};

use vs_core::{
    group::ChunkGroup, hash::ChunkHash, id::NodeId, layout::Layout, manifest::ChunkRef,
    unit::human_bytes,
};

use crate::cluster::view::DiskUsage;

/// A number of chunks, and their bytes together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct ChunkTotals {
    pub chunks: u64,
    pub bytes: u64,
}

impl ChunkTotals {
    fn add(&mut self, bytes: u64) {
        self.chunks += 1;
        self.bytes = self.bytes.saturating_add(bytes);
    }
}

/// What moves to and from one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct NodeTransfer {
    pub incoming: ChunkTotals,
    pub outgoing: ChunkTotals,
}

/// What a layout change moves.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct LayoutDiff {
    pub nodes: BTreeMap<NodeId, NodeTransfer>,
}

impl LayoutDiff {
    /// Adds groups of one asset that moves from the layout `from` to `to`. A node stores a chunk of
    /// several groups once, so a part of a manifest has to be added in one call.
    pub fn add(&mut self, from: &Layout, to: &Layout, groups: &[ChunkGroup]) {
        self.add_converted((from, groups), (to, groups));
    }

    /// Like [`Self::add`], for an asset whose scheme changes too, so that it has other groups in the
    /// new layout.
    pub fn add_converted(
        &mut self,
        (from, old_groups): (&Layout, &[ChunkGroup]),
        (to, new_groups): (&Layout, &[ChunkGroup]),
    ) {
        let locations = new_groups.iter().map(|group| group.width).sum();
        let mut replicas = HashMap::<(NodeId, ChunkHash), Replica>::with_capacity(locations);
        for group in old_groups {
            for (node, chunk) in group.replica_locations(from) {
                replicas.entry((node, chunk.hash)).or_insert(Replica::of(chunk)).is_in_old = true;
            }
        }
        for group in new_groups {
            for (node, chunk) in group.replica_locations(to) {
                replicas.entry((node, chunk.hash)).or_insert(Replica::of(chunk)).is_in_new = true;
            }
        }

        // The order does not matter, since they are only added up.
        for ((node, _), replica) in replicas.into_iter().filter(|(_, replica)| replica.moves()) {
            let transfer = self.nodes.entry(node).or_default();
            let totals =
                if replica.is_in_new { &mut transfer.incoming } else { &mut transfer.outgoing };
            totals.add(replica.bytes.into());
        }
    }

    /// All that moves. A chunk counts for every node that it moves to.
    #[must_use]
    pub fn total(&self) -> ChunkTotals {
        let mut total = ChunkTotals::default();
        for incoming in self.nodes.values().map(|node| node.incoming) {
            total.chunks += incoming.chunks;
            total.bytes = total.bytes.saturating_add(incoming.bytes);
        }
        total
    }

    /// The disk space of each node that the change concerns, before and after it.
    #[must_use]
    pub fn forecast(&self, usage: &BTreeMap<NodeId, DiskUsage>) -> Vec<NodeForecast> {
        let known: BTreeSet<_> = self.nodes.keys().copied().collect();
        let outlook = |node: NodeId| NodeForecast {
            node,
            shift: self.nodes[&node],
            usage: usage.get(&node).copied(),
        };
        known.into_iter().map(outlook).collect()
    }
}

/// A chunk on one node, and which of the two layouts place it there.
#[derive(Clone, Copy, Debug)]
struct Replica {
    bytes: u32,
    is_in_old: bool,
    is_in_new: bool,
}

impl Replica {
    fn of(chunk: &ChunkRef) -> Self {
        Self { bytes: chunk.bytes, is_in_old: false, is_in_new: false }
    }

    fn moves(self) -> bool {
        self.is_in_old != self.is_in_new
    }
}

/// Whether a node has space for what moves to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SpaceCheck {
    /// There is space for everything beside what the node has now.
    Fits,
    /// There is space only after the chunks that move away are deleted. Until then some moves have to wait.
    FitsAfterDeletes,
    /// The size of its disks is not known.
    Unknown,
    /// The node would be fuller than the limit.
    TooFull,
}

/// What a layout change means for the disks of one node. It is displayed as a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeForecast {
    pub node: NodeId,
    pub shift: NodeTransfer,
    pub usage: Option<DiskUsage>,
}

impl NodeForecast {
    /// Whether the incoming chunks fit.
    #[must_use]
    pub fn check_space(&self) -> SpaceCheck {
        let Some(usage) = self.usage else {
            return if self.shift.incoming.bytes == 0 {
                SpaceCheck::Fits
            } else {
                SpaceCheck::Unknown
            };
        };

        let peak_bytes = usage.used_bytes.saturating_add(self.shift.incoming.bytes);
        let fits = |bytes: u64| bytes <= usage.limit_bytes();
        if self.shift.incoming.bytes == 0 || fits(peak_bytes) {
            SpaceCheck::Fits
        } else if fits(self.bytes_after()) {
            SpaceCheck::FitsAfterDeletes
        } else {
            SpaceCheck::TooFull
        }
    }

    /// The bytes in use after all moves. A node that has not reported its usage counts as empty.
    #[must_use]
    pub fn bytes_after(&self) -> u64 {
        let used_bytes = self.usage.unwrap_or_default().used_bytes;
        used_bytes
            .saturating_add(self.shift.incoming.bytes)
            .saturating_sub(self.shift.outgoing.bytes)
    }
}

impl fmt::Display for NodeForecast {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let node = self.node;
        let NodeTransfer { incoming, outgoing } = self.shift;
        let usage = self.usage.unwrap_or_default();
        let percent = |bytes: u64| {
            (u128::from(bytes) * 100).checked_div(usage.total_bytes.into()).unwrap_or_default()
        };

        match self.check_space() {
            SpaceCheck::Fits => write!(f, "{node} has room for {}", human_bytes(incoming.bytes)),
            SpaceCheck::FitsAfterDeletes => {
                let comes = human_bytes(incoming.bytes);
                let goes = human_bytes(outgoing.bytes);
                write!(
                    f,
                    "{node} has room for {comes} only after {goes} of outgoing data is deleted"
                )
            }
            SpaceCheck::Unknown => {
                write!(
                    f,
                    "{node} has not reported its free space, and {} would move there",
                    human_bytes(incoming.bytes)
                )
            }
            SpaceCheck::TooFull => {
                let after = self.bytes_after();
                let total = human_bytes(usage.total_bytes);
                write!(
                    f,
                    "{node} would be {} % full: {} of {total}",
                    percent(after),
                    human_bytes(after)
                )?;
                write!(f, " (limit {} %)", usage.limit_percent())
            }
        }
    }
}

/// The least that has to move when a cluster of equal nodes grows or shrinks: the share of the
/// nodes that come or go. With fewer nodes than replicas, `stored_bytes` is what is stored after
/// the change.
#[must_use]
pub fn minimal_moved_bytes(stored_bytes: u64, nodes_before: u64, nodes_after: u64) -> u64 {
    let changed = u128::from(stored_bytes) * u128::from(nodes_before.abs_diff(nodes_after));
    let ideal = changed.checked_div(nodes_before.max(nodes_after).into()).unwrap_or_default();
    u64::try_from(ideal).unwrap_or(u64::MAX)
}
