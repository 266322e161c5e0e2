//! The command line of `cargo sim`, and its output. Standard output carries only the trace.

use std::{
    io::Write,
    process::ExitCode,
    sync::{
        Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use clap::Parser;
use vs_core::{
    mutant::{CAN_INJECT, Mutant},
    sync::lock,
};

use crate::{
    case::Case,
    oracle::Counts,
    run::{Outcome, caught_by, each, run},
    shrink::{Keep, shrink},
    trace::Tracing,
};

/// Number of seeds without arguments.
const SEEDS: u64 = 200;

/// Mutants that are caught only after hundreds of seeds. The model of the chunk store catches
/// `DuplicateAckedEarly` and `TombstoneResequenced` in every test run, and the simulator has cases
/// that are made for the latter and for `DeletedBeforeJournal`.
const RARE: &[Mutant] = &[
    Mutant::VersionCommittedAtQuorum,
    Mutant::MissingReplicaUncounted,
    Mutant::SessionReopened,
    Mutant::DuplicateAckedEarly,
    Mutant::TombstoneResequenced,
    Mutant::DeletedBeforeJournal,
];

/// Run the real code of V-Stack under simulated faults.
#[derive(Clone, Debug, Parser)]
#[command(name = "cargo sim", about)]
pub struct Args {
    /// Run only this seed.
    #[arg(long)]
    seed: Option<u64>,
    /// Run these seeds, without the last one.
    #[arg(long, value_name = "A..B", value_parser = range, conflicts_with = "seed")]
    seeds: Option<(u64, u64)>,
    /// Run seeds for this many minutes.
    #[arg(long, value_name = "M", value_parser = minutes, conflicts_with_all = ["seed", "seeds"])]
    minutes: Option<Duration>,
    /// With `--minutes`, start at this seed.
    #[arg(long, value_name = "A", default_value_t = 0, conflicts_with_all = ["seed", "seeds"])]
    from: u64,
    /// Number of cases that run in parallel.
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// Shrink a failing case before reporting it.
    #[arg(long)]
    shrink: bool,
    /// Run the seed on this many machines, to see how the cluster grows.
    #[arg(long, requires = "seed", value_parser = clap::value_parser!(u16).range(3..=1_000))]
    machines: Option<u16>,
    /// Print every event.
    #[arg(long, requires = "seed")]
    trace: bool,
    /// Keep only these faults of the seed, by index.
    #[arg(long, value_delimiter = ',', requires = "seed")]
    faults: Option<Vec<usize>>,
    /// Keep only these user actions of the seed, by index.
    #[arg(long, value_delimiter = ',', requires = "seed")]
    acts: Option<Vec<usize>>,
    /// Inject this bug, and stop at the first seed that catches it. `all` injects each one,
    /// `common` those that few seeds catch.
    #[arg(long, value_name = "NAME")]
    mutant: Option<String>,
}

fn minutes(text: &str) -> Result<Duration, String> {
    let minutes = text.parse::<f64>().map_err(|error| error.to_string())?;
    Duration::try_from_secs_f64(minutes * 60.0).map_err(|error| error.to_string())
}

fn range(text: &str) -> Result<(u64, u64), String> {
    let (from, to) = text.split_once("..").ok_or("it is A..B")?;
    let number = |text: &str| text.parse::<u64>().map_err(|error| error.to_string());
    Ok((number(from)?, number(to)?))
}

/// Writes to standard error, which may be closed.
fn say(line: &str) {
    let _ = writeln!(std::io::stderr(), "{line}");
}

pub fn main() -> ExitCode {
    let args = Args::parse();
    let mutants = match args.mutant.as_deref().map(mutants) {
        Some(Err(why)) => {
            say(&why);
            return ExitCode::from(2);
        }
        Some(Ok(mutants)) => mutants,
        None => Vec::new(),
    };
    let failed = match (mutants.as_slice(), args.seed) {
        ([] | [_], Some(seed)) => one(&args, seed, mutants.first().copied()),
        (_, Some(_)) => {
            say("`--seed` takes a single mutant");
            return ExitCode::from(2);
        }
        ([], None) => many(&args),
        (mutants, None) => catch(&args, mutants),
    };
    if failed { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

/// The mutants with this name.
pub(crate) fn mutants(name: &str) -> Result<Vec<Mutant>, String> {
    if !CAN_INJECT {
        return Err("this build has no mutants: use `.dev/mutants.sh sim`".to_owned());
    }
    let named = |mutant: &Mutant| match name {
        "all" => true,
        "common" => !RARE.contains(mutant),
        name => format!("{mutant:?}") == name,
    };
    let named: Vec<_> = Mutant::IN_CLUSTER.iter().copied().filter(named).collect();
    if named.is_empty() {
        Err(format!("no mutant `{name}`: all, common, or one of {:?}", Mutant::IN_CLUSTER))
    } else {
        Ok(named)
    }
}

fn one(args: &Args, seed: u64, mutant: Option<Mutant>) -> bool {
    let mut case = Case { mutant, ..Case::new(seed) };
    case.shape.machines = args.machines.map_or(case.shape.machines, usize::from);
    let mut keep = Keep::all(&case);
    keep.faults = args.faults.clone().unwrap_or(keep.faults);
    keep.acts = args.acts.clone().unwrap_or(keep.acts);
    let tracing = if args.trace { Tracing::Shown } else { Tracing::Off };
    let outcome = run(keep.of(&case), tracing);
    let steps = outcome.steps;
    let took = outcome.took.as_secs();
    say(&format!("seed {seed}: {steps} steps in {took} s of simulated time, {:?}", outcome.counts));
    let failed = !outcome.violations.is_empty();
    if failed {
        report(&case, keep, outcome, args.shrink);
    }
    failed
}

/// Prints how many seeds it takes to catch each mutant. Returns whether one was not caught.
fn catch(args: &Args, mutants: &[Mutant]) -> bool {
    let (from, to) = args.seeds.unwrap_or((0, SEEDS));
    let mut is_missed = false;
    for mutant in mutants {
        let caught = caught_by(*mutant, from..to, args.jobs.max(1));
        is_missed |= caught.is_none();
        say(&match caught {
            Some((seeds, id)) => format!("{mutant:?}: {id} after {seeds} seeds"),
            None => format!("{mutant:?}: NOT CAUGHT within {} seeds", to - from),
        });
    }
    is_missed
}

fn many(args: &Args) -> bool {
    let began = Instant::now();
    let until = args.minutes.map(|minutes| began + minutes);
    let (from, to) = match (args.seeds, args.minutes) {
        (Some(seeds), _) => seeds,
        (None, Some(_)) => (args.from, u64::MAX),
        (None, None) => (0, SEEDS),
    };

    let done = AtomicU64::new(0);
    let failed = AtomicBool::new(false);
    let counts = Mutex::new(Counts::default());
    let output = Mutex::new(());
    each(from..to, args.jobs.max(1), |seed| {
        if until.is_some_and(|until| Instant::now() >= until) {
            return false;
        }
        let case = Case::new(seed);
        let outcome = run(case.clone(), Tracing::Off);
        done.fetch_add(1, Relaxed);
        *lock(&counts) += outcome.counts;
        if !outcome.violations.is_empty() {
            failed.store(true, Relaxed);
            let _one_at_a_time = lock(&output);
            report(&case, Keep::all(&case), outcome, args.shrink);
        }
        true
    });

    let count = done.load(Relaxed);
    let seconds = began.elapsed().as_secs_f64();
    say(&format!(
        "{count} seeds in {seconds:.1} s, {:.0} a minute",
        count as f64 / seconds.max(0.001) * 60.0
    ));
    say(&format!("{:?}", *lock(&counts)));
    failed.load(Relaxed)
}

/// Prints what a case violated, and how to reproduce it.
fn report(case: &Case, keep: Keep, outcome: Outcome, is_to_shrink: bool) {
    let (keep, outcome) = if is_to_shrink { shrink(case, keep, outcome) } else { (keep, outcome) };
    say(&format!("seed {} fails:", case.seed));
    for violation in outcome.violations.iter().take(5) {
        say(&format!(
            "  {} at {:.3} s: {}",
            violation.id,
            violation.at.as_secs_f64(),
            violation.what
        ));
    }
    let list = |kept: &[usize]| kept.iter().map(usize::to_string).collect::<Vec<_>>().join(",");
    let mut command = case.command();
    if keep != Keep::all(case) {
        command += &format!(" --faults={} --acts={}", list(&keep.faults), list(&keep.acts));
    }
    say(&format!("  {command}"));
}
