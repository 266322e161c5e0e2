//! Decides which tests a command runs, in which order they start, and what may run beside each.
//! `schedule.toml` has the rules.

use std::{cmp::Reverse, path::Path};

use anyhow::{Result, ensure};
use serde::Deserialize;

use crate::{catalog::Test, times::SavedTimes, workspace::read_toml};

const RULES_FILE: &str = "tests/runner/schedule.toml";

/// What may run beside a test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lane {
    /// Other tests, up to a number.
    Shared,
    /// Only the background lane.
    Alone,
    /// Anything: it gets only the processor time that the other lanes leave.
    Background,
}

/// A test, and the lane in which it runs.
#[derive(Clone, Debug)]
pub(crate) struct Planned {
    pub(crate) test: Test,
    pub(crate) lane: Lane,
}

/// The contents of `schedule.toml`, which explains each field.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Schedule {
    alone: Vec<String>,
    background: Vec<String>,
    quick: Vec<String>,
    main_stories: Vec<String>,
    need_more_packages: Vec<String>,
    slow_unoptimised: Vec<String>,
    allowed_skips: Vec<String>,
}

impl Schedule {
    pub(crate) fn load(root: &Path) -> Result<Self> {
        read_toml(root, RULES_FILE)
    }

    /// Refuses a rule that names no test, since a test that was renamed would lose its lane
    /// unnoticed.
    pub(crate) fn check_names(&self, all_tests: &[Test]) -> Result<()> {
        let lists = [
            &self.alone,
            &self.background,
            &self.quick,
            &self.main_stories,
            &self.need_more_packages,
            &self.slow_unoptimised,
        ];
        for prefix in lists.into_iter().flatten() {
            let is_used = all_tests.iter().any(|test| test.name.starts_with(prefix));
            ensure!(
                is_used,
                "{RULES_FILE} names `{prefix}`, but no test begins like that; correct or remove \
                 the line"
            );
        }
        Ok(())
    }

    pub(crate) fn is_quick(&self, name: &str) -> bool {
        begins_with_any(name, &self.quick)
    }

    /// Whether `make test` runs this test without `ALL=1`.
    pub(crate) fn runs_by_default(&self, name: &str) -> bool {
        self.needs_only_demo_packages(name) && !begins_with_any(name, &self.slow_unoptimised)
    }

    pub(crate) fn needs_only_demo_packages(&self, name: &str) -> bool {
        let is_listed = self.is_quick(name) || begins_with_any(name, &self.main_stories);
        is_listed && !begins_with_any(name, &self.need_more_packages)
    }

    /// Whether CI accepts a test that was skipped for this reason.
    pub(crate) fn allows_skip(&self, reason: &str) -> bool {
        begins_with_any(reason, &self.allowed_skips)
    }

    /// The longest tests come first, so that no core waits for one at the end. Those that run alone
    /// come before all, while the background lane still has work for the cores that they leave
    /// idle.
    pub(crate) fn order(&self, tests: Vec<Test>, times: &SavedTimes) -> Vec<Planned> {
        let mut planned: Vec<_> =
            tests.into_iter().map(|test| Planned { lane: self.lane(&test.name), test }).collect();
        planned.sort_by_key(|Planned { test, lane }| {
            (*lane != Lane::Alone, Reverse(times.0.get(&test.name).copied()))
        });
        planned
    }

    fn lane(&self, name: &str) -> Lane {
        if begins_with_any(name, &self.alone) {
            Lane::Alone
        } else if begins_with_any(name, &self.background) {
            Lane::Background
        } else {
            Lane::Shared
        }
    }
}

fn begins_with_any(name: &str, prefixes: &[String]) -> bool {
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::Harness;

    fn tests(names: &[&str]) -> Vec<Test> {
        let test = |name: &&str| Test {
            name: (*name).to_owned(),
            harness: Harness::Rust,
            program: "true".into(),
            args: Vec::new(),
            folder: ".".into(),
        };
        names.iter().map(test).collect()
    }

    fn schedule() -> Schedule {
        Schedule {
            alone: vec!["a::timed".into()],
            background: vec!["core::".into()],
            ..Schedule::default()
        }
    }

    #[test]
    fn only_listed_tests_run_by_default() {
        let schedule = Schedule {
            quick: vec!["core::".into()],
            main_stories: vec!["a::short".into()],
            slow_unoptimised: vec!["core::long".into()],
            ..Schedule::default()
        };

        let mut names = vec!["a::long", "a::short", "core::long", "core::short"];
        names.retain(|name| schedule.runs_by_default(name));
        assert_eq!(names, ["a::short", "core::short"]);
    }

    #[test]
    fn tests_that_run_alone_come_first_and_then_the_longest() {
        let times = [("a::long", 60), ("a::short", 3), ("core::long", 20)]
            .map(|(name, seconds)| (name.to_owned(), seconds));
        let tests = tests(&["a::new", "a::short", "core::long", "a::timed", "a::long"]);
        let planned = schedule().order(tests, &SavedTimes(times.into()));

        let order: Vec<_> =
            planned.iter().map(|planned| (planned.test.name.as_str(), planned.lane)).collect();
        let expected = [
            ("a::timed", Lane::Alone),
            ("a::long", Lane::Shared),
            ("core::long", Lane::Background),
            ("a::short", Lane::Shared),
            ("a::new", Lane::Shared),
        ];
        assert_eq!(order, expected);
    }

    #[test]
    fn a_rule_for_a_renamed_test_is_refused() {
        assert!(schedule().check_names(&tests(&["a::timed", "core::long"])).is_ok());

        let error = schedule()
            .check_names(&tests(&["a::renamed", "core::long"]))
            .expect_err("a::timed is gone");
        assert!(error.to_string().contains("`a::timed`"), "{error}");
    }
}
