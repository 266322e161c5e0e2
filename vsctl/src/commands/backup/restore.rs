//! `vsctl backup restore`.

use clap::Args;
use vs_core::error::Exit;
use vs_library::folder::FolderPath;
use vsctl_backup::{
    restore::{named::NamedRows, run::restore},
    selection::Selection,
};
use vsctl_terminal::app::App;

use super::{
    flags::{PlaceArgs, SelectionArgs},
    report,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup restore /media/usb/films
  vsctl backup restore /media/usb/films \"Big Buck Bunny\" --at 2026-11-21

Videos already in the library are not changed, unless they are damaged or named
with --at. Rerun to resume. For admins, accounts and links are restored too.
If the backup is incomplete, restores everything it can, then exits 8.";

/// Restore missing videos from a backup
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct RestoreArgs {
    #[command(flatten)]
    place: PlaceArgs,
    #[command(flatten)]
    selection: SelectionArgs,
    /// Restore a removed account; may be repeated
    #[arg(long = "account", value_name = "NAME", conflicts_with_all = ["videos", "at"])]
    accounts: Vec<String>,
    /// Only this playlist; may be repeated
    #[arg(long = "playlist", value_name = "NAME", conflicts_with_all = ["videos", "removed", "accounts"])]
    playlists: Vec<String>,
    /// Only this live channel; may be repeated
    #[arg(long = "channel", value_name = "NAME", conflicts_with_all = ["videos", "removed", "accounts"])]
    channels: Vec<String>,
    /// Only this folder's viewers; may be repeated
    #[arg(long = "folder", value_name = "PATH", conflicts_with_all = ["videos", "removed", "accounts"])]
    #[arg(value_parser = FolderPath::parse)]
    folders: Vec<FolderPath>,
}

/// Runs `vsctl backup restore`.
pub(super) async fn run(args: RestoreArgs, app: &App) -> anyhow::Result<Exit> {
    let backup = args.place.open().await?;
    let selection = Selection::from(args.selection);
    let named =
        NamedRows { playlists: args.playlists, channels: args.channels, folders: args.folders };
    if !named.is_empty() {
        named.restore(&backup, selection.at, app).await?;
        return Ok(Exit::Ok);
    }

    let mut report = report::begin(app)?;

    let others = restore(&backup, &selection, &args.accounts, &mut report, app).await?;
    report::finish(report, "uploaded", others, app)
}
