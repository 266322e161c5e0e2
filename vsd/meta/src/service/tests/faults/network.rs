//! A proxy in front of each node, which loses, delays and repeats the calls of other nodes.

use std::{
    collections::{BTreeSet, VecDeque},
    io,
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};

use anyhow::bail;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::{Request, Response, body::Incoming, client, server, service::service_fn};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IteratorRandom};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    time::sleep,
};
use vs_core::{id::NodeId, sync::lock};

use crate::service::PREFACE;

/// Repeating another call, such as a proposal, would be a new call of a client.
const RAFT_CALLS: [&str; 3] =
    ["/vs.v1.Peer/Append", "/vs.v1.Peer/Vote", "/vs.v1.Peer/InstallSnapshot"];
/// A repeated message is one of so many recent ones.
const REMEMBERED_MAX: usize = 200;
const DELAY_MS_MAX: u64 = 30;
const LOSS_RATE: f64 = 0.1;
/// When the caller of a lost message gives up.
const LOSS_NOTICED_AFTER: Duration = Duration::from_millis(200);

type Message = Request<Full<Bytes>>;
type Sender = client::conn::http2::SendRequest<Full<Bytes>>;

/// The faults between all nodes.
pub(super) struct Network {
    /// Nothing gets from the first node of a pair to the second, neither a call nor a response.
    pub(super) cuts: BTreeSet<(NodeId, NodeId)>,
    pub(super) is_disorderly: bool,
    random: StdRng,
}

pub(super) type SharedNetwork = Arc<Mutex<Network>>;

impl Network {
    pub(super) fn new(seed: u64) -> SharedNetwork {
        let random = StdRng::seed_from_u64(seed);
        Arc::new(Mutex::new(Self { cuts: BTreeSet::new(), is_disorderly: false, random }))
    }

    fn loses(&mut self, from: NodeId, to: NodeId) -> bool {
        self.cuts.contains(&(from, to))
            || (self.is_disorderly && self.random.random_bool(LOSS_RATE))
    }

    fn delay(&mut self) -> Duration {
        let delay_ms =
            if self.is_disorderly { self.random.random_range(0..DELAY_MS_MAX) } else { 0 };
        Duration::from_millis(delay_ms)
    }
}

pub(super) struct Proxy {
    network: SharedNetwork,
    node_addr: SocketAddr,
    /// The last messages of Raft, also those of deposed leaders.
    seen: Mutex<VecDeque<Message>>,
}

impl Proxy {
    /// Passes the calls that arrive at `public` on to the node, for ever.
    pub(super) async fn run(public: TcpListener, node_addr: SocketAddr, network: SharedNetwork) {
        let proxy = Arc::new(Self { network, node_addr, seen: Mutex::default() });
        while let Ok((caller, _)) = public.accept().await {
            tokio::spawn(proxy.clone().serve(caller));
        }
    }

    /// Serves a connection until either side closes it.
    async fn serve(self: Arc<Self>, mut caller: TcpStream) -> anyhow::Result<()> {
        let mut node = TcpStream::connect(self.node_addr).await?;
        caller.set_nodelay(true).and(node.set_nodelay(true))?;
        caller.read_exact(&mut [0; PREFACE.len()]).await?;
        node.write_all(PREFACE).await?;

        let (sender, to_node) =
            client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(node)).await?;
        let service = service_fn(move |request| self.clone().pass_on(sender.clone(), request));
        let from_caller = server::conn::http2::Builder::new(TokioExecutor::new())
            .serve_connection(TokioIo::new(caller), service);
        tokio::select! {
            ended = to_node => Ok(ended?),
            ended = from_caller => Ok(ended?),
        }
    }

    async fn pass_on(
        self: Arc<Self>,
        mut sender: Sender,
        request: Request<Incoming>,
    ) -> anyhow::Result<Response<Incoming>> {
        let (head, body) = request.into_parts();
        let message = Message::from_parts(head, Full::new(body.collect().await?.to_bytes()));
        let (from, to) = ends_of(&message);

        if RAFT_CALLS.contains(&message.uri().path()) {
            self.repeat_any(&sender, &message);
        }

        self.travel(from, to).await?;
        let response = sender.send_request(message).await?;
        self.travel(to, from).await?;
        Ok(response)
    }

    /// Remembers a message. In a disorderly network, a copy of it or of an earlier one races against it.
    fn repeat_any(self: &Arc<Self>, sender: &Sender, message: &Message) {
        let mut seen = lock(&self.seen);
        seen.push_front(message.clone());
        seen.truncate(REMEMBERED_MAX);

        let mut network = lock(&self.network);
        if network.is_disorderly
            && let Some(copy) = seen.iter().choose(&mut network.random)
        {
            tokio::spawn(self.clone().repeat(sender.clone(), copy.clone()));
        }
    }

    async fn repeat(self: Arc<Self>, mut sender: Sender, message: Message) -> anyhow::Result<()> {
        let (from, to) = ends_of(&message);
        self.travel(from, to).await?;
        sender.send_request(message).await?.collect().await?;
        Ok(())
    }

    async fn travel(&self, from: NodeId, to: NodeId) -> anyhow::Result<()> {
        if lock(&self.network).loses(from, to) {
            sleep(LOSS_NOTICED_AFTER).await;
            bail!(io::Error::from(io::ErrorKind::TimedOut));
        }

        let delay = lock(&self.network).delay();
        if !delay.is_zero() {
            sleep(delay).await;
        }
        Ok(())
    }
}

/// The sender and the recipient of a call. A request to join has neither.
fn ends_of(message: &Message) -> (NodeId, NodeId) {
    let node = |header| {
        let text = message.headers().get(header).and_then(|value| value.to_str().ok());
        NodeId(text.and_then(|text| text.parse().ok()).unwrap_or(0))
    };
    (node("vs-from"), node("vs-to"))
}
