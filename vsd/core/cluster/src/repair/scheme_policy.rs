//! The desired redundancy scheme of an asset: what its owner chose, or else what its age and its
//! recent views suggest.
//!
//! Invariants:
//! - Between the two view limits an asset keeps its scheme, so that it does not change back and
//!   forth.
//! - The views of all time count until days have been counted for a whole window, so that an upgrade
//!   does not make every video cold.
//! - An asset becomes erasure coded only when there is a node for each member of a stripe. When
//!   nodes leave, it gets replicas again, unless somebody has chosen erasure coding for it: replicas
//!   need up to twice the space.
//! - While an outage leaves fewer than three nodes, stripes stay as they are. The node may return.
//! - This only says what is desired. A change begins once the nodes have [room](super::room) for it.

use std::fmt;

use vs_core::{
    id::{AssetId, TierId},
    layout::{DesiredState, Scheme},
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, ClusterTime, Redundancy, Role, SettingName, daily_views::Day},
};

/// The settings that decide between replicas and erasure coding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RedundancyPolicy {
    /// An erasure coded asset with more views than this becomes hot.
    pub hot_views: u64,
    /// A replicated asset with at most this many views becomes cold.
    pub cold_views: u64,
    /// A younger asset is always hot.
    pub min_age_ms: u64,
    /// The scheme of a hot asset.
    pub replicas: Scheme,
    /// The scheme of a cold asset.
    pub erasure: Scheme,
    /// The storage nodes that the operator has not drained or removed, whether they are up or not.
    pub storage_nodes: usize,
    /// The period in which views count. With `None`, all views count.
    pub window: Option<ViewWindow>,
}

/// The last days, whose views count as recent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViewWindow {
    first: Day,
    days: u32,
}

impl RedundancyPolicy {
    /// Reads the policy from the cluster's settings.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn from_settings(view: View<'_>) -> Result<Self, TableError> {
        let days = u32::try_from(view.setting(SettingName::PolicyViewDays)?).unwrap_or(u32::MAX);
        let mut storage_nodes = view.all_nodes()?;
        storage_nodes
            .retain(|node| node.has_role(Role::Storage) && node.desired_state == DesiredState::In);

        Ok(Self {
            erasure: view.cold_scheme()?,
            storage_nodes: storage_nodes.len(),
            window: view.counted_window(days)?.map(|first| ViewWindow { first, days }),
            hot_views: view.setting(SettingName::PolicyHotViews)?,
            cold_views: view.setting(SettingName::PolicyColdViews)?,
            min_age_ms: view.setting(SettingName::PolicyMinAge)?,
            replicas: view.default_replicas()?,
        })
    }
}

/// How much an asset is in demand, and so which scheme suits it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Temperature {
    /// Full replicas: fast to read.
    Hot,
    /// Erasure coded: safe and small.
    Cold,
}

/// Why an asset should have a scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SchemeReason {
    Requested,
    /// Younger than `policy.min_age`.
    New,
    /// The views of all time.
    Views(u64),
    RecentViews {
        views: u64,
        days: u32,
    },
    /// The asset's last migration was cancelled recently.
    Cancelled,
    /// The [policy of tiers](crate::tier::policy) has sent it there.
    Assigned,
}

impl fmt::Display for SchemeReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Requested => f.write_str("requested"),
            Self::Assigned => f.write_str("tier.auto"),
            Self::New => f.write_str("new"),
            Self::Cancelled => f.write_str("its migration was cancelled"),
            Self::Views(1) => f.write_str("1 view"),
            Self::Views(views) => write!(f, "{views} views"),
            Self::RecentViews { views, days } => {
                write!(f, "{} in {}", counted(*views, "view"), counted(u64::from(*days), "day"))
            }
        }
    }
}

/// The layout has too few nodes for erasure coding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ErasureDeferral {
    pub needed: usize,
    pub nodes: usize,
}

impl ErasureDeferral {
    /// Whether there are enough nodes for another erasure scheme.
    #[must_use]
    pub fn has_narrower_scheme(self) -> bool {
        Scheme::ERASURE_SCHEMES.iter().any(|scheme| scheme.width() <= self.nodes)
    }
}

impl fmt::Display for ErasureDeferral {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "erasure coding needs {} nodes ({} up)", self.needed, self.nodes)
    }
}

/// The scheme that an asset should have, and why.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DesiredScheme {
    pub scheme: Scheme,
    /// With a tier, `scheme` is only for tracks that are added later, until they follow.
    pub tier: Option<TierId>,
    pub reason: SchemeReason,
    /// Why the asset does not get the scheme that the policy suggests.
    pub deferred: Option<ErasureDeferral>,
}

impl DesiredScheme {
    fn in_tier(tier: TierId, reason: SchemeReason) -> Self {
        Self { scheme: Scheme::REPLICATED, tier: Some(tier), reason, deferred: None }
    }

    /// Whether the asset needs no migration.
    #[must_use]
    pub fn is_met_by(&self, asset: &AssetRecord) -> bool {
        let is_in_place = asset.tierable_tracks().all(|track| track.tier() == self.tier);
        let has_scheme = self.scheme == asset.scheme && !asset.has_uncoded_tracks();
        self.reason == SchemeReason::Cancelled || (has_scheme && is_in_place)
    }
}

/// `replicate(3)`, or `tier:cold`.
///
/// # Errors
/// When the tables cannot be read.
pub fn scheme_label(
    view: &View<'_>,
    scheme: Scheme,
    tier: Option<TierId>,
) -> Result<String, TableError> {
    Ok(view.tier_name(tier)?.map_or_else(|| scheme.to_string(), |name| format!("tier:{name}")))
}

/// What the scheme of an asset depends on, besides its views.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SchemeFacts {
    pub scheme: Scheme,
    pub tier: Option<TierId>,
    pub redundancy: Redundancy,
    assigned_tier: Option<TierId>,
    pub created_at: ClusterTime,
    no_migration_until: ClusterTime,
}

impl From<&AssetRecord> for SchemeFacts {
    fn from(asset: &AssetRecord) -> Self {
        let &AssetRecord { scheme, redundancy, created_at, no_migration_until, .. } = asset;
        let assigned_tier = asset.assignment.map(|assignment| assignment.tier);
        Self {
            scheme,
            tier: asset.tier(),
            redundancy,
            assigned_tier,
            created_at,
            no_migration_until,
        }
    }
}

impl SchemeFacts {
    /// The tier that somebody, or else the policy, has chosen.
    #[must_use]
    pub fn wanted_tier(&self) -> Option<TierId> {
        if let Redundancy::Tier(tier) = self.redundancy { Some(tier) } else { self.assigned_tier }
    }
}

/// The views that count by the policy, of all videos that share the asset.
///
/// # Errors
/// When the tables cannot be read.
pub fn total_views(
    view: View<'_>,
    asset: AssetId,
    policy: &RedundancyPolicy,
) -> Result<u64, TableError> {
    let mut total: u64 = 0;
    for video in view.videos_of(asset, PAGE_ITEMS_MAX)? {
        let views = match policy.window {
            Some(window) if video.views > 0 => view.views_since(video.id, window.first)?.views,
            _ => video.views,
        };
        total = total.saturating_add(views);
    }
    Ok(total)
}

/// Whether an asset is hot or cold, by its age and its views.
#[must_use]
pub fn temperature(
    asset: impl Into<SchemeFacts>,
    views: u64,
    now: ClusterTime,
    policy: &RedundancyPolicy,
) -> (Temperature, SchemeReason) {
    let asset = asset.into();
    if asset.created_at.plus_ms(policy.min_age_ms) > now {
        return (Temperature::Hot, SchemeReason::New);
    }

    // If the cold limit is above the hot one, the hot limit counts for both.
    let limit = if asset.scheme.is_erasure_coded() {
        policy.hot_views
    } else {
        policy.cold_views.min(policy.hot_views)
    };
    let temperature = if views > limit { Temperature::Hot } else { Temperature::Cold };
    let reason = match policy.window {
        Some(ViewWindow { days, .. }) => SchemeReason::RecentViews { views, days },
        None => SchemeReason::Views(views),
    };
    (temperature, reason)
}

/// Whether an asset's stripes become replicas once the layout is too small for them. Those of a
/// damaged asset cannot be read.
#[must_use]
pub fn converts_on_shrink(asset: &AssetRecord) -> bool {
    asset.scheme.is_erasure_coded() && !asset.has_chosen_stripes() && !asset.damaged
}

/// Whether a layout is too small even for replicas, but only because nodes are down.
fn waits_out_outage(scheme: Scheme, policy: &RedundancyPolicy, layout_nodes: usize) -> bool {
    layout_nodes < Scheme::REPLICATED.width() && policy.storage_nodes >= scheme.width()
}

/// The scheme of an asset with so many views, on a layout of so many nodes.
#[must_use]
pub fn desired_scheme(
    asset: impl Into<SchemeFacts>,
    views: u64,
    now: ClusterTime,
    policy: &RedundancyPolicy,
    layout_nodes: usize,
) -> DesiredScheme {
    let asset = asset.into();
    if now < asset.no_migration_until {
        return DesiredScheme {
            scheme: asset.scheme,
            tier: asset.tier,
            reason: SchemeReason::Cancelled,
            deferred: None,
        };
    }

    if let Some(tier) = asset.assigned_tier {
        return DesiredScheme::in_tier(tier, SchemeReason::Assigned);
    }

    if let Redundancy::Tier(tier) = asset.redundancy {
        return DesiredScheme::in_tier(tier, SchemeReason::Requested);
    }

    let (scheme, why) = match asset.redundancy.scheme() {
        Some(chosen) => (chosen, SchemeReason::Requested),
        None => match temperature(asset, views, now, policy) {
            (Temperature::Hot, why) => (policy.replicas, why),
            (Temperature::Cold, why) => (policy.erasure, why),
        },
    };
    if !scheme.is_erasure_coded() || layout_nodes >= scheme.width() {
        return DesiredScheme { scheme, tier: None, reason: why, deferred: None };
    }

    // The layout is too small for a stripe. Only some stripes stay, and all others are deferred.
    let is_requested = why == SchemeReason::Requested;
    if asset.scheme == scheme && (is_requested || waits_out_outage(scheme, policy, layout_nodes)) {
        return DesiredScheme { scheme: asset.scheme, tier: None, reason: why, deferred: None };
    }
    DesiredScheme {
        scheme: policy.replicas,
        tier: None,
        reason: why,
        deferred: Some(ErasureDeferral { needed: scheme.width(), nodes: layout_nodes }),
    }
}

#[cfg(test)]
mod tests {
    use vs_core::id::NodeId;
    use vs_core::unit::DAY_MS;
    use vsd_core_state::{
        meta::{Command, CommandEntry, table::LeaderTerm},
        testing::{TestMeta, begin, video_id},
    };

    use super::*;

    const POLICY: RedundancyPolicy = RedundancyPolicy {
        window: None,
        hot_views: 1_000,
        cold_views: 800,
        min_age_ms: 24 * 3_600_000,
        replicas: Scheme::REPLICATED,
        erasure: Scheme::ERASURE_CODED,
        storage_nodes: 1,
    };
    const NARROW: Scheme = Scheme::Erasure { data: 2, parity: 1 };
    const OLD: ClusterTime = ClusterTime(POLICY.min_age_ms);
    const YOUNG: ClusterTime = ClusterTime(POLICY.min_age_ms - 1);

    fn asset(scheme: Scheme, redundancy: Redundancy) -> AssetRecord {
        let mut context = TestMeta::new();
        let id = context.open(begin(1));
        let asset = context.view().asset(id).expect("readable").expect("known");
        AssetRecord { scheme, redundancy, ..asset }
    }

    fn auto(scheme: Scheme, views: u64, now: ClusterTime) -> DesiredScheme {
        desired_scheme(&asset(scheme, Redundancy::Auto), views, now, &POLICY, 5)
    }

    #[test]
    fn temperature_follows_age_and_views_with_hysteresis() {
        let hot = Scheme::REPLICATED;
        let cold = Scheme::ERASURE_CODED;
        for (scheme, views, now, desired) in [
            (hot, 0, YOUNG, hot),
            (cold, 0, YOUNG, hot),
            (hot, 0, OLD, cold),
            (hot, 800, OLD, cold),
            (hot, 801, OLD, hot),
            (cold, 1_000, OLD, cold),
            (cold, 1_001, OLD, hot),
            (Scheme::Replicate(5), 1_001, OLD, hot),
        ] {
            let found = auto(scheme, views, now);
            assert_eq!((found.scheme, found.deferred), (desired, None), "{scheme} {views} {now:?}");
        }
        assert_eq!(
            [auto(hot, 0, YOUNG).reason, auto(hot, 7, OLD).reason],
            [SchemeReason::New, SchemeReason::Views(7)]
        );
    }

    #[test]
    fn swapped_limits_do_not_cause_flapping() {
        let policy = RedundancyPolicy { hot_views: 10, cold_views: 20, ..POLICY };
        for views in 0..30 {
            let next = |scheme| {
                desired_scheme(&asset(scheme, Redundancy::Auto), views, OLD, &policy, 5).scheme
            };
            let first = next(Scheme::REPLICATED);
            assert_eq!(next(first), first, "{views}");
        }
    }

    #[test]
    fn requested_redundancy_wins() {
        let desired = |redundancy, views| {
            desired_scheme(&asset(Scheme::REPLICATED, redundancy), views, YOUNG, &POLICY, 5)
        };
        let queries = |scheme| DesiredScheme {
            scheme,
            tier: None,
            reason: SchemeReason::Requested,
            deferred: None,
        };
        assert_eq!(desired(Redundancy::Erasure, u64::MAX), queries(Scheme::ERASURE_CODED));
        assert_eq!(desired(Redundancy::Replicate(2), 0), queries(Scheme::Replicate(2)));
    }

    #[test]
    fn erasure_coding_is_deferred_on_too_few_nodes() {
        let desired =
            |scheme| desired_scheme(&asset(scheme, Redundancy::Erasure), 0, OLD, &POLICY, 3);
        let replicated = desired(Scheme::Replicate(1));
        assert_eq!(replicated.scheme, Scheme::REPLICATED);
        let report = replicated.deferred.map(|deferred| deferred.to_string());
        assert_eq!(report.as_deref(), Some("erasure coding needs 5 nodes (3 up)"));
        assert_eq!(
            (desired(Scheme::ERASURE_CODED).scheme, desired(Scheme::ERASURE_CODED).deferred),
            (Scheme::ERASURE_CODED, None),
            "it stays"
        );
        let copies = desired_scheme(
            &asset(Scheme::ERASURE_CODED, Redundancy::Replicate(3)),
            0,
            OLD,
            &POLICY,
            3,
        );
        assert_eq!((copies.scheme, copies.deferred), (Scheme::REPLICATED, None));
    }

    #[test]
    fn stripes_that_nobody_chose_become_replicas_on_too_few_nodes() {
        let cold = asset(Scheme::ERASURE_CODED, Redundancy::Auto);
        let on = |nodes| desired_scheme(&cold, 0, OLD, &POLICY, nodes).scheme;
        assert_eq!(
            [3, 4, 5].map(on),
            [Scheme::REPLICATED, Scheme::REPLICATED, Scheme::ERASURE_CODED]
        );
    }

    #[test]
    fn only_cold_assets_get_the_scheme_of_the_setting() {
        let policy = RedundancyPolicy { erasure: NARROW, storage_nodes: 3, ..POLICY };
        let replicated = asset(Scheme::REPLICATED, Redundancy::Auto);
        let desired = |views, now| desired_scheme(&replicated, views, now, &policy, 3).scheme;
        assert_eq!(desired(0, OLD), NARROW);
        assert_eq!([desired(0, YOUNG), desired(801, OLD)], [Scheme::REPLICATED; 2]);
    }

    #[test]
    fn stripes_on_three_nodes_outlast_an_outage_but_not_a_removal() {
        let cold = asset(NARROW, Redundancy::Auto);
        let on_two_nodes = |storage_nodes| {
            let policy = RedundancyPolicy { erasure: NARROW, storage_nodes, ..POLICY };
            desired_scheme(&cold, 0, OLD, &policy, 2).scheme
        };
        assert_eq!([3, 2].map(on_two_nodes), [NARROW, Scheme::REPLICATED]);
    }

    #[test]
    fn narrow_stripes_become_replicas_while_a_chosen_wider_scheme_is_deferred() {
        let desired = desired_scheme(&asset(NARROW, Redundancy::Erasure), 0, OLD, &POLICY, 3);
        assert_eq!(desired.scheme, Scheme::REPLICATED);
        assert_eq!(desired.deferred, Some(ErasureDeferral { needed: 5, nodes: 3 }));
    }

    #[test]
    fn views_are_summed_over_videos_of_the_asset() {
        use vsd_core_state::meta::{UploadBegin, table::OnDuplicate};
        let mut context = TestMeta::new();
        let first = context.upload(1, 1);
        let other = context.upload(2, 2);
        let second = context.open(UploadBegin { on_duplicate: OnDuplicate::New, ..begin(3) });
        context.store_original(3, second, vs_core::id::Ballot(1), 1);
        let counts = |n: u64| [(video_id(1), n), (video_id(3), 2), (video_id(9), 5)].into();
        context.run(Command::ViewsAdd { counts: counts(4) });
        assert_eq!(
            [first, other].map(|asset| total_views(context.view(), asset, &POLICY)),
            [Ok(6), Ok(0)]
        );
        context.run(Command::ViewsAdd { counts: counts(u64::MAX) });
        assert_eq!(total_views(context.view(), first, &POLICY), Ok(u64::MAX));
        assert_eq!(RedundancyPolicy::from_settings(context.view()), Ok(POLICY));
    }

    #[test]
    fn a_video_that_was_popular_cools_down_once_a_whole_window_has_been_counted() {
        let mut meta = TestMeta::new();
        meta.upload(1, 1);
        let asset = meta.view().video(video_id(1)).expect("readable").expect("listed").asset;
        meta.run(Command::SettingSet { name: SettingName::PolicyViewDays, value: 1 });
        meta.run(Command::SettingSet { name: SettingName::PolicyMinAge, value: 0 });

        let run_at = |meta: &mut TestMeta, wall_ms, command| {
            meta.apply_entry(CommandEntry { wall_ms, client: None, command });
        };
        let judged = |meta: &TestMeta| {
            let policy = RedundancyPolicy::from_settings(meta.view()).expect("readable");
            let views = total_views(meta.view(), asset, &policy).expect("readable");
            let (temperature, why) = temperature(&meta.asset(asset), views, OLD, &policy);
            (temperature, why.to_string())
        };

        run_at(&mut meta, 0, Command::ViewsAdd { counts: [(video_id(1), 5_000)].into() });
        run_at(&mut meta, DAY_MS, Command::ViewsAdd { counts: [(video_id(1), 3)].into() });
        let term = LeaderTerm::new(9, NodeId(1));
        for elapsed_ms in (300_000..=DAY_MS).step_by(300_000) {
            assert_eq!(judged(&meta), (Temperature::Hot, "5003 views".to_owned()));
            run_at(&mut meta, DAY_MS, Command::Tick { term, elapsed_ms });
        }
        assert_eq!(judged(&meta), (Temperature::Cold, "3 views in 1 day".to_owned()));
    }
}
