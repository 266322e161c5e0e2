//! Waiting until a condition holds.

use std::{
    fmt::Debug,
    thread,
    time::{Duration, Instant},
};

/// Longer than any step of a test takes on a busy machine: what takes longer hangs.
pub const TIMEOUT: Duration = Duration::from_secs(180);
/// The shortest and the longest time between two checks of a condition.
pub(crate) const POLL: Duration = Duration::from_millis(20);
const POLL_MAX: Duration = Duration::from_millis(250);
/// Time before each check that runs commands, which are expensive.
const SLOW_POLL: Duration = Duration::from_millis(300);

/// Waits until `check` returns a value.
///
/// # Panics
/// After [`TIMEOUT`], with `what`.
#[track_caller]
pub fn wait_for<T>(what: &str, mut check: impl FnMut() -> Option<T>) -> T {
    let started = Instant::now();
    loop {
        if let Some(value) = check() {
            return value;
        }
        assert!(started.elapsed() < TIMEOUT, "timed out waiting for {what}");
        pause(started);
    }
}

/// Waits until `list` returns an empty list.
///
/// # Panics
/// After [`TIMEOUT`], with the items that remain.
#[track_caller]
pub fn wait_for_none<T: Debug>(mut list: impl FnMut() -> Vec<T>) {
    let started = Instant::now();
    loop {
        let remaining = list();
        if remaining.is_empty() {
            return;
        }
        assert!(started.elapsed() < TIMEOUT, "timed out with these remaining: {remaining:#?}");
        pause(started);
    }
}

/// What has not happened for a while is seldom about to, and each check takes processor time from
/// the nodes.
fn pause(waiting_since: Instant) {
    thread::sleep((waiting_since.elapsed() / 4).clamp(POLL, POLL_MAX));
}

/// [`wait_for`] for conditions that take long and are expensive to check.
#[track_caller]
pub fn poll_slowly<T>(what: &str, mut check: impl FnMut() -> Option<T>) -> T {
    wait_for(what, || {
        thread::sleep(SLOW_POLL);
        check()
    })
}

/// [`wait_for_none`] for lists that are expensive to get.
#[track_caller]
pub fn poll_none_slowly<T: Debug>(mut list: impl FnMut() -> Vec<T>) {
    wait_for_none(|| {
        thread::sleep(SLOW_POLL);
        list()
    });
}
