//! The priority of copy tasks: which ones a full queue keeps, in which order they run, and when
//! failed ones are retried.
//!
//! Invariants:
//! - Moves wait for repairs. A queue with a move in it has all repairs that have not failed
//!   recently, and a repair that fails is retried before the moves are done.
//! - Failed tasks block nothing and are not forgotten: they have a share of every queue, and count
//!   as new again after a pause that grows with every failure.
//! - Tasks whose group cannot be read now have a limited share.

#[cfg(test)]
mod tests;

use std::{
    collections::{HashMap, HashSet},
    hash::Hash,
    time::Duration,
};

use vs_core::{backoff::Backoff, id::AssetId};

/// How long a task counts as failed. The first delay is also how long moves go on after a repair failed.
const BACKOFF: Backoff =
    Backoff { first: Duration::from_secs(60), max: Duration::from_secs(3_600) };
/// Failures in memory; with more of them all tasks count as new.
const FAILED_TASKS_MAX: usize = 100_000;
/// Bounds of a [`TaskLimit`]. A task takes some 400 bytes, and a survey holds up to three times the
/// limit.
const TASKS_MIN: usize = 4_096;
const TASKS_MAX: usize = 65_536;
/// The tasks of a pass should take this many times as long as its survey.
const WORK_PER_SURVEY: u128 = 4;

/// How many tasks a pass keeps; the next one finds the others. A short list retries failed repairs
/// sooner, and a long one keeps a large library from being surveyed for longer than it is repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TaskLimit(usize);

impl Default for TaskLimit {
    fn default() -> Self {
        Self(TASKS_MIN)
    }
}

impl TaskLimit {
    /// For the pass after one that finished so many tasks in `work_time`.
    pub(crate) fn after(survey_time: Duration, finished: usize, work_time: Duration) -> Self {
        let tasks = finished as u128 * WORK_PER_SURVEY * survey_time.as_micros()
            / work_time.as_micros().max(1);
        Self(usize::try_from(tasks).unwrap_or(TASKS_MAX).clamp(TASKS_MIN, TASKS_MAX))
    }

    #[cfg(test)]
    pub(crate) const fn exactly(tasks: usize) -> Self {
        Self(tasks)
    }

    pub(crate) fn get(self) -> usize {
        self.0
    }
}

/// How urgent a task is, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TaskClass {
    Repair,
    /// A repair of a group that cannot be read now.
    Lost,
    Move,
}

/// The lowest runs first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TaskPriority {
    pub class: TaskClass,
    pub has_failed: bool,
    /// Members that may still be lost, or for moves how full the target disks are.
    pub weight: u64,
    /// Tasks of an asset stay together, so that it is done soon and frees its old replicas.
    pub asset: AssetId,
}

/// Kinds of tasks, in the order in which they get the unused shares of others.
const KINDS: usize = 4;
const REPAIR: usize = 0;
const REPAIR_RETRY: usize = 1;
const MOVE: usize = 2;
const LOST: usize = 3;

impl TaskPriority {
    fn kind(&self) -> usize {
        match (self.class, self.has_failed) {
            (TaskClass::Repair, false) => REPAIR,
            (TaskClass::Repair, true) => REPAIR_RETRY,
            (TaskClass::Lost, _) => LOST,
            (TaskClass::Move, _) => MOVE,
        }
    }
}

/// Sorts the tasks and keeps `max` of them; returns the others. Calling it repeatedly while tasks
/// come in keeps the same tasks as calling it once at the end.
pub fn keep_most_urgent<T>(
    tasks: &mut Vec<T>,
    max: usize,
    rank: impl Fn(&T) -> TaskPriority,
) -> Vec<T> {
    tasks.sort_by_cached_key(&rank);

    let mut have = [0; KINDS];
    for task in tasks.iter() {
        have[rank(task).kind()] += 1;
    }
    let mut keep = shares(have, max);

    let (kept, dropped) = tasks.drain(..).partition(|task| {
        let left = &mut keep[rank(task).kind()];
        let is_kept = *left > 0;
        *left = left.saturating_sub(1);
        is_kept
    });
    *tasks = kept;
    dropped
}

/// How many tasks of each kind a queue of `max` tasks keeps.
fn shares(have: [usize; KINDS], max: usize) -> [usize; KINDS] {
    let mut keep = [0; KINDS];
    let mut left = max;

    // Each kind first gets its reserved share, and then what is left. Moves are the last to get
    // their share: they get nothing while a repair would have to be dropped.
    let reserved = [(REPAIR_RETRY, max / 4), (LOST, max / 8), (REPAIR, max), (MOVE, max / 8)];
    let rest = (0..KINDS).map(|kind| (kind, max));
    for (kind, share) in reserved.into_iter().chain(rest) {
        let more = (have[kind] - keep[kind]).min(share).min(left);
        keep[kind] += more;
        left -= more;
    }
    keep
}

/// Tasks that failed when they were last tried, by their name `N`. Times may have any origin.
#[derive(Clone, Debug)]
pub struct RetryTracker<N> {
    failed: HashMap<N, FailedTask>,
    pass_began: Duration,
    /// Since when a repair waits that failed in this pass.
    repair_waits_since: Option<Duration>,
}

#[derive(Clone, Copy, Debug)]
struct FailedTask {
    at: Duration,
    /// How long the task counts as failed. Doubles with each failure.
    backoff: Duration,
}

impl<N> Default for RetryTracker<N> {
    fn default() -> Self {
        Self { failed: HashMap::new(), pass_began: Duration::ZERO, repair_waits_since: None }
    }
}

impl<N: Copy + Eq + Hash> RetryTracker<N> {
    /// Starts a pass; returns the tasks that failed in the last pass or recently.
    pub fn begin_pass(&mut self, now: Duration) -> HashSet<N> {
        let last_began = std::mem::replace(&mut self.pass_began, now);
        self.repair_waits_since = None;

        let ago = |failed: &FailedTask| now.saturating_sub(failed.at);
        self.failed.retain(|_, failed| failed.at >= last_began || ago(failed) < 2 * BACKOFF.max);

        let is_recent =
            |failed: &FailedTask| failed.at >= last_began || ago(failed) < failed.backoff;
        self.failed.iter().filter(|(_, failed)| is_recent(failed)).map(|(name, _)| *name).collect()
    }

    /// Marks a task as failed, for twice as long as the last time, up to a limit.
    pub fn record_failure(&mut self, name: N, class: TaskClass, now: Duration) {
        if self.failed.len() >= FAILED_TASKS_MAX {
            self.failed.clear();
        }

        let again_after =
            self.failed.get(&name).map_or(BACKOFF.first, |failed| BACKOFF.after(failed.backoff));
        self.failed.insert(name, FailedTask { at: now, backoff: again_after });

        if class == TaskClass::Repair {
            self.repair_waits_since.get_or_insert(now);
        }
    }

    /// Forgets the failures of a task.
    pub fn record_success(&mut self, name: &N) {
        self.failed.remove(name);
    }

    /// Forgets all failures.
    pub fn clear(&mut self) {
        self.failed.clear();
    }

    /// Whether a failed repair should be retried before more moves. Moves get at least as much time
    /// as a survey takes.
    #[must_use]
    pub fn is_repair_retry_due(&self, now: Duration, survey_time: Duration) -> bool {
        let waits = self.repair_waits_since.map(|since| now.saturating_sub(since));
        waits.is_some_and(|waited| waited >= BACKOFF.first.max(survey_time))
    }
}
