//! What an app asks just before it plays a video.

use std::convert::Infallible;

use axum::{
    body::Body,
    http::{StatusCode, header},
    response::IntoResponse,
};
use bytes::Bytes;
use futures::stream;
use serde::Serialize;
use uuid::Uuid;
use vs_core::{error::Failure, hash::Hash};
use vs_library::marks::MarkKind;
use vsd_base::http::{
    problem::{Reply, invalid, not_found},
    response::typed,
};

use crate::{
    items::describe::Describer,
    media::{
        choice::{Available, PlaybackOptions},
        file::File,
        source::MediaSource,
    },
    protocol::{
        ids::ItemId,
        values::{List, Ticks, reply},
    },
    request::AppRequest,
};

const TEST_BYTES_DEFAULT: usize = 100 << 10;
const TEST_BYTES_MAX: usize = 100_000_000;
const TEST_BLOCK_BYTES: usize = 64 << 10;

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct PlaybackInfo {
    media_sources: Vec<MediaSource>,
    /// Begins with the item key, since JellyCon sends nothing else with a stream. Nothing is kept under it.
    play_session_id: String,
    error_code: Option<&'static str>,
}

/// A mark to skip.
#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct MediaSegment {
    id: ItemId,
    item_id: ItemId,
    r#type: &'static str,
    start_ticks: Ticks,
    end_ticks: Ticks,
}

/// Offers the uploaded file if the app plays that, and otherwise HLS.
pub(crate) async fn info(request: AppRequest) -> Reply {
    let shown = request.video(request.item()?).await?;
    let video = shown.video.id;
    let describer = Describer::with_all_fields(&request)?;
    let file = File::of(&shown.asset, &shown.video.file_name);
    let options = PlaybackOptions::parse(&request.params, &file, &describer.languages)?;

    let source = if options.are_met_by(&file) {
        Some(describer.source(&shown, &file, &options, None))
    } else {
        let tracks = options.hls_tracks(&file, &available_tracks(&request).await?);
        tracks.map(|tracks| describer.source(&shown, &file, &options, Some(tracks)))
    };
    if source.is_none() {
        let app = &request.client.app;
        tracing::info!(%video, ?app, "an app cannot decode any track of a video, and no worker can encode one");
    }

    reply(&PlaybackInfo {
        error_code: source.is_none().then_some("NoCompatibleStream"),
        media_sources: Vec::from_iter(source),
        play_session_id: format!("{}{}", describer.media_key(&shown), ItemId(Uuid::new_v4())),
    })
}

/// Sends an app that has built the URL of a playlist itself to the one that it would have been offered.
pub(crate) async fn own_playlist(request: AppRequest) -> Reply {
    let shown = request.video(request.item()?).await?;
    let describer = Describer::for_list(&request)?;
    let file = File::of(&shown.asset, &shown.video.file_name);
    let options = PlaybackOptions::parse(&request.params, &file, &describer.languages)?;

    let tracks = options
        .hls_tracks(&file, &available_tracks(&request).await?)
        .ok_or_else(|| not_found("track in these codecs"))?;
    let url = format!("hls/{}/master.m3u8?{}", describer.media_key(&shown), tracks.to_query());
    Ok((StatusCode::FOUND, [(header::LOCATION, url)]).into_response())
}

async fn available_tracks(request: &AppRequest) -> Result<Available, Failure> {
    let media = request.open_media().await?;
    Ok(Available {
        usual: request.library().offered(&media)?,
        all: request.library().offered_to_apps(&media)?,
    })
}

pub(crate) async fn marks(request: AppRequest) -> Reply {
    let item_id = request.item()?;
    let shown = request.video(item_id).await?;
    let marks = shown.video.marks(shown.asset.chapters(), shown.asset.duration_ms());

    let segments = marks.into_iter().enumerate().map(|(number, mark)| MediaSegment {
        id: ItemId::of_hash(Hash::of(format!("{item_id} {number}").as_bytes())),
        item_id,
        r#type: match mark.kind {
            MarkKind::Intro => "Intro",
            MarkKind::Recap => "Recap",
            MarkKind::Credits => "Outro",
            MarkKind::Sponsor => "Commercial",
        },
        start_ticks: Ticks::of_ms(mark.start_ms),
        end_ticks: Ticks::of_ms(mark.end_ms),
    });
    let wanted = segments.filter(|it| request.params.admits("includeSegmentTypes", it.r#type));
    reply(&List::whole(wanted.collect()))
}

/// Bytes by whose time an app measures its line. They are random, so that no proxy compresses them.
pub(crate) async fn bitrate_test(request: AppRequest) -> Reply {
    let size = request.params.parsed("size")?.unwrap_or(TEST_BYTES_DEFAULT);
    if size > TEST_BYTES_MAX {
        return Err(invalid(format!("the test size is limited to {TEST_BYTES_MAX} bytes")).into());
    }

    let mut block = vec![0_u8; TEST_BLOCK_BYTES];
    rand::fill(&mut block[..]);
    let block = Bytes::from(block);
    let lengths =
        (0..size).step_by(TEST_BLOCK_BYTES).map(move |sent| TEST_BLOCK_BYTES.min(size - sent));
    let blocks =
        stream::iter(lengths.map(move |length| Ok::<_, Infallible>(block.slice(..length))));
    Ok(typed(
        "application/octet-stream",
        ([(header::CONTENT_LENGTH, size)], Body::from_stream(blocks)),
    ))
}
