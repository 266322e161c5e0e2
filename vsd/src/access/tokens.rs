//! Makes, lists and revokes tokens. Invariant: only an admin gets a token that can do more than the one that asks for it.

use std::collections::BTreeSet;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    limit::ID_PREFIX_MIN,
};
use vs_wire::v1::{self, create_token_request::Grant as Asked};
use vsd_core::{
    access::{caller::Caller, routes::Need},
    meta::{
        AccessCommand, View,
        table::{Grant, Reason, Rejection, Scope, TokenRecord},
    },
};

use super::accounts::change;
use crate::{
    api::services::find_own_video,
    caller::this_request,
    meta::{CommandOrigin, handle::Meta},
    rpc::{find_account, internal_error},
    system::wall_ms,
};

pub(super) fn secret_hash(sent: &[u8]) -> Result<Hash, Failure> {
    vs_wire::hash_from_wire(sent)
        .map_err(|error| Failure::new(ErrorCode::Invalid, error.to_string()))
}

pub(super) fn to_wire(view: &View<'_>, token: &TokenRecord) -> Result<v1::TokenInfo, Failure> {
    let account =
        token.account.map(|id| view.account(id)).transpose().map_err(internal_error)?.flatten();
    let names = |scopes: &BTreeSet<Scope>| scopes.iter().map(Scope::to_string).collect();
    let (kind, scopes) = match &token.grant {
        Grant::Api { scopes } => ("api", names(scopes)),
        Grant::Session => (
            "session",
            account.as_ref().map(|account| names(&account.role.scopes())).unwrap_or_default(),
        ),
        Grant::Join { is_reusable, .. } => {
            ("join", vec![if *is_reusable { "reusable" } else { "once" }.to_owned()])
        }
        Grant::Link { may_download, .. } => {
            ("link", vec![if *may_download { "download" } else { "play" }.to_owned()])
        }
    };
    let state = match token.ended_ms(wall_ms()) {
        Some(_) if token.revoked_ms.is_some() => "revoked",
        _ if matches!(token.grant, Grant::Join { used_by: Some(_), .. }) => "used",
        Some(_) => "expired",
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
    })
}

/// Admins and those who know their password manage tokens. A program's token cannot outlive its revocation in another one.
fn manages_tokens(caller: &Caller) -> bool {
    caller.has(Scope::Admin)
        || caller.holder().is_some_and(|holder| holder.token.grant == Grant::Session)
}

pub(super) async fn create(
    meta: &Meta,
    request: v1::CreateTokenRequest,
) -> Result<v1::TokenInfo, Failure> {
    let (state, context, now_ms) = (meta.read().await?, this_request(), wall_ms());
    let (view, caller) = (state.view(), &context.caller);
    view.security().map_err(internal_error)?.ok_or(Rejection::from(Reason::NotSecured))?;
    let own = || {
        caller.holder().map(|holder| holder.account.clone()).ok_or_else(|| {
            Failure::new(ErrorCode::Unauthenticated, "this needs a log-in").hint("vsctl login")
        })
    };
    let mut label = request.label;
    let (grant, account) = match request
        .grant
        .ok_or_else(|| Failure::new(ErrorCode::Invalid, "the kind of token is missing"))?
    {
        Asked::Join(join) => {
            caller.require(Need::Scope(Scope::Admin))?;
            (Grant::Join { is_reusable: join.reusable, used_by: None }, caller.account())
        }
        Asked::Link(link) => {
            let video = find_own_video(&view, &link.video)?;
            if video.trashed.is_some() {
                return Err(Rejection::from(Reason::VideoTrashed).into());
            }
            label = if label.is_empty() { video.title } else { label };
            (Grant::Link { video: video.id, may_download: link.download }, Some(own()?.id))
        }
        Asked::Api(_) if !manages_tokens(caller) => {
            return Err(Failure::new(ErrorCode::Denied, "this token cannot make another")
                .hint("use your password: `vsctl login --user NAME`"));
        }
        Asked::Api(api) => {
            let account = match own() {
                own if api.account.is_empty()
                    || own.as_ref().is_ok_and(|own| own.name == api.account) =>
                {
                    own?
                }
                _ => caller
                    .require(Need::Scope(Scope::Admin))
                    .and_then(|()| find_account(&view, &api.account))?,
            };
            let scopes = api
                .scopes
                .iter()
                .map(|name| name.parse())
                .collect::<Result<BTreeSet<Scope>, _>>()?;
            if let Some(scope) = scopes.iter().find(|scope| scope.lowest_role() > account.role) {
                let what = format!(
                    "the scope {scope} needs the role {}, and {} is {}",
                    scope.lowest_role(),
                    account.name,
                    account.role
                );
                return Err(Failure::new(ErrorCode::Denied, what));
            }
            (
                Grant::Api {
                    scopes: if scopes.is_empty() { account.role.scopes() } else { scopes },
                },
                Some(account.id),
            )
        }
    };
    let expires_ms = request.lifetime_ms.map(|ms| now_ms.saturating_add(ms));
    let token = TokenRecord {
        expires_ms,
        created_ms: now_ms,
        ..TokenRecord::new(secret_hash(&request.secret_sha256)?, grant, account, &label)
    };
    let info = to_wire(&view, &token)?;
    change(
        meta,
        CommandOrigin::Node,
        AccessCommand::TokenAdd(token),
        subject(&info),
        request.dry_run,
    )
    .await?;
    Ok(info)
}

fn subject(info: &v1::TokenInfo) -> String {
    format!(
        "{} {} {}",
        info.kind,
        info.id,
        if info.video.is_empty() { &info.account } else { &info.video }
    )
}

/// The tokens that the caller may see and revoke, newest first.
pub(super) fn manageable(view: &View<'_>) -> Result<Vec<TokenRecord>, Failure> {
    let caller = &this_request().caller;
    let mut tokens = view.tokens().map_err(internal_error)?;
    tokens.retain(|token| {
        let is_own_link = matches!(token.grant, Grant::Link { .. }) && caller.has(Scope::Upload);
        let is_in_use = caller.holder().is_some_and(|holder| holder.token.hash == token.hash);
        caller.has(Scope::Admin)
            || token.account == caller.account()
                && (manages_tokens(caller) || is_own_link || is_in_use)
    });
    tokens.sort_by_key(|token| !token.created_ms);
    Ok(tokens)
}

pub(crate) async fn revoke(meta: &Meta, id: &str, dry_run: bool) -> Result<v1::TokenInfo, Failure> {
    let state = meta.read().await?;
    let mut found = manageable(&state.view())?;
    found.retain(|token| id.len() >= ID_PREFIX_MIN && token.hash.to_string().starts_with(id));
    // what was typed may be the secret itself
    let [token] = &found[..] else {
        let (code, what) = if found.is_empty() {
            (ErrorCode::NotFound, "no")
        } else {
            (ErrorCode::Ambiguous, "more than one")
        };
        return Err(Failure::new(code, format!("{what} token or link of yours has this id"))
            .hint("`vsctl token ls` and `vsctl share ls` show the ids"));
    };
    let info =
        to_wire(&state.view(), &TokenRecord { revoked_ms: Some(wall_ms()), ..token.clone() })?;
    change(
        meta,
        CommandOrigin::Node,
        AccessCommand::TokenRevoke { hash: token.hash },
        subject(&info),
        dry_run,
    )
    .await?;
    Ok(info)
}
