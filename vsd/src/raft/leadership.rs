//! Tracks the current leader, and how recently that was confirmed.
//!
//! openraft keeps naming a leader that has gone silent, and a leader without a quorum keeps leading. A client must learn
//! within two seconds that there is no quorum (AVL-1). So here a leader counts only while it is heard, and this node as a
//! leader only while a quorum answers it.

use std::{
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use openraft::{RaftMetrics, ServerState};
use tokio::sync::{Notify, watch};
use vs_core::id::NodeId;
use vsd_core::{
    meta::table::LeaderTerm,
    raft::election::{ElectionTimeout, ElectionTimer},
};

use super::{
    peers::Peers,
    types::{LogId, RaftId},
};
use crate::system::as_millis;

/// A leader that has not been heard, or that no quorum has answered, for this long does not count.
pub(crate) const CONTACT_TIMEOUT: Duration = Duration::from_millis(1_300);
/// Longer silences are not told apart.
const DAY_MS: u64 = 86_400_000;
/// How often a caller who waits for a leader checks.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// Election timeouts: some heartbeats and a slow sync.
pub(crate) const TIMING: ElectionTimeout = ElectionTimeout { min_ms: 400, max_ms: 800 };

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CurrentLeader {
    ThisNode,
    Other(NodeId),
    Unknown,
}

pub(crate) type Metrics = RaftMetrics<RaftId, openraft::BasicNode>;

/// The elections that this node has seen since it started.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ElectionStats {
    pub(crate) count: u64,
    pub(crate) last: Option<Instant>,
    of: Option<(NodeId, u64)>,
}

/// Clones share it.
#[derive(Clone)]
pub(crate) struct Leadership(Arc<Inner>);

struct Inner {
    node: NodeId,
    peers: Peers,
    metrics: watch::Receiver<Metrics>,
    began: Instant,
    heard: Mutex<LeaderContact>,
    /// It no longer leads, although it may not have been deposed yet.
    resigning: AtomicBool,
    elected: Mutex<ElectionStats>,
    /// Notified whenever the election timer is reset.
    timer_reset: Notify,
}

struct LeaderContact {
    election: ElectionTimer,
    leader: Option<Instant>,
    /// When the leader reported this commit index, and when an earlier report was applied here.
    reported_commit: Option<(Instant, u64)>,
    fresh_as_of: Option<Instant>,
    /// Since when there has been no leader.
    leaderless_since: Option<Instant>,
}

impl Leadership {
    pub(crate) fn new(node: NodeId, peers: Peers, metrics: watch::Receiver<Metrics>) -> Self {
        let election = ElectionTimer::new(TIMING, 0, rand::random());
        let heard = Mutex::new(LeaderContact {
            election,
            leader: None,
            reported_commit: None,
            fresh_as_of: None,
            leaderless_since: None,
        });
        Self(Arc::new(Inner {
            node,
            peers,
            metrics,
            began: Instant::now(),
            heard,
            resigning: AtomicBool::new(false),
            elected: Mutex::default(),
            timer_reset: Notify::new(),
        }))
    }

    pub(crate) fn node(&self) -> NodeId {
        self.0.node
    }

    pub(crate) fn metrics(&self) -> Metrics {
        self.0.metrics.borrow().clone()
    }

    /// Whenever something of the consensus changes.
    pub(crate) fn watch(&self) -> watch::Receiver<Metrics> {
        self.0.metrics.clone()
    }

    fn heard(&self) -> MutexGuard<'_, LeaderContact> {
        self.0.heard.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn now_ms(&self) -> u64 {
        as_millis(self.0.began.elapsed())
    }

    pub(crate) fn current_leader(&self) -> CurrentLeader {
        let metrics = self.0.metrics.borrow();
        match metrics.current_leader.map(NodeId) {
            Some(leader) if leader == self.0.node && metrics.state == ServerState::Leader => {
                let voters: Vec<_> =
                    metrics.membership_config.membership().get_joint_config().clone();
                drop(metrics);
                let leads =
                    !self.is_resigning() && self.0.peers.since_quorum(&voters) <= CONTACT_TIMEOUT;
                if leads { CurrentLeader::ThisNode } else { CurrentLeader::Unknown }
            }
            Some(leader) if leader != self.0.node => {
                drop(metrics);
                let heard = self.heard().leader;
                match heard {
                    Some(at) if at.elapsed() <= CONTACT_TIMEOUT => CurrentLeader::Other(leader),
                    _ => CurrentLeader::Unknown,
                }
            }
            _ => CurrentLeader::Unknown,
        }
    }

    /// The term in which this node leads, if it does. Both are of one moment: with its successor's term and its own name,
    /// a leader that is deposed meanwhile would fence its successor off.
    pub(crate) fn leader_term(&self) -> Option<LeaderTerm> {
        let term = {
            let metrics = self.0.metrics.borrow();
            let leads = metrics.state == ServerState::Leader;
            leads.then(|| LeaderTerm::new(metrics.current_term, self.0.node))
        };
        term.filter(|_| self.current_leader() == CurrentLeader::ThisNode)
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

    /// The leader was heard. A quorum had answered it `quorum_ms` ago, and it had committed up to `committed`, if it knew;
    /// this node had applied up to `applied`.
    pub(crate) fn record_leader_contact(
        &self,
        quorum_ms: u64,
        committed: Option<LogId>,
        applied: u64,
    ) {
        let now = Instant::now();
        let mut heard = self.heard();
        heard.election.record_leader_contact(self.now_ms(), rand::random());
        let confirmed = now.checked_sub(Duration::from_millis(quorum_ms.min(DAY_MS)));
        // a leader without a quorum does not count
        if let Some(confirmed) = confirmed.filter(|at| at.elapsed() <= CONTACT_TIMEOUT) {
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

    /// A vote was given to a candidate.
    pub(crate) fn record_vote(&self) {
        self.heard().election.record_leader_contact(self.now_ms(), rand::random());
        self.0.timer_reset.notify_one();
    }

    /// A pre-vote or an election failed, or is under way.
    pub(crate) fn reset_election_timer(&self) {
        self.heard().election.record_attempt(self.now_ms(), rand::random());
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
        self.current_leader() != CurrentLeader::ThisNode
            && self.heard().election.would_grant_vote(self.now_ms(), mine, theirs)
    }

    /// While the guard is held, this node neither leads nor starts an election. None if it is resigning already.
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
        let mut elected = self.0.elected.lock().unwrap_or_else(PoisonError::into_inner);
        if elected.of != Some((leader, term)) {
            *elected = ElectionStats {
                count: elected.count + 1,
                last: Some(Instant::now()),
                of: Some((leader, term)),
            };
        }
    }

    pub(crate) fn election_stats(&self) -> ElectionStats {
        *self.0.elected.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Up to where this node knows the log to be committed.
    pub(crate) fn committed_index(&self) -> u64 {
        let applied = self.0.metrics.borrow().last_applied.map_or(0, |id| id.index);
        self.heard().reported_commit.map_or(applied, |(_, said)| said.max(applied))
    }

    /// How old the state of this node may be; none when that was not learned since it started.
    pub(crate) fn state_age(&self, applied: u64) -> Option<Duration> {
        let metrics = self.0.metrics.borrow();
        if metrics.state == ServerState::Leader {
            drop(metrics);
            let (quorum_ms, settled) = self.0.peers.leader_status();
            return Some(Duration::from_millis(quorum_ms))
                .filter(|age| settled && *age < self.0.began.elapsed());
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
