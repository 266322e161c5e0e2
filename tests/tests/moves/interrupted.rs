//! Moves and scheme changes whose leader or receiver is killed or frozen: they complete, and every
//! video can be read all the time with two nodes down.

use vs_tests::{
    Cluster, Tools,
    faults::{ALL_FAULTS, FAULTS, Fault, StoredVideos, Target},
    storage::{
        await_healthy, await_layout_after, await_rebalanced, generate, jobs, layout, plan_layout,
        rebalance_status,
    },
    wait::poll_slowly,
};

const VIDEO_BYTES: u64 = 12 << 20;
/// A repair rate so low that faults can be injected at a chosen point of progress.
const SLOW: (&str, &str) = ("repair.rate", "2MiB/s");
/// A repair rate so low that there is hardly any progress during a fault.
const VERY_SLOW: (&str, &str) = ("repair.rate", "64KiB/s");
const FAST: (&str, &str) = ("repair.rate", "1GiB/s");
/// How often a move is repeated if it ends before all faults were injected.
const ROUNDS_MAX: usize = 6;

/// A redundancy scheme, as a flag and as shown.
#[derive(Clone, Copy)]
struct Scheme {
    flag: &'static str,
    shown: &'static str,
}

const REPLICATED: Scheme = Scheme { flag: "replicate:3", shown: "replicate(3)" };
const ERASURE: Scheme = Scheme { flag: "erasure", shown: "erasure(3+2)" };

/// A cluster with a video of each of these schemes, in which moves report their progress often.
fn prepare(nodes: usize, schemes: &[&str]) -> (Cluster, Tools, StoredVideos) {
    let cluster = Cluster::start(nodes, &[]);
    let tools = cluster.any_node();
    tools.configure(&[FAST, ("repair.concurrency", "1"), ("drop.delay", "1s")]);
    let store = |(number, scheme): (u64, &&str)| {
        generate(&cluster, &tools, number, VIDEO_BYTES, &["--redundancy", scheme])
    };
    let videos: Vec<_> = (1..).zip(schemes).map(store).collect();
    await_healthy(&tools, &videos.iter().collect::<Vec<_>>());
    (cluster, tools, StoredVideos::new(videos))
}

/// The progress in percent; `None` while it is unavailable.
type Progress<'a> = &'a dyn Fn(&Tools) -> Option<u64>;

/// Injects faults at evenly spread moments of the progress. Returns the faults that are left when
/// it ends.
fn interrupt_throughout<'a>(
    cluster: &mut Cluster,
    stored: &mut StoredVideos,
    receiver: usize,
    faults: &'a [(Target, Fault)],
    progress: Progress<'_>,
) -> &'a [(Target, Fault)] {
    for (step, (target, fault)) in faults.iter().enumerate() {
        let tools = cluster.any_node();
        tools.configure(&[SLOW]);
        let at_percent =
            u64::try_from((100 * step + 50) / faults.len()).expect("it is a percentage");
        let at = poll_slowly("enough progress", || {
            progress(&tools).filter(|percent| *percent >= at_percent)
        });
        if at == 100 {
            eprintln!("it ended before {:?}", &faults[step..]);
            return &faults[step..];
        }

        eprintln!("at {at} %:");
        tools.configure(&[VERY_SLOW]);
        stored.interrupt(cluster, receiver, *target, *fault);
    }
    &[]
}

/// The progress of a move of `total` bytes.
fn move_progress(tools: &Tools, total: u64) -> Option<u64> {
    let status = rebalance_status(tools)?;
    if status["assets_behind"] == 0 {
        return Some(100);
    }
    let left = status["bytes_total"].as_u64()?.checked_sub(status["bytes_done"].as_u64()?)?;
    (left > 0).then(|| 100 - (left * 100).div_ceil(total).min(100))
}

fn migration_progress(tools: &Tools) -> Option<u64> {
    let latest =
        jobs(tools, "migrate")?.into_iter().next().filter(|job| job["state"] == "running")?;
    Some(
        (latest["bytes_done"].as_u64()? * 100)
            .checked_div(latest["bytes_total"].as_u64()?)?
            .min(99),
    )
}

/// A node joins and is drained again, both while these faults hit the leader and a receiver.
/// Repeated until all faults were injected.
fn assert_moves_complete(faults: &[(Target, Fault)]) {
    let (mut cluster, tools, mut stored) = prepare(5, &["replicate:3", "erasure"]);
    let added = cluster.size();
    let mut filling = faults;
    let mut draining = faults;
    let mut id: Option<String> = None;
    for _ in 0..ROUNDS_MAX {
        let plan = id.as_deref().map_or(["--add", "default"], |id| ["--undrain", id]);
        let total = planned_bytes(&tools, &plan);
        let old_epoch = layout(&tools).epoch.0;
        match &id {
            None => _ = cluster.add(),
            Some(id) => _ = tools.vsctl(&["node", "undrain", id]).ok(),
        }
        let epoch = await_layout_after(&tools, old_epoch).epoch.0;
        let progress = |tools: &Tools| move_progress(tools, total);
        filling = interrupt_throughout(&mut cluster, &mut stored, added, filling, &progress);
        assert_move_completes(&mut cluster, &stored, epoch, added);

        let id = id.get_or_insert_with(|| cluster.id(added, 0).expect("the node is listed"));
        let total = planned_bytes(&tools, &["--drain", id]);
        let old_epoch = layout(&tools).epoch.0;
        tools.vsctl(&["node", "drain", id, "--no-wait"]).ok();
        let epoch = await_layout_after(&tools, old_epoch).epoch.0;
        let leader = cluster.await_leader();
        let receiver = (0..added).rfind(|at| *at != leader).expect("there is another node");
        let progress = |tools: &Tools| move_progress(tools, total);
        draining = interrupt_throughout(&mut cluster, &mut stored, receiver, draining, &progress);
        assert_move_completes(&mut cluster, &stored, epoch, receiver);
        if filling.is_empty() && draining.is_empty() {
            cluster.kill(added);
            stored.assert_reads_without(&cluster, &[added]);
            cluster.restart(added);
            return cluster.assert_raft_safety();
        }
    }
    panic!("moves end before {filling:?} and {draining:?}");
}

/// Slows moves down, and returns the bytes that a change of the layout will move.
fn planned_bytes(tools: &Tools, plan: &[&str]) -> u64 {
    tools.configure(&[SLOW]);
    plan_layout(tools, plan)["bytes"].as_u64().expect("bytes are a number")
}

fn assert_move_completes(
    cluster: &mut Cluster,
    stored: &StoredVideos,
    epoch: u64,
    receiver: usize,
) {
    let tools = cluster.any_node();
    tools.configure(&[FAST]);
    await_rebalanced(&tools, epoch);
    assert_survives(cluster, stored, receiver);
}

fn assert_survives(cluster: &mut Cluster, stored: &StoredVideos, receiver: usize) {
    await_healthy(&cluster.any_node(), &stored.videos.iter().collect::<Vec<_>>());
    let leader = cluster.await_leader();
    let other = if leader == receiver { cluster.others(leader)[0] } else { leader };
    stored.assert_survives(cluster, &[other, receiver]);
}

/// A video changes its scheme while these faults hit the leader and a receiver. Repeated until all
/// faults were injected.
fn assert_change_completes(from: Scheme, to: Scheme, mut faults: &[(Target, Fault)]) {
    let (mut cluster, tools, mut stored) = prepare(5, &[from.flag]);
    let video = stored.videos[0].clone();

    let change = |to: Scheme| drop(tools.vsctl(&["redundancy", "set", &video.id, to.flag]).ok());
    let await_scheme = |by: Scheme| {
        tools.configure(&[FAST]);
        poll_slowly("the new scheme", || (video.scheme(&tools) == by.shown).then_some(()));
    };
    let progress = |tools: &Tools| {
        if video.scheme(tools) == to.shown { Some(100) } else { migration_progress(tools) }
    };

    for _ in 0..ROUNDS_MAX {
        tools.configure(&[SLOW]);
        change(to);
        let leader = cluster.await_leader();
        let receiver = cluster.others(leader).pop().expect("there is another node");
        faults = interrupt_throughout(&mut cluster, &mut stored, receiver, faults, &progress);
        await_scheme(to);
        assert_survives(&mut cluster, &stored, receiver);

        if faults.is_empty() {
            return cluster.assert_raft_safety();
        }
        change(from);
        await_scheme(from);
    }
    panic!("changes end before {faults:?}");
}

#[test]
fn moves_complete_although_leader_and_receiver_fail() {
    assert_moves_complete(&FAULTS[..2]);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_change_to_erasure_completes_although_leader_and_receiver_fail() {
    assert_change_completes(REPLICATED, ERASURE, &FAULTS[..2]);
}

#[test]
fn a_change_to_replicas_completes_although_leader_and_receiver_fail() {
    assert_change_completes(ERASURE, REPLICATED, &FAULTS[2..]);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn moves_complete_under_every_fault() {
    assert_moves_complete(&ALL_FAULTS);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_change_to_erasure_completes_under_every_fault() {
    assert_change_completes(REPLICATED, ERASURE, &ALL_FAULTS);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn a_change_to_replicas_completes_under_every_fault() {
    assert_change_completes(ERASURE, REPLICATED, &ALL_FAULTS);
}
