//! `vsctl backup …`: the library in a folder or a bucket (`operate/backup.md`).
//!
//! Invariants:
//! - A video's record is written once its files are verified and durable, so an interrupted backup
//!   is smaller, but intact.
//! - A run notes what it has to copy before it copies anything, so a smaller backup never passes
//!   for a whole one.
//! - Only `--prune` deletes a video from a backup.

mod access;
mod added_tracks;
mod channels;
mod chat;
mod claim;
mod contents;
mod copier;
mod create;
mod extract;
mod guards;
mod heal;
mod history;
mod joined;
mod known;
mod last_run;
mod ls;
mod media_centre;
mod medium;
mod playlists;
mod prune;
mod reading;
mod report;
mod reset;
mod restore;
mod restore_details;
mod restore_present;
mod restore_upload;
mod restorer;
mod runs;
mod salvage;
mod schedule;
mod selection;
mod sidecars;
mod sinks;
pub(crate) mod snapshot;
mod sources;
mod supervised;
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
    #[command(alias = "list")]
    Ls(ls::LsArgs),
    Restore(restore::RestoreArgs),
    Extract(extract::ExtractArgs),
    Claim(claim::ClaimArgs),
    Schedule(schedule::ScheduleArgs),
}

/// Runs a subcommand of `vsctl backup`.
pub(crate) async fn run(command: BackupCommand, app: &App) -> anyhow::Result<Exit> {
    app.set_interrupt_message(Some("interrupted; the same command goes on".to_owned()));
    match command {
        BackupCommand::Create(args) => create::run(&args, app).await,
        BackupCommand::Verify(args) => verify::run(&args, app).await,
        BackupCommand::Restore(args) => restore::run(&args, app).await,
        BackupCommand::Ls(args) => ls::run(&args, app).await,
        BackupCommand::Extract(args) => extract::run(&args, app).await,
        BackupCommand::Claim(args) => claim::run(&args, app).await,
        BackupCommand::Schedule(args) => schedule::run(&args, app).await,
    }
}
