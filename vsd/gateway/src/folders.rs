//! Changes of folders, as JSON.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_json::library::{FolderViewersRow, RenamedFolderRow};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::JsonBody, response::json},
};

use crate::{
    json::{Page, Video},
    state::Shared,
};

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Move {
    /// At most 1,000 ids.
    videos: Vec<String>,
    /// Empty for the top.
    folder: String,
    /// Confirms that more people may see them afterwards.
    #[serde(default)]
    may_widen: bool,
    /// Also moves their copies, parts and extras.
    #[serde(default)]
    with_related: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Rename {
    from: String,
    to: String,
    /// Confirms that more people may see its videos afterwards.
    #[serde(default)]
    may_widen: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FolderViewers {
    folder: String,
    /// Names of accounts and `group:NAME`, or null for every account. It cannot be left out.
    #[serde(deserialize_with = "Option::deserialize")]
    viewers: Option<Vec<String>>,
    /// Changes nothing, and answers with the warnings that the change would have.
    #[serde(default)]
    dry_run: bool,
}

pub(crate) async fn move_videos(
    State(gateway): Shared,
    call: Call,
    JsonBody(Move { videos, folder, may_widen, with_related }): JsonBody<Move>,
) -> Reply {
    let request = v1::MoveVideosRequest { videos, folder, may_widen, dry_run: false, with_related };
    let moved = gateway.library().move_videos(&call, request).await?;
    Ok(json(&Page::new(moved.videos.iter().map(Video::new), "")))
}

pub(crate) async fn rename(
    State(gateway): Shared,
    call: Call,
    JsonBody(Rename { from, to, may_widen }): JsonBody<Rename>,
) -> Reply {
    let request = v1::RenameFolderRequest { from, to: to.clone(), may_widen, dry_run: false };
    let renamed = gateway.library().rename_folder(&call, request).await?;
    Ok(json(&RenamedFolderRow::new(&to, &renamed)))
}

pub(crate) async fn set_viewers(
    State(gateway): Shared,
    call: Call,
    JsonBody(FolderViewers { folder, viewers, dry_run }): JsonBody<FolderViewers>,
) -> Reply {
    let viewers = viewers.map(|names| v1::Viewers { names });
    let request = v1::SetFolderViewersRequest { folder: folder.clone(), viewers, dry_run };
    let effect = gateway.library().set_folder_viewers(&call, request).await?;
    Ok(json(&FolderViewersRow::new(&folder, &effect)))
}
