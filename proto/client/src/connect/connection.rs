//! Connections to nodes, over TCP or TLS. In a node of `vsd dev` they pass through
//! [`faulty_link`](crate::faulty_link), which delays, loses and holds back data.

use std::{
    fmt,
    io::{self, IoSlice},
    net::SocketAddr,
    pin::Pin,
    sync::{Arc, OnceLock},
    task::{Context, Poll},
    time::Duration,
};

use futures::future::BoxFuture;
use hyper_util::{
    client::legacy::connect::{Connected, Connection, HttpConnector},
    rt::TokioIo,
};
use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt, DuplexStream},
    net::TcpStream,
};
use tonic::{codegen::Service, transport::Uri};

use super::{connector::Connector, tls::Credentials, traffic::CountedStream};

/// Stands between this process and the nodes that it connects to.
pub trait LinkProxy: fmt::Debug + Send + Sync {
    /// Completes once a new connection to this node can be made.
    fn wait_until_reachable(&self, peer: SocketAddr) -> BoxFuture<'_, ()>;

    /// Forwards what is sent over a new connection, in both directions.
    fn forward(self: Arc<Self>, peer: SocketAddr, stream: TcpStream) -> DuplexStream;
}

static LINK_PROXY: OnceLock<Arc<dyn LinkProxy>> = OnceLock::new();

/// Sends every later connection of this process through this proxy. Only the first call counts.
pub fn inject_link_faults(proxy: Arc<dyn LinkProxy>) {
    let _ = LINK_PROXY.set(proxy);
}

/// A byte stream to a node: TCP or TLS, direct or through the [`LinkProxy`].
pub trait Stream: AsyncRead + AsyncWrite + fmt::Debug + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + fmt::Debug + Send + Unpin> Stream for S {}

pub type NodeStream = Box<dyn Stream>;

/// Sends the preface over a new connection, and then starts TLS if there are credentials.
///
/// # Errors
/// When it breaks, or the handshake fails.
#[inline(never)]
pub fn open_stream<'a>(
    stream: TcpStream,
    preface: &'a [u8],
    tls: Option<&'a Credentials>,
) -> BoxFuture<'a, io::Result<NodeStream>> {
    Box::pin(async move {
        let mut stream: NodeStream = match LINK_PROXY.get() {
            None => Box::new(stream),
            Some(proxy) => Box::new(Arc::clone(proxy).forward(stream.peer_addr()?, stream)),
        };
        stream.write_all(preface).await?;

        // Only Raft has a preface, and the port that accepts it does not count it either.
        if preface.is_empty() {
            stream = Box::new(CountedStream(stream));
        }
        Ok(match tls {
            Some(tls) => Box::new(tls.connect(stream).await?),
            None => stream,
        })
    })
}

/// Completes once a connection to this node can be made.
pub async fn wait_until_reachable(peer: SocketAddr) {
    if let Some(proxy) = LINK_PROXY.get() {
        proxy.wait_until_reachable(peer).await;
    }
}

/// hyper's pool needs a trait that `TokioIo` has only for TCP.
#[derive(Debug)]
pub(crate) struct Pooled {
    stream: TokioIo<NodeStream>,
    is_to_proxy: bool,
}

impl Pooled {
    pub(crate) fn new(stream: NodeStream) -> Self {
        Self { stream: TokioIo::new(stream), is_to_proxy: false }
    }

    /// A connection to an HTTP proxy, which needs the whole URL in each request.
    pub(crate) fn to_proxy(stream: NodeStream) -> Self {
        Self { is_to_proxy: true, ..Self::new(stream) }
    }
}

impl Connection for Pooled {
    fn connected(&self) -> Connected {
        Connected::new().proxy(self.is_to_proxy)
    }
}

impl hyper::rt::Read for Pooled {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: hyper::rt::ReadBufCursor<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl hyper::rt::Write for Pooled {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, bufs)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

type BoxError = Box<dyn std::error::Error + Send + Sync>;
type Connecting = Pin<Box<dyn Future<Output = Result<Pooled, BoxError>> + Send>>;

/// Opens the connections of hyper and tonic, with the settings of a [`Connector`].
#[derive(Clone, Debug)]
pub(crate) struct Dialer {
    connector: Connector,
    http: HttpConnector,
    timeout: Duration,
}

impl Dialer {
    pub(crate) fn new(connector: Connector, mut http: HttpConnector, timeout: Duration) -> Self {
        http.set_nodelay(true);
        http.enforce_http(false);
        http.set_connect_timeout(Some(timeout));
        Self { connector, http, timeout }
    }
}

impl Service<Uri> for Dialer {
    type Response = Pooled;
    type Error = BoxError;
    type Future = Connecting;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        self.http.poll_ready(cx).map_err(Into::into)
    }

    fn call(&mut self, uri: Uri) -> Connecting {
        let uri = self.connector.dialed_uri(uri);
        let peer = uri.authority().and_then(|authority| authority.as_str().parse().ok());
        let connecting = self.http.call(uri);
        let limit = self.timeout;
        let connector = self.connector.clone();

        Box::pin(async move {
            if let Some(peer) = peer {
                let waited = tokio::time::timeout(limit, wait_until_reachable(peer)).await;
                waited.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))?;
            }

            let stream = connecting.await?.into_inner();
            let tls = connector.credentials();
            let opened =
                tokio::time::timeout(limit, open_stream(stream, &[], tls.as_deref())).await;
            let stream = opened.map_err(io::Error::from)??;
            Ok(Pooled::new(stream))
        })
    }
}

/// The innermost cause: what a person can act on is at the bottom of transport errors.
pub(crate) fn root_cause(error: &(dyn std::error::Error + 'static)) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    let text = innermost.to_string();
    text.split(" (os error").next().unwrap_or(&text).to_lowercase()
}
