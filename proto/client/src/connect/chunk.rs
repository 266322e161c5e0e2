//! Chunk transfers over HTTP/1.1, with connections kept open.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt, Empty, Full, combinators::UnsyncBoxBody};
use hyper::{Method, Request, Response, StatusCode, body::Incoming, http::request::Builder};
use hyper_util::{
    client::legacy::{Client as HttpClient, connect::HttpConnector},
    rt::{TokioExecutor, TokioTimer},
};
use tokio::{task::spawn_blocking, time::timeout};
use vs_core::{
    crc::Crc,
    erased::Erased,
    hash::{ChunkHash, Hash},
    id::{AssetId, NodeId},
    limit::CHUNK_BYTES_MAX,
    pool::transfer_buffer,
    text::sanitize,
};

use super::{
    connection::{Dialer, root_cause},
    connector::Connector,
};
use crate::span::add_traceparent;

/// How long a node may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a whole chunk may take, however steadily it trickles in. Four of [`CHUNK_BYTES_MAX`] at
/// a time take 67 s over a link of 1 Mbit/s.
const BODY_TIMEOUT: Duration = Duration::from_secs(90);
/// The reason for a refusal comes with its status, and must not hold up a player.
const REASON_TIMEOUT: Duration = Duration::from_millis(100);
const REASON_CHARS_MAX: usize = 200;
/// How long a node may keep a reader waiting before another one is asked.
const STALL_TIMEOUT: Duration = Duration::from_secs(5);
/// A frame of 8K fits, even without compression.
const PICTURE_BYTES_MAX: usize = 128 << 20;
/// Idle connections kept for each node.
const IDLE_CONNECTIONS_MAX: usize = 16;
/// How long they are kept: well below the time after which a node closes them.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(5);
/// The sender's log index: garbage collection spares a chunk that somebody with a newer index has
/// put.
pub const INDEX_HEADER: &str = "vs-index";
/// The node that the chunk is for. Another one may have its address by now.
pub const NODE_HEADER: &str = "vs-node";
/// 1 if the chunk replaces far more than it takes, so that a full disk should store it too.
pub const FREES_SPACE_HEADER: &str = "vs-frees-space";
/// The CRC-32C of a chunk that the sender has just named, in decimal. The node checks that in place
/// of the SHA-256.
pub const CRC_HEADER: &str = "vs-crc32c";
/// The node that readers ask first. Any other one may keep the chunk out of its page cache.
pub const CACHED_ON_HEADER: &str = "vs-cached-on";
/// The nodes that a PUT is to be passed on to, in their order, as numbers between commas.
pub const CHAIN_HEADER: &str = "vs-chain";
/// In a GET: the sender asks again if the disk is spinning up. In a refusal: it is.
pub const SPIN_UP_HEADER: &str = "vs-spin-up";
/// For how long a reader asks again, and its pause before each time.
const SPIN_UP_TIMEOUT: Duration = Duration::from_secs(25);
const SPIN_UP_PAUSE: Duration = Duration::from_millis(250);

/// Shorter chunks are hashed at once. For longer ones the change of thread is worth it, since
/// several that arrive together are then hashed beside each other and beside the transfers.
const INLINE_HASH_BYTES_MAX: usize = 64 << 10;

pub(super) type Body = UnsyncBoxBody<Bytes, io::Error>;
type OnProgress<'a> = Box<dyn FnMut(usize, Duration) + Send + 'a>;

/// Why a transfer failed, by what the caller does next.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChunkError {
    /// The node has no such chunk: ask the next.
    #[error("{addr} does not have chunk {hash}")]
    Absent { addr: String, hash: ChunkHash },
    /// The node's copy is corrupt: report it and ask the next.
    #[error("{addr} holds a corrupt copy of chunk {hash}")]
    Corrupt { addr: String, hash: ChunkHash },
    /// The node is full: choose another one.
    #[error("{addr} is full")]
    Full { addr: String },
    /// The node cannot be reached, is slow, or answers with an unexpected status: ask the next.
    #[error("{addr}: {why}")]
    Unavailable { addr: String, why: String },
}

/// Headers of a PUT.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PutHeaders {
    /// The node that the chunk is for. Any other one refuses it.
    pub node: NodeId,
    /// The sender's log index.
    pub index: u64,
    /// See [`FREES_SPACE_HEADER`].
    pub frees_space: bool,
    /// See [`CRC_HEADER`].
    pub crc: Option<Crc>,
    /// See [`CACHED_ON_HEADER`].
    pub cached_on: Option<NodeId>,
}

impl PutHeaders {
    /// The headers of an ordinary chunk.
    #[must_use]
    pub fn new(node: NodeId, index: u64) -> Self {
        Self { node, index, frees_space: false, crc: None, cached_on: None }
    }

    fn add_to(self, mut request: Builder) -> Builder {
        request = request.header(NODE_HEADER, self.node.0).header(INDEX_HEADER, self.index);
        if self.frees_space {
            request = request.header(FREES_SPACE_HEADER, 1);
        }
        if let Some(Crc(crc)) = self.crc {
            request = request.header(CRC_HEADER, crc);
        }
        if let Some(node) = self.cached_on {
            request = request.header(CACHED_ON_HEADER, node.0);
        }
        request
    }
}

/// What a request has beside the headers that all have.
#[derive(Debug, Clone, Copy)]
pub(super) enum ExtraHeaders<'a> {
    None,
    Get,
    Put(PutHeaders),
    /// A PUT, and the nodes that it is to be passed on to.
    Chain(PutHeaders, &'a [NodeId]),
}

/// How a PUT ended. Both mean that the chunk is durable there.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PutStatus {
    Created,
    AlreadyDurable,
}

/// Who finds out whether a fetched or rebuilt chunk is the right one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChunkCheck {
    /// The client, by the SHA-256 of each chunk.
    EachChunk,
    /// The caller, who uses no byte until it has matched a SHA-256: that of the whole track, or that
    /// of a chunk of the derived original.
    ByCaller,
}

/// Gets and puts chunks; cheap to clone, connections are shared.
#[derive(Clone, Debug)]
pub struct ChunkClient {
    connector: Connector,
    http: Erased<HttpClient<Dialer, Body>>,
    /// How long a node may keep a reader of groups waiting before another one is asked.
    pub(crate) stall_timeout: Duration,
    pub(crate) check: ChunkCheck,
}

impl ChunkClient {
    #[must_use]
    pub fn new(connector: &Connector) -> Self {
        Self::with_local_address(connector, None)
    }

    /// Connects from this address of the machine, if one is given.
    #[must_use]
    pub fn with_local_address(connector: &Connector, ip: Option<IpAddr>) -> Self {
        let mut tcp = HttpConnector::new();
        // With a single local address, only that family of a name's addresses would be tried.
        match ip {
            Some(IpAddr::V4(ip)) => tcp.set_local_addresses(ip, Ipv6Addr::UNSPECIFIED),
            Some(IpAddr::V6(ip)) => tcp.set_local_addresses(Ipv4Addr::UNSPECIFIED, ip),
            None => {}
        }

        let http = HttpClient::builder(TokioExecutor::new())
            .pool_timer(TokioTimer::new())
            .pool_idle_timeout(IDLE_TIMEOUT)
            .pool_max_idle_per_host(IDLE_CONNECTIONS_MAX)
            .build(Dialer::new(connector.clone(), tcp, CONNECT_TIMEOUT));
        Self {
            connector: connector.clone(),
            http: Erased::new(http),
            stall_timeout: STALL_TIMEOUT,
            check: ChunkCheck::EachChunk,
        }
    }

    #[must_use]
    pub fn connector(&self) -> &Connector {
        &self.connector
    }

    /// Sets how long a read may stall before the client gives up on the node.
    #[must_use]
    pub fn with_stall_timeout(self, stall_timeout: Duration) -> Self {
        Self { stall_timeout, ..self }
    }

    /// Sets how the client verifies the chunks that it reads.
    #[must_use]
    pub fn with_check(self, check: ChunkCheck) -> Self {
        Self { check, ..self }
    }

    /// The [checked](ChunkCheck) bytes of a chunk. `stall` limits each wait for more bytes.
    /// `on_progress` gets the number of bytes received so far and the time to the first one.
    ///
    /// # Errors
    /// When this node cannot deliver the chunk intact.
    pub fn get<'a>(
        &'a self,
        addr: &'a str,
        asset: AssetId,
        hash: ChunkHash,
        stall: Duration,
        on_progress: impl FnMut(usize, Duration) + Send + 'a,
    ) -> BoxFuture<'a, Result<Bytes, ChunkError>> {
        self.get_boxed(addr, asset, hash, stall, Box::new(on_progress))
    }

    #[inline(never)]
    fn get_boxed<'a>(
        &'a self,
        addr: &'a str,
        asset: AssetId,
        hash: ChunkHash,
        stall: Duration,
        mut on_progress: OnProgress<'a>,
    ) -> BoxFuture<'a, Result<Bytes, ChunkError>> {
        Box::pin(async move {
            let (response, started) = self.send_get(addr, &chunk_path(asset, hash), stall).await?;
            match response.status() {
                StatusCode::OK => {}
                StatusCode::NOT_FOUND => {
                    return Err(ChunkError::Absent { addr: addr.to_owned(), hash });
                }
                StatusCode::INTERNAL_SERVER_ERROR => {
                    return Err(ChunkError::Corrupt { addr: addr.to_owned(), hash });
                }
                _ => return Err(unavailable(addr, refusal_in(response).await)),
            }

            let first_byte = started.elapsed();
            let on_bytes = |bytes| on_progress(bytes, first_byte);
            let bytes = match read_body(response.into_body(), stall, BODY_TIMEOUT, on_bytes).await {
                Ok(bytes) => bytes,
                Err(BodyError::TooLong) => {
                    return Err(ChunkError::Corrupt { addr: addr.to_owned(), hash });
                }
                Err(error) => return Err(unavailable(addr, error.to_string())),
            };

            if self.check == ChunkCheck::ByCaller || hash_of(bytes.clone()).await == hash {
                Ok(bytes)
            } else {
                Err(ChunkError::Corrupt { addr: addr.to_owned(), hash })
            }
        })
    }

    /// Asks for a chunk, and again while its disk spins up. Returns the response and when it was asked for.
    async fn send_get(
        &self,
        addr: &str,
        path: &str,
        stall: Duration,
    ) -> Result<(Response<Incoming>, Instant), ChunkError> {
        let began = Instant::now();
        loop {
            let sent_at = Instant::now();
            let response =
                self.send(addr, Method::GET, path, ExtraHeaders::Get, no_body(), stall).await?;
            if !response.headers().contains_key(SPIN_UP_HEADER) || began.elapsed() > SPIN_UP_TIMEOUT
            {
                return Ok((response, sent_at));
            }
            tokio::time::sleep(SPIN_UP_PAUSE).await;
        }
    }

    /// Writes a chunk; it is durable on the node when this returns.
    ///
    /// # Errors
    /// When the node did not acknowledge it within `deadline`. It may hold the chunk all the same.
    #[inline(never)]
    pub fn put<'a>(
        &'a self,
        addr: &'a str,
        headers: PutHeaders,
        asset: AssetId,
        hash: ChunkHash,
        bytes: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<PutStatus, ChunkError>> {
        Box::pin(async move {
            let body = whole_body(bytes);
            let response = self
                .send(
                    addr,
                    Method::PUT,
                    &chunk_path(asset, hash),
                    ExtraHeaders::Put(headers),
                    body,
                    deadline,
                )
                .await?;
            let status = response.status();

            // A connection is reused only after the whole response was read. The status alone tells
            // the outcome, so an error here does not matter.
            let _ = timeout(deadline, response.into_body().collect()).await;

            put_status(addr, status)
        })
    }

    /// The time a node takes to answer.
    ///
    /// # Errors
    /// When it does not within `deadline`.
    #[inline(never)]
    pub fn ping<'a>(
        &'a self,
        addr: &'a str,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Duration, ChunkError>> {
        Box::pin(async move {
            let started = Instant::now();
            let response = self
                .send(addr, Method::HEAD, "/ping", ExtraHeaders::None, no_body(), deadline)
                .await?;
            match response.status() {
                StatusCode::OK | StatusCode::NO_CONTENT => Ok(started.elapsed()),
                status => Err(unavailable(addr, format!("returned {status}"))),
            }
        })
    }

    /// A short answer of the node's gateway, if it has one for this path.
    #[inline(never)]
    pub fn get_from_gateway<'a>(
        &'a self,
        addr: &'a str,
        path: &'a str,
        deadline: Duration,
    ) -> BoxFuture<'a, Option<Bytes>> {
        Box::pin(async move {
            let response = self
                .send(addr, Method::GET, path, ExtraHeaders::None, no_body(), deadline)
                .await
                .ok()
                .filter(|response| response.status().is_success())?;
            let body = http_body_util::Limited::new(response.into_body(), PICTURE_BYTES_MAX);
            Some(timeout(deadline, body.collect()).await.ok()?.ok()?.to_bytes())
        })
    }

    pub(super) async fn send(
        &self,
        addr: &str,
        method: Method,
        path: &str,
        headers: ExtraHeaders<'_>,
        body: Body,
        deadline: Duration,
    ) -> Result<Response<Incoming>, ChunkError> {
        let tls = self.connector.credentials();
        // Connections are pooled by scheme, so plain ones are not reused after a move to TLS.
        let scheme = if tls.is_some() { "https" } else { "http" };
        let mut request = Request::builder().method(method).uri(format!("{scheme}://{addr}{path}"));
        if let Some(token) = tls.and_then(|tls| tls.authorization.clone()) {
            request = request.header(hyper::header::AUTHORIZATION, token);
        }
        request = match headers {
            ExtraHeaders::None => request,
            ExtraHeaders::Get => request.header(SPIN_UP_HEADER, 1),
            ExtraHeaders::Put(put) => put.add_to(request),
            ExtraHeaders::Chain(put, next) => {
                let numbers = Vec::from_iter(next.iter().map(|node| node.0.to_string()));
                put.add_to(request).header(CHAIN_HEADER, numbers.join(","))
            }
        };
        let mut request =
            request.body(body).map_err(|error| unavailable(addr, error.to_string()))?;
        add_traceparent(request.headers_mut());

        match timeout(deadline, self.http.request(request)).await {
            Ok(Ok(response)) => Ok(response),
            Ok(Err(error)) => Err(unavailable(addr, root_cause(&error))),
            Err(_) => Err(unavailable(
                addr,
                format!("timed out after {}", vs_core::unit::duration_in_words(deadline)),
            )),
        }
    }
}

/// Why a body is incomplete.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
enum BodyError {
    #[error("stalled")]
    Stalled,
    #[error("a chunk took longer than {} s", BODY_TIMEOUT.as_secs())]
    TooSlow,
    #[error("response exceeds the maximum chunk size")]
    TooLong,
    #[error("{0}")]
    Broken(String),
}

/// Reads a whole body. `stall` limits the wait for each frame, `limit` that for all of it;
/// `on_bytes` gets the length so far.
async fn read_body<B>(
    mut body: B,
    stall: Duration,
    limit: Duration,
    mut on_bytes: impl FnMut(usize),
) -> Result<Bytes, BodyError>
where
    B: hyper::body::Body<Data = Bytes, Error: std::fmt::Display> + Unpin,
{
    let whole = async {
        let announced = body.size_hint().exact().and_then(|bytes| usize::try_from(bytes).ok());
        let mut buffer = transfer_buffer(announced.unwrap_or(CHUNK_BYTES_MAX).min(CHUNK_BYTES_MAX));
        let mut length = 0;
        while let Some(frame) =
            timeout(stall, body.frame()).await.map_err(|_| BodyError::Stalled)?
        {
            let frame = frame.map_err(|error| BodyError::Broken(error.to_string()))?;
            let Ok(data) = frame.into_data() else { continue };
            let room = buffer.as_mut().get_mut(length..length + data.len());
            room.ok_or(BodyError::TooLong)?.copy_from_slice(&data);
            length += data.len();
            on_bytes(length);
        }
        Ok(buffer.freeze().slice(..length))
    };
    timeout(limit, whole).await.unwrap_or(Err(BodyError::TooSlow))
}

/// The SHA-256 of a chunk, computed without blocking the threads that serve tasks.
async fn hash_of(bytes: Bytes) -> Hash {
    if bytes.len() <= INLINE_HASH_BYTES_MAX {
        return Hash::of(&bytes);
    }

    // The task fails only while the runtime shuts down, which must not look like a wrong hash.
    let moved = bytes.clone();
    spawn_blocking(move || Hash::of(&moved)).await.unwrap_or_else(|_| Hash::of(&bytes))
}

fn no_body() -> Body {
    Empty::new().map_err(io::Error::other).boxed_unsync()
}

pub(super) fn whole_body(bytes: Bytes) -> Body {
    Full::new(bytes).map_err(io::Error::other).boxed_unsync()
}

/// What the status of a PUT means.
pub(super) fn put_status(addr: &str, status: StatusCode) -> Result<PutStatus, ChunkError> {
    match status {
        StatusCode::CREATED => Ok(PutStatus::Created),
        StatusCode::OK => Ok(PutStatus::AlreadyDurable),
        StatusCode::INSUFFICIENT_STORAGE => Err(ChunkError::Full { addr: addr.to_owned() }),
        status => Err(unavailable(addr, format!("returned {status}"))),
    }
}

pub(super) fn chunk_path(asset: AssetId, hash: ChunkHash) -> String {
    format!("/chunk/{}/{hash}", asset.0)
}

/// The status, with the reason if the node has given one, such as a tier that is away.
async fn refusal_in(response: Response<Incoming>) -> String {
    let answered = format!("returned {}", response.status());
    let body = read_body(response.into_body(), REASON_TIMEOUT, REASON_TIMEOUT, |_| {}).await;
    let text = String::from_utf8_lossy(body.as_deref().unwrap_or_default());
    let reason: String = text.trim().chars().take(REASON_CHARS_MAX).collect();
    if reason.is_empty() { answered } else { format!("{answered}: {}", sanitize(&reason)) }
}

fn unavailable(addr: &str, why: impl Into<String>) -> ChunkError {
    ChunkError::Unavailable { addr: addr.to_owned(), why: why.into() }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use futures::stream;
    use http_body_util::StreamBody;
    use hyper::body::Frame;

    use super::*;

    const NEVER: Duration = Duration::from_secs(3_600);

    /// Sends one byte at a time, with short pauses.
    fn trickle(bytes: usize) -> impl hyper::body::Body<Data = Bytes, Error = Infallible> + Unpin {
        StreamBody::new(Box::pin(stream::unfold(bytes, |left| async move {
            tokio::time::sleep(Duration::from_millis(1)).await;
            let frame = Frame::data(Bytes::from_static(b"x"));
            left.checked_sub(1).map(|left| (Ok(frame), left))
        })))
    }

    #[tokio::test]
    async fn a_chunk_is_asked_for_again_while_its_disk_spins_up() {
        use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};

        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let addr = listener.local_addr().expect("it is bound").to_string();
        let node = tokio::spawn(async move {
            let spinning = format!("503 Service Unavailable\r\n{SPIN_UP_HEADER}: 1");
            let mut asked_not_to_wait = 0;
            for status in [&spinning, &spinning, "200 OK"] {
                let mut socket = BufReader::new(listener.accept().await.expect("a client").0);
                let mut request = String::new();
                while !request.ends_with("\r\n\r\n") {
                    assert!(socket.read_line(&mut request).await.expect("a request") > 0);
                }
                asked_not_to_wait += u32::from(request.contains(SPIN_UP_HEADER));

                let answer =
                    format!("HTTP/1.1 {status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n");
                socket.write_all(answer.as_bytes()).await.expect("it is sent");
            }
            asked_not_to_wait
        });

        let client = ChunkClient::new(&Connector::default());
        let (response, _) = client.send_get(&addr, "/chunk", NEVER).await.expect("an answer");
        assert_eq!(response.status(), StatusCode::OK);
        assert_eq!(node.await.expect("no panic"), 3);
    }

    #[tokio::test]
    async fn trickling_body_times_out() {
        let mut progress = Vec::new();
        let whole = read_body(trickle(3), NEVER, NEVER, |bytes| progress.push(bytes)).await;
        assert_eq!((whole, progress), (Ok(Bytes::from_static(b"xxx")), vec![1, 2, 3]));
        let endless =
            read_body(trickle(CHUNK_BYTES_MAX), NEVER, Duration::from_millis(50), |_| {}).await;
        assert_eq!(endless, Err(BodyError::TooSlow));
        let bytes_over_a_slow_link = BODY_TIMEOUT.as_secs() * 1_000_000 / 8;
        assert!(
            bytes_over_a_slow_link > 4 * CHUNK_BYTES_MAX as u64,
            "four chunks come over 1 Mbit/s"
        );
    }
}
