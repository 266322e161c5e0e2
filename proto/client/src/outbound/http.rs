//! HTTP/1.1 to one server, over connections that are kept open.
//!
//! Invariants:
//! - No redirect is followed.
//! - No link-local address is connected to, since clouds hand out credentials there. The address
//!   that was checked is the one that is used, so a name cannot change in between.
//! - No error has the path or the query of a request.

use std::{
    convert::Infallible,
    io,
    net::{IpAddr, Ipv6Addr, SocketAddr},
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt, Full, Limited, combinators::BoxBody};
use hyper::{
    Request, Response, Uri,
    body::Incoming,
    client::conn::http1::{self, SendRequest},
    header::{self, HeaderValue},
};
use hyper_util::rt::TokioIo;
use rustls::{ClientConfig, pki_types::ServerName};
use tokio::{
    net::{TcpStream, lookup_host},
    time::timeout,
};
use tokio_rustls::TlsConnector;
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};

use super::tls::{client_config, hint_for};
use crate::connect::connection::NodeStream;

const USER_AGENT: &str = concat!("v-stack/", env!("CARGO_PKG_VERSION"));
const KEPT_CONNECTIONS_MAX: usize = 8;
const ADDRESS_TIMEOUT: Duration = Duration::from_secs(2);
/// The IPv6 address of the AWS instance metadata service. Unlike the IPv4 address, it is not link-local.
const AWS_METADATA_IP: Ipv6Addr = Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254);

type RequestBody = BoxBody<Bytes, Infallible>;
type Connection = SendRequest<RequestBody>;

/// Why [`HttpClient::exchange`] has no answer. Each caller words this for its own server.
#[derive(Debug)]
pub enum ExchangeError {
    /// The server cannot be reached, or sends no HTTP.
    Send(Failure),
    /// The body broke off, or is longer than the limit.
    Body(String),
    TimedOut,
}

/// A client of one server. Callers of [`send`](Self::send) have to limit the time.
#[derive(Debug)]
pub struct HttpClient {
    /// Without the brackets of an IPv6 address.
    host: String,
    port: u16,
    host_header: HeaderValue,
    tls: Option<Arc<ClientConfig>>,
    kept: Mutex<Vec<Connection>>,
}

impl HttpClient {
    /// Only the scheme, the host and the port of `url` count.
    ///
    /// # Errors
    /// When the authorities are no certificates.
    pub fn new(url: &Uri, authorities_pem: &str) -> Result<Self, Failure> {
        let uses_tls = url.scheme_str() == Some("https");
        let host = url.host().unwrap_or_default();
        let named = url.port().map_or(host.to_owned(), |port| format!("{host}:{port}"));
        Ok(Self {
            host: host.trim_matches(['[', ']']).to_owned(),
            port: url.port_u16().unwrap_or(if uses_tls { 443 } else { 80 }),
            host_header: named.try_into().expect("the host of a URI is printable"),
            tls: uses_tls.then(|| client_config(authorities_pem)).transpose()?,
            kept: Mutex::default(),
        })
    }

    /// Sends a request whose URI is a path, and reads the whole answer within `time_limit`.
    ///
    /// # Errors
    /// When no complete answer of at most `bytes_max` comes in time. No status is an error.
    #[inline(never)]
    pub fn exchange(
        &self,
        request: Request<Bytes>,
        time_limit: Duration,
        bytes_max: usize,
    ) -> BoxFuture<'_, Result<Response<Bytes>, ExchangeError>> {
        let exchange = async move {
            let (head, body) = self.send(request).await.map_err(ExchangeError::Send)?.into_parts();
            let body = Limited::new(body, bytes_max).collect().await;
            let body = body.map_err(|error| ExchangeError::Body(error.to_string()))?;
            Ok(Response::from_parts(head, body.to_bytes()))
        };
        Box::pin(async move {
            timeout(time_limit, exchange).await.unwrap_or(Err(ExchangeError::TimedOut))
        })
    }

    /// Sends a request whose URI is a path. Its connection is used again once the body is read.
    ///
    /// # Errors
    /// When the server cannot be reached, or sends no HTTP.
    #[inline(never)]
    pub fn send(
        &self,
        request: Request<Bytes>,
    ) -> BoxFuture<'_, Result<Response<Incoming>, Failure>> {
        self.send_body(request.map(|bytes| Full::new(bytes).boxed()))
    }

    #[inline(never)]
    pub(crate) fn send_body(
        &self,
        mut request: Request<RequestBody>,
    ) -> BoxFuture<'_, Result<Response<Incoming>, Failure>> {
        Box::pin(async move {
            // A signed request has its own.
            request.headers_mut().entry(header::HOST).or_insert_with(|| self.host_header.clone());
            request.headers_mut().insert(header::USER_AGENT, HeaderValue::from_static(USER_AGENT));

            let mut connection = match self.take_idle() {
                Some(idle) => idle,
                None => Box::pin(self.connect()).await?,
            };
            let answer = connection.send_request(request).await;
            let answer = answer.map_err(|error| self.failure("no HTTP response from", error))?;

            let mut kept = lock(&self.kept);
            if kept.len() < KEPT_CONNECTIONS_MAX {
                kept.push(connection);
            }
            Ok(answer)
        })
    }

    fn take_idle(&self) -> Option<Connection> {
        let mut kept = lock(&self.kept);
        kept.retain(|connection| !connection.is_closed());
        let idle = kept.iter().position(Connection::is_ready)?;
        Some(kept.swap_remove(idle))
    }

    async fn connect(&self) -> Result<Connection, Failure> {
        let unreachable = |error| self.failure("cannot connect to", error);
        let resolved = lookup_host((self.host.as_str(), self.port)).await.map_err(unreachable)?;
        let addrs = allowed_addrs(resolved.collect())?;
        let tcp = connect_to_any(&addrs).await.map_err(unreachable)?;
        tcp.set_nodelay(true).map_err(unreachable)?;

        let stream: NodeStream = match &self.tls {
            None => Box::new(tcp),
            Some(config) => {
                let name = ServerName::try_from(self.host.clone())
                    .map_err(|error| self.failure("TLS handshake failed with", error))?;
                let secured = TlsConnector::from(config.clone()).connect(name, tcp).await;
                Box::new(secured.map_err(|error| Failure {
                    hint: hint_for(&error).map(str::to_owned),
                    ..self.failure("TLS handshake failed with", &error)
                })?)
            }
        };

        let (connection, driver) = http1::handshake(TokioIo::new(stream))
            .await
            .map_err(|error| self.failure("no HTTP response from", error))?;
        // It ends when the connection is dropped, and its errors reach the request.
        tokio::spawn(driver);
        Ok(connection)
    }

    fn failure(&self, what: &str, why: impl std::fmt::Display) -> Failure {
        let what = format!("{what} {} port {}", self.host, self.port);
        Failure::new(ErrorCode::OtherServer, what).because(why)
    }
}

/// Chooses an allowed address of a server, for a library that connects by itself.
///
/// # Errors
/// When the name has no such address, or none of several answers.
pub async fn find_reachable_addr(host: &str, port: u16) -> Result<SocketAddr, Failure> {
    let unreachable = |error| {
        Failure::new(ErrorCode::OtherServer, format!("cannot connect to {host} port {port}"))
            .because(error)
    };
    match &allowed_addrs(lookup_host((host, port)).await.map_err(unreachable)?.collect())?[..] {
        [only] => Ok(*only),
        several => {
            connect_to_any(several).await.and_then(|tcp| tcp.peer_addr()).map_err(unreachable)
        }
    }
}

/// An address that drops packets, as broken IPv6 does, must leave time for the next one.
async fn connect_to_any(addrs: &[SocketAddr]) -> io::Result<TcpStream> {
    let (last, earlier) = addrs.split_last().ok_or(io::ErrorKind::AddrNotAvailable)?;
    for addr in earlier {
        if let Ok(Ok(tcp)) = timeout(ADDRESS_TIMEOUT, TcpStream::connect(addr)).await {
            return Ok(tcp);
        }
    }
    TcpStream::connect(last).await
}

/// A name in a home network often has a link-local address beside its usual ones.
fn allowed_addrs(mut resolved: Vec<SocketAddr>) -> Result<Vec<SocketAddr>, Failure> {
    let refusal = resolved.iter().find_map(|addr| check_not_link_local(addr.ip()).err());
    resolved.retain(|addr| check_not_link_local(addr.ip()).is_ok());
    refusal.filter(|_| resolved.is_empty()).map_or(Ok(resolved), Err)
}

/// # Errors
/// For an address that is never connected to.
pub fn check_not_link_local(ip: IpAddr) -> Result<(), Failure> {
    let is_link_local = match ip.to_canonical() {
        IpAddr::V4(ip) => ip.is_link_local(),
        IpAddr::V6(ip) => ip.is_unicast_link_local() || ip == AWS_METADATA_IP,
    };
    if is_link_local {
        return Err(Failure::new(ErrorCode::Invalid, format!("{ip} is a link-local address"))
            .because("cloud providers serve machine credentials at these addresses")
            .hint("use a loopback, private or public address"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_reached_only_at_addresses_that_are_not_link_local() {
        let addrs = |list: &str| -> Vec<SocketAddr> {
            list.split(' ').map(|ip| SocketAddr::new(ip.parse().expect("an address"), 80)).collect()
        };

        assert!(allowed_addrs(addrs("169.254.7.7 ::ffff:169.254.7.7 fe80::1")).is_err());
        let mixed = allowed_addrs(addrs("fe80::1 192.168.1.9 127.0.0.1"));
        assert_eq!(mixed.ok(), Some(addrs("192.168.1.9 127.0.0.1")));
    }
}
