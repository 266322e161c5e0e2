//! The routes of live streams, channels and messages.

use std::sync::Arc;

use axum::http::StatusCode;
use vs_json::live::{
    ChannelRow, ChatPage, ChatRules, KeyedChannelRow, KeyedStreamRow, MessageRow, StreamRow,
};
use vsd_base::http::{response::JSON, route::Route};
use vsd_core_state::{access::routes::Need, meta::table::Scope};

use super::{
    channels,
    media::{self, SDP},
    messages, streams,
};
use crate::{json::Page, state::Gateway};

const READ: Need = Need::Scope(Scope::Read);
const UPLOAD: Need = Need::Scope(Scope::Upload);

type Routes = Vec<Route<Arc<Gateway>>>;

pub(crate) fn all() -> Routes {
    [of_streams(), of_channels(), of_media(), of_messages()].into_iter().flatten().collect()
}

fn of_streams() -> Routes {
    vec![
        Route::new("GET /streams", READ, streams::list)
            .summary("List live streams")
            .query::<streams::StreamFilter>()
            .gives_json::<Page<StreamRow>>(),
        Route::new("POST /streams", UPLOAD, streams::create)
            .summary("Schedule a stream")
            .takes::<streams::NewStream>(JSON)
            .answers_json::<KeyedStreamRow>(StatusCode::CREATED),
        Route::new("GET /streams/{id}", READ, streams::get)
            .summary("Get a stream")
            .gives_json::<StreamRow>(),
        Route::new("PATCH /streams/{id}", UPLOAD, streams::set_times)
            .summary("Change a stream's start time or how long it waits for its publisher")
            .takes::<streams::NewTimes>(JSON)
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/break", UPLOAD, streams::call_break)
            .summary("Pause the stream; nothing is shown or recorded until the break ends")
            .takes::<streams::NewBreak>(JSON)
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/resume", UPLOAD, streams::resume)
            .summary("End the break")
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/end", UPLOAD, streams::end)
            .summary("End a stream and finalize its recording")
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/rotate-key", UPLOAD, streams::rotate_key)
            .summary("Rotate the stream key and disconnect the publisher")
            .gives_json::<KeyedStreamRow>(),
        Route::new("DELETE /streams/{id}", UPLOAD, streams::remove)
            .summary("End and remove a stream; its recording is kept")
            .gives_json::<StreamRow>(),
    ]
}

fn of_channels() -> Routes {
    vec![
        Route::new("GET /channels", READ, channels::list)
            .summary("List channels")
            .gives_json::<Page<ChannelRow>>(),
        Route::new("POST /channels", UPLOAD, channels::add)
            .summary("Add a channel")
            .takes::<channels::NewChannel>(JSON)
            .answers_json::<KeyedChannelRow>(StatusCode::CREATED),
        Route::new("GET /channels/{id}", Need::Play, channels::get)
            .summary("Get a channel with its current or next stream")
            .gives_json::<ChannelRow>(),
        Route::new("PATCH /channels/{id}", UPLOAD, channels::edit)
            .summary("Edit a channel")
            .takes::<channels::ChannelEdit>(JSON)
            .gives_json::<ChannelRow>(),
        Route::new("POST /channels/{id}/rotate-key", UPLOAD, channels::rotate_key)
            .summary("Rotate the stream key and disconnect the publisher")
            .gives_json::<KeyedChannelRow>(),
        Route::new("POST /channels/{id}/streams", UPLOAD, channels::schedule)
            .summary("Schedule a stream that uses the channel's key")
            .takes::<streams::NewStream>(JSON)
            .answers_json::<StreamRow>(StatusCode::CREATED),
        Route::new("GET /channels/{id}/source.m3u8", Need::Play, channels::hls)
            .summary("HLS playlist of the current stream")
            .answers(StatusCode::TEMPORARY_REDIRECT, "Redirects to the stream's playlist"),
        Route::new("DELETE /channels/{id}", UPLOAD, channels::remove)
            .summary("Remove a channel, its live stream and its links; videos are kept")
            .gives_json::<ChannelRow>(),
    ]
}

fn of_media() -> Routes {
    let offers = [
        Route::new("POST /videos/{id}/whep", Need::Play, media::whep)
            .summary("WHEP: watch a stream")
            .query::<media::LiveParams>(),
        Route::new("POST /videos/{id}/whip", UPLOAD, media::whip_as_owner)
            .summary("WHIP: publish your own stream without its key"),
        Route::new("POST /whip/{key}", Need::Nothing, media::whip_with_path)
            .summary("WHIP: publish with the key in the path"),
        Route::new("POST /whip", Need::Nothing, media::whip_with_bearer)
            .summary("WHIP: publish with the key as a bearer token"),
    ];
    let others = [
        Route::new("DELETE /webrtc/{id}", Need::Nothing, media::hang_up)
            .summary("Close the WebRTC connection returned in Location")
            .answers(StatusCode::OK, "Connection closed"),
        Route::new("GET /videos/{id}/live/{quality}/{file}", Need::Play, media::file)
            .summary("The playlist, segments and parts of a stream")
            .variable_among("quality", &media::QUALITIES)
            .query::<media::Reload>()
            .gives("*/*"),
    ];

    let with_sdp = |route: Route<_>| {
        route.takes::<media::Offer>(SDP).answers_with(StatusCode::CREATED, &[SDP])
    };
    offers.into_iter().map(with_sdp).chain(others).collect()
}

fn of_messages() -> Routes {
    vec![
        Route::new("GET /videos/{id}/messages", Need::Play, messages::read)
            .summary("Get a video's chat or comments and its stream state")
            .query::<messages::ChatPollParams>()
            .gives_json::<ChatPage>(),
        Route::new("POST /videos/{id}/messages", Need::Play, messages::post)
            .summary("Post a message")
            .takes::<messages::NewMessage>(JSON)
            .answers_json::<MessageRow>(StatusCode::CREATED),
        Route::new("PATCH /videos/{id}/messages", UPLOAD, messages::change_rules)
            .summary("Change who can post")
            .takes::<messages::RuleChange>(JSON)
            .gives_json::<ChatRules>(),
        Route::new("DELETE /videos/{id}/messages/{number}", UPLOAD, messages::delete)
            .summary("Delete a message")
            .gives_json::<ChatRules>(),
    ]
}
