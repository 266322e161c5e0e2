//! `vsctl cluster explain`: what a number of voters survives, and why.

use clap::Args;
use vs_core::{error::Exit, text::counted};
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Schema, keys, row},
    },
};

const AFTER_HELP: &str = "\
Examples:
  vsctl cluster explain
  vsctl cluster explain --nodes 4 -o json";

/// Explain which failures the cluster tolerates
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ExplainArgs {
    /// Number of voters [default: the current number]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1_000))]
    nodes: Option<u16>,
}

row! {
    struct VotersRow(voters: usize) {
        voters: usize = voters,
        quorum: usize = voters / 2 + 1,
        survives_failed: usize = voters.saturating_sub(1) / 2,
        survives_lying: usize = 0,
        byzantine_protocol_survives_lying: usize = voters.saturating_sub(1) / 3,
    }
}

static VOTERS: Schema = Schema { id: "voters", keys: keys::<VotersRow>, columns: &[] };

/// Runs `vsctl cluster explain`.
pub(super) async fn run(args: ExplainArgs, app: &App) -> anyhow::Result<Exit> {
    let row = VotersRow::new(match args.nodes {
        Some(voters) => voters.into(),
        None => fetch_nodes(app).await?.iter().filter(|node| node.voter).count(),
    });
    output::item(&app.style, &VOTERS, &row, |_, _| explain(&row)).map(|()| Exit::Ok)
}

fn explain(row: &VotersRow) -> String {
    let VotersRow { voters, quorum, survives_failed, byzantine_protocol_survives_lying, .. } = row;
    let even = if voters % 2 == 0 {
        "\n         One fewer voter would tolerate as many failures, and avoid ties."
    } else {
        ""
    };
    format!(
        "\
With {}, {survives_failed} may fail at a time.

quorum   A change is committed once it is written to {quorum} of them. Two quorums
         always share a voter, so a new leader has every committed change.{even}
split    Only a side with {quorum} or more accepts writes. Without a quorum,
         playback and --stale reads still work.
lying    No voter may lie about metadata: Raft trusts its members. A Byzantine
         protocol needs 3f+1 voters for f liars, and would tolerate \
         {byzantine_protocol_survives_lying} here.
         `vsctl cluster verify` detects a replica that has diverged by accident.
chunks   A node that sends corrupt data is detected by SHA-256, and counts
         as failed. For video redundancy, see `vsctl lab redundancy`.
",
        counted(voters, "voter")
    )
}
