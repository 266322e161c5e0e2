//! Opens connections to one outside server: over TCP or through a proxy, and then with TLS if its URL says so.
//!
//! Invariant: without a proxy, the address that was checked is the one that is used, so a name cannot change
//! in between. A proxy resolves the name again, and its own rules decide what that may give.

use std::{
    fmt::Display,
    net::SocketAddr,
    sync::Arc,
    task::{Context, Poll},
    time::Duration,
};

use futures::future::BoxFuture;
use hyper::{Uri, header::HeaderValue};
use rustls::{ClientConfig, pki_types::ServerName};
use tokio::{
    net::{TcpStream, lookup_host},
    sync::OnceCell,
    time::timeout,
};
use tokio_rustls::TlsConnector;
use tower::Service;
use vs_core::error::{ErrorCode, Failure};

use super::{
    addresses::{allowed_addrs, check_not_link_local, connect_to_any},
    proxy::Proxy,
    tls::{client_config, hint_for},
};
use crate::connect::connection::{NodeStream, Pooled};

/// Behind a proxy, the machine's own resolver may never answer for outside names.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub(super) struct Server {
    /// Only its scheme, host and port count.
    url: Uri,
    /// Without the brackets of an IPv6 address.
    host: String,
    port: u16,
    tls: Option<Arc<ClientConfig>>,
    /// Chosen for the first request. Pooled connections depend on it, so it never changes.
    proxy: OnceCell<Option<Proxy>>,
}

impl Server {
    pub(super) fn new(url: &Uri, authorities_pem: &str) -> Result<Self, Failure> {
        let uses_tls = url.scheme_str() == Some("https");
        Ok(Self {
            url: url.clone(),
            host: url.host().unwrap_or_default().trim_matches(['[', ']']).to_owned(),
            port: url.port_u16().unwrap_or(if uses_tls { 443 } else { 80 }),
            tls: uses_tls.then(|| client_config(authorities_pem)).transpose()?,
            proxy: OnceCell::new(),
        })
    }

    /// The host, and the port if the URL names one.
    pub(super) fn authority(&self) -> String {
        let host = self.url.host().unwrap_or_default();
        self.url.port().map_or(host.to_owned(), |port| format!("{host}:{port}"))
    }

    /// The whole URL of a path and a query on this server.
    pub(super) fn url_of(&self, path: &Uri) -> Result<Uri, Failure> {
        Uri::builder()
            .scheme(if self.tls.is_some() { "https" } else { "http" })
            .authority(self.authority())
            .path_and_query(path.path_and_query().map_or("/", |path| path.as_str()))
            .build()
            .map_err(|error| self.failure("cannot connect to", error))
    }

    /// The credentials that each request needs for the proxy. Within a tunnel the server would get them, so there are none.
    pub(super) async fn proxy_authorization(&self) -> Result<Option<HeaderValue>, Failure> {
        match self.proxy().await? {
            Some(proxy) if self.tls.is_none() => Ok(proxy.authorization()),
            _ => Ok(None),
        }
    }

    pub(super) fn failure(&self, what: &str, why: impl Display) -> Failure {
        let what = format!("{what} {} port {}", self.host, self.port);
        Failure::new(ErrorCode::OtherServer, what).because(why)
    }

    async fn proxy(&self) -> Result<Option<&Proxy>, Failure> {
        let choose = || async {
            let proxy = Proxy::for_url(&self.url, |name| std::env::var(name).ok());
            if matches!(proxy, Ok(None)) || self.is_loopback().await { Ok(None) } else { proxy }
        };
        Ok(self.proxy.get_or_try_init(choose).await?.as_ref())
    }

    async fn is_loopback(&self) -> bool {
        let addrs = self.known_addrs().await;
        !addrs.is_empty() && addrs.iter().all(|addr| addr.ip().to_canonical().is_loopback())
    }

    /// The addresses of the server, as far as this machine can resolve its name.
    async fn known_addrs(&self) -> Vec<SocketAddr> {
        match timeout(LOOKUP_TIMEOUT, lookup_host((self.host.as_str(), self.port))).await {
            Ok(Ok(addrs)) => addrs.collect(),
            Ok(Err(_)) | Err(_) => Vec::new(),
        }
    }

    async fn connect(&self) -> Result<Pooled, Failure> {
        let Some(proxy) = self.proxy().await? else {
            let tcp = self.connect_directly().await?;
            return Ok(Pooled::new(self.with_tls(tcp).await?));
        };

        // The proxy may take any of the addresses, so one that is forbidden is too many.
        for addr in self.known_addrs().await {
            check_not_link_local(addr.ip())?;
        }
        if self.tls.is_none() {
            return Ok(Pooled::to_proxy(Box::new(proxy.connect().await?)));
        }
        Ok(Pooled::new(self.with_tls(proxy.tunnel_to(&self.url).await?).await?))
    }

    async fn connect_directly(&self) -> Result<TcpStream, Failure> {
        let unreachable = |error| self.failure("cannot connect to", error);
        let resolved = lookup_host((self.host.as_str(), self.port)).await.map_err(unreachable)?;
        let tcp = connect_to_any(&allowed_addrs(resolved.collect())?).await.map_err(unreachable)?;
        tcp.set_nodelay(true).map_err(unreachable)?;
        Ok(tcp)
    }

    async fn with_tls(&self, tcp: TcpStream) -> Result<NodeStream, Failure> {
        let Some(config) = &self.tls else { return Ok(Box::new(tcp)) };
        let name = ServerName::try_from(self.host.clone())
            .map_err(|error| self.failure("TLS handshake failed with", error))?;

        let secured = TlsConnector::from(config.clone()).connect(name, tcp).await;
        Ok(Box::new(secured.map_err(|error| Failure {
            hint: hint_for(&error).map(str::to_owned),
            ..self.failure("TLS handshake failed with", &error)
        })?))
    }
}

/// Gives hyper's pool its connections.
#[derive(Clone, Debug)]
pub(super) struct ServerDialer(pub(super) Arc<Server>);

impl Service<Uri> for ServerDialer {
    type Response = Pooled;
    type Error = Failure;
    type Future = BoxFuture<'static, Result<Pooled, Failure>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Failure>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        let server = Arc::clone(&self.0);
        Box::pin(async move { server.connect().await })
    }
}
