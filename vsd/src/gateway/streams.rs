//! What players fetch: playlists, the files of a track, and the original.

use std::sync::Arc;

use axum::{
    extract::State,
    http::{HeaderMap, StatusCode, Uri, header},
    response::IntoResponse,
};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
    text::sanitize,
};
use vsd_core::stream::{
    dash, hls,
    presentation::{Audience, track_version},
    retime::Retimer,
    thumbnails::{storyboard, strip},
    webvtt,
};

use super::{
    http::{InPath, Problem, Reply, invalid, not_found, typed},
    media::Media,
    state::{Gateway, Shared},
};
use crate::storage::http::{CACHE_FOR_EVER, RequestedRange, requested_range};

const HLS: &str = "application/vnd.apple.mpegurl";
const VTT: &str = "text/vtt; charset=utf-8";

/// `master.m3u8`, `manifest.mpd`, `source.m3u8` or `source.mpd`.
pub(super) async fn playlist(State(gateway): Shared, InPath(id): InPath, uri: Uri) -> Reply {
    let media = gateway.open(gateway.catch_up().await, &id).await?;
    let (stem, ending) = uri.path().rsplit_once('.').unwrap_or_default();
    let audience = if stem.ends_with("/source") { Audience::Source } else { Audience::Browsers };
    Ok(match ending {
        "mpd" => typed("application/dash+xml", dash::manifest(media.playable()?, audience)),
        _ => typed(HLS, hls::master_playlist(media.playable()?, audience)),
    })
}

pub(super) async fn track_file(
    State(gateway): Shared,
    InPath([id, name, version, file]): InPath<[String; 4]>,
) -> Reply {
    let (media, at) = find_track(&gateway, &id, &name, &version).await?;
    let (track, presentation) = (&media.tracks[at], media.playable()?);
    let no_file = || not_found(&format!("file `{file}` in track {name}"));
    let (stem, ending) = file.split_once('.').ok_or_else(no_file)?;
    let mp4 = if track.kind == TrackKind::Audio { "audio/mp4" } else { "video/mp4" };
    let response = match (
        stem.parse::<u32>().map_err(|_| stem),
        ending,
        track.kind,
        presentation.stream(&name),
    ) {
        // its target duration depends on the other tracks
        (
            Err("index"),
            "m3u8",
            TrackKind::Video | TrackKind::Audio | TrackKind::Subtitle,
            stream,
        ) => {
            return Ok(typed(HLS, hls::media_playlist(presentation, stream)));
        }
        (Err("init"), "mp4", _, Some(_)) => typed(mp4, Retimer::new(&track.init).1),
        (Ok(no), "m4s", _, Some(stream)) => {
            let range = stream.pieces.get(no as usize).ok_or_else(no_file)?.bytes.clone();
            typed(
                mp4,
                media.send(range.end - range.start, media.read_fragments(track, range)).await?,
            )
        }
        (Err("all"), "vtt", TrackKind::Subtitle, _) => typed(VTT, media.read_whole(track).await?),
        (Ok(no), "vtt", TrackKind::Subtitle, _) => {
            typed(VTT, webvtt::piece(&String::from_utf8_lossy(&media.read_whole(track).await?), no))
        }
        (Err("storyboard"), "vtt", TrackKind::Video, Some(stream)) => {
            typed(VTT, storyboard(stream))
        }
        (Ok(no), "jpg", TrackKind::Video, Some(stream)) => {
            let recipe = strip(stream, no as usize).ok_or_else(no_file)?;
            typed("image/jpeg", gateway.picture(&media, track, &no.to_string(), recipe).await?)
        }
        _ => return Err(no_file().into()),
    };
    Ok(([(header::CACHE_CONTROL, CACHE_FOR_EVER)], response).into_response())
}

/// Asks the leader only for a track that this node does not know: the playlist may be of another gateway.
async fn find_track(
    gateway: &Gateway,
    id: &str,
    name: &str,
    version: &str,
) -> Result<(Arc<Media>, usize), Failure> {
    let find = |media: Arc<Media>| {
        let is_it = |track: &Track| track.name == name && track_version(track) == version;
        let at = media
            .tracks
            .iter()
            .position(is_it)
            .ok_or_else(|| not_found(&format!("track `{name}` in this version")))?;
        Ok((media, at))
    };
    match gateway.open(gateway.services.meta.local(), id).await.and_then(find) {
        Err(_) => gateway.open(gateway.catch_up().await, id).await.and_then(find),
        found => found,
    }
}

/// The uploaded file may be anything, so a browser must never show it as a page of this site.
pub(super) async fn original(
    State(gateway): Shared,
    InPath(id): InPath,
    headers: HeaderMap,
) -> Reply {
    let media = gateway.open(gateway.catch_up().await, &id).await?;
    let track = media
        .first(TrackKind::Original)
        .ok_or_else(|| not_found("original").because("it was not kept"))?;
    let (length, etag) = (track.bytes, format!("\"{}\"", track.sha256));
    let response =
        match requested_range(&headers, track.sha256, usize::try_from(length).map_err(invalid)?) {
            RequestedRange::All => media.send(length, media.read(track, 0..length)).await?,
            RequestedRange::Part(range) => {
                let (start, end) = (range.start as u64, range.end as u64);
                let body = media.send(end - start, media.read(track, start..end)).await?;
                (
                    StatusCode::PARTIAL_CONTENT,
                    [(header::CONTENT_RANGE, format!("bytes {start}-{}/{length}", end - 1))],
                    body,
                )
                    .into_response()
            }
            RequestedRange::Unsatisfiable => {
                let problem = Problem(
                    StatusCode::RANGE_NOT_SATISFIABLE,
                    invalid("no byte of the file is in the range"),
                );
                return Ok(([(header::CONTENT_RANGE, format!("bytes */{length}"))], problem)
                    .into_response());
            }
        };
    let name = attachment(&media.reader.manifest().video.file_name);
    let headers = [
        (header::ETAG, etag),
        (header::CONTENT_DISPOSITION, name),
        (header::ACCEPT_RANGES, "bytes".to_owned()),
    ];
    Ok(typed("application/octet-stream", (headers, response)))
}

/// RFC 6266, with a plain name for clients that know no other.
fn attachment(file_name: &str) -> String {
    let plain =
        file_name.replace(|c: char| !c.is_ascii_alphanumeric() && !" .-()".contains(c), "_");
    format!(
        "attachment; filename=\"{plain}\"; filename*=UTF-8''{}",
        utf8_percent_encode(&sanitize(file_name), NON_ALPHANUMERIC)
    )
}
