//! `vsctl backup restore`.

use clap::Args;
use vs_core::{
    error::{Exit, Failure},
    text::sanitize,
};
use vs_library::folder::FolderPath;
use vsctl_backup::{
    format::contents::Backup,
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
with --at. Removed videos come back private, and only if named or with --removed.
Rerun to resume. If the backup is incomplete, restores what it can, then exits 8.";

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
    let backup = args.place.open(app).await?;
    let mut selection = Selection::from(args.selection);
    if app.is_interactive() {
        find_by_words(&mut selection, &backup, app).await?;
    }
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

/// Replaces each name that is only some words of a title by the id of that video, and asks if several have them.
async fn find_by_words(
    selection: &mut Selection,
    backup: &Backup,
    app: &App,
) -> Result<(), Failure> {
    for name in &mut selection.videos {
        let matches = Selection::matches_by_words(backup, name);
        let options = Vec::from_iter(
            matches.iter().map(|it| sanitize(&format!("{}  {}", it.id.short(), it.title))),
        );
        let chosen = match options.as_slice() {
            [] => continue,
            [only] => {
                app.ui.message(&format!("using {only}"));
                0
            }
            _ => {
                app.choose(&sanitize(&format!("several videos match `{name}`:")), &options).await?
            }
        };
        *name = matches[chosen].id.to_string();
    }
    Ok(())
}
