//! Answers other nodes (`peer.proto`), on the threads of Raft.

use std::{sync::Arc, time::Duration};

use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    service::TowerToHyperService,
};
use openraft::raft::{AppendEntriesRequest, InstallSnapshotRequest, VoteRequest, VoteResponse};
use serde::Serialize;
use tokio::{net::TcpStream, runtime::Handle};
use tonic::{Request, Response, Status};
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::{
    MESSAGE_BYTES_MAX, status_from_failure,
    v1::{self, peer_server},
};
use vsd_core::meta::table::LeaderTerm;

use super::meta_node::MetaNode;
use crate::raft::{
    leadership::CurrentLeader,
    network::SnapshotPiece,
    peers::PREFACE,
    propose::{ForwardedCommand, ProposeReply},
    quorum::raft_state_name,
    types::{MetaError, RaftId, TypeConfig},
};

/// Calls under way on one connection: every proposal of a node is one.
const STREAMS_MAX: u32 = 2_048;
const WINDOW_BYTES: u32 = 4 << 20;
/// A connection without an answer for this long is closed.
const KEEPALIVE: Duration = Duration::from_secs(5);

/// Serves connections of other nodes on the threads of Raft.
#[derive(Clone)]
pub(crate) struct PeerAcceptor {
    inner: Arc<MetaNode>,
    threads: Handle,
}

impl std::fmt::Debug for PeerAcceptor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PeerAcceptor").finish_non_exhaustive()
    }
}

impl PeerAcceptor {
    pub(crate) fn new(inner: Arc<MetaNode>, threads: Handle) -> Self {
        Self { inner, threads }
    }

    /// Serves a connection whose next bytes are the preface, until it ends.
    pub(crate) fn serve(&self, stream: TcpStream, slot: impl Send + 'static) {
        let service = peer_server::PeerServer::new(PeerService(self.inner.clone()))
            .max_decoding_message_size(MESSAGE_BYTES_MAX)
            .max_encoding_message_size(MESSAGE_BYTES_MAX);
        let stop = self.inner.stop.clone();
        let Ok(stream) = stream.into_std() else { return };
        self.threads.spawn(stop.run_until_cancelled_owned(async move {
            let Ok(mut stream) = TcpStream::from_std(stream) else { return };
            let _slot = slot;
            let mut preface = [0; PREFACE.len()];
            if tokio::io::AsyncReadExt::read_exact(&mut stream, &mut preface).await.is_err() {
                return;
            }
            let mut builder = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
            builder
                .timer(TokioTimer::new())
                .keep_alive_interval(KEEPALIVE)
                .keep_alive_timeout(KEEPALIVE)
                .initial_stream_window_size(WINDOW_BYTES)
                .initial_connection_window_size(WINDOW_BYTES)
                .max_concurrent_streams(STREAMS_MAX)
                // among nodes, cancelled calls are no attack
                .max_pending_accept_reset_streams(Some(STREAMS_MAX as usize));
            let served = builder.serve_connection(TokioIo::new(stream), TowerToHyperService::new(service)).await;
            if let Err(error) = served {
                tracing::debug!(%error, "a connection of another node ended");
            }
        }));
    }
}

struct PeerService(Arc<MetaNode>);

fn encode_reply<T: Serialize, E: Serialize>(answer: &Result<T, E>) -> Response<v1::Kept> {
    Response::new(v1::Kept { kept: codec::encode(answer).into(), ..v1::Kept::default() })
}

fn decode_message<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, Status> {
    codec::decode(bytes).map_err(|error| {
        let failure = Failure::new(ErrorCode::Invalid, "cannot decode a message of another node").because(error);
        status_from_failure(&failure)
    })
}

impl PeerService {
    /// The message and its sender, if it is meant for this node.
    fn verify_caller<T>(&self, request: Request<T>) -> Result<(T, NodeId), Status> {
        let from = self.0.peers.verify_caller(request.metadata())?;
        Ok((request.into_inner(), from))
    }
}

fn status(error: MetaError) -> Status {
    status_from_failure(&error.into())
}

#[tonic::async_trait]
impl peer_server::Peer for PeerService {
    async fn vote(&self, request: Request<v1::Kept>) -> Result<Response<v1::Kept>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let vote: VoteRequest<RaftId> = decode_message(&message.kept)?;
        let answer = self.0.raft.vote(vote).await;
        if matches!(&answer, Ok(VoteResponse { vote_granted: true, .. })) {
            self.0.leadership.record_vote();
        }
        Ok(encode_reply(&answer))
    }

    async fn append(&self, request: Request<v1::Kept>) -> Result<Response<v1::Kept>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let append: AppendEntriesRequest<TypeConfig> = decode_message(&message.kept)?;
        // before the entries are durable, which may take long: the leader is alive
        if append.vote.committed && append.vote >= self.0.leadership.metrics().vote {
            let committed = append.leader_commit.filter(|_| message.settled);
            self.0.leadership.record_leader_contact(message.quorum_ms, committed, self.0.applied());
        }
        Ok(encode_reply(&self.0.raft.append_entries(append).await))
    }

    async fn install_snapshot(&self, request: Request<v1::Kept>) -> Result<Response<v1::Kept>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let SnapshotPiece { vote, meta, offset, data, done } = decode_message(&message.kept)?;
        // an install that finds the disk full stops Raft; it copies the file and unpacks it
        let piece_bytes = data.len() as u64;
        if !self.0.state.has_room(piece_bytes.saturating_add(offset.saturating_add(piece_bytes).saturating_mul(2))) {
            return Err(status_from_failure(&Failure::new(
                ErrorCode::NoSpace,
                "no room for a snapshot of the metadata",
            )));
        }
        let request = InstallSnapshotRequest { vote, meta, offset, data, done };
        let answer = self.0.raft.install_snapshot(request).await;
        if answer.is_ok() {
            self.0.leadership.record_leader_contact(message.quorum_ms, None, 0);
        }
        Ok(encode_reply(&answer))
    }

    async fn poll(&self, request: Request<v1::PollRequest>) -> Result<Response<v1::PollResponse>, Status> {
        let (poll, from) = self.verify_caller(request)?;
        let caller_removed =
            self.0.state.read().view().node(from).is_ok_and(|node| node.is_some_and(|node| node.removed));
        let last = LeaderTerm::new(poll.last_term, NodeId(poll.last_leader));
        let granted = self.0.elections.grants_pre_vote((last, poll.last_index));
        let metrics = self.0.leadership.metrics();
        let state = raft_state_name(metrics.state).to_owned();
        Ok(Response::new(v1::PollResponse { granted, state, term: metrics.current_term, caller_removed }))
    }

    async fn elect(&self, request: Request<v1::ElectRequest>) -> Result<Response<v1::ElectResponse>, Status> {
        self.verify_caller(request)?;
        if !self.0.elections.campaign_now().await.map_err(status)? {
            return Err(status(MetaError::NotLeader { leader: None }));
        }
        Ok(Response::new(v1::ElectResponse {}))
    }

    async fn hand_over(&self, request: Request<v1::HandOverRequest>) -> Result<Response<v1::HandOverResponse>, Status> {
        let (order, _) = self.verify_caller(request)?;
        let to = self.0.elections.transfer_leadership(order.to.map(NodeId), &self.0.proposals).await.map_err(status)?;
        Ok(Response::new(v1::HandOverResponse { to: to.0 }))
    }

    async fn propose(&self, request: Request<v1::ProposeRequest>) -> Result<Response<v1::ProposeResponse>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let forwarded: ForwardedCommand = decode_message(&message.kept)?;
        let answer = ProposeReply::from(self.0.proposals.propose_as_leader(&forwarded).await);
        Ok(Response::new(v1::ProposeResponse { kept: codec::encode(&answer) }))
    }

    async fn read_index(
        &self,
        request: Request<v1::ReadIndexRequest>,
    ) -> Result<Response<v1::ReadIndexResponse>, Status> {
        self.verify_caller(request)?;
        // never forwarded: two nodes that take each other for the leader would ask in circles
        if self.0.leadership.current_leader() != CurrentLeader::ThisNode {
            return Err(status(MetaError::NotLeader { leader: None }));
        }
        let index = self.0.read_barrier.wait().await.map_err(status)?;
        Ok(Response::new(v1::ReadIndexResponse { index }))
    }

    async fn heartbeat(
        &self,
        request: Request<v1::HeartbeatRequest>,
    ) -> Result<Response<v1::HeartbeatResponse>, Status> {
        let (report, from) = self.verify_caller(request)?;
        if self.0.leadership.metrics().membership_config.membership().get_node(&from.0).is_some() {
            self.0.monitor.record_heartbeat(from, report);
        }
        Ok(Response::new(v1::HeartbeatResponse { state: Some(self.0.monitor.current()) }))
    }

    async fn digest(&self, request: Request<v1::DigestRequest>) -> Result<Response<v1::DigestResponse>, Status> {
        let (asked, _) = self.verify_caller(request)?;
        self.0.digest(asked.index).await.map(Response::new).map_err(status)
    }

    async fn snapshot(&self, request: Request<v1::SnapshotRequest>) -> Result<Response<v1::SnapshotResponse>, Status> {
        self.verify_caller(request)?;
        self.0.snapshot().await.map(Response::new).map_err(status)
    }

    async fn join(&self, request: Request<v1::JoinRequest>) -> Result<Response<v1::JoinResponse>, Status> {
        self.0.admit(request.into_inner()).await.map(Response::new).map_err(|failure| status_from_failure(&failure))
    }
}
