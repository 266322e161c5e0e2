//! [`Meta`]: what the rest of the daemon does with the metadata.

use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
};

use tokio::{
    runtime::{Handle, Runtime},
    sync::{RwLock, watch},
};
use tokio_util::sync::CancellationToken;
use vs_client::connect::Connector;
use vs_core::{
    erased::Erased,
    error::Failure,
    id::{ClusterId, NodeId},
    layout::{Layout, LayoutNode},
    placement::FullNodes,
    sync::lock,
    unit::millis,
};
use vs_wire::v1;
use vsd_base::{
    boxed,
    call::{Call, CommandOrigin},
    metrics::{Metrics, Value},
    poll::Poller,
    supervisor::Supervisor,
};
use vsd_core_catalog::videos::Catalog;
use vsd_core_cluster::{
    cluster::{self, FullNodeReport},
    layout::next_layout,
};
use vsd_core_state::{
    access::audit::subject_of,
    meta::{
        Command, CommandEntry, LayoutCache, Txn,
        apply::apply,
        global_log_index,
        table::{LeaderTerm, Response},
    },
    timing::Timing,
};

use super::{
    audit::AuditLog,
    cluster_view::{self, NodeInfoSource},
    leader_tasks,
    meta_node::{MetaNode, MetaOptions, start_raft},
    peer_service::PeerAcceptor,
};
use crate::{
    raft::{
        database::OpenError,
        generation::StateRead,
        leadership::CurrentLeader,
        types::{MetaError, Standing},
    },
    sealing::SealingKeys,
    tls::node::NodeTls,
};

/// Threads of Raft.
const THREADS: usize = 2;

/// A read of this node's state, without asking the cluster.
#[derive(Debug)]
pub struct StaleRead {
    pub state: StateRead,
    /// How old it may be.
    pub age_ms: u64,
}

/// The metadata of this node. Clones share it.
#[derive(Clone)]
pub struct Meta {
    pub(super) inner: Erased<Arc<MetaNode>>,
    threads: Erased<RaftRuntime>,
    /// `None` until it is built, and after a failed update.
    pub(super) catalog: Erased<Arc<RwLock<Option<Catalog>>>>,
}

/// The threads of Raft; they end with the last clone.
pub(crate) struct RaftRuntime {
    runtime: Mutex<Option<Runtime>>,
    handle: Handle,
    stop: CancellationToken,
}

impl std::fmt::Debug for Meta {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Meta").field("node", &self.inner.node).finish_non_exhaustive()
    }
}

impl Drop for RaftRuntime {
    fn drop(&mut self) {
        self.stop.cancel();
        let runtime = lock(&self.runtime).take();
        if let Some(runtime) = runtime {
            // A thread that serves tasks must not wait for a runtime to end.
            runtime.shutdown_background();
        }
    }
}

impl Meta {
    /// Opens the metadata, and begins a cluster in an empty folder if `options` say so.
    ///
    /// # Errors
    /// When the folder is damaged, or does not hold what `options` expect.
    #[boxed]
    pub async fn open(options: MetaOptions) -> Result<Self, OpenError> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(THREADS)
            .thread_name("raft")
            .enable_all()
            .build()
            .map_err(OpenError::io(&options.dir))?;

        let handle = runtime.handle().clone();
        let opened = runtime.spawn(start_raft(options)).await;
        match opened.unwrap_or_else(|error| Err(OpenError::Bootstrap(error.to_string()))) {
            Ok(inner) => {
                let threads = RaftRuntime {
                    runtime: Mutex::new(Some(runtime)),
                    handle,
                    stop: inner.stop.clone(),
                };
                Ok(Self {
                    inner: Erased::new(inner),
                    threads: Erased::new(threads),
                    catalog: Erased::default(),
                })
            }
            Err(error) => {
                runtime.shutdown_background();
                Err(error)
            }
        }
    }

    /// Serves connections of other nodes.
    pub fn acceptor(&self) -> PeerAcceptor {
        PeerAcceptor::new(Arc::clone(&self.inner), self.threads.handle.clone())
    }

    /// Applies a command of this node. A command that the rules forbid gets a rejection as its
    /// response.
    ///
    /// # Errors
    /// When there is no response.
    #[boxed]
    pub async fn propose(&self, command: Command) -> Result<Response, MetaError> {
        self.inner.proposals.propose(CommandOrigin::Node, command).await
    }

    /// Applies a command on behalf of a call, and notes it for the audit log.
    ///
    /// # Errors
    /// When there is no response.
    #[boxed]
    pub async fn propose_for(&self, call: &Call, command: Command) -> Result<Response, MetaError> {
        if let Some(subject) = subject_of(&command) {
            call.audit(subject);
        }
        self.inner.proposals.propose(call.origin, command).await
    }

    /// Applies a command, or with `dry_run` only checks it. Returns this node's state once it has
    /// the change.
    pub async fn change(
        &self,
        call: &Call,
        command: impl Into<Command>,
        dry_run: bool,
    ) -> Result<StateRead, Failure> {
        let response = if dry_run {
            self.dry_run(command.into()).await?
        } else {
            self.propose_for(call, command.into()).await?
        };
        response.into_result()?;
        Ok(self.read().await?)
    }

    /// Commits a command on this node's own behalf, without an audit entry, and returns a state that includes it.
    pub async fn change_as_node(&self, command: impl Into<Command>) -> Result<StateRead, Failure> {
        self.propose(command.into()).await?.into_result()?;
        Ok(self.read().await?)
    }

    /// The state, with everything that was acknowledged before this call.
    ///
    /// # Errors
    /// When no quorum confirms that there is nothing newer.
    #[boxed]
    pub async fn read(&self) -> Result<StateRead, MetaError> {
        Ok(self.read_with_index().await?.0)
    }

    /// Reads like [`Self::read`], and also returns a log index that is comparable across
    /// incarnations. The state holds everything up to that index, which is at least that of every
    /// entry applied anywhere before this call.
    ///
    /// # Errors
    /// When no quorum confirms that there is nothing newer.
    #[boxed]
    pub async fn read_with_index(&self) -> Result<(StateRead, u64), MetaError> {
        let confirmed = self.inner.read_barrier.wait().await?;
        let index = global_log_index(self.incarnation(), confirmed);
        Ok((self.inner.state.read(), index))
    }

    /// The state as this node has it.
    pub fn stale(&self) -> StaleRead {
        let applied = *self.inner.state.watch_applied().borrow();
        let age = self
            .inner
            .leadership
            .state_age(applied)
            .unwrap_or_else(|| self.inner.state.since_last_entry());
        let age_ms = millis(age);
        StaleRead { state: self.inner.state.read(), age_ms }
    }

    /// The state as this node has it, of any age.
    pub fn local(&self) -> StateRead {
        self.inner.state.read()
    }

    /// The index of the last entry applied, now and whenever it changes.
    pub fn watch_applied(&self) -> watch::Receiver<u64> {
        self.inner.state.watch_applied()
    }

    /// The queue of entries for the audit log.
    pub fn audit_log(&self) -> &Arc<AuditLog> {
        &self.inner.audit
    }

    /// The keys that seal the secrets in the metadata.
    pub fn sealing_keys(&self) -> &SealingKeys {
        &self.inner.sealing_keys
    }

    pub fn tls(&self) -> &NodeTls {
        &self.inner.tls
    }

    /// What this node's connections to other nodes are made with.
    pub fn connector(&self) -> &Connector {
        &self.inner.tls.connector
    }

    pub fn node(&self) -> NodeId {
        self.inner.node
    }

    pub fn cluster_id(&self) -> ClusterId {
        self.inner.peers.me().cluster
    }

    /// The incarnation of the cluster that this node is in.
    pub fn incarnation(&self) -> u64 {
        self.inner.peers.me().incarnation
    }

    /// Layouts that were decoded.
    pub fn layouts(&self) -> &LayoutCache {
        &self.inner.layouts
    }

    pub fn timing(&self) -> &Timing {
        &self.inner.timing
    }

    /// For the pauses of background tasks.
    pub fn poller(&self) -> &Poller {
        self.inner.leadership.poller()
    }

    /// Runs the long-lived tasks of this node.
    pub fn supervisor(&self) -> &Supervisor {
        &self.inner.supervisor
    }

    /// The term in which this node leads, if it does.
    pub fn leader_term(&self) -> Option<LeaderTerm> {
        self.inner.leadership.leader_term()
    }

    /// The voters and learners in this node's log. On a follower they may be more recent than
    /// the members in [`Self::cluster_state`], which come with the leader's heartbeats.
    pub fn raft_members(&self) -> Vec<NodeId> {
        let metrics = self.inner.leadership.metrics();
        metrics.membership_config.nodes().map(|(id, _)| NodeId(*id)).collect()
    }

    /// How the cluster is, as far as this node knows.
    pub fn cluster_state(&self) -> v1::ClusterState {
        self.inner.monitor.current()
    }

    /// Subscribes to the cluster's state as this node knows it: the current value and later changes.
    pub fn watch_cluster_state(&self) -> watch::Receiver<Arc<v1::ClusterState>> {
        self.inner.monitor.watch()
    }

    /// Lists the last failures of nodes and elections, oldest first.
    pub fn incidents(&self) -> Vec<v1::Line> {
        self.inner.monitor.incidents()
    }

    /// Reports nodes that are too full for chunks to be written: the layout's weights follow.
    pub fn report_full_nodes(&self, found: FullNodeReport) {
        self.inner.full_nodes.send_if_modified(|known| {
            let is_new = *known != found;
            *known = found;
            is_new
        });
    }

    /// The part of the cluster's state that decisions need.
    pub fn cluster_view(&self) -> cluster::ClusterView {
        cluster_view::to_cluster_view(&self.inner.monitor.watch().borrow())
    }

    /// From now on this node reports its disks to the leader, and the health of its metadata.
    pub fn set_node_info_source(&self, own: NodeInfoSource) {
        let node = Arc::downgrade(&self.inner);
        self.inner.monitor.set_node_info_source(Box::new(move || {
            let mut info = own();
            if let Some((report, node)) = info.report.as_mut().zip(node.upgrade()) {
                report.journal.clone_from(&node.journal.progress.borrow().report);
                info.metadata_bytes += report.journal.as_ref().map_or(0, |journal| journal.bytes);

                let verdicts = lock(&node.replica_verdicts);
                let diverged = verdicts.iter().filter(|(_, is_same)| !**is_same);
                report.diverged_nodes = diverged.map(|(other, _)| other.0).collect();
                report.forked_nodes = node.forked_nodes().iter().map(|node| node.0).collect();
                report.damaged_snapshots = node.state.damaged_snapshots();

                let tasks = &node.supervisor;
                report.failing_tasks = tasks.failing_tasks().into_iter().map(Into::into).collect();
                report.stuck_tasks = tasks.stuck_tasks().into_iter().map(Into::into).collect();
            }
            info
        }));
    }

    /// Transfers leadership to the voter named, or to the one whose log is furthest. Returns the
    /// old and the new leader.
    ///
    /// # Errors
    /// When no other voter can take over.
    #[boxed]
    pub async fn transfer_leadership(
        &self,
        to: Option<NodeId>,
    ) -> Result<(NodeId, NodeId), MetaError> {
        self.inner.transfer_leadership(to).await
    }

    /// The response that a command would get now. Changes nothing.
    ///
    /// # Errors
    /// When the state cannot be read.
    #[boxed]
    pub async fn dry_run(&self, command: Command) -> Result<Response, MetaError> {
        let state = self.read().await?;
        let entry = CommandEntry { wall_ms: 0, client: None, command };
        Ok(apply(&mut Txn::new(state.tables()), 0, &entry)?)
    }

    /// The next layout, without a node; none when the current one does not have it.
    ///
    /// # Errors
    /// When the state cannot be read.
    #[boxed]
    pub async fn layout_without(&self, node: NodeId) -> Result<Option<Layout>, MetaError> {
        let current = self.read().await?.view().current_layout()?;
        let Some(current) = current else { return Ok(None) };
        tokio::task::spawn_blocking(move || next_layout::layout_without(&current, node))
            .await
            .map_err(MetaError::stopped)
    }

    /// The layout after the current one with these nodes, as it would be proposed.
    ///
    /// # Errors
    /// When the state cannot be read.
    #[boxed]
    pub async fn layout_with(
        &self,
        current: &Layout,
        nodes: Vec<LayoutNode>,
    ) -> Result<Layout, MetaError> {
        let state = self.stale().state;
        let earlier =
            next_layout::reusable_layout(&self.inner.layouts, &state.view(), current, &nodes)?;
        drop(state);
        match earlier {
            Some(earlier) => Ok(earlier),
            None => leader_tasks::next_layout(current.clone(), nodes, FullNodes::default()).await,
        }
    }

    /// What to tell clients, once a member has said that this node was removed from the cluster.
    pub fn removal(&self) -> Option<MetaError> {
        let member = self.inner.peers.addr(self.inner.peers.removal_witness()?).unwrap_or_default();
        Some(MetaError::Removed { node: self.node(), member })
    }

    /// Why Raft stopped, if it did.
    pub fn fatal_error(&self) -> Option<String> {
        // A task that panics reports nothing, and only closes its channel.
        let has_ended = self.inner.leadership.has_ended();
        match self.inner.leadership.metrics().running_state {
            Ok(()) => has_ended.then(|| "its Raft task has panicked".to_owned()),
            Err(fatal) => Some(fatal.to_string()),
        }
    }

    /// Whether the log of this node has begun: from then on a missing log is an error.
    pub fn is_initialized(&self) -> bool {
        self.inner.state.read().view().cluster().is_ok_and(|cluster| cluster.is_some())
    }

    /// If this node leads, transfers leadership, so that nobody waits for an election.
    #[boxed]
    pub async fn step_down(&self) {
        if self.inner.leadership.current_leader() != CurrentLeader::ThisNode {
            return;
        }
        match self.transfer_leadership(None).await {
            Ok((_, to)) => {
                // The guard is never dropped: a node that is stopping must not lead again.
                std::mem::forget(self.inner.leadership.resign());
                tracing::info!(%to, "transferred leadership");
            }
            Err(error) => tracing::debug!(%error, "no other node can lead"),
        }
    }

    /// Stops Raft. What was acknowledged is durable with or without this.
    #[boxed]
    pub async fn shutdown(&self) {
        self.inner.stop.cancel();
        if let Err(error) = self.inner.raft.shutdown().await {
            tracing::warn!(%error, "Raft did not stop cleanly");
        }
        let state = self.inner.state.clone();
        match tokio::task::spawn_blocking(move || state.flush()).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::warn!(%error, "cannot flush the metadata state"),
            Err(error) => tracing::warn!(%error, "cannot flush the metadata state"),
        }
        tracing::debug!(log = %self.inner.log.path().display(), "the metadata is closed");
    }
}

impl MetaNode {
    /// The nodes that have left Raft because they have another history, as far as this node knows.
    pub(crate) fn forked_nodes(&self) -> BTreeSet<NodeId> {
        if self.standing.standing() == Standing::Forked {
            return [self.node].into();
        }
        let leads = self.leadership.current_leader() == CurrentLeader::ThisNode;
        if leads { self.peers.forked() } else { BTreeSet::new() }
    }
}

impl Meta {
    /// The metrics of Raft.
    pub fn metrics(&self, to: &mut Metrics) {
        let leadership = &self.inner.leadership;
        let metrics = leadership.metrics();
        let applied = *self.inner.state.watch_applied().borrow();

        let figures = [
            (
                "raft_leader",
                "1 while this node is the leader.",
                u64::from(leadership.current_leader() == CurrentLeader::ThisNode),
            ),
            (
                "raft_has_leader",
                "1 while this node is in contact with a leader.",
                u64::from(leadership.current_leader() != CurrentLeader::Unknown),
            ),
            ("raft_term", "Current term.", metrics.current_term),
            (
                "raft_elections_total",
                "Leader elections seen by this node.",
                leadership.election_stats().count,
            ),
            (
                "raft_last_index",
                "Index of the last entry of the log.",
                metrics.last_log_index.unwrap_or(0),
            ),
            (
                "raft_committed_index",
                "Index of the last entry known to be committed.",
                leadership.committed_index(),
            ),
            ("raft_applied_index", "Index of the last applied entry.", applied),
            ("raft_log_bytes_total", "Bytes of entries written.", self.inner.log.written_bytes()),
        ];
        for (name, help, value) in figures {
            to.total(name, help, value);
        }

        let timeout = Value::Fraction(leadership.election_timeout().as_secs_f64());
        to.push(
            "raft_election_timeout_seconds",
            "Current minimum election timeout; it grows on a busy machine.",
            Vec::new(),
            timeout,
        );
    }
}
