//! What an app asks just before it plays a video.

use std::convert::Infallible;

use axum::{body::Body, http::header};
use bytes::Bytes;
use futures::stream;
use serde::Serialize;
use uuid::Uuid;
use vs_core::hash::Hash;
use vs_library::marks::MarkKind;
use vsd_base::http::{
    problem::{Reply, invalid},
    response::typed,
};

use crate::{
    items::describe::Describer,
    media::{choice::PlaybackOptions, file::File, source::MediaSource},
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
    /// Apps need one, but nothing is kept under it.
    play_session_id: ItemId,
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
        let media = request.open_media().await?;
        let tracks = options.hls_tracks(&file, &request.library().offered(&media)?);
        tracks.map(|tracks| describer.source(&shown, &file, &options, Some(tracks)))
    };
    if source.is_none() {
        let app = &request.client.app;
        tracing::info!(%video, ?app, "an app decodes no track of a video; add a rendition with `vsctl track add`");
    }

    reply(&PlaybackInfo {
        error_code: source.is_none().then_some("NoCompatibleStream"),
        media_sources: Vec::from_iter(source),
        play_session_id: ItemId(Uuid::new_v4()),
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
        return Err(invalid(format!("a test has at most {TEST_BYTES_MAX} bytes")).into());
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
