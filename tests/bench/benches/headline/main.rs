//! The figures that people wait for, within a quarter of an hour: `make bench BENCH=headline`.
//!
//! With `AGAINST=DIR`, each part also runs with the `vsd`, `vsctl` and `vsplay` of that folder. If a figure looks worse, the
//! two builds take another turn in the opposite order, and the run fails if it is worse again.

#[path = "../common/mod.rs"]
mod common;
mod figures;
mod run;

use std::{
    env,
    path::{Path, PathBuf},
    process::ExitCode,
};

use crate::{
    common::{
        BenchResult, Options,
        table::{Row, Samples, Table, Target},
    },
    figures::{Figure, PARTS, Part},
    run::{MeasuredRow, run_part},
};

const AGAINST_VARIABLE: &str = "VS_BENCH_AGAINST";
/// A smaller difference counts as noise, however alike the rounds are.
const NOISE_MIN: f64 = 0.1;

fn main() -> ExitCode {
    let names = PARTS.map(|part| part.name);
    common::exit(Options::parse(&common::args(), &names).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    let other_build = other_build()?;
    let mut table = Table::new(options.is_quick);
    let mut regressions = Vec::new();
    for part in PARTS.iter().filter(|part| options.wants(part.name)) {
        let rows = run_part(part, None, options.is_quick)?;
        for (figure, row) in part.figures.iter().zip(&rows) {
            show(&mut table, figure, row);
        }
        if let Some(programs) = &other_build {
            regressions.extend(compare(&mut table, part, &rows, programs, options.is_quick)?);
        }
    }

    table.close(options.json.as_deref())?;
    if regressions.is_empty() {
        return Ok(());
    }
    Err(format!("worse than the other build: {}", regressions.join("; ")).into())
}

fn other_build() -> BenchResult<Option<PathBuf>> {
    let Some(folder) =
        env::var_os(AGAINST_VARIABLE).filter(|folder| !folder.is_empty()).map(PathBuf::from)
    else {
        return Ok(None);
    };
    match ["vsd", "vsctl", "vsplay"].into_iter().find(|name| !folder.join(name).is_file()) {
        Some(name) => Err(format!(
            "{} has no {name}; name the `target/release` of another checkout",
            folder.display()
        )
        .into()),
        None => Ok(Some(folder)),
    }
}

fn show(table: &mut Table, figure: &Figure, row: &MeasuredRow) {
    let peer_figures = row.peer_figures.clone().map(Samples::from_iter);
    let peer = row.peer.as_deref().zip(peer_figures.as_ref());
    let needs_peer = matches!(figure.aim, Target::AtLeast(_) | Target::AtMost(_));
    let target = (peer.is_some() || !needs_peer).then_some(figure.aim);
    table.row(&Row { what: &row.what, unit: &row.unit, ours: &samples_of(row), peer, target });
}

/// Measures the other build, and returns the names of the rows in which this one is worse.
fn compare(
    table: &mut Table,
    part: &Part,
    ours: &[MeasuredRow],
    programs: &Path,
    is_quick: bool,
) -> BenchResult<Vec<String>> {
    let theirs = run_part(part, Some(programs), is_quick)?;
    let mut worse = worse_rows(table, part, ours, &theirs);

    if !worse.is_empty() {
        let theirs = run_part(part, Some(programs), is_quick)?;
        let ours = run_part(part, None, is_quick)?;
        let worse_again = worse_rows(table, part, &ours, &theirs);
        worse.retain(|row| worse_again.contains(row));
    }
    Ok(worse)
}

/// Shows one turn of both builds, and returns the names of the rows in which this one is worse.
fn worse_rows(
    table: &mut Table,
    part: &Part,
    ours: &[MeasuredRow],
    theirs: &[MeasuredRow],
) -> Vec<String> {
    let mut worse = Vec::new();
    for ((figure, row), other_row) in part.figures.iter().zip(ours).zip(theirs) {
        let own = samples_of(row);
        let other = samples_of(other_row);
        table.row(&Row {
            what: &row.what,
            unit: &row.unit,
            ours: &own,
            peer: Some(("the other build", &other)),
            target: None,
        });

        let is_worse = match figure.aim {
            Target::AtLeast(_) | Target::OursAtLeast(_) => is_clearly_below(&own, &other),
            Target::AtMost(_) | Target::OursAtMost(_) => is_clearly_below(&other, &own),
        };
        worse.extend(is_worse.then(|| row.what.clone()));
    }
    worse
}

/// Whether the medians differ by more than the noise, and the middle halves of the rounds do not overlap.
fn is_clearly_below(low: &Samples, high: &Samples) -> bool {
    low.median() < high.median() * (1.0 - NOISE_MIN) && low.percentile(75) < high.percentile(25)
}

fn samples_of(row: &MeasuredRow) -> Samples {
    row.ours.iter().copied().collect()
}
