//! The one port, with three protocols: gRPC, HTTP for chunks, probes and the gateway, and calls
//! between nodes. Each is plain or in TLS. `gateway.http_listen` is a second port, for the gateway
//! alone, and `gateway.jellyfin_listen` a third, for Jellyfin's apps.
//!
//! A connection of another node begins with [`PREFACE`] and is served on the threads of Raft, from
//! the start of this node: no node can become ready without a quorum. All others are refused until
//! this node can serve chunks.

use std::{convert::Infallible, io, net::IpAddr, pin::pin, sync::Arc, time::Duration};

use axum::body::Body;
use hyper::{Request, body::Incoming, service::service_fn};
use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    server::conn::auto,
};
use nix::sys::{
    resource::{Resource, getrlimit},
    socket::{Backlog, listen, setsockopt, sockopt},
};
use tokio::{
    net::{TcpListener, TcpStream},
    sync::Semaphore,
    time::timeout,
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use vs_client::connect::{connection::NodeStream, traffic::CountedStream};
use vsd_meta::{
    service::{PREFACE, TLS_PREFACE},
    tls::node::{TLS_HANDSHAKE, Transport},
};

use super::{
    gate::Gate,
    identify::{Connection, Port},
};

/// The most connections of the main port and of the web port, and of the port for apps.
const CONNECTIONS_MAX: u64 = 50_000;
const APP_CONNECTIONS_MAX: u64 = 4_096;
/// Calls at a time on one HTTP/2 connection.
const STREAMS_MAX: u32 = 256;
/// The window of one HTTP/2 stream. hyper's default windows cap an upload near 1 MB a round trip.
const STREAM_WINDOW_BYTES: u32 = 8 << 20;
const CONNECTION_WINDOW_BYTES: u32 = 64 << 20;
const FRAME_BYTES: u32 = 256 << 10;
/// How often another node is pinged over HTTP/2, and how long it may take to answer.
const PEER_PING: Duration = Duration::from_secs(10);
/// Seconds of silence before TCP's first probe. The probes find a client whose machine has gone:
/// six more follow within a minute.
const TCP_PROBE_AFTER_S: u32 = 60;
const TCP_PROBE_INTERVAL_S: u32 = 10;
const TCP_PROBES: u32 = 6;
/// How long a client may take to send the head of a request.
const HEADER_TIMEOUT: Duration = Duration::from_secs(10);
// That timeout also closes idle connections. Clients have to drop theirs first, or a request may be
// sent just as the connection closes.
const _: () =
    assert!(2 * vs_client::connect::chunk::IDLE_TIMEOUT.as_secs() <= HEADER_TIMEOUT.as_secs());
/// How long calls in flight may take to end once the daemon stops.
const DRAIN: Duration = Duration::from_secs(5);

enum Protocol {
    Peer,
    Tls,
    Plain,
}

/// Serves until `shutdown` resolves. Then calls in flight may end.
pub(crate) async fn serve(
    listener: TcpListener,
    port: Port,
    gate: Arc<Gate>,
    shutdown: impl Future<Output = ()>,
) {
    let connections = TaskTracker::new();
    let stop = CancellationToken::new();
    let open_files = getrlimit(Resource::RLIMIT_NOFILE).map_or(u64::MAX, |(soft, _)| soft);
    let slots = Arc::new(Semaphore::new(connections_max(port, open_files)));

    // When a gateway dies, all its viewers come at once. Those that find the queue full wait a second.
    if let Err(error) = listen(&listener, Backlog::MAXALLOWABLE) {
        tracing::warn!(%error, "cannot increase the listen backlog");
    }

    let mut shutdown = pin!(shutdown);
    loop {
        let accepted = async { (slots.clone().acquire_owned().await, listener.accept().await) };
        let (slot, connection) = tokio::select! {
            accepted = accepted => accepted,
            () = &mut shutdown => break,
        };
        match connection {
            Ok((stream, peer)) => {
                connections.spawn(serve_connection(
                    stream,
                    peer.ip().to_canonical(),
                    port,
                    gate.clone(),
                    stop.clone(),
                    slot,
                ));
            }
            Err(error) => {
                // Usually the process is out of file descriptors, so give some time to close.
                tracing::warn!(%error, "cannot accept a connection");
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
    }

    drop(listener);
    stop.cancel();
    connections.close();
    connections.wait().await;
}

/// Connections that one port serves at once; more wait to be accepted. All ports together get at most
/// three quarters of the limit on open files, so that viewers cannot take those of the disks.
fn connections_max(port: Port, open_files: u64) -> usize {
    let connections = match port {
        Port::Main | Port::Web => (open_files / 3).min(CONNECTIONS_MAX),
        Port::Apps => (open_files / 12).min(APP_CONNECTIONS_MAX),
    };
    usize::try_from(connections).unwrap_or(usize::MAX).max(1)
}

async fn serve_connection(
    stream: TcpStream,
    peer: IpAddr,
    port: Port,
    gate: Arc<Gate>,
    stop: CancellationToken,
    slot: impl Send + 'static,
) {
    let Ok(counted) = gate.count_connection(peer) else { return };
    let tls = gate.meta.tls();
    if let Err(error) = set_socket_options(&stream) {
        tracing::debug!(%peer, %error, "cannot set socket options");
    }

    // A client that sends nothing must not keep the slot.
    let Some(Ok(Ok(protocol))) =
        stop.run_until_cancelled(timeout(HEADER_TIMEOUT, protocol_of(&stream))).await
    else {
        return;
    };
    let was_open = tls.is_open();
    let stranger = if was_open { gate.stranger_at(&stream).await } else { None };

    let (stream, transport): (NodeStream, _) = match protocol {
        Protocol::Peer if stranger.is_some() => return,
        Protocol::Peer if port == Port::Main => {
            return gate.meta.acceptor().serve(stream, (slot, counted));
        }
        _ if gate.routers.get().is_none() => return,
        Protocol::Tls if port == Port::Main && tls.authority().is_some() => {
            let Some(Ok(Ok(accepted))) = stop
                .run_until_cancelled(timeout(HEADER_TIMEOUT, Box::pin(tls.accept(stream))))
                .await
            else {
                return;
            };
            accepted
        }
        _ => (Box::new(stream), Transport::Plain),
    };

    // The limit on connections is for clients, so a node that has proven itself is not counted.
    let is_node = matches!(transport, Transport::Tls(Some(_)));
    if is_node {
        drop(counted);
    }

    let connection = Connection { peer, transport, port, was_open, stranger };
    let asked = CancellationToken::new();
    let service = service_fn(|request: Request<Incoming>| {
        asked.cancel();
        let gate = gate.clone();
        async move {
            Ok::<_, Infallible>(Box::pin(gate.answer(connection, request.map(Body::new))).await)
        }
    });

    let builder = http_builder(transport);
    let stream = TokioIo::new(CountedStream(stream));
    let mut served = pin!(builder.serve_connection_with_upgrades(stream, service));

    // The connection is closed if a stranger sends no request in time, if it is plain and tokens
    // become required, or if the daemon stops.
    let is_stranger = !connection.was_open && !is_node;
    tokio::select! {
        _ = &mut served => return,
        Err(_) = timeout(HEADER_TIMEOUT, asked.cancelled()), if is_stranger => {}
        () = tls.open.cancelled(), if connection.was_open && transport == Transport::Plain => {}
        () = stop.cancelled() => {}
    }
    served.as_mut().graceful_shutdown();
    if timeout(DRAIN, served).await.is_err() {
        tracing::debug!("timed out draining a connection; closing it");
    }
}

fn set_socket_options(stream: &TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?;
    setsockopt(stream, sockopt::KeepAlive, &true)?;
    setsockopt(stream, sockopt::TcpKeepIdle, &TCP_PROBE_AFTER_S)?;
    setsockopt(stream, sockopt::TcpKeepInterval, &TCP_PROBE_INTERVAL_S)?;
    setsockopt(stream, sockopt::TcpKeepCount, &TCP_PROBES)?;
    Ok(())
}

fn http_builder(transport: Transport) -> auto::Builder<TokioExecutor> {
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT);
    builder
        .http2()
        .timer(TokioTimer::new())
        .initial_stream_window_size(STREAM_WINDOW_BYTES)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
        .max_frame_size(FRAME_BYTES)
        .max_concurrent_streams(STREAMS_MAX);

    // A ping waits behind the bytes of a video, so a player that reads slowly or pauses could not
    // answer it in time.
    if matches!(transport, Transport::Tls(Some(_))) {
        builder.http2().keep_alive_interval(PEER_PING).keep_alive_timeout(PEER_PING);
    }
    builder
}

/// Tells the protocol from the first bytes, and leaves them in the connection.
async fn protocol_of(stream: &TcpStream) -> io::Result<Protocol> {
    let mut first = [0; PREFACE.len()];
    loop {
        let seen = stream.peek(&mut first).await?;
        if seen == 0
            || ![PREFACE, TLS_PREFACE].iter().any(|preface| preface.starts_with(&first[..seen]))
        {
            return Ok(if first[0] == TLS_HANDSHAKE { Protocol::Tls } else { Protocol::Plain });
        }
        if seen == PREFACE.len() {
            return Ok(Protocol::Peer);
        }
        // The rest of the preface is on its way.
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ports_leave_a_quarter_of_the_open_files() {
        for open_files in [256, 1_024, 8_192, 524_288] {
            let ports = [Port::Main, Port::Web, Port::Apps];
            let connections: usize =
                ports.into_iter().map(|port| connections_max(port, open_files)).sum();
            assert!(connections as u64 <= open_files * 3 / 4, "{connections} of {open_files}");
        }
    }
}
