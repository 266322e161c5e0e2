//! Invitations: links with which somebody chooses the password of an account, or logs one browser in without it, once.

use std::time::Duration;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    token::Secret,
    unit::millis,
};
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::meta::{
    AccessCommand,
    table::{AccountRecord, Grant, TokenRecord},
};
use vsd_meta::Meta;

use crate::passwords::hash_of_new_password;

/// How long a login by an invitation lasts. It is long, since its owner has no password to log in with again.
pub const INVITED_LIFETIME: Duration = Duration::from_secs(365 * 86_400);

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

    /// Logs a browser in and sets no password, for a connection that cannot carry one. Returns the secret of the session.
    #[boxed]
    pub async fn log_in(&self, meta: &Meta, call: &Call) -> Result<Secret, Failure> {
        let secret = Secret(rand::random());
        let session = TokenRecord {
            expires_ms: Some(wall_ms() + millis(INVITED_LIFETIME)),
            is_plain: true,
            ..TokenRecord::new(
                secret.hash(),
                Grant::Session,
                Some(self.account.id),
                "browser, by an invitation",
            )
        };

        call.audit(format!("{}, login by invitation {}", self.account.name, self.hash.short()));
        meta.change(call, AccessCommand::InvitationLogin { hash: self.hash, session }, false)
            .await?;
        Ok(secret)
    }

    /// Sets the password, and returns the account with it.
    pub async fn accept(
        &self,
        meta: &Meta,
        call: &Call,
        password: String,
    ) -> Result<AccountRecord, Failure> {
        let password_hash = hash_of_new_password(call, password).await?;
        let account =
            AccountRecord { password_hash: Some(password_hash.clone()), ..self.account.clone() };

        call.audit(format!("{}, password by invitation {}", account.name, self.hash.short()));
        let accept = AccessCommand::InvitationAccept { hash: self.hash, password_hash };
        meta.change(call, accept, false).await?;
        Ok(account)
    }
}
