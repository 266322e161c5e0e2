//! `vsctl bench compare`: two reports side by side.

use std::{
    fs,
    path::{Path, PathBuf},
};

use clap::Args;
use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Exit, Failure};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys},
    },
};

use super::targets::{Outcome, ResultRow, Target};

const AFTER_HELP: &str = "\
Examples:
  vsctl bench compare before.json after.json
  vsctl bench compare before.json after.json --tolerance 25

Exits 1 when B misses or skips a target that A met.";

/// Compare two reports
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub struct CompareArgs {
    /// The earlier report
    a: PathBuf,
    /// The later report
    b: PathBuf,
    /// Ignore changes of up to this many percent
    #[arg(long, value_name = "PERCENT", default_value_t = 10)]
    tolerance: u16,
}

#[derive(Default, Serialize)]
struct ChangeRow {
    name: String,
    a: Option<f64>,
    b: Option<f64>,
    change_percent: Option<f64>,
    verdict: &'static str,
}

static CHANGES: Schema = Schema {
    id: "name",
    keys: keys::<ChangeRow>,
    columns: &[
        Column::text("name", "NAME").elastic(),
        Column::number("a", "A"),
        Column::number("b", "B"),
        Column::number("change_percent", "CHANGE %"),
        Column::text("verdict", "VERDICT").essential(),
    ],
};

/// Prints how each figure has changed, and fails if a target is no longer met.
pub(super) fn run(args: &CompareArgs, app: &App) -> anyhow::Result<Exit> {
    CHANGES.check(&app.style)?;
    let earlier = read(&args.a)?;
    let later = read(&args.b)?;

    let absent = ResultRow::default();
    let mut rows = Vec::new();
    for b in &later {
        let a = earlier.iter().find(|a| a.name == b.name).unwrap_or(&absent);
        rows.push(change(a, b, f64::from(args.tolerance)));
    }

    output::list(&app.style, &CHANGES, &rows, None)?;
    exit_for_misses(rows.iter().filter(|row| row.verdict == "missed").map(|row| row.name.as_str()))
}

/// The change from the earlier result `a` to the later one `b`. `tolerance` is in percent.
fn change(a: &ResultRow, b: &ResultRow, tolerance: f64) -> ChangeRow {
    let percent = a
        .value
        .zip(b.value)
        .map(|(a, b)| if a == b { 0.0 } else { ((b / a - 1.0) * 100.0).round() });
    let verdict = match percent.zip(Target::named(&b.name)) {
        _ if a.outcome == Outcome::Met && b.outcome != Outcome::Met => "missed",
        None => "unknown",
        Some((percent, _)) if percent.abs() <= tolerance => "same",
        Some((percent, target)) if (percent < 0.0) == target.is_lower_better() => "better",
        Some(_) => "worse",
    };
    ChangeRow { name: b.name.clone(), a: a.value, b: b.value, change_percent: percent, verdict }
}

/// Fails with the names of the missed targets, if there are any.
pub(crate) fn exit_for_misses<'a>(names: impl Iterator<Item = &'a str>) -> anyhow::Result<Exit> {
    let names = names.collect::<Vec<_>>().join(", ");
    if names.is_empty() {
        return Ok(Exit::Ok);
    }
    let failure = Failure::new(ErrorCode::TargetMissed, format!("missed: {names}"));
    Err(failure.hint("see how each is measured: `vsctl bench ls`").into())
}

fn read(path: &Path) -> Result<Vec<ResultRow>, Failure> {
    #[derive(Deserialize)]
    struct Report {
        items: Vec<ResultRow>,
    }

    let report = fs::read(path).and_then(|bytes| {
        Ok(serde_json::from_str::<Report>(&encoding_rs::UTF_8.decode(&bytes).0)?)
    });
    report.map(|report| report.items).map_err(|error| {
        Failure::new(ErrorCode::LocalFile, format!("cannot read the report {}", path.display()))
            .because(error)
            .hint("create one: `vsctl bench run --report FILE`")
    })
}
