//! Data moved when nodes join or leave, relative to their share: computed from slot tables, and
//! measured when a fourth node joins three, under read load and at the default move rate.
//!
//! Moved bytes come from the leader's counter. Completion is polled every 100 ms.

use std::{
    thread,
    time::{Duration, Instant},
};

use serde_json::Value;
use vs_core::{id::Epoch, layout::Scheme, placement};
use vsd_core_cluster::layout::moves::{LayoutDiff, minimal_moved_bytes};

use crate::{
    BenchContext,
    balance::{CHUNKS, equal, groups, node_bytes},
    common::{
        BenchResult,
        table::{Row, Samples, Target},
        tools,
    },
    nodes::{BenchCluster, wait_until},
    reader::{Reader, p99_ms},
    reclaimed,
    upload::LARGE_MBIT_S,
};

/// Node counts before and after, and the schemes that fit both.
const CHANGES: [(u64, u64, &[Scheme]); 4] = [
    (3, 4, &[Scheme::REPLICATED]),
    (5, 6, &[Scheme::REPLICATED, Scheme::ERASURE_CODED]),
    (10, 11, &[Scheme::REPLICATED, Scheme::ERASURE_CODED]),
    (10, 9, &[Scheme::REPLICATED, Scheme::ERASURE_CODED]),
];
const TARGET: Target = Target::AtMost(1.15);
const PLANNED_TARGET: Target = Target::AtMost(1.1);
const QUIET_TARGET: Target = Target::AtMost(2.0);
const NODES: usize = 3;
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Time limit for all moves.
const TIME_LIMIT: Duration = Duration::from_secs(600);

#[derive(Default)]
struct Figures {
    moved_mb: Samples,
    planned_mb: Samples,
    ideal_mb: Samples,
    took_s: Samples,
    quiet_p99_ms: Samples,
    moving_p99_ms: Samples,
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    for (before, after, schemes) in CHANGES {
        schemes.iter().for_each(|scheme| computed_moves(lab, before, after, *scheme));
    }

    let mut figures = Figures::default();
    for _ in 0..lab.effort.repairs {
        grow(lab, &mut figures)?;
    }

    let Figures { moved_mb, planned_mb, ideal_mb, took_s, quiet_p99_ms, moving_p99_ms } = &figures;
    let mut row =
        |what, unit, ours, peer, target| lab.table.row(&Row { what, unit, ours, peer, target });
    row(
        "a real fourth node, replicate(3)",
        "MB",
        moved_mb,
        Some(("a fourth", ideal_mb)),
        Some(TARGET),
    );
    row(
        "  … compared with the plan",
        "MB",
        moved_mb,
        Some(("layout plan", planned_mb)),
        Some(PLANNED_TARGET),
    );
    row("  … from its start to the last byte", "s", took_s, None, None);
    row(
        "  … chunk GET p99",
        "ms",
        moving_p99_ms,
        Some(("before", quiet_p99_ms)),
        Some(QUIET_TARGET),
    );

    reclaimed::measure(lab)
}

/// Computes the moves from slot tables, with different chunks in each round.
fn computed_moves(lab: &mut BenchContext<'_>, before: u64, after: u64, scheme: Scheme) {
    let old = placement::compute_layout(Epoch(1), None, (1..=before).map(equal).collect());
    let new = placement::compute_layout(Epoch(2), Some(&old), (1..=after).map(equal).collect());

    let mut ours = Samples::default();
    let mut ideal = Samples::default();
    for round in 1..=lab.effort.rounds as u64 {
        let groups = groups(round, scheme);
        let mut shift = LayoutDiff::default();
        shift.add(&old, &new, &groups);
        let stored = node_bytes(&old, &groups).iter().sum::<f64>();
        ours.push(shift.total().bytes as f64 / 1e6);
        #[allow(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "some gigabytes"
        )]
        ideal.push(minimal_moved_bytes(stored as u64, before, after) as f64 / 1e6);
    }

    let what = format!("{before} -> {after} nodes, {CHUNKS} chunks, {scheme}");
    lab.table.row(&Row {
        what: &what,
        unit: "MB moved",
        ours: &ours,
        peer: Some(("ideal", &ideal)),
        target: Some(TARGET),
    });
}

/// Adds a fourth node under read load.
fn grow(lab: &BenchContext<'_>, figures: &mut Figures) -> BenchResult<()> {
    let video = tools::make_video(lab.root, LARGE_MBIT_S, lab.effort.large_video_s)?;
    let mut nodes = BenchCluster::start(lab, "moves", NODES)?;
    let mut ids = Vec::new();
    for _ in 0..lab.effort.library_videos {
        let id = nodes.tools.upload(&video, "replicate:3")?;
        ids.push(nodes.wait_until_stored(&id)?.0.id);
    }
    let stored = nodes.stored_bytes()?.bytes;
    let planned = nodes.tools.vsctl(&["layout", "plan", "--add", "default"])?;
    let epoch = status(&nodes)?["epoch"].as_u64();

    let began = Instant::now();
    let reader = Reader::start(lab.runtime, nodes.addrs(), &ids)?;
    thread::sleep(Duration::from_secs(lab.effort.baseline_s.into()));
    let joined = Instant::now();
    let moved = nodes.add().and_then(|addr| await_moved(&nodes, &addr, epoch));
    let reads = reader.stop(lab.runtime)?;
    let (first, last) = moved?;

    figures.moved_mb.push(nodes.moved_bytes() / 1e6);
    figures
        .planned_mb
        .push(planned["bytes"].as_f64().ok_or_else(|| format!("no bytes: {planned}"))? / 1e6);
    figures.ideal_mb.push(stored / (NODES as f64 + 1.0) / 1e6);
    figures.took_s.push((last - joined).as_secs_f64());
    figures.quiet_p99_ms.push(p99_ms(&reads, began, joined));
    figures.moving_p99_ms.push(p99_ms(&reads, first, last));
    Ok(())
}

/// Returns when the first byte moved, and when the new node had its full share in a later epoch.
fn await_moved(
    nodes: &BenchCluster,
    addr: &str,
    epoch: Option<u64>,
) -> BenchResult<(Instant, Instant)> {
    // the node must be a member before it is queried
    nodes.tools.vsctl(&["node", "add", addr, "--no-wait"])?;

    let began = Instant::now();
    let mut first = None;
    let mut last = (began, 0.0);
    loop {
        let moved = nodes.moved_bytes();
        if moved > last.1 {
            last = (Instant::now(), moved);
            first.get_or_insert(last.0);
        }

        let now = status(nodes)?;
        let is_placed = now["epoch"].as_u64() > epoch && now["oldest_epoch"] == now["epoch"];
        if let Some(first) = first
            && is_placed
            && now["assets_behind"] == 0
        {
            return Ok((first, last.0));
        }

        if began.elapsed() > TIME_LIMIT {
            return Err(format!("not everything was moved: {now}").into());
        }
        thread::sleep(POLL_INTERVAL);
    }
}

fn status(nodes: &BenchCluster) -> BenchResult<Value> {
    let mut status = Value::Null;
    wait_until("the state of the moves", || {
        status = nodes.tools.vsctl(&["rebalance", "status"])?;
        Ok(true)
    })?;
    Ok(status)
}
