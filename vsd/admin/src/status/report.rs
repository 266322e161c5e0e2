//! The report behind `vsctl status`.

use std::{cmp::Reverse, collections::BTreeMap, time::Duration};

use futures::future::try_join;
use vs_core::{
    error::Failure,
    id::{AssetId, NodeId},
    limit::PAGE_ITEMS_MAX,
    state::NodeState,
};
use vs_wire::v1::{self, ShrinkState, VideoStatus};
use vsd_base::{boxed, rpc::to_wall_ms, system::wall_ms};
use vsd_cluster::tier;
use vsd_core_catalog::videos::Catalog;
use vsd_core_cluster::derive::policy::{is_deriving_on, is_shrinking_paused};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        TableError, View,
        table::{JobState, Placed, Role, Scope, SettingName, videos::folder_in},
    },
};
use vsd_library::{
    open_copies::{OpenCopy, recent_open_copies},
    videos::describe::{stream_state, video_status},
};

use super::{
    backup_problems, backup_schedule,
    disk_copies::{self, DiskSurvival},
    mismatched_videos::MismatchedVideos,
    node_problems,
    problems::{self, Problem},
    redundancy_issues::{DAMAGED_TITLES_MAX, RedundancyIssues},
    room, survival,
};
use crate::service::AdminService;

/// How long the leader may take to report missing replicas.
const REPAIR_TIMEOUT: Duration = Duration::from_secs(1);

/// The cluster at one moment.
#[derive(Debug)]
pub struct Survey {
    /// The response to `vsctl status`, whose notes are the problems.
    pub status: v1::StatusResponse,
    /// The state of repair and of rebalancing, or `None` without a leader that answers.
    pub(crate) work: Option<(v1::RepairStatusResponse, v1::RebalanceStatusResponse)>,
    /// The time until the disks are full, or `None` if nothing was uploaded lately.
    pub(crate) disk_left: Option<Duration>,
    /// What is wrong, with the failures first.
    pub problems: Vec<Problem>,
}

impl AdminService {
    /// What `vsctl status` shows. It names only videos that the caller may see.
    #[boxed]
    pub(crate) async fn build_status(
        &self,
        caller: &Caller,
        consistency: v1::Consistency,
    ) -> Result<v1::StatusResponse, Failure> {
        let (_, age_ms) = self.meta.read_with(consistency).await?;
        let mut status = v1::StatusResponse { age_ms, ..self.survey(caller).await?.status };

        // These concern only the caller, and so are no problems of the cluster.
        let (state, catalog) = self.meta.catalog().await?;
        for OpenCopy { private, what } in recent_open_copies(&state.view(), &catalog, caller)? {
            status.notes.push(format!("{what}: vsctl show {}", private.short()));
        }
        Ok(status)
    }

    /// The cluster as this node sees it, with what the leader adds if it answers.
    #[boxed]
    pub async fn survey(&self, caller: &Caller) -> Result<Survey, Failure> {
        let cluster = self.meta.cluster_state();
        let work = if cluster.leader.is_some() { self.repair_and_rebalance().await } else { None };

        let (state, catalog) = self.meta.catalog().await?;
        let view = state.view();
        let mut status = v1::StatusResponse {
            cluster_id: view.cluster()?.map(|cluster| cluster.id.to_string()).unwrap_or_default(),
            nodes: self.meta.node_infos(&view)?,
            started_at_ms: self.started_ms,
            ..versions(&view)?
        };

        let mut problems = self.problems_of_nodes(&view, &cluster, &status.nodes)?;
        problems.extend(self.count_videos(&view, caller, &catalog, &mut status)?);
        status.tiers = tier::status::describe_all(&view, &catalog, caller)?;
        status.tiers.iter_mut().for_each(|tier| tier.bucket = None);
        problems.extend(status.tiers.iter().flat_map(problems::of_tier));
        if status.tiers.is_empty() && view.setting(SettingName::TierAuto)? > 0 {
            problems.push(problems::of_policy_without_tier());
        }

        let visibility = Visibility::new(&view, caller)?;
        for upload in catalog.open_upload_records(&view)? {
            problems.extend(problems::of_upload(&view, &upload, &status.nodes)?);

            // The upload of a removed node stays open until it expires, but cannot go on.
            let is_on_removed_node =
                status.nodes.iter().any(|node| node.id == upload.node.0 && node.is_removed());
            let folder = &folder_in(&upload.tags);
            let video = Placed::unrated(upload.video, folder, &upload.access);
            status.open_sessions += u32::from(!is_on_removed_node && visibility.sees_placed(video));
        }
        if let Some((repair, rebalance)) = &work {
            problems.extend(problems::of_work(repair, rebalance));
        }

        // These figures count private videos too.
        let may_count_all = visibility.sees_everything() || caller.has(Scope::Metrics);
        if may_count_all && let Some((repair, _)) = work.as_ref() {
            let width = self.meta.layouts().current(&view)?.map_or(0, |layout| layout.width());
            problems.extend(survival::problem(repair, width, &view, &visibility)?);
            status.survivable_losses = survival::survivable_losses(repair, &catalog);
            status.videos_at_risk = repair.videos_at_risk;
            status.files_at_risk = repair.files_at_risk;
        }
        let disk_left = room::time_left(&catalog, view.cluster_time()?, &status.nodes);
        if may_count_all {
            problems.extend(disk_left.and_then(room::problem));
            problems.extend(problems::of_failed_checks(&status.nodes));
            problems.extend(problems::of_waiting_changes(&view.jobs(None, PAGE_ITEMS_MAX)?));
            let names = disk_copies::name_scattered(&status.nodes, &view, &visibility)?;
            problems.extend(disk_copies::problems(&status.nodes, &names));
            let survival = DiskSurvival::of(&status.nodes);
            let has_damage = status.videos_by_status.contains_key(v1::Video::DAMAGED);
            let is_mirrored = !matches!(survival, Some(DiskSurvival::Unmirrored { .. }));
            let videos = if has_damage && is_mirrored { "the intact videos" } else { "the videos" };
            status.disk_survival = survival.map(|it| format!("{videos} {it}")).unwrap_or_default();
        }
        if caller.has(Scope::Operate) {
            status.backups = backup_schedule::statuses(&view, &catalog)?;
            problems.extend(problems_for_admins(&view, &catalog)?);
            let members = status.nodes.iter().filter(|node| !node.is_removed());
            problems.extend(members.filter_map(problems::of_given_up));
        }

        problems.sort_by_key(|problem| Reverse(problem.severity));
        let causes = problems::causes(&problems);
        status.notes = causes.iter().map(Problem::note).collect();
        status.problems = causes.iter().map(Problem::to_wire).collect();
        if caller.has(Scope::Operate) {
            status.banner = problems::banner(&causes);
        }
        status.cluster = Some(cluster);
        Ok(Survey { status, work, disk_left, problems })
    }

    fn problems_of_nodes(
        &self,
        view: &View<'_>,
        cluster: &v1::ClusterState,
        nodes: &[v1::NodeInfo],
    ) -> Result<Vec<Problem>, TableError> {
        let members: Vec<_> = nodes.iter().filter(|node| !node.is_removed()).collect();
        let placed_nodes =
            self.meta.layouts().current(view)?.map_or(0, |layout| layout.nodes.len());
        let dirs = view.all_dirs()?;

        // A node with another history looks down, but the usual advice to remove it would lose its videos.
        let forked = node_problems::forked(&members);
        let mut in_raft = members.clone();
        in_raft.retain(|node| !forked.contains(&NodeId(node.id)));

        let mut problems = Vec::from_iter(forked.into_iter().map(node_problems::of_fork));
        problems.extend(problems::of_nodes(cluster, &in_raft));
        problems.extend(in_raft.iter().flat_map(|node| node_problems::of_report(node)));
        problems.extend(members.iter().flat_map(|node| problems::of_disks(node, &dirs)));
        problems.extend(problems::of_layout(placed_nodes, &members));
        problems.extend(problems::of_metadata(&members));
        problems.extend(problems::of_encryption(&members));
        problems.extend(problems::of_versions(view.upgrade()?, &members));
        Ok(problems)
    }

    /// The state of repair and of rebalancing, or `None` if the leader does not answer in time.
    async fn repair_and_rebalance(
        &self,
    ) -> Option<(v1::RepairStatusResponse, v1::RebalanceStatusResponse)> {
        let both = try_join(
            self.repair.repair_status(Default::default()),
            self.repair.rebalance_status(Default::default()),
        );
        tokio::time::timeout(REPAIR_TIMEOUT, Box::pin(both)).await.ok()?.ok()
    }

    /// Adds the totals, and returns what is wrong with the videos.
    fn count_videos(
        &self,
        view: &View<'_>,
        caller: &Caller,
        catalog: &Catalog,
        answer: &mut v1::StatusResponse,
    ) -> Result<Vec<Problem>, Failure> {
        let reclaim_delay_ms = view.setting(SettingName::DropDelay)?;
        let space =
            answer.space.insert(v1::LibrarySpace { reclaim_delay_ms, ..Default::default() });
        space.set_shrink_state(shrink_state(view)?);
        space.room_bytes = room::video_bytes(&answer.nodes, view.default_replicas()?.width());
        space.is_unsettled = is_unsettled(view, &answer.nodes)?;
        let policy = self.library.policy_context(view)?;
        let mut issues = RedundancyIssues {
            is_lone_node: view.nodes(None, 2)?.len() == 1,
            ..RedundancyIssues::default()
        };
        let mut mismatched = MismatchedVideos::default();
        let mut counts = BTreeMap::new();

        // The asset of a stream is processing until that ends.
        let streams = view.open_streams()?;
        let stream_states: BTreeMap<_, _> =
            streams.iter().map(|stream| (stream.asset, stream_state(stream))).collect();

        let visibility = Visibility::new(view, caller)?;
        for (id, asset, usage) in catalog.assets_seen(&visibility) {
            let status = video_status(&asset.status);
            let is_ready = status == VideoStatus::Ready;
            let name = match stream_states.get(&id) {
                Some(state) => state.name(),
                None if is_ready && asset.is_damaged => v1::Video::DAMAGED,
                None => status.name(),
            };
            for (name, count) in
                [(name, usage.listed), (VideoStatus::Trashed.name(), usage.trashed)]
            {
                // A pack is no video, but its damage must show wherever that of a video does.
                if count > 0 && (!asset.is_pack || name == v1::Video::DAMAGED) {
                    *counts.entry(name).or_default() += u64::from(count);
                }
            }

            answer.logical_bytes += asset.logical_bytes;
            answer.physical_bytes += asset.physical_bytes;
            space.uploaded_bytes += asset.uploaded_bytes;
            space.original_bytes += asset.original_bytes;
            space.shrinkable_bytes += asset.shrinkable_bytes;

            issues.misplaced += u64::from(asset.is_misplaced);
            if usage.listed == 0 {
                space.trash_bytes += asset.physical_bytes;
                if asset.is_damaged && issues.damaged_in_trash.len() < DAMAGED_TITLES_MAX {
                    let videos = view.videos_of(id, PAGE_ITEMS_MAX)?;
                    issues.damaged_in_trash.extend(
                        videos
                            .iter()
                            .filter(|video| visibility.may_be_told_of(video))
                            .map(|video| video.id.short()),
                    );
                }
            } else if asset.is_damaged {
                if issues.damaged < DAMAGED_TITLES_MAX {
                    issues.damaged_titles.extend(listed_titles(view, &visibility, id)?);
                }
                issues.damaged += usage.listed as usize;
            } else if is_ready {
                if asset.has_mismatch {
                    mismatched
                        .add(usage.listed as usize, || listed_titles(view, &visibility, id))?;
                }
                let desired = policy.desired_of_summary(view, id, asset.facts, usage.views)?;
                if let Some(deferral) = policy.deferral(&desired, asset.facts.scheme) {
                    *issues.deferred.entry(deferral).or_default() += 1;
                }
            }
        }

        for (name, count) in counts {
            answer.videos_by_status.insert(name.to_owned(), count);
        }

        if let Some(at) = catalog.last_trashed_at() {
            space.trash_until_ms =
                to_wall_ms(view, at.plus_ms(view.setting(SettingName::TrashKeep)?))?;
        }
        Ok(issues.problems().into_iter().chain(mismatched.problem()).collect())
    }
}

/// The titles of those videos of an asset that are not in the trash, and that the caller may be told of.
fn listed_titles(
    view: &View<'_>,
    visibility: &Visibility,
    asset: AssetId,
) -> Result<Vec<String>, Failure> {
    let mut videos = view.videos_of(asset, PAGE_ITEMS_MAX)?;
    videos.retain(|video| video.trashed.is_none() && visibility.may_be_told_of(video));
    Ok(videos.iter().map(|video| video.naming().title).collect())
}

/// A status that has only the versions of this node and of the cluster.
pub(crate) fn versions(view: &View<'_>) -> Result<v1::StatusResponse, Failure> {
    Ok(v1::StatusResponse {
        version: env!("CARGO_PKG_VERSION").to_owned(),
        cluster_version: view.upgrade()?.version,
        ..v1::StatusResponse::default()
    })
}

/// Lists the problems that name places outside the library.
fn problems_for_admins(view: &View<'_>, catalog: &Catalog) -> Result<Vec<Problem>, Failure> {
    let added_until = |at_ms| catalog.added_after(0) - catalog.added_after(at_ms);
    let notes = view.notes()?;
    let recovered_ms = view.cluster()?.and_then(|cluster| cluster.recovered_ms);

    let mut problems = backup_problems::find(
        &notes,
        &backup_schedule::describe_all(view)?,
        added_until,
        wall_ms(),
    );
    problems.extend(backup_problems::of_paused(&notes, recovered_ms, wall_ms()));
    problems.extend(problems::of_notifiers(&view.sinks()?));
    problems.extend(problems::of_missing_notifiers(&notes));
    Ok(problems)
}

/// Whether the nodes may hold chunks that no video lists, and that garbage collection does not
/// delete yet: those that unfinished work has written, and any on a node that cannot delete now.
fn is_unsettled(view: &View<'_>, nodes: &[v1::NodeInfo]) -> Result<bool, TableError> {
    let current = view.current_epoch()?.unwrap_or_default();
    let has_unmoved_videos =
        view.epochs_in_use()?.iter().any(|(epoch, assets)| *epoch < current && *assets > 0);

    let jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
    let is_writing = jobs.iter().any(|job| {
        job.asset.is_some() && matches!(job.state, JobState::Running | JobState::Paused)
    });

    let cannot_delete = |node: &v1::NodeInfo| {
        let has_faults = node.report.as_ref().is_some_and(|it| !it.storage_faults.is_empty());
        node.has_role(Role::Storage) && (node.status() == NodeState::Down || has_faults)
    };
    Ok(has_unmoved_videos || is_writing || nodes.iter().any(cannot_delete))
}

/// Whether stored originals are being derived, or what that waits for.
fn shrink_state(view: &View<'_>) -> Result<ShrinkState, TableError> {
    if !is_deriving_on(view)? {
        return Ok(ShrinkState::Off);
    }

    Ok(if is_shrinking_paused(view)? { ShrinkState::Paused } else { ShrinkState::Running })
}
