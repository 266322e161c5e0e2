//! Backups name accounts and groups, since those get new ids in a new library.

use std::collections::BTreeMap;

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, PrincipalId},
};
use vsd_core_state::meta::{
    View,
    table::{Principals, ViewerId, accounts::FIRST_ACCOUNT, groups::GROUP_PREFIX},
};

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

    /// Returns the viewer of the account with this name. The first viewer exists even in a library without accounts.
    pub(super) fn viewer(&self, view: &View<'_>, name: &str) -> Result<Option<ViewerId>, Failure> {
        if name == FIRST_ACCOUNT {
            return Ok(Some(ViewerId::FIRST));
        }
        let Some(id) = self.account(name) else { return Ok(None) };
        Ok(view.account(id)?.as_ref().map(ViewerId::of))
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

/// Returns the name of a viewer's account, or `None` if that was removed.
pub(super) fn name_of_viewer(view: &View<'_>, viewer: ViewerId) -> Result<Option<String>, Failure> {
    if viewer == ViewerId::FIRST {
        return Ok(Some(FIRST_ACCOUNT.to_owned()));
    }
    Ok(view.account_of_viewer(viewer)?.map(|account| account.name))
}

/// Parses an id of a backup. `noun` says for the error what it identifies.
pub(super) fn parse_id<T: std::str::FromStr>(text: &str, noun: &str) -> Result<T, Failure> {
    text.parse()
        .map_err(|_| Failure::new(ErrorCode::Invalid, format!("invalid {noun} id `{text:.40}`")))
}
