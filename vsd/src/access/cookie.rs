//! The cookie that carries a browser's session.

use axum::http::{HeaderMap, header};
use vs_core::token::Secret;

/// The prefix `__Host-` keeps a session of HTTPS from being sent over plain HTTP, or set from
/// there.
fn cookie_name(uses_tls: bool) -> &'static str {
    if uses_tls { "__Host-vs_session" } else { "vs_session" }
}

/// The value of a `Set-Cookie` header. A lifetime of 0 removes the cookie.
pub(crate) fn set_cookie(value: &str, lifetime_s: u64, uses_tls: bool) -> String {
    let name = cookie_name(uses_tls);
    let secure = if uses_tls { "; Secure" } else { "" };
    format!("{name}={value}; Path=/; Max-Age={lifetime_s}; HttpOnly; SameSite=Lax{secure}")
}

/// The secret of the session that a request has a cookie of.
pub(super) fn session_in(headers: &HeaderMap, uses_tls: bool) -> Option<Secret> {
    // The cookies of other programs on this host need not be text, so the bytes are split first.
    let lists = headers.get_all(header::COOKIE).iter();
    let mut cookies = lists.flat_map(|list| list.as_bytes().split(|byte| *byte == b';'));

    let value = cookies.find_map(|cookie| {
        let cookie = str::from_utf8(cookie).ok()?.trim();
        cookie.strip_prefix(cookie_name(uses_tls))?.strip_prefix('=')
    })?;
    Secret::parse(value)
}
