//! Serves the tracks as DASH on the loopback address, under a path that nobody can guess.
//! HLS is not used because ffmpeg 5.1 reads garbage after a seek in HLS with MP4 segments.
//!
//! Chunks come from the player's buffer. Programs also probe outside of it; such chunks are fetched
//! on demand.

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
    sync::lock,
};
use vsplay_core::{
    event::{BufferKey, ChunkIndex},
    timeline::TrackTimeline,
};

use crate::{chunk_store::ChunkStore, playback::engine::Engine};

/// How long a request outside the buffer waits for the buffer to follow a seek.
const SEEK_WAIT: Duration = Duration::from_millis(50);
/// How long a request waits for a chunk that the player is going to fetch.
const BUFFER_WAIT_MAX: Duration = Duration::from_secs(20);
const BUFFER_POLL: Duration = Duration::from_millis(10);

/// What the player is fetching.
#[derive(Clone, Debug, Default)]
pub(super) struct Window {
    pub(super) tracks: Vec<usize>,
    pub(super) times: Range<Duration>,
}

/// The HTTP server that the external player reads from. Dropping it stops the server.
#[derive(Debug)]
pub(super) struct DashServer {
    /// What all its URLs begin with.
    base: String,
    pub(super) window: watch::Sender<Window>,
    _task: AbortOnDropHandle<io::Result<()>>,
}

/// The state that requests share.
struct Source {
    timelines: Vec<TrackTimeline>,
    buffered: Arc<Mutex<ChunkStore>>,
    window: watch::Receiver<Window>,
    reader: Arc<VideoReader>,
    chunks: ChunkClient,
}

impl DashServer {
    /// Loads all parts of the manifest, then listens on a free port.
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
        let manifest = manifest(&timelines, None);
        let source = Source {
            timelines,
            buffered: engine.buffered.clone(),
            window: window.subscribe(),
            reader: engine.reader.clone(),
            chunks: ChunkClient::new(engine.cluster.connector()),
        };
        let routes =
            Router::new().route("/video.mpd", get(manifest)).route("/{track}/{file}", get(file));
        let app = Router::new().nest(&secret, routes).with_state(Arc::new(source));

        Ok(Self {
            base,
            window,
            _task: AbortOnDropHandle::new(tokio::spawn(axum::serve(listener, app).into_future())),
        })
    }

    /// The stream with all video and audio tracks.
    pub(super) fn url(&self) -> String {
        format!("{}/video.mpd", self.base)
    }

    /// The stream of one track alone, or the file of a subtitle track.
    pub(super) fn track_url(&self, track: usize, kind: TrackKind) -> String {
        let file = if kind == TrackKind::Subtitle { "0.vtt" } else { "track.mpd" };
        format!("{}/{track}/{file}", self.base)
    }
}

/// The MPD of all video and audio tracks, or of one track. That one is served in the folder of its track.
fn manifest(timelines: &[TrackTimeline], only: Option<usize>) -> String {
    let media = timelines
        .iter()
        .enumerate()
        .filter(|(index, _)| only.is_none_or(|only| only == *index))
        .filter(|(_, timeline)| timeline.track().kind != TrackKind::Subtitle);

    // The duration is rounded up, because ffmpeg would cut off a fraction of a second.
    let seconds = media
        .clone()
        .map(|(_, timeline)| timeline.track().duration_us.div_ceil(1_000_000))
        .max()
        .unwrap_or(0);

    let folder = |index| if only.is_some() { String::new() } else { format!("{index}/") };
    let sets: String =
        media.map(|(index, timeline)| adaptation_set(index, &folder(index), timeline)).collect();
    format!(
        "<MPD xmlns='urn:mpeg:dash:schema:mpd:2011' \
         profiles='urn:mpeg:dash:profile:isoff-live:2011' type='static' minBufferTime='PT2S' \
         mediaPresentationDuration='PT{seconds}S'><Period>{sets}</Period></MPD>"
    )
}

fn adaptation_set(index: usize, folder: &str, timeline: &TrackTimeline) -> String {
    let track = timeline.track();
    let kind = track.kind.as_str();
    let bps = track.bytes * 8 / (track.duration_us / 1_000_000).max(1);
    let segments = (0..).map_while(|no| timeline.segment(no));
    let times: String = segments
        .map(|(segment, _)| format!("<S t='{}' d='{}'/>", segment.start_us, segment.duration_us))
        .collect();

    format!(
        "<AdaptationSet mimeType='{kind}/mp4'><Representation id='{index}' \
         bandwidth='{bps}'><SegmentTemplate timescale='1000000' startNumber='0' \
         initialization='{folder}init.mp4' \
         media='{folder}$Number$.m4s'><SegmentTimeline>{times}</SegmentTimeline></\
         SegmentTemplate></Representation></AdaptationSet>"
    )
}

/// Serves the MPD of a track, its init segment, or one of its segments by number.
async fn file(
    State(source): State<Arc<Source>>,
    Path((track, name)): Path<(usize, String)>,
) -> Result<Response, StatusCode> {
    let timeline = source.timelines.get(track).ok_or(StatusCode::NOT_FOUND)?;
    let no = match name.split('.').next().unwrap_or_default() {
        "track" => return Ok(manifest(&source.timelines, Some(track)).into_response()),
        "init" => return Ok(timeline.track().init.clone().into_response()),
        no => no.parse().map_err(|_| StatusCode::NOT_FOUND)?,
    };

    let (segment, _): (&Segment, _) = timeline.segment(no).ok_or(StatusCode::NOT_FOUND)?;
    let bytes = segment.bytes();
    let chunks = stream::iter((0..).take(segment.chunks.len()));
    let body =
        chunks.then(move |chunk| source.clone().chunk(ChunkIndex { track, segment: no, chunk }));
    Ok(([(CONTENT_LENGTH, bytes)], Body::from_stream(body)).into_response())
}

impl Source {
    /// Waits for a chunk to appear in the player's buffer, and fetches it directly if it does not.
    async fn chunk(self: Arc<Self>, at: ChunkIndex) -> io::Result<Bytes> {
        let timeline = &self.timelines[at.track];
        let began = Instant::now();
        let (chunk, part) = timeline.chunk(at.cursor()).ok_or(io::ErrorKind::NotFound)?;

        loop {
            let buffered = lock(&self.buffered).get(BufferKey::Media(at));
            if let Some(chunk) = buffered {
                return chunk.read();
            }

            let window = self.window.borrow().clone();
            let is_coming = window.tracks.contains(&at.track)
                && timeline.start_time(at.cursor()) < Some(window.times.end)
                && timeline.segment_end(at.segment) > window.times.start;
            let wait_max = if is_coming { BUFFER_WAIT_MAX } else { SEEK_WAIT };
            if began.elapsed() > wait_max {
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
