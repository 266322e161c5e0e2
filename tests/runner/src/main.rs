//! Builds the tests of the workspace and runs them from one pool, each in a process of its own, the
//! longest first.

mod build;
mod catalog;
mod environment;
mod outcome;
mod pool;
mod process;
mod report;
mod schedule;
mod selection;
mod times;
mod workspace;

use std::{
    collections::BTreeSet,
    fs,
    num::NonZero,
    path::Path,
    process::{Command, ExitCode},
    thread,
};

use anyhow::{Context, Result, ensure};
use clap::Parser;

use crate::{
    build::Build,
    catalog::Test,
    pool::Slots,
    report::Report,
    schedule::{Planned, Schedule},
    selection::{Needs, Word},
    times::SavedTimes,
    workspace::{Workspace, repository_root},
};

/// Tests with real processes mostly wait, so several of them share a core.
const TESTS_PER_TWO_CORES: usize = 5;
/// Each folder in it is a subject of the black-box tests.
const SUBJECTS_FOLDER: &str = "tests/tests";
/// A quick test that takes less time is left out of `times.toml`.
const SAVED_TIME_MIN_S: u64 = 3;

/// Runs the tests that the words select, or else the quick tests and the main stories.
#[derive(Debug, Parser)]
#[command(name = "make test")]
struct Args {
    /// A subject such as `moves::`, a crate such as `vsd-search::`, or any part of a name
    words: Vec<String>,
    /// Use the optimised build, and without words run all tests. `make test ALL=1` passes this
    #[arg(long)]
    all: bool,
    /// Fail if a test is skipped for a reason that schedule.toml does not allow
    #[arg(long)]
    forbid_skips: bool,
    /// Run only the tests that start no cluster
    #[arg(long)]
    quick: bool,
    /// How many tests with real processes run at a time; by default five for two cores
    #[arg(long)]
    jobs: Option<NonZero<usize>>,
    /// Write the times of these tests to tests/runner/times.toml. It needs ALL=1
    #[arg(long, requires = "all")]
    save_times: bool,
}

impl Args {
    fn build(&self) -> Build {
        if self.all { Build::Optimised } else { Build::Demo }
    }

    fn is_whole_run(&self) -> bool {
        self.all && self.words.is_empty() && !self.quick
    }

    fn is_default_run(&self) -> bool {
        !self.all && self.words.is_empty()
    }
}

fn main() -> ExitCode {
    match run(&Args::parse()) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::from(2)
        }
    }
}

/// Returns whether no test failed.
fn run(args: &Args) -> Result<bool> {
    let root = repository_root()?;
    let schedule = Schedule::load(&root)?;

    let workspace = Workspace::describe(&root, &[])?;
    let subjects = subjects(&root)?;
    let parse = |word: &String| Word::parse(word, &workspace.packages, &subjects);
    let words: Vec<_> = args.words.iter().map(parse).collect();

    // The simulator takes minutes to compile, so it is built only when it is wanted.
    let mut needs = Needs::of(&words, &workspace.packages);
    needs.simulator |= args.is_whole_run();
    let programs = build::build(&root, &workspace, &needs, args.build())?;

    let catalog = catalog::list(&root, &programs)?;
    let tests = select(catalog.tests.clone(), &words, args, &schedule)?;
    if !args.all && !tests.iter().all(|test| schedule.needs_only_demo_packages(&test.name)) {
        install_packages_of_all_tests(&root)?;
    }

    let mut times = SavedTimes::load(&root)?;
    let mut notes = Vec::new();
    if args.is_whole_run() {
        schedule.check_names(&catalog.tests)?;
        times.0.retain(|name, _| catalog.tests.iter().any(|test| test.name == *name));
        notes.push(format!(
            "{} more tests are left to `make long` and other targets: see `make help`",
            catalog.ignored
        ));
    } else if args.is_default_run() {
        notes.push(format!(
            "{} tests and the simulator were left out; `make test ALL=1` runs them too",
            catalog.tests.len() - tests.len()
        ));
    }

    let mut report = run_tests(&root, schedule.order(tests, &times), args.jobs)?;
    report.write_times(&workspace.target_directory.join("test-times.tsv"))?;

    if args.save_times {
        times.0.extend(report.seconds_of_passed_tests());
        times.0.retain(|name, seconds| !schedule.is_quick(name) || *seconds >= SAVED_TIME_MIN_S);
        times.save(&root)?;
    }
    if args.forbid_skips {
        report.forbid_skips(&schedule);
    }

    report.print_summary(args.build(), &notes);
    Ok(report.is_success())
}

fn run_tests(root: &Path, tests: Vec<Planned>, jobs: Option<NonZero<usize>>) -> Result<Report> {
    let scripts = tempfile::tempdir().context("cannot create a temporary folder")?;
    let environment = environment::for_tests(root, scripts.path())?;

    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    let slots = Slots {
        shared: jobs.map_or(cores * TESTS_PER_TWO_CORES / 2, NonZero::get),
        background: cores,
    };

    let mut report = Report::begin(tests.len());
    pool::run(tests, slots, &environment, &mut report)?;
    Ok(report)
}

/// Without `ALL=1`, make installs only the demo's packages. `ONLY` may select tests that need more.
fn install_packages_of_all_tests(root: &Path) -> Result<()> {
    let status = Command::new(root.join(".dev/need.sh")).arg("tests").status();
    ensure!(status.context("cannot start .dev/need.sh")?.success(), "packages are missing");
    Ok(())
}

fn subjects(root: &Path) -> Result<BTreeSet<String>> {
    let entries = fs::read_dir(root.join(SUBJECTS_FOLDER))
        .with_context(|| format!("cannot list {SUBJECTS_FOLDER}"))?;
    entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
}

fn select(
    mut tests: Vec<Test>,
    words: &[Word],
    args: &Args,
    schedule: &Schedule,
) -> Result<Vec<Test>> {
    for (word, text) in words.iter().zip(&args.words) {
        ensure!(
            tests.iter().any(|test| word.selects(&test.name)),
            "`{text}` selects no test; tests/README.md lists the subjects"
        );
    }

    if !words.is_empty() {
        tests.retain(|test| words.iter().any(|word| word.selects(&test.name)));
    }
    if args.is_default_run() {
        tests.retain(|test| schedule.runs_by_default(&test.name));
    }
    if args.quick {
        tests.retain(|test| schedule.is_quick(&test.name));
    }

    ensure!(!tests.is_empty(), "none of these tests is quick; run them with `make test`");
    Ok(tests)
}
