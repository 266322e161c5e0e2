//! The list of videos, with search.

use std::time::Duration;

use axum::extract::State;
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{text::counted, unit::human_ago};
use vs_wire::v1::{self, Consistency, VideoStatus};

use super::frame::{Frame, length, video_url};
use crate::{
    call::Call,
    gateway::{state::Shared, videos::ListParams},
    http::{problem::Reply, request::Params},
    system::wall_ms,
};

const PAGE_VIDEOS: u32 = 48;
const TRASH_TAB: &str = "trash";
/// The label of each tab, and its name in the URL.
const TABS: [(&str, &str); 4] =
    [("Newest", ""), ("Popular", "popular"), ("A to Z", "title"), ("Trash", TRASH_TAB)];

/// The query string of the page.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default)]
pub(crate) struct Shown {
    /// Words in title, description, tags or file name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) q: String,
    /// `trash`, or how to sort, as `sort` of `/videos`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) tab: String,
    /// A page token.
    pub(super) page: Option<String>,
}

impl Shown {
    /// The URL of the page that shows this.
    pub(super) fn url(&self) -> String {
        format!("/?{}", serde_urlencoded::to_string(self).unwrap_or_default())
    }

    fn to_params(&self) -> ListParams {
        let mut params = ListParams {
            q: self.q.clone(),
            limit: PAGE_VIDEOS,
            page_token: self.page.clone(),
            ..ListParams::default()
        };
        if self.tab == TRASH_TAB {
            params.filter = "status=trashed".to_owned();
        } else {
            params.sort = self.tab.clone();
        }
        params
    }
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(shown): Params<Shown>,
) -> Reply {
    let query = shown.to_params().to_query()?;

    // The stale read is then as new as can be, and the page also works without a quorum.
    gateway.library().freshest().await;
    let listed = gateway.library().list(&call.caller, &query, Consistency::Stale).await?;
    let next = listed.next.map(|next| Shown { page: Some(next.to_text()), ..shown.clone() });

    let content = html! {
        .heading {
            h1 { @if shown.q.is_empty() { "Library" } @else { "Videos with “" (shown.q) "”" } }
            (tabs(&shown))
        }
        ul.cards { @for video in &listed.items { (card(&call, video)) } }
        @if listed.items.is_empty() { (why_empty(&shown)) }
        @if let Some(next) = next {
            .empty { a.button rel="next" href=(next.url()) { "More videos" } }
        }
    };
    Ok(Frame { title: "Library", search: &shown.q, ..Frame::default() }.around(&call, content))
}

fn tabs(shown: &Shown) -> Markup {
    html! {
        nav {
            @for (label, tab) in TABS {
                @let target = Shown { q: shown.q.clone(), tab: tab.to_owned(), page: None };
                @let current = (tab == shown.tab).then_some("page");
                a href=(target.url()) aria-current=[current] { (label) }
            }
        }
    }
}

fn why_empty(shown: &Shown) -> Markup {
    html! {
        .empty {
            @if !shown.q.is_empty() {
                p { "No video has all these words." }
            } @else if shown.tab == TRASH_TAB {
                p { "The trash is empty." }
            } @else {
                p { "No videos yet." }
                a.button.primary href="/upload" { "Upload the first one" }
            }
        }
    }
}

pub(super) fn card(call: &Call, video: &v1::Video) -> Markup {
    let is_playable = video.status() == VideoStatus::Ready && !video.damaged;
    let age = Duration::from_millis(wall_ms().saturating_sub(video.created_at_ms));

    html! {
        li {
            a href={ (call.link.as_deref().unwrap_or_default()) "/watch/" (video.id) } {
                .poster {
                    @if is_playable {
                        img src={ (video_url(call, &video.id)) "/thumbnail" } alt="" loading="lazy";
                        span { (length(video.duration_ms)) }
                    } @else {
                        span { (video.status_name()) }
                    }
                }
                h2 dir="auto" { (video.title) }
                p.muted { (counted(video.views, "view")) " · " (human_ago(age)) }
            }
        }
    }
}
