//! Starts elections and sends heartbeats, instead of openraft.
//!
//! openraft's timeouts are fixed, but these grow on a busy machine
//! ([`vsd_core_state::raft::election`]), and a node that is alone rests without any timer. A node
//! starts an election only after a majority would vote for it (Raft dissertation, 9.6), so that a
//! node that was cut off deposes nobody, and a leader that stops transfers leadership. A node need
//! not wait for its timeout if the port of its leader is closed.

use std::{collections::BTreeSet, time::Duration};

use futures::future::join_all;
use openraft::{ServerState, raft::TransferLeaderRequest, rt::WatchReceiver};
use tokio::sync::watch;
use vs_core::id::NodeId;
use vs_wire::v1;
use vsd_base::supervisor::TaskEnd;
use vsd_core_state::meta::table::LeaderTerm;

use super::{
    leadership::{CurrentLeader, Leadership},
    log::RaftLog,
    peers::Peers,
    propose::Proposals,
    state::Raft,
    types::{MetaError, RaftId, Standing, leader_term},
};

/// The interval of Raft heartbeats. It does not grow with `metadata.election_timeout`, since a
/// follower may have a shorter one.
pub const RAFT_HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);
/// How often a cluster of one tries to elect itself.
const SINGLE_VOTER_RETRY: Duration = Duration::from_millis(50);
/// How many elections a node starts when it is asked to take over.
const CAMPAIGN_ATTEMPTS: usize = 5;
/// How much later than this node another may have heard the old leader.
const LEASE_MARGIN: Duration = Duration::from_millis(20);
/// When the leader's port is closed, the voters campaign this long after one another, so that they do not split the votes.
const CAMPAIGN_STAGGER: Duration = Duration::from_millis(40);
/// How long a transfer of leadership may take: longer than the first campaign with the longest
/// `metadata.election_timeout`.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(3);
/// How often a wait for a campaign or a transfer checks whether it has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Runs this node's elections and transfers of leadership. Clones share their state.
#[derive(Clone)]
pub(crate) struct Elections {
    pub(crate) raft: Raft,
    pub(crate) leadership: Leadership,
    pub(crate) peers: Peers,
    pub(crate) log: RaftLog,
    /// How long each election of a node that is to take over may take: longer than other nodes
    /// refuse to vote after hearing the old leader.
    pub(crate) campaign_timeout: Duration,
    /// For how long a node refuses to vote after it has heard a leader.
    pub(crate) leader_lease: Duration,
    pub(crate) heartbeat_interval: Duration,
}

impl Elections {
    /// Sends heartbeats as the leader and starts elections otherwise, until Raft stops.
    pub(crate) async fn run(self) -> TaskEnd {
        tokio::join!(self.send_heartbeats(), self.campaign_loop(), self.trace_leaders());
        TaskEnd::Finished
    }

    async fn send_heartbeats(&self) {
        loop {
            self.leadership.refresh();
            let leads = self.leadership.metrics().state == ServerState::Leader;
            if leads && self.may_lead() && self.raft.trigger().heartbeat().await.is_err() {
                return;
            }
            self.leadership.poller().next_poll(self.heartbeat_interval).await;
        }
    }

    async fn campaign_loop(&self) {
        let mut campaigned_term = None;
        loop {
            self.leadership.poller().wait_while_resting().await;
            let mut has_won_pre_vote = false;
            if self.is_sole_voter() && self.can_campaign() {
                tokio::time::sleep(SINGLE_VOTER_RETRY).await;
            } else {
                tokio::select! {
                    () = self.leadership.wait_for_election_timeout() => {}
                    () = self.wait_for_early_pre_vote(campaigned_term) => has_won_pre_vote = true,
                }
            }

            let metrics = self.leadership.metrics();
            // The election that this node started last time has produced no leader.
            if campaigned_term.take() == Some(metrics.current_term)
                && metrics.current_leader.is_none()
                && !self.is_sole_voter()
            {
                self.leadership.record_failed_election();
            }

            if self.can_campaign() && (has_won_pre_vote || self.wins_pre_vote().await) {
                campaigned_term = Some(metrics.current_term + 1);
                if self.raft.trigger().elect(false).await.is_err() {
                    return;
                }
            }
            self.leadership.reset_election_timer();
        }
    }

    /// Returns once the leader's lease has ended, its port is closed, and a majority would vote for this node. A pre-vote
    /// that is lost here leaves the election timer as it is.
    ///
    /// Raft's metrics name the old leader until this node's vote in `campaigned_term` is synced. Another election in that
    /// time would only cancel the first.
    async fn wait_for_early_pre_vote(&self, campaigned_term: Option<u64>) {
        loop {
            let lease = self.leader_lease + LEASE_MARGIN;
            self.leadership.wait_for_silence(lease).await;

            if let CurrentLeader::Other(leader) = self.leadership.current_leader() {
                let turn = CAMPAIGN_STAGGER * self.voters_before_this_one(leader);
                self.leadership.wait_for_silence(lease + turn).await;

                if self.leadership.current_leader() == CurrentLeader::Other(leader)
                    && campaigned_term <= Some(self.leadership.metrics().current_term)
                    && self.can_campaign()
                    && self.peers.refuses_connections(leader).await
                    && self.wins_pre_vote().await
                {
                    tracing::info!(%leader, "the leader's port is closed; starting an election");
                    return;
                }
            }
            tokio::time::sleep(self.heartbeat_interval).await;
        }
    }

    /// Counts the voters with a lower id, except for the leader.
    fn voters_before_this_one(&self, leader: NodeId) -> u32 {
        let voters = BTreeSet::from_iter(self.voters().into_iter().flatten());
        let earlier = voters.range(..self.leadership.node().0).filter(|voter| **voter != leader.0);
        u32::try_from(earlier.count()).unwrap_or(0)
    }

    /// Logs every leader, and counts the elections.
    async fn trace_leaders(&self) {
        let mut metrics = self.leadership.watch();
        let mut led = LeaderTerm::default();
        loop {
            let now = metrics.borrow_and_update().clone();
            let term = LeaderTerm::new(now.current_term, self.leadership.node());
            if now.state == ServerState::Leader && led != term {
                led = term;
                tracing::trace!(
                    target: "vsd::raft_trace",
                    term = term.term,
                    leader = term.node.0,
                    "lead"
                );
                tracing::info!(term = now.current_term, "this node is now the leader");
            }
            self.leadership.count_election(now.current_leader.map(NodeId), now.current_term);
            if metrics.changed().await.is_err() {
                return;
            }
        }
    }

    /// The sets of voters. There are two while the voters change, and one otherwise.
    fn voters(&self) -> Vec<BTreeSet<RaftId>> {
        self.leadership.metrics().membership_config.membership().get_joint_config().clone()
    }

    fn is_sole_voter(&self) -> bool {
        let me = BTreeSet::from([self.leadership.node().0]);
        self.voters().iter().all(|voters| *voters == me) && !self.voters().is_empty()
    }

    fn can_campaign(&self) -> bool {
        let metrics = self.leadership.metrics();
        let votes = metrics
            .membership_config
            .membership()
            .voter_ids()
            .any(|voter| voter == self.leadership.node().0);
        votes && metrics.state != ServerState::Leader && self.may_lead()
    }

    fn may_lead(&self) -> bool {
        !self.leadership.is_resigning() && self.leadership.standing() == Standing::Member
    }

    /// Whether a majority would vote for this node now, and no voter knows of a committed entry that this node lacks.
    async fn wins_pre_vote(&self) -> bool {
        let Ok((last, last_index)) = self.last() else { return false };
        let timeout = self.leadership.election_timeout() / 2;
        let configs = self.voters();
        let everybody: BTreeSet<_> = configs.iter().flatten().copied().collect();

        let others = everybody.into_iter().filter(|voter| *voter != self.leadership.node().0);
        let polls = others.map(async |voter| {
            let poll =
                v1::PollRequest { last_term: last.term, last_leader: last.node.0, last_index };
            let asked =
                self.peers.call(NodeId(voter), timeout, poll, |mut to, request| async move {
                    to.poll(request).await
                });
            Some((voter, asked.await.ok()?))
        });
        let answers = Vec::from_iter(join_all(polls).await.into_iter().flatten());
        if answers.iter().any(|(_, answer)| answer.vetoes) {
            return false;
        }

        let granting = answers.iter().filter(|(_, answer)| answer.granted).map(|(voter, _)| *voter);
        let granted = BTreeSet::from_iter(granting.chain([self.leadership.node().0]));

        configs.iter().all(|voters| voters.intersection(&granted).count() > voters.len() / 2)
    }

    /// Leader and index of the last entry of the log.
    pub(crate) fn last(&self) -> Result<(LeaderTerm, u64), MetaError> {
        let last = self.log.last().map_err(MetaError::stopped)?;
        Ok(last.map_or((LeaderTerm::default(), 0), |id| (leader_term(&id), id.index)))
    }

    /// Whether this node would vote for a candidate whose last log entry is `theirs`.
    pub(crate) fn grants_pre_vote(&self, theirs: (LeaderTerm, u64)) -> bool {
        match self.last() {
            Ok(mine) => self.leadership.grants_pre_vote(mine, theirs),
            Err(_) => false,
        }
    }

    /// Becomes the leader at the request of the old one. Returns whether it did.
    pub(crate) async fn campaign_now(&self) -> Result<bool, MetaError> {
        let before = self.leadership.metrics().current_leader;
        for attempt in 0..CAMPAIGN_ATTEMPTS {
            if !self.may_lead() {
                return Ok(false);
            }

            self.leadership.reset_election_timer();
            let timeout = if attempt == 0 {
                self.campaign_as_successor().await?;
                // If that fails, the second attempt has to begin after the old leader's lease, but before the
                // election timeouts of the others end, or one of them could replace this node at once.
                self.leader_lease + LEASE_MARGIN
            } else {
                self.raft.trigger().elect(false).await.map_err(MetaError::stopped)?;
                self.campaign_timeout
            };

            let until = tokio::time::Instant::now() + timeout;
            while tokio::time::Instant::now() < until {
                match self.leadership.metrics().current_leader {
                    Some(leader) if leader == self.leadership.node().0 => return Ok(true),
                    Some(leader) if Some(leader) != before => return Ok(false),
                    _ => tokio::time::sleep(POLL_INTERVAL).await,
                }
            }
        }
        Ok(false)
    }

    /// Starts an election that names the old leader, so that nobody waits for its lease to end.
    async fn campaign_as_successor(&self) -> Result<(), MetaError> {
        let old_leader = self.leadership.metrics().vote;
        let request = TransferLeaderRequest::new(old_leader, self.leadership.node().0, None);

        // A refusal means that the vote has changed meanwhile, which the caller sees in the metrics.
        self.raft.handle_transfer_leader(request).await.map(drop).map_err(MetaError::stopped)
    }

    /// Transfers leadership to `to`, or to the voter whose log is furthest. Proposals wait
    /// meanwhile. Continues when the caller stops waiting.
    pub(crate) async fn transfer_leadership(
        &self,
        to: Option<NodeId>,
        proposals: &Proposals,
    ) -> Result<NodeId, MetaError> {
        match self.leadership.current_leader() {
            CurrentLeader::ThisNode => {}
            CurrentLeader::Other(leader) => {
                return Err(MetaError::NotLeader { leader: Some(leader) });
            }
            CurrentLeader::Unknown => return Err(MetaError::NotLeader { leader: None }),
        }
        let target = self.transfer_target(to).ok_or(MetaError::NoTransferTarget { wanted: to })?;
        let resigning = self.leadership.resign().ok_or(MetaError::Busy)?;

        // A task of its own finishes the transfer even if the caller's future is dropped.
        let elections = self.clone();
        let proposals = proposals.clone();
        let transferred = tokio::spawn(async move {
            let transfer = async {
                proposals.wait_until_drained().await;
                elections.transfer_to(target).await
            };
            let transferred = tokio::time::timeout(TRANSFER_TIMEOUT, transfer).await;

            // The target's response may arrive before its first heartbeat. Proposals should wait for that.
            if matches!(transferred, Ok(Ok(()))) {
                let _ =
                    tokio::time::timeout(TRANSFER_TIMEOUT, elections.wait_until_deposed()).await;
            }
            drop(resigning);
            transferred.unwrap_or(Err(MetaError::OutcomeUnknown(TRANSFER_TIMEOUT)))
        });
        transferred.await.map_err(MetaError::stopped)?.map(|()| target)
    }

    async fn transfer_to(&self, target: NodeId) -> Result<(), MetaError> {
        // A change of voters may have a second entry, without which the target would lose the election.
        let began = tokio::time::Instant::now();
        while self.voters().len() > 1 && began.elapsed() < TRANSFER_TIMEOUT / 3 {
            tokio::time::sleep(POLL_INTERVAL).await;
        }

        // The target needs the whole log to win.
        let matched = || {
            self.leadership
                .metrics()
                .replication
                .and_then(|all| all.get(&target.0).copied().flatten())
        };
        let is_behind = || self.last().map(|(_, last)| matched().is_none_or(|id| id.index < last));
        while is_behind()? {
            tokio::time::sleep(POLL_INTERVAL).await;
        }

        // The target may answer late or never, so this node also watches whom it follows.
        let peers = self.peers.clone();
        let (send_answer, answer) = watch::channel(TargetAnswer::Pending);
        tokio::spawn(async move {
            let elect = v1::ElectRequest {};
            let asked = peers.call(target, TRANSFER_TIMEOUT, elect, |mut to, request| async move {
                to.elect(request).await
            });
            send_answer.send_replace(if asked.await.is_ok() {
                TargetAnswer::Won
            } else {
                TargetAnswer::Failed
            });
        });
        loop {
            let answer = *answer.borrow();
            let leader = self.leadership.metrics().current_leader.map(NodeId);
            if let Some(outcome) = transfer_outcome(target, answer, leader) {
                return outcome;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn wait_until_deposed(&self) {
        while self.leadership.metrics().current_leader == Some(self.leadership.node().0) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The next leader: a voter that answers and has most of the log.
    fn transfer_target(&self, to: Option<NodeId>) -> Option<NodeId> {
        let metrics = self.leadership.metrics();
        let matched = metrics.replication.clone().unwrap_or_default();
        let voters = metrics.membership_config.membership().voter_ids().map(NodeId);
        voters
            .filter(|voter| *voter != self.leadership.node() && to.is_none_or(|to| to == *voter))
            .filter(|voter| {
                self.leadership.since_answer(*voter) < self.leadership.contact_timeout()
            })
            .max_by_key(|voter| matched.get(&voter.0).copied().flatten().map(|id| id.index))
    }
}

/// What the target of a transfer has answered to the request to campaign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TargetAnswer {
    Pending,
    Won,
    /// It has lost the election, or the request has failed.
    Failed,
}

/// Returns how a transfer has ended, or `None` while that is open. `leader` comes from the old
/// leader's metrics, which may lag behind the target's response.
fn transfer_outcome(
    target: NodeId,
    answer: TargetAnswer,
    leader: Option<NodeId>,
) -> Option<Result<(), MetaError>> {
    if answer == TargetAnswer::Won || leader == Some(target) {
        return Some(Ok(()));
    }

    // While no leader is known, the target may still turn out to have won.
    if answer == TargetAnswer::Failed && leader.is_some() {
        return Some(Err(MetaError::NoTransferTarget { wanted: Some(target) }));
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD_LEADER: Option<NodeId> = Some(NodeId(1));
    const TARGET: NodeId = NodeId(2);

    #[test]
    fn a_won_election_counts_while_the_old_leaders_metrics_lag() {
        assert!(matches!(transfer_outcome(TARGET, TargetAnswer::Won, OLD_LEADER), Some(Ok(()))));
    }

    #[test]
    fn a_lost_answer_fails_the_transfer_only_if_another_node_leads() {
        let outcome = |leader| transfer_outcome(TARGET, TargetAnswer::Failed, leader);

        assert!(matches!(outcome(Some(TARGET)), Some(Ok(()))));
        assert!(outcome(None).is_none());
        assert!(matches!(outcome(OLD_LEADER), Some(Err(_))));
    }
}
