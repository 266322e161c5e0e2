//! The pages below `/browse`. Those of folders and of the plain lists are here.

use std::sync::LazyLock;

use axum::extract::State;
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_library::{dates::period::Period, folder::FolderPath};
use vs_wire::v1::{self, Shelf};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::{InPath, Params},
    },
};
use vsd_core_state::meta::table::Scope;

use super::{
    files,
    read::read_list,
    series, timeline,
    wall::{ORDERS, Wall, WallView},
};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button, play_all_button},
        frame::Frame,
        seen_by,
        selection_bar::selection_bar,
        urls::{self, with_query},
    },
};

#[derive(Clone, Copy, Debug)]
enum ListKind {
    Films,
    Series,
    Folders,
    Timeline,
    Period,
    Batch,
    New,
    Continue,
    Next,
}

/// The lists, by their names in a path.
const LISTS: [(&str, ListKind); 9] = [
    ("films", ListKind::Films),
    ("series", ListKind::Series),
    ("folders", ListKind::Folders),
    ("timeline", ListKind::Timeline),
    ("period", ListKind::Period),
    ("batch", ListKind::Batch),
    ("new", ListKind::New),
    ("continue", ListKind::Continue),
    ("next", ListKind::Next),
];

pub(crate) static NAMES: LazyLock<[&str; LISTS.len()]> =
    LazyLock::new(|| LISTS.map(|(name, _)| name));

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct Place {
    /// The path of a folder, the name of a series, a date such as `2019-07`, or the last clip of a batch.
    name: String,
    /// How many cards to skip.
    from: u64,
    /// For a folder: also say who sees its videos.
    changed: bool,
    /// For films and series.
    #[schemars(extend("enum" = ORDERS.map(|(_, name, _)| name)))]
    sort: String,
    /// For films and series.
    genre: String,
    /// For films and series: such as `1994` or `1990s`.
    year: String,
    /// For films and series.
    unwatched: bool,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(list): InPath,
    Params(place): Params<Place>,
) -> Reply {
    gateway.library().freshest().await;

    let Place { sort, genre, year, unwatched, from, .. } = &place;
    let view = || WallView::parse(sort, genre, year, *unwatched);
    let period = Period::parse(&place.name).map(Period::title).unwrap_or_default();
    let (_, kind) =
        LISTS.into_iter().find(|(name, _)| *name == list).ok_or_else(|| not_found("such list"))?;
    let (shelf, title, purpose) = match kind {
        ListKind::Films => return Wall::FILMS.page(&gateway, &call, &view()?, *from).await,
        ListKind::Series if place.name.is_empty() => {
            return Wall::SERIES.page(&gateway, &call, &view()?, *from).await;
        }
        ListKind::Series => return series::page(&gateway, &call, &place.name, *from).await,
        ListKind::Continue => (Shelf::Continue, "Continue watching", Purpose::Playing),
        ListKind::Next => (Shelf::NextEpisodes, "Next episodes", Purpose::Playing),
        ListKind::New => (Shelf::NewTitles, "Recently added", Purpose::Browsing),
        ListKind::Timeline => return timeline::page(&gateway, &call, &place.name, *from).await,
        ListKind::Period => (Shelf::Period, period.as_str(), Purpose::Timeline),
        ListKind::Batch => (Shelf::Batch, "Added together", Purpose::Timeline),
        ListKind::Folders => (Shelf::Folder, "Folders", Purpose::Browsing),
    };
    let path = format!("/browse/{list}");
    List { shelf, title, purpose, path }.page(&gateway, &call, &place).await
}

/// A list without filters.
struct List<'a> {
    shelf: Shelf,
    title: &'a str,
    purpose: Purpose,
    path: String,
}

impl List<'_> {
    async fn page(&self, gateway: &Gateway, call: &Call, place: &Place) -> Reply {
        let Self { shelf, purpose, .. } = *self;
        let first_page = v1::BrowseRequest::of(shelf, &place.name, PAGE_CARDS);
        let listed =
            read_list(gateway, call, v1::BrowseRequest { offset: place.from, ..first_page })
                .await?;

        let mut audiences = v1::GetAudiencesResponse::default();
        if place.changed && shelf == Shelf::Folder {
            let folder = Some(listed.folder.clone());
            let request = v1::GetAudiencesRequest { folder, ..Default::default() };
            audiences = gateway.library().audiences(&call.caller, request).await?;
        }

        let folder = FolderPath::of_tag(&listed.folder);
        let title = if folder.is_top() { self.title } else { folder.name() };
        let url = |from: u64| {
            with_query(&self.path, &[("name", &place.name), ("from", &from.to_string())])
        };
        let cards = Cards::new(call, purpose);
        let may_upload = !folder.is_top() && call.caller.has(Scope::Upload);
        let may_edit =
            may_upload && gateway.library().may_change_folder(&call.caller, &folder).await?;

        let is_last_page = listed.next_offset(place.from).is_none();
        let mut loose_files = Vec::new();
        if shelf == Shelf::Folder && is_last_page {
            loose_files = gateway.library().loose_files(&call.caller, &folder).await?;
        }

        let content = html! {
            @if !folder.is_top() { (way_to(&folder)) }
            .heading {
                h1 dir="auto" { (title) }
                @if shelf == Shelf::Folder { (play_all_button(call, &listed, false)) }
                @if may_upload { (folder_buttons(&folder, may_edit)) }
                @if listed.videos().next().is_some() { (selection_bar(call, &url(place.from), false)) }
            }
            (seen_by::placements(&audiences))
            (cards.of_list(&listed))
            @if listed.entries.is_empty() && loose_files.is_empty() { p.empty { "There is nothing here yet." } }
            (files::list(loose_files))
            (more_button(listed.next_offset(place.from).map(url)))
        };
        Ok(Frame::titled(title).around(call, content))
    }
}

/// Links to the folders around this one.
fn way_to(folder: &FolderPath) -> Html {
    let mut around = Vec::new();
    let mut parent = folder.parent();
    while !parent.is_top() {
        around.push(parent.clone());
        parent = parent.parent();
    }

    html! {
        nav.crumbs aria-label="Parent folders" {
            a href="/browse/folders" { "Folders" }
            @for folder in around.iter().rev() {
                " › " a href=(urls::folder_page(folder.as_str())) { (folder.name()) }
            }
        }
    }
}

fn folder_buttons(folder: &FolderPath, may_edit: bool) -> Html {
    let url = |path| with_query(path, &[("folder", folder.as_str())]);
    html! {
        a.button href=(url("/share")) { "Share" }
        @if may_edit { a.button href=(url("/edit")) { "Edit" } }
        a.button href=(url("/upload")) { "Add" }
    }
}
