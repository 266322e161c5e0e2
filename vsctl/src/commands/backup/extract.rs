//! `vsctl backup extract`.

use std::path::PathBuf;

use clap::Args;
use vs_core::error::Exit;
use vsctl_backup::medium::folder::check_parent_exists;
use vsctl_terminal::app::App;

use super::{
    flags::{PlaceArgs, SelectionArgs},
    report,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup extract /media/usb/films --to ~/Videos
  vsctl backup extract s3://films/backup --key-file backup.key --to ~/Videos

It needs no running library. The same command resumes, and no file is replaced.";

/// Write the files of a backup into a folder, named by title
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ExtractArgs {
    #[command(flatten)]
    place: PlaceArgs,
    #[command(flatten)]
    selection: SelectionArgs,
    /// The folder for the files
    #[arg(long, value_name = "DIR")]
    to: PathBuf,
}

/// Runs `vsctl backup extract`.
pub(super) async fn run(args: ExtractArgs, app: &App) -> anyhow::Result<Exit> {
    let mut report = report::begin(app)?;
    check_parent_exists(&args.to)?;
    let backup = args.place.open().await?;

    let incomplete =
        vsctl_backup::extract::run(&backup, &args.selection.into(), &args.to, &mut report, app)
            .await?;
    report::finish(report, "written", Vec::from_iter(incomplete), app)
}
