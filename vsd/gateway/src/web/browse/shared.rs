//! The page of a link to a folder.

use axum::extract::State;
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::ErrorCode, text::counted};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::Params,
    },
};

use super::read::read_list;
use crate::{
    state::Shared,
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button, play_all_button},
        frame::Frame,
        share_link::preview,
        urls::{self, with_query},
    },
};

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct SharedFolderParams {
    /// The path of a subfolder, from the shared one on.
    folder: String,
    /// How many cards to skip.
    from: u64,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<SharedFolderParams>,
) -> Reply {
    let shared =
        urls::shared_folder(&call).ok_or_else(|| not_found("shared folder without its link"))?;
    let folder = shared.join(&params.folder);

    gateway.library().freshest().await;
    let request = v1::BrowseRequest {
        offset: params.from,
        order: v1::Order::Oldest.into(),
        ..v1::BrowseRequest::of(v1::Shelf::Folder, folder.as_str(), PAGE_CARDS)
    };
    let listed = match read_list(&gateway, &call, request).await {
        // The link works for as long as it lasts, even while its folder is empty.
        Err(failure) if failure.code == ErrorCode::NotFound && folder == *shared => {
            Default::default()
        }
        listed => listed?,
    };

    let next = listed.next_offset(params.from);
    let url =
        |from: u64| with_query("", &[("folder", &params.folder), ("from", &from.to_string())]);
    let content = html! {
        @if folder != *shared { (way_back(&call, &folder.parent())) }
        .heading { h1 dir="auto" { (folder.name()) } (play_all_button(&call, &listed, false)) }
        (Cards::new(&call, Purpose::Browsing).of_list(&listed))
        @if listed.entries.is_empty() { p.empty { "There is nothing here yet." } }
        (more_button(next.map(url)))
    };

    // Subfolders come first, so all that further pages have are counted as videos.
    let in_subfolders: u64 = listed.folders().map(|subfolder| subfolder.videos).sum();
    let count = counted(in_subfolders + listed.total - listed.folders().count() as u64, "video");
    let covers = listed.folders().map(|subfolder| &subfolder.cover);
    let cover = covers.chain(listed.videos().map(|video| &video.id)).find(|id| !id.is_empty());
    let base = gateway.access.link_base(&call);
    let head = preview(&call, &base, folder.name(), &count, cover.map(String::as_str));
    Ok(Frame { head, ..Frame::titled(folder.name()) }.around(&call, content))
}

fn way_back(call: &Call, parent: &FolderPath) -> Markup {
    html! { p.crumbs { a href=(urls::folder_page_for(call, parent)) { (parent.name()) } } }
}
