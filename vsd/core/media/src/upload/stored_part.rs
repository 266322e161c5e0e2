//! Reads a stored track part by part. That may take hours, so the layouts are loaded again with
//! each part.

use std::sync::Arc;

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream, stream::BoxStream};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{ChunkRef, ManifestHead, Part, Track},
};
use vsd_core_cluster::cluster::{
    MetaState, NodeHost, Unavailable,
    read::{ChunkReader, require_part},
};
use vsd_core_state::meta::table::AssetRecord;

/// Reads the chunks of a stored track in their order.
pub(crate) fn read_track<'a>(
    node: &'a impl NodeHost,
    asset: &'a AssetRecord,
    track: &'a Track,
) -> BoxStream<'a, Result<Bytes, Failure>> {
    let read_part = move |no| async move {
        let purged = || Failure::new(ErrorCode::MediaRejected, "the video was purged");
        let head = asset.clone().into_head().ok_or_else(purged)?;
        let stored = Arc::new(StoredPart::load(node, &head, track, no).await?);

        let chunks = stored.part.segments.iter().flat_map(|segment| segment.chunks.clone());
        let read = stream::iter(Vec::from_iter(chunks)).then(move |chunk| {
            let stored = Arc::clone(&stored);
            async move { stored.read(&chunk).await }
        });
        Ok::<_, Failure>(read.boxed())
    };
    stream::iter(0..track.parts.len()).then(read_part).try_flatten().boxed()
}

/// A manifest part, and where its chunks are.
pub(crate) struct StoredPart<'a, N> {
    pub(crate) part: Part,
    reader: ChunkReader<'a, N>,
}

impl<'a, N: NodeHost> StoredPart<'a, N> {
    /// Loads part `no` of a track, with the layouts and the nodes to read its chunks from.
    pub(crate) async fn load(
        node: &'a N,
        head: &ManifestHead,
        track: &Track,
        no: usize,
    ) -> Result<Self, Unavailable> {
        let state = node.linearizable_state().await?;
        let view = state.view();

        Ok(Self {
            part: require_part(&view, head.asset, head.version, track, no)?,
            reader: ChunkReader::new(node, &view, head.asset, head.scheme, head.placement_epoch)?,
        })
    }

    /// The checked bytes of one of its chunks.
    pub(crate) async fn read(&self, chunk: &ChunkRef) -> Result<Bytes, Failure> {
        self.reader.chunk(&self.part, chunk).await
    }
}
