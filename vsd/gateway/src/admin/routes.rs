//! The routes for administration. Each needs the same scope as its RPC.

use std::sync::{Arc, LazyLock};

use axum::http::StatusCode;
use vs_json::{
    access::{AccountRow, GroupRow},
    cluster::JobRow,
    settings::SettingRow,
    video::RedundancyRow,
};
use vsd_base::http::{response::JSON, route::Route};
use vsd_core_state::{
    access::routes::{Need, matches_route},
    meta::table::Scope,
};

use super::{accounts, groups, jobs, nodes, storage};
use crate::{json::Page, state::Gateway};

const UPLOAD: Need = Need::Scope(Scope::Upload);
const OPERATE: Need = Need::Scope(Scope::Operate);
const ADMIN: Need = Need::Scope(Scope::Admin);

static NAMES: LazyLock<Vec<String>> =
    LazyLock::new(|| all().iter().map(|route| route.spec.name()).collect());

/// Whether a request is for one of these routes.
pub(crate) fn is_administration(method: &str, path: &str) -> bool {
    NAMES.iter().any(|name| matches_route(name, method, path))
}

pub(crate) fn all() -> Vec<Route<Arc<Gateway>>> {
    vec![
        Route::new("POST /nodes", ADMIN, nodes::invite)
            .summary("Make a token with which a new node joins")
            .takes::<nodes::NewJoinToken>(JSON)
            .answers_json::<nodes::JoinToken>(StatusCode::CREATED),
        Route::new("POST /nodes/{id}/drain", OPERATE, nodes::drain)
            .summary("Move its chunks to the other nodes")
            .query::<nodes::DrainParams>()
            .gives_json::<nodes::ChangedNode>(),
        Route::new("POST /nodes/{id}/undrain", OPERATE, nodes::undrain)
            .summary("Let it take chunks again")
            .query::<nodes::DrainParams>()
            .gives_json::<nodes::ChangedNode>(),
        Route::new("DELETE /nodes/{id}", OPERATE, nodes::remove)
            .summary("Drain it, and then remove it for good")
            .query::<nodes::RemoveParams>()
            .gives_json::<nodes::RemovedNode>(),
        Route::new("GET /jobs/{id}", UPLOAD, jobs::get)
            .summary("One job, with what it waits for")
            .may_be_stale()
            .gives_json::<jobs::JobDetail>(),
        Route::new("POST /jobs/{id}/{action}", OPERATE, jobs::control)
            .summary("Pause, resume, cancel or retry it; a retry answers with the new job")
            .variable::<jobs::Action>("action")
            .gives_json::<JobRow>(),
        Route::new("PUT /videos/{id}/redundancy", UPLOAD, storage::set_redundancy)
            .summary("Choose how it is stored, and with it all videos of the same content")
            .takes::<storage::NewRedundancy>(JSON)
            .gives_json::<RedundancyRow>(),
        Route::new("GET /redundancy/policy", OPERATE, storage::policy)
            .summary("The settings by which a video with the redundancy `auto` gets its scheme")
            .may_be_stale()
            .gives_json::<Page<SettingRow>>(),
        Route::new("PUT /redundancy/policy/{name}", OPERATE, storage::set_policy)
            .summary("Change one of them; stored videos are converted")
            .takes::<storage::NewValue>(JSON)
            .gives_json::<SettingRow>(),
        Route::new("DELETE /redundancy/policy/{name}", OPERATE, storage::reset_policy)
            .summary("Give it its default again")
            .gives_json::<SettingRow>(),
        Route::new("GET /videos/{id}/segments", OPERATE, storage::segments)
            .summary("The segments of its stored tracks, with the places of their chunks")
            .query::<storage::SegmentParams>()
            .gives_json::<Page<storage::Segment>>(),
        Route::new("GET /accounts", ADMIN, accounts::list)
            .summary("The accounts")
            .gives_json::<Page<AccountRow>>(),
        Route::new("POST /accounts", ADMIN, accounts::add)
            .summary("Add an account")
            .takes::<accounts::NewAccount>(JSON)
            .answers_json::<AccountRow>(StatusCode::CREATED),
        Route::new("PATCH /accounts/{name}", ADMIN, accounts::edit)
            .summary("Change its role, password, quota, display name or folders")
            .takes::<accounts::AccountEdit>(JSON)
            .gives_json::<AccountRow>(),
        Route::new("DELETE /accounts/{name}", ADMIN, accounts::remove)
            .summary("Remove it, with its tokens and links")
            .answers(StatusCode::NO_CONTENT, "It is removed"),
        Route::new("GET /groups", UPLOAD, groups::list)
            .summary("The groups of accounts; only an admin gets their members")
            .gives_json::<Page<GroupRow>>(),
        Route::new("POST /groups", ADMIN, groups::add)
            .summary("Add a group")
            .takes::<groups::NewGroup>(JSON)
            .answers_json::<GroupRow>(StatusCode::CREATED),
        Route::new("PATCH /groups/{name}", ADMIN, groups::edit)
            .summary("Change its members")
            .takes::<groups::GroupEdit>(JSON)
            .gives_json::<GroupRow>(),
        Route::new("DELETE /groups/{name}", ADMIN, groups::remove)
            .summary("Remove it; what only its members saw stays closed")
            .answers(StatusCode::NO_CONTENT, "It is removed"),
    ]
}
