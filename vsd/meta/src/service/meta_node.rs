//! Opens log and state of a node, starts Raft on them, and makes sure that there is a cluster.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};

use futures::future::BoxFuture;
use openraft::{BasicNode, Config, ServerState, SnapshotPolicy};
use tokio::{runtime::Handle, sync::watch};
use tokio_util::sync::CancellationToken;
use vs_core::{
    erased::Erased,
    error::ErrorCode,
    id::{ClusterId, NodeId},
    unit::millis,
    version::COMMAND_VERSION,
};
use vs_wire::v1;
use vsd_base::{boxed, call::CommandOrigin, config::JournalMode, supervisor::Supervisor};
use vsd_core_cluster::cluster::FullNodeReport;
use vsd_core_state::{
    meta::{Command, LayoutCache},
    timing::Timing,
};

use super::{
    audit::AuditLog, cluster_view::ClusterMonitor, housekeeping::Housekeeping,
    journal_barrier::JournalBarrier, leader_tasks::LeaderTasks,
};
use crate::{
    raft::{
        clock::LeaderClock,
        database::{OpenError, check_log_matches_state},
        elections::Elections,
        leadership::{self, CurrentLeader, Leadership},
        log::RaftLog,
        network::NetworkFactory,
        peers::{PeerError, PeerIdentity, Peers},
        propose::{self, Proposals},
        quorum,
        read_index::{ReadBarrier, ReadIndexWorker},
        rebuild::rebuild_state_if_damaged,
        rollback::{DiskEvidence, RollbackGuard},
        snapshot_transfer::SnapshotReceiver,
        standing::StandingGuard,
        state::{Raft, StateStore},
        types::MetaError,
    },
    sealing::SealingKeys,
    tls::node::NodeTls,
};

/// How long a cluster of one may take to elect itself.
const LEADER_TIMEOUT: Duration = Duration::from_secs(30);
/// How long another node may take to store entries: openraft's heartbeat interval. The heartbeats
/// themselves are sent by [`Elections`].
const APPEND_TIMEOUT_MS: u64 = 10_000;
/// openraft's election timeouts, in percent of ours. They say how long a vote may take to become
/// durable, for how long after hearing of a leader a node votes for no other, and for how long after
/// hearing a quorum a leader takes commands. [`Elections`] decides when an election starts.
const VOTE_TIMEOUT_PERCENT: u64 = 63;
/// How long a piece of a snapshot may take: 9 kB/s is enough.
const SNAPSHOT_PIECE_MS: u64 = 30_000;

/// How to open the metadata of a node.
#[derive(Clone, Debug)]
pub struct MetaOptions {
    /// The folder; made when it is not there.
    pub dir: PathBuf,
    pub cluster: ClusterId,
    /// As of when the node was admitted. Once there is a state, its incarnation counts.
    pub incarnation: u64,
    pub node: NodeId,
    /// Where others reach this node.
    pub addr: String,
    /// The local address of connections to other nodes, if it is a certain one.
    pub source_ip: Option<IpAddr>,
    pub mode: OpenMode,
    /// Last known addresses of other nodes.
    pub seeds: Vec<(NodeId, String)>,
    /// Entries after which a snapshot is made. A quarter as many are kept in the log behind it.
    pub snapshot_entries: u64,
    pub tls: Arc<NodeTls>,
    pub sealing_keys: Arc<SealingKeys>,
    pub timing: Timing,
    /// The shortest one, on a quiet machine.
    pub election_timeout: Duration,
    pub heartbeat_interval: Duration,
    pub journal: JournalMode,
    pub disks: DiskEvidence,
}

/// What is expected in the folder.
#[derive(Clone, Debug)]
pub enum OpenMode {
    /// A new cluster is to begin with this [`Command::Bootstrap`]. An existing cluster is left as
    /// it is.
    Bootstrap(Box<Command>),
    /// Nothing yet, or the part of the log that the leader has sent so far.
    Join,
    /// A log.
    Existing,
}

/// The parts that serve the calls of this node and of others.
pub(crate) struct MetaNode {
    pub(crate) node: NodeId,
    pub(crate) raft: Raft,
    pub(crate) log: RaftLog,
    pub(crate) state: StateStore,
    pub(crate) peers: Peers,
    pub(crate) leadership: Leadership,
    pub(crate) elections: Elections,
    pub(crate) read_barrier: ReadBarrier,
    pub(crate) snapshot_receiver: SnapshotReceiver,
    pub(crate) proposals: Proposals,
    pub(crate) monitor: ClusterMonitor,
    pub(crate) layouts: LayoutCache,
    pub(crate) full_nodes: watch::Sender<FullNodeReport>,
    pub(crate) stop: CancellationToken,
    pub(crate) audit: Arc<AuditLog>,
    pub(crate) tls: Arc<NodeTls>,
    pub(crate) sealing_keys: Arc<SealingKeys>,
    pub(crate) timing: Timing,
    pub(crate) guard: RollbackGuard,
    pub(crate) standing: StandingGuard,
    pub(crate) supervisor: Supervisor,
    pub(crate) journal: JournalBarrier,
    /// Held during a change of the voters, which takes two entries.
    changing_voters: Arc<tokio::sync::Mutex<()>>,
    /// Whether each node had the same metadata as this one, when this one last led and compared.
    pub(crate) replica_verdicts: Mutex<BTreeMap<NodeId, bool>>,
}

/// Opens both stores, and checks them against each other.
fn open_stores(options: &MetaOptions) -> Result<(RaftLog, StateStore), OpenError> {
    rebuild_state_if_damaged(&options.dir)?;
    let state = StateStore::open(&options.dir.join("state"))?;

    // This comes before the log, in which the commands of a newer release would look like damage.
    let upgrade = state.read().view().upgrade();
    let needed = upgrade.map_err(|error| OpenError::damaged(&options.dir, error))?.version;
    if needed > COMMAND_VERSION {
        return Err(OpenError::BuildTooOld { has: COMMAND_VERSION, needed });
    }

    let log = RaftLog::open(&options.dir.join("raft"), state.clone())?;
    check_consistency(&options.dir, &log, &state)?;
    log.claim(options.node)?;
    Ok((log, state))
}

fn open_peers(options: &MetaOptions, state: &StateStore) -> Result<Peers, OpenError> {
    let existing =
        state.read().view().cluster().map_err(|error| OpenError::damaged(&options.dir, error))?;
    let incarnation = existing.map_or(options.incarnation, |cluster| cluster.incarnation.into());
    let me = PeerIdentity { cluster: options.cluster, incarnation, node: options.node };

    let connector = options.tls.connector.clone();
    let peers =
        Peers::new(me, connector, options.source_ip, options.dir.parent(), Handle::current());
    for (seed, addr) in &options.seeds {
        peers.set_addr(*seed, addr);
    }
    peers.set_addr(options.node, &options.addr);
    Ok(peers)
}

/// Reads this node's standing, and marks it as restored if its chunk directories are ahead of its log.
fn open_standing(
    options: &MetaOptions,
    guard: &RollbackGuard,
    log: &RaftLog,
    state: &StateStore,
    peers: &Peers,
) -> Result<StandingGuard, OpenError> {
    let standing = StandingGuard::open(log.clone(), state.clone(), peers.clone());
    let standing = standing.map_err(|error| OpenError::damaged(&options.dir, error))?;

    // A node that is joining may have directories from an earlier life, but has acknowledged nothing.
    let history = guard.history().map_err(|error| OpenError::damaged(&options.dir, error))?;
    let is_member = history.members.get_node(&options.node.0).is_some();
    if is_member && options.disks.divergence_from(&history).is_some() {
        standing.mark_restored();
    }
    Ok(standing)
}

/// Starts Raft, on Raft's own threads.
pub(crate) async fn start_raft(options: MetaOptions) -> Result<Arc<MetaNode>, OpenError> {
    let (log, state) = open_stores(&options)?;

    let node = options.node;
    let peers = open_peers(&options, &state)?;

    let guard = RollbackGuard::new(&options.dir, log.clone(), state.clone(), peers.clone());
    let checked = guard.check_at_start(&options.disks).await;
    let is_sole_voter = checked.map_err(|failure| OpenError::Guard(Box::new(failure)))?;
    let standing = open_standing(&options, &guard, &log, &state, &peers)?;

    let network =
        NetworkFactory { peers: peers.clone(), guard: guard.clone(), state: state.clone() };
    let config = Arc::new(raft_config(&options, is_sole_voter));
    let raft = openraft::Raft::new(node.0, config, network, log.clone(), state.clone());
    let raft = Erased::new(raft.await.map_err(|error| OpenError::damaged(&options.dir, error))?);

    let stop = CancellationToken::new();
    let supervisor = Supervisor::default();
    let leadership = Leadership::new(
        node,
        peers.clone(),
        standing.clone(),
        raft.metrics(),
        options.election_timeout,
    );
    let elections = Elections {
        raft: raft.clone(),
        leadership: leadership.clone(),
        peers: peers.clone(),
        log: log.clone(),
        campaign_timeout: options.election_timeout,
        leader_lease: Duration::from_millis(vote_timeout_ms(options.election_timeout)),
        heartbeat_interval: options.heartbeat_interval,
    };
    let reader = ReadIndexWorker {
        raft: raft.clone(),
        leadership: leadership.clone(),
        peers: peers.clone(),
        applied: state.watch_applied(),
    };
    let read_barrier = ReadBarrier::start(reader, &supervisor, stop.clone());
    let clock = LeaderClock::new(leadership.clone(), state.clone(), options.timing);
    let proposals = Proposals::new(
        raft.clone(),
        leadership.clone(),
        peers.clone(),
        state.clone(),
        clock.clone(),
        &supervisor,
    );
    let layouts = LayoutCache::default();
    let monitor = ClusterMonitor::new(
        leadership.clone(),
        peers.clone(),
        state.clone(),
        layouts.clone(),
        options.timing,
        options.dir.clone(),
    );

    let inner = Arc::new(MetaNode {
        node,
        snapshot_receiver: SnapshotReceiver::new(raft.clone(), state.clone()),
        raft,
        log,
        state,
        peers,
        leadership,
        elections,
        read_barrier,
        proposals,
        monitor,
        layouts,
        full_nodes: watch::channel(FullNodeReport::default()).0,
        stop,
        tls: options.tls.clone(),
        sealing_keys: options.sealing_keys.clone(),
        timing: options.timing,
        audit: Arc::default(),
        guard,
        standing,
        supervisor,
        journal: JournalBarrier::new(options.journal),
        changing_voters: Arc::default(),
        replica_verdicts: Mutex::default(),
    });
    inner.load_peer_addrs();

    // Elections run first, because a cluster of one has to elect itself in `ensure_cluster`.
    inner.spawn(inner.supervisor.vital("raft-elections", inner.elections.clone().run()));
    inner.ensure_cluster(&options).await?;
    inner.load_peer_addrs();

    inner.spawn_upkeep(clock);
    Ok(inner)
}

impl MetaNode {
    fn spawn(&self, task: BoxFuture<'static, ()>) {
        tokio::spawn(self.stop.clone().run_until_cancelled_owned(task));
    }

    /// Starts the periodic tasks. Most change the metadata only by commands, and so can be restarted.
    fn spawn_upkeep(&self, clock: LeaderClock) {
        let housekeeping = self.housekeeping(clock);
        self.spawn(self.supervisor.restarting("housekeeping", move || housekeeping.clone().run()));

        let leader_tasks = self.leader_tasks();
        self.spawn(self.supervisor.restarting("membership", move || leader_tasks.clone().run()));

        let node = self.node;
        let audit = self.audit.clone();
        let proposals = self.proposals.clone();
        let state = self.state.clone();
        let write_audit = move || audit.clone().run(node, proposals.clone(), state.clone());
        self.spawn(self.supervisor.restarting("audit-log", write_audit));

        // This task carries the reports of all other tasks, so nobody would hear of its own failures.
        self.spawn(self.supervisor.vital("heartbeats", self.monitor.clone().run()));
    }

    fn housekeeping(&self, clock: LeaderClock) -> Housekeeping {
        Housekeeping {
            raft: self.raft.clone(),
            clock,
            log: self.log.clone(),
            state: self.state.clone(),
            proposals: self.proposals.clone(),
        }
    }

    fn leader_tasks(&self) -> LeaderTasks {
        LeaderTasks {
            raft: self.raft.clone(),
            leadership: self.leadership.clone(),
            peers: self.peers.clone(),
            state: self.state.clone(),
            monitor: self.monitor.clone(),
            proposals: self.proposals.clone(),
            layouts: self.layouts.clone(),
            full_nodes: self.full_nodes.subscribe(),
            timing: self.timing,
            changing_voters: self.changing_voters.clone(),
        }
    }

    /// Makes sure that there is a cluster, and, when it is a cluster of one, that it answers.
    async fn ensure_cluster(&self, options: &MetaOptions) -> Result<(), OpenError> {
        let failed = |error: &dyn std::fmt::Display| OpenError::Bootstrap(error.to_string());
        let existing = self.raft.is_initialized().await.map_err(|error| failed(&error))?;
        match &options.mode {
            OpenMode::Existing if !existing => {
                return Err(OpenError::NotBootstrapped { path: options.dir.clone() });
            }
            OpenMode::Bootstrap(command) if !existing => {
                let Command::Bootstrap { node, .. } = &**command else {
                    return Err(failed(&"the first command does not create a cluster"));
                };
                let members = BTreeMap::from([(options.node.0, BasicNode::new(&node.addr))]);
                self.raft.initialize(members).await.map_err(|error| failed(&error))?;
            }
            _ => {}
        }

        // its membership comes with the log, which the leader sends once the port is open
        if matches!(options.mode, OpenMode::Join) {
            return Ok(());
        }

        let has_voters = |metrics: &leadership::Metrics| {
            metrics.membership_config.membership().voter_ids().next().is_some()
        };
        let known =
            self.raft.wait(Some(LEADER_TIMEOUT)).metrics(has_voters, "the voters are known").await;
        let known = known.map_err(|error| failed(&error))?;
        let voters: Vec<_> = known.membership_config.membership().voter_ids().collect();
        if voters != [options.node.0] {
            return Ok(());
        }
        self.state.set_sole_voter(options.node);

        let leads = self
            .raft
            .wait(Some(LEADER_TIMEOUT))
            .state(ServerState::Leader, "a cluster of one leads itself")
            .await;
        leads.map_err(|error| failed(&error))?;
        self.read_barrier.wait().await.map_err(|error| failed(&error))?;

        if let OpenMode::Bootstrap(first) = &options.mode
            && self.state.read().view().cluster().map_err(|error| failed(&error))?.is_none()
        {
            let raise =
                Command::VersionRaise { version: COMMAND_VERSION, skipped: BTreeSet::new() };
            for command in [(**first).clone(), raise] {
                let answer = self.proposals.propose(CommandOrigin::Node, command).await;
                answer
                    .map_err(|error| failed(&error))?
                    .into_result()
                    .map_err(|error| failed(&error))?;
            }
        }
        Ok(())
    }

    /// Takes the last known addresses of the other nodes.
    fn load_peer_addrs(&self) {
        // the leader tasks read them again, and log a failure
        let _ = self.peers.update_addrs(&self.state.read().view());
    }

    /// The index of the last entry applied.
    pub(crate) fn applied(&self) -> u64 {
        *self.state.watch_applied().borrow()
    }

    /// Transfers this node's leadership. A sole voter gives its vote to the named node first.
    pub(crate) async fn hand_over(&self, to: Option<NodeId>) -> Result<NodeId, MetaError> {
        let is_sole_voter = self.sole_voter() == Some(self.node);
        let Some(to) = to.filter(|to| is_sole_voter && *to != self.node) else {
            return self.elections.transfer_leadership(to, &self.proposals).await;
        };

        // A task of its own finishes the change even if the caller's future is dropped.
        let tasks = self.leader_tasks();
        let elections = self.elections.clone();
        let moving = tokio::spawn(async move {
            let _changing = tasks.changing_voters.lock().await;
            if !tasks.members()?.iter().any(|member| member.node == to && member.is_ready()) {
                return Err(MetaError::NoTransferTarget { wanted: Some(to) });
            }

            // The new voter needs nobody's vote, and may lead before this node hears of it. So only
            // the outcome counts.
            let _ = tasks.raft.change_membership(BTreeSet::from([to.0]), true).await;
            let _ = elections.transfer_leadership(Some(to), &tasks.proposals).await;
            let wait = tasks.raft.wait(Some(propose::PROPOSE_TIMEOUT));
            let led = wait.current_leader(to.0, "the new voter leads").await;
            led.map(|_| to).map_err(|_| MetaError::OutcomeUnknown(propose::PROPOSE_TIMEOUT))
        });
        let moved = tokio::time::timeout(propose::PROPOSE_TIMEOUT, moving).await;
        let moved = moved.map_err(|_| MetaError::OutcomeUnknown(propose::PROPOSE_TIMEOUT))?;
        moved.map_err(MetaError::stopped)?
    }

    /// Transfers leadership, or asks the leader to. Returns the old leader and the new one.
    #[boxed]
    pub(crate) async fn transfer_leadership(
        &self,
        to: Option<NodeId>,
    ) -> Result<(NodeId, NodeId), MetaError> {
        let current = self.leadership.wait_for_leader(self.leadership.leaderless_max()).await;
        let leader = match current {
            CurrentLeader::ThisNode => self.node,
            CurrentLeader::Other(leader) => leader,
            CurrentLeader::Unknown => {
                return Err(quorum::no_quorum_error(&self.leadership, &self.peers).await);
            }
        };

        // The caller may be retrying a transfer that timed out but succeeded.
        if to == Some(leader) {
            return Ok((leader, leader));
        }
        if leader == self.node {
            return self.hand_over(to).await.map(|to| (leader, to));
        }

        let order = v1::HandOverRequest { to: to.map(|to| to.0) };
        let asked = self.peers.call(
            leader,
            propose::PROPOSE_TIMEOUT,
            order,
            |mut peer, request| async move { peer.hand_over(request).await },
        );
        match asked.await {
            Ok(answer) => Ok((leader, NodeId(answer.to))),
            // The old leader may have handed over without being able to say so.
            Err(_)
                if let Some(to) = to
                    && self.leadership.metrics().current_leader == Some(to.0) =>
            {
                Ok((leader, to))
            }
            Err(PeerError::Refused(failure)) if failure.code == ErrorCode::Conflict => {
                Err(MetaError::NoTransferTarget { wanted: to })
            }
            Err(_) => Err(MetaError::OutcomeUnknown(propose::PROPOSE_TIMEOUT)),
        }
    }
}

/// Refuses a log and a state that do not fit together.
pub(crate) fn check_consistency(
    dir: &Path,
    log: &RaftLog,
    state: &StateStore,
) -> Result<(), OpenError> {
    let damaged = |why: &dyn std::fmt::Display| OpenError::damaged(dir, why);
    let applied = state.applied().map_err(|error| damaged(&error))?;
    let purged = log.purged().map_err(|error| damaged(&error))?;
    let last = log.last().map_err(|error| damaged(&error))?;
    check_log_matches_state(dir, (purged, last), (applied, state.installed()))
}

fn vote_timeout_ms(election_timeout: Duration) -> u64 {
    millis(election_timeout) * VOTE_TIMEOUT_PERCENT / 100
}

/// openraft's configuration. Its heartbeats and elections are off, because [`Elections`] runs them.
fn raft_config(options: &MetaOptions, is_sole_voter: bool) -> Config {
    let snapshot_entries = options.snapshot_entries;
    let vote_timeout_ms = vote_timeout_ms(options.election_timeout);
    Config {
        cluster_name: "v-stack".to_owned(),
        // `Config::validate` would refuse an interval above the election timeout, but here it is only the timeout of an append.
        heartbeat_interval: APPEND_TIMEOUT_MS,
        enable_heartbeat: false,
        election_timeout_min: vote_timeout_ms,
        election_timeout_max: vote_timeout_ms + 1,
        enable_elect: false,
        // Among several voters, a restarted leader has to win a pre-vote, or it would depose its successor.
        enable_leader_restore: Some(is_sole_voter),
        install_snapshot_timeout: SNAPSHOT_PIECE_MS,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(snapshot_entries),
        max_in_snapshot_log_to_keep: snapshot_entries / 4,
        replication_lag_threshold: snapshot_entries.saturating_mul(2),
        // A follower whose old image was put back catches up. `StandingGuard` keeps it from voting until then.
        allow_log_reversion: Some(true),
        ..Config::default()
    }
}
