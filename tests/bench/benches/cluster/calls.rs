//! Call throughput, p99 latency and server CPU time.

use crate::{
    BenchContext,
    common::{
        BenchResult,
        table::{Row, Samples, Target, run_round_robin},
    },
    etcd::Etcd,
    load::{self, Load},
    vsd::Vsd,
};

const READERS: usize = 64;
const READS_TIMES: f64 = 2.0;

/// At the most clients, as multiples of etcd's puts. Edits only have to stay as fast as they are.
const EDITS_TIMES: f64 = 0.55;
const COMMITS_TIMES: f64 = 1.5;

pub(crate) fn measure(
    lab: &mut BenchContext<'_>,
    vsd: &Vsd,
    etcd: Option<&Etcd>,
) -> BenchResult<()> {
    for &clients in lab.effort.writers {
        commits(lab, vsd, etcd, clients)?;
    }
    reads(lab, vsd, etcd)
}

fn commits(
    lab: &mut BenchContext<'_>,
    vsd: &Vsd,
    etcd: Option<&Etcd>,
    clients: usize,
) -> BenchResult<()> {
    let runtime = lab.runtime;
    let seconds = lab.effort.seconds;
    let leader = vsd.leader(lab)?;
    let mut editors = runtime.block_on(vsd.editors(leader, clients))?;
    let mut committers = runtime.block_on(vsd.committers(leader, clients))?;
    let own = vsd.pids();
    let others = etcd.map(Etcd::pids).unwrap_or_default();

    let mut edit = |_| load::run(runtime, &mut editors, seconds, &own);
    let mut commit = |_| load::run(runtime, &mut committers, seconds, &own);
    let mut runs: Vec<&mut dyn FnMut(usize) -> BenchResult<Load>> = vec![&mut edit, &mut commit];

    let mut putters = Vec::new();
    if let Some(etcd) = etcd {
        let leader = etcd.leader(lab)?;
        putters = runtime.block_on(etcd.putters(leader, clients))?;
    }
    let mut put = |_| load::run(runtime, &mut putters, seconds, &others);
    if etcd.is_some() {
        runs.push(&mut put);
    }

    let figures = run_round_robin(lab.effort.rounds, &mut runs)?;
    let peer = figures.get(2).map(|figures| ("etcd put", &figures[..]));
    let target = |times| (clients == READERS).then_some(Target::AtLeast(times));
    show(
        lab,
        &format!("edit, 256 bytes, {clients} clients"),
        &figures[0],
        peer,
        target(EDITS_TIMES),
    );
    show(
        lab,
        &format!("commit, 256 bytes, {clients} clients"),
        &figures[1],
        peer,
        target(COMMITS_TIMES),
    );
    Ok(())
}

fn reads(lab: &mut BenchContext<'_>, vsd: &Vsd, etcd: Option<&Etcd>) -> BenchResult<()> {
    let runtime = lab.runtime;
    let seconds = lab.effort.seconds;
    let own = vsd.pids();
    let others = etcd.map(Etcd::pids).unwrap_or_default();

    for (whom, steps) in [("leader", 0), ("follower", 1)] {
        let asked = |leader: usize| (leader + steps) % own.len();
        let mut readers = runtime.block_on(vsd.readers(asked(vsd.leader(lab)?), READERS))?;
        let mut read = |_| load::run(runtime, &mut readers, seconds, &own);
        let mut runs: Vec<&mut dyn FnMut(usize) -> BenchResult<Load>> = vec![&mut read];

        let mut rangers = Vec::new();
        if let Some(etcd) = etcd {
            rangers = runtime.block_on(etcd.rangers(asked(etcd.leader(lab)?), READERS))?;
        }
        let mut range = |_| load::run(runtime, &mut rangers, seconds, &others);
        if etcd.is_some() {
            runs.push(&mut range);
        }

        let figures = run_round_robin(lab.effort.rounds, &mut runs)?;
        let peer = figures.get(1).map(|figures| ("etcd range", &figures[..]));
        let what = format!("linearizable reads of a {whom}, {READERS} clients");
        show(lab, &what, &figures[0], peer, Some(Target::AtLeast(READS_TIMES)));
    }
    Ok(())
}

/// The target is relative to the peer's throughput, so it applies only with a peer.
fn show(
    lab: &mut BenchContext<'_>,
    what: &str,
    ours: &[Load],
    peer: Option<(&str, &[Load])>,
    target: Option<Target>,
) {
    type Of = fn(&Load) -> f64;
    let figures: [(&str, &str, Of); 3] = [
        (what, "/s", |load| load.per_s),
        ("  … p99", "ms", |load| load.p99_ms),
        ("  … processor time of all servers", "core-µs a call", |load| load.core_us),
    ];

    for (nth, (what, unit, of)) in figures.into_iter().enumerate() {
        let ours: Samples = ours.iter().map(of).collect();
        let theirs: Option<(&str, Samples)> =
            peer.map(|(name, loads)| (name, loads.iter().map(of).collect()));
        lab.table.row(&Row {
            what,
            unit,
            ours: &ours,
            peer: theirs.as_ref().map(|(name, figures)| (*name, figures)),
            target: if nth == 0 && peer.is_some() { target } else { None },
        });
    }
}
