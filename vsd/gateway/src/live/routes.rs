//! The routes of live streams and messages.

use std::sync::Arc;

use axum::http::StatusCode;
use vs_json::live::{ChatPage, ChatRules, KeyedStreamRow, MessageRow, StreamRow};
use vsd_base::http::{response::JSON, route::Route};
use vsd_core_state::{access::routes::Need, meta::table::Scope};

use super::{
    media::{self, SDP},
    messages, streams,
};
use crate::{json::Page, state::Gateway};

const READ: Need = Need::Scope(Scope::Read);
const UPLOAD: Need = Need::Scope(Scope::Upload);

type Routes = Vec<Route<Arc<Gateway>>>;

pub(crate) fn all() -> Routes {
    [of_streams(), of_media(), of_messages()].into_iter().flatten().collect()
}

fn of_streams() -> Routes {
    vec![
        Route::new("GET /streams", READ, streams::list)
            .summary("List live streams")
            .gives_json::<Page<StreamRow>>(),
        Route::new("POST /streams", UPLOAD, streams::create)
            .summary("Schedule one")
            .takes::<streams::NewStream>(JSON)
            .answers_json::<KeyedStreamRow>(StatusCode::CREATED),
        Route::new("GET /streams/{id}", READ, streams::get)
            .summary("One stream")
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

fn of_media() -> Routes {
    let offers = [
        Route::new("POST /videos/{id}/whep", Need::Play, media::whep)
            .summary("WHEP: watch a stream")
            .query::<media::Watching>(),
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
            .query::<messages::Since>()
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
