//! Sends Raft's messages over [`Peers`].

use std::time::Duration;

use openraft::{
    BasicNode, OptionalSend, RaftNetworkFactory, RaftNetworkV2, StorageError,
    errors::{
        ErrorSource, NetworkError, RPCError, ReplicationClosed, StreamingError, Timeout,
        Unreachable,
    },
    network::{Backoff, RPCOption},
    raft::{
        AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, VoteRequest,
        VoteResponse,
    },
};
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};
use vs_core::{codec, error::ErrorCode, id::NodeId};
use vs_wire::v1;
use vsd_base::steps;

use super::{
    peers::{PeerError, Peers},
    rollback::RollbackGuard,
    snapshot_transfer::{OutgoingSnapshot, PieceReply, SnapshotPiece},
    state::StateStore,
    types::{RaftId, Snapshot, TypeConfig, Vote},
};

/// How long to wait before an unreachable node is tried again.
const BACKOFF: Duration = Duration::from_millis(200);
/// How often a piece of a snapshot is sent before its transfer fails.
const PIECE_ATTEMPTS: usize = 5;

/// A follower's response to entries.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum AppendReply {
    Success,
    Conflict,
    HigherVote(Vote),
}

impl From<AppendResult<TypeConfig>> for AppendReply {
    fn from(result: AppendResult<TypeConfig>) -> Self {
        match result {
            Ok(_) => Self::Success,
            Err(AppendError::Conflict { .. }) => Self::Conflict,
            Err(AppendError::HigherVote(vote)) => Self::HigherVote(vote),
        }
    }
}

/// Makes the connections to other nodes.
pub(crate) struct NetworkFactory {
    pub(crate) peers: Peers,
    pub(crate) guard: RollbackGuard,
    pub(crate) state: StateStore,
}

/// The connection to one other node.
pub(crate) struct Network {
    peers: Peers,
    guard: RollbackGuard,
    state: StateStore,
    target: NodeId,
}

type RpcFailure = RPCError<TypeConfig>;

impl RaftNetworkFactory<TypeConfig> for NetworkFactory {
    type Network = Network;

    async fn new_client(&mut self, target: RaftId, node: &BasicNode) -> Network {
        let target = NodeId(target);
        // the address in the state is newer
        if self.peers.addr(target).is_none() {
            self.peers.set_addr(target, &node.addr);
        }
        Network {
            peers: self.peers.clone(),
            guard: self.guard.clone(),
            state: self.state.clone(),
            target,
        }
    }
}

impl Network {
    fn failed(&self, error: PeerError, option: &RPCOption) -> RpcFailure {
        match error {
            PeerError::Timeout(_) => RPCError::Timeout(Timeout {
                action: openraft::RPCTypes::AppendEntries,
                id: self.peers.me().node.0,
                target: self.target.0,
                timeout: option.hard_ttl(),
            }),
            error => RPCError::Unreachable(Unreachable::new(&error)),
        }
    }

    /// Encodes a message together with the leader's status, which every follower needs.
    fn leader_message(&self, vote: Vote, message: &impl Serialize) -> v1::Kept {
        let (quorum_ms, settled) = self.peers.leader_status();
        let acknowledged = self.peers.acknowledged(self.target, vote.leader_id.term);
        v1::Kept { quorum_ms, settled, acknowledged, ..encode_message(message) }
    }

    fn landmarks(&self) -> Vec<u8> {
        codec::encode(&self.state.generation().landmarks())
    }

    /// Decodes a follower's response to its leader.
    fn follower_reply<T: DeserializeOwned>(&self, answer: &v1::Kept) -> Result<T, RpcFailure> {
        self.peers.set_forked(self.target, answer.standing() == v1::Standing::Forked);
        decode_reply(answer)
    }

    /// Sends a snapshot piece by piece. After a failure, openraft begins again with the newest one.
    async fn send_snapshot(
        &self,
        vote: Vote,
        snapshot: Snapshot,
        option: &RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let mut outgoing = OutgoingSnapshot::new(vote, snapshot);
        let mut offset = 0;
        loop {
            let piece = match outgoing.piece_at(offset).await {
                Ok(piece) => piece,
                Err(error) => return Err(self.check_own_snapshot(&error).await),
            };
            let answer = match self.send_piece_with_retries(&piece, option).await {
                Ok(answer) => answer,
                Err(error) if is_damaged_snapshot(&error) => {
                    return Err(self.check_own_snapshot(&error).await);
                }
                Err(error) => return Err(Unreachable::new(&error).into()),
            };

            let reply: PieceReply = self.follower_reply(&answer)?;
            self.peers.record_answer(self.target);
            if piece.done || reply.vote > vote {
                return Ok(SnapshotResponse::new(reply.vote));
            }
            offset += piece.data.len() as u64;
        }
    }

    /// Replaces this node's snapshot if its damage is the cause of a failed transfer. Returns the transfer's error.
    async fn check_own_snapshot(
        &self,
        cause: &(impl std::error::Error + Sync + 'static),
    ) -> StreamingError<TypeConfig> {
        tracing::warn!(node = %self.target, %cause, "a snapshot did not arrive intact; checking it here");
        match self.state.replace_damaged_snapshot().await {
            Ok(()) => Unreachable::new(cause).into(),
            // This stops Raft, so that a node with an intact state takes over.
            Err(error) => StorageError::read_snapshot(None, ErrorSource::from_error(&error)).into(),
        }
    }

    async fn send_piece_with_retries(
        &self,
        piece: &SnapshotPiece,
        option: &RPCOption,
    ) -> Result<v1::Kept, PeerError> {
        for _ in 1..PIECE_ATTEMPTS {
            match self.send_piece(piece, option).await {
                Err(error) if !is_damaged_snapshot(&error) => tokio::time::sleep(BACKOFF).await,
                answer => return answer,
            }
        }
        self.send_piece(piece, option).await
    }

    async fn send_piece(
        &self,
        piece: &SnapshotPiece,
        option: &RPCOption,
    ) -> Result<v1::Kept, PeerError> {
        self.guard.verify_peer(self.target).await?;

        let mut message = self.leader_message(piece.vote, piece);
        if piece.done {
            message.landmarks = self.landmarks();
        }
        let asked = self.peers.call_bulk(
            self.target,
            option.hard_ttl(),
            message,
            |mut to, request| async move { to.install_snapshot(request).await },
        );
        asked.await
    }
}

fn is_damaged_snapshot(error: &PeerError) -> bool {
    matches!(error, PeerError::Refused(failure) if failure.code == ErrorCode::Integrity)
}

fn decode_reply<T: DeserializeOwned>(kept: &v1::Kept) -> Result<T, RpcFailure> {
    match codec::decode::<Result<T, IgnoredAny>>(&kept.kept) {
        Ok(Ok(answer)) => Ok(answer),
        Ok(Err(_)) => Err(Unreachable::from_string("the node has refused the message").into()),
        Err(error) => Err(NetworkError::new(&error).into()),
    }
}

fn encode_message(message: &impl Serialize) -> v1::Kept {
    v1::Kept { kept: codec::encode(message).into(), ..v1::Kept::default() }
}

impl RaftNetworkV2<TypeConfig> for Network {
    type SnapshotData = tokio::fs::File;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RpcFailure> {
        self.guard.verify_peer(self.target).await.map_err(|error| self.failed(error, &option))?;

        let step = || v1::Step {
            peer: Some(self.target.0),
            entries: request.entries.iter().map(|entry| entry.log_id.index).collect(),
            detail: format!("term {}", request.vote.leader_id.term),
            ..v1::Step::default()
        };
        steps::record("send", step);

        let mut message = self.leader_message(request.vote, &request);
        if message.acknowledged == 0 {
            message.landmarks = self.landmarks();
        }
        let asked = self.peers.call(
            self.target,
            option.hard_ttl(),
            message,
            |mut to, request| async move { to.append(request).await },
        );
        let answer = asked.await.map_err(|error| self.failed(error, &option))?;
        let answer = self.follower_reply(&answer)?;

        if matches!(answer, AppendReply::Success) {
            let index = request.last_log_id().map_or(0, |id| id.index);
            self.peers.record_acknowledged(self.target, request.vote.leader_id.term, index);
            steps::record("ack", step);
        }
        if !matches!(answer, AppendReply::HigherVote(_)) {
            self.peers.record_answer(self.target);
        }

        match (answer, request.prev_log_id) {
            (AppendReply::Success, _) => Ok(Ok(request.last_log_id())),
            (AppendReply::HigherVote(vote), _) => Ok(Err(AppendError::HigherVote(vote))),
            (AppendReply::Conflict, Some(log_id)) => {
                Ok(Err(AppendError::Conflict { log_id, hint: None }))
            }
            (AppendReply::Conflict, None) => {
                Err(NetworkError::from_string("a conflict before the first entry").into())
            }
        }
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        tokio::select! {
            closed = cancel => Err(closed.into()),
            sent = self.send_snapshot(vote, snapshot, &option) => sent,
        }
    }

    async fn vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RpcFailure> {
        let asked = self.peers.call(
            self.target,
            option.hard_ttl(),
            encode_message(&request),
            |mut to, request| async move { to.vote(request).await },
        );
        let answer = asked.await.map_err(|error| self.failed(error, &option))?;
        let answer: VoteResponse<TypeConfig> = decode_reply(&answer)?;

        steps::record("vote", || {
            let verdict = if answer.vote_granted { "granted" } else { "refused" };
            let detail = format!("{verdict} for term {}", request.vote.leader_id.term);
            v1::Step { peer: Some(self.target.0), detail, ..v1::Step::default() }
        });

        if answer.vote_granted {
            self.peers.record_answer(self.target);
        }
        Ok(answer)
    }

    fn backoff(&self) -> Option<Backoff> {
        Some(Backoff::new(std::iter::repeat(BACKOFF)))
    }
}
