use super::{Bug, INJECTED};
use crate::testing::model;

/// Cases within which each bug must be found.
const CASES_MAX: u64 = 2_000;
const ALL: &[Bug] = &[
    Bug::AckBeforeSync,
    Bug::PublishBeforeSync,
    Bug::DuplicateBeforeSync,
    Bug::FsyncRetried,
    Bug::CreationNotSynced,
    Bug::RemovalNotSynced,
    Bug::PunchBeforeSync,
    Bug::TombstoneDropped,
    Bug::TombstoneResequenced,
    Bug::ChunkResequenced,
    Bug::OldRemovedBeforeSync,
    Bug::OutdatedMoved,
    Bug::LiveNotCounted,
    Bug::FooterWithoutCrc,
    Bug::ScanStopsAtBad,
    Bug::OlderCopyWins,
    Bug::TailWrittenOver,
    Bug::TailNotSynced,
    Bug::SuspectForgotten,
    Bug::ReadWithoutCrc,
    Bug::ReserveIgnored,
];

/// The number of the first case that finds the bug, from 1, and the failure.
fn first_failure(bug: Bug) -> Option<(u64, String)> {
    INJECTED.set(Some(bug));
    let found =
        (0..CASES_MAX).find_map(|seed| Some((seed + 1, model::run(seed, false).err()?.why)));
    INJECTED.set(None);
    found
}

/// With `--nocapture` it prints how many cases each bug takes.
#[test]
fn model_finds_every_injected_bug() {
    let mut missed = Vec::new();
    for &bug in ALL {
        match first_failure(bug) {
            Some((cases, why)) => eprintln!("{cases:>5}  {:<22} {why}", format!("{bug:?}")),
            None => missed.push(bug),
        }
    }
    assert!(missed.is_empty(), "not found within {CASES_MAX} cases: {missed:?}");
}
