//! Every request passes here: who sends it, whether the table of routes allows it, its limits, and its entry in the audit log.

use std::{
    collections::BTreeMap,
    net::{IpAddr, SocketAddr},
    sync::{Arc, Mutex, OnceLock},
    time::Duration,
};

use axum::{
    Router,
    extract::Request,
    http::{HeaderValue, Method, Uri, header},
    response::{IntoResponse, Redirect, Response},
};
use ipnet::IpNet;
use tower::ServiceExt;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::Hash,
};
use vs_wire::{failure_from_status, status_from_failure};
use vsd_core::{
    access::{
        caller::{Caller, LOGIN_HINT},
        limits::address_group,
        routes::{Need, find_route},
    },
    meta::table::{AuditFacts, Grant},
};

use super::{
    identify::{Connection, Credential, check_not_proxied},
    limits::{AtOnce, Counted, Limits},
    metered::{Meter, metered},
};
use crate::{
    api::services::may_read_asset,
    caller::{REQUEST, RequestContext},
    config::{Config, parse_network},
    gateway::{
        guard::host_of,
        http::{Problem, header_text, wants_page},
    },
    meta::handle::Meta,
    metrics::Metrics,
    raft::peers::lock,
    storage::http::CACHE_FOR_EVER,
    tls::node::Transport,
};

/// They answer plain connections too.
const PROBES: [&str; 4] =
    ["GET /ping", "GET /livez", "GET /readyz", "/grpc.health.v1.Health/Check"];
const UPLOADS: [&str; 3] = ["/vs.v1.Upload/Append", "PATCH /uploads/*", "POST /upload"];
const NO_ROUTE: &str = "no route";
const LIMITED_PIECE_BYTES: usize = 32 << 10;
/// How long the answer to a change waits for its entry in the audit log.
const AUDIT_WAIT: Duration = Duration::from_secs(1);

/// What is served once the node is ready.
#[derive(Debug)]
pub(crate) struct Routers {
    pub(crate) grpc: Router,
    pub(crate) http: Router,
    /// Of a gateway.
    pub(crate) refusals: Option<Router>,
}

#[derive(Debug)]
pub(crate) struct Gate {
    pub(crate) meta: Meta,
    pub(crate) routers: OnceLock<Routers>,
    /// `node.insecure`.
    is_insecure: bool,
    is_web_port_local: bool,
    own_hosts: Vec<String>,
    proxies: Vec<IpNet>,
    tokens: Limits<Hash>,
    addresses: Limits<IpAddr>,
    connections: AtOnce<IpAddr>,
    limits_bandwidth: bool,
    /// By outcome.
    requests: Mutex<BTreeMap<&'static str, u64>>,
}

/// What is known of a request so far.
struct Pass {
    gate: Arc<Gate>,
    route: &'static str,
    need: Need,
    address: IpAddr,
    credential: Option<Credential>,
    upload: Option<(Counted<Hash>, Counted<IpAddr>)>,
}

impl Gate {
    pub(crate) fn new(config: &Config, meta: Meta) -> Self {
        let limits = &config.limits;
        Self {
            meta,
            routers: OnceLock::new(),
            is_insecure: config.node.insecure,
            is_web_port_local: config
                .gateway
                .http_listen
                .parse()
                .is_ok_and(|addr: SocketAddr| addr.ip().is_loopback()),
            own_hosts: [config.own_hosts(), config.gateway.hosts.clone()].concat(),
            proxies: config
                .gateway
                .proxies
                .iter()
                .filter_map(|proxy| parse_network(proxy))
                .collect(),
            tokens: Limits::new(
                "token",
                limits.token_requests_per_s,
                limits.token_bandwidth,
                limits.token_uploads,
            ),
            addresses: Limits::new(
                "address",
                limits.address_requests_per_s,
                limits.address_bandwidth,
                limits.address_uploads,
            ),
            connections: AtOnce::new(limits.address_connections),
            limits_bandwidth: limits.token_bandwidth.0 > 0 || limits.address_bandwidth.0 > 0,
            requests: Mutex::new(["ok", "refused", "failed"].map(|outcome| (outcome, 0)).into()),
        }
    }

    /// Keeps one stranger from taking all connections, which the other nodes need too.
    pub(super) fn count_connection(&self, peer: IpAddr) -> Result<Option<Counted<IpAddr>>, ()> {
        if self.meta.tls().is_open() || self.proxies.iter().any(|network| network.contains(&peer)) {
            return Ok(None);
        }
        self.connections
            .count(address_group(peer))
            .map(Some)
            .ok_or_else(|| tracing::warn!(%peer, "above limits.address_connections"))
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        to.by(
            "outcome",
            "requests_total",
            "Calls and HTTP requests; failed are those that this node could not serve.",
            lock(&self.requests).clone(),
        );
    }

    pub(super) async fn answer(
        self: Arc<Self>,
        connection: Connection,
        mut request: Request,
    ) -> Response {
        let headers = request.headers();
        // only browsers name an origin, and no web page may call what lacks the checks of the gateway
        let is_grpc = !connection.is_web_port
            && !headers.contains_key(header::ORIGIN)
            && header_text(headers, header::CONTENT_TYPE)
                .is_some_and(|kind| kind.starts_with("application/grpc"));
        if let Some(https) = to_https(connection, &request) {
            return https;
        }
        let (from, is_encrypted) = connection.origin(headers, &self.proxies);
        let mut context = RequestContext { from: Some(from), is_encrypted, ..Default::default() };
        let mut pass = Pass {
            gate: self.clone(),
            route: NO_ROUTE,
            need: Need::Account,
            address: address_group(from),
            credential: None,
            upload: None,
        };
        let admitted = pass.admit(connection, &mut context, &mut request, is_grpc).await;
        let (context, pass) = (Arc::new(context), Arc::new(pass));
        let mut entry = PendingEntry { context: &context, pass: &pass, is_written: false };
        let is_metered =
            pass.credential.is_some() && admitted.is_ok() && pass.need != Need::Nothing;
        let refusal = admitted.as_ref().err().map(|failure| failure.code);
        let request = if is_metered { request.map(|body| metered(body, &pass)) } else { request };
        let mut response =
            REQUEST.scope(context.clone(), self.route(admitted, request, is_grpc)).await;

        let failed = refusal.or_else(|| failure_of(&response));
        let is_refusal = failed.is_some_and(|code| {
            code.exit_status() == Exit::NotAllowed || code == ErrorCode::Limited
        });
        let is_fault = response.status().is_server_error()
            || failed.is_some_and(|code| code == ErrorCode::Internal || code.is_retryable());
        *lock(&self.requests)
            .entry(if is_refusal {
                "refused"
            } else if is_fault {
                "failed"
            } else {
                "ok"
            })
            .or_default() += 1;
        if let Some(written) = entry
            .write(failed.map_or("ok", ErrorCode::name), is_refusal)
            .filter(|_| failed.is_none())
        {
            let _ = tokio::time::timeout(AUDIT_WAIT, written).await;
        }
        if !is_metered {
            return response;
        }
        // a shared cache would give it to anybody
        let is_for_ever =
            header_text(response.headers(), header::CACHE_CONTROL) == Some(CACHE_FOR_EVER);
        let caching =
            if is_for_ever { "private, max-age=31536000, immutable" } else { "private, no-cache" };
        response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(caching));
        response.map(|body| metered(body, &pass))
    }

    async fn route(
        &self,
        admitted: Result<(), Failure>,
        mut request: Request,
        is_grpc: bool,
    ) -> Response {
        let routers =
            self.routers.get().expect("connections are served only once there are routers");
        let router = match (admitted, &routers.refusals) {
            (Ok(()), _) => {
                if is_grpc {
                    &routers.grpc
                } else {
                    &routers.http
                }
            }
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

/// For a browser that was given the address without `https://`.
fn to_https(connection: Connection, request: &Request) -> Option<Response> {
    let is_lost =
        connection.needs_tls() && request.method() == Method::GET && wants_page(request.headers());
    let host = host_of(request).filter(|_| is_lost)?;
    Some(
        Redirect::temporary(&format!("https://{host}{}", request.uri().path_and_query()?))
            .into_response(),
    )
}

fn failure_of(response: &Response) -> Option<ErrorCode> {
    let status = || {
        tonic::Status::from_header_map(response.headers())
            .filter(|status| status.code() != tonic::Code::Ok)
    };
    response.extensions().get().copied().or_else(|| Some(failure_from_status(&status()?).code))
}

impl Pass {
    async fn admit(
        &mut self,
        connection: Connection,
        context: &mut RequestContext,
        request: &mut Request,
        is_grpc: bool,
    ) -> Result<(), Failure> {
        let (gate, uri) = (self.gate.clone(), request.uri().clone());
        let link = uri
            .path()
            .strip_prefix("/s/")
            .filter(|_| !is_grpc)
            .map(|rest| rest.split_once('/').unwrap_or((rest, "")));
        let path = link.map_or(uri.path().into(), |(_, file)| shared_path("-", file));
        context.link = link.map(|(secret, _)| format!("/s/{secret}"));
        (self.route, self.need) = find_route((!is_grpc).then(|| request.method().as_str()), &path)
            .unwrap_or((self.route, self.need));
        if let Transport::Tls(Some(node)) = connection.transport {
            context.caller = Caller::Node(node);
            let removed =
                || Failure::new(ErrorCode::Denied, format!("{node} was removed from the cluster"));
            return if gate.meta.inner.is_removed(node) { Err(removed()) } else { Ok(()) };
        }
        let is_probe = PROBES.contains(&self.route);
        if connection.needs_tls() {
            let failure =
                Failure::new(ErrorCode::Unauthenticated, "this library needs TLS and a log-in")
                    .hint(format!(
                        "{LOGIN_HINT}; or name a context that has one: `--context NAME`"
                    ));
            return if is_probe { Ok(()) } else { Err(failure) };
        }
        let credential = match link {
            _ if gate.meta.tls().authority().is_none() => Ok(None),
            Some((secret, _)) => Credential::link(secret).map(Some),
            None => Credential::in_headers(
                request.headers(),
                context.is_encrypted,
                gate.meta.inner.peers.me().cluster,
            ),
        };
        // a plain connection is closed when tokens become required, and its last calls may be those of a node
        let is_open = if connection.transport == Transport::Plain {
            connection.was_open
        } else {
            gate.meta.tls().is_open()
        };
        if is_open
            && matches!(credential, Ok(None))
            && (!connection.is_web_port || gate.is_web_port_local || gate.is_insecure)
        {
            if !gate.is_insecure && !is_probe {
                check_not_proxied(request, &gate.own_hosts)?;
            }
            context.caller = Caller::Anybody;
            return Ok(());
        }
        gate.addresses.count_request(self.address)?;
        self.credential = credential?;
        if let Some(credential) = self.credential {
            // the log-in page is for those whose session has ended
            context.caller = credential.authenticate(&gate.meta).await.or_else(|failure| {
                if self.need == Need::Nothing { Ok(Caller::Nobody) } else { Err(failure) }
            })?;
            gate.tokens.count_request(credential.hash())?;
        }
        self.authorize(&context.caller, &path).await?;
        if let (Some((_, file)), Some(Grant::Link { video, .. })) =
            (link, context.caller.holder().map(|holder| &holder.token.grant))
        {
            *request.uri_mut() =
                with_path(&uri, &shared_path(&video.to_string(), file)).ok_or_else(no_route)?;
        }
        Ok(())
    }

    async fn authorize(&mut self, caller: &Caller, path: &str) -> Result<(), Failure> {
        let gate = &self.gate;
        caller.require(self.need)?;
        if self.route == NO_ROUTE {
            return Err(no_route());
        }
        if let Some(chunk) = path.strip_prefix("/chunk/") {
            let asset = chunk
                .split('/')
                .next()
                .and_then(|asset| asset.parse().ok())
                .ok_or_else(no_route)?;
            // this node may not know the video yet
            if !may_read_asset(caller, &gate.meta.local().view(), asset)?
                && !may_read_asset(caller, &gate.meta.read().await?.view(), asset)?
            {
                return Err(Failure::new(ErrorCode::NotFound, "no such chunk"));
            }
        }
        if let Some(credential) = self.credential.filter(|_| UPLOADS.contains(&self.route)) {
            self.upload = Some((
                gate.tokens.count_upload(credential.hash())?,
                gate.addresses.count_upload(self.address)?,
            ));
        }
        Ok(())
    }
}

fn no_route() -> Failure {
    Failure::new(ErrorCode::NotFound, "no such route").hint("/openapi.json lists the routes")
}

/// What `/s/SECRET/FILE` stands for.
fn shared_path(video: &str, file: &str) -> String {
    if file.is_empty() { format!("/watch/{video}") } else { format!("/videos/{video}/{file}") }
}

fn with_path(uri: &Uri, path: &str) -> Option<Uri> {
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some(path.parse().ok()?);
    parts.try_into().ok()
}

impl Meter for Pass {
    fn piece_bytes(&self) -> usize {
        if self.gate.limits_bandwidth { LIMITED_PIECE_BYTES } else { usize::MAX }
    }

    fn count(&self, bytes: usize) -> Duration {
        let of_token = self
            .credential
            .map(|credential| self.gate.tokens.count_bytes(credential.hash(), bytes));
        self.gate.addresses.count_bytes(self.address, bytes).max(of_token.unwrap_or_default())
    }

    fn recheck(&self) -> Result<(), Failure> {
        self.credential.map_or(Ok(()), |credential| {
            credential.check(&self.gate.meta.local().view())?.require(self.need)
        })
    }
}

/// Writes a change to the audit log also if its caller hangs up.
struct PendingEntry<'a> {
    context: &'a RequestContext,
    pass: &'a Pass,
    is_written: bool,
}

impl PendingEntry<'_> {
    fn write(
        &mut self,
        outcome: &str,
        is_refusal: bool,
    ) -> Option<tokio::sync::oneshot::Receiver<()>> {
        let (RequestContext { caller, from, subject, .. }, Pass { gate, route, credential, .. }) =
            (self.context, self.pass);
        // the node that passed it on has recorded it
        let is_forwarded =
            matches!(caller, Caller::Node(_)) && !route.starts_with("/vs.v1.Access/");
        let is_due = is_refusal || subject.get().is_some() && !is_forwarded;
        if std::mem::replace(&mut self.is_written, true)
            || !is_due
            || gate.meta.tls().authority().is_none()
        {
            return None;
        }
        Some(gate.meta.inner.audit.record(AuditFacts {
            who: match caller {
                Caller::Token(_) if self.context.link.is_some() => "a link".to_owned(),
                Caller::Token(holder) => holder.account.name.clone(),
                Caller::Node(node) => format!("node {node}"),
                _ if ["/vs.v1.Access/Login", "POST /login"].contains(&&**route) => {
                    subject.get().cloned().unwrap_or_default()
                }
                Caller::Nobody | Caller::Anybody => String::new(),
            },
            token: credential.map(|credential| credential.hash().short()).unwrap_or_default(),
            from: from.map(|from| from.to_string()).unwrap_or_default(),
            action: route.trim_start_matches("/vs.v1.").to_owned(),
            subject: subject.get().cloned().unwrap_or_default(),
            outcome: outcome.to_owned(),
            is_refusal,
        }))
    }
}

impl Drop for PendingEntry<'_> {
    fn drop(&mut self) {
        // a stranger that hangs up on a log-in must not fill the log
        self.write(
            "unknown",
            self.context.subject.get().is_some() && matches!(self.context.caller, Caller::Nobody),
        );
    }
}
