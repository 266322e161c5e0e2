//! Playing a video with `erasure:2+1` while one of its three nodes is dead, beside one with three replicas.

use serde_json::Value;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        table::{Row, Samples, Target},
        tools,
    },
    nodes::BenchCluster,
};

const NODES: usize = 3;
const MBIT_S: u32 = 12;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = tools::make_video(lab.root, MBIT_S, lab.effort.watched_s)?;
    let mut nodes = BenchCluster::start(lab, "outage", NODES)?;
    let coded = nodes.tools.upload(&video, "erasure:2+1")?;
    let replicated = nodes.tools.upload(&video, "replicate:3")?;
    for id in [&coded, &replicated] {
        nodes.wait_until_stored(id)?;
    }

    // The first player starts before the cluster has noticed the death.
    nodes.kill_follower()?;
    let ours = play(&nodes, &coded, lab)?;
    let peer = play(&nodes, &replicated, lab)?;

    for (key, what, unit, target) in [
        (
            "rebuffer_count",
            "stalls of erasure:2+1 with a node down",
            "",
            Some(Target::OursAtMost(0.0)),
        ),
        ("startup_ms", "  … time to the first chunk", "ms", None),
        ("bytes_fetched", "  … bytes fetched", "B", None),
    ] {
        let figure = |report: &Value| -> BenchResult<Samples> {
            Ok(Samples::from_iter([report[key]
                .as_f64()
                .ok_or_else(|| format!("no {key} in {report}"))?]))
        };
        let peer = figure(&peer)?;
        // A ratio of two counts of zero would mean nothing.
        let peer = if target.is_none() { Some(("replicate:3", &peer)) } else { None };
        lab.table.row(&Row { what, unit, ours: &figure(&ours)?, peer, target });
    }
    Ok(())
}

/// Plays a video to its end in real time, and returns the player's report.
fn play(nodes: &BenchCluster, id: &str, lab: &BenchContext<'_>) -> BenchResult<Value> {
    let report = lab.root.join(format!("{id}.json"));
    let status = nodes.tools.play(id, &report)?.wait()?;
    if !status.success() {
        return Err(format!("vsplay ended with {status}").into());
    }
    Ok(serde_json::from_slice(&std::fs::read(report)?)?)
}
