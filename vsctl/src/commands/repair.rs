//! `vsctl repair …`: shows and controls the repair of missing and damaged chunks, which otherwise
//! runs by itself.

use clap::{Args, Subcommand};
use serde_json::Value;
use vs_client::rpc;
use vs_core::{error::Exit, text::sanitize};
use vs_json::cluster::RepairRow;
use vs_wire::v1::{self, RepairAction};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, number, text},
        style::Style,
    },
};

use crate::tables::job::{REPAIR, current_work_lines};

const AFTER_HELP: &str = "\
Examples:
  vsctl repair status
  vsctl repair pause

Repair runs automatically; use these commands to watch or pause it.";
const STATUS_AFTER_HELP: &str = "\
Examples:
  vsctl repair status
  vsctl repair status -o json

Exits 8 when chunks are missing: too few of their copies are left to read them.";
const START_AFTER_HELP: &str = "\
Examples:
  vsctl repair start
  vsctl repair start --dry-run

Resumes repair if it is paused.";
const PAUSE_AFTER_HELP: &str = "\
Examples:
  vsctl repair pause
  vsctl repair pause --dry-run

Repair stays paused after a leader change.";
const RESUME_AFTER_HELP: &str = "\
Examples:
  vsctl repair resume
  vsctl repair resume --dry-run";

/// Repair missing and damaged chunks, and show progress
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum RepairCommand {
    Status(StatusArgs),
    Start(StartArgs),
    Pause(PauseArgs),
    Resume(ResumeArgs),
}

/// Show degraded data, repair progress, and what blocks it
#[derive(Args, Debug)]
#[command(after_help = STATUS_AFTER_HELP)]
pub(crate) struct StatusArgs {}

/// Check all chunks for repair now
#[derive(Args, Debug)]
#[command(after_help = START_AFTER_HELP)]
pub(crate) struct StartArgs {}

/// Pause repair until resumed or started
#[derive(Args, Debug)]
#[command(after_help = PAUSE_AFTER_HELP)]
pub(crate) struct PauseArgs {}

/// Resume where it was paused
#[derive(Args, Debug)]
#[command(after_help = RESUME_AFTER_HELP)]
pub(crate) struct ResumeArgs {}

/// Runs a subcommand of `vsctl repair`.
pub(crate) async fn run(command: RepairCommand, app: &App) -> anyhow::Result<Exit> {
    REPAIR.check(&app.style)?;
    match command {
        RepairCommand::Status(StatusArgs {}) => status(app).await,
        RepairCommand::Start(StartArgs {}) => send_action(RepairAction::Start, app).await,
        RepairCommand::Pause(PauseArgs {}) => send_action(RepairAction::Pause, app).await,
        RepairCommand::Resume(ResumeArgs {}) => send_action(RepairAction::Resume, app).await,
    }
}

async fn status(app: &App) -> anyhow::Result<Exit> {
    let answer =
        app.query(v1::RepairStatusRequest { forwarded: false }, rpc!(admin.repair_status)).await?;
    output::item(&app.style, &REPAIR, &RepairRow::new(&answer), render_text)?;
    Ok(if answer.chunks_missing > 0 { Exit::Integrity } else { Exit::Ok })
}

fn render_text(repair: &Value, style: &Style) -> String {
    let chunks = match human::time_ms(repair, "last_pass_at") {
        None => "not checked yet".to_owned(),
        Some(_) => {
            let healthy = number(repair, "chunks_healthy");
            let degraded = number(repair, "chunks_degraded");
            let missing = number(repair, "chunks_missing");
            let at = human::when_of(repair, "last_pass_at", style);
            format!("{healthy} healthy · {degraded} degraded · {missing} missing  ({at})")
        }
    };

    let mut lines = vec![
        format!("repair    {} on {}", text(repair, "state"), text(repair, "leader")),
        format!("chunks    {chunks}"),
    ];
    lines.extend(super::space::survival_line(repair));
    lines.extend(current_work_lines(repair, 9, style));
    lines.join("\n") + "\n"
}

async fn send_action(action: RepairAction, app: &App) -> anyhow::Result<Exit> {
    let request =
        v1::OrderRepairRequest { action: action.into(), dry_run: app.dry_run, forwarded: false };
    let answer = app.mutate(request, rpc!(admin.order_repair)).await?;

    let (plan, done) = match action {
        RepairAction::Pause => {
            ("pause repair", "repair is paused\n  resume it: vsctl repair resume")
        }
        RepairAction::Resume => {
            ("resume repair", "repair resumed\n  watch it: vsctl repair status")
        }
        _ => {
            ("check all chunks for repair", "checking all chunks\n  watch it: vsctl repair status")
        }
    };
    app.report_change(&format!("{plan} (currently {})", sanitize(&answer.state)), done);
    output::data(&app.style, &REPAIR, &RepairRow::new(&answer))?;
    Ok(Exit::Ok)
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::test_style;

    fn render(status: &v1::RepairStatusResponse) -> String {
        render_text(
            &serde_json::to_value(RepairRow::new(status)).unwrap(),
            &test_style(OutputFormat::Table),
        )
    }

    #[test]
    fn status_shows_progress_and_blockers() {
        let status = v1::RepairStatusResponse {
            state: "running".to_owned(),
            leader: 1,
            chunks_healthy: 900,
            chunks_degraded: 100,
            last_pass_at_ms: Some(1_700_000_000_000),
            chunks_total: 100,
            chunks_done: 25,
            bytes_total: 200 << 20,
            bytes_done: 50 << 20,
            bytes_per_s: Some(10 << 20),
            bytes_per_s_max: 64 << 20,
            eta_ms: Some(15_000),
            waiting: vec!["n3 is down: 1,024 chunks wait".to_owned()],
            job: Some(7),
            ..v1::RepairStatusResponse::default()
        };
        let expected = "\
repair    running on n1
chunks    900 healthy · 100 degraded · 0 missing  (3m ago)
j7        25% of 200.0 MiB · 25/100 chunks · 10.0 MiB/s of at most 64.0 MiB/s · 15s left
waiting   n3 is down: 1,024 chunks wait
";
        assert_eq!(render(&status), expected);
        let idle =
            v1::RepairStatusResponse { state: "idle".to_owned(), leader: 1, ..Default::default() };
        let expected = "repair    idle on n1\nchunks    not checked yet\n";
        assert_eq!(render(&idle), expected);
    }
}
