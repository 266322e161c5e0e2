//! What a request shows to prove who sends it, and the caller that this stands for.

use axum::http::{HeaderMap, header};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, ClusterId},
    token::{Secret, Token},
};
use vsd_base::{boxed, http::request::header_text, opaque_debug, system::wall_ms};
use vsd_core_state::{
    access::caller::{Caller, LOGIN_HINT, TokenHolder, check_token, provider_token_hash},
    meta::{
        View,
        table::{AccountRecord, AccountRole, Grant, Scope, TokenRecord},
    },
};
use vsd_meta::{Meta, service::memo::Memo};

use crate::{
    cookie::session_in,
    jwt::{check::expired, cluster_key::AccessToken},
};

/// What was found in a request.
pub enum PresentedCredential {
    Secret(Credential),
    /// An unverified JWT, which becomes a credential once its signature is checked.
    Jwt(String),
}

opaque_debug!(PresentedCredential);

impl PresentedCredential {
    /// A bearer token, or else the cookie of a session.
    pub fn in_headers(
        headers: &HeaderMap,
        uses_tls: bool,
        cluster: ClusterId,
    ) -> Result<Option<Self>, Failure> {
        let authorization =
            header_text(headers, header::AUTHORIZATION).and_then(|value| value.split_once(' '));
        let bearer = authorization.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));

        Ok(match bearer {
            Some((_, text)) if text.split('.').count() == 3 => {
                Some(Self::Jwt(text.trim().to_owned()))
            }
            Some((_, text)) => {
                let token = text.parse().map_err(|failure: Failure| {
                    failure.hint("send a complete token starting with vs1_, or an access_token")
                })?;
                Some(Self::Secret(Credential::bearer(&token, cluster)?))
            }
            None => session_in(headers, uses_tls)
                .map(|secret| Self::Secret(Credential::Cookie(secret.hash()))),
        })
    }
}

/// The hash of a secret, by where in the request it was, or what a password or a JWT has proven.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Credential {
    /// In the header `Authorization`.
    Bearer(Hash),
    Cookie(Hash),
    /// In the path, behind `/s/`.
    Link(Hash),
    /// At `gateway.jellyfin_listen`: the token of an app, or the one that an item key names.
    App(Hash),
    /// The password of a phone, at WebDAV.
    Phone(Hash),
    /// A password that was found to be right. It only reads and uploads, and ends when the password changes.
    Password {
        account: AccountId,
        stamp: Hash,
    },
    /// A JWT of the cluster.
    Signed(AccessToken),
    /// A JWT of the OpenID provider, with the role that its claims give.
    External {
        account: AccountId,
        role: AccountRole,
        expires_ms: u64,
    },
}

impl Credential {
    /// The secret of a link.
    pub fn link(secret: &str) -> Result<Self, Failure> {
        let secret = Secret::parse(secret).ok_or_else(|| {
            Failure::new(ErrorCode::Unauthenticated, "the link is cut off or mistyped")
                .hint("copy the whole link again")
        })?;
        Ok(Self::Link(secret.hash()))
    }

    pub(crate) fn bearer(token: &Token, cluster: ClusterId) -> Result<Self, Failure> {
        if token.cluster != cluster {
            let what = "the token belongs to another library";
            return Err(Failure::new(ErrorCode::Unauthenticated, what).hint(LOGIN_HINT));
        }
        Ok(Self::Bearer(token.secret.hash()))
    }

    /// Stands for the password that an account has now.
    pub(crate) fn password_of(account: &AccountRecord) -> Self {
        let stored = account.password_hash.as_deref().unwrap_or_default();
        Self::Password { account: account.id, stamp: Hash::of(stored.as_bytes()) }
    }

    /// The key of its record in the table of tokens, and of its limits.
    pub fn hash(self) -> Hash {
        match self {
            Self::Bearer(hash)
            | Self::Cookie(hash)
            | Self::Link(hash)
            | Self::App(hash)
            | Self::Phone(hash) => hash,
            Self::Password { stamp, .. } => stamp,
            Self::Signed(token) => token.session,
            Self::External { account, .. } => provider_token_hash(account),
        }
    }

    /// Finds the caller in this node's state, so that videos play without a quorum. The leader is
    /// asked only about an unknown token, which may have been made a moment ago.
    #[boxed]
    pub async fn authenticate(
        self,
        meta: &Meta,
        known: &Memo<Self, Caller>,
    ) -> Result<Caller, Failure> {
        let miss = match known.get(self) {
            Ok(caller) if !self.has_expired_as(&caller) => return Ok(caller),
            Ok(_) => return self.caller_in(&meta.local().view()),
            Err(miss) => miss,
        };

        let state = meta.local();
        let mut caller = self.caller_in(&state.view());
        let is_token = !matches!(self, Self::Password { .. } | Self::External { .. });
        if caller.is_err() && is_token && state.view().token(self.hash())?.is_none() {
            let state = meta.read().await.map_err(|_| {
                Failure::new(ErrorCode::NoQuorum, "cannot verify the token: no quorum")
            })?;
            caller = self.caller_in(&state.view());
        }
        caller.inspect(|caller| known.fill(miss, caller.clone()))
    }

    /// Time ends a token without changing the state.
    fn has_expired_as(self, caller: &Caller) -> bool {
        let now_ms = wall_ms();
        matches!(self, Self::Signed(jwt) if jwt.expires_ms <= now_ms)
            || caller.holder().is_some_and(|holder| holder.token.ended_ms(now_ms).is_some())
    }

    /// The caller that it stands for in this state. Fails if its token is unknown or has ended.
    pub fn caller_in(self, view: &View<'_>) -> Result<Caller, Failure> {
        let (noun, hint) = match self {
            Self::Signed(AccessToken { expires_ms, .. }) | Self::External { expires_ms, .. }
                if expires_ms <= wall_ms() =>
            {
                return Err(expired());
            }
            Self::External { account, role, expires_ms } => {
                return external_in(view, account, role, expires_ms);
            }
            Self::Signed(_) => ("session", "log in again"),
            Self::App(_) => ("app session", "log in again"),
            Self::Phone(_) => ("phone password", "create a new one on the Phones page"),
            Self::Link(_) => ("link", "ask for a new one"),
            Self::Bearer(_) | Self::Cookie(_) => ("token", LOGIN_HINT),
            Self::Password { account, stamp } => return password_holder_in(view, account, stamp),
        };
        let token = view.token(self.hash())?.filter(|token| self.can_carry(&token.grant));
        let token = check_token(token, noun, wall_ms()).map_err(|failure| failure.hint(hint))?;

        // A token whose account was removed stands for nobody.
        let account = token.account.map(|id| view.account(id)).transpose()?.flatten();
        Ok(match account {
            Some(account) => Caller::Token(Box::new(TokenHolder { token, account })),
            None => Caller::Unauthenticated,
        })
    }

    /// A secret counts only in its own place: that of a link is no bearer token, for example.
    fn can_carry(self, grant: &Grant) -> bool {
        let is_link = grant.is_link();
        match self {
            Self::Bearer(_) => {
                !is_link
                    && !matches!(
                        grant,
                        Grant::Invitation
                            | Grant::App
                            | Grant::AppPassword
                            | Grant::Screen { .. }
                            | Grant::Phone { .. }
                    )
            }
            Self::Phone(_) => matches!(grant, Grant::Phone { .. }),
            Self::App(_) => *grant == Grant::App,
            Self::Cookie(_) => matches!(grant, Grant::Session | Grant::Screen { .. }),
            Self::Signed(_) => *grant == Grant::Session,
            Self::Link(_) => is_link,
            Self::Password { .. } | Self::External { .. } => false,
        }
    }
}

/// The caller for a [`Credential::Password`]. It is treated as a token with the scopes `read` and `upload`.
fn password_holder_in(view: &View<'_>, id: AccountId, stamp: Hash) -> Result<Caller, Failure> {
    let account = view.account(id)?.filter(|now| Credential::password_of(now).hash() == stamp);
    let account = account
        .ok_or_else(|| Failure::new(ErrorCode::Unauthenticated, "the password has changed"))?;

    let grant = Grant::Api { scopes: [Scope::Read, Scope::Upload].into() };
    let token = TokenRecord::new(stamp, grant, Some(id), "password");
    Ok(Caller::Token(Box::new(TokenHolder { token, account })))
}

/// The caller for a [`Credential::External`]. It is treated as an API token with all scopes of its role.
fn external_in(
    view: &View<'_>,
    id: AccountId,
    role: AccountRole,
    expires_ms: u64,
) -> Result<Caller, Failure> {
    let Some(account) = view.account(id)? else { return Ok(Caller::Unauthenticated) };

    let grant = Grant::Api { scopes: role.scopes() };
    let token = TokenRecord {
        expires_ms: Some(expires_ms),
        ..TokenRecord::new(provider_token_hash(id), grant, Some(id), "provider")
    };
    Ok(Caller::Token(Box::new(TokenHolder { token, account })))
}

/// Returns the key of the token for a phone's password, which is random enough to need no slow hash.
pub(crate) fn phone_token_hash(password: &str) -> Hash {
    Hash::of(format!("phone {}", password.trim()).as_bytes())
}
