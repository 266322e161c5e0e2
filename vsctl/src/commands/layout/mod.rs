//! `vsctl layout …`: shows which nodes get which data, and how evenly they are filled.

pub(crate) mod locate;
pub(crate) mod plan;

use clap::{Args, Subcommand};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::{Epoch, NodeId},
    layout::{Layout, LayoutNode},
};
use vs_json::values::share;
use vs_wire::v1;
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::{
    app::App,
    output::{self, style::Style},
};

use crate::tables::layout::{
    BALANCE, BalanceRow, LAYOUT, LAYOUT_NODES, LayoutNodeRow, LayoutRow, NODE_BALANCES,
    NodeBalanceRow, layout_nodes,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl layout show
  vsctl layout locate @last --track v0 --segment 3";
const SHOW_AFTER_HELP: &str = "\
Examples:
  vsctl layout show
  vsctl layout show --epoch 4 -o json

JSON also lists the nodes of every slot.";
const BALANCE_AFTER_HELP: &str = "\
Examples:
  vsctl layout balance
  vsctl layout balance -o json

IDEAL is a node's share by weight, ACTUAL its share of all stored bytes.";

/// Show and plan how data is placed on nodes
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum LayoutCommand {
    #[command(aliases = ["get", "describe"])]
    Show(ShowArgs),
    Plan(plan::PlanArgs),
    Locate(locate::LocateArgs),
    Balance(BalanceArgs),
}

/// Show the nodes of the layout and their shares
#[derive(Args, Debug)]
#[command(after_help = SHOW_AFTER_HELP)]
pub(crate) struct ShowArgs {
    /// Show this epoch, if it is still in use [default: current]
    #[arg(long, value_name = "N")]
    epoch: Option<Epoch>,
}

/// Compare each node's actual and ideal share
#[derive(Args, Debug)]
#[command(after_help = BALANCE_AFTER_HELP)]
pub(crate) struct BalanceArgs {}

/// Runs a subcommand of `vsctl layout`.
pub(crate) async fn run(command: LayoutCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        LayoutCommand::Show(args) => show(&args, app).await,
        LayoutCommand::Plan(args) => plan::run(&args, app).await,
        LayoutCommand::Locate(args) => locate::run(&args, app).await,
        LayoutCommand::Balance(BalanceArgs {}) => balance(app).await,
    }
}

async fn fetch_layout(
    epoch: Option<Epoch>,
    app: &App,
) -> Result<(v1::GetLayoutResponse, Layout), Failure> {
    let request =
        v1::GetLayoutRequest { consistency: app.consistency(), epoch: epoch.map(|epoch| epoch.0) };
    let mut answer = app.query(request, rpc!(admin.get_layout)).await?;
    app.print_staleness(answer.age_ms);

    let invalid = |why: String| {
        Failure::new(ErrorCode::Integrity, "the server sent an invalid layout").because(why)
    };
    let layout = answer.layout.take().ok_or_else(|| invalid("it is missing".to_owned()))?;
    let layout = Layout::try_from(layout).map_err(|error| invalid(error.to_string()))?;
    Ok((answer, layout))
}

async fn show(args: &ShowArgs, app: &App) -> anyhow::Result<Exit> {
    LAYOUT.check(&app.style)?;
    let (answer, layout) = fetch_layout(args.epoch, app).await?;
    let row = LayoutRow::new(&answer, &layout);
    output::item(&app.style, &LAYOUT, &row, |_, style| render_text(&answer, &layout, style))?;
    Ok(Exit::Ok)
}

fn render_text(answer: &v1::GetLayoutResponse, layout: &Layout, style: &Style) -> String {
    let slots = layout.slots().len();
    let width = layout.slots().first().map_or(0, Vec::len);
    let mut words =
        vec![format!("epoch {}", layout.epoch.0), format!("{slots} slots of {width} nodes")];
    if layout.epoch.0 != answer.current {
        words.insert(1, format!("the current one is {}", answer.current));
    }

    let uses = answer.epochs.iter().filter(|used| used.assets > 0);
    let uses: Vec<_> =
        uses.map(|used| format!("{} by epoch {}", used.assets, used.epoch)).collect();
    if !uses.is_empty() {
        words.push(format!("assets placed: {}", uses.join(", ")));
    }
    output::table(style, &LAYOUT_NODES, &layout_nodes(layout)) + &words.join(" · ") + "\n"
}

async fn balance(app: &App) -> anyhow::Result<Exit> {
    BALANCE.check(&app.style)?;
    let (_, layout) = fetch_layout(None, app).await?;
    let infos = fetch_nodes(app).await?;

    let rows = balanced(&layout, &infos);
    let spread = std_over_mean(&rows);
    let balance = BalanceRow::new(layout.epoch, rows.clone(), spread);
    output::item(&app.style, &BALANCE, &balance, |_, style| {
        let spread = spread.map_or_else(
            || "nothing is stored".to_owned(),
            |spread| format!("{:.1} %", spread * 100.0),
        );
        let epoch = layout.epoch.0;
        output::table(style, &NODE_BALANCES, &rows)
            + &format!("epoch {epoch} · relative standard deviation: {spread}\n")
    })?;
    Ok(Exit::Ok)
}

fn balanced(layout: &Layout, infos: &[v1::NodeInfo]) -> Vec<NodeBalanceRow> {
    let info = |id: NodeId| infos.iter().find(|info| info.id == id.0);
    let stored =
        layout.nodes.iter().filter_map(|node| info(node.id)).map(|info| info.chunk_bytes).sum();
    let weights = layout.nodes.iter().map(|node| u64::from(node.weight_milli)).sum();
    let row = |(node, row): (&LayoutNode, LayoutNodeRow)| {
        NodeBalanceRow::new(row, share(node.weight_milli.into(), weights), info(node.id), stored)
    };
    layout.nodes.iter().zip(layout_nodes(layout)).map(row).collect()
}

/// The standard deviation over the mean of what each node stores for its weight.
#[allow(clippy::cast_precision_loss, reason = "a handful of nodes")]
fn std_over_mean(rows: &[NodeBalanceRow]) -> Option<f64> {
    let filled: Vec<f64> =
        rows.iter().filter_map(|row| row.deviation).map(|deviation| 1.0 + deviation).collect();
    let mean = filled.iter().sum::<f64>() / filled.len() as f64;
    let variance = filled.iter().map(|one| (one - mean).powi(2)).sum::<f64>() / filled.len() as f64;
    (!filled.is_empty() && mean > 0.0).then(|| variance.sqrt() / mean)
}

#[cfg(test)]
mod tests {
    use vs_core::layout::DesiredState;

    use super::*;

    #[test]
    fn balance_accounts_for_weights() {
        let node = |id, weight_milli| LayoutNode {
            id: NodeId(id),
            zone: String::new(),
            weight_milli,
            desired_state: DesiredState::In,
        };
        let layout = Layout::new(Epoch(1), vec![node(1, 2_000), node(2, 1_000)], vec![vec![0, 1]])
            .expect("valid");
        let info = |id, chunk_bytes| v1::NodeInfo { id, chunk_bytes, ..v1::NodeInfo::default() };
        let even = balanced(&layout, &[info(1, 200), info(2, 100), info(3, 999)]);
        assert_eq!(std_over_mean(&even).map(|spread| spread < 1e-9), Some(true), "{even:?}");
        let all_on_one = balanced(&layout, &[info(1, 0), info(2, 300)]);
        assert_eq!(all_on_one[1].deviation.map(f64::round), Some(2.0));
        assert_eq!(std_over_mean(&all_on_one).map(f64::round), Some(1.0));
        assert_eq!(std_over_mean(&balanced(&layout, &[])), None);
    }
}
