//! Implements what background tasks need from their node.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    id::{AssetId, NodeId},
    read::gather::{ChunkSource, FetchError},
    state::ReplicaState,
    sync::lock,
};
use vsd_core_cluster::{
    cluster::{
        ChunkQuery, ClusterView, FullNodeReport, MetaState, NodeHost, PutError, PutOptions,
        RepairEvent, Unavailable,
        io::{ChainAnswers, OpenTier},
    },
    tier::{
        client::{SHORT_RETRY_TIMEOUT, TierClient},
        objects::objects_of,
    },
};
use vsd_core_engine::storage::ChunkTally;
use vsd_core_state::{
    meta::{
        Command, LayoutCache,
        table::{ClientId, LeaderTerm, Response, tiers::TierRecord},
    },
    timing::Timing,
};

use super::{KnownLeader, Node};
use crate::{
    bucket::TIER,
    invariant::int1,
    kernel::Kernel,
    message::{NotProposed, Refused, Reply, Request, SentChunk},
    net::Endpoint,
    replica::Snapshot,
};

/// Time limits of a proposal and a read, including the time without a leader.
const PROPOSE_TIMEOUT: Duration = Duration::from_secs(10);
const READ_TIMEOUT: Duration = Duration::from_secs(5);
const LEADERLESS_MAX: Duration = Duration::from_millis(1_500);
const PAUSE: Duration = Duration::from_millis(20);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Time limits for reading and for checking chunks.
const GET_TIMEOUT: Duration = Duration::from_secs(5);
const LOOK_TIMEOUT: Duration = Duration::from_secs(5);
const CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// Chunks in one check.
const READ_MAX: usize = 32;

fn no_quorum() -> Unavailable {
    Unavailable(Failure::new(ErrorCode::NoQuorum, "nobody leads"))
}

impl Node {
    async fn await_leader(&self, until: Duration) -> KnownLeader {
        loop {
            match self.known_leader() {
                KnownLeader::Unknown if self.kernel().now() < until => {
                    self.kernel().sleep(POLL_INTERVAL).await
                }
                known_leader => return known_leader,
            }
        }
    }

    /// Commits a command, with or without a client session. A command without a session is repeated
    /// if its outcome is unknown, which all commands of nodes allow.
    pub(super) async fn propose_for(
        &self,
        client: Option<(ClientId, u64)>,
        command: Command,
    ) -> Result<Response, Unavailable> {
        let now = self.kernel().now();
        let until = now + PROPOSE_TIMEOUT;
        let leaderless_until = now + LEADERLESS_MAX;

        loop {
            let attempt = match self.await_leader(leaderless_until).await {
                KnownLeader::Me(_) => self.propose_here(client, command.clone()).await,
                KnownLeader::Other(leader) => {
                    self.forward(leader, client, command.clone(), until).await
                }
                KnownLeader::Unknown => return Err(no_quorum()),
            };
            match attempt {
                Ok(response) => return Ok(response),
                Err(_) if self.kernel().now() < until => self.kernel().sleep(PAUSE).await,
                Err(_) => {
                    return Err(Unavailable(Failure::new(
                        ErrorCode::Timeout,
                        "the outcome is unknown",
                    )));
                }
            }
        }
    }

    async fn forward(
        &self,
        leader: NodeId,
        client: Option<(ClientId, u64)>,
        command: Command,
        until: Duration,
    ) -> Result<Response, NotProposed> {
        let Some(machine) = self.machine_of(leader) else { return Err(NotProposed::NotLeader) };
        let within = until.saturating_sub(self.kernel().now());
        let asked =
            self.world.call(self.end(), machine, Request::Propose { client, command }, within);
        let deposed = async {
            while self.known_leader() == KnownLeader::Other(leader) {
                self.kernel().sleep(POLL_INTERVAL * 5).await;
            }
        };
        let asked = std::pin::pin!(asked);
        let deposed = std::pin::pin!(deposed);
        match futures::future::select(asked, deposed).await {
            futures::future::Either::Left((Ok(Reply::Proposed(answer)), _)) => answer,
            _ => Err(NotProposed::Unknown),
        }
    }

    pub(super) fn end(&self) -> Endpoint {
        Endpoint::Machine(self.machine.at)
    }

    /// The state for a linearizable read, and its index.
    pub(super) async fn read_at(&self) -> Result<(Snapshot, u64), Unavailable> {
        let now = self.kernel().now();
        let until = now + READ_TIMEOUT;
        let leaderless_until = now + LEADERLESS_MAX;

        loop {
            let index = match self.await_leader(leaderless_until).await {
                KnownLeader::Me(_) => self.own_index(),
                KnownLeader::Other(leader) => self.ask_index(leader, until).await,
                KnownLeader::Unknown => return Err(no_quorum()),
            };

            let now = self.kernel().now();
            if let Some(index) = index {
                let applied = self.applied.wait_for(|applied| *applied >= index);
                let applied = self.kernel().timeout(until.saturating_sub(now), applied).await;
                let slow =
                    || Unavailable(Failure::new(ErrorCode::Timeout, "the state is far behind"));
                applied.ok_or_else(slow)?;
                let state = self.snapshot();
                let index = state.applied_index()?;
                return Ok((state, index));
            }

            if now >= until {
                return Err(no_quorum());
            }
            self.kernel().sleep(PAUSE).await;
        }
    }

    /// As the daemon answers for a chunk in a tier, but without its caches.
    pub(super) async fn read_from_tier(
        &self,
        asset: AssetId,
        hash: ChunkHash,
    ) -> Result<Bytes, Refused> {
        let state = self.snapshot();
        let Ok(Some(asset)) = state.view().asset(asset) else { return Err(Refused::Absent) };
        for object in objects_of(&state.view(), &asset, TIER).map_err(|_| Refused::Failed)? {
            if let Some(chunk) = object.chunks.iter().find(|chunk| chunk.hash == hash) {
                let client = TierClient::open(self, TIER, SHORT_RETRY_TIMEOUT)
                    .await
                    .map_err(|_| Refused::Failed)?;
                return client.read_chunk(&object, *chunk).await.map_err(|_| Refused::Failed);
            }
        }
        Err(Refused::Absent)
    }

    async fn ask_index(&self, leader: NodeId, until: Duration) -> Option<u64> {
        let machine = self.machine_of(leader)?;
        let within = until.saturating_sub(self.kernel().now());
        match self.world.call(self.end(), machine, Request::ReadIndex, within).await {
            Ok(Reply::Index(index)) => index,
            _ => None,
        }
    }
}

impl ChunkSource for Node {
    async fn get(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> Result<Bytes, FetchError> {
        let silent = |why: &str| FetchError::Unavailable(format!("{node} {why}"));
        let Some(machine) = self.machine_of(node) else { return Err(silent("has no address")) };
        let request = Request::Get { to: node, asset, chunk };
        let answer = self.world.call(self.end(), machine, request, GET_TIMEOUT).await;
        got(node, answer.ok())
    }

    fn report_corrupt(&self, node: NodeId, asset: AssetId, chunk: ChunkHash) {
        let Some(machine) = self.machine_of(node) else { return };
        let world = Arc::clone(&self.world);
        let end = self.end();
        self.world.begin(self.process, async move {
            let check =
                Request::Check { to: node, asset, chunks: vec![chunk], index: 0, deep: true };
            // the result does not matter
            drop(world.call(end, machine, check, CHECK_TIMEOUT).await);
        });
    }

    async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        Some(work())
    }
}

/// A chunk from a node. It was checked when it was served (`int1::served`).
pub(crate) fn got(node: NodeId, answer: Option<Reply>) -> Result<Bytes, FetchError> {
    match answer {
        Some(Reply::Got(Ok(bytes))) => Ok(bytes),
        Some(Reply::Got(Err(Refused::Corrupt))) => {
            Err(FetchError::Corrupt(format!("{node} has a bad copy")))
        }
        Some(Reply::Got(Err(Refused::Absent))) => {
            Err(FetchError::Absent(format!("{node} does not have it")))
        }
        _ => Err(FetchError::Unavailable(format!("{node} does not answer"))),
    }
}

impl NodeHost for Node {
    type State = Snapshot;

    /// Every other node is one without SHA instructions.
    fn hash_lanes(&self) -> usize {
        if self.id.0.is_multiple_of(2) { 8 } else { 1 }
    }

    fn node_id(&self) -> NodeId {
        self.id
    }

    fn now(&self) -> Duration {
        self.kernel().now()
    }

    fn wall_ms(&self) -> u64 {
        self.world.wall_ms(self.machine.at)
    }

    async fn sleep(&self, wait: Duration) {
        // a day is longer than any case
        let kernel: &Kernel = self.kernel();
        kernel.sleep(wait.min(Duration::from_secs(86_400))).await;
    }

    fn timing(&self) -> &Timing {
        &super::TIMING
    }

    fn cluster_view(&self) -> Arc<ClusterView> {
        self.current_view()
    }

    fn leader_term(&self) -> Option<LeaderTerm> {
        if let KnownLeader::Me(term) = self.known_leader() { Some(term) } else { None }
    }

    fn incarnation(&self) -> u64 {
        0
    }

    fn layouts(&self) -> &LayoutCache {
        &self.layouts
    }

    async fn linearizable_state(&self) -> Result<Snapshot, Unavailable> {
        self.read_at().await.map(|(state, _)| state)
    }

    fn local_state(&self) -> Snapshot {
        self.snapshot()
    }

    async fn propose(&self, command: Command) -> Result<Response, Unavailable> {
        self.propose_for(None, command).await
    }

    async fn query_chunks(&self, question: ChunkQuery, chunks: &[ChunkHash]) -> Vec<ReplicaState> {
        let ChunkQuery { node, asset, log_index: index, verify_data: deep } = question;
        let mut held = Vec::with_capacity(chunks.len());
        let Some(machine) = self.machine_of(node) else {
            return vec![ReplicaState::Unknown; chunks.len()];
        };
        for some in chunks.chunks(if deep { READ_MAX } else { usize::MAX }) {
            let check = Request::Check { to: node, asset, chunks: some.to_vec(), index, deep };
            let answer = self.world.call(self.end(), machine, check, LOOK_TIMEOUT).await;
            match answer {
                Ok(Reply::Held(states)) if states.len() == some.len() => held.extend(states),
                _ => {
                    held.resize(chunks.len(), ReplicaState::Unknown);
                    break;
                }
            }
        }
        held
    }

    async fn query_tally(&self, question: ChunkQuery) -> Option<ChunkTally> {
        let request =
            Request::Tally { to: question.node, asset: question.asset, index: question.log_index };
        match self
            .world
            .call(self.end(), self.machine_of(question.node)?, request, LOOK_TIMEOUT)
            .await
        {
            Ok(Reply::Tally(tally)) => tally,
            _ => None,
        }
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
        if let Ok(Some(current)) = self.layouts.current(&self.snapshot().view()) {
            self.world.oracle.writing(asset, chunk, current.width());
        }

        let silent = |why: &str| PutError::Failed(format!("{node} {why}"));
        let Some(machine) = self.machine_of(node) else { return Err(silent("has no address")) };
        let bytes = if terms.crc.is_some() { self.damage_by_chance(bytes) } else { bytes };
        let request = Request::Put { to: node, asset, chunk, bytes, terms };
        match self.world.call(self.end(), machine, request, within).await {
            Ok(Reply::Put(Ok(()))) => Ok(()),
            Ok(Reply::Put(Err(Refused::Full))) => Err(PutError::Full(format!("{node} is full"))),
            Ok(_) => Err(silent("refused it")),
            Err(_) => Err(silent("does not answer")),
        }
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
        if let Ok(Some(current)) = self.layouts.current(&self.snapshot().view()) {
            self.world.oracle.writing(asset, chunk, current.width());
        }
        self.send_chain(chain, SentChunk { asset, chunk, bytes, terms }, within)
    }

    async fn read_own_copy(&self, asset: AssetId, chunk: ChunkHash) -> Option<Bytes> {
        let bytes = self.store()?.get(asset, chunk).await.ok()?;
        int1::served(&self.world, self.machine.at, chunk, &bytes);
        Some(bytes)
    }

    async fn open_tier(&self, _: &TierRecord) -> Result<OpenTier, Failure> {
        Ok(self.world.open_tier())
    }

    fn report_full_nodes(&self, found: FullNodeReport) {
        *lock(&self.full_node_report) = found;
    }

    fn on_event(&self, note: RepairEvent<'_>) {
        self.say(|| format!("notes {note:?}"));
    }
}
