//! Accounts and permissions, TLS, and encryption at rest.

mod access;
mod aliases;
mod applications;
mod browsers;
mod devices;
pub(crate) mod encryption;
mod links;
mod tls;
