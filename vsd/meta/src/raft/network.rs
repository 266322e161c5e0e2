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
use vs_core::{codec, id::NodeId};
use vs_wire::v1;
use vsd_base::steps;

use super::{
    peers::{PeerError, Peers},
    rollback::RollbackGuard,
    snapshot_transfer::{OutgoingSnapshot, PieceReply, SnapshotPiece},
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
}

/// The connection to one other node.
pub(crate) struct Network {
    peers: Peers,
    guard: RollbackGuard,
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
        Network { peers: self.peers.clone(), guard: self.guard.clone(), target }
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
    fn leader_message(&self, message: &impl Serialize) -> v1::Kept {
        let (quorum_ms, settled) = self.peers.leader_status();
        v1::Kept { quorum_ms, settled, ..encode_message(message) }
    }

    /// Sends a snapshot piece by piece. After a failure, openraft begins again with the newest one.
    async fn send_snapshot(
        &self,
        vote: Vote,
        snapshot: Snapshot,
        option: &RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let unreadable = |error| StorageError::read_snapshot(None, ErrorSource::from_error(&error));
        let mut outgoing = OutgoingSnapshot::open(vote, snapshot).await.map_err(unreadable)?;
        let mut offset = 0;
        loop {
            let piece = outgoing.piece_at(offset).await.map_err(unreadable)?;
            let answer = self.send_piece_with_retries(&piece, option).await;
            let answer = answer.map_err(|error| Unreachable::new(&error))?;
            self.peers.record_answer(self.target);

            let reply: PieceReply = decode_reply(&answer)?;
            if piece.done || reply.vote > vote {
                return Ok(SnapshotResponse::new(reply.vote));
            }
            offset += piece.data.len() as u64;
        }
    }

    async fn send_piece_with_retries(
        &self,
        piece: &SnapshotPiece,
        option: &RPCOption,
    ) -> Result<v1::Kept, PeerError> {
        for _ in 1..PIECE_ATTEMPTS {
            match self.send_piece(piece, option).await {
                Ok(answer) => return Ok(answer),
                Err(_) => tokio::time::sleep(BACKOFF).await,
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

        let message = self.leader_message(piece);
        let asked = self.peers.call_bulk(
            self.target,
            option.hard_ttl(),
            message,
            |mut to, request| async move { to.install_snapshot(request).await },
        );
        asked.await
    }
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

        let message = self.leader_message(&request);
        let asked = self.peers.call(
            self.target,
            option.hard_ttl(),
            message,
            |mut to, request| async move { to.append(request).await },
        );
        let answer = asked.await.map_err(|error| self.failed(error, &option))?;
        let answer = decode_reply(&answer)?;

        if matches!(answer, AppendReply::Success) {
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
