//! Fetches the chunks of a track, several at a time.

use std::sync::Arc;

use bytes::Bytes;
use futures::{FutureExt, Stream, StreamExt, stream};
use tokio_util::task::AbortOnDropHandle;
use vs_client::{connect::chunk::ChunkClient, read::reader::VideoReader};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{ChunkRef, Part, Track},
};
use vsctl_base::ui::ProgressTask;

/// Chunks fetched at the same time.
pub(super) const FETCHES: usize = 4;

/// A track in the library, and the task that shows how much of it has been read.
#[derive(Clone, Copy, Debug)]
pub struct TrackSource<'a> {
    pub client: &'a ChunkClient,
    pub reader: &'a Arc<VideoReader>,
    pub track: &'a Track,
    pub task: &'a ProgressTask,
}

/// Fetches several chunks at a time, and yields them in order.
pub fn fetch_in_order(
    reader: &Arc<VideoReader>,
    part: Part,
    wanted: Vec<ChunkRef>,
    client: &ChunkClient,
) -> impl Stream<Item = Result<Bytes, Failure>> {
    let part = Arc::new(part);
    let fetch = move |chunk| spawn_fetch(reader, client, part.clone(), chunk);
    stream::iter(wanted).map(fetch).buffered(FETCHES)
}

/// Fetches a chunk in a task of its own, so that it is received while the caller hashes and writes
/// an earlier one.
pub(super) fn spawn_fetch(
    reader: &Arc<VideoReader>,
    client: &ChunkClient,
    part: Arc<Part>,
    chunk: ChunkRef,
) -> impl Future<Output = Result<Bytes, Failure>> + use<> {
    let reader = reader.clone();
    let client = client.clone();
    let task = tokio::spawn(async move { reader.chunk(&client, &part, &chunk).await });

    AbortOnDropHandle::new(task)
        .map(|ended| ended.map_err(|panic| Failure::new(ErrorCode::Internal, panic.to_string()))?)
}
