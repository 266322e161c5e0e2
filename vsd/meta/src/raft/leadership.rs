//! Tracks the current leader, and how recently that was confirmed.
//!
//! openraft keeps naming a leader that has gone silent, and a leader without a quorum keeps
//! leading. A client must learn within two seconds that there is no quorum (AVL-1). So here a
//! leader counts only while it is heard, and this node as a leader only while a quorum answers it.

use std::{
    sync::{
        Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use futures::FutureExt;
use openraft::{RaftMetrics, ServerState, rt::WatchReceiver, type_config::alias::WatchReceiverOf};
use tokio::sync::Notify;
use vs_core::{
    erased::Erased,
    id::NodeId,
    sync::lock,
    unit::{DAY_MS, millis},
};
use vsd_base::poll::Poller;
use vsd_core_state::{
    meta::table::LeaderTerm,
    raft::election::{ElectionTimeout, ElectionTimer},
};

use super::{
    peers::Peers,
    standing::{OwnProgress, StandingGuard},
    types::{LogId, Standing, TypeConfig},
};

/// For how much longer than the shortest election timeout a silent leader still counts: until the
/// election has ended.
const CONTACT_ALLOWANCE: Duration = Duration::from_millis(900);
/// For how much longer than that a call waits for a leader. On a quiet machine with the default
/// timeout, all three together are less than the two seconds that AVL-1 promises.
const LEADERLESS_ALLOWANCE: Duration = Duration::from_millis(200);
/// How often a caller who waits for a leader checks.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Who leads, as far as this node can confirm it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CurrentLeader {
    ThisNode,
    Other(NodeId),
    Unknown,
}

pub(crate) type Metrics = RaftMetrics<TypeConfig>;
pub(crate) type MetricsReceiver = WatchReceiverOf<TypeConfig, Metrics>;

/// The elections that this node has seen since it started.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ElectionStats {
    pub(crate) count: u64,
    pub(crate) last: Option<Instant>,
    /// The leader and the term of the last election that was counted.
    of: Option<(NodeId, u64)>,
}

/// What this node knows about the leader, and its election timer. Clones share their state.
#[derive(Clone)]
pub(crate) struct Leadership(Erased<Inner>);

struct Inner {
    node: NodeId,
    peers: Peers,
    standing: StandingGuard,
    metrics: MetricsReceiver,
    began: Instant,
    heard: Mutex<LeaderContact>,
    /// Whether this node has stopped acting as the leader, although it may not have been deposed yet.
    resigning: AtomicBool,
    elected: Mutex<ElectionStats>,
    /// Notified whenever the election timer is reset.
    timer_reset: Notify,
    poller: Poller,
}

struct LeaderContact {
    election: ElectionTimer,
    /// When a quorum last confirmed the leader that this node follows.
    leader: Option<Instant>,
    /// The leader's last report of its commit index: when a quorum confirmed it, and the index.
    reported_commit: Option<(Instant, u64)>,
    /// The time of the latest earlier report whose commit index is applied here.
    fresh_as_of: Option<Instant>,
    /// Since when there has been no leader.
    leaderless_since: Option<Instant>,
}

impl Leadership {
    /// Timeouts are drawn from `election_timeout` up to twice as much.
    pub(crate) fn new(
        node: NodeId,
        peers: Peers,
        standing: StandingGuard,
        metrics: MetricsReceiver,
        election_timeout: Duration,
    ) -> Self {
        let min_ms = millis(election_timeout);
        let election =
            ElectionTimer::new(ElectionTimeout { min_ms, max_ms: 2 * min_ms }, 0, rand::random());
        let heard = Mutex::new(LeaderContact {
            election,
            leader: None,
            reported_commit: None,
            fresh_as_of: None,
            leaderless_since: None,
        });

        Self(Erased::new(Inner {
            node,
            peers,
            standing,
            metrics,
            began: Instant::now(),
            heard,
            resigning: AtomicBool::new(false),
            elected: Mutex::default(),
            timer_reset: Notify::new(),
            poller: Poller::default(),
        }))
    }

    pub(crate) fn node(&self) -> NodeId {
        self.0.node
    }

    pub(crate) fn metrics(&self) -> Metrics {
        self.0.metrics.borrow_watched().clone()
    }

    pub(crate) fn standing(&self) -> Standing {
        self.0.standing.standing()
    }

    pub(crate) fn own_progress(&self) -> OwnProgress {
        let metrics = self.0.metrics.borrow_watched();
        OwnProgress {
            last_index: metrics.last_log_index.unwrap_or(0),
            committed: metrics.local_committed,
        }
    }

    pub(crate) fn poller(&self) -> &Poller {
        &self.0.poller
    }

    /// Whether the cluster has no other voter or learner.
    pub(crate) fn is_only_member(&self) -> bool {
        self.0
            .metrics
            .borrow_watched()
            .membership_config
            .nodes()
            .all(|(id, _)| *id == self.0.node.0)
    }

    /// A receiver that is notified whenever Raft's state changes.
    pub(crate) fn watch(&self) -> MetricsReceiver {
        self.0.metrics.clone()
    }

    /// Whether Raft's task has ended, and so closed its channel.
    pub(crate) fn has_ended(&self) -> bool {
        // The channel reports a change that is unseen before it reports that it is closed.
        let mut metrics = self.watch();
        drop(metrics.borrow_and_update());
        metrics.changed().now_or_never().is_some_and(|changed| changed.is_err())
    }

    /// Locks the record of contact with the leader. The first caller after a stall of the process
    /// reports the stall to the election timer, so that no decision is based on the time that was
    /// lost.
    fn heard(&self) -> MutexGuard<'_, LeaderContact> {
        let mut heard = lock(&self.0.heard);
        if self.0.poller.is_resting() {
            heard.election.record_rest(self.now_ms());
        }
        heard.election.record_running(self.now_ms());
        heard
    }

    /// The shortest election timeout now. It grows on a busy machine.
    pub(crate) fn election_timeout(&self) -> Duration {
        Duration::from_millis(self.heard().election.timeout().min_ms)
    }

    /// A leader that has not been heard, or that no quorum has answered, for this long does not
    /// count.
    pub(crate) fn contact_timeout(&self) -> Duration {
        self.election_timeout() + CONTACT_ALLOWANCE
    }

    /// How long the cluster may be without a leader before a call fails.
    pub(crate) fn leaderless_max(&self) -> Duration {
        self.contact_timeout() + LEADERLESS_ALLOWANCE
    }

    /// Milliseconds since this tracker was created: the clock of the election timer.
    pub(crate) fn now_ms(&self) -> u64 {
        millis(self.0.began.elapsed())
    }

    /// The leader, provided that it was confirmed within [`Self::contact_timeout`].
    pub(crate) fn current_leader(&self) -> CurrentLeader {
        if self.standing() == Standing::Forked {
            return CurrentLeader::Unknown;
        }

        let metrics = self.0.metrics.borrow_watched();
        match metrics.current_leader.map(NodeId) {
            Some(leader) if leader == self.0.node && metrics.state == ServerState::Leader => {
                let voters: Vec<_> =
                    metrics.membership_config.membership().get_joint_config().clone();
                drop(metrics);
                let leads = !self.is_resigning()
                    && self.0.peers.since_quorum(&voters) <= self.contact_timeout();
                if leads { CurrentLeader::ThisNode } else { CurrentLeader::Unknown }
            }
            Some(leader) if leader != self.0.node => {
                drop(metrics);
                let heard = self.heard().leader;
                match heard {
                    Some(at) if at.elapsed() <= self.contact_timeout() => {
                        CurrentLeader::Other(leader)
                    }
                    _ => CurrentLeader::Unknown,
                }
            }
            _ => CurrentLeader::Unknown,
        }
    }

    /// The term in which this node leads, if it does. Role and term are read together: a leader
    /// that is deposed between two reads would pair its successor's term with its own id, and fence
    /// the successor off.
    pub(crate) fn leader_term(&self) -> Option<LeaderTerm> {
        let term = {
            let metrics = self.0.metrics.borrow_watched();
            let leads = metrics.state == ServerState::Leader;
            leads.then(|| LeaderTerm::new(metrics.current_term, self.0.node))
        };
        if self.current_leader() == CurrentLeader::ThisNode { term } else { None }
    }

    /// For how long a node has not answered this one as its follower.
    pub(crate) fn since_answer(&self, node: NodeId) -> Duration {
        self.0.peers.since_answer(node)
    }

    /// The leader; waits for one until the cluster has been without a leader for `timeout`.
    pub(crate) async fn wait_for_leader(&self, timeout: Duration) -> CurrentLeader {
        let leaderless =
            self.heard().leaderless_since.map_or(Duration::ZERO, |since| since.elapsed());
        let until = tokio::time::Instant::now() + timeout.saturating_sub(leaderless);
        loop {
            match self.current_leader() {
                CurrentLeader::Unknown if tokio::time::Instant::now() < until => {
                    tokio::time::sleep(POLL_INTERVAL).await
                }
                leads => return leads,
            }
        }
    }

    /// Resolves once `leader` does not lead any more, as far as this node knows.
    pub(crate) async fn wait_until_deposed(&self, leader: CurrentLeader) {
        while self.current_leader() == leader {
            tokio::time::sleep(POLL_INTERVAL * 5).await;
        }
    }

    /// Records a message from the leader. A quorum had answered the leader `quorum_ms` ago, and it
    /// had committed up to `committed`, if it knew; this node had applied up to `applied`.
    pub(crate) fn record_leader_contact(
        &self,
        quorum_ms: u64,
        committed: Option<LogId>,
        applied: u64,
    ) {
        let now = Instant::now();
        let contact_timeout = self.contact_timeout();
        let mut heard = self.heard();
        heard.election.record_leader_contact(self.now_ms(), rand::random());

        let confirmed = now.checked_sub(Duration::from_millis(quorum_ms.min(DAY_MS)));
        // a leader without a quorum does not count
        if let Some(confirmed) = confirmed.filter(|at| at.elapsed() <= contact_timeout) {
            heard.leader = heard.leader.max(Some(confirmed));
            if let Some(committed) = committed {
                if let Some((at, index)) = heard.reported_commit
                    && applied >= index
                {
                    heard.fresh_as_of = heard.fresh_as_of.max(Some(at));
                }
                heard.reported_commit = Some((confirmed, committed.index));
            }
        }

        drop(heard);
        self.0.timer_reset.notify_one();
    }

    /// Updates what is known of the leader; to be called a few times a second.
    pub(crate) fn refresh(&self) {
        let metrics = self.metrics();
        let leads = metrics.state == ServerState::Leader;
        let settled =
            metrics.last_applied.is_some_and(|id| id.leader_id == *metrics.vote.leader_id());
        let voters = metrics.membership_config.membership().get_joint_config().clone();
        self.0.peers.set_leading(if leads { voters } else { Vec::new() }, settled);

        let nobody = self.current_leader() == CurrentLeader::Unknown;
        let mut heard = self.heard();
        heard.leaderless_since =
            if nobody { heard.leaderless_since.or(Some(Instant::now())) } else { None };
    }

    /// Records that this node voted for a candidate, which restarts the election timer.
    pub(crate) fn record_vote(&self) {
        self.heard().election.record_leader_contact(self.now_ms(), rand::random());
        self.0.timer_reset.notify_one();
    }

    /// Restarts the election timer after a pre-vote or an election that failed or is under way.
    pub(crate) fn reset_election_timer(&self) {
        self.heard().election.record_attempt(self.now_ms(), rand::random());
    }

    /// Records that an election which this node started has produced no leader.
    pub(crate) fn record_failed_election(&self) {
        self.heard().election.record_failed_election(self.now_ms());
    }

    /// Waits until this node has not heard a leader for this long, and has not voted either.
    pub(crate) async fn wait_for_silence(&self, silence: Duration) {
        loop {
            let due_ms = self.last_contact_ms() + millis(silence);
            match due_ms.saturating_sub(self.now_ms()) {
                0 => return,
                left_ms => tokio::time::sleep(Duration::from_millis(left_ms)).await,
            }
        }
    }

    fn last_contact_ms(&self) -> u64 {
        self.heard().election.last_contact_ms()
    }

    /// Returns when the election timer has run out.
    pub(crate) async fn wait_for_election_timeout(&self) {
        loop {
            let due_ms = self.heard().election.deadline_ms();
            let now_ms = self.now_ms();
            if due_ms <= now_ms {
                return;
            }
            tokio::select! {
                () = tokio::time::sleep(Duration::from_millis(due_ms - now_ms)) => {}
                () = self.0.timer_reset.notified() => {}
            }
        }
    }

    /// Whether this node would vote for a candidate whose log ends with `theirs` (term, index).
    pub(crate) fn grants_pre_vote(
        &self,
        mine: (LeaderTerm, u64),
        theirs: (LeaderTerm, u64),
    ) -> bool {
        let is_leader = self.0.metrics.borrow_watched().state == ServerState::Leader;
        if is_leader && self.heard().election.has_just_stalled(self.now_ms()) {
            return false;
        }

        self.standing() == Standing::Member
            && self.current_leader() != CurrentLeader::ThisNode
            && self.heard().election.would_grant_vote(self.now_ms(), mine, theirs)
    }

    /// While the guard is held, this node neither leads nor starts an election. None if it is
    /// resigning already.
    pub(crate) fn resign(&self) -> Option<ResignGuard> {
        let first = !self.0.resigning.swap(true, Ordering::SeqCst);
        first.then(|| ResignGuard(self.clone()))
    }

    pub(crate) fn is_resigning(&self) -> bool {
        self.0.resigning.load(Ordering::SeqCst)
    }

    /// Counts a leader that was not known yet.
    pub(crate) fn count_election(&self, leader: Option<NodeId>, term: u64) {
        let Some(leader) = leader else { return };
        let mut elected = lock(&self.0.elected);
        if elected.of != Some((leader, term)) {
            *elected = ElectionStats {
                count: elected.count + 1,
                last: Some(Instant::now()),
                of: Some((leader, term)),
            };
        }
    }

    pub(crate) fn election_stats(&self) -> ElectionStats {
        *lock(&self.0.elected)
    }

    /// Up to where this node knows the log to be committed.
    pub(crate) fn committed_index(&self) -> u64 {
        let applied = self.0.metrics.borrow_watched().last_applied.map_or(0, |id| id.index);
        self.heard().reported_commit.map_or(applied, |(_, said)| said.max(applied))
    }

    /// How old the state of this node may be; none when that was not learned since it started.
    pub(crate) fn state_age(&self, applied: u64) -> Option<Duration> {
        let metrics = self.0.metrics.borrow_watched();
        if metrics.state == ServerState::Leader {
            drop(metrics);
            let (quorum_ms, settled) = self.0.peers.leader_status();
            let age = Duration::from_millis(quorum_ms);
            return (settled && age < self.0.began.elapsed()).then_some(age);
        }

        drop(metrics);
        let heard = self.heard();
        let fresh = match heard.reported_commit {
            Some((at, index)) if applied >= index => Some(at),
            _ => heard.fresh_as_of,
        };
        fresh.map(|at| at.elapsed())
    }
}

/// Held while a leader transfers leadership.
pub(crate) struct ResignGuard(Leadership);

impl Drop for ResignGuard {
    fn drop(&mut self) {
        self.0.0.resigning.store(false, Ordering::SeqCst);
    }
}
