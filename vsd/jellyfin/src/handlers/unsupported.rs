//! Empty answers for what V-Stack does not have. Apps would give up a whole screen on an error.

use serde_json::json;
use vsd_base::http::problem::{Reply, not_found};

use crate::{
    protocol::values::{List, no_content, reply},
    request::AppRequest,
};

pub(crate) async fn empty_list(_: AppRequest) -> Reply {
    reply(&List::<()>::whole(Vec::new()))
}

pub(crate) async fn empty_array(_: AppRequest) -> Reply {
    reply(&json!([]))
}

pub(crate) async fn ignore(_: AppRequest) -> Reply {
    no_content()
}

/// For what apps do without, and where a success would be untrue, as for a crash report.
pub(crate) async fn missing(_: AppRequest) -> Reply {
    Err(not_found("such resource in V-Stack").into())
}

/// The layout of an app's screens is not stored, so each gets its defaults.
pub(crate) async fn display_preferences(request: AppRequest) -> Reply {
    reply(&json!({
        "Id": request.variables.get("name"),
        "Client": request.params.text("client"),
        "CustomPrefs": {},
        "SortBy": "SortName",
        "SortOrder": "Ascending",
        "ScrollDirection": "Horizontal",
        "PrimaryImageWidth": 250,
        "PrimaryImageHeight": 250,
        "RememberIndexing": false,
        "RememberSorting": false,
        "ShowBackdrop": true,
        "ShowSidebar": false,
    }))
}
