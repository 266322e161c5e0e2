//! The start of the slowest of 100 players on three nodes, as `vsctl bench run` measures it.

use serde_json::Value;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        table::{Row, Samples, Target},
    },
    nodes::BenchCluster,
};

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let nodes = BenchCluster::start(lab, "players", 3)?;
    let seconds = (60 / lab.effort.video_divisor).to_string();

    // It exits with 1 if any of its targets is missed.
    let output = nodes
        .tools
        .command("vsctl")?
        .args(["bench", "run", "--seconds", &seconds, "-o", "json"])
        .output()?;
    let report: Value = serde_json::from_slice(&output.stdout)?;

    for (name, what, unit, target) in [
        ("startup", "start of the slowest of 100 players", "ms", Target::OursAtMost(2_000.0)),
        ("rebuffers", "  … most stalls of a player", "", Target::OursAtMost(1.0)),
        ("playbacks", "  … players that reach the end", "", Target::OursAtLeast(100.0)),
    ] {
        let row = report["items"].as_array().into_iter().flatten().find(|row| row["name"] == name);
        let value = row
            .and_then(|row| row["value"].as_f64())
            .ok_or_else(|| format!("no figure for {name}: {report}"))?;
        lab.table.row(&Row {
            what,
            unit,
            ours: &Samples::from_iter([value]),
            peer: None,
            target: Some(target),
        });
    }
    Ok(())
}
