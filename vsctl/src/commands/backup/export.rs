//! `vsctl export`.

use std::path::PathBuf;

use clap::{Args, ValueHint};
use vs_core::error::Exit;
use vs_export::tree_folder::create_private;
use vsctl_backup::medium::folder::check_parent_exists;
use vsctl_terminal::app::App;

use super::report;
use crate::commands::download::as_uploaded::{self, TreeRequest};

const AFTER_HELP: &str = "\
Examples:
  vsctl export /media/usb/library
  vsctl export /media/usb/library --dry-run

Exports the videos with their subtitles, images, details and playlists.
Rerun the command to resume. To import an export, run `vsctl upload -r DIR`.";

/// Write the whole library into a folder, as plain files
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ExportArgs {
    /// A new folder, or an earlier export
    #[arg(value_hint = ValueHint::DirPath)]
    dir: PathBuf,
    /// Write only the files, under their uploaded paths
    #[arg(long)]
    as_uploaded: bool,
}

/// Runs `vsctl export`.
pub(crate) async fn run(args: ExportArgs, app: &App) -> anyhow::Result<Exit> {
    check_parent_exists(&args.dir)?;
    if args.as_uploaded {
        if !app.dry_run {
            create_private(&args.dir)?;
        }
        return Box::pin(as_uploaded::run(TreeRequest::of_library(&args.dir), app)).await;
    }

    let mut report = report::begin(app)?;

    app.ui.set_interrupt_message(Some("interrupted; rerun the command to resume".to_owned()));
    vsctl_backup::export::from_library::run(&args.dir, &mut report, app).await?;
    report::finish(report, "written", Vec::new(), app)
}
