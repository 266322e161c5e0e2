//! Uploads the videos that are missing from the library or damaged in it,
//! under the same ids.

use std::{collections::HashSet, iter, sync::OnceLock};

use futures::{StreamExt, stream};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_base::{
    calls::{fetch_settings, fetch_tiers, find_cluster, set_setting},
    context::Context,
};
use vsctl_transfer::upload::batch_slot::{BatchSlot, FILES_IN_FLIGHT};

use super::{action::PresentVideos, judge::Verdicts, restorer::Restorer};
use crate::{
    format::{
        contents::{Backup, Record},
        tables::Tables,
    },
    known::BackupRegistration,
    report::{Report, Status},
    selection::Selection,
    tables::restore::{Phase, TableRestore},
};

const RESUME: &str = "run the same command to resume";

/// Restores what is selected, and the removed `accounts`. Returns the failures that belong to no video.
pub async fn restore(
    backup: &Backup,
    selection: &Selection,
    accounts: &[String],
    report: &mut Report<'_>,
    context: &Context,
) -> Result<Vec<Failure>, Failure> {
    let selected = selection.of(backup)?;
    let records = selected.records(context)?;

    report.note_packs(&records);
    let current_settings = fetch_settings(context).await?;
    let cluster = find_cluster(context).await?;
    let library = BackupRegistration::fetch(&backup.medium.place, context).await?;
    let is_other_cluster = cluster != backup.header.cluster;
    let is_unclaimed = library.needs_claim(&backup.header, &cluster);

    if is_unclaimed {
        warn_of_old_nodes(context).await?;
    }

    let tables = Tables::read(backup);
    let table_restore = TableRestore::new(backup, &tables, &library, &cluster, context).await?;
    table_restore.check_has_accounts(accounts)?;

    // The accounts come first, so that the videos find their owners. If that fails, the videos are restored all the same.
    let mut other_failures = Vec::new();
    if selection.is_whole_backup() {
        table_restore.warn_of_gaps();
        other_failures.extend(table_restore.unreadable_files());
        other_failures.extend(table_restore.merge(Phase::BeforeVideos, accounts).await);
        if is_other_cluster {
            restore_settings(backup, current_settings, context).await?;
        }
    }

    if selection.videos.is_empty() {
        report.add_unreadable(&backup.unreadable);
    }

    let mut removed = Vec::new();
    if selection.is_whole_backup() {
        removed.extend(
            backup.records.values().filter(|record| record.is_removed && !record.follows_videos()),
        );
    }
    let judged = records.iter().chain(removed.iter().copied());
    let mut verdicts = Verdicts::fetch(backup, &tables, &table_restore, judged, context).await?;

    // The records of an earlier run are no news to the library, whatever it has lost.
    verdicts.has_lost_changes &= selection.at.is_none();
    removed.retain(|record| {
        verdicts.has_lost_changes && verdicts.of(record.id).verdict() == v1::VideoVerdict::Back
    });

    let is_named = !selection.videos.is_empty();
    let restorer = Restorer {
        backup,
        cluster,
        accounts: viewer_names(context).await?,
        tiers: tier_names(backup, context).await?,
        present: if is_named && selection.at.is_some() {
            PresentVideos::Reset
        } else {
            PresentVideos::Merge
        },
        verdicts,
        wants_removed: is_named || selection.removed,
        has_accounts: table_restore.has_accounts,
        resumes_uploads: !is_unclaimed,
        may_assign_accounts: selection.at.is_none() && (is_other_cluster || !accounts.is_empty()),
        restored_accounts: accounts,
        last_run: OnceLock::new(),
        reporter: context.ui.progress_reporter(),
        context,
    };
    Box::pin(restore_videos(&restorer, &records, report)).await?;
    for record in removed {
        other_failures.extend(restorer.warn_if_back(record).await.err());
    }
    warn_of_skipped(report, context);

    if selection.is_whole_backup() {
        other_failures.extend(table_restore.merge(Phase::AfterVideos, &[]).await);
        if other_failures.is_empty() && !report.has_failures() {
            other_failures.extend(table_restore.finish().await.err());
        }
    } else {
        let ids = HashSet::<_>::from_iter(records.iter().map(|record| record.id.to_string()));
        other_failures
            .extend(table_restore.restore_rows_of(|video| ids.contains(video)).await.err());
    }

    if !backup.has_header {
        context
            .ui
            .message("! backup.json is missing, so no settings are restored: `vsctl settings ls`");
    }
    if is_unclaimed && selection.is_whole_backup() && !report.has_failures() && !context.dry_run {
        let place = &backup.medium.arguments;
        context.ui.message(&format!("to back up there again: `vsctl backup claim {place}`"));
    }
    other_failures.extend(selected.incompleteness(context));
    Ok(other_failures)
}

/// Restores several videos at a time, and reports them in their order.
async fn restore_videos(
    restorer: &Restorer<'_>,
    records: &[Record],
    report: &mut Report<'_>,
) -> Result<(), Failure> {
    let is_outage = |failure: &Failure| restorer.backup.medium.is_outage(failure);
    let restore = async |(record, slot): (&Record, BatchSlot)| {
        let outcome = Box::pin(restorer.restore(record, &slot)).await;
        slot.until_previous_has_ended().await;
        if slot.is_cancelled() || outcome.as_ref().is_err_and(is_outage) {
            slot.cancel_next();
        }
        outcome
    };
    let slots = iter::successors(Some(BatchSlot::first(false)), |slot| Some(slot.next()));
    let outcomes = stream::iter(records.iter().zip(slots)).map(restore).buffered(FILES_IN_FLIGHT);

    let mut outcomes = stream::iter(records).zip(outcomes);
    while let Some((record, outcome)) = outcomes.next().await {
        match outcome {
            Err(failure) if failure.code == ErrorCode::Unreachable => {
                return Err(failure.hint(RESUME));
            }
            Err(failure) if is_outage(&failure) => {
                // The uploads that were sent early cancel their sessions.
                outcomes.take(FILES_IN_FLIGHT - 1).count().await;
                return Err(failure.hint(RESUME));
            }
            outcome => restorer.reporter.suspend(|| report.add(record.id, &record.title, outcome)),
        }
    }
    Ok(())
}

fn warn_of_skipped(report: &Report<'_>, context: &Context) {
    let is_skipped = |status| matches!(status, Status::Skipped | Status::Trashed);
    let count = report
        .videos
        .iter()
        .filter(|video| is_skipped(video.status) && !report.packs.contains(&video.id))
        .count();
    if count > 0 {
        context.ui.message(&format!(
            "! skipped {} that this library has removed; to restore one as private, name it, or add `--removed`",
            counted(count, "video")
        ));
    }
}

/// Gives the values of the backup to those settings that nobody has set in this library.
async fn restore_settings(
    backup: &Backup,
    current: Vec<v1::Setting>,
    context: &Context,
) -> Result<(), Failure> {
    for setting in current.into_iter().filter(|setting| !setting.is_set) {
        if let Some(value) = backup.header.settings.get(&setting.name) {
            set_setting(setting.name, Some(*value), context).await?;
        }
    }
    Ok(())
}

/// The names of all accounts, and `group:NAME` for each group. None if the library refuses to list
/// its accounts. That is no error: an operator may restore videos, but may not list accounts.
async fn viewer_names(context: &Context) -> Result<Option<Vec<String>>, Failure> {
    let accounts = match context.query(v1::ListAccountsRequest {}, rpc!(access.list_accounts)).await
    {
        Err(failure) if failure.code == ErrorCode::Denied => return Ok(None),
        listed => listed?.items,
    };
    let mut names: Vec<_> = accounts.into_iter().map(|account| account.name).collect();

    let groups = context.query(v1::ListGroupsRequest {}, rpc!(access.list_groups)).await?.items;
    names.extend(groups.iter().map(|group| format!("group:{}", group.name)));
    Ok(Some(names))
}

/// Warns of the tiers that the library does not have, before their videos fill its disks.
async fn tier_names(backup: &Backup, context: &Context) -> Result<Vec<String>, Failure> {
    let names: Vec<_> = fetch_tiers(context).await?.into_iter().map(|tier| tier.name).collect();
    for (name, place) in backup.header.tiers.iter().filter(|(name, _)| !names.contains(name)) {
        context.ui.message(&sanitize(&format!(
            "! videos in tier {name} ({place}) are restored to the disks; if they do not fit, stop this \
             and run `vsctl tier add {name} s3://BUCKET/PREFIX` with a new prefix"
        )));
    }
    Ok(names)
}

/// A recovered library still counts on its old nodes for the replicas of an upload.
async fn warn_of_old_nodes(context: &Context) -> Result<(), Failure> {
    let nodes = context.status().await?.nodes;
    for node in nodes.iter().filter(|node| !node.is_removed() && !node.status().is_up()) {
        let id = NodeId(node.id);
        context.ui.message(&format!(
            "! {id} is not up. If the restore waits for it, press Ctrl-C, start the node or remove it with \
             `vsctl node rm {id} --lost`, and restore again"
        ));
    }
    Ok(())
}
