//! The upload page. With script it uses tus; without, it posts its form and then shows what has
//! become of the file.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_json::video::session_state_name;
use vs_wire::{
    failure_from_wire,
    v1::{self, SessionState},
};

use super::frame::Frame;
use crate::{
    call::Call,
    gateway::state::Shared,
    http::{problem::Reply, request::Params},
};

/// The query string of the page.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct Posted {
    /// The upload that the form has begun.
    id: Option<String>,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(posted): Params<Posted>,
) -> Reply {
    match posted.id {
        Some(id) => progress(&call, gateway.services.uploader.describe_upload(&call, &id).await?),
        None => Ok(Frame { title: "Upload", ..Frame::default() }.around(&call, form(&call))),
    }
}

fn progress(call: &Call, session: v1::Session) -> Reply {
    use SessionState::{Aborted, Failed, Ready, Rejected};

    // A session that waits for a retry has a failure too, and goes on.
    match (session.state(), session.failure) {
        (Ready, _) => Ok(Redirect::to(&format!("/watch/{}", session.video)).into_response()),
        (Rejected | Failed | Aborted, Some(failure)) => Err(failure_from_wire(failure).into()),
        (state, _) => {
            let content = html! {
                h1 { (session.title) }
                p.note.sentence data-reload { (session_state_name(state)) }
            };
            Ok(Frame { title: "Upload", is_live: true, ..Frame::default() }.around(call, content))
        }
    }
}

fn form(call: &Call) -> Markup {
    html! {
        .narrow {
            h1 { "Upload" }
            form #upload.fields method="post" action="/upload" enctype="multipart/form-data" {
                label { "Title" input name="title" placeholder="The name of the file"; }
                label { "Description" textarea name="description" rows="2" {} }
                label { "Tags" input name="tags" placeholder="holiday, year=2024"; }
                label.row {
                    input type="checkbox" name="renditions" value="auto";
                    "Also make smaller sizes, for slow networks"
                }
                @if call.caller.account().is_some() {
                    label.row {
                        input type="checkbox" name="private" value="true";
                        "Only for me and the operators"
                    }
                }
                input type="file" name="file" required aria-label="Video file";
                .row { button.primary { "Upload" } }
            }
            ul #transfers {}
            template {
                li.panel {
                    .heading { a dir="auto" {} button { "Cancel" } }
                    progress {}
                    p.muted role="status" {}
                }
            }
        }
    }
}
