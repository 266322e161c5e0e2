//! Lowers the weight of nodes whose disks are fuller than those of the others, so that they get
//! less data in the next layout.
//!
//! Invariants:
//! - All state is in the weights of the current layout, so every leader decides the same.
//! - A weight never exceeds the operator's. Draining nodes and nodes with unknown disk usage keep
//!   theirs.
//! - Weights are not lowered while data still moves to its place in the current layout, nor
//!   together with another change: disk usage does not tell the effect of the current weights then
//!   ([`IdleTracker`]). Data that waits for a full node does not move; that node counts as full, or
//!   as fuller if more is placed on it than fits.
//! - A scheme that uses all nodes has a share on each whatever the weights are. Only the rest
//!   follows the weights.
//! - Weights come to rest: a node above 85 % is lowered to 80 % or the mean, and raised only as
//!   long as it stays below 80 %. Weights are rounded down to steps, and small gains change
//!   nothing.

#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, time::Duration};

use vs_core::{
    id::{Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode},
};

use crate::cluster::view::{DiskUsage, FULL_PERCENT, FullNodeReport};

/// A node above this, and above the mean by more than the margin, gets a lower weight. In
/// millionths.
const FULL_PPM: u64 = 850_000;
const MARGIN_PPM: u64 = 50_000;
/// A node above this takes no chunks, so it is too full whatever the mean is.
const REFUSE_PPM: u64 = FULL_PERCENT * 10_000 - 1;
/// The target for a node that is too full, if the mean is not higher; and the limit for raising a
/// weight again.
const TARGET_PPM: u64 = 800_000;
/// A weight is raised by at least this part of it.
const RAISE_PARTS: u32 = 10;
/// The least gain for which weights are lowered: how much less is above the target, in millionths
/// of one node's disks.
const RELIEF_MIN_PPM: u64 = 10_000;
/// What is this far above the limit counts twice.
const FAR_PPM: u64 = 20_000;
/// Significant bits of a weight: a step is about 3 %.
const WEIGHT_BITS: u32 = 6;
/// Rounds of the search for new weights.
const ROUNDS_MAX: usize = 32;
/// Where the target cannot be reached, nodes only hand the excess back and forth. Higher ones are
/// tried in these steps.
const AIM_STEP_PPM: usize = 10_000;

/// Disk usage of the nodes.
#[derive(Clone, Copy, Debug)]
pub struct ClusterDisks<'a> {
    pub usage: &'a BTreeMap<NodeId, DiskUsage>,
    /// Whether the usage shows the effect of the current layout: see [`IdleTracker`].
    pub is_settled: bool,
    /// Physical bytes by the [width](vs_core::layout::Scheme::width) of their scheme: what of the
    /// usage follows the weights.
    pub widths: &'a BTreeMap<usize, u64>,
}

/// The desired nodes with the weights for the next layout, which are at most the operator's.
#[must_use]
pub fn weights_by_fullness(
    current: &Layout,
    desired: &[LayoutNode],
    disks: &ClusterDisks<'_>,
) -> Vec<LayoutNode> {
    let fill = |node: &LayoutNode| disks.usage.get(&node.id).and_then(|usage| usage.fill_ppm());
    let restored: Vec<_> = desired.iter().map(|node| restored(current, node, fill(node))).collect();

    // Disk usage tells the effect of the current weights only if nothing else changes or moves.
    let is_as_now = restored.len() == current.nodes.len()
        && restored.iter().all(|node| current.nodes.contains(node));
    if !is_as_now || !disks.is_settled {
        return restored;
    }

    let Some(model) = FillModel::of(&restored, disks) else { return restored };
    let chosen: Vec<_> = desired.iter().map(|node| node.weight_milli).collect();
    let weights = model.lowered(model.raised(&model.weights, &chosen));
    restored
        .iter()
        .zip(weights)
        .map(
            |(node, weight)| {
                if accepts_chunks(node) { with_weight(node, weight) } else { node.clone() }
            },
        )
        .collect()
}

fn accepts_chunks(node: &LayoutNode) -> bool {
    node.desired_state == DesiredState::In && node.weight_milli > 0
}

fn with_weight(node: &LayoutNode, weight_milli: u32) -> LayoutNode {
    LayoutNode { weight_milli, ..node.clone() }
}

/// The node with its current weight, or the operator's if that is lower or the disks have space for
/// it.
fn restored(current: &Layout, desired: &LayoutNode, fill: Option<u64>) -> LayoutNode {
    let Some(now) = current.nodes.iter().find(|node| node.id == desired.id) else {
        return desired.clone();
    };
    let present = u64::from(now.weight_milli);
    let chosen = u64::from(desired.weight_milli);

    // Disk usage is assumed to grow in proportion to the weight.
    let stays_below_target = |fill: u64| fill.saturating_mul(chosen) < TARGET_PPM * present;
    if chosen <= present || (accepts_chunks(desired) && fill.is_some_and(stays_below_target)) {
        return desired.clone();
    }
    with_weight(desired, now.weight_milli)
}

/// Predicts disk usage for other weights.
struct FillModel<'a> {
    /// Current weights; 0 for nodes that take no chunks.
    weights: Vec<u32>,
    /// The bytes that each node should hold with these weights.
    parts: Vec<f64>,
    /// Disk usage in millionths, of nodes that take chunks and report it.
    fills: Vec<Option<u64>>,
    /// The part of that usage which does not depend on the weights.
    floors: Vec<f64>,
    widths: &'a BTreeMap<usize, u64>,
    /// Above which usage a node is too full, and the target for it.
    limit: u64,
    aim: u64,
}

impl<'a> FillModel<'a> {
    /// None when no disk usage is known, or nothing is stored.
    fn of(nodes: &[LayoutNode], disks: &ClusterDisks<'a>) -> Option<Self> {
        let usage: Vec<_> = nodes
            .iter()
            .map(|node| if accepts_chunks(node) { disks.usage.get(&node.id) } else { None })
            .collect();
        let sum = |of: fn(&DiskUsage) -> u64| {
            usage.iter().flatten().fold(0, |sum: u64, usage| sum.saturating_add(of(usage)))
        };
        let whole = DiskUsage {
            used_bytes: sum(|usage| usage.used_bytes),
            total_bytes: sum(|usage| usage.total_bytes),
            reported_available_bytes: None,
        };
        let mean = whole.fill_ppm()?;
        let aim = TARGET_PPM.max(mean);

        let weights: Vec<_> = nodes
            .iter()
            .map(|node| if accepts_chunks(node) { node.weight_milli } else { 0 })
            .collect();
        let parts = expected_bytes(&weights, disks.widths);
        if parts.iter().all(|part| *part <= 0.0) {
            return None;
        }

        // A scheme that is as wide as the cluster has a share on every node, whatever the weights
        // are.
        let fills: Vec<_> = usage.into_iter().map(|usage| usage?.fill_ppm()).collect();
        let takers = weights.iter().filter(|weight| **weight > 0).count();
        let everywhere = expected_bytes(&weights, disks.widths.range(takers..));
        let floor =
            |at: usize| fills[at].map_or(0.0, |fill| fill as f64 * everywhere[at] / parts[at]);

        Some(Self {
            floors: (0..weights.len()).map(floor).collect(),
            parts,
            weights,
            fills,
            widths: disks.widths,
            limit: FULL_PPM.max(mean.saturating_add(MARGIN_PPM)).min(REFUSE_PPM).max(aim),
            aim,
        })
    }

    /// The predicted disk usage of each node with these weights, in millionths.
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "cut off at what fits, and coarse anyway"
    )]
    fn fills_at(&self, weights: &[u32]) -> Vec<Option<u64>> {
        let then = expected_bytes(weights, self.widths);
        let fill = |at: usize| {
            self.fills[at].map(|fill| (fill as f64 * then[at] / self.parts[at]).max(1.0) as u64)
        };
        (0..weights.len()).map(fill).collect()
    }

    /// The factor for the weight of a node that brings its usage to `aim`; none when nothing on it
    /// follows the weight.
    fn change(&self, at: usize, aim: u64, fill: u64) -> Option<f64> {
        let follows = fill as f64 - self.floors[at];
        (follows >= 1.0).then(|| (aim as f64 - self.floors[at]).max(0.0) / follows)
    }

    /// Weights raised towards the operator's, as far as the disks have space and the gain is worth
    /// it.
    fn raised(&self, now: &[u32], chosen: &[u32]) -> Vec<u32> {
        let mut weights = now.to_vec();
        for _ in 0..ROUNDS_MAX {
            let fills = self.fills_at(&weights);
            let change = |at: usize| fills[at].and_then(|fill| self.change(at, TARGET_PPM, fill));
            let borne = |at: usize, change: f64| {
                round_weight_down(f64::from(weights[at]) * change).min(chosen[at])
            };
            let raised = |at: usize| {
                change(at).map_or(weights[at], |change| borne(at, change).max(weights[at]))
            };
            weights = (0..weights.len()).map(raised).collect();
        }

        let is_worth = |now: u32, then: u32| (then - now) >= now.div_ceil(RAISE_PARTS);
        now.iter()
            .zip(weights)
            .map(|(now, then)| if is_worth(*now, then) { then } else { *now })
            .collect()
    }

    /// Weights lowered for nodes that are too full, if that helps enough.
    fn lowered(&self, now: Vec<u32>) -> Vec<u32> {
        let excess = |weights: &[u32]| {
            let over = self
                .fills_at(weights)
                .into_iter()
                .flatten()
                .map(|fill| fill.saturating_sub(self.limit));
            // Two nodes that are a little too full are better than one that is far too full.
            over.map(|ppm| ppm.saturating_add(ppm.saturating_sub(FAR_PPM)))
                .fold(0, u64::saturating_add)
        };

        let mut best_weights = now.clone();
        let mut best_excess = excess(&now);
        let enough = best_excess.saturating_sub(RELIEF_MIN_PPM);
        for aim in (self.aim..=self.limit.max(REFUSE_PPM)).step_by(AIM_STEP_PPM) {
            let mut weights = now.clone();
            for _ in 0..ROUNDS_MAX {
                let lower = self.lowered_once(&weights, aim);
                if lower == weights || best_excess == 0 {
                    break;
                }
                weights = lower;
                let excess = excess(&weights);
                if excess < best_excess {
                    best_excess = excess;
                    best_weights = weights.clone();
                }
            }
        }

        if best_excess <= enough { best_weights } else { now }
    }

    /// One round: nodes that are too full get the weight for the target, and the others their
    /// share.
    fn lowered_once(&self, weights: &[u32], aim: u64) -> Vec<u32> {
        let fills = self.fills_at(weights);
        let all: f64 = weights.iter().map(|weight| f64::from(*weight)).sum();
        let over = |at: usize| fills[at].filter(|fill| *fill > self.limit.max(aim));
        let change = |at: usize| over(at).and_then(|fill| self.change(at, aim, fill));
        let desired = |at: usize| change(at).map(|change| f64::from(weights[at]) / all * change);

        // The other nodes keep their weights, whose sum `stays` is the share `1 - given` of the new
        // total.
        let given: f64 = (0..weights.len()).filter_map(desired).sum();
        let stays: f64 = (0..weights.len())
            .filter(|at| desired(*at).is_none())
            .map(|at| f64::from(weights[at]))
            .sum();
        let lowered = |at: usize| {
            desired(at).map_or(weights[at], |share| {
                round_weight_down(share * stays / (1.0 - given)).min(weights[at])
            })
        };
        (0..weights.len()).map(lowered).collect()
    }
}

/// Rounds a weight down to a step.
#[allow(clippy::cast_possible_truncation, reason = "it is cut off at what fits")]
fn round_weight_down(exact: f64) -> u32 {
    let exact = exact as u32;
    let dropped = (u32::BITS - exact.leading_zeros()).saturating_sub(WEIGHT_BITS);
    (exact >> dropped << dropped).max(1)
}

/// Bytes on each node of schemes of these widths.
fn expected_bytes<'a>(
    weights: &[u32],
    widths: impl IntoIterator<Item = (&'a usize, &'a u64)>,
) -> Vec<f64> {
    let mut parts = vec![0.0; weights.len()];
    for (width, bytes) in widths {
        let shares = shares(weights, *width);
        let whole = shares.iter().sum::<f64>().max(1.0);
        for (part, share) in parts.iter_mut().zip(shares) {
            *part += *bytes as f64 * share / whole;
        }
    }
    parts
}

/// The part of all slots of `width` nodes that lists each node: by weight, but at most all slots.
fn shares(weights: &[u32], width: usize) -> Vec<f64> {
    let mut shares: Vec<Option<f64>> = vec![None; weights.len()];
    loop {
        let open: Vec<_> = (0..weights.len()).filter(|at| shares[*at].is_none()).collect();
        let left = width.saturating_sub(weights.len() - open.len()) as f64;
        let sum: f64 = open.iter().map(|at| f64::from(weights[*at])).sum();
        let share = |at: usize| left * f64::from(weights[at]) / sum.max(1.0);
        let full: Vec<_> = open.iter().copied().filter(|at| share(*at) >= 1.0).collect();
        if full.is_empty() {
            return (0..weights.len()).map(|at| shares[at].unwrap_or_else(|| share(at))).collect();
        }

        // These nodes are in every slot. The next round divides the rest among the others.
        for at in full {
            shares[at] = Some(1.0);
        }
    }
}

/// What stays the same while no data moves.
#[derive(Clone, Debug, PartialEq, Eq)]
struct IdleSnapshot {
    epoch: Epoch,
    /// Older layouts, and how many assets each still places.
    behind: Vec<(Epoch, u64)>,
    /// Nodes without space, and the bytes written by then.
    out_of_space: Option<(Vec<NodeId>, u64)>,
}

/// Tells since when no data has moved.
#[derive(Clone, Debug, Default)]
pub struct IdleTracker(Option<(IdleSnapshot, Duration)>);

impl IdleTracker {
    /// Whether disk usage shows the effect of the layout of `epoch`: for long enough every asset
    /// has been placed by it, or has waited for a full node while nothing was written. Long enough
    /// is `gc_time`, in which garbage collection deletes the old replicas. `epochs` are the layouts
    /// in use with the number of their assets; `now` has any origin.
    pub fn update(
        &mut self,
        epoch: Epoch,
        epochs: &[(Epoch, u64)],
        found: &FullNodeReport,
        gc_time: Duration,
        now: Duration,
    ) -> bool {
        let behind: Vec<_> = epochs.iter().copied().filter(|(used, _)| *used != epoch).collect();
        let out_of_space = (!found.nodes.is_empty())
            .then(|| (found.nodes.keys().copied().collect(), found.written_bytes));
        let is_moving = !behind.is_empty() && out_of_space.is_none();
        if is_moving {
            self.0 = None;
            return false;
        }

        let snapshot = IdleSnapshot { epoch, behind, out_of_space };
        let since = match self.0.take() {
            Some((before, since)) if before == snapshot => since,
            _ => now,
        };
        self.0 = Some((snapshot, since));
        now.saturating_sub(since) >= gc_time
    }
}

#[cfg(test)]
mod calm_tests {
    use super::*;

    #[test]
    fn idle_after_no_movement_or_when_moves_are_blocked() {
        let second = Duration::from_secs(1);
        let until = Duration::from_secs(50);
        let lack = |placed_bytes, written_bytes| FullNodeReport {
            nodes: BTreeMap::from([(NodeId(4), placed_bytes)]),
            written_bytes,
        };
        let (none, level, behind) =
            (FullNodeReport::default(), [(Epoch(3), 9)], [(Epoch(2), 4), (Epoch(3), 5)]);
        let mut calm = IdleTracker::default();
        let mut looks = |epochs: &[(Epoch, u64)], found: &FullNodeReport, at| {
            calm.update(Epoch(3), epochs, found, until, at)
        };
        assert!(!looks(&level, &none, second) && !looks(&level, &none, until));
        assert!(looks(&level, &none, until + second));
        assert!(
            !looks(&behind, &none, until + second * 2) && !looks(&behind, &none, until * 3),
            "they are on their way"
        );

        let from = until * 3 + second;
        assert!(
            !looks(&behind, &lack(70, 5), from)
                && !looks(&behind, &lack(90, 5), from + until - second)
        );
        assert!(
            looks(&behind, &lack(80, 5), from + until),
            "more may be placed there, as long as nothing is written"
        );
        assert!(!looks(&behind, &lack(60, 6), from + until + second), "something was");
        assert!(
            !looks(&[(Epoch(2), 3), (Epoch(3), 6)], &lack(60, 6), from + until * 2),
            "one asset has moved"
        );
    }
}
