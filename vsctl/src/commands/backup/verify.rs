//! `vsctl backup verify`: reads a whole backup. It needs no cluster.

use std::path::PathBuf;

use clap::Args;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::shell_quote_path,
};

use super::{
    access::{SavedAccess, shortfall},
    folder::{Backup, Record},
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
    /// The folder of the backup
    dir: PathBuf,
}

/// Runs `vsctl backup verify`.
pub(super) async fn run(args: &VerifyArgs, app: &App) -> anyhow::Result<Exit> {
    let backup = Backup::open(&args.dir)?;
    let mut report = Report::new(app)?;
    check_videos(&backup, &mut report, app).await;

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
        .hint(format!(
            "write it again: `vsctl backup create {} --verify`",
            shell_quote_path(&args.dir)
        ))
        .into())
}

/// Reads the files of every video, and adds the outcomes to the report.
async fn check_videos(backup: &Backup, report: &mut Report<'_>, app: &App) {
    let total = backup.records.len() as u64;
    let reporter = app.progress_reporter();
    let task = reporter.task("verify");
    task.start_stage("reading", "videos", 0, total, "videos");
    for (record, done) in backup.records.values().zip(1..) {
        let checked = check_files(backup, record).await;
        let outcome = checked.map(|bytes| Outcome { status: Status::Intact, bytes });
        report.add(record.id, &record.title, outcome);
        task.set(done, total);
    }
    drop(task);

    report.add_unreadable(&backup.unreadable);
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
        if !backup.is_intact(file).await {
            return Err(Failure::new(
                ErrorCode::Integrity,
                format!("{} is damaged or missing", backup.root.join(&file.path).display()),
            ));
        }
    }
    Ok(record.files.iter().map(|file| file.bytes).sum())
}
