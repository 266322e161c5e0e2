//! Lists, adds, changes and removes accounts.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_json::access::AccountRow;
use vs_library::age::AGE_MAX;
use vs_wire::v1;
use vsd_access::{accounts::AccountAction, passwords::PASSWORD_CHARS};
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
    #[schemars(extend("enum" = ["viewer", "uploader", "editor", "operator", "admin"]))]
    role: String,
    /// The account's password. Without one, the account can use only tokens.
    #[schemars(length(min = *PASSWORD_CHARS.start(), max = *PASSWORD_CHARS.end()))]
    password: Option<String>,
    quota_bytes: Option<u64>,
    display_name: Option<String>,
    /// Limits it to these folders, its own videos, and those that name it.
    only: Option<Vec<String>>,
    /// It sees no video that is rated for a higher age, and unrated ones only in `unrated_in`.
    #[schemars(range(max = AGE_MAX))]
    age_limit: Option<u32>,
    /// The folders in which the age limit allows unrated videos.
    unrated_in: Option<Vec<String>>,
}

/// What is left out stays as it is.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AccountEdit {
    #[schemars(extend("enum" = ["viewer", "uploader", "editor", "operator", "admin", null]))]
    role: Option<String>,
    #[schemars(length(min = *PASSWORD_CHARS.start(), max = *PASSWORD_CHARS.end()))]
    password: Option<String>,
    /// 0 removes the quota.
    quota_bytes: Option<u64>,
    /// An empty one removes the display name.
    display_name: Option<String>,
    /// Limits it to these folders, its own videos, and those that name it.
    only: Option<Vec<String>>,
    /// Lifts that limit.
    #[serde(default)]
    everything: bool,
    /// It sees no video that is rated for a higher age, and unrated ones only in `unrated_in`.
    #[schemars(range(max = AGE_MAX))]
    age_limit: Option<u32>,
    /// The folders in which the age limit allows unrated videos.
    unrated_in: Option<Vec<String>>,
    /// Lifts the age limit.
    #[serde(default)]
    any_age: bool,
}

pub(super) async fn list(State(gateway): Shared) -> Reply {
    let all = gateway.access.list_accounts().await?;
    Ok(json(&Page::new(all.iter().map(AccountRow::new), "")))
}

pub(super) async fn add(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(new): JsonBody<NewAccount>,
) -> Reply {
    let request = v1::AccountRequest {
        name: new.name,
        role: Some(new.role),
        password: new.password,
        quota_bytes: new.quota_bytes,
        display_name: new.display_name,
        only: new.only.map(|paths| v1::Folders { paths }),
        everything: false,
        age_limit: new.age_limit,
        unrated_in: new.unrated_in.map(|paths| v1::Folders { paths }),
        any_age: false,
        dry_run: false,
    };
    let added = gateway.access.change_account(&call, AccountAction::Add, request).await?;
    Ok((StatusCode::CREATED, json(&AccountRow::new(&added))).into_response())
}

pub(super) async fn edit(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(edit): JsonBody<AccountEdit>,
) -> Reply {
    let request = v1::AccountRequest {
        name,
        role: edit.role,
        password: edit.password,
        quota_bytes: edit.quota_bytes,
        display_name: edit.display_name,
        only: edit.only.map(|paths| v1::Folders { paths }),
        everything: edit.everything,
        age_limit: edit.age_limit,
        unrated_in: edit.unrated_in.map(|paths| v1::Folders { paths }),
        any_age: edit.any_age,
        dry_run: false,
    };
    let edited = gateway.access.change_account(&call, AccountAction::Set, request).await?;
    Ok(json(&AccountRow::new(&edited)))
}

pub(super) async fn remove(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
) -> Reply {
    let request = v1::AccountRequest { name, ..Default::default() };
    gateway.access.change_account(&call, AccountAction::Remove, request).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}
