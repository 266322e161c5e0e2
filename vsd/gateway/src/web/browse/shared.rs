//! The page of a link to a folder.

use axum::extract::State;
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::text::counted;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::Params,
    },
};
use vsd_core_state::meta::table::Grant;

use super::lists::read_shelf;
use crate::{
    state::Shared,
    web::parts::{
        cards::{PAGE_CARDS, more_button, video_card},
        frame::Frame,
        share_link::preview,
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
        return Err(not_found("shared folder without its link").into());
    };

    // A search without words lists all that the link reaches, by name.
    gateway.library().freshest().await;
    let listed = read_shelf(&gateway, &call, v1::Shelf::Search, "", shown.from, PAGE_CARDS).await?;
    let count = counted(listed.total, "video");
    let content = html! {
        .heading { h1 dir="auto" { (folder.name()) } span.muted { (count) } }
        ul.cards { @for video in listed.videos() { (video_card(&call, video)) } }
        (more_button(listed.next_offset(shown.from).map(|next| format!("?from={next}"))))
    };

    let cover = listed.videos().next().map(|video| video.id.as_str());
    let head = preview(&call, &gateway.access.link_base(&call), folder.name(), &count, cover);
    Ok(Frame { head, ..Frame::titled(folder.name()) }.around(&call, content))
}
