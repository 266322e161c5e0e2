//! What TLS and encryption at rest cost, beside a library without them.

use std::{
    fs,
    process::{Command, Stdio},
};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        rates::Rates,
        table::{Row, Target, run_alternating, run_round_robin},
        tools::{self, output_of},
    },
    nodes::BenchCluster,
    upload::LARGE_MBIT_S,
};

/// Kills of the leader for each round of the effort.
const KILLS_PER_ROUND: usize = 3;

type Transfer<'a> = &'a dyn Fn(&BenchCluster) -> BenchResult<()>;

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
        let bytes = fs::metadata(&video)?.len() as f64;
        let upload = |nodes: &BenchCluster| nodes.tools.upload(&video, "auto").map(drop);
        let transfers: [(&str, Transfer<'_>); 2] = [("upload", &upload), ("download", &download)];

        for (what, transfer) in transfers {
            let mut ours = Rates::default();
            let mut peer = Rates::default();
            run_round_robin(
                lab.effort.rounds,
                &mut [&mut |_| ours.measure(bytes, || transfer(&nodes)), &mut |_| {
                    peer.measure(bytes, || transfer(&plain))
                }],
            )?;
            ours.report(&mut lab.table, &format!("{name}: {what}"), Some(("plain", &peer)), None);
        }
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
    nodes.tools.secure_cluster()?;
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
