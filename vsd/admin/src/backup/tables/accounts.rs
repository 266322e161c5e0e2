//! Accounts in a backup.
//!
//! Invariants:
//! - No password changes, and an account that the library has gains neither a role nor a folder.
//! - The caller keeps its account and its role, and the library keeps an admin.

use std::collections::BTreeSet;

use argon2::password_hash::phc::PasswordHash;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, GroupId},
    text::shell_quote,
};
use vs_library::folder::FolderPath;
use vsd_core_state::meta::{
    AccessCommand, AccountChanges, Command, MemberChanges, NewAgeLimit, NewLimit, RestoreCommand,
    View,
    merge::Relation,
    table::{
        AccountRecord, AccountRole,
        accounts::ExternalId,
        groups::GROUP_PREFIX,
        stamps::{RowId, RowKind},
    },
};

use super::{
    merged::{Arrival, Details, Listed, ListedOf, MergedTable},
    plan::{Effect, Planner},
};

type Folders = BTreeSet<FolderPath>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct SavedAccount {
    name: String,
    created_at_ms: u64,
    /// Argon2id, in the PHC string format.
    password_hash: Option<String>,
    external_id: Option<ExternalId>,
    display_name: Option<String>,
    quota_bytes: Option<u64>,
    #[serde(flatten)]
    rights: Rights,
    /// The groups that it joins when it is added. Otherwise the rows of the groups count.
    groups: Vec<String>,
}

/// What an account may do and see, as in [`AccountRecord`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Rights {
    role: AccountRole,
    only: Option<Folders>,
    age_limit: Option<u8>,
    unrated_in: Option<Folders>,
}

impl Rights {
    /// Returns the rights that both have.
    fn common(&self, other: &Self) -> Self {
        Self {
            role: self.role.min(other.role),
            only: common_folders(self.only.as_ref(), other.only.as_ref()),
            age_limit: self.age_limit.into_iter().chain(other.age_limit).min(),
            unrated_in: common_folders(self.unrated_in.as_ref(), other.unrated_in.as_ref()),
        }
    }

    fn into_changes(self) -> AccountChanges {
        AccountChanges {
            role: Some(self.role),
            limit: self.only.map(NewLimit::Only),
            age_limit: self.age_limit.map(NewAgeLimit::UpTo),
            unrated_in: self.unrated_in,
            ..AccountChanges::default()
        }
    }
}

/// Returns the folders of each set that lie within the other. `None` stands for all folders.
fn common_folders(a: Option<&Folders>, b: Option<&Folders>) -> Option<Folders> {
    let (Some(a), Some(b)) = (a, b) else { return a.or(b).cloned() };
    let of_a = a.iter().filter(|folder| b.iter().any(|outer| outer.contains(folder)));
    let of_b = b.iter().filter(|folder| a.iter().any(|outer| outer.contains(folder)));
    Some(of_a.chain(of_b).cloned().collect())
}

pub(super) struct Accounts;

impl MergedTable for Accounts {
    type Record = AccountRecord;
    type Saved = SavedAccount;

    const NAME: &str = "account";
    const KIND: RowKind = RowKind::Account;
    const KEEPS_DELETED: bool = true;

    fn list(view: &View<'_>, _: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let mut all = Vec::new();
        for account in view.accounts()? {
            all.push(Listed {
                key: account.name.clone(),
                id: RowId::named(Self::KIND, &account.name),
                saved: saved_account(view, account.clone())?,
                created_ms: account.created_ms,
                record: account,
            });
        }
        Ok(all)
    }

    fn id_of(_: &Planner<'_>, saved: &SavedAccount) -> Result<Option<RowId>, Failure> {
        Ok(Some(RowId::named(Self::KIND, &saved.name)))
    }

    fn in_words(saved: &SavedAccount) -> String {
        format!("the account {}", saved.name)
    }

    fn option_for(saved: &SavedAccount) -> Option<String> {
        Some(format!("--account {}", shell_quote(&saved.name)))
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl user rm {}", local.key)
    }

    fn add(
        planner: &mut Planner<'_>,
        saved: SavedAccount,
        arrival: Arrival,
    ) -> Result<(), Failure> {
        let name = &saved.name;
        if arrival == Arrival::InDoubt {
            planner.warn(format!(
                "skipped the account {name}, which may have been removed from this library; add `--account {name}`"
            ));
            return Ok(());
        }

        check_same_person(planner, &saved)?;
        let what = Self::in_words(&saved);
        let commands = commands_to_add(planner, saved)?;
        planner.push(what, Effect::Restores, commands);
        Ok(())
    }

    fn update(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: SavedAccount,
        details: Details,
    ) -> Result<(), Failure> {
        let account = &local.record;
        let name = &account.name;
        let is_unrelated = matches!(planner.baseline.relation, Relation::Unrelated { .. });
        if is_unrelated {
            check_same_person(planner, &saved)?;
        }

        // The backup's library has removed the account, and given its name to somebody else.
        let is_namesake = details == Details::Saved && saved.created_at_ms != account.created_ms;
        if is_namesake && Self::delete(planner, local)?.is_none() {
            return Self::add(planner, saved, Arrival::New);
        }

        narrow_rights(planner, local, &saved.rights)?;
        if saved.password_hash != account.password_hash && saved.password_hash.is_some() {
            planner.warn(format!(
                "{name} keeps their current password, which differs from the backup; if it is outdated, run \
                 `vsctl user set {name} --password`"
            ));
        }

        let has_other_details = (&saved.display_name, saved.quota_bytes)
            != (&account.display_name, account.quota_bytes);
        if has_other_details && details == Details::Saved {
            let changes = AccountChanges {
                display_name: Some(saved.display_name.unwrap_or_default()),
                quota_bytes: Some(saved.quota_bytes.unwrap_or(0)),
                ..AccountChanges::default()
            };
            planner.restore(Self::in_words(&local.saved), set(account, changes));
        } else if has_other_details && !is_unrelated {
            planner.warn(format!(
                "{name} was changed after the recovery, and keeps a display name or quota that differs from the backup"
            ));
        }
        Ok(())
    }

    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure> {
        let why = reason_to_keep(planner, &local.record)?;
        if why.is_none() {
            planner.close(
                Self::in_words(&local.saved),
                AccessCommand::AccountRemove { account: local.record.id },
            );
        }
        Ok(why)
    }
}

fn saved_account(view: &View<'_>, account: AccountRecord) -> Result<SavedAccount, Failure> {
    let mut groups = Vec::new();
    for id in &account.groups {
        groups.extend(view.group(*id)?.map(|group| group.name));
    }

    let AccountRecord { role, only, age_limit, unrated_in, .. } = account;
    Ok(SavedAccount {
        name: account.name,
        created_at_ms: account.created_ms,
        password_hash: account.password_hash,
        external_id: account.external_id,
        display_name: account.display_name,
        quota_bytes: account.quota_bytes,
        rights: Rights { role, only, age_limit, unrated_in },
        groups,
    })
}

fn set(account: &AccountRecord, changes: AccountChanges) -> AccessCommand {
    AccessCommand::AccountSet { account: account.id, changes, by_token: None }
}

/// Says why a restore must neither remove nor demote an account.
fn reason_to_keep(
    planner: &Planner<'_>,
    account: &AccountRecord,
) -> Result<Option<&'static str>, Failure> {
    if planner.caller.account() == Some(account.id) {
        return Ok(Some("it is running this restore"));
    }

    let is_other_admin =
        |other: &AccountRecord| other.role == AccountRole::Admin && other.id != account.id;
    let is_last_admin =
        account.role == AccountRole::Admin && !planner.view.accounts()?.iter().any(is_other_admin);
    Ok(is_last_admin.then_some("it is the last admin"))
}

/// Leaves an account the rights that it has on both sides, and names what it has only in the backup.
fn narrow_rights(
    planner: &mut Planner<'_>,
    local: &ListedOf<Accounts>,
    saved: &Rights,
) -> Result<(), Failure> {
    let name = &local.key;
    let own = &local.saved.rights;
    let common = own.common(saved);

    if common != *saved {
        planner.warn(format!(
            "{name} has a higher role or fewer limits in the backup; to grant them: `vsctl user set {name}`"
        ));
    }
    if common == *own {
        return Ok(());
    }

    let what = if common.role < own.role {
        format!("the role {} of {name}", own.role)
    } else {
        format!("what {name} sees beyond the limits in the backup")
    };
    match reason_to_keep(planner, &local.record)? {
        None => planner.close(what, set(&local.record, common.into_changes())),
        Some(why) => planner.warn(format!(
            "{what} is not in the backup but was kept because {why}; to lower it: `vsctl user set {name} --role {}`",
            common.role
        )),
    }
    Ok(())
}

/// Refuses a saved account that does not match the one that single sign-on has made here. A backup
/// names the owners of videos. People choose their names at a provider, so whoever has logged in
/// before the restore must not inherit the videos of a namesake.
fn check_same_person(planner: &Planner<'_>, saved: &SavedAccount) -> Result<(), Failure> {
    let present = planner.view.accounts()?;
    let mut signed_on = present.iter().filter(|account| account.external_id.is_some());
    let Some(other) =
        signed_on.find(|it| (it.name == saved.name) != (it.external_id == saved.external_id))
    else {
        return Ok(());
    };

    let what =
        format!("the account `{}` does not match `{}` in the backup", other.name, saved.name);
    Err(Failure::new(ErrorCode::Conflict, what)
        .because("single sign-on created it for a different person or under a different name")
        .hint(format!("remove it with `vsctl user rm {}`, and restore again", other.name)))
}

fn commands_to_add(planner: &Planner<'_>, saved: SavedAccount) -> Result<Vec<Command>, Failure> {
    if saved.password_hash.as_ref().is_some_and(|hash| PasswordHash::new(hash).is_err()) {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("invalid password hash for `{}`", saved.name),
        ));
    }

    let account = AccountId::from_random(rand::random());
    let changes = AccountChanges {
        display_name: saved.display_name,
        password_hash: saved.password_hash,
        quota_bytes: saved.quota_bytes,
        ..saved.rights.into_changes()
    };
    let add = RestoreCommand::Account {
        account,
        external_id: saved.external_id,
        name: saved.name,
        changes,
        created_ms: saved.created_at_ms,
    };

    let groups = saved
        .groups
        .iter()
        .filter_map(|name| planner.ids.principal(&format!("{GROUP_PREFIX}{name}")));
    let joins = groups.map(|group| {
        let members = MemberChanges::Adjust { added: [account].into(), removed: BTreeSet::new() };
        Command::from(AccessCommand::GroupSet { group: GroupId(group.0), members })
    });
    Ok([add.into()].into_iter().chain(joins).collect())
}
