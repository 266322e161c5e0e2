//! The page that names the ways in which others can still watch a private, trashed or trimmed
//! video, and closes them. It also names the links that have stopped.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::ErrorCode, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::InPath,
    },
};

use super::stopped_links;
use crate::{
    state::{Gateway, Shared},
    web::parts::{forms::Fields, frame::Frame, urls},
};

pub(super) const TRASHED: &str =
    "Your selection was moved to the trash. Other videos have the same content.";
pub(super) const TRIMMED: &str =
    "The video was trimmed. Other videos still have the uncut content.";

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct ExposuresForm {
    /// The ids of those to close.
    #[serde(default)]
    close: Vec<String>,
    /// The ids of further videos whose exposures are meant. At most 1,000.
    #[serde(default)]
    also: Vec<String>,
    /// The page to return to. By default it is that of the video.
    back: Option<String>,
}

pub(crate) async fn page(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let video = gateway.library().find(&call.caller, &name).await?;
    let id = video.id.to_string();
    let back = urls::watch_page(&call, &id);
    let done = if video.trashed.is_some() { TRASHED } else { "" };
    show_or_return(&gateway, &call, &[id], done, &back).await
}

/// Shows the exposures and the stopped links of these videos, or leads to `back` if there are none. `done` says what has
/// just been changed.
pub(crate) async fn show_or_return(
    gateway: &Gateway,
    call: &Call,
    videos: &[String],
    done: &str,
    back: &str,
) -> Reply {
    let mut exposed = Vec::new();
    let mut exposures: Vec<v1::Exposure> = Vec::new();
    for video in videos {
        let mut own = match gateway.access.list_exposures(&call.caller, video.into()).await {
            // An editor may have shut itself out.
            Err(failure) if failure.code == ErrorCode::NotFound => continue,
            listed => listed?.items,
        };
        own.retain(|new| exposures.iter().all(|known| known.id != new.id));
        if !own.is_empty() {
            exposed.push(video);
            exposures.extend(own);
        }
    }
    let asked = v1::StoppedLinksRequest { videos: videos.to_vec(), folder: None };
    let stopped = gateway.access.stopped_links(&call.caller, &asked).await?;
    let Some((first, others)) = exposed.split_first() else {
        if stopped.is_empty() {
            return Ok(Redirect::to(back).into_response());
        }
        return Ok(Frame::titled("Earlier links have stopped")
            .narrow(call, stopped_links::form(&stopped, back)));
    };

    let content = html! {
        @if !done.is_empty() { p role="status" { (done) } }
        form.fields method="post" action=(urls::exposures_page(first)) {
            input type="hidden" name="back" value=(back);
            @for video in others { input type="hidden" name="also" value=(video); }
            @for v1::Exposure { id, what, remedy, .. } in &exposures {
                .panel {
                    p.sentence dir="auto" { (what) "." }
                    @if remedy.is_empty() {
                        p.muted { "You cannot change that. Ask its owner, or whoever runs the library." }
                    } @else {
                        label.row { input type="checkbox" name="close" value=(id) checked; span.sentence { (remedy) } }
                    }
                }
            }
            .row {
                @if exposures.iter().any(|it| !it.remedy.is_empty()) { button.primary { "Apply selected" } }
                a.button href=(back) { "Skip" }
            }
        }
        (stopped_links::form(&stopped, back))
    };
    Ok(Frame::titled("Others can still watch it").narrow(call, content))
}

pub(crate) async fn close(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<ExposuresForm>,
) -> Reply {
    if form.also.len() > PAGE_ITEMS_MAX as usize {
        return Err(invalid(format!("the form lists more than {PAGE_ITEMS_MAX} videos")).into());
    }
    let first = gateway.library().find(&call.caller, &name).await?.id.to_string();
    let back = form.back.unwrap_or_else(|| urls::watch_page(&call, &first));

    let videos = Vec::from_iter(std::iter::once(first).chain(form.also));
    for video in &videos {
        let request = v1::ExposuresRequest { video: video.clone(), ids: form.close.clone() };
        gateway.access.close_exposures(&call, request).await?;
    }
    show_or_return(&gateway, &call, &videos, "", urls::on_this_site(&back)).await
}
