//! `vsctl backup ls`: the runs that a backup keeps. It needs no cluster.

use clap::Args;
use vs_core::error::Exit;
use vs_json::values::{Timestamp, timestamp};
use vsctl_backup::format::{contents::Record, history::History, runs::Run};
use vsctl_terminal::{
    app::App,
    output::{
        self, human,
        schema::{Column, Schema, keys, row},
    },
};

use super::flags::PlaceArgs;

const AFTER_HELP: &str = "\
Examples:
  vsctl backup ls /media/usb/films
  vsctl backup ls s3://films/backup --key-file backup.key -o json

To use a run, pass its time to `restore` or `extract` with --at.";

/// List the runs in a backup, newest first
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct LsArgs {
    #[command(flatten)]
    place: PlaceArgs,
}

row! {
    /// `records` are those of the videos that the library had then.
    struct RunRow(run: Run, records: &[&Record]) {
        at: Option<Timestamp> = timestamp(run.date_ms()),
        videos: usize = records.len(),
        bytes: u64 = records.iter().flat_map(|record| &record.files).map(|file| file.bytes).sum(),
        complete: bool = run.is_complete,
        /// When a recovered library claimed the backup after this run.
        claimed_at: Option<Timestamp> = run.claimed_at_ms.and_then(timestamp),
    }
}

static RUNS: Schema = Schema {
    id: "at",
    keys: keys::<RunRow>,
    columns: &[
        Column::text("at", "RUN"),
        Column::custom("at", "AGE", |run, style| human::when_of(run, "at", style)),
        Column::number("videos", "VIDEOS"),
        Column::bytes("bytes", "SIZE"),
        Column::custom("complete", "STATE", |run, _| {
            if run["complete"] == true { "complete" } else { "incomplete" }.to_owned()
        })
        .essential(),
        Column::time("claimed_at", "CLAIMED").wide(),
    ],
};

/// Runs `vsctl backup ls`.
pub(super) async fn run(args: LsArgs, app: &App) -> anyhow::Result<Exit> {
    RUNS.check(&app.style)?;
    let backup = args.place.open().await?;
    let history = History::read(&backup)?;
    for failure in history.unreadable.values() {
        app.ui.message(&format!("! {}", failure.what));
    }

    let row_of = |run: &Run| {
        let records =
            backup.records.values().filter_map(|current| history.record_at(current, *run));
        RunRow::new(*run, &Vec::from_iter(records.filter(|record| !record.is_removed)))
    };
    let rows: Vec<_> = history.runs.items.iter().rev().map(row_of).collect();
    output::list(&app.style, &RUNS, &rows, None)?;
    Ok(Exit::Ok)
}
