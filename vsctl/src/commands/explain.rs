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

/// Say which failures the voters survive, and why
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ExplainArgs {
    /// Number of voters [default: those of this cluster]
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
        "\n         One voter fewer survives as much, and cannot split in halves."
    } else {
        ""
    };
    format!(
        "\
With {}, {survives_failed} may fail at a time.

quorum   A change counts once it is on the disks of {quorum}. Any two such groups
         share a voter, so a new leader knows every change that counted.{even}
split    Only a side with {quorum} or more goes on writing. Without a quorum,
         playback and --stale reads still work.
lying    None may lie about metadata: Raft believes its members. A Byzantine
         protocol needs 3f+1 voters for f liars, and would survive \
         {byzantine_protocol_survives_lying} here.
         `vsctl cluster verify` finds a copy that differs by accident.
chunks   A node that sends wrong bytes is found out by their SHA-256, and counts
         as failed. What videos survive: `vsctl lab redundancy`.
",
        counted(voters, "voter")
    )
}
