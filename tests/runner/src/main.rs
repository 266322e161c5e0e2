//! Builds the tests of the workspace and runs them from one pool, each in a process of its own, the
//! longest first.

mod build;
mod catalog;
mod outcome;
mod pool;
mod process;
mod report;
mod schedule;
mod search_path;
mod selection;
mod workspace;

use std::{
    collections::BTreeSet,
    env, fs,
    num::NonZero,
    path::{Path, PathBuf},
    process::ExitCode,
    thread,
};

use anyhow::{Context, Result, ensure};
use clap::Parser;

use crate::{
    catalog::Test,
    pool::Slots,
    report::Report,
    schedule::Schedule,
    selection::{Needs, Word},
    workspace::Workspace,
};

/// Tests with real processes mostly wait, so several of them share a core.
const TESTS_PER_TWO_CORES: usize = 5;
/// Each folder in it is a subject of the black-box tests.
const SUBJECTS_FOLDER: &str = "tests/tests";

/// Runs the tests that the words select, or all tests.
#[derive(Debug, Parser)]
#[command(name = "make test")]
struct Args {
    /// A subject such as `moves::`, a crate such as `vsd-search::`, or any part of a name
    words: Vec<String>,
    /// Run only the tests that start no cluster
    #[arg(long)]
    quick: bool,
    /// How many tests with real processes run at a time; by default five for two cores
    #[arg(long)]
    jobs: Option<NonZero<usize>>,
    /// Write the times of this run to tests/runner/times.toml, which orders later runs
    #[arg(long, conflicts_with_all = ["words", "quick"])]
    save_times: bool,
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
    let is_whole_run = words.is_empty() && !args.quick;
    let mut needs = Needs::of(&words, &workspace.packages);
    needs.simulator |= is_whole_run;
    let programs = build::build(&root, &workspace, &needs)?;

    let catalog = catalog::list(&root, &programs)?;
    if is_whole_run {
        schedule.check_names(&catalog.tests)?;
    }
    let tests = select(catalog.tests, &words, args, &schedule)?;

    let scripts = tempfile::tempdir().context("cannot create a temporary folder")?;
    let search_path = search_path::with_quick_ffmpeg(&root, scripts.path())?;

    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    let slots = Slots {
        shared: args.jobs.map_or(cores * TESTS_PER_TWO_CORES / 2, NonZero::get),
        background: cores,
    };
    let mut report = Report::begin(tests.len());
    pool::run(schedule.order(tests), slots, &search_path, &mut report)?;

    report.write_times(&workspace.target_directory.join("test-times.tsv"))?;
    if args.save_times {
        schedule::save_times(&root, report.times())?;
    }
    report.print_summary(is_whole_run.then_some(catalog.ignored));
    Ok(report.is_success())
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
    if args.quick {
        tests.retain(|test| schedule.is_quick(&test.name));
    }

    ensure!(!tests.is_empty(), "none of these tests is quick; run them with `make test`");
    Ok(tests)
}

/// This is read at run time, because a target folder, and this program in it, may be shared by
/// several checkouts.
fn repository_root() -> Result<PathBuf> {
    let own_folder = env::var_os("CARGO_MANIFEST_DIR")
        .context("cargo has not started this program; run `make test`")?;
    let root =
        Path::new(&own_folder).ancestors().nth(2).context("this crate is not in tests/runner")?;
    Ok(root.to_owned())
}
