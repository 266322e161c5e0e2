//! `vsctl backup verify`: reads a whole backup. It needs no cluster.

use clap::Args;
use vs_core::error::{ErrorCode, Exit, Failure};

use super::{
    access::{SavedAccess, shortfall},
    contents::{Backup, Record},
    medium::{
        files::{damaged_or_missing, is_outage},
        place::BackupPlace,
    },
    report::{Outcome, Report, Status},
    sinks, watching,
};
use crate::app::App;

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
    check_videos(&backup, &mut report, app).await?;

    let incomplete = backup.check_complete(app).err();
    // A file that only another user may read is not damaged.
    let unreadable = [watching::read(&backup).err(), sinks::read(&backup).err()];
    let damaged =
        unreadable.into_iter().flatten().find(|failure| failure.code != ErrorCode::LocalFile);
    let access = check_access(&backup, app).err().or(damaged);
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

/// Reads the files of every video, and adds the outcomes to the report.
async fn check_videos(backup: &Backup, report: &mut Report<'_>, app: &App) -> Result<(), Failure> {
    let total = backup.records.len() as u64;
    let reporter = app.progress_reporter();
    let task = reporter.task("verify");
    task.start_stage("reading", "videos", 0, total, "videos");
    for (record, done) in backup.records.values().zip(1..) {
        let checked = match check_files(backup, record).await {
            Err(failure) if is_outage(&failure) => return Err(failure),
            checked => checked,
        };
        let outcome = checked.map(|bytes| Outcome { status: Status::Intact, bytes });
        report.add(record.id, &record.title, outcome);
        task.set(done, total);
    }
    drop(task);

    report.add_unreadable(&backup.unreadable);
    Ok(())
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

/// Checks the files of a video against their SHA-256, and returns their total size.
pub(super) async fn check_files(backup: &Backup, record: &Record) -> Result<u64, Failure> {
    for file in &record.files {
        if !backup.is_intact(file).await? {
            return Err(damaged_or_missing(&backup.root.join(&file.path)));
        }
    }
    Ok(record.files.iter().map(|file| file.bytes).sum())
}
