//! Every request passes here. It is admitted or refused, sent to its router, counted, and written
//! to the audit log.

use std::{
    net::IpAddr,
    sync::{Arc, OnceLock},
    time::{Duration, Instant},
};

use axum::{
    Router,
    body::HttpBody,
    extract::Request,
    http::{HeaderValue, Method, header},
    response::{IntoResponse, Redirect, Response},
};
use ipnet::IpNet;
use tokio::{net::TcpStream, task::spawn_blocking};
use tower::ServiceExt;
use vs_client::connect::members::Members;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::{MEMBERS_KEY, failure_from_status, status_from_failure};
use vsd_access::{local_users::Stranger, logins::Logins};
use vsd_base::{
    call::Call,
    concurrency_limit::{ConcurrencyLimit, ConcurrencyPermit},
    config::{Config, parse_network},
    http::{
        problem::Problem,
        request::{header_text, host_of, wants_page},
    },
    metrics::Metrics,
    socket_owner::socket_owner,
};
use vsd_core_state::access::limits::address_group;
use vsd_gateway::{aliases, dav, tus};
use vsd_jellyfin::{routes, server::JellyfinServer};
use vsd_meta::Meta;
use vsd_store::storage::http::CACHE_FOR_EVER;

use super::{
    audit_entry::PendingEntry,
    identify::{Connection, Port, is_confidential},
    linger::lingering,
    metered::metered,
    pass::{Pass, Rules, with_path},
    permissions::DAV,
    service_levels::{Kind, Outcome, ServiceLevels},
    traced,
};

/// How long the response to a change waits for its entry in the audit log.
const AUDIT_WAIT: Duration = Duration::from_secs(1);

/// What is served once the node is ready.
#[derive(Debug)]
pub(crate) struct Routers {
    pub(crate) grpc: Router,
    pub(crate) http: Router,
    /// On a gateway: answers refused requests, with a page if a browser asks.
    pub(crate) refusals: Option<Router>,
    /// On a gateway with `gateway.jellyfin_listen`: answers all requests to that port.
    pub(crate) apps: Option<Arc<JellyfinServer>>,
}

/// The one way into a node, for gRPC and HTTP.
#[derive(Debug)]
pub(crate) struct Gate {
    pub(crate) meta: Meta,
    pub(crate) logins: Arc<Logins>,
    pub(crate) routers: OnceLock<Routers>,
    rules: Arc<Rules>,
    proxies: Vec<IpNet>,
    vpn: Vec<IpNet>,
    connections: ConcurrencyLimit<IpAddr>,
    service_levels: ServiceLevels,
}

impl Gate {
    pub(crate) fn new(config: &Config, meta: Meta, logins: Arc<Logins>) -> Self {
        let proxies = config.gateway.proxies.iter().filter_map(|proxy| parse_network(proxy));
        Self {
            rules: Arc::new(Rules::new(config, meta.clone(), logins.clone())),
            logins,
            meta,
            routers: OnceLock::new(),
            proxies: proxies.collect(),
            vpn: config
                .gateway
                .vpn_networks
                .iter()
                .filter_map(|network| parse_network(network))
                .collect(),
            connections: ConcurrencyLimit::new(config.limits.address_connections),
            service_levels: ServiceLevels::default(),
        }
    }

    /// Counts a connection against the limit for its address. That keeps one stranger from taking
    /// all connections, which the other nodes need too.
    pub(super) fn count_connection(
        &self,
        peer: IpAddr,
    ) -> Result<Option<ConcurrencyPermit<IpAddr>>, ()> {
        if self.meta.tls().is_open() || self.proxies.iter().any(|network| network.contains(&peer)) {
            return Ok(None);
        }

        let counted = self.connections.count(address_group(peer));
        if counted.is_none() {
            tracing::warn!(%peer, "above limits.address_connections");
            return Err(());
        }
        Ok(counted)
    }

    /// Returns the user who has made a connection to a loopback address, unless a library without accounts serves them.
    pub(super) async fn stranger_at(&self, stream: &TcpStream) -> Option<Stranger> {
        let (Ok(client), Ok(server)) = (stream.peer_addr(), stream.local_addr()) else {
            return Some(Stranger::Unknown);
        };
        // A client can choose its own address, but not the one that the node listens on.
        if self.rules.is_insecure || !server.ip().to_canonical().is_loopback() {
            return None;
        }

        let users = self.logins.local_users.clone();
        let asked = spawn_blocking(move || users.stranger(socket_owner(client, server)));
        asked.await.unwrap_or(Some(Stranger::Unknown))
    }

    pub(crate) fn client_requests(&self) -> u64 {
        self.service_levels.client_requests()
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        self.service_levels.metrics(to);
    }

    /// Answers one request.
    pub(super) async fn answer(
        self: Arc<Self>,
        connection: Connection,
        mut request: Request,
    ) -> Response {
        let began = Instant::now();
        if let Some(redirect) = to_https(connection, &request) {
            return redirect;
        }
        tus::normalize(&mut request);
        let is_grpc = is_grpc(connection, &request);

        // An alias becomes our own route before any check, so that all checks apply to it.
        let has_aliases = !is_grpc && connection.port != Port::Apps;
        let varies_by_accept = has_aliases && aliases::varies_by_accept(&request);
        if has_aliases
            && let Some(uri) =
                aliases::resolve(&request).and_then(|path| with_path(request.uri(), &path))
        {
            *request.uri_mut() = uri;
        }

        let (from, uses_tls) = connection.origin(request.headers(), &self.proxies);
        let mut call = Call::arriving(from, uses_tls);
        call.is_confidential = is_confidential(request.headers(), from, uses_tls, &self.vpn);
        call.is_on_web_port = connection.port == Port::Web;
        call.host = host_of(&request).and_then(|host| host.parse().ok());
        let mut pass = Pass::new(self.rules.clone(), address_group(from));
        let admitted = pass.admit(connection, &mut call, &mut request, is_grpc).await;
        let pass = Arc::new(pass);
        let mut entry = PendingEntry::new(&call, &pass);
        let kind = Kind::of(&call.caller, pass.route, request.uri().path());
        let span = traced::span_of(pass.route, kind, connection.port, &request, began);

        // The handlers take the call from here, and give it to the services.
        request.extensions_mut().insert(call.clone());
        // gRPC needs no lingering, since its clients ignore a reset that follows the status.
        if !is_grpc && !request.body().is_end_stream() {
            request = lingering(request);
        }
        let is_metered = admitted.is_ok() && pass.is_metered();
        if is_metered && !request.body().is_end_stream() {
            request = request.map(|body| metered(body, &pass));
        }

        let refusal = admitted.as_ref().err().map(|failure| failure.code);
        let asks_for_members =
            is_grpc && admitted.is_ok() && request.headers().contains_key(MEMBERS_KEY);
        let routed = self.route(connection.port, admitted, request, is_grpc);
        let mut response = span.clone().around(routed).await;
        if asks_for_members && (self.meta.tls().is_open() || !call.caller.is_guest()) {
            self.name_members(&mut response);
        }
        if DAV.contains(&pass.route) {
            dav::ask_for_password(&mut response);
        }
        if varies_by_accept {
            response.headers_mut().insert(header::VARY, HeaderValue::from_static("Accept, Origin"));
        }

        // A CORS preflight has no token, so it is never admitted. The gateway answers it all the
        // same, for origins that it allows.
        let is_answered = !is_grpc && response.status().is_success();
        let refusal = if is_answered { None } else { refusal };
        let error = refusal.or_else(|| error_of(&response));
        let outcome = Outcome::of(error, &response);
        self.service_levels.record(kind, outcome, began.elapsed());

        // Whoever hears that a change was made can usually find it in the audit log at once.
        let written = entry.write(error.map_or("ok", ErrorCode::name), outcome == Outcome::Refused);
        if let Some(written) = written
            && error.is_none()
        {
            let _ = tokio::time::timeout(AUDIT_WAIT, written).await;
        }

        if is_metered {
            keep_from_shared_caches(&mut response);
            response = response.map(|body| metered(body, &pass));
        }
        traced::conclude(span, response, error, outcome)
    }

    /// Tells a client where else it can reach this cluster.
    fn name_members(&self, response: &mut Response) {
        let Ok(mut nodes) = self.meta.local().view().all_nodes() else { return };
        nodes.retain(|node| !node.removed && !node.is_ephemeral);

        let addrs = nodes.into_iter().map(|node| node.spec.addr).collect();
        let members = Members { cluster: self.meta.cluster_id(), addrs };
        if let Ok(value) = HeaderValue::try_from(members.to_string()) {
            response.headers_mut().insert(MEMBERS_KEY, value);
        }
    }

    async fn route(
        &self,
        port: Port,
        admitted: Result<(), Failure>,
        mut request: Request,
        is_grpc: bool,
    ) -> Response {
        let routers =
            self.routers.get().expect("connections are served only once there are routers");
        if port == Port::Apps {
            let server = routers.apps.clone().expect("that port is bound only if it is served");
            return routes::answer(server, request, admitted).await;
        }

        let router = match (admitted, &routers.refusals) {
            (Ok(()), _) if is_grpc => &routers.grpc,
            (Ok(()), _) => &routers.http,
            (Err(failure), _) if is_grpc => return status_from_failure(&failure).into_http(),
            (Err(failure), None) => return Problem::from(failure).into_response(),
            (Err(failure), Some(refusals)) => {
                request.extensions_mut().insert(Problem::from(failure));
                refusals
            }
        };
        router.clone().oneshot(request).await.into_response()
    }
}

/// Whether a request goes to gRPC. Only browsers name an origin. No web page may reach gRPC, which
/// has none of the gateway's checks against other sites.
fn is_grpc(connection: Connection, request: &Request) -> bool {
    let headers = request.headers();
    let content_type = header_text(headers, header::CONTENT_TYPE).unwrap_or("");
    let is_from_browser = connection.port != Port::Main || headers.contains_key(header::ORIGIN);
    content_type.starts_with("application/grpc") && !is_from_browser
}

/// The redirect to HTTPS, for a browser that was given the address without `https://`.
fn to_https(connection: Connection, request: &Request) -> Option<Response> {
    let asks_for_page = request.method() == Method::GET && wants_page(request.headers());
    if !(connection.needs_tls() && asks_for_page) {
        return None;
    }

    let url = format!("https://{}{}", host_of(request)?, request.uri().path_and_query()?);
    Some(Redirect::temporary(&url).into_response())
}

/// The code of a [`Problem`], or of a gRPC call that has failed at once.
fn error_of(response: &Response) -> Option<ErrorCode> {
    if let Some(code) = response.extensions().get::<ErrorCode>() {
        return Some(*code);
    }

    let status = tonic::Status::from_header_map(response.headers())?;
    (status.code() != tonic::Code::Ok).then(|| failure_from_status(&status).code)
}

/// Marks a response as private, because a shared cache would give it to anybody.
fn keep_from_shared_caches(response: &mut Response) {
    let caching = match header_text(response.headers(), header::CACHE_CONTROL) {
        Some(CACHE_FOR_EVER) => "private, max-age=31536000, immutable",
        Some("no-store") => "no-store",
        _ => "private, no-cache",
    };
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(caching));
}
