//! Generates a case from a seed. Each seed has its own mix of faults, and its own size of cluster
//! and disks (swarm testing), because a mix of everything hides some bugs.

use std::time::Duration;

use vsd_core_state::meta::table::SettingName;

use crate::{
    case::{Act, Case, Fault, MOMENTS, Shape, Trigger},
    net::NetConditions,
    random::Stream,
};

/// The most machines at the start, and at any time.
pub(crate) const MACHINES_MAX: usize = 12;
/// Of so many seeds, one has each of the following kinds.
const SPECIAL_EVERY: u64 = 16;
/// The seeds with this remainder test a mirror.
const MIRRORED_SEED: u64 = 13;
/// The seeds with this remainder have [small disks](crate::crowded).
const CROWDED_SEED: u64 = 11;
const KIB: u64 = 1 << 10;
const MIB: u64 = 1 << 20;
const COMPACT_BYTES_PER_S: &[u64] = &[KIB, 4 * KIB, 32 * KIB];

/// The kind of a case. In the usual one anything may happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CaseKind {
    Usual,
    /// Clients play videos while nodes go down and come back.
    Playback,
    /// Like [`Self::Playback`], with one long network partition.
    Parted,
    /// Replicas are damaged silently, then nodes are removed until there are fewer nodes than
    /// replicas.
    Shrinking,
}

/// How many cases in a thousand have each of the other kinds.
const CASE_KINDS: &[(CaseKind, u64)] =
    &[(CaseKind::Playback, 50), (CaseKind::Parted, 30), (CaseKind::Shrinking, 40)];

impl CaseKind {
    fn drawn(rng: &mut Stream) -> Self {
        let mut drawn = rng.between(0, 999);
        for (kind, permille) in CASE_KINDS {
            if drawn < *permille {
                return *kind;
            }
            drawn -= permille;
        }
        Self::Usual
    }
}

impl Case {
    #[must_use]
    pub fn new(seed: u64) -> Self {
        match seed % SPECIAL_EVERY {
            MIRRORED_SEED => return Self::mirrored(seed),
            CROWDED_SEED => return Self::crowded(seed),
            _ => {}
        }

        let mut shape = Shape::drawn(&mut Stream::of(seed, "shape"));
        let mut fault_rng = Stream::of(seed, "faults");
        let mut action_rng = Stream::of(seed, "acts");
        let kind = CaseKind::drawn(&mut Stream::of(seed, "genre"));
        if kind != CaseKind::Usual {
            shape.net_conditions =
                NetConditions { lost_permille: 0, late_permille: 0, ..shape.net_conditions };
            shape.machines = match kind {
                CaseKind::Shrinking => 2 + shape.machines % 2,
                _ => shape.machines.max(3),
            };
        }

        let (faults, mut acts) = match kind {
            CaseKind::Usual => (faults(&mut fault_rng, &shape), acts(&mut action_rng, &shape)),
            CaseKind::Playback => {
                let count = fault_rng.between(1, 3);
                (
                    timed_faults(&mut fault_rng, AWAY, count, &shape),
                    playback(&mut action_rng, &shape),
                )
            }
            CaseKind::Parted => {
                (timed_faults(&mut fault_rng, PARTED, 1, &shape), playback(&mut action_rng, &shape))
            }
            CaseKind::Shrinking => {
                let count = fault_rng.between(5, 15);
                (
                    timed_faults(&mut fault_rng, ROT, count, &shape),
                    shrinking(&mut action_rng, &shape),
                )
            }
        };

        if kind == CaseKind::Usual {
            add_deriving(&mut Stream::of(seed, "deriving"), &mut shape, &mut acts);
            add_tier(&mut Stream::of(seed, "tier"), &shape, &mut acts);
            add_streams(&mut Stream::of(seed, "streams"), &shape, &mut acts);
        }
        Self { seed, shape, faults, acts, mutant: None }
    }

    /// Returns a case of one machine whose mirror has two to six disks.
    fn mirrored(seed: u64) -> Self {
        let mut rng = Stream::of(seed, "mirror");
        let shape = Shape {
            machines: 1,
            drives: 2 + rng.below(5),
            is_mirrored: true,
            ..Shape::drawn(&mut rng)
        };
        let count = rng.between(6, 20);
        let faults = timed_faults(&mut rng, DISK_FAULTS, count, &shape);

        let mut acts = playback(&mut rng, &shape);
        acts.extend(drawn(&mut rng, &[UPLOAD, UPLOAD, PURGE, COMPACT], count, &shape));
        acts.sort_by_key(|(at, _)| *at);
        Self { seed, shape, faults, acts, mutant: None }
    }
}

impl Shape {
    pub(crate) fn drawn(rng: &mut Stream) -> Self {
        let few = rng.permille(750);
        let machines = rng.between(1, if few { 6 } else { MACHINES_MAX as u64 });
        let small_disks = rng.permille(150);
        let length = rng.duration(Duration::from_secs(30), Duration::from_secs(180));

        let seconds = |rng: &mut Stream, min: u64, max: u64| rng.between(min, max) * 1_000;
        let settings = vec![
            (SettingName::RepairGrace, seconds(rng, 5, 60)),
            (
                SettingName::DropDelay,
                if rng.permille(500) { seconds(rng, 1, 3) } else { seconds(rng, 4, 30) },
            ),
            (SettingName::UploadLease, seconds(rng, 2, 10)),
            // longer than any message delay
            (SettingName::ClientExpiry, seconds(rng, 95, 200)),
            (SettingName::UploadExpiry, 300_000),
            (SettingName::TrashKeep, seconds(rng, 20, 300)),
            (SettingName::PolicyMinAge, seconds(rng, 0, 120)),
            (SettingName::PolicyHotViews, rng.between(10, 1_000)),
            (SettingName::PolicyColdViews, rng.between(0, 10)),
            (SettingName::RepairConcurrency, rng.between(1, 6)),
            (SettingName::RepairRate, if rng.permille(300) { 64 * KIB } else { 64 * MIB }),
            // The length is random, and a further draw would change the case of every seed.
            (SettingName::RedundancyCold, u64::from(length.subsec_millis()) % 4),
        ];

        let is_lossy = rng.permille(400);
        let net_conditions = NetConditions {
            delay_min: Duration::from_micros(rng.between(100, 1_000)),
            delay_max: Duration::from_millis(rng.between(1, if is_lossy { 200 } else { 20 })),
            lost_permille: if is_lossy { rng.between(0, 30) } else { 0 },
            doubled_permille: if is_lossy { rng.between(0, 50) } else { 0 },
            late_permille: if is_lossy { rng.between(0, 10) } else { 0 },
            late_max: Duration::from_secs(rng.between(1, 90)),
        };

        let is_lagging = rng.permille(200);
        Self {
            machines: usize::try_from(machines).unwrap_or(1),
            zones: usize::try_from(rng.between(1, 3)).unwrap_or(1),
            drives: if rng.permille(250) { 2 } else { 1 },
            is_mirrored: false,
            is_crowded: false,
            disk_bytes: if small_disks { rng.between(MIB, 4 * MIB) } else { 64 * MIB },
            superblock_bytes: if rng.permille(500) {
                96 * KIB
            } else {
                rng.between(2, 16) * 64 * KIB
            },
            reserve_bytes: 64 * KIB,
            compact_bytes_per_s: rng.pick(COMPACT_BYTES_PER_S).copied().unwrap_or(KIB),
            net_conditions,
            apply_pace: Duration::from_millis(rng.between(1, if is_lagging { 1_500 } else { 50 })),
            step_records: if rng.permille(500) {
                200
            } else {
                u32::try_from(rng.between(1, 20)).unwrap_or(1)
            },
            settings,
            length,
        }
    }
}

/// How often a case has a theme, and how many events count as many.
const THEME_PERMILLE: u64 = 300;
const MANY_EVENTS: u64 = 40;
/// How often a library begins with stored originals, and how often a track is removed.
const SHRINKS_PERMILLE: u64 = 400;
const REMOVAL_PERMILLE: u64 = 500;
const TIER_PERMILLE: u64 = 200;
const STREAMS_PERMILLE: u64 = 150;

/// Generates an event of one kind.
type Draw<T> = fn(&mut Stream) -> T;

fn lasting(rng: &mut Stream) -> Duration {
    let long = rng.permille(300);
    rng.duration(Duration::from_millis(200), Duration::from_secs(if long { 90 } else { 12 }))
}

/// Only nodes that are down for longer than players buffer.
const AWAY: &[Draw<Fault>] = &[
    |d| Fault::Crash { node: d.roll(), down: away(d) },
    |d| Fault::PowerCut { node: d.roll(), down: away(d) },
    |d| Fault::Freeze { node: d.roll(), frozen: away(d) },
];

fn away(rng: &mut Stream) -> Duration {
    rng.duration(Duration::from_secs(5), Duration::from_secs(60))
}

/// Only partitions that last long enough for every node to notice.
const PARTED: &[Draw<Fault>] = &[|d| {
    let lasts = d.duration(Duration::from_secs(30), Duration::from_secs(90));
    Fault::Partition { sides: d.roll(), lasts }
}];

const BIT_ROT: Draw<Fault> = |d| Fault::BitRot { node: d.roll(), copy: d.roll() };
const ROT: &[Draw<Fault>] = &[BIT_ROT];

const DISK_FAULTS: &[Draw<Fault>] = &[
    |d| Fault::PowerCut { node: 0, down: lasting(d) },
    |d| Fault::ReadFails { node: 0, lasts: lasting(d) },
    |d| Fault::SyncFails { node: 0, after: d.between(0, 10) },
    |d| Fault::DiskFull { node: 0, lasts: lasting(d) },
    |d| Fault::DiskAway { node: 0, lasts: lasting(d) },
    |_| Fault::DrainDisk { node: 0 },
    |_| Fault::LoseDisk { node: 0 },
    BIT_ROT,
    BIT_ROT,
];

const FAULTS: &[Draw<Fault>] = &[
    |d| Fault::Crash { node: d.roll(), down: lasting(d) },
    |d| Fault::PowerCut { node: d.roll(), down: lasting(d) },
    |d| Fault::Freeze { node: d.roll(), frozen: lasting(d) },
    |d| Fault::Partition { sides: d.roll(), lasts: lasting(d) },
    |d| Fault::Deaf { from: d.roll(), to: d.roll(), lasts: lasting(d) },
    |d| Fault::SlowNode { node: d.roll(), by_ms: d.between(10, 3_000), lasts: lasting(d) },
    |d| Fault::SlowDisk { node: d.roll(), by_ms: d.between(10, 8_000), lasts: lasting(d) },
    |d| Fault::NetConditions {
        lost_permille: d.between(0, 200),
        doubled_permille: d.between(0, 200),
        late_permille: d.between(0, 100),
        lasts: lasting(d),
    },
    |d| Fault::LogStall { lasts: lasting(d) },
    |d| Fault::ApplyStall { node: d.roll(), by_ms: d.between(100, 20_000), lasts: lasting(d) },
    |_| Fault::LeaderFalls,
    |d| Fault::SyncFails { node: d.roll(), after: d.between(0, 10) },
    |d| Fault::WriteFails { node: d.roll(), after: d.between(0, 10) },
    |d| Fault::ReadFails { node: d.roll(), lasts: lasting(d) },
    |d| Fault::DiskFull { node: d.roll(), lasts: lasting(d) },
    |d| Fault::ReadOnly { node: d.roll(), lasts: lasting(d) },
    BIT_ROT,
    |d| Fault::LoseDisk { node: d.roll() },
    |d| Fault::LoseMachine { node: d.roll() },
    |d| {
        let days = i64::try_from(d.between(1, 30)).unwrap_or(8);
        Fault::ClockJump { node: d.roll(), days: if d.permille(300) { -days } else { days } }
    },
];

const UPLOAD: Draw<Act> = |d| Act::Upload { file: d.between(1, 8), node: 0, redundancy: 1 };
const SET_REDUNDANCY: Draw<Act> = |d| Act::SetRedundancy { video: d.roll(), redundancy: d.roll() };
const PLAY: Draw<Act> = |d| Act::Play { video: d.roll(), node: d.roll() };
const PURGE: Draw<Act> = |d| Act::Purge { video: d.roll() };
const ADD_MACHINE: Draw<Act> = |d| Act::AddMachine { zone: d.roll() };
const DRAIN: Draw<Act> = |d| Act::Drain { node: d.roll() };
const UNDRAIN: Draw<Act> = |d| Act::Undrain { node: d.roll() };
const REMOVE: Draw<Act> = |d| Act::Remove { node: d.roll() };
const SET_WEIGHT: Draw<Act> = |d| Act::SetWeight { node: d.roll(), milli: d.between(100, 3_000) };
const SET: Draw<Act> = |d| Act::Set { setting: d.roll(), value: d.roll() };
const JOB: Draw<Act> = |d| Act::Job { job: d.roll(), action: d.roll() };
const COMPACT: Draw<Act> = |d| Act::Compact { node: d.roll() };

const ACTS: &[Draw<Act>] = &[
    |d| Act::Read { video: d.roll(), node: d.roll() },
    PLAY,
    |d| Act::Trash { video: d.roll() },
    |d| Act::Restore { video: d.roll() },
    PURGE,
    SET_REDUNDANCY,
    |d| Act::Views { video: d.roll(), count: d.between(1, 2_000) },
    ADD_MACHINE,
    DRAIN,
    UNDRAIN,
    REMOVE,
    SET_WEIGHT,
    SET,
    JOB,
    |_| Act::StopMoves,
    |_| Act::StartMoves,
    |d| Act::Scrub { node: d.roll() },
    COMPACT,
];

/// Actions that together cause rare situations: replicas that are needed, unneeded and needed again
/// while a node lags behind.
const THEMES: &[&[Draw<Act>]] = &[
    &[SET_REDUNDANCY],
    &[SET_REDUNDANCY, COMPACT],
    &[DRAIN, UNDRAIN],
    &[SET_WEIGHT, COMPACT],
    &[REMOVE, ADD_MACHINE],
    &[PURGE, COMPACT, SET_REDUNDANCY],
    &[JOB, SET_REDUNDANCY, DRAIN, SET],
];

/// Some of the kinds, with as many events as the case has, in order of time.
fn mixed<T: Copy>(
    rng: &mut Stream,
    kinds: &[Draw<T>],
    count: u64,
    shape: &Shape,
) -> Vec<(Duration, T)> {
    let share = rng.between(100, 900);
    let mut chosen = Vec::new();
    for &kind in kinds.iter() {
        if rng.permille(share) {
            chosen.push(kind);
        }
    }
    chosen.extend(kinds.get(rng.below(kinds.len())));
    drawn(rng, &chosen, count, shape)
}

fn drawn<T: Copy>(
    rng: &mut Stream,
    kinds: &[Draw<T>],
    count: u64,
    shape: &Shape,
) -> Vec<(Duration, T)> {
    let mut drawn: Vec<_> = (0..count)
        .map(|_| {
            let kind = kinds[rng.below(kinds.len())];
            (rng.duration(Duration::from_secs(2), shape.length), kind(rng))
        })
        .collect();
    drawn.sort_by_key(|(at, _)| *at);
    drawn
}

fn faults(rng: &mut Stream, shape: &Shape) -> Vec<Trigger> {
    let count = match rng.between(0, 9) {
        0 => 0,
        1 => rng.between(MANY_EVENTS / 2, MANY_EVENTS),
        _ => rng.between(1, 14),
    };
    let drawn = mixed(rng, FAULTS, count, shape).into_iter();
    let inject_fault = |(at, fault)| {
        let on = if rng.permille(500) { rng.pick(MOMENTS).copied() } else { None };
        Trigger { at, on, fault }
    };
    drawn.map(inject_fault).collect()
}

/// Faults at fixed times.
fn timed_faults(
    rng: &mut Stream,
    kinds: &[Draw<Fault>],
    count: u64,
    shape: &Shape,
) -> Vec<Trigger> {
    let timed = drawn(rng, kinds, count, shape).into_iter();
    timed.map(|(at, fault)| Trigger { at, on: None, fault }).collect()
}

/// Some libraries begin without deriving and shrink later, and from some a track is removed.
fn add_deriving(rng: &mut Stream, shape: &mut Shape, acts: &mut Vec<(Duration, Act)>) {
    let length = shape.length;
    let some_time = |rng: &mut Stream| rng.duration(Duration::from_secs(5), length);

    if rng.permille(SHRINKS_PERMILLE) {
        shape.settings.push((SettingName::OriginalsDerive, 0));
        acts.push((some_time(rng), Act::SetDeriving { is_on: true }));
        if rng.permille(200) {
            acts.push((some_time(rng), Act::SetDeriving { is_on: false }));
        }
    }
    if rng.permille(REMOVAL_PERMILLE) {
        acts.push((some_time(rng), Act::RemoveAudio { video: rng.roll() }));
    }
    acts.sort_by_key(|(at, _)| *at);
}

/// Videos go to a tier, and some come back.
fn add_tier(rng: &mut Stream, shape: &Shape, acts: &mut Vec<(Duration, Act)>) {
    const ACTS: &[Draw<Act>] = &[
        |d| Act::MoveToTier { video: d.roll() },
        |d| Act::MoveToTier { video: d.roll() },
        |d| Act::SetRedundancy { video: d.roll(), redundancy: d.roll() },
        |_| Act::ScrubTier,
    ];
    if !rng.permille(TIER_PERMILLE) {
        return;
    }

    for draw in ACTS.iter().cycle().take(4 + rng.below(16)) {
        acts.push((rng.duration(Duration::from_secs(3), shape.length), draw(rng)));
    }
    acts.sort_by_key(|(at, _)| *at);
}

fn add_streams(rng: &mut Stream, shape: &Shape, acts: &mut Vec<(Duration, Act)>) {
    if !rng.permille(STREAMS_PERMILLE) {
        return;
    }

    for _ in 0..rng.between(1, 3) {
        let at = rng.duration(Duration::from_secs(1), shape.length / 2);
        acts.push((at, Act::Stream { takes: rng.between(0, 5) }));
    }
    acts.sort_by_key(|(at, _)| *at);
}

/// Early uploads, and many clients that play them.
fn playback(rng: &mut Stream, shape: &Shape) -> Vec<(Duration, Act)> {
    let mut acts: Vec<_> = (1..=rng.between(1, 4))
        .map(|file| {
            let at = rng.duration(Duration::from_secs(1), Duration::from_secs(3));
            (at, Act::Upload { file, node: rng.roll(), redundancy: rng.roll() })
        })
        .collect();
    let count = rng.between(8, 24);
    acts.extend(drawn(rng, &[PLAY], count, shape));
    acts.sort_by_key(|(at, _)| *at);
    acts
}

/// Videos on every node, and nodes that are removed.
fn shrinking(rng: &mut Stream, shape: &Shape) -> Vec<(Duration, Act)> {
    let redundancy = shape.machines as u64;
    let uploads = (1..=rng.between(1, 3)).map(|file| {
        let at = rng.duration(Duration::from_secs(1), Duration::from_secs(3));
        (at, Act::Upload { file, node: rng.roll(), redundancy })
    });
    let mut acts: Vec<_> = uploads.collect();
    acts.push((shape.length.mul_f64(0.8), REMOVE(rng)));
    acts
}

fn acts(rng: &mut Stream, shape: &Shape) -> Vec<(Duration, Act)> {
    let theme = if rng.permille(THEME_PERMILLE) { rng.pick(THEMES).copied() } else { None };
    let files = rng.between(1, if theme.is_some() { 2 } else { 6 });
    let uploads = (0..rng.between(1, 8)).map(|_| {
        let file = rng.between(1, files);
        let early = rng.permille(500);
        let latest = if early { Duration::from_secs(10) } else { shape.length };
        let at = rng.duration(Duration::from_secs(1), latest);
        (at, Act::Upload { file, node: rng.roll(), redundancy: rng.roll() })
    });
    let mut acts: Vec<_> = uploads.collect();
    acts.extend(match theme {
        Some(theme) => {
            let count = rng.between(MANY_EVENTS / 2, MANY_EVENTS);
            drawn(rng, theme, count, shape)
        }
        None => {
            let count = rng.between(0, 12);
            mixed(rng, ACTS, count, shape)
        }
    });
    acts.sort_by_key(|(at, _)| *at);
    acts
}
