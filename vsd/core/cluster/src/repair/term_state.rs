//! What the repair loop remembers during one leader term. The next leader can do without it. `now`
//! is always the time of the host.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    time::Duration,
};

use vs_core::{
    error::Failure,
    hash::{ChunkHash, Hash},
    id::{AssetId, NodeId},
    layout::Layout,
    state::NodeState,
    text::counted,
};
use vsd_core_engine::rate::ThroughputWindow;
use vsd_core_state::meta::table::{JobKind, JobNote, JobRecord, JobState, LeaderTerm};

use super::{
    cluster_state::PassContext,
    priority::{RetryTracker, TaskClass, TaskLimit},
    status::{JobProgress, RepairStatus, WorkState},
    survey::Survey,
    survey_cache::SurveyCache,
    task::{CopyTask, TaskKind},
    totals::Amount,
    verify::VerificationCache,
};
use crate::cluster::view::FullNodeReport;

/// Most reasons for waiting that are shown.
const LINES_MAX: usize = 20;

/// The jobs, rates and failures of the repair loop since this node became the leader.
pub(crate) struct TermState {
    pub(crate) number: LeaderTerm,
    pub(crate) verified: VerificationCache,
    pub(crate) task_limit: TaskLimit,
    pub(super) surveys: SurveyCache,
    repair_rate: ThroughputWindow,
    move_rate: ThroughputWindow,
    /// Open jobs that count the tasks of this leader.
    jobs: Vec<JobRecord>,
    /// The state of `jobs` as last written to the log.
    jobs_reported: Vec<JobRecord>,
    reported_at: Option<Duration>,
    recent_failures: RetryTracker<(AssetId, Hash)>,
    failure_reasons: BTreeSet<String>,
    /// Nodes that refused chunks for lack of space, and when.
    full_since: BTreeMap<NodeId, Duration>,
    /// Nodes that refused a chunk for lack of space, have taken none since, and are still needed.
    refused_for_space: BTreeSet<NodeId>,
    /// Bytes written by all tasks of this term.
    written_bytes: u64,
}

/// A running job of this kind, with its description.
pub(crate) fn new_job(kind: JobKind) -> JobRecord {
    let what = match kind {
        JobKind::Repair => "repairing missing and damaged replicas",
        JobKind::Move => "moving replicas to match the current layout",
        JobKind::Migrate => "changing the redundancy scheme of videos",
        JobKind::Drain => "draining a node",
        JobKind::Remove => "removing a node",
        JobKind::Encode => "making renditions",
        JobKind::Reprocess => "regenerating tracks",
        JobKind::Probe => "probing an original again",
        JobKind::Shrink => "deriving originals from their tracks",
    };
    JobRecord::new(kind, JobState::Running, what)
}

impl TermState {
    pub(crate) fn new(context: &PassContext) -> Self {
        Self {
            number: context.term,
            verified: VerificationCache::default(),
            task_limit: TaskLimit::default(),
            surveys: SurveyCache::default(),
            repair_rate: ThroughputWindow::default(),
            move_rate: ThroughputWindow::default(),
            jobs: Vec::new(),
            jobs_reported: Vec::new(),
            reported_at: None,
            recent_failures: RetryTracker::default(),
            failure_reasons: BTreeSet::new(),
            full_since: BTreeMap::new(),
            refused_for_space: BTreeSet::new(),
            written_bytes: 0,
        }
    }

    /// Starts a pass: brings the jobs from the log up to date with the work that the survey found.
    pub(crate) fn begin_pass(
        &mut self,
        known: Vec<JobRecord>,
        context: &PassContext,
        survey: &Survey,
    ) {
        self.jobs = known
            .into_iter()
            .filter(|job| !job.state.is_over() && TaskKind::of_job(job).is_some())
            .collect();
        self.jobs_reported = self.jobs.clone();

        // Work that has no job yet gets one.
        let mut left: BTreeMap<TaskKind, Amount> = BTreeMap::new();
        for (work, amount) in &survey.totals.remaining {
            left.entry(self.effective_kind(*work)).or_default().join(*amount);
        }
        for (work, kind) in [(TaskKind::Repair, JobKind::Repair), (TaskKind::Move, JobKind::Move)] {
            if left.contains_key(&work) && self.job(work).is_none() {
                self.jobs.push(new_job(kind));
            }
        }

        let wait_note = wait_reasons(context, survey).into_iter().next().map(JobNote::Text);
        for job in &mut self.jobs {
            let left =
                TaskKind::of_job(job).and_then(|work| left.get(&work)).copied().unwrap_or_default();
            job.chunks_total = job.chunks_done + left.chunks;
            job.bytes_total = job.bytes_done + left.bytes;

            // A drain does not end here: a node is drained only when no layout in use places chunks
            // on it.
            if left.is_empty() && job.state == JobState::Running && job.kind != JobKind::Drain {
                job.state = JobState::Done;
            }

            if let Some(note) = &wait_note
                && !left.is_empty()
                && job.log.last().is_none_or(|(_, last)| last != note)
            {
                job.log.push((survey.made_at_ms, note.clone()));
            }
        }

        // Forget the nodes and the assets that this pass has no work for.
        let targets = survey.tasks.iter().flat_map(|task| &task.writes).map(|(node, _)| *node);
        let awaited: BTreeSet<_> =
            targets.chain(survey.totals.waiting_for_space.keys().copied()).collect();
        self.refused_for_space.retain(|node| awaited.contains(node));
        let active: HashSet<_> = survey.tasks.iter().map(|task| task.asset).collect();
        let to_place: HashSet<_> = survey.ready_to_place.iter().map(|(asset, _)| *asset).collect();
        self.verified.lock().retain(|asset| active.contains(&asset) || to_place.contains(&asset));
    }

    /// Starts a survey; returns the tasks that failed recently.
    pub(crate) fn take_recent_failures(&mut self, now: Duration) -> HashSet<(AssetId, Hash)> {
        self.recent_failures.begin_pass(now)
    }

    /// A pass has found nothing to do.
    pub(crate) fn on_idle(&mut self) {
        self.recent_failures.clear();
        self.forget_failures();
    }

    /// Tasks of a drain job that has ended count as moves.
    fn effective_kind(&self, work: TaskKind) -> TaskKind {
        match work {
            TaskKind::Drain(_)
                if self.jobs.iter().all(|job| TaskKind::of_job(job) != Some(work)) =>
            {
                TaskKind::Move
            }
            work => work,
        }
    }

    /// Whether tasks of this kind may run now. A pause of moves also pauses drains.
    pub(crate) fn is_allowed(&self, work: TaskKind) -> bool {
        let work = self.effective_kind(work);
        let blocked = matches!(work, TaskKind::Drain(_)) && self.are_moves_paused();
        self.state_of(work) == Some(JobState::Running) && !blocked
    }

    fn are_moves_paused(&self) -> bool {
        self.state_of(TaskKind::Move) == Some(JobState::Paused)
    }

    fn state_of(&self, work: TaskKind) -> Option<JobState> {
        self.jobs.iter().find(|job| TaskKind::of_job(job) == Some(work)).map(|job| job.state)
    }

    fn job(&mut self, work: TaskKind) -> Option<&mut JobRecord> {
        self.jobs.iter_mut().find(|job| TaskKind::of_job(job) == Some(work))
    }

    /// Forgets the reasons that the status shows, but not which tasks failed.
    pub(crate) fn forget_failures(&mut self) {
        self.failure_reasons.clear();
    }

    /// Records that a task failed. `full` are the nodes that refused it for lack of space.
    pub(crate) fn failed(
        &mut self,
        task: &CopyTask,
        failure: &Failure,
        full: &[NodeId],
        now: Duration,
    ) {
        self.full_since.extend(full.iter().map(|node| (*node, now)));
        self.refused_for_space.extend(full);
        self.recent_failures.record_failure(task.key(), task.class(), now);

        if self.failure_reasons.len() < LINES_MAX {
            let why = failure.why.last().map(|why| format!(": {why}")).unwrap_or_default();
            self.failure_reasons.insert(format!("{}{why}", failure.what));
        }
    }

    /// Records that a task succeeded.
    pub(crate) fn done(&mut self, task: &CopyTask) {
        self.recent_failures.record_success(&task.key());
    }

    /// Whether a failed repair should be retried before this task.
    pub(crate) fn yields_to_repair(
        &self,
        task: &CopyTask,
        survey_time: Duration,
        now: Duration,
    ) -> bool {
        task.class() == TaskClass::Move
            && self.recent_failures.is_repair_retry_due(now, survey_time)
    }

    /// The nodes that have refused a chunk for lack of space within the last `backoff`.
    pub(crate) fn recently_full(&mut self, now: Duration, backoff: Duration) -> Vec<NodeId> {
        self.full_since.retain(|_, at| now.saturating_sub(*at) < backoff);
        self.full_since.keys().copied().collect()
    }

    /// A node has stored a chunk.
    pub(crate) fn written(
        &mut self,
        of: (TaskKind, AssetId),
        node: NodeId,
        chunk: ChunkHash,
        bytes: u64,
        now: Duration,
    ) {
        let (work, asset) = of;
        let rate =
            if work == TaskKind::Repair { &mut self.repair_rate } else { &mut self.move_rate };
        rate.add(now, bytes);
        self.written_bytes += bytes;

        self.refused_for_space.remove(&node);
        self.verified.lock().insert(asset, node, chunk);

        let work = self.effective_kind(work);
        if let Some(job) = self.job(work) {
            job.chunks_done += 1;
            job.bytes_done += bytes;
            job.chunks_total = job.chunks_total.max(job.chunks_done);
            job.bytes_total = job.bytes_total.max(job.bytes_done);
        }
    }

    /// Adds failed reads to the job that counts this kind of task.
    pub(crate) fn reads_failed(&mut self, work: TaskKind, count: u64) {
        let work = self.effective_kind(work);
        if let Some(job) = self.job(work) {
            job.reads_failed += count;
        }
    }

    /// Jobs whose progress the log does not have yet.
    pub(crate) fn unreported_jobs(&mut self, now: Duration) -> Vec<JobRecord> {
        self.reported_at = Some(now);
        self.jobs.iter().filter(|job| !self.jobs_reported.contains(job)).cloned().collect()
    }

    /// The log has the progress of a job, and returned its state.
    pub(crate) fn job_reported(&mut self, job: JobRecord) {
        self.drop_job(&job);
        if !job.state.is_over() {
            self.jobs.push(job.clone());
            self.jobs_reported.push(job);
        }
    }

    /// A job has ended; its work waits until a survey finds it again.
    pub(crate) fn drop_job(&mut self, job: &JobRecord) {
        self.jobs.retain(|known| TaskKind::of_job(known) != TaskKind::of_job(job));
        self.jobs_reported.retain(|known| TaskKind::of_job(known) != TaskKind::of_job(job));
    }

    /// `Duration::MAX` before the first report.
    pub(crate) fn since_last_report(&self, now: Duration) -> Duration {
        self.reported_at.map_or(Duration::MAX, |at| now.saturating_sub(at))
    }

    /// Nodes without space for tasks that could run otherwise.
    fn full_nodes(&self, context: &PassContext, survey: &Survey) -> FullNodeReport {
        let is_held_up = self.jobs.iter().any(|job| job.state == JobState::Paused)
            || survey.totals.stopped_moves > 0;
        if is_held_up
            || context.current_layout().is_none_or(|layout| !context.may_move_to(layout.epoch))
        {
            return FullNodeReport::default();
        }

        let full_ids = survey.totals.waiting_for_space.keys().chain(&self.refused_for_space);
        let placed =
            |node: &NodeId| survey.totals.placed_bytes.get(node).copied().unwrap_or_default();
        FullNodeReport {
            nodes: full_ids.map(|node| (*node, placed(node))).collect(),
            written_bytes: self.written_bytes,
        }
    }

    /// The progress that operators see.
    pub(crate) fn status(
        &mut self,
        context: &PassContext,
        survey: &Survey,
        now: Duration,
    ) -> RepairStatus {
        let lines: Vec<_> = wait_reasons(context, survey)
            .into_iter()
            .chain(self.failure_reasons.iter().cloned())
            .collect();
        let repair_rate = self.repair_rate.bytes_per_s(now);
        let move_rate = self.move_rate.bytes_per_s(now);

        // Of the move and drain jobs, the status shows one: a running one if there is any.
        let move_job = self
            .jobs
            .iter()
            .filter(|job| job.kind != JobKind::Repair)
            .min_by_key(|job| (job.state != JobState::Running, job.id));
        let has_moves = survey.tasks.iter().any(|task| task.kind != TaskKind::Repair);
        // The job of a drain stays `running` while the pause of moves holds it up.
        let move_state = if self.are_moves_paused() {
            WorkState::Paused
        } else {
            work_state(move_job, has_moves, survey)
        };
        let moves = job_progress(move_job, move_state, move_rate, &lines);

        let repair_job = self.jobs.iter().find(|job| job.kind == JobKind::Repair);
        let repair = if repair_job.is_some() {
            let has_repairs = survey.tasks.iter().any(|task| task.kind == TaskKind::Repair);
            let repair_state = work_state(repair_job, has_repairs, survey);
            job_progress(repair_job, repair_state, repair_rate, &lines)
        } else if move_state == WorkState::Paused {
            // Paused repair is an alarm, so it must not be shown when only the moves are paused.
            let idle_or_waiting = work_state(None, false, survey);
            job_progress(None, idle_or_waiting, None, &lines)
        } else {
            // Other writes are also a reason why not everything is healthy.
            moves.clone()
        };

        RepairStatus {
            repair,
            moves,
            chunks_healthy: survey.totals.healthy,
            chunks_degraded: survey.totals.degraded,
            chunks_missing: survey.totals.missing,
            margin: survey.totals.margin.clone(),
            full_nodes: self.full_nodes(context, survey),
            last_pass_at_ms: Some(survey.made_at_ms),
        }
    }
}

fn work_state(job: Option<&JobRecord>, has_tasks: bool, survey: &Survey) -> WorkState {
    match job {
        Some(job) if job.state == JobState::Paused => WorkState::Paused,
        Some(_) if has_tasks => WorkState::Running,
        _ if survey.totals.has_waiting_work() => WorkState::Waiting,
        _ => WorkState::Idle,
    }
}

fn job_progress(
    job: Option<&JobRecord>,
    state: WorkState,
    bytes_per_s: Option<u64>,
    wait_reasons: &[String],
) -> JobProgress {
    let bytes_total = job.map_or(0, |job| job.bytes_total);
    let bytes_done = job.map_or(0, |job| job.bytes_done);
    let bytes_left = bytes_total.saturating_sub(bytes_done);
    let eta = bytes_per_s
        .filter(|rate| *rate > 0 && state == WorkState::Running)
        .map(|rate| Duration::from_millis(bytes_left.saturating_mul(1_000) / rate));

    JobProgress {
        state,
        chunks_total: job.map_or(0, |job| job.chunks_total),
        chunks_done: job.map_or(0, |job| job.chunks_done),
        bytes_total,
        bytes_done,
        bytes_per_s,
        eta,
        wait_reasons: wait_reasons.to_vec(),
        job: job.map(|job| job.id),
    }
}

/// Why work waits, one line for each reason.
fn wait_reasons(context: &PassContext, survey: &Survey) -> Vec<String> {
    let mut lines = Vec::new();
    for (node, chunks) in survey.totals.waiting_for_node.iter().take(LINES_MAX) {
        lines.push(node_wait_reason(context, *node, *chunks));
    }
    for (node, waits) in survey.totals.waiting_for_space.iter().take(LINES_MAX) {
        lines.push(format!(
            "{node} is {} % full: {} chunks waiting for disk space",
            context.used_percent(*node),
            waits.chunks
        ));
    }

    if survey.totals.stopped_moves > 0 {
        lines.push(format!(
            "rebalancing is stopped: {} chunks not moved",
            survey.totals.stopped_moves
        ));
    }
    if survey.totals.short_of_nodes > 0 {
        let nodes = context.current_layout().map_or(0, Layout::width);
        lines.push(format!(
            "{} spread over more than {}; what the policy has erasure-coded is converted first",
            counted(survey.totals.short_of_nodes, "video"),
            counted(nodes, "node")
        ));
    }
    lines
}

/// Why so many chunks wait for this node.
fn node_wait_reason(context: &PassContext, node: NodeId, chunks: u64) -> String {
    let chunks = format!("{} waiting", counted(chunks, "chunk"));
    let silent_ms = context.nodes.get(&node).map_or(0, |node| node.silent_ms);
    let grace_left = Duration::from_millis(context.grace_ms.saturating_sub(silent_ms));

    match context.node_state(node) {
        state if state.is_up() => format!("{node} did not report its chunks: {chunks}"),
        NodeState::Out => format!("{node} was removed: {chunks}"),
        _ if grace_left.is_zero() => {
            format!("{node} is down, and no other node has replaced it: {chunks}")
        }
        _ => format!(
            "{node} is down: {chunks}; it will be replaced in {} if it stays down",
            vs_core::unit::rough_duration_in_words(grace_left)
        ),
    }
}

#[cfg(test)]
mod tests {
    use vs_core::id::JobId;

    use super::*;

    const DRAIN: TaskKind = TaskKind::Drain(NodeId(5));
    /// A node whose drain job has ended.
    const DRAINED: TaskKind = TaskKind::Drain(NodeId(7));

    fn started_at(jobs: &[(JobKind, JobState)], left: &[(TaskKind, u64)]) -> TermState {
        let context = PassContext::empty();
        let node = |kind| (kind == JobKind::Drain).then_some(NodeId(5));
        let jobs = (1..).zip(jobs).map(|(id, (kind, state))| JobRecord {
            id: JobId(id),
            node: node(*kind),
            chunks_done: 10,
            bytes_done: 10,
            ..JobRecord::new(*kind, *state, "")
        });
        let left = left
            .iter()
            .map(|(work, chunks)| (*work, Amount { chunks: *chunks, bytes: *chunks }))
            .collect();
        let mut term = TermState::new(&context);
        let mut survey = Survey::default();
        survey.totals.remaining = left;
        term.begin_pass(jobs.collect(), &context, &survey);
        term
    }

    #[test]
    fn pausing_moves_pauses_drains_but_not_repairs() {
        let may = |jobs: &[(JobKind, JobState)]| {
            let term = started_at(
                jobs,
                &[(TaskKind::Repair, 1), (DRAIN, 1), (DRAINED, 1), (TaskKind::Move, 1)],
            );
            [TaskKind::Repair, DRAIN, DRAINED, TaskKind::Move].map(|work| term.is_allowed(work))
        };
        let runs = JobState::Running;
        let paused = JobState::Paused;
        assert_eq!(may(&[(JobKind::Drain, runs)]), [true; 4]);
        assert_eq!(
            may(&[(JobKind::Drain, runs), (JobKind::Move, paused)]),
            [true, false, false, false]
        );
        assert_eq!(
            may(&[(JobKind::Drain, paused), (JobKind::Move, runs)]),
            [true, false, true, true]
        );
        assert_eq!(
            may(&[(JobKind::Drain, runs), (JobKind::Repair, paused)]),
            [false, true, true, true]
        );
    }

    #[test]
    fn work_without_a_job_counts_as_a_move() {
        let jobs = [(JobKind::Drain, JobState::Running), (JobKind::Move, JobState::Running)];
        let mut term = started_at(&jobs, &[(DRAIN, 3), (DRAINED, 2), (TaskKind::Move, 4)]);
        let counted = |term: &mut TermState, work| {
            let job = term.job(work).expect("it is open");
            (job.chunks_done, job.chunks_total, job.state)
        };
        assert_eq!(counted(&mut term, DRAIN), (10, 13, JobState::Running));
        assert_eq!(counted(&mut term, TaskKind::Move), (10, 16, JobState::Running));
        for work in [DRAIN, DRAINED] {
            term.written((work, AssetId(1)), NodeId(2), Hash::of(b"a"), 1, Duration::ZERO);
        }
        assert_eq!((counted(&mut term, DRAIN).0, counted(&mut term, TaskKind::Move).0), (11, 11));
        assert!(term.verified.lock().contains(AssetId(1), &(NodeId(2), Hash::of(b"a"))));

        let mut term = started_at(&jobs, &[]);
        assert_eq!(counted(&mut term, TaskKind::Move).2, JobState::Done);
        assert_eq!(
            counted(&mut term, DRAIN).2,
            JobState::Running,
            "only the log knows that a node is empty"
        );
    }
}
