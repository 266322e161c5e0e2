//! Prints failures as they happen, the progress now and then, and a summary at the end.

#![allow(clippy::print_stdout, reason = "this is the output layer of the runner")]

use std::{
    cmp::Reverse,
    fs,
    path::Path,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};

use crate::{process::Ended, schedule::Lane};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);
const SLOWEST_SHOWN: usize = 10;

#[derive(Debug)]
pub(crate) struct Report {
    expected: usize,
    ended: Vec<Ended>,
    began: Instant,
    progress_printed: Instant,
}

impl Report {
    pub(crate) fn begin(expected: usize) -> Self {
        println!("running {expected} tests");
        Self {
            expected,
            ended: Vec::new(),
            began: Instant::now(),
            progress_printed: Instant::now(),
        }
    }

    pub(crate) fn add(&mut self, ended: Ended) {
        if ended.outcome.failed > 0 {
            println!("\n=== FAILED {}\n{}\n", ended.name, ended.output.trim());
        }
        self.ended.push(ended);
    }

    pub(crate) fn print_progress_if_due(&mut self) {
        if self.progress_printed.elapsed() >= PROGRESS_INTERVAL {
            self.progress_printed = Instant::now();
            println!(
                "{} of {} have ended after {} s",
                self.ended.len(),
                self.expected,
                self.began.elapsed().as_secs()
            );
        }
    }

    pub(crate) fn is_success(&self) -> bool {
        self.ended.iter().all(|test| test.outcome.failed == 0)
    }

    /// The name of each test, and how long it takes.
    pub(crate) fn times(&self) -> impl Iterator<Item = (&str, Duration)> {
        self.ended.iter().map(|test| (test.name.as_str(), own_time(test)))
    }

    pub(crate) fn write_times(&self, path: &Path) -> Result<()> {
        let mut table = "wall_s\tprocessor_s\ttest\n".to_owned();
        for test in self.slowest_first() {
            table += &format!(
                "{:.2}\t{:.2}\t{}\n",
                test.wall.as_secs_f64(),
                test.processor.as_secs_f64(),
                test.name
            );
        }
        fs::write(path, table).with_context(|| format!("cannot write {}", path.display()))
    }

    /// `ignored` is how many tests have a command of their own, if all others were run.
    pub(crate) fn print_summary(&self, ignored: Option<usize>) {
        println!("\n  wall  processor  slowest tests");
        for test in self.slowest_first().into_iter().take(SLOWEST_SHOWN) {
            println!(
                "{:4} s  {:7} s  {}",
                test.wall.as_secs(),
                test.processor.as_secs(),
                test.name
            );
        }
        let processor: Duration = self.ended.iter().map(|test| test.processor).sum();
        println!(
            "{:4} s  {:7} s  all tests\n",
            self.began.elapsed().as_secs(),
            processor.as_secs()
        );

        for test in &self.ended {
            for reason in &test.outcome.skipped {
                println!("skipped {}: {reason}", test.name);
            }
        }
        for test in self.ended.iter().filter(|test| test.outcome.failed > 0) {
            println!("failed; run it again with: make test ONLY={}", test.name);
        }
        if let Some(ignored) = ignored {
            println!(
                "{ignored} more tests are left to `make long` and other targets: see `make help`"
            );
        }

        println!("{}", self.last_line());
    }

    pub(crate) fn last_line(&self) -> String {
        let passed: usize = self.ended.iter().map(|test| test.outcome.passed).sum();
        let failed: usize = self.ended.iter().map(|test| test.outcome.failed).sum();
        let skipped: usize = self.ended.iter().map(|test| test.outcome.skipped.len()).sum();
        format!("{passed} passed, {failed} failed, {skipped} skipped")
    }

    fn slowest_first(&self) -> Vec<&Ended> {
        let mut tests: Vec<_> = self.ended.iter().collect();
        tests.sort_by_key(|test| Reverse(own_time(test)));
        tests
    }
}

/// The wall time of a background test says how busy the other lanes were, so its processor time
/// counts instead.
fn own_time(test: &Ended) -> Duration {
    match test.lane {
        Lane::Shared | Lane::Alone => test.wall,
        Lane::Background => test.processor,
    }
}
