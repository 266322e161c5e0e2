//! Makes, lists and revokes tokens. Invariant: only an admin gets a token that can do more than the
//! one that asks for it.

use std::{cmp::Reverse, collections::BTreeSet};

use vs_core::{
    embed::FrameSite,
    error::{ErrorCode, Failure},
    hash::Hash,
    id::AccountId,
    limit::ID_PREFIX_MIN,
    token::{Secret, Token},
};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, create_token_request::Grant as Asked};
use vsd_base::{boxed, call::Call, rpc::find_account, system::wall_ms};

use vsd_core_state::{
    access::{
        caller::{Caller, TokenHolder},
        routes::Need,
        visibility::Visibility,
    },
    meta::{
        AccessCommand, View,
        table::{
            AccountRecord, AccountRole, Grant, Reason, Rejection, Scope, TokenRecord, VideoRecord,
        },
    },
};
use vsd_library::{
    Library,
    videos::{
        browse::no_folder,
        find::{find_own_channel, find_own_video},
    },
};
use vsd_meta::Meta;

use crate::{change::change, service::AccessService};

/// A session has all scopes and outlives the token that confirms it, so only those may confirm who
/// may also make tokens.
pub(crate) fn approver_of(caller: &Caller) -> Result<&AccountRecord, Failure> {
    let holder = caller.holder().ok_or(Rejection::from(Reason::NotSecured))?;
    check_not_from_provider(caller, "log in a device")?;
    if !manages_tokens(caller) {
        return Err(Failure::new(ErrorCode::Denied, "this token cannot log in a device")
            .hint("use your password: `vsctl login --user NAME`"));
    }
    Ok(&holder.account)
}

/// Parses the hash of a secret, as a client has sent it.
pub(crate) fn secret_hash(sent: &[u8]) -> Result<Hash, Failure> {
    vs_wire::hash_from_wire(sent)
        .map_err(|error| Failure::new(ErrorCode::Invalid, error.to_string()))
}

/// A token as lists show it, with its kind, its scopes and its present state.
pub(crate) fn to_wire(view: &View<'_>, token: &TokenRecord) -> Result<v1::TokenInfo, Failure> {
    let account = token.account.map(|id| view.account(id)).transpose()?.flatten();
    let names = |scopes: &BTreeSet<Scope>| scopes.iter().map(Scope::to_string).collect();
    let (kind, scopes) = match &token.grant {
        Grant::Api { scopes } => ("api", names(scopes)),
        Grant::Session => (
            "session",
            account
                .as_ref()
                .map(|account| names(&token.role_of(account).scopes()))
                .unwrap_or_default(),
        ),
        Grant::App => ("app", vec!["watch".to_owned()]),
        Grant::AppPassword => ("app_password", vec!["watch".to_owned()]),
        Grant::Screen { .. } => ("screen", vec!["watch".to_owned()]),
        Grant::Phone { .. } => ("phone", vec!["add".to_owned()]),
        Grant::Invitation => ("invitation", vec!["password".to_owned()]),
        Grant::Join { is_reusable, .. } => {
            ("join", vec![if *is_reusable { "reusable" } else { "once" }.to_owned()])
        }
        Grant::Link { may_download, .. }
        | Grant::FolderLink { may_download, .. }
        | Grant::ChannelLink { may_download, .. }
        | Grant::PlaylistLink { may_download, .. } => {
            ("link", vec![if *may_download { "download" } else { "play" }.to_owned()])
        }
    };

    let state = match token.ended_ms(wall_ms()) {
        Some(_) if token.revoked_ms.is_some() => "revoked",
        _ if matches!(token.grant, Grant::Join { used_by: Some(_), .. }) => "used",
        Some(_) => "expired",
        None if token.suspension.is_some() || is_suspended(view, token)? => "suspended",
        None => "valid",
    };

    Ok(v1::TokenInfo {
        id: token.hash.short(),
        kind: kind.to_owned(),
        state: state.to_owned(),
        account: account.map(|account| account.name).unwrap_or_default(),
        label: token.label.clone(),
        scopes,
        created_at_ms: token.created_ms,
        expires_at_ms: token.expires_ms,
        video: if let Grant::Link { video, .. } = token.grant {
            video.to_string()
        } else {
            String::new()
        },
        ended_links: Vec::new(),
        withheld_videos: u32::try_from(token.withheld.len()).unwrap_or(u32::MAX),
        with_location: token.keeps_location,
        hides_private: token.hides_private,
        has_pin: matches!(token.grant, Grant::Screen { pin: Some(_) }),
        folder: match &token.grant {
            Grant::FolderLink { folder, .. } | Grant::Phone { folder, .. } => folder.to_string(),
            _ => String::new(),
        },
        channel: match token.grant {
            Grant::ChannelLink { channel, .. } => channel.to_string(),
            _ => String::new(),
        },
        playlist: match token.grant {
            Grant::PlaylistLink { playlist, .. } => playlist.to_string(),
            _ => String::new(),
        },
        notices: Vec::new(),
        download_notice: String::new(),
        web_url: String::new(),
        web_warning: String::new(),
        frame_sites: token.frame_sites.iter().map(FrameSite::to_string).collect(),
    })
}

/// Whether a link that is still open would play `video`.
pub(crate) fn link_plays(
    view: &View<'_>,
    link: &TokenRecord,
    video: &VideoRecord,
) -> Result<bool, Failure> {
    let Some(account) = link.account.map(|id| view.account(id)).transpose()?.flatten() else {
        return Ok(false);
    };
    let link = TokenHolder { token: link.clone(), account };
    Ok(Visibility::of_link(view, &link, &view.folder_rules()?)?.sees(video))
}

/// Whether a token is a link whose video is in the trash, or which its account may no longer share.
fn is_suspended(view: &View<'_>, token: &TokenRecord) -> Result<bool, Failure> {
    let Grant::Link { video, .. } = token.grant else { return Ok(false) };
    match view.video(video)? {
        Some(video) => Ok(!link_plays(view, token, &video)?),
        None => Ok(false),
    }
}

/// Admins and those who know their password manage tokens. An API token cannot create tokens,
/// because they would survive its revocation.
pub(crate) fn manages_tokens(caller: &Caller) -> bool {
    caller.has(Scope::Admin)
        || caller.holder().is_some_and(|holder| holder.token.grant == Grant::Session)
}

/// The hash of the token that the caller has shown, if any.
pub(crate) fn token_in_use(caller: &Caller) -> Option<Hash> {
    caller.holder().map(|holder| holder.token.hash)
}

pub(crate) fn check_not_from_provider(caller: &Caller, action: &str) -> Result<(), Failure> {
    if caller.holder().is_some_and(TokenHolder::is_from_provider) {
        return Err(Failure::new(
            ErrorCode::Denied,
            format!("a token issued by the provider cannot {action}"),
        )
        .because("this library cannot revoke it")
        .hint("use a session or a token issued by this library"));
    }
    Ok(())
}

/// Makes a token, a link or an invitation. The client has chosen the secret and sends its hash.
#[boxed]
pub(crate) async fn create(
    meta: &Meta,
    library: &Library,
    call: &Call,
    request: v1::CreateTokenRequest,
) -> Result<v1::TokenInfo, Failure> {
    let Some(Asked::VideosLink(asked)) = request.grant.clone() else {
        return add(meta, library, call, request).await;
    };

    // A dry run makes every check that needs no playlist.
    let planned =
        add(meta, library, call, v1::CreateTokenRequest { dry_run: true, ..request.clone() })
            .await?;
    if request.dry_run {
        return Ok(planned);
    }

    // A repeated call has the same secret, and so finds its playlist.
    let gather = v1::CreatePlaylistRequest {
        name: asked.name,
        source: Hash::of(&request.secret_sha256).to_string(),
        videos_to_share: asked.videos,
        ..Default::default()
    };
    let playlist = library.gather_to_share(&call.caller, gather).await?.id;

    let grant = Asked::PlaylistLink(v1::PlaylistLinkGrant {
        playlist: playlist.clone(),
        download: asked.download,
    });
    let added =
        add(meta, library, call, v1::CreateTokenRequest { grant: Some(grant), ..request }).await;
    if let Err(failure) = &added {
        library.discard_gathered(&call.caller, &playlist, failure).await;
    }
    added
}

#[boxed]
async fn add(
    meta: &Meta,
    library: &Library,
    call: &Call,
    request: v1::CreateTokenRequest,
) -> Result<v1::TokenInfo, Failure> {
    let caller = &call.caller;
    let state = meta.read().await?;
    let view = state.view();
    view.security()?.ok_or(Rejection::from(Reason::NotSecured))?;

    let Some(asked) = request.grant else {
        return Err(Failure::new(ErrorCode::Invalid, "the kind of token is missing"));
    };
    let ResolvedGrant { grant, account, name, notices } =
        granted(&view, library, caller, asked).await?;
    if request.with_location && !grant.is_link_with_downloads() {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "only a link with downloads can include the location",
        )
        .because("a video that is only played never tells where it was recorded"));
    }

    let label = if request.label.is_empty() { name } else { request.label };

    let frame_sites = FrameSite::parse_all(&request.frame_sites)?;
    if !frame_sites.is_empty() && !grant.may_be_embedded() {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "only a link to a video, a playlist or a channel can be embedded in a site",
        ));
    }

    // A link or an invitation ends with the token that has made it.
    let maker = caller.holder().filter(|holder| !holder.is_from_provider());
    let notes_maker = grant.is_link() || grant == Grant::Invitation;
    let now_ms = wall_ms();
    let token = TokenRecord {
        expires_ms: request.lifetime_ms.map(|ms| now_ms.saturating_add(ms)),
        made_by: if notes_maker { maker.map(|maker| maker.token.hash) } else { None },
        created_ms: now_ms,
        frame_sites,
        keeps_location: request.with_location,
        ..TokenRecord::new(secret_hash(&request.secret_sha256)?, grant, account, &label)
    };

    let info = v1::TokenInfo { notices, ..to_wire(&view, &token)? };
    let add = AccessCommand::TokenAdd(token);
    change(meta, &call.repeatable(), add, subject(&info), request.dry_run).await?;
    Ok(info)
}

/// What a new token allows, and whose it is.
struct ResolvedGrant {
    grant: Grant,
    account: Option<AccountId>,
    /// The name of what a link shares, which is its label unless it is given another.
    name: String,
    /// Notices for the user who creates a link.
    notices: Vec<String>,
}

/// Checks that the caller may have what it asks for.
async fn granted(
    view: &View<'_>,
    library: &Library,
    caller: &Caller,
    asked: Asked,
) -> Result<ResolvedGrant, Failure> {
    let token = |grant, account| {
        Ok(ResolvedGrant { grant, account, name: String::new(), notices: Vec::new() })
    };
    let link = |grant, name| {
        Ok(ResolvedGrant {
            grant,
            account: Some(own_account(caller)?.id),
            name,
            notices: Vec::new(),
        })
    };

    match asked {
        Asked::Join(join) => {
            caller.require(Need::Scope(Scope::Admin))?;
            token(Grant::Join { is_reusable: join.reusable, used_by: None }, caller.account())
        }
        Asked::Invitation(invitation) => {
            caller.require(Need::Scope(Scope::Admin))?;
            check_not_from_provider(caller, "create an invitation")?;
            token(Grant::Invitation, Some(find_account(view, &invitation.account)?.id))
        }
        Asked::Api(_) if caller.is_plain() => {
            Err(Failure::new(ErrorCode::Denied, "a login without TLS cannot create tokens")
                .hint("use your password: `vsctl login --user NAME`"))
        }
        Asked::Api(api) => {
            let account = account_of_api_token(view, caller, &api.account)?;
            token(Grant::Api { scopes: scopes_for(&account, &api.scopes)? }, Some(account.id))
        }
        Asked::Link(asked) => {
            let video = find_own_video(view, caller, &asked.video)?;
            if video.trashed.is_some() {
                return Err(Rejection::from(Reason::VideoTrashed).into());
            }
            link(
                Grant::Link { video: video.id, may_download: asked.download },
                video.naming().title,
            )
        }
        Asked::FolderLink(asked) => {
            let folder = folder_to_share(library, caller, &asked.folder).await?;
            let name = folder.to_string();
            link(Grant::FolderLink { folder, may_download: asked.download }, name)
        }
        Asked::PlaylistLink(asked) => {
            require_all_sharing(caller)?;
            let (playlist, notices) = library.playlist_to_share(caller, &asked.playlist).await?;
            let grant = Grant::PlaylistLink { playlist: playlist.id, may_download: asked.download };
            Ok(ResolvedGrant { notices, ..link(grant, playlist.name)? })
        }
        // Only a dry run gets here, and it has no playlist to link to.
        Asked::VideosLink(v1::VideosLinkGrant { videos, name, download }) => {
            require_all_sharing(caller)?;
            let first = videos.first().cloned().unwrap_or_default();
            let gather = v1::CreatePlaylistRequest {
                name,
                videos_to_share: videos,
                dry_run: true,
                ..Default::default()
            };
            let playlist = library.gather_to_share(caller, gather).await?;
            link(
                Grant::Link {
                    video: find_own_video(view, caller, &first)?.id,
                    may_download: download,
                },
                playlist.name,
            )
        }
        Asked::ChannelLink(asked) => {
            let channel = find_own_channel(view, caller, &asked.channel)?;
            link(
                Grant::ChannelLink { channel: channel.id, may_download: asked.download },
                channel.name,
            )
        }
    }
}

/// Makes a join token together with its secret, for a client that cannot make one.
#[boxed]
pub async fn create_for_node(
    meta: &Meta,
    library: &Library,
    call: &Call,
    grant: v1::JoinGrant,
    lifetime_ms: u64,
) -> Result<(Token, v1::TokenInfo), Failure> {
    let authority = meta.tls().authority().ok_or(Rejection::from(Reason::NotSecured))?;
    let token = Token { cluster: meta.cluster_id(), authority, secret: Secret(rand::random()) };

    let request = v1::CreateTokenRequest {
        secret_sha256: token.secret.hash().0.to_vec(),
        lifetime_ms: Some(lifetime_ms),
        grant: Some(Asked::Join(grant)),
        ..Default::default()
    };
    Ok((token, create(meta, library, call, request).await?))
}

/// A link to several videos reaches what its account may share, so the token that makes it must be able
/// to share all that too.
fn require_all_sharing(caller: &Caller) -> Result<(), Failure> {
    caller.require(Need::Scope(match own_account(caller)?.role {
        AccountRole::Operator | AccountRole::Admin => Scope::Operate,
        AccountRole::Editor => Scope::Edit,
        AccountRole::Viewer | AccountRole::Uploader => Scope::Upload,
    }))
}

async fn folder_to_share(
    library: &Library,
    caller: &Caller,
    typed: &str,
) -> Result<FolderPath, Failure> {
    require_all_sharing(caller)?;

    let typed = FolderPath::parse(typed)?;
    if typed.is_top() {
        return Err(Failure::new(ErrorCode::Invalid, "cannot create a link to the whole library")
            .hint("specify a folder, or give that person an account"));
    }
    library.find_folder(caller, &typed).await?.ok_or_else(|| no_folder(&typed))
}

fn own_account(caller: &Caller) -> Result<&AccountRecord, Failure> {
    caller.holder().map(|holder| &holder.account).ok_or_else(|| {
        Failure::new(ErrorCode::Unauthenticated, "not logged in").hint("vsctl login")
    })
}

/// The account with this name, or without a name the caller's. Only an admin names another one.
pub(crate) fn account_of_api_token(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
) -> Result<AccountRecord, Failure> {
    if !manages_tokens(caller) {
        return Err(Failure::new(ErrorCode::Denied, "this token cannot create other tokens")
            .hint("use your password: `vsctl login --user NAME`"));
    }

    let own = own_account(caller);
    if name.is_empty() || own.as_ref().is_ok_and(|own| own.name == name) {
        return own.cloned();
    }

    caller.require(Need::Scope(Scope::Admin))?;
    find_account(view, name)
}

/// The scopes with these names, or without names all that the account's role has.
fn scopes_for(account: &AccountRecord, names: &[String]) -> Result<BTreeSet<Scope>, Failure> {
    let scopes = names.iter().map(|name| name.parse()).collect::<Result<BTreeSet<Scope>, _>>()?;

    if let Some(scope) = scopes.iter().find(|scope| scope.lowest_role() > account.role) {
        let AccountRecord { name, role, .. } = account;
        let needed = scope.lowest_role();
        let what = format!("the {scope} scope requires the role {needed}, but {name} is {role}");
        return Err(Failure::new(ErrorCode::Denied, what));
    }
    Ok(if scopes.is_empty() { account.role.scopes() } else { scopes })
}

/// A token as the audit log names it.
fn subject(info: &v1::TokenInfo) -> String {
    let target = [&info.video, &info.folder, &info.channel, &info.playlist]
        .into_iter()
        .find(|shared| !shared.is_empty())
        .unwrap_or(&info.account);
    format!("{} {} {target}", info.kind, info.id)
}

/// Whether the caller may see and revoke a token.
pub(crate) fn may_manage(caller: &Caller, token: &TokenRecord) -> bool {
    if caller.has(Scope::Admin) {
        return true;
    }

    let is_own = token.account == caller.account();
    let is_link_of_uploader = token.grant.is_link() && caller.has(Scope::Upload);
    let is_in_use = token_in_use(caller) == Some(token.hash);
    is_own && (manages_tokens(caller) || is_link_of_uploader || is_in_use)
}

/// The links of an account that still play their videos, oldest first.
pub(crate) fn open_links_of(
    view: &View<'_>,
    account: AccountId,
) -> Result<Vec<v1::TokenInfo>, Failure> {
    let mut links = view.tokens()?;
    links.retain(|token| token.account == Some(account) && token.is_open_link(wall_ms()));
    links.sort_by_key(|link| link.created_ms);
    links.iter().map(|link| to_wire(view, link)).collect()
}

/// The one token whose id begins with `prefix`, among those that the caller manages.
pub(crate) fn find_token(
    view: &View<'_>,
    caller: &Caller,
    prefix: &str,
) -> Result<TokenRecord, Failure> {
    let is_named = |token: &TokenRecord| {
        prefix.len() >= ID_PREFIX_MIN && token.hash.to_string().starts_with(prefix)
    };
    let mut found = view.tokens()?;
    found.retain(|token| may_manage(caller, token) && is_named(token));

    // The error does not repeat what was typed, since that may be the secret itself.
    let (code, count) = match &found[..] {
        [token] => return Ok(token.clone()),
        [] => (ErrorCode::NotFound, "no"),
        _ => (ErrorCode::Ambiguous, "more than one"),
    };
    Err(Failure::new(code, format!("you have {count} token or link with this id"))
        .hint("`vsctl token ls` and `vsctl share ls` show the ids"))
}

/// Whether a session ends itself.
fn is_logout(caller: &Caller, token: &TokenRecord) -> bool {
    token_in_use(caller) == Some(token.hash) && token.grant == Grant::Session
}

impl AccessService {
    /// The tokens and links that the caller may see and revoke, newest first.
    #[boxed]
    pub async fn list_tokens(&self, caller: &Caller) -> Result<Vec<v1::TokenInfo>, Failure> {
        let state = self.meta.read().await?;
        let mut tokens = state.view().tokens()?;
        tokens.retain(|token| may_manage(caller, token));
        tokens.sort_by_key(|token| Reverse(token.created_ms));

        tokens.iter().map(|token| to_wire(&state.view(), token)).collect()
    }

    /// Revokes a token or a link. Unless it is a log-out, the links that the token has made end too.
    #[boxed]
    pub async fn revoke_token(
        &self,
        call: &Call,
        request: &v1::RevokeTokenRequest,
    ) -> Result<v1::TokenInfo, Failure> {
        let state = self.meta.read().await?;
        let token = &find_token(&state.view(), &call.caller, &request.id)?;
        let mut info =
            to_wire(&state.view(), &TokenRecord { revoked_ms: Some(wall_ms()), ..token.clone() })?;

        let is_of_tls =
            matches!(token.grant, Grant::Session | Grant::Api { .. }) && !token.is_plain;
        if is_of_tls && call.caller.is_plain() && token_in_use(&call.caller) != Some(token.hash) {
            return Err(Failure::new(
                ErrorCode::Denied,
                "a login without TLS cannot end one that has more rights",
            )
            .hint("log in at the library's https address"));
        }

        let hash = token.hash;
        // The apps that have logged in with an app password always end with it.
        let ends_what_it_made = token.grant == Grant::AppPassword
            || request.ends_links.unwrap_or(!is_logout(&call.caller, token));
        let command = if ends_what_it_made {
            let all = state.view().tokens()?;
            let links = all
                .iter()
                .filter(|link| link.made_by == Some(hash) && link.is_open_link(wall_ms()));
            info.ended_links = links.map(|link| link.hash.short()).collect();
            AccessCommand::TokenRevokeWithLinks { hash }
        } else {
            AccessCommand::TokenRevoke { hash }
        };

        change(&self.meta, &call.repeatable(), command, subject(&info), request.dry_run).await?;
        Ok(info)
    }

    /// Ends the token that the caller has shown, if any. Its links stay.
    #[boxed]
    pub async fn log_out(&self, call: &Call) -> Result<(), Failure> {
        check_not_from_provider(&call.caller, "be used to log out")?;
        let Some(hash) = token_in_use(&call.caller) else { return Ok(()) };
        let request = v1::RevokeTokenRequest {
            id: hash.to_string(),
            dry_run: false,
            ends_links: Some(false),
        };
        self.revoke_token(call, &request).await.map(drop)
    }
}
