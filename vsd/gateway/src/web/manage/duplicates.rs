//! The videos that show the same recording, side by side.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use vs_core::{
    text::counted,
    unit::{format_length, human_bytes},
};
use vs_wire::v1::{self, duplicate::Relation};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::Params},
};

use crate::{
    search::DuplicatesParams,
    state::Shared,
    web::parts::{
        cards::more_button,
        frame::Frame,
        titles::{dotted, when_made},
        urls::{self, DUPLICATES_PAGE, with_query},
    },
};

const PAGE_GROUPS: u32 = 20;

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(DuplicatesParams { from }): Params<DuplicatesParams>,
) -> Reply {
    let request = v1::ListDuplicatesRequest { offset: from, limit: PAGE_GROUPS };
    let found = gateway.search().duplicates(&call.caller, request).await?;

    let url = |from: u64| with_query(DUPLICATES_PAGE, &[("from", &from.to_string())]);
    let end = from.saturating_add(found.groups.len() as u64);
    let content = html! {
        .heading { h1 { "Duplicates" } }
        (progress(&found))
        @if found.total > 0 {
            p.muted {
                (counted(found.total, "recording")) " with copies, which take "
                (human_bytes(found.freed_bytes)) ". A copy in another file may have other audio and tags."
            }
        } @else if found.pending == 0 {
            .empty { p { "No duplicates." } }
        }
        @for group in &found.groups {
            ul.cards.grid.copies { @for copy in &group.videos { (card(&call, copy, &url(from))) } }
        }
        (more_button((end < found.total).then(|| url(end))))
    };
    Ok(Frame::titled("Duplicates").around(&call, content))
}

pub(crate) async fn start(State(gateway): Shared, call: Call) -> Reply {
    gateway.search().start_fingerprinting(&call, false).await?;
    Ok(Redirect::to(DUPLICATES_PAGE).into_response())
}

/// Says which videos the groups do not cover.
fn progress(found: &v1::Duplicates) -> Html {
    let pending = counted(found.pending, "video");
    html! {
        @if found.pending > 0 && found.is_fingerprinting {
            p.note role="status" {
                "Still comparing " (pending) " in the background. " a href=(DUPLICATES_PAGE) { "Refresh" }
            }
        } @else if found.pending > 0 {
            form.empty method="post" action=(DUPLICATES_PAGE) {
                p { "Finding copies takes a look at " (pending) " in the background, and then at each new one." }
                button.primary { "Find duplicates" }
            }
        }
        @if found.skipped > 0 {
            p.muted { "Left out " (counted(found.skipped, "video")) " in a tier or unreadable." }
        }
    }
}

fn card(call: &Call, copy: &v1::Duplicate, back: &str) -> Html {
    let Some(video) = &copy.video else { return html! {} };
    let is_best = copy.relation() == Relation::Best;
    let may_change = video.settings.is_some();
    let picture = format!("{}×{}", video.width, video.height);
    let size = human_bytes(video.logical_bytes);

    html! {
        li.wide {
            a href=(urls::watch_page(call, &video.id)) {
                span.poster { img src=(urls::thumbnail(call, &video.id)) alt="" loading="lazy"; }
                strong dir="auto" { (video.title) }
            }
            p.best[is_best] { (relation_in_words(copy)) }
            p.muted { (dotted([&*picture, &format_length(video.duration_ms), &size, &video.camera])) }
            p.muted dir="auto" { (dotted([&*when_made(video), video.folder().as_str(), &video.owner])) }
            @if !copy.only_here.is_empty() { p dir="auto" { "Only here: " (copy.only_here.join(", ")) } }
            @if may_change {
                form method="post" action="/selection" {
                    (choice(&video.id, back))
                    button name="action" value="trash" { "Trash" span.unseen { " " (video.title) } }
                    p role="status" {}
                    button name="action" value="restore" hidden {
                        "Undo" span.unseen { " for " (video.title) }
                    }
                }
            }
        }
    }
}

/// Confirms Trash for a browser without scripts. Reloading the list would put another video's
/// button under the pointer.
pub(super) fn confirm_trashed(call: &Call, video: &v1::Video, back: &str) -> Response {
    let content = html! {
        p role="status" dir="auto" { "“" (video.title) "” is in the trash. No other video was changed." }
        form method="post" action="/selection" {
            (choice(&video.id, back))
            .row {
                a.button.primary href=(back) { "Back to Duplicates" }
                button name="action" value="restore" { "Undo" }
            }
        }
    };
    Frame::titled("Moved to the trash").narrow(call, content)
}

/// The fields that choose one video without its relatives, which may include the best copy.
fn choice(video: &str, back: &str) -> Html {
    html! {
        input type="hidden" name="video" value=(video);
        input type="hidden" name="with_related" value="false";
        input type="hidden" name="back" value=(back);
    }
}

fn relation_in_words(copy: &v1::Duplicate) -> String {
    match copy.relation() {
        Relation::Best => "Best copy".to_owned(),
        Relation::Identical => "The same file".to_owned(),
        Relation::Remuxed => "The same frames in another file".to_owned(),
        Relation::Encoded => "Re-encoded: the pictures may differ".to_owned(),
        Relation::Scaled => "Scaled: the pictures may differ".to_owned(),
        Relation::Cut => format!("A part, from {}", format_length(copy.start_ms)),
    }
}
