//! Who has sent a request, and from where.

use std::net::IpAddr;

use axum::{
    extract::Request,
    http::{HeaderMap, Version, header},
};
use ipnet::IpNet;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::ClusterId,
    token::{Secret, Token},
};
use vsd_core::{
    access::caller::{Caller, LOGIN_HINT, TokenHolder, check_token},
    meta::{View, table::Grant},
};

use crate::{
    gateway::{
        guard::{host_of, name_of},
        http::header_text,
        web::login::cookie_name,
    },
    meta::handle::Meta,
    rpc::internal_error,
    system::wall_ms,
    tls::node::Transport,
};

const FORWARDING_HEADERS: [&str; 6] =
    ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip"];

#[derive(Clone, Copy, Debug)]
pub(super) struct Connection {
    pub(super) peer: IpAddr,
    pub(super) transport: Transport,
    pub(super) is_web_port: bool,
    /// The library required no tokens when it was made.
    pub(super) was_open: bool,
}

impl Connection {
    /// Whether it is plain where that is not allowed.
    pub(super) fn needs_tls(&self) -> bool {
        self.transport == Transport::Plain && !self.is_web_port && !self.was_open
    }

    /// The caller's address, and whether its own connection is encrypted. Proxies append to `X-Forwarded-For`, so what stands
    /// before the last stranger in it is that stranger's word.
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
        let scheme = header_text(headers, "x-forwarded-proto").filter(|_| is_proxy(&self.peer));
        (from, scheme.map_or(self.transport != Transport::Plain, |scheme| scheme == "https"))
    }
}

/// The hash of a secret, by where in the request it was.
#[derive(Clone, Copy, Debug)]
pub(super) enum Credential {
    Bearer(Hash),
    Cookie(Hash),
    Link(Hash),
}

impl Credential {
    pub(super) fn link(secret: &str) -> Result<Self, Failure> {
        let cut_off = || {
            Failure::new(ErrorCode::Unauthenticated, "the link is cut off or mistyped")
                .hint("copy all of it again")
        };
        Ok(Self::Link(Secret::parse(secret).ok_or_else(cut_off)?.hash()))
    }

    pub(super) fn in_headers(
        headers: &HeaderMap,
        is_encrypted: bool,
        cluster: ClusterId,
    ) -> Result<Option<Self>, Failure> {
        let authorization =
            header_text(headers, header::AUTHORIZATION).and_then(|value| value.split_once(' '));
        if let Some((_, text)) =
            authorization.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"))
        {
            let token: Token = text.parse()?;
            if token.cluster != cluster {
                return Err(Failure::new(
                    ErrorCode::Unauthenticated,
                    "the token is of another library",
                )
                .hint(LOGIN_HINT));
            }
            return Ok(Some(Self::Bearer(token.secret.hash())));
        }
        let mut cookies = headers
            .get_all(header::COOKIE)
            .iter()
            .flat_map(|list| list.as_bytes().split(|byte| *byte == b';'));
        let session = cookies.find_map(|cookie| {
            str::from_utf8(cookie)
                .ok()?
                .trim()
                .strip_prefix(cookie_name(is_encrypted))?
                .strip_prefix('=')
        });
        Ok(session.and_then(Secret::parse).map(|secret| Self::Cookie(secret.hash())))
    }

    pub(super) fn hash(self) -> Hash {
        let (Self::Bearer(hash) | Self::Cookie(hash) | Self::Link(hash)) = self;
        hash
    }

    /// Goes by this node's state, so that films play without a quorum. Only for an unknown token the leader is asked.
    pub(super) async fn authenticate(self, meta: &Meta) -> Result<Caller, Failure> {
        let mut state = meta.local();
        if state.view().token(self.hash()).map_err(internal_error)?.is_none() {
            state = meta.read().await.map_err(|_| {
                Failure::new(ErrorCode::NoQuorum, "no quorum to check the token with")
            })?;
        }
        self.check(&state.view())
    }

    pub(super) fn check(self, view: &View<'_>) -> Result<Caller, Failure> {
        let (noun, hint) = if matches!(self, Self::Link(_)) {
            ("link", "ask for a new one")
        } else {
            ("token", LOGIN_HINT)
        };
        let token = view.token(self.hash()).map_err(internal_error)?.filter(|token| match self {
            Self::Bearer(_) => !matches!(token.grant, Grant::Link { .. }),
            Self::Cookie(_) => token.grant == Grant::Session,
            Self::Link(_) => matches!(token.grant, Grant::Link { .. }),
        });
        let token = check_token(token, noun, wall_ms()).map_err(|failure| failure.hint(hint))?;
        let account =
            token.account.map(|id| view.account(id)).transpose().map_err(internal_error)?.flatten();
        Ok(account.map_or(Caller::Nobody, |account| {
            Caller::Token(Box::new(TokenHolder { token, account }))
        }))
    }
}

/// A library without accounts is safe on loopback only while nothing passes requests on to it.
pub(super) fn check_not_proxied(request: &Request, own_hosts: &[String]) -> Result<(), Failure> {
    let host = host_of(request).map(name_of).unwrap_or_default();
    let is_loopback = host
        .trim_matches(['[', ']'])
        .parse()
        .is_ok_and(|addr: IpAddr| addr.is_loopback() || addr.is_unspecified());
    let why =
        match FORWARDING_HEADERS.into_iter().find(|name| request.headers().contains_key(*name)) {
            Some(name) => format!("the request has the header {name}"),
            // nginx, unless it is told otherwise, leaves no other trace
            None if request.version() == Version::HTTP_10
                && request.headers().contains_key(header::CONNECTION) =>
            {
                "the request looks like one of nginx".to_owned()
            }
            None if is_loopback
                || host.is_empty()
                || own_hosts.iter().any(|own| own.eq_ignore_ascii_case(&host)) =>
            {
                return Ok(());
            }
            None => format!("the name `{host}` is not this machine's, nor in gateway.hosts"),
        };
    Err(Failure::new(
        ErrorCode::Denied,
        "a library without accounts does not answer through a proxy",
    )
    .because(why)
    .hint("give it accounts: `vsctl cluster secure`"))
}
