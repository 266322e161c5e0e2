//! The page that lists channels and streams, and has the forms for new ones.

use axum::extract::State;
use jiff::tz::TimeZone;
use maud::{Html, html};
use vs_core::{text::counted, unit::format_length};
use vs_wire::v1::{self, StreamState};
use vsd_base::{call::Call, http::problem::Reply};
use vsd_core_state::meta::table::Scope;

use super::fields;
use crate::{
    state::Shared,
    web::parts::{folder_field::folder_field, frame::Frame, urls, words::moment},
};

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    let streams = gateway.live().list(&call).await?;
    let channels = gateway.live().list_channels(&call).await?;
    let library = gateway.library().local();
    let zone = gateway.time_zone();
    let folder = folder_field(&gateway, &call, "folder", "").await?;

    let content = html! {
        @if call.caller.has(Scope::Upload) { (new_stream_form(&call, &zone, folder)) (new_channel_form(&call)) }
        @if !channels.is_empty() {
            h2 { "Channels" }
            ul.lines { @for channel in &channels { (line_of_channel(channel, &zone)) } }
            h2 { "Streams" }
        }
        @if streams.is_empty() { p.empty { "Nothing is live or scheduled." } }
        ul.lines {
            @for stream in &streams {
                li {
                    div {
                        a href={ "/watch/" (stream.video) } dir="auto" { (stream.title) }
                        p.muted { (state_of(stream, &zone)) }
                    }
                    @if stream.state().is_open() && library.may_change(&call.caller, stream.video_id()?) {
                        a.button href={ "/live/" (stream.video) } { "Manage stream" }
                    }
                }
            }
        }
    };
    Ok(Frame::titled("Live").narrow(&call, content))
}

fn new_stream_form(call: &Call, zone: &TimeZone, folder: Html) -> Html {
    html! {
        form.panel.fields method="post" action="/live" {
            label { "New stream title" input name="title" required; }
            (folder)
            (fields::start(zone, false))
            (fields::private(call))
            .row { button.primary { "Go live" } span.muted { "This does not start streaming yet." } }
        }
    }
}

fn new_channel_form(call: &Call) -> Html {
    html! {
        details.panel {
            summary { "Add a channel" }
            form.fields method="post" action="/channel" {
                p.muted { "A channel keeps the same stream key and address for all its streams." }
                label { "Channel name" input name="name" required; }
                label { "Folder for its videos" input name="folder" list="folders" placeholder="Optional"; }
                (fields::private(call))
                .row { button.primary { "Add the channel" } }
            }
        }
    }
}

fn line_of_channel(channel: &v1::Channel, zone: &TimeZone) -> Html {
    html! {
        li {
            div {
                a href=(urls::channel_page(&channel.id)) dir="auto" { (channel.name) }
                p.muted { (state_of_channel(channel, zone)) }
            }
            @if channel.may_change { a.button href=(urls::channel_settings(&channel.id)) { "Settings" } }
        }
    }
}

pub(super) fn state_of_channel(channel: &v1::Channel, zone: &TimeZone) -> Html {
    html! {
        @if let Some(stream) = &channel.current {
            bdi { (stream.title) } " · " (state_of(stream, zone))
        } @else {
            "Off the air"
        }
    }
}

fn state_of(stream: &v1::Stream, zone: &TimeZone) -> String {
    match stream.state() {
        StreamState::Live if stream.on_break => "Break".to_owned(),
        StreamState::Live if stream.reconnecting => "Reconnecting".to_owned(),
        StreamState::Live => format!("Live · {}", counted(stream.viewers, "viewer")),
        StreamState::Scheduled => match moment(stream.starts_at_ms, zone) {
            Some(start) => format!("Scheduled for {start}"),
            None => "Scheduled".to_owned(),
        },
        StreamState::Ended | StreamState::None => {
            let ended = format!("Ended · {}", format_length(stream.duration_ms));
            match stream.peak_viewers {
                0 => ended,
                peak => format!("{ended} · peak of {}", counted(peak, "viewer")),
            }
        }
    }
}
