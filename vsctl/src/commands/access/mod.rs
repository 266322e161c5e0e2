//! Logging in, accounts, tokens, links and the audit log.

pub(crate) mod audit;
pub(crate) mod login;
pub(crate) mod owner;
mod prompt;
pub(crate) mod secure;
pub(crate) mod share;
pub(crate) mod token;
pub(crate) mod user;
pub(crate) mod viewers;
