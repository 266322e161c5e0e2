//! Reads any range of a track's bytes, through the node's reader.

use std::{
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
use vs_client::read::video::VideoManifest;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    media::details::Chapter,
};
use vsd_core::stream::{presentation::Presentation, retime::Retimer};

use crate::library::{
    reader::{NodeReader, OpenVideo},
    tracks::not_indexed,
};

type ByteStream = BoxStream<'static, Result<Bytes, Failure>>;

/// One version of a video, ready to be read.
#[derive(Debug)]
pub(super) struct Media {
    /// Without the hidden ones.
    pub(super) tracks: Vec<Track>,
    pub(super) chapters: Vec<Chapter>,
    /// None until the fragments are indexed.
    pub(super) presentation: Option<Presentation>,
    pub(super) video: OpenVideo,
    pub(super) reader: Arc<NodeReader>,
    /// The bytes that were sent of this video, and of all videos.
    pub(super) served_bytes: Arc<AtomicU64>,
    pub(super) all_served_bytes: Arc<AtomicU64>,
}

impl Media {
    /// The newest known manifest.
    pub(super) fn manifest(&self) -> Arc<VideoManifest> {
        self.video.reader.manifest()
    }

    /// The first track of this kind.
    pub(super) fn first(&self, kind: TrackKind) -> Option<&Track> {
        self.tracks.iter().find(|track| track.kind == kind)
    }

    /// What playlists are made of, or why the video cannot be played.
    pub(super) fn playable(&self) -> Result<&Presentation, Failure> {
        let presentation = self.presentation.as_ref().ok_or_else(not_indexed)?;
        if presentation.streams.is_empty() {
            let hint = format!("see why: `vsctl show {}`", self.manifest().id);
            return Err(
                Failure::new(ErrorCode::Conflict, "the video has no tracks to play").hint(hint)
            );
        }
        Ok(presentation)
    }

    /// The bytes of a track behind its init segment. A chunk is read when the one before it was
    /// taken.
    pub(super) fn read(self: &Arc<Self>, track: &Track, range: Range<u64>) -> ByteStream {
        let media = self.clone();
        let name = track.name.clone();
        let positions = self.video.lists.get(&name).map_or(0..0, |list| list.covering(&range));

        let read = move |position: usize| {
            let listed = media.video.lists[&name].chunks()[position].clone();
            let slice = listed.overlap(&range);
            let media = media.clone();
            async move { Ok(media.reader.chunk(&media.video, &listed).await?.slice(slice)) }
        };
        stream::iter(positions).then(read).boxed()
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

    /// A body of this length. A failure of its first chunk is still an answer; a later one breaks
    /// the connection.
    pub(super) async fn send(
        self: &Arc<Self>,
        length: u64,
        mut bytes: impl Stream<Item = Result<Bytes, Failure>> + Send + Unpin + 'static,
    ) -> Result<Response, Failure> {
        let first = bytes.try_next().await?;

        let media = self.clone();
        let body = stream::iter(first.map(Ok)).chain(bytes).inspect_ok(move |bytes| {
            media.served_bytes.fetch_add(bytes.len() as u64, Relaxed);
            media.all_served_bytes.fetch_add(bytes.len() as u64, Relaxed);
        });
        Ok(([(header::CONTENT_LENGTH, length)], Body::from_stream(body)).into_response())
    }
}
