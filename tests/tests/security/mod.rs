//! Accounts and permissions, TLS, and encryption at rest.

mod access;
mod encryption;
mod tls;
