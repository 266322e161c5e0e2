//! `vsctl backup ls`: the runs that a backup keeps, or its videos. It needs no cluster.

use std::cmp::Reverse;

use clap::Args;
use vs_core::error::Exit;
use vs_json::values::{Timestamp, timestamp};
use vsctl_backup::format::{contents::Record, history::History, runs::Run};
use vsctl_base::text::short_id;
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
  vsctl backup ls /media/usb/films --videos
  vsctl backup ls s3://films/backup --key-file backup.key -o json

To use a run, pass its time to `restore` or `extract` with --at.";

/// List the runs or the videos in a backup, newest first
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct LsArgs {
    #[command(flatten)]
    place: PlaceArgs,
    /// List the videos, without reading their files
    #[arg(long)]
    videos: bool,
}

row! {
    /// `records` are those of the videos that the library had then.
    struct RunRow(run: Run, records: &[&Record]) {
        at: Option<Timestamp> = timestamp(run.date_ms()),
        videos: usize = records.iter().filter(|record| record.pack().is_none()).count(),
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

row! {
    struct SavedVideoRow(record: &Record) {
        id: String = record.id.to_string(),
        title: String = record.title.clone(),
        bytes: u64 = record.files.iter().map(|file| file.bytes).sum(),
        created_at: Option<Timestamp> = timestamp(record.created_at_ms),
        /// Whether it had left the library by the last run.
        removed: bool = record.is_removed,
    }
}

static VIDEOS: Schema = Schema {
    id: "id",
    keys: keys::<SavedVideoRow>,
    columns: &[
        Column::custom("id", "ID", |video, _| short_id(&human::text(video, "id"))).essential(),
        Column::text("title", "TITLE").essential().elastic(),
        Column::bytes("bytes", "SIZE"),
        Column::time("created_at", "CREATED"),
        Column::custom("removed", "STATE", |video, _| {
            if video["removed"] == true { "removed" } else { "current" }.to_owned()
        }),
    ],
};

async fn list_videos(place: PlaceArgs, app: &App) -> anyhow::Result<Exit> {
    VIDEOS.check(&app.style)?;
    let backup = place.open(app).await?;

    let mut records =
        Vec::from_iter(backup.records.values().filter(|record| record.pack().is_none()));
    records.sort_by_key(|record| Reverse(record.created_at_ms));
    output::list(
        &app.style,
        &VIDEOS,
        &Vec::from_iter(records.into_iter().map(SavedVideoRow::new)),
        None,
    )?;

    // A list that is missing videos must not pass for a whole one.
    backup.unreadable.into_values().next().map_or(Ok(Exit::Ok), |failure| Err(failure.into()))
}

/// Runs `vsctl backup ls`.
pub(super) async fn run(args: LsArgs, app: &App) -> anyhow::Result<Exit> {
    if args.videos {
        return list_videos(args.place, app).await;
    }

    RUNS.check(&app.style)?;
    let backup = args.place.open(app).await?;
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
