//! Keeps a node whose log went back in time from undoing acknowledged changes (JRN-5).
//!
//! Raft assumes that a node keeps whatever it has synced. A node that is restored from an image breaks that assumption:
//! together with a node that merely lags, it can elect a leader that lacks committed entries.
//!
//! - A node is *restored* if its chunk directories remember entries that its log does not have, or if the leader
//!   remembers that it has acknowledged such entries. It has also forgotten its votes. So it takes entries only from a
//!   leader that a quorum confirms without it, and it votes again once it has applied that leader's log.
//! - Where nothing shows the loss, a second history begins. A node is *forked* once a leader's log contradicts what the
//!   node has committed. Raft would overwrite the only record of those changes, so the node takes no further message.
//!
//! A node that lags, or that has lost unsynced entries in a power cut, is neither.

use std::{
    cell::LazyCell,
    sync::{Arc, Mutex},
    time::Duration,
};

use vs_core::{id::NodeId, sync::lock};
use vs_wire::v1;

use super::{
    landmarks::Landmark,
    log::{LogError, RaftLog},
    peers::Peers,
    state::StateStore,
    types::{HAS_FORKED, LeaderId, LogId, Standing, TWO_HISTORIES_REMEDY, Vote},
};

/// How long a leader may take to prove that it has a quorum.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// What a leader's message says about the leader and its log.
pub(crate) struct LeaderClaim {
    pub(crate) vote: Vote,
    /// The highest index that this node has acknowledged to the leader.
    pub(crate) acknowledged: u64,
    /// Some entries of the leader's history.
    pub(crate) entries: Vec<Landmark>,
}

/// How far this node's Raft is, according to its metrics. They may lag behind the log.
#[derive(Clone, Copy)]
pub(crate) struct OwnProgress {
    pub(crate) last_index: u64,
    pub(crate) committed: Option<LogId>,
}

/// How a candidate's log compares with what a voter has applied. A majority refuses both bad kinds anyway, unless a node was
/// restored without noticing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CandidateLog {
    Plausible,
    /// The voter vetoes the election, which would begin a second history.
    MissesCommitted,
    /// The voter only withholds its vote. With two histories, vetoes from both sides would prevent every election.
    Contradicts,
}

/// Decides whether this node votes, and whose entries it takes. Clones share their state.
#[derive(Clone)]
pub(crate) struct StandingGuard(Arc<Shared>);

struct Shared {
    log: RaftLog,
    state: StateStore,
    peers: Peers,
    phase: Mutex<Phase>,
    /// Held while a leader is asked for its quorum.
    confirming: tokio::sync::Mutex<()>,
}

/// The [`Standing`], with the progress of a restored node, which is not stored.
#[derive(Clone, Copy)]
enum Phase {
    Member,
    /// The node is restored, and no quorum has confirmed a leader yet.
    AwaitingLeader,
    /// The node is restored, and votes again once it has applied `target`. That id contains the
    /// term and the id of the confirmed leader.
    CatchingUp {
        target: LogId,
    },
    Forked,
}

impl From<Standing> for Phase {
    fn from(standing: Standing) -> Self {
        match standing {
            Standing::Member => Self::Member,
            Standing::Restored => Self::AwaitingLeader,
            Standing::Forked => Self::Forked,
        }
    }
}

impl Phase {
    fn standing(self) -> Standing {
        match self {
            Self::Member => Standing::Member,
            Self::AwaitingLeader | Self::CatchingUp { .. } => Standing::Restored,
            Self::Forked => Standing::Forked,
        }
    }
}

impl StandingGuard {
    pub(crate) fn open(log: RaftLog, state: StateStore, peers: Peers) -> Result<Self, LogError> {
        let standing = log.standing(peers.me().incarnation)?;
        log_standing(standing);

        let phase = Mutex::new(Phase::from(standing));
        Ok(Self(Arc::new(Shared { log, state, peers, phase, confirming: Default::default() })))
    }

    /// Returns the standing. A restored node that has caught up becomes a member here.
    pub(crate) fn standing(&self) -> Standing {
        if let Phase::CatchingUp { target } = self.phase()
            && self.applied() >= Some(target)
        {
            tracing::info!("this node has caught up with the cluster, and votes again");
            self.change(Standing::Restored, Standing::Member);
        }
        self.phase().standing()
    }

    fn phase(&self) -> Phase {
        *lock(&self.0.phase)
    }

    /// Records that this node has lost entries which it had synced.
    pub(crate) fn mark_restored(&self) {
        self.change(Standing::Member, Standing::Restored);
    }

    /// Judges a candidate whose log ends with `last`, by the entries that this node has applied.
    pub(crate) fn judge_candidate(&self, last: LogId) -> CandidateLog {
        match self.applied() {
            Some(applied) if Landmark::from(applied).contradicts(last.into()) => {
                CandidateLog::Contradicts
            }
            Some(applied) if applied > last && self.standing() != Standing::Forked => {
                CandidateLog::MissesCommitted
            }
            _ => CandidateLog::Plausible,
        }
    }

    /// Returns the standing that keeps a leader's message from Raft, if there is one.
    pub(crate) async fn admit(
        &self,
        claim: &LeaderClaim,
        own: OwnProgress,
    ) -> Result<(), Standing> {
        let committed = own.committed.max(self.applied());
        let has_forked = committed.is_some_and(|last| self.contradicts_any(last, &claim.entries));

        // A deposed leader may contradict this node too, but has no quorum. The leader of a second history has one, even if
        // its term is lower than this node's.
        if has_forked
            && self.standing() != Standing::Forked
            && (self.follows(claim.vote) || self.confirmed_index(claim.vote).await.is_some())
        {
            self.change(self.standing(), Standing::Forked);
        }
        if claim.acknowledged > own.last_index
            && self.lacks(claim.acknowledged)
            && self.follows(claim.vote)
        {
            self.mark_restored();
        }

        match self.standing() {
            Standing::Member => Ok(()),
            Standing::Restored if self.is_confirmed(claim).await => Ok(()),
            refusing => Err(refusing),
        }
    }

    /// Whether a quorum has confirmed this leader or an earlier one, while this node was refusing all messages.
    async fn is_confirmed(&self, claim: &LeaderClaim) -> bool {
        let _confirming = self.0.confirming.lock().await;
        let leader = claim.vote.leader_id;
        match self.phase() {
            Phase::Member => return true,
            Phase::Forked => return false,
            Phase::CatchingUp { target } => return leader >= target.leader_id,
            Phase::AwaitingLeader => {}
        }

        let Some(index) = self.confirmed_index(claim.vote).await else { return false };
        let mut phase = lock(&self.0.phase);
        let is_restored = phase.standing() == Standing::Restored;
        if is_restored {
            *phase =
                Phase::CatchingUp { target: LogId::new(leader, index.max(claim.acknowledged)) };
        }
        is_restored
    }

    /// Returns a leader's commit index, if a quorum confirms now that it still leads with this vote.
    async fn confirmed_index(&self, vote: Vote) -> Option<u64> {
        let LeaderId { term, node_id } = vote.leader_id;
        let request = v1::ReadIndexRequest::default();
        let asked = self.0.peers.call(
            NodeId(node_id),
            CONFIRM_TIMEOUT,
            request,
            |mut to, request| async move { to.read_index(request).await },
        );

        // A leader of the previous release sends no term.
        let answer = asked.await.ok()?;
        [0, term].contains(&answer.term).then_some(answer.index)
    }

    /// Whether any of these entries cannot be in the history that this node has committed.
    fn contradicts_any(&self, last_committed: LogId, entries: &[Landmark]) -> bool {
        let own_landmarks = LazyCell::new(|| self.0.state.generation().landmarks());
        let contradicts_own = |entry: Landmark| {
            // Until it is purged behind a snapshot, the log may have entries that were never committed. Those have other ids.
            let logged = self.0.log.reader().forwards_from(entry.id.index).next();
            let logged = logged.and_then(Result::ok).filter(|own| own.log_id == entry.id);
            let mut own = logged.iter().map(Landmark::from).chain(own_landmarks.iter().copied());
            own.any(|own| entry.contradicts(own))
        };

        entries.iter().any(|entry| {
            // Usually all commands are new, and nothing is read.
            let is_known_command =
                entry.wall_ms.is_some() && entry.id.index <= last_committed.index;
            entry.contradicts(last_committed.into())
                || (is_known_command && contradicts_own(*entry))
        })
    }

    /// Whether this is the vote of an elected leader that this node has not seen deposed.
    ///
    /// Call it after reading the log or the state. Raft saves a new leader's vote before it changes either.
    fn follows(&self, vote: Vote) -> bool {
        vote.committed && self.0.log.vote().is_ok_and(|own| own.is_none_or(|own| vote >= own))
    }

    fn lacks(&self, index: u64) -> bool {
        let Ok(last) = self.0.log.last() else { return false };
        [last, self.applied()].into_iter().flatten().all(|id| id.index < index)
    }

    /// A state that cannot be read stops Raft, so it counts as empty here.
    fn applied(&self) -> Option<LogId> {
        self.0.state.applied().ok().flatten()
    }

    /// Changes the standing, unless another caller has changed it meanwhile.
    fn change(&self, from: Standing, to: Standing) {
        let mut phase = lock(&self.0.phase);
        if phase.standing() != from || from == to {
            return;
        }

        *phase = Phase::from(to);
        log_standing(to);
        // A log that cannot be written stops Raft.
        let _ = self.0.log.set_standing(self.0.peers.me().incarnation, to);
    }
}

fn log_standing(standing: Standing) {
    match standing {
        Standing::Member => {}
        Standing::Restored => tracing::warn!(
            "the metadata of this node was rolled back to an older state; it does not vote until it has caught up \
             with a majority of the other voters"
        ),
        Standing::Forked => {
            tracing::error!("{HAS_FORKED} and deletes nothing; {TWO_HISTORIES_REMEDY}")
        }
    }
}
