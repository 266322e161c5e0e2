//! `vsctl backup …`: the library in a folder or a bucket (`backup.md`).
//!
//! Invariants:
//! - A video's record is written once its files are verified and durable, so an interrupted backup
//!   is smaller, but intact.
//! - A run notes what it has to copy before it copies anything, so a smaller backup never passes
//!   for a whole one.
//! - Only `--prune` deletes a video from a backup.

mod access;
mod added_tracks;
mod chat;
mod contents;
mod create;
mod last_run;
mod medium;
mod report;
mod restore;
mod schedule;
mod sinks;
pub(crate) mod snapshot;
mod verify;
mod watching;

use clap::Subcommand;
use vs_core::error::Exit;

use crate::app::App;

/// Copy the library into a folder or S3, and get it back
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl backup create /media/usb/films\n  vsctl backup \
                        restore /media/usb/films")]
pub(crate) enum BackupCommand {
    Create(create::CreateArgs),
    Verify(verify::VerifyArgs),
    Restore(restore::RestoreArgs),
    Schedule(schedule::ScheduleArgs),
}

/// Runs a subcommand of `vsctl backup`.
pub(crate) async fn run(command: BackupCommand, app: &App) -> anyhow::Result<Exit> {
    app.set_interrupt_message(Some("interrupted; the same command goes on".to_owned()));
    match command {
        BackupCommand::Create(args) => create::run(&args, app).await,
        BackupCommand::Verify(args) => verify::run(&args, app).await,
        BackupCommand::Restore(args) => restore::run(&args, app).await,
        BackupCommand::Schedule(args) => schedule::run(&args, app).await,
    }
}
