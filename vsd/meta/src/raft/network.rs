//! Sends Raft's messages over [`Peers`].

use std::time::Duration;

use openraft::{
    BasicNode, RaftNetwork, RaftNetworkFactory,
    error::{
        InstallSnapshotError, NetworkError, RPCError, RaftError, RemoteError, Timeout, Unreachable,
    },
    network::{Backoff, RPCOption},
    raft::{
        AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest,
        InstallSnapshotResponse, VoteRequest, VoteResponse,
    },
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use vs_core::{codec, id::NodeId};
use vs_wire::v1;
use vsd_base::steps;

use super::{
    peers::{PeerError, Peers},
    rollback::RollbackGuard,
    types::{RaftId, SnapshotMeta, TypeConfig, Vote},
};

/// How long to wait before an unreachable node is tried again.
const BACKOFF: Duration = Duration::from_millis(200);

/// One part of a snapshot, as it is sent to a follower.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct SnapshotPiece {
    pub(crate) vote: Vote,
    pub(crate) meta: SnapshotMeta,
    pub(crate) offset: u64,
    #[serde(with = "serde_bytes")]
    pub(crate) data: Vec<u8>,
    pub(crate) done: bool,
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

type RpcFailure<E = RaftError<RaftId>> = RPCError<RaftId, BasicNode, E>;
type InstallFailure = RpcFailure<RaftError<RaftId, InstallSnapshotError>>;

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
    fn failed<E: std::error::Error>(&self, error: PeerError, option: &RPCOption) -> RpcFailure<E> {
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

    #[allow(clippy::result_large_err, reason = "openraft's type")]
    fn decode_reply<T: DeserializeOwned, E: std::error::Error + DeserializeOwned>(
        &self,
        kept: &v1::Kept,
    ) -> Result<T, RpcFailure<E>> {
        let decoded: Result<Result<T, E>, _> = codec::decode(&kept.kept);
        match decoded {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(error)) => Err(RPCError::RemoteError(RemoteError::new(self.target.0, error))),
            Err(error) => Err(RPCError::Network(NetworkError::new(&error))),
        }
    }
}

fn encode_message(message: &impl Serialize) -> v1::Kept {
    v1::Kept { kept: codec::encode(message).into(), ..v1::Kept::default() }
}

impl RaftNetwork<TypeConfig> for Network {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<RaftId>, RpcFailure> {
        self.guard.verify_peer(self.target).await.map_err(|error| self.failed(error, &option))?;

        let (quorum_ms, settled) = self.peers.leader_status();
        let step = || v1::Step {
            peer: Some(self.target.0),
            entries: request.entries.iter().map(|entry| entry.log_id.index).collect(),
            detail: format!("term {}", request.vote.leader_id.term),
            ..v1::Step::default()
        };
        steps::record("send", step);

        let message = v1::Kept { quorum_ms, settled, ..encode_message(&request) };
        let asked = self.peers.call(
            self.target,
            option.hard_ttl(),
            message,
            |mut to, request| async move { to.append(request).await },
        );
        let answer = asked.await.map_err(|error| self.failed(error, &option))?;
        let answer = self.decode_reply(&answer)?;

        if matches!(answer, AppendEntriesResponse::Success) {
            steps::record("ack", step);
        }
        if !matches!(answer, AppendEntriesResponse::HigherVote(_)) {
            self.peers.record_answer(self.target);
        }
        Ok(answer)
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<InstallSnapshotResponse<RaftId>, InstallFailure> {
        self.guard.verify_peer(self.target).await.map_err(|error| self.failed(error, &option))?;

        let InstallSnapshotRequest { vote, meta, offset, data, done } = request;
        let (quorum_ms, settled) = self.peers.leader_status();
        let piece = v1::Kept {
            quorum_ms,
            settled,
            ..encode_message(&SnapshotPiece { vote, meta, offset, data, done })
        };

        let asked = self.peers.call_bulk(
            self.target,
            option.hard_ttl(),
            piece,
            |mut to, request| async move { to.install_snapshot(request).await },
        );
        let answer = asked.await.map_err(|error| self.failed(error, &option))?;
        self.peers.record_answer(self.target);
        self.decode_reply(&answer)
    }

    async fn vote(
        &mut self,
        request: VoteRequest<RaftId>,
        option: RPCOption,
    ) -> Result<VoteResponse<RaftId>, RpcFailure> {
        let asked = self.peers.call(
            self.target,
            option.hard_ttl(),
            encode_message(&request),
            |mut to, request| async move { to.vote(request).await },
        );
        let answer = asked.await.map_err(|error| self.failed(error, &option))?;
        let answer: VoteResponse<RaftId> = self.decode_reply(&answer)?;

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

    fn backoff(&self) -> Backoff {
        Backoff::new(std::iter::repeat(BACKOFF))
    }
}
