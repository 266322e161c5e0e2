//! Accounts, tokens and links as a service, and the cluster's move to TLS (`operate/accounts.md`).
//!
//! A request is let in in three steps:
//! 1. [`credential`] finds its token, session cookie or link, and the caller that this stands for.
//! 2. The gate (`vsd/src/port/gate.rs`, with its rules in `pass.rs`) checks that the caller has
//!    what the route needs, and is within its rate limits. An HTTP route says what it needs in
//!    `vsd/gateway/src/routes.rs`, and an RPC in `vsd_core_state::access::routes`.
//! 3. The operation gets the caller as an argument. `vsd/library/src/library/find.rs` then treats a
//!    video that the caller may not see as missing, by the rules of
//!    [`vsd_core_state::access::caller::Caller`].
//!
//! The gate marks the response to a token as private for caches, and breaks off its body if the token
//! is revoked meanwhile.

pub mod accounts;
pub mod app_logins;
pub mod app_sessions;
pub(crate) mod audit;
pub mod basic;
mod change;
pub mod cookie;
pub mod credential;
pub mod device_login;
mod download_notices;
mod exposures;
pub mod first_login;
pub mod groups;
pub mod grpc;
pub mod invitations;
pub mod issue;
pub mod item_keys;
pub mod jwt;
pub mod local_users;
pub mod logins;
mod names;
pub mod oidc;
pub mod passwords;
mod phones;
pub mod registration;
pub mod service;
mod stopped_links;
pub mod switch;
mod ticket;
pub mod tokens;
pub mod video_edit;
