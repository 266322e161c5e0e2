//! Records the steps of Raft and of chunk writes while `vsctl lab consensus` asks for them.

use std::{
    fmt::Debug,
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::UNIX_EPOCH,
};

use vs_wire::v1::Step;

const STEPS_MAX: usize = 10_000;

/// 0 while nothing is recorded.
static UNTIL_US: AtomicU64 = AtomicU64::new(0);
static STEPS: Mutex<Vec<Step>> = Mutex::new(Vec::new());

fn now_us() -> u64 {
    UNIX_EPOCH.elapsed().map_or(0, |since| since.as_micros().try_into().unwrap_or(0))
}

/// Returns the steps so far.
pub(crate) fn restart(for_ms: u32) -> Vec<Step> {
    UNTIL_US.store(if for_ms == 0 { 0 } else { now_us() + u64::from(for_ms) * 1_000 }, Relaxed);
    std::mem::take(&mut STEPS.lock().unwrap_or_else(PoisonError::into_inner))
}

pub(crate) fn record(kind: &str, step: impl FnOnce() -> Step) {
    let until_us = UNTIL_US.load(Relaxed);
    if until_us > 0 && now_us() < until_us {
        let step = Step { at_us: now_us(), kind: kind.to_owned(), ..step() };
        let mut steps = STEPS.lock().unwrap_or_else(PoisonError::into_inner);
        if steps.len() < STEPS_MAX {
            steps.push(step);
        }
    }
}

/// A step about one log entry, with the name of a command or a response.
pub(crate) fn record_entry(kind: &str, index: u64, variant: &impl Debug) {
    let name = || format!("{variant:?}").chars().take_while(char::is_ascii_alphanumeric).collect();
    record(kind, || Step { entries: vec![index], detail: name(), ..Step::default() });
}
