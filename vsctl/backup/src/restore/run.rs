//! Uploads the videos that are missing from the library or damaged in it,
//! under the same ids.

use std::sync::OnceLock;

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::{
    calls::{fetch_settings, fetch_tiers, find_cluster, set_setting},
    context::Context,
};

use super::{action::PresentVideos, catch_up, restorer::Restorer};
use crate::{
    format::contents::Backup,
    known::BackupRegistration,
    report::Report,
    selection::Selection,
    tables::{access, channels, node_rows, notifiers, playlists, sinks, sources, watching},
};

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

    let current_settings = fetch_settings(context).await?;
    let cluster = find_cluster(context).await?;
    let library = BackupRegistration::fetch(&backup.medium.place, context).await?;
    let is_other_cluster = cluster != backup.header.cluster;
    let is_unclaimed = library.needs_claim(&backup.header, &cluster);

    if is_unclaimed {
        warn_of_old_nodes(context).await?;
    }

    let is_behind = library.is_behind(&backup.header, &cluster);
    let mut other_failures = Vec::new();
    if selection.is_whole_backup() {
        if is_behind {
            other_failures
                .extend(catch_up::close_again(backup, &library, accounts, context).await.err());
        }

        // The accounts come first, so that the videos find their owners. If that fails, the videos
        // are restored all the same.
        other_failures.extend(access::restore(backup, accounts, context).await.err());
        if is_other_cluster {
            restore_settings(backup, current_settings, context).await?;
        }
    }

    if selection.videos.is_empty() {
        report.add_unreadable(&backup.unreadable);
    }

    let present = match selection.at {
        Some(_) if !selection.videos.is_empty() => PresentVideos::Reset,
        None if is_behind => PresentVideos::CatchUp,
        _ => PresentVideos::Keep,
    };
    let restorer = Restorer {
        backup,
        cluster,
        accounts: viewer_names(context).await?,
        tiers: tier_names(backup, context).await?,
        present,
        edited: if is_behind { catch_up::edited_videos(context).await? } else { None },
        resumes_uploads: !is_unclaimed,
        may_assign_accounts: selection.at.is_none() && (is_other_cluster || !accounts.is_empty()),
        restored_accounts: accounts,
        last_run: OnceLock::new(),
        context,
    };
    for record in &records {
        match Box::pin(restorer.restore(record)).await {
            Err(failure)
                if failure.code == ErrorCode::Unreachable || backup.medium.is_outage(&failure) =>
            {
                return Err(failure.hint("run the same command to resume"));
            }
            outcome => report.add(record.id, &record.title, outcome),
        }
    }
    if present == PresentVideos::CatchUp && selection.is_whole_backup() {
        for record in backup.records.values().filter(|record| record.is_removed) {
            other_failures.extend(restorer.warn_if_back(record).await.err());
        }
    }

    other_failures.extend(restore_tables(backup, selection, is_behind, context).await);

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

/// Restores what refers to videos, and so comes after them. Returns the failures.
async fn restore_tables(
    backup: &Backup,
    selection: &Selection,
    is_behind: bool,
    context: &Context,
) -> Vec<Failure> {
    let mut failures = Vec::new();

    failures.extend(watching::restore(backup, context).await.err());
    if selection.is_whole_backup() {
        failures.extend(sinks::restore(backup, context).await.err());
        failures.extend(notifiers::restore(backup, context).await.err());
        failures.extend(channels::restore(backup, context).await.err());
        failures.extend(playlists::restore(backup, context).await.err());
        if is_behind {
            failures.extend(access::warn_of_conflicts(backup, context).await.err());
            failures.extend(playlists::warn_of_conflicts(backup, context).await.err());
        }
        failures.extend(sources::restore(backup, context).await.err());
        failures.extend(node_rows::restore(backup, context).await.err());
    }

    failures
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
    let accounts = match access::list_accounts(context).await {
        Err(failure) if failure.code == ErrorCode::Denied => {
            return Ok(None);
        }
        listed => listed?,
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
