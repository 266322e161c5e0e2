//! Disk space reclaimed after a video is erasure-coded or purged, relative to its chunk bytes, and
//! how long that takes.
//!
//! `drop.delay` is at its minimum, so the time is mostly the nodes' own work.

use std::{
    thread,
    time::{Duration, Instant},
};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        table::{Row, Samples, Target},
        tools,
    },
    nodes::BenchCluster,
    upload::LARGE_MBIT_S,
};

const NODES: usize = 5;
const DROP_DELAY: (&str, &str) = ("drop.delay", "1s");
/// The minimum age for erasure coding, used to turn it on and off.
const MIN_AGE: &str = "policy.min_age";
const COLD: &str = "0s";
const HOT: &str = "24h";
const CODED: &str = "erasure(3+2)";
/// Each record leaves the page with its header until its superblock is compacted.
const TARGET: Target = Target::AtLeast(0.95);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The fraction of chunks that is gone once every node has deleted its replicas.
const NEARLY: f64 = 0.99;
/// Reclamation is complete after this long without progress.
const SETTLE_TIME: Duration = Duration::from_secs(3);
const TIMEOUT: Duration = Duration::from_secs(300);

/// Space reclaimed by a command.
#[derive(Default)]
struct Figures {
    freed_mb: Samples,
    /// Size of the deleted chunks.
    chunks_mb: Samples,
    took_s: Samples,
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = tools::make_video(lab.root, LARGE_MBIT_S, lab.effort.large_video_s)?;
    let nodes = BenchCluster::start(lab, "given-back", NODES)?;
    let set = |name, value| nodes.tools.vsctl(&["settings", "set", name, value]).map(drop);
    set(DROP_DELAY.0, DROP_DELAY.1)?;

    let mut demoted = Figures::default();
    let mut purged = Figures::default();
    for _ in 0..lab.effort.repairs {
        set(MIN_AGE, HOT)?;
        let id = nodes.tools.upload(&video, "auto")?;
        let (copied, _) = nodes.wait_until_stored(&id)?;

        let coded_bytes = || {
            let is_coded = nodes.tools.vsctl(&["show", &id])?["scheme"] == CODED;
            Ok(is_coded.then_some(nodes.tools.video(&id)?.physical_bytes))
        };
        measure_reclaim(
            &nodes,
            &mut demoted,
            copied.physical_bytes,
            || set(MIN_AGE, COLD),
            coded_bytes,
        )?;

        let coded = nodes.tools.video(&id)?.physical_bytes;
        let purge = || nodes.tools.vsctl(&["video", "purge", &id, "--yes"]).map(drop);
        measure_reclaim(&nodes, &mut purged, coded, purge, || Ok(Some(0.0)))?;
    }

    for (what, figures) in
        [("reclaimed by erasure coding", &demoted), ("reclaimed by a purge", &purged)]
    {
        let Figures { freed_mb, chunks_mb, took_s } = figures;
        let peer = Some(("its chunks", chunks_mb));
        lab.table.row(&Row { what, unit: "MB", ours: freed_mb, peer, target: Some(TARGET) });
        let what = format!("  … drop.delay {}, to the last byte", DROP_DELAY.1);
        lab.table.row(&Row { what: &what, unit: "s", ours: took_s, peer: None, target: None });
    }
    Ok(())
}

/// Runs a command and waits until its space is reclaimed. `before` and `after` give the video's
/// size.
fn measure_reclaim(
    nodes: &BenchCluster,
    figures: &mut Figures,
    before: f64,
    order: impl FnOnce() -> BenchResult<()>,
    after: impl Fn() -> BenchResult<Option<f64>>,
) -> BenchResult<()> {
    let full = nodes.stored_bytes()?;
    let began = Instant::now();
    order()?;

    // Wait until nearly all of the space is free and the disk usage has settled.
    let mut last = (began, full.disk_bytes);
    let gone = loop {
        let held = nodes.stored_bytes()?;
        #[allow(clippy::float_cmp, reason = "whole bytes")]
        if held.disk_bytes != last.1 {
            last = (Instant::now(), held.disk_bytes);
        }
        if held.bytes < full.bytes
            && last.0.elapsed() > SETTLE_TIME
            && let Some(gone) = after()?.map(|after| before - after)
            && full.bytes - held.bytes > gone * NEARLY
        {
            break gone;
        }
        if began.elapsed() > TIMEOUT {
            return Err(format!("too little space was reclaimed: from {full:?} to {held:?}").into());
        }
        thread::sleep(POLL_INTERVAL);
    };

    figures.freed_mb.push((full.disk_bytes - last.1) / 1e6);
    figures.chunks_mb.push(gone / 1e6);
    figures.took_s.push((last.0 - began).as_secs_f64());
    Ok(())
}
