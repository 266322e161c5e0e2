//! Lists the pieces of a video's stored tracks, for programs that read no playlist.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Serialize;
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::InPath, response::json},
};
use vsd_core_media::packaging::presentation::Stream;

use crate::{json::Page, state::Shared};

/// Joins the video, track, version and file name in the id of a piece. None of them contains it.
pub(crate) const ID_SEPARATOR: char = '~';

/// A file of fragmented MP4. A track's init segment and its pieces together are a playable file.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Piece {
    /// For `GET /api/segments/{segment}`.
    id: String,
    /// Below `/videos/{id}/`.
    path: String,
    track: String,
    /// Absent for the init segment, which comes first.
    number: Option<usize>,
    start_ms: u64,
    duration_ms: u64,
}

impl Piece {
    fn new(video: &str, stream: &Stream, number: Option<usize>) -> Self {
        let file = number.map_or_else(|| "init.mp4".to_owned(), |number| format!("{number}.m4s"));
        let piece = number.and_then(|number| stream.pieces.get(number));
        Self {
            id: [video, &stream.track.name, &stream.version, &file].join(&ID_SEPARATOR.to_string()),
            path: format!("{}/{file}", stream.path()),
            track: stream.track.name.clone(),
            number,
            start_ms: piece.map_or(0, |piece| piece.start_us / 1_000),
            duration_ms: piece.map_or(0, |piece| piece.duration_us / 1_000),
        }
    }
}

pub(crate) async fn list(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    let video = media.manifest().id.to_string();

    let mut pieces = Vec::new();
    for stream in &media.playable()?.streams {
        pieces.push(Piece::new(&video, stream, None));
        pieces.extend(
            (0..stream.pieces.len()).map(|number| Piece::new(&video, stream, Some(number))),
        );
    }
    Ok(json(&Page::new(pieces.into_iter(), "")))
}
