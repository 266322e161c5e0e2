//! The pages of folders, of series, of the timeline, and of what the caller is watching.

use axum::extract::State;
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, library::folder::FolderPath};
use vs_wire::v1::{self, Consistency, Shelf};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::{InPath, Params},
    },
};
use vsd_core_state::meta::table::Scope;

use crate::{
    state::{Gateway, Shared},
    web::parts::{
        cards::{
            PAGE_CARDS, card, more_button, season_name, selection_bar, series_counts, short_title,
            video_card,
        },
        frame::Frame,
        seen_by,
        urls::{self, with_query},
        words::{MONTH, date},
    },
};

/// Episodes on one page, which is enough for most series. Their pictures load as one scrolls.
const PAGE_EPISODES: u32 = 500;

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct Place {
    /// The path of a folder, or the name of a series.
    name: String,
    /// How many cards to skip.
    from: u64,
    /// For a folder: also say who sees its videos.
    changed: bool,
}

/// A part of a list, by this node's state.
pub(crate) async fn read_shelf(
    gateway: &Gateway,
    call: &Call,
    shelf: Shelf,
    name: &str,
    offset: u64,
    limit: u32,
) -> Result<v1::BrowseResponse, Failure> {
    let consistency = Consistency::Stale.into();
    let request =
        v1::BrowseRequest { offset, consistency, ..v1::BrowseRequest::of(shelf, name, limit) };
    gateway.library().browse(&call.caller, request).await
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(list): InPath,
    Params(Place { name, from, changed }): Params<Place>,
) -> Reply {
    let (shelf, title) = match list.as_str() {
        "continue" => (Shelf::Continue, "Continue watching"),
        "next" => (Shelf::NextEpisodes, "Next episodes"),
        "timeline" => (Shelf::Recorded, "Timeline"),
        "folders" => (Shelf::Folder, "Folders"),
        "series" if name.is_empty() => (Shelf::AllSeries, "Series"),
        "series" => (Shelf::Series, "Series"),
        _ => return Err(not_found("such list").into()),
    };
    let limit = if shelf == Shelf::Series { PAGE_EPISODES } else { PAGE_CARDS };
    gateway.library().freshest().await;
    let listed = read_shelf(&gateway, &call, shelf, &name, from, limit).await?;

    let folder = FolderPath::of_tag(&listed.folder);
    let title = match &listed.series {
        Some(series) => &series.name,
        None if folder.is_top() => title,
        None => folder.name(),
    };
    let url = |from: u64| {
        with_query(&format!("/browse/{list}"), &[("name", &name), ("from", &from.to_string())])
    };

    let mut audiences = v1::GetAudiencesResponse::default();
    if changed && shelf == Shelf::Folder {
        let request =
            v1::GetAudiencesRequest { folder: Some(listed.folder.clone()), ..Default::default() };
        audiences = gateway.library().audiences(&call.caller, request).await?;
    }

    let content = html! {
        @if !folder.is_top() { (way_to(&folder)) }
        .heading {
            h1 dir="auto" { (title) }
            @if !folder.is_top() && call.caller.has(Scope::Upload) { (folder_buttons(&folder)) }
            @if listed.videos().next().is_some() { (selection_bar(&call, &url(from), false)) }
        }
        (seen_by::placements(&audiences))
        @if let Some(series) = &listed.series {
            (episodes(&call, series, &listed))
        } @else if shelf == Shelf::Recorded {
            (sections(&call, &listed, "Months", month_of))
        } @else {
            ul.cards { @for item in listed.items() { (card(&call, item)) } }
        }
        @if listed.entries.is_empty() { p.empty { "There is nothing here yet." } }
        (more_button(listed.next_offset(from).map(url)))
    };
    Ok(Frame::titled(title).around(&call, content))
}

/// Links to the folders around this one.
fn way_to(folder: &FolderPath) -> Markup {
    let mut around = Vec::new();
    let mut parent = folder.parent();
    while !parent.is_top() {
        around.push(parent.clone());
        parent = parent.parent();
    }

    html! {
        nav.crumbs aria-label="Folders around this one" {
            a href="/browse/folders" { "Folders" }
            @for folder in around.iter().rev() {
                " › " a href=(urls::folder_page(folder.as_str())) { (folder.name()) }
            }
        }
    }
}

fn folder_buttons(folder: &FolderPath) -> Markup {
    html! {
        @for (label, path) in [("Share", "/share"), ("Edit", "/edit"), ("Add", "/upload")] {
            a.button href=(with_query(path, &[("folder", folder.as_str())])) { (label) }
        }
    }
}

fn episodes(call: &Call, series: &v1::Series, listed: &v1::BrowseResponse) -> Markup {
    let next = listed.videos().find(|video| video.id == series.next);
    html! {
        p.row {
            @if !series.next.is_empty() {
                a.button.primary href=(urls::watch_page(call, &series.next)) {
                    "Play " (next.map_or("the next episode".to_owned(), short_title))
                }
            }
            span.muted { (series_counts(series)) " · " (series.watched) " watched" }
        }
        (sections(call, listed, "Seasons", |video| season_name(video.season)))
    }
}

fn month_of(video: &v1::Video) -> String {
    date(video.recorded_local_ms(), MONTH).unwrap_or_else(|| "Without a date".to_owned())
}

/// The videos under their headings, after a row of links to those.
fn sections(
    call: &Call,
    listed: &v1::BrowseResponse,
    label: &str,
    heading: fn(&v1::Video) -> String,
) -> Markup {
    let videos: Vec<_> = listed.videos().collect();
    let sections: Vec<_> = videos.chunk_by(|a, b| heading(a) == heading(b)).enumerate().collect();

    html! {
        @if sections.len() > 1 {
            nav.tabs.jumps aria-label=(label) {
                @for (nth, videos) in &sections {
                    a href={ "#part-" (nth) } { (heading(videos[0])) }
                }
            }
        }
        @for (nth, videos) in sections {
            h2 id={ "part-" (nth) } { (heading(videos[0])) }
            ul.cards { @for video in videos { (video_card(call, video)) } }
        }
    }
}
