//! Reads stored chunks of an asset on a node: from its own disk if it has them, and otherwise from
//! the nodes that the layouts name.

use std::sync::Mutex;

use bytes::Bytes;
use vs_core::{
    derived::rebuild::StoredChunks,
    error::{ErrorCode, Failure},
    id::{AssetId, Epoch, NodeId, Version},
    layout::{Layout, Scheme},
    manifest::{ChunkRef, Part, Track},
    read::{
        ReadContext,
        chunk_list::{ChunkList, ListedChunk},
        gather::read_group,
    },
    state::{NodeState, ReplicaState},
    sync::lock,
};
use vsd_core_state::meta::View;

use super::io::{ChunkQuery, MetaState, NodeHost, Unavailable};

/// The layouts and the nodes that the chunks of an asset are read from.
#[derive(Debug)]
pub struct ChunkReader<'a, N> {
    pub node: &'a N,
    asset: AssetId,
    scheme: Scheme,
    layouts: Vec<Layout>,
    nodes: Vec<NodeId>,
    /// The nodes to try last. A node that does not respond is added.
    unavailable: Mutex<Vec<NodeId>>,
}

impl<'a, N: NodeHost> ChunkReader<'a, N> {
    /// A reader of chunks that were written by this scheme and placed by this epoch.
    pub fn new(
        node: &'a N,
        view: &View<'_>,
        asset: AssetId,
        scheme: Scheme,
        epoch: Epoch,
    ) -> Result<Self, Unavailable> {
        let layouts = node.layouts().for_reader(view, epoch)?;
        let layouts = layouts.iter().map(|layout| (**layout).clone()).collect();

        let nodes: Vec<_> = view.all_nodes()?.iter().map(|node| node.id).collect();
        let cluster = node.cluster_view();
        let silent = nodes.iter().copied().filter(|node| cluster.target_state(*node).is_silent());
        let unavailable = Mutex::new(silent.collect());

        Ok(Self { node, asset, scheme, layouts, nodes, unavailable })
    }

    /// The checked bytes of a chunk of this part.
    pub async fn chunk(&self, part: &Part, chunk: &ChunkRef) -> Result<Bytes, Failure> {
        if let Some(bytes) = self.node.read_own_copy(self.asset, chunk.hash).await {
            return Ok(bytes);
        }

        let (group, member) = part.group_of(self.asset, self.scheme, chunk);
        let unavailable = lock(&self.unavailable).clone();
        let known = ReadContext {
            layouts: &self.layouts,
            nodes: &self.nodes,
            unavailable: &unavailable,
            misplaced: &part.misplaced,
        };
        let got = read_group(self.node, self.asset, &group, &[member], &known).await;

        let silent = got.unavailable.iter().filter(|node| !unavailable.contains(node));
        lock(&self.unavailable).extend(silent);
        Ok(got.members?.pop().unwrap_or_default())
    }

    /// Checks that this node has those of the chunks that the layout places here, which reads no disk. It
    /// reads any other of them from wherever it is.
    ///
    /// # Errors
    /// When such a chunk is nowhere.
    pub async fn confirm_own_replicas(&self, lists: &[ChunkList]) -> Result<(), Failure> {
        let own = self.node.node_id();
        let Some(layout) = self.layouts.first() else { return Ok(()) };
        let is_placed_here = |listed: &&ListedChunk| {
            let (group, member) = listed.part.group_of(self.asset, self.scheme, &listed.chunk);
            let nodes = layout.nodes_for(&group.key, group.width);
            group.location_indexes(member).any(|location| nodes.get(location) == Some(&own))
        };
        let placed: Vec<_> =
            lists.iter().flat_map(ChunkList::chunks).filter(is_placed_here).collect();

        let query = ChunkQuery { node: own, asset: self.asset, log_index: 0, verify_data: false };
        let hashes: Vec<_> = placed.iter().map(|listed| listed.chunk.hash).collect();
        let states = self.node.query_chunks(query, &hashes).await;
        for (listed, state) in placed.into_iter().zip(states) {
            if state != ReplicaState::Stored {
                self.read(listed).await?;
            }
        }
        Ok(())
    }

    /// Whether a node that is still a member is silent, or has not answered this reader.
    pub fn has_silent_node(&self) -> bool {
        let cluster = self.node.cluster_view();
        let is_member =
            |id: &NodeId| cluster.node(*id).is_some_and(|it| it.state != NodeState::Out);
        lock(&self.unavailable).iter().any(is_member)
    }

    /// The chunks of a track whose parts are committed under this version.
    pub async fn list(&self, version: Version, track: &Track) -> Result<ChunkList, Failure> {
        let state = self.node.linearizable_state().await?;
        let load = |no| require_part(&state.view(), self.asset, version, track, no);
        Ok((0..track.parts.len()).map(load).collect::<Result<_, _>>()?)
    }

    /// Returns the chunk list of each track under this version, in the order of `tracks`.
    pub async fn list_each(
        &self,
        version: Version,
        tracks: &[&Track],
    ) -> Result<Vec<ChunkList>, Failure> {
        let mut lists = Vec::new();
        for track in tracks {
            lists.push(self.list(version, track).await?);
        }
        Ok(lists)
    }
}

impl<N: NodeHost> StoredChunks for ChunkReader<'_, N> {
    async fn read(&self, listed: &ListedChunk) -> Result<Bytes, Failure> {
        self.chunk(&listed.part, &listed.chunk).await
    }
}

/// Part `no` of a track. It is an error if the state does not have it.
pub fn require_part(
    view: &View<'_>,
    asset: AssetId,
    version: Version,
    track: &Track,
    no: usize,
) -> Result<Part, Unavailable> {
    view.verified_part(asset, version, track, no)?.ok_or_else(|| {
        let what = format!("manifest part {no} of track {} is missing", track.name);
        Unavailable(Failure::new(ErrorCode::Internal, what))
    })
}
