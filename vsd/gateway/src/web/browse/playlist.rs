//! The page of one playlist, which is also that of a link to it.

use axum::extract::State;
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{text::counted, unit::format_length};
use vs_wire::v1::{self, PlaylistKind, Shelf};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::{InPath, Params},
    },
};
use vsd_core_state::meta::table::Scope;

use super::read::read_list;
use crate::{
    state::Shared,
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button},
        frame::Frame,
        selection_bar::selection_bar,
        share_link::{oembed_link, preview},
        titles::dotted,
        urls::{self, ClipList, with_query},
    },
};

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct PlaylistParams {
    /// How many cards to skip.
    from: u64,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(PlaylistParams { from }): Params<PlaylistParams>,
) -> Reply {
    gateway.library().freshest().await;
    let request = v1::BrowseRequest {
        offset: from,
        ..v1::BrowseRequest::of(Shelf::Playlist, &name, PAGE_CARDS)
    };
    let listed = read_list(&gateway, &call, request).await?;
    let playlist = listed.playlist.clone().unwrap_or_default();
    let id = playlist.id.parse().map_err(|_| not_found("such playlist"))?;

    let path = urls::playlist_page(&call, &playlist.id);
    let url = |from: u64| with_query(&path, &[("from", &from.to_string())]);
    let first =
        urls::play(&call, &playlist.cover, ClipList { playlist: Some(id), ..ClipList::default() });
    let count = counted(playlist.videos, "video");
    let is_member = call.link.is_none();

    let content = html! {
        @if is_member { p.crumbs { a href="/playlist" { "Playlists" } } }
        .heading {
            h1 dir="auto" { (playlist.name) }
            @if playlist.videos > 0 { a.button.primary href=(first) { "Play all" } }
            @if is_member {
                (owner_buttons(&call, &playlist))
                @if playlist.videos > 0 { (selection_bar(&call, &url(from), false)) }
            }
        }
        @if playlist.videos > 0 {
            p.muted {
                (dotted([&count, &format_length(playlist.duration_ms), &playlist.owner]))
                // Other players have no cookie, so only URLs that need none are of use to them.
                @if !is_member || call.caller.holder().is_none() {
                    " · " a href={ (urls::playlist_files(&call, &playlist.id)) "/playlist.m3u" } { "M3U for other players" }
                }
            }
        } @else {
            p.empty {
                "There is nothing here yet."
                @if playlist.may_add { " Add videos with the buttons on each video's page." }
            }
        }
        @if playlist.has_link {
            p.note { "This playlist has a shared link. It includes videos you add, unless they are private or not yours to share." }
        }
        (Cards::new(&call, Purpose::Playlist(id)).of_list(&listed))
        (more_button(listed.next_offset(from).map(url)))
    };

    let base = gateway.access.link_base(&call);
    let cover = Some(playlist.cover.as_str()).filter(|cover| !cover.is_empty());
    let head = html! { (preview(&call, &base, &playlist.name, &count, cover)) (oembed_link(&call, &base, &path)) };
    Ok(Frame { head, ..Frame::titled(&playlist.name) }.around(&call, content))
}

fn owner_buttons(call: &Call, playlist: &v1::Playlist) -> Html {
    let may_share =
        playlist.is_own && playlist.kind() == PlaylistKind::Named && call.caller.has(Scope::Upload);
    html! {
        @if may_share { a.button href={ "/share?playlist=" (playlist.id) } { "Share" } }
        @if playlist.may_change { a.button href={ "/playlist/" (playlist.id) "/edit" } { "Edit" } }
    }
}
