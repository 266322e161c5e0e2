//! Manages accounts, and who sees a video.

use vs_core::{
    error::{ErrorCode, Failure},
    id::AccountId,
};
use vs_wire::v1;
use vsd_core::meta::{AccessCommand, AccountChanges, table::AccountRecord};

use super::passwords::hash_password;
use crate::{
    api::services::find_own_video,
    caller::{audit, this_request},
    meta::{CommandOrigin, StateRead, handle::Meta},
    rpc::{find_account, internal_error, previous_response},
};

pub(super) fn to_wire(account: &AccountRecord) -> v1::Account {
    v1::Account {
        name: account.name.clone(),
        role: account.role.to_string(),
        has_password: account.password_hash.is_some(),
        quota_bytes: account.quota_bytes,
        used_bytes: account.used_bytes(),
        created_at_ms: account.created_ms,
    }
}

/// Applies a command, and notes its subject for the audit log.
pub(super) async fn change(
    meta: &Meta,
    origin: CommandOrigin,
    command: AccessCommand,
    subject: String,
    dry_run: bool,
) -> Result<StateRead, Failure> {
    if !dry_run {
        audit(subject);
    }
    meta.change(origin, command, dry_run).await
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum AccountAction {
    Add,
    Set,
    Remove,
}

pub(super) async fn change_account(
    meta: &Meta,
    origin: CommandOrigin,
    action: AccountAction,
    request: v1::AccountRequest,
) -> Result<v1::Account, Failure> {
    let v1::AccountRequest { name, role, password, quota_bytes, dry_run } = request;
    if password.is_some() && !this_request().is_encrypted {
        return Err(
            Failure::new(ErrorCode::Conflict, "passwords need TLS").hint("vsctl cluster secure")
        );
    }
    let details = [
        role.clone(),
        password.as_ref().map(|_| "password".to_owned()),
        quota_bytes.map(|bytes| format!("quota {bytes}")),
    ];
    let subject = details
        .into_iter()
        .flatten()
        .fold(name.clone(), |text, detail| format!("{text}, {detail}"));
    let password_hash = match password {
        Some(password) => Some(hash_password(password).await?),
        None => None,
    };
    let changes = AccountChanges {
        role: role.map(|role| role.parse()).transpose()?,
        password_hash,
        quota_bytes,
    };
    let mut state = meta.read().await?;
    if let Some(previous) = previous_response(&state.view(), origin)? {
        previous.into_result()?;
    } else {
        let known = find_account(&state.view(), &name).map(|account| account.id);
        let by_token = this_request().caller.holder().map(|holder| holder.token.hash);
        let command = match action {
            AccountAction::Add => AccessCommand::AccountAdd {
                account: AccountId::from_random(rand::random()),
                name: name.to_ascii_lowercase(),
                changes,
            },
            AccountAction::Set => AccessCommand::AccountSet { account: known?, changes, by_token },
            AccountAction::Remove => AccessCommand::AccountRemove { account: known? },
        };
        state = change(meta, origin, command, subject, dry_run).await?;
    }
    let account = state.view().account_named(&name).map_err(internal_error)?;
    Ok(account.as_ref().map_or(v1::Account { name, ..Default::default() }, to_wire))
}

pub(super) async fn set_viewers(
    meta: &Meta,
    origin: CommandOrigin,
    request: v1::SetViewersRequest,
) -> Result<v1::SetViewersResponse, Failure> {
    let state = meta.read().await?;
    let video = find_own_video(&state.view(), &request.video)?;
    let viewers = request
        .viewers
        .iter()
        .map(|name| Ok(find_account(&state.view(), name)?.id))
        .collect::<Result<_, Failure>>()?;
    let audience = if request.private {
        format!("private {}", request.viewers.join(","))
    } else {
        "everyone".to_owned()
    };
    let command =
        AccessCommand::ViewersSet { video: video.id, viewers: request.private.then_some(viewers) };
    change(meta, origin, command, format!("{} {audience}", video.id), request.dry_run).await?;
    Ok(v1::SetViewersResponse { title: video.title })
}
