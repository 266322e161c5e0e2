//! Accounts and groups in a backup.
//!
//! Invariant: an account that was limited comes back limited, whichever client has saved or
//! restored it.

use std::collections::{BTreeMap, BTreeSet};

use argon2::password_hash::phc::PasswordHash;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, GroupId, PrincipalId},
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_core_state::meta::{
    AccessCommand, AccountChanges, Command, MemberChanges, NewAgeLimit, NewLimit, RestoreCommand,
    View,
    table::{
        AccountRecord, AccountRole, AuditTarget, Principals,
        accounts::ExternalId,
        groups::{GROUP_PREFIX, GROUPS_MAX, PROVIDER_PREFIX, provider_group_id},
    },
};

use super::later_edits::edited_since;

/// Follows the role of a limited account. Earlier clients drop the fields that they do not know, but
/// they keep the role as it is.
const LIMITED: &str = " (limited)";

/// Stands between a role and its age limit, for the same reason. An earlier node refuses such a role, and so restores no
/// account that sees more than it did.
const AGED: &str = ", age ";

/// Takes the place of [`AGED`] for a limit that hides unrated videos outside its folders for them. A node that
/// knows only [`AGED`] would show all unrated clips, and so has to refuse it too.
const RATED: &str = ", rated up to ";

/// The keys of a saved account that clients hand back without knowing them.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct MoreKeys {
    unrated_in: BTreeSet<FolderPath>,
}

/// The age limit of a saved account.
#[derive(Debug)]
struct SavedAgeLimit {
    age: u8,
    unrated_in: Option<BTreeSet<FolderPath>>,
}

/// The accounts and groups of a library, by the names that a backup has for them.
#[derive(Debug)]
pub(super) struct IdsByName(BTreeMap<String, PrincipalId>);

impl IdsByName {
    pub(super) fn of(view: &View<'_>) -> Result<Self, Failure> {
        let accounts = view.accounts()?.into_iter().map(|it| (it.name, it.id.into()));
        let groups = view.groups()?.into_iter();
        let groups = groups.map(|it| (format!("{GROUP_PREFIX}{}", it.name), it.id.into()));
        Ok(Self(accounts.chain(groups).collect()))
    }

    pub(super) fn principal(&self, name: &str) -> Option<PrincipalId> {
        self.0.get(name).copied()
    }

    pub(super) fn account(&self, name: &str) -> Option<AccountId> {
        if name.starts_with(GROUP_PREFIX) {
            return None;
        }
        self.principal(name).map(|id| AccountId(id.0))
    }

    /// Unknown names are left out.
    pub(super) fn viewers(&self, names: &[String]) -> Principals {
        names.iter().filter_map(|name| self.principal(name)).collect()
    }

    pub(super) fn has(&self, id: PrincipalId) -> bool {
        self.0.values().any(|known| *known == id)
    }

    pub(super) fn retain(&mut self, is_kept: impl Fn(&String, PrincipalId) -> bool) {
        self.0.retain(|name, id| is_kept(name, *id));
    }
}

pub(super) fn saved_account(account: &AccountRecord) -> v1::SavedAccount {
    let external_id = account.external_id.as_ref();
    let mark = if account.only.is_some() { LIMITED } else { "" };
    let separator = if account.unrated_in.is_some() { RATED } else { AGED };
    let age = account.age_limit.map(|age| format!("{separator}{age}")).unwrap_or_default();
    let more = account.unrated_in.clone().map(|unrated_in| MoreKeys { unrated_in });
    v1::SavedAccount {
        name: account.name.clone(),
        role: format!("{}{age}{mark}", account.role),
        password_hash: account.password_hash.clone(),
        quota_bytes: account.quota_bytes,
        created_at_ms: account.created_ms,
        issuer: external_id.map(|id| id.issuer.clone()).unwrap_or_default(),
        subject: external_id.map(|id| id.subject.clone()).unwrap_or_default(),
        display_name: account.display_name.clone().unwrap_or_default(),
        only: account.only.iter().flatten().map(FolderPath::to_string).collect(),
        more_json: more.map(|more| serde_json::json!(more).to_string()).unwrap_or_default(),
    }
}

pub(super) fn saved_groups(
    view: &View<'_>,
    accounts: &[AccountRecord],
) -> Result<Vec<v1::SavedGroup>, Failure> {
    let mut saved = Vec::new();
    for group in view.groups()? {
        let members = accounts.iter().filter(|account| account.groups.contains(&group.id));
        let members = members.map(|account| account.name.clone()).collect();
        saved.push(v1::SavedGroup {
            name: group.name,
            members,
            created_at_ms: group.created_ms,
            more_json: String::new(),
        });
    }
    Ok(saved)
}

/// The commands that add the accounts and groups which this library has not had until
/// `known_until_ms`, and the ids that all have afterwards. `answer` is told what they do.
///
/// `recovered_ms` is the time of a recovery after the backup. With it, they also narrow limits and groups to
/// what they were in the backup, except for those that were edited since.
pub(super) fn restore(
    view: &View<'_>,
    request: &v1::RestoreAccessRequest,
    known_until_ms: u64,
    recovered_ms: Option<u64>,
    answer: &mut v1::RestoreAccessResponse,
) -> Result<(Vec<Command>, IdsByName), Failure> {
    let may_be_lost = recovered_ms.is_some();
    let has_people = !request.accounts.is_empty() || !request.groups.is_empty();
    let edited = match recovered_ms {
        Some(at_ms) if has_people => edited_since(view, at_ms)?,
        _ => Default::default(),
    };

    let present = view.accounts()?;
    let mut ids = IdsByName::of(view)?;
    let mut commands = Vec::new();

    for saved in &request.accounts {
        let is_unknown = saved.created_at_ms > known_until_ms;
        if is_unknown {
            check_same_person(&present, saved)?;
        }

        let name = saved.name.clone();
        if ids.account(&name).is_some() {
            // A child may have signed on, or may have been added, before the backup was at hand.
            if (is_unknown || may_be_lost)
                && let Some(account) = present.iter().find(|it| it.name == name)
                && let Some(command) = limit_command(
                    account,
                    saved,
                    edited.contains(&AuditTarget::Account(account.id)),
                )
            {
                commands.push(command.into());
                answer.accounts_limited.push(name.clone());
            }
            answer.accounts_present.push(name);
        } else if !is_unknown && !request.removed_accounts.contains(&name) {
            answer.accounts_removed.push(name);
        } else {
            let id = AccountId::from_random(rand::random());
            commands.push(account_command(id, saved.clone())?.into());
            ids.0.insert(name.clone(), id.into());
            answer.accounts_added.push(name);
        }
    }

    let mut groups = Vec::new();
    if may_be_lost {
        groups = narrow_groups(request, &present, &ids, &edited, answer);
    }
    let known_until_ms = if may_be_lost { 0 } else { known_until_ms };
    groups.extend(restore_groups(&request.groups, known_until_ms, &mut ids, answer)?);
    commands.extend(groups.into_iter().map(Command::from));
    Ok((commands, ids))
}

/// Takes the saved accounts out of the groups that they were not in when the backup was made.
fn narrow_groups(
    request: &v1::RestoreAccessRequest,
    present: &[AccountRecord],
    ids: &IdsByName,
    edited: &BTreeSet<AuditTarget>,
    answer: &mut v1::RestoreAccessResponse,
) -> Vec<AccessCommand> {
    let saved_names: BTreeSet<_> = request.accounts.iter().map(|saved| &saved.name).collect();

    let mut commands = Vec::new();
    for saved in &request.groups {
        let key = format!("{GROUP_PREFIX}{}", saved.name);
        let Some(id) = ids.principal(&key) else { continue };
        let group = GroupId(id.0);
        if edited.contains(&AuditTarget::Group(group)) {
            continue;
        }

        let has_left = |account: &&AccountRecord| {
            account.groups.contains(&group)
                && saved_names.contains(&account.name)
                && !saved.members.contains(&account.name)
        };

        let removed: BTreeSet<_> = present.iter().filter(has_left).map(|it| it.id).collect();
        if !removed.is_empty() {
            let members = MemberChanges::Adjust { added: BTreeSet::new(), removed };
            commands.push(AccessCommand::GroupSet { group, members });
            answer.groups_narrowed.push(saved.name.clone());
        }
    }
    commands
}

/// A group that the library has keeps its members, and gets those that are restored now.
fn restore_groups(
    groups: &[v1::SavedGroup],
    known_until_ms: u64,
    ids: &mut IdsByName,
    answer: &mut v1::RestoreAccessResponse,
) -> Result<Vec<AccessCommand>, Failure> {
    if groups.len() > 2 * GROUPS_MAX {
        let what = format!("cannot restore more than {} groups per request", 2 * GROUPS_MAX);
        return Err(Failure::new(ErrorCode::Invalid, what));
    }

    let mut commands = Vec::new();
    for saved in groups {
        let name = saved.name.clone();
        let key = format!("{GROUP_PREFIX}{name}");
        if let Some(id) = ids.principal(&key) {
            let restored = saved.members.iter().filter(|it| answer.accounts_added.contains(it));
            let added: BTreeSet<_> = restored.filter_map(|name| ids.account(name)).collect();
            if !added.is_empty() {
                let members = MemberChanges::Adjust { added, removed: BTreeSet::new() };
                commands.push(AccessCommand::GroupSet { group: GroupId(id.0), members });
            }
        } else if saved.created_at_ms > known_until_ms {
            let group = if name.starts_with(PROVIDER_PREFIX) {
                provider_group_id(&name)
            } else {
                GroupId::from_random(rand::random())
            };
            let members = saved.members.iter().filter_map(|name| ids.account(name)).collect();
            commands.push(AccessCommand::GroupAdd { group, name, members });
            ids.0.insert(key, group.into());
            answer.groups_added += 1;
        }
    }
    Ok(commands)
}

fn limit_of(saved: &v1::SavedAccount) -> Option<BTreeSet<FolderPath>> {
    let folders = saved.only.iter().map(|path| FolderPath::of_tag(path)).collect();
    saved.role.ends_with(LIMITED).then_some(folders)
}

/// Limits an account to what both it and its saved namesake reach. `None` if that changes nothing,
/// or if it cannot have a limit.
fn limit_command(
    account: &AccountRecord,
    saved: &v1::SavedAccount,
    was_edited: bool,
) -> Option<AccessCommand> {
    // An edit may have been a new password, so it never leaves an account without a limit.
    let folders = common_folders(account, saved)
        .filter(|common| account.only.as_ref().is_none_or(|own| own != common && !was_edited));
    let (age, unrated_in) = match split_role(saved).1 {
        Some(saved) if account.age_limit.is_none() => (Some(saved.age), saved.unrated_in),
        Some(saved) if !was_edited => (
            (account.age_limit > Some(saved.age)).then_some(saved.age),
            saved.unrated_in.and_then(|saved| narrowed_unrated_in(account, saved)),
        ),
        _ => (None, None),
    };

    let changes = AccountChanges {
        limit: folders.map(NewLimit::Only),
        age_limit: age.map(NewAgeLimit::UpTo),
        unrated_in,
        ..AccountChanges::default()
    };
    let is_needed = account.role < AccountRole::Operator && changes != AccountChanges::default();
    is_needed.then_some(AccessCommand::AccountSet { account: account.id, changes, by_token: None })
}

/// Returns the folders in which both an account and its saved namesake see unrated videos. `None` if
/// those are the ones that it has.
fn narrowed_unrated_in(
    account: &AccountRecord,
    saved: BTreeSet<FolderPath>,
) -> Option<BTreeSet<FolderPath>> {
    let Some(own) = &account.unrated_in else { return Some(saved) };
    let common = intersection(own, &saved);
    (common != *own).then_some(common)
}

/// Returns the folders of each set that lie within the other.
fn intersection(a: &BTreeSet<FolderPath>, b: &BTreeSet<FolderPath>) -> BTreeSet<FolderPath> {
    let of_a = a.iter().filter(|folder| b.iter().any(|outer| outer.contains(folder)));
    let of_b = b.iter().filter(|folder| a.iter().any(|outer| outer.contains(folder)));
    of_a.chain(of_b).cloned().collect()
}

fn common_folders(
    account: &AccountRecord,
    saved: &v1::SavedAccount,
) -> Option<BTreeSet<FolderPath>> {
    let saved = limit_of(saved)?;
    Some(account.only.as_ref().map_or_else(|| saved.clone(), |own| intersection(own, &saved)))
}

fn external_id_of(saved: &v1::SavedAccount) -> Option<ExternalId> {
    (!saved.issuer.is_empty())
        .then(|| ExternalId { issuer: saved.issuer.clone(), subject: saved.subject.clone() })
}

/// Refuses a saved account that does not match the one that single sign-on has made here. A backup
/// names the owners of videos. People choose their names at a provider, so whoever has logged in
/// before the restore must not inherit the videos of a namesake.
fn check_same_person(present: &[AccountRecord], saved: &v1::SavedAccount) -> Result<(), Failure> {
    let external_id = external_id_of(saved);
    let mut signed_on = present.iter().filter(|account| account.external_id.is_some());
    let Some(other) =
        signed_on.find(|it| (it.name == saved.name) != (it.external_id == external_id))
    else {
        return Ok(());
    };

    let what =
        format!("the account `{}` does not match `{}` in the backup", other.name, saved.name);
    Err(Failure::new(ErrorCode::Conflict, what)
        .because("single sign-on created it for a different person or under a different name")
        .hint(format!("remove it with `vsctl user rm {}`, and restore again", other.name)))
}

fn account_command(id: AccountId, saved: v1::SavedAccount) -> Result<RestoreCommand, Failure> {
    if saved.password_hash.as_ref().is_some_and(|hash| PasswordHash::new(hash).is_err()) {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("invalid password hash for `{}`", saved.name),
        ));
    }

    let external_id = external_id_of(&saved);
    let age_limit = split_role(&saved).1;
    let changes = AccountChanges {
        role: Some(role_of(&saved)?),
        limit: limit_of(&saved).map(NewLimit::Only),
        age_limit: age_limit.as_ref().map(|limit| NewAgeLimit::UpTo(limit.age)),
        unrated_in: age_limit.and_then(|limit| limit.unrated_in),
        display_name: Some(saved.display_name).filter(|name| !name.is_empty()),
        password_hash: saved.password_hash,
        quota_bytes: saved.quota_bytes,
    };
    Ok(RestoreCommand::Account {
        account: id,
        external_id,
        name: saved.name,
        changes,
        created_ms: saved.created_at_ms,
    })
}

pub(super) fn role_of(saved: &v1::SavedAccount) -> Result<AccountRole, Failure> {
    split_role(saved).0.parse()
}

/// Returns the name of the role, and the age limit.
fn split_role(saved: &v1::SavedAccount) -> (&str, Option<SavedAgeLimit>) {
    let role = saved.role.strip_suffix(LIMITED).unwrap_or(&saved.role);
    if let Some((name, age)) = role.split_once(RATED)
        && let Ok(age) = age.parse()
    {
        // If a client has dropped the folders, the account sees no unrated video.
        let more: MoreKeys = serde_json::from_str(&saved.more_json).unwrap_or_default();
        return (name, Some(SavedAgeLimit { age, unrated_in: Some(more.unrated_in) }));
    }

    match role.split_once(AGED) {
        Some((name, age)) if let Ok(age) = age.parse() => {
            (name, Some(SavedAgeLimit { age, unrated_in: None }))
        }
        _ => (role, None),
    }
}
