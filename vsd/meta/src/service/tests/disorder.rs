//! The real Raft behind proxies that delay, repeat and reorder its messages.

use std::{
    net::SocketAddr,
    sync::{
        Arc, Mutex,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
    time::Duration,
};

use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::{Request, Response, body::Incoming, client, server, service::service_fn};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    time::sleep,
};
use vs_core::sync::lock;

use super::{
    cluster::{Member, assert_replicas_equal, propose_with_retry, start_three, wait_until},
    upload_begin, upload_id,
};
use crate::service::PREFACE;

const RAFT_CALLS: [&str; 2] = ["/vs.v1.Peer/Append", "/vs.v1.Peer/Vote"];
const DELAY_MS_MAX: u64 = 10;
const ROUNDS: u64 = 4;
const WRITES_PER_ROUND: u64 = 15;

type Message = Request<Full<Bytes>>;
type Sender = client::conn::http2::SendRequest<Full<Bytes>>;

/// Stands at the address of one node.
struct Proxy {
    node: SocketAddr,
    random: Mutex<StdRng>,
    /// All messages of Raft so far, also those of deposed leaders.
    seen: Mutex<Vec<Message>>,
    /// Repeats that have reached Raft.
    repeated: AtomicUsize,
}

impl Proxy {
    async fn in_front_of(member: &mut Member) -> Arc<Self> {
        member.stop().await;
        let public = TcpListener::bind(&member.addr).await.expect("the same port");
        let private = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let proxy = Arc::new(Self {
            node: private.local_addr().expect("bound"),
            random: StdRng::seed_from_u64(member.node.0).into(),
            seen: Mutex::default(),
            repeated: 0.into(),
        });

        let serving = proxy.clone();
        tokio::spawn(async move {
            while let Ok((caller, _)) = public.accept().await {
                tokio::spawn(serving.clone().serve(caller));
            }
        });
        member.run(private).await;
        proxy
    }

    async fn serve(self: Arc<Self>, mut caller: TcpStream) -> anyhow::Result<()> {
        let mut node = TcpStream::connect(self.node).await?;
        caller.set_nodelay(true).and(node.set_nodelay(true))?;
        caller.read_exact(&mut [0; PREFACE.len()]).await?;
        node.write_all(PREFACE).await?;

        let (sender, connection) =
            client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(node)).await?;
        tokio::spawn(connection);
        let service = service_fn(move |request| self.clone().pass_on(sender.clone(), request));
        Ok(server::conn::http2::Builder::new(TokioExecutor::new())
            .serve_connection(TokioIo::new(caller), service)
            .await?)
    }

    /// A message of Raft races against its own copy, and against any earlier message.
    async fn pass_on(
        self: Arc<Self>,
        mut sender: Sender,
        request: Request<Incoming>,
    ) -> hyper::Result<Response<Incoming>> {
        let (head, body) = request.into_parts();
        let message = Message::from_parts(head, Full::new(body.collect().await?.to_bytes()));

        if RAFT_CALLS.contains(&message.uri().path()) {
            let earlier = lock(&self.seen).choose(&mut *lock(&self.random)).cloned();
            lock(&self.seen).push(message.clone());
            for copy in earlier.into_iter().chain([message.clone()]) {
                tokio::spawn(self.clone().repeat(sender.clone(), copy));
            }
            sleep(self.delay()).await;
        }
        sender.send_request(message).await
    }

    async fn repeat(self: Arc<Self>, mut sender: Sender, message: Message) -> hyper::Result<()> {
        sleep(3 * self.delay()).await;

        // A call that was refused before it reached Raft has no body.
        let answer = sender.send_request(message).await?.collect().await?.to_bytes();
        self.repeated.fetch_add(usize::from(!answer.is_empty()), Relaxed);
        Ok(())
    }

    fn delay(&self) -> Duration {
        Duration::from_millis(lock(&self.random).random_range(0..=DELAY_MS_MAX))
    }
}

/// The disorder can spoil a transfer, so it is tried again.
async fn make_leader(member: &Member) {
    for _ in 0..100 {
        if member.meta().leader_term().is_some() {
            return;
        }
        let _ = member.meta().transfer_leadership(Some(member.node)).await;
        sleep(Duration::from_millis(100)).await;
    }
    panic!("{} does not become the leader", member.node);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn repeated_and_reordered_messages_lose_no_write_and_show_no_old_state() {
    let mut members = start_three().await;
    let mut proxies = Vec::new();
    for member in &mut members {
        proxies.push(Proxy::in_front_of(member).await);
    }

    propose_with_retry(members[0].meta(), upload_begin(0)).await;

    for (round, leader) in (0..ROUNDS).zip(members.iter().cycle()) {
        make_leader(leader).await;
        let writes = round * WRITES_PER_ROUND..(round + 1) * WRITES_PER_ROUND;
        for (newest, writer) in writes.zip(members.iter().cycle()) {
            propose_with_retry(writer.meta(), upload_begin(newest)).await;

            // A read may fail during an election, but may never miss a write.
            for reader in &members {
                let Ok(state) = reader.meta().read().await else { continue };
                let has = |n| state.view().upload(upload_id(n)).expect("readable").is_some();
                assert!((0..=newest).all(has), "{} misses a write up to {newest}", reader.node);
            }
        }
    }

    wait_until("each node has had repeats", || {
        proxies.iter().all(|proxy| proxy.repeated.load(Relaxed) > 20)
    })
    .await;
    assert_replicas_equal(&members).await;
}
