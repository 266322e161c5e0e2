//! Keeps the tests from growing slower unnoticed. `times.toml` has what each test costs, and
//! `schedule.toml` allows each subject a sum. Only these committed numbers are compared, so a slow
//! machine cannot fail the check.

use std::{collections::BTreeMap, fs, path::Path};

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::{selection::BLACK_BOX_PACKAGE, workspace::read_toml};

const TIMES_FILE: &str = "tests/runner/times.toml";
const TIMES_HEADER: &str = "\
# What the stories and the slower quick tests take in the optimised build. `make test ALL=1 ARGS=--save-times` writes this file.
# `wall_s` orders a run. `processor_s` is scaled to a Xeon at 2 GHz, and counts against the allowances of schedule.toml.
";
/// A test has outgrown its saved cost if it takes so many times as long, and so much more. Machines
/// differ by less than that.
const OUTGROWN_FACTOR: f64 = 2.0;
const OUTGROWN_MARGIN_S: f64 = 10.0;

/// What one test takes.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
#[serde(deny_unknown_fields)]
pub(crate) struct Cost {
    pub(crate) wall_s: u64,
    pub(crate) processor_s: f64,
}

/// The contents of `times.toml`, by the names of the tests.
#[derive(Debug, Default, Deserialize, PartialEq)]
pub(crate) struct Costs(pub(crate) BTreeMap<String, Cost>);

impl Costs {
    pub(crate) fn load(root: &Path) -> Result<Self> {
        read_toml(root, TIMES_FILE)
    }

    pub(crate) fn save(&self, root: &Path) -> Result<()> {
        fs::write(root.join(TIMES_FILE), self.to_toml())
            .with_context(|| format!("cannot write {TIMES_FILE}"))
    }

    /// Writes one line for each test, where the TOML library would write a section.
    fn to_toml(&self) -> String {
        let mut text = TIMES_HEADER.to_owned();
        for (name, Cost { wall_s, processor_s }) in &self.0 {
            text +=
                &format!("{name:?} = {{ wall_s = {wall_s}, processor_s = {processor_s:.1} }}\n");
        }
        text
    }

    /// Returns a message for each story whose cost was never saved.
    pub(crate) fn unmeasured<'a>(&self, stories: impl Iterator<Item = &'a str>) -> Vec<String> {
        stories
            .filter(|name| !self.0.contains_key(*name))
            .map(|name| {
                format!(
                    "a story is missing from {TIMES_FILE}; add it with: make test ALL=1 \
                     ARGS=--save-times ONLY={name}"
                )
            })
            .collect()
    }

    /// Returns a message for each test that has cost far more in this run than is saved for it.
    pub(crate) fn outgrown<'a>(
        &self,
        measured: impl Iterator<Item = (&'a str, Cost)>,
    ) -> Vec<String> {
        let mut messages = Vec::new();
        for (name, Cost { processor_s, .. }) in measured {
            let saved_s = self.0.get(name).map_or(0.0, |cost| cost.processor_s);
            if processor_s > saved_s * OUTGROWN_FACTOR + OUTGROWN_MARGIN_S {
                messages.push(format!("{name} took {processor_s:.0} processor seconds, but {TIMES_FILE} has {saved_s:.0}"));
            }
        }
        messages
    }

    /// Returns a message for each subject whose tests cost more than its allowance.
    pub(crate) fn overruns(&self, allowances_s: &BTreeMap<String, f64>) -> Vec<String> {
        let mut sums_s = BTreeMap::<&str, f64>::new();
        for (name, cost) in &self.0 {
            *sums_s.entry(subject_of(name)).or_default() += cost.processor_s;
        }

        let mut messages = Vec::new();
        for (subject, sum_s) in sums_s {
            let allowance_s = allowances_s.get(subject).copied().unwrap_or_default();
            if sum_s > allowance_s {
                messages.push(format!(
                    "the tests of `{subject}` cost {sum_s:.1} s, but may cost {allowance_s} s; make \
                     them cheaper, or move seconds from another allowance in schedule.toml"
                ));
            }
        }
        messages
    }
}

/// The subject of a black-box test is its folder, and that of any other test its package.
fn subject_of(test_name: &str) -> &str {
    test_name.split("::").find(|part| *part != BLACK_BOX_PACKAGE).unwrap_or(test_name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{schedule::Schedule, workspace::repository_root};

    fn costs() -> Costs {
        let names = ["vs-tests::moves::a", "vs-tests::moves::b", "browser::play"];
        Costs(names.map(|name| (name.to_owned(), Cost { wall_s: 30, processor_s: 5.5 })).into())
    }

    fn overruns(allowances: &str) -> Vec<String> {
        costs().overruns(&toml::from_str(allowances).expect("it is TOML"))
    }

    #[test]
    fn the_sum_of_a_subject_may_not_exceed_its_allowance() {
        assert_eq!(overruns("moves = 11\nbrowser = 6"), [""; 0]);

        let found = overruns("moves = 10\nbrowser = 600");
        assert!(matches!(&found[..], [one] if one.contains("`moves` cost 11.0 s")), "{found:?}");
    }

    #[test]
    fn a_new_subject_needs_an_allowance() {
        let found = overruns("moves = 11");
        assert!(matches!(&found[..], [one] if one.contains("`browser`")), "{found:?}");
    }

    #[test]
    fn a_story_without_a_saved_cost_is_named() {
        let found = costs().unmeasured(["browser::play", "browser::new"].into_iter());
        assert!(matches!(&found[..], [one] if one.ends_with("ONLY=browser::new")), "{found:?}");
    }

    #[test]
    fn a_test_that_has_become_far_dearer_is_named() {
        let measured = [("vs-tests::moves::a", 11.0), ("browser::play", 55.0)]
            .map(|(name, processor_s)| (name, Cost { wall_s: 30, processor_s }));

        let found = costs().outgrown(measured.into_iter());
        assert!(matches!(&found[..], [one] if one.starts_with("browser::play")), "{found:?}");
    }

    #[test]
    fn the_tests_of_this_repository_are_within_their_allowances() {
        let root = repository_root().expect("tests run in the repository");
        let costs = Costs::load(&root).expect("the times are readable");
        let schedule = Schedule::load(&root).expect("the schedule is readable");

        assert_eq!(costs.overruns(&schedule.allowances_s), [""; 0]);
    }

    #[test]
    fn saved_costs_are_read_back() {
        assert_eq!(toml::from_str::<Costs>(&costs().to_toml()), Ok(costs()));
    }
}
