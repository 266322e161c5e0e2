//! Draws a life from a seed, and lives it.

use std::{
    ops::Range,
    panic::catch_unwind,
    sync::Mutex,
    thread,
    time::{Duration, Instant},
};

use vs_core::sync::lock;
use vs_tests::random::Rng;

use super::{
    acts::Act::{self, *},
    disasters::Disaster::{self, *},
    files::ClipKind,
    machines::Disks,
    owner::Owner,
};

const NEW_VIDEOS: [Act; 5] = [
    Upload(ClipKind::Plain),
    Upload(ClipKind::Plain),
    Upload(ClipKind::Hevc),
    Upload(ClipKind::Ac3),
    Record,
];
/// What is listed twice is drawn twice as often.
const OTHER_ACTS: [Act; 20] = [
    Duplicate,
    AddTrack,
    AddTrack,
    Cut,
    RemoveTrack,
    Reprocess,
    Edit,
    Trim,
    Share,
    Share,
    Comment,
    Watch,
    ChangeScheme,
    ChangeScheme,
    MoveToTier,
    Trash,
    TakeOutOfTrash,
    BackUp,
    Snapshot,
    ChangeDisks,
];
const DISASTERS: [Disaster; 9] = [
    LostMachines,
    FlippedBits,
    LostMetadata,
    Fire,
    LostSystemDisk,
    OldImage,
    DamagedFile,
    ReturningDisk,
    Fork,
];

#[derive(Clone, Copy, Debug)]
enum Step {
    Act(Act),
    Disaster(Disaster),
}

/// Each disaster comes after some ordinary days, in which a backup and a snapshot are made.
fn draw_steps(rng: &mut Rng, disasters: usize) -> Vec<Step> {
    let mut steps = Vec::new();
    for _ in 0..disasters {
        let mut acts = vec![BackUp, Snapshot];
        for _ in 0..4 {
            acts.insert(rng.index(acts.len() + 1), OTHER_ACTS[rng.index(OTHER_ACTS.len())]);
        }
        acts.insert(rng.index(acts.len()), NEW_VIDEOS[rng.index(NEW_VIDEOS.len())]);
        if steps.is_empty() {
            acts.insert(0, NEW_VIDEOS[rng.index(NEW_VIDEOS.len())]);
        }
        acts.insert(acts.len() / 2, Keep);

        // Half of the time the backup is the newer of the two.
        let position = |wanted| acts.iter().position(|act| *act == wanted).expect("it is there");
        let (backup, snapshot) = (position(BackUp), position(Snapshot));
        if rng.below(2) == 0 {
            acts.swap(backup, snapshot);
        }

        steps.extend(acts.into_iter().map(Step::Act));
        steps.push(Step::Disaster(DISASTERS[rng.index(DISASTERS.len())]));
    }
    steps
}

fn live(seed: u64, disasters: usize) {
    // Neighbouring seeds would begin with nearly the same numbers.
    let mut rng = Rng::seeded(seed.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let machines = match seed % 4 {
        0 | 2 => 1,
        1 => 2,
        _ => 5,
    };
    let count = [1, 2, 3, 4][usize::from((seed / 4).to_le_bytes()[0] % 4)];
    let disks = Disks { count, is_mirrored: count > 1 && !seed.is_multiple_of(3) };
    let has_cold_videos = rng.below(2) == 0;
    let steps = draw_steps(&mut rng, disasters);
    eprintln!("seed {seed}: {machines} machines, {disks:?}, {steps:?}");

    let mut owner = Owner::new(rng, machines, disks);
    if has_cold_videos {
        owner.command("settings set policy.min_age 0s");
    }
    take_steps(&mut owner, seed, steps);
}

fn take_steps(owner: &mut Owner, seed: u64, steps: Vec<Step>) {
    for step in steps {
        owner.step += 1;
        eprintln!("seed {seed}, step {}: {step:?}", owner.step);
        match step {
            Step::Act(act) => {
                owner.act(act);
                owner.await_moves();
                owner.check_videos();
            }
            Step::Disaster(disaster) => {
                owner.suffer(disaster);
                owner.check_videos();
                owner.check_survival();
            }
        }
    }
    owner.check_extraction();
}

/// In this life, one machine loses its metadata while the backup is newer than the snapshot. That
/// leaves two machines, and the one that votes then gets an old image.
#[test]
fn a_short_life_loses_nothing() {
    let seed = 20;
    let acts =
        [Upload(ClipKind::Plain), Snapshot, AddTrack, Keep, Share, Upload(ClipKind::Plain), BackUp];
    let mut steps = Vec::from(acts.map(Step::Act));
    steps.extend([LostMetadata, OldImage].map(Step::Disaster));
    take_steps(&mut Owner::new(Rng::seeded(seed), 1, Disks::ONE), seed, steps);
}

/// In this life, the disks of a mirror come and go.
#[test]
fn a_life_with_two_histories_loses_nothing() {
    let seed = 4;
    let mut steps = Vec::from([Upload(ClipKind::Plain), BackUp].map(Step::Act));
    steps.extend([ReturningDisk, Fork].map(Step::Disaster));
    let disks = Disks { count: 2, is_mirrored: true };
    take_steps(&mut Owner::new(Rng::seeded(seed), 1, disks), seed, steps);
}

/// In this life, the system disk dies after other disks have come and gone.
#[test]
fn a_life_with_changing_disks_loses_nothing() {
    let seed = 2;
    let mut steps = Vec::from([Upload(ClipKind::Plain), Keep, BackUp, ChangeDisks].map(Step::Act));
    steps.push(Step::Disaster(LostSystemDisk));
    take_steps(&mut Owner::new(Rng::seeded(seed), 1, Disks::ONE), seed, steps);
}

/// `VS_LIFE_SEEDS=7..8` chooses the seeds, and `VS_LIFE_MINUTES` ends the run earlier.
#[test]
#[ignore = "takes half an hour; run by `make long`"]
fn many_lives_lose_nothing() {
    let variable = |name| std::env::var(name).ok();
    let seeds = Mutex::new(variable("VS_LIFE_SEEDS").map_or(0..50, |text| parse_range(&text)));
    let minutes =
        variable("VS_LIFE_MINUTES").map(|text| text.parse::<f64>().expect("it is a number"));
    let deadline = minutes.map(|minutes| Instant::now() + Duration::from_secs_f64(minutes * 60.0));

    let next_seed = || {
        let has_time = deadline.is_none_or(|at| Instant::now() < at);
        if has_time { lock(&seeds).next() } else { None }
    };
    let failed_seeds = || {
        Vec::from_iter(
            std::iter::from_fn(next_seed).filter(|seed| catch_unwind(|| live(*seed, 2)).is_err()),
        )
    };

    // A life waits for much of its time, so each core has one of its own.
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let failed: Vec<_> = thread::scope(|scope| {
        let threads: Vec<_> = (0..cores).map(|_| scope.spawn(failed_seeds)).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("panics are caught")).collect()
    });

    let again: Vec<_> =
        failed.iter().map(|seed| format!("VS_LIFE_SEEDS={seed}..{}", seed + 1)).collect();
    assert!(again.is_empty(), "run again: {}", again.join(", "));
}

fn parse_range(text: &str) -> Range<u64> {
    let (first, end) = text.split_once("..").expect("seeds are written like 0..50");
    first.parse().expect("it is a number")..end.parse().expect("it is a number")
}
