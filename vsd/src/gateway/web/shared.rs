//! The page of a link to a folder.

use axum::extract::State;
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_wire::v1;
use vsd_core::meta::table::Grant;

use super::{frame::Frame, library::card};
use crate::{
    call::Call,
    gateway::state::Shared,
    http::{
        problem::{Reply, not_found},
        request::Params,
    },
};

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct Shown {
    /// How many videos to skip.
    from: u64,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(shown): Params<Shown>,
) -> Reply {
    let grant = call.caller.holder().map(|holder| &holder.token.grant);
    let Some(Grant::FolderLink { folder, .. }) = grant else {
        return Err(not_found("such page").into());
    };

    // A search without words lists all that the link reaches, by name.
    let request =
        v1::BrowseRequest { offset: shown.from, ..v1::BrowseRequest::of(v1::Shelf::Search, "", 0) };
    let listed = gateway.library().browse(&call.caller, request).await?;
    let content = html! {
        h1 { (folder.name()) }
        ul.cards { @for video in listed.videos() { (card(&call, video)) } }
        @if let Some(next) = listed.next_offset(shown.from) {
            .empty { a.button rel="next" href={ "?from=" (next) } { "More videos" } }
        }
    };
    Ok(Frame { title: folder.name(), ..Frame::default() }.around(&call, content))
}
