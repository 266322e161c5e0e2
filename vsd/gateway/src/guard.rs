//! Keeps other web sites away from the library, and sets the headers that every response has.
//!
//! A site can point its own name at this node (DNS rebinding), so `Host` must be a name that no
//! stranger controls. It can also send requests from its own origin, which may be an IP address, so
//! an `Origin` must be this site or a configured one.

use std::{net::IpAddr, sync::Arc};

use axum::{
    extract::{Request, State},
    http::{HeaderValue, Method, StatusCode, header},
    middleware::Next,
    response::{IntoResponse, Response},
};
use tokio::sync::watch;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    config::Config,
    http::{
        problem::Problem,
        request::{header_text, host_of, name_of, wants_page},
    },
};
use vsd_core_state::access::{caller::Caller, routes::matches_route};

use crate::{admin::routes::is_administration, web::parts::errors::problem_page};

/// The version of the HTTP API. It rises when a route or a key goes, or changes its meaning.
pub(crate) const API_VERSION: &str = "1";

const DEFAULT_HEADERS: [(&str, &str); 7] = [
    ("cache-control", "no-cache"),
    ("content-security-policy", "default-src 'none'; frame-ancestors 'none'"),
    ("cross-origin-resource-policy", "same-origin"),
    // the path of a link is its secret
    ("referrer-policy", "strict-origin"),
    ("vary", "origin"),
    ("vs-api-version", API_VERSION),
    ("x-content-type-options", "nosniff"),
];
/// The headers for a site that may use the API. The wildcard does not cover `Authorization`.
/// Cookies are never allowed.
const CORS_HEADERS: [(&str, &str); 3] = [
    ("access-control-allow-methods", "*"),
    ("access-control-allow-headers", "*, authorization"),
    ("access-control-expose-headers", "*"),
];

/// The headers for an asset, and for a response below a link. A Chromecast or the page of another site may read below
/// a link, and do nothing else.
const LINK_CORS_HEADERS: [(&str, &str); 5] = [
    ("access-control-allow-origin", "*"),
    ("access-control-allow-methods", "GET, HEAD"),
    ("access-control-allow-headers", "*"),
    ("access-control-expose-headers", "*"),
    ("cross-origin-resource-policy", "cross-origin"),
];

/// The sites whose pages may read a response.
enum Readers {
    ThisSite,
    Origin(HeaderValue),
    Any,
}

/// The host names and origins that this gateway answers to.
#[derive(Debug)]
pub(crate) struct AllowedNames {
    /// The advertised name, and those of the machine.
    own: Vec<String>,
    /// `gateway.hosts`.
    configured: Vec<String>,
    /// Where browsers reach the library.
    url: String,
    cors_origins: Vec<String>,
    cluster: watch::Receiver<Arc<v1::ClusterState>>,
}

impl AllowedNames {
    pub(crate) fn new(config: &Config, cluster: watch::Receiver<Arc<v1::ClusterState>>) -> Self {
        Self {
            own: config.own_hosts(),
            url: config.web_url(),
            configured: config.gateway.hosts.clone(),
            cors_origins: config.gateway.cors_origins.clone(),
            cluster,
        }
    }

    /// Refuses a request of another site, or says whose pages may read its response.
    fn check(&self, call: &Call, request: &Request) -> Result<Readers, Failure> {
        // With accounts, a site that points its name here gets nothing, because it has no cookie.
        let has_accounts = !matches!(call.caller, Caller::AuthDisabled);
        let host = host_of(request);
        if !has_accounts {
            self.check_name(&host.map(name_of).unwrap_or_default())?;
        }

        let method = preflight_method(request).unwrap_or(request.method().as_str());
        let administers = || is_administration(method, request.uri().path());
        if call.is_on_web_port && administers() {
            let what = "admin requests are not allowed on gateway.http_listen";
            return Err(Failure::new(ErrorCode::Denied, what)
                .because("that port has no TLS")
                .hint("use the node's own port"));
        }

        if reads_link(call, request) || reads_asset(request) {
            return Ok(Readers::Any);
        }
        let Some(origin) = header_text(request.headers(), header::ORIGIN) else {
            return Ok(Readers::ThisSite);
        };

        // A proxy in front may send another `Host` than the browser did.
        let site = origin.split_once("://").map_or("", |(_, site)| site);
        let is_own_url = has_accounts && origin == self.url;
        if host == Some(site) || is_own_url || contains(&self.configured, site) {
            return Ok(Readers::ThisSite);
        }

        if administers() {
            let what = format!("admin requests from origin `{origin}` are not allowed");
            return Err(
                Failure::new(ErrorCode::Denied, what).hint("send the request from a server")
            );
        }

        let is_player_of_node = is_of_player(request) && self.is_node(site);
        if is_player_of_node || contains(&self.cors_origins, origin) {
            return Ok(Readers::Origin(request.headers()[header::ORIGIN].clone()));
        }

        let what = format!("requests from origin `{origin}` are not allowed");
        Err(Failure::new(ErrorCode::Denied, what).hint("add it to gateway.cors_origins"))
    }

    fn check_name(&self, name: &str) -> Result<(), Failure> {
        let is_ip = name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
        if is_ip || contains(&self.own, name) || contains(&self.configured, name) {
            return Ok(());
        }

        let what = format!("the host name `{name}` is not allowed");
        Err(Failure::new(ErrorCode::Denied, what)
            .hint("use the server's IP address, or add the name to gateway.hosts"))
    }

    /// Whether a site is a node of this cluster. The page of a gateway that has died goes on
    /// playing here.
    fn is_node(&self, site: &str) -> bool {
        let numeric = site.strip_prefix("localhost:").map(|port| format!("127.0.0.1:{port}"));
        let is_it = |node: &v1::NodeInfo| {
            node.addr.eq_ignore_ascii_case(site) || numeric.as_ref() == Some(&node.addr)
        };
        self.cluster.borrow().nodes.iter().any(|node| !node.is_removed() && is_it(node))
    }
}

/// Whether a request, or the one that it is the preflight of, only reads below `/s/`. The secret of
/// a link is in its path and no cookie counts there, so a site without the secret gets nothing.
fn reads_link(call: &Call, request: &Request) -> bool {
    let method = preflight_method(request).unwrap_or(request.method().as_str());
    call.link.is_some() && matches!(method, "GET" | "HEAD")
}

/// Scripts and styles are the same for everybody. A player in a sandboxed frame, as WordPress makes
/// them, asks for them without an origin of its own.
fn reads_asset(request: &Request) -> bool {
    request.method() == Method::GET && request.uri().path().starts_with("/assets/")
}

/// Whether a request is one that a player makes, and so may come from the page of another gateway.
fn is_of_player(request: &Request) -> bool {
    let is_posted_to =
        |route| matches_route(route, request.method().as_str(), request.uri().path());
    request.method() == Method::GET
        || ["POST /videos/*/whep", "POST /videos/*/messages"].into_iter().any(is_posted_to)
}

fn preflight_method(request: &Request) -> Option<&str> {
    let asked = header_text(request.headers(), header::ACCESS_CONTROL_REQUEST_METHOD);
    if request.method() == Method::OPTIONS { asked } else { None }
}

fn contains(names: &[String], name: &str) -> bool {
    !name.is_empty() && names.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// The middleware in front of every route of the gateway.
pub(crate) async fn guard(
    State(names): State<Arc<AllowedNames>>,
    call: Call,
    request: Request,
    next: Next,
) -> Response {
    let readers = names.check(&call, &request);
    let answer_other_site = async |request: Request, next: Next| match preflight_method(&request) {
        Some(_) => StatusCode::NO_CONTENT.into_response(),
        None => next.run(request).await,
    };

    let mut response = match readers {
        // Nobody is known on this page, so it has no links into the library.
        Err(failure) if wants_page(request.headers()) => {
            problem_page(&Call::default(), &failure.into())
        }
        Err(failure) => Problem::from(failure).into_response(),
        Ok(Readers::ThisSite) => next.run(request).await,
        Ok(Readers::Origin(origin)) => {
            let allowed = [(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin)];
            (allowed, CORS_HEADERS, answer_other_site(request, next).await).into_response()
        }
        Ok(Readers::Any) => {
            (LINK_CORS_HEADERS, answer_other_site(request, next).await).into_response()
        }
    };

    for (name, value) in DEFAULT_HEADERS {
        response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }
    response
}
