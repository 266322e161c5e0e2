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

Videos that the library has stay as they are, unless they are damaged, or named
with --at. The same command resumes. An admin also restores accounts and links.
Exits 8 if the backup is not complete, after it has restored all that is there.";

/// Upload the videos of a backup that the library does not have
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct RestoreArgs {
    #[command(flatten)]
    place: PlaceArgs,
    #[command(flatten)]
    selection: SelectionArgs,
    /// Also this removed account; may be repeated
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
