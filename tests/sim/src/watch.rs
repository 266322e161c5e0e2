//! Finds cases that never end because of an endless loop. Prints them and aborts.

use std::{
    collections::BTreeMap,
    fs,
    io::{self, Write},
    process,
    sync::{
        Mutex, Once,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    thread,
    time::Duration,
};
use vs_core::sync::lock;

use crate::case::Case;

/// No case takes this much processor time. Real time says nothing, since a test of the lowest
/// priority may hardly run for many minutes.
const CASE_TAKES_MAX: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// The unit of processor time in `/proc`.
const TICK: Duration = Duration::from_millis(10);

/// The command that reproduces each running case, and its start.
static RUNNING: Mutex<BTreeMap<u64, (String, Duration)>> = Mutex::new(BTreeMap::new());
static NEXT: AtomicU64 = AtomicU64::new(0);
static WATCHER: Once = Once::new();

/// A running case, until it is dropped.
#[derive(Debug)]
pub(crate) struct Watch(u64);

impl Watch {
    pub(crate) fn begin(case: &Case) -> Self {
        WATCHER.call_once(|| drop(thread::spawn(watch)));
        let number = NEXT.fetch_add(1, Relaxed);
        lock(&RUNNING).insert(number, (case.command(), processor_time()));
        Self(number)
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        lock(&RUNNING).remove(&self.0);
    }
}

fn watch() {
    loop {
        thread::sleep(POLL_INTERVAL);
        if let Some((command, _)) =
            lock(&RUNNING).values().find(|(_, began)| processor_time() > *began + CASE_TAKES_MAX)
        {
            // bypasses the output capture of tests; a failure cannot be reported
            let _ = writeln!(io::stderr(), "the case hangs: {command}");
            process::exit(1);
        }
    }
}

/// What all threads of this process have used outside the kernel.
fn processor_time() -> Duration {
    let stat = fs::read_to_string("/proc/self/stat").expect("Linux has this file");
    let user_ticks = stat.rsplit_once(") ").and_then(|(_, fields)| fields.split(' ').nth(11));
    TICK * user_ticks.and_then(|ticks| ticks.parse().ok()).expect("its 14th field is a number")
}
