//! Keeps other web sites away from the library, and sets the headers that every answer has.
//!
//! A site can point its own name at this node (DNS rebinding), so `Host` must be a name that no stranger controls. It can
//! also send requests from its own origin, which may be an IP address, so an `Origin` must be this site or a configured one.

use std::{net::IpAddr, sync::Arc};

use axum::{
    extract::{Request, State},
    http::{HeaderValue, Method, StatusCode, header, uri::Authority},
    middleware::Next,
    response::{IntoResponse, Response},
};
use tokio::sync::watch;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_core::access::caller::Caller;

use super::http::{Problem, header_text};
use crate::{caller::this_request, config::Config};

/// Rises when a route or a key goes, or changes its meaning.
pub(super) const API_VERSION: &str = "1";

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
/// The wildcard does not cover `Authorization`. Cookies are never allowed.
const CORS_HEADERS: [(&str, &str); 3] = [
    ("access-control-allow-methods", "*"),
    ("access-control-allow-headers", "*, authorization"),
    ("access-control-expose-headers", "*"),
];

#[derive(Debug)]
pub(super) struct AllowedNames {
    /// The advertised name, and those of the machine.
    own: Vec<String>,
    configured: Vec<String>,
    url: String,
    cors_origins: Vec<String>,
    cluster: watch::Receiver<Arc<v1::ClusterState>>,
}

impl AllowedNames {
    pub(super) fn new(config: &Config, cluster: watch::Receiver<Arc<v1::ClusterState>>) -> Self {
        Self {
            own: config.own_hosts(),
            url: config.web_url(),
            configured: config.gateway.hosts.clone(),
            cors_origins: config.gateway.cors_origins.clone(),
            cluster,
        }
    }

    /// Returns the origin that CORS lets read the answer, if it is another one.
    fn check(&self, request: &Request) -> Result<Option<HeaderValue>, Failure> {
        let host = host_of(request);
        let name = host.map(name_of).unwrap_or_default();
        let is_ip = name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
        // with accounts such a site gets nothing, because it lacks the cookie
        if matches!(this_request().caller, Caller::Anybody)
            && !is_ip
            && !contains(&self.own, &name)
            && !contains(&self.configured, &name)
        {
            return Err(Failure::new(
                ErrorCode::Denied,
                format!("this library does not answer to the name `{name}`"),
            )
            .hint("use its IP address, or add the name to gateway.hosts"));
        }
        let Some(origin) = header_text(request.headers(), header::ORIGIN) else { return Ok(None) };
        let site = origin.split_once("://").unwrap_or_default().1;
        // a proxy in front may send another `Host` than the browser did
        if host == Some(site)
            || origin == self.url && !matches!(this_request().caller, Caller::Anybody)
            || contains(&self.configured, site)
        {
            return Ok(None);
        }
        if contains(&self.cors_origins, origin)
            || (request.method() == Method::GET && self.is_node(site))
        {
            return Ok(request.headers().get(header::ORIGIN).cloned());
        }
        Err(Failure::new(
            ErrorCode::Denied,
            format!("pages of `{origin}` may not use this library"),
        )
        .hint("add it to gateway.cors_origins"))
    }

    /// The page of a gateway that has died goes on playing here.
    fn is_node(&self, site: &str) -> bool {
        let numeric = site.strip_prefix("localhost:").map(|port| format!("127.0.0.1:{port}"));
        let is_it = |node: &v1::NodeInfo| {
            node.addr.eq_ignore_ascii_case(site) || numeric.as_ref() == Some(&node.addr)
        };
        self.cluster.borrow().nodes.iter().any(|node| node.state != "out" && is_it(node))
    }
}

pub(crate) fn host_of(request: &Request) -> Option<&str> {
    request
        .uri()
        .authority()
        .map(Authority::as_str)
        .or(header_text(request.headers(), header::HOST))
}

pub(crate) fn name_of(host: &str) -> String {
    host.parse::<Authority>()
        .map(|host| host.host().trim_end_matches('.').to_owned())
        .unwrap_or_default()
}

fn contains(names: &[String], name: &str) -> bool {
    !name.is_empty() && names.iter().any(|known| known.eq_ignore_ascii_case(name))
}

pub(super) async fn guard(
    State(names): State<Arc<AllowedNames>>,
    request: Request,
    next: Next,
) -> Response {
    let is_preflight = request.method() == Method::OPTIONS
        && request.headers().contains_key(header::ACCESS_CONTROL_REQUEST_METHOD);
    let mut response = match names.check(&request) {
        Err(failure) => Problem::from(failure).into_response(),
        Ok(None) => next.run(request).await,
        Ok(Some(origin)) => {
            let response = if is_preflight {
                StatusCode::NO_CONTENT.into_response()
            } else {
                next.run(request).await
            };
            ([(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin)], CORS_HEADERS, response)
                .into_response()
        }
    };
    for (name, value) in DEFAULT_HEADERS {
        response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }
    response
}
