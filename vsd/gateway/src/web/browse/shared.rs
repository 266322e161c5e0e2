//! The page of a link to a folder: a timeline of its clips, or its subfolders and videos.

use axum::extract::State;
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::Params,
    },
};

use super::{read::read_list, timeline::Slice};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button, play_all_button},
        frame::Frame,
        share_link::preview,
        urls::{self, with_query},
    },
};

const TIMELINE_URL: &str = "?timeline=true&";

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct SharedFolderParams {
    /// The path of a subfolder, from the shared one on. An empty one shows the top as a folder.
    folder: Option<String>,
    /// Shows the timeline. Without this and `folder`, the page does so if most videos are clips.
    timeline: bool,
    /// For the timeline: the year or the month to begin at, such as `2019-07`.
    name: String,
    /// How many cards to skip.
    from: u64,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<SharedFolderParams>,
) -> Reply {
    let shared =
        urls::shared_folder(&call).ok_or_else(|| not_found("shared folder at this URL"))?;
    let subfolder = params.folder.as_deref().unwrap_or_default();
    let folder = shared.join(subfolder);

    // Without a folder, `from` is a position on the timeline.
    let from = if params.folder.is_some() { params.from } else { 0 };

    gateway.library().freshest().await;
    let request = v1::BrowseRequest {
        offset: from,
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

    // Subfolders come first, so all that further pages have are counted as videos.
    let in_subfolders: u64 = listed.folders().map(|subfolder| subfolder.videos).sum();
    let count = in_subfolders + listed.total - listed.folders().count() as u64;
    let covers = listed.folders().map(|subfolder| &subfolder.cover);
    let cover = covers.chain(listed.videos().map(|video| &video.id)).find(|id| !id.is_empty());
    let base = gateway.access.link_base(&call);
    let head =
        preview(&call, &base, folder.name(), &counted(count, "video"), cover.map(String::as_str));

    let clips = if folder == *shared { count_clips(&gateway, &call).await? } else { 0 };
    let are_most_clips = clips * 2 > count;
    if folder == *shared && params.folder.is_none() && (params.timeline || are_most_clips) {
        let timeline =
            Slice::read(&gateway, &call, TIMELINE_URL, &params.name, params.from).await?;
        let has_more_than_clips = in_subfolders > 0 || clips < count;
        let tabs = html! { @if has_more_than_clips { (tabs(true)) } };
        let frame =
            Frame { head: html! { (head) (Slice::script()) }, ..Frame::titled(folder.name()) };
        return Ok(frame.around(&call, timeline.markup(&call, folder.name(), tabs)));
    }

    let url = |from: u64| with_query("", &[("folder", subfolder), ("from", &from.to_string())]);
    let content = html! {
        @if folder != *shared { (way_back(&call, &folder.parent())) }
        .heading { h1 dir="auto" { (folder.name()) } (play_all_button(&call, &listed, false)) }
        @if clips > 0 { (tabs(false)) }
        (Cards::new(&call, Purpose::Browsing).of_list(&listed))
        @if listed.entries.is_empty() { p.empty { "There is nothing here yet." } }
        (more_button(listed.next_offset(from).map(url)))
    };
    Ok(Frame { head, ..Frame::titled(folder.name()) }.around(&call, content))
}

async fn count_clips(gateway: &Gateway, call: &Call) -> Result<u64, Failure> {
    Ok(read_list(gateway, call, v1::BrowseRequest::of(v1::Shelf::Clips, "", 1)).await?.total)
}

fn tabs(is_timeline: bool) -> Html {
    html! {
        nav.tabs.views aria-label="View" {
            a href="?timeline=true" aria-current=[is_timeline.then_some("page")] { "Timeline" }
            a href="?folder=" aria-current=[(!is_timeline).then_some("page")] { "Folders" }
        }
    }
}

fn way_back(call: &Call, parent: &FolderPath) -> Html {
    html! { p.crumbs { a href=(urls::folder_page_for(call, parent)) { (parent.name()) } } }
}
