//! `vsctl backup forget`.

use std::path::Path;

use clap::Args;
use vs_client::rpc;
use vs_core::{bucket::Place, error::Exit, text::sanitize};
use vs_wire::v1;
use vsctl_backup::medium::{folder::place_of, place::is_in_bucket};
use vsctl_terminal::app::App;

const AFTER_HELP: &str = "\
Examples:
  vsctl backup forget usb
  vsctl backup forget /media/usb/films

Its videos no longer count as backed up, and its schedule is turned off. No
files are deleted, so the backup can still be restored if it turns up again.";

/// Forget a backup that is lost or dead; asks first
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ForgetArgs {
    /// Its name or place, as `vsctl status` shows it
    name: String,
}

/// Runs `vsctl backup forget`.
pub(super) async fn run(ForgetArgs { name }: ForgetArgs, app: &App) -> anyhow::Result<Exit> {
    let name = if is_in_bucket(&name) {
        name.parse::<Place>()?.to_string()
    } else if name.contains('/') {
        place_of(Path::new(&name))
    } else {
        name
    };
    let request = v1::ForgetBackupRequest { name, dry_run: true };
    let backup = app.query(request, rpc!(backup.forget_backup)).await?;

    let named = sanitize(&format!("the backup in {}", backup.place));
    let schedule = if backup.is_scheduled {
        sanitize(&format!(" and its schedule `{}`", backup.name))
    } else {
        String::new()
    };
    if !app.dry_run {
        app.ui.confirm(&format!("no files are deleted; forget {named}{schedule}?")).await?;
        let request = v1::ForgetBackupRequest { name: backup.place, dry_run: false };
        app.mutate(request, rpc!(backup.forget_backup)).await?;
    }

    app.report_change(
        &format!("forget {named}{schedule}"),
        &format!("forgot {named}{schedule}; no files were deleted"),
    );
    Ok(Exit::Ok)
}
