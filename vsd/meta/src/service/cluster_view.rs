//! Cluster status: the leader, how far each replica is, and which nodes are up.
//!
//! Every node sends the leader a heartbeat once a second and gets the state of the cluster in
//! reply. So each node can show it from memory; without a quorum it shows the last state and its
//! age. None of it is replicated, and no decision that must be right depends on it.

use std::{
    collections::{BTreeMap, HashMap},
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, OnceLock},
    time::{Duration, Instant},
};

use tokio::sync::watch;
use vs_core::{
    erased::Erased,
    id::{Epoch, NodeId},
    state::NodeState,
    sync::lock,
    unit::millis,
    version::COMMAND_VERSION,
};
use vs_wire::{MemberStatus, v1};
use vsd_base::{
    boxed,
    poll::{BEAT, next_poll},
    system::wall_ms,
};
use vsd_core_cluster::cluster::{self, health::FailureDetector, view::DiskUsage};
use vsd_core_state::{
    meta::{
        LayoutCache, TableError, View,
        table::{LeaderTerm, NodeRecord, Role},
    },
    timing::Timing,
};

use super::incidents::{
    self,
    log::{IncidentAnswer, IncidentLog, IncidentOffer},
};
use crate::raft::{
    leadership::{CurrentLeader, Leadership, Metrics},
    peers::Peers,
    quorum::{NodeProbe, probe_voters, raft_state_name},
    state::StateStore,
};

/// How full the disks are of those nodes that have reported it.
pub fn disk_usage(nodes: &[v1::NodeInfo]) -> BTreeMap<NodeId, DiskUsage> {
    let known =
        nodes.iter().filter(|node| node.disk_total_bytes > 0 || node.disk_room_bytes.is_some());
    let usage = |node: &v1::NodeInfo| DiskUsage {
        used_bytes: node.disk_used_bytes,
        total_bytes: node.disk_total_bytes,
        reported_available_bytes: node.disk_room_bytes,
    };
    known.map(|node| (NodeId(node.id), usage(node))).collect()
}

/// How often a node reports to the leader.
const STATUS_HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// How long the leader may take to answer.
const STATUS_HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(1);
/// How often the state is rebuilt: watchers get a change within this time.
const REFRESH_INTERVAL: Duration = BEAT;
/// How often the state is rebuilt on an idle node, where only its disk statistics can change.
const RESTING_REFRESH_INTERVAL: Duration = Duration::from_secs(1);
/// With more nodes, heartbeats are answered with the state of the last refresh: building one takes
/// long.
const FRESH_ANSWER_NODES_MAX: usize = 16;
/// A state older than this says nothing about other nodes any more.
const STATE_MAX_AGE: Duration = Duration::from_secs(3);
/// How long a voter may take to respond before it is shown as down. A distant one needs several round trips.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// Reads what a node reports of its disks; the cluster knows the rest of a [`v1::NodeInfo`].
pub type NodeInfoSource = Box<dyn Fn() -> v1::NodeInfo + Send + Sync>;

/// Keeps the cluster's status up to date. Clones share their state.
#[derive(Clone)]
pub(crate) struct ClusterMonitor(Erased<Inner>);

struct Inner {
    leadership: Leadership,
    peers: Peers,
    state: StateStore,
    layouts: LayoutCache,
    timing: Timing,
    node_info: OnceLock<NodeInfoSource>,
    /// On the leader: the last heartbeat of each other node.
    reports: Mutex<HashMap<NodeId, v1::HeartbeatRequest>>,
    health: Mutex<FailureDetector>,
    /// The term that `health` and `reports` are of, while this node leads it.
    watched_term: Mutex<Option<LeaderTerm>>,
    /// On the others: the state that the leader sent, and when.
    leader_state: Mutex<Option<(Instant, v1::ClusterState)>>,
    /// While there is no leader: which voters have answered, and when.
    probes: Mutex<Option<(Instant, Vec<NodeProbe>)>>,
    incidents: Mutex<IncidentLog>,
    /// The folder with the file of the incidents.
    meta_dir: PathBuf,
    state_sender: watch::Sender<Arc<v1::ClusterState>>,
}

impl ClusterMonitor {
    pub(crate) fn new(
        leadership: Leadership,
        peers: Peers,
        state: StateStore,
        layouts: LayoutCache,
        timing: Timing,
        meta_dir: PathBuf,
    ) -> Self {
        let incidents = IncidentLog::new(leadership.node(), incidents::file::load(&meta_dir));
        Self(Erased::new(Inner {
            leadership,
            peers,
            state,
            layouts,
            timing,
            node_info: OnceLock::new(),
            reports: Mutex::default(),
            health: Mutex::new(FailureDetector::new(&timing, 0)),
            watched_term: Mutex::default(),
            leader_state: Mutex::default(),
            probes: Mutex::default(),
            incidents: Mutex::new(incidents),
            meta_dir,
            state_sender: watch::Sender::default(),
        }))
    }

    /// Sets where this node gets the report of its disks. Only the first call has an effect.
    pub(crate) fn set_node_info_source(&self, own: NodeInfoSource) {
        let _ = self.0.node_info.set(own);
    }

    /// The state as it is now. It is empty if the metadata cannot be read, which the refresh loop
    /// logs.
    pub(crate) fn current(&self) -> v1::ClusterState {
        self.build_state().unwrap_or_default()
    }

    /// The state that a heartbeat is answered with.
    pub(crate) fn heartbeat_answer(&self) -> v1::ClusterState {
        let last = self.0.state_sender.borrow().clone();
        let is_own = last.leader == Some(self.0.leadership.node().0);
        if is_own && last.nodes.len() > FRESH_ANSWER_NODES_MAX {
            (*last).clone()
        } else {
            self.current()
        }
    }

    /// A receiver of the state, which is rebuilt every [`REFRESH_INTERVAL`].
    pub(crate) fn watch(&self) -> watch::Receiver<Arc<v1::ClusterState>> {
        self.0.state_sender.subscribe()
    }

    /// On the leader: records the heartbeat of a node. Returns the part of the response about incidents.
    pub(crate) fn record_heartbeat(
        &self,
        from: NodeId,
        report: v1::HeartbeatRequest,
    ) -> IncidentAnswer {
        let v1::HeartbeatRequest { member, node, incidents_digest, incidents, .. } = report;
        self.health().record_heartbeat(from, self.0.leadership.now_ms());
        lock(&self.0.reports)
            .insert(from, v1::HeartbeatRequest { member, node, ..Default::default() });

        let offer = IncidentOffer { digest: incidents_digest, encoded: incidents };
        lock(&self.0.incidents).answer(&offer, Instant::now())
    }

    /// Whether the node has reported to this leader. A new leader takes every node for up until it
    /// would have reported.
    pub(crate) fn is_heard(&self, node: NodeId) -> bool {
        node == self.0.leadership.node() || self.health().has_heard_from(node)
    }

    /// Whether a node is up, and for how long it has been down.
    pub(crate) fn liveness(&self, node: NodeId) -> (NodeState, u64) {
        let now_ms = self.0.leadership.now_ms();
        if node == self.0.leadership.node() {
            return (NodeState::Up, 0);
        }
        let mut health = self.health();
        health.register(node, now_ms);
        (health.liveness(node, now_ms), health.down_ms(node, now_ms))
    }

    /// Lists the last failures of nodes and elections, oldest first.
    pub(crate) fn incidents(&self) -> Vec<v1::Line> {
        lock(&self.0.incidents).lines()
    }

    /// Rebuilds the state and reports to the leader, for ever.
    #[boxed]
    pub(crate) async fn run(self) {
        tokio::join!(self.refresh_loop(), self.heartbeat_loop(), self.save_loop());
    }

    /// Writes the incidents to their file whenever they have changed. A write that fails is repeated with the next change.
    async fn save_loop(&self) {
        let mut refreshes = self.watch();
        let mut saved = lock(&self.0.incidents).known().clone();

        while refreshes.changed().await.is_ok() {
            if *lock(&self.0.incidents).known() == saved {
                continue;
            }
            saved = lock(&self.0.incidents).known().clone();
            let known = saved.clone();

            let dir = self.0.meta_dir.clone();
            let written = tokio::task::spawn_blocking(move || incidents::file::save(&dir, known));
            if let Ok(Err(error)) = written.await {
                tracing::warn!(%error, "cannot save the history of node failures and elections");
            }
        }
    }

    async fn refresh_loop(&self) {
        loop {
            self.health().check_stall(self.0.leadership.now_ms());

            let leads = self.0.leadership.current_leader() == CurrentLeader::ThisNode;
            if !leads {
                self.keep_own_last_state();
            }
            match self.build_state() {
                Ok(state) => {
                    lock(&self.0.incidents).observe(&state, Instant::now());
                    let before = self.0.state_sender.send_replace(Arc::new(state));
                    if leads {
                        log_state_changes(&before, &self.0.state_sender.borrow());
                    }
                }
                Err(error) => tracing::error!(%error, "cannot build the cluster status"),
            }

            let is_resting = self.0.leadership.poller().is_resting();
            next_poll(if is_resting { RESTING_REFRESH_INTERVAL } else { REFRESH_INTERVAL }).await;
        }
    }

    /// Lets a leader that has just lost its quorum go on showing what it knew, as its followers do.
    fn keep_own_last_state(&self) {
        let last = self.0.state_sender.borrow().clone();
        if last.leader == Some(self.0.leadership.node().0) {
            lock(&self.0.leader_state).get_or_insert_with(|| (Instant::now(), (*last).clone()));
        }
    }

    /// The failure detector, which starts again with each term that this node leads, and when it
    /// gets a lost quorum back.
    ///
    /// A follower gets no heartbeats, so by what it has seen all other nodes are long down. The
    /// next refresh would be too late to correct that for a decision that is made right after an
    /// election.
    fn health(&self) -> MutexGuard<'_, FailureDetector> {
        let mut watched_term = lock(&self.0.watched_term);
        let term = self.0.leadership.leader_term();

        if term.is_some() && term != *watched_term {
            *lock(&self.0.health) =
                FailureDetector::new(&self.0.timing, self.0.leadership.now_ms());
            *lock(&self.0.reports) = self.previous_reports();
        }
        *watched_term = term;
        lock(&self.0.health)
    }

    /// What the previous leader sent: a new leader uses it until the others report.
    fn previous_reports(&self) -> HashMap<NodeId, v1::HeartbeatRequest> {
        let Some((at, mut received)) = lock(&self.0.leader_state).take() else {
            return HashMap::new();
        };
        for heard_ms in received.nodes.iter_mut().filter_map(|node| node.heard_ms.as_mut()) {
            *heard_ms += millis(at.elapsed());
        }

        let member = |id| received.members.iter().find(|member| member.id == id).cloned();
        let report = |node: &v1::NodeInfo| {
            (
                NodeId(node.id),
                v1::HeartbeatRequest {
                    member: member(node.id),
                    node: Some(node.clone()),
                    ..Default::default()
                },
            )
        };
        received.nodes.iter().map(report).collect()
    }

    async fn heartbeat_loop(&self) {
        loop {
            self.0.leadership.poller().wait_while_resting().await;
            if let CurrentLeader::Other(leader) = self.0.leadership.current_leader() {
                let report = self.own_report();
                let asked = self.0.peers.call(
                    leader,
                    STATUS_HEARTBEAT_TIMEOUT,
                    report,
                    |mut to, request| async move { to.heartbeat(request).await },
                );
                match asked.await {
                    Ok(v1::HeartbeatResponse { state: Some(state), incidents, leading_ms }) => {
                        let answer = IncidentAnswer { encoded: incidents, leading_ms };
                        lock(&self.0.incidents).accept(&answer, Instant::now());
                        *lock(&self.0.leader_state) = Some((Instant::now(), state));
                    }
                    Ok(_) => {}
                    Err(error) => {
                        tracing::debug!(%leader, %error, "heartbeat to the leader failed")
                    }
                }
            }

            // No leader talks to a node that was removed, so it may never have got the entry that
            // removed it.
            let leads = self.0.leadership.current_leader();
            if leads == CurrentLeader::Unknown {
                self.check_log_for_removal();
                tokio::spawn(self.clone().probe());
            }

            tokio::select! {
                () = next_poll(STATUS_HEARTBEAT_INTERVAL) => {}
                () = self.0.leadership.wait_until_deposed(leads) => {}
            }
        }
    }

    /// Asks the voters directly, unless this node knows that it was removed.
    async fn probe(self) {
        if self.0.peers.removal_witness().is_none() {
            let probes = probe_voters(&self.0.leadership, &self.0.peers, PROBE_TIMEOUT).await;
            *lock(&self.0.probes) = Some((Instant::now(), probes));
        }
    }

    /// Replaces the roles that the last leader has reported by what the probes have found. Raft lets a leader
    /// without a quorum keep its role, but it can do no more than the other voters that wait for one.
    fn apply_probes(&self, members: &mut [v1::Member]) {
        let probes = lock(&self.0.probes);
        let fresh = probes.as_ref().filter(|(at, _)| at.elapsed() <= STATE_MAX_AGE);

        // A node that has just started may be the only one that knows no leader.
        let others_have_leader = fresh.is_some_and(|(_, probes)| {
            let answered = probes.iter().filter(|probe| probe.answered).count();
            answered > probes.len() / 2 && probes.iter().any(|probe| probe.is_leader)
        });

        for member in members.iter_mut().filter(|member| member.voter) {
            let node = NodeId(member.id);
            let probe =
                fresh.and_then(|(_, probes)| probes.iter().find(|probe| probe.node == node));
            let status = match probe {
                _ if node == self.0.leadership.node() => MemberStatus::Candidate,
                Some(probe) if others_have_leader && probe.is_leader => MemberStatus::Leader,
                Some(probe) if others_have_leader && probe.answered => MemberStatus::Follower,
                Some(probe) if probe.answered => MemberStatus::Candidate,
                Some(_) => MemberStatus::Down,
                None => MemberStatus::Unknown,
            };
            status.as_str().clone_into(&mut member.state);
            member.heartbeat_ms = None;
        }
    }

    /// Notices that this node was removed, if it has the entry that says so but reaches no voter.
    fn check_log_for_removal(&self) {
        let state = self.0.state.read();
        let view = state.view();
        if view.node(self.0.leadership.node()).is_ok_and(|own| own.is_some_and(|own| own.removed))
            && let Ok(nodes) = view.all_nodes()
            && let Some(member) = nodes.iter().find(|node| !node.removed)
        {
            self.0.peers.record_removal(member.id);
        }
    }

    fn own_report(&self) -> v1::HeartbeatRequest {
        let metrics = self.0.leadership.metrics();
        let offer = lock(&self.0.incidents).offer();
        v1::HeartbeatRequest {
            member: Some(self.own_member(&metrics)),
            node: Some(self.own_node()),
            incidents_digest: offer.digest,
            incidents: offer.encoded,
            chain: self.own_chain().ok().flatten(),
        }
    }

    /// Returns `None` until an upgrade is finished, which starts the chain again.
    fn own_chain(&self) -> Result<Option<v1::ChainHash>, TableError> {
        let state = self.0.state.read();
        let chain = v1::ChainHash {
            index: state.applied()?,
            hash: state.chain()?.to_vec(),
            command_version: COMMAND_VERSION,
        };
        Ok(state.view().upgrade()?.is_current().then_some(chain))
    }

    fn own_node(&self) -> v1::NodeInfo {
        self.0.node_info.get().map(|own| own()).unwrap_or_default()
    }

    fn own_member(&self, metrics: &Metrics) -> v1::Member {
        let node = self.0.leadership.node();
        v1::Member {
            id: node.0,
            addr: self.0.peers.addr(node).unwrap_or_default(),
            state: raft_state_name(metrics.state).to_owned(),
            term: metrics.current_term,
            last: metrics.last_log_index.unwrap_or(0),
            commit: self.0.leadership.committed_index(),
            applied: metrics.last_applied.map_or(0, |id| id.index),
            heartbeat_ms: None,
            voter: metrics.membership_config.membership().voter_ids().any(|voter| voter == node.0),
            ..v1::Member::default()
        }
    }

    fn build_state(&self) -> Result<v1::ClusterState, TableError> {
        let metrics = self.0.leadership.metrics();
        let leads = self.0.leadership.current_leader();
        let mut state = match leads {
            CurrentLeader::ThisNode => self.build_from_heartbeats(&metrics)?,
            CurrentLeader::Other(_) | CurrentLeader::Unknown => self.build_from_leader(&metrics)?,
        };

        let membership = metrics.membership_config.membership();
        let elected = self.0.leadership.election_stats();
        state.leader = match leads {
            CurrentLeader::ThisNode => Some(self.0.leadership.node().0),
            CurrentLeader::Other(leader) => Some(leader.0),
            CurrentLeader::Unknown => None,
        };
        state.term = metrics.current_term;
        state.voters = u32::try_from(membership.voter_ids().count()).unwrap_or(u32::MAX);
        state.quorum = state.voters / 2 + 1;
        state.at_ms = wall_ms();
        state.elections = elected.count;

        // The first leader that a follower sees may have been elected long before it started.
        let has_seen_election = leads == CurrentLeader::ThisNode || elected.count > 1;
        if leads == CurrentLeader::Unknown {
            state.last_election_ms = None;
            self.apply_probes(&mut state.members);
        } else if has_seen_election && let Some(last) = elected.last {
            state.last_election_ms = state.last_election_ms.or(Some(millis(last.elapsed())));
        }

        for node in &mut state.nodes {
            node.leader = state.leader == Some(node.id);
            node.voter = membership.voter_ids().any(|voter| voter == node.id);
        }
        Ok(state)
    }

    /// On the leader: the state from Raft's metrics and the heartbeats of the other nodes.
    fn build_from_heartbeats(&self, metrics: &Metrics) -> Result<v1::ClusterState, TableError> {
        // In a new term this also takes over the reports that the previous leader had.
        drop(self.health());

        let read = self.0.state.read();
        let view = read.view();
        let own = self.own_member(metrics);
        let replication = metrics.replication.clone().unwrap_or_default();
        let membership = metrics.membership_config.membership();
        let reports = lock(&self.0.reports).clone();

        let mut members = Vec::new();
        for (id, _) in membership.nodes() {
            let node = NodeId(*id);
            if node == self.0.leadership.node() {
                members.push(v1::Member {
                    heartbeat_ms: Some(0),
                    r#match: own.last,
                    ..own.clone()
                });
                continue;
            }

            let mut member =
                reports.get(&node).and_then(|report| report.member.clone()).unwrap_or_default();
            member.id = *id;
            member.addr = self.0.peers.addr(node).unwrap_or_default();
            member.voter = membership.voter_ids().any(|voter| voter == *id);
            member.r#match = replication.get(id).copied().flatten().map_or(0, |id| id.index);
            member.lag = own.last.saturating_sub(member.r#match);
            member.heartbeat_ms = self.0.peers.last_answer(node).map(|at| millis(at.elapsed()));

            // a node that does not answer is not shown as taking part
            let is_down = self.liveness(node).0 == NodeState::Down
                || self.0.peers.since_answer(node) > self.0.leadership.contact_timeout();
            let status = match (is_down, member.voter) {
                (true, _) => MemberStatus::Down,
                (false, true) if member.status() == MemberStatus::Candidate => {
                    MemberStatus::Candidate
                }
                (false, true) => MemberStatus::Follower,
                (false, false) => MemberStatus::Learner,
            };
            status.as_str().clone_into(&mut member.state);
            members.push(member);
        }

        let nodes = node_infos(&view, &self.0.layouts, |node| {
            if node == self.0.leadership.node() {
                return (self.own_node(), NodeState::Up, Some(0));
            }
            let live =
                reports.get(&node).and_then(|report| report.node.clone()).unwrap_or_default();
            let now_ms = self.0.leadership.now_ms();
            let mut health = self.health();
            health.register(node, now_ms);
            let silent_ms = health.silent_ms(node, now_ms);
            // until it reports, its last heartbeat is the one that the previous leader got
            let heard_ms =
                health.since_heartbeat_ms(node, now_ms).or(live.heard_ms.map(|ms| ms + silent_ms));
            (
                v1::NodeInfo { silent_ms: Some(silent_ms), ..live },
                health.state(node, now_ms),
                heard_ms,
            )
        })?;

        let epoch = view.current_epoch()?.map_or(0, |epoch| epoch.0);
        Ok(v1::ClusterState { members, nodes, epoch, ..v1::ClusterState::default() })
    }

    /// The last state from the leader, with this node's own values for itself.
    fn build_from_leader(&self, metrics: &Metrics) -> Result<v1::ClusterState, TableError> {
        let received = lock(&self.0.leader_state).clone();
        let (age, mut state) = match received {
            Some((at, state)) => (at.elapsed(), state),
            None => (Duration::MAX, self.build_from_log(metrics)?),
        };
        state.age_ms = (age < Duration::MAX).then(|| millis(age));
        let elected_ms =
            if state.term == metrics.current_term { state.last_election_ms } else { None };
        state.last_election_ms = elected_ms.map(|ms| ms.saturating_add(millis(age)));

        if age > STATE_MAX_AGE {
            for member in &mut state.members {
                MemberStatus::Unknown.as_str().clone_into(&mut member.state);
                member.heartbeat_ms = None;
            }
            for node in &mut state.nodes {
                node.set_status(node.status().without_reports());
            }
        }

        let me = self.0.leadership.node().0;
        if let Some(member) = state.members.iter_mut().find(|member| member.id == me) {
            let own = self.own_member(metrics);
            *member = v1::Member {
                r#match: member.r#match,
                lag: member.lag,
                heartbeat_ms: member.heartbeat_ms,
                voter: member.voter,
                ..own
            };
        }

        if let Some(node) = state.nodes.iter_mut().find(|node| node.id == me) {
            let own = self.own_node();
            node.set_status(node.status().seen_by_itself());
            node.chunks = own.chunks;
            node.chunk_bytes = own.chunk_bytes;
            node.disk_used_bytes = own.disk_used_bytes;
            node.disk_total_bytes = own.disk_total_bytes;
            node.disk_room_bytes = own.disk_room_bytes;
            node.damaged = own.damaged;
            node.dirs_changed = own.dirs_changed;
            node.report = own.report;
        }
        Ok(state)
    }

    /// Builds the cluster's state from the membership in the log, as a fallback until a leader has sent its state.
    fn build_from_log(&self, metrics: &Metrics) -> Result<v1::ClusterState, TableError> {
        let read = self.0.state.read();
        let view = read.view();
        let membership = metrics.membership_config.membership();
        let member = |(id, node): (&u64, &openraft::BasicNode)| v1::Member {
            id: *id,
            addr: self.0.peers.addr(NodeId(*id)).unwrap_or_else(|| node.addr.clone()),
            voter: membership.voter_ids().any(|voter| voter == *id),
            ..v1::Member::default()
        };

        let nodes = node_infos(&view, &self.0.layouts, |_| {
            (v1::NodeInfo::default(), NodeState::Unknown, None)
        })?;
        let epoch = view.current_epoch()?.map_or(0, |epoch| epoch.0);
        let members = membership.nodes().map(member).collect();
        Ok(v1::ClusterState { members, nodes, epoch, ..v1::ClusterState::default() })
    }
}

/// Logs which nodes change their state.
fn log_state_changes(before: &v1::ClusterState, now: &v1::ClusterState) {
    for node in &now.nodes {
        // one that has just joined may not have been heard yet
        let unlisted = if before.nodes.is_empty() { NodeState::Up } else { NodeState::Unknown };
        let was = before
            .nodes
            .iter()
            .find(|other| other.id == node.id)
            .map_or(unlisted, v1::NodeInfo::status);
        let id = NodeId(node.id);
        if was == node.status() || was == NodeState::Unknown {
            continue;
        }

        let was = was.as_str();
        let now = &node.state;
        match node.status() {
            NodeState::Down | NodeState::Suspect => {
                tracing::warn!(node = %id, was, "the node is {now}")
            }
            _ => tracing::info!(node = %id, was, "the node is {now}"),
        }
    }
}

/// The part of the state that decisions need.
pub(crate) fn to_cluster_view(state: &v1::ClusterState) -> cluster::ClusterView {
    let node = |info: &v1::NodeInfo| cluster::ClusterNode {
        id: NodeId(info.id),
        state: info.status(),
        disk_used_bytes: info.disk_used_bytes,
        disk_total_bytes: info.disk_total_bytes,
        disk_available_bytes: info.disk_room_bytes,
        damaged: info.damaged,
        dirs_generation: info.dirs_changed,
        heartbeat_age_ms: info.silent_ms.or(info.heard_ms),
    };
    cluster::ClusterView {
        leader: state.leader.map(NodeId),
        epoch: Epoch(state.epoch),
        nodes: state.nodes.iter().map(node).collect(),
    }
}

/// Every registered node, with its live values.
fn node_infos(
    view: &View<'_>,
    layouts: &LayoutCache,
    live: impl Fn(NodeId) -> (v1::NodeInfo, NodeState, Option<u64>),
) -> Result<Vec<v1::NodeInfo>, TableError> {
    let layout = layouts.current(view)?;
    let records = view.all_nodes()?;
    let node = |record: NodeRecord| {
        let (live, shown, heard_ms) = live(record.id);
        let placed = layout
            .as_ref()
            .and_then(|layout| layout.nodes.iter().find(|node| node.id == record.id));
        let weight_milli = placed.map_or(0, |node| node.weight_milli);
        let state = shown.as_str().to_owned();
        node_info(
            &record,
            v1::NodeInfo { state, leader: false, weight_milli, heard_ms, voter: false, ..live },
        )
    };
    Ok(records.into_iter().map(node).collect())
}

/// The addresses of the nodes with a role that are up.
pub fn addrs_with_role(state: &v1::ClusterState, role: Role) -> Vec<String> {
    up_with_role(state, role).map(|node| node.addr.clone()).collect()
}

/// The ids of the same nodes.
pub fn ids_with_role(state: &v1::ClusterState, role: Role) -> Vec<NodeId> {
    up_with_role(state, role).map(|node| NodeId(node.id)).collect()
}

/// The addresses of the nodes with a role that are up, and then of those without a report. A node
/// that has just started has no reports yet.
pub fn addrs_to_try(state: &v1::ClusterState, role: Role) -> Vec<String> {
    let unreported = with_role(state, role).filter(|node| node.status() == NodeState::Unknown);
    up_with_role(state, role).chain(unreported).map(|node| node.addr.clone()).collect()
}

fn up_with_role(state: &v1::ClusterState, role: Role) -> impl Iterator<Item = &v1::NodeInfo> {
    with_role(state, role).filter(|node| node.status().is_up())
}

fn with_role(state: &v1::ClusterState, role: Role) -> impl Iterator<Item = &v1::NodeInfo> {
    state.nodes.iter().filter(move |node| node.roles.iter().any(|name| name == role.as_str()))
}

/// A node as it is registered, with the live values of `live`.
pub(crate) fn node_info(record: &NodeRecord, live: v1::NodeInfo) -> v1::NodeInfo {
    let reported = live
        .roles
        .iter()
        .filter_map(|name| name.parse().ok())
        .filter(|role| !Role::REGISTERED.contains(role));
    let roles = record.spec.roles.iter().copied().chain(reported);

    v1::NodeInfo {
        id: record.id.0,
        addr: record.spec.addr.clone(),
        roles: roles.map(|role| role.as_str().to_owned()).collect(),
        zone: record.zone().to_owned(),
        state: live.status().with_desired(record.desired_state, record.removed).as_str().to_owned(),
        version: record.spec.release().to_owned(),
        command_version: record.spec.command_version(),
        joined_at_ms: record.joined_ms,
        ephemeral: record.is_ephemeral,
        ..live
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_without_a_report_are_tried_after_those_that_are_up() {
        let node = |addr: &str, state: NodeState, role: Role| v1::NodeInfo {
            addr: addr.to_owned(),
            state: state.as_str().to_owned(),
            roles: vec![role.as_str().to_owned()],
            ..v1::NodeInfo::default()
        };
        let nodes = vec![
            node("unreported", NodeState::Unknown, Role::Uploader),
            node("down", NodeState::Down, Role::Uploader),
            node("other role", NodeState::Unknown, Role::Storage),
            node("up", NodeState::Up, Role::Uploader),
        ];

        let state = v1::ClusterState { nodes, ..v1::ClusterState::default() };
        assert_eq!(addrs_to_try(&state, Role::Uploader), ["up", "unreported"]);
    }
}
