//! Posters and storyboard strips. ffmpeg makes them of a few fragments when they are first asked for.

use std::sync::Arc;

use axum::{
    extract::State,
    http::{HeaderMap, StatusCode, header},
    response::IntoResponse,
};
use bytes::Bytes;
use futures::{
    SinkExt, StreamExt, TryStreamExt,
    channel::mpsc,
    future::try_join,
    stream::{self, BoxStream},
};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
};
use vsd_core::{
    encode::worker::Encoder,
    stream::{
        presentation::track_version,
        retime::Retimer,
        thumbnails::{self, Recipe},
    },
    upload::host::Program,
};

use super::{
    http::{InPath, Reply, header_text, not_found, typed},
    media::Media,
    state::{Gateway, Shared},
};

pub(super) async fn poster(
    State(gateway): Shared,
    InPath(id): InPath,
    headers: HeaderMap,
) -> Reply {
    let media = gateway.open(gateway.catch_up().await, &id).await?;
    let track = poster_source(&media)?;
    let etag = format!("\"{}\"", track_version(track));
    if header_text(&headers, header::IF_NONE_MATCH) == Some(&etag) {
        return Ok((StatusCode::NOT_MODIFIED, [(header::ETAG, etag)]).into_response());
    }
    let kind = match track.codec.as_str() {
        "png" => "image/png",
        "webp" => "image/webp",
        _ => "image/jpeg",
    };
    Ok(typed(kind, ([(header::ETAG, etag)], gateway.poster(&media, track).await?)))
}

pub(super) async fn terminal_poster(State(gateway): Shared, InPath(id): InPath) -> Reply {
    let media = gateway.open(gateway.catch_up().await, &id).await?;
    let track = poster_source(&media)?;
    let (input, (input_args, output_args)) =
        (gateway.poster(&media, track).await?, thumbnails::terminal_poster_args());
    let small = gateway
        .convert(track, "ppm", input_args, stream::iter([Ok(input)]).boxed(), &output_args)
        .await?;
    Ok(typed("image/x-portable-pixmap", small))
}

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
            return self.picture(media, track, "poster", thumbnails::poster(stream)).await;
        }
        media.read_whole(track).await
    }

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
