//! How ffmpeg reads a spooled upload. It has to seek, and plain bytes of an encrypted one must not touch a disk. So those are
//! served over HTTP on loopback, to processes of this user only, who could read the key as well.

use std::{
    convert::Infallible,
    io,
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};

use axum::body::Body;
use futures::{StreamExt, stream};
use hyper::{
    Request, Response, StatusCode, body::Incoming, header, server::conn::http1, service::service_fn,
};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use vs_core::id::UploadId;

use super::spool::{Spool, blocking};

const PIECE_BYTES: u32 = 1 << 20;
const SOCKETS: &str = "/proc/net/tcp";
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Can be read until it is dropped.
#[derive(Debug)]
pub(super) struct SpoolInput {
    pub(super) url: String,
    _server: Option<AbortOnDropHandle<()>>,
}

impl SpoolInput {
    pub(super) async fn open(spool: &Spool, upload: UploadId) -> io::Result<Self> {
        if !spool.is_encrypted(upload) {
            return Ok(Self {
                url: format!("file:{}", spool.path(upload).display()),
                _server: None,
            });
        }
        let (listener, spool) = (TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?, spool.clone());
        let (own, length) = (listener.local_addr()?, std::fs::metadata(spool.path(upload))?.len());
        std::fs::metadata(SOCKETS)?;
        let server = tokio::spawn(async move {
            loop {
                let (stream, peer) = retried(|| listener.accept()).await;
                let sockets = retried(|| tokio::fs::read_to_string(SOCKETS)).await;
                let spool = spool.clone();
                let service = service_fn(move |request| {
                    std::future::ready(Ok::<_, Infallible>(answer(
                        spool.clone(),
                        upload,
                        length,
                        &request,
                    )))
                });
                if user_of(&sockets, peer, own) == Some(nix::unistd::geteuid().as_raw()) {
                    tokio::spawn(
                        http1::Builder::new().serve_connection(TokioIo::new(stream), service),
                    );
                }
            }
        });
        Ok(Self { url: format!("http://{own}/"), _server: Some(AbortOnDropHandle::new(server)) })
    }
}

/// A passing error, such as too many open files, must not reach ffmpeg: the file would count as malformed.
async fn retried<T, F: Future<Output = io::Result<T>>>(attempt: impl Fn() -> F) -> T {
    loop {
        match attempt().await {
            Ok(value) => return value,
            Err(error) => tracing::warn!(%error, "cannot serve the spool to ffmpeg; will retry"),
        }
        tokio::time::sleep(RETRY_PAUSE).await;
    }
}

/// Who owns the socket that is connected from `peer` to `own`.
fn user_of(sockets: &str, peer: SocketAddr, own: SocketAddr) -> Option<u32> {
    let [from, to] = [peer, own].map(|addr| {
        format!("{:08X}:{:04X}", u32::from_ne_bytes(Ipv4Addr::LOCALHOST.octets()), addr.port())
    });
    sockets.lines().filter(|_| peer.ip() == own.ip()).find_map(|line| {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            [_, local, remote, "01", _, _, _, user, ..] if local == from && remote == to => {
                user.parse().ok()
            }
            _ => None,
        }
    })
}

/// ffmpeg asks for everything from an offset on, and hangs up when it seeks.
fn answer(
    spool: Spool,
    upload: UploadId,
    length: u64,
    request: &Request<Incoming>,
) -> Response<Body> {
    let range = request
        .headers()
        .get(header::RANGE)
        .and_then(|range| range.to_str().ok()?.strip_prefix("bytes=")?.split_once('-'));
    let from = range.and_then(|(from, _)| from.parse().ok()).unwrap_or(0).min(length);
    let pieces = stream::iter((from..length).step_by(PIECE_BYTES as usize)).then(move |at| {
        let (spool, bytes) =
            (spool.clone(), u32::try_from(length - at).unwrap_or(u32::MAX).min(PIECE_BYTES));
        blocking(move || spool.read(upload, at, bytes as usize))
    });
    Response::builder()
        .status(StatusCode::PARTIAL_CONTENT)
        .header(
            header::CONTENT_RANGE,
            format!("bytes {from}-{}/{length}", length.saturating_sub(1)),
        )
        .header(header::CONTENT_LENGTH, length - from)
        .body(Body::from_stream(pieces))
        .expect("the headers are valid")
}
