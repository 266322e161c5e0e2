//! What TLS and encryption at rest cost, beside a library without them.

use std::{
    fs,
    process::{Command, Stdio},
    time::Instant,
};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        table::{Row, Target, run_alternating},
        tools::{self, output_of},
    },
    nodes::BenchCluster,
    upload::LARGE_MBIT_S,
};

/// Kills of the leader for each round of the effort.
const KILLS_PER_ROUND: usize = 3;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = tools::make_video(lab.root, LARGE_MBIT_S, lab.effort.large_video_s)?;
    let key = lab.root.join("key");
    output_of(
        "vsd",
        Command::new(crate::common::program("vsd")?).arg("new-key").arg(&key).output()?,
    )?;

    let plain = BenchCluster::start(lab, "plain", 1)?;
    let with_key = ["--set", &format!("storage.key_file={}", key.display())];
    for (name, nodes) in [
        ("TLS", secured(lab, "tls", 1)?),
        ("encrypted", BenchCluster::start_with(lab, "encrypted", 1, &with_key)?),
    ] {
        let mb = fs::metadata(&video)?.len() as f64 / 1e6;
        let rounds = lab.effort.rounds;
        let mut row = |what: &str, unit, (ours, peer)| {
            let what = format!("{name}: {what}");
            let peer = Some(("plain", &peer));
            lab.table.row(&Row { what: &what, unit, ours: &ours, peer, target: None });
        };

        let upload = |nodes: &BenchCluster| {
            Ok(mb / seconds(|| nodes.tools.upload(&video, "auto").map(drop))?)
        };
        row("upload", "MB/s", run_alternating(rounds, |_| upload(&nodes), |_| upload(&plain))?);
        let speed = |nodes: &BenchCluster| Ok(mb / seconds(|| download(nodes))?);
        row("download", "MB/s", run_alternating(rounds, |_| speed(&nodes), |_| speed(&plain))?);
    }
    drop(plain);

    let mut tls = secured(lab, "tls-3", 3)?;
    let mut plain = BenchCluster::start(lab, "plain-3", 3)?;
    let (ours, peer) = run_alternating(
        lab.effort.rounds * KILLS_PER_ROUND,
        |_| tls.failover_ms(),
        |_| plain.failover_ms(),
    )?;
    let what = "TLS: first write after kill -9 of the leader";
    let target = Some(Target::OursAtMost(1_000.0));
    lab.table.row(&Row { what, unit: "ms", ours: &ours, peer: Some(("plain", &peer)), target });
    Ok(())
}

fn secured(lab: &BenchContext<'_>, name: &str, count: usize) -> BenchResult<BenchCluster> {
    let nodes = BenchCluster::start(lab, name, count)?;
    output_of(
        "vsctl",
        nodes.tools.command("vsctl")?.args(["cluster", "secure", "--yes"]).output()?,
    )?;
    Ok(nodes)
}

fn download(nodes: &BenchCluster) -> BenchResult<()> {
    output_of(
        "vsctl",
        nodes
            .tools
            .command("vsctl")?
            .args(["download", "@last", "-"])
            .stdout(Stdio::null())
            .output()?,
    )
    .map(drop)
}

fn seconds(run: impl FnOnce() -> BenchResult<()>) -> BenchResult<f64> {
    let began = Instant::now();
    run().map(|()| began.elapsed().as_secs_f64())
}
