//! Manages accounts, and who sees a video.

use vs_core::{
    error::{ErrorCode, Failure},
    id::AccountId,
};
use vs_wire::v1;
use vsd_base::{
    boxed,
    call::Call,
    rpc::{find_account, previous_response},
    system::wall_ms,
};
use vsd_core_state::meta::{
    AccessCommand, AccountChanges, View,
    table::{AccountRecord, VideoRecord},
};
use vsd_library::library::find::{asset_of, find_own_video};
use vsd_meta::Meta;

use crate::{
    change::change,
    passwords::hash_password,
    tokens::{link_plays, open_links_of, token_in_use},
};

pub(crate) fn to_wire(account: &AccountRecord) -> v1::Account {
    v1::Account {
        name: account.name.clone(),
        role: account.role.to_string(),
        has_password: account.password_hash.is_some(),
        quota_bytes: account.quota_bytes,
        used_bytes: account.used_bytes(),
        created_at_ms: account.created_ms,
        open_links: Vec::new(),
        issuer: account.external_id.as_ref().map(|id| id.issuer.clone()).unwrap_or_default(),
    }
}

/// All accounts, by name.
#[boxed]
pub async fn list(meta: &Meta) -> Result<Vec<v1::Account>, Failure> {
    let mut accounts = meta.read().await?.view().accounts()?;
    accounts.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(accounts.iter().map(to_wire).collect())
}

/// What is done with an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccountAction {
    Add,
    Set,
    Remove,
}

/// Adds, changes or removes an account, and returns it as it is afterwards.
#[boxed]
pub async fn change_account(
    meta: &Meta,
    call: &Call,
    action: AccountAction,
    request: v1::AccountRequest,
) -> Result<v1::Account, Failure> {
    let v1::AccountRequest { name, role, password, quota_bytes, dry_run } = request;
    if password.is_some() && !call.may_set_password() {
        return Err(
            Failure::new(ErrorCode::Conflict, "passwords need TLS").hint("vsctl cluster secure")
        );
    }

    // The audit log names what changes, but never the password itself.
    let details = [
        role.clone(),
        password.as_ref().map(|_| "password".to_owned()),
        quota_bytes.map(|bytes| format!("quota {bytes}")),
    ];
    let subject = details
        .into_iter()
        .flatten()
        .fold(name.clone(), |text, detail| format!("{text}, {detail}"));

    let sets_password = password.is_some();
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
    if let Some(previous) = previous_response(&state.view(), call)? {
        previous.into_result()?;
    } else {
        let known = find_account(&state.view(), &name).map(|account| account.id);
        let by_token = token_in_use(&call.caller);
        let command = match action {
            AccountAction::Add => AccessCommand::AccountAdd {
                account: AccountId::from_random(rand::random()),
                name: name.to_ascii_lowercase(),
                changes,
            },
            AccountAction::Set => AccessCommand::AccountSet { account: known?, changes, by_token },
            AccountAction::Remove => AccessCommand::AccountRemove { account: known? },
        };
        state = change(meta, call, command, subject, dry_run).await?;
    }

    let Some(account) = state.view().account_named(&name)? else {
        return Ok(v1::Account { name, ..Default::default() });
    };
    // Whoever knew the old password may have made links, so the answer lists the open ones.
    let open_links =
        if sets_password { open_links_of(&state.view(), account.id)? } else { Vec::new() };
    Ok(v1::Account { open_links, ..to_wire(&account) })
}

/// Gives a video to another account.
#[boxed]
pub(crate) async fn set_owner(
    meta: &Meta,
    call: &Call,
    request: v1::SetOwnerRequest,
) -> Result<v1::SetOwnerResponse, Failure> {
    let state = meta.read().await?;
    let video = find_own_video(&state.view(), &call.caller, &request.video)?;
    let owner = find_account(&state.view(), &request.owner)?;

    let warnings = warnings_of_new_owner(&state.view(), &video, &owner)?;

    let command = AccessCommand::OwnerSet { video: video.id, owner: owner.id };
    change(meta, call, command, format!("{} {}", video.id, owner.name), request.dry_run).await?;
    Ok(v1::SetOwnerResponse { title: video.naming().title, warnings })
}

/// What else changes when `video` is given to `owner`.
fn warnings_of_new_owner(
    view: &View<'_>,
    video: &VideoRecord,
    owner: &AccountRecord,
) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    if video.access.owner == Some(owner.id) {
        return Ok(warnings);
    }

    let mut given = video.clone();
    given.access.owner = Some(owner.id);
    let mut stopped = Vec::new();
    for link in view.tokens()?.iter().filter(|token| token.is_open_link(wall_ms())) {
        if link_plays(view, link, video)? && !link_plays(view, link, &given)? {
            stopped.push(link.hash.short());
        }
    }
    if !stopped.is_empty() {
        let ids = stopped.join(", ");
        warnings.push(format!("these links of the old owner stop working: {ids}"));
    }

    let rules = view.folder_rules()?;
    let folder = video.folder();
    if rules.viewers(&folder, video.access.owner) != rules.viewers(&folder, Some(owner.id)) {
        warnings.push(format!(
            "other accounts then see it, since its owners have set different viewers for {folder}"
        ));
    }

    let used_bytes = owner.used_bytes().saturating_add(asset_of(view, video)?.bytes);
    if owner.quota_bytes.is_some_and(|quota| used_bytes > quota) {
        warnings.push(format!("{} is then over the quota, and cannot upload", owner.name));
    }
    Ok(warnings)
}

/// Makes a video private to some accounts, or visible to all.
#[boxed]
pub(crate) async fn set_viewers(
    meta: &Meta,
    call: &Call,
    request: v1::SetViewersRequest,
) -> Result<v1::SetViewersResponse, Failure> {
    let state = meta.read().await?;
    let video = find_own_video(&state.view(), &call.caller, &request.video)?;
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
    change(meta, call, command, format!("{} {audience}", video.id), request.dry_run).await?;
    Ok(v1::SetViewersResponse { title: video.naming().title })
}
