//! Reads any range of a track's bytes, through the cache of verified chunks.

use std::{
    collections::HashMap,
    ops::Range,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use axum::{
    body::Body,
    http::header,
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use futures::{
    Stream, StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use moka::future::Cache;
use vs_client::{connect::chunk::ChunkClient, read::reader::VideoReader};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    manifest::{ChunkRef, Part, Track, TrackKind},
};
use vsd_core::{
    meta::{TableError, View, table::AssetRecord},
    stream::{presentation::Presentation, retime::Retimer},
};

use crate::api::tracks::not_indexed;

/// About what the layouts of a manifest take in memory, and a chunk with its pieces.
const MANIFEST_BYTES: usize = 256 << 10;
const CHUNK_INDEX_BYTES: usize = 300;

type ByteStream = BoxStream<'static, Result<Bytes, Failure>>;

#[derive(Debug)]
pub(super) struct ChunkCache {
    pub(super) client: ChunkClient,
    pub(super) cache: Cache<ChunkHash, Bytes>,
    pub(super) fetched_bytes: AtomicU64,
    pub(super) served_bytes: AtomicU64,
}

#[derive(Clone, Debug)]
pub(super) struct ListedChunk {
    /// Counted from the end of the init segment.
    bytes: Range<u64>,
    chunk: ChunkRef,
    part: Arc<Part>,
}

/// One version of a video, ready to be read.
#[derive(Debug)]
pub(super) struct Media {
    pub(super) tracks: Vec<Track>,
    pub(super) presentation: Option<Presentation>,
    pub(super) chunk_lists: HashMap<String, Vec<ListedChunk>>,
    pub(super) reader: VideoReader,
    pub(super) chunks: Arc<ChunkCache>,
    pub(super) served_bytes: Arc<AtomicU64>,
}

impl Media {
    pub(super) fn list_chunks(
        view: &View<'_>,
        asset: &AssetRecord,
    ) -> Result<HashMap<String, Vec<ListedChunk>>, TableError> {
        let mut lists: HashMap<_, Vec<ListedChunk>> = HashMap::new();
        for part in view.parts_of(asset) {
            let part = Arc::new(part?);
            let list = lists.entry(part.track.clone()).or_default();
            for &chunk in part.segments.iter().flat_map(|segment| &segment.chunks) {
                let start = list.last().map_or(0, |last| last.bytes.end);
                list.push(ListedChunk {
                    bytes: start..start + u64::from(chunk.bytes),
                    chunk,
                    part: part.clone(),
                });
            }
        }
        Ok(lists)
    }

    pub(super) fn memory_bytes(&self) -> usize {
        MANIFEST_BYTES + CHUNK_INDEX_BYTES * self.chunk_lists.values().map(Vec::len).sum::<usize>()
    }

    pub(super) fn first(&self, kind: TrackKind) -> Option<&Track> {
        self.tracks.iter().find(|track| track.kind == kind)
    }

    pub(super) fn playable(&self) -> Result<&Presentation, Failure> {
        let presentation = self.presentation.as_ref().ok_or_else(not_indexed)?;
        if presentation.streams.is_empty() {
            let hint = format!("see why: `vsctl show {}`", self.reader.manifest().id);
            return Err(
                Failure::new(ErrorCode::Conflict, "the video has no tracks to play").hint(hint)
            );
        }
        Ok(presentation)
    }

    /// The bytes of a track behind its init segment. A chunk is read when the one before it was taken.
    pub(super) fn read(self: &Arc<Self>, track: &Track, range: Range<u64>) -> ByteStream {
        let (media, name) = (self.clone(), track.name.clone());
        let list = self.chunk_lists.get(&name).map_or(&[][..], Vec::as_slice);
        let wanted = list.partition_point(|at| at.bytes.end <= range.start)
            ..list.partition_point(|at| at.bytes.start < range.end);
        let read = move |no: usize| {
            let (listed, media) = (media.chunk_lists[&name][no].clone(), media.clone());
            let within = |at: u64| {
                usize::try_from(at.min(listed.bytes.end).saturating_sub(listed.bytes.start))
                    .unwrap_or(0)
            };
            let slice = within(range.start)..within(range.end);
            async move { Ok(media.chunk(&listed).await?.slice(slice)) }
        };
        stream::iter(wanted).then(read).boxed()
    }

    /// Whole fragments, with the times that go with the patched init segment.
    pub(super) fn read_fragments(self: &Arc<Self>, track: &Track, range: Range<u64>) -> ByteStream {
        let (mut retimer, _) = Retimer::new(&track.init);
        self.read(track, range)
            .map_ok(move |bytes| stream::iter(retimer.push(bytes)).map(Ok))
            .try_flatten()
            .boxed()
    }

    /// Subtitles or a poster.
    pub(super) async fn read_whole(self: &Arc<Self>, track: &Track) -> Result<Bytes, Failure> {
        Ok(self.read(track, 0..track.bytes).try_collect::<Vec<_>>().await?.concat().into())
    }

    async fn chunk(&self, ListedChunk { chunk, part, .. }: &ListedChunk) -> Result<Bytes, Failure> {
        let fetch = async {
            self.chunks.fetched_bytes.fetch_add(chunk.bytes.into(), Relaxed);
            Box::pin(self.reader.chunk(&self.chunks.client, part, chunk)).await
        };
        self.chunks.cache.try_get_with(chunk.hash, fetch).await.map_err(Arc::unwrap_or_clone)
    }

    /// A body of this length. A failure of its first chunk is still an answer; a later one breaks the connection.
    pub(super) async fn send(
        self: &Arc<Self>,
        length: u64,
        mut bytes: impl Stream<Item = Result<Bytes, Failure>> + Send + Unpin + 'static,
    ) -> Result<Response, Failure> {
        let (first, media) = (bytes.try_next().await?, self.clone());
        let body = stream::iter(first.map(Ok)).chain(bytes).inspect_ok(move |bytes| {
            media.served_bytes.fetch_add(bytes.len() as u64, Relaxed);
            media.chunks.served_bytes.fetch_add(bytes.len() as u64, Relaxed);
        });
        Ok(([(header::CONTENT_LENGTH, length)], Body::from_stream(body)).into_response())
    }
}
