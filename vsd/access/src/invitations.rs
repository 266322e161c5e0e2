//! Invitations: links with which somebody chooses the password of an account, once.

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    token::Secret,
};
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::meta::{
    AccessCommand,
    table::{AccountRecord, Grant},
};
use vsd_meta::Meta;

use crate::passwords::hash_password;

/// An invitation that was open a moment ago.
#[derive(Debug)]
pub struct Invitation {
    pub account: AccountRecord,
    hash: Hash,
}

impl Invitation {
    /// The error does not tell a wrong secret from one that has ended.
    #[boxed]
    pub async fn find(meta: &Meta, secret: &str) -> Result<Self, Failure> {
        let ended = || {
            Failure::new(ErrorCode::Conflict, "this invitation is no longer valid")
                .because("it was already used, has expired, or is incomplete")
                .hint("log in if you have chosen a password, or ask for a new invitation")
        };
        let hash = Secret::parse(secret).ok_or_else(ended)?.hash();

        let state = meta.read().await?;
        let token = state.view().token(hash)?.filter(|token| token.grant == Grant::Invitation);
        let open = token.filter(|token| token.ended_ms(wall_ms()).is_none());
        let account = open.and_then(|token| token.account).ok_or_else(ended)?;
        Ok(Self { account: state.view().account(account)?.ok_or_else(ended)?, hash })
    }

    /// Sets the password, and returns the account with it.
    pub async fn accept(
        &self,
        meta: &Meta,
        call: &Call,
        password: String,
    ) -> Result<AccountRecord, Failure> {
        if !call.may_set_password() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "passwords require TLS outside the local network",
            )
            .hint("ask for an invitation link that starts with https"));
        }

        let password_hash = hash_password(password).await?;
        let account =
            AccountRecord { password_hash: Some(password_hash.clone()), ..self.account.clone() };

        call.audit(format!("{}, password by invitation {}", account.name, self.hash.short()));
        let accept = AccessCommand::InvitationAccept { hash: self.hash, password_hash };
        meta.change(call, accept, false).await?;
        Ok(account)
    }
}
