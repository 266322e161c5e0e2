//! Reads from the metadata which renditions have pieces to make.

use std::{collections::BTreeMap, sync::Arc};

use vs_core::{
    id::{JobId, NodeId, Version},
    limit::PAGE_ITEMS_MAX,
    media::rendition::Rendition,
};
use vsd_core_cluster::cluster::ClusterView;
use vsd_core_state::meta::{
    TableError, View,
    table::{
        AssetRecord, JobState, SettingName,
        renditions::{EncoderId, LeaseId, PieceLease, RenditionKey, RenditionRecord},
    },
};

use super::{plan::Plan, queue::Queue};
use crate::{
    encode::blockers::waits_for_tier,
    packaging::presentation::{NEWEST_RULES, Presentation},
};

/// A rendition that a viewer or a job needs pieces of.
#[derive(Debug)]
pub(super) struct PendingRendition {
    pub(super) key: RenditionKey,
    pub(super) plan: Arc<Plan>,
    pub(super) record: RenditionRecord,
    /// The oldest of its jobs that is not paused.
    pub(super) job: Option<JobId>,
    pub(super) leases: Vec<PieceLease>,
    /// Leases whose run is gone.
    pub(super) abandoned: Vec<LeaseId>,
    wanted: Vec<u32>,
}

impl PendingRendition {
    pub(super) fn queue(&self) -> Queue<'_> {
        Queue {
            plan: &self.plan,
            stored: &self.record.stored,
            leases: &self.leases,
            wanted: &self.wanted,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Survey {
    /// In the order of their jobs.
    pub(super) needed: Vec<PendingRendition>,
    /// Jobs name these, but their videos have nothing to make them of.
    pub(super) without_source: Vec<RenditionKey>,
}

/// Keeps the plans of the last survey, since each takes the whole index of its video to make.
#[derive(Debug, Default)]
pub(super) struct Surveyor {
    plans: BTreeMap<(RenditionKey, Version), Arc<Plan>>,
}

impl Surveyor {
    pub(super) fn survey(
        &mut self,
        view: &View<'_>,
        is_alive: impl Fn(LeaseId) -> bool,
    ) -> Result<Survey, TableError> {
        let mut known = std::mem::take(&mut self.plans);
        let mut survey = Survey::default();
        let now = view.cluster_time()?;

        for (key, job) in open_renditions(view)? {
            let Some(asset) = view.asset(key.asset)?.filter(AssetRecord::is_finished) else {
                continue;
            };
            let record = asset.rendition(&key.name);
            if asset.track(&key.name).is_some()
                || record.failure.is_some()
                || waits_for_tier(view, &asset)?
            {
                continue;
            }

            let rules = if record.is_begun() { record.rules } else { NEWEST_RULES };
            let plan_id = (key.clone(), asset.version);
            let mut plan = known.remove(&plan_id).filter(|plan| plan.rules == rules);
            if plan.is_none() {
                let Some(presentation) = Presentation::load(view, &asset)? else { continue };
                plan = Plan::of(&presentation, &key.name).map(Arc::new);
            }
            let Some(plan) = plan else {
                survey.without_source.push(key);
                continue;
            };
            self.plans.insert(plan_id, plan.clone());

            let encoding = view.encoding(&key)?;
            let wanted = encoding.iter().flat_map(|encoding| encoding.wanted(now)).collect();
            let mut leases = encoding.map_or(Vec::new(), |encoding| encoding.leases);
            let abandoned =
                leases.extract_if(.., |lease| !is_alive(lease.id)).map(|it| it.id).collect();
            let job = job.filter(|job| !is_encoded_whole(&asset, *job));
            survey.needed.push(PendingRendition {
                key,
                plan,
                record,
                job,
                leases,
                abandoned,
                wanted,
            });
        }
        Ok(survey)
    }
}

/// Whether a worker began this job before the cluster's version had pieces, and is still at it.
fn is_encoded_whole(asset: &AssetRecord, job: JobId) -> bool {
    asset.track_lease().is_some_and(|lease| lease.job == Some(job))
        && !asset.renditions.values().any(RenditionRecord::is_complete)
}

/// Lists unfinished renditions: first those that jobs request, oldest first, then those that are
/// only being watched.
fn open_renditions(view: &View<'_>) -> Result<Vec<(RenditionKey, Option<JobId>)>, TableError> {
    let mut open = Vec::new();
    let mut add = |key: RenditionKey, job| {
        if Rendition::from_name(&key.name).is_some() && open.iter().all(|(known, _)| *known != key)
        {
            open.push((key, job));
        }
    };

    for job in view.jobs(None, PAGE_ITEMS_MAX)? {
        if let (Some(asset), JobState::Waiting | JobState::Running) = (job.asset, job.state) {
            job.renditions
                .into_iter()
                .for_each(|name| add(RenditionKey { asset, name }, Some(job.id)));
        }
    }

    let now = view.cluster_time()?;
    for encoding in view.encodings()?.into_iter().filter(|encoding| encoding.is_active(now)) {
        add(encoding.key, None);
    }
    Ok(open)
}

/// Whether a worker has this encoder. One that is silent counts for `repair.grace`, so that a restart
/// does not cost all pieces.
pub(super) fn is_available(
    view: &View<'_>,
    cluster: &ClusterView,
    workers: &[NodeId],
    encoder: EncoderId,
) -> Result<bool, TableError> {
    let grace_ms = view.setting(SettingName::RepairGrace)?;
    for node in &cluster.nodes {
        let is_member = view.node(node.id)?.is_some_and(|record| !record.removed);
        let may_return = is_member && !node.state.is_up() && node.heartbeat_age_ms < Some(grace_ms);
        if (workers.contains(&node.id) || may_return)
            && view.worker(node.id)?.encoders.contains(&encoder)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// How much of the videos of open jobs is not encoded yet, counted once for each rendition.
pub fn backlog_us(view: &View<'_>) -> Result<u64, TableError> {
    let mut backlog_us = 0;
    for (key, _) in open_renditions(view)?.into_iter().filter(|(_, job)| job.is_some()) {
        let Some(asset) = view.asset(key.asset)? else { continue };
        let whole_us = asset.source_of(&key.name).map_or(0, |source| source.duration_us);
        backlog_us += whole_us - asset.share_made(&key.name, whole_us);
    }
    Ok(backlog_us)
}
