//! AVL-2: playback does not stall when one node crashes or hangs.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use vs_core::id::{Epoch, NodeId, Version, VideoId};
use vsd_core_state::meta::{View, table::AssetRecord};

use super::replicas::{Replicas, groups, with_view};
use crate::{case::Fault, machine::Machine, world::World};

/// The state of the cluster when playback started.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PlaybackStart {
    began: Duration,
    video: VideoId,
    /// The video's placement, and how many nodes were down; `None` if anything else was wrong.
    well: Option<((Epoch, Version), usize)>,
}

impl PlaybackStart {
    pub(crate) fn new(world: &Arc<World>, video: VideoId) -> Self {
        Self { began: world.kernel.now(), video, well: well(world, video) }
    }

    /// Playback stalls.
    pub(crate) fn stalls(&self, world: &Arc<World>) {
        let truth = world.log.truth();
        let as_before = with_view(&truth, |view| {
            let asset = view.asset(view.video(self.video).ok()??.asset).ok()??;
            // A video in the tier also depends on its store, which has faults all the time.
            asset.tier().is_none().then_some((view.current_epoch().ok()??, asset.version))
        });
        let faults = world.oracle.faults();
        let (before, during): (Vec<_>, Vec<_>) =
            faults.iter().partition(|(at, _)| *at < self.began);
        let Some((_, away)) = self.well.filter(|(placed, _)| Some(*placed) == as_before) else {
            return;
        };
        let is_alone = away + during.len() <= 1
            && before.iter().chain(&during).all(|(_, fault)| takes_a_node(fault));
        if is_alone && world.net.is_calm() {
            let what = format!("video {} stalls with no faults but {during:?}", self.video.short());
            world.violated("AVL-2", what);
        }
    }
}

/// Whether the fault has no effect once the node is back.
fn takes_a_node(fault: &Fault) -> bool {
    matches!(fault, Fault::Crash { .. } | Fault::PowerCut { .. } | Fault::Freeze { .. })
}

/// Whether at most one node is down, and the video tolerates the loss of any node.
fn well(world: &Arc<World>, video: VideoId) -> Option<((Epoch, Version), usize)> {
    let serves = |machine: &Arc<Machine>| {
        let node = machine.node().filter(|node| node.store().is_some());
        node.is_some_and(|node| !world.kernel.is_frozen(node.process()))
    };
    let away = world.active_machines().iter().filter(|machine| !serves(machine)).count();
    if away > 1 || !world.net.is_calm() {
        return None;
    }
    let truth = world.log.truth();
    let copies = Replicas::of(world);
    with_view(&truth, |view| {
        let epoch = view.current_epoch().ok()??;
        let asset = view.asset(view.video(video).ok()??.asset).ok()??;
        let is_placed = asset.is_finished()
            && asset.pending.is_none()
            && asset.placement_epoch == epoch
            && !asset.has_misplaced_replicas();
        (is_placed && outlives_one(&view, &asset, &copies))
            .then_some(((epoch, asset.version), away))
    })
}

fn outlives_one(view: &View<'_>, asset: &AssetRecord, copies: &Replicas<'_>) -> bool {
    let Ok(Some(layout)) = view.layout(asset.placement_epoch) else { return false };
    groups(view, asset).iter().all(|group| {
        let placed: Vec<_> = group.replica_locations(&layout).collect();
        let nodes: BTreeSet<NodeId> = placed.iter().map(|(node, _)| *node).collect();
        let all_there = placed.iter().all(|(node, chunk)| copies.has(*node, asset.id, chunk.hash));
        let left = |without: &NodeId| placed.iter().filter(|(node, _)| node != without).count();
        all_there && nodes.iter().all(|node| left(node) >= group.data_count)
    })
}
