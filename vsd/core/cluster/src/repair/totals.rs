//! The figures of a survey, for one asset or added up for all.

use std::collections::BTreeMap;

use vs_core::id::NodeId;

use super::{margin::Margin, task::TaskKind};

/// A number of chunks, and their total size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Amount {
    pub chunks: u64,
    pub bytes: u64,
}

impl Amount {
    pub(crate) fn is_empty(self) -> bool {
        self.chunks == 0
    }

    /// Adds another amount to this one.
    pub(crate) fn join(&mut self, other: Self) {
        self.chunks += other.chunks;
        self.bytes += other.bytes;
    }

    /// Counts one more chunk.
    pub(crate) fn add(&mut self, bytes: u64) {
        self.chunks += 1;
        self.bytes += bytes;
    }
}

/// The health of some assets, and how much work they need.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Totals {
    /// Data chunks by the health of their group.
    pub(crate) healthy: u64,
    pub(crate) degraded: u64,
    pub(crate) missing: u64,
    pub(crate) margin: Margin,
    /// Total data left to write.
    pub(crate) remaining: BTreeMap<TaskKind, Amount>,
    /// Members that wait for a node to answer.
    pub(crate) waiting_for_node: BTreeMap<NodeId, u64>,
    /// Members that wait for disk space.
    pub(crate) waiting_for_space: BTreeMap<NodeId, Amount>,
    /// Bytes that the newest layout places on each node.
    pub(crate) placed_bytes: BTreeMap<NodeId, u64>,
    /// Members that do not move because an operator stopped moves.
    pub(crate) stopped_moves: u64,
    /// Assets that keep an old layout because the current one has too few nodes.
    pub(crate) short_of_nodes: u64,
}

impl Totals {
    /// Adds the figures of other assets.
    pub(crate) fn join(&mut self, other: &Self) {
        self.healthy += other.healthy;
        self.degraded += other.degraded;
        self.missing += other.missing;
        self.margin.join(&other.margin);
        self.stopped_moves += other.stopped_moves;
        self.short_of_nodes += other.short_of_nodes;

        for (kind, amount) in &other.remaining {
            self.remaining.entry(*kind).or_default().join(*amount);
        }
        for (node, members) in &other.waiting_for_node {
            *self.waiting_for_node.entry(*node).or_default() += members;
        }
        for (node, amount) in &other.waiting_for_space {
            self.waiting_for_space.entry(*node).or_default().join(*amount);
        }
        for (node, bytes) in &other.placed_bytes {
            *self.placed_bytes.entry(*node).or_default() += bytes;
        }
    }

    /// Whether members wait for a node or for disk space.
    pub(crate) fn has_waiting_work(&self) -> bool {
        !self.waiting_for_node.is_empty() || !self.waiting_for_space.is_empty()
    }
}
