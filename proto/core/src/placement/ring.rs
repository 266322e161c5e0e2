//! The hash ring: virtual nodes at points given by SHA-256.

use super::quota::EligibleNode;
use crate::{hash::Hash, layout::LayoutNode, limit::DEFAULT_WEIGHT_MILLI};

/// Virtual nodes of a node with the default weight.
const VIRTUAL_NODES: u32 = 150;
/// Most virtual nodes of one node. The ring only decides preference; the quota decides how many
/// slots a node gets.
const VIRTUAL_NODES_MAX: u32 = 10 * VIRTUAL_NODES;

/// For each slot the eligible nodes in order of preference: as a walk along the ring meets them,
/// from the point where the slot's part of the key space begins.
pub(crate) fn preference_lists(
    nodes: &[LayoutNode],
    eligible: &[EligibleNode],
    slots: usize,
) -> Vec<Vec<u16>> {
    let id = |node: &EligibleNode| nodes[usize::from(node.node_index)].id.0;
    let rings: Vec<_> = eligible.iter().map(|node| points(id(node), node.weight_milli)).collect();
    let walk = |point: u64| {
        let mut met: Vec<(u64, u16)> =
            rings.iter().map(|ring| distance(ring, point)).zip(0..).collect();
        met.sort_unstable();
        met.into_iter().map(|(_, node)| node).collect()
    };
    let step = (1u128 << 64) / slots.max(1) as u128;
    (0..slots as u128).map(|slot| walk(u64::try_from(slot * step).unwrap_or(u64::MAX))).collect()
}

/// How many virtual nodes a node of this weight has.
#[must_use]
pub fn virtual_nodes(weight_milli: u32) -> u64 {
    let count =
        u64::from(VIRTUAL_NODES) * u64::from(weight_milli) / u64::from(DEFAULT_WEIGHT_MILLI);
    count.clamp(1, VIRTUAL_NODES_MAX.into())
}

/// The sorted points of a node's virtual nodes.
fn points(node: u64, weight_milli: u32) -> Vec<u64> {
    let point = |virtual_node: u64| {
        Hash::of(&[node.to_be_bytes(), virtual_node.to_be_bytes()].concat()).leading_u64()
    };
    let mut points: Vec<_> = (0..virtual_nodes(weight_milli)).map(point).collect();
    points.sort_unstable();
    points
}

/// The distance from `point` to the next point of a node.
fn distance(points: &[u64], point: u64) -> u64 {
    let next = points.partition_point(|&at| at < point);
    points.get(next).or(points.first()).map_or(u64::MAX, |at| at.wrapping_sub(point))
}
