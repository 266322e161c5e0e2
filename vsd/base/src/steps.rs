//! Records the steps of Raft and of chunk writes while `vsctl lab consensus` asks for them.

use std::{
    fmt::Debug,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::UNIX_EPOCH,
};

use vs_core::sync::lock;
use vs_wire::v1::Step;

const STEPS_MAX: usize = 10_000;

/// 0 while nothing is recorded.
static UNTIL_US: AtomicU64 = AtomicU64::new(0);
static STEPS: Mutex<Vec<Step>> = Mutex::new(Vec::new());

fn now_us() -> u64 {
    UNIX_EPOCH.elapsed().map_or(0, |since| since.as_micros().try_into().unwrap_or(0))
}

/// Records steps for the next `for_ms` milliseconds, or stops if that is 0. Returns the steps that
/// were recorded so far.
pub fn restart(for_ms: u32) -> Vec<Step> {
    UNTIL_US.store(if for_ms == 0 { 0 } else { now_us() + u64::from(for_ms) * 1_000 }, Relaxed);
    std::mem::take(&mut lock(&STEPS))
}

/// Records a step. `step` is called only while recording is on.
pub fn record(kind: &str, step: impl FnOnce() -> Step) {
    let until_us = UNTIL_US.load(Relaxed);
    if until_us > 0 && now_us() < until_us {
        let step = Step { at_us: now_us(), kind: kind.to_owned(), ..step() };
        let mut steps = lock(&STEPS);
        if steps.len() < STEPS_MAX {
            steps.push(step);
        }
    }
}

/// A step about one log entry, with the name of a command or a response.
pub fn record_entry(kind: &str, index: u64, variant: &impl Debug) {
    let name = || format!("{variant:?}").chars().take_while(char::is_ascii_alphanumeric).collect();
    record(kind, || Step { entries: vec![index], detail: name(), ..Step::default() });
}
