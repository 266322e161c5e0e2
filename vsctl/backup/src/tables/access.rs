//! Accounts, links and the audit log in a backup. Only an admin saves or restores them.
//!
//! Invariants:
//! - Passwords and the secrets of links are there only as hashes, in a file that only its owner
//!   reads.
//! - A link is restored only if the last run has saved it. One in an older file may have been
//!   revoked since.

use std::{fs, os::unix::fs::PermissionsExt, path::PathBuf};

use serde::{Deserialize, Serialize};
use serde_json::json;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize, shell_quote_path},
};
use vs_wire::v1;
use vsctl_base::{audit::AuditRow, calls::identity, context::Context};

use super::{
    folders::FolderViewers,
    table::{NewRun, RowHistory},
};
use crate::{
    format::{
        contents::{Backup, read_checked, write_checked},
        last_run::AccessOutcome,
    },
    medium::folder::FileMode,
};

const FILE: &str = "access.json";
/// The JSON key of the content in its file.
const KEY: &str = "access";

/// The content of `access.json`: the accounts and links of a library.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct SavedAccess {
    cluster: String,
    /// By the clock of the server.
    saved_at_ms: u64,
    accounts: Vec<Account>,
    /// The links that were open when it was saved.
    links: Vec<Link>,
    /// The open links to channels. An earlier release would treat them as damaged if they were in `links`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    channel_links: Vec<Link>,
    /// The open links to playlists. An earlier release would treat them as damaged if they were in `links`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    playlist_links: Vec<Link>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) folders: Vec<FolderViewers>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    groups: Vec<Group>,
    /// The ids of all tokens, log-ins and links that had not ended. `None` if an earlier release took part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    open_tokens: Option<Vec<String>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Group {
    name: String,
    members: Vec<String>,
    created_at_ms: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Account {
    name: String,
    role: String,
    password_hash: Option<String>,
    quota_bytes: Option<u64>,
    created_at_ms: u64,
    /// The OpenID provider. Like `subject`, it is empty unless the account was created by single sign-on.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    issuer: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    subject: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    display_name: String,
    /// The folders of a limited account. Its role says whether it is one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    only: Vec<String>,
    /// Whether the account was no longer in the library at the last backup run.
    is_removed: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Link {
    secret_sha256: String,
    account: String,
    video: String,
    /// One of these three can be in place of `video`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    folder: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    channel: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    playlist: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    frame_sites: Vec<String>,
    may_download: bool,
    label: String,
    created_at_ms: u64,
    expires_at_ms: Option<u64>,
}

impl SavedAccess {
    pub(crate) fn path(backup: &Backup) -> PathBuf {
        backup.own_path(FILE)
    }

    /// None if the backup has no accounts.
    pub(crate) fn read(backup: &Backup) -> Result<Option<Self>, Failure> {
        let path = Self::path(backup);
        let should_exist = backup.access_outcome() == Some(AccessOutcome::Saved);
        if should_exist || backup.has_own(FILE) {
            read_checked(backup, &path, KEY).map(Some)
        } else {
            Ok(None)
        }
    }

    /// Forgets the links unless the last run has saved them. Older ones may have been revoked
    /// since.
    fn drop_outdated_links(&mut self, backup: &Backup) {
        if backup.access_outcome() != Some(AccessOutcome::Saved) {
            self.links.clear();
            self.channel_links.clear();
            self.playlist_links.clear();
        }
    }

    fn all_links(&self) -> impl Iterator<Item = &Link> {
        self.links.iter().chain(&self.channel_links).chain(&self.playlist_links)
    }

    pub(crate) fn check_has_accounts(&self, wanted: &[String]) -> Result<(), Failure> {
        for name in wanted {
            if self.accounts.iter().all(|account| account.name != *name) {
                let what = format!("the backup has no account `{name}`");
                return Err(Failure::new(ErrorCode::NotFound, what));
            }
        }
        Ok(())
    }

    /// Returns what the file proves that its library had, apart from channels and playlists.
    pub(crate) fn into_proof(self) -> v1::CloseAgainRequest {
        let links = self
            .all_links()
            .flat_map(|link| link.secret_sha256.parse())
            .map(|hash: Hash| hash.short())
            .collect();

        // An earlier release may not have known groups.
        let has_groups = self.open_tokens.is_some() || !self.groups.is_empty();
        v1::CloseAgainRequest {
            cluster_id: self.cluster,
            saved_at_ms: self.saved_at_ms,
            accounts: self
                .accounts
                .into_iter()
                .filter(|account| !account.is_removed)
                .map(Into::into)
                .collect(),
            links,
            open_tokens: self.open_tokens.map(|ids| v1::IdList { ids }),
            groups: has_groups.then(|| v1::IdList {
                ids: self.groups.into_iter().map(|group| group.name).collect(),
            }),
            folders: self.folders.into_iter().map(Into::into).collect(),
            ..Default::default()
        }
    }

    /// A text such as `3 accounts and 1 link`.
    pub(crate) fn summary(&self) -> String {
        let accounts = self.accounts.iter().filter(|account| !account.is_removed).count();
        format!(
            "{} and {}",
            counted(accounts, "account"),
            counted(self.all_links().count(), "link")
        )
    }
}

/// What a backup is missing of accounts and links, if anything.
pub(crate) fn shortfall(
    backup: &Backup,
    saved: Option<&SavedAccess>,
    context: &Context,
) -> Option<String> {
    match (backup.access_outcome(), saved) {
        (Some(AccessOutcome::Saved), _) | (Some(AccessOutcome::NotNeeded) | None, None) => None,
        (Some(AccessOutcome::LeftOut), None) => Some(
            "the backup has no accounts and links: only an admin saves them, with a quorum"
                .to_owned(),
        ),
        (_, Some(saved)) => Some(format!(
            "the last run saved no accounts and links: the accounts were saved {}, and links are \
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
        context.ui.message(&format!("! {}; it is written again", failure.what));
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
                "! this disk cannot keep other users from {path}, which has hashes of passwords"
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
        };
        let page = match context.query(request, rpc!(backup.save_access)).await {
            Err(failure)
                if matches!(
                    failure.code,
                    ErrorCode::Denied | ErrorCode::NotFound | ErrorCode::NotSupported
                ) =>
            {
                return Ok(None);
            }
            page => page?,
        };

        if is_first_page {
            saved.saved_at_ms = page.saved_at_ms;
            saved.open_tokens = page.open_tokens.map(|list| list.ids);
        }
        saved.accounts.extend(page.accounts.into_iter().map(Account::from));
        saved.folders.extend(page.folders.into_iter().map(FolderViewers::from));
        for v1::SavedGroup { name, members, created_at_ms } in page.groups {
            saved.groups.push(Group { name, members, created_at_ms });
        }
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

async fn list_accounts(context: &Context) -> Result<Vec<v1::Account>, Failure> {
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
                    "! {name} stays in group:{group}, unlike in the backup: `vsctl group ls`"
                )));
            }
        }
        let mut folders = present.only.iter().flat_map(|only| &only.paths);
        if folders.any(|folder| !account.only.contains(folder)) {
            context.ui.message(&sanitize(&format!(
                "! {name} stays limited to other folders than in the backup: `vsctl user ls`"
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
        let what = sanitize(&format!("the members of group:{group} that the backup does not have"));
        context.report_change(&format!("remove {what}"), &format!("removed {what}"));
    }
    if restored.folders_added > 0 {
        let what = format!("the viewers of {}", counted(restored.folders_added, "folder"));
        context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    }
    if !restored.accounts_added.is_empty() && !restored.accounts_present.is_empty() {
        let names = restored.accounts_present.join(", ");
        context.ui.message(&sanitize(&format!(
            "  these were here already, and keep their role and password: {names}"
        )));
    }

    left_out.extend(restored.accounts_removed);
    if !left_out.is_empty() {
        let names = left_out.join(", ");
        context.ui.message(&sanitize(&format!(
            "! left out, since they were removed or lost: {names}; add `--account NAME`"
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

/// Sends the accounts with the first page of links, and returns the sum of all answers.
async fn send(
    saved: SavedAccess,
    wanted: &[String],
    dry_run: bool,
    context: &Context,
) -> Result<v1::RestoreAccessResponse, Failure> {
    let mut links = saved.all_links().map(Link::to_wire).collect::<Result<Vec<_>, _>>()?;
    let mut accounts: Vec<_> = saved.accounts.into_iter().map(v1::SavedAccount::from).collect();
    let mut folders = Vec::from_iter(saved.folders.into_iter().map(Into::into));
    let mut groups = Vec::new();
    for Group { name, members, created_at_ms } in saved.groups {
        groups.push(v1::SavedGroup { name, members, created_at_ms });
    }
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

impl From<v1::SavedAccount> for Account {
    fn from(account: v1::SavedAccount) -> Self {
        Self {
            name: account.name,
            role: account.role,
            password_hash: account.password_hash,
            quota_bytes: account.quota_bytes,
            created_at_ms: account.created_at_ms,
            issuer: account.issuer,
            subject: account.subject,
            display_name: account.display_name,
            only: account.only,
            is_removed: false,
        }
    }
}

impl From<Account> for v1::SavedAccount {
    fn from(account: Account) -> Self {
        Self {
            name: account.name,
            role: account.role,
            password_hash: account.password_hash,
            quota_bytes: account.quota_bytes,
            created_at_ms: account.created_at_ms,
            issuer: account.issuer,
            subject: account.subject,
            display_name: account.display_name,
            only: account.only,
        }
    }
}

impl Link {
    fn from_wire(link: v1::SavedLink) -> Result<Self, Failure> {
        let hash = vs_wire::hash_from_wire(&link.secret_sha256).map_err(|error| {
            Failure::new(ErrorCode::Internal, "the server sent an invalid link").because(error)
        })?;
        Ok(Self {
            secret_sha256: hash.to_string(),
            account: link.account,
            video: link.video,
            folder: link.folder,
            channel: link.channel,
            playlist: link.playlist,
            frame_sites: link.frame_sites,
            may_download: link.download,
            label: link.label,
            created_at_ms: link.created_at_ms,
            expires_at_ms: link.expires_at_ms,
        })
    }

    fn to_wire(&self) -> Result<v1::SavedLink, Failure> {
        let hash: Hash = self.secret_sha256.parse().map_err(|_| {
            Failure::new(ErrorCode::Integrity, format!("a link in {FILE} is damaged"))
        })?;
        Ok(v1::SavedLink {
            secret_sha256: hash.0.to_vec(),
            account: self.account.clone(),
            video: self.video.clone(),
            folder: self.folder.clone(),
            channel: self.channel.clone(),
            playlist: self.playlist.clone(),
            frame_sites: self.frame_sites.clone(),
            download: self.may_download,
            label: self.label.clone(),
            created_at_ms: self.created_at_ms,
            expires_at_ms: self.expires_at_ms,
        })
    }
}
