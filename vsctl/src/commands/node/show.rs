//! `vsctl node show` and `vsctl node ping`: one node in detail, and how fast nodes answer.

use std::time::Duration;

use clap::Args;
use clap_complete::ArgValueCompleter;
use futures::future::join_all;
use serde_json::Value;
use vs_client::connect::chunk::ChunkClient;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    unit::duration_in_words,
};
use vs_json::cluster::MemberRow;
use vs_wire::v1;
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, comma_separated, text},
        style::Style,
    },
};

use super::find::{PING_TIMEOUT, find_member, find_node, rows_with_latency};
use crate::{
    completion,
    tables::node::{
        NODE_DETAIL, NodeDetailRow, PINGS, PingRow, show_chunks, show_disk, show_latency,
    },
};

const SHOW_AFTER_HELP: &str = "\
Examples:
  vsctl node show n2
  vsctl node show n2 --stale -o json";
const PING_AFTER_HELP: &str = "\
Examples:
  vsctl node ping
  vsctl node ping n2 n3 -o json

Pings take the same path as chunk transfers. Exits 9 if some pings fail, and 7
if all do.";

/// Pings sent to each node.
const PINGS_EACH: usize = 5;

/// Show one node in detail
#[derive(Args, Debug)]
#[command(after_help = SHOW_AFTER_HELP)]
pub(crate) struct ShowArgs {
    /// Which node
    #[arg(value_name = "NODE", add = ArgValueCompleter::new(completion::nodes))]
    node: NodeId,
}

/// Measure node response times
#[derive(Args, Debug)]
#[command(after_help = PING_AFTER_HELP)]
pub(crate) struct PingArgs {
    /// Which nodes [default: all but removed ones]
    #[arg(value_name = "NODE", add = ArgValueCompleter::new(completion::nodes))]
    nodes: Vec<NodeId>,
}

/// Runs `vsctl node show`.
pub(crate) async fn show(args: &ShowArgs, app: &App) -> anyhow::Result<Exit> {
    NODE_DETAIL.check(&app.style)?;
    let answer = app.status().await?;
    app.print_staleness(answer.age_ms);

    let info = find_node(&answer.nodes, args.node)?;
    let cluster = answer.cluster.unwrap_or_default();
    let member = cluster.members.iter().find(|member| member.id == info.id);
    let member = member.map(|member| MemberRow::new(member, cluster.leader));
    let latency_ms = rows_with_latency(std::slice::from_ref(info), app).await[0].latency_ms;

    let row = NodeDetailRow::new(info, latency_ms, member);
    output::item(&app.style, &NODE_DETAIL, &row, render_text)?;
    Ok(Exit::Ok)
}

fn render_text(node: &Value, style: &Style) -> String {
    let heard = node["heard_ms"].as_u64().map(Duration::from_millis);
    let heard =
        heard.map_or_else(|| "never".to_owned(), |ago| format!("{} ago", duration_in_words(ago)));

    let mut lines = vec![
        format!("{}  {}  {}", text(node, "id"), text(node, "addr"), text(node, "state")),
        format!("  roles     {}", comma_separated(node, "roles")),
        format!("  zone      {}", text(node, "zone")),
        format!("  weight    {}", text(node, "weight")),
        format!("  disk      {}", show_disk(node, style)),
        format!("  chunks    {}", show_chunks(node, style)),
        format!("  latency   {}", show_latency(node, style)),
        format!("  version   {}", text(node, "version")),
        format!("  joined    {}", human::when_of(node, "joined_at", style)),
        format!("  last seen {heard}"),
    ];

    let member = &node["member"];
    if !member.is_null() {
        let raft_role = if node["voter"] == true { "voter" } else { "learner" };
        let state = text(member, "state");
        let term = text(member, "term");
        let last = text(member, "last");
        let applied = text(member, "applied");
        let lag = text(member, "lag");
        lines.push(format!(
            "  metadata  {raft_role}, {state}, term {term}, last {last}, applied {applied}, lag \
             {lag}"
        ));
    }
    lines.join("\n") + "\n"
}

/// Runs `vsctl node ping`.
pub(crate) async fn ping(args: &PingArgs, app: &App) -> anyhow::Result<Exit> {
    PINGS.check(&app.style)?;
    let nodes = fetch_nodes(app).await?;
    let asked: Vec<&v1::NodeInfo> = match args.nodes.as_slice() {
        [] => nodes.iter().filter(|info| !info.is_removed()).collect(),
        ids => ids.iter().map(|id| find_member(&nodes, *id)).collect::<Result<_, _>>()?,
    };

    let chunks = ChunkClient::new(app.connector());
    let limit = PING_TIMEOUT.min(app.call_timeout() / 2);
    let rows = join_all(asked.iter().map(|info| measure_round_trips(info, &chunks, limit))).await;
    output::list(&app.style, &PINGS, &rows, None)?;

    let missing: Vec<_> = rows.iter().filter(|row| row.answered < row.sent).collect();
    if missing.is_empty() {
        return Ok(Exit::Ok);
    }

    let is_unreachable = rows.iter().all(|row| row.answered == 0);
    let code = if is_unreachable { ErrorCode::Unreachable } else { ErrorCode::Partial };
    let what = format!("{} of {} nodes did not answer every ping", missing.len(), rows.len());
    let mut failure = Failure::new(code, what);
    failure.why.extend(
        missing.iter().map(|row| format!("{}  {}", row.id, row.why.as_deref().unwrap_or_default())),
    );
    Err(failure.into())
}

/// Pings a node several times, unless the first ping fails.
async fn measure_round_trips(
    info: &v1::NodeInfo,
    chunks: &ChunkClient,
    limit: Duration,
) -> PingRow {
    // The first ping opens the connection, so that the others measure only a round trip, as players
    // see it.
    if let Err(error) = chunks.ping(&info.addr, limit).await {
        return PingRow::new(info, PINGS_EACH, &[], Some(error.to_string()));
    }

    let mut trips = Vec::new();
    let mut why = None;
    for _ in 0..PINGS_EACH {
        match chunks.ping(&info.addr, limit).await {
            Ok(trip) => trips.push(trip),
            Err(error) => why = Some(error.to_string()),
        }
    }
    PingRow::new(info, PINGS_EACH, &trips, why)
}
