//! Groups and their members. Invariant: an account is a member only of groups that exist.

use std::collections::BTreeSet;

use vs_core::id::{AccountId, GroupId};

use super::context::{ApplyContext, ApplyError, check_count, reject};
use crate::meta::{
    command::access::MemberChanges,
    table::{
        accounts::{AccountRecord, Accounts, NAME_CHARS_MAX},
        groups::{
            GROUPS_MAX, GroupRecord, Groups, PROVIDER_PREFIX, REPORTED_GROUPS_MAX, is_group_name,
            provider_group_id,
        },
        rejection::{Reason, Subject},
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn group_add(
        &mut self,
        id: GroupId,
        name: &str,
        members: &BTreeSet<AccountId>,
    ) -> Result<(), ApplyError> {
        if !is_group_name(name) {
            return reject(Reason::InvalidAccountName { limit: NAME_CHARS_MAX });
        }

        let mut group = GroupRecord { id, name: name.to_owned(), created_ms: self.wall_ms };
        if group.is_of_provider() {
            group.id = provider_group_id(name);
        }

        let others = self.view().groups()?;
        if let Some(other) = others.iter().find(|it| it.name == name || it.id == group.id) {
            return reject(Reason::GroupExists { name: other.name.clone() });
        }
        let of_its_kind = others.iter().filter(|it| it.is_of_provider() == group.is_of_provider());
        check_count(Subject::Groups, of_its_kind.count() + 1, GROUPS_MAX)?;

        self.txn.put::<Groups>(&group.id, &group);
        self.group_set(group.id, &MemberChanges::Replace(members.clone()))
    }

    pub(super) fn group_set(
        &mut self,
        id: GroupId,
        changes: &MemberChanges,
    ) -> Result<(), ApplyError> {
        if self.view().group(id)?.is_none() {
            return reject(Reason::NoGroup);
        }

        for mut account in self.view().accounts()? {
            let is_member = match changes {
                MemberChanges::Replace(members) => members.contains(&account.id),
                MemberChanges::Adjust { added, removed } => {
                    let may_be_member = account.groups.contains(&id) || added.contains(&account.id);
                    may_be_member && !removed.contains(&account.id)
                }
            };

            let has_changed =
                if is_member { account.groups.insert(id) } else { account.groups.remove(&id) };
            if has_changed {
                self.txn.put::<Accounts>(&account.id, &account);
            }
        }
        Ok(())
    }

    pub(super) fn group_remove(&mut self, id: GroupId) -> Result<(), ApplyError> {
        self.group_set(id, &MemberChanges::Replace(BTreeSet::new()))?;
        self.txn.delete::<Groups>(&id);
        Ok(())
    }

    /// Makes the account a member of exactly these groups of the provider, and adds those that are
    /// new. A group for which there is no room is left out, so that it does not stop the log-in.
    pub(super) fn set_provider_groups(
        &mut self,
        account: &mut AccountRecord,
        names: &BTreeSet<String>,
    ) -> Result<(), ApplyError> {
        check_count(Subject::Groups, names.len(), REPORTED_GROUPS_MAX)?;

        let groups = self.view().groups()?;
        let mut known: BTreeSet<_> =
            groups.iter().filter(|group| group.is_of_provider()).map(|group| group.id).collect();
        account.groups.retain(|group| !known.contains(group));

        for name in names.iter().filter(|it| it.starts_with(PROVIDER_PREFIX) && is_group_name(it)) {
            let id = provider_group_id(name);
            if known.len() < GROUPS_MAX && known.insert(id) {
                let group = GroupRecord { id, name: name.clone(), created_ms: self.wall_ms };
                self.txn.put::<Groups>(&id, &group);
            }
            if known.contains(&id) {
                account.groups.insert(id);
            }
        }
        Ok(())
    }
}
