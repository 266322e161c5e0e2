//! `vsctl rebalance …`: shows and controls the move of data to where the current layout places it.
//! That move also starts without any command.

use clap::{Args, Subcommand};
use serde_json::Value;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{Exit, Failure},
    text::sanitize,
};
use vs_json::cluster::RebalanceRow;
use vs_wire::v1::{self, RebalanceAction};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{group_digits, number, text},
        style::Style,
    },
};

use super::move_plan::RebalancePlan;
use crate::tables::{
    job::{REBALANCE, current_work_lines},
    plan::REBALANCE_PLAN,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl rebalance status
  vsctl rebalance pause

Rebalancing starts automatically when the layout changes.";
const STATUS_AFTER_HELP: &str = "\
Examples:
  vsctl rebalance status
  vsctl rebalance status -o json";
const START_AFTER_HELP: &str = "\
Examples:
  vsctl rebalance start --dry-run
  vsctl rebalance start

Resumes a paused or stopped rebalance.";
const PAUSE_AFTER_HELP: &str = "\
Examples:
  vsctl rebalance pause
  vsctl rebalance pause --dry-run

It stays paused after leader and layout changes.";
const RESUME_AFTER_HELP: &str = "\
Examples:
  vsctl rebalance resume
  vsctl rebalance resume --dry-run";
const STOP_AFTER_HELP: &str = "\
Examples:
  vsctl rebalance stop --dry-run
  vsctl rebalance stop

Moved data stays where it is. The next layout change starts a new rebalance.";

/// Move data to match the current layout, and show progress
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum RebalanceCommand {
    Start(StartArgs),
    Status(StatusArgs),
    Pause(PauseArgs),
    Resume(ResumeArgs),
    Stop(StopArgs),
}

/// Move misplaced data now
#[derive(Args, Debug)]
#[command(after_help = START_AFTER_HELP)]
pub(crate) struct StartArgs {}

/// Show progress and what it is waiting for
#[derive(Args, Debug)]
#[command(after_help = STATUS_AFTER_HELP)]
pub(crate) struct StatusArgs {}

/// Pause until resumed or started
#[derive(Args, Debug)]
#[command(after_help = PAUSE_AFTER_HELP)]
pub(crate) struct PauseArgs {}

/// Resume where it was paused
#[derive(Args, Debug)]
#[command(after_help = RESUME_AFTER_HELP)]
pub(crate) struct ResumeArgs {}

/// Stop until started, or until the layout changes
#[derive(Args, Debug)]
#[command(after_help = STOP_AFTER_HELP)]
pub(crate) struct StopArgs {}

/// Runs a subcommand of `vsctl rebalance`.
pub(crate) async fn run(command: RebalanceCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        RebalanceCommand::Status(StatusArgs {}) => status(app).await,
        RebalanceCommand::Start(StartArgs {}) => send_action(RebalanceAction::Start, app).await,
        RebalanceCommand::Pause(PauseArgs {}) => send_action(RebalanceAction::Pause, app).await,
        RebalanceCommand::Resume(ResumeArgs {}) => send_action(RebalanceAction::Resume, app).await,
        RebalanceCommand::Stop(StopArgs {}) => send_action(RebalanceAction::Stop, app).await,
    }
}

/// How far the move is, and what it waits for.
pub(crate) async fn fetch_status(app: &App) -> Result<v1::RebalanceStatusResponse, Failure> {
    app.query(v1::RebalanceStatusRequest { forwarded: false }, rpc!(admin.rebalance_status)).await
}

async fn status(app: &App) -> anyhow::Result<Exit> {
    REBALANCE.check(&app.style)?;
    let row = RebalanceRow::new(&fetch_status(app).await?);
    output::item(&app.style, &REBALANCE, &row, render_text)?;
    Ok(Exit::Ok)
}

fn render_text(status: &Value, style: &Style) -> String {
    let behind = match number(status, "assets_behind") {
        0 => "all data is in place".to_owned(),
        1 => "1 video still has to move".to_owned(),
        behind => format!("{} videos still have to move", group_digits(behind)),
    };

    let mut lines = vec![
        format!("rebalance  {} on {}", text(status, "state"), text(status, "leader")),
        format!("data       {behind}"),
    ];
    if style.format == OutputFormat::Wide {
        let oldest = number(status, "oldest_epoch");
        lines.push(format!(
            "layout     epoch {} · the oldest in use is {oldest}",
            number(status, "epoch")
        ));
    }
    lines.extend(current_work_lines(status, 10, style));
    lines.join("\n") + "\n"
}

/// Starts, pauses, resumes or stops the move.
async fn send_action(action: RebalanceAction, app: &App) -> anyhow::Result<Exit> {
    let schema = if app.dry_run { &REBALANCE_PLAN } else { &REBALANCE };
    schema.check(&app.style)?;

    let request =
        v1::OrderRebalanceRequest { action: action.into(), dry_run: app.dry_run, forwarded: false };
    let answer = app.mutate(request, rpc!(admin.order_rebalance)).await?;

    if app.dry_run {
        let plan = RebalancePlan::fetch(Vec::new(), app).await?;
        let state = sanitize(&answer.state);
        plan.write_remaining(app, |rest| match action {
            RebalanceAction::Pause => {
                format!("plan: pause the rebalance (currently {state}); it leaves {rest}")
            }
            RebalanceAction::Stop => {
                format!("plan: stop the rebalance (currently {state}); it leaves {rest}")
            }
            _ => format!("plan: resume the rebalance (currently {state}); it moves {rest}"),
        })?;
        return Ok(Exit::Ok);
    }

    app.ui.message(match action {
        RebalanceAction::Pause => "✓ rebalance paused\n  resume it: vsctl rebalance resume",
        RebalanceAction::Resume => "✓ rebalance resumed\n  watch it: vsctl rebalance status",
        RebalanceAction::Stop => {
            "✓ rebalance stopped until the layout changes\n  start it again: vsctl rebalance start"
        }
        _ => "✓ moving misplaced data\n  watch it: vsctl rebalance status",
    });
    output::data(&app.style, &REBALANCE, &RebalanceRow::new(&answer))?;
    Ok(Exit::Ok)
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::test_style;

    fn render(status: &v1::RebalanceStatusResponse) -> String {
        render_text(
            &serde_json::to_value(RebalanceRow::new(status)).unwrap(),
            &test_style(OutputFormat::Table),
        )
    }

    #[test]
    fn status_shows_progress_and_blockers() {
        let status = v1::RebalanceStatusResponse {
            state: "running".to_owned(),
            leader: 1,
            epoch: 8,
            oldest_epoch: 6,
            assets_behind: 1_012,
            chunks_total: 100,
            chunks_done: 25,
            bytes_total: 200 << 20,
            bytes_done: 50 << 20,
            bytes_per_s: Some(10 << 20),
            bytes_per_s_max: 64 << 20,
            eta_ms: Some(15_000),
            waiting: vec!["n3 is 96 % full: 1,024 chunks wait".to_owned()],
            job: Some(7),
        };
        let expected = "\
rebalance  running on n1
data       1 012 videos still have to move
j7         25% of 200.0 MiB · 25/100 chunks · 10.0 MiB/s of at most 64.0 MiB/s · 15s left
waiting    n3 is 96 % full: 1,024 chunks wait
";
        assert_eq!(render(&status), expected);
        let idle = v1::RebalanceStatusResponse {
            state: "idle".to_owned(),
            leader: 1,
            epoch: 8,
            ..Default::default()
        };
        let expected = "rebalance  idle on n1\ndata       all data is in place\n";
        assert_eq!(render(&idle), expected);
    }
}
