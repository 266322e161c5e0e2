//! The page of all playlists. It also asks to which of them some videos are to be added, and makes new ones.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::Failure,
    limit::{PAGE_ITEMS_MAX, PLAYLIST_NAME_CHARS_MAX},
    text::counted,
};
use vs_wire::v1::{self, Consistency, Shelf};
use vsd_base::{call::Call, http::problem::Reply};

use crate::{
    state::{Gateway, Shared},
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button},
        forms::{Fields, hidden_fields},
        frame::Frame,
        urls::{self, on_this_site, with_query},
    },
};

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct PlaylistsParams {
    /// How many cards to skip.
    from: u64,
    /// With these ids, it asks for the playlist to add them to.
    video: Vec<String>,
    /// The page to return to afterwards.
    back: String,
}

/// What each form of that question sends along.
#[derive(Serialize)]
struct AddVideosFields<'a> {
    video: &'a [String],
    back: &'a str,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct NewPlaylistForm {
    name: String,
    /// Whether every account sees it.
    #[serde(default)]
    everyone: bool,
    /// The videos that it begins with.
    #[serde(default)]
    video: Vec<String>,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Fields(params): Fields<PlaylistsParams>,
) -> Reply {
    if !params.video.is_empty() {
        return ask_about(&gateway, &call, &params.video, on_this_site(&params.back)).await;
    }

    let listed = read(&gateway, &call, "", params.from, PAGE_CARDS).await?;
    let url = |from: u64| with_query("/playlist", &[("from", &from.to_string())]);
    let content = html! {
        h1 { "Playlists" }
        (Cards::new(&call, Purpose::Browsing).of_list(&listed))
        (more_button(listed.next_offset(params.from).map(url)))
        details.panel { summary { "Create a playlist" } (new_playlist_form(&call, &[])) }
    };
    Ok(Frame::titled("Playlists").around(&call, content))
}

/// The page that asks to which of the caller's playlists these videos are to be added.
pub(super) async fn ask_about(
    gateway: &Gateway,
    call: &Call,
    video: &[String],
    back: &str,
) -> Reply {
    let owner = call.caller.holder().map_or("", |holder| &holder.account.name);
    let listed = read(gateway, call, owner, 0, PAGE_ITEMS_MAX).await?;
    let all = read(gateway, call, "", 0, PAGE_ITEMS_MAX).await?;
    let of_others = all.playlists().filter(|playlist| {
        !playlist.is_own && playlist.may_add && !playlist.contributors.is_empty()
    });

    let content = html! {
        form method="post" {
            (hidden_fields(&AddVideosFields { video, back }))
            ul.lines {
                @for playlist in listed.playlists().chain(of_others) {
                    li {
                        div { strong dir="auto" { (playlist.name) } p.muted { (counted(playlist.videos, "video")) } }
                        button name="action" value="add" formaction=(urls::playlist_page(call, &playlist.id))
                            aria-label={ "Add to " (playlist.name) } { "Add" }
                    }
                }
            }
        }
        h2 { "New playlist" }
        (new_playlist_form(call, video))
        p { a.button href=(back) { "Cancel" } }
    };
    Ok(Frame::titled(&format!("Add {} to a playlist", counted(video.len(), "video")))
        .narrow(call, content))
}

async fn read(
    gateway: &Gateway,
    call: &Call,
    owner: &str,
    offset: u64,
    limit: u32,
) -> Result<v1::BrowseResponse, Failure> {
    gateway.library().freshest().await;
    let consistency = Consistency::Stale.into();
    let request = v1::BrowseRequest {
        offset,
        consistency,
        ..v1::BrowseRequest::of(Shelf::Playlists, owner, limit)
    };
    gateway.library().browse(&call.caller, request).await
}

fn new_playlist_form(call: &Call, videos: &[String]) -> Html {
    html! {
        form.fields method="post" action="/playlist" {
            @for video in videos { input type="hidden" name="video" value=(video); }
            label { "Playlist name" input name="name" required maxlength=(PLAYLIST_NAME_CHARS_MAX); }
            @if call.caller.account().is_some() {
                label.row { input type="checkbox" name="everyone" value="true"; "Show to all accounts" }
            }
            .row { button.primary { "Create playlist" } }
        }
    }
}

pub(crate) async fn create(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<NewPlaylistForm>,
) -> Reply {
    let request = v1::CreatePlaylistRequest {
        name: form.name,
        everyone: form.everyone,
        ..Default::default()
    };
    let playlist = gateway.library().create_playlist(&call, request).await?;

    if !form.video.is_empty() {
        gateway
            .library()
            .change_playlist(
                &call,
                v1::ChangePlaylistRequest::setting(&playlist.id, form.video, true),
            )
            .await?;
    }
    Ok(Redirect::to(&urls::playlist_page(&call, &playlist.id)).into_response())
}
