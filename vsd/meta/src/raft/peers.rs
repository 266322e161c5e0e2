//! Connections to the other nodes, for calls between nodes only (`peer.proto`).
//!
//! Invariants:
//! - A connection begins with [`PREFACE`], by which the one port gives it to the threads of Raft:
//!   bulk data never delays a heartbeat.
//! - Snapshots have a connection of their own, so that they do not delay heartbeats either.
//! - Every call names the cluster, its incarnation and the node that it is meant for; any other
//!   node refuses it.

use std::{
    collections::{BTreeSet, HashMap},
    io,
    net::{IpAddr, SocketAddr},
    path::{Path, PathBuf},
    sync::{Mutex, OnceLock},
    time::{Duration, Instant},
};

use futures::{StreamExt, stream::FuturesUnordered};
use hyper_util::rt::TokioIo;
use tokio::{
    net::{TcpSocket, TcpStream},
    runtime::Handle,
};
use tonic::{
    Request, Response, Status,
    metadata::{MetadataMap, MetadataValue},
    transport::{Channel, Endpoint, Uri},
};
use vs_client::{
    cli::complete_hint,
    connect::{
        Connector,
        connection::{self, NodeStream, open_stream},
        tls::{Credentials, distrust_in},
    },
    span::add_traceparent,
};
use vs_core::{
    erased::Erased,
    error::{ErrorCode, Failure},
    id::{ClusterId, NodeId},
    sync::lock,
    unit::millis,
};
use vs_wire::{
    MESSAGE_BYTES_MAX, failure_from_status, status_from_failure, v1::peer_client::PeerClient,
};
use vsd_core_state::meta::{TableError, View};

/// What a connection between nodes begins with.
pub const PREFACE: &[u8; 8] = b"VSPEER1\n";
/// The first bytes of a connection between nodes that continues with TLS.
pub const TLS_PREFACE: &[u8; 8] = b"VSPEER2\n";

const CLUSTER: &str = "vs-cluster";
const INCARNATION: &str = "vs-incarnation";
const FROM: &str = "vs-from";
const TO: &str = "vs-to";
const ADDR: &str = "vs-addr";

/// How long a node may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// An attempt to connect that ends later than this was suspended in between.
const ATTEMPT_AGE_MAX: Duration = CONNECT_TIMEOUT.saturating_add(Duration::from_millis(250));
/// A connection without a response for this long is closed.
const KEEPALIVE: Duration = Duration::from_secs(1);
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(2);
const WINDOW_BYTES: u32 = 4 << 20;
/// How often it is logged again that the cluster has a newer incarnation than this node.
const WARN_INTERVAL: Duration = Duration::from_secs(60);

/// The cluster, incarnation and node that a call between nodes names as its sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerIdentity {
    pub cluster: ClusterId,
    pub incarnation: u64,
    pub node: NodeId,
}

/// Why a peer did not answer.
#[derive(Clone, Debug, thiserror::Error)]
pub enum PeerError {
    #[error("its address is not known")]
    NoAddress,
    /// No connection: the call was not sent.
    #[error("{0}")]
    NotSent(String),
    /// Whether the call took effect is not known.
    #[error("{0}")]
    Broken(String),
    #[error("timed out after {} ms", .0.as_millis())]
    Timeout(Duration),
    #[error("{0}")]
    Refused(Failure),
}

#[derive(Clone)]
struct Link {
    addr: String,
    uses_tls: bool,
    control: Channel,
    bulk: Channel,
}

/// Connections to the other nodes, made when they are first needed; clones share them.
#[derive(Clone)]
pub struct Peers(Erased<Inner>);

/// How far a follower has synced the log of one leader. A later term outranks a higher index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Acknowledged {
    term: u64,
    index: u64,
}

struct Inner {
    identity: PeerIdentity,
    connector: Connector,
    from: Option<IpAddr>,
    threads: Handle,
    addrs: Mutex<HashMap<NodeId, String>>,
    /// The addresses that the state has. A node whose address has changed reports that before the
    /// state does.
    recorded_addrs: Mutex<HashMap<NodeId, String>>,
    /// As a leader: the voters, and whether an entry of this term is committed.
    leading: Mutex<(Vec<BTreeSet<u64>>, bool)>,
    links: Mutex<HashMap<NodeId, Link>>,
    /// When each node last answered the leader's entries or heartbeats.
    last_answers: Mutex<HashMap<NodeId, Instant>>,
    /// The latest entry that each node has acknowledged to this one as its leader.
    acknowledged: Mutex<HashMap<NodeId, Acknowledged>>,
    /// The nodes whose last response to this leader said that they have another history.
    forked: Mutex<BTreeSet<NodeId>>,
    /// This node's data directory, for the command in a log line.
    data_dir: PathBuf,
    newer: Mutex<Option<NewerIncarnation>>,
    /// A node that has said that this one was removed. An id is never taken back.
    removal_witness: OnceLock<NodeId>,
}

/// A later incarnation of the cluster, which refuses this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewerIncarnation {
    pub incarnation: u64,
    /// The address of one of its nodes.
    pub addr: String,
    warned_at: Instant,
}

impl std::fmt::Debug for Peers {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Peers").field("me", &self.0.identity).finish_non_exhaustive()
    }
}

impl Peers {
    /// Connections have the local address `from`, if there is one, and live on `threads`.
    pub fn new(
        me: PeerIdentity,
        connector: Connector,
        from: Option<IpAddr>,
        data_dir: Option<&Path>,
        threads: Handle,
    ) -> Self {
        let data_dir = data_dir.unwrap_or(Path::new(".")).to_owned();
        Self(Erased::new(Inner {
            removal_witness: OnceLock::new(),
            identity: me,
            connector,
            from,
            threads,
            addrs: Mutex::default(),
            recorded_addrs: Mutex::default(),
            leading: Mutex::default(),
            links: Mutex::default(),
            last_answers: Mutex::default(),
            acknowledged: Mutex::default(),
            forked: Mutex::default(),
            data_dir,
            newer: Mutex::default(),
        }))
    }

    pub(crate) fn me(&self) -> PeerIdentity {
        self.0.identity
    }

    /// The local address of the connections, and what secures them.
    pub(crate) fn transport(&self) -> (Option<IpAddr>, Connector) {
        (self.0.from, self.0.connector.clone())
    }

    /// Sets the address of a node.
    pub(crate) fn set_addr(&self, node: NodeId, addr: &str) {
        if !addr.is_empty() {
            lock(&self.0.addrs).insert(node, addr.to_owned());
        }
    }

    pub fn addr(&self, node: NodeId) -> Option<String> {
        lock(&self.0.addrs).get(&node).cloned()
    }

    /// Takes the other nodes' addresses from the state, where they have changed there.
    pub(crate) fn update_addrs(&self, view: &View<'_>) -> Result<(), TableError> {
        for node in view.all_nodes()?.into_iter().filter(|node| node.id != self.0.identity.node) {
            let addr = node.spec.addr;
            let before = lock(&self.0.recorded_addrs).insert(node.id, addr.clone());
            if before.is_none_or(|before| before != addr) {
                self.set_addr(node.id, &addr);
            }
        }
        Ok(())
    }

    /// Sets the voters that this node leads; none when it does not lead.
    pub(crate) fn set_leading(&self, voters: Vec<BTreeSet<u64>>, settled: bool) {
        *lock(&self.0.leading) = (voters, settled);
    }

    /// What a leader sends with its entries: how long ago a quorum answered it, in milliseconds,
    /// and whether an entry of its term is committed.
    pub(crate) fn leader_status(&self) -> (u64, bool) {
        let (voters, settled) = lock(&self.0.leading).clone();
        let silence = if voters.is_empty() { Duration::MAX } else { self.since_quorum(&voters) };
        (millis(silence), settled)
    }

    /// How long ago a majority of each of these sets had answered this node as its leader.
    pub(crate) fn since_quorum(&self, configs: &[BTreeSet<u64>]) -> Duration {
        let silence = |voters: &BTreeSet<u64>| {
            let mut silences: Vec<_> =
                voters.iter().map(|voter| self.since_answer(NodeId(*voter))).collect();
            silences.sort_unstable();
            silences.get(voters.len() / 2).copied().unwrap_or_default()
        };
        configs.iter().map(silence).max().unwrap_or_default()
    }

    /// How long ago a node last answered this one as its follower.
    pub(crate) fn since_answer(&self, node: NodeId) -> Duration {
        if node == self.0.identity.node {
            return Duration::ZERO;
        }
        self.last_answer(node).map_or(Duration::MAX, |at| at.elapsed())
    }

    /// When a node last answered as a follower.
    pub(crate) fn last_answer(&self, node: NodeId) -> Option<Instant> {
        lock(&self.0.last_answers).get(&node).copied()
    }

    /// Records that a node has just answered this one as its follower.
    pub(crate) fn record_answer(&self, node: NodeId) {
        lock(&self.0.last_answers).insert(node, Instant::now());
    }

    /// Records that a follower has synced this node's log up to an index.
    pub(crate) fn record_acknowledged(&self, node: NodeId, term: u64, index: u64) {
        let mut acknowledged = lock(&self.0.acknowledged);
        let highest = acknowledged.entry(node).or_default();
        *highest = Acknowledged { term, index }.max(*highest);
    }

    /// The highest index that a follower has acknowledged in this term. Another leader may have truncated earlier ones.
    pub(crate) fn acknowledged(&self, node: NodeId, term: u64) -> u64 {
        match lock(&self.0.acknowledged).get(&node) {
            Some(latest) if latest.term == term => latest.index,
            _ => 0,
        }
    }

    pub(crate) fn set_forked(&self, node: NodeId, has_forked: bool) {
        let mut forked = lock(&self.0.forked);
        if !has_forked {
            forked.remove(&node);
        } else if forked.insert(node) {
            tracing::error!(%node, "two histories: that node has changes that this leader does not have");
        }
    }

    /// The followers that have told this node, as their leader, that they have another history.
    pub(crate) fn forked(&self) -> BTreeSet<NodeId> {
        lock(&self.0.forked).clone()
    }

    /// The later incarnation of the cluster that refused this node, if one did.
    pub(crate) fn newer_incarnation(&self) -> Option<NewerIncarnation> {
        lock(&self.0.newer).clone()
    }

    /// Logs, now and then, that the node at this address has a later incarnation of the cluster:
    /// this node is refused until it joins again.
    pub(crate) fn note_incarnation(&self, incarnation: u64, addr: &str) {
        let Inner { identity: me, data_dir, newer, .. } = &*self.0;
        let mut newer = lock(newer);
        let was_logged =
            newer.as_ref().is_some_and(|newer| newer.warned_at.elapsed() < WARN_INTERVAL);
        if incarnation <= me.incarnation || was_logged {
            return;
        }

        *newer = Some(NewerIncarnation {
            incarnation,
            addr: addr.to_owned(),
            warned_at: Instant::now(),
        });
        tracing::error!(
            "the cluster was recovered as incarnation {incarnation} and rejects this node, which has \
             incarnation {}. Stop it and run `{}`: its chunks are kept",
            me.incarnation,
            complete_hint(&format!("vsd serve --join {addr} --data-dir {}", data_dir.display())),
        );
    }

    /// Records that `witness` has said that this node was removed. The first witness is kept.
    pub(crate) fn record_removal(&self, witness: NodeId) {
        let _ = self.0.removal_witness.set(witness);
    }

    /// The member that has said that this node was removed, if one has.
    pub(crate) fn removal_witness(&self) -> Option<NodeId> {
        self.0.removal_witness.get().copied()
    }

    /// The connections to a node. They are replaced when its address changes or TLS is switched on
    /// or off.
    fn link(&self, node: NodeId) -> Result<Link, PeerError> {
        let addr = self.addr(node).ok_or(PeerError::NoAddress)?;
        let uses_tls = self.0.connector.uses_tls();
        let mut links = lock(&self.0.links);
        if let Some(link) = links.get(&node)
            && link.addr == addr
            && link.uses_tls == uses_tls
        {
            return Ok(link.clone());
        }

        let control = channel(&addr, self.0.from, &self.0.connector, &self.0.threads)?;
        let bulk = channel(&addr, self.0.from, &self.0.connector, &self.0.threads)?;
        let link = Link { addr, uses_tls, control, bulk };
        links.insert(node, link.clone());
        Ok(link)
    }

    /// Whether the machine of a node refuses connections to it, as it does once the process has ended.
    pub(crate) async fn refuses_connections(&self, node: NodeId) -> bool {
        let Some(addr) = self.addr(node) else { return false };
        let connected = tokio::time::timeout(CONNECT_TIMEOUT, connect(&addr, self.0.from)).await;
        matches!(connected, Ok(Err(error)) if error.kind() == io::ErrorKind::ConnectionRefused)
    }

    /// Calls a node.
    pub async fn call<Q, A, F>(
        &self,
        node: NodeId,
        within: Duration,
        message: Q,
        ask: impl FnOnce(PeerClient<Channel>, Request<Q>) -> F,
    ) -> Result<A, PeerError>
    where
        A: Send + 'static,
        F: Future<Output = Result<Response<A>, Status>> + Send + 'static,
    {
        let channel = self.link(node)?.control;
        self.call_over(channel, node, within, message, ask).await
    }

    /// Calls a node over the connection for snapshots.
    pub(crate) async fn call_bulk<Q, A, F>(
        &self,
        node: NodeId,
        within: Duration,
        message: Q,
        ask: impl FnOnce(PeerClient<Channel>, Request<Q>) -> F,
    ) -> Result<A, PeerError>
    where
        A: Send + 'static,
        F: Future<Output = Result<Response<A>, Status>> + Send + 'static,
    {
        let channel = self.link(node)?.bulk;
        self.call_over(channel, node, within, message, ask).await
    }

    /// The call continues when the caller stops waiting: a peer that sees many cancelled calls
    /// takes them for an attack and closes the connection.
    async fn call_over<Q, A, F>(
        &self,
        channel: Channel,
        node: NodeId,
        within: Duration,
        message: Q,
        ask: impl FnOnce(PeerClient<Channel>, Request<Q>) -> F,
    ) -> Result<A, PeerError>
    where
        A: Send + 'static,
        F: Future<Output = Result<Response<A>, Status>> + Send + 'static,
    {
        let mut request = Request::new(message);
        stamp(request.metadata_mut(), self.0.identity, node);
        add_traceparent(request.metadata_mut().as_mut());
        if let Some(Ok(addr)) = self.addr(self.0.identity.node).map(|addr| addr.parse()) {
            request.metadata_mut().insert(ADDR, addr);
        }

        let called =
            self.0.threads.spawn(tokio::time::timeout(within, ask(client(channel), request)));
        match called.await {
            Ok(Ok(Ok(response))) => Ok(response.into_inner()),
            Ok(Ok(Err(status))) => {
                if let (Some(theirs), Some(addr)) =
                    (number(status.metadata(), INCARNATION), self.addr(node))
                {
                    self.note_incarnation(theirs, &addr);
                }
                Err(to_peer_error(&status))
            }
            Ok(Err(_)) => Err(PeerError::Timeout(within)),
            Err(stopped) => Err(PeerError::Broken(stopped.to_string())),
        }
    }

    /// Refuses a call that is not meant for this node; returns the sender of one that is.
    /// `certified` is the node that the certificate of the connection names.
    pub(crate) fn verify_caller(
        &self,
        metadata: &MetadataMap,
        certified: Option<NodeId>,
    ) -> Result<NodeId, Status> {
        let me = self.0.identity;
        let from = check(metadata, me).map_err(|failure| {
            let mut status = status_from_failure(&failure);
            // This is how a node of an older incarnation learns of the new one.
            status.metadata_mut().insert(INCARNATION, MetadataValue::from(me.incarnation));
            status
        })?;

        if certified.is_some_and(|node| node != from) {
            return Err(status_from_failure(&Failure::new(
                ErrorCode::Denied,
                format!("the certificate does not belong to {from}"),
            )));
        }

        // Its address may have changed since the state was written. A caller with this node's id is its twin.
        if from != me.node {
            self.set_addr(from, text(metadata, ADDR));
        }
        Ok(from)
    }
}

/// Calls the node at an address; for a node that is not a member yet.
pub async fn call_addr<Q, A, F>(
    addr: &str,
    from: Option<IpAddr>,
    connector: &Connector,
    within: Duration,
    message: Q,
    ask: impl FnOnce(PeerClient<Channel>, Request<Q>) -> F,
) -> Result<A, PeerError>
where
    F: Future<Output = Result<Response<A>, Status>>,
{
    let channel = channel(addr, from, connector, &Handle::current())?;
    match tokio::time::timeout(within, ask(client(channel), Request::new(message))).await {
        Ok(Ok(response)) => Ok(response.into_inner()),
        Ok(Err(status)) => Err(to_peer_error(&status)),
        Err(_) => Err(PeerError::Timeout(within)),
    }
}

fn client(channel: Channel) -> PeerClient<Channel> {
    PeerClient::new(channel)
        .max_decoding_message_size(MESSAGE_BYTES_MAX)
        .max_encoding_message_size(MESSAGE_BYTES_MAX)
}

/// Tells the peer's own refusal from a failed connection.
fn to_peer_error(status: &Status) -> PeerError {
    if status.metadata().contains_key(vs_wire::FAILURE_TRAILER) {
        return PeerError::Refused(failure_from_status(status));
    }
    if let Some(failure) = distrust_in(status) {
        return PeerError::Refused(failure);
    }

    let mut innermost: &dyn std::error::Error = status;
    let mut sent = true;
    while let Some(source) = innermost.source() {
        innermost = source;
        sent &= !innermost.is::<NoConnection>();
    }

    let text = innermost.to_string();
    let why = text.split(" (os error").next().unwrap_or(&text).to_lowercase();
    if sent { PeerError::Broken(why) } else { PeerError::NotSent(why) }
}

/// Among the causes of a failed call: it was never sent.
#[derive(Debug, thiserror::Error)]
#[error("no connection")]
struct NoConnection(#[source] io::Error);

/// A connection that is opened at its first use, and again whenever it breaks.
fn channel(
    addr: &str,
    from: Option<IpAddr>,
    connector: &Connector,
    threads: &Handle,
) -> Result<Channel, PeerError> {
    let endpoint = Endpoint::from_shared(format!("http://{addr}"))
        .map_err(|_| PeerError::NotSent(format!("invalid address `{addr}`: expected HOST:PORT")))?
        .initial_stream_window_size(WINDOW_BYTES)
        .initial_connection_window_size(WINDOW_BYTES)
        .http2_keep_alive_interval(KEEPALIVE)
        .keep_alive_timeout(KEEPALIVE_TIMEOUT)
        .keep_alive_while_idle(true);

    let target = addr.to_owned();
    let connector = connector.clone();
    let dialer = tower::service_fn(move |_: Uri| {
        let target = target.clone();
        let tls = connector.credentials();
        async move {
            // A channel suspends an attempt when its call times out, and resumes it for the next
            // call. By then the peer may have closed the socket, so a late result is discarded.
            loop {
                let began = Instant::now();
                let opened = open_connection(&target, from, tls.as_deref()).await;
                if began.elapsed() <= ATTEMPT_AGE_MAX {
                    return opened.map(TokioIo::new).map_err(NoConnection);
                }
            }
        }
    });

    let _on = threads.enter();
    Ok(endpoint.connect_with_connector_lazy(dialer))
}

/// Connects to a node, sends the preface, and starts TLS if there are credentials.
async fn open_connection(
    target: &str,
    from: Option<IpAddr>,
    tls: Option<&Credentials>,
) -> io::Result<NodeStream> {
    let preface = if tls.is_some() { TLS_PREFACE } else { PREFACE };
    let opening = async { open_stream(connect(target, from).await?, preface, tls).await };
    let opened = tokio::time::timeout(CONNECT_TIMEOUT, opening).await;
    opened.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
}

/// Head start of each address of a name over the next one.
const ADDRESS_STAGGER: Duration = Duration::from_millis(50);

/// Tries all addresses of `target`, each a little after the last, and returns the first connection.
async fn connect(target: &str, from: Option<IpAddr>) -> io::Result<TcpStream> {
    let mut last = io::Error::from(io::ErrorKind::AddrNotAvailable);
    let attempt = |(nth, addr)| async move {
        // an address that never answers must not hold up the next one
        if nth > 0 {
            tokio::time::sleep(ADDRESS_STAGGER * nth).await;
        }
        connect_to(addr, from).await
    };

    let mut attempts: FuturesUnordered<_> =
        (0..).zip(tokio::net::lookup_host(target).await?).map(attempt).collect();
    while let Some(connected) = attempts.next().await {
        match connected {
            Ok(stream) => return Ok(stream),
            Err(error) => last = error,
        }
    }
    Err(last)
}

async fn connect_to(addr: SocketAddr, from: Option<IpAddr>) -> io::Result<TcpStream> {
    let socket = if addr.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    if let Some(from) = from.filter(|from| from.is_ipv4() == addr.is_ipv4()) {
        socket.bind(SocketAddr::new(from, 0))?;
    }
    connection::wait_until_reachable(addr).await;
    let stream = socket.connect(addr).await?;
    stream.set_nodelay(true)?;

    Ok(stream)
}

/// Names the sender and the recipient in the metadata of a call.
fn stamp(metadata: &mut MetadataMap, me: PeerIdentity, to: NodeId) {
    metadata.insert(INCARNATION, MetadataValue::from(me.incarnation));
    metadata.insert(FROM, MetadataValue::from(me.node.0));
    metadata.insert(TO, MetadataValue::from(to.0));
    if let Ok(cluster) = me.cluster.to_string().parse() {
        metadata.insert(CLUSTER, cluster);
    }
}

fn text<'a>(metadata: &'a MetadataMap, name: &str) -> &'a str {
    metadata.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

fn number(metadata: &MetadataMap, name: &str) -> Option<u64> {
    text(metadata, name).parse().ok()
}

/// Checks that a call is meant for this cluster, incarnation and node. Returns its sender.
fn check(metadata: &MetadataMap, me: PeerIdentity) -> Result<NodeId, Failure> {
    let refused = |why: String| {
        Failure::new(ErrorCode::Conflict, format!("{} is not the expected node", me.node))
            .because(why)
    };
    if text(metadata, CLUSTER) != me.cluster.to_string() {
        return Err(refused(format!(
            "it belongs to cluster {}, but the caller does not",
            me.cluster
        )));
    }
    if number(metadata, INCARNATION) != Some(me.incarnation) {
        let theirs = text(metadata, INCARNATION);
        return Err(refused(format!(
            "it has cluster incarnation {}, but the caller has {theirs}",
            me.incarnation
        )));
    }
    if number(metadata, TO) != Some(me.node.0) {
        return Err(refused("this address belonged to another node before".to_owned()));
    }
    number(metadata, FROM)
        .map(NodeId)
        .ok_or_else(|| refused("the caller did not identify itself".to_owned()))
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;
    use vs_core::hash::Hash;
    use vs_wire::v1::PollRequest;

    use super::*;

    #[tokio::test]
    async fn a_call_does_not_inherit_the_attempt_of_one_that_gave_up() {
        let peer = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let addr = peer.local_addr().expect("bound").to_string();
        let connector = Connector::default();
        connector.set_credentials(Credentials::of_node(Hash([1; 32]), None));
        let channel = channel(&addr, None, &connector, &Handle::current()).expect("an address");

        // The peer never answers the handshake, and each call gives up once it has connected.
        let assert_connects = async || {
            let mut client = client(channel.clone());
            tokio::select! {
                accepted = peer.accept() => drop(accepted.expect("a connection")),
                answer = client.poll(PollRequest::default()) => panic!("no connection: {answer:?}"),
            }
        };

        assert_connects().await;
        tokio::time::sleep(CONNECT_TIMEOUT * 2).await;
        assert_connects().await;
    }
}
