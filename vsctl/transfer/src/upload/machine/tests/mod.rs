//! Runs batches of transfers under seeded faults: refused calls, lost responses, a host that goes
//! down, sessions that expire, and a command that is killed.

mod cluster;
mod command;

use std::ops::Range;

use rand::{RngExt, SeedableRng, rngs::StdRng};

use cluster::Cluster;
use command::{Bug, Command, Violation};

const SEEDS: Range<u64> = 0..3_000;
const RUNS_WITH_FAULTS: usize = 4;

/// Runs a command several times under faults, and then once without. Returns whether that last run
/// has uploaded all files.
fn simulate(seed: u64, bug: Option<Bug>) -> Result<bool, Violation> {
    let mut cluster = Cluster::new(StdRng::seed_from_u64(seed));
    cluster.fault_rate = cluster.rng.random_range(0.01..0.2);

    let mut command = Command::new(cluster, bug);
    for _ in 0..RUNS_WITH_FAULTS {
        command.run()?;
    }

    command.cluster.heal();
    command.run()
}

fn first_violation(bug: Bug) -> Option<Violation> {
    SEEDS.into_iter().find_map(|seed| simulate(seed, Some(bug)).err())
}

#[test]
fn any_interrupted_batch_is_completed_without_breaking_an_invariant() {
    for seed in SEEDS {
        assert_eq!(simulate(seed, None), Ok(true), "seed {seed}");
    }
}

#[test]
fn a_record_that_is_saved_after_begin_is_caught() {
    assert_eq!(first_violation(Bug::RecordAfterBegin), Some(Violation::SessionWithoutRecord));
}

#[test]
fn a_record_that_is_deleted_after_a_failed_abort_is_caught() {
    assert_eq!(first_violation(Bug::IgnoresFailedAbort), Some(Violation::SessionWithoutRecord));
}
