//! Who makes a request, and what that allows.

use std::{collections::BTreeSet, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, NodeId},
    unit::duration_in_words,
};

use super::routes::Need;
use crate::meta::{
    TableError, View,
    table::{
        AccountRecord, AccountRole, Grant, PlaylistRecord, Scope, TokenRecord, VideoAccess,
        ViewerId,
    },
};

/// The hint for a caller who has to log in.
pub const LOGIN_HINT: &str = "log in with `vsctl login --user NAME`, or `vsctl login` for a token";

/// Who makes a request.
#[derive(Clone, Debug, Default)]
pub enum Caller {
    /// A caller without a valid token, who gets only what needs none.
    #[default]
    Unauthenticated,
    /// Whoever reaches a library that requires no token.
    AuthDisabled,
    /// A node of the cluster.
    Node(NodeId),
    /// The holder of a valid token: a session, an API token, a link or a join token.
    Token(Box<TokenHolder>),
}

/// A valid token and the account that it belongs to.
#[derive(Clone, Debug)]
pub struct TokenHolder {
    pub token: TokenRecord,
    pub account: AccountRecord,
}

/// Stands for the hash of all JWTs that the OpenID provider makes for an account. No secret has it.
#[must_use]
pub fn provider_token_hash(account: AccountId) -> Hash {
    Hash::of(format!("provider of {account}").as_bytes())
}

impl TokenHolder {
    /// Whether the token is a JWT of the OpenID provider, and so is not in the table of tokens.
    #[must_use]
    pub fn is_from_provider(&self) -> bool {
        self.token.hash == provider_token_hash(self.account.id)
    }

    /// The record of the token in a later state.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn token_in(&self, view: &View<'_>) -> Result<Option<TokenRecord>, TableError> {
        if self.is_from_provider() {
            return Ok(Some(self.token.clone()));
        }
        let later = view.token(self.token.hash)?;
        Ok(later.map(|token| TokenRecord { is_plain: self.token.is_plain, ..token }))
    }
}

/// Returns the record of a token that is known, not revoked and not expired. `noun` is what error
/// messages call the token.
///
/// # Errors
/// `Unauthenticated`, saying whether it is unknown, revoked or expired.
pub fn check_token(
    token: Option<TokenRecord>,
    noun: &str,
    now_ms: u64,
) -> Result<TokenRecord, Failure> {
    let refused =
        |what: &str| Failure::new(ErrorCode::Unauthenticated, format!("the {noun} {what}"));
    let token = token.ok_or_else(|| {
        refused("is not recognized").because("it is incorrect or expired long ago")
    })?;

    match token.ended_ms(now_ms) {
        None if token.suspension.is_some() => {
            Err(refused("is suspended").hint("ask whoever gave it to you to resume it"))
        }
        None => Ok(token),
        Some(_) if token.revoked_ms.is_some() => Err(refused("was revoked")),
        Some(at_ms) => {
            let ago = duration_in_words(Duration::from_millis(now_ms - at_ms));
            Err(refused("has expired")
                .because(format!("{ago} ago, according to the server's clock")))
        }
    }
}

impl Caller {
    /// The caller's token and account, if it has sent a token.
    #[must_use]
    pub fn holder(&self) -> Option<&TokenHolder> {
        if let Self::Token(holder) = self { Some(holder) } else { None }
    }

    /// Notes that the caller's token has come over a connection that others can read.
    pub fn mark_as_plain(&mut self) {
        if let Self::Token(holder) = self {
            holder.token.is_plain = true;
        }
    }

    /// Whether the caller's token has crossed the network in clear, now or when it was made.
    #[must_use]
    pub fn is_plain(&self) -> bool {
        self.holder().is_some_and(|holder| holder.token.is_plain)
    }

    /// Whether the caller uses a link, and so has no account of its own.
    #[must_use]
    pub fn is_guest(&self) -> bool {
        self.holder().is_some_and(|holder| holder.token.grant.is_link())
    }

    /// Whether the caller's downloads may tell where they were recorded. A guest's do only if the link says so.
    #[must_use]
    pub fn gets_location(&self) -> bool {
        !self.is_guest() || self.holder().is_some_and(|link| link.token.keeps_location)
    }

    /// Whether the caller is a shared TV, which only watches.
    #[must_use]
    pub fn is_screen(&self) -> bool {
        self.holder().is_some_and(|holder| matches!(holder.token.grant, Grant::Screen { .. }))
    }

    /// Refuses a shared TV, because anybody in the room can use it.
    pub fn check_is_no_screen(&self) -> Result<(), Failure> {
        if self.is_screen() {
            return Err(Failure::new(ErrorCode::Denied, "this TV has watch-only access")
                .hint("use a phone or a computer"));
        }
        Ok(())
    }

    #[must_use]
    pub fn account(&self) -> Option<AccountId> {
        self.holder().map(|holder| holder.account.id)
    }

    /// Whether the caller has a scope. Both the token and the role of its account have to allow it.
    #[must_use]
    pub fn has(&self, scope: Scope) -> bool {
        match self {
            Self::Unauthenticated => false,
            Self::AuthDisabled | Self::Node(_) => true,
            Self::Token(holder) => {
                let is_granted = match &holder.token.grant {
                    Grant::Session => true,
                    Grant::App | Grant::Screen { .. } => scope == Scope::Read,
                    Grant::Api { scopes } => scopes.iter().any(|own| own.includes(scope)),
                    Grant::Join { .. }
                    | Grant::Link { .. }
                    | Grant::FolderLink { .. }
                    | Grant::ChannelLink { .. }
                    | Grant::PlaylistLink { .. }
                    | Grant::Phone { .. }
                    | Grant::AppPassword
                    | Grant::Invitation => false,
                };
                is_granted && holder.token.role_of(&holder.account) >= scope.lowest_role()
            }
        }
    }

    /// All scopes that the caller [has](Self::has).
    #[must_use]
    pub fn scopes(&self) -> BTreeSet<Scope> {
        let edit = (!self.has(Scope::Operate)).then_some(Scope::Edit);
        let all = AccountRole::Admin.scopes().into_iter().chain(edit);
        all.filter(|scope| self.has(*scope)).collect()
    }

    /// Checks that the caller has what a route needs. Access to a particular video is checked by
    /// [`Visibility`](super::visibility::Visibility) and [`may_change`](Self::may_change).
    ///
    /// # Errors
    /// `Unauthenticated` without a token, and `Denied` with one that does not allow it.
    pub fn require(&self, need: Need) -> Result<(), Failure> {
        let denied =
            |why: String| Failure::new(ErrorCode::Denied, "permission denied").because(why);
        let TokenHolder { token, account } = match (self, need) {
            (Self::AuthDisabled | Self::Node(_), _) | (_, Need::Nothing) => return Ok(()),
            (Self::Unauthenticated, _) => {
                return Err(Failure::new(ErrorCode::Unauthenticated, "authentication required")
                    .hint(LOGIN_HINT));
            }
            (Self::Token(holder), _) => &**holder,
        };

        // The kind of token decides some needs by itself. The others come down to a scope.
        let scope = match (&token.grant, need) {
            (link, Need::Play) if link.is_link() => return Ok(()),
            (link, Need::Download) if link.is_link_with_downloads() => return Ok(()),
            (Grant::Link { .. }, _) => {
                return Err(denied("this link only allows watching its video".to_owned()));
            }
            (Grant::FolderLink { .. }, _) => {
                return Err(denied("this link only allows watching its folder".to_owned()));
            }
            (Grant::ChannelLink { .. }, _) => {
                return Err(denied("this link only allows watching its channel".to_owned()));
            }
            (Grant::PlaylistLink { .. }, _) => {
                return Err(denied("this link only allows watching its playlist".to_owned()));
            }
            (Grant::Phone { .. }, Need::WebDav) => return Ok(()),
            (Grant::Phone { .. }, _) => {
                return Err(denied("a phone password only allows uploading videos".to_owned()));
            }
            (Grant::Join { .. }, _) => {
                return Err(denied("this token is only valid for `vsd serve --join`".to_owned())
                    .hint(LOGIN_HINT));
            }
            (_, Need::Nothing | Need::Account) => return Ok(()),
            (_, Need::Node) => return Err(denied("only cluster nodes can do this".to_owned())),
            (_, Need::Play | Need::Download | Need::WebDav) => Scope::Read,
            (_, Need::Scope(scope)) => scope,
        };
        if self.has(scope) {
            return Ok(());
        }

        // Say whether the account or the token is in the way, because the remedy differs.
        let name = &account.name;
        let role = account.role;
        let needed = scope.lowest_role();
        self.check_is_no_screen()?;
        if role < needed {
            Err(denied(format!("this requires the role {needed}, but {name} has the role {role}"))
                .hint(format!("ask an admin to run `vsctl user set {name} --role {needed}`")))
        } else if token.is_plain && needed > AccountRole::Editor {
            Err(denied("without TLS, a login has at most the rights of an editor".to_owned())
                .hint("log in at the library's https address"))
        } else {
            Err(denied(format!("the token is missing the scope {scope}"))
                .hint(format!("create a new token: `vsctl token create --scope {scope}`")))
        }
    }

    /// Whose positions and languages apply. Whoever has a link is no viewer.
    #[must_use]
    pub fn viewer(&self) -> Option<ViewerId> {
        match self {
            Self::AuthDisabled => Some(ViewerId::FIRST),
            Self::Token(holder) if self.has(Scope::Read) => Some(ViewerId::of(&holder.account)),
            Self::Token(_) | Self::Node(_) | Self::Unauthenticated => None,
        }
    }

    /// Whether the caller may change a video that it sees: editors any, uploaders their own.
    #[must_use]
    pub fn may_change(&self, access: &VideoAccess) -> bool {
        self.has(Scope::Edit) || self.controls(access)
    }

    /// Whether the caller has the say over a video or an upload, also where there is no way back:
    /// operators over any, uploaders and editors over their own.
    #[must_use]
    pub fn controls(&self, access: &VideoAccess) -> bool {
        let is_owner = access.owner == self.account();
        self.has(Scope::Operate) || (self.has(Scope::Upload) && is_owner)
    }

    /// Whether the caller may change a playlist that it sees: its own, and as an operator any.
    #[must_use]
    pub fn may_change_playlist(&self, playlist: &PlaylistRecord) -> bool {
        let is_owner = self.viewer() == Some(playlist.owner);
        if playlist.is_personal() {
            is_owner
        } else {
            self.has(Scope::Operate) || (is_owner && self.may_make_playlists())
        }
    }

    /// Whether the caller is among those whom the owner of a playlist lets add to it.
    #[must_use]
    pub fn contributes_to(&self, playlist: &PlaylistRecord) -> bool {
        let is_named = self
            .holder()
            .is_some_and(|holder| holder.account.named_in(&playlist.album.contributors).is_some());
        is_named && self.may_make_playlists() && self.viewer() != Some(playlist.owner)
    }

    /// Every account may, but not with a token that was narrowed to reading.
    #[must_use]
    pub fn may_make_playlists(&self) -> bool {
        let is_viewer =
            self.holder().is_some_and(|holder| holder.account.role == AccountRole::Viewer);
        !self.is_screen() && self.has(if is_viewer { Scope::Read } else { Scope::Upload })
    }

    /// A caller that sees the videos that this account sees. It is only for reading.
    #[must_use]
    pub fn looking_as(account: AccountRecord) -> Self {
        // Operators see everything, and editors the trash, only with the scope of their role.
        let scope = match account.role {
            AccountRole::Admin | AccountRole::Operator => Scope::Operate,
            AccountRole::Editor => Scope::Edit,
            AccountRole::Uploader | AccountRole::Viewer => Scope::Read,
        };
        let grant = Grant::Api { scopes: [scope].into() };
        let token = TokenRecord::new(Hash([0; 32]), grant, Some(account.id), "");
        Self::Token(Box::new(TokenHolder { token, account }))
    }
}
