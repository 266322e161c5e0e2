//! Linearizable reads (CON-1), from any node. Readers that come while a round is under way share
//! the next one.
//!
//! In a round the leader names its commit index, after a quorum has confirmed that it still leads
//! (Raft dissertation, 6.4). A state that has applied this index holds every write that was
//! acknowledged before the round.

use std::time::Duration;

use openraft::{
    LinearizerOption, ReadPolicy,
    errors::{LinearizableReadError, RaftError},
};
use tokio::{
    sync::{mpsc, oneshot, watch},
    time::Instant,
};
use tokio_util::sync::CancellationToken;
use vs_client::span::Span;
use vs_core::id::NodeId;
use vs_wire::v1;
use vsd_base::supervisor::{Supervisor, TaskEnd, idle};

use super::{
    gather::gather,
    leadership::{CurrentLeader, Leadership},
    peers::{PeerError, Peers},
    quorum,
    state::Raft,
    types::MetaError,
};

/// Readers that may wait.
const READERS_MAX: usize = 4_096;
/// How long a round may take.
const ROUND_TIMEOUT: Duration = Duration::from_secs(5);
/// Wait before a round is tried again.
const RETRY_DELAY: Duration = Duration::from_millis(20);

type ReadWaiter = oneshot::Sender<Result<u64, MetaError>>;

/// Asks for rounds; clones share them.
#[derive(Clone)]
pub(crate) struct ReadBarrier(mpsc::Sender<ReadWaiter>);

impl ReadBarrier {
    /// Starts serving readers.
    pub(crate) fn start(
        reader: ReadIndexWorker,
        supervisor: &Supervisor,
        stop: CancellationToken,
    ) -> Self {
        let (readers, asked) = mpsc::channel(READERS_MAX);
        tokio::spawn(
            stop.run_until_cancelled_owned(supervisor.vital("raft-reads", reader.serve(asked))),
        );
        Self(readers)
    }

    /// Returns once the state is at least as new as this call, with the index that it has applied
    /// at least.
    pub(crate) async fn wait(&self) -> Result<u64, MetaError> {
        let _span = Span::child("confirm read with the leader");
        let (reply, confirmed) = oneshot::channel();
        self.0.try_send(reply).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => MetaError::Busy,
            mpsc::error::TrySendError::Closed(_) => MetaError::stopped("it is shutting down"),
        })?;
        confirmed.await.unwrap_or_else(|_| Err(MetaError::stopped("it is shutting down")))
    }
}

/// Runs the rounds.
pub(crate) struct ReadIndexWorker {
    pub(crate) raft: Raft,
    pub(crate) leadership: Leadership,
    pub(crate) peers: Peers,
    pub(crate) applied: watch::Receiver<u64>,
}

impl ReadIndexWorker {
    async fn serve(mut self, mut asked: mpsc::Receiver<ReadWaiter>) -> TaskEnd {
        let mut readers = Vec::new();
        while let callers @ 1.. = idle(asked.recv_many(&mut readers, READERS_MAX)).await {
            let result = self.confirm_read_index().await;
            for reader in readers.drain(..) {
                // a reader that has gone needs no response
                drop(reader.send(result.clone()));
            }
            gather(callers, || asked.len()).await;
        }
        TaskEnd::Finished
    }

    async fn confirm_read_index(&mut self) -> Result<u64, MetaError> {
        let until = Instant::now() + ROUND_TIMEOUT;
        let leaderless_until = Instant::now() + self.leadership.leaderless_max();
        loop {
            let timeout = leaderless_until.saturating_duration_since(Instant::now());
            let leads = self.leadership.wait_for_leader(timeout).await;
            if leads == CurrentLeader::Unknown {
                return Err(quorum::no_quorum_error(&self.leadership, &self.peers).await);
            }

            let within = until.saturating_duration_since(Instant::now());
            let index = tokio::select! {
                index = self.read_index(leads, within) => index,
                () = self.leadership.wait_until_deposed(leads) => {
                    Err(MetaError::NotLeader { leader: None })
                }
            };

            match index {
                Ok(index) => return self.wait_applied(index, until).await,
                Err(error @ MetaError::Stopped(_)) => return Err(error),
                Err(error) if Instant::now() >= until => return Err(error),
                Err(_) => tokio::time::sleep(RETRY_DELAY).await,
            }
        }
    }

    async fn read_index(&self, leads: CurrentLeader, within: Duration) -> Result<u64, MetaError> {
        let CurrentLeader::Other(leader) = leads else { return self.local_read_index().await };
        let request = v1::ReadIndexRequest::default();
        let asked = self.peers.call(leader, within, request, |mut to, request| async move {
            to.read_index(request).await
        });
        match asked.await {
            Ok(answer) => Ok(answer.index),
            Err(PeerError::Timeout(within)) => Err(MetaError::OutcomeUnknown(within)),
            Err(_) => Err(MetaError::NotLeader { leader: None }),
        }
    }

    async fn local_read_index(&self) -> Result<u64, MetaError> {
        let round = LinearizerOption::from(ReadPolicy::ReadIndex).with_wait_timeout(ROUND_TIMEOUT);
        match self.raft.get_read_log_id(round).await {
            Ok((read, _)) => Ok(read.log_id().index),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(to))) => {
                Err(MetaError::NotLeader { leader: to.leader_id.map(NodeId) })
            }
            Err(RaftError::APIError(LinearizableReadError::QuorumNotEnough(_))) => {
                Err(MetaError::NotLeader { leader: None })
            }
            Err(RaftError::Fatal(fatal)) => Err(MetaError::stopped(fatal)),
        }
    }

    async fn wait_applied(&mut self, index: u64, until: Instant) -> Result<u64, MetaError> {
        let applied =
            tokio::time::timeout_at(until, self.applied.wait_for(|applied| *applied >= index))
                .await;
        match applied {
            Ok(Ok(applied)) => Ok(*applied),
            Ok(Err(_)) => Err(MetaError::stopped("it is shutting down")),
            Err(_) => Err(MetaError::OutcomeUnknown(ROUND_TIMEOUT)),
        }
    }
}
