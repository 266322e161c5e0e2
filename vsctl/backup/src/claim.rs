//! Lets a recovered library write to its backup again.

use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_json::values::timestamp;
use vsctl_base::{calls::find_cluster, context::Context};

use crate::{
    format::{contents::Backup, history::History, runs::Run},
    known::BackupRegistration,
    medium::{files::Medium, place::BackupPlace},
};

/// Claims a backup if that is needed, and the user agrees.
pub async fn run(target: &BackupPlace, context: &Context) -> Result<(), Failure> {
    let backup = Backup::open(target.open().await?)?;
    let library = BackupRegistration::fetch(&backup.medium.place, context).await?;
    let cluster = find_cluster(context).await?;
    let place = sanitize(&backup.medium.place);

    let needs_claim = library.needs_claim(&backup.header, &cluster);
    if !needs_claim && backup.header.cluster != cluster {
        let what = format!("{place} is the backup of another library");
        let hint = format!(
            "run `vsctl backup restore {}`; no claim is needed after that",
            backup.medium.arguments
        );
        return Err(Failure::new(ErrorCode::Conflict, what).hint(hint));
    }
    if !needs_claim {
        context.ui.message(&format!("{place} already belongs to this library"));
        return Ok(());
    }

    let mut kept = String::new();
    if !context.dry_run {
        let newer = if library.is_behind(&backup.header, &cluster) {
            ", and overwrite its newer changes that `vsctl backup restore` has not restored"
        } else {
            ""
        };
        context.ui.confirm(&format!("let this library write to {place}{newer}?")).await?;

        let (medium, lock) = target.open_to_write(false, context).await?;
        let claimed = claim(medium, &library, context).await;
        if let Some(lock) = lock {
            lock.release().await;
        }
        if let Some(at) = claimed?.and_then(timestamp) {
            kept = format!("\n  its last run is kept for a year, for `restore --at {at}`");
        }
    }
    context.report_change(&format!("claim {place}"), &format!("claimed {place}{kept}"));
    Ok(())
}

/// Returns the time of the last run, which is kept.
async fn claim(
    medium: Medium,
    library: &BackupRegistration,
    context: &Context,
) -> Result<Option<u64>, Failure> {
    let mut backup = Backup::open(medium)?;
    let mut history = History::read(&backup)?;

    // A run that did not end may have saved changes too.
    let has_ended = backup.header.last_run.as_ref().is_some_and(|run| run.has_ended);
    if !has_ended {
        let at_ms = history.runs.next_time_ms(context.began_at_ms);
        history.runs.add(Run::new(at_ms, context.began_at_ms, false));
    }
    if let Some(last) = history.runs.items.last_mut() {
        last.claimed_at_ms = Some(context.began_at_ms);
    }

    history.save_runs(&backup).await?;
    backup.header.owner = Some(library.incarnation);
    backup.header.position = None;
    backup.save_header().await?;
    Ok(history.runs.items.last().map(Run::date_ms))
}
