//! Shared benchmark code: options, server processes, peers and the result table.
#![allow(dead_code, reason = "each bench uses a part of it")]

pub(crate) mod disk;
pub(crate) mod http;
pub(crate) mod lone_node;
pub(crate) mod nginx;
pub(crate) mod outside;
pub(crate) mod package;
pub(crate) mod rates;
pub(crate) mod server;
pub(crate) mod table;
pub(crate) mod terminal;
pub(crate) mod tools;

use std::{
    env,
    path::PathBuf,
    process::{Command, ExitCode},
};

pub(crate) type BenchResult<T> = Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Names a folder with the programs of another build, which are then measured instead.
pub(crate) const PROGRAMS_VARIABLE: &str = "VS_BENCH_PROGRAMS";

/// Command-line options.
#[derive(Debug, Default)]
pub(crate) struct Options {
    /// File for the results as JSON.
    pub(crate) json: Option<PathBuf>,
    /// Smoke test: the results are not meaningful.
    pub(crate) is_quick: bool,
    /// Measures only what `BENCH=headline` shows.
    pub(crate) is_headline: bool,
    /// The selected parts; empty means all.
    only: Vec<String>,
}

impl Options {
    /// Parses `[--quick] [--headline] [--json FILE] [PART…]`.
    pub(crate) fn parse(args: &[String], parts: &[&str]) -> BenchResult<Self> {
        let is_set = |value: std::ffi::OsString| !value.is_empty() && value != "0";
        let mut options =
            Self { is_quick: env::var_os("BENCH_QUICK").is_some_and(is_set), ..Self::default() };
        let mut args = args.iter();
        while let Some(arg) = args.next() {
            match arg.as_str() {
                "--quick" => options.is_quick = true,
                "--headline" => options.is_headline = true,
                "--json" => options.json = Some(args.next().ok_or("--json needs a file")?.into()),
                part if parts.contains(&part) => options.only.push(part.to_owned()),
                other => {
                    let usage = format!(
                        "usage: [--quick] [--headline] [--json FILE] [PART…], where PART is one of {}",
                        parts.join(", ")
                    );
                    return Err(format!("`{other}`? {usage}").into());
                }
            }
        }
        Ok(options)
    }

    pub(crate) fn wants(&self, part: &str) -> bool {
        self.only.is_empty() || self.only.iter().any(|only| only == part)
    }
}

/// The arguments of the bench, without what cargo adds.
pub(crate) fn args() -> Vec<String> {
    env::args().skip(1).filter(|arg| arg != "--bench").collect()
}

/// A temporary folder in the build directory, because the system's may be a tmpfs.
pub(crate) fn scratch() -> BenchResult<tempfile::TempDir> {
    Ok(tempfile::Builder::new().prefix("bench-").tempdir_in(env!("CARGO_TARGET_TMPDIR"))?)
}

pub(crate) fn exit(done: BenchResult<()>) -> ExitCode {
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            table::print_line(&format!("error: {error}"));
            ExitCode::FAILURE
        }
    }
}

/// One of our programs. Cargo puts the benchmarks into `build/PACKAGE/HASH/out` beside them.
pub(crate) fn program(name: &str) -> BenchResult<PathBuf> {
    let benchmark = env::current_exe()?;
    let folder = benchmark.ancestors().nth(5).ok_or("the benchmark is not in a folder of cargo")?;

    let program =
        env::var_os(PROGRAMS_VARIABLE).map_or_else(|| folder.to_owned(), PathBuf::from).join(name);
    if !program.is_file() {
        let path = program.display();
        return Err(format!("{path} is missing; build it first, as `make bench` does").into());
    }
    Ok(program)
}

/// A command that runs one of our programs behind a wrapper such as `strace`, which may be empty.
pub(crate) fn wrapped_program(wrapper: &[String], name: &str) -> BenchResult<Command> {
    let Some((first, args)) = wrapper.split_first() else {
        return Ok(Command::new(program(name)?));
    };

    let mut command = Command::new(first);
    command.args(args).arg(program(name)?);
    Ok(command)
}
