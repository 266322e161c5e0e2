//! Where a request comes from: its connection, and the proxies that it has passed.

use std::net::IpAddr;

use axum::{
    extract::Request,
    http::{HeaderMap, Version, header},
};
use ipnet::IpNet;
use vs_core::error::{ErrorCode, Failure};
use vsd_access::local_users::Stranger;
use vsd_base::http::request::{header_text, host_of, name_of};
use vsd_meta::tls::node::Transport;

const FORWARDING_HEADERS: [&str; 6] =
    ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip"];

/// The ports that a node serves through its gate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Port {
    /// `node.listen`, which alone has TLS, gRPC and calls between nodes.
    Main,
    /// `gateway.http_listen`.
    Web,
    /// `gateway.jellyfin_listen`, which has routes and tokens of its own.
    Apps,
}

/// What is known of a connection before its first request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Connection {
    pub(super) peer: IpAddr,
    pub(super) transport: Transport,
    pub(super) port: Port,
    /// Whether the library required no tokens when the connection was made.
    pub(super) was_open: bool,
    /// The user of this machine who has made it, if that user needs a token even in a library without accounts.
    pub(super) stranger: Option<Stranger>,
}

impl Connection {
    /// Whether the connection is plaintext where TLS is required.
    pub(super) fn needs_tls(&self) -> bool {
        self.transport == Transport::Plain && self.port == Port::Main && !self.was_open
    }

    /// The caller's address, and whether its own connection uses TLS.
    ///
    /// Each proxy appends to `X-Forwarded-For` the address that it was reached from. The list is
    /// read from its end for as long as it names our proxies, since a client can put anything
    /// before that.
    pub(super) fn origin(&self, headers: &HeaderMap, proxies: &[IpNet]) -> (IpAddr, bool) {
        let is_proxy = |addr: &IpAddr| proxies.iter().any(|network| network.contains(addr));
        let lists = headers.get_all("x-forwarded-for").iter().rev();
        let mut hops = lists.flat_map(|list| list.as_bytes().rsplit(|byte| *byte == b','));

        let mut from = self.peer;
        while is_proxy(&from)
            && let Some(hop) =
                hops.next().and_then(|hop| str::from_utf8(hop).ok()?.trim().parse::<IpAddr>().ok())
        {
            from = hop.to_canonical();
        }

        let scheme =
            if is_proxy(&self.peer) { header_text(headers, "x-forwarded-proto") } else { None };
        (from, scheme.map_or(self.transport != Transport::Plain, |scheme| scheme == "https"))
    }
}

/// Whether nobody can read a request on its way from `from`. A proxy on this machine may itself be reached in clear.
pub(super) fn is_confidential(
    headers: &HeaderMap,
    from: IpAddr,
    uses_tls: bool,
    vpn: &[IpNet],
) -> bool {
    let is_forwarded = FORWARDING_HEADERS.into_iter().any(|name| headers.contains_key(name));
    uses_tls
        || (from.is_loopback() && !is_forwarded)
        || vpn.iter().any(|network| network.contains(&from))
}

/// Refuses a request that has come through a proxy. A library without accounts is safe on loopback
/// only while nothing passes requests on to it.
pub(super) fn check_not_proxied(request: &Request, own_hosts: &[String]) -> Result<(), Failure> {
    let Some(why) = sign_of_proxy(request, own_hosts) else { return Ok(()) };

    let what = "a library without accounts cannot be accessed through a proxy";
    Err(Failure::new(ErrorCode::Denied, what)
        .because(why)
        .hint("enable accounts: `vsctl cluster secure`"))
}

fn sign_of_proxy(request: &Request, own_hosts: &[String]) -> Option<String> {
    let headers = request.headers();
    if let Some(name) = FORWARDING_HEADERS.into_iter().find(|name| headers.contains_key(*name)) {
        return Some(format!("the request has the header {name}"));
    }

    // nginx leaves no other trace, unless it is told to.
    if request.version() == Version::HTTP_10 && headers.contains_key(header::CONNECTION) {
        return Some("the request appears to come from nginx".to_owned());
    }

    let host = host_of(request).map(name_of).unwrap_or_default();
    let addr = host.trim_matches(['[', ']']).parse::<IpAddr>();
    let is_loopback = addr.is_ok_and(|addr| addr.is_loopback() || addr.is_unspecified());
    let is_own = own_hosts.iter().any(|own| own.eq_ignore_ascii_case(&host));
    if is_loopback || is_own || host.is_empty() {
        return None;
    }
    Some(format!("host `{host}` is not this machine and is not in gateway.hosts"))
}
