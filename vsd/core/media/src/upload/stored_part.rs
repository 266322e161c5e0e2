//! Reads a stored track part by part. That may take hours, so the layouts are loaded again with
//! each part.

use bytes::Bytes;
use vs_core::{
    error::Failure,
    manifest::{ChunkRef, ManifestHead, Part, Track},
};
use vsd_core_cluster::cluster::{
    MetaState, NodeHost, Unavailable,
    read::{ChunkReader, require_part},
};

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
