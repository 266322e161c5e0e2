//! The cookies of a browser.

use axum::http::{HeaderMap, header};
use vs_core::token::Secret;

#[derive(Clone, Copy, Debug)]
pub enum Cookie {
    Session,
    /// A log-in that is under way at the OpenID provider.
    SignOn,
    /// A log-in by a code that waits to be confirmed.
    Device,
    /// The people who are logged in on a shared TV.
    Seats,
}

impl Cookie {
    /// The prefix `__Host-` keeps a cookie of HTTPS from being sent over plain HTTP, or set from there.
    fn name(self, uses_tls: bool) -> &'static str {
        match (self, uses_tls) {
            (Self::Session, true) => "__Host-vs_session",
            (Self::Session, false) => "vs_session",
            (Self::SignOn, true) => "__Host-vs_sign_on",
            (Self::SignOn, false) => "vs_sign_on",
            (Self::Device, true) => "__Host-vs_device",
            (Self::Device, false) => "vs_device",
            (Self::Seats, true) => "__Host-vs_seats",
            (Self::Seats, false) => "vs_seats",
        }
    }

    /// The value of a `Set-Cookie` header. A lifetime of 0 removes the cookie.
    pub fn set(self, value: &str, lifetime_s: u64, uses_tls: bool) -> String {
        let name = self.name(uses_tls);
        let secure = if uses_tls { "; Secure" } else { "" };
        format!("{name}={value}; Path=/; Max-Age={lifetime_s}; HttpOnly; SameSite=Lax{secure}")
    }

    pub fn value_in(self, headers: &HeaderMap, uses_tls: bool) -> Option<&str> {
        // The cookies of other programs on this host need not be text, so the bytes are split first.
        let lists = headers.get_all(header::COOKIE).iter();
        let mut cookies = lists.flat_map(|list| list.as_bytes().split(|byte| *byte == b';'));

        cookies.find_map(|cookie| {
            let cookie = str::from_utf8(cookie).ok()?.trim();
            cookie.strip_prefix(self.name(uses_tls))?.strip_prefix('=')
        })
    }
}

/// The secret of the session that a request has a cookie of.
pub(crate) fn session_in(headers: &HeaderMap, uses_tls: bool) -> Option<Secret> {
    Secret::parse(Cookie::Session.value_in(headers, uses_tls)?)
}
