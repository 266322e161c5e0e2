//! What the repair loop remembers during one leader term. The next leader can do without it. `now` is always the time
//! of the host.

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
};

use super::{
    cluster_state::PassContext,
    priority::{RetryTracker, TaskClass, TaskLimit},
    status::{JobProgress, RepairStatus, WorkState},
    survey::{Amount, Survey},
    task::{CopyTask, TaskKind},
    verify::VerificationCache,
};
use crate::{
    cluster::view::FullNodeReport,
    meta::table::{
        clock::LeaderTerm,
        jobs::{JobKind, JobNote, JobRecord, JobState},
    },
    rate::ThroughputWindow,
};

/// Most reasons for waiting that are shown.
const LINES_MAX: usize = 20;

pub(crate) struct TermState {
    pub(crate) number: LeaderTerm,
    pub(crate) verified: VerificationCache,
    pub(crate) task_limit: TaskLimit,
    repair_rate: ThroughputWindow,
    move_rate: ThroughputWindow,
    /// Open jobs that count the tasks of this leader.
    jobs: Vec<JobRecord>,
    /// The same jobs as last written to the log.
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

pub(crate) fn new_job(kind: JobKind) -> JobRecord {
    let what = match kind {
        JobKind::Repair => "repairing missing and damaged replicas",
        JobKind::Move => "moving replicas to match the current layout",
        JobKind::Migrate => "changing the redundancy scheme of videos",
        JobKind::Drain => "draining a node",
        JobKind::Remove => "removing a node",
        JobKind::Encode => "making renditions",
    };
    JobRecord::new(kind, JobState::Running, what)
}

impl TermState {
    pub(crate) fn new(context: &PassContext) -> Self {
        Self {
            number: context.term,
            verified: VerificationCache::default(),
            task_limit: TaskLimit::default(),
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

    /// A pass starts, with the jobs in the log and the work that the survey found.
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
        let mut left: BTreeMap<TaskKind, Amount> = BTreeMap::new();
        for (work, amount) in &survey.remaining {
            left.entry(self.effective_kind(*work)).or_default().join(*amount);
        }
        for (work, kind) in [(TaskKind::Repair, JobKind::Repair), (TaskKind::Move, JobKind::Move)] {
            if left.contains_key(&work) && self.job(work).is_none() {
                self.jobs.push(new_job(kind));
            }
        }
        let blocked = wait_reasons(context, survey).into_iter().next();
        for job in &mut self.jobs {
            let left =
                TaskKind::of_job(job).and_then(|work| left.get(&work)).copied().unwrap_or_default();
            job.chunks_total = job.chunks_done + left.chunks;
            job.bytes_total = job.bytes_done + left.bytes;
            // a node is drained only when no layout in use places chunks on it
            if left.is_empty() && job.state == JobState::Running && job.kind != JobKind::Drain {
                job.state = JobState::Done;
            }
            if let Some(line) = blocked
                .as_ref()
                .filter(|_| !left.is_empty())
                .map(|line| JobNote::Text(line.clone()))
                && job.log.last().is_none_or(|(_, last)| *last != line)
            {
                job.log.push((survey.made_at_ms, line));
            }
        }
        let targets = survey.tasks.iter().flat_map(|task| &task.writes).map(|(node, _)| *node);
        let awaited: BTreeSet<_> =
            targets.chain(survey.waiting_for_space.keys().copied()).collect();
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
        let state_of = |work| {
            self.jobs.iter().find(|job| TaskKind::of_job(job) == Some(work)).map(|job| job.state)
        };
        let work = self.effective_kind(work);
        let blocked = matches!(work, TaskKind::Drain(_))
            && state_of(TaskKind::Move) == Some(JobState::Paused);
        state_of(work) == Some(JobState::Running) && !blocked
    }

    fn job(&mut self, work: TaskKind) -> Option<&mut JobRecord> {
        self.jobs.iter_mut().find(|job| TaskKind::of_job(job) == Some(work))
    }

    pub(crate) fn forget_failures(&mut self) {
        self.failure_reasons.clear();
    }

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

    pub(crate) fn since_last_report(&self, now: Duration) -> Duration {
        self.reported_at.map_or(Duration::MAX, |at| now.saturating_sub(at))
    }

    /// Nodes without space for tasks that could run otherwise.
    fn full_nodes(&self, context: &PassContext, survey: &Survey) -> FullNodeReport {
        let is_held_up =
            self.jobs.iter().any(|job| job.state == JobState::Paused) || survey.stopped_moves > 0;
        if is_held_up
            || context.current_layout().is_none_or(|layout| !context.may_move_to(layout.epoch))
        {
            return FullNodeReport::default();
        }
        let full_ids = survey.waiting_for_space.keys().chain(&self.refused_for_space);
        let placed = |node: &NodeId| survey.placed_bytes.get(node).copied().unwrap_or_default();
        FullNodeReport {
            nodes: full_ids.map(|node| (*node, placed(node))).collect(),
            written_bytes: self.written_bytes,
        }
    }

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
        let rates = (self.repair_rate.bytes_per_s(now), self.move_rate.bytes_per_s(now));
        let mut moving: Vec<_> =
            self.jobs.iter().filter(|job| job.kind != JobKind::Repair).collect();
        moving.sort_by_key(|job| (job.state != JobState::Running, job.id));
        let repair_job = self.jobs.iter().find(|job| job.kind == JobKind::Repair);
        let any = |is: fn(TaskKind) -> bool| survey.tasks.iter().any(|task| is(task.kind));
        let progress = |job: Option<&JobRecord>, rate: Option<u64>, has_tasks: bool| {
            let state = match job {
                Some(job) if job.state == JobState::Paused => WorkState::Paused,
                Some(_) if has_tasks => WorkState::Running,
                _ if !survey.waiting_for_node.is_empty()
                    || !survey.waiting_for_space.is_empty() =>
                {
                    WorkState::Waiting
                }
                _ => WorkState::Idle,
            };
            let of_job = |of: fn(&JobRecord) -> u64| job.map_or(0, of);
            let left = of_job(|job| job.bytes_total.saturating_sub(job.bytes_done));
            let runs = state == WorkState::Running;
            let eta_ms =
                rate.filter(|rate| *rate > 0 && runs).map(|rate| left.saturating_mul(1_000) / rate);
            JobProgress {
                state,
                chunks_total: of_job(|job| job.chunks_total),
                chunks_done: of_job(|job| job.chunks_done),
                bytes_total: of_job(|job| job.bytes_total),
                bytes_done: of_job(|job| job.bytes_done),
                bytes_per_s: rate,
                eta: eta_ms.map(Duration::from_millis),
                wait_reasons: lines.clone(),
                job: job.map(|job| job.id),
            }
        };
        let moves =
            progress(moving.first().copied(), rates.1, any(|work| work != TaskKind::Repair));
        let repair = match repair_job {
            Some(job) => progress(Some(job), rates.0, any(|work| work == TaskKind::Repair)),
            // other writes are also a reason why not everything is healthy
            None => moves.clone(),
        };
        RepairStatus {
            repair,
            moves,
            chunks_healthy: survey.healthy,
            chunks_degraded: survey.degraded,
            chunks_missing: survey.missing,
            full_nodes: self.full_nodes(context, survey),
            last_pass_at_ms: Some(survey.made_at_ms),
        }
    }
}

/// Why work waits, one line for each reason.
fn wait_reasons(context: &PassContext, survey: &Survey) -> Vec<String> {
    let line = |(node, chunks): (&NodeId, &u64)| {
        let silent_ms = context.nodes.get(node).map_or(0, |node| node.silent_ms);
        let chunks = format!("{chunks} chunks waiting");
        let left = Duration::from_millis(context.grace_ms.saturating_sub(silent_ms));
        match context.node_state(*node) {
            state if state.is_up() => format!("{node} did not report its chunks: {chunks}"),
            NodeState::Out => format!("{node} was removed: {chunks}"),
            _ if left.is_zero() => {
                format!("{node} is down and no other node can replace it: {chunks}")
            }
            _ => {
                format!(
                    "{node} is down: {chunks}; it will be replaced in {} if it stays down",
                    vs_core::unit::human_duration(left)
                )
            }
        }
    };
    let mut lines: Vec<_> = survey.waiting_for_node.iter().take(LINES_MAX).map(line).collect();
    let full = |(node, waits): (&NodeId, &Amount)| {
        format!(
            "{node} is {} % full: {} chunks waiting for disk space",
            context.used_percent(*node),
            waits.chunks
        )
    };
    lines.extend(survey.waiting_for_space.iter().take(LINES_MAX).map(full));
    if survey.stopped_moves > 0 {
        lines.push(format!("rebalancing is stopped: {} chunks not moved", survey.stopped_moves));
    }
    if survey.short_of_nodes > 0 {
        let nodes = context.current_layout().map_or(0, Layout::width);
        lines.push(format!(
            "{} assets need more nodes than the {nodes} in the layout",
            survey.short_of_nodes
        ));
    }
    lines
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
        let (mut term, mut survey) = (TermState::new(&context), Survey::default());
        survey.remaining = left;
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
        let (runs, paused) = (JobState::Running, JobState::Paused);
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
