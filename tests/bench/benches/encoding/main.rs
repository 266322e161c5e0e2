//! Renditions that are made piece by piece: how long a viewer waits, what the pieces cost beside one run
//! of ffmpeg, and what encoding takes from the rest of the node.
//!
//! `VS_BENCH_CLIP` names a file whose first 30 s are repeated to make the videos.

#[path = "../common/mod.rs"]
mod common;
mod cost;
mod library;
mod viewer;

use std::process::ExitCode;

use common::{BenchResult, Options, table::Table};

const PARTS: [&str; 3] = ["waits", "beside", "cost"];

fn main() -> ExitCode {
    common::exit(Options::parse(&common::args(), &PARTS).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    let scratch = common::scratch()?;
    let clip = library::hevc_clip(scratch.path())?;

    let mut table = Table::new(options.is_quick);
    if options.wants("waits") {
        viewer::measure_waits(&mut table, &clip, options.is_quick)?;
    }
    if options.wants("beside") {
        viewer::measure_beside(&mut table, &clip)?;
    }
    if options.wants("cost") {
        cost::measure(&mut table, &clip, options.is_quick)?;
    }
    table.close(options.json.as_deref())
}
