//! `vsctl verify` of a card against `sha256sum`, with the node on the same machine. Both read the card from its disk.

use std::{
    fs::{self, File},
    process::Command,
};

use vs_client::cli::uncached::evict;

use crate::{
    commands::{seconds_of, vsctl},
    common::{BenchResult, table::run_alternating},
    inputs::{files_in, megabytes_in},
    run::{Comparison, Run},
};

pub(crate) fn measure(run: &mut Run<'_>) -> BenchResult<()> {
    let card = run.empty_folder("card")?;
    for (number, clip) in files_in(&run.inputs.clips()?)?.into_iter().enumerate() {
        fs::hard_link(clip, card.join(format!("C{number:04}.MP4")))?;
        fs::write(card.join(format!("C{number:04}.XML")), number.to_string())?;
    }
    let node = run.library_of(&card)?;
    let files = files_in(&card)?;

    let (ours, theirs) = run_alternating(
        run.rounds,
        |_| seconds_of(vsctl(&node, "verify --copies 1")?.arg(&card)),
        |_| {
            files.iter().try_for_each(|file| evict(&File::open(file)?))?;
            seconds_of(Command::new("sha256sum").args(&files))
        },
    )?;

    let amount = megabytes_in(&card)?;
    let what = &format!("verify a cold card of {amount:.0} MB");
    run.row(
        &Comparison { what, amount, unit: "MB/s", peer: "sha256sum", ratio_min: 1.0 },
        &ours,
        &theirs,
    );
    Ok(())
}
