//! The routes of a video's poster, and of its other pictures.

use axum::{
    extract::State,
    http::{HeaderMap, header},
    response::IntoResponse,
};
use bytes::Bytes;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
};
use vs_library::artwork::PictureRole;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, Params},
        response::typed,
    },
};
use vsd_core_media::packaging::thumbnails::FrameUse;
use vsd_library::{
    thumbnails::service::{source_for, source_of, version_of},
    videos::lookup::PlayableVideo,
};
use vsd_store::storage::conditional::unmet_condition;

use crate::state::{Gateway, Shared};

pub(crate) const PPM: &str = "image/x-portable-pixmap";
pub(crate) const PNG: &str = "image/png";
const TERMINAL_WIDTHS: [u32; 4] = [32, 48, 64, 96];
const PICTURES: [PictureRole; 3] = [PictureRole::Poster, PictureRole::Still, PictureRole::Backdrop];

/// The query string of a poster for terminals.
#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct TerminalSize {
    /// 32 (default), 48, 64 or 96 pixels.
    #[schemars(extend("enum" = TERMINAL_WIDTHS))]
    width: Option<u32>,
    /// `poster`, `still` or `backdrop`: that picture in its own shape and at most 320 pixels,
    /// whatever `width` is.
    #[schemars(with = "Option<String>", extend("enum" = PICTURES.map(PictureRole::as_str)))]
    picture: Option<PictureRole>,
}

/// The query string of a thumbnail.
#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct ThumbnailParams {
    /// `poster`, `still` or `backdrop`, in place of the thumbnail. A backdrop has up to 1,920 pixels.
    #[schemars(with = "Option<String>", extend("enum" = PICTURES.map(PictureRole::as_str)))]
    picture: Option<PictureRole>,
}

/// The query string of a single frame.
#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct FrameTime {
    /// When the frame is shown.
    at_ms: u64,
}

/// The uploaded poster as it is, or else the thumbnail. A guest always gets the thumbnail, which has no metadata.
pub(crate) async fn poster(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    headers: HeaderMap,
) -> Reply {
    let found = gateway.library().freshest().await.find_playable(&call.caller, &name)?;
    let source = source_of(&found)?;

    if source.kind != TrackKind::Poster || call.caller.is_guest() {
        return send_unless_cached(&headers, source, "image/jpeg", jpeg_of(&gateway, &found, None))
            .await;
    }

    let read = async {
        let media =
            gateway.open_in(gateway.library().local(), &call.caller, name.as_str().into()).await?;
        media.read_whole(source).await
    };
    send_unless_cached(&headers, source, image_type(source), Box::pin(read)).await
}

pub(crate) async fn thumbnail(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(ThumbnailParams { picture }): Params<ThumbnailParams>,
    headers: HeaderMap,
) -> Reply {
    // The page that has asked for it has just brought this node up to date.
    let found = match gateway.library().local().find_even_trashed(&call.caller, &name) {
        Ok(found) => found,
        Err(_) => gateway.library().freshest().await.find_even_trashed(&call.caller, &name)?,
    };
    let source = picture.map_or_else(|| source_of(&found), |role| source_for(&found, role))?;
    send_unless_cached(&headers, source, "image/jpeg", jpeg_of(&gateway, &found, picture)).await
}

async fn jpeg_of(
    gateway: &Gateway,
    found: &PlayableVideo,
    role: Option<PictureRole>,
) -> Result<Bytes, Failure> {
    match role {
        Some(role) => gateway.thumbnails().picture(found, role).await,
        None => gateway.thumbnails().get(found).await,
    }
}

/// Answers with the picture that `read` makes of `source`, unless the client has it already.
pub async fn send_unless_cached(
    headers: &HeaderMap,
    source: &Track,
    media_type: &'static str,
    read: impl Future<Output = Result<Bytes, Failure>>,
) -> Reply {
    let version = version_of(source);
    let etag = [(header::ETAG, format!("\"{version}\""))];
    match unmet_condition(headers, version) {
        Some(status) => Ok((status, etag).into_response()),
        None => Ok(typed(media_type, (etag, read.await?))),
    }
}

/// The media type of the poster that this track is, or that is made of it.
pub(crate) fn image_type(track: &Track) -> &'static str {
    match track.codec.as_str() {
        "png" => PNG,
        "webp" => "image/webp",
        _ => "image/jpeg",
    }
}

pub(crate) async fn terminal_poster(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(size): Params<TerminalSize>,
) -> Reply {
    let width = size.width.unwrap_or(TERMINAL_WIDTHS[0]);
    if !TERMINAL_WIDTHS.contains(&width) {
        return Err(invalid("the width must be 32, 48, 64 or 96").into());
    }

    let found = gateway.library().freshest().await.find_playable(&call.caller, &name)?;
    let jpeg = jpeg_of(&gateway, &found, size.picture).await?;
    let width = size.picture.is_none().then_some(width);
    Ok(typed(PPM, gateway.thumbnails().pictures.for_terminal(jpeg, width).await?))
}

pub(crate) async fn still(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(FrameTime { at_ms }): Params<FrameTime>,
) -> Reply {
    let found = gateway.library().freshest().await.find_playable(&call.caller, &name)?;
    let media = gateway.open_found(&found).await?;
    Ok(typed(PNG, gateway.thumbnails().pictures.frame(&media, at_ms, FrameUse::Still).await?))
}

/// A terminal asks for these while its cursor passes by, which must not read from a tier.
pub(crate) async fn terminal_frame(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(FrameTime { at_ms }): Params<FrameTime>,
) -> Reply {
    let found = gateway.library().freshest().await.find_playable(&call.caller, &name)?;
    if found.asset.tier().is_some() {
        return Err(Failure::new(ErrorCode::NotFound, "a video in a tier has no filmstrip").into());
    }

    let media = gateway.open_found(&found).await?;
    Ok(typed(PPM, gateway.thumbnails().pictures.frame(&media, at_ms, FrameUse::Terminal).await?))
}

/// A list must not read from a tier, so a video that is in one gives its thumbnail.
pub(crate) async fn listed_frame(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(FrameTime { at_ms }): Params<FrameTime>,
) -> Reply {
    let found = gateway.library().freshest().await.find_playable(&call.caller, &name)?;
    if found.asset.tier().is_some() {
        return Ok(typed("image/jpeg", jpeg_of(&gateway, &found, None).await?));
    }

    let media = gateway.open_found(&found).await?;
    Ok(typed(
        "image/jpeg",
        gateway.thumbnails().pictures.frame(&media, at_ms, FrameUse::Page).await?,
    ))
}
