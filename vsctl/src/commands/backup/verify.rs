//! `vsctl backup verify`: reads a whole backup. It needs no cluster.

use std::path::PathBuf;

use clap::Args;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::shell_quote_path,
};

use super::{
    folder::{Backup, Record},
    report::{Outcome, Report},
};
use crate::app::App;

/// Check every file of a backup against its SHA-256
#[derive(Args, Debug)]
#[command(
    after_help = "Examples:\n  vsctl backup verify /media/usb/films\n  vsctl backup verify /media/usb/films -o jsonl\n\n\
                  Exits 8 when something is damaged or missing."
)]
pub(crate) struct VerifyArgs {
    /// The folder of the backup
    dir: PathBuf,
}

pub(super) async fn run(args: &VerifyArgs, app: &App) -> anyhow::Result<Exit> {
    let (backup, mut report) = (Backup::open(&args.dir)?, Report::new(app)?);
    let (task, total) = (app.progress_reporter().task("verify"), backup.records.len() as u64);
    task.start_stage("reading", "videos", 0, total, "videos");
    for (record, done) in backup.records.values().zip(1..) {
        report.add(record.id, &record.title, check_files(&backup, record).await);
        task.set(done, total);
    }
    drop(task);
    backup
        .unreadable
        .iter()
        .for_each(|(id, failure)| report.add(*id, "a video", Err(failure.clone())));
    let mut failures = report.print("read")?;
    if !backup.has_header {
        failures.push(Failure::new(
            ErrorCode::Integrity,
            "backup.json, which has the settings, is missing",
        ));
    }
    if failures.is_empty() {
        return Ok(Exit::Ok);
    }
    let failure = failures
        .iter()
        .fold(Failure::new(ErrorCode::Integrity, "the backup is damaged"), |all, one| {
            all.because(&one.what)
        });
    Err(failure
        .hint(format!(
            "write it again: `vsctl backup create {} --verify`",
            shell_quote_path(&args.dir)
        ))
        .into())
}

pub(super) async fn check_files(backup: &Backup, record: &Record) -> Outcome {
    for file in &record.files {
        if !backup.is_intact(file).await {
            return Err(Failure::new(
                ErrorCode::Integrity,
                format!("{} is damaged or missing", backup.root.join(&file.path).display()),
            ));
        }
    }
    Ok(("ok", record.files.iter().map(|file| file.bytes).sum()))
}
