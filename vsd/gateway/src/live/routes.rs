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
            .summary("Schedule one")
            .takes::<streams::NewStream>(JSON)
            .answers_json::<KeyedStreamRow>(StatusCode::CREATED),
        Route::new("GET /streams/{id}", READ, streams::get)
            .summary("One stream")
            .gives_json::<StreamRow>(),
        Route::new("PATCH /streams/{id}", UPLOAD, streams::set_times)
            .summary("Change its start, or how long it waits for its publisher")
            .takes::<streams::NewTimes>(JSON)
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/break", UPLOAD, streams::call_break)
            .summary("Tell its viewers of a break, and wait for its publisher until that is over")
            .takes::<streams::NewBreak>(JSON)
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/resume", UPLOAD, streams::resume)
            .summary("End the break")
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/end", UPLOAD, streams::end)
            .summary("End it, which makes its video ready")
            .gives_json::<StreamRow>(),
        Route::new("POST /streams/{id}/rotate-key", UPLOAD, streams::rotate_key)
            .summary("Give it a new key, and disconnect its publisher")
            .gives_json::<KeyedStreamRow>(),
        Route::new("DELETE /streams/{id}", UPLOAD, streams::remove)
            .summary("End it and take it off the list; a recording stays")
            .gives_json::<StreamRow>(),
    ]
}

fn of_channels() -> Routes {
    vec![
        Route::new("GET /channels", READ, channels::list)
            .summary("List channels")
            .gives_json::<Page<ChannelRow>>(),
        Route::new("POST /channels", UPLOAD, channels::add)
            .summary("Add one")
            .takes::<channels::NewChannel>(JSON)
            .answers_json::<KeyedChannelRow>(StatusCode::CREATED),
        Route::new("GET /channels/{id}", Need::Play, channels::get)
            .summary("One channel, with what is on or comes next")
            .gives_json::<ChannelRow>(),
        Route::new("PATCH /channels/{id}", UPLOAD, channels::edit)
            .summary("Change it")
            .takes::<channels::ChannelEdit>(JSON)
            .gives_json::<ChannelRow>(),
        Route::new("POST /channels/{id}/rotate-key", UPLOAD, channels::rotate_key)
            .summary("Give it a new key, and disconnect its publisher")
            .gives_json::<KeyedChannelRow>(),
        Route::new("POST /channels/{id}/streams", UPLOAD, channels::schedule)
            .summary("Schedule a stream that is sent with the key of the channel")
            .takes::<streams::NewStream>(JSON)
            .answers_json::<StreamRow>(StatusCode::CREATED),
        Route::new("GET /channels/{id}/source.m3u8", Need::Play, channels::hls)
            .summary("HLS of what is live")
            .answers(StatusCode::TEMPORARY_REDIRECT, "To the playlist of the stream"),
        Route::new("DELETE /channels/{id}", UPLOAD, channels::remove)
            .summary("Remove it, which ends its live stream and its links; its videos stay")
            .gives_json::<ChannelRow>(),
    ]
}

fn of_media() -> Routes {
    let offers = [
        Route::new("POST /videos/{id}/whep", Need::Play, media::whep)
            .summary("WHEP: watch a stream")
            .query::<media::LiveParams>(),
        Route::new("POST /videos/{id}/whip", UPLOAD, media::whip_as_owner)
            .summary("WHIP: send one's own stream, without its key"),
        Route::new("POST /whip/{key}", Need::Nothing, media::whip_with_path)
            .summary("WHIP: send the stream with this key"),
        Route::new("POST /whip", Need::Nothing, media::whip_with_bearer)
            .summary("The same with the key as a bearer token"),
    ];
    let others = [
        Route::new("DELETE /webrtc/{id}", Need::Nothing, media::hang_up)
            .summary("End the connection that Location has named")
            .answers(StatusCode::OK, "It has ended"),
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
            .summary("Its chat or comments, and the state of its stream")
            .query::<messages::ChatPollParams>()
            .gives_json::<ChatPage>(),
        Route::new("POST /videos/{id}/messages", Need::Play, messages::post)
            .summary("Write a message")
            .takes::<messages::NewMessage>(JSON)
            .answers_json::<MessageRow>(StatusCode::CREATED),
        Route::new("PATCH /videos/{id}/messages", UPLOAD, messages::change_rules)
            .summary("Change who may write")
            .takes::<messages::RuleChange>(JSON)
            .gives_json::<ChatRules>(),
        Route::new("DELETE /videos/{id}/messages/{number}", UPLOAD, messages::delete)
            .summary("Delete one")
            .gives_json::<ChatRules>(),
    ]
}
