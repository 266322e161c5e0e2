//! The one port, with three protocols: gRPC, plain HTTP/1.1 for chunks, probes and the gateway, and calls between nodes.
//!
//! A connection of another node begins with [`PREFACE`] and is served on the threads of Raft, from the start of this node:
//! no node can become ready without a quorum. All others are refused until this node can serve chunks.

use std::{
    convert::Infallible,
    fmt, io,
    sync::{Arc, OnceLock},
    time::Duration,
};

use axum::{Router, body::Body, extract::State, http::StatusCode, response::IntoResponse, routing::get};
use http_body_util::BodyExt;
use hyper::{
    Request, Response,
    body::Incoming,
    header::{CONTENT_TYPE, ORIGIN},
};
use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    server::{conn::auto, graceful::GracefulShutdown},
    service::TowerToHyperService,
};
use tokio::{
    net::{TcpListener, TcpStream},
    sync::Semaphore,
};
use tower::{Service, ServiceExt, service_fn};

use crate::meta::{PREFACE, peer_service::PeerAcceptor};

/// Connections served at once; more wait to be accepted.
const CONNECTIONS_MAX: usize = 4096;
/// Calls at a time on one HTTP/2 connection.
const STREAMS_MAX: u32 = 256;
/// hyper's default windows cap an upload near 1 MB a round trip.
const STREAM_WINDOW_BYTES: u32 = 8 << 20;
const CONNECTION_WINDOW_BYTES: u32 = 64 << 20;
const FRAME_BYTES: u32 = 256 << 10;
const KEEPALIVE: Duration = Duration::from_secs(10);
/// How long a client may take to send the head of a request.
const HEADER_TIMEOUT: Duration = Duration::from_secs(10);
// it also closes idle connections: clients have to drop theirs first, or a request may meet the close
const _: () = assert!(2 * vs_client::connect::chunk::IDLE_TIMEOUT.as_secs() <= HEADER_TIMEOUT.as_secs());
/// How long calls in flight may take to end once the daemon stops.
const DRAIN: Duration = Duration::from_secs(5);

/// What is served once the node is ready.
#[derive(Debug)]
pub(crate) struct Routers {
    pub(crate) grpc: Router,
    pub(crate) http: Router,
}

/// Serves other nodes at once, and all others as soon as `routers` is set, until `shutdown` resolves. Then calls in flight
/// may end.
pub(crate) async fn serve(
    listener: TcpListener,
    peers: PeerAcceptor,
    routers: Arc<OnceLock<Routers>>,
    shutdown: impl Future<Output = ()>,
) {
    let ready = routers.clone();
    let service = service_fn(move |request: Request<Incoming>| {
        // only browsers name an origin, and no web page may call what lacks the checks of the gateway
        let is_grpc = !request.headers().contains_key(ORIGIN)
            && request.headers().get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc"));
        let router = routers.get().map(|routers| if is_grpc { routers.grpc.clone() } else { routers.http.clone() });
        async move {
            let mut router = router.unwrap_or_default();
            let request = request.map(|body| Body::new(body.map_err(axum::Error::new)));
            let answer: Result<Response<Body>, Infallible> = router.as_service().ready().await?.call(request).await;
            answer
        }
    });
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT);
    builder
        .http2()
        .timer(TokioTimer::new())
        .initial_stream_window_size(STREAM_WINDOW_BYTES)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
        .max_frame_size(FRAME_BYTES)
        .max_concurrent_streams(STREAMS_MAX)
        .keep_alive_interval(KEEPALIVE)
        .keep_alive_timeout(KEEPALIVE);

    let graceful = GracefulShutdown::new();
    let slots = Arc::new(Semaphore::new(CONNECTIONS_MAX));
    tokio::pin!(shutdown);
    loop {
        let accepted = async {
            let slot = slots.clone().acquire_owned().await;
            (slot, listener.accept().await)
        };
        let (slot, connection) = tokio::select! {
            accepted = accepted => accepted,
            () = &mut shutdown => break,
        };
        let stream = match connection {
            Ok((stream, _)) => stream,
            Err(error) => {
                // mostly for want of file descriptors: let some close
                tracing::warn!(%error, "cannot accept a connection");
                tokio::time::sleep(Duration::from_millis(50)).await;
                continue;
            }
        };
        let _ = stream.set_nodelay(true);
        let service = TowerToHyperService::new(service.clone());
        let (builder, watcher) = (builder.clone(), graceful.watcher());
        let (peers, ready) = (peers.clone(), ready.clone());
        tokio::spawn(async move {
            // the first bytes tell the protocol; a client that sends none must not keep the slot
            match tokio::time::timeout(HEADER_TIMEOUT, is_peer(&stream)).await {
                Ok(Ok(true)) => return peers.serve(stream, slot),
                Ok(Ok(false)) if ready.get().is_some() => {}
                _ => return,
            }
            let connection = builder.serve_connection_with_upgrades(TokioIo::new(stream), service).into_owned();
            let connection = watcher.watch(connection);
            if let Err(error) = connection.await {
                tracing::debug!(%error, "connection ended");
            }
        });
    }
    drop(listener);
    if tokio::time::timeout(DRAIN, graceful.shutdown()).await.is_err() {
        tracing::info!("closing connections that did not end in time");
    }
}

/// Whether the connection is of another node. Leaves all bytes in the connection.
async fn is_peer(stream: &TcpStream) -> io::Result<bool> {
    let mut first = [0; PREFACE.len()];
    loop {
        let seen = stream.peek(&mut first).await?;
        if seen == 0 || first[..seen] != PREFACE[..seen] {
            return Ok(false);
        }
        if seen == PREFACE.len() {
            return Ok(true);
        }
        // the rest of the preface is on its way
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
}

/// Answers the probes of load balancers and monitoring.
#[derive(Clone)]
pub(crate) struct Probes {
    /// Ok if the node can serve; with warnings in any case.
    pub(crate) ready: Arc<dyn Fn() -> Result<Vec<String>, Vec<String>> + Send + Sync>,
    /// All metrics in Prometheus' text format.
    pub(crate) metrics: Arc<dyn Fn() -> String + Send + Sync>,
}

impl fmt::Debug for Probes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Probes").finish_non_exhaustive()
    }
}

pub(crate) fn router(probes: Probes) -> Router {
    Router::new()
        .route("/ping", get(|| async { "pong\n" }))
        .route("/livez", get(|| async { "ok\n" }))
        .route("/readyz", get(ready))
        .route("/metrics", get(metrics))
        .with_state(probes)
}

async fn ready(State(probes): State<Probes>) -> Response<Body> {
    match (probes.ready)() {
        Ok(notes) => format!("ok\n{}", lines(&notes)).into_response(),
        Err(why) => (StatusCode::SERVICE_UNAVAILABLE, lines(&why)).into_response(),
    }
}

fn lines(notes: &[String]) -> String {
    notes.iter().map(|note| format!("{note}\n")).collect()
}

async fn metrics(State(probes): State<Probes>) -> Response<Body> {
    ([(CONTENT_TYPE, "text/plain; version=0.0.4")], (probes.metrics)()).into_response()
}
