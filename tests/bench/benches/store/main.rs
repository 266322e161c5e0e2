//! Benchmarks the chunk store against baselines from the same run: `make bench`.
//!
//! Machines are noisy, so ours and the peer alternate in rounds. The result is the median ratio,
//! with minimum and maximum. `--quick` or `BENCH_QUICK=1` is a smoke test of half a minute. `--json
//! FILE` saves the results. Name parts to run only those.

#[path = "../common/mod.rs"]
mod common;

mod disk;
mod get;
mod http;
mod index;
mod maintenance;
mod open;
mod put;

use std::{path::Path, process::ExitCode};

use crate::common::{BenchResult, Options, table::Table};

/// The default chunk size.
const CHUNK_BYTES: usize = 2 << 20;

/// The size of a run.
#[derive(Clone, Copy, Debug)]
struct Effort {
    rounds: usize,
    /// Chunks of 2 MiB written or read in a round.
    chunks: usize,
    /// How long a round of requests takes.
    seconds: f64,
    /// Chunks of the sparse stores that are opened: the first is timed.
    sparse: &'static [u64],
    /// The numbers of requests at a time.
    in_flight: &'static [usize],
}

const FULL: Effort = Effort {
    rounds: 7,
    chunks: 96,
    seconds: 1.5,
    in_flight: &[1, 16, 64],
    sparse: &[1_000_000, 900_000, 1_200_000, 1_400_000, 1_600_000, 1_800_000],
};
const QUICK: Effort = Effort { rounds: 2, chunks: 16, seconds: 0.2, sparse: &[20_000], ..FULL };

type Part = fn(&mut Table, &Path, Effort) -> BenchResult<()>;

const PARTS: [(&str, Part); 7] = [
    ("disk", disk::measure),
    ("put", put::measure),
    ("get", get::measure),
    ("http", http::measure),
    ("index", index::measure),
    ("open", open::measure),
    ("maintenance", maintenance::measure),
];

fn main() -> ExitCode {
    let args = common::args();
    let done = match &args[..] {
        [child, dir] if child == open::CHILD => open::child(Path::new(dir)),
        _ => Options::parse(&args, &PARTS.map(|(name, _)| name))
            .and_then(|options| measure(&options)),
    };
    common::exit(done)
}

fn measure(options: &Options) -> BenchResult<()> {
    let mut effort = if options.is_quick { QUICK } else { FULL };
    if options.is_headline {
        effort.in_flight = &[http::IN_FLIGHT_MAIN];
    }
    let root = common::scratch()?;
    let mut table = Table::new(options.is_quick);
    for (_, measure) in PARTS.iter().filter(|(name, _)| options.wants(name)) {
        measure(&mut table, root.path(), effort)?;
    }
    table.close(options.json.as_deref())
}
