//! The matches of a search, each with its moments.

use maud::html;
use vs_wire::v1::{self, Consistency};
use vsd_base::{call::Call, http::problem::Reply};

use crate::{
    state::Gateway,
    web::parts::{
        cards::{PAGE_CARDS, card, more_button, selection_bar},
        frame::Frame,
        urls::with_query,
    },
};

pub(super) async fn page(gateway: &Gateway, call: &Call, text: &str, offset: u64) -> Reply {
    let request = v1::FindRequest {
        text: text.to_owned(),
        offset,
        limit: PAGE_CARDS,
        consistency: Consistency::Stale.into(),
        with_series: true,
        ..Default::default()
    };
    let found = gateway.node.search.find(&call.caller, request).await?;
    let url_from = |offset: u64| with_query("/", &[("q", text), ("from", &offset.to_string())]);

    let content = html! {
        .heading {
            h1 { "Videos with “" (text) "”" }
            @if found.total > 0 { (selection_bar(call, &url_from(offset), false)) }
        }
        @if !found.notice.is_empty() { p.note role="status" { (found.notice) } }
        ul.cards { @for item in found.items() { (card(call, item)) } }
        @if found.total == 0 { .empty { p { "No video has all these words." } } }
        (more_button(found.next_offset(offset).map(url_from)))
    };
    Ok(Frame { search: text, ..Frame::titled("Search") }.around(call, content))
}
