//! Who makes a request, and what that allows.

use std::{collections::BTreeSet, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, NodeId},
    unit::human_duration,
};

use super::routes::Need;
use crate::meta::table::{
    AccountRecord, AccountRole, Grant, Scope, TokenRecord, VideoAccess, VideoRecord,
};

pub const LOGIN_HINT: &str = "log in: `vsctl login --user NAME`, or with a token `vsctl login`";

#[derive(Clone, Debug, Default)]
pub enum Caller {
    #[default]
    Nobody,
    /// Whoever reaches a library that requires no token.
    Anybody,
    Node(NodeId),
    Token(Box<TokenHolder>),
}

#[derive(Clone, Debug)]
pub struct TokenHolder {
    pub token: TokenRecord,
    pub account: AccountRecord,
}

/// The record of a token that is known, not revoked and not expired.
///
/// # Errors
/// Which of these it is not.
pub fn check_token(
    token: Option<TokenRecord>,
    noun: &str,
    now_ms: u64,
) -> Result<TokenRecord, Failure> {
    let refused =
        |what: &str| Failure::new(ErrorCode::Unauthenticated, format!("the {noun} {what}"));
    let token = token.ok_or_else(|| {
        refused("is not known to this library").because("it is wrong, or has ended long ago")
    })?;
    match token.ended_ms(now_ms) {
        None => Ok(token),
        Some(_) if token.revoked_ms.is_some() => Err(refused("was revoked")),
        Some(at_ms) => {
            let ago = human_duration(Duration::from_millis(now_ms - at_ms));
            Err(refused("has expired").because(format!("{ago} ago, by the clock of the server")))
        }
    }
}

impl Caller {
    #[must_use]
    pub fn holder(&self) -> Option<&TokenHolder> {
        if let Self::Token(holder) = self { Some(holder) } else { None }
    }

    #[must_use]
    pub fn account(&self) -> Option<AccountId> {
        self.holder().map(|holder| holder.account.id)
    }

    #[must_use]
    pub fn has(&self, scope: Scope) -> bool {
        match self {
            Self::Nobody => false,
            Self::Anybody | Self::Node(_) => true,
            Self::Token(holder) => {
                let is_granted = match &holder.token.grant {
                    Grant::Session => true,
                    // nothing can be changed without naming it
                    Grant::Api { scopes } if scope == Scope::Read => {
                        scopes.iter().any(|scope| *scope != Scope::Metrics)
                    }
                    Grant::Api { scopes } => {
                        scopes.contains(&scope) || scopes.contains(&Scope::Admin)
                    }
                    Grant::Join { .. } | Grant::Link { .. } => false,
                };
                is_granted && holder.account.role >= scope.lowest_role()
            }
        }
    }

    #[must_use]
    pub fn scopes(&self) -> BTreeSet<Scope> {
        AccountRole::Admin.scopes().into_iter().filter(|scope| self.has(*scope)).collect()
    }

    /// # Errors
    /// When the caller lacks what is needed.
    pub fn require(&self, need: Need) -> Result<(), Failure> {
        let denied = |why: String| Failure::new(ErrorCode::Denied, "not allowed").because(why);
        let TokenHolder { token, account } = match (self, need) {
            (Self::Anybody | Self::Node(_), _) | (_, Need::Nothing) => return Ok(()),
            (Self::Nobody, _) => {
                return Err(Failure::new(
                    ErrorCode::Unauthenticated,
                    "this library needs a log-in",
                )
                .hint(LOGIN_HINT));
            }
            (Self::Token(holder), _) => &**holder,
        };
        let scope = match (&token.grant, need) {
            (Grant::Link { .. }, Need::Play)
            | (Grant::Link { may_download: true, .. }, Need::Download) => {
                return Ok(());
            }
            (Grant::Link { .. }, _) => {
                return Err(denied("the link is only for watching its video".to_owned()));
            }
            (Grant::Join { .. }, _) => {
                return Err(
                    denied("this token is for `vsd serve --join`".to_owned()).hint(LOGIN_HINT)
                );
            }
            (_, Need::Nothing | Need::Account) => return Ok(()),
            (_, Need::Node) => return Err(denied("only nodes of the cluster do this".to_owned())),
            (_, Need::Play | Need::Download) => Scope::Read,
            (_, Need::Scope(scope)) => scope,
        };
        let (name, role, needed) = (&account.name, account.role, scope.lowest_role());
        if self.has(scope) {
            Ok(())
        } else if role < needed {
            Err(denied(format!("this needs the role {needed}, and {name} is {role}"))
                .hint(format!("ask an admin for `vsctl user set {name} --role {needed}`")))
        } else {
            Err(denied(format!("the token lacks the scope {scope}"))
                .hint(format!("make another: `vsctl token create --scope {scope}`")))
        }
    }

    #[must_use]
    pub fn may_see(&self, video: &VideoRecord) -> bool {
        let Some(TokenHolder { token, account }) = self.holder() else {
            return self.has(Scope::Read);
        };
        let is_owner = video.access.owner == Some(account.id);
        match token.grant {
            // for as long as its maker could make it again
            Grant::Link { video: shared, .. } => {
                let needed = if is_owner { AccountRole::Uploader } else { AccountRole::Operator };
                shared == video.id && video.trashed.is_none() && account.role >= needed
            }
            _ => {
                let is_viewer = video
                    .access
                    .viewers
                    .as_ref()
                    .is_none_or(|viewers| viewers.contains(&account.id));
                self.has(Scope::Operate)
                    || self.has(Scope::Read) && (is_owner || is_viewer && video.trashed.is_none())
            }
        }
    }

    /// For a video or an upload.
    #[must_use]
    pub fn may_change(&self, access: &VideoAccess) -> bool {
        self.has(Scope::Operate) || self.has(Scope::Upload) && access.owner == self.account()
    }
}
