//! Walks all assets, and counts what a new layout would move, convert, or have no room for.

use std::collections::{BTreeMap, HashMap};

use vs_core::{
    id::VideoId,
    layout::{Layout, Scheme},
    state::NodeState,
    text::counted,
};
use vsd_core_cluster::{
    layout::moves::LayoutDiff,
    repair::{
        plan,
        scheme_policy::{SchemeFacts, converts_on_shrink},
    },
};
use vsd_core_state::meta::{
    LayoutCache, TableError, View,
    table::{AssetRecord, Redundancy},
};

/// How many of the videos that block a change are named.
const EXAMPLES_MAX: usize = 5;

/// What a new layout means for the stored assets.
#[derive(Debug, Default)]
pub(super) struct MoveForecast {
    pub(super) diff: LayoutDiff,
    /// How many assets lose their erasure scheme, by that scheme's width.
    pub(super) converted: BTreeMap<usize, u64>,
    /// How many assets get fewer replicas than somebody has chosen for them.
    pub(super) reduced: u64,
    pub(super) unplaceable: BTreeMap<Obstacle, Unplaceable>,
}

/// Why an asset cannot move to a layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Obstacle {
    /// The layout is too small for a stripe, and somebody has chosen erasure coding.
    ErasureChosen,
    /// The layout is too small for a stripe, and the asset is too damaged to be converted.
    DamagedStripes,
    /// The layout is too small for a stripe, and somebody has cancelled the asset's last migration.
    MigrationCancelled,
    /// The layout is too small for a stripe, and the asset waits for a tier that cannot be written.
    TierUnavailable,
    /// A node with some of its replicas has dropped out of the layout.
    NodeMissing,
}

/// The assets that one obstacle holds up.
#[derive(Debug, Default)]
pub(super) struct Unplaceable {
    assets: u64,
    /// The most nodes that one of their schemes needs.
    width: usize,
    /// A video for each of the first assets.
    examples: Vec<VideoId>,
}

impl MoveForecast {
    /// Reads every manifest, so it belongs on a blocking thread.
    pub(super) fn of(
        view: &View<'_>,
        layouts: &LayoutCache,
        target: &Layout,
    ) -> Result<Self, TableError> {
        let mut forecast = Self::default();
        let mut has_room_by_placement = HashMap::new();
        for asset in view.assets_in_use() {
            let asset = &asset?;
            let Some(since) = layouts.get(view, asset.placement_epoch)? else { continue };
            let has_room = *has_room_by_placement
                .entry((asset.scheme, since.epoch))
                .or_insert_with(|| has_room(asset.scheme, &since, target));

            if has_room {
                forecast.add_moved(view, asset, &since, target)?;
            } else if let Some(obstacle) = Obstacle::to_conversion(view, asset)? {
                forecast.add_unplaceable(view, asset, obstacle)?;
            } else {
                forecast.add_converted(view, asset, &since, target)?;
            }
        }
        Ok(forecast)
    }

    fn add_moved(
        &mut self,
        view: &View<'_>,
        asset: &AssetRecord,
        since: &Layout,
        target: &Layout,
    ) -> Result<(), TableError> {
        let is_chosen = matches!(asset.redundancy, Redundancy::Replicate(_));
        if is_chosen && target.width() < asset.scheme.width().min(since.width()) {
            self.reduced += 1;
        }

        for part in view.parts_of(asset) {
            let groups: Vec<_> = part?.groups(asset.id, asset.scheme).collect();
            self.diff.add(since, target, &groups);
        }
        Ok(())
    }

    fn add_converted(
        &mut self,
        view: &View<'_>,
        asset: &AssetRecord,
        since: &Layout,
        target: &Layout,
    ) -> Result<(), TableError> {
        // The asset may get a narrower stripe instead. Replicas are the most that it can need.
        let replicas = match asset.redundancy {
            Redundancy::Replicate(copies) => Scheme::Replicate(copies),
            _ => view.default_replicas()?,
        };

        *self.converted.entry(asset.scheme.width()).or_default() += 1;
        for part in view.parts_of(asset) {
            let part = part?;
            let stripes: Vec<_> = part.groups(asset.id, asset.scheme).collect();
            let chunks: Vec<_> = part.groups(asset.id, replicas).collect();
            self.diff.add_converted((since, &stripes), (target, &chunks));
        }
        Ok(())
    }

    fn add_unplaceable(
        &mut self,
        view: &View<'_>,
        asset: &AssetRecord,
        obstacle: Obstacle,
    ) -> Result<(), TableError> {
        let unplaceable = self.unplaceable.entry(obstacle).or_default();
        unplaceable.assets += 1;
        unplaceable.width = unplaceable.width.max(asset.scheme.width());
        if unplaceable.examples.len() < EXAMPLES_MAX {
            unplaceable.examples.extend(view.videos_of(asset.id, 1)?.first().map(|video| video.id));
        }
        Ok(())
    }
}

/// Whether assets of a scheme would move from one layout to the other. Stripes never lose members
/// for a change.
fn has_room(scheme: Scheme, since: &Layout, target: &Layout) -> bool {
    if scheme.is_erasure_coded() && target.width() < scheme.width().min(since.width()) {
        return false;
    }

    let layouts = [since.clone(), target.clone()];
    plan::target_layout(scheme, &layouts, |_| NodeState::Up)
        .is_some_and(|chosen| chosen.epoch == target.epoch)
}

impl Obstacle {
    /// Returns what keeps an asset for which the layout has no room from being converted to replicas.
    fn to_conversion(view: &View<'_>, asset: &AssetRecord) -> Result<Option<Self>, TableError> {
        if !asset.scheme.is_erasure_coded() {
            return Ok(Some(Self::NodeMissing));
        }
        if !converts_on_shrink(asset) {
            return Ok(Some(if asset.damaged {
                Self::DamagedStripes
            } else {
                Self::ErasureChosen
            }));
        }
        if view.cluster_time()? < asset.no_migration_until {
            return Ok(Some(Self::MigrationCancelled));
        }

        let Some(tier) = SchemeFacts::from(asset).wanted_tier() else { return Ok(None) };
        let is_writable = view.tier(tier)?.is_some_and(|tier| tier.is_writable());
        Ok(if is_writable { None } else { Some(Self::TierUnavailable) })
    }

    /// Says which videos cannot move to a layout of so many nodes, and why.
    pub(super) fn describe(self, unplaceable: &Unplaceable, nodes: usize) -> String {
        let videos = counted(unplaceable.assets, "video");
        let needed = unplaceable.width;
        match self {
            Self::ErasureChosen => {
                format!(
                    "erasure coding was chosen for {videos}, and needs {needed} nodes; only {nodes} would remain"
                )
            }
            Self::DamagedStripes => {
                format!(
                    "{videos} with erasure coding cannot be converted to replicas: the data is damaged"
                )
            }
            Self::MigrationCancelled => format!(
                "{videos} with erasure coding cannot be converted: the conversion job was cancelled"
            ),
            Self::TierUnavailable => format!(
                "{videos} with erasure coding cannot move to a tier: the tier is not writable"
            ),
            Self::NodeMissing => {
                format!("{videos} would lose another replica while a node is down")
            }
        }
    }

    /// Returns the hint that removes the obstacle, at least for the first videos.
    pub(super) fn remedy(self, unplaceable: &Unplaceable) -> String {
        let ids: Vec<_> = unplaceable.examples.iter().map(|video| video.short()).collect();
        let ids = ids.join(" ");
        match self {
            // The list leaves out the trash, so the ids are needed too.
            Self::ErasureChosen if unplaceable.assets > EXAMPLES_MAX as u64 => {
                format!(
                    "allow replicas again: `vsctl ls -q --filter scheme~erasure | vsctl redundancy clear {ids} -`"
                )
            }
            Self::ErasureChosen => format!("allow replicas again: `vsctl redundancy clear {ids}`"),
            Self::DamagedStripes => "repair the damage first; see `vsctl doctor`".to_owned(),
            Self::MigrationCancelled => {
                "find that job with `vsctl job ls --all`, and run `vsctl job retry JOB`".to_owned()
            }
            Self::TierUnavailable => "check the tier with `vsctl tier ls`".to_owned(),
            Self::NodeMissing => "bring that node back first; see `vsctl node ls`".to_owned(),
        }
    }
}
