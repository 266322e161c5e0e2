//! The page on which the owner of a stream goes live.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    token::Secret,
};
use vs_wire::v1::{self, StreamAction, StreamState};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::InPath},
};

use super::fields::encoder_settings;
use crate::{
    caching::NOT_STORED,
    live::streams::NewStream,
    state::{Gateway, Shared},
    web::parts::{
        assets::asset_url,
        chat,
        forms::{Fields, Question},
        frame::Frame,
        seen_by, urls,
    },
};

/// The lengths of a break to choose from, in minutes.
const BREAK_MINUTES: [u64; 6] = [5, 10, 15, 20, 30, 45];

pub(crate) async fn create(
    State(gateway): Shared,
    call: Call,
    Fields(new): Fields<NewStream>,
) -> Reply {
    let (stream, key) = gateway.create_stream(&call, new, String::new()).await?;
    Ok(studio_page(&gateway, &call, &stream, Some(key)))
}

pub(crate) async fn page(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let stream = gateway.live().get(&call, &name).await?;
    if !gateway.library().local().may_change(&call.caller, stream.video_id()?) {
        return Err(Failure::new(ErrorCode::Denied, "this stream belongs to someone else").into());
    }
    Ok(if stream.state().is_open() {
        studio_page(&gateway, &call, &stream, None)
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
pub(crate) struct StudioForm {
    action: StudioAction,
    #[serde(default)]
    confirmed: bool,
}

pub(crate) async fn control(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<StudioForm>,
) -> Reply {
    let stream = gateway.live().get(&call, &name).await?;
    let (action, title, consequence) = match form.action {
        StudioAction::NewKey => (
            StreamAction::SetKey,
            "Create a new key",
            "The old key stops working, and anyone streaming with it is disconnected",
        ),
        StudioAction::End if stream.state() == StreamState::Scheduled => (
            StreamAction::Remove,
            "Remove the stream",
            "Nothing was recorded. Its links stop working",
        ),
        StudioAction::End => {
            (StreamAction::End, "End the stream", "It is saved as a video and cannot be resumed")
        }
    };
    if !form.confirmed {
        let question =
            Question { title, consequence, yes: title, back: &format!("/live/{}", stream.video) };
        return Ok(question.ask(&call, &StudioForm { confirmed: true, ..form }));
    }

    let (stream, key) = gateway.control_stream(&call, stream.video, action).await?;
    Ok(match action {
        StreamAction::SetKey => studio_page(&gateway, &call, &stream, Some(key)),
        StreamAction::End => to_recording(&stream),
        _ => Redirect::to("/live").into_response(),
    })
}

fn to_recording(stream: &v1::Stream) -> Response {
    Redirect::to(&format!("/watch/{}", stream.video)).into_response()
}

fn studio_page(
    gateway: &Gateway,
    call: &Call,
    stream: &v1::Stream,
    key: Option<Secret>,
) -> Response {
    let id = &stream.video;

    // The page has the only copy of a new key, and so is shown without the audience if that cannot be read.
    let audience = stream.video_id().and_then(|id| gateway.library().audience(&call.caller, id));
    let audience = audience.unwrap_or_default();

    // The other pages open beside this one, since leaving it stops the camera.
    let content = html! {
        (seen_by::audience(audience.as_ref()))
        #studio data-id=(id) {
            video muted playsinline autoplay hidden {}
            p #sending.note.sentence role="status" { "Streaming from a browser requires JavaScript." }
            p.row {
                button #camera.primary hidden { "Stream camera" }
                button #rehearse hidden { "Test camera" }
                button #screen hidden { "Stream screen" }
                button #stop hidden { "Stop streaming" }
            }
            (device_controls())
            (break_controls())
        }
        (chat::markup(call, stream.state()))
        form #controls.fields method="post" action={ "/live/" (id) } {
            .row {
                a.button target="_blank" href={ "/watch/" (id) } { "Watch" }
                a.button target="_blank" href={ "/share?video=" (id) } { "Share" }
                button name="action" value="end" { "End the stream" }
            }
            h2 { "Or stream from OBS" }
            @if stream.channel.is_empty() {
                (encoder_settings(&stream.rtmp_servers, &stream.warnings, key))
            } @else {
                p {
                    "OBS uses the stream key of "
                    a target="_blank" href=(urls::channel_settings(&stream.channel)) { "its channel" } "."
                }
            }
        }
    };

    let head = html! { script type="module" src=(asset_url("streams/send.js")) {} };
    let page = Frame { head, ..Frame::titled(&format!("Go live: {}", stream.title)) }
        .narrow(call, content);
    (NOT_STORED, page).into_response()
}

/// `assets/streams/source.js` fills them, and shows them while there is a picture.
fn device_controls() -> Html {
    html! {
        #devices.panel.fields hidden {
            label #camera-choice { "Camera" select #videoinput {} }
            label { "Microphone" select #audioinput {} }
            .row {
                meter #level max="1" high="0.95" optimum="0.5" aria-label="Audio level" {}
                button #mute { "Mute" }
            }
            p #device-trouble.sentence role="alert" {}
        }
    }
}

/// `assets/streams/send.js` shows them while the stream is live.
fn break_controls() -> Html {
    html! {
        p #breaks.row hidden {
            button #call-break { "Take a break" }
            select aria-label="Break length" {
                option value="0" { "of up to an hour" }
                @for minutes in BREAK_MINUTES { option value=(minutes * 60_000) { "of " (minutes) " minutes" } }
            }
        }
        p { button #resume hidden { "End the break" } }
        p #break-trouble.sentence role="alert" {}
    }
}
