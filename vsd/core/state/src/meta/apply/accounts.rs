//! Accounts and their quotas. Invariant: a cluster with accounts has an admin.

use std::collections::BTreeSet;

use vs_core::{hash::Hash, id::AccountId, limit::TAG_CHARS_MAX};
use vs_library::folder::FolderPath;

use super::context::{ApplyContext, ApplyError, check_count, check_text, reject};
use crate::meta::{
    command::access::{AccountChanges, ExternalProfile, NewAgeLimit, NewLimit},
    table::{
        accounts::{
            ACCOUNTS_MAX, AccountRecord, AccountRole, Accounts, EXTERNAL_ID_CHARS_MAX, ExternalId,
            FIRST_ACCOUNT, LIMIT_FOLDERS_MAX, NAME_CHARS_MAX, OPEN_UPLOADS_MAX, VideoAccess,
            first_free_name, is_display_name, is_name_char,
        },
        rejection::{Reason, Subject},
        tokens::{Grant, TokenRecord},
        uploads::UploadRecord,
        watching::ViewerId,
    },
};

impl ApplyContext<'_, '_> {
    /// Gives a token to the oldest admin. If there is no admin, one is added with the id `new`.
    pub(super) fn admin_token(&mut self, new: AccountId, hash: Hash) -> Result<(), ApplyError> {
        let oldest = self.oldest_admin()?;
        if oldest.is_none() {
            self.account_add(
                new,
                FIRST_ACCOUNT,
                &AccountChanges { role: Some(AccountRole::Admin), ..Default::default() },
            )?;
        }

        self.token_add(&TokenRecord::new(
            hash,
            Grant::Api { scopes: AccountRole::Admin.scopes() },
            oldest.or(Some(new)),
            "set-up",
        ))
    }

    pub(super) fn account_add(
        &mut self,
        id: AccountId,
        name: &str,
        changes: &AccountChanges,
    ) -> Result<(), ApplyError> {
        if !is_account_name(name) {
            return reject(Reason::InvalidAccountName { limit: NAME_CHARS_MAX });
        }

        let others = self.view().accounts()?;
        if let Some(other) = others.iter().find(|other| other.name == name || other.id == id) {
            return reject(Reason::AccountExists { name: other.name.clone() });
        }
        check_count(Subject::Accounts, others.len() + 1, ACCOUNTS_MAX)?;

        let account = AccountRecord {
            id,
            name: name.to_owned(),
            role: AccountRole::Viewer,
            password_hash: None,
            quota_bytes: None,
            created_ms: self.wall_ms,
            video_bytes: 0,
            upload_bytes: [].into(),
            external_id: None,
            role_issued_s: None,
            display_name: None,
            only: None,
            age_limit: None,
            unrated_in: None,
            groups: BTreeSet::new(),
        };
        self.txn.put::<Accounts>(&id, &account);
        self.account_set(id, changes, None)
    }

    pub(super) fn account_set(
        &mut self,
        id: AccountId,
        changes: &AccountChanges,
        by_token: Option<Hash>,
    ) -> Result<(), ApplyError> {
        let mut account = self.require_account(id)?;
        account.role = changes.role.unwrap_or(account.role);
        if account.role < AccountRole::Admin {
            self.revoke_invitations_by(id, |_| true)?;
        }

        match &changes.limit {
            Some(NewLimit::Only(folders)) => account.only = Some(checked_limit(folders)?),
            Some(NewLimit::Everything) => account.only = None,
            None => {}
        }
        match changes.age_limit {
            Some(NewAgeLimit::UpTo(age)) => account.age_limit = Some(age),
            Some(NewAgeLimit::Lifted) => account.age_limit = None,
            None => {}
        }
        if account.age_limit.is_none() {
            account.unrated_in = None;
        } else if let Some(folders) = &changes.unrated_in {
            check_folders(folders)?;
            account.unrated_in = Some(folders.clone());
        }
        if account.is_limited() && account.role >= AccountRole::Operator {
            return reject(Reason::LimitedOperator);
        }

        if let Some(name) = &changes.display_name {
            if !is_display_name(name) {
                return reject(Reason::InvalidDisplayName { limit: NAME_CHARS_MAX });
            }
            account.display_name = Some(name.clone()).filter(|name| !name.is_empty());
        }

        // A quota of 0 removes the quota.
        account.quota_bytes =
            changes.quota_bytes.or(account.quota_bytes).filter(|bytes| *bytes > 0);

        // A new password ends the account's invitation and all its sessions, except the one that
        // sets it.
        if changes.password_hash.is_some() {
            account.password_hash.clone_from(&changes.password_hash);
            self.revoke_tokens_of(id, |token| {
                (token.grant.is_login() || token.grant == Grant::Invitation)
                    && Some(token.hash) != by_token
            })?;
        }

        self.txn.put::<Accounts>(&id, &account);
        self.check_has_admin()
    }

    pub(super) fn external_login(
        &mut self,
        new: AccountId,
        name: &str,
        external_id: &ExternalId,
        role: AccountRole,
        issued_s: u64,
        profile: Option<&ExternalProfile>,
    ) -> Result<(), ApplyError> {
        let mut account = match self.view().account_of(external_id)? {
            Some(known) => known,
            None => self.add_external_account(new, name, external_id)?,
        };
        if account.role_issued_s > Some(issued_s) {
            return Ok(());
        }

        account.role_issued_s = Some(issued_s);
        if let Some(groups) = profile.and_then(|profile| profile.groups.as_ref()) {
            self.set_provider_groups(&mut account, groups)?;
        }
        self.txn.put::<Accounts>(&account.id, &account);

        let changes = AccountChanges {
            role: Some(account.role_within_limit(role)).filter(|role| *role != account.role),
            display_name: profile.and_then(|profile| profile.display_name.clone()),
            ..Default::default()
        };
        if changes != AccountChanges::default() {
            self.account_set(account.id, &changes, None)?;
        }
        Ok(())
    }

    fn add_external_account(
        &mut self,
        new: AccountId,
        name: &str,
        external_id: &ExternalId,
    ) -> Result<AccountRecord, ApplyError> {
        let others = self.view().accounts()?;
        let is_free = |name: &String| {
            name != FIRST_ACCOUNT && !others.iter().any(|other| other.answers_to(name))
        };
        let free = first_free_name(name, is_free);

        self.account_add(new, &free, &AccountChanges::default())?;
        self.set_external_id(new, external_id)?;
        self.require_account(new)
    }

    pub(super) fn set_external_id(
        &mut self,
        id: AccountId,
        external_id: &ExternalId,
    ) -> Result<(), ApplyError> {
        for text in [&external_id.issuer, &external_id.subject] {
            check_text(Subject::ExternalId, text, EXTERNAL_ID_CHARS_MAX)?;
        }
        if let Some(other) = self.view().account_of(external_id)?.filter(|other| other.id != id) {
            return reject(Reason::AccountExists { name: other.name });
        }

        let account =
            AccountRecord { external_id: Some(external_id.clone()), ..self.require_account(id)? };
        self.txn.put::<Accounts>(&id, &account);
        Ok(())
    }

    pub(super) fn invitation_accept(
        &mut self,
        hash: Hash,
        password_hash: &str,
    ) -> Result<(), ApplyError> {
        let account = self.require_invited(hash)?;

        let password_hash = Some(password_hash.to_owned());
        self.account_set(account, &AccountChanges { password_hash, ..Default::default() }, None)
    }

    pub(super) fn invitation_login(
        &mut self,
        hash: Hash,
        session: &TokenRecord,
    ) -> Result<(), ApplyError> {
        let account = self.require_invited(hash)?;
        self.token_revoke(hash)?;
        self.token_add(&TokenRecord { account: Some(account), ..session.clone() })
    }

    /// The account that an open invitation is for.
    fn require_invited(&self, hash: Hash) -> Result<AccountId, ApplyError> {
        let invitation = self.view().token(hash)?.filter(|token| token.grant == Grant::Invitation);
        let open = invitation.filter(|token| token.ended_ms(self.wall_ms).is_none());
        open.and_then(|token| token.account).map_or_else(|| reject(Reason::TokenRevoked), Ok)
    }

    pub(super) fn account_remove(&mut self, id: AccountId) -> Result<(), ApplyError> {
        let account = self.require_account(id)?;
        self.forget_viewer(ViewerId::of(&account))?;
        self.revoke_tokens_of(id, |_| true)?;
        self.txn.delete::<Accounts>(&id);
        self.check_has_admin()
    }

    /// Counts an upload of this length against the quota of its owner, in place of what the upload
    /// had reserved before.
    pub(super) fn reserve_quota(
        &mut self,
        upload: &UploadRecord,
        bytes: u64,
    ) -> Result<(), ApplyError> {
        let Some(mut account) = self.view().owner(&upload.access)? else { return Ok(()) };

        // `account` is a copy, so on this early return the stored reservation stays as it is.
        let reserved = account.upload_bytes.remove(&upload.id);
        if reserved.is_some_and(|reserved| reserved >= bytes) {
            return Ok(());
        }

        // An upload of unknown length counts as one byte, so that a full quota refuses it.
        let used = account.used_bytes();
        if let Some(quota) =
            account.quota_bytes.filter(|quota| used.saturating_add(bytes.max(1)) > *quota)
        {
            return reject(Reason::OverQuota { used, quota });
        }

        account.upload_bytes.insert(upload.id, bytes);
        check_count(Subject::OpenUploads, account.upload_bytes.len(), OPEN_UPLOADS_MAX)?;
        self.txn.put::<Accounts>(&account.id, &account);
        Ok(())
    }

    /// Changes the record of the owner, if there is one and its account still exists.
    pub(super) fn update_usage(
        &mut self,
        of: &VideoAccess,
        update: impl FnOnce(&mut AccountRecord),
    ) -> Result<(), ApplyError> {
        if let Some(mut account) = self.view().owner(of)? {
            update(&mut account);
            self.txn.put::<Accounts>(&account.id, &account);
        }
        Ok(())
    }

    pub(super) fn require_account(&self, id: AccountId) -> Result<AccountRecord, ApplyError> {
        self.view().account(id)?.map_or_else(|| reject(Reason::NoAccount), Ok)
    }

    fn oldest_admin(&self) -> Result<Option<AccountId>, ApplyError> {
        let admins = self
            .view()
            .accounts()?
            .into_iter()
            .filter(|account| account.role == AccountRole::Admin);
        Ok(admins.min_by_key(|admin| admin.created_ms).map(|admin| admin.id))
    }

    /// Rejects a command that has left the cluster without an admin. Its changes are then dropped.
    fn check_has_admin(&self) -> Result<(), ApplyError> {
        if self.oldest_admin()?.is_some() { Ok(()) } else { reject(Reason::LastAdmin) }
    }
}

fn checked_limit(folders: &BTreeSet<FolderPath>) -> Result<BTreeSet<FolderPath>, ApplyError> {
    check_folders(folders)?;
    if folders.iter().any(FolderPath::is_top) {
        return reject(Reason::LimitedToTop);
    }
    Ok(folders.clone())
}

fn check_folders(folders: &BTreeSet<FolderPath>) -> Result<(), ApplyError> {
    check_count(Subject::LimitFolders, folders.len(), LIMIT_FOLDERS_MAX)?;
    folders
        .iter()
        .try_for_each(|folder| check_text(Subject::Folder, folder.as_str(), TAG_CHARS_MAX))
}

fn is_account_name(name: &str) -> bool {
    (1..=NAME_CHARS_MAX).contains(&name.len()) && name.chars().all(is_name_char)
}
