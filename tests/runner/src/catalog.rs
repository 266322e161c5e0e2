//! Lists the tests: each function of a Rust test program, and each file of browser tests.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, ensure};

use crate::build::TestProgram;

const BROWSER_FOLDER: &str = "tests/browser";

/// What runs a test, which decides how its output is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Harness {
    Rust,
    Node,
}

/// What the pool runs as one process.
#[derive(Clone, Debug)]
pub(crate) struct Test {
    /// The package and the path in it, as in `vsd-meta::tls::…`, or `browser::` and the
    /// name of a file.
    pub(crate) name: String,
    pub(crate) harness: Harness,
    pub(crate) program: PathBuf,
    pub(crate) args: Vec<String>,
    pub(crate) folder: PathBuf,
}

#[derive(Debug)]
pub(crate) struct Catalog {
    pub(crate) tests: Vec<Test>,
    /// How many more tests are marked `#[ignore]`.
    pub(crate) ignored: usize,
}

pub(crate) fn list(root: &Path, programs: &[TestProgram]) -> Result<Catalog> {
    let mut catalog = Catalog { tests: browser_tests(root)?, ignored: 0 };

    for program in programs {
        let all = functions(program, &[])?;
        let ignored = functions(program, &["--ignored"])?;
        catalog.tests.extend(all.difference(&ignored).map(|function| rust_test(program, function)));
        catalog.ignored += ignored.len();
    }
    Ok(catalog)
}

fn functions(program: &TestProgram, flags: &[&str]) -> Result<BTreeSet<String>> {
    let path = program.executable.display();
    let output =
        Command::new(&program.executable).args(["--list", "--format=terse"]).args(flags).output();
    let output = output.with_context(|| format!("cannot start {path}"))?;
    ensure!(
        output.status.success(),
        "{path} does not list its tests: {}",
        String::from_utf8_lossy(&output.stderr)
    );

    let list = String::from_utf8(output.stdout)?;
    Ok(list.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned).collect())
}

fn rust_test(program: &TestProgram, function: &str) -> Test {
    Test {
        name: format!("{}::{function}", program.package),
        harness: Harness::Rust,
        program: program.executable.clone(),
        // Without capture, what a test that hangs or is skipped has printed is in its output too.
        args: [function, "--exact", "--nocapture", "--format=terse"].map(str::to_owned).into(),
        folder: program.folder.clone(),
    }
}

fn browser_tests(root: &Path) -> Result<Vec<Test>> {
    let mut tests = Vec::new();
    for entry in fs::read_dir(root.join(BROWSER_FOLDER))
        .with_context(|| format!("cannot list {BROWSER_FOLDER}"))?
    {
        let file = entry?.file_name().to_string_lossy().into_owned();
        let Some(subject) = file.strip_suffix(".test.js") else { continue };

        tests.push(Test {
            name: format!("browser::{subject}"),
            harness: Harness::Node,
            program: "node".into(),
            args: vec!["--test-reporter=tap".to_owned(), format!("{BROWSER_FOLDER}/{file}")],
            folder: root.to_owned(),
        });
    }
    Ok(tests)
}
