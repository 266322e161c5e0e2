//! `make lint` checks new scripts, and leaves the older ones alone.

use vs_tests::{Output, program::run, repo};

use super::scratch::Checkout;

const UNQUOTED: &str = "#!/usr/bin/env bash\nrm $1\n";

fn lint(name: &str, text: &str) -> Output {
    let checkout = Checkout::with(&[(name, text), ("README.md", "")]);
    run(&mut checkout.script(".dev/lint-scripts.sh"))
}

#[test]
fn a_new_file_is_checked_by_the_linter_of_its_language() {
    lint("new.sh", UNQUOTED).exits(1).says(&["SC2086"]);
    lint("no-extension", UNQUOTED).exits(1).says(&["SC2086"]);
    lint("new.py", "def untyped(x):\n    return x\n").exits(1).says(&["ANN001"]);
    lint("tests/browser/new.test.js", "debugger;\n").exits(1).says(&["noDebugger"]);
}

#[test]
fn a_file_that_is_older_than_its_linter_is_left_alone() {
    lint("tests/fixtures/everyday.sh", UNQUOTED).ok();
}

/// A line that outlived its file would exempt a new file of that name.
#[test]
fn every_exempt_file_exists() {
    let list = repo::text(".dev/unlinted.txt").expect("the list exists");
    for name in list.lines().filter(|line| !line.starts_with('#')) {
        assert!(repo::root().join(name).exists(), "remove {name} from .dev/unlinted.txt");
    }
}
