//! Runs drain and remove jobs of nodes. An operator's command opens them; the leader starts the next step and ends
//! them.
//!
//! Invariants:
//! - All state is in the log, so that any leader goes on with a job.
//! - A node is drained before its removal starts. It is removed when no layout in use places chunks on it and it
//!   processes no upload; the log checks that again.
//! - A paused job stays as it is.

#[cfg(test)]
mod jobs_tests;
#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, JobId, NodeId},
    layout::Layout,
    limit::PAGE_ITEMS_MAX,
};

use super::executor::Repairer;
use crate::{
    cluster::io::{MetaState, NodeHost, RepairEvent, Unavailable},
    layout::next_layout,
    meta::{
        command::Command,
        kv::TableError,
        table::jobs::{JobKind, JobNote, JobRecord, JobState},
        view::View,
    },
};

/// How often the jobs are checked.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

impl<S: NodeHost> Repairer<S> {
    /// Runs the jobs while this node leads.
    pub(crate) async fn run_node_jobs(&self) {
        let mut refused = BTreeMap::new();
        loop {
            self.host.sleep(POLL_INTERVAL).await;
            if !self.is_leader() {
                refused.clear();
                continue;
            }
            refused.retain(|_, at| self.since(*at) < self.host.timing().node_job_retry);
            let open = |job: &JobRecord| job.is_node_job() && !job.state.is_over();
            let jobs =
                self.host.local_state().view().jobs(None, PAGE_ITEMS_MAX).unwrap_or_default();
            for asset in jobs
                .iter()
                .filter(|job| (job.kind, job.state) == (JobKind::Encode, JobState::Running))
                .filter_map(|job| job.asset)
            {
                if let Err(error) = self.drop_expired_track(asset).await {
                    self.host.on_event(RepairEvent::NodeJobsFailed(&error));
                }
            }
            if jobs.iter().any(open)
                && let Err(error) = self.advance_node_jobs(&mut refused).await
            {
                self.host.on_event(RepairEvent::NodeJobsFailed(&error));
            }
        }
    }

    /// The version of a dead worker would keep its asset from moving.
    async fn drop_expired_track(&self, asset: AssetId) -> Result<(), Unavailable> {
        let state = self.host.local_state();
        let (now, pending) = (
            state.view().cluster_time()?,
            state.view().asset(asset)?.and_then(|asset| asset.pending),
        );
        if let Some(pending) =
            pending.filter(|pending| pending.lease.is_some_and(|lease| lease.until < now))
        {
            self.host
                .propose(Command::TrackAbort { asset, version: pending.version, failure: None })
                .await?;
        }
        Ok(())
    }

    /// Takes the steps that are due, and remembers when a step of a job was refused.
    async fn advance_node_jobs(
        &self,
        refused_at: &mut BTreeMap<JobId, Duration>,
    ) -> Result<(), Unavailable> {
        let Some((context, state)) = self.load_context().await? else { return Ok(()) };
        let steps = next_node_job_steps(state.view())?;
        for step in steps {
            let (NodeJobStep::Begin(id)
            | NodeJobStep::End(id)
            | NodeJobStep::Remove { job: id, .. }) = step;
            if refused_at.contains_key(&id) {
                continue;
            }
            let Some(job) = state.view().job(id)? else { continue };
            let put = |job| Command::JobPut { job, term: context.term };
            let command = match step {
                NodeJobStep::Begin(_) => put(JobRecord { state: JobState::Running, ..job.clone() }),
                NodeJobStep::End(_) => put(JobRecord { state: JobState::Done, ..job.clone() }),
                NodeJobStep::Remove { node, job } => {
                    let layout = self.layout_without(node).await?;
                    Command::NodeRemove { node, layout, lost: false, job: Some(job) }
                }
            };
            if let Err(refused) = self.host.propose(command).await?.into_result() {
                refused_at.insert(id, self.host.now());
                self.host.on_event(RepairEvent::NodeJobRefused { job: id, refused: &refused });
                // logged once, however often it is refused
                let note = JobNote::Text(refused.to_string());
                if job.log.last().is_none_or(|(_, line)| *line != note) {
                    let log = vec![(self.host.wall_ms(), note)];
                    self.host.propose(put(JobRecord { log, ..job })).await?;
                }
            }
        }
        Ok(())
    }

    /// The next layout without this node; none when the current one does not have it.
    async fn layout_without(&self, node: NodeId) -> Result<Option<Layout>, Unavailable> {
        let Some(current) = self.host.linearizable_state().await?.view().current_layout()? else {
            return Ok(None);
        };
        let without =
            self.host.run_blocking(move || next_layout::layout_without(&current, node)).await;
        without.ok_or_else(|| {
            Unavailable(Failure::new(ErrorCode::Internal, "computing the new layout failed"))
        })
    }
}

/// The next step of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeJobStep {
    /// The job that this one waited for has ended.
    Begin(JobId),
    End(JobId),
    /// Removes the node, which ends the job.
    Remove {
        node: NodeId,
        job: JobId,
    },
}

/// The steps that are due.
///
/// # Errors
/// When the tables cannot be read.
pub fn next_node_job_steps(view: View<'_>) -> Result<Vec<NodeJobStep>, TableError> {
    let open = open_jobs(view)?;
    let steps = open.iter().map(|job| next_step_of(view, job, &open));
    steps.filter_map(Result::transpose).collect()
}

fn next_step_of(
    view: View<'_>,
    job: &JobRecord,
    open: &[JobRecord],
) -> Result<Option<NodeJobStep>, TableError> {
    let Some(node) = job.node.filter(|_| job.is_node_job()) else { return Ok(None) };
    let waits = open.iter().any(|other| Some(other.id) == job.depends_on);
    let is_empty = || view.first_epoch_placing_on(node).map(|epoch| epoch.is_none());
    Ok(match (job.kind, job.state) {
        (_, JobState::Waiting) if !waits => Some(NodeJobStep::Begin(job.id)),
        (JobKind::Drain, JobState::Running) if is_empty()? => Some(NodeJobStep::End(job.id)),
        (JobKind::Remove, JobState::Running) if is_empty()? && !has_active_upload(view, node)? => {
            Some(NodeJobStep::Remove { node, job: job.id })
        }
        _ => None,
    })
}

/// Whether the node still processes an upload: only its spool has the file.
///
/// # Errors
/// When the tables cannot be read.
pub fn has_active_upload(view: View<'_>, node: NodeId) -> Result<bool, TableError> {
    let mut after = None;
    loop {
        let page = view.uploads(after, PAGE_ITEMS_MAX)?;
        let Some(last) = page.last() else { return Ok(false) };
        after = Some(last.id);
        if page.iter().any(|upload| upload.node == node && !upload.is_over()) {
            return Ok(true);
        }
    }
}

fn open_jobs(view: View<'_>) -> Result<Vec<JobRecord>, TableError> {
    let mut jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
    jobs.retain(|job| !job.state.is_over());
    Ok(jobs)
}
