//! The list of streams, and the page on which their owner goes live.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
    token::Secret,
    unit::format_length,
};
use vs_wire::v1::{self, StreamAction, StreamState};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::InPath},
};
use vsd_core_state::meta::table::Scope;

use super::parts::{
    assets::asset_url,
    chat,
    forms::{Fields, Question},
    frame::Frame,
};
use crate::{caching::NOT_STORED, live::streams::NewStream, state::Shared};

pub(super) async fn list(State(gateway): Shared, call: Call) -> Reply {
    let streams = gateway.node.live.list(&call).await?;
    let library = gateway.library().local();

    let content = html! {
        @if call.caller.has(Scope::Upload) { (new_stream_form(&call)) }
        @if streams.is_empty() { p.empty { "Nothing is live or scheduled." } }
        ul.lines {
            @for stream in &streams {
                li {
                    div {
                        a href={ "/watch/" (stream.video) } dir="auto" { (stream.title) }
                        p.muted { (state_of(stream)) }
                    }
                    @if stream.state().is_open() && library.may_change(&call.caller, &stream.video) {
                        a.button href={ "/live/" (stream.video) } { "Send or end" }
                    }
                }
            }
        }
    };
    Ok(Frame::titled("Live").narrow(&call, content))
}

fn new_stream_form(call: &Call) -> Markup {
    html! {
        form.panel.fields method="post" action="/live" {
            label { "Title of a new stream" input name="title" required; }
            @if call.caller.account().is_some() {
                label.row {
                    input type="checkbox" name="private" value="true";
                    "Private: only for me, those who run the library, and whoever gets a link"
                }
            }
            .row { button.primary { "Go live" } span.muted { "Nothing is sent yet." } }
        }
    }
}

fn state_of(stream: &v1::Stream) -> String {
    match stream.state() {
        StreamState::Live if stream.reconnecting => "Reconnecting".to_owned(),
        StreamState::Live => format!("Live · {}", counted(stream.viewers, "viewer")),
        StreamState::Scheduled => "Scheduled".to_owned(),
        StreamState::Ended | StreamState::None => {
            format!("Ended · {}", format_length(stream.duration_ms))
        }
    }
}

pub(super) async fn create(
    State(gateway): Shared,
    call: Call,
    Fields(new): Fields<NewStream>,
) -> Reply {
    let (stream, key) = gateway.create_stream(&call, new).await?;
    Ok(studio_page(&call, &stream, Some(key)))
}

pub(super) async fn studio(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let stream = gateway.node.live.get(&call, &name).await?;
    if !gateway.library().local().may_change(&call.caller, &stream.video) {
        return Err(Failure::new(ErrorCode::Denied, "this is somebody else's stream").into());
    }
    Ok(if stream.state().is_open() {
        studio_page(&call, &stream, None)
    } else {
        to_recording(&stream)
    })
}

#[derive(Clone, Copy, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
enum StudioAction {
    NewKey,
    /// A stream that has not begun is removed.
    End,
}

#[derive(Deserialize, Serialize, JsonSchema)]
pub(super) struct StudioForm {
    action: StudioAction,
    #[serde(default)]
    confirmed: bool,
}

pub(super) async fn control(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<StudioForm>,
) -> Reply {
    let stream = gateway.node.live.get(&call, &name).await?;
    let (action, title, consequence) = match form.action {
        StudioAction::NewKey => (
            StreamAction::SetKey,
            "Make a new key",
            "The old key stops working, and whoever is sending is disconnected",
        ),
        StudioAction::End if stream.state() == StreamState::Scheduled => (
            StreamAction::Remove,
            "Remove the stream",
            "Nothing was recorded. Its links stop working",
        ),
        StudioAction::End => {
            (StreamAction::End, "End the stream", "It becomes a video, and cannot go on")
        }
    };
    if !form.confirmed {
        let question =
            Question { title, consequence, yes: title, back: &format!("/live/{}", stream.video) };
        return Ok(question.ask(&call, &StudioForm { confirmed: true, ..form }));
    }

    let (stream, key) = gateway.control_stream(&call, stream.video, action).await?;
    Ok(match action {
        StreamAction::SetKey => studio_page(&call, &stream, Some(key)),
        StreamAction::End => to_recording(&stream),
        _ => Redirect::to("/live").into_response(),
    })
}

fn to_recording(stream: &v1::Stream) -> Response {
    Redirect::to(&format!("/watch/{}", stream.video)).into_response()
}

fn studio_page(call: &Call, stream: &v1::Stream, key: Option<Secret>) -> Response {
    let id = &stream.video;

    // The other pages open beside this one, since leaving it stops the camera.
    let content = html! {
        #studio data-id=(id) {
            video muted playsinline autoplay hidden {}
            p #sending.note.sentence role="status" { "Sending from a browser needs JavaScript." }
            p.row {
                button #camera.primary hidden { "Send the camera" }
                button #rehearse hidden { "Try the camera" }
                button #screen hidden { "Send the screen" }
                button #stop hidden { "Stop sending" }
            }
            (device_controls())
        }
        (chat::markup(call, stream.state()))
        form #controls.fields method="post" action={ "/live/" (id) } {
            .row {
                a.button target="_blank" href={ "/watch/" (id) } { "Watch" }
                a.button target="_blank" href={ "/share?video=" (id) } { "Share" }
                button name="action" value="end" { "End the stream" }
            }
            h2 { "Or send from OBS" }
            (encoder_settings(stream, key))
        }
    };

    let head = html! { script type="module" src=(asset_url("streams/send.js")) {} };
    let page = Frame { head, ..Frame::titled(&format!("Go live: {}", stream.title)) }
        .narrow(call, content);
    (NOT_STORED, page).into_response()
}

/// `assets/streams/source.js` fills them, and shows them while there is a picture.
fn device_controls() -> Markup {
    html! {
        #devices.panel.fields hidden {
            label #camera-choice { "Camera" select #videoinput {} }
            label { "Microphone" select #audioinput {} }
            .row {
                meter #level max="1" high="0.95" optimum="0.5" aria-label="Level of the audio" {}
                button #mute { "Mute" }
            }
            p #device-trouble.sentence role="alert" {}
        }
    }
}

fn encoder_settings(stream: &v1::Stream, key: Option<Secret>) -> Markup {
    html! {
        p.muted { "In Settings › Stream, choose the service “Custom”." }
        @if let Some(server) = stream.rtmp_servers.first() {
            label { "Server" input readonly form="none" value=(server); }
        }
        @if let Some(key) = key {
            // It is folded away, since this page may be on the screen that is being sent.
            details #key {
                summary { "Show the stream key, which is here only now" }
                input readonly form="none" aria-label="Stream key" value=(key.reveal());
            }
        } @else {
            .row { button name="action" value="new_key" { "Make a new key" } }
        }
        @for warning in &stream.warnings { p.note.sentence { (warning) "." } }
    }
}
