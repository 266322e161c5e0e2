//! An asset as repair reads it: its layouts, its misplaced replicas and its parts.

use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    manifest::{MisplacedReplica, Part},
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, AssetState},
};

use super::{
    cluster_state::{LayoutHistory, MisplacedReplicas, PassContext},
    plan::{self, GroupPlacement},
    scheme_policy,
};
use crate::cluster::io::{BackgroundWork, MetaState, NodeHost};

/// An asset with its layouts and its misplaced replicas.
pub(crate) struct AssetPlacement<'a> {
    pub(crate) asset: &'a AssetRecord,
    pub(crate) epochs: LayoutHistory,
    pub(crate) misplaced: MisplacedReplicas,
}

impl<'a> AssetPlacement<'a> {
    /// None when the asset is not live, or its layout is not kept.
    pub(crate) fn new(
        context: &PassContext,
        view: &View<'_>,
        asset: &'a AssetRecord,
    ) -> Result<Option<Self>, TableError> {
        if asset.state != AssetState::Live {
            return Ok(None);
        }
        let Some(epochs) = context.layouts_since(asset.placement_epoch) else { return Ok(None) };
        let misplaced = MisplacedReplicas::load(view, asset.id)?;
        Ok(Some(Self { asset, epochs, misplaced }))
    }

    /// Whether the asset is finished and has no pending version, so that it can move to a newer layout.
    pub(super) fn is_placeable(&self) -> bool {
        self.asset.is_finished() && self.asset.pending.is_none()
    }

    /// The index of the [target layout](plan::target_layout) among its layouts.
    pub(crate) fn target_index(&self, context: &PassContext) -> usize {
        let layouts = self.epochs.layouts();
        let state_of = |node| context.node_state(node);
        let target = if scheme_policy::converts_on_shrink(self.asset) {
            plan::target_layout_until_converted(self.asset.scheme, layouts, state_of)
        } else {
            plan::target_layout(self.asset.scheme, layouts, state_of)
        };
        let at = target
            .and_then(|target| layouts.iter().position(|layout| layout.epoch == target.epoch));
        if self.is_placeable() { at.unwrap_or(0) } else { 0 }
    }

    /// The layouts of one of its groups. `to` is the index of the target layout.
    pub(super) fn of_group<'g>(
        &'g self,
        group: &'g ChunkGroup,
        misplaced: &'g [MisplacedReplica],
        to: usize,
    ) -> GroupPlacement<'g> {
        let layouts = self.epochs.layouts();

        // A newer layout that is not the target yet still has better locations than a node that is gone.
        let fallback_layout = if to + 1 < layouts.len() { layouts.last() } else { None };
        GroupPlacement {
            group,
            placed_layout: &layouts[0],
            target: &layouts[to],
            fallback_layout,
            misplaced,
        }
    }
}

/// Tracks and numbers of all parts of an asset.
pub(crate) fn part_ids(asset: &AssetRecord) -> impl Iterator<Item = (usize, u32)> + use<> {
    let counts: Vec<_> = asset.tracks.iter().map(|track| track.parts.len()).collect();
    counts
        .into_iter()
        .enumerate()
        .flat_map(|(track, parts)| (0..).take(parts).map(move |no| (track, no)))
}

/// A part of the current version; none when the asset has changed meanwhile.
///
/// A part that cannot be decoded is reported to the host and is none as well. An error would end
/// the whole pass, and so keep all other assets from being repaired.
pub(crate) fn load_part(
    host: &impl NodeHost,
    state: &impl MetaState,
    asset: &AssetRecord,
    (track, no): (usize, u32),
) -> Result<Option<Part>, TableError> {
    let Some(track) = asset.tracks.get(track) else { return Ok(None) };
    let bytes = state.view().part(asset.id, asset.version, track.ballot, &track.name, no)?;
    let Some(bytes) = bytes else { return Ok(None) };

    match Part::decode(&bytes) {
        Ok(part) => Ok(Some(part)),
        Err(error) => {
            let what = format!("part {no} of track {} of {} is damaged", track.name, asset.id);
            let failure = Failure::new(ErrorCode::Integrity, what).because(error);
            BackgroundWork::ReadParts.report(host, failure);
            Ok(None)
        }
    }
}
