//! Runs a case: the faults, their end, and the time limit for a full recovery.

use std::{
    any::Any,
    ops::Range,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed},
    },
    thread,
    time::Duration,
};

use vs_core::{
    id::{NodeId, VideoId},
    layout::DesiredState,
    limit::{PAGE_ITEMS_MAX, SLOT_NODES_MAX},
    mutant::{Mutant, inject},
    sync::lock,
};
use vsd_core_cluster::cluster::MetaState;
use vsd_core_state::meta::{
    Command,
    table::{IngestStatus, UploadPhase},
};

use crate::{
    case::Case,
    client::Client,
    invariant::{self, Violation, end, read1},
    kernel::WORLD,
    media_file::MediaFile,
    operator,
    oracle::Counts,
    promise::Level,
    trace::Tracing,
    watch::Watch,
    world::World,
};

/// The time limit for a full recovery.
const RECOVERY_MAX: Duration = Duration::from_secs(1_800);
/// How often recovery is checked.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// After this many checks the operator checks again whether there are enough nodes.
const MAKE_ROOM_EVERY: usize = 12;
/// Clients after the recovery are numbered from here.
pub(crate) const CHECKERS: usize = 1_000_000;
/// Time limit for reading and playing everything.
const CHECK_MAX: Duration = Duration::from_secs(3_600);

/// The result of a case.
#[derive(Clone, Debug)]
pub struct Outcome {
    pub seed: u64,
    pub violations: Vec<Violation>,
    pub counts: Counts,
    /// Simulated time, and events.
    pub took: Duration,
    pub steps: u64,
    pub trace: Vec<String>,
}

#[must_use]
pub fn run(case: Case, tracing: Tracing) -> Outcome {
    let seed = case.seed;
    let length = case.shape.length;
    inject(case.mutant);
    let _watch = Watch::begin(&case);
    let world = World::new(case, tracing);
    // a panic is reported with its seed
    if let Err(panic) = catch_unwind(AssertUnwindSafe(|| run_phases(&world, length))) {
        world
            .violated("PANIC", panic_message(&*panic).unwrap_or("something broke down").to_owned());
    }
    let outcome = Outcome {
        seed,
        violations: world.violations(),
        counts: world.oracle.counts(),
        took: world.kernel.now(),
        steps: world.kernel.steps(),
        trace: world.trace.take(),
    };
    world.dismantle();
    inject(None);
    outcome
}

/// The message of a panic.
fn panic_message(panic: &(dyn Any + Send)) -> Option<&str> {
    panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
}

/// The faults, their end, and the recovery.
fn run_phases(world: &Arc<World>, length: Duration) {
    world.log.expire_election_timeout();
    world.keep_electing();
    for machine in world.machines() {
        world.start_node(machine.at);
    }
    invariant::keep_checking(world);
    world.start_faults();
    world.start_clients();
    run_until(world, length);
    if world.violations().is_empty() {
        world.heal();
        recover(world);
    }
    if world.violations().is_empty() {
        world.power_cycle_all();
        recover(world);
    }
    if world.violations().is_empty() {
        check_promises(world);
    }
}

/// Calls `should_continue` for one seed after the other in this many threads, until it returns
/// false.
pub fn each(seeds: Range<u64>, jobs: usize, should_continue: impl Fn(u64) -> bool + Sync) {
    let next = AtomicU64::new(seeds.start);
    thread::scope(|scope| {
        for _ in 0..jobs {
            scope.spawn(|| {
                loop {
                    let seed = next.fetch_add(1, Relaxed);
                    if seed >= seeds.end || !should_continue(seed) {
                        return;
                    }
                }
            });
        }
    });
}

/// How many of these seeds it takes to catch a mutant, and what catches it.
#[must_use]
pub fn caught_by(mutant: Mutant, seeds: Range<u64>, jobs: usize) -> Option<(u64, &'static str)> {
    let from = seeds.start;
    let caught = Mutex::new(None::<(u64, &'static str)>);
    each(seeds, jobs, |seed| {
        // lower seeds run to their end, so the first one is the same with any number of threads
        if lock(&caught).is_some_and(|(first, _)| first < seed) {
            return false;
        }
        let violations =
            run(Case { mutant: Some(mutant), ..Case::new(seed) }, Tracing::Off).violations;
        if let Some(violation) = violations.first() {
            let mut caught = lock(&caught);
            *caught = caught.into_iter().chain([(seed, violation.id)]).min();
        }
        true
    });
    lock(&caught).map(|(seed, id)| (seed - from + 1, id))
}

fn run_until(world: &Arc<World>, until: Duration) {
    let of = Arc::clone(world);
    world.kernel.run(|| of.kernel.now() >= until || !of.violations().is_empty());
}

/// Waits for a full recovery. Being late is a violation.
fn recover(world: &Arc<World>) {
    let deadline = world.kernel.now() + RECOVERY_MAX;
    abandon(world);
    for look in 0_usize.. {
        // requests from the time without a leader may arrive late
        if look % MAKE_ROOM_EVERY == 0 && !world.shape().is_crowded {
            make_room(world);
            operator::resume(world);
        }
        run_until(world, world.kernel.now() + POLL_INTERVAL);
        if !world.violations().is_empty() {
            return;
        }

        read1::look(world, look);
        // hardware damaged it before the end of the faults, and it is found only now
        world.repair_late();

        let left = end::unfinished(world, &world.log.truth());
        if left.is_empty() {
            return world.trace.say(|| "the cluster has recovered".to_owned());
        }
        if world.kernel.now() >= deadline {
            let count = left.len();
            let some: Vec<_> = left.into_iter().take(5).collect();
            return world.violated("END", format!("{count} problems remain: {}", some.join("; ")));
        }
    }
}

/// Clients abort uploads that they never sent.
fn abandon(world: &Arc<World>) {
    let world = Arc::clone(world);
    let kernel = world.kernel.clone();
    kernel.spawn(WORLD, async move {
        let state = world.log.truth().snapshot();
        let uploads = state.view().uploads(None, PAGE_ITEMS_MAX).unwrap_or_default();
        drop(state);
        let open = uploads.into_iter().filter(|upload| upload.phase == UploadPhase::Receiving);
        for (at, upload) in open.enumerate() {
            let client = Client::new(&world, CHECKERS / 2 + at);
            client.order(Command::UploadAbort { upload: upload.id }).await;
        }
    });
}

/// The operator adds nodes until there are enough for the widest scheme, without those that are
/// being removed. In every other case these may be needed too.
fn make_room(world: &Arc<World>) {
    let world = Arc::clone(world);
    let kernel = world.kernel.clone();
    kernel.spawn(WORLD, async move {
        let client = Client::new(&world, CHECKERS / 4);
        let leaving: Vec<NodeId> = {
            let state = world.log.truth().snapshot();
            let nodes = state.view().all_nodes().unwrap_or_default();
            let leaving =
                nodes.iter().filter(|node| !node.removed && node.desired_state != DesiredState::In);
            leaving.map(|node| node.id).filter(|node| world.machine_of(*node).is_some()).collect()
        };

        // Even seeds take the leaving nodes back. Odd seeds do without them.
        let mut active_machines = world.active_machines().len();
        if world.seed().is_multiple_of(2) {
            for node in leaving {
                client
                    .order(Command::NodeSetDesiredState { node, desired_state: DesiredState::In })
                    .await;
            }
        } else {
            active_machines = active_machines.saturating_sub(leaving.len());
        }

        for zone in active_machines..SLOT_NODES_MAX {
            let machine = world.add_machine(zone as u64);
            world.start_node(machine.at);
        }
    });
}

/// Reads and plays everything that was promised, with one client for each video.
fn check_promises(world: &Arc<World>) {
    let promises =
        world.oracle.promises().into_iter().filter(|(_, promise)| !promise.may_be_hidden);
    let promises: Vec<_> = promises.collect();

    let left = Arc::new(AtomicUsize::new(promises.len()));
    for (at, (video, promise)) in promises.into_iter().enumerate() {
        let of = Arc::clone(world);
        let left = Arc::clone(&left);
        world.kernel.spawn(WORLD, async move {
            if !of.reads(video, at).await {
                of.violated(
                    "DUR-1",
                    format!("video {} cannot be read after recovery", video.short()),
                );
            }
            if promise.level == Level::Ready {
                has_all(&of, video, promise.file);
            }
            let check_promises = Client::new(&of, CHECKERS + at);
            let machine = check_promises.choose(at as u64);
            check_promises.play(video, machine, true).await;
            left.fetch_sub(1, Relaxed);
        });
    }

    let viewer = Client::new(world, CHECKERS + left.fetch_add(1, Relaxed));
    let viewer_left = Arc::clone(&left);
    world.kernel.spawn(WORLD, async move {
        invariant::live1::check_recordings(&viewer).await;
        viewer_left.fetch_sub(1, Relaxed);
    });

    let until = world.kernel.now() + CHECK_MAX;
    let of = Arc::clone(world);
    let is_over = || left.load(Relaxed) == 0;
    world.kernel.run(|| is_over() || of.kernel.now() >= until);
    if !is_over() {
        world.violated("END", "the final reads and playbacks timed out".to_owned());
    }
    invariant::check_now(world);
}

/// A video that was ready still has every track.
fn has_all(world: &Arc<World>, video: VideoId, file: MediaFile) {
    let state = world.log.truth().snapshot();
    let shown = state.view().video(video).ok().flatten();
    let asset = shown.and_then(|video| state.view().asset(video.asset).ok().flatten());
    let status = asset.as_ref().map(|asset| asset.status.clone());
    let tracks = asset.map(|asset| asset.tracks).unwrap_or_default();
    if status != Some(IngestStatus::Ready) || !world.oracle.are_all_tracks(file, &tracks) {
        let has: Vec<_> = tracks.iter().map(|track| &track.name).collect();
        let expected = file.tracks();
        let what = format!(
            "video {} was ready and is {status:?} with {has:?} of {expected:?}",
            video.short()
        );
        world.violated("DUR-1", what);
    }
}
