//! The page that names the ways in which others can still watch a private video, and closes them.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::InPath},
};

use crate::{
    state::Shared,
    web::parts::{forms::Fields, frame::Frame, urls},
};

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct ExposuresForm {
    /// The ids of those to close.
    #[serde(default)]
    close: Vec<String>,
}

pub(super) fn url(video: &str) -> String {
    format!("/edit/{video}/exposures")
}

pub(crate) async fn page(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let video = gateway.library().find(&call.caller, &name).await?.id.to_string();
    let exposures = gateway.access.list_exposures(&call.caller, &video).await?.items;
    let back = urls::watch_page(&call, &video);
    if exposures.is_empty() {
        return Ok(Redirect::to(&back).into_response());
    }

    let content = html! {
        form.fields method="post" {
            @for v1::Exposure { id, what, remedy } in &exposures {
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
                @if exposures.iter().any(|it| !it.remedy.is_empty()) { button.primary { "Close what is ticked" } }
                a.button href=(back) { "Leave it so" }
            }
        }
    };
    Ok(Frame::titled("Others can still watch it").narrow(&call, content))
}

pub(crate) async fn close(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<ExposuresForm>,
) -> Reply {
    let video = gateway.library().find(&call.caller, &name).await?.id.to_string();
    gateway
        .access
        .close_exposures(&call, v1::ExposuresRequest { video: video.clone(), ids: form.close })
        .await?;
    Ok(Redirect::to(&url(&video)).into_response())
}
