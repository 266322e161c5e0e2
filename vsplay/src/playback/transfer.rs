//! Network I/O for the effects of the core. Each function spawns a task that sends its result to
//! the engine. That send fails only after the playback has ended, when the result no longer
//! matters.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use bytes::Bytes;
use tokio::{sync::mpsc, task::AbortHandle};
use vs_client::{
    connect::{
        FailoverClient,
        channel::call,
        chunk::{ChunkClient, ChunkError},
    },
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, NodeId},
    manifest::Track,
};
use vs_wire::v1;
use vsplay_core::{
    event::{ChunkIndex, Event, FetchFailure, FetchId, Generation},
    settings::{PING_TIMEOUT, STALL_TIMEOUT_LAST_NODE},
};

use super::outbox::Outbox;

/// What tasks report to the engine.
#[derive(Debug)]
pub(crate) enum EngineEvent {
    Event(Event),
    Notice(String),
    /// A live stream was deleted, or may no longer be watched.
    StreamLost(Failure),
    /// A chunk has arrived and is verified.
    Chunk {
        fetch: FetchId,
        bytes: Bytes,
    },
    ChunkFailed {
        fetch: FetchId,
        error: ChunkError,
    },
    /// The rebuilt chunk; none when it does not match its hash.
    Rebuilt {
        fetch: FetchId,
        bytes: Option<Bytes>,
    },
    PartFailed {
        track: usize,
        no: u32,
        failure: Failure,
    },
    /// A chunk was written to its file.
    Written {
        at: ChunkIndex,
        generation: Generation,
    },
    /// Writing a file failed.
    OutputFailed(WriteError),
    /// A refreshed manifest.
    Refreshed(Arc<VideoManifest>),
    /// The response to a reload; none when there is nothing newer.
    Reloaded(Option<Arc<VideoManifest>>),
}

pub(crate) type EventSender = mpsc::Sender<EngineEvent>;

/// The core cancels stalled transfers sooner; this is only a safeguard.
const STALL_TIMEOUT: Duration = STALL_TIMEOUT_LAST_NODE.saturating_mul(2);

/// A transfer reports progress at most this often.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(20);
/// How often the placement and the addresses of nodes are refreshed.
const REFRESH_INTERVAL: Duration = Duration::from_secs(30);

/// Which chunk to fetch, and from which address.
pub(crate) struct ChunkFetch {
    pub(crate) fetch: FetchId,
    pub(crate) addr: String,
    pub(crate) asset: AssetId,
    pub(crate) hash: ChunkHash,
}

/// Fetches and verifies a chunk, and reports its progress. The handle cancels the transfer.
pub(crate) fn fetch_chunk(
    chunks: ChunkClient,
    request: ChunkFetch,
    events: EventSender,
) -> AbortHandle {
    let task = async move {
        let ChunkFetch { fetch, addr, asset, hash } = request;
        let mut reported: Option<Instant> = None;
        let progress = |bytes: usize, _| {
            if reported.is_none_or(|at| at.elapsed() >= PROGRESS_INTERVAL) {
                reported = Some(Instant::now());
                let bytes = u64::try_from(bytes).unwrap_or(u64::MAX);
                // If the queue is full, the next report will do.
                let _ = events.try_send(EngineEvent::Event(Event::ChunkProgress { fetch, bytes }));
            }
        };

        let event = match chunks.get(&addr, asset, hash, STALL_TIMEOUT, progress).await {
            Ok(bytes) => EngineEvent::Chunk { fetch, bytes },
            Err(error) => EngineEvent::ChunkFailed { fetch, error },
        };
        let _ = events.send(event).await;
    };
    tokio::spawn(task).abort_handle()
}

/// Rebuilds a member of a stripe from others, outside the async threads: it takes milliseconds.
pub(crate) fn rebuild(
    fetch: FetchId,
    group: Box<ChunkGroup>,
    members: Vec<Option<Bytes>>,
    member: usize,
    events: EventSender,
) {
    tokio::spawn(async move {
        let rebuilt = tokio::task::spawn_blocking(move || group.rebuild(&members, &[member]));
        let bytes = match rebuilt.await {
            Ok(Ok(members)) => members.into_iter().next(),
            Ok(Err(error)) => {
                tracing::debug!(?error, "rebuild failed");
                None
            }
            Err(error) => {
                tracing::warn!(%error, "rebuild task failed");
                None
            }
        };
        let _ = events.send(EngineEvent::Rebuilt { fetch, bytes: bytes.map(Bytes::from) }).await;
    });
}

/// Reduces the error of a transfer to what the core distinguishes.
pub(crate) fn fetch_failure(error: &ChunkError) -> FetchFailure {
    match error {
        ChunkError::Absent { .. } => FetchFailure::Absent,
        ChunkError::Corrupt { .. } => FetchFailure::Corrupt,
        ChunkError::Full { .. } | ChunkError::Unavailable { .. } => FetchFailure::Unavailable,
    }
}

/// Loads a part of a track's manifest.
pub(crate) fn fetch_part(
    reader: Arc<VideoReader>,
    tracks: Arc<[Track]>,
    track: usize,
    no: u32,
    events: EventSender,
) {
    tokio::spawn(async move {
        let before = reader.manifest();
        let read = reader.part(&tracks[track].name, no).await;
        let manifest = reader.manifest();
        if !Arc::ptr_eq(&before, &manifest) {
            // The part may be of a newer version: the player must know that version first.
            let _ = events.send(EngineEvent::Refreshed(manifest)).await;
        }

        let event = match read {
            Ok(part) => EngineEvent::Event(Event::PartLoaded { track, part: Box::new(part) }),
            Err(failure) => EngineEvent::PartFailed { track, no, failure },
        };
        let _ = events.send(event).await;
    });
}

/// Whether a retry cannot help.
pub(crate) fn is_permanent(failure: &Failure) -> bool {
    matches!(
        failure.code,
        ErrorCode::Integrity
            | ErrorCode::NotFound
            | ErrorCode::Invalid
            | ErrorCode::Denied
            | ErrorCode::NotSupported
    )
}

/// Measures the latency of a node.
pub(crate) fn ping(chunks: ChunkClient, node: NodeId, addr: String, events: EventSender) {
    tokio::spawn(async move {
        let event = match chunks.ping(&addr, PING_TIMEOUT).await {
            Ok(latency) => Event::Pong { node, latency },
            Err(_) => Event::PingFailed { node },
        };
        let _ = events.send(EngineEvent::Event(event)).await;
    });
}

/// Counts a view. There is no retry, because it could count twice.
pub(crate) fn count_view(
    outbox: &Outbox,
    cluster: FailoverClient,
    video: String,
    timeout: Duration,
) {
    outbox.send(async move {
        let client = match cluster.client(timeout).await {
            Ok(client) => client,
            Err(failure) => {
                tracing::debug!(%failure, "cannot connect to count the view");
                return;
            }
        };

        // Waiting for the commit would delay the exit after a short playback by a second.
        let request = v1::CountViewRequest { video, no_wait: true };
        let counted = call(timeout, client.meta().count_view(request)).await;
        tracing::debug!(?counted, "view");
    });
}

/// Refreshes the placement and the addresses of nodes regularly. While metadata is unavailable the
/// old ones stay in use.
pub(crate) fn spawn_refresh(
    reader: Arc<VideoReader>,
    cluster: FailoverClient,
    timeout: Duration,
    events: EventSender,
) -> AbortHandle {
    let task = async move {
        loop {
            tokio::time::sleep(REFRESH_INTERVAL).await;
            let Some(manifest) = reader.refresh(timeout).await else { continue };
            cluster.add_endpoints(manifest.nodes.values().map(|node| node.addr.clone()));
            if events.send(EngineEvent::Refreshed(manifest)).await.is_err() {
                return;
            }
        }
    };
    tokio::spawn(task).abort_handle()
}

/// Checks once for a newer placement.
pub(crate) fn reload_placement(reader: Arc<VideoReader>, events: EventSender) {
    tokio::spawn(async move {
        let manifest = reader.reload().await;
        let _ = events.send(EngineEvent::Reloaded(manifest)).await;
    });
}

/// Why an output cannot be written.
#[derive(Clone, Debug)]
pub(crate) enum WriteError {
    /// The reader closed the pipe, which is no error.
    Closed,
    Failed(Failure),
}

/// Shows the outcome of a call on the dashboard, or at the exit if its playback has ended.
pub(super) async fn announce(outcome: &str, events: &EventSender, outbox: &Outbox) {
    if events.send(EngineEvent::Notice(outcome.to_owned())).await.is_err() {
        outbox.report_at_exit(outcome);
    }
}
