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

use std::{
    env,
    num::NonZero,
    path::{Path, PathBuf},
    process::ExitCode,
    thread,
};

use anyhow::{Context, Result, bail, ensure};
use clap::Parser;

use crate::{catalog::Test, pool::Slots, report::Report, schedule::Schedule};

/// Tests with real processes mostly wait, so several of them share a core.
const TESTS_PER_TWO_CORES: usize = 5;

/// Runs the tests whose names contain one of the words, or all tests.
#[derive(Debug, Parser)]
#[command(name = "make test")]
struct Args {
    /// Parts of names, such as `moves::` or `vsd-core::storage`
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

    // The simulator takes minutes to compile, so it is built only when it is wanted.
    let is_whole_run = args.words.is_empty() && !args.quick;
    let names_simulator = args.words.iter().any(|word| word.contains(build::SIMULATOR));
    let built = build::build(&root, is_whole_run || names_simulator)?;

    let catalog = catalog::list(&root, &built)?;
    if is_whole_run {
        schedule.check_names(&catalog.tests)?;
    }
    let tests = select(catalog.tests, args, &schedule)?;

    let scripts = tempfile::tempdir().context("cannot create a temporary folder")?;
    let search_path = search_path::with_quick_ffmpeg(&root, scripts.path())?;

    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    let slots = Slots {
        shared: args.jobs.map_or(cores * TESTS_PER_TWO_CORES / 2, NonZero::get),
        background: cores,
    };
    let mut report = Report::begin(tests.len());
    pool::run(schedule.order(tests), slots, &search_path, &mut report)?;

    report.write_times(&built.target_dir.join("test-times.tsv"))?;
    if args.save_times {
        schedule::save_times(&root, report.times())?;
    }
    report.print_summary(is_whole_run.then_some(catalog.ignored));
    Ok(report.is_success())
}

fn select(mut tests: Vec<Test>, args: &Args, schedule: &Schedule) -> Result<Vec<Test>> {
    if let Some(word) =
        args.words.iter().find(|word| !tests.iter().any(|test| test.name.contains(*word)))
    {
        bail!("no test has `{word}` in its name; tests/README.md lists the subjects");
    }

    let is_named = |test: &Test| {
        args.words.is_empty() || args.words.iter().any(|word| test.name.contains(word))
    };
    tests.retain(is_named);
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
