//! Logging in, accounts, groups, tokens, links and the audit log.

mod approve;
pub(crate) mod audit;
pub(crate) mod group;
pub(crate) mod lists;
pub(crate) mod login;
pub(crate) mod owner;
pub(crate) mod phone;
pub(crate) mod prompt;
pub(crate) mod secure;
pub(crate) mod seen_by;
pub(crate) mod share;
pub(crate) mod stopped_links;
pub(crate) mod token;
pub(crate) mod user;
pub(crate) mod viewers;
pub(crate) mod whoami;
