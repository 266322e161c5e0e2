//! `backup create --heal`: gives damaged videos their content again. Unlike a restore, it brings back no
//! video, detail, account or setting.

use vs_core::{error::Failure, text::sanitize};
use vsctl_base::context::Context;
use vsctl_transfer::upload::healable::fetch_healable;

use crate::{format::contents::Backup, restore::restorer::Restorer};

/// Heals what the backup can. Returns the failures of single videos, which leave the backup complete.
pub async fn run(backup: &Backup, context: &Context) -> Result<Vec<Failure>, Failure> {
    let healable = fetch_healable(context).await?;
    if !healable.waits_for.is_empty() {
        context.ui.message(&sanitize(&format!(
            "! cannot heal videos while {} is unavailable",
            healable.waits_for
        )));
    }
    if healable.items.is_empty() {
        return Ok(Vec::new());
    }

    let restorer = Restorer::for_healing(backup, context);

    let mut failures = Vec::new();
    for video in &healable.items {
        let Some(record) = video.id.parse().ok().and_then(|id| backup.records.get(&id)) else {
            context.ui.message(&sanitize(&format!(
                "! this backup has no copy of the damaged video {}",
                video.id
            )));
            continue;
        };
        let title = sanitize(&record.title);
        match restorer.heal(record).await {
            Ok(true) => context.report_change(&format!("heal {title}"), &format!("healed {title}")),
            Ok(false) => {}
            // The run of another backup may have healed it meanwhile.
            Err(_)
                if restorer
                    .find_video(record)
                    .await
                    .is_ok_and(|it| it.is_some_and(|it| !it.damaged)) => {}
            Err(failure) => {
                let what = format!("{title} was not healed: {}", failure.what);
                failures.push(Failure { what, ..failure });
            }
        }
    }
    Ok(failures)
}
