//! HTTP/1.1 to one server, directly or through a proxy, over connections that are kept open.
//!
//! Invariants:
//! - No redirect is followed.
//! - Only [allowed addresses](super::addresses) are connected to.
//! - No error has the path or the query of a request.

use std::{convert::Infallible, error::Error, sync::Arc, time::Duration};

use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt, Full, Limited, combinators::BoxBody};
use hyper::{
    Request, Response, Uri,
    body::Incoming,
    header::{self, HeaderValue},
};
use hyper_util::{
    client::legacy::{self, Client},
    rt::{TokioExecutor, TokioTimer},
};
use tokio::time::timeout;
use vs_core::{erased::Erased, error::Failure};

use super::server::{Server, ServerDialer};

const USER_AGENT: &str = concat!("v-stack/", env!("CARGO_PKG_VERSION"));
const KEPT_CONNECTIONS_MAX: usize = 8;

type RequestBody = BoxBody<Bytes, Infallible>;

/// Why [`HttpClient::exchange`] has no response. Each caller words this for its own server.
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
    server: Arc<Server>,
    host_header: HeaderValue,
    client: Erased<Client<ServerDialer, RequestBody>>,
}

impl HttpClient {
    /// Only the scheme, the host and the port of `url` count.
    ///
    /// # Errors
    /// When the authorities are no certificates.
    pub fn new(url: &Uri, authorities_pem: &str) -> Result<Self, Failure> {
        let server = Arc::new(Server::new(url, authorities_pem)?);
        let client = Client::builder(TokioExecutor::new())
            .pool_timer(TokioTimer::new())
            .pool_max_idle_per_host(KEPT_CONNECTIONS_MAX)
            .build(ServerDialer(Arc::clone(&server)));

        let host_header = server.authority().try_into().expect("the host of a URI is printable");
        Ok(Self { server, host_header, client: Erased::new(client) })
    }

    /// Sends a request whose URI is a path, and reads the whole response within `time_limit`.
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

            *request.uri_mut() = self.server.url_of(request.uri())?;
            if let Some(credentials) = self.server.proxy_authorization().await? {
                request.headers_mut().insert(header::PROXY_AUTHORIZATION, credentials);
            }

            self.client.request(request).await.map_err(|error| self.failure_of(&error))
        })
    }

    /// The failure of the dialer, or else that of the exchange.
    fn failure_of(&self, error: &legacy::Error) -> Failure {
        let cause = error.source().unwrap_or(error);
        match cause.downcast_ref::<Failure>() {
            Some(failure) => failure.clone(),
            None => self.server.failure("no HTTP response from", cause),
        }
    }
}
