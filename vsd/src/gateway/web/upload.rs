//! The upload page. With script it uses tus; without, it posts its form and then shows what has become of the file.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::html;
use serde::Deserialize;
use vs_client::json::video::session_state_name;
use vs_wire::{failure_from_wire, v1::SessionState};

use super::frame::Frame;
use crate::caller::this_request;
use crate::gateway::{
    http::{Params, Reply},
    state::Shared,
};

#[derive(Deserialize)]
pub(crate) struct Posted {
    id: Option<String>,
}

pub(crate) async fn page(State(gateway): Shared, Params(Posted { id }): Params<Posted>) -> Reply {
    if let Some(id) = id {
        let session = gateway.find_upload(&id).await?.session;
        return match (session.state(), session.failure) {
            (SessionState::Ready, _) => {
                Ok(Redirect::to(&format!("/watch/{}", session.video)).into_response())
            }
            (state, Some(failure)) if state > SessionState::Ready => {
                Err(failure_from_wire(failure).into())
            }
            (state, _) => {
                let content = html! { h1 { (session.title) } p.note.sentence data-reload { (session_state_name(state)) } };
                Ok(Frame { title: "Upload", is_live: true, ..Frame::default() }.around(content))
            }
        };
    }
    let content = html! {
        .narrow {
            h1 { "Upload" }
            form #upload.fields method="post" action="/upload" enctype="multipart/form-data" {
                label { "Title" input name="title" placeholder="The name of the file"; }
                label { "Description" textarea name="description" rows="2" {} }
                label { "Tags" input name="tags" placeholder="holiday, year=2024"; }
                label.row { input type="checkbox" name="renditions" value="auto"; "Also make smaller sizes, for slow networks" }
                @if this_request().caller.account().is_some() {
                    label.row { input type="checkbox" name="private" value="true"; "Only for me and the operators" }
                }
                input type="file" name="file" required aria-label="Video file";
                .row { button.primary { "Upload" } }
            }
            ul #transfers {}
            template { li.panel { .heading { a dir="auto" {} button { "Cancel" } } progress {} p.muted role="status" {} } }
        }
    };
    Ok(Frame { title: "Upload", ..Frame::default() }.around(content))
}
