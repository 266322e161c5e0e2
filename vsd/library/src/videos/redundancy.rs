//! The redundancy of videos: their scheme, the desired one, and the bytes that each takes.

use vs_core::{
    error::Failure,
    id::{AssetId, NodeId, TierId},
    layout::Scheme,
    limit::{PAGE_ITEMS_MAX, SLOT_NODES_MAX},
    state::NodeState,
    tier::estimated_objects,
};
use vs_wire::{scheme_to_wire, v1};
use vsd_base::{
    boxed,
    call::Call,
    rpc::{check_limit, page_start, previous_response},
};
use vsd_core_cluster::repair::{
    margin::spare_members,
    scheme_policy::{
        self, DesiredScheme, ErasureDeferral, RedundancyPolicy, SchemeFacts, SchemeReason,
        Temperature,
    },
    waiting::{WaitReason, admit_scheme_change},
};
use vsd_core_state::meta::table::videos::Videos;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        Command, View,
        table::{AssetRecord, ClusterTime, JobKind, Redundancy, SettingName, VideoRecord},
    },
};

use super::{
    find::{asset_of, find_own_content, find_video},
    packs::find_pack,
    service::Library,
};
use crate::upload::begin::find_redundancy;

/// What to do about a damaged video, in the order of what costs least.
pub const DAMAGE_ADVICE: &str = "first start nodes that are down, mount missing disks and \
                                        re-add removed nodes with `vsd rejoin`; only then run \
                                        `vsctl backup restore DIR ID`, \
                                        or upload the same file again";
/// What to do about a damaged video in a library that has never had a second node.
pub const LONE_DAMAGE_ADVICE: &str = "mount any disk that is missing; then run `vsctl backup restore DIR ID`, or upload the \
     same file again. Failing that, `vsctl download ID --salvage` recovers what is left";

/// Bytes on disk under another scheme, with parity chunks as long as the mean chunk of their track.
fn estimated_bytes(asset: &AssetRecord, scheme: Scheme, room: usize) -> u64 {
    if !scheme.is_erasure_coded() {
        return asset.replicated_bytes(scheme, room);
    }

    let data = scheme.data_count() as u64;
    let parity = scheme.parity_count() as u64;
    let parity_of = |track: &vs_core::manifest::Track| {
        let chunk = track.bytes.checked_div(track.chunks).unwrap_or(0);
        track.chunks.div_ceil(data).saturating_mul(parity).saturating_mul(chunk)
    };
    asset.track_bytes() + asset.stored_tracks().map(parity_of).sum::<u64>()
}

/// What an asset would take with three replicas, and with each erasure scheme.
fn estimates(asset: &AssetRecord) -> Vec<v1::SchemeEstimate> {
    let schemes = [Scheme::REPLICATED].into_iter().chain(Scheme::ERASURE_SCHEMES);
    let estimate = |scheme: Scheme| v1::SchemeEstimate {
        scheme: Some(scheme_to_wire(scheme)),
        physical_bytes: estimated_bytes(asset, scheme, scheme.width()),
    };
    schemes.map(estimate).collect()
}

/// The risks that an owner accepts by choosing a scheme. Only schemes with one parity chunk have any.
pub fn scheme_warnings(view: &View<'_>, scheme: Scheme) -> Result<Vec<String>, Failure> {
    let Some(warning) = scheme.single_parity_warning() else { return Ok(Vec::new()) };

    let mut warnings = vec![warning];
    let nodes = RedundancyPolicy::from_settings(*view)?.storage_nodes;
    if nodes < scheme.width() {
        warnings.push(format!(
            "it needs {} nodes, so videos get replicas while there are only {nodes}",
            scheme.width()
        ));
    } else if nodes == scheme.width() {
        warnings.push(format!(
            "with only {} nodes, the parity of a failed node cannot be rebuilt until it is back or replaced",
            scheme.width()
        ));
    }
    if view.notes()?.last_backup().is_none() {
        warnings.push("there is no backup; make one first: `vsctl backup create DIR`".to_owned());
    }
    Ok(warnings)
}

pub(super) fn describe_scheme(
    view: &View<'_>,
    scheme: Scheme,
    tier: Option<TierId>,
) -> Result<v1::Scheme, Failure> {
    Ok(v1::Scheme { tier: view.tier_name(tier)?.unwrap_or_default(), ..scheme_to_wire(scheme) })
}

/// About how many objects a move writes, and how many it reads. Each new one is read back.
fn requests_for_move(asset: &AssetRecord, to: Option<TierId>) -> (u64, u64) {
    if asset.tier() == to {
        return (0, 0);
    }
    let written = to.map_or(0, |_| {
        estimated_objects(asset.track_bytes(), asset.stored_tracks().count() as u64)
    });
    (written, written + asset.object_count())
}

/// Whether each video outside the trash that has the files of this asset has a certain redundancy.
fn all_videos_have(
    view: &View<'_>,
    files: &AssetRecord,
    redundancy: Redundancy,
) -> Result<bool, Failure> {
    for pack in view.videos_of(files.id, PAGE_ITEMS_MAX)? {
        if pack.videos_of_pack().next().is_none() {
            return Ok(false);
        }
        for video in pack.videos_of_pack().filter_map(|id| view.video(id).transpose()) {
            let video = video?;
            if video.trashed.is_none() && asset_of(view, &video)?.redundancy != redundancy {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

pub(crate) fn format_redundancy(redundancy: Redundancy) -> String {
    match redundancy {
        // Backups store this text, and a tier in a field of its own.
        Redundancy::Auto | Redundancy::Tier(_) => "auto".to_owned(),
        Redundancy::Replicate(copies) => format!("replicate:{copies}"),
        Redundancy::Erasure => "erasure".to_owned(),
        Redundancy::NarrowErasure { data, parity } => Scheme::Erasure { data, parity }.to_option(),
    }
}

/// What the desired scheme of every asset depends on.
#[derive(Debug)]
pub struct PolicyContext {
    policy: RedundancyPolicy,
    now: ClusterTime,
    /// How many replicas the current layout has room for.
    room: usize,
    /// How many nodes of the layout are not down.
    up: usize,
    /// A node of the layout that is down.
    down_node: Option<NodeId>,
}

impl PolicyContext {
    /// The scheme that an asset of the catalog should have. Its recent views are read only if those of
    /// all time are enough to matter.
    pub fn desired_of_summary(
        &self,
        view: &View<'_>,
        id: AssetId,
        asset: SchemeFacts,
        views_ever: u64,
    ) -> Result<DesiredScheme, Failure> {
        let is_cold = views_ever <= self.policy.cold_views.min(self.policy.hot_views);
        let views = if is_cold || self.policy.window.is_none() {
            views_ever
        } else {
            self.views_of(view, id)?
        };
        Ok(self.desired(asset, views))
    }

    fn views_of(&self, view: &View<'_>, asset: AssetId) -> Result<u64, Failure> {
        Ok(scheme_policy::total_views(*view, asset, &self.policy)?)
    }

    /// The scheme that an asset with this many views should have.
    fn desired(&self, asset: SchemeFacts, views: u64) -> DesiredScheme {
        scheme_policy::desired_scheme(asset, views, self.now, &self.policy, self.room)
    }

    /// Returns the scheme that an asset should have. Reads its view count only if the policy depends on it.
    fn desired_in(&self, view: &View<'_>, asset: &AssetRecord) -> Result<DesiredScheme, Failure> {
        Ok(match self.desired(asset.into(), 0) {
            DesiredScheme {
                reason: SchemeReason::Views(_) | SchemeReason::RecentViews { .. },
                ..
            } => self.desired(asset.into(), self.views_of(view, asset.id)?),
            desired => desired,
        })
    }

    /// Says how many nodes an asset with this scheme waits for, if it is to be erasure-coded and cannot be yet.
    pub fn deferral(&self, desired: &DesiredScheme, scheme: Scheme) -> Option<ErasureDeferral> {
        if let Some(deferred) = desired.deferred {
            return Some(ErasureDeferral { nodes: self.up, ..deferred });
        }

        let needed = desired.scheme.width();
        let becomes_coded = desired.scheme.is_erasure_coded() && desired.scheme != scheme;
        (becomes_coded && self.up < needed).then_some(ErasureDeferral { needed, nodes: self.up })
    }

    /// Whether the policy wants to erasure-code an asset with this many views.
    fn is_cold(&self, asset: &AssetRecord, views: u64) -> bool {
        let facts = SchemeFacts::from(asset);
        let (temperature, _) = scheme_policy::temperature(facts, views, self.now, &self.policy);
        facts.redundancy == Redundancy::Auto
            && facts.wanted_tier().is_none()
            && temperature == Temperature::Cold
    }
}

impl Library {
    /// Reads the policy, the current layout and the states of the nodes, once for many assets.
    pub fn policy_context(&self, view: &View<'_>) -> Result<PolicyContext, Failure> {
        let layout = self.meta.layouts().current(view)?;
        let cluster = self.meta.watch_cluster_state().borrow().clone();
        let down: Vec<_> = cluster
            .nodes
            .iter()
            .filter(|node| node.status() == NodeState::Down)
            .map(|node| node.id)
            .collect();
        let placed_on = layout.iter().flat_map(|layout| &layout.nodes).map(|node| node.id);
        let (down, up): (Vec<_>, Vec<_>) = placed_on.partition(|node| down.contains(&node.0));

        Ok(PolicyContext {
            policy: RedundancyPolicy::from_settings(*view)?,
            now: view.cluster_time()?,
            room: layout.map_or(0, |layout| layout.width()),
            up: up.len(),
            down_node: down.first().copied(),
        })
    }

    /// Why the leader cannot begin to give an asset its desired scheme, as far as this node can tell.
    fn wait_reason(
        &self,
        view: &View<'_>,
        asset: &AssetRecord,
        desired: &DesiredScheme,
        context: &PolicyContext,
    ) -> Result<Option<WaitReason>, Failure> {
        if desired.is_met_by(asset) || asset.pending.is_some() {
            return Ok(None);
        }
        if let Some(node) = context.down_node {
            return Ok(Some(WaitReason::NodeDown(node)));
        }
        if desired.tier.is_some() {
            return Ok(None);
        }

        let layouts = self.meta.layouts();
        let placed = layouts.get(view, asset.placement_epoch)?;
        let Some((placed, target)) = placed.zip(layouts.current(view)?) else { return Ok(None) };
        let usage = self.meta.cluster_view().disk_usage();
        Ok(admit_scheme_change(view, asset, desired.scheme, (&placed, &target), &usage).err())
    }

    /// Why an asset cannot have its desired scheme yet; empty when it can.
    pub(crate) fn deferral_reason(
        view: &View<'_>,
        asset: &AssetRecord,
        context: &PolicyContext,
    ) -> Result<String, Failure> {
        if context.up >= SLOT_NODES_MAX {
            return Ok(String::new());
        }
        let desired = context.desired_in(view, asset)?;
        Ok(deferral_text(&desired, asset, context))
    }

    /// How far the change to the desired scheme is; empty if the asset has it.
    pub(crate) fn scheme_change(
        &self,
        view: &View<'_>,
        asset: &AssetRecord,
        context: &PolicyContext,
    ) -> Result<String, Failure> {
        let desired = context.desired_in(view, asset)?;
        if desired.is_met_by(asset) {
            return Ok(String::new());
        }
        let wait_reason = self.wait_reason(view, asset, &desired, context)?;
        let desired = scheme_policy::scheme_label(view, desired.scheme, desired.tier)?;
        if let Some(reason) = wait_reason {
            return Ok(format!("waiting to be changed to {desired}: {reason}"));
        }

        let jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
        let migration = jobs.iter().find(|job| {
            job.kind == JobKind::Migrate && job.asset == Some(asset.id) && !job.state.is_over()
        });
        let progress = match migration {
            Some(job) => format!(
                "{} % ({})",
                (job.bytes_done * 100).checked_div(job.bytes_total).unwrap_or(0),
                job.id
            ),
            None => "0 %, queued".to_owned(),
        };
        Ok(format!("being changed to {desired}: {progress}"))
    }

    fn redundancy_of(
        &self,
        view: &View<'_>,
        video: &VideoRecord,
        asset: &AssetRecord,
        context: &PolicyContext,
    ) -> Result<v1::RedundancyInfo, Failure> {
        let views = context.views_of(view, asset.id)?;
        let desired = context.desired(asset.into(), views);
        let room = self.meta.layouts().width(view, asset.placement_epoch)?;
        let physical = asset.physical_bytes(room);
        let (put_requests, get_requests) = requests_for_move(asset, desired.tier);
        let chosen_tier =
            if let Redundancy::Tier(tier) = asset.redundancy { Some(tier) } else { None };
        let wanted_bytes = if desired.is_met_by(asset) {
            physical
        } else if desired.tier.is_some() {
            0
        } else {
            estimated_bytes(asset, desired.scheme, context.room)
        };

        let mut note = deferral_text(&desired, asset, context);
        if note.is_empty()
            && let Some(reason) = self.wait_reason(view, asset, &desired, context)?
        {
            note = format!("waiting, because {reason}");
        }

        Ok(v1::RedundancyInfo {
            video: video.id.to_string(),
            title: video.naming().title,
            scheme: Some(describe_scheme(view, asset.scheme, asset.tier())?),
            wanted: Some(describe_scheme(view, desired.scheme, desired.tier)?),
            chosen: format_redundancy(asset.redundancy),
            why: desired.reason.to_string(),
            note,
            views,
            age_ms: context.now.0.saturating_sub(asset.created_at.0),
            logical_bytes: asset.track_bytes(),
            physical_bytes: physical,
            wanted_bytes,
            stand_ins: asset.handoffs,
            owed: asset.missing_replicas,
            pending: asset
                .pending
                .filter(|pending| pending.lease.is_none())
                .map(|pending| describe_scheme(view, pending.scheme, pending.tier))
                .transpose()?,
            asset: asset.id.0,
            shared_with: Vec::new(),
            chosen_tier: view.tier_name(chosen_tier)?.unwrap_or_default(),
            put_requests,
            get_requests,
            estimates: estimates(asset),
            is_cold: context.is_cold(asset, views),
            warnings: Vec::new(),
        })
    }

    /// A page of the videos that the caller may see, with their schemes.
    #[boxed]
    pub async fn list_redundancies(
        &self,
        caller: &Caller,
        request: v1::ListRedundancyRequest,
    ) -> Result<v1::ListRedundancyResponse, Failure> {
        let limit = check_limit(request.limit)?;
        let (state, age_ms) = self.meta.read_with(request.consistency()).await?;
        let view = state.view();
        let context = self.policy_context(&view)?;

        let of = |video: &VideoRecord| {
            let asset = asset_of(&view, video)?;
            self.redundancy_of(&view, video, &asset, &context)
        };
        let mut answer =
            v1::ListRedundancyResponse { age_ms, ..v1::ListRedundancyResponse::default() };
        if !request.video.is_empty() {
            let record = match find_pack(&view, caller, &request.video)? {
                Some(pack) => pack,
                None => find_video(&view, caller, &request.video)?,
            };
            answer.items.push(of(&record)?);
            return Ok(answer);
        }

        let visibility = Visibility::new(&view, caller)?;
        for video in view.records::<Videos>(page_start(&request.page_token)?) {
            let video = &video?;
            if video.trashed.is_none() && visibility.sees(video) {
                if answer.items.len() == limit {
                    answer.next_page_token =
                        answer.items.last().map(|info| info.video.clone()).unwrap_or_default();
                    return Ok(answer);
                }
                answer.items.push(of(video)?);
            }
        }
        Ok(answer)
    }

    /// Gives the files of a video the redundancy that was chosen for it.
    ///
    /// Other videos may share some, such as the index of a card. Those files follow only if all their videos agree, or if
    /// the new scheme survives more losses than their present one.
    async fn set_redundancy_of_files(
        &self,
        call: &Call,
        video: &VideoRecord,
        redundancy: Redundancy,
    ) -> Result<(), Failure> {
        let state = self.meta.read().await?;
        let view = state.view();

        let mut following = Vec::new();
        for pack in view.packs_of(video.id)?.into_iter().filter(|pack| pack.trashed.is_none()) {
            let asset = asset_of(&view, &pack)?;
            let spare = |scheme: Scheme| spare_members(scheme, scheme.width());
            let is_safer = asset.tier().is_none()
                && redundancy.scheme().is_some_and(|new| spare(new) > spare(asset.scheme));
            if asset.redundancy != redundancy
                && (is_safer || all_videos_have(&view, &asset, redundancy)?)
            {
                following.push(pack.id);
            }
        }

        for video in following {
            self.meta
                .change(&call.repeatable(), Command::RedundancySet { video, redundancy }, false)
                .await?;
        }
        Ok(())
    }

    /// Chooses the scheme of a video with its files, and so of all that share its content.
    #[boxed]
    pub async fn change_redundancy(
        &self,
        call: &Call,
        request: v1::SetRedundancyRequest,
    ) -> Result<v1::RedundancyInfo, Failure> {
        let state = self.meta.read().await?;
        let redundancy = find_redundancy(&state.view(), &request.redundancy)?;
        let before = previous_response(&state.view(), call)?;
        let video = find_own_content(&state.view(), &call.caller, &request.video)?;
        let sharing = state.view().videos_of(video.asset, PAGE_ITEMS_MAX)?;
        let shared_with = sharing
            .into_iter()
            .filter(|other| other.id != video.id)
            .map(|other| other.naming().title)
            .collect();

        let warnings = match redundancy.scheme() {
            Some(scheme) => scheme_warnings(&state.view(), scheme)?,
            None => Vec::new(),
        };

        let set = Command::RedundancySet { video: video.id, redundancy };
        match before {
            Some(response) => drop(response.into_result()?),
            None if request.dry_run => {
                self.meta.dry_run(set).await?.into_result()?;
                let view = state.view();
                let context = self.policy_context(&view)?;
                let is_policy_on = view.setting(SettingName::TierAuto)? > 0;
                let asset = asset_of(&view, &video)?.with_redundancy(redundancy, is_policy_on);
                return Ok(v1::RedundancyInfo {
                    shared_with,
                    warnings,
                    ..self.redundancy_of(&view, &video, &asset, &context)?
                });
            }
            None => drop(self.meta.propose_for(call, set).await?.into_result()?),
        }
        self.set_redundancy_of_files(call, &video, redundancy).await?;

        let state = self.meta.read().await?;
        let view = state.view();
        let context = self.policy_context(&view)?;
        Ok(v1::RedundancyInfo {
            shared_with,
            warnings,
            ..self.redundancy_of(&view, &video, &asset_of(&view, &video)?, &context)?
        })
    }
}

/// Why an asset is not erasure-coded yet, if it should be.
fn deferral_text(desired: &DesiredScheme, asset: &AssetRecord, context: &PolicyContext) -> String {
    let needed = asset.scheme.width();
    match context.deferral(desired, asset.scheme) {
        Some(deferral) => deferral.to_string(),
        None if asset.has_uncoded_tracks() && context.up < needed => {
            format!("new tracks stay replicated until {needed} nodes are up")
        }
        None => String::new(),
    }
}
