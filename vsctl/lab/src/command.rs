//! The commands of `vsctl lab`.

use clap::Subcommand;
use vs_core::error::Exit;
use vsctl_terminal::app::App;

use crate::{chaos, consensus, failover, models, schedulers};

const AFTER_HELP: &str = "\
Examples:
  vsctl lab failover
  vsctl lab chaos --seconds 30 --faults crash,partition

Faults are injected only into nodes started by `vsd dev --nodes N`.";

/// Inject faults, compare schedulers, watch consensus
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum LabCommand {
    Failover(failover::FailoverArgs),
    Chaos(chaos::ChaosArgs),
    SmartVsNaive(schedulers::CompareArgs),
    Consensus(consensus::ConsensusArgs),
    Netem(models::NetemArgs),
    Redundancy(models::RedundancyArgs),
}

pub async fn run(command: LabCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        LabCommand::Failover(args) => failover::run(args, app).await,
        LabCommand::Chaos(args) => Box::pin(chaos::run(args, app)).await,
        LabCommand::SmartVsNaive(args) => Box::pin(schedulers::run(args, app)).await,
        LabCommand::Consensus(args) => Box::pin(consensus::run(args, app)).await,
        LabCommand::Netem(_) => models::list_profiles(app),
        LabCommand::Redundancy(args) => Box::pin(models::show_redundancy(&args, app)).await,
    }
}
