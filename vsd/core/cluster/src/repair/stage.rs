//! An in-memory cluster for tests of the leader: the real state machine, fake nodes and a fake
//! clock.

use std::{
    collections::{BTreeMap, BTreeSet},
    future::{pending, poll_fn},
    sync::{Arc, Mutex, MutexGuard},
    task::Poll,
    time::Duration,
};

use bytes::Bytes;
use futures::{executor::LocalPool, task::LocalSpawnExt};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{ChunkHash, Hash},
    id::{AssetId, Ballot, NodeId},
    manifest::{ChunkRef, ORIGINAL_TRACK},
    read::gather::{ChunkSource, FetchError},
    state::{NodeState, ReplicaState},
    sync::lock,
};
use vsd_core_engine::storage::ChunkTally;
use vsd_core_state::{
    meta::{
        AssetChanges, Command, LayoutCache, MemKvStore, TableError, View,
        table::{
            AssetRecord, JobRecord, LeaderTerm, Redundancy, Response, SourceInfo, tiers::TierRecord,
        },
    },
    testing::{TestMeta, begin, code, commit, part_of, put, track_of, upload_id, video_id},
};

use super::executor::Repairer;
use crate::cluster::{
    io::{
        ChunkQuery, MetaState, NodeHost, OpenTier, PutError, PutOptions, RepairEvent, Unavailable,
    },
    view::{ClusterNode, ClusterView, FullNodeReport},
};

/// The cluster as its leader sees it. Clones share it.
#[derive(Clone)]
pub(crate) struct TestCluster {
    inner: Arc<Mutex<TestClusterInner>>,
    layouts: LayoutCache,
}

/// The command at which the leader crashes, and whether it is applied.
type CrashPoint = (fn(&Command) -> bool, bool);

struct TestClusterInner {
    meta: TestMeta,
    view: ClusterView,
    held: BTreeMap<ChunkHash, (Bytes, BTreeSet<NodeId>)>,
    now: Duration,
    /// Sleeps never end later than this.
    until: Duration,
    /// Where the leader crashes.
    crash_at: Option<CrashPoint>,
    proposed: Vec<Command>,
    queried: BTreeSet<AssetId>,
    queried_chunks: usize,
    chunks_of: BTreeMap<AssetId, [ChunkHash; 2]>,
    gives_tallies: bool,
    fails_puts: bool,
    has_viewers: bool,
    /// The assets for which a tally is awaited.
    tallying: BTreeSet<AssetId>,
    /// The largest size that `tallying` has had since the first commit of a placement.
    max_assets_tallying: usize,
}

impl TestCluster {
    /// A cluster with this many nodes, led by the first one.
    pub(crate) fn of(nodes: u8) -> Self {
        let meta = TestMeta::of(nodes);
        let node = |id| ClusterNode { state: NodeState::Up, ..ClusterNode::unknown(NodeId(id)) };
        let epoch = meta.view().current_epoch().expect("readable").expect("bootstrapped");
        let view = ClusterView {
            leader: Some(NodeId(1)),
            epoch,
            nodes: (1..=nodes.into()).map(node).collect(),
        };
        let zero = Duration::ZERO;
        let inner = TestClusterInner {
            meta,
            view,
            held: BTreeMap::new(),
            now: zero,
            until: zero,
            crash_at: None,
            proposed: vec![],
            queried: BTreeSet::new(),
            queried_chunks: 0,
            chunks_of: BTreeMap::new(),
            gives_tallies: true,
            fails_puts: false,
            has_viewers: true,
            tallying: BTreeSet::new(),
            max_assets_tallying: 0,
        };
        Self { inner: Arc::new(Mutex::new(inner)), layouts: LayoutCache::default() }
    }

    fn inner(&self) -> MutexGuard<'_, TestClusterInner> {
        lock(&self.inner)
    }

    /// Applies a command of another node.
    pub(crate) fn run(&self, command: Command) {
        let response = self.inner().meta.run(command);
        assert!(code(&response).is_none(), "{response:?}");
    }

    /// Adds a video with two tracks of one chunk each, stored on every node of the layout.
    pub(crate) fn add_video(&self, n: u8) -> AssetId {
        let mut inner = self.inner();
        let asset = inner.meta.open(begin(n));
        inner.chunks_of.insert(asset, [n, 100 + n].map(|byte| Hash::of(&[byte])));
        let ballot = Ballot(1);
        let nodes =
            inner.meta.view().current_layout().expect("readable").expect("bootstrapped").nodes;
        let nodes: BTreeSet<_> = nodes.iter().map(|node| node.id).collect();

        let mut part = |name, byte: u8| {
            let hash = Hash::of(&[byte]);
            inner.held.insert(hash, (Bytes::from(vec![byte]), nodes.clone()));
            part_of(name, 0, vec![ChunkRef { hash, bytes: 1 }])
        };
        let original = part(ORIGINAL_TRACK, n);
        let video = part("v0", 100 + n);

        let track = Box::new(track_of(ORIGINAL_TRACK, ballot, std::slice::from_ref(&original), n));
        let upload = upload_id(n);
        let source = SourceInfo::default();
        for command in [
            Command::UploadReceived { upload, ballot, sha256: Hash::of(&[n]), bytes: 1 },
            put(asset, ballot, &original),
            Command::OriginalStored { upload, ballot, source, track, sidecars: Vec::new() },
            put(asset, ballot, &video),
            commit(n, vec![track_of("v0", ballot, &[video], 100 + n)], ballot),
        ] {
            let response = inner.meta.run(command);
            assert!(code(&response).is_none(), "{response:?}");
        }
        asset
    }

    /// The node loses both chunks of video `n`.
    pub(crate) fn lose_video(&self, n: u8, node: NodeId) {
        for byte in [n, 100 + n] {
            self.inner().held.get_mut(&Hash::of(&[byte])).expect("it was added").1.remove(&node);
        }
    }

    /// The assets about which nodes have been asked since the last call.
    pub(crate) fn take_queried(&self) -> BTreeSet<AssetId> {
        std::mem::take(&mut self.inner().queried)
    }

    /// How many single replicas nodes have been asked for.
    pub(crate) fn queried_chunks(&self) -> usize {
        self.inner().queried_chunks
    }

    /// The most assets whose tallies were asked for at the same time, after the survey and the first commit.
    pub(crate) fn max_assets_tallying(&self) -> usize {
        self.inner().max_assets_tallying
    }

    /// From now on the nodes behave like those of a release without tallies.
    pub(crate) fn refuse_tallies(&self) {
        self.inner().gives_tallies = false;
    }

    /// From now on no node stores a chunk.
    pub(crate) fn fail_puts(&self) {
        self.inner().fails_puts = true;
    }

    pub(crate) fn end_all_playback(&self) {
        self.inner().has_viewers = false;
    }

    /// Leaves only the replicas that the current layout places.
    pub(crate) fn collect_garbage(&self, asset: AssetId) {
        let width = self.asset(asset).scheme.width();
        let mut inner = self.inner();
        let layout = inner.meta.view().current_layout().expect("readable").expect("bootstrapped");
        for chunk in inner.chunks_of[&asset] {
            inner.held.get_mut(&chunk).expect("it was added").1 =
                layout.slot_nodes(&chunk).take(width).collect();
        }
    }

    /// Sets the number of replicas that video `n` should have.
    pub(crate) fn set_copies(&self, n: u8, copies: u8) {
        let redundancy = Redundancy::Replicate(copies);
        self.run(Command::RedundancySet { video: video_id(n), redundancy });
    }

    pub(crate) fn set_layout(&self, ids: &[u64]) {
        let mut inner = self.inner();
        inner.meta.set_layout(ids);
        inner.view.epoch = inner.view.epoch.next();
    }

    pub(crate) fn set_condition(&self, node: u64, state: NodeState) {
        let mut inner = self.inner();
        let node = inner
            .view
            .nodes
            .iter_mut()
            .find(|known| known.id == NodeId(node))
            .expect("it is known");
        node.state = state;
    }

    /// The leader crashes before or after this command is applied.
    pub(crate) fn crash_leader_at(&self, crash_at: fn(&Command) -> bool, applied: bool) {
        self.inner().crash_at = Some((crash_at, applied));
    }

    /// Re-elects node 1 in a new term, and cancels any planned crash.
    pub(crate) fn elect_again(&self) {
        self.inner().crash_at = None;
        let term = self.state().view().clock().expect("readable").term.term + 1;
        self.run(Command::Tick { term: LeaderTerm::new(term, NodeId(1)), elapsed_ms: 1 });
    }

    /// Lets the sleeps of the next `secs` seconds end.
    pub(crate) fn allow_sleeps(&self, secs: u64) {
        let mut inner = self.inner();
        inner.until = inner.now + Duration::from_secs(secs);
    }

    /// Runs a new leader for this long. Returns the commands that it proposed.
    pub(crate) fn run_leader<F: Future<Output = ()>>(
        &self,
        work: impl FnOnce(Arc<Repairer<Self>>) -> F + 'static,
        secs: u64,
    ) -> Vec<Command> {
        self.allow_sleeps(secs);
        self.inner().proposed.clear();
        let mut pool = LocalPool::new();
        let repairer = Arc::new(Repairer::new(self.clone()));
        let working = async move { work(repairer).await };
        pool.spawner().spawn_local(working).expect("the pool is there");
        pool.run_until_stalled();
        std::mem::take(&mut self.inner().proposed)
    }

    pub(crate) fn state(&self) -> TestState {
        let meta = &self.inner().meta;
        TestState { tables: meta.tables.clone(), index: meta.index, changes: meta.changes.clone() }
    }

    pub(crate) fn asset(&self, id: AssetId) -> AssetRecord {
        self.inner().meta.asset(id)
    }

    pub(crate) fn jobs(&self) -> Vec<JobRecord> {
        self.state().view().jobs(None, 100).expect("readable")
    }
}

pub(crate) struct TestState {
    tables: MemKvStore,
    index: u64,
    changes: AssetChanges,
}

impl MetaState for TestState {
    fn view(&self) -> View<'_> {
        View::new(&self.tables)
    }

    fn applied_index(&self) -> Result<u64, TableError> {
        Ok(self.index)
    }

    fn changed_assets(&self, after: u64) -> Result<Option<BTreeSet<AssetId>>, TableError> {
        self.changes.after(after).map(|changes| changes.assets(self.view())).transpose()
    }
}

impl ChunkSource for TestCluster {
    async fn get(&self, node: NodeId, _: AssetId, chunk: ChunkHash) -> Result<Bytes, FetchError> {
        let inner = self.inner();
        let held = inner.held.get(&chunk).filter(|(_, nodes)| nodes.contains(&node));
        held.map(|(bytes, _)| bytes.clone())
            .ok_or_else(|| FetchError::Absent(format!("{node} has no {chunk}")))
    }

    fn report_corrupt(&self, _: NodeId, _: AssetId, _: ChunkHash) {}

    async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        Some(work())
    }
}

impl NodeHost for TestCluster {
    type State = TestState;

    fn node_id(&self) -> NodeId {
        NodeId(1)
    }

    fn now(&self) -> Duration {
        self.inner().now
    }

    fn wall_ms(&self) -> u64 {
        u64::try_from(self.now().as_millis()).expect("not that long")
    }

    /// The cluster's clock advances too.
    async fn sleep(&self, wait: Duration) {
        let is_over = {
            let mut inner = self.inner();
            inner.now += wait;
            inner.meta.advance_ms(u64::try_from(wait.as_millis()).expect("not that long"));
            inner.now > inner.until
        };
        if is_over {
            pending::<()>().await;
        }
    }

    fn cluster_view(&self) -> Arc<ClusterView> {
        Arc::new(self.inner().view.clone())
    }

    fn may_have_viewers(&self) -> bool {
        self.inner().has_viewers
    }

    fn leader_term(&self) -> Option<LeaderTerm> {
        self.inner().meta.view().clock().ok().map(|clock| clock.term)
    }

    fn incarnation(&self) -> u64 {
        0
    }

    fn layouts(&self) -> &LayoutCache {
        &self.layouts
    }

    async fn linearizable_state(&self) -> Result<TestState, Unavailable> {
        Ok(self.state())
    }

    fn local_state(&self) -> TestState {
        self.state()
    }

    async fn propose(&self, command: Command) -> Result<Response, Unavailable> {
        let (response, crash_at) = {
            let mut inner = self.inner();
            let crash_at = inner.crash_at.filter(|(crash_at, _)| crash_at(&command));
            inner.proposed.push(command.clone());
            let is_applied = crash_at.is_none_or(|(_, applied)| applied);
            (is_applied.then(|| inner.meta.run(command)), crash_at.is_some())
        };
        match response {
            Some(response) if !crash_at => Ok(response),
            _ => pending().await,
        }
    }

    async fn query_chunks(&self, query: ChunkQuery, chunks: &[ChunkHash]) -> Vec<ReplicaState> {
        let mut inner = self.inner();
        inner.queried.insert(query.asset);
        inner.queried_chunks += chunks.len();
        let has =
            |chunk| inner.held.get(chunk).is_some_and(|(_, nodes)| nodes.contains(&query.node));
        chunks
            .iter()
            .map(|chunk| if has(chunk) { ReplicaState::Stored } else { ReplicaState::Missing })
            .collect()
    }

    async fn query_tally(&self, query: ChunkQuery) -> Option<ChunkTally> {
        self.inner().tallying.insert(query.asset);

        // Other work goes on while a node responds, which takes much longer than a copy does here.
        let mut polls_left = 0..50;
        poll_fn(|context| {
            context.waker().wake_by_ref();
            if polls_left.next().is_some() { Poll::Pending } else { Poll::Ready(()) }
        })
        .await;

        let mut inner = self.inner();
        if inner.proposed.iter().any(|command| matches!(command, Command::AssetPlaced { .. })) {
            inner.max_assets_tallying = inner.max_assets_tallying.max(inner.tallying.len());
        }
        inner.tallying.remove(&query.asset);
        inner.queried.insert(query.asset);
        if !inner.gives_tallies {
            return None;
        }
        let chunks = inner.chunks_of.get(&query.asset)?;
        Some(chunks.iter().filter(|chunk| inner.held[*chunk].1.contains(&query.node)).collect())
    }

    async fn put_chunk(
        &self,
        node: NodeId,
        _: AssetId,
        chunk: ChunkHash,
        bytes: Bytes,
        _: PutOptions,
        _: Duration,
    ) -> Result<(), PutError> {
        if self.inner().fails_puts {
            return Err(PutError::Failed("the disk has failed".to_owned()));
        }
        self.inner().held.entry(chunk).or_insert_with(|| (bytes, BTreeSet::new())).1.insert(node);
        Ok(())
    }

    fn put_chain(
        &self,
        _: Vec<NodeId>,
        _: AssetId,
        _: ChunkHash,
        _: Bytes,
        _: PutOptions,
        _: Duration,
    ) -> crate::cluster::io::ChainAnswers<'_> {
        unreachable!("only uploads use chains")
    }

    async fn read_own_copy(&self, _: AssetId, _: ChunkHash) -> Option<Bytes> {
        None
    }

    async fn open_tier(&self, _: &TierRecord) -> Result<OpenTier, Failure> {
        Err(Failure::new(ErrorCode::NotSupported, "only the simulator has a store"))
    }

    fn report_full_nodes(&self, _: FullNodeReport) {}

    fn on_event(&self, _: RepairEvent<'_>) {}
}
