//! The sessions of applications. Each has a JWT for its requests, and a refresh token that works once.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    unit::millis,
};
use vsd_base::{boxed, call::Call, opaque_debug, system::wall_ms};
use vsd_core_state::{
    access::caller::check_token,
    meta::{
        AccessCommand,
        table::{AccountRecord, Grant, Reason, Rejection, TokenRecord},
    },
};
use vsd_meta::Meta;

use crate::{
    jwt::cluster_key::{ACCESS_LIFETIME, ClusterKey},
    passwords::add_session,
    service::AccessService,
    ticket::Ticket,
};

const REFRESH_LIFETIME: Duration = Duration::from_secs(7 * 86_400);
const LOG_IN_AGAIN: &str = "log in again at /auth/login";

/// The tokens of an application (RFC 6749, section 5.1).
#[derive(Serialize, JsonSchema)]
pub struct SessionTokens {
    /// A JWT for the header `Authorization`.
    access_token: String,
    token_type: &'static str,
    /// In seconds.
    expires_in: u64,
    /// Using it a second time ends the session.
    refresh_token: String,
    refresh_expires_in: u64,
}

opaque_debug!(SessionTokens);

/// The payload of a refresh token. The token is not a JWT, so that a proxy cannot mistake it for an access token.
#[derive(Serialize, Deserialize)]
struct RefreshToken {
    session: Hash,
    refreshes: u64,
}

impl Ticket for RefreshToken {
    const PURPOSE: &str = "refresh tokens";
}

fn tokens_for(
    meta: &Meta,
    account: &AccountRecord,
    refresh: &RefreshToken,
) -> Result<SessionTokens, Failure> {
    Ok(SessionTokens {
        access_token: ClusterKey::of(meta)?.sign(account, refresh.session)?,
        token_type: "Bearer",
        expires_in: ACCESS_LIFETIME.as_secs(),
        refresh_token: refresh.write(meta)?,
        refresh_expires_in: REFRESH_LIFETIME.as_secs(),
    })
}

impl AccessService {
    /// Opens a session for somebody who has shown that they know the password in `account`.
    #[boxed]
    pub async fn open_app_session(
        &self,
        account: &AccountRecord,
    ) -> Result<SessionTokens, Failure> {
        // No secret has this hash, so only a signed token leads to the session.
        let session = Hash(rand::random());
        let record = TokenRecord {
            expires_ms: Some(wall_ms() + millis(REFRESH_LIFETIME)),
            refreshes: Some(0),
            ..TokenRecord::new(session, Grant::Session, Some(account.id), "application")
        };

        add_session(&self.meta, account, record).await?;
        tokens_for(&self.meta, account, &RefreshToken { session, refreshes: 0 })
    }

    /// Exchanges a refresh token for new tokens.
    #[boxed]
    pub async fn refresh_app_session(
        &self,
        call: &Call,
        token: &str,
    ) -> Result<SessionTokens, Failure> {
        let refused = |what| Failure::new(ErrorCode::Unauthenticated, what).hint(LOG_IN_AGAIN);
        let RefreshToken { session, refreshes } = RefreshToken::read(&self.meta, token)
            .ok_or_else(|| refused("invalid refresh token for this library"))?;

        let state = self.meta.read().await?;
        let record = check_token(state.view().token(session)?, "session", wall_ms())
            .map_err(|failure| failure.hint(LOG_IN_AGAIN))?;
        let account = record.account.map(|id| state.view().account(id)).transpose()?.flatten();
        let account = account.ok_or(Rejection::from(Reason::NoAccount))?;

        call.audit(&account.name);
        let expires_ms = wall_ms() + millis(REFRESH_LIFETIME);
        let state = self
            .meta
            .change(
                call,
                AccessCommand::SessionRefresh { hash: session, refreshes, expires_ms },
                false,
            )
            .await?;

        if state.view().token(session)?.is_none_or(|now| now.revoked_ms.is_some()) {
            tracing::warn!(
                account = account.name,
                "a refresh token was used twice, so its session has ended"
            );
            return Err(refused("the session has ended")
                .because("this refresh token was used before, so it may have been stolen"));
        }
        tokens_for(&self.meta, &account, &RefreshToken { session, refreshes: refreshes + 1 })
    }
}
