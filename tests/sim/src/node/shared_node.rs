//! The node as background tasks use it, shared by all tasks of its process.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use vs_core::{
    error::Failure,
    hash::ChunkHash,
    id::{AssetId, NodeId},
    read::gather::{ChunkSource, FetchError},
    state::ReplicaState,
};
use vsd_core_cluster::cluster::{
    ChunkQuery, ClusterView, FullNodeReport, NodeHost, PutError, PutOptions, RepairEvent,
    Unavailable,
    io::{ChainAnswers, OpenTier},
};
use vsd_core_engine::storage::ChunkTally;
use vsd_core_state::{
    meta::{
        Command, LayoutCache,
        table::{LeaderTerm, Response, tiers::TierRecord},
    },
    timing::Timing,
};

use super::Node;
use crate::replica::Snapshot;

#[derive(Clone, Debug)]
pub(super) struct SharedNode(pub(super) Arc<Node>);

impl ChunkSource for SharedNode {
    async fn get(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> Result<Bytes, FetchError> {
        self.0.get(node, asset, chunk).await
    }

    fn report_corrupt(&self, node: NodeId, asset: AssetId, chunk: ChunkHash) {
        self.0.report_corrupt(node, asset, chunk);
    }

    async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        self.0.run_blocking(work).await
    }
}

impl NodeHost for SharedNode {
    type State = Snapshot;

    fn node_id(&self) -> NodeId {
        self.0.node_id()
    }

    fn now(&self) -> Duration {
        self.0.now()
    }

    fn wall_ms(&self) -> u64 {
        self.0.wall_ms()
    }

    async fn sleep(&self, wait: Duration) {
        self.0.sleep(wait).await;
    }

    fn timing(&self) -> &Timing {
        self.0.timing()
    }

    fn cluster_view(&self) -> Arc<ClusterView> {
        self.0.cluster_view()
    }

    fn leader_term(&self) -> Option<LeaderTerm> {
        self.0.leader_term()
    }

    fn incarnation(&self) -> u64 {
        self.0.incarnation()
    }

    fn layouts(&self) -> &LayoutCache {
        self.0.layouts()
    }

    async fn linearizable_state(&self) -> Result<Snapshot, Unavailable> {
        self.0.linearizable_state().await
    }

    fn local_state(&self) -> Snapshot {
        self.0.local_state()
    }

    async fn propose(&self, command: Command) -> Result<Response, Unavailable> {
        self.0.propose(command).await
    }

    async fn query_chunks(&self, question: ChunkQuery, chunks: &[ChunkHash]) -> Vec<ReplicaState> {
        self.0.query_chunks(question, chunks).await
    }

    async fn query_tally(&self, question: ChunkQuery) -> Option<ChunkTally> {
        self.0.query_tally(question).await
    }

    async fn put_chunk(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
        within: Duration,
    ) -> Result<(), PutError> {
        self.0.put_chunk(node, asset, chunk, bytes, terms, within).await
    }

    fn put_chain(
        &self,
        chain: Vec<NodeId>,
        asset: AssetId,
        chunk: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
        within: Duration,
    ) -> ChainAnswers<'_> {
        self.0.put_chain(chain, asset, chunk, bytes, terms, within)
    }

    async fn read_own_copy(&self, asset: AssetId, chunk: ChunkHash) -> Option<Bytes> {
        self.0.read_own_copy(asset, chunk).await
    }

    async fn open_tier(&self, tier: &TierRecord) -> Result<OpenTier, Failure> {
        self.0.open_tier(tier).await
    }

    fn report_full_nodes(&self, found: FullNodeReport) {
        self.0.report_full_nodes(found);
    }

    fn on_event(&self, note: RepairEvent<'_>) {
        self.0.on_event(note);
    }
}
