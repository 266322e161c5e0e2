//! `vsctl backup claim`: lets a recovered library write to its backup again.

use clap::Args;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vs_json::values::timestamp;

use super::{
    contents::Backup,
    history::History,
    known::BackupRegistration,
    medium::{files::Medium, place::BackupPlace},
    runs::Run,
};
use crate::{app::App, commands::upload::find_cluster};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup claim /media/usb/films
  vsctl backup claim s3://films/backup --key-file backup.key

A library whose metadata was recovered may be older than its backup. Run
`vsctl backup restore` first, which brings the newer changes back.";

/// Let a recovered library write to its backup; asks first
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ClaimArgs {
    #[command(flatten)]
    place: BackupPlace,
}

/// Runs `vsctl backup claim`.
pub(super) async fn run(args: &ClaimArgs, app: &App) -> anyhow::Result<Exit> {
    let backup = Backup::open(args.place.open().await?)?;
    let library = BackupRegistration::fetch(&backup.medium.place, app).await?;
    let cluster = find_cluster(app).await?;
    let place = sanitize(&backup.medium.place);

    let needs_claim = library.needs_claim(&backup.header, &cluster);
    if !needs_claim && backup.header.cluster != cluster {
        let what = format!("{place} is the backup of another library");
        let hint =
            format!("after `vsctl backup restore {}` it needs no claim", backup.medium.arguments);
        return Err(Failure::new(ErrorCode::Conflict, what).hint(hint).into());
    }
    if !needs_claim {
        app.print_message(&format!("{place} belongs to this library already"));
        return Ok(Exit::Ok);
    }

    let mut kept = String::new();
    if !app.dry_run {
        let newer = if library.is_behind(&backup.header, &cluster) {
            ", and replace the newer changes in it that `vsctl backup restore` has not brought back"
        } else {
            ""
        };
        app.confirm(&format!("let this library write to {place}{newer}?")).await?;

        let (medium, lock) = args.place.open_to_write(false, app).await?;
        let claimed = claim(medium, &library, app).await;
        if let Some(lock) = lock {
            lock.release().await;
        }
        if let Some(at) = claimed?.and_then(timestamp) {
            kept = format!("\n  its last run stays for a year, for `restore --at {at}`");
        }
    }
    app.print_change(&format!("claim {place}"), &format!("claimed {place}{kept}"));
    Ok(Exit::Ok)
}

/// Returns the time of the last run, which is kept.
async fn claim(
    medium: Medium,
    library: &BackupRegistration,
    app: &App,
) -> Result<Option<u64>, Failure> {
    let mut backup = Backup::open(medium)?;
    let mut history = History::read(&backup)?;

    // A run that did not end may have saved changes too.
    let has_ended = backup.header.last_run.as_ref().is_some_and(|run| run.has_ended);
    if !has_ended {
        let at_ms = history.runs.next_time_ms(app.style.now_ms);
        history.runs.add(Run::new(at_ms, app.style.now_ms, false));
    }
    if let Some(last) = history.runs.items.last_mut() {
        last.claimed_at_ms = Some(app.style.now_ms);
    }

    history.save_runs(&backup).await?;
    backup.header.owner = library.incarnation;
    backup.header.position = None;
    backup.save_header().await?;
    Ok(history.runs.items.last().map(Run::date_ms))
}
