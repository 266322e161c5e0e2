//! `vsctl bench`: measures a running cluster against its targets.

mod compare;
mod measure;
mod targets;

use std::{fs, path::PathBuf};

use clap::{Args, Subcommand};
use serde::Serialize;
use vs_core::error::{ErrorCode, Exit, Failure};
use vsctl_terminal::{
    app::App,
    output::{
        self, human,
        schema::{Column, Schema, keys},
    },
};

use targets::{Outcome, PLAYERS, ResultRow, TARGETS, junit};

const AFTER_HELP: &str = "\
Examples:
  vsctl bench run --report bench.json --junit bench.xml
  vsctl bench run --players 300 --seconds 120

Requires ffmpeg and vsplay. Uploads test videos, then purges them. Kills the
leader only in a `vsd dev` cluster. Exits 1 when a target is missed.";

/// Measure the cluster against its targets
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum BenchCommand {
    Run(RunArgs),
    /// List the targets, and how each is measured
    #[command(after_help = "Examples:\n  vsctl bench ls\n  vsctl bench ls -o json")]
    Ls,
    Compare(compare::CompareArgs),
}

/// Measure all targets, in about two minutes
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub struct RunArgs {
    /// Also write the results as JSON
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    /// Also write the results as JUnit XML
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Number of concurrent players
    #[arg(long, value_name = "N", default_value_t = PLAYERS)]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=300))]
    players: u16,
    /// Playback time in seconds
    #[arg(long, value_name = "N", default_value_t = 60)]
    #[arg(value_parser = clap::value_parser!(u32).range(4..=3_600))]
    seconds: u32,
}

#[derive(Default, Serialize)]
struct TargetRow {
    name: &'static str,
    target: String,
    method: &'static str,
}

static LISTED: Schema = Schema {
    id: "name",
    keys: keys::<TargetRow>,
    columns: &[
        Column::text("name", "NAME").elastic(),
        Column::text("target", "TARGET"),
        Column::text("method", "MEASURED AS").elastic(),
    ],
};

static RESULTS: Schema = Schema {
    id: "name",
    keys: keys::<ResultRow>,
    columns: &[
        Column::text("name", "NAME").elastic(),
        Column::number("value", "MEASURED"),
        Column::text("target", "TARGET"),
        Column::text("outcome", "OUTCOME").essential(),
        Column::text("note", "NOTE").elastic(),
    ],
};

pub async fn run(command: BenchCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        BenchCommand::Run(args) => Box::pin(run_all(&args, app)).await,
        BenchCommand::Compare(args) => compare::run(&args, app),
        BenchCommand::Ls => {
            LISTED.check(&app.style)?;
            let rows = TARGETS.each_ref().map(|target| TargetRow {
                name: target.name,
                target: target.limit_text(),
                method: target.method,
            });
            output::list(&app.style, &LISTED, &rows, None).map(|()| Exit::Ok)
        }
    }
}

async fn run_all(args: &RunArgs, app: &App) -> anyhow::Result<Exit> {
    RESULTS.check(&app.style)?;
    let RunArgs { players, seconds, .. } = *args;
    let status = app.status().await?;
    if app.dry_run {
        app.ui.plan(&format!(
            "plan: upload test videos, play them {players} times at once for {seconds} s, and \
             purge them"
        ));
        app.ui.plan("plan: kill the leader once, if this is a `vsd dev` cluster");
        return Ok(Exit::Ok);
    }

    let mut figures = measure::measure_all(app, &status.nodes, players, seconds).await?;
    // A target without a figure counts as missed. Its step has already printed why it failed.
    let rows = TARGETS.each_ref().map(|target| match figures.remove(target.name) {
        Some(figure) => target.judge(figure),
        None => ResultRow {
            outcome: Outcome::Missed,
            ..target.judge(Err("the measurement failed".to_owned()))
        },
    });
    output::list(&app.style, &RESULTS, &rows, None)?;

    let report = serde_json::json!({
        "started_at": human::timestamp(app.style.now_ms),
        "version": status.version,
        "nodes": status.nodes.len(),
        "players": players,
        "seconds": seconds,
        "items": rows,
    });
    for (path, text) in [(&args.report, format!("{report:#}\n")), (&args.junit, junit(&rows))] {
        let Some(path) = path else { continue };
        fs::write(path, text).map_err(|error| {
            Failure::new(ErrorCode::LocalFile, format!("cannot write {}", path.display()))
                .because(error)
        })?;
    }

    compare::exit_for_misses(
        rows.iter().filter(|row| row.outcome == Outcome::Missed).map(|row| row.name.as_str()),
    )
}
