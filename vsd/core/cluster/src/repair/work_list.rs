//! Works through what a survey has found: runs its copy tasks, and commits the assets that are complete.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

use futures::{
    FutureExt, StreamExt,
    stream::{FuturesUnordered, select},
};
use vs_core::id::{AssetId, Epoch};

use super::{
    cluster_state::{PassContext, cluster_fingerprint},
    executor::Repairer,
    priority::TaskLimit,
    survey::Survey,
    task::{CopyTask, EarlyResults, TaskResult},
    term_state::TermState,
};
use crate::cluster::io::{NodeHost, RepairEvent, Unavailable};

/// How long a pass works through its tasks before it reacts to changes in the cluster.
const RESURVEY_AFTER_MIN: Duration = Duration::from_secs(1);

/// A copy task or a commit that has ended.
enum Completion<'a> {
    Task(&'a CopyTask, TaskResult),
    /// Whether an asset was committed.
    Commit(Result<bool, Unavailable>),
}

/// The assets that can be committed, each with the epoch of its new layout.
struct CommitQueue<'a> {
    placeable_after_tasks: &'a BTreeMap<AssetId, Epoch>,
    tasks_left: BTreeMap<AssetId, usize>,
    just_finished: VecDeque<(AssetId, Epoch)>,
    without_tasks: VecDeque<(AssetId, Epoch)>,
}

impl<'a> CommitQueue<'a> {
    fn of(survey: &'a Survey) -> Self {
        let mut tasks_left = BTreeMap::new();
        for task in &survey.tasks {
            *tasks_left.entry(task.asset).or_insert(0) += 1;
        }

        Self {
            placeable_after_tasks: &survey.placeable_after_tasks,
            tasks_left,
            just_finished: VecDeque::new(),
            without_tasks: survey.ready_to_place.iter().copied().collect(),
        }
    }

    /// Queues the asset if this was the last of its tasks.
    fn task_succeeded(&mut self, asset: AssetId) {
        let Some(left) = self.tasks_left.get_mut(&asset) else { return };
        *left -= 1;
        if *left == 0
            && let Some(epoch) = self.placeable_after_tasks.get(&asset)
        {
            self.just_finished.push_back((asset, *epoch));
        }
    }

    /// An asset whose tasks have just finished comes first, because its old replicas take space that further copies may need.
    /// The others wait for the end of the copies, which their verification would slow down.
    fn pop(&mut self, is_copying: bool) -> Option<(AssetId, Epoch)> {
        if is_copying || !self.just_finished.is_empty() {
            self.just_finished.pop_front()
        } else {
            self.without_tasks.pop_front()
        }
    }
}

/// How fast a pass copies, compared with the time of its survey.
#[derive(Default)]
struct Pace {
    survey_time: Duration,
    /// The time from the start of the list to the end of the latest task.
    copy_time: Duration,
    /// The number of tasks that have succeeded.
    succeeded: usize,
    /// The number of tasks that ran during the survey, and so took none of `copy_time`.
    ran_early: usize,
}

impl Pace {
    /// Whether the pass has copied for so long that another survey would not starve the copies.
    fn can_afford_survey(&self) -> bool {
        self.copy_time > RESURVEY_AFTER_MIN.max(self.survey_time)
    }

    fn next_task_limit(&self) -> TaskLimit {
        let copied = self.succeeded.saturating_sub(self.ran_early);
        TaskLimit::after(self.survey_time, copied, self.copy_time)
    }
}

impl<S: NodeHost> Repairer<S> {
    /// Runs the tasks that are not paused, and commits each asset as soon as it is complete. Returns whether anything was
    /// copied or committed. What it leaves undone, the next survey finds again.
    ///
    /// The concurrency limit applies to tasks and to commits separately. Thousands of assets can be complete at once, and
    /// with that many commits, queries could time out and proposals be refused.
    pub(super) async fn execute(
        &self,
        term: &mut TermState,
        context: &PassContext,
        survey: &Survey,
        survey_time: Duration,
        mut early_results: EarlyResults,
    ) -> Result<bool, Unavailable> {
        let started_at = self.host.now();
        let seen = cluster_fingerprint(&self.host);

        let allowed = survey.tasks.iter().filter(|task| term.is_allowed(task.kind));
        let mut task_queue = VecDeque::from_iter(allowed);
        let mut commit_queue = CommitQueue::of(survey);
        let mut tasks = FuturesUnordered::new();
        let mut commits = FuturesUnordered::new();

        let mut pace = Pace { survey_time, ..Pace::default() };
        let mut has_advanced = false;
        loop {
            while tasks.len() < context.concurrency
                && let Some(task) = task_queue.pop_front()
            {
                let early_result = early_results.remove(&task.key());
                pace.ran_early += usize::from(early_result.is_some());
                tasks.push(self.run_unless_done(task, early_result, context).boxed());
            }

            let is_copying = !tasks.is_empty();
            while commits.len() < context.concurrency
                && let Some((asset, epoch)) = commit_queue.pop(is_copying)
            {
                let commit = self.commit_placement(term.verified.clone(), context, asset, epoch);
                commits.push(commit.map(Completion::Commit).boxed());
            }

            // Each `select` is new, so it looks at the commits first.
            let Some(completion) = select(&mut commits, &mut tasks).next().await else { break };
            match completion {
                Completion::Commit(is_committed) => {
                    has_advanced |= is_committed?;
                    self.publish_progress_if_due(term, context, survey).await?;

                    // New damage must not wait for a long queue of commits.
                    if !is_copying && cluster_fingerprint(&self.host) != seen {
                        break;
                    }
                }
                Completion::Task(task, result) => {
                    has_advanced |= !result.written.is_empty();
                    pace.copy_time = self.since(started_at);
                    if result.error.is_none() {
                        pace.succeeded += 1;
                        commit_queue.task_succeeded(task.asset);
                    }
                    self.record_result(term, task, result);
                    self.publish_progress_if_due(term, context, survey).await?;

                    if self.should_resurvey(term, context, task, &pace) {
                        break;
                    }
                }
            }
        }

        if !survey.tasks.is_empty() {
            term.task_limit = pace.next_task_limit();
        }
        Ok(has_advanced)
    }

    /// Whether something matters more than the rest of the list, now that this task has ended.
    fn should_resurvey(
        &self,
        term: &TermState,
        context: &PassContext,
        task: &CopyTask,
        pace: &Pace,
    ) -> bool {
        let is_paused = !term.is_allowed(task.kind);
        let is_repair_due = term.yields_to_repair(task, pace.survey_time, self.host.now());
        let is_outdated =
            pace.can_afford_survey() && !context.is_up_to_date(&self.host.cluster_view());
        is_paused || is_repair_due || is_outdated
    }

    fn record_result(&self, term: &mut TermState, task: &CopyTask, result: TaskResult) {
        term.reads_failed(task.kind, result.reads_failed);

        let now = self.host.now();
        let asset = task.asset;
        for (node, chunk, bytes) in result.written {
            term.written((task.kind, asset), node, chunk, bytes.into(), now);
        }

        match &result.error {
            Some(failure) => {
                self.host.on_event(RepairEvent::TaskFailed { asset, failure });
                term.failed(task, failure, &result.full_nodes, now);
            }
            None => term.done(task),
        }
    }

    async fn run_unless_done<'a>(
        &self,
        task: &'a CopyTask,
        early_result: Option<TaskResult>,
        context: &PassContext,
    ) -> Completion<'a> {
        match early_result {
            Some(result) => Completion::Task(task, result),
            None => Completion::Task(task, self.run_throttled(task, context).await),
        }
    }
}
