//! `vsctl backup claim`.

use clap::Args;
use vs_core::error::Exit;
use vsctl_terminal::app::App;

use super::flags::PlaceArgs;

const AFTER_HELP: &str = "\
Examples:
  vsctl backup claim /media/usb/films
  vsctl backup claim s3://films/backup --key-file backup.key

A library whose metadata was recovered may be older than its backup. Run
`vsctl backup restore` first, to bring back the newer changes.";

/// Let a recovered library write to its backup; asks first
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ClaimArgs {
    #[command(flatten)]
    place: PlaceArgs,
}

/// Runs `vsctl backup claim`.
pub(super) async fn run(args: ClaimArgs, app: &App) -> anyhow::Result<Exit> {
    vsctl_backup::claim::run(&args.place.resolve(app).await?.0, app).await?;
    Ok(Exit::Ok)
}
