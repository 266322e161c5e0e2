//! The simulator's tests. They are part of the library, so that the runner compiles the simulator
//! once.

use std::{collections::BTreeSet, sync::Mutex, time::Duration};

#[cfg(feature = "mutants")]
use vs_core::mutant::Mutant;
#[cfg(feature = "mutants")]
use vsd_core_state::meta::table::SettingName;

#[cfg(feature = "mutants")]
use crate::case::{Fault, Trigger};
use crate::{
    case::{Act, Case, Shape},
    media_file::MediaFile,
    run::{each, run},
    trace::Tracing,
};

/// As in the program: a simulated cluster makes many small allocations.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Seeds in every test run, beside those that are known to catch a bug.
const FIRST_SEEDS: u64 = 32;
/// Seeds in `make long`.
#[cfg(feature = "mutants")]
const SEEDS: u64 = 200;
/// Seeds that found bugs: an endless loop in the player, and failed deletes that took effect after
/// a repair of the disk.
const FOUND: [u64; 3] = [407, 14_134, 18_120];
/// Seeds whose trace is compared between two runs.
const GATE: u64 = 10;

/// The simulator is deterministic: two runs of one seed give identical traces.
#[test]
fn the_same_seed_gives_the_same_trace() {
    for seed in 0..GATE {
        let trace = || run(Case::new(seed), Tracing::Kept).trace;
        let first = trace();
        let again = trace();
        let differs = first.iter().zip(&again).position(|(a, b)| a != b);
        if let Some(at) = differs {
            panic!("seed {seed} differs in line {at}:\n{}\n{}", first[at], again[at]);
        }
        assert_eq!(first.len(), again.len(), "seed {seed}");
        assert!(first.len() > 100, "the trace of seed {seed} is too short");
    }
}

/// Parts of the copied track are committed when copying turns out to be impossible.
#[test]
fn upload_falls_back_when_copying_fails_midway() {
    let seed = 3;
    let file = (1..)
        .find(|file| MediaFile::new(seed, *file).ends_inside())
        .expect("some seed has such a video");
    let shape = Shape { machines: 3, ..Case::new(seed).shape };
    let acts = vec![(Duration::from_secs(1), Act::Upload { file, node: 0, redundancy: 3 })];
    let outcome = run(Case { seed, shape, faults: Vec::new(), acts, mutant: None }, Tracing::Kept);
    assert_eq!((outcome.violations, outcome.counts.uploads_promised), (Vec::new(), 1));
    assert!(outcome.trace.iter().any(|line| line.contains("Fallback")), "it was copied");
}

#[test]
fn takes_of_a_stream_are_recorded() {
    let shape = Shape { machines: 3, ..Case::new(0).shape };
    let acts = vec![(Duration::from_secs(1), Act::Stream { takes: 5 })];
    let outcome =
        run(Case { seed: 0, shape, faults: Vec::new(), acts, mutant: None }, Tracing::Off);

    assert_eq!(outcome.violations, []);
    assert!(outcome.counts.takes_recorded > 0);
}

#[test]
fn nothing_that_was_promised_is_broken() {
    let failed = Mutex::new(Vec::new());
    let look = |seed| {
        let case = Case::new(seed);
        let command = case.command();
        if let Some(first) = run(case, Tracing::Off).violations.first() {
            let line = format!("{command}: {} {}", first.id, first.what);
            failed.lock().expect("no panic before").push(line);
        }
        true
    };
    each(0..FIRST_SEEDS, 2, look);

    let catching: BTreeSet<_> = table_of_mutants().lines().filter_map(seed_of_row).collect();
    for seed in catching.range(FIRST_SEEDS..).copied().chain(FOUND) {
        look(seed);
    }
    let failed = failed.into_inner().expect("no panic");
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

/// The seed that the table names is tried first, which saves all those before it. A change of the
/// cores can outdate it, and the test is then slower until the table is renewed.
#[cfg(feature = "mutants")]
#[test]
fn every_common_mutant_is_caught() {
    use crate::{args::mutants, run::caught_by};

    let table = table_of_mutants();
    let mut missed = Vec::new();

    for mutant in mutants("common").expect("this build has mutants") {
        let row = table.lines().find(|line| line.starts_with(&format!("| `{mutant:?}` |")));
        let known = row.and_then(seed_of_row).filter(|seed| *seed < SEEDS);
        if known.is_some_and(|seed| caught_by(mutant, seed..seed + 1, 1).is_some()) {
            continue;
        }
        match caught_by(mutant, 0..SEEDS, 1) {
            Some((seeds, id)) => eprintln!("renew the table: {mutant:?}: {id} after {seeds} seeds"),
            None => missed.push(mutant),
        }
    }
    assert!(missed.is_empty(), "{missed:?} are not caught within {SEEDS} seeds");
}

/// Returns a case in which replicas are dropped and written again while slow compactions run, and
/// whose nodes restart after each round.
#[cfg(feature = "mutants")]
fn rewrites_during_compaction(seed: u64) -> Case {
    const VIDEOS: u64 = 4;
    const ROUND_S: u64 = 200;
    let at = Duration::from_secs;

    let mut acts = Vec::new();
    let mut faults = Vec::new();
    for file in 0..VIDEOS {
        acts.push((at(1), Act::Upload { file, node: 0, redundancy: 3 }));
    }
    for video in 0..VIDEOS {
        let start = 30 + video * ROUND_S;
        acts.push((at(start), Act::SetRedundancy { video, redundancy: 1 }));
        acts.push((at(start + 60), Act::Upload { file: VIDEOS + video, node: 0, redundancy: 3 }));
        acts.extend((0..3).map(|node| (at(start + 80), Act::Compact { node })));
        acts.push((at(start + 81), Act::SetRedundancy { video, redundancy: 3 }));
        for node in 0..3 {
            let fault = Fault::Crash { node, down: at(1) };
            faults.push(Trigger { at: at(start + 170 + node * 10), on: None, fault });
        }
    }

    let shape = Shape {
        machines: 3,
        drives: 1,
        is_mirrored: false,
        disk_bytes: 64 << 20,
        superblock_bytes: 96 << 10,
        compact_bytes_per_s: 1 << 10,
        settings: vec![(SettingName::DropDelay, 1_000)],
        length: at(30 + VIDEOS * ROUND_S),
        ..Case::new(seed).shape
    };
    Case { seed, shape, faults, acts, mutant: None }
}

/// This bug shows only if a chunk is written again between the plan of a compaction and the move of
/// its tombstone, and the node then restarts. Hardly any drawn case has that.
#[cfg(feature = "mutants")]
#[test]
fn a_resequenced_tombstone_is_caught() {
    assert_caught(Mutant::TombstoneResequenced, "DSK-1", rewrites_during_compaction);
}

/// Returns a case in which a lone node purges one video after the other, and loses power in between.
#[cfg(feature = "mutants")]
fn purges_on_a_lone_node(seed: u64) -> Case {
    const VIDEOS: u64 = 6;
    const ROUND_S: u64 = 30;
    let at = Duration::from_secs;

    let mut acts = Vec::new();
    let mut faults = Vec::new();
    for file in 0..VIDEOS {
        acts.push((at(1), Act::Upload { file, node: 0, redundancy: 1 }));
    }
    for video in 0..VIDEOS {
        let start = (video + 1) * ROUND_S;
        acts.push((at(start), Act::Purge { video }));
        let fault = Fault::PowerCut { node: 0, down: at(1) };
        faults.push(Trigger { at: at(start + 20), on: None, fault });
    }

    let shape = Shape {
        machines: 1,
        disk_bytes: 64 << 20,
        settings: vec![(SettingName::DropDelay, 1_000)],
        length: at((VIDEOS + 1) * ROUND_S),
        ..Case::new(seed).shape
    };
    Case { seed, shape, faults, acts, mutant: None }
}

#[cfg(feature = "mutants")]
#[test]
fn a_delete_ahead_of_the_journal_is_caught() {
    assert_caught(Mutant::DeletedBeforeJournal, "JRN-2", purges_on_a_lone_node);
}

/// Checks that some case violates the invariant with the bug, and none without it.
#[cfg(feature = "mutants")]
fn assert_caught(mutant: Mutant, invariant: &str, case_of: fn(u64) -> Case) {
    let catching = (0..FIRST_SEEDS).map(case_of).find(|case| {
        let violations =
            run(Case { mutant: Some(mutant), ..case.clone() }, Tracing::Off).violations;
        violations.iter().any(|violation| violation.id == invariant)
    });

    let case = catching.expect("some seed catches it");
    eprintln!("seed {} catches it", case.seed);
    assert_eq!(run(case, Tracing::Off).violations, []);
}

fn table_of_mutants() -> String {
    let readme = std::fs::read_to_string("../mutants/README.md").expect("it is copied");
    readme.split_once("| injected bug |").expect("it has the table").1.to_owned()
}

/// The last column of a mutant's row counts the seeds from 0 to the one that catches it.
fn seed_of_row(row: &str) -> Option<u64> {
    let seeds: u64 = row.rsplit('|').nth(1)?.trim().parse().ok()?;
    seeds.checked_sub(1)
}

/// With `--nocapture` it prints how many cases each bug takes.
#[cfg(feature = "mutants")]
#[test]
fn the_model_finds_every_mutant_of_the_engine() {
    use vs_core::mutant::inject;
    use vsd_core_engine::testing::{mirror, model};

    /// Cases within which each bug must be found.
    const CASES_MAX: u64 = 2_000;

    let mut missed = Vec::new();
    for &mutant in Mutant::IN_ENGINE {
        inject(Some(mutant));
        let failure_of = |seed| match mutant {
            Mutant::MirrorAckedEarly | Mutant::MirrorOnOneDisk | Mutant::MoveNotVerified => {
                mirror::run(seed).err()
            }
            _ => model::run(seed, false).err().map(|failure| failure.why),
        };
        let found = (0..CASES_MAX).find_map(|seed| Some((seed + 1, failure_of(seed)?)));
        inject(None);

        match found {
            Some((cases, why)) => eprintln!("{cases:>5}  {mutant:?}: {why}"),
            None => missed.push(mutant),
        }
    }
    assert!(missed.is_empty(), "not found within {CASES_MAX} cases: {missed:?}");
}
