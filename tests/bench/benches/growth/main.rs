//! What a large library costs, and an idle one: `make bench BENCH=growth`.
//!
//! The parts `100k`, `1m` and `10m` each make a library of so many chunks, and the peer of each is the
//! one before it. The largest takes 6 GB of disk. The part `idle` watches one node for ten minutes.

#[path = "../common/mod.rs"]
mod common;

mod fill;
mod idle;
mod nodes;
mod steps;

use std::process::ExitCode;

use tokio::runtime::Runtime;

use crate::{
    common::{
        BenchResult, Options,
        table::{Row, Samples, Table, Target, print_line},
    },
    steps::Figure,
};

const SIZES: [(&str, u64); 3] = [("100k", 100_000), ("1m", 1_000_000), ("10m", 10_000_000)];
const IDLE: &str = "idle";
/// A smoke test has so many times fewer chunks.
const QUICK_DIVISOR: u64 = 100;
/// What ten times the chunks may cost.
const GROWTH_MAX: f64 = 12.0;

fn main() -> ExitCode {
    let names: Vec<_> = SIZES.iter().map(|(name, _)| *name).chain([IDLE]).collect();
    common::exit(Options::parse(&common::args(), &names).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    let runtime = Runtime::new()?;
    let mut table = Table::new(options.is_quick);

    let mut smaller: Vec<Figure> = Vec::new();
    for (name, chunks) in SIZES {
        if !options.wants(name) {
            smaller.clear();
            continue;
        }

        let chunks = if options.is_quick { chunks / QUICK_DIVISOR } else { chunks };
        print_line(&format!("{chunks} chunks"));
        let figures =
            steps::measure(&runtime, common::scratch()?.path(), chunks, options.is_headline)?;
        for (nth, figure) in figures.iter().enumerate() {
            report(&mut table, figure, smaller.get(nth));
        }
        smaller = figures;
    }

    if options.wants(IDLE) {
        idle::measure(&mut table, common::scratch()?.path(), options.is_quick)?;
    }
    table.close(options.json.as_deref())
}

fn report(table: &mut Table, figure: &Figure, smaller: Option<&Figure>) {
    let peer = smaller.map(|smaller| Samples::from_iter([smaller.value]));
    let growth = peer.as_ref().map(|_| Target::AtMost(GROWTH_MAX));
    table.row(&Row {
        what: figure.what,
        unit: figure.unit,
        ours: &Samples::from_iter([figure.value]),
        peer: peer.as_ref().map(|peer| ("a tenth", peer)),
        target: figure.limit.map(Target::OursAtMost).or(growth),
    });
}
