//! `POST /upload/albums`: keeps the folders of an upload as playlists, if their clips went to other folders.

use std::collections::BTreeMap;

use axum::{
    body::{Body, to_bytes},
    extract::State,
};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::error::{ErrorCode, Failure};
use vs_json::library::PlaylistRow;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        response::json,
    },
};

use crate::{json::Page, state::Shared};

const BODY_BYTES_MAX: usize = 4 << 20;

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UploadedFolders {
    /// For the path of each folder, the ids of the videos that its files have become or are duplicates of.
    folders: BTreeMap<String, Vec<String>>,
}

pub(crate) async fn keep(State(gateway): Shared, call: Call, body: Body) -> Reply {
    let body = to_bytes(body, BODY_BYTES_MAX)
        .await
        .map_err(|_| invalid("the request body exceeds 4 MiB"))?;
    let UploadedFolders { folders } = serde_json::from_slice(&body)
        .map_err(|error| invalid("invalid request body").because(error))?;

    let folders =
        folders.into_iter().map(|(path, videos)| v1::UploadedFolder { path, videos }).collect();
    let kept = gateway.library().keep_albums(&call, v1::KeepAlbumsRequest { folders }).await?;
    if !kept.warnings.is_empty() {
        return Err(Failure::new(ErrorCode::Conflict, kept.warnings.join("; ")).into());
    }
    Ok(json(&Page::new(kept.items.iter().map(PlaylistRow::new), "")))
}
