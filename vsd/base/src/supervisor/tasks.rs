//! Restarts tasks, and lists those that keep failing or are stuck.

use std::{
    collections::{BTreeMap, BTreeSet},
    env,
    future::{pending, poll_fn},
    panic::AssertUnwindSafe,
    path::PathBuf,
    sync::{Arc, LazyLock, Mutex, OnceLock, Weak},
    time::{Duration, Instant},
};

use futures::{FutureExt, future::BoxFuture};
use tokio::time::sleep;
use vs_core::{
    backoff::Backoff,
    error::{ErrorCode, Failure},
    sync::lock,
};

use super::{
    activity::{Activity, CURRENT},
    threads::panicked_thread,
};

/// A task keeps failing once it has failed this often within [`Limits::failures_count_for`].
const FAILURES_MAX: usize = 3;

/// Only tests set this. A task panics while the folder contains a file with the task's name.
static PANIC_FOLDER: LazyLock<Option<PathBuf>> =
    LazyLock::new(|| env::var_os("VS_TEST_PANICS").map(PathBuf::from));
const PANIC_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// When a [`Supervisor`] restarts and reports tasks.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub restart: Backoff,
    /// This is long enough for an hourly task to fail several times.
    pub failures_count_for: Duration,
    /// This is at least three periods of every loop that does not mark its pause as idle.
    pub stuck_after: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            restart: Backoff { first: Duration::from_millis(250), max: Duration::from_secs(60) },
            failures_count_for: Duration::from_hours(6),
            stuck_after: Duration::from_mins(15),
        }
    }
}

/// Why a task has returned. A loop that should run for ever returns `()`, which counts as a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskEnd {
    /// The task has done its work, or was told to stop.
    Finished,
    /// The task has nothing to do with this node's configuration.
    Disabled,
    Unexpected,
}

impl From<()> for TaskEnd {
    fn from((): ()) -> Self {
        Self::Unexpected
    }
}

/// One run of a task.
type Run = BoxFuture<'static, TaskEnd>;

/// The run has panicked or ended unexpectedly, which is logged already.
struct RunFailed;

/// Supervises the tasks of one node. Clones share their state.
///
/// Its methods return futures, which the caller spawns and stops in its own order. Several tasks may share a name. Names
/// appear in `vsctl status`, so they are constants and never users' text.
#[derive(Clone, Debug, Default)]
pub struct Supervisor(Arc<Shared>);

#[derive(Debug)]
struct RunningTask {
    name: &'static str,
    /// The task holds this until it ends.
    activity: Weak<Mutex<Activity>>,
}

#[derive(Debug, Default)]
struct Shared {
    limits: Limits,
    running: Mutex<Vec<RunningTask>>,
    /// When the tasks of each name have failed lately.
    failures: Mutex<BTreeMap<&'static str, Vec<Instant>>>,
    failed_vital: OnceLock<&'static str>,
}

impl Supervisor {
    pub fn new(limits: Limits) -> Self {
        Self(Arc::new(Shared { limits, ..Shared::default() }))
    }

    /// Runs the task that `start` returns, and a new one after each failure.
    pub fn restarting<F>(
        &self,
        name: &'static str,
        mut start: impl FnMut() -> F + Send + 'static,
    ) -> BoxFuture<'static, ()>
    where
        F: Future<Output: Into<TaskEnd>> + Send + 'static,
    {
        self.clone().restart_until_done(name, Box::new(move || boxed_run(start()))).boxed()
    }

    /// Runs a task that its owner restarts with fresh arguments. After a failure, this ends only when the backoff has passed.
    pub fn once(
        &self,
        name: &'static str,
        task: impl Future<Output: Into<TaskEnd>> + Send + 'static,
    ) -> BoxFuture<'static, ()> {
        self.clone().run_once(name, boxed_run(task)).boxed()
    }

    /// Runs a task whose failure stops the node, through [`Self::check_vital_tasks`].
    pub fn vital(
        &self,
        name: &'static str,
        task: impl Future<Output: Into<TaskEnd>> + Send + 'static,
    ) -> BoxFuture<'static, ()> {
        self.clone().run_vital(name, boxed_run(task)).boxed()
    }

    /// Fails once a vital task or thread has failed. The node then has to stop.
    pub fn check_vital_tasks(&self) -> Result<(), Failure> {
        let Some(name) = self.0.failed_vital.get().copied().or(panicked_thread()) else {
            return Ok(());
        };
        Err(Failure::new(ErrorCode::Internal, format!("the task {name} has crashed"))
            .because("it may have left the metadata or a chunk directory half changed in memory")
            .hint("start vsd again, which checks both, and report the panic in the log as a bug"))
    }

    /// The names of the tasks that have failed several times lately.
    pub fn failing_tasks(&self) -> BTreeSet<&'static str> {
        let mut failures = lock(&self.0.failures);
        failures.values_mut().for_each(|times| self.forget_old(times));

        let failing = failures.iter().filter(|(_, times)| times.len() >= FAILURES_MAX);
        failing.map(|(name, _)| *name).collect()
    }

    /// The names of the tasks that have work, but have long made no progress.
    pub fn stuck_tasks(&self) -> BTreeSet<&'static str> {
        let is_stuck = |activity: Arc<Mutex<Activity>>| {
            lock(&activity).stalled_for() >= self.0.limits.stuck_after
        };
        let running = lock(&self.0.running);
        let stuck = running.iter().filter(|task| task.activity.upgrade().is_some_and(is_stuck));
        stuck.map(|task| task.name).collect()
    }

    async fn restart_until_done(
        self,
        name: &'static str,
        mut start: Box<dyn FnMut() -> Run + Send>,
    ) {
        while self.run(name, start()).await.is_err() {
            self.back_off(name).await;
        }
    }

    async fn run_once(self, name: &'static str, run: Run) {
        if self.run(name, run).await.is_err() {
            self.back_off(name).await;
        }
    }

    async fn run_vital(self, name: &'static str, run: Run) {
        if self.run(name, run).await.is_err() {
            self.0.failed_vital.get_or_init(|| name);
        }
    }

    async fn run(&self, name: &'static str, mut run: Run) -> Result<(), RunFailed> {
        let activity = self.register(name);
        let watched = poll_fn(|context| {
            let polled = run.poll_unpin(context);
            lock(&activity).woken_at = Instant::now();
            polled
        });
        let task = async {
            tokio::select! {
                end = CURRENT.scope(activity.clone(), watched) => end,
                () = wait_for_test_panic(name) => panic!("a test has made the task {name} panic"),
            }
        };

        tracing::debug!(task = name, "a background task has started");
        match AssertUnwindSafe(task).catch_unwind().await {
            Ok(end @ (TaskEnd::Finished | TaskEnd::Disabled)) => {
                tracing::debug!(task = name, ?end, "a background task has ended");
                return Ok(());
            }
            Ok(TaskEnd::Unexpected) => {
                tracing::error!(task = name, "a background task has ended unexpectedly");
            }
            // The panic hook has printed the message and its place.
            Err(_) => tracing::error!(task = name, "a background task has panicked"),
        }
        Err(RunFailed)
    }

    /// Lists a task as running, until the result is dropped.
    fn register(&self, name: &'static str) -> Arc<Mutex<Activity>> {
        let activity = Arc::new(Mutex::new(Activity::new()));
        let mut running = lock(&self.0.running);
        running.retain(|task| task.activity.strong_count() > 0);
        running.push(RunningTask { name, activity: Arc::downgrade(&activity) });
        activity
    }

    async fn back_off(&self, name: &'static str) {
        let earlier_failures = {
            let mut failures = lock(&self.0.failures);
            let times = failures.entry(name).or_default();
            self.forget_old(times);
            times.push(Instant::now());
            u32::try_from(times.len() - 1).unwrap_or(u32::MAX)
        };
        sleep(self.0.limits.restart.nth(earlier_failures)).await;
    }

    fn forget_old(&self, failures: &mut Vec<Instant>) {
        failures.retain(|at| at.elapsed() < self.0.limits.failures_count_for);
    }
}

fn boxed_run(task: impl Future<Output: Into<TaskEnd>> + Send + 'static) -> Run {
    task.map(Into::into).boxed()
}

async fn wait_for_test_panic(name: &str) {
    let Some(folder) = &*PANIC_FOLDER else { return pending().await };
    while !folder.join(name).exists() {
        sleep(PANIC_POLL_INTERVAL).await;
    }
}
