//! Puts commands into the log, from any node.
//!
//! A proposal is sent to the leader, and again to the next one, until it is answered or there has
//! been no leader for [`Leadership::leaderless_max`]. A leader that went silent may have applied
//! it. So it is repeated only where that does no harm: commands of nodes are idempotent, and a
//! client's carries session and number (CON-3).

use std::{sync::Arc, time::Duration};

use serde::{Deserialize, Serialize};
use tokio::{
    sync::{Semaphore, mpsc, oneshot},
    time::Instant,
};
use vs_client::span::Span;
use vs_core::{codec, id::NodeId};
use vs_wire::v1;
use vsd_base::{call::CommandOrigin, supervisor::Supervisor, system::wall_ms};
use vsd_core_state::meta::{
    Command, CommandEntry,
    table::{ClientId, Response},
};

use super::{
    batch::{Caller, Outcome, Proposal, write_batches},
    clock::LeaderClock,
    leadership::{CurrentLeader, Leadership},
    peers::{PeerError, Peers},
    quorum,
    state::{Raft, StateStore},
    types::MetaError,
};

/// How long a proposal may take before its outcome counts as unknown.
pub(crate) const PROPOSE_TIMEOUT: Duration = Duration::from_secs(10);
/// Proposals under way at once.
const PROPOSALS_MAX: u32 = 1_024;
/// Longest entry, in bytes: a commit with many init segments.
pub(crate) const ENTRY_BYTES_MAX: usize = 8 << 20;
/// Wait before a proposal is repeated.
const RETRY_DELAY: Duration = Duration::from_millis(20);

/// A proposal on its way to the leader.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct ForwardedCommand {
    pub(crate) client: Option<(ClientId, u64)>,
    pub(crate) command: Command,
}

/// The leader's response to a [`ForwardedCommand`].
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum ProposeReply {
    Applied(Box<Response>),
    NotLeader,
    Busy,
    TooLong(usize),
    Unknown,
    Stopped(String),
}

impl From<Result<Response, MetaError>> for ProposeReply {
    fn from(answer: Result<Response, MetaError>) -> Self {
        match answer {
            Ok(response) => Self::Applied(Box::new(with_reasons_as_text(response))),
            Err(MetaError::NotLeader { .. } | MetaError::NoTransferTarget { .. }) => {
                Self::NotLeader
            }
            Err(MetaError::Busy) => Self::Busy,
            Err(MetaError::TooLong(bytes)) => Self::TooLong(bytes),
            Err(
                MetaError::OutcomeUnknown(_) | MetaError::NoQuorum(_) | MetaError::Removed { .. },
            ) => Self::Unknown,
            Err(error @ (MetaError::Stopped(_) | MetaError::Tables(_))) => {
                Self::Stopped(error.to_string())
            }
        }
    }
}

/// Turns the reason of a rejection into text, because the other node may be older and not know its code.
fn with_reasons_as_text(response: Response) -> Response {
    match response {
        Response::Rejected(why) => Response::Rejected(why.into_text()),
        Response::UploadFailed(why) => Response::UploadFailed(why.into_text()),
        Response::Batch(all) => {
            Response::Batch(all.into_iter().map(with_reasons_as_text).collect())
        }
        response => response,
    }
}

impl ProposeReply {
    pub(crate) fn into_result(self) -> Result<Response, MetaError> {
        match self {
            Self::Applied(response) => Ok(*response),
            Self::NotLeader => Err(MetaError::NotLeader { leader: None }),
            Self::Busy => Err(MetaError::Busy),
            Self::TooLong(bytes) => Err(MetaError::TooLong(bytes)),
            Self::Unknown => Err(MetaError::OutcomeUnknown(PROPOSE_TIMEOUT)),
            Self::Stopped(why) => Err(MetaError::Stopped(why)),
        }
    }
}

/// Proposes commands; clones share the limit of those in flight.
#[derive(Clone)]
pub(crate) struct Proposals {
    queue: mpsc::UnboundedSender<Proposal>,
    leadership: Leadership,
    peers: Peers,
    state: StateStore,
    in_flight: Arc<Semaphore>,
}

impl Proposals {
    pub(crate) fn new(
        raft: Raft,
        leadership: Leadership,
        peers: Peers,
        state: StateStore,
        clock: LeaderClock,
        supervisor: &Supervisor,
    ) -> Self {
        let (queue, queued) = mpsc::unbounded_channel();
        tokio::spawn(supervisor.vital("raft-proposals", write_batches(raft, clock, queued)));
        Self {
            queue,
            leadership,
            peers,
            state,
            in_flight: Arc::new(Semaphore::new(PROPOSALS_MAX as usize)),
        }
    }

    /// Returns once no proposal is in flight here.
    pub(crate) async fn wait_until_drained(&self) {
        // Acquiring cannot fail, because the semaphore is never closed.
        drop(self.in_flight.acquire_many(PROPOSALS_MAX).await);
    }

    /// Proposes a command through the leader, and returns the response once it is applied there.
    pub(crate) async fn propose(
        &self,
        origin: CommandOrigin,
        command: Command,
    ) -> Result<Response, MetaError> {
        if let Some(rejection) = self.state.read().view().refusal_of_version(command.version())? {
            return Ok(Response::Rejected(rejection));
        }

        let client = match origin {
            CommandOrigin::Client(client, seq) => Some((client, seq)),
            CommandOrigin::Node | CommandOrigin::Anonymous => None,
        };
        let forwarded = ForwardedCommand { client, command };

        let began = Instant::now();
        let until = began + PROPOSE_TIMEOUT;
        let leaderless_until = began + self.leadership.leaderless_max();
        let mut is_outcome_unknown = false;
        loop {
            let attempt = match self.wait_for_leader(leaderless_until).await {
                CurrentLeader::ThisNode => self.propose_as_leader(&forwarded).await,
                CurrentLeader::Other(leader) => self.forward(leader, &forwarded, until).await,
                CurrentLeader::Unknown => Err(self.no_quorum().await),
            };

            // A command that may have been applied is repeated only if that does no harm.
            match attempt {
                Err(MetaError::NotLeader { .. }) if Instant::now() < until => {}
                Err(unknown @ MetaError::OutcomeUnknown(_))
                    if origin == CommandOrigin::Anonymous =>
                {
                    return Err(match self.wait_for_leader(leaderless_until).await {
                        CurrentLeader::Unknown => {
                            self.no_quorum().await.after_unanswered(began.elapsed())
                        }
                        CurrentLeader::ThisNode | CurrentLeader::Other(_) => unknown,
                    });
                }
                Err(MetaError::OutcomeUnknown(_)) if Instant::now() < until => {
                    is_outcome_unknown = true
                }
                Err(error) if is_outcome_unknown => {
                    return Err(error.after_unanswered(began.elapsed()));
                }
                ended => return ended,
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    async fn wait_for_leader(&self, until: Instant) -> CurrentLeader {
        self.leadership.wait_for_leader(until.saturating_duration_since(Instant::now())).await
    }

    async fn no_quorum(&self) -> MetaError {
        quorum::no_quorum_error(&self.leadership, &self.peers).await
    }

    /// Proposes as the leader, for this node or for another one.
    pub(crate) async fn propose_as_leader(
        &self,
        forwarded: &ForwardedCommand,
    ) -> Result<Response, MetaError> {
        if self.leadership.current_leader() != CurrentLeader::ThisNode {
            return Err(MetaError::NotLeader { leader: None });
        }
        let permit = self.in_flight.clone().try_acquire_owned().map_err(|_| MetaError::Busy)?;

        let mut entry = CommandEntry {
            wall_ms: wall_ms(),
            client: forwarded.client,
            command: forwarded.command.clone(),
        };
        if let Command::Batch { entries } = &mut entry.command {
            entries.iter_mut().for_each(|inner| inner.wall_ms = entry.wall_ms);
        }
        let bytes = codec::encode(&entry).len();
        if bytes > ENTRY_BYTES_MAX {
            return Err(MetaError::TooLong(bytes));
        }

        let span = Span::child("commit");
        span.set_number("vs.entry_bytes", bytes);

        let (reply, written) = oneshot::channel();
        self.queue
            .send(Proposal { entry, bytes, caller: Caller { reply, permit } })
            .map_err(|_| MetaError::stopped("it is shutting down"))?;
        tokio::select! {
            written = written => match written.map_err(MetaError::stopped)? {
                Outcome::Applied(response) => Ok(response),
                Outcome::Unknown => Err(MetaError::OutcomeUnknown(PROPOSE_TIMEOUT)),
                Outcome::Failed(error) => Err(error),
            },
            () = self.leadership.wait_until_deposed(CurrentLeader::ThisNode) => {
                Err(MetaError::OutcomeUnknown(self.leadership.contact_timeout()))
            }
            () = tokio::time::sleep(PROPOSE_TIMEOUT) => {
                Err(MetaError::OutcomeUnknown(PROPOSE_TIMEOUT))
            }
        }
    }

    /// Sends a proposal to the leader. A failure of a call that certainly had no effect becomes
    /// `NotLeader`, so that it is repeated.
    async fn forward(
        &self,
        leader: NodeId,
        forwarded: &ForwardedCommand,
        until: Instant,
    ) -> Result<Response, MetaError> {
        let request = v1::ProposeRequest { kept: codec::encode(forwarded) };
        let within = until.saturating_duration_since(Instant::now());
        let asked = self.peers.call(leader, within, request, |mut to, request| async move {
            to.propose(request).await
        });
        let answer = tokio::select! {
            answer = asked => answer,
            () = self.leadership.wait_until_deposed(CurrentLeader::Other(leader)) => {
                return Err(MetaError::OutcomeUnknown(self.leadership.leaderless_max()));
            }
        };

        match answer {
            Ok(answer) => codec::decode::<ProposeReply>(&answer.kept)
                .map_err(MetaError::stopped)?
                .into_result(),
            Err(PeerError::NoAddress | PeerError::Refused(_) | PeerError::NotSent(_)) => {
                Err(MetaError::NotLeader { leader: None })
            }
            Err(PeerError::Broken(_)) => {
                Err(MetaError::OutcomeUnknown(self.leadership.leaderless_max()))
            }
            Err(PeerError::Timeout(within)) => Err(MetaError::OutcomeUnknown(within)),
        }
    }
}
