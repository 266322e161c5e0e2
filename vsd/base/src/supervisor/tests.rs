//! The rules of supervision, with limits of milliseconds.

use std::{
    future::pending,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering::SeqCst},
    },
    thread,
    time::Duration,
};

use tokio::time::{sleep, timeout};
use vs_core::backoff::Backoff;

use super::{Limits, Supervisor, TaskEnd, idle, vital_thread, with_progress};

const TICK: Duration = Duration::from_millis(1);

fn supervisor(failures_count_for: Duration) -> Supervisor {
    let restart = Backoff { first: TICK, max: TICK };
    Supervisor::new(Limits { restart, failures_count_for, stuck_after: 50 * TICK })
}

async fn wait_until(mut condition: impl FnMut() -> bool) {
    let waiting = async {
        while !condition() {
            sleep(TICK).await;
        }
    };
    timeout(Duration::from_secs(30), waiting).await.expect("the condition comes true");
}

async fn poll_for_ever() {
    loop {
        sleep(TICK).await;
    }
}

/// Runs a task that fails so many times and then finishes. Returns how often it was started.
async fn fail_times(tasks: &Supervisor, failures: u32, fail: fn() -> TaskEnd) -> u32 {
    let starts = Arc::new(AtomicU32::new(0));
    let counter = starts.clone();
    let start = move || {
        let earlier = counter.fetch_add(1, SeqCst);
        async move { if earlier < failures { fail() } else { TaskEnd::Finished } }
    };
    tasks.restarting("flaky", start).await;
    starts.load(SeqCst)
}

#[tokio::test]
async fn a_task_that_panics_or_returns_unexpectedly_is_restarted() {
    let tasks = supervisor(Duration::MAX);

    assert_eq!(fail_times(&tasks, 1, || panic!("a bug")).await, 2);
    assert_eq!(fail_times(&tasks, 1, || ().into()).await, 2);
}

#[tokio::test]
async fn a_disabled_task_is_not_restarted() {
    assert_eq!(fail_times(&supervisor(Duration::MAX), 5, || TaskEnd::Disabled).await, 1);
}

#[tokio::test]
async fn the_third_failure_is_reported() {
    let tasks = supervisor(Duration::MAX);

    fail_times(&tasks, 2, || TaskEnd::Unexpected).await;
    assert!(tasks.failing_tasks().is_empty());

    tasks.once("flaky", async {}).await;
    assert_eq!(tasks.failing_tasks(), ["flaky"].into());
}

#[tokio::test]
async fn old_failures_are_forgotten() {
    let tasks = supervisor(100 * TICK);
    fail_times(&tasks, 3, || TaskEnd::Unexpected).await;

    wait_until(|| tasks.failing_tasks().is_empty()).await;
}

#[tokio::test]
async fn the_failure_of_a_vital_task_stops_the_node() {
    let tasks = supervisor(Duration::MAX);

    tasks.vital("journal", async { TaskEnd::Finished }).await;
    assert!(tasks.check_vital_tasks().is_ok());

    tasks.vital("journal", async {}).await;
    let failure = tasks.check_vital_tasks().expect_err("the task has ended");
    assert_eq!(failure.what, "the task journal has crashed");

    // This is here because it affects every supervisor of the process.
    let thread = thread::Builder::new().name("chunks-d1".to_owned());
    let thread = thread.spawn(vital_thread(|| panic!("a bug"))).expect("it starts");
    assert!(thread.join().is_err());
    let failure = Supervisor::default().check_vital_tasks().expect_err("the thread has ended");
    assert_eq!(failure.what, "the task chunks-d1 has crashed");
}

#[tokio::test]
async fn only_a_task_that_has_work_and_makes_no_progress_is_stuck() {
    let tasks = supervisor(Duration::MAX);

    tokio::spawn(tasks.once("waiting", idle(pending::<()>())));
    tokio::spawn(tasks.once("polling", poll_for_ever()));
    tokio::spawn(tasks.once("hanging", async {
        idle(sleep(TICK)).await;
        pending::<()>().await;
    }));
    let stalled_child = with_progress(poll_for_ever(), || 7);
    let child = tokio::spawn(tasks.once("child", stalled_child));
    wait_until(|| tasks.stuck_tasks() == ["child", "hanging"].into()).await;

    child.abort();
    wait_until(|| tasks.stuck_tasks() == ["hanging"].into()).await;
}
