//! The first page, and at the same address the search, the list of all videos, and the trash.

use std::sync::Arc;

use axum::extract::State;
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_wire::v1::{self, Consistency, Shelf};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::Params},
};
use vsd_core_state::meta::table::Scope;
use vsd_library::{open_copies::OpenCopy, videos::equal_files::Coverage};

use super::{
    read::{read_lists, without_own_tile},
    search,
};
use crate::{
    state::{Gateway, Shared},
    videos::ListParams,
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button},
        frame::Frame,
        selection_bar::selection_bar,
        urls,
        words::span,
    },
};

const ROW_CARDS: u32 = 12;
/// The rows of the first page, each with its title and the page of its whole list.
const ROWS: [(Shelf, Purpose, &str, &str); 8] = [
    (Shelf::Live, Purpose::Playing, "Live now", "/live"),
    (Shelf::Continue, Purpose::Playing, "Continue watching", "/browse/continue"),
    (Shelf::NextEpisodes, Purpose::Playing, "Next episodes", "/browse/next"),
    (Shelf::NewTitles, Purpose::Browsing, "Recently added", "/browse/new"),
    (Shelf::Films, Purpose::Browsing, "Films", "/browse/films"),
    (Shelf::AllSeries, Purpose::Browsing, "Series", "/browse/series"),
    (Shelf::FilledPlaylists, Purpose::Browsing, "Playlists", "/playlist"),
    (Shelf::Subfolders, Purpose::Browsing, "Folders", "/browse/folders"),
];
const TRASH_TAB: &str = "trash";
/// The label of each order, and its name in the URL.
const ORDERS: [(&str, &str); 4] =
    [("Newest", "recent"), ("Trending", "trending"), ("Popular", "popular"), ("A to Z", "title")];

/// The query string of the page.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default)]
pub(crate) struct LibraryParams {
    /// What to search for.
    #[serde(skip_serializing_if = "String::is_empty")]
    q: String,
    /// `trash`, or how to sort, as `sort` of `/videos`.
    #[serde(skip_serializing_if = "String::is_empty")]
    tab: String,
    /// Only the videos of this account.
    #[serde(skip_serializing_if = "String::is_empty")]
    owner: String,
    /// A page token.
    page: Option<String>,
    /// How many matches of a search to skip.
    from: Option<u64>,
    /// Whether to search the pictures instead of the words.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    seen: bool,
}

impl LibraryParams {
    /// The URL of the page that shows this.
    fn url(&self) -> String {
        format!("/?{}", serde_urlencoded::to_string(self).unwrap_or_default())
    }

    fn to_params(&self) -> ListParams {
        let mut params = ListParams {
            q: self.q.clone(),
            limit: PAGE_CARDS,
            page_token: self.page.clone(),
            ..ListParams::default()
        };
        if self.tab == TRASH_TAB {
            params.filter = "status=trashed".to_owned();
        } else {
            params.sort = self.tab.clone();
        }
        if !self.owner.is_empty() {
            params.filter += &format!(",owner={}", self.owner);
        }
        params
    }
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<LibraryParams>,
) -> Reply {
    // Stale reads are then as new as can be, and the page also works without a quorum.
    gateway.library().freshest().await;

    if !params.tab.is_empty() || !params.owner.is_empty() || params.page.is_some() {
        all_videos(&gateway, &call, &params).await
    } else if params.q.trim().is_empty() {
        first_page(&gateway, &call).await
    } else {
        search::page(&gateway, &call, &params.q, params.seen, params.from.unwrap_or(0)).await
    }
}

async fn first_page(gateway: &Arc<Gateway>, call: &Call) -> Reply {
    let requests = ROWS.map(|(shelf, ..)| v1::BrowseRequest::of(shelf, "", ROW_CARDS));
    let lists = read_lists(gateway, call, requests).await?;

    let mut rows = Vec::new();
    for ((_, purpose, title, url), listed) in ROWS.into_iter().zip(lists) {
        if listed.total > 0 {
            rows.push(html! {
                .heading {
                    h2 { (title) }
                    a href=(url) data-no-arrows { "See all" span.unseen { ": " (title) } }
                }
                (Cards::new(call, purpose).shelf(&listed, title, url))
            });
        }
    }

    let open_copies = gateway.library().open_copies(&call.caller).await?;
    let content = html! {
        h1.unseen { "Library" }
        @for OpenCopy { private, what } in open_copies {
            p.note role="status" {
                span dir="auto" { (what) } ". " a href=(urls::exposures_page(&private.to_string())) { "Review" }
            }
        }
        @if rows.is_empty() { (why_empty(call, &LibraryParams::default())) }
        @for row in rows { (row) }
    };
    Ok(Frame::titled("Library").around(call, content))
}

async fn all_videos(gateway: &Gateway, call: &Call, params: &LibraryParams) -> Reply {
    let query = params.to_params().to_query()?;
    let mut listed = gateway.library().list(&call.caller, &query, Consistency::Stale).await?;
    let next = listed
        .next
        .map(|next| LibraryParams { page: Some(next.to_text()), ..params.clone() }.url());
    let is_trash = params.tab == TRASH_TAB;
    if !is_trash {
        let is_filtered = !params.q.is_empty() || !params.owner.is_empty();
        let coverage = if is_filtered { Coverage::Filtered } else { Coverage::All };
        let left_out = without_own_tile(gateway, call, &listed.items, coverage).await?;
        listed.items.retain(|video| !left_out.contains(&video.id));
    }

    let title = if is_trash { "Trash" } else { "All videos" };
    let keep = span(gateway.library().trash_keep()?);

    let content = html! {
        .heading {
            h1 {
                @if params.q.is_empty() { (title) } @else { "Results for “" (params.q) "”" }
                @if !params.owner.is_empty() { " by " (params.owner) }
            }
            @if !listed.items.is_empty() {
                @if !is_trash {
                    (orders(call, params))
                } @else if params.q.is_empty() && params.owner.is_empty() {
                    (empty_trash_button(params))
                }
                (selection_bar(call, &params.url(), is_trash))
            }
        }
        @if is_trash {
            p.muted { "Videos stay here for " (keep) " and are then permanently deleted." }
        }
        (Cards::new(call, Purpose::Playing).of_videos(&listed.items))
        @if listed.items.is_empty() && next.is_none() { (why_empty(call, params)) }
        (more_button(next))
    };
    Ok(Frame { search: &params.q, ..Frame::titled(title) }.around(call, content))
}

fn empty_trash_button(params: &LibraryParams) -> Html {
    html! {
        form method="post" action="/selection" {
            input type="hidden" name="back" value=(params.url());
            button name="action" value="empty" { "Empty the trash" }
        }
    }
}

/// The tabs for the order, and for whoever uploads one for their own videos.
fn orders(call: &Call, params: &LibraryParams) -> Html {
    let first_page = LibraryParams { page: None, ..params.clone() };
    let uploader = if call.caller.has(Scope::Upload) { call.caller.holder() } else { None };
    html! {
        nav.tabs aria-label="Order" {
            @for (label, tab) in ORDERS {
                @let target = LibraryParams { tab: tab.to_owned(), ..first_page.clone() };
                a href=(target.url()) aria-current=[(tab == params.tab).then_some("page")] {
                    (label)
                }
            }
            @if !params.owner.is_empty() {
                a href=(LibraryParams { owner: String::new(), ..first_page }.url()) { "Everybody’s" }
            } @else if let Some(uploader) = uploader {
                a href=(LibraryParams { owner: uploader.account.name.clone(), ..first_page }.url()) { "Only mine" }
            }
        }
    }
}

fn why_empty(call: &Call, params: &LibraryParams) -> Html {
    html! {
        .empty {
            @if !params.q.is_empty() {
                p { "No matches." }
            } @else if !params.owner.is_empty() {
                p { "No matching videos by " (params.owner) "." }
            } @else if params.tab == TRASH_TAB {
                p { "The trash is empty." }
            } @else {
                p { "No videos yet." }
                @if call.caller.has(Scope::Upload) {
                    a.button.primary href="/upload" { "Upload the first one" }
                }
            }
        }
    }
}
