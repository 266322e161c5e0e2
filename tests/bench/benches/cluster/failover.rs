//! Write outage after the leader is killed or stopped gracefully.

use std::time::{Duration, Instant};

use nix::sys::signal::Signal;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        server::{FailoverTarget, Writer},
        table::{Row, Samples, Target, print_line},
    },
    etcd::Etcd,
    vsd::Vsd,
};

/// Targets after kill -9: median and p99.
const MEDIAN_MS_MAX: f64 = 350.0;
const P99_MS_MAX: f64 = 3_000.0;
/// Warm-up writes that establish the connection.
const WRITES_BEFORE: usize = 3;

pub(crate) fn measure(
    lab: &mut BenchContext<'_>,
    vsd: &mut Vsd,
    mut etcd: Option<&mut Etcd>,
) -> BenchResult<()> {
    let kills = lab.effort.kills;
    let stops = (lab.effort.stops, lab.effort.stops);
    let (ours, peer) = measure_failovers(lab, vsd, etcd.as_deref_mut(), kills, Signal::SIGKILL)?;
    let what = format!("no write after kill -9, {} times", kills.0);
    let targets = [Some(MEDIAN_MS_MAX), None, Some(P99_MS_MAX)];
    show(lab, &what, &ours, peer.as_ref(), targets);
    let (ours, peer) = measure_failovers(lab, vsd, etcd, stops, Signal::SIGTERM)?;
    let what = format!("no write after SIGTERM, {} times", stops.0);
    show(lab, &what, &ours, peer.as_ref(), [None; 3]);
    Ok(())
}

/// Interleaves the failovers of both clusters evenly.
fn measure_failovers(
    lab: &BenchContext<'_>,
    vsd: &mut Vsd,
    mut etcd: Option<&mut Etcd>,
    (own_times, peer_times): (usize, usize),
    signal: Signal,
) -> BenchResult<(Samples, Option<Samples>)> {
    let mut ours = Samples::default();
    let mut peer = Samples::default();
    for nth in 0..own_times {
        ours.push(lab.runtime.block_on(write_outage_ms(vsd, signal))?);
        let is_due = (nth + 1) * peer_times / own_times > nth * peer_times / own_times;
        if is_due && let Some(etcd) = etcd.as_deref_mut() {
            peer.push(lab.runtime.block_on(write_outage_ms(etcd, signal))?);
        }
    }
    lab.runtime.block_on(vsd.wait_until_healthy())?;
    Ok((ours, etcd.map(|_| peer)))
}

/// Signals the leader while a client writes, and returns the outage. After a kill, it ends with the
/// first write started after the signal. A stopping leader may still serve, so there it is the
/// longest gap between acknowledgements from the signal until after the exit.
async fn write_outage_ms(cluster: &mut impl FailoverTarget, signal: Signal) -> BenchResult<f64> {
    let leader = cluster.wait_until_healthy().await?;
    let mut writer = cluster.writer(leader).await?;
    for _ in 0..WRITES_BEFORE {
        writer.write().await?;
    }
    let server = cluster.server(leader);
    let mut last = Instant::now();
    let mut longest = Duration::ZERO;
    server.signal(signal)?;
    loop {
        let is_gone = signal == Signal::SIGKILL || server.has_ended()?;
        writer.write().await?;
        longest = longest.max(last.elapsed());
        last = Instant::now();
        if is_gone {
            break;
        }
    }
    server.start()?;
    Ok(longest.as_secs_f64() * 1e3)
}

fn show(
    lab: &mut BenchContext<'_>,
    what: &str,
    ours: &Samples,
    peer: Option<&Samples>,
    targets: [Option<f64>; 3],
) {
    for (whose, all) in [("ours", Some(ours)), ("etcd's", peer)] {
        if let Some(all) = all {
            print_line(&format!("{what}, {whose} in ms: {}", all.list()));
        }
    }

    for ((percent, name), target) in
        [(50, "median"), (90, "p90"), (99, "p99")].into_iter().zip(targets)
    {
        let figure =
            |all: &Samples| if percent == 50 { all.median() } else { all.percentile(percent) };
        let of = |all: &Samples| Samples::from_iter([figure(all)]);
        let own = of(ours);
        let theirs = peer.map(of);
        let what = if percent == 50 { format!("{what}: {name}") } else { format!("  … {name}") };
        lab.table.row(&Row {
            what: &what,
            unit: "ms",
            ours: &own,
            peer: theirs.as_ref().map(|figures| ("etcd", figures)),
            target: target.map(Target::OursAtMost),
        });
    }
}
