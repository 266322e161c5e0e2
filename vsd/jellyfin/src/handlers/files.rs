//! What players fetch: the uploaded file, HLS and subtitles. The gateway's code sends the bytes.

use vs_core::{media::kept_range::KeptRange, subtitles::webvtt};
use vsd_base::http::{
    problem::{Reply, not_found},
    response::{HLS, typed},
};
use vsd_core_media::packaging::hls::chosen_playlist;
use vsd_gateway::{
    original::send_original,
    streams::{TrackPath, VTT, send_track_file},
};

use crate::{
    media::{
        choice::HlsTracks,
        file::{File, StreamKind},
    },
    protocol::values::Ticks,
    request::AppRequest,
};

const SUBRIP: &str = "application/x-subrip; charset=utf-8";

pub(crate) async fn original(request: AppRequest) -> Reply {
    let media = request.open_media().await?;
    send_original(
        request.gateway(),
        &request.call.caller,
        &media,
        &request.head.method,
        &request.head.headers,
    )
    .await
}

pub(crate) async fn master_playlist(request: AppRequest) -> Reply {
    let tracks = HlsTracks::of_query(&request.params);
    let media = request.open_media().await?;
    let mut offered = request.library().offered_to_apps(&media)?;
    if !tracks.has_subtitles {
        offered.subtitles.clear();
    }

    // A quick rendition is no longer offered once a better one is finished.
    let video: Vec<_> = tracks.video.iter().filter_map(|name| offered.stream(name)).collect();
    let audio = tracks.audio.as_ref().and_then(|name| offered.stream(name));
    let has_lost_video = video.is_empty() && (audio.is_none() || offered.picture().is_some());
    if has_lost_video || audio.is_some() != tracks.audio.is_some() {
        return Err(not_found("such track in this video").hint("restart the video").into());
    }
    Ok(typed(HLS, chosen_playlist(&offered, &video, audio)))
}

pub(crate) async fn of_track(request: AppRequest) -> Reply {
    let path = TrackPath {
        video: request.item()?.0.to_string(),
        track_name: request.variable("track")?,
        version: request.variable("version")?,
        file_name: request.variable("file")?,
    };
    send_track_file(request.gateway(), &request.call, path).await
}

/// Text subtitles as WebVTT or SubRip. With a start, their times count from there.
pub(crate) async fn subtitles(request: AppRequest) -> Reply {
    let shown = request.video(request.item()?).await?;
    let file = File::of(&shown.asset, &shown.video.file_name);
    let track =
        file.stream(request.variable("index")?, StreamKind::Subtitle).and_then(|it| it.track);
    let track = track.ok_or_else(|| not_found("text subtitles with this index"))?;

    let stored = request.open_media().await?.read_whole(track).await?;
    let mut text = String::from_utf8_lossy(&stored).into_owned();
    if request.variables.get("start").is_some_and(|start| start != "0") {
        let start_us = request.variable::<Ticks>("start")?.as_ms() * 1_000;
        text = webvtt::cut(&text, KeptRange { start_us, end_us: u64::MAX });
    }

    match request.variable::<String>("format")?.to_ascii_lowercase().as_str() {
        "vtt" | "webvtt" => Ok(typed(VTT, text)),
        "srt" | "subrip" => Ok(typed(SUBRIP, webvtt::to_subrip(&text))),
        _ => Err(not_found("subtitles in this format").hint("request vtt or srt").into()),
    }
}
