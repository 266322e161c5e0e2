//! Sends chunks to nodes, and asks nodes which chunks they have.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures::{StreamExt, stream};
use tokio::time::timeout;
use vs_client::connect::{
    Client, Connector,
    chain::{ChainBody, ChainLine, ChainPut, ChainStatus},
    chunk::{ChunkClient, ChunkError, PutHeaders},
};
use vs_core::{
    hash::ChunkHash,
    id::{AssetId, NodeId},
    site::{Site, SiteKind},
    state::ReplicaState,
    sync::lock,
};
use vs_wire::{ChunkCheckResult, v1};
use vsd_base::{boxed, metrics::Metrics, steps};
use vsd_core_cluster::cluster::{
    ChunkQuery, PutError, PutOptions,
    io::{ChainAnswer, ChainAnswers},
    write::PUT_TIMEOUT,
};
use vsd_core_engine::storage::{ChunkTally, Put, VerifiedChunk, WriteError, WriteHints};
use vsd_meta::Meta;
use vsd_store::storage::{relay::ChainSender, store::ChunkStore};

/// How long a node may take to accept a connection, and to look into its index for background work.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);
/// How long it may take to read and hash one chunk on a busy disk.
const CHUNK_READ_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a node that did not answer is not asked again.
const UNREACHABLE_BACKOFF: Duration = Duration::from_secs(3);
/// Chunks looked up, and chunks read, in one call.
const LOOKUP_BATCH_MAX: usize = 4_096;
const READ_BATCH_MAX: usize = 32;

/// Asks nodes which chunks they have, over connections that it keeps open. Cheap to clone.
#[derive(Clone, Debug)]
pub struct ChunkQueryClient {
    connector: Connector,
    connections: Arc<Mutex<HashMap<String, NodeConnection>>>,
    lookup_timeout: Duration,
}

/// A copy of a chunk that its node has tried to read.
#[derive(Clone, Debug)]
pub struct CheckedCopy {
    pub chunk: ChunkHash,
    pub dir: Arc<CheckedDir>,
    pub state: ReplicaState,
}

/// The hardware beneath a chunk directory.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CheckedDir {
    /// As the node has detected it. Backups are compared with this.
    pub site: Site,
    /// As the owner has corrected it with `storage.disk_names`. The library's own copies are compared by this.
    pub named_site: Site,
}

impl CheckedDir {
    /// `disk` has the names of its devices, joined by `+`, and is empty if they are not known.
    fn new(machine: &str, disk: &str, site: Option<&v1::Site>) -> Self {
        let machine = BTreeSet::from([machine.to_owned()]);
        let site =
            site.map_or_else(|| Site { machine: machine.clone(), ..Site::default() }, Site::from);
        if disk.is_empty() || site.kind == SiteKind::Volatile {
            return Self { named_site: site.clone(), site };
        }

        let devices = disk.split('+').map(str::to_owned).collect();
        Self {
            site,
            named_site: Site { machine, devices, kind: SiteKind::Identified, ..Site::default() },
        }
    }
}

#[derive(Clone, Debug)]
enum NodeConnection {
    Connected(Client),
    /// The node did not respond, and is not retried for a while.
    Unreachable(Instant),
}

impl ChunkQueryClient {
    pub fn new(connector: &Connector) -> Self {
        Self::with_timeout(connector, LOOKUP_TIMEOUT)
    }

    /// A client with its own time limit for a lookup in an index.
    pub fn with_timeout(connector: &Connector, lookup_timeout: Duration) -> Self {
        Self { connector: connector.clone(), connections: Arc::default(), lookup_timeout }
    }

    /// Which of these chunks the node at `addr` has; [`ReplicaState::Unknown`] without a response.
    #[boxed]
    pub async fn query_chunks(
        &self,
        query: ChunkQuery,
        addr: &str,
        hashes: &[ChunkHash],
    ) -> Vec<ReplicaState> {
        let batch_max = if query.verify_data { READ_BATCH_MAX } else { LOOKUP_BATCH_MAX };
        let mut statuses = Vec::with_capacity(hashes.len());
        for some in hashes.chunks(batch_max) {
            match self.send_query(query, addr, some, false).await.map(|response| response.states) {
                Ok(states) if states.len() == some.len() => {
                    statuses.extend(states.iter().map(|state| replica_state((*state).into())))
                }
                Ok(_) => statuses.extend(some.iter().map(|_| ReplicaState::Unknown)),
                Err(why) => {
                    tracing::debug!(addr, why, "cannot query the chunks of a node");
                    self.mark_unreachable(addr);
                    statuses.resize(hashes.len(), ReplicaState::Unknown);
                    break;
                }
            }
        }
        statuses
    }

    /// Has the node at `addr` read every copy of these chunks that it has.
    ///
    /// # Errors
    /// When it does not answer for all of them. The text says why.
    #[boxed]
    pub async fn check_copies(
        &self,
        node: NodeId,
        addr: &str,
        asset: AssetId,
        hashes: &[ChunkHash],
    ) -> Result<Vec<CheckedCopy>, String> {
        let query = ChunkQuery { node, asset, log_index: 0, verify_data: true };
        let mut copies = Vec::new();
        for some in hashes.chunks(READ_BATCH_MAX) {
            let response = self.send_query(query, addr, some, true).await;
            let response = response.inspect_err(|_| self.mark_unreachable(addr))?;
            if response.machine.is_empty() {
                return Err("it runs an older release".to_owned());
            }

            for dir in response.dirs {
                let checked =
                    Arc::new(CheckedDir::new(&response.machine, &dir.disk, dir.site.as_ref()));
                for (chunk, state) in some.iter().zip(dir.states) {
                    copies.push(CheckedCopy {
                        chunk: *chunk,
                        dir: checked.clone(),
                        state: replica_state(state.into()),
                    });
                }
            }
        }

        copies.retain(|copy| copy.state != ReplicaState::Missing);
        Ok(copies)
    }

    /// The tally of the asset on the node at `addr`, if it gives one.
    #[boxed]
    pub(crate) async fn query_tally(&self, query: ChunkQuery, addr: &str) -> Option<ChunkTally> {
        let response = self.send_query(query, addr, &[], false).await;
        let tally = response.inspect_err(|_| self.mark_unreachable(addr)).ok()?.tally?;
        Some(ChunkTally { chunks: tally.chunks, hash_sum: tally.hash_sum })
    }

    /// Asks for these chunks, or for the tally if there are none.
    async fn send_query(
        &self,
        query: ChunkQuery,
        addr: &str,
        hashes: &[ChunkHash],
        with_dirs: bool,
    ) -> Result<v1::CheckChunksResponse, String> {
        let ChunkQuery { node, asset, log_index: index, verify_data: deep } = query;
        let client = self.client(addr).await?;
        let with_tally = hashes.is_empty();
        let many = u32::try_from(hashes.len()).unwrap_or(u32::MAX);
        let hashes = hashes.iter().flat_map(|hash| hash.0).collect();
        let deadline = if deep {
            self.lookup_timeout + CHUNK_READ_TIMEOUT * many
        } else {
            self.lookup_timeout
        };
        let request =
            v1::CheckChunksRequest { asset: asset.0, hashes, index, deep, with_tally, with_dirs };

        match timeout(deadline, client.admin().check_chunks(request)).await {
            Ok(Ok(answer)) => match answer.into_inner() {
                // the address may belong to another node now
                v1::CheckChunksResponse { node: who, .. } if who != node.0 => {
                    Err(format!("the address now belongs to {}", NodeId(who)))
                }
                response => Ok(response),
            },
            Ok(Err(status)) => Err(status.message().to_owned()),
            Err(_) => Err("timed out".to_owned()),
        }
    }

    async fn client(&self, addr: &str) -> Result<Client, String> {
        match self.known().get(addr) {
            Some(NodeConnection::Connected(client)) => return Ok(client.clone()),
            Some(NodeConnection::Unreachable(since)) if since.elapsed() < UNREACHABLE_BACKOFF => {
                return Err("recently unreachable".to_owned());
            }
            _ => {}
        }

        let client = Client::connect(&self.connector, &[addr.to_owned()], CONNECT_TIMEOUT).await;
        let client = client.map_err(|failure| failure.to_string())?;
        self.known().insert(addr.to_owned(), NodeConnection::Connected(client.clone()));
        Ok(client)
    }

    fn mark_unreachable(&self, addr: &str) {
        let mut known = self.known();
        let is_backing_off = matches!(
            known.get(addr),
            Some(NodeConnection::Unreachable(since)) if since.elapsed() < UNREACHABLE_BACKOFF
        );
        if !is_backing_off {
            known.insert(addr.to_owned(), NodeConnection::Unreachable(Instant::now()));
        }
    }

    fn known(&self) -> MutexGuard<'_, HashMap<String, NodeConnection>> {
        lock(&self.connections)
    }
}

fn replica_state(checked: ChunkCheckResult) -> ReplicaState {
    match checked {
        ChunkCheckResult::Missing => ReplicaState::Missing,
        ChunkCheckResult::Stored => ReplicaState::Stored,
        ChunkCheckResult::Damaged => ReplicaState::Damaged,
        // also while the disk is busy or a delete is in flight
        ChunkCheckResult::Unreadable => ReplicaState::Unknown,
    }
}

/// Sends chunks to nodes for one kind of work, and counts them; cheap to clone.
#[derive(Clone, Debug)]
pub struct ChunkSender {
    client: ChunkClient,
    meta: Meta,
    store: Arc<ChunkStore>,
    counts: Arc<SendCounts>,
}

#[derive(Debug, Default)]
struct SendCounts {
    puts: AtomicU64,
    acks: AtomicU64,
    relayed: AtomicU64,
    /// New replicas and their bytes, by purpose.
    moved: Mutex<BTreeMap<&'static str, (u64, u64)>>,
}

impl ChunkSender {
    pub fn new(client: ChunkClient, meta: Meta, store: Arc<ChunkStore>) -> Self {
        Self { client, meta, store, counts: Arc::default() }
    }

    /// Writes a chunk to a node; durable when this returns.
    #[boxed]
    pub(crate) async fn put(
        &self,
        node: NodeId,
        asset: AssetId,
        hash: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
        deadline: Duration,
    ) -> Result<(), ChunkError> {
        let Some(addr) = self.node_addr(node) else {
            return Err(ChunkError::Unavailable {
                addr: node.to_string(),
                why: "has no known address".to_owned(),
            });
        };
        self.counts.puts.fetch_add(1, Relaxed);

        record_step("put", node, hash, || format!("{} bytes", bytes.len()));

        let headers = headers_for(node, terms);
        let is_first_own_copy = node == self.meta.node()
            && terms.crc.is_some()
            && self.store.chunk_bytes(asset, hash).is_none();
        let put = if is_first_own_copy {
            let storing = timeout(deadline, self.put_own_copy(&addr, asset, hash, bytes, terms));
            storing.await.unwrap_or_else(|_| Err(unavailable(&addr, "its disk is not responding")))
        } else {
            self.client.put(&addr, headers, asset, hash, bytes, deadline).await.map(drop)
        };
        put.inspect_err(|error| record_step("failed", node, hash, || error.to_string()))?;
        record_step("durable", node, hash, String::new);
        self.counts.acks.fetch_add(1, Relaxed);
        Ok(())
    }

    /// Sends a chunk into a chain, which counts as a PUT to each of its nodes.
    pub(crate) fn put_chain(
        &self,
        chain: Vec<NodeId>,
        asset: AssetId,
        hash: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
        deadline: Duration,
    ) -> ChainAnswers<'_> {
        self.counts.puts.fetch_add(chain.len() as u64, Relaxed);
        let answers = self.send_chain(chain, asset, hash, ChainBody::whole(bytes), terms, deadline);

        let count = move |(node, result): &ChainAnswer| match result {
            Ok(()) => {
                record_step("durable", *node, hash, String::new);
                self.counts.acks.fetch_add(1, Relaxed);
            }
            Err(error) => record_step("failed", *node, hash, || error.to_string()),
        };
        answers.inspect(count).boxed()
    }

    /// Sends a chunk to the first node of a chain. There are no answers unless that is a member.
    fn send_chain(
        &self,
        mut chain: Vec<NodeId>,
        asset: AssetId,
        hash: ChunkHash,
        body: ChainBody,
        terms: PutOptions,
        deadline: Duration,
    ) -> ChainAnswers<'static> {
        let Some(addr) = chain.first().and_then(|first| self.member_addr(*first)) else {
            return stream::empty().boxed();
        };
        let first = chain.remove(0);
        record_step("put", first, hash, String::new);

        let put =
            ChainPut { addr, headers: headers_for(first, terms), next: chain, asset, hash, body };
        let answer_of = |ChainLine { node, status }| match status {
            ChainStatus::Durable => (node, Ok(())),
            ChainStatus::Full => (node, Err(PutError::Full(format!("{node} is full")))),
            ChainStatus::Failed => {
                (node, Err(PutError::Failed(format!("{node} failed in a chain"))))
            }
        };

        self.client.put_chain(put, deadline).map(answer_of).boxed()
    }

    fn member_addr(&self, node: NodeId) -> Option<String> {
        let record = self.meta.stale().state.view().node(node).ok()??;
        if record.removed { None } else { Some(record.spec.addr) }
    }

    /// Stores a new chunk of an upload on this node, without the three copies in memory that HTTP would cost.
    async fn put_own_copy(
        &self,
        addr: &str,
        asset: AssetId,
        hash: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
    ) -> Result<(), ChunkError> {
        let chunk =
            VerifiedChunk::receive(bytes, hash, terms.crc).map_err(|why| unavailable(addr, why))?;

        // The index comes first, so that garbage collection does not delete a replica that the upload counts on.
        self.store.record_sender_index(asset, terms.log_index);

        // The upload may read its own copy again, so that stays in the page cache.
        let hints = WriteHints { is_more_coming: terms.is_more_coming, bypasses_cache: false };
        match self.store.put(Put { asset, chunk, frees_space: terms.frees_space, hints }).await {
            Ok(_) => Ok(()),
            Err(WriteError::Full) => Err(ChunkError::Full { addr: addr.to_owned() }),
            Err(why) => Err(unavailable(addr, why)),
        }
    }

    /// Counts a new replica, for this purpose.
    pub(crate) fn record_copy(&self, kind: &'static str, bytes: u64) {
        let mut moved = lock(&self.counts.moved);
        let (copies, sum) = moved.entry(kind).or_default();
        *copies += 1;
        *sum += bytes;
    }

    /// The address of a node by the local state; `None` if it is unknown or the state cannot be
    /// read.
    pub fn node_addr(&self, node: NodeId) -> Option<String> {
        let record = self.meta.stale().state.view().node(node).ok()??;
        Some(record.spec.addr)
    }

    /// How many chunks this node has passed on in chains.
    pub fn relayed_chunks(&self) -> u64 {
        self.counts.relayed.load(Relaxed)
    }

    /// Adds the counts to `to`, with `work` in their names.
    pub fn metrics(&self, work: &str, to: &mut Metrics) {
        to.total(
            &format!("{work}_puts_total"),
            "PUTs of chunks sent to nodes.",
            self.counts.puts.load(Relaxed),
        );
        to.total(
            &format!("{work}_acks_total"),
            "Chunk PUTs acknowledged as durable.",
            self.counts.acks.load(Relaxed),
        );

        let moved = lock(&self.counts.moved).clone();
        to.by(
            "kind",
            "moved_copies_total",
            "Replicas moved.",
            moved.iter().map(|(kind, sums)| (kind, sums.0)),
        );
        to.by(
            "kind",
            "moved_bytes_total",
            "Bytes written when moving replicas.",
            moved.iter().map(|(kind, sums)| (kind, sums.1)),
        );
    }
}

impl ChainSender for ChunkSender {
    fn pass_on(
        &self,
        chain: Vec<NodeId>,
        asset: AssetId,
        hash: ChunkHash,
        body: ChainBody,
        terms: PutOptions,
    ) -> ChainAnswers<'static> {
        if !chain.is_empty() {
            self.counts.relayed.fetch_add(1, Relaxed);
        }
        self.send_chain(chain, asset, hash, body, terms, PUT_TIMEOUT)
    }
}

fn headers_for(node: NodeId, terms: PutOptions) -> PutHeaders {
    let PutOptions { log_index, frees_space, crc, cached_on, .. } = terms;
    PutHeaders { node, index: log_index, frees_space, crc, cached_on }
}

/// Records a message of a chunk for `vsctl lab consensus`.
fn record_step(kind: &'static str, peer: NodeId, hash: ChunkHash, detail: impl FnOnce() -> String) {
    steps::record(kind, || v1::Step {
        peer: Some(peer.0),
        chunk: hash.to_string(),
        detail: detail(),
        ..v1::Step::default()
    });
}

fn unavailable(addr: &str, why: impl std::fmt::Display) -> ChunkError {
    ChunkError::Unavailable { addr: addr.to_owned(), why: why.to_string() }
}
