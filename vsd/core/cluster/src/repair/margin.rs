//! How many more nodes the videos survive, by where their chunks are.
//!
//! A group that is complete in its layout may still have no spare member, because the layout has
//! shrunk. So this counts the nodes that hold members, and not the locations that are filled.

use vs_core::{id::AssetId, layout::Scheme, limit::PAGE_ITEMS_MAX};
use vsd_core_state::meta::{TableError, View, table::AssetRecord};

/// The maximum number of assets that a hint names.
const NAMED_MAX: usize = 20;

/// What a survey has found of all videos outside the trash that have chunks on nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Margin {
    /// The losses that the video which is worst off survives. `None` if there is no video.
    pub survivable_losses: Option<usize>,
    /// The assets of videos that survive fewer losses than their scheme promises.
    pub at_risk: u64,
    /// The other uploaded files that do.
    pub files_at_risk: u64,
    /// Some of those, whose chosen erasure coding needs more nodes than the layout has. Only an
    /// operator can help them.
    pub short_of_nodes: Vec<AssetId>,
}

/// How many nodes a slot has now, and has ever had.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClusterWidth {
    pub current: usize,
    pub(crate) widest: usize,
}

impl ClusterWidth {
    /// The losses that a scheme survives on as many nodes as the cluster has had. A cluster that
    /// never had three nodes cannot be blamed for having two replicas.
    pub(crate) fn promised_losses(self, scheme: Scheme) -> usize {
        // Stripes are written only to enough nodes, also by releases that kept no width.
        let nodes = if scheme.is_erasure_coded() { scheme.width() } else { self.widest };
        spare_members(scheme, nodes)
    }
}

impl Margin {
    /// Adds what was found of other assets.
    pub(super) fn join(&mut self, other: &Self) {
        self.survivable_losses =
            self.survivable_losses.into_iter().chain(other.survivable_losses).min();
        self.at_risk += other.at_risk;
        self.files_at_risk += other.files_at_risk;

        let room = NAMED_MAX.saturating_sub(self.short_of_nodes.len());
        self.short_of_nodes.extend(other.short_of_nodes.iter().take(room));
    }

    /// Counts an asset whose worst group survives so many losses.
    pub fn add(
        &mut self,
        view: &View<'_>,
        asset: &AssetRecord,
        losses: usize,
        width: ClusterWidth,
    ) -> Result<(), TableError> {
        let is_at_risk = losses < width.promised_losses(asset.scheme);
        let is_worst = self.survivable_losses.is_none_or(|worst| losses < worst);
        if !is_at_risk && !is_worst {
            return Ok(());
        }

        // A damaged video has an alarm of its own.
        let videos = view.videos_of(asset.id, PAGE_ITEMS_MAX)?;
        if asset.damaged || videos.iter().all(|video| video.trashed.is_some()) {
            return Ok(());
        }

        if is_worst {
            self.survivable_losses = Some(losses);
        }
        if is_at_risk && asset.options.is_pack {
            self.files_at_risk += videos.first().map_or(0, |pack| pack.kept_files().len() as u64);
        } else if is_at_risk {
            self.at_risk += 1;
        }

        let is_chosen = asset.has_chosen_stripes();
        let cannot_recover =
            spare_members(asset.scheme, width.current) < width.promised_losses(asset.scheme);
        if is_at_risk && is_chosen && cannot_recover && self.short_of_nodes.len() < NAMED_MAX {
            self.short_of_nodes.push(asset.id);
        }
        Ok(())
    }
}

/// The members that a scheme has beyond those that a read needs, on so many nodes.
#[must_use]
pub fn spare_members(scheme: Scheme, nodes: usize) -> usize {
    scheme.width().min(nodes).saturating_sub(scheme.data_count())
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn a_scheme_promises_only_what_the_cluster_had_nodes_for() {
        let promised = |scheme, widest| ClusterWidth { current: 1, widest }.promised_losses(scheme);
        assert_eq!([1, 2, 3, 5].map(|widest| promised(Scheme::REPLICATED, widest)), [0, 1, 2, 2]);
        assert_eq!(promised(Scheme::Replicate(1), 5), 0);
        assert_eq!(promised(Scheme::ERASURE_CODED, 3), 2);
    }
}
