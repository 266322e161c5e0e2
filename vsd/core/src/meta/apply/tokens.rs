//! Tokens. Invariant: a repeated command does not bring a revoked token back.

use uuid::Uuid;
use vs_core::{hash::Hash, id::AccountId, limit::TITLE_CHARS_MAX};

use super::context::{ApplyContext, ApplyError, check_count, check_text, reject};
use crate::meta::table::{
    rejection::{Reason, Subject},
    tokens::{ACCOUNT_TOKENS_MAX, ENDED_KEEP_MS, Grant, TOKENS_MAX, TokenRecord, Tokens},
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
        token.account.map(|account| self.require_account(account)).transpose()?;
        let (now_ms, mut others) = (self.wall_ms, self.view().tokens()?);
        let is_old = |other: &mut TokenRecord| {
            other.ended_ms(now_ms).is_some_and(|at| now_ms.saturating_sub(at) > ENDED_KEEP_MS)
        };
        others.extract_if(.., is_old).for_each(|old| self.txn.delete::<Tokens>(&old.hash));
        let own = others.iter().filter(|other| other.account == token.account);
        if own.clone().count() < ACCOUNT_TOKENS_MAX {
            check_count(Subject::Tokens, others.len() + 1, TOKENS_MAX)?;
        } else {
            let replaceable = own
                .filter(|other| other.ended_ms(now_ms).is_some() || other.grant == Grant::Session);
            match replaceable
                .min_by_key(|other| (other.ended_ms(now_ms).is_none(), other.created_ms))
            {
                Some(oldest) => self.txn.delete::<Tokens>(&oldest.hash),
                None => {
                    return reject(Reason::TooMany {
                        what: Subject::Tokens,
                        limit: ACCOUNT_TOKENS_MAX,
                    });
                }
            }
        }
        self.txn.put::<Tokens>(&token.hash, &TokenRecord { created_ms: now_ms, ..token.clone() });
        Ok(())
    }

    pub(super) fn token_revoke(&mut self, hash: Hash) -> Result<(), ApplyError> {
        let Some(mut token) = self.view().token(hash)? else { return reject(Reason::NoToken) };
        token.revoked_ms.get_or_insert(self.wall_ms);
        self.txn.put::<Tokens>(&hash, &token);
        Ok(())
    }

    pub(super) fn revoke_tokens_of(
        &mut self,
        account: AccountId,
        is_meant: impl Fn(&TokenRecord) -> bool,
    ) -> Result<(), ApplyError> {
        let mut meant = self
            .view()
            .tokens()?
            .into_iter()
            .filter(|token| token.account == Some(account) && is_meant(token));
        meant.try_for_each(|token| self.token_revoke(token.hash))
    }

    pub(super) fn token_use(&mut self, hash: Hash, key: Uuid) -> Result<(), ApplyError> {
        let Some(mut token) = self.view().token(hash)? else { return reject(Reason::NoToken) };
        if let Grant::Join { is_reusable: false, used_by } = &mut token.grant
            && *used_by.get_or_insert(key) != key
        {
            return reject(Reason::TokenUsed);
        }
        self.txn.put::<Tokens>(&hash, &token);
        Ok(())
    }
}
