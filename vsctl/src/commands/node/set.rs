//! `vsctl node set`: changes a node's zone and weight.

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
};
use vs_json::cluster::NodeRow;
use vs_wire::v1::{self, NodeChange};
use vsctl_terminal::{
    app::App,
    output::{self, human::text},
};

use super::drain::REBALANCE_HINT;
use crate::{
    commands::move_plan::RebalancePlan,
    completion,
    tables::{node::NODES, plan::REBALANCE_PLAN},
};

const SET_AFTER_HELP: &str = "\
Examples:
  vsctl node set n2 --zone eu-2
  vsctl node set n2 --weight 0.5 --dry-run

Overrides the node's own configuration and survives restarts. Data moves in the
background.";
const MILLI: f64 = 1_000.0;
/// Far above any useful weight.
const WEIGHT_MAX: f64 = 1_000.0;

/// Change a node's zone, or its share of the data
#[derive(Args, Debug)]
#[command(after_help = SET_AFTER_HELP)]
pub(crate) struct SetArgs {
    /// Which node
    #[arg(value_name = "NODE", add = ArgValueCompleter::new(completion::nodes))]
    node: NodeId,
    /// Failure domain of the node, such as eu-2
    #[arg(long, value_name = "Z")]
    zone: Option<String>,
    /// Share of the data, 1 for a typical node
    #[arg(long, value_name = "W", value_parser = parse_weight)]
    weight: Option<u32>,
}

/// Parses a decimal into thousandths.
#[allow(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "checked to be in range"
)]
pub(crate) fn parse_weight(text: &str) -> Result<u32, String> {
    let invalid = || {
        format!(
            "expected a weight from 0.001 to {WEIGHT_MAX} with at most three decimals, as in 0.5"
        )
    };
    let weight: f64 = text.parse().map_err(|_| invalid())?;
    if !(0.0..=WEIGHT_MAX).contains(&weight) {
        return Err(invalid());
    }

    // Most decimals have no exact binary form, so the product is only close to a whole number.
    let milli = weight * MILLI;
    let rounded = milli.round();
    let is_whole = (milli - rounded).abs() < 1e-6;
    if is_whole && rounded >= 1.0 { Ok(rounded as u32) } else { Err(invalid()) }
}

/// Runs `vsctl node set`.
pub(crate) async fn set(args: SetArgs, app: &App) -> anyhow::Result<Exit> {
    let schema = if app.dry_run { &REBALANCE_PLAN } else { &NODES };
    schema.check(&app.style)?;
    if args.zone.is_none() && args.weight.is_none() {
        return Err(Failure::new(ErrorCode::Invalid, "nothing to change")
            .hint(format!("specify what to change: `vsctl node set {} --weight 0.5`", args.node))
            .into());
    }

    let node = args.node.0;
    let zone = args.zone;
    let weight_milli = args.weight;
    let change = NodeChange { node, zone: zone.clone(), weight_milli, ..NodeChange::default() };
    let request = v1::SetNodeRequest { node, zone, weight_milli, dry_run: app.dry_run };
    let answer = app.mutate(request, rpc!(admin.set_node)).await?;
    if app.dry_run {
        RebalancePlan::fetch(vec![change], app).await?.announce(app)?;
        return Ok(Exit::Ok);
    }

    let row = NodeRow::new(&answer.node.unwrap_or_default(), None);
    output::item(&app.style, &NODES, &row, |row, _| {
        let shown =
            format!("{}: zone {}, weight {}", args.node, text(row, "zone"), text(row, "weight"));
        if answer.changed {
            format!("✓ {shown}\n")
        } else {
            format!("{shown}: nothing to change\n")
        }
    })?;
    if answer.changed {
        app.ui.message(REBALANCE_HINT);
    }
    Ok(Exit::Ok)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weights_are_decimals() {
        for (text, milli) in
            [("1", 1_000), ("0.5", 500), ("0.001", 1), ("2.125", 2_125), ("1000", 1_000_000)]
        {
            assert_eq!(parse_weight(text), Ok(milli));
        }
        for bad in ["", "x", "-1", "0", "0.0001", "NaN", "inf", "1000.5", "1,5"] {
            assert!(parse_weight(bad).is_err(), "{bad}");
        }
    }
}
