//! What a request shows to prove who sends it, and the caller that this stands for.

use axum::http::{HeaderMap, header};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, ClusterId},
    token::{Secret, Token},
};
use vsd_core::{
    access::caller::{Caller, LOGIN_HINT, TokenHolder, check_token},
    meta::{
        View,
        table::{AccountRecord, Grant, Scope, TokenRecord},
    },
};

use super::cookie::session_in;
use crate::{http::request::header_text, meta::handle::Meta, system::wall_ms};

/// The hash of a secret, by where in the request it was.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Credential {
    /// In the header `Authorization`.
    Bearer(Hash),
    Cookie(Hash),
    /// In the path, behind `/s/`.
    Link(Hash),
    /// A password that was found to be right. It only reads, and ends when the password changes.
    Password {
        account: AccountId,
        stamp: Hash,
    },
}

impl Credential {
    /// The secret of a link.
    pub(crate) fn link(secret: &str) -> Result<Self, Failure> {
        let secret = Secret::parse(secret).ok_or_else(|| {
            Failure::new(ErrorCode::Unauthenticated, "the link is cut off or mistyped")
                .hint("copy all of it again")
        })?;
        Ok(Self::Link(secret.hash()))
    }

    /// A bearer token, or else the cookie of a session.
    pub(crate) fn in_headers(
        headers: &HeaderMap,
        uses_tls: bool,
        cluster: ClusterId,
    ) -> Result<Option<Self>, Failure> {
        let authorization = header_text(headers, header::AUTHORIZATION);
        if let Some((scheme, text)) = authorization.and_then(|value| value.split_once(' '))
            && scheme.eq_ignore_ascii_case("bearer")
        {
            return Self::bearer(&text.parse()?, cluster).map(Some);
        }

        Ok(session_in(headers, uses_tls).map(|secret| Self::Cookie(secret.hash())))
    }

    pub(super) fn bearer(token: &Token, cluster: ClusterId) -> Result<Self, Failure> {
        if token.cluster != cluster {
            let what = "the token is of another library";
            return Err(Failure::new(ErrorCode::Unauthenticated, what).hint(LOGIN_HINT));
        }
        Ok(Self::Bearer(token.secret.hash()))
    }

    /// Stands for the password that an account has now.
    pub(super) fn password_of(account: &AccountRecord) -> Self {
        let stored = account.password_hash.as_deref().unwrap_or_default();
        Self::Password { account: account.id, stamp: Hash::of(stored.as_bytes()) }
    }

    /// The key of its record in the table of tokens, and of its limits.
    pub(crate) fn hash(self) -> Hash {
        let (Self::Bearer(hash)
        | Self::Cookie(hash)
        | Self::Link(hash)
        | Self::Password { stamp: hash, .. }) = self;
        hash
    }

    /// Finds the caller in this node's state, so that videos play without a quorum. The leader is
    /// asked only about an unknown token, which may have been made a moment ago.
    pub(crate) async fn authenticate(self, meta: &Meta) -> Result<Caller, Failure> {
        let mut state = meta.local();
        let is_token = !matches!(self, Self::Password { .. });
        if is_token && state.view().token(self.hash())?.is_none() {
            state = meta.read().await.map_err(|_| {
                Failure::new(ErrorCode::NoQuorum, "no quorum to check the token with")
            })?;
        }
        self.caller_in(&state.view())
    }

    /// The caller that it stands for in this state. Fails if its token is unknown or has ended.
    pub(crate) fn caller_in(self, view: &View<'_>) -> Result<Caller, Failure> {
        let (noun, hint) = match self {
            Self::Link(_) => ("link", "ask for a new one"),
            Self::Bearer(_) | Self::Cookie(_) => ("token", LOGIN_HINT),
            Self::Password { account, stamp } => return reader_in(view, account, stamp),
        };
        let token = view.token(self.hash())?.filter(|token| self.can_carry(&token.grant));
        let token = check_token(token, noun, wall_ms()).map_err(|failure| failure.hint(hint))?;

        // A token whose account was removed stands for nobody.
        let account = token.account.map(|id| view.account(id)).transpose()?.flatten();
        Ok(match account {
            Some(account) => Caller::Token(Box::new(TokenHolder { token, account })),
            None => Caller::Nobody,
        })
    }

    /// A secret counts only in its own place: that of a link is no bearer token, for example.
    fn can_carry(self, grant: &Grant) -> bool {
        let is_link = grant.is_link();
        match self {
            Self::Bearer(_) => !is_link && *grant != Grant::Invitation,
            Self::Cookie(_) => *grant == Grant::Session,
            Self::Link(_) => is_link,
            Self::Password { .. } => false,
        }
    }
}

/// The caller for a [`Credential::Password`]. It is treated as a token with the scope `read`.
fn reader_in(view: &View<'_>, id: AccountId, stamp: Hash) -> Result<Caller, Failure> {
    let account = view.account(id)?.filter(|now| Credential::password_of(now).hash() == stamp);
    let account = account
        .ok_or_else(|| Failure::new(ErrorCode::Unauthenticated, "the password has changed"))?;

    let grant = Grant::Api { scopes: [Scope::Read].into() };
    let token = TokenRecord::new(stamp, grant, Some(id), "password");
    Ok(Caller::Token(Box::new(TokenHolder { token, account })))
}
