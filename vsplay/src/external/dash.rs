//! The selected tracks as DASH on loopback, under a path that nobody can guess. Not as HLS: with MP4 segments, ffmpeg 5.1
//! reads garbage after a seek.
//!
//! Chunks come from the player's buffer. What is asked for outside of it, as programs do to probe, is fetched on the spot.

use std::{
    io,
    ops::Range,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    http::{StatusCode, header::CONTENT_LENGTH},
    response::{IntoResponse, Response},
    routing::get,
};
use bytes::Bytes;
use futures::{StreamExt, stream};
use tokio::{net::TcpListener, sync::watch};
use tokio_util::task::AbortOnDropHandle;
use vs_client::{connect::chunk::ChunkClient, read::reader::VideoReader};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Segment, TrackKind},
};
use vsplay_core::{
    event::{BufferKey, ChunkIndex},
    timeline::TrackTimeline,
};

use crate::{
    chunk_store::{ChunkStore, lock},
    playback::engine::Engine,
};

/// A request waits so long for the buffer to follow a seek, and at most so long for its chunk there.
const SEEK_WAIT: Duration = Duration::from_millis(50);
const BUFFER_WAIT_MAX: Duration = Duration::from_secs(20);
const BUFFER_POLL: Duration = Duration::from_millis(10);

#[derive(Debug)]
pub(super) struct DashServer {
    pub(super) url: String,
    pub(super) subtitles_url: Option<String>,
    /// The times that the player fetches.
    pub(super) window: watch::Sender<Range<Duration>>,
    _task: AbortOnDropHandle<io::Result<()>>,
}

struct Source {
    timelines: Vec<TrackTimeline>,
    buffered: Arc<Mutex<ChunkStore>>,
    window: watch::Receiver<Range<Duration>>,
    reader: Arc<VideoReader>,
    chunks: ChunkClient,
}

impl DashServer {
    pub(super) async fn start(engine: &Engine) -> Result<Self, Failure> {
        let mut timelines = Vec::new();
        for track in engine.tracks.iter() {
            let mut timeline = TrackTimeline::new(track.clone(), None);
            for no in (0..).take(track.parts.len()) {
                timeline.insert_part(engine.reader.part(&track.name, no).await?);
            }
            timelines.push(timeline);
        }
        let failed =
            |error| Failure::new(ErrorCode::LocalFile, "cannot listen on 127.0.0.1").because(error);
        let listener = TcpListener::bind("127.0.0.1:0").await.map_err(failed)?;
        let secret = format!("/{:032x}", rand::random::<u128>());
        let base = format!("http://{}{secret}", listener.local_addr().map_err(failed)?);
        let window = watch::Sender::default();
        let manifest = manifest(&timelines);
        let source = Source {
            timelines,
            buffered: engine.buffered.clone(),
            window: window.subscribe(),
            reader: engine.reader.clone(),
            chunks: ChunkClient::new(),
        };
        let routes =
            Router::new().route("/video.mpd", get(manifest)).route("/{track}/{file}", get(file));
        let app = Router::new().nest(&secret, routes).with_state(Arc::new(source));
        Ok(Self {
            url: format!("{base}/video.mpd"),
            subtitles_url: engine
                .player
                .selected_of(TrackKind::Subtitle)
                .map(|track| format!("{base}/{track}/0.vtt")),
            window,
            _task: AbortOnDropHandle::new(tokio::spawn(axum::serve(listener, app).into_future())),
        })
    }
}

fn manifest(timelines: &[TrackTimeline]) -> String {
    let media = timelines
        .iter()
        .enumerate()
        .filter(|(_, timeline)| timeline.track().kind != TrackKind::Subtitle);
    // ffmpeg would cut a fraction off
    let seconds = media
        .clone()
        .map(|(_, timeline)| timeline.track().duration_us.div_ceil(1_000_000))
        .max()
        .unwrap_or(0);
    let sets: String = media.map(|(index, timeline)| adaptation_set(index, timeline)).collect();
    format!(
        "<MPD xmlns='urn:mpeg:dash:schema:mpd:2011' profiles='urn:mpeg:dash:profile:isoff-live:2011' type='static' \
         minBufferTime='PT2S' mediaPresentationDuration='PT{seconds}S'><Period>{sets}</Period></MPD>"
    )
}

fn adaptation_set(index: usize, timeline: &TrackTimeline) -> String {
    let track = timeline.track();
    let (kind, bps) =
        (track.kind.as_str(), track.bytes * 8 / (track.duration_us / 1_000_000).max(1));
    let segments = (0..).map_while(|no| timeline.segment(no));
    let times: String = segments
        .map(|(segment, _)| format!("<S t='{}' d='{}'/>", segment.start_us, segment.duration_us))
        .collect();
    format!(
        "<AdaptationSet mimeType='{kind}/mp4'><Representation id='{index}' bandwidth='{bps}'>\
         <SegmentTemplate timescale='1000000' startNumber='0' initialization='{index}/init.mp4' media='{index}/$Number$.m4s'>\
         <SegmentTimeline>{times}</SegmentTimeline></SegmentTemplate></Representation></AdaptationSet>"
    )
}

async fn file(
    State(source): State<Arc<Source>>,
    Path((track, name)): Path<(usize, String)>,
) -> Result<Response, StatusCode> {
    let timeline = source.timelines.get(track).ok_or(StatusCode::NOT_FOUND)?;
    let no = match name.split('.').next().unwrap_or_default() {
        "init" => return Ok(timeline.track().init.clone().into_response()),
        no => no.parse().map_err(|_| StatusCode::NOT_FOUND)?,
    };
    let (segment, _): (&Segment, _) = timeline.segment(no).ok_or(StatusCode::NOT_FOUND)?;
    let (bytes, chunks) = (segment.bytes(), stream::iter((0..).take(segment.chunks.len())));
    let body =
        chunks.then(move |chunk| source.clone().chunk(ChunkIndex { track, segment: no, chunk }));
    Ok(([(CONTENT_LENGTH, bytes)], Body::from_stream(body)).into_response())
}

impl Source {
    async fn chunk(self: Arc<Self>, at: ChunkIndex) -> io::Result<Bytes> {
        let (timeline, began) = (&self.timelines[at.track], Instant::now());
        let (chunk, part) = timeline.chunk(at.cursor()).ok_or(io::ErrorKind::NotFound)?;
        loop {
            let buffered = lock(&self.buffered).get(BufferKey::Media(at));
            if let Some(chunk) = buffered {
                return chunk.read();
            }
            let window = self.window.borrow().clone();
            let is_coming = timeline.start_time(at.cursor()) < Some(window.end)
                && timeline.segment_end(at.segment) > window.start;
            if began.elapsed() > if is_coming { BUFFER_WAIT_MAX } else { SEEK_WAIT } {
                return self
                    .reader
                    .chunk(&self.chunks, part, chunk)
                    .await
                    .map_err(io::Error::other);
            }
            tokio::time::sleep(BUFFER_POLL).await;
        }
    }
}
