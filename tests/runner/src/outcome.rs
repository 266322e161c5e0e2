//! Reads from the exit status and the output of a process how its tests ended.

use crate::catalog::Harness;

/// A Rust test that cannot run on this machine prints a line that begins like this, and returns.
const SKIPPED: &str = "skipped: ";
/// The reason of a browser test that has a command of its own, as a Rust test with `#[ignore]` has.
const LEFT_TO_ANOTHER_COMMAND: &str = "only in `make browsers`";
/// How Rust's harness reports that the one test it was asked for has run and passed.
const ONE_PASSED: &str = "test result: ok. 1 passed;";

/// How the tests of one process ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Outcome {
    pub(crate) passed: usize,
    pub(crate) failed: usize,
    /// The reason for each skipped test.
    pub(crate) skipped: Vec<String>,
}

impl Outcome {
    /// A process passes only if it says so and also exits with 0: one that ends early has tested
    /// nothing.
    pub(crate) fn read(harness: Harness, exited_with_zero: bool, output: &str) -> Self {
        let mut outcome = match harness {
            Harness::Rust if exited_with_zero => Self::of_rust(output),
            Harness::Rust => Self::default(),
            Harness::Node => Self::of_node(output),
        };

        let has_reported = match harness {
            Harness::Rust => output.contains(ONE_PASSED),
            Harness::Node => total(output, "# tests ") > 0,
        };
        if !exited_with_zero || !has_reported {
            outcome.failed = outcome.failed.max(1);
        }
        outcome
    }

    fn of_rust(output: &str) -> Self {
        if !output.contains(ONE_PASSED) {
            return Self::default();
        }
        match output.lines().find_map(|line| line.strip_prefix(SKIPPED)) {
            Some(reason) => Self { skipped: vec![reason.to_owned()], ..Self::default() },
            None => Self { passed: 1, ..Self::default() },
        }
    }

    /// Node writes the Test Anything Protocol, with its totals in comments at the end.
    fn of_node(output: &str) -> Self {
        let reasons = output.lines().filter_map(|line| Some(line.split_once(" # SKIP")?.1.trim()));

        Self {
            passed: total(output, "# pass "),
            failed: total(output, "# fail ") + total(output, "# cancelled "),
            skipped: reasons
                .filter(|reason| *reason != LEFT_TO_ANOTHER_COMMAND)
                .map(str::to_owned)
                .collect(),
        }
    }
}

/// The number after the last line that begins with this prefix; 0 if there is none.
fn total(output: &str, prefix: &str) -> usize {
    let count = output.lines().rev().find_map(|line| line.strip_prefix(prefix));
    count.and_then(|count| count.parse().ok()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUST_PASSED: &str = "running 1 test\n.\ntest result: ok. 1 passed; 0 failed; 0 ignored\n";
    const NODE: &str = "ok 1 - plays\n    ok 1 - large # SKIP no disk\nok 2 - all # SKIP only in \
                        `make browsers`\nok 3 - seeks\n# tests 4\n# pass 2\n# fail 0\n# cancelled \
                        0\n";

    fn counts(harness: Harness, exited_with_zero: bool, output: &str) -> (usize, usize, usize) {
        let outcome = Outcome::read(harness, exited_with_zero, output);
        (outcome.passed, outcome.failed, outcome.skipped.len())
    }

    #[test]
    fn a_skipped_test_does_not_count_as_passed() {
        let skipped = format!("skipped: no zsh\n{RUST_PASSED}");
        let expected = Outcome { passed: 0, failed: 0, skipped: vec!["no zsh".to_owned()] };
        assert_eq!(Outcome::read(Harness::Rust, true, &skipped), expected);
        assert_eq!(
            counts(Harness::Rust, true, &format!("4 files skipped: too small\n{RUST_PASSED}")),
            (1, 0, 0)
        );

        let expected = Outcome { passed: 2, failed: 0, skipped: vec!["no disk".to_owned()] };
        assert_eq!(Outcome::read(Harness::Node, true, NODE), expected);
    }

    #[test]
    fn a_process_fails_unless_status_and_output_agree() {
        assert_eq!(counts(Harness::Rust, true, RUST_PASSED), (1, 0, 0));
        assert_eq!(counts(Harness::Rust, false, RUST_PASSED), (0, 1, 0));
        assert_eq!(counts(Harness::Rust, false, "skipped: no zsh\n"), (0, 1, 0));
        assert_eq!(counts(Harness::Rust, true, "test result: ok. 0 passed; 0 failed"), (0, 1, 0));

        assert_eq!(counts(Harness::Node, false, NODE), (2, 1, 1));
        assert_eq!(counts(Harness::Node, true, ""), (0, 1, 0));
        assert_eq!(
            counts(Harness::Node, true, "ok 1 # SKIP only in `make browsers`\n# tests 1\n"),
            (0, 0, 0)
        );
        assert_eq!(counts(Harness::Node, false, "# pass 1\n# fail 2\n# cancelled 1\n"), (1, 3, 0));
    }
}
