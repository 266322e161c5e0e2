//! The port of RTMP and RTMPS. The first byte of a connection tells them apart.

use std::{io, net::IpAddr, pin::pin, sync::Arc, time::Duration};

use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    sync::Semaphore,
    time::{Instant, timeout, timeout_at},
};
use vs_client::connect::connection::NodeStream;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::concurrency_limit::ConcurrencyLimit;
use vsd_core_media::rtmp::{Event, Session};
use vsd_core_state::access::limits::{RateLimit, address_group};
use vsd_meta::tls::node::TLS_HANDSHAKE;

use crate::{
    hub::{Hub, POLL_INTERVAL, in_one_line},
    publication::Publication,
};

/// Connections whose key is not accepted yet: of all, and of one address.
const STRANGERS_MAX: usize = 256;
const STRANGERS_OF_ADDRESS_MAX: usize = 16;
/// How many connections another machine may open in a minute. Each may cost a question to the
/// leader and a line in the log.
const CONNECTIONS_PER_MINUTE: u64 = 60;
pub(crate) const KEY_TIMEOUT: Duration = Duration::from_secs(10);
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a client has to close its connection first. Otherwise a refused one would not read why, and
/// GStreamer would take the end of its stream for an error.
const LINGER: Duration = Duration::from_secs(5);
const LAST_FRAMES_WAIT: Duration = Duration::from_millis(500);
const READ_BYTES: usize = 16 << 10;

/// Accepts connections for ever. One that shows no key within `key_timeout` is closed.
pub(crate) async fn serve(hub: Arc<Hub>, listener: TcpListener, key_timeout: Duration) {
    let strangers = Arc::new(Semaphore::new(STRANGERS_MAX));
    let of_address = ConcurrencyLimit::new(STRANGERS_OF_ADDRESS_MAX);
    let mut rate = RateLimit::new(CONNECTIONS_PER_MINUTE, Duration::from_secs(60));
    let began = Instant::now();

    loop {
        let Ok((socket, peer)) = listener.accept().await else {
            // Usually the process is out of file descriptors.
            tokio::time::sleep(POLL_INTERVAL).await;
            continue;
        };

        let peer = peer.ip().to_canonical();
        if !peer.is_loopback() && rate.try_take(&address_group(peer), began.elapsed()).is_err() {
            continue;
        }

        let slots =
            of_address.count(address_group(peer)).zip(strangers.clone().try_acquire_owned().ok());
        if let Some(slots) = slots {
            tokio::spawn(serve_connection(hub.clone(), socket, peer, key_timeout, slots));
        }
    }
}

async fn serve_connection(
    hub: Arc<Hub>,
    socket: TcpStream,
    peer: IpAddr,
    key_timeout: Duration,
    stranger_slots: impl Send,
) {
    let deadline = Instant::now() + key_timeout;
    let Ok(Ok(mut connection)) =
        timeout_at(deadline, Box::pin(Connection::open(&hub, socket, peer))).await
    else {
        return;
    };
    let begun = match timeout_at(deadline, connection.read_request()).await {
        Ok(Ok(Event::Publish(key))) => {
            Publication::begin(&hub, key.map(|key| key.hash()), None).await
        }
        Ok(Err(failure)) => Err(failure),
        Ok(Ok(_)) | Err(_) => return,
    };

    let publication = match begun {
        Ok(publication) => publication,
        Err(failure) => {
            tracing::info!(%peer, %failure, "a publisher was refused");
            return connection.refuse(&failure).await;
        }
    };

    drop(stranger_slots);
    connection.session.accept();
    match connection.pass_media(&publication).await {
        Ok(()) => {
            drop(publication);
            connection.linger().await;
        }
        Err(failure) => {
            publication.fail(failure.clone());
            connection.refuse(&failure).await;
        }
    }
}

struct Connection {
    socket: NodeStream,
    session: Session,
    /// Whether the connection uses TLS, or needs none.
    is_allowed: bool,
    buffer: Vec<u8>,
}

impl Connection {
    async fn open(hub: &Hub, socket: TcpStream, peer: IpAddr) -> io::Result<Self> {
        socket.set_nodelay(true)?;
        let mut first = [0];
        socket.peek(&mut first).await?;

        let has_tls = first == [TLS_HANDSHAKE];
        let socket =
            if has_tls { hub.meta.tls().accept(socket).await?.0 } else { Box::new(socket) };
        let is_allowed = has_tls || peer.is_loopback() || hub.config.live.plain_rtmp;
        Ok(Self { socket, session: Session::default(), is_allowed, buffer: vec![0; READ_BYTES] })
    }

    /// Reads until the client asks to publish, or leaves.
    async fn read_request(&mut self) -> Result<Event, Failure> {
        loop {
            match self.next_event().await? {
                Event::End => return Ok(Event::End),
                _ if !self.is_allowed => {
                    let failure =
                        Failure::new(ErrorCode::Denied, "RTMP from other machines requires TLS");
                    return Err(failure.hint("use rtmps://, or set live.plain_rtmp on the server"));
                }
                request @ Event::Publish(_) => return Ok(request),
                Event::Connect | Event::Media(_) => {}
            }
        }
    }

    async fn pass_media(&mut self, publication: &Publication) -> Result<(), Failure> {
        // A publisher may have finished just before its stream is ended, with frames on their way.
        let mut stopped = pin!(async {
            let failure = publication.stopped().await;
            tokio::time::sleep(LAST_FRAMES_WAIT).await;
            failure
        });

        loop {
            let event = tokio::select! {
                event = self.next_event() => event?,
                failure = &mut stopped => return Err(failure),
            };

            match event {
                Event::Media(input) => publication.push(input).await?,
                Event::End => return Ok(()),
                Event::Connect | Event::Publish(_) => {}
            }
        }
    }

    /// Reads until the session has an event. A connection that breaks gives [`Event::End`].
    async fn next_event(&mut self) -> Result<Event, Failure> {
        loop {
            if let Some(event) = self.session.next_event()? {
                return Ok(event);
            }
            if self.send_output().await.is_err() {
                return Ok(Event::End);
            }
            match self.socket.read(&mut self.buffer).await {
                Ok(length @ 1..) => self.session.receive(&self.buffer[..length])?,
                _ => return Ok(Event::End),
            }
        }
    }

    async fn send_output(&mut self) -> io::Result<()> {
        let output = self.session.take_output();
        let writing = async {
            self.socket.write_all(&output).await?;
            self.socket.flush().await
        };
        timeout(WRITE_TIMEOUT, writing).await?
    }

    async fn refuse(mut self, failure: &Failure) {
        self.session.refuse(&in_one_line(failure));
        if self.send_output().await.is_ok() {
            self.linger().await;
        }
    }

    async fn linger(mut self) {
        let _ = timeout(LINGER, tokio::io::copy(&mut self.socket, &mut tokio::io::sink())).await;
    }
}
