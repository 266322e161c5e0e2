//! `/videos/ID/stream`: the file as it was uploaded, or a recording, whole or in ranges.
//!
//! Invariant: the file may hold anything, so a browser must never show it as a page of this site.
//! It is always an attachment, and its type is never one of text.

use std::sync::Arc;

use axum::{
    extract::State,
    http::{HeaderMap, HeaderValue, Method, StatusCode, header},
    response::IntoResponse,
};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use vs_core::{id::VideoId, manifest::TrackKind, text::sanitize};
use vs_library::{file_names::portable_name, kept::Extent};
use vsd_base::{
    boxed,
    call::Call,
    http::{
        problem::{Problem, Reply, invalid, not_found},
        request::InPath,
        response::typed,
    },
};
use vsd_core_state::access::caller::Caller;
use vsd_library::videos::{download::Download, media::Media};
use vsd_store::storage::conditional::{RequestedRange, requested_range, unmet_condition};

use crate::{
    state::{Gateway, Shared},
    thumbnails::image_type,
};

pub(crate) const UNKNOWN_TYPE: &str = "application/octet-stream";

pub(crate) async fn stream(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    method: Method,
    headers: HeaderMap,
) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    send_original(&gateway, &call.caller, &media, &method, &headers).await
}

/// Answers a `GET` or a `HEAD` with the uploaded file, or with the recording of a stream.
#[boxed]
pub async fn send_original(
    gateway: &Gateway,
    caller: &Caller,
    media: &Arc<Media>,
    method: &Method,
    headers: &HeaderMap,
) -> Reply {
    if let Some(recording) = media.recording() {
        let name = portable_name(&media.manifest().video.title) + ".mp4";
        let track = recording.as_original();
        return send_file(
            gateway,
            &Download::new(media, &track, caller).await?,
            &name,
            method,
            headers,
        )
        .await;
    }

    let track = media
        .first(TrackKind::Original)
        .ok_or_else(|| not_found("original").because("it was not kept"))?;
    let download = Download::new(media, track, caller).await?;
    send_file(gateway, &download, &media.manifest().video.file_name, method, headers).await
}

/// Answers a `GET` or a `HEAD` with a kept file, if the caller gets the files of its holder.
pub(crate) async fn send_kept(
    gateway: &Gateway,
    caller: &Caller,
    holder: VideoId,
    extent: Extent,
    file_name: &str,
    method: &Method,
    headers: &HeaderMap,
) -> Reply {
    let media = gateway.open_found(&gateway.library().local().find_holder(caller, holder)?).await?;
    let mut response =
        send_file(gateway, &Download::of_kept(&media, extent)?, file_name, method, headers).await?;

    if response.status().is_success() {
        response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(UNKNOWN_TYPE));
    }
    Ok(response)
}

/// Answers a `GET` or a `HEAD` with the original, subtitles or the poster.
pub(crate) async fn send_file(
    gateway: &Gateway,
    download: &Download<'_>,
    file_name: &str,
    method: &Method,
    headers: &HeaderMap,
) -> Reply {
    let Download { media, track, .. } = download;
    let etag = [(header::ETAG, format!("\"{}\"", download.version()))];
    if let Some(status) = unmet_condition(headers, download.version()) {
        return Ok((status, etag).into_response());
    }

    let response = if method == Method::HEAD {
        [(header::CONTENT_LENGTH, download.bytes())].into_response()
    } else {
        send_range(gateway, download, headers).await?
    };
    if !response.status().is_success() {
        return Ok(response);
    }

    let file_name = &download.file_name(file_name);
    let is_audio_only =
        media.first(TrackKind::Video).is_none() && media.first(TrackKind::Audio).is_some();
    let media_type = match track.kind {
        TrackKind::Subtitle => "text/vtt; charset=utf-8",
        TrackKind::Poster => image_type(track),
        _ => media_type(download.container(), file_name, is_audio_only),
    };
    let described = [
        (header::CONTENT_DISPOSITION, attachment(file_name)),
        (header::ACCEPT_RANGES, "bytes".to_owned()),
    ];
    Ok(typed(media_type, (etag, described, response)))
}

async fn send_range(gateway: &Gateway, download: &Download<'_>, headers: &HeaderMap) -> Reply {
    let media = download.media;
    let length = download.bytes();
    Ok(
        match requested_range(
            headers,
            download.version(),
            usize::try_from(length).map_err(invalid)?,
        ) {
            RequestedRange::All => gateway.send(media, length, download.read(0..length)).await?,
            RequestedRange::Part(range) => {
                let start = range.start as u64;
                let end = range.end as u64;
                let content_range =
                    [(header::CONTENT_RANGE, format!("bytes {start}-{}/{length}", end - 1))];
                let body = gateway.send(media, end - start, download.read(start..end)).await?;
                (StatusCode::PARTIAL_CONTENT, content_range, body).into_response()
            }
            RequestedRange::Unsatisfiable => {
                let problem = Problem(
                    StatusCode::RANGE_NOT_SATISFIABLE,
                    invalid("the requested range is outside the file"),
                );
                ([(header::CONTENT_RANGE, format!("bytes */{length}"))], problem).into_response()
            }
        },
    )
}

/// The media type of a file, by the container that ffprobe has found. The name of the file chooses
/// only where ffprobe has one name for several.
fn media_type(container: &str, file_name: &str, is_audio_only: bool) -> &'static str {
    let extension = file_name.rsplit_once('.').map(|(_, extension)| extension.to_ascii_lowercase());
    let family = container.split(',').next().unwrap_or_default();

    match (family, extension.as_deref(), is_audio_only) {
        ("mov", _, true) => "audio/mp4",
        ("mov", Some("mov"), false) => "video/quicktime",
        ("mov", Some("3gp"), false) => "video/3gpp",
        ("mov", _, false) => "video/mp4",
        ("matroska", Some("webm"), true) => "audio/webm",
        ("matroska", Some("webm"), false) => "video/webm",
        ("matroska", _, true) => "audio/x-matroska",
        ("matroska", _, false) => "video/x-matroska",
        ("ogg", _, true) => "audio/ogg",
        ("ogg", _, false) => "video/ogg",
        ("avi", ..) => "video/x-msvideo",
        ("asf", ..) => "video/x-ms-asf",
        ("flv", ..) => "video/x-flv",
        ("mpeg", ..) => "video/mpeg",
        ("mpegts", ..) => "video/mp2t",
        ("aac", ..) => "audio/aac",
        ("flac", ..) => "audio/flac",
        ("mp3", ..) => "audio/mpeg",
        ("wav", ..) => "audio/wav",
        _ => UNKNOWN_TYPE,
    }
}

/// The `Content-Disposition` of a download (RFC 6266), with a plain name for clients that know no
/// other.
fn attachment(file_name: &str) -> String {
    let plain =
        file_name.replace(|c: char| !c.is_ascii_alphanumeric() && !" .-()".contains(c), "_");
    format!(
        "attachment; filename=\"{plain}\"; filename*=UTF-8''{}",
        utf8_percent_encode(&sanitize(file_name), NON_ALPHANUMERIC)
    )
}
