//! `vsctl node …`: lists, adds, drains and removes nodes.

pub(crate) mod add;
pub(crate) mod drain;
pub(crate) mod find;
mod join_line;
pub(crate) mod set;
pub(crate) mod show;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{error::Exit, id::NodeId};
use vs_wire::v1;
use vsctl_terminal::{app::App, output};

use super::{access::token, last_known::or_last_known};
use crate::{
    completion,
    tables::node::{NODES, age_of_figures},
};
use find::rows_with_latency;

const AFTER_HELP: &str = "\
Examples:
  vsctl node ls
  vsctl node drain n5 --dry-run";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl node ls -o wide
  vsctl node ls --columns id,state,latency";

/// List, add, drain and remove nodes
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum NodeCommand {
    #[command(alias = "list")]
    Ls(LsArgs),
    #[command(aliases = ["get", "describe"])]
    Show(show::ShowArgs),
    Ping(show::PingArgs),
    #[command(alias = "create")]
    Add(add::AddArgs),
    #[command(aliases = ["delete", "remove"])]
    Rm(drain::RmArgs),
    Drain(drain::DrainArgs),
    Undrain(drain::UndrainArgs),
    Set(set::SetArgs),
    Token(token::JoinTokenArgs),
    /// Hide a removed node from lists
    #[command(after_help = "Examples:\n  vsctl node hide n5\n  vsctl node hide n5 --dry-run")]
    Hide {
        /// The node's id, such as n2
        #[arg(value_name = "NODE")]
        #[arg(add = ArgValueCompleter::new(completion::nodes))]
        node: NodeId,
    },
}

impl NodeCommand {
    /// Whether the command lasts as long as the data moves.
    pub(crate) fn waits(&self) -> bool {
        match self {
            Self::Add(args) => args.wait.waits(),
            Self::Rm(args) => args.wait.waits(),
            Self::Drain(args) => args.wait.waits(),
            _ => false,
        }
    }
}

/// List nodes with their state, disk usage and latency
#[derive(Args, Debug)]
#[command(after_help = LS_AFTER_HELP)]
pub(crate) struct LsArgs {
    /// Include hidden nodes
    #[arg(long)]
    all: bool,
}

/// Runs a subcommand of `vsctl node`.
pub(crate) async fn run(command: NodeCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        NodeCommand::Ls(LsArgs { all }) => {
            or_last_known(app, async |consistency| ls(all, consistency, app).await).await
        }
        NodeCommand::Token(args) => token::for_node(&args, app).await,
        NodeCommand::Hide { node } => hide(node, app).await,
        NodeCommand::Show(args) => show::show(&args, app).await,
        NodeCommand::Ping(args) => show::ping(&args, app).await,
        NodeCommand::Set(args) => set::set(args, app).await,
        NodeCommand::Add(args) => add::run(&args, app).await,
        NodeCommand::Rm(args) => drain::rm(&args, app).await,
        NodeCommand::Drain(args) => drain::drain(&args, app).await,
        NodeCommand::Undrain(args) => drain::undrain(&args, app).await,
    }
}

async fn ls(all: bool, consistency: i32, app: &App) -> anyhow::Result<()> {
    NODES.check(&app.style)?;
    let request = v1::ListNodesRequest { consistency };
    let mut answer = app.query(request, rpc!(admin.list_nodes)).await?;
    answer.items.retain(|node| all || !node.hidden);
    if app.style.is_on_screen() && answer.age_ms.is_some() {
        let cluster = app.stale_status().await?.cluster.unwrap_or_default();
        for node in &mut answer.items {
            node.set_status(cluster.shown_status(node));
        }
    }

    app.print_staleness(answer.age_ms);
    let rows = rows_with_latency(&answer.items, app).await;
    output::list(&app.style, &NODES, &rows, None)?;
    if app.style.is_for_people()
        && let Some(ages) = age_of_figures(&answer.items, answer.age_ms)
    {
        app.ui.message(&ages);
    }
    Ok(())
}

async fn hide(node: NodeId, app: &App) -> anyhow::Result<Exit> {
    let request = v1::HideNodeRequest { node: node.0, dry_run: app.dry_run };
    app.query(request, rpc!(operations.hide_node)).await?;
    app.report_change(
        &format!("hide {node}"),
        &format!("{node} is hidden; `vsctl node ls --all` lists it"),
    );
    Ok(Exit::Ok)
}
