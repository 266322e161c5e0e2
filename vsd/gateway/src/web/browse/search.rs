//! The matches of a search, each with its moments.

use maud::{Html, html};
use vs_wire::v1::{self, Consistency};
use vsd_base::{call::Call, http::problem::Reply};
use vsd_library::videos::equal_files::Coverage;

use super::read::without_own_tile;
use crate::{
    state::Gateway,
    web::parts::{
        cards::{Cards, PAGE_CARDS, Purpose, more_button},
        frame::Frame,
        selection_bar::selection_bar,
        urls::with_query,
    },
};

pub(super) async fn page(
    gateway: &Gateway,
    call: &Call,
    text: &str,
    seen: bool,
    offset: u64,
) -> Reply {
    let request = v1::FindRequest {
        text: text.to_owned(),
        offset,
        limit: PAGE_CARDS,
        consistency: Consistency::Stale.into(),
        with_series: true,
        fuzzy: true,
        seen,
        ..Default::default()
    };
    let mut found = gateway.search().find(&call.caller, request).await?;
    let next_offset = found.next_offset(offset);

    let left_out =
        without_own_tile(gateway, call, Vec::from_iter(found.videos()), Coverage::Filtered).await?;
    found.entries.retain(|entry| match &entry.item {
        Some(v1::entry::Item::Video(video)) => !left_out.contains(&video.id),
        _ => true,
    });
    if offset == 0 && !seen {
        let playlists = gateway.library().playlists_named(&call.caller, text).await?.into_iter();
        found.entries.splice(
            ..0,
            playlists.map(|playlist| v1::Entry {
                item: Some(v1::entry::Item::Playlist(playlist.described)),
            }),
        );
    }

    let url_from = |offset| url(text, seen, offset);

    let content = html! {
        .heading {
            h1 { "Results for “" (text) "”" }
            @if found.total > 0 { (selection_bar(call, &url_from(offset), false)) }
        }
        @if seen || gateway.search().has_vision() { (tabs(text, seen)) }
        @if !found.notice.is_empty() { p.note role="status" { (found.notice) } }
        @if found.is_by_letters && found.total > 0 {
            p.muted { "No exact matches. Similar titles:" }
        }
        (Cards::new(call, Purpose::Browsing).of_list(&found))
        @if found.total == 0 { .empty { p { @if seen { "No picture fits." } @else { "No matches." } } } }
        (more_button(next_offset.map(url_from)))
    };
    Ok(Frame { search: text, ..Frame::titled("Search") }.around(call, content))
}

fn url(text: &str, seen: bool, offset: u64) -> String {
    let offset = offset.to_string();
    let mut pairs = vec![("q", text), ("from", &offset)];
    pairs.extend(seen.then_some(("seen", "true")));
    with_query("/", &pairs)
}

fn tabs(text: &str, seen: bool) -> Html {
    html! {
        nav.tabs aria-label="Where to search" {
            @for (label, is_seen) in [("Words", false), ("Pictures", true)] {
                a href=(url(text, is_seen, 0)) aria-current=[(is_seen == seen).then_some("page")] { (label) }
            }
        }
    }
}
