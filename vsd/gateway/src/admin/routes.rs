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
            .summary("Create a join token for a new node")
            .takes::<nodes::NewJoinToken>(JSON)
            .answers_json::<nodes::JoinToken>(StatusCode::CREATED),
        Route::new("POST /nodes/{id}/drain", OPERATE, nodes::drain)
            .summary("Drain a node: move its chunks to other nodes")
            .query::<nodes::DrainParams>()
            .gives_json::<nodes::ChangedNode>(),
        Route::new("POST /nodes/{id}/undrain", OPERATE, nodes::undrain)
            .summary("Let a drained node accept chunks again")
            .query::<nodes::UndrainParams>()
            .gives_json::<nodes::ChangedNode>(),
        Route::new("DELETE /nodes/{id}", OPERATE, nodes::remove)
            .summary("Drain a node, then remove it permanently")
            .query::<nodes::RemoveParams>()
            .gives_json::<nodes::RemovedNode>(),
        Route::new("GET /jobs/{id}", UPLOAD, jobs::get)
            .summary("Get a job and what it is waiting for")
            .may_be_stale()
            .gives_json::<jobs::JobDetail>(),
        Route::new("POST /jobs/{id}/{action}", OPERATE, jobs::control)
            .summary("Pause, resume, cancel or retry a job; a retry returns the new job")
            .variable::<jobs::Action>("action")
            .gives_json::<JobRow>(),
        Route::new("PUT /videos/{id}/redundancy", UPLOAD, storage::set_redundancy)
            .summary("Set the redundancy of a video and all videos with the same content")
            .takes::<storage::NewRedundancy>(JSON)
            .gives_json::<RedundancyRow>(),
        Route::new("GET /redundancy/policy", OPERATE, storage::policy)
            .summary("Get the policy that chooses the scheme for `auto` redundancy")
            .may_be_stale()
            .gives_json::<Page<SettingRow>>(),
        Route::new("PUT /redundancy/policy/{name}", OPERATE, storage::set_policy)
            .summary("Change a policy setting; stored videos are converted")
            .takes::<storage::NewValue>(JSON)
            .gives_json::<SettingRow>(),
        Route::new("DELETE /redundancy/policy/{name}", OPERATE, storage::reset_policy)
            .summary("Reset a policy setting to its default")
            .gives_json::<SettingRow>(),
        Route::new("GET /videos/{id}/segments", OPERATE, storage::segments)
            .summary("List a video's stored segments and their chunk locations")
            .query::<storage::SegmentParams>()
            .gives_json::<Page<storage::Segment>>(),
        Route::new("GET /accounts", ADMIN, accounts::list)
            .summary("List accounts")
            .gives_json::<Page<AccountRow>>(),
        Route::new("POST /accounts", ADMIN, accounts::add)
            .summary("Add an account")
            .takes::<accounts::NewAccount>(JSON)
            .answers_json::<AccountRow>(StatusCode::CREATED),
        Route::new("PATCH /accounts/{name}", ADMIN, accounts::edit)
            .summary("Change an account's role, password, quota, display name or folders")
            .takes::<accounts::AccountEdit>(JSON)
            .gives_json::<AccountRow>(),
        Route::new("DELETE /accounts/{name}", ADMIN, accounts::remove)
            .summary("Remove an account with its tokens and links")
            .answers(StatusCode::NO_CONTENT, "Removed"),
        Route::new("GET /groups", UPLOAD, groups::list)
            .summary("List groups; members are shown only to admins")
            .gives_json::<Page<GroupRow>>(),
        Route::new("POST /groups", ADMIN, groups::add)
            .summary("Add a group")
            .takes::<groups::NewGroup>(JSON)
            .answers_json::<GroupRow>(StatusCode::CREATED),
        Route::new("PATCH /groups/{name}", ADMIN, groups::edit)
            .summary("Change a group's members")
            .takes::<groups::GroupEdit>(JSON)
            .gives_json::<GroupRow>(),
        Route::new("DELETE /groups/{name}", ADMIN, groups::remove)
            .summary("Remove a group; videos restricted to it stay private")
            .answers(StatusCode::NO_CONTENT, "Removed"),
    ]
}
