//! Lists, adds, changes and removes accounts.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_json::access::AccountRow;
use vs_wire::v1;
use vsd_access::{
    accounts::{self, AccountAction, change_account},
    passwords::PASSWORD_CHARS,
};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, JsonBody, NoParams},
        response::json,
    },
};

use crate::{json::Page, state::Shared};

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewAccount {
    name: String,
    #[schemars(extend("enum" = ["viewer", "uploader", "operator", "admin"]))]
    role: String,
    /// Without one, the account has only tokens.
    #[schemars(length(min = *PASSWORD_CHARS.start(), max = *PASSWORD_CHARS.end()))]
    password: Option<String>,
    quota_bytes: Option<u64>,
}

/// What is left out stays as it is.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AccountEdit {
    #[schemars(extend("enum" = ["viewer", "uploader", "operator", "admin", null]))]
    role: Option<String>,
    #[schemars(length(min = *PASSWORD_CHARS.start(), max = *PASSWORD_CHARS.end()))]
    password: Option<String>,
    /// 0 removes the quota.
    quota_bytes: Option<u64>,
}

pub(super) async fn list(State(gateway): Shared) -> Reply {
    let all = accounts::list(&gateway.node.meta).await?;
    Ok(json(&Page::new(all.iter().map(AccountRow::new), "")))
}

pub(super) async fn add(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(NewAccount { name, role, password, quota_bytes }): JsonBody<NewAccount>,
) -> Reply {
    let request =
        v1::AccountRequest { name, role: Some(role), password, quota_bytes, dry_run: false };
    let added = change_account(&gateway.node.meta, &call, AccountAction::Add, request).await?;
    Ok((StatusCode::CREATED, json(&AccountRow::new(&added))).into_response())
}

pub(super) async fn edit(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(AccountEdit { role, password, quota_bytes }): JsonBody<AccountEdit>,
) -> Reply {
    let request = v1::AccountRequest { name, role, password, quota_bytes, dry_run: false };
    let edited = change_account(&gateway.node.meta, &call, AccountAction::Set, request).await?;
    Ok(json(&AccountRow::new(&edited)))
}

pub(super) async fn remove(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
) -> Reply {
    let request = v1::AccountRequest { name, ..Default::default() };
    change_account(&gateway.node.meta, &call, AccountAction::Remove, request).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}
