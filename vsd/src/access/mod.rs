//! Accounts, tokens and links as a service, and the cluster's move to TLS (`security.md`).
//!
//! A request is let in in three steps:
//! 1. [`credential`] finds its token, session cookie or link, and the caller that this stands for.
//! 2. The gate (`port/gate.rs`, with its rules in `port/pass.rs`) checks that the caller has what
//!    the route needs, and is within its rate limits. An HTTP route says what it needs in
//!    `gateway/routes.rs`, and an RPC in `vsd_core::access::routes`.
//! 3. The operation gets the caller as an argument. `library/find.rs` then treats a video that the
//!    caller may not see as missing, by the rules of [`vsd_core::access::caller::Caller`].
//!
//! The gate marks the answer to a token as private for caches, and breaks off its body if the token
//! is revoked meanwhile.

pub(crate) mod accounts;
pub(crate) mod app_sessions;
pub(crate) mod audit;
pub(crate) mod basic;
mod change;
pub(crate) mod cookie;
pub(crate) mod credential;
pub(crate) mod first_login;
pub(crate) mod invitations;
pub(crate) mod jwt;
pub(crate) mod logins;
pub(crate) mod oidc;
pub(crate) mod passwords;
pub(crate) mod registration;
pub(crate) mod service;
pub(crate) mod switch;
mod ticket;
pub(crate) mod tokens;
pub(crate) mod web_address;
