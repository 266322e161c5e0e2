//! Folders, series and the caller's lists as JSON.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_json::library::{FolderRow, SeriesRow, VideoList};
use vs_wire::v1::{self, Shelf};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, Params},
        response::json,
    },
    rpc::page_start,
};

use crate::{
    json::{Page, Video},
    state::{Gateway, Shared},
};

/// The query string of these lists.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Paging {
    /// 1 to 1,000; 100 by default.
    #[schemars(range(max = PAGE_ITEMS_MAX))]
    pub(crate) limit: u32,
    /// `next` of the page before.
    pub(crate) page_token: String,
}

/// The query parameters for a page of subfolders.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct FolderParams {
    /// The folder whose subfolders are listed; the top by default.
    path: String,
    /// 1 to 1,000; 100 by default.
    #[schemars(range(max = PAGE_ITEMS_MAX))]
    limit: u32,
    /// `next` of the page before.
    page_token: String,
}

pub(crate) async fn folders(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<FolderParams>,
) -> Reply {
    let FolderParams { path, limit, page_token } = params;
    let paging = Paging { limit, page_token };
    let (listed, next) = browse(&gateway, &call, Shelf::Subfolders, &path, &paging).await?;
    Ok(json(&Page::new(listed.folders().map(FolderRow::new), &next)))
}

pub(crate) async fn series(
    State(gateway): Shared,
    call: Call,
    Params(paging): Params<Paging>,
) -> Reply {
    let (listed, next) = browse(&gateway, &call, Shelf::AllSeries, "", &paging).await?;
    Ok(json(&Page::new(listed.all_series().map(SeriesRow::new), &next)))
}

pub(crate) async fn episodes(
    State(gateway): Shared,
    call: Call,
    InPath(series): InPath,
    Params(paging): Params<Paging>,
) -> Reply {
    let (listed, next) = browse(&gateway, &call, Shelf::Series, &series, &paging).await?;
    Ok(json(&Page::new(listed.videos().map(Video::new), &next)))
}

pub(crate) async fn videos(
    State(gateway): Shared,
    call: Call,
    InPath(list): InPath,
    Params(paging): Params<Paging>,
) -> Reply {
    let VideoList(shelf) = list.parse()?;
    let (listed, next) = browse(&gateway, &call, shelf, "", &paging).await?;
    Ok(json(&Page::new(listed.videos().map(Video::new), &next)))
}

/// One page, and the token of the next.
pub(crate) async fn browse(
    gateway: &Gateway,
    call: &Call,
    shelf: Shelf,
    name: &str,
    paging: &Paging,
) -> Result<(v1::BrowseResponse, String), Failure> {
    let offset = page_start(&paging.page_token)?.unwrap_or(0);
    let request = v1::BrowseRequest {
        offset,
        consistency: call.consistency.into(),
        ..v1::BrowseRequest::of(shelf, name, paging.limit)
    };
    let listed = gateway.library().browse(&call.caller, request).await?;

    let next = listed.next_offset(offset).map(|next| next.to_string());
    Ok((listed, next.unwrap_or_default()))
}
