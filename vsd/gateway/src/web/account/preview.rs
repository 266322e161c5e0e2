//! The page on which an admin sees the library as another account does.

use axum::extract::State;
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::text::counted;
use vs_wire::v1::{self, Shelf};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::Params},
};

use crate::{
    state::{Gateway, Shared},
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button},
        frame::Frame,
        urls::with_query,
    },
};

/// The most folders that are named above the videos.
const FOLDERS_MAX: u32 = 100;

/// The query string of the page.
#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct PreviewParams {
    /// The name of an account.
    name: String,
    /// How many cards to skip.
    #[serde(default)]
    from: u64,
    /// Only the videos that have no age rating.
    #[serde(default)]
    unrated: bool,
}

pub(super) fn url(name: &str, from: u64) -> String {
    with_query("/people/preview", &[("name", name), ("from", &from.to_string())])
}

pub(super) fn unrated_url(name: &str, from: u64) -> String {
    url(name, from) + "&unrated=true"
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(PreviewParams { name, from, unrated }): Params<PreviewParams>,
) -> Reply {
    if unrated {
        return unrated_page(&gateway, &call, &name, from).await;
    }

    let library = gateway.library();
    let account = library.looking_as(&call.caller, &name).await?;
    let newest = v1::BrowseRequest {
        offset: from,
        ..v1::BrowseRequest::of(Shelf::RecentlyAdded, "", PAGE_CARDS)
    };
    let videos = library.browse(&account, newest).await?;
    let folders =
        library.browse(&account, v1::BrowseRequest::of(Shelf::Subfolders, "", FOLDERS_MAX)).await?;

    let in_folders: u64 = folders.folders().map(|folder| folder.videos).sum();
    let elsewhere = videos.total.saturating_sub(in_folders);

    let title =
        format!("What {} sees", account.holder().map_or(&*name, |it| it.account.shown_name()));
    let content = html! {
        .heading { h1 dir="auto" { (title) } a.button href="/people" { "Back to People" } }
        p { (counted(videos.total, "video")) " in total, newest first." }
        p.row {
            @for folder in folders.folders() {
                span.badge dir="auto" { (folder.path) ": " (counted(folder.videos, "video")) }
            }
            @if elsewhere > 0 { span.badge { "Elsewhere: " (counted(elsewhere, "video")) } }
        }
        (Cards::new(&call, Purpose::Playing).of_list(&videos))
        (more_button(videos.next_offset(from).map(|from| url(&name, from))))
    };
    Ok(Frame::titled(&title).around(&call, content))
}

async fn unrated_page(gateway: &Gateway, call: &Call, name: &str, from: u64) -> Reply {
    // One video more than is shown tells whether there is another page.
    let start = usize::try_from(from).unwrap_or(usize::MAX);
    let wanted = start..start.saturating_add(PAGE_CARDS as usize + 1);
    let mut videos = gateway.library().unrated_seen_by(&call.caller, name, wanted).await?;
    let has_more = videos.len() > PAGE_CARDS as usize;
    videos.truncate(PAGE_CARDS as usize);

    let title = format!("Unrated videos that {name} sees");
    let content = html! {
        .heading { h1 dir="auto" { (title) } a.button href="/people" { "Back to People" } }
        (Cards::new(call, Purpose::Playing).of_videos(&videos))
        @if videos.is_empty() { p.empty { "There are none." } }
        (more_button(has_more.then(|| unrated_url(name, from + u64::from(PAGE_CARDS)))))
    };
    Ok(Frame::titled(&title).around(call, content))
}
