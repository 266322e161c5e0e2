//! What a supervised task is doing, and how it says so.

use std::{
    pin::pin,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use tokio::time::timeout;
use vs_core::sync::lock;

/// How often [`with_progress`] reads its counter.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

tokio::task_local! {
    /// The activity of the supervised task that is being polled.
    pub(super) static CURRENT: Arc<Mutex<Activity>>;
}

#[derive(Debug)]
pub(super) struct Activity {
    pub(super) woken_at: Instant,
    /// How many calls of [`idle`] are waiting.
    idle_waits: usize,
    /// When the counter of [`with_progress`] last changed, while there is one.
    advanced_at: Option<Instant>,
}

impl Activity {
    pub(super) fn new() -> Self {
        Self { woken_at: Instant::now(), idle_waits: 0, advanced_at: None }
    }

    /// For how long the task has had work, but made no progress.
    pub(super) fn stalled_for(&self) -> Duration {
        match self.advanced_at {
            Some(advanced_at) => advanced_at.elapsed(),
            None if self.idle_waits > 0 => Duration::ZERO,
            None => self.woken_at.elapsed(),
        }
    }
}

/// Changes the activity of the current task, and undoes that when it is dropped. Outside of supervised tasks it does nothing.
struct Report {
    activity: Option<Arc<Mutex<Activity>>>,
    undo: fn(&mut Activity),
}

impl Report {
    fn new(undo: fn(&mut Activity)) -> Self {
        Self { activity: CURRENT.try_with(Arc::clone).ok(), undo }
    }

    fn change(&self, change: fn(&mut Activity)) {
        if let Some(activity) = &self.activity {
            change(&mut lock(activity));
        }
    }
}

impl Drop for Report {
    fn drop(&mut self) {
        self.change(self.undo);
    }
}

/// Awaits something that may rightly take any time, such as the next request. The task is not stuck meanwhile.
pub async fn idle<T>(wait: impl Future<Output = T>) -> T {
    let report = Report::new(|activity| activity.idle_waits -= 1);
    report.change(|activity| activity.idle_waits += 1);
    wait.await
}

/// Awaits work that happens elsewhere, for example in another process. Only a change of `counter` is progress meanwhile.
pub async fn with_progress<T>(
    work: impl Future<Output = T>,
    mut counter: impl FnMut() -> u64,
) -> T {
    let report = Report::new(|activity| activity.advanced_at = None);
    let mut work = pin!(work);
    let mut last_count = None;
    loop {
        let count = counter();
        if last_count.replace(count) != Some(count) {
            report.change(|activity| activity.advanced_at = Some(Instant::now()));
        }
        if let Ok(output) = timeout(PROGRESS_INTERVAL, &mut work).await {
            return output;
        }
    }
}
