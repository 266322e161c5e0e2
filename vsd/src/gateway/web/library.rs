//! The list of videos, with search.

use std::time::Duration;

use axum::extract::State;
use maud::{Markup, html};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use vs_client::json::values::time_ms;
use vs_core::{text::counted, unit::human_ago};
use vs_wire::v1::Consistency;

use super::frame::{Frame, length};
use crate::{
    gateway::{
        http::{Params, Reply},
        state::Shared,
        videos::ListParams,
    },
    system::wall_ms,
};

const PAGE_VIDEOS: u32 = 48;
const TABS: [(&str, &str); 4] =
    [("Newest", ""), ("Popular", "popular"), ("A to Z", "title"), ("Trash", "trash")];

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default)]
pub(crate) struct Shown {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) q: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) tab: String,
    pub(super) page: Option<String>,
}

impl Shown {
    pub(super) fn url(&self) -> String {
        format!("/?{}", serde_urlencoded::to_string(self).unwrap_or_default())
    }
}

pub(crate) async fn page(State(gateway): Shared, Params(shown): Params<Shown>) -> Reply {
    let is_trash = shown.tab == "trash";
    let (filter, sort) = if is_trash {
        ("status=trashed".to_owned(), String::new())
    } else {
        (String::new(), shown.tab.clone())
    };
    let params = ListParams {
        q: shown.q.clone(),
        filter,
        sort,
        limit: PAGE_VIDEOS,
        page_token: shown.page.clone(),
    };
    gateway.catch_up().await;
    let listed = gateway.list(&params, Consistency::Stale).await?;
    let tab_url = |tab: &str| Shown { q: shown.q.clone(), tab: tab.to_owned(), page: None }.url();
    let next_url =
        listed.next.map(|next| Shown { page: Some(next.to_text()), ..shown.clone() }.url());
    let content = html! {
        .heading {
            h1 { @if shown.q.is_empty() { "Library" } @else { "Videos with “" (shown.q) "”" } }
            nav {
                @for (name, tab) in TABS { a href=(tab_url(tab)) aria-current=[(tab == shown.tab).then_some("page")] { (name) } }
            }
        }
        ul.cards { @for video in &listed.items { (card(video)) } }
        @if listed.items.is_empty() {
            .empty {
                @if !shown.q.is_empty() { p { "No video has all these words." } }
                @else if is_trash { p { "The trash is empty." } }
                @else { p { "No videos yet." } a.button.primary href="/upload" { "Upload the first one" } }
            }
        }
        @if let Some(url) = next_url { .empty { a.button rel="next" href=(url) { "More videos" } } }
    };
    Ok(Frame { title: "Library", search: &shown.q, ..Frame::default() }.around(content))
}

fn card(video: &Value) -> Markup {
    let [id, title, status] =
        ["id", "title", "status"].map(|key| video[key].as_str().unwrap_or_default());
    let age =
        Duration::from_millis(wall_ms().saturating_sub(time_ms(video, "created_at").unwrap_or(0)));
    html! {
        li {
            a href={ "/watch/" (id) } {
                .poster {
                    @if status == "ready" { img src={ "/videos/" (id) "/thumbnail" } alt="" loading="lazy"; }
                    span { @if status == "ready" { (length(video["duration_ms"].as_u64().unwrap_or(0))) } @else { (status) } }
                }
                h2 dir="auto" { (title) }
                p.muted { (counted(&video["views"], "view")) " · " (human_ago(age)) }
            }
        }
    }
}
