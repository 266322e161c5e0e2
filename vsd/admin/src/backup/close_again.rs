//! Repeats the removals and revocations that a recovery has undone.
//!
//! A backup keeps no list of what was removed, since the library forgets that too. The proof is absence: what was made
//! before the backup, and is not in it, had been removed by then. Whatever was made after the recovery is younger than the
//! backup, and so stays. So does whatever an earlier recovery may have lost, since the backup lacks that too.
//!
//! Invariants:
//! - Nobody gains access, and no password changes.
//! - The caller keeps its account, its role and its token, and the library keeps an admin.

use std::collections::BTreeSet;

use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        AccessCommand, AccountChanges, ChannelCommand, Command, LibraryCommand, PlaylistCommand,
        RestoreCommand, View,
        table::{AccountRecord, AccountRole, AuditTarget, Grant, notes::LostPeriod},
    },
};
use vsd_meta::Meta;

use super::{
    later_edits::edited_since,
    people::{IdsByName, role_of},
};

#[boxed]
pub(crate) async fn run(
    meta: &Meta,
    call: &Call,
    request: v1::CloseAgainRequest,
) -> Result<v1::CloseAgainResponse, Failure> {
    let state = meta.read().await?;
    let view = state.view();
    let source = meta.cluster_id();
    let recovered_ms = view.recovery_after(request.saved_at_ms)?.unwrap_or(0);
    let done_until_ms = view.notes()?.access_restored_ms.get(&source).copied().unwrap_or(0);
    if request.cluster_id != source.to_string()
        || !is_from_lost_time(&view, request.saved_at_ms, recovered_ms)?
    {
        return Ok(v1::CloseAgainResponse { is_unproved: true, ..Default::default() });
    }

    let comparison = Comparison {
        view: &view,
        saved: &request,
        caller: &call.caller,
        recovered_ms,
        unknown_to_backup: periods_unknown_to_backup(&view, &request)?,
        now_ms: wall_ms(),
    };
    let ClosePlan { commands, report } = comparison.plan()?;
    if request.saved_at_ms <= done_until_ms {
        return Ok(v1::CloseAgainResponse { closed: Vec::new(), ..report });
    }
    if request.dry_run {
        return Ok(report);
    }

    // The note comes last, so that an interrupted call can be repeated. After it, what an admin opens stays open.
    call.audit(format!("{} closed", report.closed.len()));
    let done = RestoreCommand::AccessDone { source, saved_ms: request.saved_at_ms };
    for command in commands.into_iter().chain([done.into()]) {
        // Somebody else may have removed the thing meanwhile.
        if let Err(failure) = meta.change(&call.repeatable(), command, false).await
            && failure.code != ErrorCode::NotFound
        {
            return Err(failure);
        }
    }
    Ok(report)
}

/// Whether a time lies after the last audited change that was recovered, and before the recovery.
fn is_from_lost_time(view: &View<'_>, at_ms: u64, recovered_ms: u64) -> Result<bool, Failure> {
    let recovered = view.audit(Some((recovered_ms, Default::default())))?;
    Ok(view.security()?.is_some()
        && at_ms < recovered_ms
        && recovered.first().is_none_or(|last| last.wall_ms < at_ms))
}

/// Lists the periods that the library of the backup had lost, and this state has not.
fn periods_unknown_to_backup(
    view: &View<'_>,
    request: &v1::CloseAgainRequest,
) -> Result<Vec<LostPeriod>, Failure> {
    let own = view.lost_periods()?;
    let saved = request.lost_periods.iter();
    let saved = saved.map(|it| LostPeriod { after_ms: it.after_ms, recovered_ms: it.recovered_ms });
    Ok(saved.filter(|period| !own.contains(period)).collect())
}

#[derive(Debug, Default)]
struct ClosePlan {
    commands: Vec<Command>,
    report: v1::CloseAgainResponse,
}

impl ClosePlan {
    fn close(&mut self, what: String, command: impl Into<Command>) {
        self.commands.push(command.into());
        self.report.closed.push(what);
    }

    fn name_conflict(&mut self, sentence: String) {
        self.report.conflicts.push(sentence);
    }
}

/// A recovered state, and a backup that is later than the state and older than the recovery.
struct Comparison<'a> {
    view: &'a View<'a>,
    saved: &'a v1::CloseAgainRequest,
    caller: &'a Caller,
    recovered_ms: u64,
    unknown_to_backup: Vec<LostPeriod>,
    now_ms: u64,
}

impl Comparison<'_> {
    /// Accounts come last, since their removal takes their tokens along.
    fn plan(&self) -> Result<ClosePlan, Failure> {
        let edited = edited_since(self.view, self.recovered_ms)?;

        let mut plan = ClosePlan::default();
        self.compare_tokens(&mut plan)?;
        self.compare_folders(&mut plan)?;
        self.compare_playlists(&mut plan)?;
        self.compare_channels(&edited, &mut plan)?;
        self.compare_groups(&edited, &mut plan)?;
        self.compare_accounts(&edited, &mut plan)?;
        Ok(plan)
    }

    /// Whether the library of the backup has known what was made at this time.
    fn was_known(&self, created_ms: u64) -> bool {
        created_ms < self.saved.saved_at_ms
            && !self.unknown_to_backup.iter().any(|period| period.contains(created_ms))
    }

    fn was_removed(&self, id: &String, created_ms: u64, saved: Option<&v1::IdList>) -> bool {
        self.was_known(created_ms) && saved.is_some_and(|list| !list.ids.contains(id))
    }

    fn compare_tokens(&self, plan: &mut ClosePlan) -> Result<(), Failure> {
        let all_open = self.saved.open_tokens.as_ref().map(|list| BTreeSet::from_iter(&list.ids));
        let links = BTreeSet::from_iter(&self.saved.links);
        let mut lost_links = links.clone();

        for token in self.view.tokens()? {
            let id = token.hash.short();
            lost_links.remove(&id);
            let is_saved =
                links.contains(&id) || all_open.as_ref().is_some_and(|open| open.contains(&id));
            if is_saved
                || token.created_ms >= self.saved.saved_at_ms
                || token.ended_ms(self.now_ms).is_some()
            {
                continue;
            }

            let (noun, command) =
                if token.grant.is_link() { ("link", "share") } else { ("token", "token") };
            let what = match token.label.as_str() {
                "" => format!("the {noun} {id}"),
                label => format!("the {noun} {id} ({label})"),
            };
            let is_listed_kind = all_open.is_some() || matches!(token.grant, Grant::Link { .. });
            let is_proved = is_listed_kind && self.was_known(token.created_ms);
            let is_in_use =
                self.caller.holder().is_some_and(|holder| holder.token.hash == token.hash);
            if is_proved && !is_in_use {
                plan.close(what, AccessCommand::TokenRevoke { hash: token.hash });
            } else if is_proved || token.grant.is_link() {
                plan.name_conflict(format!(
                    "{what} is not in the backup but is still valid; run `vsctl {command} revoke {id}`"
                ));
            }
        }

        if all_open.is_none() {
            plan.name_conflict(
                "this backup does not record deleted playlists, channels or tokens; check `vsctl token ls`"
                    .to_owned(),
            );
        }
        if !lost_links.is_empty() {
            let lost = counted(lost_links.len(), "link");
            plan.name_conflict(format!(
                "{lost} did not survive the recovery; create new ones with `vsctl share`"
            ));
        }
        Ok(())
    }

    fn compare_folders(&self, plan: &mut ClosePlan) -> Result<(), Failure> {
        let ids = IdsByName::of(self.view)?;
        for rule in self.view.folder_rules()?.rules {
            let saved = self.saved.folders.iter().find(|saved| {
                saved.folder == rule.folder.as_str()
                    && saved.owner.is_empty() == rule.owner.is_none()
                    && ids.account(&saved.owner) == rule.owner
            });
            let Some(saved) = saved else { continue };
            let saved_viewers = ids.viewers(&saved.viewers);

            let mut viewers = rule.viewers.clone();
            if rule.set_ms < saved.set_at_ms && !viewers.is_subset(&saved_viewers) {
                viewers.retain(|viewer| saved_viewers.contains(viewer));
                let command = LibraryCommand::FolderViewersSet {
                    folder: rule.folder.clone(),
                    owner: rule.owner,
                    viewers: Some(viewers.clone()),
                };
                plan.close(
                    format!("the folder {} to viewers who are not in the backup", rule.folder),
                    command,
                );
            }

            viewers.retain(|viewer| ids.has(*viewer));
            if viewers != saved_viewers {
                plan.name_conflict(format!(
                    "the folder {} has different viewers in the backup; use `--folder` to restore them",
                    rule.folder
                ));
            }
        }
        Ok(())
    }

    fn compare_playlists(&self, plan: &mut ClosePlan) -> Result<(), Failure> {
        for playlist in
            self.view.playlists()?.into_iter().filter(|playlist| !playlist.is_personal())
        {
            if !self.was_removed(
                &playlist.id.to_string(),
                playlist.created_ms,
                self.saved.playlists.as_ref(),
            ) {
                continue;
            }

            let what = format!("the playlist {}", playlist.name);
            if playlist.changed_ms < self.recovered_ms {
                plan.close(what, Command::playlist(playlist.id, PlaylistCommand::Delete));
            } else {
                plan.name_conflict(format!(
                    "{what} was deleted but has been modified since; to delete it, run `vsctl playlist delete {}`",
                    playlist.id
                ));
            }
        }
        Ok(())
    }

    fn compare_channels(
        &self,
        edited: &BTreeSet<AuditTarget>,
        plan: &mut ClosePlan,
    ) -> Result<(), Failure> {
        for channel in self.view.channels()? {
            let id = channel.id.to_string();
            if !self.was_removed(&id, channel.created_ms, self.saved.channels.as_ref()) {
                continue;
            }

            // A backup also leaves out the channel of a removed account.
            let has_saved_owner = channel.access.owner.is_none()
                || self
                    .view
                    .owner(&channel.access)?
                    .is_some_and(|owner| self.saved_account(&owner).is_some());
            let what = format!("the channel {}", channel.name);
            if has_saved_owner
                && channel.open_streams.is_empty()
                && !edited.contains(&AuditTarget::Channel(channel.id))
            {
                plan.close(what, Command::channel(channel.id, ChannelCommand::Remove));
            } else {
                plan.name_conflict(format!(
                    "{what} is not in the backup; if it is unused, run `vsctl live channel rm {}`",
                    channel.id
                ));
            }
        }
        Ok(())
    }

    fn compare_groups(
        &self,
        edited: &BTreeSet<AuditTarget>,
        plan: &mut ClosePlan,
    ) -> Result<(), Failure> {
        for group in self.view.groups()? {
            let name = &group.name;
            if !self.was_removed(name, group.created_ms, self.saved.groups.as_ref()) {
                continue;
            }

            if edited.contains(&AuditTarget::Group(group.id)) {
                plan.name_conflict(format!(
                    "the group {name} was removed but has been modified since; to remove it, run `vsctl group rm {name}`"
                ));
            } else {
                plan.close(
                    format!("the group {name}"),
                    AccessCommand::GroupRemove { group: group.id },
                );
            }
        }
        Ok(())
    }

    /// A namesake that was added later is somebody else.
    fn saved_account(&self, account: &AccountRecord) -> Option<&v1::SavedAccount> {
        self.saved
            .accounts
            .iter()
            .find(|saved| saved.name == account.name && saved.created_at_ms == account.created_ms)
    }

    fn compare_accounts(
        &self,
        edited: &BTreeSet<AuditTarget>,
        plan: &mut ClosePlan,
    ) -> Result<(), Failure> {
        let accounts = self.view.accounts()?;
        let mut admins =
            accounts.iter().filter(|account| account.role == AccountRole::Admin).count();

        for account in accounts.iter().filter(|account| account.created_ms < self.saved.saved_at_ms)
        {
            let name = &account.name;
            let saved = self.saved_account(account);
            if saved.is_some_and(|saved| saved.password_hash != account.password_hash) {
                plan.name_conflict(format!(
                    "{name} keeps their current password, which differs from the backup; if it is outdated, run \
                     `vsctl user set {name} --password`"
                ));
            }

            let has_namesake = self.saved.accounts.iter().any(|saved| saved.name == *name);
            let is_kept = self.saved.kept_accounts.contains(name) && !has_namesake;
            let (what, command, remedy) = match saved.map(role_of).transpose()? {
                None if !is_kept => (
                    format!("the account {name}"),
                    AccessCommand::AccountRemove { account: account.id },
                    format!("rm {name}"),
                ),
                Some(role) if role < account.role => {
                    let changes = AccountChanges { role: Some(role), ..AccountChanges::default() };
                    (
                        format!("the role {} of {name}", account.role),
                        AccessCommand::AccountSet { account: account.id, changes, by_token: None },
                        format!("set {name} --role {role}"),
                    )
                }
                _ => continue,
            };

            let is_admin = account.role == AccountRole::Admin;
            let why = if self.caller.account() == Some(account.id) {
                "it is running this restore"
            } else if is_admin && admins == 1 {
                "it is the last admin"
            } else if saved.is_none() && !self.was_known(account.created_ms) {
                "an earlier recovery may have lost it"
            } else if edited.contains(&AuditTarget::Account(account.id))
                || account.role_issued_s >= Some(self.recovered_ms / 1_000)
            {
                "it was changed after the recovery"
            } else {
                admins -= usize::from(is_admin);
                plan.close(what, command);
                continue;
            };
            plan.name_conflict(format!(
                "{what} is not in the backup but was kept because {why}; run `vsctl user {remedy}`"
            ));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
