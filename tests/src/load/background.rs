//! Actions that are repeated in background threads.

use std::{
    sync::atomic::{AtomicBool, AtomicU64, Ordering},
    thread::ScopedJoinHandle,
};

use crate::wait::wait_for;

/// Repetitions that count as progress.
const PROGRESS: u64 = 5;

/// A thread's function that repeats `act` until `is_stopped`, and counts. `act` gets the count so
/// far.
pub fn repeat<'a>(
    is_stopped: &'a AtomicBool,
    count: &'a AtomicU64,
    mut act: impl FnMut(u64) + Send + 'a,
) -> impl FnOnce() + Send + 'a {
    move || {
        while !is_stopped.load(Ordering::SeqCst) {
            act(count.load(Ordering::SeqCst));
            count.fetch_add(1, Ordering::SeqCst);
        }
    }
}

/// Stops background threads, also when the test panics, which would otherwise wait for them for
/// ever.
#[derive(Debug)]
pub struct StopOnDrop<'a>(pub &'a AtomicBool);

impl Drop for StopOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::SeqCst);
    }
}

/// Waits until every count has grown, or a thread has failed.
pub fn await_progress(counts: &[&AtomicU64], threads: &[ScopedJoinHandle<'_, ()>]) {
    for count in counts {
        let enough = count.load(Ordering::SeqCst) + PROGRESS;
        let has_failed = || threads.iter().any(ScopedJoinHandle::is_finished);
        wait_for("progress in the background", || {
            (count.load(Ordering::SeqCst) >= enough || has_failed()).then_some(())
        });
    }
}
