//! Accounts, links and the audit log in a backup. Only an admin saves or restores them.
//!
//! Invariants:
//! - Passwords and the secrets of links are there only as hashes, in a file that only its owner
//!   reads.
//! - A link is restored only if the last run has saved it. One in an older file may have been
//!   revoked since.

use std::{fs, os::unix::fs::PermissionsExt};

use serde_json::json;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize, shell_quote_path},
};
use vs_export::tables::FolderViewers;
use vs_wire::v1;
use vsctl_base::{audit::AuditRow, calls::identity, context::Context};

use super::{
    access_file::{Account, Group, KEY, Link, LostPeriod, SavedAccess},
    table::{NewRun, RowHistory},
};
use crate::{
    format::{
        contents::{Backup, write_checked},
        last_run::AccessOutcome,
    },
    medium::folder::FileMode,
};

/// What a backup is missing of accounts and links, if anything.
pub(crate) fn shortfall(
    backup: &Backup,
    saved: Option<&SavedAccess>,
    context: &Context,
) -> Option<String> {
    match (backup.access_outcome(), saved) {
        (Some(AccessOutcome::Saved), _) | (Some(AccessOutcome::NotNeeded) | None, None) => None,
        (Some(AccessOutcome::LeftOut), None) => Some(
            "the backup has no accounts or links: saving them requires the admin role and a quorum"
                .to_owned(),
        ),
        (_, Some(saved)) => Some(format!(
            "the last run saved no accounts or links: the accounts were saved {}, and links are \
             not restored",
            context.ui.format_time(saved.saved_at_ms)
        )),
    }
}

/// Saves accounts and links, if the caller may. Removed accounts stay in the file.
pub async fn save(
    backup: &Backup,
    run: NewRun<'_>,
    context: &Context,
) -> Result<AccessOutcome, Failure> {
    if identity(context).await?.authority.is_empty() {
        return Ok(AccessOutcome::NotNeeded);
    }
    let Some(mut saved) = fetch(&backup.header.cluster, context).await? else {
        return Ok(AccessOutcome::LeftOut);
    };

    // An account of the earlier file that the library no longer has is kept, and marked.
    let earlier = SavedAccess::read(backup).unwrap_or_else(|failure| {
        context.ui.message(&format!("! {}; rewriting it", failure.what));
        None
    });
    if !context.dry_run {
        RowHistory::save(
            backup,
            earlier.as_ref().map(|earlier| &earlier.folders[..]),
            &saved.folders,
            run,
        )
        .await?;
    }
    for account in earlier.into_iter().flat_map(|earlier| earlier.accounts) {
        if saved.accounts.iter().all(|current| current.name != account.name) {
            saved.accounts.push(Account { is_removed: true, ..account });
        }
    }

    if !context.dry_run {
        let path = SavedAccess::path(backup);
        write_checked(backup, &path, KEY, &saved, FileMode::OwnerOnly).await?;

        let is_open_to_others =
            fs::metadata(&path).is_ok_and(|file| file.permissions().mode() & 0o077 != 0);
        if is_open_to_others {
            let path = shell_quote_path(&path);
            context.ui.message(&format!(
                "! this disk cannot restrict access to {path}, which contains password hashes"
            ));
        }
    }

    let summary = saved.summary();
    context.report_change(&format!("save {summary}"), &format!("saved {summary}"));
    Ok(AccessOutcome::Saved)
}

/// Fetches all accounts and links. None if the caller is no admin, or the library runs a release
/// that cannot send them.
async fn fetch(cluster: &str, context: &Context) -> Result<Option<SavedAccess>, Failure> {
    if !is_admin(context).await? {
        return Ok(None);
    }

    let mut saved = SavedAccess { cluster: cluster.to_owned(), ..SavedAccess::default() };
    let mut page_token = String::new();
    loop {
        let is_first_page = page_token.is_empty();
        let request = v1::SaveAccessRequest {
            page_token,
            with_folder_links: true,
            with_channel_links: true,
            with_playlist_links: true,
            keeps_more_json: true,
        };
        let page = match context.query(request, rpc!(backup.save_access)).await {
            Err(failure) if failure.code == ErrorCode::Denied => {
                return Ok(None);
            }
            page => page?,
        };

        if is_first_page {
            saved.saved_at_ms = page.saved_at_ms;
            saved.open_tokens = page.open_tokens.map(|list| list.ids);
            saved.lost_periods = page.lost_periods.map(|periods| {
                let items = periods.items.into_iter();
                items
                    .map(|it| LostPeriod { after_ms: it.after_ms, recovered_ms: it.recovered_ms })
                    .collect()
            });
        }
        saved.accounts.extend(page.accounts.into_iter().map(Account::from));
        saved.folders.extend(page.folders.into_iter().map(FolderViewers::from));
        saved.groups.extend(page.groups.into_iter().map(Group::from));
        for link in page.links {
            let list = if !link.channel.is_empty() {
                &mut saved.channel_links
            } else if !link.playlist.is_empty() {
                &mut saved.playlist_links
            } else {
                &mut saved.links
            };
            list.push(Link::from_wire(link)?);
        }

        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(Some(saved));
        }
    }
}

/// This is asked first, so that a nightly backup by an operator does not put a refusal into the
/// audit log each time.
pub(crate) async fn is_admin(context: &Context) -> Result<bool, Failure> {
    let token = identity(context).await?.token;
    Ok(token.is_none_or(|token| token.scopes.iter().any(|scope| scope == "admin")))
}

/// Saves the audit log for people to read; it is never restored. Each library has its own file, so
/// a new library does not replace the log of the old one.
pub(crate) async fn save_audit_log(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let mut lines = String::new();
    let mut page_token = String::new();
    loop {
        let request =
            v1::ListAuditRequest { limit: PAGE_ITEMS_MAX, page_token, ..Default::default() };
        let page = context.query(request, rpc!(access.list_audit)).await?;
        lines.extend(page.items.iter().map(|entry| format!("{}\n", json!(AuditRow::new(entry)))));

        page_token = page.next_page_token;
        if page_token.is_empty() {
            let path = backup.own_path(&format!("audit-{}.jsonl", backup.header.cluster));
            return backup.medium.write_document(&path, &lines, FileMode::OwnerOnly).await;
        }
    }
}

/// The accounts that `--prune` deletes. There are none unless the last run has saved the accounts.
pub(crate) fn removed_accounts(backup: &Backup) -> Vec<String> {
    let is_current = backup.access_outcome() == Some(AccessOutcome::Saved);
    if is_current { marked_as_removed(backup) } else { Vec::new() }
}

/// The names of the accounts that have left the library and are still in the backup, as far as its
/// file can be read.
pub(crate) fn marked_as_removed(backup: &Backup) -> Vec<String> {
    let Ok(Some(saved)) = SavedAccess::read(backup) else { return Vec::new() };

    let removed = saved.accounts.into_iter().filter(|account| account.is_removed);
    removed.map(|account| account.name).collect()
}

/// Deletes the accounts that have left the library from the backup.
pub(crate) async fn prune_removed_accounts(backup: &Backup) -> Result<(), Failure> {
    let Some(mut saved) = SavedAccess::read(backup)? else { return Ok(()) };
    saved.accounts.retain(|account| !account.is_removed);
    write_checked(backup, &SavedAccess::path(backup), KEY, &saved, FileMode::OwnerOnly).await
}

/// Adds the accounts and links that are missing from the library. `wanted` are accounts to add
/// although they were removed.
pub async fn restore(backup: &Backup, wanted: &[String], context: &Context) -> Result<(), Failure> {
    let saved = SavedAccess::read(backup)?;
    if let Some(shortfall) = shortfall(backup, saved.as_ref(), context) {
        context.ui.message(&format!("! {shortfall}"));
    }

    let mut saved = saved.unwrap_or_default();
    saved.check_has_accounts(wanted)?;
    if saved.accounts.is_empty() {
        return Ok(());
    }
    if let Some(obstacle) = obstacle_to_restore(context).await? {
        context.ui.message(&format!(
            "! {} are not restored: {obstacle}, then restore again",
            saved.summary()
        ));
        return Ok(());
    }

    saved.drop_outdated_links(backup);
    let removed = saved
        .accounts
        .extract_if(.., |account| account.is_removed && !wanted.contains(&account.name));
    let mut left_out: Vec<_> = removed.map(|account| account.name).collect();
    let present = list_accounts(context).await?;
    left_out.retain(|name| present.iter().all(|account| account.name != *name));

    let saved_at = context.ui.format_time(saved.saved_at_ms);
    let restored = send(saved, wanted, context.dry_run, context).await?;
    let has_links = restored.links_added > 0;

    print_restored(restored, left_out, context);
    if has_links {
        context.ui.message(&format!(
            "! the links were saved {saved_at}; if you revoked one after that, revoke it again: \
             `vsctl share ls`"
        ));
    }
    Ok(())
}

pub(crate) async fn list_accounts(context: &Context) -> Result<Vec<v1::Account>, Failure> {
    Ok(context.query(v1::ListAccountsRequest {}, rpc!(access.list_accounts)).await?.items)
}

/// Names the groups and folders that accounts have beyond those of the backup, since they were edited after a recovery.
pub(crate) async fn warn_of_conflicts(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let Some(saved) = SavedAccess::read(backup)? else { return Ok(()) };
    if context.dry_run || obstacle_to_restore(context).await?.is_some() {
        return Ok(());
    }

    for present in list_accounts(context).await? {
        let name = &present.name;
        let Some(account) = saved.accounts.iter().find(|account| account.name == *name) else {
            continue;
        };

        for Group { name: group, members, .. } in &saved.groups {
            if present.groups.contains(group) && !members.contains(name) {
                context.ui.message(&sanitize(&format!(
                    "! {name} is still in group:{group}, which differs from the backup: `vsctl group ls`"
                )));
            }
        }
        let mut folders = present.only.iter().flat_map(|only| &only.paths);
        if folders.any(|folder| !account.only.contains(folder)) {
            context.ui.message(&sanitize(&format!(
                "! {name} keeps folder limits that differ from the backup: `vsctl user ls`"
            )));
        }
    }
    Ok(())
}

/// Prints what was added, what was there already, and what was left out. `left_out` are the
/// accounts that were not sent.
fn print_restored(
    restored: v1::RestoreAccessResponse,
    mut left_out: Vec<String>,
    context: &Context,
) {
    if has_additions(&restored) {
        let accounts = counted(restored.accounts_added.len(), "account");
        let links = counted(restored.links_added, "link");
        context.report_change(
            &format!("restore {accounts} and {links}"),
            &format!("restored {accounts} and {links}"),
        );
    }
    if restored.groups_added > 0 {
        let what = counted(restored.groups_added, "group");
        context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    }
    if !restored.accounts_limited.is_empty() {
        let what = sanitize(&format!("{} to their folders", restored.accounts_limited.join(", ")));
        context.report_change(&format!("limit {what}"), &format!("limited {what}"));
    }
    for group in &restored.groups_narrowed {
        let what = sanitize(&format!("the members of group:{group} that are not in the backup"));
        context.report_change(&format!("remove {what}"), &format!("removed {what}"));
    }
    if restored.folders_added > 0 {
        let what = format!("the viewers of {}", counted(restored.folders_added, "folder"));
        context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    }
    if !restored.accounts_added.is_empty() && !restored.accounts_present.is_empty() {
        let names = restored.accounts_present.join(", ");
        context.ui.message(&sanitize(&format!(
            "  these accounts already exist and keep their role and password: {names}"
        )));
    }

    left_out.extend(restored.accounts_removed);
    if !left_out.is_empty() {
        let names = left_out.join(", ");
        context.ui.message(&sanitize(&format!(
            "! skipped removed or lost accounts: {names}; add `--account NAME`"
        )));
    }
}

fn has_additions(answer: &v1::RestoreAccessResponse) -> bool {
    !answer.accounts_added.is_empty()
        || answer.links_added + answer.folders_added + answer.groups_added > 0
}

/// Whether `save` would replace accounts or links of another library that this one could still
/// restore.
pub(crate) async fn has_unrestored(
    backup: &Backup,
    cluster: &str,
    context: &Context,
) -> Result<bool, Failure> {
    // `save` says what is wrong with a file that cannot be read.
    let Ok(Some(mut saved)) = SavedAccess::read(backup) else { return Ok(false) };
    if saved.cluster == cluster || obstacle_to_restore(context).await?.is_some() {
        return Ok(false);
    }

    saved.accounts.retain(|account| !account.is_removed);
    saved.drop_outdated_links(backup);
    let would_add = send(saved, &[], true, context).await?;
    Ok(has_additions(&would_add))
}

/// What has to be done before accounts can be restored here, if anything.
async fn obstacle_to_restore(context: &Context) -> Result<Option<&'static str>, Failure> {
    Ok(if identity(context).await?.authority.is_empty() {
        Some("this library has no accounts; run `vsctl cluster secure`")
    } else if !is_admin(context).await? {
        Some("log in as an admin")
    } else {
        None
    })
}

/// Sends the accounts with the first page of links, and returns the sum of all responses.
async fn send(
    saved: SavedAccess,
    wanted: &[String],
    dry_run: bool,
    context: &Context,
) -> Result<v1::RestoreAccessResponse, Failure> {
    let mut links = saved.all_links().map(Link::to_wire).collect::<Result<Vec<_>, _>>()?;
    let mut accounts: Vec<_> = saved.accounts.into_iter().map(v1::SavedAccount::from).collect();
    let mut folders = Vec::from_iter(saved.folders.into_iter().map(Into::into));
    let mut groups = Vec::from_iter(saved.groups.into_iter().map(Into::into));
    let mut total = v1::RestoreAccessResponse::default();

    loop {
        let page = links.drain(..links.len().min(PAGE_ITEMS_MAX as usize)).collect();
        let request = v1::RestoreAccessRequest {
            cluster_id: saved.cluster.clone(),
            saved_at_ms: saved.saved_at_ms,
            accounts: std::mem::take(&mut accounts),
            links: page,
            folders: std::mem::take(&mut folders),
            groups: std::mem::take(&mut groups),
            removed_accounts: wanted.to_vec(),
            is_last: links.is_empty(),
            dry_run,
        };
        let answer = context.query_long_running(request, rpc!(backup.restore_access)).await?;

        total.accounts_added.extend(answer.accounts_added);
        total.accounts_present.extend(answer.accounts_present);
        total.accounts_removed.extend(answer.accounts_removed);
        total.links_added += answer.links_added;
        total.folders_added += answer.folders_added;
        total.groups_added += answer.groups_added;
        total.accounts_limited.extend(answer.accounts_limited);
        total.groups_narrowed.extend(answer.groups_narrowed);
        if links.is_empty() {
            return Ok(total);
        }
    }
}
