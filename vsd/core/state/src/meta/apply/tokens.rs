//! Tokens. Invariant: a repeated command does not bring a revoked token back.

use uuid::Uuid;
use vs_core::{hash::Hash, id::AccountId, limit::TITLE_CHARS_MAX};

use super::context::{ApplyContext, ApplyError, check_count, check_text, reject};
use crate::meta::{
    replay_rules::Rule,
    table::{
        rejection::{Reason, Subject},
        tokens::{
            ACCOUNT_TOKENS_MAX, ENDED_KEEP_MS, Grant, TOKENS_MAX, TokenRecord, Tokens,
            WRONG_PINS_PER_HOUR,
        },
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn token_add(&mut self, token: &TokenRecord) -> Result<(), ApplyError> {
        if let Some(known) = self.view().token(token.hash)? {
            return if known.account == token.account {
                Ok(())
            } else {
                reject(Reason::TokenExists)
            };
        }

        check_text(Subject::Label, &token.label, TITLE_CHARS_MAX)?;
        if let Some(account) = token.account {
            self.require_account(account)?;
        }

        // The maker may have been revoked while its request was on the way.
        if let Some(maker) = token.made_by
            && self.view().token(maker)?.is_none_or(|maker| maker.revoked_ms.is_some())
        {
            return reject(Reason::TokenRevoked);
        }

        // An invitation that went to the wrong person is taken back by making another.
        if let (Grant::Invitation, Some(account)) = (&token.grant, token.account) {
            self.revoke_tokens_of(account, |earlier| earlier.grant == Grant::Invitation)?;
        }

        self.make_room_for_token(token.account)?;
        let record = TokenRecord { created_ms: self.wall_ms, ..token.clone() };
        self.txn.put::<Tokens>(&token.hash, &record);
        Ok(())
    }

    /// Deletes the tokens that ended long ago. If the account is at its limit, also deletes one of
    /// its own.
    fn make_room_for_token(&mut self, account: Option<AccountId>) -> Result<(), ApplyError> {
        let now_ms = self.wall_ms;
        let mut tokens = self.view().tokens()?;
        let is_old = |token: &mut TokenRecord| {
            token.ended_ms(now_ms).is_some_and(|at| now_ms.saturating_sub(at) > ENDED_KEEP_MS)
        };
        for old in tokens.extract_if(.., is_old) {
            self.txn.delete::<Tokens>(&old.hash);
        }

        // Single sign-on leaves a session for each person and day, which could fill the table.
        if tokens.len() >= TOKENS_MAX && self.view().follows(Rule::TokenEviction)? {
            let ended = tokens
                .iter()
                .enumerate()
                .filter_map(|(at, token)| Some((token.ended_ms(now_ms)?, at)));
            if let Some((_, oldest)) = ended.min() {
                self.txn.delete::<Tokens>(&tokens.remove(oldest).hash);
            }
        }

        let own: Vec<&TokenRecord> =
            tokens.iter().filter(|token| token.account == account).collect();
        if own.len() < ACCOUNT_TOKENS_MAX {
            return check_count(Subject::Tokens, tokens.len() + 1, TOKENS_MAX);
        }

        // The oldest token that has ended goes first, and otherwise the oldest session. An app or a TV is older
        // than most sessions while it is still in use, so it goes last.
        let oldest = own
            .into_iter()
            .filter(|token| token.ended_ms(now_ms).is_some() || token.grant.is_login())
            .min_by_key(|token| {
                (
                    token.ended_ms(now_ms).is_none(),
                    matches!(token.grant, Grant::App | Grant::Screen { .. } | Grant::AppPassword),
                    token.created_ms,
                )
            });
        let Some(oldest) = oldest else {
            return reject(Reason::TooMany { what: Subject::Tokens, limit: ACCOUNT_TOKENS_MAX });
        };
        self.txn.delete::<Tokens>(&oldest.hash);
        Ok(())
    }

    pub(super) fn session_refresh(
        &mut self,
        hash: Hash,
        refreshes: u64,
        expires_ms: u64,
    ) -> Result<(), ApplyError> {
        let open = self.view().token(hash)?.filter(|token| token.ended_ms(self.wall_ms).is_none());
        let Some(mut session) = open else { return reject(Reason::TokenRevoked) };

        // Two parties have had this refresh token, and nobody knows which is the thief. A rejection
        // would drop the revocation, so the command succeeds.
        if session.refreshes != Some(refreshes) {
            return self.token_revoke_with_links(hash);
        }

        session.refreshes = Some(refreshes + 1);
        session.expires_ms = Some(expires_ms);
        self.txn.put::<Tokens>(&hash, &session);
        Ok(())
    }

    pub(super) fn token_revoke(&mut self, hash: Hash) -> Result<(), ApplyError> {
        let Some(mut token) = self.view().token(hash)? else { return reject(Reason::NoToken) };
        token.revoked_ms.get_or_insert(self.wall_ms);
        self.txn.put::<Tokens>(&hash, &token);
        Ok(())
    }

    pub(super) fn token_revoke_with_links(&mut self, hash: Hash) -> Result<(), ApplyError> {
        self.token_revoke(hash)?;

        let tokens = self.view().tokens()?;
        for link in tokens.iter().filter(|token| token.made_by == Some(hash)) {
            self.token_revoke(link.hash)?;
        }
        Ok(())
    }

    /// Revokes the account's tokens for which `is_meant` holds, and their invitations.
    pub(super) fn revoke_tokens_of(
        &mut self,
        account: AccountId,
        is_meant: impl Fn(&TokenRecord) -> bool,
    ) -> Result<(), ApplyError> {
        let tokens = self.view().tokens()?;
        for token in &tokens {
            if token.account == Some(account) && is_meant(token) {
                self.token_revoke(token.hash)?;
            }
        }
        self.revoke_invitations_by(account, is_meant)
    }

    /// Revokes the invitations that were made with these tokens of an account.
    pub(super) fn revoke_invitations_by(
        &mut self,
        account: AccountId,
        is_meant: impl Fn(&TokenRecord) -> bool,
    ) -> Result<(), ApplyError> {
        let tokens = self.view().tokens()?;
        for invitation in tokens.iter().filter(|token| token.grant == Grant::Invitation) {
            let maker = tokens.iter().find(|token| Some(token.hash) == invitation.made_by);
            if maker.is_some_and(|maker| maker.account == Some(account) && is_meant(maker)) {
                self.token_revoke(invitation.hash)?;
            }
        }
        Ok(())
    }

    /// Each wrong PIN counts for its share of an hour, as in [`RateLimit`](crate::access::limits::RateLimit).
    pub(super) fn pin_attempt(&mut self, hash: Hash, is_right: bool) -> Result<(), ApplyError> {
        const HOUR_MS: u64 = 3_600_000;

        let Some(mut token) = self.view().token(hash)? else { return reject(Reason::NoToken) };
        let counted_until_ms = token.wrong_pins_until_ms.unwrap_or(0).max(self.wall_ms);
        let with_this_one_ms = counted_until_ms.saturating_add(HOUR_MS / WRONG_PINS_PER_HOUR);

        let wait_ms = with_this_one_ms.saturating_sub(self.wall_ms.saturating_add(HOUR_MS));
        if wait_ms > 0 {
            return reject(Reason::TooManyWrongPins { wait_ms });
        }
        if !is_right {
            token.wrong_pins_until_ms = Some(with_this_one_ms);
            self.txn.put::<Tokens>(&hash, &token);
        }
        Ok(())
    }

    pub(super) fn token_use(&mut self, hash: Hash, key: Uuid) -> Result<(), ApplyError> {
        let Some(mut token) = self.view().token(hash)? else { return reject(Reason::NoToken) };

        // A token for one node belongs to the first join request that uses it. A retry has the same
        // key.
        if let Grant::Join { is_reusable: false, used_by } = &mut token.grant
            && *used_by.get_or_insert(key) != key
        {
            return reject(Reason::TokenUsed);
        }
        self.txn.put::<Tokens>(&hash, &token);
        Ok(())
    }
}
