//! Lists, adds, changes and removes groups of accounts.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_json::access::GroupRow;
use vs_wire::v1;
use vsd_access::groups::GroupAction;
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
pub(super) struct NewGroup {
    name: String,
    /// Names of accounts.
    #[serde(default)]
    members: Vec<String>,
}

/// Either all members, or those to add and to remove.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct GroupEdit {
    members: Option<Vec<String>>,
    add: Vec<String>,
    remove: Vec<String>,
}

pub(super) async fn list(State(gateway): Shared, call: Call) -> Reply {
    let all = gateway.access.list_groups(&call.caller).await?;
    Ok(json(&Page::new(all.iter().map(GroupRow::new), "")))
}

pub(super) async fn add(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(NewGroup { name, members }): JsonBody<NewGroup>,
) -> Reply {
    let request = v1::GroupRequest { name, add: members, ..Default::default() };
    let added = gateway.access.change_group(&call, GroupAction::Add, request).await?;
    Ok((StatusCode::CREATED, json(&GroupRow::new(&added))).into_response())
}

pub(super) async fn edit(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(GroupEdit { members, add, remove }): JsonBody<GroupEdit>,
) -> Reply {
    let members = members.map(|names| v1::Viewers { names });
    let request = v1::GroupRequest { name, members, add, remove, dry_run: false };
    let edited = gateway.access.change_group(&call, GroupAction::Set, request).await?;
    Ok(json(&GroupRow::new(&edited)))
}

pub(super) async fn remove(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
) -> Reply {
    let request = v1::GroupRequest { name, ..Default::default() };
    gateway.access.change_group(&call, GroupAction::Remove, request).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}
