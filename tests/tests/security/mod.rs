//! Accounts and permissions, TLS, and encryption at rest.

mod access;
mod browsers;
mod encryption;
mod links;
mod tls;
