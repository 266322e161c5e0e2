//! Jobs: their records, with the rate of a running one as the leader measures it.

use std::collections::BTreeMap;

use vs_core::{
    error::{ErrorCode, Failure},
    id::JobId,
};
use vs_wire::{WorkStatus, v1};
use vsd_base::{
    boxed,
    call::Call,
    rpc::{check_limit, page_start, previous_response},
};
use vsd_cluster::repair::blockers::{describe_blockers, uploads_keeping_node};
use vsd_core_cluster::repair::waiting::is_waiting_list;
use vsd_core_media::encode::blockers::{DISK_PERCENT_MAX, node_short_of_space};
use vsd_core_state::{
    access::{caller::Caller, routes::Need},
    meta::{
        Command, JobAction, View,
        table::{JobKind, JobMark, JobNote, JobRecord, JobState, Response, Scope},
    },
};
use vsd_library::videos::find::may_read_asset;

use crate::{nodes::single_copy::single_copy_not_accepted, service::AdminService};

impl AdminService {
    /// A page of the jobs, without their logs.
    #[boxed]
    pub async fn jobs(
        &self,
        request: v1::ListJobsRequest,
    ) -> Result<v1::ListJobsResponse, Failure> {
        let limit = check_limit(request.limit)?;
        let after = page_start(&request.page_token)?;
        let (records, age_ms) = {
            let (state, age_ms) = self.meta.read_with(request.consistency()).await?;
            let asked = u32::try_from(limit).unwrap_or(u32::MAX);
            let records = state.view().jobs(after, asked)?;
            let records = records
                .into_iter()
                .map(|job| with_drain_progress(&state.view(), job))
                .collect::<Result<Vec<_>, _>>()?;
            (records, age_ms)
        };

        let last = if records.len() == limit { records.last() } else { None };
        let next_page_token = last.map(|job| job.id.to_string()).unwrap_or_default();
        let rates = self.progress_of(&records).await.rates;
        let items = records
            .iter()
            .map(|job| v1::Job { log: Vec::new(), ..job_to_wire(job, &rates) })
            .collect();
        Ok(v1::ListJobsResponse { items, next_page_token, age_ms })
    }

    /// One job, with its log and what it waits for. Callers who may not read its asset need the
    /// scope `operate`.
    #[boxed]
    pub async fn job(
        &self,
        caller: &Caller,
        request: v1::GetJobRequest,
    ) -> Result<v1::Job, Failure> {
        let record = {
            let (state, _) = self.meta.read_with(request.consistency()).await?;
            with_drain_progress(&state.view(), find(&state.view(), JobId(request.job))?)?
        };

        if !may_read_asset(&self.meta.local().view(), caller, record.asset.unwrap_or_default())? {
            caller.require(Need::Scope(Scope::Operate))?;
        }

        let Progress { rates, move_blockers } =
            self.progress_of(std::slice::from_ref(&record)).await;
        Ok(v1::Job {
            waiting: self.blockers_of(&record, move_blockers).await?,
            ..job_to_wire(&record, &rates)
        })
    }

    /// What a job waits for. `lines` are what all moves wait for.
    async fn blockers_of(
        &self,
        job: &JobRecord,
        mut lines: Vec<String>,
    ) -> Result<Vec<String>, Failure> {
        if job.kind.is_for_workers() && job.state == JobState::Waiting {
            return Ok(Vec::from_iter(self.blocker_of_workers()?));
        }
        if job.state.is_over()
            || !matches!(job.kind, JobKind::Move | JobKind::Drain | JobKind::Remove)
        {
            return Ok(Vec::new());
        }

        if job.kind == JobKind::Remove
            && let Some(node) = job.node
        {
            let mut own = describe_blockers(&uploads_keeping_node(&self.meta, node).await?);
            own.retain(|line| !lines.contains(line));
            lines.extend(own);
        }
        Ok(lines)
    }

    /// Why no worker takes any job, if a full disk is the reason.
    fn blocker_of_workers(&self) -> Result<Option<String>, Failure> {
        let layout = self.meta.layouts().current(&self.meta.local().view())?;
        let full =
            layout.and_then(|layout| node_short_of_space(&self.meta.cluster_view(), &layout));
        Ok(full.map(|node| {
            format!("{node} is at least {DISK_PERCENT_MAX} % full, so workers are waiting; see `vsctl df`")
        }))
    }

    /// Pauses, resumes, cancels or retries a job. If that opens a new job, the new one is returned.
    #[boxed]
    pub async fn job_control(
        &self,
        call: &Call,
        request: v1::ControlJobRequest,
    ) -> Result<v1::Job, Failure> {
        let job = JobId(request.job);
        let action = match request.action() {
            v1::JobAction::Unspecified => {
                return Err(Failure::new(ErrorCode::Invalid, "no action specified"));
            }
            v1::JobAction::Pause => JobAction::Pause,
            v1::JobAction::Resume => JobAction::Resume,
            v1::JobAction::Cancel => JobAction::Cancel,
            v1::JobAction::Retry => JobAction::Retry,
        };

        let previous = previous_response(&self.meta.read().await?.view(), call)?;
        if previous.is_none() {
            self.check_control(job, action).await?;
        }

        let control = Command::JobControl { job, action };
        let answer = match previous {
            Some(response) => response,
            None if request.dry_run => match self.meta.dry_run(control).await? {
                // A dry run creates no job, so the old one is shown.
                Response::Job { .. } => Response::Done,
                answer => answer,
            },
            None => self.meta.propose_for(call, control).await?,
        };
        let answer = answer.into_result().map_err(|refused| add_hint(refused.into(), job))?;

        let shown = if let Response::Job { id, .. } = answer { id } else { job };
        let state = self.meta.read().await?;
        let record = with_drain_progress(&state.view(), find(&state.view(), shown)?)?;
        Ok(job_to_wire(&record, &Rates::default()))
    }

    /// Refuses actions that the log would take, but that do not do what they seem to.
    async fn check_control(&self, id: JobId, action: JobAction) -> Result<(), Failure> {
        let Some(job) = self.meta.local().view().job(id)? else { return Ok(()) };

        if action == JobAction::Cancel && is_waiting_list(&job) {
            return Err(Failure::new(ErrorCode::Conflict, format!("{id} cannot be cancelled"))
                .because("it only lists the changes of redundancy that wait")
                .hint("see which videos wait with `vsctl redundancy show`"));
        }

        // A retry starts the drain or the removal again, and has no way to confirm that.
        let restarts_drain =
            action == JobAction::Retry && job.is_node_job() && job.state == JobState::Cancelled;
        if restarts_drain
            && let Some(node) = job.node
            && self.leaves_single_copy(node).await?
        {
            return Err(single_copy_not_accepted(node));
        }
        Ok(())
    }

    /// The progress of the leader's work. Nobody is asked unless one of the jobs runs.
    async fn progress_of(&self, jobs: &[JobRecord]) -> Progress {
        let any_runs =
            jobs.iter().any(|job| matches!(job.state, JobState::Running | JobState::Waiting));
        if !any_runs {
            return Progress::default();
        }

        let repair = self.repair.repair_status(v1::RepairStatusRequest { forwarded: false });
        let moves = self.repair.rebalance_status(v1::RebalanceStatusRequest { forwarded: false });
        let (repair, moves) = tokio::join!(repair, moves);

        let repair_rate =
            repair.ok().and_then(|now| Some((now.job?, (now.bytes_per_s?, now.eta_ms))));
        let move_rate =
            moves.as_ref().ok().and_then(|now| Some((now.job?, (now.bytes_per_s?, now.eta_ms))));
        let move_blockers = match moves {
            Ok(moves) if moves.status() == WorkStatus::Paused => {
                vec!["rebalance is paused: `vsctl rebalance resume`".to_owned()]
            }
            Ok(moves) if moves.status() == WorkStatus::Stopped => {
                vec!["rebalance was stopped: `vsctl rebalance start`".to_owned()]
            }
            Ok(moves) => moves.waiting,
            Err(failure) => vec![format!("{}: `vsctl cluster status --stale`", failure.what)],
        };
        Progress { rates: repair_rate.into_iter().chain(move_rate).collect(), move_blockers }
    }
}

#[derive(Debug, Default)]
struct Progress {
    /// The rates of the running jobs. It is empty when the leader does not answer.
    rates: Rates,
    move_blockers: Vec<String>,
}

/// For each job its bytes per second, and the milliseconds left.
type Rates = BTreeMap<u64, (u64, Option<u64>)>;

/// The job as it is shown. A remove job gets the progress of the drain that it waits for.
fn with_drain_progress(view: &View<'_>, job: JobRecord) -> Result<JobRecord, Failure> {
    let after = if job.kind == JobKind::Remove { job.depends_on } else { None };
    let Some(drain) = after.map_or(Ok(None), |after| view.job(after))? else { return Ok(job) };
    let JobRecord { chunks_total, chunks_done, bytes_total, bytes_done, reads_failed, .. } = drain;
    Ok(JobRecord { chunks_total, chunks_done, bytes_total, bytes_done, reads_failed, ..job })
}

fn find(view: &View<'_>, job: JobId) -> Result<JobRecord, Failure> {
    let found = view.job(job)?;
    found.ok_or_else(|| {
        add_hint(Failure::new(ErrorCode::NotFound, format!("job {job} not found")), job)
    })
}

fn add_hint(failure: Failure, job: JobId) -> Failure {
    match failure.code {
        _ if failure.hint.is_some() => failure,
        ErrorCode::NotFound => failure.hint("run `vsctl job ls --all` to list jobs"),
        ErrorCode::Conflict => {
            failure.hint(format!("run `vsctl job show {job}` to see its result"))
        }
        _ => failure,
    }
}

fn job_to_wire(job: &JobRecord, rates: &Rates) -> v1::Job {
    let running =
        if job.kind == JobKind::Remove { job.depends_on.unwrap_or(job.id) } else { job.id };
    let rate = rates.get(&running.0).copied().or_else(|| mean_rate(job));
    let line =
        |(at_ms, note): &(u64, JobNote)| v1::JobLine { at_ms: *at_ms, text: note.to_string() };

    v1::Job {
        id: job.id.0,
        kind: kind_name(job.kind).to_owned(),
        state: state_name(job.state).to_owned(),
        began_at_ms: job.began_ms,
        updated_at_ms: job.updated_ms,
        ended_at_ms: job.ended_ms,
        chunks_total: job.chunks_total,
        chunks_done: job.chunks_done,
        bytes_total: job.bytes_total,
        bytes_done: job.bytes_done,
        bytes_per_s: rate.map(|(bytes_per_s, _)| bytes_per_s),
        eta_ms: rate.and_then(|(_, eta_ms)| eta_ms),
        what: job.title().into_owned(),
        node: job.node.map(|node| node.0),
        after: job.depends_on.map(|after| after.0),
        log: job.log.iter().map(line).collect(),
        reads_failed: Some(job.reads_failed),
        waiting: Vec::new(),
    }
}

/// The mean rate since the start, for the kinds of job whose rate the leader does not
/// measure.
fn mean_rate(job: &JobRecord) -> Option<(u64, Option<u64>)> {
    let is_measured_here =
        job.kind.is_for_workers() || matches!(job.kind, JobKind::Migrate | JobKind::Shrink);
    if !is_measured_here || job.state != JobState::Running {
        return None;
    }

    let since = job.running_since.unwrap_or(JobMark { at_ms: job.began_ms, bytes_done: 0 });
    let ran_ms = job.updated_ms.saturating_sub(since.at_ms);
    let bytes = job.bytes_done.saturating_sub(since.bytes_done);
    let rate = bytes.saturating_mul(1_000).checked_div(ran_ms).filter(|rate| *rate > 0)?;
    let left = job.bytes_total.saturating_sub(job.bytes_done);
    Some((rate, left.saturating_mul(1_000).checked_div(rate)))
}

fn kind_name(kind: JobKind) -> &'static str {
    match kind {
        JobKind::Repair => "repair",
        JobKind::Move => "move",
        JobKind::Migrate => "migrate",
        JobKind::Drain => "drain",
        JobKind::Remove => "remove",
        JobKind::Encode => "encode",
        JobKind::Shrink => "shrink",
        JobKind::Reprocess => "reprocess",
        JobKind::Probe => "probe",
    }
}

fn state_name(state: JobState) -> &'static str {
    match state {
        JobState::Waiting => "waiting",
        JobState::Running => "running",
        JobState::Paused => "paused",
        JobState::Done => "done",
        JobState::Failed => "failed",
        JobState::Cancelled => "cancelled",
    }
}
