//! Accounts, tokens and links as a service, and the cluster's move to TLS (`security.md`).

mod accounts;
mod audit;
pub(crate) mod passwords;
pub(crate) mod service;
pub(crate) mod switch;
pub(crate) mod tokens;
