//! `vsctl backup …`: the library in a folder or a bucket (`operate/backup.md`).

mod claim;
mod create;
pub(crate) mod export;
mod extract;
pub(crate) mod flags;
mod forget;
mod ls;
mod read;
mod report;
mod restore;
mod schedule;
pub(crate) mod snapshot;
mod supervised;
mod target;
mod verify;

use clap::Subcommand;
use vs_core::error::Exit;
use vsctl_terminal::app::App;

/// Back up the library to a folder or S3, and restore it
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
    Forget(forget::ForgetArgs),
    #[command(hide = true)]
    Read(read::ReadArgs),
}

/// Runs a subcommand of `vsctl backup`.
pub(crate) async fn run(command: BackupCommand, app: &App) -> anyhow::Result<Exit> {
    app.ui.set_interrupt_message(Some("interrupted; rerun the command to resume".to_owned()));
    match command {
        BackupCommand::Create(args) => create::run(args, app).await,
        BackupCommand::Verify(args) => verify::run(args, app).await,
        BackupCommand::Restore(args) => restore::run(args, app).await,
        BackupCommand::Ls(args) => ls::run(args, app).await,
        BackupCommand::Extract(args) => extract::run(args, app).await,
        BackupCommand::Claim(args) => claim::run(args, app).await,
        BackupCommand::Schedule(args) => schedule::run(&args, app).await,
        BackupCommand::Forget(args) => forget::run(args, app).await,
        BackupCommand::Read(args) => read::run(args, app).await,
    }
}
