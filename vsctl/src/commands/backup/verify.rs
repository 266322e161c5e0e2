//! `vsctl backup verify`: reads a whole backup. It needs no cluster.

use std::{collections::BTreeSet, time::Duration};

use clap::Args;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::VideoId,
};
use vs_wire::v1;

use super::{
    access::{SavedAccess, shortfall},
    channels,
    contents::{Backup, Record, TrackFile},
    history::History,
    known::{self, BackupRegistration},
    medium::{files::damaged_or_missing, place::BackupPlace},
    playlists,
    reading::Reading,
    report::{Outcome, Report, Status},
    sinks, sources, watching,
};
use crate::{app::App, commands::upload::find_cluster};

/// How long a library that may not be there is waited for.
const LIBRARY_TIMEOUT: Duration = Duration::from_secs(5);

/// Check every file of a backup against its SHA-256
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl backup verify /media/usb/films\n  vsctl backup verify \
                        /media/usb/films -o jsonl\n\nExits 8 when something is damaged or \
                        missing, or the last run did not end.")]
pub(crate) struct VerifyArgs {
    #[command(flatten)]
    place: BackupPlace,
}

/// Runs `vsctl backup verify`.
pub(super) async fn run(args: &VerifyArgs, app: &App) -> anyhow::Result<Exit> {
    let backup = Backup::open(args.place.open().await?)?;
    let mut report = Report::new(app)?;
    let history = History::read(&backup)?;
    let damaged_videos = check_videos(&backup, &history, &mut report, app).await?;
    if !app.dry_run {
        note_result(&backup, damaged_videos, app).await;
    }

    let incomplete = backup.check_complete(app).err();
    // A file that only another user may read is not damaged.
    let unreadable = [
        watching::read(&backup).err(),
        sinks::read(&backup).err(),
        channels::read(&backup).err(),
        playlists::read(&backup).err(),
        sources::read(&backup).err(),
    ];
    let damaged =
        unreadable.into_iter().flatten().find(|failure| failure.code != ErrorCode::LocalFile);
    let access = check_access(&backup, app).err().or(damaged);
    let access = access.or(history.unreadable.into_values().next());
    let mut failures = report.print("read", incomplete.is_none() && access.is_none())?;
    failures.extend(access);
    if !backup.has_header {
        failures.push(Failure::new(
            ErrorCode::Integrity,
            "backup.json, which has the settings, is missing",
        ));
    }

    // A backup that is incomplete but not damaged has its own error and hint.
    if failures.is_empty() {
        return incomplete.map_or(Ok(Exit::Ok), |failure| Err(failure.into()));
    }

    let mut failure = Failure::new(ErrorCode::Integrity, "the backup is damaged");
    failure.why.extend(failures.into_iter().map(|one| one.what));
    failure.why.extend(incomplete.into_iter().flat_map(|incomplete| incomplete.why));
    Err(failure
        .hint(format!("write it again: `vsctl backup create {} --verify`", backup.medium.arguments))
        .into())
}

/// Reads the files of every video in all runs, and adds the outcomes to the report. Returns the
/// videos with a damaged file.
async fn check_videos(
    backup: &Backup,
    history: &History,
    report: &mut Report<'_>,
    app: &App,
) -> Result<BTreeSet<VideoId>, Failure> {
    let total = backup.records.len() as u64;
    let reporter = app.progress_reporter();
    let task = reporter.task("verify");
    task.start_stage("reading", "videos", 0, total, "videos");

    let mut damaged = BTreeSet::new();
    for (record, done) in backup.records.values().zip(1..) {
        let files = [record.files.clone(), history.earlier_files(record)].concat();
        let checked = match check_files(backup, &files).await {
            Err(failure) if backup.medium.is_outage(&failure) => return Err(failure),
            checked => checked,
        };
        damaged.extend(checked.is_err().then_some(record.id));

        let whole = checked.and_then(|bytes| check_whole(record).map(|()| bytes));
        let outcome = whole.map(|bytes| Outcome { status: Status::Intact, bytes });
        report.add(record.id, &record.title, outcome);
        task.set(done, total);
    }
    drop(task);

    report.add_unreadable(&backup.unreadable);
    Ok(damaged)
}

/// Tells the next run which videos to repair, and `vsctl doctor` what was found. A backup is often
/// verified on a disk that is read-only, or far from its library, so neither has to work.
async fn note_result(backup: &Backup, damaged: BTreeSet<VideoId>, app: &App) {
    let damaged_videos = (damaged.len() + backup.unreadable.len()) as u64;
    if !damaged.is_empty() {
        let mut reading = Reading::read(backup);
        reading.damaged = damaged;
        drop(reading.save(backup).await);
    }

    let tell_library = async {
        let library = BackupRegistration::fetch(&backup.medium.place, app).await.ok()?;
        let known = library.backup?;
        if find_cluster(app).await.ok()? == backup.header.cluster {
            let all_read_at_ms = app.style.now_ms;
            known::note(v1::KnownBackup { all_read_at_ms, damaged_videos, ..known }, app).await;
        }
        Some(())
    };
    drop(tokio::time::timeout(LIBRARY_TIMEOUT, Box::pin(tell_library)).await);
}

/// Checks the file of accounts and links, and prints what it holds or what is missing from it.
fn check_access(backup: &Backup, app: &App) -> Result<(), Failure> {
    let saved = match SavedAccess::read(backup) {
        // Only the user who saved the file may read it, so this is no damage.
        Err(failure) if failure.code == ErrorCode::LocalFile => {
            app.print_message(&format!("! accounts and links are not checked: {}", failure.what));
            return Ok(());
        }
        saved => saved?,
    };

    match (shortfall(backup, saved.as_ref(), app), saved) {
        (Some(shortfall), _) => app.print_message(&format!("! {shortfall}")),
        (None, Some(saved)) => app.print_message(&format!("✓ {}", saved.summary())),
        (None, None) => {}
    }
    Ok(())
}

/// Checks files against their SHA-256, and returns their total size.
pub(super) async fn check_files(backup: &Backup, files: &[TrackFile]) -> Result<u64, Failure> {
    for file in files {
        if !backup.is_intact(file).await? {
            return Err(damaged_or_missing(&backup.root.join(&file.path)));
        }
    }
    Ok(files.iter().map(|file| file.bytes).sum())
}

/// Fails if a record does not have all that its video had.
pub(super) fn check_whole(record: &Record) -> Result<(), Failure> {
    let missing = record.missing_tracks();
    if missing.is_empty() {
        return Ok(());
    }
    let what = format!("the backup does not have its {}", missing.join(" and its "));
    Err(Failure::new(ErrorCode::Integrity, what))
}
