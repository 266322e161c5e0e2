//! Reads chunks of a track that the cluster has stored.

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    layout::Layout,
    manifest::{ChunkRef, ManifestHead, Part, Track},
    read::{ReadContext, gather::read_group},
};

use crate::cluster::io::{MetaState, NodeHost, Unavailable};

/// A manifest part, and where its chunks are.
pub(crate) struct StoredPart {
    pub(crate) part: Part,
    layouts: Vec<Layout>,
    nodes: Vec<NodeId>,
    unavailable: Vec<NodeId>,
}

impl StoredPart {
    pub(crate) async fn load(
        node: &impl NodeHost,
        head: &ManifestHead,
        track: &Track,
        no: usize,
    ) -> Result<Self, Unavailable> {
        let state = node.linearizable_state().await?;
        let view = state.view();
        let part = view.verified_part(head.asset, head.version, track, no)?.ok_or_else(|| {
            Unavailable(Failure::new(
                ErrorCode::Internal,
                format!("manifest part {no} of track {} is missing", track.name),
            ))
        })?;
        let layouts = node
            .layouts()
            .for_reader(&view, head.placement_epoch)?
            .iter()
            .map(|layout| (**layout).clone())
            .collect();
        let nodes: Vec<_> = view.all_nodes()?.iter().map(|node| node.id).collect();
        let cluster = node.cluster_view();
        let unavailable =
            nodes.iter().copied().filter(|node| cluster.target_state(*node).is_silent()).collect();
        Ok(Self { part, layouts, nodes, unavailable })
    }

    /// The verified bytes of one of its chunks.
    pub(crate) async fn read(
        &mut self,
        node: &impl NodeHost,
        head: &ManifestHead,
        chunk: &ChunkRef,
    ) -> Result<Bytes, Failure> {
        let Self { part, layouts, nodes, unavailable } = self;
        let (group, member) = part.group_of(head.asset, head.scheme, chunk);
        let known = ReadContext { layouts, nodes, unavailable, misplaced: &part.misplaced };
        let got = read_group(node, head.asset, &group, &[member], &known).await;
        unavailable.extend(got.unavailable);
        Ok(got.members?.pop().unwrap_or_default())
    }
}
