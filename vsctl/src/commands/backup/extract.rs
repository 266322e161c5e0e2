//! `vsctl backup extract`.

use std::path::PathBuf;

use clap::Args;
use vs_core::error::{ErrorCode, Exit, Failure};
use vsctl_backup::{extract::Layout, medium::folder::check_parent_exists, selection::Selection};
use vsctl_terminal::app::App;

use super::{
    flags::{PlaceArgs, SelectionArgs},
    report,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup extract /media/usb/films --to ~/Videos
  vsctl backup extract s3://films/backup --key-file backup.key --to ~/Videos

Works without a running cluster. Rerun to resume. No files are overwritten.";

/// Write the files of a backup into a folder, named by title
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ExtractArgs {
    #[command(flatten)]
    place: PlaceArgs,
    #[command(flatten)]
    selection: SelectionArgs,
    /// Output folder
    #[arg(long, value_name = "DIR")]
    to: PathBuf,
    /// Add details, playlists and checksums, as `vsctl export` does
    #[arg(long)]
    export: bool,
    /// Write every file under its uploaded path
    #[arg(long, conflicts_with = "export")]
    as_uploaded: bool,
}

/// Runs `vsctl backup extract`.
pub(super) async fn run(args: ExtractArgs, app: &App) -> anyhow::Result<Exit> {
    let mut report = report::begin(app)?;
    check_parent_exists(&args.to)?;
    let selection = Selection::from(args.selection);
    if args.export && !selection.is_whole_backup() {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "`--export` always extracts all videos of the latest run",
        )
        .hint("remove `--export`, or remove the video arguments and `--at`")
        .into());
    }

    let backup = args.place.open(app).await?;

    let layout = match (args.export, args.as_uploaded) {
        (true, _) => Layout::Export,
        (false, true) => Layout::AsUploaded,
        (false, false) => Layout::ByTitle,
    };
    let incomplete =
        vsctl_backup::extract::run(&backup, &selection, &args.to, layout, &mut report, app).await?;
    report::finish(report, "written", incomplete, app)
}
