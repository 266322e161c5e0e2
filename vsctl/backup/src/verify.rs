//! Reads a whole backup. It needs no cluster.

use std::collections::BTreeSet;

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vs_wire::v1;
use vsctl_base::{calls::find_cluster, context::Context};

use crate::{
    format::{
        contents::{Backup, Record, TrackFile},
        history::History,
        reading::Reading,
        row_history::RowHistory,
        rows::LINKS,
        tables::Tables,
    },
    known::{self, BackupRegistration, LIBRARY_TIMEOUT},
    medium::{files::damaged_or_missing, place::BackupPlace},
    report::{Outcome, Report, Status},
    tables::save::{shortfall, summary},
};

/// Opens a backup from its medium, and not from the page cache. If it is not there, the library is told.
pub async fn open(place: &BackupPlace, context: &Context) -> Result<Backup, Failure> {
    let medium = place.open().await?;
    if !Backup::exists(&medium) {
        known::report_absence(&medium, context).await;
    }

    medium.evict_documents()?;
    Backup::open(medium)
}

/// Verifies every file. Returns what is damaged or missing, if anything is.
pub async fn run(
    backup: &Backup,
    report: &mut Report<'_>,
    context: &Context,
) -> Result<Option<Failure>, Failure> {
    let history = History::read(backup)?;
    let damaged_videos = check_videos(backup, &history, report, context).await?;

    let incomplete = backup.check_complete(context).err();
    let tables = Tables::read(backup);
    print_accounts(backup, &tables, context);

    // A file that only another user may read is not damaged.
    let mut failures = report.failures.clone();
    failures.extend(tables.damage().cloned());
    failures.extend(RowHistory::read(backup).err().filter(|it| it.code != ErrorCode::LocalFile));
    failures.extend(history.unreadable.into_values().next());
    if !backup.has_header {
        failures
            .push(Failure::new(ErrorCode::Integrity, "the settings file backup.json is missing"));
    }

    if !context.dry_run {
        note_result(backup, damaged_videos, failures.is_empty(), context).await;
    }

    // A backup that is incomplete but not damaged has its own error and hint.
    if failures.is_empty() {
        return Ok(incomplete);
    }

    let mut failure = Failure::new(ErrorCode::Integrity, "the backup is damaged");
    failure.why.extend(failures.into_iter().map(|one| one.what));
    failure.why.extend(incomplete.into_iter().flat_map(|incomplete| incomplete.why));
    Ok(Some(
        failure.hint(format!(
            "rewrite it: `vsctl backup create {} --verify`",
            backup.medium.arguments
        )),
    ))
}

/// Reads the files of every video in all runs, and adds the outcomes to the report. Returns the
/// videos with a damaged file.
async fn check_videos(
    backup: &Backup,
    history: &History,
    report: &mut Report<'_>,
    context: &Context,
) -> Result<BTreeSet<VideoId>, Failure> {
    let total = backup.records.len() as u64;
    let reporter = context.ui.progress_reporter();
    let task = reporter.task("verify");
    task.start_stage("reading", "videos", 0, total, "videos");

    report.note_packs(backup.records.values());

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
async fn note_result(
    backup: &Backup,
    damaged: BTreeSet<VideoId>,
    is_intact: bool,
    context: &Context,
) {
    let damaged_videos = (damaged.len() + backup.unreadable.len()) as u64;
    if !damaged.is_empty() {
        let mut reading = Reading::read(backup);
        reading.damaged = damaged;
        drop(reading.save(backup).await);
    }

    let tell_library = async {
        let library = BackupRegistration::fetch(&backup.medium.place, context).await.ok()?;
        let known = library.backup?;
        if find_cluster(context).await.ok()? == backup.header.cluster {
            let all_read_at_ms = context.began_at_ms;
            // Damaged videos are counted. Any other damage leaves its videos unknown until the next run.
            let coverage = if is_intact || damaged_videos > 0 { known.coverage } else { None };
            known::note(
                v1::KnownBackup { all_read_at_ms, damaged_videos, coverage, ..known },
                context,
            )
            .await;
        }
        Some(())
    };
    drop(tokio::time::timeout(LIBRARY_TIMEOUT, Box::pin(tell_library)).await);
}

/// Prints what the backup has of accounts and links, or what it is missing.
fn print_accounts(backup: &Backup, tables: &Tables, context: &Context) {
    let links = tables.by_name.get(LINKS).map(|links| &links.table);
    if let Some(denied) = tables.failures.iter().find(|it| it.code == ErrorCode::LocalFile) {
        context.ui.message(&format!("! cannot check accounts and links: {}", denied.what));
    } else if let Some(shortfall) = shortfall(backup, tables, context) {
        context.ui.message(&format!("! {shortfall}"));
    } else if let Some(summary) = tables.accounts().and_then(|it| summary(&it.table, links)) {
        context.ui.message(&format!("✓ {summary}"));
    }
}

/// Checks files against their SHA-256, and returns their total size.
pub(crate) async fn check_files(backup: &Backup, files: &[TrackFile]) -> Result<u64, Failure> {
    for file in files {
        if !backup.is_intact(file).await? {
            return Err(damaged_or_missing(&backup.root.join(&file.path)));
        }
    }
    Ok(files.iter().map(|file| file.bytes).sum())
}

/// Fails if a record does not have all that its video had.
pub(crate) fn check_whole(record: &Record) -> Result<(), Failure> {
    let missing = record.missing_tracks();
    if missing.is_empty() {
        return Ok(());
    }
    let what = format!("the backup is missing its {}", missing.join(" and its "));
    Err(Failure::new(ErrorCode::Integrity, what))
}
