//! Runs a part of another benchmark in a process of its own, and reads its table.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde::Deserialize;

use crate::{
    common::{self, BenchResult, PROGRAMS_VARIABLE, tools::output_of},
    figures::Part,
};

/// A row as `--json` writes it.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct MeasuredRow {
    pub(crate) what: String,
    pub(crate) unit: String,
    pub(crate) ours: Vec<f64>,
    pub(crate) peer: Option<String>,
    pub(crate) peer_figures: Option<Vec<f64>>,
}

#[derive(Deserialize)]
struct MeasuredTable {
    rows: Vec<MeasuredRow>,
}

/// Returns a row for each figure of the part. `programs` is the folder of another build.
pub(crate) fn run_part(
    part: &Part,
    programs: Option<&Path>,
    is_quick: bool,
) -> BenchResult<Vec<MeasuredRow>> {
    let folder = common::scratch()?;
    let json = folder.path().join("table.json");
    let mut command = Command::new(benchmark(part.bench)?);
    command
        .args([part.name, "--headline"])
        .args(is_quick.then_some("--quick"))
        .arg("--json")
        .arg(&json);
    command.envs(programs.map(|programs| (PROGRAMS_VARIABLE, programs)));
    output_of(part.bench, command.output()?)?;

    let table: MeasuredTable = serde_json::from_slice(&fs::read(json)?)?;
    let rows = part.figures.iter().map(|figure| {
        let row = table.rows.iter().find(|row| row.what.starts_with(figure.row));
        Ok(row.ok_or_else(|| format!("{} has no row `{}`", part.bench, figure.row))?.clone())
    });
    rows.collect()
}

/// The newest build of a benchmark. Cargo puts each into `HASH/out` of the package, with a hash after its name.
fn benchmark(name: &str) -> BenchResult<PathBuf> {
    let prefix = format!("{name}-");
    let own = env::current_exe()?;
    let package = own.ancestors().nth(3).ok_or("the benchmark is not in a folder of cargo")?;
    let outputs = fs::read_dir(package)?.flatten().map(|unit| unit.path().join("out"));

    let mut builds = Vec::new();
    for entry in outputs.flat_map(fs::read_dir).flatten() {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with(&prefix)
            && entry.path().extension().is_none()
        {
            builds.push((entry.metadata()?.modified()?, entry.path()));
        }
    }

    let (_, newest) = builds.into_iter().max().ok_or_else(|| {
        format!("the benchmark {name} is not built; use `make bench BENCH=headline`")
    })?;
    Ok(newest)
}
