//! Times everyday commands on one node, beside the tools that people use for plain files: `make bench BENCH=files`.
//!
//! Each part runs on a small and a large input. Figures are rates, so a ratio above 1 means that V-Stack is faster. A peer that
//! does not sync what it writes is followed by `sync`.

#[path = "../common/mod.rs"]
mod common;

mod backups;
mod card;
mod clips;
mod commands;
mod cut;
mod inputs;
mod run;
mod thumbnails;

use std::process::ExitCode;

use crate::{
    common::{BenchResult, Options, table::Table},
    inputs::{Inputs, Size},
    run::Run,
};

type Part = fn(&mut Run<'_>) -> BenchResult<()>;

const PARTS: [(&str, Part); 7] = [
    ("again", clips::measure_upload_again),
    ("clips", clips::measure_uploads),
    ("thumbnails", thumbnails::measure),
    ("backups", backups::measure_tiny_videos),
    ("restore", backups::measure_restore),
    ("cut", cut::measure),
    ("card", card::measure),
];

fn main() -> ExitCode {
    let names = PARTS.map(|(name, _)| name);
    common::exit(Options::parse(&common::args(), &names).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    let root = common::scratch()?;
    let mut table = Table::new(options.is_quick);
    let (sizes, rounds): (&[Size], _) =
        if options.is_quick { (&[Size::Small], 1) } else { (&[Size::Small, Size::Large], 3) };

    for size in sizes.iter().copied() {
        let inputs = Inputs::new(&root.path().join(format!("{size:?}")), size);
        for (name, part) in PARTS.into_iter().filter(|(name, _)| options.wants(name)) {
            let dir = tempfile::Builder::new().prefix(name).tempdir_in(root.path())?;
            part(&mut Run { table: &mut table, inputs: &inputs, dir: dir.path(), rounds })?;
        }
    }
    table.close(options.json.as_deref())
}
