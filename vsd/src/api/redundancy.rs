//! The redundancy of videos: their scheme, the desired one, and the bytes that each takes.
//!
//! The chunks of one video are counted by asking the nodes. A node that is down is not asked, and one that does not answer
//! in time counts as having none. The result is for people; nothing is decided by it.

use std::{collections::HashSet, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::ChunkHash,
    id::{NodeId, VideoId},
    layout::{Layout, Scheme},
    limit::{PAGE_ITEMS_MAX, STRIPE_DATA, STRIPE_PARITY},
    manifest::MisplacedReplica,
    state::{NodeState, ReplicaState},
    text::{copies_on_nodes, counted},
};
use vs_wire::{scheme_to_wire, v1};
use vsd_core::{
    cluster::ChunkQuery,
    meta::{
        Command, View,
        table::{AssetRecord, Redundancy, VideoRecord},
    },
    repair::{
        ChunkReport, MisplacedReplicas,
        plan::{GroupHealth, GroupPlacement},
        scheme_policy::{self, DesiredScheme, RedundancyPolicy, SchemeFacts, SchemeReason},
    },
};

use super::services::{Services, asset_of, find_own_content, find_video};
use crate::caller::this_request;
use crate::{
    cluster::chunks::ChunkQueryClient,
    meta::{CommandOrigin, StateRead},
    rpc::{check_limit, internal_error, page_start, previous_response},
    upload::begin::parse_redundancy,
};

/// How long a node may take to answer, while a person waits.
const NODE_TIMEOUT: Duration = Duration::from_secs(2);

/// Damaged videos that `vsctl status` names.
pub(super) const DAMAGED_TITLES_MAX: usize = 5;
/// What to do about a damaged video, in the order of what costs least.
pub(super) const DAMAGE_ADVICE: &str = "first start nodes that are down, mount missing disks and take removed nodes back \
    with `vsd rejoin`; only then upload the same file again";

/// A group with its misplaced replicas.
struct PlacedGroup {
    group: ChunkGroup,
    misplaced: Vec<MisplacedReplica>,
}

impl PlacedGroup {
    fn placing<'a>(&'a self, layout: &'a Layout) -> GroupPlacement<'a> {
        GroupPlacement {
            group: &self.group,
            placed_layout: layout,
            target: layout,
            fallback_layout: None,
            misplaced: &self.misplaced,
        }
    }

    /// Whether these chunks are enough to read it.
    fn reads(&self, chunks: &HashSet<ChunkHash>) -> bool {
        self.group.members.iter().filter(|member| chunks.contains(&member.hash)).count()
            >= self.group.data_count
    }
}

impl Services {
    /// Counts the healthy, degraded and missing chunks of an asset.
    pub(crate) async fn measure_redundancy(
        &self,
        state: StateRead,
        asset: AssetRecord,
    ) -> Result<v1::Redundancy, Failure> {
        let layout = self
            .meta
            .layouts()
            .get(&state.view(), asset.placement_epoch)
            .map_err(internal_error)?;
        let layout = layout.ok_or_else(|| {
            Failure::new(
                ErrorCode::Internal,
                format!("the layout of {} is missing", asset.placement_epoch),
            )
        })?;
        let infos = self.node_infos(&state.view())?;
        let (id, room) = (asset.id, layout.width());
        let (width, unwritten) = (asset.scheme.width(), asset.missing_replicas);
        // a small cluster with a copy on every node does the best that it can
        let is_on_all_nodes = !asset.scheme.is_erasure_coded()
            && infos.iter().filter(|info| info.state != "out").count() <= room;
        let mut answer = v1::Redundancy {
            stand_ins: asset.handoffs,
            owed: unwritten,
            ..v1::Redundancy::default()
        };
        // a long video has a hundred parts to decode
        let listed = tokio::task::spawn_blocking(move || groups(&state.view(), &asset)).await;
        let groups =
            listed.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))??;

        let nodes = ChunkQueryClient::with_timeout(NODE_TIMEOUT);
        let addr_of =
            |id: NodeId| infos.iter().find(|info| info.id == id.0).filter(|info| may_answer(info));
        let held = |node, chunks: Vec<ChunkHash>| {
            let (question, addr) =
                (ChunkQuery { node, asset: id, log_index: 0, verify_data: false }, addr_of(node));
            let nodes = &nodes;
            async move {
                match addr {
                    Some(info) => nodes.query_chunks(question, &info.addr, &chunks).await,
                    None => vec![ReplicaState::Unknown; chunks.len()],
                }
            }
        };
        let ask =
            async |desired: Vec<(NodeId, ChunkHash)>| ChunkReport::collect(desired, held).await;
        let report = ask(groups
            .iter()
            .flat_map(|placed| placed.placing(&layout).replicas_to_query())
            .collect())
        .await;
        let presence = |id| if addr_of(id).is_some() { NodeState::Up } else { NodeState::Down };
        let health = |placed: &PlacedGroup| {
            let found = placed
                .placing(&layout)
                .plan_repair(presence, |node, chunk| report.status(node, chunk))
                .health;
            // the layout has fewer nodes than the scheme needs
            if found == GroupHealth::Healthy && room < placed.group.width && !is_on_all_nodes {
                GroupHealth::Degraded
            } else {
                found
            }
        };
        let found: Vec<_> = groups.iter().map(|placed| (placed, health(placed))).collect();

        // like a reader, look on all nodes for chunks that are not where they belong
        let not_found = found.iter().filter(|(_, health)| *health == GroupHealth::Missing);
        let not_found: HashSet<_> = not_found
            .flat_map(|(placed, _)| &placed.group.members)
            .map(|member| member.hash)
            .collect();
        let everywhere = infos
            .iter()
            .flat_map(|info| not_found.iter().map(|chunk| (NodeId(info.id), *chunk)))
            .collect();
        let elsewhere: HashSet<_> = ask(everywhere).await.stored().collect();
        for (placed, health) in found {
            let data = u64::try_from(placed.group.data_count).unwrap_or(0);
            match health {
                GroupHealth::Healthy => answer.healthy += data,
                GroupHealth::Degraded => answer.degraded += data,
                GroupHealth::Missing if placed.reads(&elsewhere) => answer.degraded += data,
                GroupHealth::Missing => answer.missing += data,
            }
        }
        answer.note = note(room, width, is_on_all_nodes, unwritten, &report.unresponsive_nodes());
        Ok(answer)
    }
}

fn may_answer(info: &v1::NodeInfo) -> bool {
    !matches!(info.state.as_str(), "down" | "out")
}

/// Every group of an asset.
fn groups(view: &View<'_>, asset: &AssetRecord) -> Result<Vec<PlacedGroup>, Failure> {
    let misplaced = MisplacedReplicas::load(view, asset.id).map_err(internal_error)?;
    let mut all = Vec::new();
    for part in view.parts_of(asset) {
        for group in part.map_err(internal_error)?.groups(asset.id, asset.scheme) {
            all.push(PlacedGroup { misplaced: misplaced.of_group(&group), group });
        }
    }
    Ok(all)
}

fn note(
    room: usize,
    width: usize,
    is_on_all_nodes: bool,
    unwritten: u64,
    unresponsive: &[NodeId],
) -> String {
    let mut notes = Vec::new();
    if room < width {
        notes.push(match is_on_all_nodes {
            true => copies_on_nodes(room),
            false => format!("{room} of {width} replicas: the layout has no more nodes"),
        });
    }
    if unwritten > 0 {
        notes.push(format!("{unwritten} replicas are still to be written"));
    }
    if !unresponsive.is_empty() {
        let names: Vec<_> = unresponsive.iter().map(NodeId::to_string).collect();
        notes.push(format!("no answer from {}", names.join(" ")));
    }
    notes.join("; ")
}

/// Bytes on disk under another scheme, with parity chunks as long as the mean chunk of their track.
fn estimated_bytes(asset: &AssetRecord, scheme: Scheme, room: usize) -> u64 {
    if !scheme.is_erasure_coded() {
        return asset.replicated_bytes(scheme, room);
    }
    let (data, parity) = (STRIPE_DATA as u64, STRIPE_PARITY as u64);
    let parity_of = |track: &vs_core::manifest::Track| {
        let chunk = track.bytes.checked_div(track.chunks).unwrap_or(0);
        track.chunks.div_ceil(data).saturating_mul(parity).saturating_mul(chunk)
    };
    asset.track_bytes() + asset.tracks.iter().map(parity_of).sum::<u64>()
}

fn format_redundancy(redundancy: Redundancy) -> String {
    match redundancy {
        Redundancy::Auto => "auto".to_owned(),
        Redundancy::Replicate(copies) => format!("replicate:{copies}"),
        Redundancy::Erasure => "erasure".to_owned(),
    }
}

/// What the desired scheme of every asset depends on.
pub(crate) struct PolicyContext {
    policy: RedundancyPolicy,
    now: vsd_core::meta::table::ClusterTime,
    /// How many replicas the current layout has room for.
    room: usize,
    /// How many nodes of the layout are not down.
    up: usize,
}

impl PolicyContext {
    pub(super) fn desired(&self, asset: SchemeFacts, views: u64) -> DesiredScheme {
        scheme_policy::desired_scheme(asset, views, self.now, &self.policy, self.room)
    }

    /// The same with the views read, if they matter.
    fn desired_in(&self, view: &View<'_>, asset: &AssetRecord) -> Result<DesiredScheme, Failure> {
        Ok(match self.desired(asset.into(), 0) {
            DesiredScheme { reason: SchemeReason::Views(_), .. } => self.desired(
                asset.into(),
                scheme_policy::total_views(*view, asset.id).map_err(internal_error)?,
            ),
            desired => desired,
        })
    }

    /// Whether an asset waits for more nodes to be erasure-coded.
    pub(super) fn defers(&self, desired: &DesiredScheme, scheme: Scheme) -> bool {
        let becomes_coded = desired.scheme.is_erasure_coded() && !scheme.is_erasure_coded();
        desired.deferred.is_some() || (becomes_coded && self.up < desired.scheme.width())
    }
}

impl Services {
    pub(crate) fn policy_context(&self, view: &View<'_>) -> Result<PolicyContext, Failure> {
        let layout = self.meta.layouts().current(view).map_err(internal_error)?;
        let cluster = self.meta.watch_cluster_state().borrow().clone();
        let down: Vec<_> =
            cluster.nodes.iter().filter(|node| node.state == "down").map(|node| node.id).collect();
        let up = layout
            .iter()
            .flat_map(|layout| &layout.nodes)
            .filter(|node| !down.contains(&node.id.0))
            .count();
        Ok(PolicyContext {
            policy: RedundancyPolicy::from_settings(*view).map_err(internal_error)?,
            now: view.cluster_time().map_err(internal_error)?,
            room: layout.map_or(0, |layout| layout.width()),
            up,
        })
    }

    /// Why an asset cannot have its desired scheme yet; empty when it can.
    pub(crate) fn deferral_reason(
        view: &View<'_>,
        asset: &AssetRecord,
        context: &PolicyContext,
    ) -> Result<String, Failure> {
        if context.up >= Scheme::ERASURE_CODED.width() {
            return Ok(String::new());
        }
        let desired = context.desired_in(view, asset)?;
        Ok(deferral_text(&desired, asset, context))
    }

    /// How far the change to the desired scheme is; empty if the asset has it.
    pub(super) fn scheme_change(
        view: &View<'_>,
        asset: &AssetRecord,
        context: &PolicyContext,
    ) -> Result<String, Failure> {
        let desired = context.desired_in(view, asset)?.scheme;
        if desired == asset.scheme {
            return Ok(String::new());
        }
        let jobs = view.jobs(None, PAGE_ITEMS_MAX).map_err(internal_error)?;
        let progress = match jobs.iter().find(|job| {
            job.kind == vsd_core::meta::table::JobKind::Migrate
                && job.asset == Some(asset.id)
                && !job.state.is_over()
        }) {
            Some(job) => format!(
                "{} % ({})",
                (job.bytes_done * 100).checked_div(job.bytes_total).unwrap_or(0),
                job.id
            ),
            None => "0 %, waiting for its turn".to_owned(),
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
        let views = scheme_policy::total_views(*view, asset.id).map_err(internal_error)?;
        let desired = context.desired(asset.into(), views);
        let room =
            self.meta.layouts().width(view, asset.placement_epoch).map_err(internal_error)?;
        let physical = asset.physical_bytes(room);
        let is_as_desired = desired.scheme == asset.scheme;
        let wanted_bytes = if is_as_desired {
            physical
        } else {
            estimated_bytes(asset, desired.scheme, context.room)
        };
        Ok(v1::RedundancyInfo {
            video: video.id.to_string(),
            title: video.title.clone(),
            scheme: Some(scheme_to_wire(asset.scheme)),
            wanted: Some(scheme_to_wire(desired.scheme)),
            chosen: format_redundancy(asset.redundancy),
            why: desired.reason.to_string(),
            note: deferral_text(&desired, asset, context),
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
                .map(|pending| scheme_to_wire(pending.scheme)),
            asset: asset.id.0,
            shared_with: Vec::new(),
        })
    }

    pub(crate) async fn list_redundancies(
        &self,
        request: v1::ListRedundancyRequest,
    ) -> Result<v1::ListRedundancyResponse, Failure> {
        let limit = check_limit(request.limit)?;
        let (state, age_ms) = self.state(request.consistency()).await?;
        let view = state.view();
        let context = self.policy_context(&view)?;
        let of = |video: &VideoRecord| {
            let asset = asset_of(&view, video)?;
            self.redundancy_of(&view, video, &asset, &context)
        };
        let mut answer =
            v1::ListRedundancyResponse { age_ms, ..v1::ListRedundancyResponse::default() };
        if !request.video.is_empty() {
            answer.items.push(of(&find_video(&view, &request.video)?)?);
            return Ok(answer);
        }
        let mut after = page_start::<VideoId>(&request.page_token)?;
        loop {
            let page = view.videos(after, PAGE_ITEMS_MAX).map_err(internal_error)?;
            let Some(last) = page.last() else { return Ok(answer) };
            after = Some(last.id);
            for video in page
                .iter()
                .filter(|video| video.trashed.is_none() && this_request().caller.may_see(video))
            {
                if answer.items.len() == limit {
                    answer.next_page_token =
                        answer.items.last().map(|info| info.video.clone()).unwrap_or_default();
                    return Ok(answer);
                }
                answer.items.push(of(video)?);
            }
        }
    }

    pub(crate) async fn change_redundancy(
        &self,
        origin: CommandOrigin,
        request: v1::SetRedundancyRequest,
    ) -> Result<v1::RedundancyInfo, Failure> {
        let redundancy = parse_redundancy(&request.redundancy)?;
        let state = self.meta.read().await?;
        let before = previous_response(&state.view(), origin)?;
        let video = find_own_content(&state.view(), &request.video)?;
        let sharing =
            state.view().videos_of(video.asset, PAGE_ITEMS_MAX).map_err(internal_error)?;
        let shared_with = sharing
            .into_iter()
            .filter(|other| other.id != video.id)
            .map(|other| other.title)
            .collect();
        let set = Command::RedundancySet { video: video.id, redundancy };
        match before {
            Some(response) => drop(response.into_result()?),
            None if request.dry_run => {
                self.meta.dry_run(set).await?.into_result()?;
                let (view, context) = (state.view(), self.policy_context(&state.view())?);
                let asset = AssetRecord { redundancy, ..asset_of(&view, &video)? };
                return Ok(v1::RedundancyInfo {
                    shared_with,
                    ..self.redundancy_of(&view, &video, &asset, &context)?
                });
            }
            None => drop(self.meta.propose_for(origin, set).await?.into_result()?),
        }
        let state = self.meta.read().await?;
        let (view, context) = (state.view(), self.policy_context(&state.view())?);
        Ok(v1::RedundancyInfo {
            shared_with,
            ..self.redundancy_of(&view, &video, &asset_of(&view, &video)?, &context)?
        })
    }
}

/// Assets whose redundancy needs attention.
#[derive(Debug, Default)]
pub(crate) struct RedundancyIssues {
    /// Waiting for more nodes.
    pub(crate) deferred: u64,
    /// With misplaced or missing replicas.
    pub(crate) misplaced: u64,
    pub(crate) damaged: usize,
    /// Of the first few damaged videos.
    pub(crate) damaged_titles: Vec<String>,
}

impl RedundancyIssues {
    /// A line for each reason.
    pub(crate) fn add_warnings(&self, context: &PolicyContext, notes: &mut Vec<String>) {
        let videos = |count: u64| counted(count, "video");
        if self.damaged > 0 {
            let mut titles: Vec<_> = self
                .damaged_titles
                .iter()
                .take(DAMAGED_TITLES_MAX)
                .map(|title| format!("\"{title}\""))
                .collect();
            if self.damaged > DAMAGED_TITLES_MAX {
                titles.push("more in `vsctl ls --filter status=damaged`".to_owned());
            }
            notes.push(format!(
                "{} with chunks that cannot be rebuilt: {}",
                counted(self.damaged, "video"),
                titles.join(", ")
            ));
            notes.push(DAMAGE_ADVICE.to_owned());
        }
        if self.misplaced > 0 {
            notes.push(format!(
                "{} not fully replicated yet: see `vsctl repair status`",
                videos(self.misplaced)
            ));
        }
        if self.deferred > 0 {
            notes.push(format!("{}: {}", videos(self.deferred), too_few(context.up)));
        }
    }
}

/// Why an asset is not erasure-coded yet, if it should be.
fn deferral_text(desired: &DesiredScheme, asset: &AssetRecord, context: &PolicyContext) -> String {
    if context.defers(desired, asset.scheme) { too_few(context.up) } else { String::new() }
}

fn too_few(up: usize) -> String {
    format!("erasure deferred: {} nodes needed, {up} up", Scheme::ERASURE_CODED.width())
}
