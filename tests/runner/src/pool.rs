//! Runs tests side by side, as far as their lanes allow.

use std::{
    collections::VecDeque,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::Duration,
};

use anyhow::{Result, ensure};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

use crate::{
    environment::Environment,
    process::Running,
    report::Report,
    schedule::{Lane, Planned},
};

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// How many tests may run at a time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slots {
    pub(crate) shared: usize,
    pub(crate) background: usize,
}

impl Slots {
    /// Whether a test of this lane may start beside those that run.
    fn have_room(self, lane: Lane, running: &[Lane]) -> bool {
        let count = |lane: Lane| running.iter().filter(|other| **other == lane).count();
        match lane {
            Lane::Shared => count(Lane::Alone) == 0 && count(Lane::Shared) < self.shared,
            Lane::Alone => count(Lane::Alone) == 0 && count(Lane::Shared) == 0,
            Lane::Background => count(Lane::Background) < self.background,
        }
    }
}

/// Runs all tests, and starts them in the given order.
pub(crate) fn run(
    planned: Vec<Planned>,
    slots: Slots,
    environment: &Environment,
    report: &mut Report,
) -> Result<()> {
    // Each test has a process group of its own, which Ctrl-C does not reach. Returning from here
    // kills them.
    let is_interrupted = Arc::new(AtomicBool::new(false));
    for signal in [SIGINT, SIGTERM, SIGHUP] {
        signal_hook::flag::register(signal, Arc::clone(&is_interrupted))?;
    }

    // A test that waits for room holds up only those of its own queue.
    let (background, foreground) =
        planned.into_iter().partition(|planned| planned.lane == Lane::Background);
    let mut queues: [VecDeque<Planned>; 2] = [foreground, background];
    let mut running: Vec<Running> = Vec::new();

    loop {
        for queue in &mut queues {
            while let Some(next) =
                queue.pop_front_if(|next| slots.have_room(next.lane, &lanes(&running)))
            {
                running.push(Running::start(next, environment)?);
            }
        }
        if running.is_empty() {
            return Ok(());
        }

        thread::sleep(POLL_INTERVAL);
        ensure!(!is_interrupted.load(Ordering::Relaxed), "interrupted before all tests had run");

        for mut test in std::mem::take(&mut running) {
            match test.poll()? {
                Some(ended) => report.add(ended),
                None => running.push(test),
            }
        }
        report.print_progress_if_due();
    }
}

fn lanes(running: &[Running]) -> Vec<Lane> {
    running.iter().map(|test| test.planned.lane).collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::catalog::{Harness, Test};

    const PASS: &str = "echo 'test result: ok. 1 passed;'";

    fn script(lane: Lane, folder: &Path, script: &str) -> Planned {
        let args = vec!["-ec".to_owned(), script.to_owned()];
        let test = Test {
            name: script.to_owned(),
            harness: Harness::Rust,
            program: "sh".into(),
            args,
            folder: folder.into(),
        };
        Planned { test, lane }
    }

    #[test]
    fn a_test_that_runs_alone_has_only_the_background_beside_it() {
        let folder = tempfile::tempdir().expect("a folder is created");
        let folder = folder.path();

        // The first two end only if they run at the same time. The others fail if they run beside
        // the second.
        let meet = |own: &str, other: &str| {
            format!("touch {own}; timeout 100 sh -c 'until [ -e {other} ]; do sleep 0.01; done'")
        };
        let planned = vec![
            script(Lane::Background, folder, &format!("{}; {PASS}", meet("background", "alone"))),
            script(Lane::Shared, folder, &format!("sleep 0.2; [ ! -e alone ]; {PASS}")),
            script(
                Lane::Alone,
                folder,
                &format!("{}; sleep 0.2; touch over; {PASS}", meet("alone", "background")),
            ),
            script(Lane::Shared, folder, &format!("[ -e over ]; {PASS}")),
        ];

        let mut report = Report::begin(planned.len());
        run(planned, Slots { shared: 4, background: 1 }, &Environment::new(), &mut report)
            .expect("the pool runs");
        assert_eq!(report.last_line(), "4 passed, 0 failed, 0 skipped");
        assert!(report.is_success());
    }

    #[test]
    fn a_failure_fails_the_run_and_stops_no_other_test() {
        let scripts =
            ["exit 1".to_owned(), format!("echo 'skipped: no tool' >&2; {PASS}"), PASS.to_owned()];
        let planned: Vec<_> =
            scripts.iter().map(|text| script(Lane::Shared, Path::new("."), text)).collect();

        let mut report = Report::begin(planned.len());
        run(planned, Slots { shared: 1, background: 1 }, &Environment::new(), &mut report)
            .expect("the pool runs");
        assert_eq!(report.last_line(), "1 passed, 1 failed, 1 skipped");
        assert!(!report.is_success());
    }
}
