//! Decides in which order tests start, and what may run beside each. `schedule.toml` has the rules,
//! and `times.toml` the seconds that slow tests have taken.

use std::{cmp::Reverse, collections::BTreeMap, fs, path::Path, time::Duration};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, de::DeserializeOwned};

use crate::catalog::Test;

const RULES_FILE: &str = "tests/runner/schedule.toml";
const TIMES_FILE: &str = "tests/runner/times.toml";
const TIMES_HEADER: &str = "# Seconds that the slow tests took, to start the longest first. `make \
                            test ARGS=--save-times` writes this file.\n";
/// The order of quicker tests makes no difference.
const SAVED_TIME_MIN: Duration = Duration::from_secs(3);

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

/// Each list holds beginnings of names. `schedule.toml` explains them.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Rules {
    alone: Vec<String>,
    background: Vec<String>,
    quick: Vec<String>,
}

#[derive(Debug)]
pub(crate) struct Schedule {
    rules: Rules,
    seconds: BTreeMap<String, u64>,
}

impl Schedule {
    pub(crate) fn load(root: &Path) -> Result<Self> {
        Ok(Self { rules: read_toml(root, RULES_FILE)?, seconds: read_toml(root, TIMES_FILE)? })
    }

    /// Refuses a rule that names no test, since a test that was renamed would lose its lane
    /// unnoticed.
    pub(crate) fn check_names(&self, all_tests: &[Test]) -> Result<()> {
        let Rules { alone, background, quick } = &self.rules;
        for prefix in alone.iter().chain(background).chain(quick) {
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
        begins_with_any(name, &self.rules.quick)
    }

    /// The longest tests come first, so that no core waits for one at the end. Those that run alone
    /// come before all, while the background lane still has work for the cores that they leave
    /// idle.
    pub(crate) fn order(&self, tests: Vec<Test>) -> Vec<Planned> {
        let mut planned: Vec<_> =
            tests.into_iter().map(|test| Planned { lane: self.lane(&test.name), test }).collect();
        planned.sort_by_key(|Planned { test, lane }| {
            (*lane != Lane::Alone, Reverse(self.seconds.get(&test.name)))
        });
        planned
    }

    fn lane(&self, name: &str) -> Lane {
        if begins_with_any(name, &self.rules.alone) {
            Lane::Alone
        } else if begins_with_any(name, &self.rules.background) {
            Lane::Background
        } else {
            Lane::Shared
        }
    }
}

fn begins_with_any(name: &str, prefixes: &[String]) -> bool {
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}

fn read_toml<T: DeserializeOwned>(root: &Path, file: &str) -> Result<T> {
    let text =
        fs::read_to_string(root.join(file)).with_context(|| format!("cannot read {file}"))?;
    toml::from_str(&text).with_context(|| format!("cannot read {file}"))
}

pub(crate) fn save_times<'a>(
    root: &Path,
    times: impl Iterator<Item = (&'a str, Duration)>,
) -> Result<()> {
    let slow = times.filter(|(_, took)| *took >= SAVED_TIME_MIN);
    let seconds: BTreeMap<_, _> = slow.map(|(name, took)| (name, took.as_secs())).collect();

    let text = format!("{TIMES_HEADER}{}", toml::to_string(&seconds)?);
    fs::write(root.join(TIMES_FILE), text).with_context(|| format!("cannot write {TIMES_FILE}"))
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
            rules: Rules {
                alone: vec!["a::timed".into()],
                background: vec!["core::".into()],
                quick: Vec::new(),
            },
            seconds: [("a::long", 60), ("a::short", 3), ("core::long", 20)]
                .map(|(name, s)| (name.to_owned(), s))
                .into(),
        }
    }

    #[test]
    fn tests_that_run_alone_come_first_and_then_the_longest() {
        let planned =
            schedule().order(tests(&["a::new", "a::short", "core::long", "a::timed", "a::long"]));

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
