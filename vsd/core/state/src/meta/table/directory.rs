//! Tells which accounts a set of viewers stands for.

use std::sync::OnceLock;

use vs_core::id::{AccountId, GroupId, PrincipalId};

use super::{
    accounts::{AccountRecord, Principals},
    groups::GROUP_PREFIX,
};
use crate::meta::view::{Read, View};

/// All accounts of one state. They are read when they are first needed, and only once.
#[derive(Debug, Default)]
pub struct Directory {
    accounts: OnceLock<Vec<AccountRecord>>,
}

impl Directory {
    pub fn accounts(&self, view: &View<'_>) -> Read<&[AccountRecord]> {
        if let Some(accounts) = self.accounts.get() {
            return Ok(accounts);
        }
        let accounts = view.accounts()?;
        Ok(self.accounts.get_or_init(|| accounts))
    }

    /// The viewers that both sets stand for. An account that is in them by way of different entries
    /// is named itself.
    pub fn common(&self, view: &View<'_>, a: &Principals, b: &Principals) -> Read<Principals> {
        let mut common = a & b;
        if common.len() == a.len().min(b.len()) {
            return Ok(common);
        }

        let is_missing = |account: &&AccountRecord| {
            account.named_in(a).is_some()
                && account.named_in(b).is_some()
                && account.named_in(&common).is_none()
        };
        let missing: Vec<_> = self.accounts(view)?.iter().filter(is_missing).collect();
        common.extend(missing.iter().map(|account| PrincipalId::from(account.id)));
        Ok(common)
    }
}

impl View<'_> {
    /// `ana` or `group:family`. `None` if it was removed.
    pub fn principal_name(&self, id: PrincipalId) -> Read<Option<String>> {
        if let Some(account) = self.account(AccountId(id.0))? {
            return Ok(Some(account.name));
        }
        Ok(self.group(GroupId(id.0))?.map(|group| format!("{GROUP_PREFIX}{}", group.name)))
    }

    /// The account or the group that [`Self::principal_name`] gives this name.
    pub fn principal_named(&self, name: &str) -> Read<Option<PrincipalId>> {
        Ok(match name.strip_prefix(GROUP_PREFIX) {
            Some(group) => self.group_named(group)?.map(|group| group.id.into()),
            None => self.account_named(name)?.map(|account| account.id.into()),
        })
    }
}
