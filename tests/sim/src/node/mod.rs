//! A simulated node. Replaces the daemon around the real code: it connects messages, clocks and
//! disks, and makes no decisions of its own.

pub(crate) mod boot;
mod chain;
mod copies;
mod gc;
pub(crate) mod host;
mod leader_tasks;
mod leadership;
pub(crate) mod maintenance;
mod serve;
mod shared_node;
mod store;
mod upload;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex, MutexGuard, OnceLock},
    time::Duration,
};

use futures::channel::oneshot;
use vs_core::{
    id::{NodeId, UploadId},
    sync::lock,
    unit::millis,
};
use vsd_core_cluster::cluster::{
    ClusterNode, ClusterView, FullNodeReport, health::FailureDetector,
};
use vsd_core_media::upload::{
    head_start::HeadStart, host::ProcessingStage, lease::DeclinedUploads,
};
use vsd_core_state::{
    meta::{LayoutCache, table::LeaderTerm},
    raft::timekeeper::Timekeeper,
    timing::Timing,
};

pub use self::store::Store;

use crate::{
    journal::Journal,
    kernel::{Kernel, ProcessId, Watched},
    machine::{Machine, machine_at},
    random::Stream,
    replica::{Replica, Snapshot},
    world::World,
};

/// A case lasts minutes, so its leader must become idle sooner, and survey all assets more often.
const TIMING: Timing =
    Timing { idle_after: Duration::from_secs(5), full_survey_factor: 20, ..Timing::STANDARD };

/// Without contact for this long there is no leader.
const SILENCE_MAX: Duration = Duration::from_millis(1_300);

/// The leader, as far as this node knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KnownLeader {
    Me(LeaderTerm),
    Other(NodeId),
    Unknown,
}

/// What the node knows about leaders.
#[derive(Debug, Default)]
struct Leadership {
    /// The highest known term, and its leader.
    term: LeaderTerm,
    /// When its leader was last heard.
    heard: Option<Duration>,
    /// As leader: when each node last answered.
    answered: BTreeMap<NodeId, Duration>,
}

/// Ends with its process.
pub struct Node {
    world: Arc<World>,
    machine: Arc<Machine>,
    process: ProcessId,
    id: NodeId,
    /// The known commit index, and the applied index.
    committed: Watched<u64>,
    applied: Watched<u64>,
    leadership: Mutex<Leadership>,
    cluster: Mutex<Arc<ClusterView>>,
    /// As leader.
    health: Mutex<FailureDetector>,
    timekeeper: Mutex<Option<Timekeeper>>,
    reports: Mutex<BTreeMap<NodeId, (u64, ClusterNode)>>,
    heartbeat: Watched<u64>,
    /// What waits for disk space.
    full_node_report: Mutex<FullNodeReport>,
    layouts: LayoutCache,
    store: OnceLock<Arc<Store>>,
    /// Uploads that are processed here, and those that were declined.
    finishing: Mutex<BTreeSet<UploadId>>,
    /// What this node is doing with them.
    upload_stages: Mutex<BTreeMap<UploadId, ProcessingStage>>,
    /// The uploads that this process has found still receiving, and has not begun to process.
    unused_ballots: Mutex<BTreeSet<UploadId>>,
    head_starts: Mutex<BTreeMap<UploadId, oneshot::Receiver<HeadStart>>>,
    left: Mutex<DeclinedUploads>,
    journal: Mutex<Journal>,
    rng: Mutex<Stream>,
}

impl std::fmt::Debug for Node {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Node")
            .field("id", &self.id)
            .field("machine", &self.machine.at)
            .finish_non_exhaustive()
    }
}

impl Node {
    fn new(world: Arc<World>, machine: Arc<Machine>, process: ProcessId, id: NodeId) -> Self {
        let now_ms = millis(world.kernel.now());
        let rng = Stream::of(world.seed(), &format!("node {} {now_ms}", machine.at));
        let applied = machine.kept().replica.applied();
        let journal_rng = Stream::of(world.seed(), &format!("journal {now_ms}"));
        let journal = Journal::open(machine.journal_disk.clone(), id, journal_rng);

        Self {
            world,
            machine,
            process,
            id,
            committed: Watched::new(applied),
            applied: Watched::new(applied),
            leadership: Mutex::default(),
            cluster: Mutex::default(),
            health: Mutex::new(FailureDetector::new(&Timing::STANDARD, now_ms)),
            timekeeper: Mutex::default(),
            reports: Mutex::default(),
            heartbeat: Watched::new(0),
            full_node_report: Mutex::default(),
            layouts: LayoutCache::default(),
            store: OnceLock::new(),
            finishing: Mutex::default(),
            upload_stages: Mutex::default(),
            unused_ballots: Mutex::default(),
            head_starts: Mutex::default(),
            journal: Mutex::new(journal),
            left: Mutex::default(),
            rng: Mutex::new(rng),
        }
    }

    #[must_use]
    pub fn id(&self) -> NodeId {
        self.id
    }

    #[must_use]
    pub fn process(&self) -> ProcessId {
        self.process
    }

    /// Whether others can reach it.
    #[must_use]
    pub fn listens(&self) -> bool {
        self.kernel().is_alive(self.process)
    }

    #[must_use]
    pub fn store(&self) -> Option<&Arc<Store>> {
        self.store.get()
    }

    #[must_use]
    pub fn applied(&self) -> u64 {
        self.applied.get()
    }

    fn kernel(&self) -> &Kernel {
        &self.world.kernel
    }

    fn leadership(&self) -> MutexGuard<'_, Leadership> {
        lock(&self.leadership)
    }

    /// This node's state.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        self.machine.kept().replica.snapshot()
    }

    /// The metadata journal, while this is the only machine.
    fn journal(&self) -> Option<MutexGuard<'_, Journal>> {
        (self.world.machines().len() == 1).then(|| lock(&self.journal))
    }

    fn replica(&self) -> Replica {
        self.machine.kept().replica.clone()
    }

    /// The machine with a node's address.
    fn machine_of(&self, node: NodeId) -> Option<usize> {
        use vsd_core_cluster::cluster::MetaState;
        let record = self.snapshot().view().node(node).ok()??;
        machine_at(&record.spec.addr)
    }

    fn say(&self, line: impl FnOnce() -> String) {
        self.world.trace.say(|| format!("{} {}", self.id, line()));
    }
}
