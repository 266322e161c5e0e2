//! Serves a file that is on no disk in plain form to ffmpeg, which has to seek in it. That is done
//! over HTTP on loopback, to processes of this user only, who could read the node's disks and its
//! key as well.

use std::{
    convert::Infallible,
    io,
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use axum::body::Body;
use bytes::Bytes;
use futures::{StreamExt, future::BoxFuture, stream};
use hyper::{
    Request, Response, StatusCode, body::Incoming, header, server::conn::http1, service::service_fn,
};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use vs_core::error::Failure;
use vsd_base::boxed;

const READ_BYTES: u32 = 1 << 20;
const SOCKETS: &str = "/proc/net/tcp";
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Reads exactly this many bytes from an offset on.
pub(crate) type ReadAt =
    Arc<dyn Fn(u64, usize) -> BoxFuture<'static, Result<Bytes, Failure>> + Send + Sync>;

/// A file that can be read at its URL until this is dropped.
#[derive(Debug)]
pub(crate) struct LoopbackFile {
    pub(crate) url: String,
    _server: AbortOnDropHandle<()>,
}

impl LoopbackFile {
    #[boxed]
    pub(crate) async fn serve(length: u64, read_at: ReadAt) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let own = listener.local_addr()?;

        // Without this file the server below would retry for ever, so fail now.
        std::fs::metadata(SOCKETS)?;

        let server = tokio::spawn(async move {
            loop {
                let (stream, peer) = retried(|| listener.accept()).await;
                let sockets = retried(|| tokio::fs::read_to_string(SOCKETS)).await;
                let read_at = read_at.clone();
                let service = service_fn(move |request| {
                    let response = answer(read_at.clone(), length, &request);
                    std::future::ready(Ok::<_, Infallible>(response))
                });
                if user_of(&sockets, peer, own) == Some(nix::unistd::geteuid().as_raw()) {
                    tokio::spawn(
                        http1::Builder::new().serve_connection(TokioIo::new(stream), service),
                    );
                }
            }
        });
        Ok(Self { url: format!("http://{own}/"), _server: AbortOnDropHandle::new(server) })
    }
}

/// Retries until it succeeds. A transient error, such as too many open files, must not reach
/// ffmpeg: the file would count as malformed.
async fn retried<T, F: Future<Output = io::Result<T>>>(attempt: impl Fn() -> F) -> T {
    loop {
        match attempt().await {
            Ok(value) => return value,
            Err(error) => tracing::warn!(%error, "cannot serve a file to ffmpeg; will retry"),
        }
        tokio::time::sleep(RETRY_PAUSE).await;
    }
}

/// Who owns the socket that is connected from `peer` to `own`.
fn user_of(sockets: &str, peer: SocketAddr, own: SocketAddr) -> Option<u32> {
    if peer.ip() != own.ip() {
        return None;
    }

    let [from, to] = [peer, own].map(|addr| {
        format!("{:08X}:{:04X}", u32::from_ne_bytes(Ipv4Addr::LOCALHOST.octets()), addr.port())
    });
    sockets.lines().find_map(|line| {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            // "01" is the state ESTABLISHED.
            [_, local, remote, "01", _, _, _, user, ..] if local == from && remote == to => {
                user.parse().ok()
            }
            _ => None,
        }
    })
}

/// ffmpeg asks for everything from an offset on, and hangs up when it seeks.
fn answer(read_at: ReadAt, length: u64, request: &Request<Incoming>) -> Response<Body> {
    let range = request
        .headers()
        .get(header::RANGE)
        .and_then(|range| range.to_str().ok()?.strip_prefix("bytes=")?.split_once('-'));
    let from = range.and_then(|(from, _)| from.parse().ok()).unwrap_or(0).min(length);

    let blocks = stream::iter((from..length).step_by(READ_BYTES as usize)).then(move |at| {
        let bytes = u32::try_from(length - at).unwrap_or(u32::MAX).min(READ_BYTES);
        read_at(at, bytes as usize)
    });

    Response::builder()
        .status(StatusCode::PARTIAL_CONTENT)
        .header(
            header::CONTENT_RANGE,
            format!("bytes {from}-{}/{length}", length.saturating_sub(1)),
        )
        .header(header::CONTENT_LENGTH, length - from)
        .body(Body::from_stream(blocks))
        .expect("the headers are valid")
}
