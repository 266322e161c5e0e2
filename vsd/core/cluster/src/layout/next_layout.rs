//! Plans the next layout: all storage nodes except those that are down for longer than
//! `repair.grace`, weighted by disk usage.
//!
//! Invariants:
//! - A change waits for [`SETTLE_DELAY`] without another change, so that several nodes that join
//!   together get one layout.
//! - A new leader waits again and decides the same.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    time::Duration,
};

use vs_core::{
    id::{Epoch, NodeId},
    layout::{Layout, LayoutNode},
    placement::{self, FullNodes},
    state::NodeState,
};
use vsd_core_state::{
    meta::{
        LayoutCache, TableError, View,
        table::{DirState, NodeRecord, Role, SettingName},
    },
    timing::Timing,
};

use super::weights::{self, ClusterDisks, IdleTracker};
use crate::cluster::view::{DiskUsage, FullNodeReport};

const SETTLE_DELAY: Duration = Duration::from_secs(1);

/// A node as the leader sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeObservation {
    pub liveness: NodeState,
    pub down_ms: u64,
    /// Whether this leader has got a heartbeat from it.
    pub has_reported: bool,
    /// None before the node has reported it.
    pub usage: Option<DiskUsage>,
}

/// The layout that the leader is to propose.
#[derive(Clone, Debug)]
pub enum NextLayout {
    /// The slots of an earlier layout, under the next epoch.
    Reuse(Layout),
    /// Slots to be [computed](vs_core::placement::compute_layout_with_full_nodes) for these nodes.
    Compute(Vec<LayoutNode>, FullNodes),
}

/// Plans layouts during one leader term.
#[derive(Debug)]
pub struct LayoutPlanner {
    timing: Timing,
    /// The nodes of the next layout, and since when they are wanted.
    pending_nodes: Option<(Vec<LayoutNode>, Duration)>,
    /// Nodes without a writable chunk directory, and since when.
    unusable_since: HashMap<NodeId, Duration>,
    idle: IdleTracker,
    /// The last result of [`bytes_by_scheme_width`], and when it was computed.
    widths: Option<(BTreeMap<usize, u64>, Duration)>,
}

impl LayoutPlanner {
    #[must_use]
    pub fn new(timing: Timing) -> Self {
        Self {
            timing,
            pending_nodes: None,
            unusable_since: HashMap::new(),
            idle: IdleTracker::default(),
            widths: None,
        }
    }

    /// The next layout, if a change is due. `found` lists nodes without space for what is placed on
    /// them.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn plan_next(
        &mut self,
        view: &View<'_>,
        layouts: &LayoutCache,
        observe: impl Fn(NodeId) -> NodeObservation,
        found: &FullNodeReport,
        now: Duration,
    ) -> Result<Option<NextLayout>, TableError> {
        let Some(current) = layouts.current(view)? else { return Ok(None) };
        let records = view.all_nodes()?;
        let desired = self.desired_nodes(view, &current, &records, &observe, now)?;

        // Garbage collection asks twice before it deletes, with `drop.delay` between.
        let drop_delay = Duration::from_millis(view.setting(SettingName::DropDelay)?);
        let gc_time = drop_delay * 2 + self.timing.gc_allowance;
        let settled = self.idle.update(current.epoch, &view.epochs_in_use()?, found, gc_time, now);
        // A single node has no other to be weighed against.
        let widths = if settled && desired.len() > 1 {
            self.widths(view, current.width(), now)?
        } else {
            BTreeMap::new()
        };

        let usage = records.iter().filter_map(|node| Some((node.id, observe(node.id).usage?)));
        let mut usage: BTreeMap<_, _> = usage.collect();
        for (node, placed_bytes) in &found.nodes {
            usage.entry(*node).and_modify(|usage| *usage = usage.assume_full(*placed_bytes));
        }
        let desired = weights::weights_by_fullness(
            &current,
            &desired,
            &ClusterDisks { usage: &usage, is_settled: settled, widths: &widths },
        );

        if desired == current.nodes || desired.is_empty() {
            self.pending_nodes = None;
            return Ok(None);
        }

        // A change is proposed only after it has been wanted for `SETTLE_DELAY`.
        let since = self
            .pending_nodes
            .as_ref()
            .filter(|(pending, _)| *pending == desired)
            .map(|(_, since)| *since);
        let Some(since) = since else {
            self.pending_nodes = Some((desired, now));
            return Ok(None);
        };
        if now.saturating_sub(since) < SETTLE_DELAY {
            return Ok(None);
        }

        self.pending_nodes = None;
        let again = reusable_layout(layouts, view, &current, &desired)?;
        Ok(Some(match again {
            Some(earlier) => NextLayout::Reuse(earlier),
            None => NextLayout::Compute(desired, full_nodes(view, layouts, found)?),
        }))
    }

    /// Storage nodes that are up and ready, and nodes of the current layout until `repair.grace`
    /// has passed.
    fn desired_nodes(
        &mut self,
        view: &View<'_>,
        current: &Layout,
        records: &[NodeRecord],
        observe: &impl Fn(NodeId) -> NodeObservation,
        now: Duration,
    ) -> Result<Vec<LayoutNode>, TableError> {
        let grace = Duration::from_millis(view.setting(SettingName::RepairGrace)?);
        let healthy_dirs = view.all_dirs()?.into_iter().filter(|dir| dir.state == DirState::Ok);
        let ready: BTreeSet<_> = healthy_dirs.map(|dir| dir.node).collect();

        let mut desired = Vec::new();
        for record in records.iter().filter(|record| record.has_role(Role::Storage)) {
            let NodeObservation { liveness, down_ms, has_reported, .. } = observe(record.id);
            let is_ready = ready.contains(&record.id);
            let gone_for = match (is_ready, liveness) {
                (false, _) => {
                    now.saturating_sub(*self.unusable_since.entry(record.id).or_insert(now))
                }
                (true, NodeState::Down) => Duration::from_millis(down_ms),
                (true, _) => Duration::ZERO,
            };
            if is_ready {
                self.unusable_since.remove(&record.id);
            }

            let stays = current.contains(record.id) && gone_for < grace;
            let may_join = is_ready && liveness == NodeState::Up && has_reported;
            if stays || may_join {
                desired.push(layout_node(record));
            }
        }
        Ok(desired)
    }

    /// [`bytes_by_scheme_width`], cached because it reads all assets.
    fn widths(
        &mut self,
        view: &View<'_>,
        room: usize,
        now: Duration,
    ) -> Result<BTreeMap<usize, u64>, TableError> {
        let ttl = self.timing.scheme_bytes_ttl;
        if let Some((widths, _)) =
            self.widths.as_ref().filter(|(_, at)| now.saturating_sub(*at) < ttl)
        {
            return Ok(widths.clone());
        }
        let widths = bytes_by_scheme_width(view, room)?;
        self.widths = Some((widths.clone(), now));
        Ok(widths)
    }
}

/// The full nodes, with the layouts that still place chunks there.
fn full_nodes(
    view: &View<'_>,
    layouts: &LayoutCache,
    found: &FullNodeReport,
) -> Result<FullNodes, TableError> {
    if found.nodes.is_empty() {
        return Ok(FullNodes::default());
    }
    let used: BTreeSet<_> = view.epochs_in_use()?.into_iter().map(|(epoch, _)| epoch).collect();
    let kept = layouts.in_use(view)?;
    let used = kept.iter().filter(|layout| used.contains(&layout.epoch)).cloned().collect();
    Ok(FullNodes { nodes: found.nodes.keys().copied().collect(), layouts_in_use: used })
}

/// An earlier layout with exactly these nodes, under the next epoch: a node that returns still has
/// the chunks of that layout, so nothing moves.
///
/// # Errors
/// When the tables cannot be read.
pub fn reusable_layout(
    layouts: &LayoutCache,
    view: &View<'_>,
    current: &Layout,
    desired: &[LayoutNode],
) -> Result<Option<Layout>, TableError> {
    let kept = layouts.in_use(view)?;
    let has_these = |layout: &&Layout| {
        layout.nodes.len() == desired.len()
            && desired.iter().all(|node| layout.nodes.contains(node))
    };
    let mut same = kept.iter().rev().find(has_these).cloned();
    if let Some(layout) = &mut same {
        layout.epoch = Epoch(current.epoch.0 + 1);
    }
    Ok(same)
}

/// A registered node as a layout lists it.
#[must_use]
pub fn layout_node(record: &NodeRecord) -> LayoutNode {
    LayoutNode {
        id: record.id,
        zone: record.zone().to_owned(),
        weight_milli: record.weight_milli(),
        desired_state: record.desired_state,
    }
}

/// Physical bytes of all assets by the width of their scheme. `room` is how many nodes the layout
/// has for a chunk.
///
/// # Errors
/// When the tables cannot be read.
pub fn bytes_by_scheme_width(
    view: &View<'_>,
    room: usize,
) -> Result<BTreeMap<usize, u64>, TableError> {
    let mut widths = BTreeMap::new();
    for asset in view.assets_in_use() {
        let asset = asset?;
        let bytes: &mut u64 = widths.entry(asset.scheme.width()).or_default();
        *bytes = bytes.saturating_add(asset.physical_bytes(room));
    }
    Ok(widths)
}

/// The next layout without this node; none when the current one does not have it.
#[must_use]
pub fn layout_without(current: &Layout, node: NodeId) -> Option<Layout> {
    let left = current.nodes.iter().filter(|listed| listed.id != node).cloned().collect();
    let next = || placement::compute_layout(Epoch(current.epoch.0 + 1), Some(current), left);
    current.contains(node).then(next)
}
