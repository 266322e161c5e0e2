//! Job records: progress reported by the leader, and pause, resume, cancel and retry by operators.

use vs_core::{
    id::{AssetId, JobId, NodeId},
    layout::DesiredState,
};

use super::context::{ApplyContext, ApplyError, ApplyResult, check_text, reject};
use crate::meta::{
    command::JobAction,
    replay_rules::Rule,
    table::{
        assets::{AssetRecord, AssetState, Assets},
        clock::{ClusterTime, LeaderTerm},
        counters::{self, Counter},
        events::EventKind,
        jobs::{
            JOB_LOG_LINES_MAX, JOB_TEXT_CHARS_MAX, JOBS_ENDED_MAX, JOBS_OPEN_MAX, JobKind, JobNote,
            JobRecord, JobState, Jobs,
        },
        rejection::{Reason, Subject},
        response::Response,
    },
    table_def::{TableDef, page},
};

/// For how long an asset keeps its scheme once a migration of it was cancelled.
pub const MIGRATION_HOLD_MS: u64 = 24 * 3_600_000;

impl ApplyContext<'_, '_> {
    /// Opens a job for the leader, or records the progress that it reports.
    pub(crate) fn job_put(&mut self, update: &JobRecord, term: LeaderTerm) -> ApplyResult {
        self.check_term(term)?;
        check_text(Subject::JobDescription, &update.description, JOB_TEXT_CHARS_MAX)?;
        for (_, line) in &update.log {
            check_text(Subject::JobLogLine, &line.to_string(), JOB_TEXT_CHARS_MAX)?;
        }

        if update.id == JobId(0) && update.is_node_job() {
            return reject(Reason::JobOfNode);
        }
        if update.id == JobId(0) {
            return self.open_job(update.clone()).map(|job| job_response(&job));
        }

        // The leader can end a job or start a waiting one. It can neither pause nor resume it.
        let known = self.require_job(update.id)?;
        let state = match update.state {
            state if known.state.is_over() && known.state == state => {
                return Ok(job_response(&known));
            }
            _ if known.state.is_over() => return reject(Reason::JobEnded { job: update.id }),
            state if state.is_over() => self.check_end_state(&known, state)?,
            JobState::Running if known.state == JobState::Waiting => {
                self.state_when_resumed(&known)?
            }
            _ => known.state,
        };

        // Progress and description come from the update, and what defines the job stays as it is.
        let JobRecord { id, kind, began_ms, node, asset, depends_on, renditions, .. } = known;
        let log = known.log.into_iter().chain(update.log.clone()).collect();
        let job = JobRecord {
            id,
            kind,
            state,
            began_ms,
            node,
            asset,
            depends_on,
            renditions,
            log,
            ..update.clone()
        };
        self.put_job(job).map(|job| job_response(&job))
    }

    pub(crate) fn job_control(&mut self, id: JobId, action: JobAction) -> ApplyResult {
        let job = self.require_job(id)?;
        let (state, note) = match action {
            JobAction::Cancel if job.state == JobState::Cancelled => return Ok(job_response(&job)),
            JobAction::Retry => return self.job_retry(&job),
            _ if job.state.is_over() => return reject(Reason::JobEnded { job: id }),
            JobAction::Cancel => return self.job_cancel(job),
            JobAction::Pause => {
                self.stop_encoding(&job)?;
                (JobState::Paused, JobNote::Paused)
            }
            // Such a job runs only once a worker takes it.
            JobAction::Resume if job.kind.is_for_workers() && job.state != JobState::Running => {
                (JobState::Waiting, JobNote::Resumed)
            }
            JobAction::Resume => (self.state_when_resumed(&job)?, JobNote::Resumed),
        };

        if job.state == state { Ok(job_response(&job)) } else { self.change_job(job, state, note) }
    }

    /// Cancels an open job, and changes the state that would otherwise start it again.
    fn job_cancel(&mut self, job: JobRecord) -> ApplyResult {
        let id = job.id;
        match (job.kind, job.node) {
            (JobKind::Repair, _) => return reject(Reason::JobIsRepair { job: id }),
            (JobKind::Shrink, _) => return reject(Reason::JobIsShrink { job: id }),
            (JobKind::Move, _) => {
                let current = self.view().current_epoch()?.unwrap_or_default();
                // This also cancels the job.
                self.moves_stop(current)?;
            }
            (JobKind::Migrate, _) => {
                if let Some(asset) = self.live_asset(job.asset)? {
                    let no_migration_until = self.now.plus_ms(MIGRATION_HOLD_MS);
                    let asset = AssetRecord { no_migration_until, ..asset };

                    // A pending version with a lease adds a track. It is not the migration's, so it
                    // stays.
                    if asset.track_lease().is_some() {
                        self.txn.put::<Assets>(&asset.id, &asset);
                    } else {
                        self.drop_pending(asset)?;
                    }
                }
                self.change_job(job, JobState::Cancelled, JobNote::Cancelled)?;
            }
            (JobKind::Drain | JobKind::Remove, Some(node)) => {
                // This also cancels the node's jobs.
                self.node_set_desired_state(node, DesiredState::In)?;
            }
            (JobKind::Drain | JobKind::Remove, None)
            | (JobKind::Encode | JobKind::Reprocess | JobKind::Probe, _) => {
                self.stop_encoding(&job)?;
                self.discard_drafts_of(&job)?;
                self.change_job(job, JobState::Cancelled, JobNote::Cancelled)?;
            }
        }

        Ok(job_response(&self.require_job(id)?))
    }

    /// Opens a failed or cancelled job again under a new id, unless an equal job is open.
    fn job_retry(&mut self, job: &JobRecord) -> ApplyResult {
        let id = job.id;
        if !matches!(job.state, JobState::Failed | JobState::Cancelled) {
            return reject(Reason::JobNotRetryable { job: id });
        }

        let state = match (job.kind, job.node) {
            (JobKind::Drain, Some(node)) => {
                return self.node_set_desired_state(node, DesiredState::Draining);
            }
            (JobKind::Remove, Some(node)) => {
                return self.node_set_desired_state(node, DesiredState::Out);
            }
            (JobKind::Migrate, _) => {
                let Some(asset) = self.live_asset(job.asset)? else {
                    return reject(Reason::JobAssetGone { job: id });
                };
                self.txn.put::<Assets>(
                    &asset.id,
                    &AssetRecord { no_migration_until: ClusterTime::default(), ..asset },
                );
                JobState::Waiting
            }
            (JobKind::Encode, _) => {
                return self.encode_request(job.asset.unwrap_or_default(), &job.renditions, false);
            }
            (JobKind::Reprocess | JobKind::Probe, _) => {
                let is_automatic = job.kind == JobKind::Probe;
                return self.open_reprocess(job.asset.unwrap_or_default(), is_automatic);
            }
            (JobKind::Move, _) => {
                self.moves_start()?;
                JobState::Running
            }
            (JobKind::Repair | JobKind::Drain | JobKind::Remove | JobKind::Shrink, _) => {
                JobState::Running
            }
        };

        let is_same = |other: &JobRecord| other.kind == job.kind && other.asset == job.asset;
        if let Some(open) = self.open_jobs()?.into_iter().find(is_same) {
            return Ok(job_response(&open));
        }

        let log = vec![(self.wall_ms, JobNote::RetryOf { job: id })];
        let again = JobRecord {
            asset: job.asset,
            log,
            ..JobRecord::new(job.kind, state, job.description.clone())
        };
        self.open_job(again).map(|job| job_response(&job))
    }

    /// The asset with this id, if there is an id and the asset is live.
    pub(crate) fn live_asset(
        &self,
        id: Option<AssetId>,
    ) -> Result<Option<AssetRecord>, ApplyError> {
        let Some(id) = id else { return Ok(None) };
        Ok(self.view().asset(id)?.filter(|asset| asset.state == AssetState::Live))
    }

    /// The state of an open job that is not paused.
    fn state_when_resumed(&self, job: &JobRecord) -> Result<JobState, ApplyError> {
        let Some(dependency) = job.depends_on else { return Ok(JobState::Running) };
        let must_wait = self.view().job(dependency)?.is_some_and(|other| !other.state.is_over());
        Ok(if must_wait { JobState::Waiting } else { JobState::Running })
    }

    /// Checks the final state that an executor reports. Jobs of a node end only when it is empty or
    /// removed.
    fn check_end_state(&self, job: &JobRecord, state: JobState) -> Result<JobState, ApplyError> {
        let placing = match job.node {
            Some(node) => self.view().first_epoch_placing_on(node)?,
            None => None,
        };
        match (job.kind, placing) {
            (JobKind::Drain, Some(epoch)) if state == JobState::Done => {
                reject(Reason::JobNodeInUse { job: job.id, epoch })
            }
            (JobKind::Drain, _) if state != JobState::Done => {
                reject(Reason::JobDrains { job: job.id })
            }
            (JobKind::Remove, _) => reject(Reason::JobRemoves { job: job.id }),
            _ => Ok(state),
        }
    }

    pub(crate) fn require_job(&self, id: JobId) -> Result<JobRecord, ApplyError> {
        match self.view().job(id)? {
            Some(job) => Ok(job),
            None => reject(Reason::NoJob { job: id }),
        }
    }

    /// Opens a job under a new id.
    pub(crate) fn open_job(&mut self, job: JobRecord) -> Result<JobRecord, ApplyError> {
        if self.open_jobs()?.len() >= JOBS_OPEN_MAX {
            return reject(Reason::JobLimit { limit: JOBS_OPEN_MAX });
        }
        let id = JobId(counters::allocate(self.txn, Counter::Job)?);
        self.put_job(JobRecord { id, began_ms: self.wall_ms, ..job })
    }

    /// Changes the state of a job, with an entry in its log.
    pub(crate) fn change_job(
        &mut self,
        mut job: JobRecord,
        state: JobState,
        note: JobNote,
    ) -> ApplyResult {
        job.log.push((self.wall_ms, note));
        self.put_job(JobRecord { state, ..job }).map(|job| job_response(&job))
    }

    /// Stores a job with the current time, and records an event if its state has changed.
    pub(crate) fn put_job(&mut self, job: JobRecord) -> Result<JobRecord, ApplyError> {
        let is_over = job.state.is_over();
        let ended_ms = is_over.then_some(self.wall_ms);
        let job =
            JobRecord { updated_ms: self.wall_ms, ended_ms, log: newest_lines(job.log), ..job };

        // A library has a probe for each video, and their events would push out all others.
        let is_routine = job.kind == JobKind::Probe && job.state != JobState::Failed;
        if !is_routine && self.view().job(job.id)?.is_none_or(|known| known.state != job.state) {
            self.event(EventKind::JobChanged { job: job.id, state: job.state })?;
        }
        self.txn.put::<Jobs>(&job.id, &job);
        if is_over {
            self.prune_ended_jobs(job.id)?;
        }
        Ok(job)
    }

    /// Removes the oldest ended jobs.
    fn prune_ended_jobs(&mut self, just_ended: JobId) -> Result<(), ApplyError> {
        let mut over: Vec<_> =
            self.all_jobs()?.into_iter().filter(|job| job.state.is_over()).collect();
        if self.view().follows(Rule::TrackChanges)? {
            // The jobs that ended last are kept, not those with the highest ids. Somebody may be
            // waiting for a long job that has ended after many short ones.
            // Probes that went well go first, because a library has one for each video.
            let is_routine =
                |job: &JobRecord| (job.kind, job.state) == (JobKind::Probe, JobState::Done);
            over.sort_by_key(|job| (job.id == just_ended, !is_routine(job), job.ended_ms));
        }
        for job in over.iter().rev().skip(JOBS_ENDED_MAX) {
            self.txn.delete::<Jobs>(&job.id);
        }
        Ok(())
    }

    pub(crate) fn open_jobs(&self) -> Result<Vec<JobRecord>, ApplyError> {
        Ok(self.all_jobs()?.into_iter().filter(|job| !job.state.is_over()).collect())
    }

    /// Open jobs that drain or remove the node.
    pub(crate) fn open_jobs_of(&self, node: NodeId) -> Result<Vec<JobRecord>, ApplyError> {
        let is_of = |job: &JobRecord| job.is_node_job() && job.node == Some(node);
        Ok(self.open_jobs()?.into_iter().filter(is_of).collect())
    }

    fn all_jobs(&self) -> Result<Vec<JobRecord>, ApplyError> {
        let jobs = page::<Jobs>(self.txn, &[Jobs::TAG], None, JOBS_OPEN_MAX + JOBS_ENDED_MAX + 1)?;
        Ok(jobs.into_iter().map(|(_, job)| job).collect())
    }
}

/// The newest lines of a log, each once and oldest first. Both operators and the executor add
/// lines, so their lists have to be merged.
fn newest_lines(mut log: Vec<(u64, JobNote)>) -> Vec<(u64, JobNote)> {
    log.sort();
    log.dedup();
    log.split_off(log.len().saturating_sub(JOB_LOG_LINES_MAX))
}

pub(crate) fn job_response(job: &JobRecord) -> Response {
    Response::Job { id: job.id, state: job.state }
}
