//! Answers other nodes (`peer.proto`), on the threads of Raft.

use std::{io, net::IpAddr, sync::Arc, time::Duration};

use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    service::TowerToHyperService,
};
use openraft::raft::{AppendEntriesRequest, VoteRequest, VoteResponse};
use serde::Serialize;
use tokio::{io::AsyncReadExt, net::TcpStream, runtime::Handle, time::timeout};
use tonic::{Request, Response, Status};
use vs_client::{connect::connection::NodeStream, span::Span};
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::{
    MESSAGE_BYTES_MAX, status_from_failure,
    v1::{self, peer_server},
};
use vsd_core_state::meta::table::LeaderTerm;

use super::{admission::token_needed, journal_barrier::JournalMark, meta_node::MetaNode};
use crate::{
    raft::{
        history::{position_of, position_to_wire},
        landmarks::Landmark,
        leadership::CurrentLeader,
        network::AppendReply,
        peers::TLS_PREFACE,
        propose::{ForwardedCommand, ProposeReply},
        quorum::raft_state_name,
        snapshot_transfer::SnapshotPiece,
        standing::{CandidateLog, LeaderClaim},
        types::{LeaderId, LogId, MetaError, Standing, TypeConfig, Vote},
    },
    sealing::KeyBytes,
    tls::node::Transport,
};

/// Calls under way on one connection: every proposal of a node is one.
const STREAMS_MAX: u32 = 2_048;
const JOIN_BYTES_MAX: usize = 16 << 10;
/// How long a connection may last that is not known to be of a node.
const STRANGER_TIMEOUT: Duration = Duration::from_secs(15);
const WINDOW_BYTES: u32 = 4 << 20;
/// A connection without a response for this long is closed.
const KEEPALIVE: Duration = Duration::from_secs(5);

/// Serves connections of other nodes on the threads of Raft.
#[derive(Clone)]
pub struct PeerAcceptor {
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
    pub fn serve(&self, stream: TcpStream, slot: impl Send + 'static) {
        let node = self.inner.clone();
        let stop = self.inner.stop.clone();
        let (Ok(from), Ok(stream)) = (stream.peer_addr(), stream.into_std()) else { return };
        self.threads.spawn(stop.run_until_cancelled_owned(async move {
            let _slot = slot;
            let Ok(Ok((stream, transport))) =
                timeout(STRANGER_TIMEOUT, Box::pin(accept(&node, stream))).await
            else {
                return;
            };

            // A caller that is not known to be a node can only ask to join, so it gets low limits.
            let service = PeerService(node, transport, from.ip());
            let is_stranger = service.certified().is_err();
            let message_bytes_max = if is_stranger { JOIN_BYTES_MAX } else { MESSAGE_BYTES_MAX };
            let streams_max = if is_stranger { 1 } else { STREAMS_MAX };
            let lifetime = if is_stranger { STRANGER_TIMEOUT } else { Duration::MAX };

            let service = peer_server::PeerServer::new(service)
                .max_decoding_message_size(message_bytes_max)
                .max_encoding_message_size(MESSAGE_BYTES_MAX);
            let mut builder = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
            builder
                .timer(TokioTimer::new())
                .keep_alive_interval(KEEPALIVE)
                .keep_alive_timeout(KEEPALIVE)
                .initial_stream_window_size(WINDOW_BYTES)
                .initial_connection_window_size(WINDOW_BYTES)
                .max_concurrent_streams(streams_max)
                // Among nodes, cancelled calls are not an attack.
                .max_pending_accept_reset_streams(Some(STREAMS_MAX as usize));

            let served =
                builder.serve_connection(TokioIo::new(stream), TowerToHyperService::new(service));
            if let Ok(Err(error)) = timeout(lifetime, served).await {
                tracing::debug!(%error, "a connection from another node ended");
            }
        }));
    }
}

/// Reads the preface, and accepts TLS if the preface announces it.
async fn accept(
    node: &MetaNode,
    stream: std::net::TcpStream,
) -> io::Result<(NodeStream, Transport)> {
    let mut stream = TcpStream::from_std(stream)?;
    let mut preface = [0; TLS_PREFACE.len()];
    stream.read_exact(&mut preface).await?;
    if preface != *TLS_PREFACE {
        return Ok((Box::new(stream), Transport::Plain));
    }

    // without an authority the response is plain, which tells the caller why
    if node.tls.authority().is_some() {
        node.tls.accept(stream).await
    } else {
        Ok((Box::new(stream), Transport::Plain))
    }
}

/// Serves one connection: this node, how the connection is secured, and the caller's address.
struct PeerService(Arc<MetaNode>, Transport, IpAddr);

fn encode_reply<T: Serialize, E: Serialize>(answer: &Result<T, E>) -> Response<v1::Kept> {
    Response::new(v1::Kept { kept: codec::encode(answer).into(), ..v1::Kept::default() })
}

/// The response of a node whose standing keeps a message from Raft.
fn refusal(standing: Standing) -> Response<v1::Kept> {
    let mut response = encode_reply(&Err::<(), _>(standing));
    response.get_mut().set_standing(standing.into());
    response
}

fn decode_message<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, Status> {
    codec::decode(bytes).map_err(|error| {
        let failure = Failure::new(ErrorCode::Invalid, "cannot decode a message from another node")
            .because(error);
        status_from_failure(&failure)
    })
}

impl PeerService {
    /// The message and its sender, if it is meant for this node.
    fn verify_caller<T>(&self, request: Request<T>) -> Result<(T, NodeId), Status> {
        let certified = self.certified()?;
        // A removed node is still heard while it votes, because it takes part in the change of
        // voters that ends its vote.
        let is_voter = |node: NodeId| {
            self.0.leadership.metrics().membership_config.voter_ids().any(|voter| voter == node.0)
        };
        if let Some(node) = certified.filter(|node| self.0.is_removed(*node) && !is_voter(*node)) {
            return Err(status(MetaError::Removed {
                node,
                member: self.0.peers.addr(self.0.node).unwrap_or_default(),
            }));
        }

        let from = self.0.peers.verify_caller(request.metadata(), certified)?;
        Ok((request.into_inner(), from))
    }

    /// Returns the response to a leader's message if it must not reach Raft. `entries` are those that the message names.
    async fn refusal_of_leader(
        &self,
        vote: Vote,
        message: &v1::Kept,
        mut entries: Vec<Landmark>,
    ) -> Result<Option<Response<v1::Kept>>, Status> {
        if !message.landmarks.is_empty() {
            entries.extend(decode_message::<Vec<Landmark>>(&message.landmarks)?);
        }

        let claim = LeaderClaim { vote, acknowledged: message.acknowledged, entries };
        let admitted = self.0.standing.admit(&claim, self.0.leadership.own_progress()).await;
        Ok(admitted.err().map(refusal))
    }

    /// The node that the connection's certificate names; none where that is not required.
    fn certified(&self) -> Result<Option<NodeId>, Status> {
        match self.1 {
            Transport::Tls(Some(node)) => Ok(Some(node)),
            Transport::Plain if self.0.tls.is_open() => Ok(None),
            _ => Err(status_from_failure(&token_needed())),
        }
    }
}

fn status(error: MetaError) -> Status {
    status_from_failure(&error.into())
}

#[tonic::async_trait]
impl peer_server::Peer for PeerService {
    async fn vote(&self, request: Request<v1::Kept>) -> Result<Response<v1::Kept>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let vote: VoteRequest<TypeConfig> = decode_message(&message.kept)?;
        let standing = self.0.standing.standing();
        if standing != Standing::Member {
            return Ok(refusal(standing));
        }

        let answer = self.0.raft.vote(vote).await;
        if matches!(&answer, Ok(VoteResponse { vote_granted: true, .. })) {
            self.0.leadership.record_vote();
        }
        Ok(encode_reply(&answer))
    }

    async fn append(&self, request: Request<v1::Kept>) -> Result<Response<v1::Kept>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let append: AppendEntriesRequest<TypeConfig> = decode_message(&message.kept)?;

        let entries = append.entries.iter().map(Landmark::from);
        let entries = entries.chain(append.prev_log_id.map(Landmark::from)).collect();
        if let Some(refusal) = self.refusal_of_leader(append.vote, &message, entries).await? {
            return Ok(refusal);
        }

        // The contact is recorded before the entries are durable, which may take long.
        if append.vote.committed && append.vote >= self.0.leadership.metrics().vote {
            self.0.guard.forget_peers();
            let committed = if message.settled { append.leader_commit } else { None };
            self.0.leadership.record_leader_contact(message.quorum_ms, committed, self.0.applied());
        }
        Ok(encode_reply(&self.0.raft.append_entries(append).await.map(AppendReply::from)))
    }

    async fn install_snapshot(
        &self,
        request: Request<v1::Kept>,
    ) -> Result<Response<v1::Kept>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let piece: SnapshotPiece = decode_message(&message.kept)?;

        let entries = Vec::from_iter(piece.last_log_id().map(Landmark::from));
        if let Some(refusal) = self.refusal_of_leader(piece.vote, &message, entries).await? {
            return Ok(refusal);
        }

        // An install that finds the disk full stops Raft. Besides this piece, it needs room to copy
        // the file and to unpack it.
        let piece_bytes = piece.data.len() as u64;
        let received_bytes = piece.offset.saturating_add(piece_bytes);
        let needed_bytes = piece_bytes.saturating_add(received_bytes.saturating_mul(2));
        if !self.0.state.has_room(needed_bytes) {
            return Err(status_from_failure(&Failure::new(
                ErrorCode::NoSpace,
                "not enough space for a metadata snapshot",
            )));
        }

        let sender_vote = piece.vote;
        let answer = self.0.snapshot_receiver.receive(piece).await;
        let answer = answer.map_err(|failure| status_from_failure(&failure))?;
        let is_from_leader = answer.as_ref().is_ok_and(|reply| reply.vote <= sender_vote);
        if is_from_leader {
            self.0.leadership.record_leader_contact(message.quorum_ms, None, 0);
        }
        Ok(encode_reply(&answer))
    }

    async fn poll(
        &self,
        request: Request<v1::PollRequest>,
    ) -> Result<Response<v1::PollResponse>, Status> {
        // A removed node is answered too: this is how it learns of its removal.
        let from = self.0.peers.verify_caller(request.metadata(), self.certified()?)?;
        let poll = request.into_inner();
        let caller_removed = self.0.is_removed(from);

        let last = LeaderTerm::new(poll.last_term, NodeId(poll.last_leader));
        let granted = self.0.elections.grants_pre_vote((last, poll.last_index));
        let last_leader = LeaderId { term: poll.last_term, node_id: poll.last_leader };
        let their_log = self.0.standing.judge_candidate(LogId::new(last_leader, poll.last_index));

        let metrics = self.0.leadership.metrics();
        let state = raft_state_name(metrics.state).to_owned();
        Ok(Response::new(v1::PollResponse {
            granted: granted && their_log == CandidateLog::Plausible,
            vetoes: their_log == CandidateLog::MissesCommitted,
            standing: v1::Standing::from(self.0.standing.standing()).into(),
            state,
            term: metrics.current_term,
            caller_removed,
            applied: position_of(self.0.state.read().tables()).ok().map(position_to_wire),
            addr: self.0.peers.addr(self.0.node).unwrap_or_default(),
            caller_addr: self.0.recorded_addr(from).unwrap_or_default(),
        }))
    }

    async fn elect(
        &self,
        request: Request<v1::ElectRequest>,
    ) -> Result<Response<v1::ElectResponse>, Status> {
        self.verify_caller(request)?;
        if !self.0.elections.campaign_now().await.map_err(status)? {
            return Err(status(MetaError::NotLeader { leader: None }));
        }
        Ok(Response::new(v1::ElectResponse {}))
    }

    async fn hand_over(
        &self,
        request: Request<v1::HandOverRequest>,
    ) -> Result<Response<v1::HandOverResponse>, Status> {
        let (order, _) = self.verify_caller(request)?;
        let to = self.0.hand_over(order.to.map(NodeId)).await.map_err(status)?;
        Ok(Response::new(v1::HandOverResponse { to: to.0 }))
    }

    async fn propose(
        &self,
        request: Request<v1::ProposeRequest>,
    ) -> Result<Response<v1::ProposeResponse>, Status> {
        let span = Span::continuing(
            "/vs.v1.Peer/Propose",
            request.metadata().as_ref(),
            std::time::Instant::now(),
        );
        let (message, _) = self.verify_caller(request)?;
        let forwarded: ForwardedCommand = decode_message(&message.kept)?;
        let answer =
            ProposeReply::from(span.around(self.0.proposals.propose_as_leader(&forwarded)).await);
        Ok(Response::new(v1::ProposeResponse { kept: codec::encode(&answer) }))
    }

    async fn read_index(
        &self,
        request: Request<v1::ReadIndexRequest>,
    ) -> Result<Response<v1::ReadIndexResponse>, Status> {
        let (asked, _) = self.verify_caller(request)?;
        // never forwarded: two nodes that take each other for the leader would ask in circles
        if self.0.leadership.current_leader() != CurrentLeader::ThisNode {
            return Err(status(MetaError::NotLeader { leader: None }));
        }
        let index = self.0.read_barrier.wait().await.map_err(status)?;

        let mark = JournalMark { urgent: asked.journaled_urgent, all: asked.journaled_all };
        if mark != JournalMark::default() {
            let journaled = self.0.wait_for_own_journal(mark).await;
            journaled.map_err(|failure| status_from_failure(&failure))?;
        }
        let term = self.0.leadership.metrics().current_term;
        Ok(Response::new(v1::ReadIndexResponse { index, term }))
    }

    async fn heartbeat(
        &self,
        request: Request<v1::HeartbeatRequest>,
    ) -> Result<Response<v1::HeartbeatResponse>, Status> {
        let (report, from) = self.verify_caller(request)?;
        let metrics = self.0.leadership.metrics();
        let is_member = metrics.membership_config.membership().get_node(&from.0).is_some();
        let answer = if is_member {
            if let Some(chain) = &report.chain {
                self.0.compare_chain(from, chain);
            }
            self.0.monitor.record_heartbeat(from, report)
        } else {
            Default::default()
        };

        let state = Some(self.0.monitor.heartbeat_answer());
        Ok(Response::new(v1::HeartbeatResponse {
            state,
            incidents: answer.encoded,
            leading_ms: answer.leading_ms,
        }))
    }

    async fn digest(
        &self,
        request: Request<v1::DigestRequest>,
    ) -> Result<Response<v1::DigestResponse>, Status> {
        let (asked, _) = self.verify_caller(request)?;
        self.0.digest(asked.index).await.map(Response::new).map_err(status)
    }

    async fn snapshot(
        &self,
        request: Request<v1::SnapshotRequest>,
    ) -> Result<Response<v1::SnapshotResponse>, Status> {
        self.verify_caller(request)?;
        self.0.snapshot().await.map(Response::new).map_err(status)
    }

    async fn exchange_sealing_keys(
        &self,
        request: Request<v1::Kept>,
    ) -> Result<Response<v1::Kept>, Status> {
        let (message, _) = self.verify_caller(request)?;
        let offered: Vec<KeyBytes> = decode_message(&message.kept)?;
        let all = tokio::task::block_in_place(|| self.0.sealing_keys.add(&offered))
            .map_err(|failure| status_from_failure(&failure))?;
        Ok(Response::new(v1::Kept { kept: codec::encode(&all).into(), ..v1::Kept::default() }))
    }

    async fn join(
        &self,
        request: Request<v1::JoinRequest>,
    ) -> Result<Response<v1::JoinResponse>, Status> {
        let answer = self.0.admit(request.get_ref().clone(), self.1).await;
        self.0.audit_join(request.get_ref(), self.2, &answer);
        answer.map(Response::new).map_err(|failure| status_from_failure(&failure))
    }
}
