//! The repair and rebalance loop. On the leader it surveys the assets, runs the most urgent copy
//! tasks at the configured rate, and commits verified replicas.
//!
//! Invariants:
//! - Nothing in memory matters beyond one term: a new leader surveys all assets again.
//! - An asset counts as placed by a layout only after every replica that is new there, was missing
//!   or was on a handoff node is verified: by the response to a PUT of this leader, or by reading it
//!   (DUR-2).
//! - Every commit names the leader term, so that a deposed leader changes nothing.
//! - Actions of operators are stored in the log, so that the next leader follows them.

use std::{
    sync::{
        Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::Duration,
};

use futures::{
    FutureExt, StreamExt,
    channel::mpsc,
    future::{join_all, pending, ready, select},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, Epoch},
    limit::PAGE_ITEMS_MAX,
    sync::lock,
};
use vsd_core_state::meta::{
    Command, JobAction, PieceCommand,
    table::{JobKind, JobRecord, JobState, Response, SettingName},
};

use super::{
    cluster_state::{ClusterFingerprint, PassContext, cluster_fingerprint},
    split_cache::SplitCache,
    status::{ActionTarget, OperatorAction, RepairStatus, WorkState, WriteThrottle},
    survey::Survey,
    task::{CopyTask, EarlyResults, TaskKind, TaskResult},
    term_state::{TermState, new_job},
};
use crate::{
    cluster::{
        io::{MetaState, NodeHost, RepairEvent, Unavailable},
        view::FullNodeReport,
    },
    tier::upkeep,
};

/// How often the cluster view is read.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The pause after a pass that found nothing to do, as a multiple of its duration. It does not follow
/// a survey of all assets, after which new uploads would wait for long.
const IDLE_DELAY_FACTOR: u32 = 20;
/// The pause after a pass that was blocked, as a multiple of the pass's duration.
const RETRY_DELAY_FACTOR: u32 = 4;
/// How often the progress of a job is written to the log.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);
/// How long a lost chunk has to stay lost before its asset is marked as damaged.
const LOSS_CONFIRM_DELAY: Duration = Duration::from_secs(2);
/// Assets that one pass marks as damaged.
const LOSSES_PER_PASS_MAX: usize = 1_000;

/// The independent loops of a [`Repairer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RepairLoop {
    Repairs,
    Migrations,
    NodeJobs,
    TierUpkeep,
}

impl RepairLoop {
    pub const ALL: [Self; 4] = [Self::Repairs, Self::Migrations, Self::NodeJobs, Self::TierUpkeep];
}

/// Keeps all assets at their redundancy while this node leads.
pub struct Repairer<S> {
    pub host: S,
    status: Mutex<RepairStatus>,
    /// An operator has acted since the last pass began, so the next one follows at once.
    pub(crate) survey_requested: AtomicBool,
    pub(crate) throttle: WriteThrottle,
    pub(crate) tier_throttle: WriteThrottle,
    /// Whether replicas are missing that can be written now: moves and migrations wait for them.
    pub(crate) has_urgent_repairs: AtomicBool,
    splits: SplitCache,
}

impl<S> std::fmt::Debug for Repairer<S> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Repairer").field("status", &self.status).finish_non_exhaustive()
    }
}

/// How a pass ended, which decides the pause before the next one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PassOutcome {
    Idle,
    /// Something could not be done now.
    Blocked,
    /// There is more to do.
    MoreWork,
}

impl<S: NodeHost> Repairer<S> {
    pub fn new(host: S) -> Self {
        Self {
            host,
            status: Mutex::default(),
            survey_requested: AtomicBool::new(false),
            throttle: WriteThrottle::default(),
            tier_throttle: WriteThrottle::default(),
            has_urgent_repairs: AtomicBool::new(false),
            splits: SplitCache::default(),
        }
    }

    /// The progress of repair and moves; empty on a node that does not lead.
    pub fn status(&self) -> RepairStatus {
        self.lock_status().clone()
    }

    /// Runs until it is dropped.
    pub async fn run(&self) {
        join_all(RepairLoop::ALL.map(|which| self.run_loop(which).boxed())).await;
    }

    /// Runs one of the loops of [`Self::run`], for a caller that watches each.
    pub async fn run_loop(&self, which: RepairLoop) {
        match which {
            RepairLoop::Repairs => self.run_repairs().boxed().await,
            RepairLoop::Migrations => self.run_migrations().boxed().await,
            RepairLoop::NodeJobs => self.run_node_jobs().boxed().await,
            RepairLoop::TierUpkeep => upkeep::run(&self.host).boxed().await,
        }
    }

    /// Carries out an operator's action. When this returns, the log has it and the status shows it.
    ///
    /// # Errors
    /// When the log cannot be written, or refuses the action.
    pub async fn apply_action(&self, action: OperatorAction) -> Result<(), Failure> {
        let state = self.host.linearizable_state().await?;
        let jobs = state.view().jobs(None, PAGE_ITEMS_MAX).map_err(Unavailable::from)?;
        let current = state.view().current_epoch().map_err(Unavailable::from)?.unwrap_or_default();
        drop(state);

        let commands = self.commands_for(action, &jobs, current)?;
        for command in commands {
            self.host.propose(command).await?.into_result()?;
        }

        let (target, work_state) = match action {
            OperatorAction::Pause(target) => (target, WorkState::Paused),
            OperatorAction::Start(target) | OperatorAction::Resume(target) => {
                (target, WorkState::Running)
            }
            OperatorAction::StopMoves => (ActionTarget::Moves, WorkState::Idle),
        };
        let mut status = self.lock_status();
        match target {
            ActionTarget::Repair => status.repair.state = work_state,
            ActionTarget::Moves => status.moves.state = work_state,
        }
        self.survey_requested.store(true, Relaxed);
        Ok(())
    }

    /// The commands that record an action in the log.
    fn commands_for(
        &self,
        action: OperatorAction,
        jobs: &[JobRecord],
        current: Epoch,
    ) -> Result<Vec<Command>, Failure> {
        let open_job = |target: ActionTarget| {
            jobs.iter().find(|job| job.kind == job_kind(target) && !job.state.is_over())
        };

        let mut commands = Vec::new();
        match action {
            OperatorAction::Pause(target) => {
                if let Some(job) = open_job(target) {
                    commands.push(Command::JobControl { job: job.id, action: JobAction::Pause });
                } else {
                    let term = self.host.leader_term().ok_or_else(not_leader)?;
                    let job = JobRecord { state: JobState::Paused, ..new_job(job_kind(target)) };
                    // The state machine learns of a new term by its first tick.
                    commands.push(Command::Tick { term, elapsed_ms: 0 });
                    commands.push(Command::JobPut { job, term });
                }
            }
            OperatorAction::Start(target) | OperatorAction::Resume(target) => {
                if let Some(job) = open_job(target) {
                    commands.push(Command::JobControl { job: job.id, action: JobAction::Resume });
                }
                if action == OperatorAction::Start(ActionTarget::Moves) {
                    commands.push(Command::MovesStart);
                }
            }
            OperatorAction::StopMoves => commands.push(Command::MovesStop { epoch: current }),
        }
        Ok(commands)
    }

    /// Locks the status. Every change is one assignment, so a panic elsewhere leaves it valid.
    pub(crate) fn lock_status(&self) -> MutexGuard<'_, RepairStatus> {
        lock(&self.status)
    }

    /// Runs one pass after another while this node leads.
    async fn run_repairs(&self) {
        let timing = self.host.timing();
        let mut term: Option<TermState> = None;
        let mut idle_until = Duration::ZERO;
        let mut seen = ClusterFingerprint::default();
        loop {
            if idle_until > self.host.now() {
                self.host.idle(POLL_INTERVAL).await;
            } else {
                self.host.sleep(POLL_INTERVAL).await;
            }
            if !self.is_leader() {
                self.step_down(&mut term);
                idle_until = Duration::ZERO;
                continue;
            }

            // A request or a change in the cluster cuts the pause short.
            let now_seen = cluster_fingerprint(&self.host);
            let was_requested = self.survey_requested.swap(false, Relaxed);
            if was_requested && let Some(term) = &mut term {
                term.surveys.clear();
            }
            let needs_survey = was_requested || now_seen != seen;
            seen = now_seen;
            let started_at = self.host.now();
            if idle_until > started_at && !needs_survey {
                continue;
            }

            let ended = self.run_pass(&mut term).boxed().await;
            let took = self.since(started_at);
            let rest = match ended {
                Ok(Some(PassOutcome::MoreWork)) => Duration::ZERO,
                Ok(Some(PassOutcome::Blocked)) => {
                    timing.repair_retry.max(took * RETRY_DELAY_FACTOR)
                }
                Ok(Some(PassOutcome::Idle))
                    if term.as_ref().is_some_and(|it| it.surveys.was_full) =>
                {
                    timing.repair_idle
                }
                Ok(Some(PassOutcome::Idle)) => timing.repair_idle.max(took * IDLE_DELAY_FACTOR),
                Ok(None) => {
                    self.step_down(&mut term);
                    Duration::ZERO
                }
                Err(error) => {
                    self.host.on_event(RepairEvent::PassFailed(&error));
                    timing.repair_retry
                }
            };
            idle_until = self.host.now() + rest;
        }
    }

    /// Forgets everything, because this node does not lead any more.
    fn step_down(&self, term: &mut Option<TermState>) {
        if term.take().is_some() {
            self.host.report_full_nodes(FullNodeReport::default());
            *self.lock_status() = RepairStatus::default();
            self.splits.clear();
        }
        self.has_urgent_repairs.store(false, Relaxed);
    }

    /// The time that has passed since `then`, by the host's clock.
    pub fn since(&self, then: Duration) -> Duration {
        self.host.now().saturating_sub(then)
    }

    /// Surveys the assets, copies what is most urgent, and commits the assets that are complete.
    /// Returns none if this node does not lead.
    async fn run_pass(
        &self,
        term: &mut Option<TermState>,
    ) -> Result<Option<PassOutcome>, Unavailable> {
        let Some((mut context, state)) = self.load_context().await? else { return Ok(None) };
        if term.as_ref().is_none_or(|term| term.number != context.term) {
            *term = Some(TermState::new(&context));
        }
        let Some(term) = term else { return Ok(None) };

        let started_at = self.host.now();
        context.mark_full(term.recently_full(started_at, self.host.timing().full_node_backoff));
        let (survey, early_results) =
            self.survey_while_copying(term, &context, &state).boxed().await?;
        let survey_time = self.since(started_at);
        term.begin_pass(state.view().jobs(None, PAGE_ITEMS_MAX)?, &context, &survey);
        // The next steps may take hours, so the snapshot is released first.
        drop(state);

        self.publish_progress(term, &context, &survey).await?;
        let mut pass =
            if survey.totals.has_waiting_work() { PassOutcome::Blocked } else { PassOutcome::Idle };
        self.has_urgent_repairs
            .store(survey.is_urgent() && term.is_allowed(TaskKind::Repair), Relaxed);

        self.mark_unreadable(&survey.newly_unreadable, true).await?;
        self.mark_unreadable(&survey.no_longer_unreadable, false).await?;

        let mut with_losses = survey.lost.clone();
        with_losses.extend(survey.lost_drafts.keys().map(|key| key.asset));
        self.confirm_losses(&with_losses).boxed().await?;

        let has_tasks = !survey.tasks.is_empty();
        if has_tasks {
            term.forget_failures();
        }
        if has_tasks || !survey.ready_to_place.is_empty() {
            let has_advanced =
                self.execute(term, &context, &survey, survey_time, early_results).boxed().await?;
            pass = if has_advanced { PassOutcome::MoreWork } else { PassOutcome::Blocked };
        }
        for asset in &survey.readable_again {
            self.set_damaged(&context, *asset, false).await?;
        }

        if pass == PassOutcome::Idle {
            term.on_idle();
            self.splits.clear();
        }
        self.publish_progress(term, &context, &survey).await?;
        Ok(Some(pass))
    }

    /// Surveys the assets, and meanwhile runs the first repairs that are found. Their results count once the survey has
    /// ended, so no status shows half a survey.
    async fn survey_while_copying(
        &self,
        term: &mut TermState,
        context: &PassContext,
        state: &S::State,
    ) -> Result<(Survey, EarlyResults), Unavailable> {
        let failed = term.take_recent_failures(self.host.now());
        let limit = term.task_limit;
        let (sender, found) = mpsc::channel(limit.get());
        let surveying =
            term.surveys.survey(&self.host, context, state, failed, limit, Some(sender)).boxed();

        let mut results = EarlyResults::new();
        // Only a whole pass knows how to back off, so no further copy begins after a failure.
        let has_failed = AtomicBool::new(false);
        let mut copies =
            found
                .take(limit.get())
                .take_while(|_| ready(!has_failed.load(Relaxed) && self.may_copy_early(context)))
                .map(|task: CopyTask| async move {
                    (task.key(), self.run_throttled(&task, context).await)
                })
                .buffer_unordered(context.concurrency)
                .boxed();
        let copying = async {
            while let Some((task, result)) = copies.next().await {
                self.has_urgent_repairs.store(true, Relaxed);
                has_failed.fetch_or(result.error.is_some(), Relaxed);
                results.insert(task, result);
            }
            pending().await
        };

        let survey = select(surveying, copying.boxed()).await.factor_first().0?;
        Ok((survey, results))
    }

    fn may_copy_early(&self, context: &PassContext) -> bool {
        !self.is_repair_paused() && context.is_up_to_date(&self.host.cluster_view())
    }

    /// True also if the jobs cannot be read.
    fn is_repair_paused(&self) -> bool {
        let Ok(jobs) = self.host.local_state().view().jobs(None, PAGE_ITEMS_MAX) else {
            return true;
        };
        jobs.iter().any(|job| job.kind == JobKind::Repair && job.state == JobState::Paused)
    }

    /// Checks once more, soon after the survey, which chunks are lost, and marks their assets as
    /// damaged: a new upload of the same file must not count as a duplicate.
    async fn confirm_losses(&self, assets: &[AssetId]) -> Result<(), Unavailable> {
        if assets.is_empty() {
            return Ok(());
        }
        self.host.sleep(LOSS_CONFIRM_DELAY).await;
        let Some((context, state)) = self.load_context().await? else { return Ok(()) };
        let some = &assets[..assets.len().min(LOSSES_PER_PASS_MAX)];
        let confirmed = Survey::recheck_losses(&self.host, &context, &state, some).await?;

        // Drafts come first, since a lost one would make the adoption of its damaged asset fail.
        for (key, generation) in confirmed.lost_drafts {
            self.host.propose(Command::piece(&key, PieceCommand::Lost { generation })).await?;
        }
        for asset in confirmed.lost {
            self.set_damaged(&context, asset, true).await?;
        }
        Ok(())
    }

    pub fn is_leader(&self) -> bool {
        self.host.cluster_view().leader == Some(self.host.node_id())
    }

    /// The cluster and the metadata now; none while this node does not lead.
    pub(crate) async fn load_context(
        &self,
    ) -> Result<Option<(PassContext, S::State)>, Unavailable> {
        if !self.is_leader() {
            return Ok(None);
        }
        let state = self.host.linearizable_state().await?;
        let context = PassContext::capture(&self.host, &state)?;
        let Some(mut context) = context else { return Ok(None) };
        context.splits = self.splits.clone();
        Ok(Some((context, state)))
    }

    pub(super) async fn run_throttled(&self, task: &CopyTask, context: &PassContext) -> TaskResult {
        self.acquire_quota(task.bytes(), context).await;
        let result = task.run(&self.host, context).await;

        let purpose = task.kind.purpose();
        for &(node, chunk, bytes) in &result.written {
            self.host.on_event(RepairEvent::Copied {
                purpose,
                asset: task.asset,
                node,
                chunk,
                bytes,
            });
        }
        result
    }

    /// Waits until the rate limit allows this many bytes. Rereads the limit, because a pass may
    /// take hours.
    pub(crate) async fn acquire_quota(&self, bytes: u64, context: &PassContext) {
        let rate = || {
            self.host
                .local_state()
                .view()
                .setting(SettingName::RepairRate)
                .unwrap_or(context.bytes_per_s)
        };
        self.throttle.acquire(&self.host, bytes, rate).await;
    }

    pub(super) async fn publish_progress_if_due(
        &self,
        term: &mut TermState,
        context: &PassContext,
        survey: &Survey,
    ) -> Result<(), Unavailable> {
        if term.since_last_report(self.host.now()) < PROGRESS_INTERVAL {
            return Ok(());
        }
        self.publish_progress(term, context, survey).await
    }

    /// Writes the progress to the status and to the log.
    pub(super) async fn publish_progress(
        &self,
        term: &mut TermState,
        context: &PassContext,
        survey: &Survey,
    ) -> Result<(), Unavailable> {
        self.publish_status(term, context, survey);
        for job in term.unreported_jobs(self.host.now()) {
            let put =
                self.host.propose(Command::JobPut { job: job.clone(), term: context.term }).await?;
            match put.into_result() {
                Ok(Response::Job { id, state }) => {
                    term.job_reported(JobRecord { id, state, ..job })
                }
                Ok(_) => {}
                Err(refused) => {
                    // The job was ended elsewhere. The next survey opens another if needed.
                    self.host.on_event(RepairEvent::JobRefused(&refused));
                    term.drop_job(&job);
                }
            }
        }
        self.publish_status(term, context, survey);
        Ok(())
    }

    fn publish_status(&self, term: &mut TermState, context: &PassContext, survey: &Survey) {
        let mut status = term.status(context, survey, self.host.now());
        self.host.report_full_nodes(status.full_nodes.clone());

        // This pass may not know of a pause or a resume that came after it began.
        let mut shown = self.lock_status();
        if self.survey_requested.load(Relaxed) {
            status.repair.keep_pause_of(&shown.repair);
            status.moves.keep_pause_of(&shown.moves);
        }
        *shown = status;
    }
}

fn not_leader() -> Failure {
    Failure::new(ErrorCode::NotLeader, "this node is not the leader")
}

fn job_kind(target: ActionTarget) -> JobKind {
    match target {
        ActionTarget::Repair => JobKind::Repair,
        ActionTarget::Moves => JobKind::Move,
    }
}

#[cfg(test)]
mod tests;
