//! The player of a playlist, for a frame in another site.

use axum::extract::State;
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use uuid::Uuid;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, Params},
    },
};

use super::{
    about::AutoplayMode,
    screen::{PlayerContext, Screen},
    track_menus::ChosenTracks,
};
use crate::{state::Shared, web::parts::urls};

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct WatchPlaylistParams {
    /// The id of the video to begin with; the first by default.
    video: String,
}

pub(crate) async fn embedded(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath<Uuid>,
    Params(params): Params<WatchPlaylistParams>,
    Params(chosen): Params<ChosenTracks>,
) -> Reply {
    let library = gateway.library();
    library.freshest().await;
    let playlist = library.playlist(&call.caller, &id.to_string()).await?;

    let named = params.video.parse().ok().filter(|video| playlist.videos.contains(video));
    let video = named.or(playlist.videos.first().copied());
    let video = video
        .ok_or_else(|| Failure::new(ErrorCode::NotFound, "this playlist has no videos yet"))?;
    let screen =
        Screen::with_tracks(&gateway, &call, video.into(), PlayerContext::Embedded, &chosen)
            .await?;
    let v1::Neighbours { number, count, previous, next } =
        library.neighbours_in(&call.caller, &playlist, video)?;

    let player = urls::embedded_playlist(&call, &playlist.described.id);
    let url = |video: &v1::Video| format!("{player}?video={}#autoplay", video.id);
    let content = html! {
        (screen.markup)
        nav #about.channel-choice.row aria-label=(playlist.record.name) {
            @if let Some(previous) = &previous { a.button rel="prev" href=(url(previous)) { "Previous" } }
            span.button { (number) " of " (count) }
            @if let Some(next) = &next {
                a.button rel="next" href=(url(next)) data-sequel=(AutoplayMode::Immediate.as_str()) { "Next" }
            }
        }
    };
    Ok(screen.frame(&playlist.record.name).embedded(&call, content))
}
