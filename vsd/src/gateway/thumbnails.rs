//! Posters and storyboard strips. ffmpeg makes them of a few fragments when they are first asked
//! for.

use std::sync::Arc;

use axum::{
    extract::State,
    http::{HeaderMap, header},
    response::IntoResponse,
};
use bytes::Bytes;
use futures::{
    SinkExt, StreamExt, TryStreamExt,
    channel::mpsc,
    future::try_join,
    stream::{self, BoxStream},
};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
};
use vsd_core::{
    encode::worker::Encoder,
    stream::{
        presentation::{Stream, track_version},
        retime::Retimer,
        thumbnails::{self, CONTRAST_ENOUGH, POSTER_REVISION, Recipe},
    },
    upload::host::Program,
};

use super::{
    media::Media,
    state::{Gateway, Shared},
};
use crate::{
    call::Call,
    http::{
        problem::{Reply, invalid, not_found},
        request::{InPath, Params},
        response::typed,
    },
    storage::conditional::unmet_condition,
};

pub(super) const PPM: &str = "image/x-portable-pixmap";
const TERMINAL_WIDTHS: [u32; 3] = [32, 64, 96];

/// The query string of a poster for terminals.
#[derive(Debug, Deserialize, JsonSchema)]
pub(super) struct TerminalSize {
    /// 32 (default), 64 or 96 pixels.
    width: Option<u32>,
}

pub(super) async fn poster(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    headers: HeaderMap,
) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    let track = poster_source(&media)?;

    let version = format!("{}-{POSTER_REVISION}", track_version(track));
    let etag = format!("\"{version}\"");
    if let Some(status) = unmet_condition(&headers, version) {
        return Ok((status, [(header::ETAG, etag)]).into_response());
    }

    Ok(typed(image_type(track), ([(header::ETAG, etag)], gateway.poster(&media, track).await?)))
}

/// The media type of the poster that this track is, or that is made of it.
pub(super) fn image_type(track: &Track) -> &'static str {
    match track.codec.as_str() {
        "png" => "image/png",
        "webp" => "image/webp",
        _ => "image/jpeg",
    }
}

pub(super) async fn terminal_poster(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(size): Params<TerminalSize>,
) -> Reply {
    let width = size.width.unwrap_or(TERMINAL_WIDTHS[0]);
    if !TERMINAL_WIDTHS.contains(&width) {
        return Err(invalid("the width is 32, 64 or 96").into());
    }

    let media = gateway.open(&call.caller, &name).await?;
    let track = poster_source(&media)?;

    let poster = gateway.poster(&media, track).await?;
    let input = stream::iter([Ok(poster)]).boxed();
    let (input_args, output_args) = thumbnails::terminal_poster_args(width);
    let small =
        gateway.convert(track, &format!("{width}.ppm"), input_args, input, &output_args).await?;
    Ok(typed(PPM, small))
}

/// The poster that was uploaded, or else the video track to make one of.
fn poster_source(media: &Media) -> Result<&Track, Failure> {
    media
        .first(TrackKind::Poster)
        .or(media.first(TrackKind::Video))
        .ok_or_else(|| not_found("picture in this video"))
}

impl Gateway {
    async fn poster(&self, media: &Arc<Media>, track: &Track) -> Result<Bytes, Failure> {
        if track.kind == TrackKind::Video
            && let Some(stream) = media.playable()?.picture()
        {
            return self.poster_of_frames(media, stream).await;
        }
        media.read_whole(track).await
    }

    /// The first candidate that shows something, or else the one that shows most.
    async fn poster_of_frames(
        &self,
        media: &Arc<Media>,
        stream: &Stream,
    ) -> Result<Bytes, Failure> {
        let mut best: Option<(u8, Bytes)> = None;
        for (number, recipe) in thumbnails::poster_candidates(stream).into_iter().enumerate() {
            let name = format!("poster-{number}");
            let image = match self.picture(media, &stream.track, &name, recipe).await {
                Ok(image) => image,
                // A blank poster is better than none.
                Err(_) if best.is_some() => break,
                Err(failure) => return Err(failure),
            };

            let (input_args, output_args) = thumbnails::brightness_args();
            let input = stream::iter([Ok(image.clone())]).boxed();
            let name = format!("{name}-brightness");
            let brightness =
                self.convert(&stream.track, &name, input_args, input, output_args).await?;

            let contrast = thumbnails::contrast(&brightness);
            if best.as_ref().is_none_or(|(best, _)| contrast > *best) {
                best = Some((contrast, image));
            }
            if contrast == CONTRAST_ENOUGH {
                break;
            }
        }
        best.map(|(_, image)| image).ok_or_else(|| not_found("picture in this video"))
    }

    /// The picture that a recipe makes of a track. The cache keeps it under `name`.
    pub(super) async fn picture(
        &self,
        media: &Arc<Media>,
        track: &Track,
        name: &str,
        recipe: Recipe,
    ) -> Result<Bytes, Failure> {
        let fragments: Vec<_> =
            recipe.ranges.into_iter().map(|range| media.read_fragments(track, range)).collect();
        let input = stream::iter([Ok(Retimer::new(&track.init).1)])
            .chain(stream::iter(fragments).flatten())
            .boxed();
        self.convert(track, name, recipe.input_args, input, &recipe.output_args).await
    }

    /// Has ffmpeg make a picture of `input`, unless the cache has it. Callers that ask for the same
    /// one share one process.
    async fn convert(
        &self,
        track: &Track,
        name: &str,
        input_args: &str,
        mut input: BoxStream<'static, Result<Bytes, Failure>>,
        output_args: &str,
    ) -> Result<Bytes, Failure> {
        let make = async {
            let _slot = self.thumbnail_slots.acquire().await;
            let (mut sender, received) = mpsc::channel(0);
            let mut process = self.ffmpeg.start(input_args, received, output_args).await?;

            // ffmpeg stops reading once it has the frames that it needs.
            let feeding = async move {
                while let Some(bytes) = input.try_next().await?
                    && sender.send(bytes).await.is_ok()
                {}
                Ok(())
            };
            let reading = async {
                let mut image = Vec::new();
                while let Some((_, bytes)) = process.read().await? {
                    image.extend_from_slice(&bytes);
                }
                process.wait().await?;
                if image.is_empty() {
                    Err(not_found("picture at this time"))
                } else {
                    Ok(image.into())
                }
            };

            try_join(feeding, reading).await.map(|((), image)| image)
        };

        self.thumbnails
            .try_get_with(format!("{}/{name}", track.sha256), Box::pin(make))
            .await
            .map_err(Arc::unwrap_or_clone)
    }
}
