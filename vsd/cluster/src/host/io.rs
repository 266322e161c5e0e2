//! What [`vsd_core_cluster::cluster`] needs of the daemon: metadata, the other nodes, clocks and logging.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use bytes::Bytes;
use vs_client::{
    connect::chunk::{ChunkClient, ChunkError},
    read::gather,
};
use vs_core::{
    error::Failure,
    hash::ChunkHash,
    id::{AssetId, NodeId},
    read::gather::{ChunkSource, FetchError},
    state::ReplicaState,
    sync::lock,
};
use vsd_base::{supervisor, system::wall_ms};
use vsd_core_cluster::{
    cluster::{
        ChunkQuery, ClusterView, FullNodeReport, NodeHost, PutError, PutOptions, RepairEvent,
        Unavailable,
        io::{ChainAnswers, OpenTier},
    },
    repair::scheme_policy::scheme_label,
    tier::inventory::find_future_object,
};
use vsd_core_engine::storage::{ChunkKey, ChunkTally};
use vsd_core_state::{
    meta::{
        Command, LayoutCache,
        table::{LeaderTerm, Response, tiers::TierRecord},
    },
    timing::Timing,
};
use vsd_meta::{Meta, raft::rollback::Witness, service::StateRead};
use vsd_store::storage::store::ChunkStore;

use super::writer_steps::WriterCommand;
use super::{
    buckets::Buckets,
    chunks::{ChunkQueryClient, ChunkSender},
};

/// How often the log warns of one kind of background work that keeps failing.
const WARNING_INTERVAL: Duration = Duration::from_secs(600);

/// The daemon as the core sees it. Repair has a host of its own, and all other work shares one, so
/// that the chunks which each sends are counted apart.
#[derive(Debug)]
pub struct DaemonHost {
    pub(crate) meta: Meta,
    store: Arc<ChunkStore>,
    pub buckets: Arc<Buckets>,
    chunks: ChunkClient,
    sender: ChunkSender,
    chunk_queries: ChunkQueryClient,
    began: Instant,
    /// When the log last warned of each kind of background work, by its description.
    warned_at: Mutex<BTreeMap<&'static str, Instant>>,
}

impl DaemonHost {
    pub fn new(
        meta: Meta,
        store: Arc<ChunkStore>,
        buckets: Arc<Buckets>,
        chunks: ChunkClient,
    ) -> Self {
        let sender = ChunkSender::new(chunks.clone(), meta.clone(), store.clone());
        let chunk_queries = ChunkQueryClient::new(meta.connector());
        Self {
            meta,
            store,
            buckets,
            chunks,
            sender,
            chunk_queries,
            began: Instant::now(),
            warned_at: Mutex::default(),
        }
    }

    /// What sends this host's chunks, and counts them.
    pub fn sender(&self) -> &ChunkSender {
        &self.sender
    }

    pub fn store(&self) -> &ChunkStore {
        &self.store
    }

    /// Logs a failure of background work. Repetitions, and failures that pass by themselves such as
    /// a change of leader, are logged only at the debug level. `what` follows "cannot".
    fn log_background_failure(&self, what: &'static str, failure: &Failure) {
        if !failure.code.is_retryable() && self.claim_warning(what) {
            tracing::warn!(%failure, "cannot {what}; will retry");
        } else {
            tracing::debug!(%failure, "cannot {what}; will retry");
        }
    }

    /// Whether a warning about this work is due. If it is, the next interval begins.
    fn claim_warning(&self, work: &'static str) -> bool {
        let mut warned_at = lock(&self.warned_at);
        let is_due = warned_at.get(work).is_none_or(|at| at.elapsed() >= WARNING_INTERVAL);
        if is_due {
            warned_at.insert(work, Instant::now());
        }
        is_due
    }
}

impl ChunkSource for DaemonHost {
    async fn get(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> Result<Bytes, FetchError> {
        match self.sender.node_addr(node) {
            Some(addr) => gather::fetch_chunk(&self.chunks, &addr, asset, chunk).await,
            None => Err(FetchError::Unavailable(format!("{node} is no longer in the cluster"))),
        }
    }

    fn report_corrupt(&self, node: NodeId, asset: AssetId, chunk: ChunkHash) {
        // Each report makes the node read the chunk, and repair tries a last copy again and again.
        let key = ChunkKey { asset, hash: chunk };
        if node == self.meta.node() && self.store.known_status(&key) == ReplicaState::Damaged {
            return;
        }

        if let Some(addr) = self.sender.node_addr(node) {
            gather::report_corrupt(self.meta.connector(), addr, asset, chunk);
        }
    }

    async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        tokio::task::spawn_blocking(work).await.ok()
    }
}

impl NodeHost for DaemonHost {
    type State = StateRead;

    fn node_id(&self) -> NodeId {
        self.meta.node()
    }

    fn hash_lanes(&self) -> usize {
        // A batch is held in memory. Sixteen lanes would cost an upload 40 MiB more.
        vs_core::hash::lanes().min(8)
    }

    fn now(&self) -> Duration {
        self.began.elapsed()
    }

    fn wall_ms(&self) -> u64 {
        wall_ms()
    }

    async fn sleep(&self, wait: Duration) {
        supervisor::idle(tokio::time::sleep(wait)).await;
    }

    async fn idle(&self, wait: Duration) {
        self.meta.poller().sleep(wait).await;
    }

    fn timing(&self) -> &Timing {
        self.meta.timing()
    }

    fn cluster_view(&self) -> Arc<ClusterView> {
        Arc::new(self.meta.cluster_view())
    }

    fn may_have_viewers(&self) -> bool {
        let cluster = self.meta.watch_cluster_state().borrow().clone();
        let up = cluster.nodes.iter().filter(|node| node.status().is_up());
        up.map(|node| node.report.as_ref()).any(|report| {
            report.is_none_or(|it| it.has_viewers || it.viewers.values().any(|count| *count > 0))
        })
    }

    fn leader_term(&self) -> Option<LeaderTerm> {
        self.meta.leader_term()
    }

    fn incarnation(&self) -> u64 {
        self.meta.incarnation()
    }

    fn layouts(&self) -> &LayoutCache {
        self.meta.layouts()
    }

    async fn linearizable_state(&self) -> Result<StateRead, Unavailable> {
        Ok(self.meta.read().await?)
    }

    fn local_state(&self) -> StateRead {
        self.meta.stale().state
    }

    async fn wait_for_journal(&self, index: u64) -> Result<(), Failure> {
        self.meta.flush_journal(index).await
    }

    async fn check_tier_history(&self, tier: &TierRecord) -> Result<(), Failure> {
        self.meta.check_not_rolled_back()?;

        // The metadata can go back only while the node is stopped, so one listing is enough.
        let mut unchecked = self.buckets.unchecked_tiers.lock().await;
        if !unchecked.contains(&tier.id) {
            return Ok(());
        }
        if find_future_object(self, tier.clone()).await?.is_some() {
            return Err(self.meta.halt_for_rollback(Witness::Tier {
                name: tier.name.clone(),
                place: tier.access.spec.place.to_string(),
                has_snapshots: tier.snapshot_key().is_some(),
            }));
        }
        unchecked.remove(&tier.id);
        Ok(())
    }

    async fn propose(&self, command: Command) -> Result<Response, Unavailable> {
        let writer_command = WriterCommand::of(&command);
        if let Some(command) = writer_command {
            command.wait_while_stalled().await;
        }

        let response = self.meta.propose(command).await?;
        if let Some(command) = writer_command {
            command.record_response(&response);
        }
        Ok(response)
    }

    async fn query_chunks(&self, query: ChunkQuery, chunks: &[ChunkHash]) -> Vec<ReplicaState> {
        match self.sender.node_addr(query.node) {
            Some(addr) => self.chunk_queries.query_chunks(query, &addr, chunks).await,
            None => vec![ReplicaState::Unknown; chunks.len()],
        }
    }

    async fn query_tally(&self, query: ChunkQuery) -> Option<ChunkTally> {
        self.chunk_queries.query_tally(query, &self.sender.node_addr(query.node)?).await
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
        let put = self.sender.put(node, asset, chunk, bytes, terms, within).await;
        put.map_err(|error| match error {
            ChunkError::Full { .. } => PutError::Full(error.to_string()),
            ChunkError::Absent { .. }
            | ChunkError::Corrupt { .. }
            | ChunkError::Unavailable { .. } => PutError::Failed(error.to_string()),
        })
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
        self.sender.put_chain(chain, asset, chunk, bytes, terms, within)
    }

    async fn read_own_copy(&self, asset: AssetId, chunk: ChunkHash) -> Option<Bytes> {
        self.store.read_own_copy(asset, chunk).await
    }

    async fn open_tier(&self, tier: &TierRecord) -> Result<OpenTier, Failure> {
        self.buckets.open_tier(tier).await
    }

    fn report_full_nodes(&self, found: FullNodeReport) {
        self.meta.report_full_nodes(found);
    }

    fn on_event(&self, event: RepairEvent<'_>) {
        match event {
            RepairEvent::Copied { purpose, bytes, .. } => {
                self.sender.record_copy(purpose.as_str(), bytes.into())
            }
            RepairEvent::TaskFailed { asset, failure } => {
                tracing::debug!(%asset, %failure, "repair task failed; will retry")
            }
            RepairEvent::PassFailed(Unavailable(failure)) => {
                self.log_background_failure("scan the replicas", failure)
            }
            RepairEvent::PlacementCommitted { asset, epoch } => {
                tracing::info!(%asset, %epoch, "all replicas of the asset are placed")
            }
            RepairEvent::PlacementRefused { asset, refused } => {
                tracing::debug!(%asset, %refused, "placement not recorded")
            }
            RepairEvent::AssetDamaged(asset) => {
                let videos = self.meta.stale().state.view().videos_of(asset, u32::MAX);
                let videos = videos.unwrap_or_else(|error| {
                    tracing::error!(%asset, %error, "cannot read the videos of a damaged asset");
                    Vec::new()
                });
                for video in videos {
                    let advice = "some chunks are missing on all nodes; see `vsctl status`";
                    tracing::error!(
                        %asset,
                        video = %video.id,

                        "video damaged: {advice}"
                    );
                }
            }
            RepairEvent::AssetRecovered(asset) => tracing::info!(%asset, "asset is complete again"),
            RepairEvent::DamageRefused { asset, refused } => {
                tracing::debug!(%asset, %refused, "damage not recorded");
            }
            RepairEvent::JobRefused(refused) => tracing::debug!(%refused, "job not recorded"),
            RepairEvent::ObjectLost(key) => {
                tracing::error!(asset = %key.asset, %key, "video damaged: an object in its tier is missing or changed")
            }
            RepairEvent::Migrated { asset, scheme, tier } => {
                let scheme = scheme_label(&self.meta.local().view(), scheme, tier)
                    .unwrap_or_else(|error| error.to_string());
                tracing::info!(%asset, %scheme, "redundancy scheme changed")
            }
            RepairEvent::MigrationFailed(failure) => {
                tracing::warn!(%failure, "redundancy migration failed; will retry")
            }
            RepairEvent::Shrunk { asset, saved_bytes } => {
                tracing::info!(%asset, saved_bytes, "the original is now rebuilt from its tracks")
            }
            RepairEvent::NotShrunk { asset, why, is_final: true } => {
                tracing::info!(%asset, why, "keeping the stored original")
            }
            RepairEvent::NotShrunk { asset, why, is_final: false } => {
                tracing::warn!(%asset, why, "cannot derive the original; will retry")
            }
            RepairEvent::MigrationScanFailed(Unavailable(failure)) => {
                self.log_background_failure("scan for assets to migrate", failure)
            }
            RepairEvent::NodeJobRefused { job, refused } => {
                tracing::debug!(%job, %refused, "job step refused")
            }
            RepairEvent::NodeJobsFailed(Unavailable(failure)) => {
                self.log_background_failure("advance the node jobs", failure)
            }
            RepairEvent::UploadStepRetried(failure) => {
                tracing::debug!(%failure, "upload step failed; will retry")
            }
            RepairEvent::BackgroundWorkFailed { work, failure } => {
                self.log_background_failure(work.as_str(), failure)
            }
        }
    }
}
