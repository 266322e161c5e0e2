//! Prints failures as they happen, the progress now and then, and a summary at the end.

#![allow(clippy::print_stdout, reason = "this is the output layer of the runner")]

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    fs,
    path::Path,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};

use crate::{
    build::Build,
    process::Ended,
    schedule::{Lane, Schedule},
    selection::BLACK_BOX_PACKAGE,
};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);
const SLOWEST_SHOWN: usize = 10;

#[derive(Debug)]
pub(crate) struct Report {
    expected: usize,
    ended: Vec<Ended>,
    /// What fails the run although no test has failed.
    errors: Vec<String>,
    began: Instant,
    progress_printed: Instant,
}

/// What the tests of one subject have taken together.
#[derive(Debug, Default, PartialEq)]
struct SubjectTime {
    tests: usize,
    processor: Duration,
}

impl Report {
    pub(crate) fn begin(expected: usize) -> Self {
        println!("running {expected} tests");
        Self {
            expected,
            ended: Vec::new(),
            errors: Vec::new(),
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

    /// Fails the run for each test that was skipped for a reason that the schedule does not allow.
    pub(crate) fn forbid_skips(&mut self, schedule: &Schedule) {
        for test in &self.ended {
            for reason in test.outcome.skipped.iter().filter(|it| !schedule.allows_skip(it)) {
                self.errors.push(format!("{} must run here, but was skipped: {reason}", test.name));
            }
        }
    }

    pub(crate) fn is_success(&self) -> bool {
        self.errors.is_empty() && self.ended.iter().all(|test| test.outcome.failed == 0)
    }

    pub(crate) fn seconds_of_passed_tests(&self) -> impl Iterator<Item = (String, u64)> {
        let passed = self.ended.iter().filter(|test| test.outcome.failed == 0);
        passed.map(|test| (test.name.clone(), own_time(test).as_secs()))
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

    /// Prints the time of each subject, the slowest tests, what went wrong, each of the `notes`, and
    /// the totals.
    pub(crate) fn print_summary(&self, build: Build, notes: &[String]) {
        println!("\n tests  processor  subject");
        for (subject, time) in self.subjects() {
            println!("{:6}  {:7} s  {subject}", time.tests, time.processor.as_secs());
        }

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
            println!("failed; run it again with: {} ONLY={}", build.make_command(), test.name);
        }
        for error in &self.errors {
            println!("failed: {error}");
        }
        for note in notes {
            println!("{note}");
        }

        println!("{}", self.last_line());
    }

    pub(crate) fn last_line(&self) -> String {
        let passed: usize = self.ended.iter().map(|test| test.outcome.passed).sum();
        let failed: usize = self.ended.iter().map(|test| test.outcome.failed).sum();
        let skipped: usize = self.ended.iter().map(|test| test.outcome.skipped.len()).sum();
        let failed = failed + self.errors.len();
        format!("{passed} passed, {failed} failed, {skipped} skipped")
    }

    /// Sums up the tests of each subject. The subject with the most processor time comes first.
    fn subjects(&self) -> Vec<(&str, SubjectTime)> {
        let mut sums = BTreeMap::<&str, SubjectTime>::new();
        for test in &self.ended {
            let sum = sums.entry(subject_of(&test.name)).or_default();
            sum.tests += 1;
            sum.processor += test.processor;
        }

        let mut subjects = Vec::from_iter(sums);
        subjects.sort_by_key(|(_, sum)| Reverse(sum.processor));
        subjects
    }

    fn slowest_first(&self) -> Vec<&Ended> {
        let mut tests: Vec<_> = self.ended.iter().collect();
        tests.sort_by_key(|test| Reverse(own_time(test)));
        tests
    }
}

/// The subject of a black-box test is its folder, and that of any other test its package.
fn subject_of(test_name: &str) -> &str {
    test_name.split("::").find(|part| *part != BLACK_BOX_PACKAGE).unwrap_or(test_name)
}

/// The wall time of a background test says how busy the other lanes were, so its processor time
/// counts instead.
fn own_time(test: &Ended) -> Duration {
    match test.lane {
        Lane::Shared | Lane::Alone => test.wall,
        Lane::Background => test.processor,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{outcome::Outcome, workspace::repository_root};

    fn passes_in_ci(skip_reason: &str) -> bool {
        let mut report = Report::begin(1);
        report.add(Ended {
            name: "a::test".to_owned(),
            lane: Lane::Shared,
            outcome: Outcome { skipped: vec![skip_reason.to_owned()], ..Outcome::default() },
            output: String::new(),
            wall: Duration::ZERO,
            processor: Duration::ZERO,
        });

        let root = repository_root().expect("tests run in the repository");
        report.forbid_skips(&Schedule::load(&root).expect("the schedule is readable"));
        report.is_success()
    }

    #[test]
    fn times_are_summed_by_subject() {
        let mut report = Report::begin(3);
        let tests = [("browser::play", 8), ("vs-tests::moves::a", 5), ("vs-tests::moves::b", 4)];
        for (name, seconds) in tests {
            report.add(Ended {
                name: name.to_owned(),
                lane: Lane::Shared,
                outcome: Outcome::default(),
                output: String::new(),
                wall: Duration::ZERO,
                processor: Duration::from_secs(seconds),
            });
        }

        let moves = SubjectTime { tests: 2, processor: Duration::from_secs(9) };
        let browser = SubjectTime { tests: 1, processor: Duration::from_secs(8) };
        assert_eq!(report.subjects(), [("moves", moves), ("browser", browser)]);
    }

    #[test]
    fn a_skip_fails_ci_unless_its_reason_is_listed() {
        assert!(passes_in_ci("mounting is not allowed (must be superuser)"));
        assert!(!passes_in_ci("Garage cannot be installed"));
        assert!(!passes_in_ci("127.0.0.1:17510 is in use"));
    }
}
