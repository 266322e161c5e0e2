//! Runs drain and remove jobs of nodes. An operator's command opens them; the leader starts the
//! next step and ends them.
//!
//! Invariants:
//! - All state is in the log, so that any leader goes on with a job.
//! - A node is drained before its removal starts. It is removed when no layout in use places chunks
//!   on it and it processes no upload; the log checks that again.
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
use vsd_core_state::meta::{
    Command, TableError, View,
    table::{JobKind, JobNote, JobRecord, JobState},
};

use super::{
    executor::Repairer,
    open_uploads::{keeps_node, open_uploads, uploads_to_repin},
};
use crate::{
    cluster::io::{BackgroundWork, MetaState, NodeHost, RepairEvent, Unavailable},
    layout::next_layout,
};

/// How often the jobs are checked.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

impl<S: NodeHost> Repairer<S> {
    /// Runs the jobs while this node leads.
    pub(crate) async fn run_node_jobs(&self) {
        let mut refused = BTreeMap::new();
        let mut repinned_at = self.host.now();
        loop {
            self.host.idle(POLL_INTERVAL).await;
            if !self.is_leader() {
                refused.clear();
                continue;
            }
            refused.retain(|_, at| self.since(*at) < self.host.timing().node_job_retry);

            let jobs = self.host.local_state().view().jobs(None, PAGE_ITEMS_MAX);
            let jobs = jobs.unwrap_or_else(|error| {
                BackgroundWork::NodeJobs.report(&self.host, error);
                Vec::new()
            });

            for job in &jobs {
                if job.kind.is_for_workers()
                    && job.state == JobState::Running
                    && let Some(asset) = job.asset
                    && let Err(error) = self.drop_expired_track(asset).await
                {
                    self.host.on_event(RepairEvent::NodeJobsFailed(&error));
                }
            }

            if self.since(repinned_at) >= self.host.timing().repair_idle {
                repinned_at = self.host.now();
                if let Err(error) = self.repin_uploads().await {
                    self.host.on_event(RepairEvent::NodeJobsFailed(&error));
                }
            }

            let has_open_job = jobs.iter().any(|job| job.is_node_job() && !job.state.is_over());
            if has_open_job && let Err(error) = self.advance_node_jobs(&mut refused).await {
                self.host.on_event(RepairEvent::NodeJobsFailed(&error));
            }
        }
    }

    /// Moves open uploads to the current epoch. An upload that nobody finishes would otherwise keep
    /// its epoch in use, and with it every node of that epoch, until it expires.
    async fn repin_uploads(&self) -> Result<(), Unavailable> {
        let uploads = uploads_to_repin(self.host.local_state().view())?;
        for upload in uploads {
            // It is rejected if the last byte has arrived meanwhile, and then the upload ends soon.
            self.host.propose(Command::UploadRepin { upload }).await?;
        }
        Ok(())
    }

    /// Aborts the pending version of an asset if its lease has expired. The version of a dead
    /// worker would keep the asset from moving.
    async fn drop_expired_track(&self, asset: AssetId) -> Result<(), Unavailable> {
        let state = self.host.local_state();
        let now = state.view().cluster_time()?;
        let pending = state.view().asset(asset)?.and_then(|asset| asset.pending);

        if let Some(pending) = pending
            && pending.lease.is_some_and(|lease| lease.until < now)
        {
            let abort = Command::TrackAbort { asset, version: pending.version, failure: None };
            self.host.propose(abort).await?;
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

                // The job's log gets the reason once, however often the step is refused.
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
    if !job.is_node_job() {
        return Ok(None);
    }
    let Some(node) = job.node else { return Ok(None) };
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

/// Whether the node still receives or processes an upload. One whose client has stopped sending
/// does not count.
///
/// # Errors
/// When the tables cannot be read.
pub fn has_active_upload(view: View<'_>, node: NodeId) -> Result<bool, TableError> {
    for upload in open_uploads(view)? {
        if keeps_node(view, &upload, node)? {
            return Ok(true);
        }
    }
    Ok(false)
}

fn open_jobs(view: View<'_>) -> Result<Vec<JobRecord>, TableError> {
    let mut jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
    jobs.retain(|job| !job.state.is_over());
    Ok(jobs)
}
